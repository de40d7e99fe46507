//! Reads the records of accounts from protobuf, as other nodes send them and the disk stores them. Entries that cannot
//! be read are skipped.

use tandem_model::{AccountId, Revision, Timestamp};
use tandem_registrar::{
    AccountDialog, Activity, Batch, BatchReply, Binding, ContactTexts, DialogRole, DialogState,
    MessageSummary, Record,
};
use tandem_sip_proto::{Flow, Transport};
use tandem_wire::internal as wire;

pub(super) fn batch(sender: u64, batch: &wire::PhoneBatch, now: Timestamp) -> Batch {
    let ids = |ids: &[String]| ids.iter().flat_map(AccountId::try_new).collect();
    Batch {
        node: sender,
        process: batch.process,
        sequence: batch.sequence,
        records: records(&batch.records, now),
        wanted: ids(&batch.wanted),
        unwanted: ids(&batch.unwanted),
    }
}

pub(super) fn reply(reply: &wire::PhoneBatchReply, now: Timestamp) -> BatchReply {
    BatchReply {
        process: reply.process,
        records: records(&reply.records, now),
    }
}

pub(super) fn stored(frame: &wire::StoredPhones) -> Vec<(AccountId, Record)> {
    let written_at = Timestamp {
        unix_nanos: frame.written_at,
    };
    records(&frame.records, written_at)
}

/// The expiries of the records count from `now`.
pub(super) fn records(records: &[wire::PhoneRecord], now: Timestamp) -> Vec<(AccountId, Record)> {
    records
        .iter()
        .filter_map(|message| record(message, now))
        .collect()
}

fn record(record: &wire::PhoneRecord, now: Timestamp) -> Option<(AccountId, Record)> {
    let messages = record.messages.unwrap_or_default();
    let activity = Activity {
        dialogs: record
            .dialogs
            .iter()
            .filter_map(|message| dialog(message, now))
            .collect(),
        messages: MessageSummary {
            new: messages.new,
            old: messages.old,
            new_urgent: messages.new_urgent,
            old_urgent: messages.old_urgent,
        },
        messages_updated_at: Timestamp {
            unix_nanos: messages.updated_at,
        },
    };
    let copy = Record {
        bindings: record
            .bindings
            .iter()
            .filter_map(|message| binding(message, now))
            .collect(),
        activity: (activity != Activity::default()).then(|| Box::new(activity)),
        revision: Revision(record.revision),
    };
    Some((AccountId::try_new(&record.account_id).ok()?, copy))
}

fn binding(binding: &wire::PhoneBinding, now: Timestamp) -> Option<Binding> {
    let transport = Transport::of(binding.transport.as_bytes())?;
    Some(Binding {
        texts: ContactTexts::new(
            &binding.uri,
            &binding.path,
            &binding.instance,
            &binding.user_agent,
        )?,
        node: binding.node,
        flow: Flow {
            advertised: binding.advertised.parse().ok()?,
            ..Flow::new(
                transport,
                binding.local.parse().ok()?,
                binding.peer.parse().ok()?,
            )
        }
        .into(),
        uses_source: binding.uses_source,
        q: binding.q.try_into().ok()?,
        reg_id: binding.reg_id,
        updated_at: Timestamp {
            unix_nanos: binding.updated_at,
        },
        expires_at: expiry(binding.expires_in_ms, now)?,
        is_removed: binding.is_removed,
        call_id_hash: binding.call_id_hash,
        cseq: binding.cseq,
        credentials_hash: binding.credentials_hash,
    })
}

fn dialog(dialog: &wire::PhoneDialog, now: Timestamp) -> Option<AccountDialog> {
    Some(AccountDialog {
        id: dialog.id,
        process: dialog.process,
        role: if dialog.is_initiator {
            DialogRole::Initiator
        } else {
            DialogRole::Recipient
        },
        state: DialogState::ALL
            .into_iter()
            .find(|state| state.as_str() == dialog.state)?,
        updated_at: Timestamp {
            unix_nanos: dialog.updated_at,
        },
        expires_at: expiry(dialog.expires_in_ms, now)?,
    })
}

fn expiry(in_ms: u64, now: Timestamp) -> Option<Timestamp> {
    let unix_nanos = now.unix_nanos.checked_add(in_ms.checked_mul(1_000_000)?)?;
    Some(Timestamp { unix_nanos })
}
