//! Reads a session description as the peer's offer and as its answer, with all codecs and each encryption policy.
//! Checks that our own descriptions can always be read.

use std::net::SocketAddr;

use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{Encryption, Fingerprint, Policy, Session};
use tandem_rtp_proto::srtp::Seed;

pub(super) fn run(octets: &[u8]) {
    let local = SocketAddr::from(([192, 0, 2, 1], 4000));
    for encryption in [Encryption::Disable, Encryption::Allow, Encryption::Require] {
        let session = |number| {
            let policy = Policy {
                encryption,
                codecs: Codec::ALL.to_vec(),
                ..Policy::default()
            };
            Session::new(policy, Seed([number; 32]))
        };
        let mut callee = session(1);
        if let Ok(stream) = callee.take_offer(octets) {
            let answer = callee.answer(local).expect("an answer is due");
            assert!(answer.contains("m=audio 4000 "));
            assert!(encryption != Encryption::Require || stream.srtp.is_some());
            assert!((10..=60).contains(&stream.ptime_ms));
            assert!((8_000..=48_000).contains(&stream.opus.max_playback_rate));
            let again = callee.offer(local).expect("nothing is pending");
            let theirs = session(3)
                .take_offer(again.as_bytes())
                .expect("our own offer");
            assert!(!theirs.remote.ip().is_unspecified());
        }
        let mut webrtc = session(4).with_webrtc(Fingerprint::of(b""));
        if webrtc.take_offer(octets).is_ok() {
            let answer = webrtc.answer(local).expect("an answer is due");
            assert_eq!(
                answer.contains("\na=fingerprint:"),
                webrtc.webrtc().is_some()
            );
        }
        webrtc.offer(local).expect("nothing is pending");
        if webrtc.take_answer(octets).is_ok() {
            assert!(
                webrtc
                    .webrtc()
                    .is_none_or(|parameters| parameters.peer.is_some())
            );
        }
        let mut caller = session(2);
        caller.offer(local).expect("nothing is pending");
        if let Ok(stream) = caller.take_answer(octets) {
            assert!(encryption != Encryption::Require || stream.srtp.is_some());
        }
    }
}
