//! LiveKit's signalling for WebRTC clients, over one WebSocket for each.
//!
//! A client sends a session description with its request. Tandem answers it, and never offers: for more tracks than the
//! client has sections for, it asks for another offer. Older clients have a second connection for receiving, on
//! which Tandem offers. `request.rs` and `join.rs` read and check the request, `budgets.rs` limits its sender, `session.rs` is one
//! participant's connection, and `owner.rs` has the tasks of all. If the room is on another node, `other_node.rs` relays the
//! signalling there, and `remote_peer` lets that node use a connection on this one.

mod budgets;
mod connection;
mod data;
mod events;
mod ice_servers;
mod join;
mod other_node;
mod owner;
mod remote_peer;
mod request;
mod requests;
mod route;
mod session;
mod to_wire;
mod token;
mod tracks;
mod watchdog;

pub(crate) use connection::Transport;
pub use ice_servers::IceServers;
pub(crate) use owner::Signal;
pub(crate) use remote_peer::EventStream;
pub use remote_peer::RelayedParticipants;
pub(crate) use request::Parameters;
pub(crate) use requests::now_ms;
pub(crate) use route::{limited, routes};
pub(crate) use to_wire::{left, server_info};
pub(crate) use token::grants;

/// The version of LiveKit's server that clients see. Its SDKs choose features by it.
const SERVER_VERSION: &str = "1.13.11";
/// The protocol of that server, without the data channels that later clients expect to be agreed beforehand.
const PROTOCOL: i32 = 17;
/// The longest message of a client, in octets.
const LONGEST_MESSAGE: usize = 2 << 20;

/// The claim that binds an agent's token to the instance of the room that has its job: a map from name to sid.
pub(crate) const ROOM_SIDS: &str = "tandemRoomSids";
/// The claim that binds an agent's token to one assignment of its job: `{"id": …, "assignment": …}`.
pub(crate) const JOB: &str = "tandemJob";
