//! The fuzz targets of all parsers. `tests/replay.rs` runs them on their corpus, and the script `run` searches for new inputs.

#![allow(
    dead_code,
    unreachable_pub,
    reason = "the targets use only parts of the included modules"
)]

mod steps;
mod targets;

// These modules are included as source, because they are private, and their crates would take minutes to instrument.
#[path = "../../../crates/calls/gateway/src/routing/answer.rs"]
mod answer;
#[path = "../../../crates/media/turn/src/auth.rs"]
mod auth;
#[path = "../../../crates/media/rtc-io/src/relay/datagram.rs"]
mod datagram;
#[path = "../../../crates/media/rtc-io/src/encoding.rs"]
mod encoding;
#[path = "../../../crates/media/turn/src/frame.rs"]
mod frame;
#[path = "../../../crates/cli/src/input/list_text.rs"]
mod list_text;
#[path = "../../../crates/media/turn/src/refusal.rs"]
mod refusal;
#[path = "../../../crates/media/rtc-io/src/relay/repair.rs"]
mod repair;
#[path = "../../../crates/calls/gateway/src/routing/restriction.rs"]
mod restriction;
#[path = "../../../crates/media/rtp-io/src/relay/seal.rs"]
mod seal;
#[path = "../../../crates/media/turn/src/session.rs"]
mod session;
#[path = "../../../crates/media/turn/src/stun.rs"]
mod stun;
#[path = "../../../crates/sip/sip-io/src/websocket/mod.rs"]
mod websocket;

mod received {
    /// As in `sip-io`, whose module needs the whole crate.
    pub(crate) enum Received {
        Message(tandem_sip_proto::Message),
        Malformed(tandem_sip_proto::Malformed),
    }
}

mod track {
    /// As in `rtc-io`, whose module needs the whole crate.
    #[derive(Clone, PartialEq, Eq, Debug)]
    pub(crate) struct MediaPacket {
        pub(crate) encoding: crate::encoding::Encoding,
        pub(crate) sequence: u16,
        pub(crate) timestamp: u32,
        pub(crate) is_marked: bool,
        pub(crate) level_below: u8,
        pub(crate) payload: bytes::Bytes,
    }
}

use refusal::Refusal;
pub use targets::{TARGETS, Target};
