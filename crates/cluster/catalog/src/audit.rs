//! Audit entries, which record in the history who has downloaded or erased data.
//!
//! An entry is stored as the only event of an *envelope*, the record of one revision. The envelope names the *actor*:
//! the API key or person that made the request.

use tandem_model::{Revision, Timestamp};

/// A download or an erasure by the actor of its envelope. It takes a revision, and changes no setting.
///
/// The journal keeps it for ever, so it has no phone number and no id of a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AuditEntry {
    /// The audited action.
    pub action: AuditedAction,
    /// When it was done. Its envelope is later if the cluster could not write then.
    pub at: Timestamp,
    /// The node that served the request.
    pub node_id: u64,
}

/// The subject of an [`AuditEntry`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AuditedAction {
    /// The actor began to download the recording with this id.
    RecordingDownloaded(Box<str>),
    /// Somebody began to download the recording with this id, by a signed link that was issued to the actor.
    RecordingDownloadedByLink(Box<str>),
    /// The actor deleted the recording with this id.
    RecordingDeleted(Box<str>),
    /// The actor began to download a backup of this revision.
    BackupDownloaded(Revision),
    /// The actor erased the calls of a phone number, with their recordings. The value is the count of calls that were
    /// found.
    CallsErased(u64),
}
