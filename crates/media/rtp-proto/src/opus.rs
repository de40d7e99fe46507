//! Reads the duration of Opus packets and regroups their frames, without decoding them. The first octet of a packet,
//! the *TOC*, gives the mode, the duration of a frame and how the number of frames is coded (RFC 6716 §3.1).

/// The longest duration of an Opus packet (RFC 6716 §3.4 R5).
const MAX_PACKET_MS: u16 = 120;

/// The duration of an Opus packet in milliseconds, read from its first two octets (RFC 6716 §3.1, §3.2): 10 to 120.
///
/// `None` if the packet is not valid, or its duration is not a multiple of 10 ms: phones do not send frames of 2.5 and
/// 5 ms.
#[must_use]
pub fn opus_ms(packet: &[u8]) -> Option<u16> {
    let toc = *packet.first()?;
    // In quarters of a millisecond, so that 2.5 ms are a whole number.
    let frame_quarters: u16 = match toc >> 3 {
        mode @ 0..=11 => [40, 80, 160, 240][usize::from(mode % 4)],
        mode @ 12..=15 => [40, 80][usize::from(mode % 2)],
        mode => [10, 20, 40, 80][usize::from(mode % 4)],
    };
    // Code 3 has the number of frames in the second octet (§3.2.5).
    let frames = match toc & 3 {
        0 => 1,
        1 | 2 => 2,
        _ => u16::from(*packet.get(1)? & 0x3f),
    };
    let ms = frame_quarters * frames / 4;
    let fits = (frame_quarters * frames).is_multiple_of(40) && ms <= MAX_PACKET_MS;
    (fits && ms > 0).then_some(ms)
}

/// The most octets of a packet that are not its frames: two, and a length for each frame but the last (§3.2.5).
const MAX_HEADER_OCTETS: usize = 2 + OpusFrames::MAX_FRAMES;

/// Opus frames that wait to be sent in packets (RFC 6716 §3.2). All have the same mode and duration.
#[derive(Default, Debug)]
pub struct OpusFrames {
    /// The first octet of a packet with one of the frames.
    toc: u8,
    /// The length of each frame in octets.
    lengths: Vec<u8>,
    octets: Vec<u8>,
}

impl OpusFrames {
    /// The most frames: six of 10 ms for a packet of 60 ms, and one more, as frames may be added in pairs.
    pub const MAX_FRAMES: usize = 7;
    /// The largest packet whose frames have this many octets in total.
    #[must_use]
    pub const fn longest(octets: usize) -> usize {
        octets + MAX_HEADER_OCTETS
    }

    /// Adds the frames of a packet that has one frame, or several in the form that [`Self::take`] writes. Returns
    /// `false` and adds none if the packet has another form, another mode or duration, frames shorter than 10 ms, or too
    /// many frames.
    pub fn add(&mut self, packet: &[u8]) -> bool {
        let Some((toc, rest)) = packet.split_first() else {
            return false;
        };
        // The two low bits only tell the number of frames.
        let kind = toc & !3;
        let is_new = self.lengths.is_empty();
        // Frames of 2.5 and 5 ms have no duration in whole steps of 10 ms, so they would never be taken.
        if !is_new && kind != self.toc || opus_ms(&[kind]).is_none() {
            return false;
        }
        let Some((lengths, frames)) = frames_of(*toc, rest) else {
            return false;
        };
        if self.lengths.len() + lengths.len() > Self::MAX_FRAMES {
            return false;
        }
        self.toc = kind;
        self.lengths.extend(lengths);
        self.octets.extend(frames);
        true
    }

    /// The duration of all frames in milliseconds.
    #[must_use]
    pub fn ms(&self) -> u16 {
        let count = u16::try_from(self.lengths.len()).unwrap_or(u16::MAX);
        count.saturating_mul(self.frame_ms())
    }

    /// The duration of each frame in milliseconds, a multiple of 10; 0 without frames.
    fn frame_ms(&self) -> u16 {
        let first = (!self.lengths.is_empty()).then_some(self.toc);
        first.and_then(|toc| opus_ms(&[toc])).unwrap_or(0)
    }

    /// Writes the first frames as a packet of at most `most_ms`, but of at least one frame. Returns its octets and its
    /// milliseconds. `None` without frames, or if `space` is smaller than [`Self::longest`] for these frames.
    pub fn take(&mut self, most_ms: u16, space: &mut [u8]) -> Option<(usize, u16)> {
        let frame_ms = self.frame_ms();
        let count = usize::from(most_ms.checked_div(frame_ms)?).clamp(1, self.lengths.len());
        let mut length = match count {
            1 => 1,
            _ => {
                // Variable lengths: one for each frame but the last.
                *space.get_mut(1)? = 0x80 | u8::try_from(count).ok()?;
                let lengths = self.lengths.get(..count - 1)?;
                space.get_mut(2..=count)?.copy_from_slice(lengths);
                count + 1
            }
        };
        *space.first_mut()? = self.toc | if count == 1 { 0 } else { 3 };
        let taken = self.lengths.drain(..count).map(usize::from).sum();
        let frames = self.octets.get(..taken)?;
        space
            .get_mut(length..length + taken)?
            .copy_from_slice(frames);
        self.octets.drain(..taken);
        length += taken;
        Some((length, frame_ms * u16::try_from(count).ok()?))
    }

