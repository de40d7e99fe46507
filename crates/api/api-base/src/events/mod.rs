//! Events on their way to webhooks.
//!
//! Any thread passes an [`event::Event`] or an [`event::Report`] to [`queue::EventQueue::send`]. The notifier of
//! `tandem-api` reads the queue through an [`intake::Intake`].

pub mod event;
pub mod intake;
pub mod queue;
