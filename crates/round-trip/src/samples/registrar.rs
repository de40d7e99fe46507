//! Samples of what the nodes know about phones.

use tandem_model::Timestamp;
use tandem_registrar::*;
use tandem_sip_proto::Flow;

use crate::{Sampler, samples};

samples! { s,
    struct Record { bindings, activity, revision }
    struct Binding {
        texts, node, flow: s.any::<Flow>().into(), uses_source, q, reg_id, updated_at, expires_at: expiry(s), is_removed,
        call_id_hash, cseq, credentials_hash,
    }
    type ContactTexts = {
        let [uri, path, instance, user_agent]: [String; 4] = s.any();
        Self::new(&uri, &path, &instance, &user_agent).expect("valid")
    };
    struct Activity { dialogs, messages, messages_updated_at }
    struct AccountDialog { id, process, role, state, updated_at, expires_at: expiry(s) }
    enum DialogRole { Initiator, Recipient }
    enum DialogState { Early, Confirmed, Terminated }
    struct MessageSummary { new, old, new_urgent, old_urgent }
    struct SavedPhone { key, instance, others }
}

/// A whole millisecond after the first second of 1970, because messages have the milliseconds until an expiry.
fn expiry(s: &mut Sampler) -> Timestamp {
    let unix_nanos = s.within(1_000..1_u64 << 40) * 1_000_000;
    Timestamp { unix_nanos }
}
