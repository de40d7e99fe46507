//! The checks of the data that the peer sends.

use std::time::Instant;

use serde_json::json;
use tandem_limits::TokenBucket;
use tandem_model::{InfoTypes, ReasonCode};
use tandem_sip_proto::{DTMF_BODIES, HeaderName, Message};

use super::{MAX_BODY_LEN, MAX_CONTENT_TYPE_LEN, RATE};
use crate::call::part::Part;
use crate::sip::request::Refused;

/// Limits the peer's data. It is not saved, so a call may send one more burst after a failover.
#[derive(Default)]
pub(in crate::call) struct IncomingData {
    requests: TokenBucket,
}

impl Part for IncomingData {}

impl IncomingData {
    /// Returns the payload of the data packet for an INFO. `shown` gives a text as the room may see it, if at all.
    pub(super) fn accept(
        &mut self,
        info: &Message,
        types: &InfoTypes,
        shown: impl Fn(&str) -> Option<String>,
        is_in_room: bool,
        now: Instant,
    ) -> Result<Vec<u8>, Refused> {
        let content_type = info
            .header(HeaderName::ContentType)
            .filter(|value| value.len() <= MAX_CONTENT_TYPE_LEN)
            .and_then(text)
            .filter(|value| types.accepts(value))
            .ok_or_else(|| {
                let accepted = Vec::from_iter([DTMF_BODIES].into_iter().chain(types.names()));
                Refused::new(415, ReasonCode::BadRequest).with("Accept", &accepted.join(", "))
            })?;
        if info.body().len() > MAX_BODY_LEN {
            return Err(refused(413));
        }
        if !is_in_room || !self.requests.take(RATE, now) {
            return Err(refused_for_now());
        }
        let body = text(info.body()).ok_or_else(|| refused(400))?;
        let (Some(content_type), Some(body)) = (shown(content_type), shown(body)) else {
            return Err(refused(403));
        };
        let payload = json!({"content_type": content_type, "body": body});
        Ok(payload.to_string().into_bytes())
    }
}

/// After a 503, the peer would keep its other calls from this node too (RFC 3261 §21.5.4).
pub(super) fn refused_for_now() -> Refused {
    refused(500).with("Retry-After", "1")
}

fn refused(status: u16) -> Refused {
    Refused::new(status, ReasonCode::InfoRefused)
}

/// `None` for binary data. JSON would need six bytes for each of its control characters.
fn text(octets: &[u8]) -> Option<&str> {
    let is_binary = |octet: &u8| octet.is_ascii_control() && !octet.is_ascii_whitespace();
    str::from_utf8(octets)
        .ok()
        .filter(|_| !octets.iter().any(is_binary))
}
