//! TCP ports that strangers cannot fill.
//!
//! A [`FairListener`] never stops accepting. When the port is full, it closes the oldest connection of the source that
//! has the most. A [`Connection`] whose peer has authenticated no longer competes with those of strangers.

mod connection;
mod listener;
mod pool;
mod socket;
mod stream;
#[cfg(test)]
mod tests;

pub use connection::Connection;
pub use listener::FairListener;
pub use pool::PortLimits;
pub use stream::FairStream;
