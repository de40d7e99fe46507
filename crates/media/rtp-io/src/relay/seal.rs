//! The format of the packets that nodes relay to each other. To *seal* is to encrypt and authenticate, and to *open* is
//! the reverse.
//!
//! ```text
//!  0       1                 9                 17
//! +-------+-----------------+-----------------+--------------------------------------+---------+
//! | form  | session         | counter         | codec, flags, sequence, timestamp,   | tag     |
//! |       |                 |                 | source, payload           (sealed)   |         |
//! +-------+-----------------+-----------------+--------------------------------------+---------+
//! ```
//!
//! Each direction of a session has its own AES-128-GCM key. The counter is the nonce; the octets before the sealed part
//! are authenticated. In a [`DatagramSession`](super::DatagramSession), the sealed part has a format of its user.

use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use tandem_rtp_proto::Codec;

/// The version of the format, in the first octet of every packet.
const VERSION: u8 = 1;
/// Octets before the sealed part.
const HEADER: usize = 17;
/// Octets of the sealed part before the payload.
const FRAME_HEADER: usize = 12;
/// Octets of the authentication tag.
const TAG: usize = 16;
/// The longest payload: 60 ms of Opus at 186 kbit/s. 60 ms of G.711 take 480 octets. The packet then fits into 1,500
/// octets over IPv6.
pub(crate) const MAX_PAYLOAD_LEN: usize = 1400;
/// The longest packet.
pub(crate) const MAX_AUDIO_PACKET_LEN: usize = HEADER + FRAME_HEADER + MAX_PAYLOAD_LEN + TAG;
/// The longest contents of a packet in a datagram session. Those above 1,419 octets are fragmented by IP.
pub(crate) const MAX_CONTENTS_LEN: usize = 2100;
/// The longest packet of a datagram session.
pub(crate) const MAX_DATAGRAM_LEN: usize = HEADER + MAX_CONTENTS_LEN + TAG;
/// Octets of the UDP and IPv6 headers. With them, a packet must fit into 1,500 octets, to avoid fragmentation.
const IP_HEADERS: usize = 8 + 40;
const _: () = assert!(MAX_AUDIO_PACKET_LEN + IP_HEADERS <= 1500);
/// How many counters, up to the newest, are checked for replays. Older packets are rejected.
const REPLAY_WINDOW: u64 = 128;

/// The codec and packet time that the caller accepts. Every packet contains them, so that a re-INVITE needs no message
/// between the nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct MediaFormat {
    pub(crate) codec: Codec,
    /// Packet time in milliseconds: a multiple of 10 up to 60.
    pub(crate) packet_ms: u8,
}

impl MediaFormat {
    /// The packet time is stored above the two bits of [`Kind`]. A value out of range is read as 20 ms.
    fn flags(self) -> u8 {
        (self.packet_ms / 10) << 2
    }

    fn of_flags(codec: Codec, flags: u8) -> Self {
        let packet_ms = match flags >> 2 {
            tens @ 1..=6 => 10 * tens,
            _ => 20,
        };
        Self { codec, packet_ms }
    }
}

/// The contents of a relayed packet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Frame {
    pub(crate) format: MediaFormat,
    pub(crate) kind: Kind,
    pub(crate) sequence: u16,
    pub(crate) timestamp: u32,
    pub(crate) ssrc: u32,
    /// An empty payload means 20 ms of silence.
    pub(crate) payload: Vec<u8>,
}

/// The kind of a relayed packet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kind {
    Audio,
    /// A keep-alive without audio.
    KeepAlive,
    /// Comfort noise (RFC 3389).
    Noise,
}

impl Kind {
    fn flags(self) -> u8 {
        match self {
            Self::Audio => 0,
            Self::KeepAlive => 1,
            Self::Noise => 3,
        }
    }

    fn of_flags(flags: u8) -> Self {
        match flags & 3 {
            1 => Self::KeepAlive,
            3 => Self::Noise,
            _ => Self::Audio,
        }
    }
}

/// Encrypts the packets of one direction.
pub(crate) struct Sealer {
    key: LessSafeKey,
    session: u64,
    counter: u64,
}

/// Decrypts the packets of one direction and rejects replays.
pub(crate) struct Opener {
    key: LessSafeKey,
    window: Window,
}

/// The counters received so far.
#[derive(Default)]
struct Window {
    /// One more than the newest counter; 0 before the first packet.
    next: u64,
    /// Bit 0 is the newest counter.
    seen: u128,
}

