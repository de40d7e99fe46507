//! Recordings of one call's *leg*: the audio that its peer sends and is sent.
//!
//! Unlike a recorder in a room, such a recording has the prompts of the call's script, and stays one file while the call moves from
//! room to room. Its gateway owns it, and begins it again after a take-over.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_audio::{SpeechDetector, VoiceDetector, level_below};
use tandem_model::{CallId, Residency, RoomName, StreamSides};
use tandem_rooms::{RecorderChange, RecorderSink as _};
use tandem_rtp_io::{FrameSink, LegId, Media, SampleSink, StreamAudio, TapSide};
use tandem_tasks::lock;

use crate::participant::Participant;
use crate::route::Channels;
use crate::timeline::{FRAME, MEDIA_DELAY};
use crate::{Labels, RecordingId, SampleRate};

/// 20 ms at 16 kHz.
const MAX_FRAME_SAMPLES: usize = 320;
/// How far speech may be placed ahead of the clock: as much as a jitter buffer keeps of a stall.
const MAX_LEAD: Duration = Duration::from_millis(2_500);
/// The same in a pause: the longest usual packet.
const MAX_LEAD_IN_PAUSE: Duration = Duration::from_millis(120);

/// A request to record a leg as WAV.
pub struct LegRequest {
    /// The call.
    pub call: CallId,
    /// Its leg.
    pub leg: LegId,
    /// The sample rate of its codec in hertz; `None` before the codec is agreed.
    pub codec_rate: Option<u32>,
    /// Its present room, under which the recording is listed.
    pub room: RoomName,
    /// The regions that may keep the recording.
    pub residency: Residency,
    /// The directions to record.
    pub sides: StreamSides,
    /// The peer is on the left channel, and the audio that it hears on the right.
    pub is_dual: bool,
    /// Whether the recording begins paused.
    pub is_paused: bool,
    /// Whether the call has come from another process, which may have recorded it too.
    pub is_continuation: bool,
    /// By these, an erasure finds the recording.
    pub labels: Labels,
}

/// A running recording of a leg. Dropping it ends the recording.
pub struct LegRecording {
    id: RecordingId,
    participant: Arc<Participant>,
    received: Arc<Tap>,
    _sent: Arc<Tap>,
}

/// Copies one direction of the leg into the recording.
struct Tap {
    participant: Arc<Participant>,
    channels: Channels,
    /// The leg's media thread takes this lock for each frame.
    state: Mutex<TapState>,
}

#[derive(Default)]
struct TapState {
    /// The place of the next frame in the recording.
    next_at: Option<Instant>,
    pauses: SpeechDetector,
    detector: Option<VoiceDetector>,
    last_speech_at: Option<Instant>,
}

impl LegRecording {
    pub(crate) fn new(
        id: RecordingId,
        participant: Arc<Participant>,
        request: &LegRequest,
        rate: SampleRate,
        media: &Media,
    ) -> Self {
        let tap = |channels| {
            Arc::new(Tap {
                participant: Arc::clone(&participant),
                channels: if request.is_dual {
                    channels
                } else {
                    Channels::Both
                },
                state: Mutex::default(),
            })
        };
        let received = tap(Channels::Left);
        let sent = tap(Channels::Right);
        if request.sides != StreamSides::Outbound {
            media.record_leg(request.leg, Arc::<Tap>::downgrade(&received));
        }
        if request.sides != StreamSides::Inbound {
            let audio = StreamAudio::Linear(rate.hertz());
            media.tap(
                request.leg,
                TapSide::Sent,
                audio,
                Arc::<Tap>::downgrade(&sent),
            );
        }
        Self {
            id,
            participant,
            received,
            _sent: sent,
        }
    }

    /// Begins to look for the peer's voice, which costs more than decoding G.711.
    pub fn detect_speech(&self) {
        lock(&self.received.state).detector.get_or_insert_default();
    }

    /// The id in the API.
    #[must_use]
    pub fn id(&self) -> RecordingId {
        self.id
    }

