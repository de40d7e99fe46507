//! Calls with bots behind WebSockets, in the form of Twilio's Media Streams.

pub mod bot;
pub mod probe;
pub mod relay;
mod socket;
