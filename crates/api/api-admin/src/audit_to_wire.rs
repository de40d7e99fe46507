//! Shows an audit entry, the record of a download or an erasure, in the form of a change, so that every reader of the
//! history also shows it. The same goes for a revocation of room tokens, and for a compaction.

use serde_json::Value;
use tandem_api_base::time::rfc3339_millis;
use tandem_catalog::{AuditEntry, AuditedAction, Cut, TokensRevoked};
use tandem_wire::admin as wire;

/// The hashes of exported histories cover this form, so it must not change.
pub(crate) fn audit_entry(entry: &AuditEntry) -> wire::ObjectChange {
    let mut change = match &entry.action {
        AuditedAction::RecordingDownloaded(id) => of_recording("download", id),
        AuditedAction::RecordingDownloadedByLink(id) => wire::ObjectChange {
            fields: vec![field("by_link", true)],
            ..of_recording("download", id)
        },
        AuditedAction::RecordingDeleted(id) => of_recording("erase", id),
        AuditedAction::BackupDownloaded(revision) => wire::ObjectChange {
            fields: vec![field("revision", revision.0)],
            ..change("download", "backup")
        },
        AuditedAction::CallsErased(count) => wire::ObjectChange {
            fields: vec![field("calls", *count)],
            ..change("erase", "calls")
        },
    };
    change.fields.push(field("at", rfc3339_millis(entry.at)));
    change.fields.push(field("node", entry.node_id));
    change
}

pub(crate) fn tokens_revoked(event: &TokensRevoked) -> wire::ObjectChange {
    wire::ObjectChange {
        id: event.revocation.participant.to_string(),
        fields: vec![field("revoke_token_ts", event.revocation.cutoff)],
        ..change("update", "participant_tokens")
    }
}

pub(crate) fn history_compacted(cut: Cut) -> wire::ObjectChange {
    wire::ObjectChange {
        fields: vec![field("oldest_revision", cut.revision.0)],
        ..change("compact", "history")
    }
}

fn of_recording(action: &str, id: &str) -> wire::ObjectChange {
    wire::ObjectChange {
        id: id.to_owned(),
        ..change(action, "recording")
    }
}

pub(crate) fn change(action: &str, kind: &str) -> wire::ObjectChange {
    wire::ObjectChange {
        action: action.to_owned(),
        kind: kind.to_owned(),
        ..wire::ObjectChange::default()
    }
}

pub(crate) fn field(path: &str, value: impl Into<Value>) -> wire::FieldChange {
    wire::FieldChange {
        path: path.to_owned(),
        before: String::new(),
        after: value.into().to_string(),
    }
}
