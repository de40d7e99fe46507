//! The methods, extensions, URI schemes and bodies that this node supports, and the refusal of requests that need
//! others.

use ahash::RandomState;

use super::{Endpoint, Reply};
use crate::cursor::{list, trim};
use crate::endpoint::reply::{reply_flow, reply_port};
use crate::message::BodyRefusal;
use crate::{Flow, HeaderName, Message, Method, Transmit, is_emergency_urn};

/// The supported methods; the value of `Allow`.
pub const ALLOW: &str =
    "INVITE, ACK, BYE, CANCEL, OPTIONS, PRACK, UPDATE, NOTIFY, INFO, REFER, REGISTER, SUBSCRIBE";

/// The body types that may contain a session description; the value of `Accept`.
pub const SESSION_BODIES: &str = "application/sdp, multipart/mixed";

/// Extensions that a request may require. The transaction user implements them: session timers (RFC 4028), Replaces
/// (RFC 3891), REFER without subscription (RFC 4488) and reliable provisional responses (RFC 3262).
const SUPPORTED: [&[u8]; 4] = [b"timer", b"replaces", b"norefersub", b"100rel"];

/// Extensions that a REGISTER may require (RFC 3327, RFC 5626, RFC 5627).
const OF_REGISTRAR: [&[u8]; 3] = [b"path", b"outbound", b"gruu"];

impl Endpoint {
    /// Refuses requests that no transaction user could serve (RFC 3261 §8.2.1 to §8.2.3). Returns whether the request
    /// was refused.
    ///
    /// The response is stateless: each retransmission of the request gets the same one (§8.2.7).
    pub(super) fn refuse_unserved(&mut self, request: &Message, flow: Flow) -> bool {
        let required = request.list(HeaderName::Require);
        let of_method: &[&[u8]] = if request.method() == Method::Register {
            &OF_REGISTRAR
        } else {
            &[]
        };
        let is_unserved = |tag: &&[u8]| {
            !SUPPORTED
                .iter()
                .chain(of_method)
                .any(|own| tag.eq_ignore_ascii_case(own))
        };
        // A recorder repeats `siprec` in its requests within a dialog (RFC 7866 §6.2), so the tag is accepted there. A
        // new call that requires it mistakes this node for a recorder, and is refused.
        let required = required
            .filter(|tag| !tag.eq_ignore_ascii_case(b"siprec") || is_outside_dialog(request));
        // An emergency call must not fail because its phone insists on its location, which is passed on (RFC 6442 §4.6).
        let is_location = |tag: &[u8]| tag.to_ascii_lowercase().starts_with(b"geolocation");
        let required = required.filter(|tag| !is_location(tag));
        let unsupported: Vec<&[u8]> = required.filter(is_unserved).collect();
        let unsupported = String::from_utf8_lossy(&unsupported.join(&b", "[..])).into_owned();
        let reply = match request.method() {
            // 501 says that the method is not recognised, 405 that it is known but not served (RFC 3261 §21.5.2).
            Method::Unknown(_) => Reply::new(501).header("Allow", ALLOW),
            Method::Unserved(_) => Reply::new(405).header("Allow", ALLOW),
            // Valid inside a dialog only, where the user decides which of them to accept.
            Method::Prack | Method::Update | Method::Refer | Method::Notify | Method::Info
                if is_outside_dialog(request) =>
            {
                Reply::new(405).header("Allow", ALLOW)
            }
            Method::Update
            | Method::Refer
            | Method::Notify
            | Method::Info
            | Method::Prack
            | Method::Invite
            | Method::Ack
            | Method::Bye
            | Method::Cancel
            | Method::Register
            | Method::Subscribe
            | Method::Options => {
                if !has_served_scheme(request) {
                    Reply::new(416)
                } else if !unsupported.is_empty() {
                    Reply::new(420).header("Unsupported", &unsupported)
                } else if has_no_hop_left(request) {
                    Reply::new(483)
                } else if let Some(reply) = body_refusal(request) {
                    reply
                } else {
                    return false;
                }
            }
        };
        self.answer_statelessly(request, flow, &reply);
        true
    }

    /// Answers without creating a transaction. Each retransmission of the request gets the same tag.
    pub(super) fn answer_statelessly(&mut self, request: &Message, flow: Flow, reply: &Reply<'_>) {
        let bytes = if reply.has_tag() {
            reply.write(request, flow.peer, &mut self.buffer)
        } else {
            let tag = self.stateless_tag(request);
            reply
                .clone()
                .to_tag(&tag)
                .write(request, flow.peer, &mut self.buffer)
        };
        self.transmits.push_back(Transmit::new(
            reply_flow(flow, reply_port(request, flow)),
            bytes,
        ));
    }

    /// Derives our tag from the request, so that each retransmission gets the same one.
    pub(super) fn stateless_tag(&self, request: &Message) -> String {
        let seed = self.config.seed;
        // Fixed seeds, so that the same request always gives the same hash.
        let hash = RandomState::with_seeds(seed, seed, seed, seed).hash_one((
            request.header(HeaderName::CallId),
            request.header(HeaderName::From),
        ));
        format!("{hash:016x}")
    }
}

/// Whether a new call has no hops left. A call may leave this node again, from a room to another callee, and so it may
/// be in a loop. Other requests end here, and are accepted with Max-Forwards 0 (RFC 3261 §11).
fn has_no_hop_left(request: &Message) -> bool {
    request.method() == Method::Invite
        && is_outside_dialog(request)
        && request.max_forwards() == Some(Ok(0))
}

pub(super) fn is_outside_dialog(request: &Message) -> bool {
    request.to().is_ok_and(|to| to.tag().is_none())
}

fn has_served_scheme(request: &Message) -> bool {
    let scheme = request
        .request_uri()
        .split(|octet| *octet == b':')
        .next()
        .unwrap_or_default();
    ["sip", "sips", "tel"]
        .iter()
        .any(|served| scheme.eq_ignore_ascii_case(served.as_bytes()))
        || is_emergency_urn(request.request_uri())
}

/// The refusal of a body that is not understood (RFC 3261 §8.2.3), or of a caller that does not accept SDP (§21.4.7).
fn body_refusal(request: &Message) -> Option<Reply<'static>> {
    if !matches!(
        request.method(),
        Method::Invite | Method::Update | Method::Prack
    ) {
        return None;
    }
    match request.body_refusal() {
        Some(BodyRefusal::Encoding) => {
            return Some(Reply::new(415).header("Accept-Encoding", "identity"));
        }
        Some(BodyRefusal::Type) => {
            return Some(Reply::new(415).header("Accept", SESSION_BODIES));
        }
        None => {}
    }
    let mut accepted = request
        .headers(HeaderName::Accept)
        .flat_map(list)
        .map(media_type)
        .peekable();
    // Without `Accept`, SDP is assumed (RFC 3261 §20.1).
    accepted.peek()?;
    let takes_sdp = accepted.any(|value| {
        [&b"application/sdp"[..], b"application/*", b"*/*"]
            .iter()
            .any(|one| value.eq_ignore_ascii_case(one))
    });
    (!takes_sdp).then(|| Reply::new(406))
}

/// A media type without its parameters.
fn media_type(value: &[u8]) -> &[u8] {
    trim(
        value
            .split(|octet| *octet == b';')
            .next()
            .unwrap_or_default(),
    )
}
