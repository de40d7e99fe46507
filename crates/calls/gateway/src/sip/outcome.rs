//! Reasons of failed outbound calls.

use tandem_model::{Q850Cause, ReasonCode};
use tandem_outbound::CallFailed;
use tandem_sip_proto::{Failure, HeaderName, Message, Refused, RefusedBy, TlsFailure};

/// Maximum length of the text that is taken from a refusal, in characters.
const MAX_TEXT: usize = 200;

/// The causes of Q.850 that tell of the callee: its number, its answer, or its barring of incoming calls.
const CAUSES_OF_CALLEES: [u16; 13] = [1, 16, 17, 18, 19, 20, 21, 22, 23, 24, 54, 55, 87];

/// The facts of a call that decide the meaning of a refusal.
#[derive(Clone, Copy)]
pub(crate) struct RefusedCall {
    /// Only encrypted media was offered.
    pub(crate) requires_encryption: bool,
    /// The peer is the callee's phone, or has reported that this rings.
    pub(crate) has_reached_callee: bool,
}

/// Why the callee did not answer.
pub(crate) fn failed(refused: &Refused, call: RefusedCall) -> CallFailed {
    let is_of_carrier = || !call.has_reached_callee && !has_cause_of_callee(refused);
    let reason = match refused.cause {
        RefusedBy::Peer if is_encryption_refused(refused, call.requires_encryption) => {
            ReasonCode::NoCommonCrypto
        }
        RefusedBy::Peer if matches!(refused.status, 402 | 403) && is_of_carrier() => {
            ReasonCode::TrunkRefused
        }
        RefusedBy::Peer => reason_of(refused.status),
        RefusedBy::Failure(Failure::Timeout | Failure::Unreachable) => ReasonCode::TrunkSilent,
        RefusedBy::Failure(Failure::Tls(failure)) => return failed_handshake(failure),
        RefusedBy::Digest(_) => ReasonCode::TrunkAuthFailed,
        RefusedBy::NoAnswer => ReasonCode::NoAnswer,
        RefusedBy::Us => ReasonCode::Cancelled,
        RefusedBy::BrokenAnswer => ReasonCode::ProtocolError,
    };
    CallFailed {
        cause: refused.message.as_ref().and_then(q850_cause),
        sip_status: refused.message.as_ref().map(Message::status),
        sip_phrase: refused.message.as_ref().map(text).unwrap_or_default(),
        ..CallFailed::without_status(reason)
    }
}

fn failed_handshake(failure: TlsFailure) -> CallFailed {
    let reason = if failure.is_untrusted() {
        ReasonCode::TrunkUntrusted
    } else {
        ReasonCode::TrunkTlsFailed
    };
    CallFailed::from_handshake(reason, tls_cause(failure))
}

/// The notice that names the cause of a failed handshake.
pub(crate) fn tls_cause(failure: TlsFailure) -> ReasonCode {
    match failure {
        TlsFailure::Expired => ReasonCode::TlsCertificateExpired,
        TlsFailure::NotYetValid => ReasonCode::TlsCertificateNotYetValid,
        TlsFailure::WrongName => ReasonCode::TlsWrongName,
        TlsFailure::UnknownCa => ReasonCode::TlsUnknownCa,
        TlsFailure::BadCertificate => ReasonCode::TlsBadCertificate,
        TlsFailure::ClientRejected => ReasonCode::TlsClientRejected,
        TlsFailure::Incompatible => ReasonCode::TlsIncompatible,
        TlsFailure::NotTls => ReasonCode::TlsNotSpoken,
        TlsFailure::NoResponse => ReasonCode::TlsNoResponse,
    }
}

