//! Event packages and the bodies of their notifications.

use tandem_sip_proto::{HeaderName, Message};

use crate::{DialogRole, DialogState, MessageSummary, Presence, Refusal};

const XML_DECLARATION: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>";

/// An event package (RFC 6665 §7).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Package {
    /// Message waiting (RFC 3842).
    MessageSummary,
    /// Busy lamps (RFC 4235).
    Dialog,
    /// Registered or not, and on the phone or not (RFC 3856, RFC 4480).
    Presence,
}

impl Package {
    /// The value of `Allow-Events`.
    pub const ALLOWED: &str = "message-summary, dialog, presence";

    /// The package of a SUBSCRIBE.
    ///
    /// # Errors
    /// [`Refusal::BAD_EVENT`], or [`Refusal::NOT_ACCEPTABLE`] if the subscriber cannot read the package's bodies.
    pub fn of(request: &Message) -> Result<Self, Refusal> {
        let package = match without_params(event(request)) {
            b"message-summary" => Self::MessageSummary,
            b"dialog" => Self::Dialog,
            b"presence" => Self::Presence,
            _ => return Err(Refusal::BAD_EVENT),
        };
        let fitting = [package.content_type(), "application/*", "*/*"];
        let fits = |range: &[u8]| {
            fitting
                .iter()
                .any(|one| range.eq_ignore_ascii_case(one.as_bytes()))
        };
        let mut accepted = request
            .list(HeaderName::Accept)
            .map(without_params)
            .peekable();
        (accepted.peek().is_none() || accepted.any(fits))
            .then_some(package)
            .ok_or(Refusal::NOT_ACCEPTABLE)
    }

    pub(crate) fn content_type(self) -> &'static str {
        match self {
            Self::MessageSummary => "application/simple-message-summary",
            Self::Dialog => "application/dialog-info+xml",
            Self::Presence => "application/pidf+xml",
        }
    }

    pub(crate) fn state(self, presence: &Presence) -> State {
        match self {
            Self::MessageSummary => State::Messages(presence.messages),
            Self::Dialog => State::Dialogs(
                presence
                    .dialogs
                    .iter()
                    .map(|dialog| (dialog.id, dialog.role, dialog.state))
                    .collect(),
            ),
            Self::Presence => State::Presence {
                is_open: presence.is_registered(),
                is_busy: presence.is_busy(),
            },
        }
    }
}

/// The value of `Event`, with its parameters.
pub(crate) fn event(request: &Message) -> &[u8] {
    request
        .header_by_text(b"Event")
        .or_else(|| request.header_by_text(b"o"))
        .unwrap_or_default()
}

fn without_params(value: &[u8]) -> &[u8] {
    value
        .split(|octet| *octet == b';')
        .next()
        .unwrap_or_default()
        .trim_ascii()
}

/// The part of an account's presence that one package reports.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum State {
    Messages(MessageSummary),
    Dialogs(Vec<(u64, DialogRole, DialogState)>),
    Presence { is_open: bool, is_busy: bool },
}

impl State {
    /// The body of a NOTIFY. `entity` must need no escapes.
    pub(crate) fn body(&self, previous: Option<&Self>, entity: &str, version: u32) -> String {
        match (self, previous) {
            (Self::Messages(counts), _) => message_summary(entity, *counts),
            // Many phones turn a lamp off only for a terminated dialog, not for a missing one.
            (Self::Dialogs(live), Some(Self::Dialogs(ended))) if live.is_empty() => {
                let ended = ended
                    .iter()
                    .map(|(id, role, _)| (*id, *role, DialogState::Terminated));
                dialog_info(entity, version, ended)
            }
            (Self::Dialogs(live), _) => dialog_info(entity, version, live.iter().copied()),
            (Self::Presence { is_open, is_busy }, _) => pidf(entity, *is_open, *is_busy),
        }
    }
}

fn message_summary(entity: &str, counts: MessageSummary) -> String {
    let MessageSummary {
        new,
        old,
        new_urgent,
        old_urgent,
    } = counts;
    let waiting = if new > 0 { "yes" } else { "no" };
    format!(
        "Messages-Waiting: {waiting}\r\nMessage-Account: {entity}\r\n\
         Voice-Message: {new}/{old} ({new_urgent}/{old_urgent})\r\n"
    )
}

fn dialog_info(
    entity: &str,
    version: u32,
    dialogs: impl Iterator<Item = (u64, DialogRole, DialogState)>,
) -> String {
    let elements = dialogs.map(|(id, role, state)| {
        let direction = match role {
            DialogRole::Initiator => "initiator",
            DialogRole::Recipient => "recipient",
        };
        let state = state.as_str();
        format!("<dialog id=\"{id:x}\" direction=\"{direction}\"><state>{state}</state></dialog>\n")
    });
    let elements: String = elements.collect();
    format!(
        "{XML_DECLARATION}\n<dialog-info xmlns=\"urn:ietf:params:xml:ns:dialog-info\" \
         version=\"{version}\" state=\"full\" entity=\"{entity}\">\n{elements}</dialog-info>\n"
    )
}

fn pidf(entity: &str, is_open: bool, is_busy: bool) -> String {
    let basic = if is_open { "open" } else { "closed" };
    let person = if is_busy {
        "<dm:person id=\"user\"><rpid:activities><rpid:on-the-phone/></rpid:activities></dm:person>\n"
    } else {
        ""
    };
    format!(
        "{XML_DECLARATION}\n<presence xmlns=\"urn:ietf:params:xml:ns:pidf\" \
         xmlns:dm=\"urn:ietf:params:xml:ns:pidf:data-model\" \
         xmlns:rpid=\"urn:ietf:params:xml:ns:pidf:rpid\" entity=\"{entity}\">\n\
         <tuple id=\"phone\"><status><basic>{basic}</basic></status></tuple>\n{person}</presence>\n"
    )
}
