//! The state of an account that calls and subscribers read: its registered phones, its calls and its voice messages.

use strum::IntoStaticStr;
use tandem_model::Timestamp;

use crate::Binding;

/// The current state of an account's phones, in the whole cluster.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Presence {
    /// By descending `q`, then newest first.
    pub bindings: Vec<Binding>,
    /// Calls that have not ended.
    pub dialogs: Vec<AccountDialog>,
    pub messages: MessageSummary,
}

impl Presence {
    #[must_use]
    pub fn is_registered(&self) -> bool {
        !self.bindings.is_empty()
    }

    /// Whether the account has a call, answered or not.
    #[must_use]
    pub fn is_busy(&self) -> bool {
        !self.dialogs.is_empty()
    }

    /// Whether the account is being called, and has no other call.
    #[must_use]
    pub fn is_ringing(&self) -> bool {
        let rings = |dialog: &AccountDialog| {
            dialog.role == DialogRole::Recipient && dialog.state == DialogState::Early
        };
        self.is_busy() && self.dialogs.iter().all(rings)
    }
}

/// A call of an account's phone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AccountDialog {
    /// A hash of the call's id. The id itself is our tag, which subscribers must not learn.
    pub id: u64,
    /// The process that has the call, and extends `expires_at` while it runs.
    pub process: u64,
    pub role: DialogRole,
    pub state: DialogState,
    /// Orders the copies of a dialog.
    pub updated_at: Timestamp,
    pub expires_at: Timestamp,
}

/// The phone's side of a call: `direction` in RFC 4235 §4.1.1.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DialogRole {
    Initiator,
    Recipient,
}

/// The states of RFC 4235 §3.7.1 that a busy lamp shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum DialogState {
    Early,
    Confirmed,
    Terminated,
}

impl DialogState {
    pub const ALL: [Self; 3] = [Self::Early, Self::Confirmed, Self::Terminated];

    /// The name in RFC 4235.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// Counts of voice messages (RFC 3842 §5.2). The urgent ones are part of the others.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct MessageSummary {
    pub new: u32,
    pub old: u32,
    pub new_urgent: u32,
    pub old_urgent: u32,
}
