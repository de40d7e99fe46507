//! Delivers webhooks over HTTP: at least once, in order, across restarts, and only to allowed networks.
//!
//! ```text
//! Webhooks::send ─► Outbox (memory) ─► Writer ─► Journal (disk)
//!                      ├─ while undelivered ─► Mirror ─► HeldCopies of another node
//!                      └─ once written ─► Dispatcher, by its Schedule ─► attempt.rs ─► HttpClient ─► receiver
//! ```
//!
//! Content and signatures come from the users of this crate. Read [`Webhooks`] and [`Delivery`] first.

mod attempt;
mod backlog;
mod budget;
mod config;
mod delivery;
mod dispatcher;
mod erasures;
mod failing;
mod group;
mod held;
mod mirror;
mod outbox;
mod receivers;
mod record;
mod replication;
mod retry;
mod schedule;
mod shared;
mod turns;
mod webhooks;
mod writer;

pub use attempt::is_temporary;
pub use backlog::{Backlog, Waiting};
pub use config::WebhooksConfig;
pub use delivery::{Delivery, DeliveryState, DeliveryStatus};
pub use failing::FailingReceiver;
pub use held::{HeldCopies, Lease, Orphans, StoreError};
pub use mirror::{CopyBatch, Mirror};
pub use receivers::{CallbackSender, Receivers, Target};
pub use record::Subject;
pub use replication::{WebhookReplication, WebhookReplicationService};
pub use retry::{Failure, RetryPolicy};
pub use webhooks::{Webhooks, WebhooksOwner};

#[cfg(test)]
mod round_trip_tests;
