//! A request of a peer that awaits its response.

use std::time::Instant;

use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::{DialogError, Endpoint, Flow, Message, Reply, ServerTx};

use super::{SUPPORTED, headers};

/// A received request, with its transaction and its way in.
#[derive(Clone, Copy)]
pub(crate) struct IncomingRequest<'a> {
    pub(crate) tx: ServerTx,
    pub(crate) message: &'a Message,
    pub(crate) flow: Flow,
}

impl IncomingRequest<'_> {
    /// Refuses a request inside a dialog.
    pub(crate) fn refuse(self, refused: &Refused, endpoint: &mut Endpoint, now: Instant) {
        refused.send(self.tx, endpoint, now);
    }

    /// Refuses a request that has reached its call, and logs that under the call's id.
    pub(crate) fn refuse_in_call(
        self,
        call: &CallId,
        refused: &Refused,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        tracing::debug!(
            %call,
            status = refused.status,
            reason = %refused.reason,
            "a request in a dialog is refused"
        );
        self.refuse(refused, endpoint, now);
    }
}

/// The final response to a refused request.
pub(crate) struct Refused {
    pub(crate) status: u16,
    pub(crate) reason: ReasonCode,
    pub(crate) fields: Vec<(&'static str, String)>,
}

impl Refused {
    /// The status in the record of an INVITE that gets no response.
    pub(crate) const NO_RESPONSE: u16 = 0;

    pub(crate) fn new(status: u16, reason: ReasonCode) -> Self {
        Self {
            status,
            reason,
            fields: Vec::new(),
        }
    }

    /// Adds a header field.
    pub(crate) fn with(mut self, name: &'static str, value: &str) -> Self {
        self.fields.push((name, value.to_owned()));
        self
    }

    /// Responds to a request inside a dialog.
    pub(crate) fn send(&self, tx: ServerTx, endpoint: &mut Endpoint, now: Instant) {
        let text = headers::reason(self.status, self.reason);
        let reply = Reply::new(self.status).header("Reason", &text);
        endpoint.respond(tx, &with_fields(reply, &self.fields), now);
    }

    /// The refusal of a session interval below `least` seconds (RFC 4028 §6).
    pub(crate) fn session_too_short(least: u32) -> Self {
        Self::new(422, ReasonCode::SessionTooShort).with("Min-SE", &least.to_string())
    }
}

impl From<DialogError> for Refused {
    fn from(error: DialogError) -> Self {
        let reason = match error {
            DialogError::Elsewhere => ReasonCode::NoDialog,
            DialogError::OutOfOrder => ReasonCode::OutOfOrder,
        };
        Self::new(error.status(), reason)
    }
}

/// Adds header fields to a response.
pub(crate) fn with_fields<'a>(
    reply: Reply<'a>,
    fields: &'a [(impl AsRef<str>, String)],
) -> Reply<'a> {
    fields.iter().fold(reply, |reply, (name, value)| {
        reply.header(name.as_ref(), value)
    })
}

/// The 200 to an INVITE or an UPDATE. `timer` has the header fields of the session timer.
pub(crate) fn session_reply<'a>(
    contact: &'a str,
    timer: &'a [(&str, String)],
    description: Option<&'a str>,
) -> Reply<'a> {
    let mut reply = Reply::new(200)
        .header("Contact", contact)
        .header("Allow", tandem_sip_proto::ALLOW)
        .header("Supported", SUPPORTED);
    if let Some(description) = description {
        reply = reply.body("application/sdp", description.as_bytes());
    }
    with_fields(reply, timer)
}

/// The response to OPTIONS (RFC 3261 §11.2).
pub(crate) fn capabilities(status: u16) -> Reply<'static> {
    Reply::new(status)
        .to_tag("options")
        .header("Allow", tandem_sip_proto::ALLOW)
        .header("Accept", tandem_sip_proto::SESSION_BODIES)
        .header("Accept-Encoding", "identity")
        .header("Accept-Language", "en")
        .header("Supported", SUPPORTED)
}
