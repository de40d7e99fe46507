//! The registrar (RFC 3261 §10) and the notifier (RFC 6665) for the phones of accounts, without I/O.
//!
//! A [`Register`] is a checked request. The [`LocationService`] holds its [`Binding`]s, with the calls and waiting
//! messages of each account, and the [`Exchange`] shares them with a few other nodes. The [`Notifier`] reports this [`Presence`] to
//! subscribers. `tandem-gateway` authenticates requests before they get here.

mod binding;
mod binding_flow;
mod call_phone;
mod exchange;
mod hash;
mod location;
mod notifier;
mod package;
mod presence;
mod record;
mod refusal;
mod register;
mod subscription;
#[cfg(test)]
mod tests;
mod time;

pub use binding::{Binding, ContactTexts};
pub use binding_flow::BindingFlow;
pub use call_phone::{CallPhone, SavedPhone};
pub use exchange::{Batch, BatchReply, Exchange, Lookup, Member, MemberState, UnknownSender};
pub use location::{Cursor, Directory, LocationService, SHARDS};
pub use notifier::Notifier;
pub use package::Package;
pub use presence::{AccountDialog, DialogRole, DialogState, MessageSummary, Presence};
pub use record::{Activity, Record};
pub use refusal::Refusal;
pub use register::{Policy, Register};
pub use subscription::Subscription;
