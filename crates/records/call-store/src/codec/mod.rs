//! Converts records and traces to the messages in which they are stored, and back.
//!
//! Reading is lenient, because a later release may have written the message: an unknown name is left out.

mod application_step;
mod conversation;
pub mod details;
pub(crate) mod entries;
pub(crate) mod record;
pub(crate) mod trace;

use std::net::{Ipv4Addr, SocketAddr};

use tandem_rtp_proto::Codec;

fn text(value: Option<&str>) -> String {
    value.unwrap_or_default().to_owned()
}

fn optional(text: &str) -> Option<Box<str>> {
    (!text.is_empty()).then(|| text.into())
}

/// Zero stands for no status.
fn status(status: u32) -> Option<u16> {
    status.try_into().ok().filter(|status| *status != 0)
}

fn address(text: &str) -> SocketAddr {
    text.parse().unwrap_or((Ipv4Addr::UNSPECIFIED, 0).into())
}

fn codec_name(text: &str) -> Option<&'static str> {
    Codec::ALL
        .iter()
        .map(|codec| codec.name())
        .find(|name| *name == text)
}
