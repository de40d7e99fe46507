//! Media streams: connects calls and rooms to bots over WebSockets.
//!
//! Each stream is one task. A stream whose bot talks is a participant of a room, with a media leg like a phone's. A
//! stream that only listens to a call taps the call's leg. `tandem-stream-proto` has the messages and the queue of a
//! bot's audio. A *conversation* is the same kind of WebSocket with text in place of audio, for `<ConversationRelay>`.
//! Read [`Streams`] first, then `task.rs`.

mod config;
mod connect;
mod connection;
mod conversation;
mod handle;
mod handshake;
mod media_protocol;
mod participant;
mod pipe;
mod request;
mod streams;
mod task;
mod timeline;

pub use config::StreamLimits;
pub use connect::{ConnectError, Socket, connect};
pub use conversation::{ConversationHandle, ConversationRequest};
pub use handle::StreamHandle;
pub use request::{StreamCall, StreamEvent, StreamRequest};
pub use streams::Streams;
pub use timeline::StepSink;
