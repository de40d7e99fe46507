//! Reads the response of a routing callback. The task of the request does that, because JSON and TwiML would keep the SIP thread busy.

use std::sync::Arc;

use bytes::Bytes;
use http::{Response, StatusCode};
use tandem_http_client::RequestError;
use tandem_model::{DispatchRule, attribute};

use super::answer::{Answer, BadAnswer, MAX_ANSWER_LEN, wrong};
use super::derive;
use super::restriction::restriction;
use crate::callbacks::CallbackError;

/// The most octets of a response that are read. Beyond [`MAX_ANSWER_LEN`], only `refuse` and `pin` count.
pub(crate) const MAX_BODY_LEN: usize = 8 * MAX_ANSWER_LEN;
/// Some frameworks write it, and a reader may ignore it (RFC 8259 §8.1).
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The outcome of the request.
pub(crate) struct Outcome {
    pub(crate) reply: Result<Reply, CallbackError>,
    /// The refusal or the PIN of the body, which also holds if the reply cannot be used.
    pub(crate) restriction: Answer,
}

/// A response that has been read.
pub(crate) struct Reply {
    pub(crate) status: StatusCode,
    /// Only counts with a status of 2xx.
    pub(crate) decision: Result<Decision, BadAnswer>,
}

/// A valid answer, and its effect.
pub(crate) struct Decision {
    pub(crate) answer: Answer,
    /// The rule with the changes of the answer.
    pub(crate) rule: Arc<DispatchRule>,
    /// The answer as it has arrived, for the copies of the call.
    pub(crate) body: Bytes,
}

impl Outcome {
    /// `received` is the part of the body that has arrived.
    pub(crate) fn new(
        result: Result<Response<Bytes>, CallbackError>,
        received: &[u8],
        rule: &Arc<DispatchRule>,
    ) -> Self {
        let body = received.strip_prefix(BYTE_ORDER_MARK).unwrap_or(received);
        let status = result.map(|response| response.status());
        // The page of a crash may quote the application's source, which has these names.
        let is_error_page = status.as_ref().is_ok_and(|status| !status.is_success())
            && !body.trim_ascii_start().starts_with(b"{");
        let reply = status.and_then(|status| {
            if status.is_success() && body.len() > MAX_ANSWER_LEN {
                return Err(RequestError::Body.into());
            }
            Ok(Reply {
                status,
                decision: Decision::new(body, rule),
            })
        });
        Self {
            reply,
            restriction: restriction(if is_error_page { &[] } else { body }),
        }
    }
}

impl Decision {
    pub(super) fn new(body: &[u8], rule: &Arc<DispatchRule>) -> Result<Self, BadAnswer> {
        let answer = Answer::parse(body)?;
        let named = restriction(body);
        if named.refuse != answer.refuse || named.pin != answer.pin {
            return Err(wrong("the answer", "write refuse or pin only once"));
        }
        let rule = derive::with_answer(rule, &answer)?;
        // The rule's own document was checked when it was written.
        if answer.attributes.contains_key(attribute::VOICE_TWIML)
            && let Some(policy) = rule.spec.attributes.voice_policy()
        {
            tandem_twiml::check_inline(policy).map_err(BadAnswer)?;
        }
        Ok(Self {
            answer,
            rule,
            // Copied, because the body would keep the read buffer of its connection for the whole call.
            body: Bytes::copy_from_slice(body),
        })
    }
}
