//! Turns the events of this node's rooms and calls into webhook requests, in LiveKit's form and in VideoSDK's.
//!
//! ```text
//! rooms, calls ─► EventQueue ─► Intake ─► Notifier (to_wire.rs, Subscribers) ─► tandem-webhooks ─► Subscribers (URL, signature)
//! ```
//!
//! Other modules pass an [`event::Event`] or an [`event::Report`] to [`EventQueue::send`].

mod config;
pub(crate) mod event;
mod intake;
mod notifier;
mod queue;
mod service;
mod subscribers;
mod to_wire;

pub use config::LiveKitWebhooks;
pub(crate) use notifier::NotifierOwner;
pub(crate) use queue::EventQueue;
