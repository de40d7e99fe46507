//! Packets at the relay port between nodes: forged, altered, replayed and reordered ones, and any contents of a node that
//! has the key.

use std::collections::HashSet;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use crate::seal::{MAX_AUDIO_PACKET_LEN, MAX_DATAGRAM_LEN, Opener, Sealer, session_of};
use crate::steps::steps;

const SESSION: u64 = 9;

/// A frame that was read must survive another way between nodes.
fn check_frame(key: &[u8; 16], packet: &[u8]) {
    let Some(frame) = Opener::new(key).open(&mut packet.to_vec()) else {
        return;
    };
    let mut space = [0; MAX_AUDIO_PACKET_LEN];
    let again = Sealer::new(key, SESSION)
        .seal(&frame, &frame.payload, &mut space)
        .expect("it has fitted before");
    assert_eq!(Opener::new(key).open(&mut again.to_vec()), Some(frame));
}

pub(super) fn run(octets: &[u8]) {
    // With a fixed key, the search copies valid packets from the comparisons of earlier inputs, and they count as forged.
    let key =
        u128::from(BuildHasherDefault::<DefaultHasher>::default().hash_one(octets)).to_be_bytes();
    let mut sealer = Sealer::new(&key, SESSION);
    let mut opener = Opener::new(&key);
    let mut space = [0; MAX_DATAGRAM_LEN];
    let mut sent: Vec<Vec<u8>> = Vec::new();
    let mut accepted = HashSet::new();
    for (action, data) in steps(octets) {
        let argument = usize::from(action >> 2);
        let earlier = sent.iter().rev().nth(argument).cloned().unwrap_or_default();
        let mut packet = match action & 3 {
            0 => {
                // Repeated, so that short inputs reach the longest packet.
                let packet = sealer.seal_parts(&vec![data; argument + 1], &mut space);
                packet.inspect(|packet| check_frame(&key, packet));
                sent.extend(packet.map(<[u8]>::to_vec));
                continue;
            }
            1 => {
                // Lost packets move the window of counters.
                for _ in 0..argument {
                    sealer.seal_parts(&[], &mut space);
                }
                data.to_vec()
            }
            2 => earlier,
            _ => earlier
                .iter()
                .zip(data.iter().chain(std::iter::repeat(&0)))
                .map(|(octet, mask)| octet ^ mask)
                .collect(),
        };
        let original = packet.clone();
        let session = session_of(&packet);
        if opener.decrypt(&mut packet).is_some() {
            assert!(
                session == Some(SESSION) && sent.contains(&original),
                "a forged packet"
            );
            assert!(accepted.insert(original), "a replayed packet");
        }
    }
}