/// Whether a 403 stands for the callee's own refusal, by a cause in `Reason` (RFC 3326, RFC 3398 §8.2.6.1).
pub(crate) fn has_cause_of_callee(refused: &Refused) -> bool {
    let fields = refused
        .message
        .iter()
        .flat_map(|one| one.list(HeaderName::Reason));
    let mut causes = fields.filter_map(protocol_and_cause);
    refused.status == 403
        && causes.any(|(protocol, cause)| match protocol.as_str() {
            "q.850" => CAUSES_OF_CALLEES.contains(&cause),
            "sip" => matches!(cause, 480 | 486 | 600..=699),
            _ => false,
        })
}

/// The first valid Q.850 cause in the `Reason` fields of a message.
pub(crate) fn q850_cause(message: &Message) -> Option<Q850Cause> {
    causes(message, "q.850").find_map(|cause| Q850Cause::new(cause.into()))
}

/// The causes in the `Reason` fields of a message for a protocol, which is in lower case.
pub(crate) fn causes(message: &Message, protocol: &str) -> impl Iterator<Item = u16> {
    message
        .list(HeaderName::Reason)
        .filter_map(protocol_and_cause)
        .filter_map(move |(own, cause)| (own == protocol).then_some(cause))
}

/// The protocol is in lower case.
fn protocol_and_cause(reason: &[u8]) -> Option<(String, u16)> {
    let text = String::from_utf8_lossy(reason).to_ascii_lowercase();
    let unquoted: String = text.split('"').step_by(2).collect();
    let text = unquoted.replace([' ', '\t'], "");
    let (protocol, parameters) = text.split_once(';')?;
    let cause = parameters
        .split(';')
        .find_map(|one| one.strip_prefix("cause="))?;
    Some((protocol.to_owned(), cause.parse().ok()?))
}

/// Whether the callee refused the media encryption: it says so, in words or by the Warning 302 (RFC 3261 §20.43), or it has no
/// Warning and only encrypted media was offered.
fn is_encryption_refused(refused: &Refused, requires_encryption: bool) -> bool {
    let Some(message) = &refused.message else {
        return false;
    };
    let warning = message.header_by_text(b"Warning");
    let words = [message.reason(), warning.unwrap_or_default()].concat();
    let words = String::from_utf8_lossy(&words).to_ascii_lowercase();
    let is_named = ["srtp", "crypt", "secure"]
        .iter()
        .any(|word| words.contains(word));
    let is_implied = warning.map_or(requires_encryption, |text| text.starts_with(b"302 "));
    matches!(refused.status, 415 | 488 | 606) && (is_named || is_implied)
}

fn reason_of(status: u16) -> ReasonCode {
    match status {
        300..=399 => ReasonCode::Redirected,
        401 | 407 => ReasonCode::TrunkAuthFailed,
        404 | 410 | 484 | 485 | 604 => ReasonCode::CalleeUnknown,
        408 | 480 | 487 => ReasonCode::NoAnswer,
        415 | 488 | 606 => ReasonCode::NoCommonCodec,
        486 | 600 => ReasonCode::Busy,
        500..=599 => ReasonCode::TrunkFailed,
        _ => ReasonCode::Declined,
    }
}

/// The peer's explanation of its refusal. Some providers put more than the reason phrase into the body, or into a
/// header field of their own.
fn text(message: &Message) -> Box<str> {
    let tells_more = matches!(message.status(), 400 | 404 | 480 | 486 | 488);
    let is_text = |kind: &&[u8]| {
        kind.get(..5)
            .is_some_and(|kind| kind.eq_ignore_ascii_case(b"text/"))
    };
    let body = message.body();
    let body = Some(body).filter(|body| {
        let kind = message.header(HeaderName::ContentType);
        !body.is_empty() && kind.is_none_or(|kind| is_text(&kind))
    });
    let more = body.or_else(|| message.header_by_text(b"X-Twilio-Error"));
    let said = more
        .filter(|_| tells_more)
        .unwrap_or_else(|| message.reason());
    let said = String::from_utf8_lossy(said);
    let is_shown = |letter: &char| !letter.is_control();
    let shown: String = said.chars().filter(is_shown).take(MAX_TEXT).collect();
    shown.into()
}
