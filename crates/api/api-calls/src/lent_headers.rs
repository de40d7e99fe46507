//! Keeps the headers of the operator's trunks out of the SIP traces that a project reads.

use std::collections::HashSet;

use tandem_api_base::context::Context;
use tandem_call_log::CallRecord;
use tandem_catalog::ClusterCatalog;
use tandem_model::ACCOUNTS_TRUNK;
use tandem_sip_proto::mask_fields;
use tandem_sip_trace::{Captured, Direction, TraceEvent};

/// The fields of our messages that stay readable. The trunk cannot tell which others are secret: it may have changed since the call.
const SHOWN_FIELDS: &str = "accept allow allow-events call-id contact content-length content-type cseq event expires from \
    max-forwards min-se privacy rack reason record-route refer-to referred-by replaces require retry-after rseq session-expires \
    subscription-state supported to via warning";

/// Whether a call may have used a lent trunk, and the requester does not act in all projects.
pub(crate) fn are_hidden(record: &CallRecord, cluster: &ClusterCatalog, context: &Context) -> bool {
    let project = record.id.project();
    // A forwarded request does not tell in which project a person is an admin.
    let is_unverified = context.is_forwarded && context.caller.is_person();
    if project.is_default() || (context.caller.acts_in_all_projects() && !is_unverified) {
        return false;
    }
    // A deleted trunk counts as the operator's.
    record
        .verdict
        .iter()
        .filter_map(|verdict| verdict.trunk.as_ref())
        .chain(
            record
                .details
                .attempts
                .iter()
                .filter_map(|attempt| attempt.trunk.as_ref()),
        )
        .any(|id| {
            id.as_str() != ACCOUNTS_TRUNK && cluster.projects().of_object(id.as_str()) != project
        })
}

/// Masks the custom fields of our messages, also where the carrier repeats them.
pub(crate) fn hide(trace: &mut Captured) {
    let mut hidden = HashSet::new();
    for entry in &mut trace.entries {
        let TraceEvent::Message(message) = &mut entry.event else {
            continue;
        };
        let is_ours = message.direction == Direction::Sent;
        mask_fields(&mut message.octets, |name| {
            let name = name.to_ascii_lowercase();
            if is_ours
                && !SHOWN_FIELDS
                    .split(' ')
                    .any(|shown| shown.as_bytes() == name)
            {
                hidden.insert(name.clone());
            }
            hidden.contains(&name)
        });
    }
}
