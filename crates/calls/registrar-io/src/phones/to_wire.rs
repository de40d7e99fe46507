//! Converts the records of accounts to protobuf, for other nodes and the disk. Expiries are written as the time that is
//! left, so that they do not depend on the receiver's clock.

use tandem_model::{AccountId, Timestamp};
use tandem_registrar::{AccountDialog, Batch, BatchReply, Binding, DialogRole, Record};
use tandem_wire::internal as wire;

pub(super) fn batch(batch: &Batch, now: Timestamp) -> wire::PhoneBatch {
    wire::PhoneBatch {
        process: batch.process,
        sequence: batch.sequence,
        records: records(&batch.records, now),
        wanted: batch.wanted.iter().map(ToString::to_string).collect(),
        unwanted: batch.unwanted.iter().map(ToString::to_string).collect(),
    }
}

pub(super) fn reply(reply: &BatchReply, now: Timestamp) -> wire::PhoneBatchReply {
    wire::PhoneBatchReply {
        process: reply.process,
        records: records(&reply.records, now),
    }
}

/// A frame of the file of phones.
pub(super) fn stored(changed: &[(AccountId, Record)], now: Timestamp) -> wire::StoredPhones {
    let mut records = records(changed, now);
    // The calls that survive a restart report their dialogs again.
    records.iter_mut().for_each(|record| record.dialogs.clear());
    wire::StoredPhones {
        written_at: now.unix_nanos,
        records,
    }
}

pub(super) fn records(records: &[(AccountId, Record)], now: Timestamp) -> Vec<wire::PhoneRecord> {
    records
        .iter()
        .map(|(id, one)| record(id, one, now))
        .collect()
}

fn record(id: &AccountId, record: &Record, now: Timestamp) -> wire::PhoneRecord {
    let dialogs = record
        .activity
        .iter()
        .flat_map(|activity| &activity.dialogs);
    wire::PhoneRecord {
        account_id: id.to_string(),
        bindings: record
            .bindings
            .iter()
            .filter_map(|other| binding(other, now))
            .collect(),
        dialogs: dialogs.filter_map(|one| dialog(one, now)).collect(),
        messages: record
            .activity
            .as_ref()
            .map(|activity| wire::PhoneMessages {
                new: activity.messages.new,
                old: activity.messages.old,
                new_urgent: activity.messages.new_urgent,
                old_urgent: activity.messages.old_urgent,
                updated_at: activity.messages_updated_at.unix_nanos,
            }),
        revision: record.revision.0,
    }
}

fn binding(binding: &Binding, now: Timestamp) -> Option<wire::PhoneBinding> {
    Some(wire::PhoneBinding {
        uri: binding.uri().to_owned(),
        path: binding.path().to_owned(),
        instance: binding.instance().to_owned(),
        user_agent: binding.user_agent().to_owned(),
        reg_id: binding.reg_id,
        q: binding.q.into(),
        node: binding.node,
        transport: binding.flow.transport.as_str().to_owned(),
        peer: binding.flow.peer.to_string(),
        local: binding.flow.to_flow().local.to_string(),
        advertised: binding.flow.to_flow().advertised.to_string(),
        updated_at: binding.updated_at.unix_nanos,
        expires_in_ms: millis_until(binding.expires_at, now)?,
        is_removed: binding.is_removed,
        call_id_hash: binding.call_id_hash,
        cseq: binding.cseq,
        credentials_hash: binding.credentials_hash,
        uses_source: binding.uses_source,
    })
}

fn dialog(dialog: &AccountDialog, now: Timestamp) -> Option<wire::PhoneDialog> {
    Some(wire::PhoneDialog {
        id: dialog.id,
        process: dialog.process,
        is_initiator: dialog.role == DialogRole::Initiator,
        state: dialog.state.as_str().to_owned(),
        updated_at: dialog.updated_at.unix_nanos,
        expires_in_ms: millis_until(dialog.expires_at, now)?,
    })
}

/// `None` for an expired entry, which the receiver may already have swept.
fn millis_until(expiry: Timestamp, now: Timestamp) -> Option<u64> {
    Some(expiry.unix_nanos.checked_sub(now.unix_nanos)? / 1_000_000)
}
