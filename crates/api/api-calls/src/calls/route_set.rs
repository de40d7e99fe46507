//! CreateSIPParticipant with the id of a route set in `sip_trunk_id`.
//!
//! A *route set* chooses the outbound trunks of a call: by the longest prefix of the called number, then by priority
//! and weight.

use tandem_api_base::{ApiError, Code};
use tandem_model::{MediaConfig, OutboundTrunkSpec, PhoneNumber, TrunkId};
use tandem_outbound::TrunkRoute;
use tandem_settings::{read_encryption, read_include, read_map, read_media};
use tandem_wire::livekit as wire;

use super::CallService;
use super::outbound_call::destination_country;

impl CallService {
    /// Turns a request for a route set into one for its preferred trunk, and returns the other trunks. Any other request
    /// stays as it is.
    pub(super) fn apply_route_set(
        &self,
        request: &mut wire::CreateSipParticipantRequest,
    ) -> Result<Option<Box<TrunkRoute>>, ApiError> {
        let catalog = self.plane.catalog();
        let id = TrunkId::try_new(&request.sip_trunk_id).ok();
        if id.as_ref().is_some_and(|id| catalog.is_lent_indirectly(id)) {
            let text = format!(
                "sip_trunk_id is {}, which is only a part of a lent route set: write the id of that set",
                request.sip_trunk_id
            );
            return Err(ApiError::new(Code::NotFound, text).with("field", "sip_trunk_id"));
        }
        let Some(set) = id.and_then(|id| catalog.route_set(&id)) else {
            return Ok(None);
        };
        check_next_hop(request)?;
        let dialled = PhoneNumber::from_checked(&request.sip_call_to);
        let named = self.outbound.router().resolve(&catalog, &set.id, &dialled);
        let mut named = named.ok_or_else(|| {
            let text = format!(
                "sip_call_to matches no prefix of route set {}: add a route for it, or a default route",
                set.id
            );
            ApiError::new(Code::FailedPrecondition, text).with("field", "sip_call_to")
        })?;
        // `trunk_number` lets each further trunk show a calling number of its own. It is cleared if the request sets
        // one.
        if let Some(route) = &mut named.route {
            route.overrides = overrides(request)?;
            route
                .trunk_number
                .take_if(|_| !request.sip_number.is_empty());
        }
        if let Some(number) = named.from_number.filter(|_| request.sip_number.is_empty()) {
            number.as_str().clone_into(&mut request.sip_number);
        }
        request.sip_trunk_id = named.trunk.id.to_string();
        named.number.as_str().clone_into(&mut request.sip_call_to);
        Ok(named.route)
    }
}

/// Refuses the fields that would send every attempt to the same host.
fn check_next_hop(request: &wire::CreateSipParticipantRequest) -> Result<(), ApiError> {
    let mut headers = request.headers.keys();
    let field = if request.sip_request_uri.is_some() {
        "sip_request_uri"
    } else if headers.any(|name| name.eq_ignore_ascii_case("Route")) {
        "headers.Route"
    } else {
        return Ok(());
    };
    let text =
        format!("{field} chooses the host, and so does a route set: remove it, or name a trunk");
    Err(ApiError::invalid(text).with("field", field))
}

/// The settings of a request that apply over those of each trunk.
fn overrides(request: &wire::CreateSipParticipantRequest) -> Result<OutboundTrunkSpec, ApiError> {
    let own = request.media.as_ref().map(read_media).transpose()?;
    let legacy = read_encryption(request.media_encryption);
    let mut spec = OutboundTrunkSpec {
        media: Some(MediaConfig::with_legacy(own.as_ref(), legacy)),
        destination_country: destination_country(request),
        ..OutboundTrunkSpec::default()
    };
    spec.headers.literal = read_map(request.headers.clone());
    spec.headers.include = read_include(request.include_headers);
    if let Some(inline) = &request.trunk {
        spec.from_host = inline.from_host.as_str().into();
    }
    Ok(spec)
}
