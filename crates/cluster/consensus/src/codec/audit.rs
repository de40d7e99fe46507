//! Encodes and decodes audit entries.

use tandem_catalog::{AuditEntry, AuditedAction};
use tandem_model::{Revision, Timestamp};

use super::DecodeError;
use crate::generated::events as wire;
use crate::generated::events::audit_entry::Action;

pub(super) fn to_wire(entry: &AuditEntry) -> wire::AuditEntry {
    let action = match &entry.action {
        AuditedAction::RecordingDownloaded(id) => Action::RecordingDownloaded(id.to_string()),
        AuditedAction::RecordingDownloadedByLink(id) => {
            Action::RecordingDownloadedByLink(id.to_string())
        }
        AuditedAction::RecordingDeleted(id) => Action::RecordingDeleted(id.to_string()),
        AuditedAction::BackupDownloaded(revision) => Action::BackupDownloaded(revision.0),
        AuditedAction::CallsErased(count) => Action::CallsErased(*count),
    };
    wire::AuditEntry {
        at_unix_nanos: entry.at.unix_nanos,
        node_id: entry.node_id,
        action: Some(action),
    }
}

pub(super) fn from_wire(entry: wire::AuditEntry) -> Result<AuditEntry, DecodeError> {
    let field = "audited.action";
    let action = match entry.action.ok_or(DecodeError::Invalid { field })? {
        Action::RecordingDownloaded(id) => AuditedAction::RecordingDownloaded(id.into()),
        Action::RecordingDownloadedByLink(id) => {
            AuditedAction::RecordingDownloadedByLink(id.into())
        }
        Action::RecordingDeleted(id) => AuditedAction::RecordingDeleted(id.into()),
        Action::BackupDownloaded(revision) => AuditedAction::BackupDownloaded(Revision(revision)),
        Action::CallsErased(count) => AuditedAction::CallsErased(count),
    };
    Ok(AuditEntry {
        action,
        at: Timestamp {
            unix_nanos: entry.at_unix_nanos,
        },
        node_id: entry.node_id,
    })
}
