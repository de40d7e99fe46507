//! Recordings of one call's *leg*: the audio that its peer sends and is sent.
//!
//! Unlike a recorder in a room, such a recording has the prompts of the call's script, and stays one file while the call moves from
//! room to room. Its gateway owns it, and begins it again after a take-over.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_audio::{VoiceDetector, level_below};
use tandem_model::{CallId, Residency, RoomName, StreamSides};
use tandem_rooms::RecorderSink as _;
use tandem_rtp_io::{FrameSink, LegId, Media, StreamAudio, TapSide};
use tandem_tasks::lock;

use crate::participant::Participant;
use crate::route::Channels;
use crate::timeline::MEDIA_DELAY;
use crate::{Labels, RecordingId, SampleRate};

const FRAME: Duration = Duration::from_millis(20);
/// 20 ms at 16 kHz.
const MAX_FRAME_SAMPLES: usize = 320;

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
    /// Only the leg's media thread writes this.
    state: Mutex<TapState>,
}

#[derive(Default)]
struct TapState {
    /// The place of the next frame in the recording.
    next_at: Option<Instant>,
    detector: VoiceDetector,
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
        let audio = StreamAudio::Linear(rate.hertz());
        let tap = |side, channels, left_out_by| {
            let tap = Arc::new(Tap {
                participant: Arc::clone(&participant),
                channels: if request.is_dual {
                    channels
                } else {
                    Channels::Both
                },
                state: Mutex::default(),
            });
            if request.sides != left_out_by {
                media.tap(request.leg, side, audio, Arc::<Tap>::downgrade(&tap));
            }
            tap
        };
        Self {
            id,
            received: tap(TapSide::Received, Channels::Left, StreamSides::Outbound),
            _sent: tap(TapSide::Sent, Channels::Right, StreamSides::Inbound),
            participant,
        }
    }

    /// The id in the API.
    #[must_use]
    pub fn id(&self) -> RecordingId {
        self.id
    }

    /// Whether keys or an API client have paused it.
    #[must_use]
    pub fn is_paused(&self) -> bool {
        self.participant.state().is_paused
    }

    /// Whether an API client or a fault has ended it.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.participant.state().ended_at.is_some()
    }

    /// When the peer has last spoken; `None` if it has not.
    #[must_use]
    pub fn last_speech_at(&self) -> Option<Instant> {
        lock(&self.received.state).last_speech_at
    }

    /// Takes a key of either party, which may pause or resume the recording.
    pub fn handle_key(&self, key: char) {
        self.participant.press(key);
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
        let samples = &buffer[..audio.len() / size_of::<i16>()];
        let now = Instant::now();
        let mut state = lock(&self.state);
        // Frames come with the jitter of their packets, so they are counted. A clock that has drifted too far is set again.
        let is_on_time = |at: &Instant| now - *at < MEDIA_DELAY / 2 && *at - now < MEDIA_DELAY;
        let at = state.next_at.filter(is_on_time).unwrap_or(now);
        state.next_at = Some(at + FRAME);
        if state.detector.hears_voice(samples, level_below(samples)) {
            state.last_speech_at = Some(now);
        }
        self.participant.add(self.channels, at, samples);
    }
}