    /// Calls `notify` on any thread when an API client has paused or resumed the recording. It must not block.
    pub fn on_request(&self, notify: impl Fn() + Send + Sync + 'static) {
        self.participant.on_request.get_or_init(|| Box::new(notify));
    }

    /// The pause or resumption by keys or an API client since the last call. It is in effect already.
    #[must_use]
    pub fn take_change(&self) -> Option<RecorderChange> {
        self.participant.take_change()
    }

    /// Follows the pause of the call. Does nothing while [`Self::take_change`] has a result.
    pub fn set_paused(&self, is_paused: bool) {
        self.participant.set_paused(is_paused);
    }

    /// Whether an API client or a fault has ended it.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.participant.state().ended_at.is_some()
    }

    /// When the peer has last spoken since [`Self::detect_speech`]; `None` if it has not.
    #[must_use]
    pub fn last_speech_at(&self) -> Option<Instant> {
        lock(&self.received.state).last_speech_at
    }

    /// Takes a key of either party, which may pause or resume the recording.
    pub fn handle_key(&self, key: char) {
        self.participant.press(key);
    }

    /// Names the room whose phones the call hears now.
    pub fn follow_room(&self, room: &RoomName) {
        self.participant.state().room = Some(room.clone());
    }

    /// Narrows the regions that may keep the recording, as when the call enters a room that is bound to some.
    pub fn bind_to(&self, residency: &Residency) {
        self.participant.state().residency = Some(residency.clone());
    }
}

impl Drop for LegRecording {
    fn drop(&mut self) {
        self.participant.end();
    }
}

impl FrameSink for Tap {
    fn frame(&self, audio: &[u8]) {
        let mut buffer = [0; MAX_FRAME_SAMPLES];
        for (sample, octets) in buffer.iter_mut().zip(audio.as_chunks().0) {
            *sample = i16::from_le_bytes(*octets);
        }
        self.samples(&buffer[..audio.len() / size_of::<i16>()]);
    }
}

impl SampleSink for Tap {
    fn samples(&self, samples: &[i16]) {
        let now = Instant::now();
        let level = level_below(samples);
        let mut state = lock(&self.state);
        if state
            .detector
            .as_mut()
            .is_some_and(|detector| detector.hears_voice(samples, level))
        {
            state.last_speech_at = Some(now);
        }
        if let Some(at) = state.place(level, now) {
            self.participant.add(None, self.channels, at, samples);
        }
    }
}

impl TapState {
    /// The time of the next frame, whose level is in dB below full scale. `None` if it is left out to catch up.
    fn place(&mut self, level: u8, now: Instant) -> Option<Instant> {
        self.pauses.push(level);
        // Frames come with the jitter of their packets, so they are counted. After a gap, the clock is set again.
        let at = self
            .next_at
            .filter(|at| now - *at < MEDIA_DELAY / 2)
            .unwrap_or(now);
        let max_lead = if self.pauses.is_pause() {
            MAX_LEAD_IN_PAUSE
        } else {
            MAX_LEAD
        };
        if at > now + max_lead {
            return None;
        }
        self.next_at = Some(at + FRAME);
        Some(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Layout, PauseKeys};

    #[test]
    fn hang_up_keeps_the_speech_of_a_burst() {
        let start = Instant::now();
        let participant = Participant::new(Layout::Mix, PauseKeys::default(), start, false);
        participant.add(None, Channels::Left, start + MAX_LEAD, &[1; 160]);
        participant.end();
        assert!(participant.state().ended_at >= Some(start + MAX_LEAD + FRAME));
    }

    #[test]
    fn burst_keeps_its_speech_and_shortens_its_pause() {
        let now = Instant::now();
        let mut state = TapState::default();
        for frame in 0..100_u32 {
            assert_eq!(state.place(20, now), Some(now + FRAME * frame));
        }
        assert_eq!((0..100).filter_map(|_| state.place(127, now)).count(), 4);
    }
}
