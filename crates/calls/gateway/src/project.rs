//! Finds the project of a SIP request outside a dialog, before any trunk or account is looked at.

use tandem_control_plane::ControlPlane;
use tandem_dispatch::{Attempt, ClusterRouting};
use tandem_model::{CallId, PinInput, ProjectId};
use tandem_sip_proto::{Message, Method, Uri};

use crate::call_info::CallInfo;
use crate::sip::request::IncomingRequest;

/// The project whose passwords a request is checked against.
pub(crate) fn of_request(request: IncomingRequest<'_>, plane: &ControlPlane) -> ProjectId {
    let message = request.message;
    if matches!(message.method(), Method::Register | Method::Subscribe) {
        return of_phone(message, plane);
    }
    match message.to().ok().and_then(|to| to.tag()) {
        // Our tag in a dialog begins with the id of its call.
        Some(tag) => CallId::project_of(&String::from_utf8_lossy(tag)),
        None => of_invite(request, &CallInfo::of_invite(message), plane),
    }
}

/// The project of a phone's REGISTER or SUBSCRIBE.
pub(crate) fn of_phone(request: &Message, plane: &ControlPlane) -> ProjectId {
    of_domain(request, &plane.cluster_routing()).unwrap_or_default()
}

/// The project whose domain an INVITE names, or else the owner of its called number.
pub(crate) fn of_invite(
    invite: IncomingRequest<'_>,
    info: &CallInfo,
    plane: &ControlPlane,
) -> ProjectId {
    let routing = plane.cluster_routing();
    if routing.root().projects().is_empty() {
        return ProjectId::DEFAULT;
    }
    let message = invite.message;
    of_domain(message, &routing).unwrap_or_else(|| {
        let call = Attempt {
            called: &info.called,
            caller: &info.caller,
            is_private: info.is_private,
            source: invite.flow.peer.ip(),
            pin: PinInput::NotAsked,
            authenticated: None,
            account: None,
        };
        let requested = Uri::parse(message.request_uri())
            .map(|uri| uri.user_decoded())
            .unwrap_or_default();
        routing.project_of_call(&call, &requested, |name| {
            message.header_by_text(name.as_bytes())
        })
    })
}

/// A proxy may rewrite the Request-URI, and leaves To as it is. A `tel:` URI and a service URN have no host, so From counts
/// in their place.
fn of_domain(request: &Message, routing: &ClusterRouting) -> Option<ProjectId> {
    let projects = routing.root().projects();
    let of_uri = |uri: Uri<'_>| projects.of_domain(std::str::from_utf8(uri.host()).ok()?);
    match Uri::parse(request.request_uri()) {
        Ok(uri) if !uri.is_tel() => of_uri(uri).or_else(|| of_uri(request.to().ok()?.uri())),
        Ok(_) | Err(_) => of_uri(request.from().ok()?.uri()),
    }
}
