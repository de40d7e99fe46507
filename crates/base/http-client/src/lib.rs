//! The client for all HTTP requests that a node sends: webhooks, uploads to buckets, and the handshakes of WebSockets.
//!
//! A URL that an API client has chosen reaches only the allowed [`Networks`]. The client follows no redirection, uses no
//! proxy, and by default drops the body of a response that is not a success. Read [`HttpClient`] first.

mod chosen_by;
mod client;
mod connection;
mod connector;
mod error;
mod fields;
mod networks;
mod socket;

pub use chosen_by::ChosenBy;
pub use client::HttpClient;
pub use connection::BodyLimit;
pub use connection::PublicServer;
pub use connection::Transport;
pub use connection::Upgrade;
pub use connector::OperatorConnector;
pub use error::RequestError;
pub use fields::{USER_AGENT, add_user_agent, parse_retry_after};
pub use networks::Networks;
pub use socket::WatchedStream;

#[cfg(test)]
mod tests;
