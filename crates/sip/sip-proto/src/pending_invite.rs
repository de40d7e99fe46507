use bytes::Bytes;

use crate::{Flow, SavedDialog};

/// A received or sent INVITE without a final response, as another process needs it to end the call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PendingInvite {
    /// The INVITE, with only the fields that a refusal or a CANCEL repeats (RFC 3261 §8.2.6.2, §9.1). Empty for a
    /// received INVITE that was saved only after our 200.
    pub head: Bytes,
    /// The flow to the peer. The other process replaces it with one of its own.
    pub flow: Flow,
    /// The dialogs that provisional responses to an INVITE of ours have created. For a received INVITE, the dialog of our
    /// 200, while that has no ACK.
    pub early: Vec<SavedDialog>,
}
