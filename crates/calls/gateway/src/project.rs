//! Finds the project of a SIP request outside a dialog.

use std::net::IpAddr;

use tandem_control_plane::ControlPlane;
use tandem_dispatch::{Attempt, Invite, Recipient, RequestUris};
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
        None => of_invite(request, &CallInfo::of_invite(message), plane).project,
    }
}

/// The project of a phone's REGISTER or SUBSCRIBE.
pub(crate) fn of_phone(request: &Message, plane: &ControlPlane) -> ProjectId {
    RequestUris::from_message(request)
        .project(plane.cluster_routing().catalog().projects())
        .unwrap_or_default()
}

/// The project of an INVITE, and the numbers that it is routed with. `info` has the users of From and To.
pub(crate) fn of_invite(
    invite: IncomingRequest<'_>,
    info: &CallInfo,
    plane: &ControlPlane,
) -> Recipient {
    of_invite_from(invite.flow.peer.ip(), invite.message, info, plane)
}

/// Like [`of_invite`], for an INVITE without a transaction.
pub(crate) fn of_invite_from(
    source: IpAddr,
    message: &Message,
    info: &CallInfo,
    plane: &ControlPlane,
) -> Recipient {
    let requested = Uri::parse(message.request_uri())
        .map(|uri| uri.user_decoded())
        .unwrap_or_default();
    let fields: Vec<_> = message.all_headers().collect();
    plane.cluster_routing().recipient(&Invite {
        call: Attempt {
            called: &info.called,
            caller: &info.caller,
            is_private: info.is_private,
            source,
            pin: PinInput::NotAsked,
            authenticated: None,
            account: None,
        },
        requested: &requested,
        uris: RequestUris::from_message(message),
        fields: &fields,
    })
}
