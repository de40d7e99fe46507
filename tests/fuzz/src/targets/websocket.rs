//! SIP over WebSocket: the handshake, frames and messages of one connection. The result must not depend on where the
//! stream is cut.

use std::sync::Arc;

use tandem_limits::LocalSites;
use tandem_sip_proto::Limits;

use crate::received::Received;
use crate::websocket::{AllowedPages, WebSocketLayer};

const UPGRADE: &[u8] = b"GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
    Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: sip\r\n\r\n";
/// Small, so that inputs reach the limit of a message.
const PART_OCTETS: usize = 512;

#[derive(PartialEq, Default, Debug)]
struct Outcome {
    /// `None` for malformed ones.
    messages: Vec<Option<Vec<u8>>>,
    reply: Vec<u8>,
    is_closed: bool,
}

fn serve(stream: &[u8], read_octets: usize) -> Outcome {
    let pages = AllowedPages {
        origins: ["http://localhost".to_owned()].into(),
        local_sites: Some(Arc::new(LocalSites::new(
            Vec::new(),
            Vec::new(),
            Vec::new(),
        ))),
    };
    let limits = Limits {
        header_octets: PART_OCTETS,
        body_octets: PART_OCTETS,
        ..Limits::default()
    };
    let mut layer = WebSocketLayer::new(limits, pages);
    let mut outcome = Outcome::default();
    let mut received = Vec::new();
    outcome.is_closed = stream.chunks(read_octets).any(|octets| {
        layer
            .read(octets, &mut received, &mut outcome.reply)
            .is_err()
    });
    for one in received {
        outcome.messages.push(match one {
            Received::Message(message) => Some(message.bytes().to_vec()),
            Received::Malformed(_) => None,
        });
    }
    if !outcome.is_closed {
        outcome.reply.extend(layer.ping().unwrap_or_default());
        for message in outcome.messages.iter().flatten() {
            assert!(message.len() <= 2 * PART_OCTETS);
            layer.frame(message).expect("an open connection can send");
        }
    }
    outcome
}

pub(super) fn run(octets: &[u8]) {
    let Some((control, rest)) = octets.split_first() else {
        return;
    };
    let read_octets = usize::from(control >> 1) + 1;
    if control & 1 == 0 {
        // No comparison: a head beyond the limit passes if it arrives in one read.
        let outcome = serve(rest, read_octets);
        assert!(outcome.messages.is_empty() || outcome.reply.starts_with(b"HTTP/1.1 101"));
        return;
    }
    let stream = [UPGRADE, rest].concat();
    assert_eq!(serve(&stream, stream.len()), serve(&stream, read_octets));
}
