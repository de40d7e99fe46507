//! The decoder and the encoder of one call (*leg*), and the audio that this node plays to its peer: prompts, music,
//! DTMF keys, and *signals* such as ringback.
//!
//! Two phones with the same codec get each other's frames without decoding (`forward`). Codecs have state, so the last
//! forwarded frames are kept as a *history*. When decoding or encoding resumes, they are run through the codec first.

mod recorders;
mod splicer;

use tandem_audio::{
    Decoder, EDGE_FRAME, Encoder, LevelMeter, NoiseSuppressor, PcmFrame, RateConverter, Signal,
    SignalTone, encoder_rate, is_same_encoding, level_below,
};
use tandem_rtp_proto::sdp::OpusPreferences;
use tandem_rtp_proto::{Codec, prefetch};

use self::recorders::Recorders;
use self::splicer::{Source, Splicer};
use crate::MediaEvent;
use crate::input::{InputFrame, Payload};
use crate::player::{Clip, Music, Playback, Player, SoundFrame, Toward};

/// Frames of G.711 needed to conceal a loss, because a decoder uses the last 40 ms.
const G711_HISTORY: usize = 2;
/// Frames after which a G.722 encoder or decoder (ITU-T G.722 §6) has fully adapted: 200 ms.
const G722_HISTORY: usize = 10;
/// Frames after which a new G.722 decoder reaches the level of an adapted one within 2 dB.
const LEVEL_FRAMES: usize = 4;
/// How often in a row a lost G.722 frame is replaced by the one before it.
const MAX_REPEATS: usize = 2;

/// Converts between the codec of a leg and the audio of its room.
///
/// Each part is created on first use: a call on hold needs none, and forwarding mostly needs only the histories.
pub(crate) struct Transcoder {
    codec: Codec,
    preferences: OpusPreferences,
    /// Recent frames from the peer that were forwarded without decoding.
    received: Option<Box<FrameHistory>>,
    /// Recent frames forwarded to the peer. Only kept for G.722, whose encoder must continue from them.
    sent: Option<Box<FrameHistory>>,
    decoder: Option<Box<Decoder>>,
    encoder: Option<Box<Encoder>>,
    to_mix: RateConverter,
    /// Removes background noise from the peer's audio.
    noise: Option<Box<NoiseSuppressor>>,
    from_mix: RateConverter,
    splicer: Splicer,
    /// `None` while there is nothing to play.
    player: Option<Box<Player>>,
    /// A signal that the peer hears instead of the room.
    to_peer: Option<Box<SignalTone>>,
    /// A signal that the room hears while the peer sends no audio.
    to_room: Option<Box<SignalTone>>,
    /// The DTMF tone that is being sent.
    key: Option<Box<SignalTone>>,
    pub(crate) recorders: Recorders,
    /// The measured level of the peer's speech.
    pub(crate) level: LevelMeter,
    /// Forwarded frames until the next measurement of the level.
    unmeasured: u8,
    /// Mixed frames since the peer was last audible, as counted by an `Audience`.
    pub(crate) quiet_frames: u8,
}

/// The last forwarded frames, from which a decoder or encoder can be brought up to date.
struct FrameHistory {
    /// A ring buffer: frame `n` is at index `n % frames.len()`.
    frames: Vec<[u8; Codec::FRAME_OCTETS]>,
    count: usize,
    /// How many of the last frames are repetitions.
    repeats: usize,
    /// The decoder has already had these frames, for a recording.
    is_decoded: bool,
}

impl Transcoder {
    pub(crate) fn new(codec: Codec, preferences: OpusPreferences) -> Self {
        Self {
            codec,
            preferences,
            received: None,
            sent: None,
            decoder: None,
            encoder: None,
            to_mix: RateConverter::default(),
            noise: None,
            from_mix: RateConverter::default(),
            splicer: Splicer::default(),
            player: None,
            to_peer: None,
            to_room: None,
            key: None,
            recorders: Recorders::default(),
            level: LevelMeter::default(),
            unmeasured: 0,
            quiet_frames: 0,
        }
    }

    pub(crate) fn codec(&self) -> Codec {
        self.codec
    }

