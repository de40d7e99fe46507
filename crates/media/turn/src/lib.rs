//! A TURN server (RFC 8656) over UDP and TLS, for clients whose firewall blocks the WebRTC port.
//!
//! The server relays only between its clients and the WebRTC port of this node. Begin with [`start`].
//!
//! `session` decides what each message does, with `auth`, `frame` and `stun`. These modules have neither sockets nor a
//! clock. `udp` and `tls` own the sockets of clients, and `relay` those towards the WebRTC port.
//!
//! [`public_ip()`] is a STUN client. It is here because it shares `stun`.

mod auth;
mod client;
mod config;
mod frame;
mod lease;
mod limits;
mod public_ip;
mod quota;
mod refusal;
mod relay;
mod server;
mod session;
mod shared;
mod stun;
mod tls;
mod udp;

pub use auth::Credentials;
pub use config::TurnConfig;
pub use lease::Lease;
pub use public_ip::public_ip;
pub use refusal::Refusal;
pub use server::{Turn, start};

#[cfg(test)]
mod tests;
