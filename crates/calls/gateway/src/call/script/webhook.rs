//! Asks an application for TwiML.

use std::time::Duration;

use bytes::Bytes;
use http::Response;
use tandem_http_client::RequestError;
use tandem_model::{CallId, ReasonCode, WebhookUrl};
use tandem_signing::UnsignedRequest;
use tandem_twiml::{MAX_DOCUMENT_LEN, Target, Verb};

use super::fields::Fields;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::callbacks::{CallbackError, PendingCallback};
use crate::command::ScriptEvent;

/// How long an application may take. Twilio waits 15 s, by which time most callers have hung up.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The pending request of a call.
#[derive(Default)]
pub(super) struct VoiceWebhook {
    pending: Option<PendingCallback>,
    /// Numbers the requests, because the response to a cancelled one may already be in the mailbox.
    sequence: u32,
}

impl VoiceWebhook {
    /// Sends a request that this API key signs. [`ScriptEvent::Document`] follows.
    pub(super) fn send(
        &mut self,
        target: Target,
        fields: &Fields,
        key: &str,
        call: CallProfile<'_>,
        node: LocalNode<'_>,
    ) {
        self.cancel();
        let sequence = self.sequence;
        let slot = call.slot;
        let sender = node.command_sender.clone();
        let report = move |document| ScriptEvent::Document(sequence, document).post(slot, &sender);
        let callbacks = &node.services.callbacks;
        let signer = callbacks.keys().signer(Some(key));
        let Ok(request) = UnsignedRequest::twilio(&target, fields) else {
            return report(Err(ReasonCode::VoiceUrlFailed));
        };
        let id = call.id.clone();
        // The document is parsed by the task of the request, and not on the SIP thread.
        let on_done = move |response| report(read(response, &target.url, &id));
        self.pending = Some(callbacks.send(request, signer, TIMEOUT, MAX_DOCUMENT_LEN, on_done));
    }

    pub(super) fn cancel(&mut self) {
        self.pending = None;
        self.sequence = self.sequence.wrapping_add(1);
    }

    /// Ends the pending request if it has this sequence number, and returns whether it has.
    pub(super) fn finish(&mut self, sequence: u32) -> bool {
        let is_awaited = sequence == self.sequence;
        if is_awaited {
            self.cancel();
        }
        is_awaited
    }
}

fn read(
    response: Result<Response<Bytes>, CallbackError>,
    url: &WebhookUrl,
    call: &CallId,
) -> Result<Vec<Verb>, ReasonCode> {
    let response = response.map_err(|error| {
        tracing::warn!(%call, ?url, %error, "the voice URL has failed");
        if matches!(error, CallbackError::Request(RequestError::Forbidden)) {
            ReasonCode::UrlForbidden
        } else if matches!(error, CallbackError::Unsigned(_)) {
            ReasonCode::NotSigned
        } else {
            ReasonCode::VoiceUrlFailed
        }
    })?;
    if !response.status().is_success() {
        tracing::warn!(%call, ?url, status = %response.status(), "the voice URL has failed");
        return Err(ReasonCode::VoiceUrlFailed);
    }
    // Handlers of an `action` often respond with nothing.
    if response.body().trim_ascii().is_empty() {
        return Ok(Vec::new());
    }
    tandem_twiml::parse(&String::from_utf8_lossy(response.body()), Some(url)).map_err(|error| {
        tracing::warn!(%call, ?url, %error, "the voice URL has sent invalid TwiML");
        ReasonCode::TwimlInvalid
    })
}
