//! The SIP threads: each has its own transactions and its own [`TransactionUser`].
//!
//! A thread calls its transaction user directly, so that a message needs no channel, no task and no lock. Other
//! threads send it commands through a bounded queue ([`CommandSender`]). Supports UDP, TCP, TLS and WebSocket over IPv4 and IPv6,
//! with several local addresses. `tandem-sip-proto` and the transaction user handle the messages. Read
//! [`TransactionUser`] and [`start`] first, and [`Resolver`] for outbound calls.

mod advertised;
mod arrival;
mod bound;
mod coalescing;
mod commands;
mod config;
mod connection_shares;
mod datagram;
mod datagram_reader;
mod dscp;
pub mod host;
mod icmp;
mod inbox;
mod listener;
mod local;
mod locator;
mod names;
mod overload;
mod peer_projects;
mod received;
mod resolver;
mod routing;
mod shard;
mod shared;
mod sip_io;
mod tcp;
mod tls;
mod trace;
mod unread;
mod websocket;

pub use advertised::{Advertised, FloatingIp, PortMapping};
pub use commands::{CommandSender, QueueFull};
pub use config::{Config, MAX_QUEUE_DELAY, REQUESTS_PER_STRANGER};
pub use inbox::MAX_QUEUED_COMMANDS;
pub use listener::Listener;
pub use local::Locals;
pub use resolver::{LookupError, LookupResult, Resolver, ResolverConfig, ResolverOwner};
pub use routing::TAG_SEPARATOR;
pub use shard::TransactionUser;
pub use shared::Snapshot;
pub use sip_io::{SipIo, StartError, start, start_threads};
pub use tls::{CertFiles, Tls, TlsError, TlsFiles, Validity};
