//! The last status callback of each call. The queue of webhooks keeps it, repeats it, and copies it to other nodes.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, Weak};

use bytes::Bytes;
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tandem_call_log::CallRecord;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, CallbackUrl, HttpMethod, IdSuffix, Sealed};
use tandem_sip_trace::Capture;
use tandem_tasks::{CancellationToken, lock};
use tandem_twiml::Target;
use tandem_webhooks::{CallbackSender, Delivery, Failure, Webhooks};

use crate::callbacks::{Callbacks, Fields, FormRequest, sids};
use crate::timeline::{SpokenWords, Timeline};

/// Queues the last status callbacks of calls, and makes their attempts.
pub struct FinalCallbacks {
    webhooks: Webhooks,
    callbacks: Callbacks,
    plane: ControlPlane,
    capture: Capture,
    /// For ended calls whose earlier callbacks may still be under way: a token that is cancelled after those.
    earlier_by_call: Mutex<HashMap<CallId, CancellationToken>>,
}

/// The body of a delivery. It is stored, so the names of its fields must stay. Erasures search it for ids and numbers.
#[derive(Serialize, Deserialize)]
struct Body {
    id: String,
    call_id: String,
    fields: BTreeMap<String, String>,
}

/// The encrypted part of a delivery, stored like [`Body`]. A URL may have tokens, and a Call-ID a hidden number.
#[derive(Serialize, Deserialize)]
struct Destination {
    url: String,
    is_get: bool,
    api_key: Option<String>,
    traceparent: Option<Box<str>>,
    sip_call_id: String,
    has_speech: bool,
}

impl FinalCallbacks {
    /// Also lets `webhooks` send the callbacks that it has from earlier processes.
    #[must_use]
    pub fn start(
        webhooks: Webhooks,
        callbacks: Callbacks,
        plane: ControlPlane,
        capture: Capture,
    ) -> Arc<Self> {
        let own = Arc::new(Self {
            webhooks,
            callbacks,
            plane,
            capture,
            earlier_by_call: Mutex::default(),
        });
        let sender: Weak<Self> = Arc::downgrade(&own);
        own.webhooks.set_callback_sender(sender);
        own
    }

    /// Keeps the order of a call's callbacks. The last one is stored at once, and only its attempt waits.
    pub(crate) fn hold_until(&self, call: &CallId, earlier_ended: CancellationToken) {
        let mut earlier_by_call = lock(&self.earlier_by_call);
        earlier_by_call.retain(|_, ended| !ended.is_cancelled());
        earlier_by_call.insert(call.clone(), earlier_ended);
    }

    pub(crate) fn queue(
        self: &Arc<Self>,
        target: Target,
        fields: Fields,
        record: &CallRecord,
        words: &SpokenWords,
    ) {
        let project = record.id.project();
        let body = Body {
            id: format!("EV_{}", IdSuffix::from_random(rand::random()).as_str()),
            call_id: record.id.to_string(),
            fields: fields.into_iter().collect(),
        };
        let destination = Destination {
            url: target.url.to_string(),
            is_get: target.method == HttpMethod::Get,
            api_key: record.details.api_key.as_deref().map(str::to_owned),
            traceparent: record.details.traceparent.clone(),
            sip_call_id: record.sip_call_id.to_string(),
            has_speech: !words.is_empty(),
        };
        let created_at = tandem_telemetry::now().unix_nanos;
        let own = Arc::clone(self);
        // An erasure or a compaction may hold the queue's lock for longer than a SIP thread can wait.
        let task = async move {
            let sealed = own.plane.vault().seal_webhook_url(&to_json(&destination));
            let delivery = Delivery {
                body: to_json(&body).into_bytes().into_boxed_slice().into(),
                event_id: body.id,
                event: Delivery::STATUS_CALLBACK.to_owned(),
                // By server, because each call may have its own URL, and each receiver has its own limits.
                receiver: project.qualify(&origin(&target.url)).into_owned(),
                room: None,
                call: Some(body.call_id),
                created_at,
                project: project.to_field(),
                callback: Some(Bytes::copy_from_slice(&sealed.0)),
            };
            own.webhooks
                .send(vec![delivery], None, own.plane.limits_of(project));
        };
        self.callbacks.spawn("final status callback", task).detach();
    }

    /// `None` if the delivery cannot be read, as without its vault key.
    fn request(&self, delivery: &Delivery) -> Option<FormRequest> {
        let sealed = Sealed::new(delivery.callback.as_ref()?);
        let opened = self.plane.vault().open_webhook_url(&sealed).ok()?;
        let destination: Destination = serde_json::from_str(&opened).ok()?;
        let body: Body = serde_json::from_slice(&delivery.body).ok()?;
        let call = CallId::try_new(&body.call_id).ok()?;
        // Chosen for each attempt, because the default key of rules may have changed since the call.
        let signer = self
            .callbacks
            .keys()
            .signer(call.project(), destination.api_key.as_deref());
        let sip_call_id = destination.sip_call_id.as_bytes();
        let mut timeline = Timeline::new(&call, sip_call_id, self.plane.calls(), &self.capture);
        if destination.has_speech {
            timeline = timeline.with_words(SpokenWords::unknown());
        }
        Some(FormRequest {
            target: Target {
                url: CallbackUrl::try_new(&destination.url).ok()?,
                method: if destination.is_get {
                    HttpMethod::Get
                } else {
                    HttpMethod::Post
                },
            },
            fields: body
                .fields
                .into_iter()
                .chain(sids(&call, &signer))
                .collect(),
            call,
            traceparent: destination.traceparent,
            signer,
            cookies: Arc::default(),
            timeline,
        })
    }

    async fn send(&self, delivery: &Delivery, number: u32) -> Result<(), Failure> {
        let no_target = |text: &str| Failure::NoTarget(text.to_owned());
        let project = delivery.project_id();
        if !project.is_default()
            && self
                .plane
                .cluster_catalog()
                .projects()
                .get(project)
                .is_none()
        {
            return Err(no_target("its project is deleted"));
        }
        let request = self
            .request(delivery)
            .ok_or_else(|| no_target("its URL cannot be decrypted"))?;
        let earlier = lock(&self.earlier_by_call).get(&request.call).cloned();
        if let Some(earlier) = earlier {
            earlier.cancelled().await;
        }
        let retries = u8::try_from(number - 1).unwrap_or(u8::MAX);
        request.deliver(retries, &self.callbacks).await
    }
}

impl CallbackSender for FinalCallbacks {
    fn attempt<'a>(
        &'a self,
        delivery: &'a Delivery,
        number: u32,
    ) -> BoxFuture<'a, Result<(), Failure>> {
        Box::pin(self.send(delivery, number))
    }
}

fn origin(url: &CallbackUrl) -> String {
    let endpoint = url.endpoint();
    let scheme = if endpoint.is_secure() {
        "https"
    } else {
        "http"
    };
    format!("{scheme}://{}", endpoint.authority())
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("texts and flags have a JSON form")
}
