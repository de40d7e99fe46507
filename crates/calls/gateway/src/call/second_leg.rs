//! The request for an outbound call that this gateway places on behalf of another call.
//!
//! The callees of a rule or a `<Dial>`, the fallback of a wait and the target of a transfer all begin here. So this is the
//! one place for whatever a second leg inherits from the first.

use tandem_call_log::CallRecord;
use tandem_model::{Attributes, Dialtone, RoomName};
use tandem_outbound::{Dial, OutboundLimits, OutboundParticipant, OutboundRequest};
use tandem_usage::CallOwner;

use super::node::LocalNode;
use super::options::CallProfile;

/// A call into `room` on behalf of the call `first`. If it `hides_number`, the room does not see the dialled number.
pub(super) fn request(
    first: CallProfile<'_>,
    dial: Dial,
    room: RoomName,
    hides_number: bool,
    node: LocalNode<'_>,
) -> OutboundRequest {
    let plane = &node.services.plane;
    let number = dial.number.as_str();
    let identity = if hides_number {
        let key = plane.vault().pseudonym_key();
        format!("sip_{}", key.callee_pseudonym(number))
    } else {
        format!("sip_{number}")
    };
    OutboundRequest {
        call: node.new_call_id(first.id.project()),
        rule: None,
        owner: CallOwner::default(),
        participant: OutboundParticipant {
            room,
            identity: identity.into(),
            name: "".into(),
            metadata: "".into(),
            attributes: Attributes::new(),
            hide_phone_number: hides_number,
            dialtone: Some(Dialtone::Etsi),
            krisp_enabled: false,
            caller_codec: None,
            may_replace: false,
        },
        dial,
        region: None,
        residency: first.residency(),
        limits: OutboundLimits::default(),
        wait_until_answered: true,
        ends_with_asker: false,
        may_be_repeat: false,
        is_emergency: false,
        passes_early_media: false,
        correlation_id: Some(first.correlation_id()),
        other_parties: plane
            .calls()
            .read_live(first.id, CallRecord::party_numbers)
            .unwrap_or_default(),
        role: None,
        revision: plane.revision(),
    }
}
