//! Extracts from a call's SIP trace the messages and addresses that a diagnosis quotes.

use std::net::SocketAddr;

use tandem_call_log::CallRecord;
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{HeaderName, Limits, Message, Method, Transport, Uri};
use tandem_sip_trace::{Capture, Captured, Direction, MediaFact, TraceEvent};
use tandem_wire::admin as wire;

use super::offer::Offer;

/// The parts of a call's trace that explain failures. All are `None` once the trace has been dropped.
#[derive(Default)]
pub(super) struct Evidence {
    /// The last INVITE outside the dialog.
    invite: Option<Message>,
    /// The peer that sent this INVITE; `None` if this node sent it.
    source: Option<SocketAddr>,
    /// The final response to this INVITE.
    pub(super) response: Option<Message>,
    /// The last agreed RTP addresses: this node's, and the peer's.
    pub(super) rtp: Option<(SocketAddr, SocketAddr)>,
}

impl Evidence {
    pub(super) fn read(capture: &Capture, sip_call_id: &str) -> Self {
        Self::of(capture.read(sip_call_id.as_bytes()))
    }

    pub(super) fn of(captured: Option<Captured>) -> Self {
        let mut evidence = Self::default();
        for entry in captured.into_iter().flat_map(|captured| captured.entries) {
            match entry.event {
                TraceEvent::Message(traced) if !traced.is_retransmission => {
                    let source =
                        (traced.direction == Direction::Received).then_some(traced.flow.peer);
                    if let Ok(message) = Message::parse(traced.octets.into(), &Limits::default()) {
                        evidence.add(message, source);
                    }
                }
                TraceEvent::Media(MediaFact::Agreed { local, remote, .. }) => {
                    evidence.rtp = Some((local, remote))
                }
                TraceEvent::Message(_) | TraceEvent::Media(_) | TraceEvent::Application(_) => {}
            }
        }
        evidence
    }

    /// Drops an INVITE and a response that are not those of an outbound call's last attempt. A gateway that has passed a
    /// call on still has the trace of its own attempt when it takes the call over.
    pub(super) fn at_last_attempt(self, record: &CallRecord) -> Self {
        let last = record
            .details
            .attempts
            .last()
            .and_then(|attempt| attempt.status);
        let traced = self.response.as_ref().map(Message::status);
        if last
            .zip(traced)
            .is_some_and(|(last, traced)| last != traced)
        {
            return Self {
                rtp: self.rtp,
                ..Self::default()
            };
        }
        self
    }

    fn add(&mut self, message: Message, source: Option<SocketAddr>) {
        if !message
            .cseq()
            .is_ok_and(|cseq| cseq.method == Method::Invite)
        {
            return;
        }
        // An INVITE without a To tag is outside the dialog (RFC 3261 §8.1.1.2). After a challenge the caller sends
        // another one, which replaces the first.
        if message.is_request() && message.to().is_ok_and(|to| to.tag().is_none()) {
            self.invite = Some(message);
            self.source = source;
            self.response = None;
        } else if !message.is_request() && message.status() >= 200 {
            // Only the first final response counts: later ones answer re-INVITEs.
            self.response.get_or_insert(message);
        }
    }

    pub(super) fn offer(&self) -> Option<Offer> {
        let invite = self.invite.as_ref()?;
        let sdp = invite.session_description()?;
        let sdp = String::from_utf8_lossy(&sdp);
        let transport = invite
            .top_via()
            .ok()
            .and_then(|via| Transport::of(via.transport()));
        Some(Offer {
            is_over_websocket: transport.is_some_and(Transport::is_websocket),
            ..Offer::read(&sdp)
        })
    }

    /// The username in the INVITE's digest credentials.
    pub(super) fn username(&self) -> Option<String> {
        let invite = self.invite.as_ref()?;
        let names = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        let mut values = names.into_iter().flat_map(|name| invite.headers(name));
        let credentials = values.find_map(|value| Credentials::parse(value).ok())?;
        Some(String::from_utf8_lossy(credentials.username()).into_owned())
    }

    /// The user part of the Request-URI.
    pub(super) fn request_user(&self) -> Option<String> {
        let uri = Uri::parse(self.invite.as_ref()?.request_uri()).ok()?;
        Some(uri.user_decoded().into_owned())
    }

    /// A header field of the final response.
    pub(super) fn response_field(&self, name: &str) -> Option<String> {
        let value = self.response.as_ref()?.header_by_text(name.as_bytes())?;
        Some(String::from_utf8_lossy(value).into_owned())
    }

    /// The call as a dry run, if it is inbound and ended with a 407.
    pub(super) fn challenged_call(&self) -> Option<wire::ExplainRequest> {
        self.response
            .as_ref()
            .filter(|response| response.status() == 407)?;
        let invite = self.invite.as_ref()?;
        Some(wire::ExplainRequest {
            from: invite.from().ok()?.uri().user_decoded().into_owned(),
            to: invite.to().ok()?.uri().user_decoded().into_owned(),
            request_uri: String::from_utf8_lossy(invite.request_uri()).into_owned(),
            source: self.source?.ip().to_string(),
            ..wire::ExplainRequest::default()
        })
    }
}
