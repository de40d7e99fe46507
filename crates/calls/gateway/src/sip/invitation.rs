//! Builds the INVITE of an outbound call and the participant of its callee.

use std::time::Duration;

use tandem_dispatch::Entry;
use tandem_dispatch::parties::{Parties, with_plus_for_twilio};
use tandem_model::{CallId, attribute};
use tandem_outbound::OutboundRequest;
use tandem_sip_proto::session_timer::{MIN_SE_S, Refresher, SessionExpires};
use tandem_sip_proto::{HostName, Invitation};

/// The INVITE of a request. `name` is this node's host name as seen by the callee, and `session` the interval of the
/// session timer to ask for. Addresses that the request spells out itself (`dial.own`) replace those of `parties`.
pub(crate) fn invitation(
    request: &OutboundRequest,
    name: HostName,
    parties: Parties,
    call_id: String,
    local_tag: String,
    offer: String,
    session: Option<Duration>,
) -> Invitation {
    let own = &request.dial.own;
    let (custom_to, mut custom) = custom_headers(request);
    custom.retain(|(name, _)| !parties.overrides(name));
    if request.is_emergency {
        // The custom fields of a trunk must not withhold the number from the emergency service.
        custom.retain(|(name, _)| !name.eq_ignore_ascii_case("Privacy"));
    }
    let to = match (&own.to, custom_to) {
        (Some(to), _) => to.as_bytes().to_vec(),
        (None, Some(to)) if own.to_user.is_none() => to,
        (None, _) => parties.to.into_bytes(),
    };
    let mut headers: Headers = parties
        .fields
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value.into_bytes()))
        .chain(custom)
        .collect();
    let has_own = headers
        .iter()
        .any(|(name, _)| name.eq_ignore_ascii_case("Supported"));
    // A custom Supported field replaces ours, and its session timer is up to the request.
    if !has_own {
        let supported = match session {
            Some(_) => "100rel, timer, replaces",
            None => "100rel, replaces",
        };
        headers.push(("Supported".to_owned(), supported.into()));
        let wanted = session.into_iter().flat_map(timer_request_fields);
        headers.extend(wanted.map(|(name, value)| (name, value.into_bytes())));
    }
    let uri = own.request_uri.as_deref();
    Invitation {
        from: own.from.as_deref().map_or(parties.from, str::to_owned),
        to,
        uri: uri.map_or(parties.request_uri, str::to_owned).into_bytes(),
        call_id,
        local_tag,
        headers,
        body: Some(("application/sdp", offer.into())),
        host: name,
    }
}

/// Adds the inherited fields that the trunk `takes`, and whose names the INVITE does not have yet.
pub(crate) fn add_inherited(
    invitation: &mut Invitation,
    request: &OutboundRequest,
    takes: impl Fn(&str) -> bool,
) {
    // No field that a caller has chosen may make a carrier reject an emergency call.
    if request.is_emergency {
        return;
    }
    let own = &invitation.headers;
    let added: Headers = request
        .inheritance
        .fields
        .iter()
        .filter(|(name, _)| takes(name))
        .filter(|(name, _)| {
            !own.iter()
                .any(|(other, _)| other.eq_ignore_ascii_case(name))
        })
        .map(|(name, value)| (name.to_owned(), value.into()))
        .collect();
    invitation.headers.extend(added);
}

/// Names and values of header fields.
type Headers = Vec<(String, Vec<u8>)>;

/// The value of a custom `To`, which replaces the usual one, and the other custom headers of request and trunk.
fn custom_headers(request: &OutboundRequest) -> (Option<Vec<u8>>, Headers) {
    let headers = request
        .dial
        .trunk
        .headers
        .literal
        .iter()
        .map(|(name, value)| (name.to_string(), value.as_bytes().to_vec()));
    let (to, others): (Headers, Headers) =
        headers.partition(|(name, _)| name.eq_ignore_ascii_case("To"));
    (to.into_iter().next().map(|(_, value)| value), others)
}

/// The participant of the callee.
pub(crate) fn entry(request: &OutboundRequest, call: &CallId) -> Entry {
    let participant = &request.participant;
    let dial = &request.dial;
    let mut attributes = participant.attributes.clone();
    attributes.retain(|name, _| !attribute::is_private(name));
    let mut set = |name: &str, value: &str| {
        attributes.insert(name.into(), value.into());
    };
    set(attribute::CALL_ID, call.as_str());
    set(
        attribute::TRUNK_ID,
        dial.trunk_id.as_ref().map_or("", |id| id.as_str()),
    );
    set(attribute::CALL_STATUS, "dialing");
    if dial
        .trunk
        .options
        .as_ref()
        .is_some_and(|options| options.recording)
    {
        set(attribute::RECORDING, "true");
    }
    if !participant.hide_phone_number {
        set(attribute::PHONE_NUMBER, dial.number.as_str());
        set(attribute::HOSTNAME, &dial.trunk.address);
        set(
            attribute::TRUNK_PHONE_NUMBER,
            &with_plus_for_twilio(&dial.from_number, &dial.trunk),
        );
    }
    Entry {
        room: participant.room.clone(),
        identity: participant.identity.clone(),
        name: participant.name.clone(),
        metadata: participant.metadata.clone(),
        attributes,
    }
}

/// Header fields that request a session timer in our INVITE.
pub(crate) fn timer_request_fields(interval: Duration) -> [(String, String); 2] {
    let expires = SessionExpires {
        refresher: None,
        ..refreshed_by_caller(interval)
    };
    [
        ("Session-Expires".to_owned(), expires.value()),
        ("Min-SE".to_owned(), MIN_SE_S.to_string()),
    ]
}

/// A timer that the caller refreshes.
pub(crate) fn refreshed_by_caller(interval: Duration) -> SessionExpires {
    let interval_s = u32::try_from(interval.as_secs()).unwrap_or(u32::MAX);
    SessionExpires {
        interval_s: interval_s.max(MIN_SE_S),
        refresher: Some(Refresher::Uac),
    }
}
