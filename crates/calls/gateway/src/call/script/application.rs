//! The application that controls a call, as the requests of its script need it.

use std::sync::{Arc, Mutex};

use tandem_model::CallId;
use tandem_signing::Signer;
use tandem_twiml::{Cookies, Target};

use crate::callbacks::{Callbacks, Fields, FormRequest, field};
use crate::timeline::Timeline;

/// Writes requests for one call, in the name of one API key.
#[derive(Clone)]
pub(super) struct Application {
    pub(super) call: CallId,
    pub(super) traceparent: Option<Box<str>>,
    pub(super) signer: Signer,
    pub(super) cookies: Arc<Mutex<Cookies>>,
    pub(super) callbacks: Callbacks,
    pub(super) timeline: Timeline,
}

impl Application {
    /// Adds the fields that all requests have.
    pub(super) fn with_ids(&self, mut fields: Fields) -> Fields {
        fields.push(field("AccountSid", self.signer.name()));
        fields.push(field("CallSid", self.call.to_sid()));
        fields
    }

    pub(super) fn request(&self, target: Target, fields: Fields) -> FormRequest {
        FormRequest {
            call: self.call.clone(),
            traceparent: self.traceparent.clone(),
            target,
            fields: self.with_ids(fields),
            signer: self.signer.clone(),
            cookies: Arc::clone(&self.cookies),
            timeline: self.timeline.clone(),
        }
    }

    /// Sends a request whose response is ignored. It may outlive the call.
    pub(super) fn notify(&self, target: Target, fields: Fields) {
        let request = self.request(target, fields);
        let callbacks = self.callbacks.clone();
        let task = async move { request.notify(&callbacks).await };
        self.callbacks.spawn("notification", task).detach();
    }
}
