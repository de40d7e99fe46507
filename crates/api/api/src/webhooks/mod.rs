//! Turns the events of this node's rooms and calls into webhook requests, in LiveKit's form and in VideoSDK's.
//!
//! ```text
//! rooms, calls ─► EventQueue ─► Intake ─► Notifier (to_wire.rs, Subscribers) ─► tandem-webhooks ─► Subscribers (URL, signature)
//! ```
//!
//! The queue and the events are in [`tandem_api_base::events`], so that every service can send to it.

pub(crate) mod notifier;
mod subscribers;
mod to_wire;