    /// Continues with another codec or other Opus parameters. Queued prompts are kept.
    pub(crate) fn change(&mut self, codec: Codec, preferences: OpusPreferences) {
        let to_peer = self.to_peer.take().map(|tone| tone.signal());
        let to_room = self.to_room.take().map(|tone| tone.signal());
        *self = Self {
            player: self.player.take(),
            noise: self.noise.take(),
            recorders: std::mem::take(&mut self.recorders),
            level: self.level,
            ..Self::new(codec, preferences)
        };
        self.signal(Toward::Peer, to_peer);
        self.signal(Toward::Room, to_room);
    }

    /// Whether codec and Opus parameters are unchanged.
    pub(crate) fn is_for(&self, codec: Codec, preferences: OpusPreferences) -> bool {
        self.codec == codec && self.preferences == preferences
    }

    /// A new transcoder with the same codec and Opus parameters.
    pub(crate) fn with_same_format(&self) -> Self {
        Self::new(self.codec, self.preferences)
    }

    /// Whether the payloads of either suit the peer of the other.
    pub(crate) fn encodes_like(&self, other: &Self) -> bool {
        self.codec == other.codec
            && (self.codec != Codec::Opus || is_same_encoding(self.preferences, other.preferences))
    }

    /// Notes that the peer gets a payload of another encoder. Its own would later continue from outdated audio.
    pub(crate) fn bypass_encoder(&mut self, payload: &Payload) {
        self.encoder = None;
        self.from_mix = RateConverter::default();
        self.record_sent(Some(payload));
    }

    /// The sample rate of the audio that is encoded for the peer.
    pub(crate) fn rate(&self) -> u32 {
        encoder_rate(self.codec, self.preferences)
    }

    /// The payload to forward. A lost frame is concealed and encoded. A lost G.722 frame is replaced by the one before
    /// it, because the peer's decoder has adapted to another encoder than ours.
    pub(crate) fn forward(&mut self, input: &InputFrame) -> Option<Payload> {
        match input {
            InputFrame::Payload(payload) => {
                self.decode_for_recording(input);
                let history = FrameHistory::get_or_create(&mut self.received, self.codec);
                history.push(payload);
                history.is_decoded = self.recorders.has_leg_sink();
                self.measure();
                Some(Payload::from(*payload))
            }
            InputFrame::Lost if self.codec == Codec::G722 => {
                self.decode_for_recording(input);
                self.received.as_mut()?.repeat().map(Payload::from)
            }
            // The peer's decoder has adapted to another encoder, so a gap disturbs it less than our noise would.
            InputFrame::Noise(_) if self.codec == Codec::G722 => None,
            InputFrame::Lost
            | InputFrame::LostBefore(_)
            | InputFrame::Parts(_)
            | InputFrame::Noise(_) => {
                let frame = self.decode_frame(input, self.rate())?;
                Some(self.encoded(&frame))
            }
            InputFrame::Samples(frame) => Some(self.encoded(frame)),
            InputFrame::Nothing => None,
        }
    }

    /// Prefetches the state that [`Self::prefetch_frame`] reads.
    pub(crate) fn prefetch_history(&self) {
        self.received.as_deref().into_iter().for_each(prefetch);
    }

    /// Prefetches the frame that [`Self::forward`] overwrites next.
    pub(crate) fn prefetch_frame(&self) {
        if let Some(history) = &self.received {
            prefetch(&history.frames[history.count % history.frames.len()]);
        }
    }

    /// Measures the level of forwarded audio occasionally, because each measurement requires decoding.
    fn measure(&mut self) {
        if let Some(left) = self.unmeasured.checked_sub(1) {
            self.unmeasured = left;
            return;
        }
        self.unmeasured = unmeasured(self.codec);
        let mut decoder = Decoder::without_concealment(self.codec);
        let mut samples = [0; EDGE_FRAME];
        let received = self.received.iter();
        for payload in received.flat_map(|received| received.newest(LEVEL_FRAMES)) {
            decoder.decode(payload, &mut samples);
        }
        self.level
            .add(level_below(&samples[..self.codec.frame_samples()]));
    }

