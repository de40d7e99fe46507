//! The shared parts of all external interfaces: callers and their grants, errors, writes to the catalog, and forwarding.
//!
//! ```text
//! listen ─► (Twirp, gRPC, REST) ─► methods::Dispatcher ─┬─► a row ─► a service ─► Commands ─► the log
//!                                                       └─► Forwarder ─► the Dispatcher of another node
//! ```
//!
//! The crates of the services depend on this one, and hardly on each other, so that a change of one method recompiles
//! little. Read [`methods`] and [`commands`] first.

mod answer;
pub mod audit;
pub mod auth;
pub mod blocking;
pub mod bounds;
pub mod call_changes;
pub mod call_scope;
pub mod commands;
pub mod context;
pub mod endpoints;
pub mod error;
pub mod events;
pub mod forward;
mod handles;
pub mod http_request;
mod jwt;
pub mod key_lookup;
pub mod keys;
pub mod listen;
pub mod messages;
pub mod methods;
pub mod missing_nodes;
pub mod paging;
pub mod project_name;
pub mod projection;
pub mod projects;
pub mod request;
pub mod revoked_tokens;
pub mod rooms;
pub mod secrets;
pub mod signer;
pub mod time;
pub mod timeouts;
pub mod traced;
pub mod warnings;

pub use answer::{Answer, Outcome};
pub use error::{ApiError, Code};
pub use handles::Handles;