    /// Drops all frames.
    pub fn clear(&mut self) {
        self.lengths.clear();
        self.octets.clear();
    }
}

/// The frames of a packet and their lengths, each below 252 octets (§3.2.1). `None` unless the packet has one frame, or
/// several with a length for each and no padding.
fn frames_of(toc: u8, rest: &[u8]) -> Option<(Vec<u8>, &[u8])> {
    let length_octet = |length: usize| u8::try_from(length).ok().filter(|length| *length < 252);
    if toc & 3 == 0 {
        return Some((vec![length_octet(rest.len())?], rest));
    }
    let (head, rest) = rest.split_first()?;
    let count = usize::from(head & 0x3f);
    if toc & 3 != 3 || head & 0xc0 != 0x80 || !(1..=OpusFrames::MAX_FRAMES).contains(&count) {
        return None;
    }
    let (lengths, frames) = rest.split_at_checked(count - 1)?;
    let before: usize = lengths.iter().map(|length| usize::from(*length)).sum();
    let mut lengths = lengths.to_vec();
    lengths.push(length_octet(frames.len().checked_sub(before)?)?);
    let are_short = lengths.iter().all(|length| *length < 252);
    are_short.then_some((lengths, frames))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packet_durations() {
        let table: [(&[u8], Option<u16>); 12] = [
            (&[], None),
            (&[0x08], Some(20)),
            (&[0x78, 1, 2], Some(20)),
            (&[0xf8, 0xff, 0xfe], Some(20)),
            (&[0x00], Some(10)),
            (&[0x18], Some(60)),
            (&[0x79], Some(40)),
            (&[0x7b, 3], Some(60)),
            (&[0x7b], None),
            (&[0x7b, 0], None),
            (&[0x1b, 3], None),
            (&[0x80], None),
        ];
        for (packet, ms) in table {
            assert_eq!(opus_ms(packet), ms, "{packet:x?}");
        }
        assert_eq!(opus_ms(&[0x83, 4]), Some(10), "four of 2.5 ms");
    }

    fn packets(frames: &mut OpusFrames, most_ms: u16) -> Vec<(Vec<u8>, u16)> {
        let mut space = [0; 64];
        let mut taken = Vec::new();
        while frames.ms() >= most_ms {
            let (length, ms) = frames.take(most_ms, &mut space).expect("room");
            taken.push((space[..length].to_vec(), ms));
        }
        taken
    }

    #[test]
    fn frames_repacked() {
        let mut frames = OpusFrames::default();
        for frame in [[0x78, 1, 1], [0x78, 2, 2], [0x78, 3, 3]] {
            assert!(frames.add(&frame));
        }
        let whole = vec![0x7b, 0x83, 2, 2, 1, 1, 2, 2, 3, 3];
        assert_eq!(packets(&mut frames, 60), [(whole.clone(), 60)]);
        assert_eq!(opus_ms(&whole), Some(60));
        assert!(frames.add(&whole));
        assert!(!frames.add(&[0x70, 9]), "another kind");
        let apart = [
            (vec![0x78, 1, 1], 20),
            (vec![0x78, 2, 2], 20),
            (vec![0x78, 3, 3], 20),
        ];
        assert_eq!(packets(&mut frames, 20), apart);
        assert!(frames.add(&[0x70, 9]), "there is none of the kind before");
        assert_eq!(packets(&mut frames, 10), [(vec![0x70, 9], 10)]);
    }

    #[test]
    fn packet_of_three_10_ms_frames() {
        let mut frames = OpusFrames::default();
        let pair = [0x73, 0x82, 1, 5, 6, 6];
        assert!(frames.add(&pair) && frames.add(&pair));
        assert_eq!(
            packets(&mut frames, 30),
            [(vec![0x73, 0x83, 1, 2, 5, 6, 6, 5], 30)]
        );
        assert_eq!(frames.ms(), 10);
        frames.clear();
        assert_eq!(frames.ms(), 0);
        assert_eq!(frames.take(10, &mut [0; 9]), None);
    }

    #[test]
    fn unsupported_packets_are_not_added() {
        let table: [&[u8]; 10] = [
            &[],
            // Four frames of 2.5 ms, and two of 5 ms.
            &[0x83, 0x84, 0, 0, 0],
            &[0x8b, 0x82, 1, 1, 1],
            &[0x79, 1, 1],
            &[0x7a, 1, 1, 1],
            &[0x7b],
            &[0x7b, 0x80],
            &[0x7b, 0xc2, 1, 0, 1, 1],
            &[0x7b, 0x83, 9, 9, 1],
            &[0x7b, 0x88, 0, 0, 0, 0, 0, 0, 0],
        ];
        for packet in table {
            let mut frames = OpusFrames::default();
            assert!(!frames.add(packet), "{packet:x?}");
            assert_eq!(frames.ms(), 0);
        }
        let mut frames = OpusFrames::default();
        assert!(!frames.add(&[0x78; 254]), "a length of two octets");
    }
}
