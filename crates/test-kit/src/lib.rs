//! The parts that tests of several crates share: ports, waiting, other programs, a phone, a carrier, a bot, and a speech recogniser.
//!
//! Only tests depend on this crate. Its functions panic where production code would return an error, because a panic
//! is how a test fails. Read [`until`] and [`Phone`] first. A test that writes its own messages or packets uses the
//! phone's two halves, [`SipSocket`] and [`RtpPeer`].

mod bot;
mod carrier;
mod codegen;
mod node_log;
mod phone;
mod postgres;
mod programs;
mod recogniser;
mod reservations;
mod response;
mod rtp_peer;
mod sip_socket;
mod vowel;
mod wait;

pub use bot::{Bot, BotStream};
pub use carrier::Carrier;
pub use codegen::without_async_trait;
pub use node_log::{latest_node_log, node_log};
pub use phone::{Phone, talk, talk_until};
pub use postgres::PostgresServer;
pub use programs::{ChildProcess, require};
pub use recogniser::{Recogniser, Transcription};
pub use reservations::{
    MEDIA_PORTS_PER_NODE, Net, Turn, free_port, free_ports, media_ports, refusing_socket,
};
pub use response::response;
pub use rtp_peer::RtpPeer;
pub use sip_socket::SipSocket;
pub use vowel::vowel;
pub use wait::{TIMEOUT, until, until_async, wait_until, wait_until_async};
