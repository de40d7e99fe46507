//! Decides whether the SIPREC recorder gets a call.
//!
//! The *regions* of a call are those that its data must not leave. A recorder outside them does not get the call.

use std::time::Instant;

use tandem_model::{ReasonCode, attribute};
use tandem_rtp_io::LegId;

use super::Side;
use super::node::LocalNode;
use super::options::CallProfile;
use crate::siprec::{RecordedCall, RecordingSessions};

/// Begins the recording session of a call that is to be recorded.
pub(super) fn begin(
    call: CallProfile<'_>,
    node: LocalNode<'_>,
    sessions: &mut RecordingSessions,
    now: Instant,
) {
    let Some(config) = &node.config.siprec else {
        return;
    };
    if !config.records_all && !is_requested(call, node) {
        return;
    }
    if is_outside(call, node) {
        return node.services.notice(call.id, ReasonCode::OutsideRegions);
    }
    sessions.begin(call.id, node.resolver, now);
}

/// Whether the recorder is outside the regions of a call. A recorder without a region counts as being in the region of
/// this gateway, which the call allows.
pub(super) fn is_outside(call: CallProfile<'_>, node: LocalNode<'_>) -> bool {
    let recorder = node.config.siprec.as_ref();
    let region = recorder.and_then(|recorder| recorder.region.as_ref());
    region.is_some() && !call.info.residency.allows(region)
}

pub(super) fn recorded_call(call: CallProfile<'_>, leg: Option<LegId>) -> RecordedCall<'_> {
    RecordedCall {
        id: call.id,
        leg,
        flow: call.flow,
        peer_number: (!call.hides_number()).then(|| call.peer_number()),
        own_number: match call.side {
            Side::Inbound(_) => &call.info.called,
            Side::Outbound(_) => &call.info.caller,
        },
    }
}

/// Whether the rule or the trunk of a call requests a recording.
fn is_requested(call: CallProfile<'_>, node: LocalNode<'_>) -> bool {
    let catalog = node.services.plane.catalog_of(call.id.project());
    let rule = match call.side {
        Side::Inbound(inbound) => Some(&inbound.rule),
        Side::Outbound(outbound) => outbound
            .request()
            .rule
            .as_ref()
            .and_then(|id| catalog.dispatch_rule(id)),
    };
    let attributes = match call.side {
        Side::Inbound(inbound) => &*inbound.rule.spec.attributes,
        Side::Outbound(outbound) => &outbound.request().participant.attributes,
    };
    let options = rule.and_then(|rule| rule.spec.options.as_ref());
    let room = rule.and_then(|rule| rule.spec.room.config.as_ref());
    options.is_some_and(|options| options.recording)
        || attributes
            .get(attribute::RECORDING)
            .is_some_and(|value| &**value == "true")
        || room.is_some_and(|room| room.egress.is_some())
        || call.options().is_some_and(|options| options.recording)
}
