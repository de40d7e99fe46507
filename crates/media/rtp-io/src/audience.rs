//! Saves encoding in large rooms. Each phone hears the mix without its own voice, and so normally needs an encoder of
//! its own. A *listener* is a phone that has been quiet for 2 s: it can be sent the whole mix, so all listeners with
//! the same format share one encoder.
//!
//! For each frame of 20 ms, the mixer calls `add` for every phone, then `encode`, then `payload_for` for every phone. A
//! phone is represented by its `Transcoder`.

use tandem_audio::{Mix, level_below};

use crate::input::Payload;
use crate::transcoder::Transcoder;

/// The fewest phones of one format for which a common encoder saves work: one speaker and two listeners.
pub(crate) const MIN_PHONES: usize = 3;
/// A phone that is at least this many dB below full scale cannot hear itself in the mix.
const QUIET_BELOW: u8 = 55;
/// Quiet frames until a phone is a listener: 2 s, so that a pause between words does not change its encoder.
const QUIET_FRAMES: u8 = 100;
/// Frames that a new encoder gets to adapt before phones change to it.
const WARM_UP_FRAMES: u8 = 10;

/// Encodes a mix once for all listeners that have the same codec and bitrate.
#[derive(Default)]
pub(crate) struct Audience {
    groups: Vec<Group>,
}

struct Group {
    encoder: Transcoder,
    /// Members in the current frame.
    phones: usize,
    has_listener: bool,
    /// Frames encoded in a row.
    frames: u8,
    payload: Option<Payload>,
}

impl Audience {
    /// Counts a phone for the next frame. `voice` is its part of the mix.
    pub(crate) fn add(&mut self, phone: &mut Transcoder, voice: Option<&[i16]>) {
        phone.quiet_frames = if voice.is_none_or(|voice| level_below(voice) >= QUIET_BELOW) {
            phone.quiet_frames.saturating_add(1)
        } else {
            0
        };
        let index = self.group_of(phone).unwrap_or_else(|| {
            self.groups.push(Group {
                encoder: phone.with_same_format(),
                phones: 0,
                has_listener: false,
                frames: 0,
                payload: None,
            });
            self.groups.len() - 1
        });
        self.groups[index].phones += 1;
        self.groups[index].has_listener |= is_listener(phone);
    }

    /// Encodes a frame, after all phones have been added.
    pub(crate) fn encode(&mut self, mix: &Mix) {
        self.groups.retain(|group| group.phones > 0);
        for group in &mut self.groups {
            group.payload = None;
            // The encoder skips this frame, so it has to warm up again before phones return to it.
            if group.phones < MIN_PHONES || !group.has_listener {
                group.frames = 0;
            } else if mix.voices() > 0 {
                let payload = group.encoder.encode_for_peer(mix.minus(None));
                group.frames = group.frames.saturating_add(1);
                group.payload = (group.frames > WARM_UP_FRAMES).then_some(payload);
            }
            group.phones = 0;
            group.has_listener = false;
        }
    }

    /// The encoded frame; `None` if the phone needs its own. A phone that gets the common frame drops its own encoder.
    pub(crate) fn payload_for(&self, phone: &mut Transcoder) -> Option<Payload> {
        let payload = self.groups[self.group_of(phone)?].payload;
        payload
            .filter(|_| is_listener(phone))
            .inspect(|payload| phone.bypass_encoder(payload))
    }

    fn group_of(&self, phone: &Transcoder) -> Option<usize> {
        self.groups
            .iter()
            .position(|group| group.encoder.encodes_like(phone))
    }
}

fn is_listener(phone: &Transcoder) -> bool {
    phone.quiet_frames >= QUIET_FRAMES
}

#[cfg(test)]
mod tests {
    use tandem_audio::tone::Sine;
    use tandem_audio::{Decoder, EDGE_FRAME, PcmFrame, ROOM_RATE};
    use tandem_rtp_proto::Codec;
    use tandem_rtp_proto::sdp::OpusPreferences;

    use super::*;

    #[test]
    fn listener_changes_encoders_without_a_bang_or_a_gap() {
        for codec in [Codec::Opus, Codec::G722, Codec::Pcmu] {
            let mut phones =
                [(); MIN_PHONES].map(|()| Transcoder::new(codec, OpusPreferences::default()));
            let mut audience = Audience::default();
            let mut decoder = Decoder::new(codec);
            let mut sine = Sine::new(440.0, ROOM_RATE, 8000);
            let mut voice = PcmFrame::silence(ROOM_RATE);
            for frame in 1..140 {
                let mut mix = Mix::default();
                sine.fill(&mut voice);
                mix.add(&voice);
                for (phone, speaks) in phones.iter_mut().zip([frame == 130, true, false]) {
                    audience.add(phone, speaks.then_some(&*voice));
                }
                audience.encode(&mix);
                let common = audience.payload_for(&mut phones[0]);
                assert_eq!(common.is_some(), (110..130).contains(&frame), "{frame}");
                let payload = common.unwrap_or_else(|| phones[0].encode_for_peer(voice.clone()));
                let level = level_below(decoder.decode(&payload, &mut [0; EDGE_FRAME]));
                assert!(
                    frame < 10 || level.abs_diff(level_below(&voice)) <= 6,
                    "{codec:?}, frame {frame}: {level}"
                );
            }
        }
    }

    #[test]
    fn groups_follow_the_effective_bitrate() {
        let mut audience = Audience::default();
        for max_average_bitrate_100 in [None, Some(640), Some(120)] {
            let preferences = OpusPreferences {
                max_average_bitrate_100,
                ..OpusPreferences::default()
            };
            audience.add(&mut Transcoder::new(Codec::Opus, preferences), None);
        }
        assert!(audience.groups.iter().map(|group| group.phones).eq([2, 1]));
    }
}