impl Sealer {
    pub(crate) fn new(key: &[u8; 16], session: u64) -> Self {
        let counter = 0;
        Self {
            key: keyed(key),
            session,
            counter,
        }
    }

    /// Encrypts a packet into `space`. `None` if the payload is too long, or all counters have been used.
    pub(crate) fn seal<'a>(
        &mut self,
        frame: &Frame,
        payload: &[u8],
        space: &'a mut [u8; MAX_AUDIO_PACKET_LEN],
    ) -> Option<&'a [u8]> {
        let mut fields = [0; FRAME_HEADER];
        fields[0] = frame.format.codec.payload_type();
        fields[1] = frame.kind.flags() | frame.format.flags();
        fields[2..4].copy_from_slice(&frame.sequence.to_be_bytes());
        fields[4..8].copy_from_slice(&frame.timestamp.to_be_bytes());
        fields[8..].copy_from_slice(&frame.ssrc.to_be_bytes());
        self.seal_parts(&[&fields, payload], space)
    }

    /// Encrypts consecutive parts into `space`. `None` if they are too long for it, or all counters have been used.
    pub(crate) fn seal_parts<'a>(
        &mut self,
        parts: &[&[u8]],
        space: &'a mut [u8],
    ) -> Option<&'a [u8]> {
        let length: usize = parts.iter().map(|part| part.len()).sum();
        // The counter is the nonce, and GCM is broken by a nonce that is used twice.
        if HEADER + length + TAG > space.len() || self.counter == u64::MAX {
            return None;
        }
        let counter = self.counter;
        self.counter += 1;
        space[0] = VERSION;
        space[1..9].copy_from_slice(&self.session.to_be_bytes());
        space[9..HEADER].copy_from_slice(&counter.to_be_bytes());
        let mut end = HEADER;
        for part in parts {
            space[end..end + part.len()].copy_from_slice(part);
            end += part.len();
        }
        let (head, sealed) = space[..end].split_at_mut(HEADER);
        let tag = self
            .key
            .seal_in_place_separate_tag(nonce(counter), Aad::from(&*head), sealed);
        space[end..end + TAG].copy_from_slice(tag.ok()?.as_ref());
        Some(&space[..end + TAG])
    }
}

impl Opener {
    pub(crate) fn new(key: &[u8; 16]) -> Self {
        Self {
            key: keyed(key),
            window: Window::default(),
        }
    }

    /// Decrypts a packet in place, and returns its contents. `None` if it is forged, truncated or replayed.
    pub(crate) fn decrypt<'a>(&mut self, packet: &'a mut [u8]) -> Option<&'a [u8]> {
        let counter = u64::from_be_bytes(*packet.get(9..)?.first_chunk()?);
        if !self.window.is_new(counter) {
            return None;
        }
        let (head, sealed) = packet.split_at_mut(HEADER);
        let opened = self
            .key
            .open_in_place(nonce(counter), Aad::from(&*head), sealed)
            .ok()?;
        // Only now, or a forged packet could move the window past the real ones (as in RFC 3711 §3.3.2).
        self.window.mark(counter);
        Some(opened)
    }

    /// Decrypts the audio of a call. `None` if the packet is forged, truncated or replayed.
    pub(crate) fn open(&mut self, packet: &mut [u8]) -> Option<Frame> {
        if packet.len() > MAX_AUDIO_PACKET_LEN {
            return None;
        }
        let (fields, payload) = self.decrypt(packet)?.split_first_chunk::<FRAME_HEADER>()?;
        let [codec, flags, s0, s1, t0, t1, t2, t3, c0, c1, c2, c3] = *fields;
        let mut codecs = Codec::ALL.into_iter();
        let codec = codecs.find(|one| one.payload_type() == codec)?;
        Some(Frame {
            format: MediaFormat::of_flags(codec, flags),
            kind: Kind::of_flags(flags),
            sequence: u16::from_be_bytes([s0, s1]),
            timestamp: u32::from_be_bytes([t0, t1, t2, t3]),
            ssrc: u32::from_be_bytes([c0, c1, c2, c3]),
            payload: payload.to_vec(),
        })
    }
}

/// The session id in a packet, not authenticated yet.
pub(crate) fn session_of(packet: &[u8]) -> Option<u64> {
    let (form, rest) = packet.split_first()?;
    let session = rest.first_chunk()?;
    (*form == VERSION).then_some(u64::from_be_bytes(*session))
}

