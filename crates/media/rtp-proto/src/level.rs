use crate::RtpHeader;

/// The audio level of a packet, as its sender measured it (RFC 6464).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AudioLevel {
    /// The sender has detected voice in the packet.
    pub has_voice: bool,
    /// The level in -dBov, from 0 (the loudest) to 127 (silence).
    pub below: u8,
}

/// The profile of extensions with headers of one octet (RFC 8285 §4.2).
const ONE_OCTET: [u8; 2] = [0xbe, 0xde];
/// Ends the list; the rest is ignored.
const END: u8 = 15;

/// Reads the audio level from an RTP packet. `number` is the extension's ID, 1 to 14. `None` if there is none, or the
/// packet is cut short.
#[must_use]
pub fn audio_level(packet: &[u8], number: u8) -> Option<AudioLevel> {
    let first = *packet.first()?;
    // The X bit: the packet has a header extension (RFC 3550 §5.1).
    if first & 0x10 == 0 {
        return None;
    }
    let start = RtpHeader::OCTETS + 4 * usize::from(first & 0x0f);
    let (head, rest) = packet.get(start..)?.split_first_chunk::<4>()?;
    if head[..2] != ONE_OCTET {
        return None;
    }
    let words = usize::from(u16::from_be_bytes([head[2], head[3]]));
    let mut elements = rest.get(..4 * words)?;
    while let Some((head, rest)) = elements.split_first() {
        let id = head >> 4;
        // The field holds the length minus one (RFC 8285 §4.2).
        let length = usize::from(head & 0x0f) + 1;
        match id {
            // ID 0 is an octet of padding.
            0 => elements = rest,
            END => return None,
            _ => {
                let data = rest.get(..length)?;
                if id == number {
                    return Some(AudioLevel {
                        has_voice: data[0] & 0x80 != 0,
                        below: data[0] & 0x7f,
                    });
                }
                elements = &rest[length..];
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packet(extension: &[u8]) -> Vec<u8> {
        let mut octets = vec![0x90, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 7];
        octets.extend(extension);
        octets.extend([0; 20]);
        octets
    }

    #[test]
    fn level_among_other_extensions_and_cut_packets() {
        let level = |has_voice, below| Some(AudioLevel { has_voice, below });
        for (extension, number, found) in [
            (
                &[0xbe, 0xde, 0, 1, 0x10, 0x9e, 0, 0][..],
                1,
                level(true, 30),
            ),
            (&[0xbe, 0xde, 0, 1, 0x10, 0x9e, 0, 0], 2, None),
            (
                &[0xbe, 0xde, 0, 2, 0x31, 1, 2, 0, 0, 0x50, 0x7f, 0],
                5,
                level(false, 127),
            ),
            (&[0xbe, 0xde, 0, 1, 0xf0, 0, 0x10, 0x9e], 1, None),
            (&[0x10, 0x00, 0, 1, 0x10, 0x9e, 0, 0], 1, None),
            (&[0xbe, 0xde, 0xff, 0xff, 0x10, 0x9e], 1, None),
            (&[0xbe, 0xde, 0, 1, 0, 0, 0, 0x1f], 1, None),
        ] {
            assert_eq!(
                audio_level(&packet(extension), number),
                found,
                "{extension:x?}"
            );
        }
        let whole = packet(&[0xbe, 0xde, 0, 1, 0x10, 0x9e, 0, 0]);
        for length in 0..whole.len() {
            let _ = audio_level(&whole[..length], 1);
        }
        assert_eq!(audio_level(&[0x80; 40], 1), None, "no extension");
    }
}