    /// Remembers a payload that another leg forwards to this peer.
    pub(crate) fn record_sent(&mut self, payload: Option<&Payload>) {
        self.splicer = Splicer::default();
        if let (Codec::G722, Some(payload)) = (self.codec, payload) {
            FrameHistory::get_or_create(&mut self.sent, self.codec).push(payload.frame());
        }
    }

    /// Decodes the peer's audio at the rate of its codec. Opus, which has none, is decoded at `mix_rate`.
    pub(crate) fn decode(&mut self, input: &InputFrame, mix_rate: u32) -> Option<PcmFrame> {
        if matches!(input, InputFrame::Nothing) {
            return self.room_signal();
        }
        if let InputFrame::Samples(frame) = input {
            return Some(PcmFrame::clone(frame));
        }
        let mut frame = self.decode_frame(input, mix_rate)?;
        if matches!(input, InputFrame::Payload(_) | InputFrame::Parts(_)) {
            self.level.add(level_below(&frame));
        }
        if let Some(noise) = &mut self.noise {
            noise.process(&mut frame);
        }
        Some(frame)
    }

    /// Takes a frame that no mix needs, and decodes it only if the leg is being recorded.
    pub(crate) fn decode_for_recording(&mut self, input: &InputFrame) {
        if self.recorders.has_leg_sink() {
            self.decode_frame(input, self.rate());
        }
    }

    /// Decodes the next frame, and shares it with the recordings of the leg.
    fn decode_frame(&mut self, input: &InputFrame, opus_rate: u32) -> Option<PcmFrame> {
        let frame = decoded(self.decoder(opus_rate), input)?;
        for sink in self.recorders.leg_sinks() {
            sink.samples(&frame);
        }
        Some(frame)
    }

    /// Brings the peer's decoded audio to the rate of its mix.
    pub(crate) fn convert_for_mix(&mut self, voice: &mut PcmFrame, mix_rate: u32) {
        self.to_mix.convert(voice, mix_rate);
    }

    fn room_signal(&mut self) -> Option<PcmFrame> {
        let tone = self.to_room.as_mut()?;
        let mut frame = PcmFrame::silence(self.codec.sample_rate());
        tone.fill(&mut frame);
        Some(frame)
    }

    /// Encodes the next 20 ms of the signal for the room in the peer's codec, for a room on another node.
    pub(crate) fn encode_room_signal(&mut self) -> Option<Payload> {
        let frame = self.room_signal()?;
        Some(self.encode_for_peer(frame))
    }

    /// Whether a recording of the room needs the peer in a mix, even if no other leg hears it.
    pub(crate) fn is_recorded(&self) -> bool {
        self.recorders.room_sink().is_some()
    }

    /// Encodes the peer's audio for the peer itself.
    pub(crate) fn echo(&mut self, input: &InputFrame) -> Option<Payload> {
        if self.noise.is_none() {
            let payload = self.forward(input);
            self.record_sent(payload.as_ref());
            return payload;
        }
        let voice = self.decode(input, self.rate())?;
        Some(self.encode_for_peer(voice))
    }

    /// Removes background noise from the audio that the room hears.
    pub(crate) fn suppress_noise(&mut self) {
        self.noise.get_or_insert_default();
    }

    pub(crate) fn suppresses_noise(&self) -> bool {
        self.noise.is_some()
    }

    /// Encodes the room's audio, at any rate, for the peer.
    pub(crate) fn encode_for_peer(&mut self, audio: PcmFrame) -> Payload {
        self.encode_from(Source::Room(audio.rate()), audio)
    }

    /// Notes that the peer gets silence, without encoding.
    pub(crate) fn record_silence(&mut self) {
        self.splicer.pause();
    }

    fn encode_from(&mut self, source: Source, mut audio: PcmFrame) -> Payload {
        let rate = self.rate();
        self.from_mix.convert(&mut audio, rate);
        self.splicer.join(source, &mut audio);
        self.encoded(&audio)
    }