impl Window {
    fn is_new(&self, counter: u64) -> bool {
        if counter >= self.next {
            return counter < u64::MAX;
        }
        let age = self.next - 1 - counter;
        age < REPLAY_WINDOW && self.seen >> age & 1 == 0
    }

    fn mark(&mut self, counter: u64) {
        if counter >= self.next {
            let steps = u32::try_from(counter + 1 - self.next).unwrap_or(u32::MAX);
            self.seen = self.seen.checked_shl(steps).unwrap_or(0) | 1;
            self.next = counter + 1;
        } else {
            self.seen |= 1 << (self.next - 1 - counter);
        }
    }
}

fn keyed(key: &[u8; 16]) -> LessSafeKey {
    let key = UnboundKey::new(&AES_128_GCM, key).expect("the key has the length of the cipher's");
    LessSafeKey::new(key)
}

fn nonce(counter: u64) -> Nonce {
    let mut octets = [0; 12];
    octets[4..].copy_from_slice(&counter.to_be_bytes());
    Nonce::assume_unique_for_key(octets)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: [u8; 16] = [7; 16];

    fn frame() -> Frame {
        Frame {
            format: MediaFormat {
                codec: Codec::Pcma,
                packet_ms: 60,
            },
            kind: Kind::Noise,
            sequence: 0xfffe,
            timestamp: 0x8000_0001,
            ssrc: 9,
            payload: vec![5; 160],
        }
    }

    fn sealed(sealer: &mut Sealer) -> Vec<u8> {
        let mut space = [0; MAX_AUDIO_PACKET_LEN];
        let frame = frame();
        sealer
            .seal(&frame, &frame.payload, &mut space)
            .expect("it fits")
            .to_vec()
    }

    #[test]
    fn packet_opens_once() {
        let mut sealer = Sealer::new(&KEY, 3);
        let mut opener = Opener::new(&KEY);
        let packet = sealed(&mut sealer);
        assert_eq!(session_of(&packet), Some(3));
        assert_eq!(opener.open(&mut packet.clone()), Some(frame()));
        assert_eq!(opener.open(&mut packet.clone()), None, "replayed");
    }

    #[test]
    fn longest_payload_and_format_round_trip() {
        for packet_ms in [10, 20, 30, 40, 50, 60] {
            let mut space = [0; MAX_AUDIO_PACKET_LEN];
            let format = MediaFormat {
                codec: Codec::Opus,
                packet_ms,
            };
            let payload = vec![9; MAX_PAYLOAD_LEN];
            let frame = Frame {
                format,
                payload,
                ..frame()
            };
            let mut sealer = Sealer::new(&KEY, 3);
            let packet = sealer.seal(&frame, &frame.payload, &mut space);
            let mut packet = packet.expect("it fits").to_vec();
            assert_eq!(Opener::new(&KEY).open(&mut packet), Some(frame.clone()));
            let long = [0; MAX_PAYLOAD_LEN + 1];
            assert_eq!(sealer.seal(&frame, &long, &mut space), None);
        }
        let unknown = MediaFormat::of_flags(Codec::Pcmu, 3);
        assert_eq!(unknown.packet_ms, 20, "out of range");
    }

    #[test]
    fn modified_packets_are_rejected() {
        let mut sealer = Sealer::new(&KEY, 3);
        let mut opener = Opener::new(&KEY);
        let packet = sealed(&mut sealer);
        for index in 0..packet.len() {
            let mut forged = packet.clone();
            forged[index] ^= 1;
            assert_eq!(opener.open(&mut forged), None, "octet {index}");
        }
        for length in 0..packet.len() {
            assert_eq!(opener.open(&mut packet[..length].to_vec()), None);
        }
        assert_eq!(Opener::new(&[8; 16]).open(&mut packet.clone()), None);
        assert_eq!(opener.open(&mut packet.clone()), Some(frame()));
    }

    #[test]
    fn reordered_packets_open_within_the_window() {
        let mut sealer = Sealer::new(&KEY, 3);
        let mut opener = Opener::new(&KEY);
        let mut packets: Vec<Vec<u8>> = (0..300).map(|_| sealed(&mut sealer)).collect();
        let mut opens = |index: usize| opener.open(&mut packets[index].clone()).is_some();
        assert!(opens(5) && opens(3) && !opens(5) && !opens(3) && opens(4));
        assert!(opens(200) && opens(73), "127 behind the newest packet");
        assert!(!opens(72), "outside the window");
        assert!(opens(299) && !opens(200) && opens(201));
        packets.clear();
    }
}
