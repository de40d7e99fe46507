//! Reads the response of a routing callback. The task of the request does that, because JSON and TwiML would keep the SIP thread busy.

use std::sync::Arc;

use bytes::Bytes;
use http::{Response, StatusCode};
use tandem_model::{DispatchRule, attribute};

use super::answer::{Answer, BadAnswer};
use super::derive;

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

impl Reply {
    pub(crate) fn new(response: &Response<Bytes>, rule: &Arc<DispatchRule>) -> Self {
        Self {
            status: response.status(),
            decision: Decision::new(response.body(), rule),
        }
    }
}

impl Decision {
    pub(super) fn new(body: &[u8], rule: &Arc<DispatchRule>) -> Result<Self, BadAnswer> {
        let answer = Answer::parse(body)?;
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