    /// Encodes 20 ms, sampled at [`Self::rate`].
    fn encoded(&mut self, samples: &[i16]) -> Payload {
        let mut payload = [0; Codec::FRAME_OCTETS];
        let length = self.encoder().encode(samples, &mut payload);
        Payload::new(payload, length)
    }

    pub(crate) fn queue(&mut self, clip: Clip) {
        self.player.get_or_insert_default().queue(clip);
    }

    pub(crate) fn set_music(&mut self, music: Option<Music>) {
        self.player.get_or_insert_default().set_music(music);
        self.player.take_if(|player| player.is_idle());
    }

    pub(crate) fn set_playback(&mut self, playback: Option<Playback>) {
        self.player.get_or_insert_default().set_playback(playback);
        self.player.take_if(|player| player.is_idle());
    }

    /// Whether the peer hears a clip, music or a signal instead of the room.
    pub(crate) fn is_prompting(&self) -> bool {
        self.player.is_some() || self.to_peer.is_some()
    }

    /// Whether the room hears something other than the peer's original audio.
    pub(crate) fn is_altered(&self) -> bool {
        self.signals_room() || self.suppresses_noise()
    }

    /// Whether the room hears a signal while the peer sends no audio.
    pub(crate) fn signals_room(&self) -> bool {
        self.to_room.is_some()
    }

    /// Plays a signal to the peer or the room; `None` stops it.
    pub(crate) fn signal(&mut self, toward: Toward, signal: Option<Signal>) {
        let tone = |rate| signal.map(|signal| Box::new(SignalTone::new(signal, rate)));
        match toward {
            Toward::Peer => self.to_peer = tone(self.rate()),
            Toward::Room => self.to_room = tone(self.codec.sample_rate()),
        }
    }

    /// Encodes 20 ms of a DTMF tone.
    pub(crate) fn key(&mut self, key: char, is_first: bool) -> Payload {
        let rate = self.rate();
        let before = self.key.take().filter(|_| !is_first);
        let mut tone = before.unwrap_or_else(|| Box::new(SignalTone::new(Signal::Key(key), rate)));
        let payload = self.encode_tone(&mut tone);
        self.key = Some(tone);
        payload
    }

    fn encode_tone(&mut self, tone: &mut SignalTone) -> Payload {
        let mut frame = PcmFrame::silence(self.rate());
        tone.fill(&mut frame);
        self.encode_from(Source::Tone, frame)
    }

    /// See [`Player::upcoming`].
    pub(crate) fn upcoming_sound(&self) -> Option<SoundFrame> {
        self.player.as_ref()?.upcoming()
    }

    /// Encodes the next 20 ms of the current clip, music or signal. Also returns the event of a sound that ends with them.
    pub(crate) fn prompt(&mut self) -> Option<(Payload, Option<MediaEvent>)> {
        let Some(player) = &mut self.player else {
            let mut tone = self.to_peer.take()?;
            let payload = self.encode_tone(&mut tone);
            self.to_peer = Some(tone);
            return Some((payload, None));
        };
        let (frame, ended) = player.next_frame();
        self.player.take_if(|player| player.is_idle());
        Some((self.encode_from(Source::Player, frame), ended))
    }

    /// The decoder, brought up to date with the forwarded frames.
    fn decoder(&mut self, opus_rate: u32) -> &mut Decoder {
        let codec = self.codec;
        let received = self.received.take_if(|received| !received.is_decoded);
        // Frames are missing between the old decoder's state and the history, so a new decoder starts from the history
        // alone.
        if received
            .as_ref()
            .is_some_and(|received| received.is_complete())
        {
            self.decoder = None;
        }
        self.decoder
            .take_if(|old| codec == Codec::Opus && old.sample_rate() != opus_rate);
        let decoder = self.decoder.get_or_insert_with(|| match codec {
            Codec::Opus => Box::new(Decoder::opus(opus_rate)),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Box::new(Decoder::new(codec)),
        });
        for payload in received.iter().flat_map(|received| received.last()) {
            decoder.decode(payload, &mut [0; EDGE_FRAME]);
        }
        decoder
    }

