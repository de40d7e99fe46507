//! The request for an outbound call that this gateway places on behalf of another call, and its [`Inheritance`].
//!
//! The callees of a rule or a `<Dial>`, the fallback of a wait and the target of a transfer all begin here. So this is the
//! one place for whatever a second leg inherits from the first. The causes with which the two legs end are only known
//! later, and pass through [`CauseRelay`](super::cause::CauseRelay).

use tandem_call_log::CallRecord;
use tandem_catalog::ProjectCatalog;
use tandem_model::{Dialtone, InheritedFields, ReasonCode, RoomName, combine_fields};
use tandem_outbound::{Dial, Inheritance, OutboundRequest};

use super::Side;
use super::node::LocalNode;
use super::options::CallProfile;
use crate::services::Services;
use crate::sip::{headers, inherited, remote_headers};

/// Whether the early media of a second leg is meant for the peer of the first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum EarlyMedia {
    /// The peer waits for this callee alone.
    ToCaller,
    /// Other callees ring too, the callee is screened first, or it takes the peer's place in the room.
    NotToCaller,
}

/// A call into `room` on behalf of the call `first`. If it `hides_number`, the room does not see the dialled number.
pub(super) fn request(
    first: CallProfile<'_>,
    dial: Dial,
    room: RoomName,
    hides_number: bool,
    early_media: EarlyMedia,
    node: LocalNode<'_>,
) -> OutboundRequest {
    let plane = &node.services.plane;
    let id = node.new_call_id(first.id.project());
    let mut request = OutboundRequest::new(id, dial, room, plane.revision());
    let participant = &mut request.participant;
    if hides_number {
        let key = plane.vault().pseudonym_key();
        let pseudonym = key.callee_pseudonym(request.dial.number.as_str());
        participant.identity = format!("sip_{pseudonym}").into();
    }
    participant.hide_phone_number = hides_number;
    participant.dialtone = Some(Dialtone::Etsi);
    OutboundRequest {
        room_gateway: Some(plane.node_id()),
        residency: first.residency(),
        inheritance: inheritance(first, early_media, node.services),
        correlation_id: Some(first.correlation_id()),
        other_parties: plane
            .calls()
            .read_live(first.id, CallRecord::party_numbers)
            .unwrap_or_default(),
        ..request
    }
}

/// Prefers the node of the room for the target of a transfer. The referrer leaves, so its gateway would only relay the audio.
pub(super) fn prefer_room(request: &mut OutboundRequest, node: LocalNode<'_>) {
    let host = node.cluster.known_host(&request.participant.room);
    request.room_gateway = host.or(request.room_gateway);
}

/// Whether the peer of a call can be given the early media of its callee.
pub(super) fn hears_early_media(call: CallProfile<'_>) -> bool {
    if call.options().and_then(|options| options.early_media) == Some(false) {
        return false;
    }
    if call.is_answered {
        // The sounds of a wait policy go on until somebody answers.
        return call.wait_policy().is_none();
    }
    // No ACK has proved the caller's address yet. A stranger could forge it, and have the audio sent to a victim.
    let Side::Inbound(inbound) = call.side else {
        return false;
    };
    let is_trunk_closed = inbound
        .trunk
        .as_ref()
        .is_some_and(|trunk| trunk.spec.is_closed());
    let is_known = call.info.account.is_some() || (is_trunk_closed && call.is_admitted());
    is_known || call.flow.transport.is_reliable()
}

fn inheritance(
    first: CallProfile<'_>,
    early_media: EarlyMedia,
    services: &Services,
) -> Inheritance {
    Inheritance {
        fields: fields(first, services),
        passes_early_media: early_media == EarlyMedia::ToCaller && hears_early_media(first),
        pbx: None,
    }
}

/// The copy of a call has its rule, the answer of its callback, its peer's fields and its request. So the result is the
/// same after a failover.
fn fields(first: CallProfile<'_>, services: &Services) -> InheritedFields {
    let rule = match first.side {
        Side::Inbound(inbound) => &inbound.rule.spec,
        // A callee that transfers the call passes on what it has got.
        Side::Outbound(outbound) => return outbound.request().inheritance.fields.clone(),
    };
    let mut selection = inherited::Selection::default();
    let policy = rule.attributes.header_policy();
    selection.add(policy.iter().flat_map(|policy| policy.added().iter()));
    if let Some(options) = &rule.options {
        let literal = options.headers.literal.iter();
        selection.add(literal.map(|(name, value)| (&**name, &**value)));
    }
    if let Some(policy) = policy {
        let filter = first.header_filter(services);
        selection.pass(policy, &first.info.remote_headers, |name, value| {
            let may_show = !first.hides_number() || remote_headers::is_anonymous(name);
            filter.shown(name, value).filter(|_| may_show)
        });
    }
    if !selection.is_complete() {
        tracing::debug!(call = %first.id, "a second leg does not inherit all header fields");
        services.notice(first.id, ReasonCode::HeadersDropped);
    }
    selection.into_fields()
}

/// Puts header fields of a Refer-To into a call that any gateway may place (RFC 3261 §19.1.5). They replace inherited
/// fields, and the trunk's own fields take precedence.
pub(super) fn set_referred_fields<'a>(
    dial: &mut Dial,
    fields: impl Iterator<Item = &'a (String, Vec<u8>)>,
    catalog: &ProjectCatalog,
) {
    let fields = fields.map(|(name, value)| (Box::from(name.as_str()), headers::text(value)));
    for (name, value) in combine_fields(fields) {
        if !is_field_of_a_trunk(&name, dial, catalog) {
            dial.set_header(&name, &value);
        }
    }
}

/// Whether the call's trunk, or another one of its route set, sets this header field.
fn is_field_of_a_trunk(name: &str, dial: &Dial, catalog: &ProjectCatalog) -> bool {
    let untried = dial.route.iter().flat_map(|route| &route.untried);
    let others = untried.filter_map(|id| Some(&catalog.outbound_trunk(id)?.spec));
    let mut fields = others
        .chain([&dial.trunk])
        .flat_map(|trunk| trunk.headers.literal.keys());
    fields.any(|own| own.eq_ignore_ascii_case(name))
}