    /// The encoder, brought up to date with the frames that the peer received.
    fn encoder(&mut self) -> &mut Encoder {
        let codec = self.codec;
        let preferences = self.preferences;
        let sent = self.sent.take();
        if sent.as_ref().is_some_and(|sent| sent.is_complete()) {
            self.encoder = None;
        }
        let encoder = self.encoder.get_or_insert_with(|| match codec {
            Codec::Opus => Box::new(Encoder::opus(preferences)),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Box::new(Encoder::new(codec)),
        });
        let mut decoder = sent.as_ref().map(|_| Decoder::without_concealment(codec));
        for payload in sent.iter().flat_map(|sent| sent.last()) {
            let mut samples = [0; EDGE_FRAME];
            if let Some(decoder) = &mut decoder {
                let audio = decoder.decode(payload, &mut samples);
                encoder.encode(audio, &mut [0; Codec::FRAME_OCTETS]);
            }
        }
        encoder
    }
}

/// Forwarded frames between two measurements of the level, which makes one or two seconds. With the measured frame the
/// interval is a prime number, so that a regular rhythm of speech does not distort the result.
fn unmeasured(codec: Codec) -> u8 {
    match codec {
        Codec::Pcmu | Codec::Pcma | Codec::Opus => 52,
        // Decoding G.722 takes a hundred times as long.
        Codec::G722 => 102,
    }
}

/// Decodes 20 ms at the decoder's sample rate; `None` if there is no audio.
fn decoded(decoder: &mut Decoder, input: &InputFrame) -> Option<PcmFrame> {
    Some(match input {
        InputFrame::Payload(payload) => PcmFrame::written_by(|to| decoder.decode(payload, to)),
        InputFrame::Parts(parts) => PcmFrame::written_by(|to| decoder.assemble(parts, to)),
        InputFrame::Samples(frame) => PcmFrame::clone(frame),
        InputFrame::Noise(noise) => PcmFrame::from(&noise[..decoder.codec().frame_samples()]),
        InputFrame::Lost => PcmFrame::written_by(|to| decoder.conceal(to)),
        InputFrame::LostBefore(next) => PcmFrame::written_by(|to| decoder.recover(next, to)),
        InputFrame::Nothing => return None,
    })
}

impl FrameHistory {
    /// Returns the history in `kept` and creates it if necessary.
    fn get_or_create(kept: &mut Option<Box<Self>>, codec: Codec) -> &mut Self {
        kept.get_or_insert_with(|| {
            let frames = match codec {
                Codec::Opus | Codec::Pcmu | Codec::Pcma => G711_HISTORY,
                Codec::G722 => G722_HISTORY,
            };
            Box::new(Self {
                frames: vec![[0; Codec::FRAME_OCTETS]; frames],
                count: 0,
                repeats: 0,
                is_decoded: false,
            })
        })
    }

    fn push(&mut self, payload: &[u8; Codec::FRAME_OCTETS]) {
        let place = self.count % self.frames.len();
        self.frames[place] = *payload;
        self.count += 1;
        self.repeats = 0;
    }

    /// Repeats the last frame, unless it has been repeated [`MAX_REPEATS`] times.
    fn repeat(&mut self) -> Option<[u8; Codec::FRAME_OCTETS]> {
        let last = *self.last().last()?;
        let repeats = self.repeats + 1;
        if repeats > MAX_REPEATS {
            return None;
        }
        self.push(&last);
        self.repeats = repeats;
        Some(last)
    }

    /// Whether the frames are enough to replace all earlier ones.
    fn is_complete(&self) -> bool {
        self.count > self.frames.len()
    }

    /// All frames, oldest first.
    fn last(&self) -> impl Iterator<Item = &[u8; Codec::FRAME_OCTETS]> {
        self.newest(self.frames.len())
    }

    /// The last `most` frames at most, oldest first.
    fn newest(&self, most: usize) -> impl Iterator<Item = &[u8; Codec::FRAME_OCTETS]> {
        let most = most.min(self.frames.len());
        let numbers = self.count.saturating_sub(most)..self.count;
        numbers.map(|number| &self.frames[number % self.frames.len()])
    }
}

#[cfg(test)]
mod tests;
