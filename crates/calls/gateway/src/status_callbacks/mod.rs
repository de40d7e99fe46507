//! Twilio's status callbacks, which tell an application that a call is placed, rings, is answered or has ended.

mod form;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tandem_call_log::{CallRecord, Direction};
use tandem_model::{CallId, StatusEvent, VoicePolicy};
use tandem_outbound::OutboundRequest;
use tandem_signing::{Signer, UnsignedRequest};
use tandem_tasks::lock;

use crate::callbacks::Callbacks;
use crate::services::Services;

/// How long the application has for each callback; the next one waits meanwhile. None is repeated, as at Twilio.
const TIMEOUT: Duration = Duration::from_secs(15);
/// The longest response, in octets. It is not used, but applications often send TwiML.
const MAX_RESPONSE_LEN: usize = tandem_twiml::MAX_DOCUMENT_LEN;

/// Sends the status callbacks of one call, one after the other. They may outlive it.
#[derive(Default)]
pub(crate) struct StatusCallbacks {
    last: Option<StatusEvent>,
    /// `None` until the first callback, because most calls have none.
    queue: Option<Arc<Queue>>,
}

struct Queue {
    call: CallId,
    callbacks: Callbacks,
    /// At most one request for each event; `None` while no request is under way.
    waiting: Mutex<Option<VecDeque<Callback>>>,
}

struct Callback {
    request: UnsignedRequest,
    signer: Signer,
}

impl StatusCallbacks {
    /// Reports an event that `record` already shows, if the policy asks for it. A repeated event is ignored.
    pub(crate) fn report(
        &mut self,
        event: StatusEvent,
        policy: &VoicePolicy,
        record: &CallRecord,
        callbacks: &Callbacks,
    ) {
        if self.last.replace(event) == Some(event) {
            return;
        }
        let signer = callbacks.keys().signer(record.details.api_key.as_deref());
        let Some(request) = form::request(event, policy, record, signer.name()) else {
            return;
        };
        tracing::debug!(call = %record.id, ?event, "a call sends a status callback");
        let queue = self.queue.get_or_insert_with(|| {
            Arc::new(Queue {
                call: record.id.clone(),
                callbacks: callbacks.clone(),
                waiting: Mutex::default(),
            })
        });
        queue.push(Callback { request, signer });
    }
}

/// Reports the end of a call that no process could continue. `request` is `None` for an inbound call, and for a call
/// whose data this node may not keep because it is outside the call's regions.
pub(crate) fn report_loss(
    ended: &CallRecord,
    request: Option<&OutboundRequest>,
    services: &Services,
) {
    let policy = match request {
        Some(request) => VoicePolicy::of(&request.participant.attributes).unwrap_or_default(),
        None if ended.direction == Direction::Inbound => policy_of_rule(ended, services),
        None => None,
    };
    if let Some(policy) = policy {
        StatusCallbacks::default().report(
            StatusEvent::Completed,
            &policy,
            ended,
            &services.callbacks,
        );
    }
}

fn policy_of_rule(record: &CallRecord, services: &Services) -> Option<VoicePolicy> {
    let catalog = services.plane.catalog();
    let rule = catalog.dispatch_rule(record.verdict.as_ref()?.rule.as_ref()?)?;
    services
        .plane
        .vault()
        .open_rule(rule)
        .spec
        .attributes
        .voice_policy()
        .cloned()
}

impl Queue {
    fn push(self: &Arc<Self>, callback: Callback) {
        let mut waiting = self.waiting();
        if let Some(waiting) = &mut *waiting {
            return waiting.push_back(callback);
        }
        *waiting = Some(VecDeque::new());
        // Unlocked first, because a refused request completes at once.
        drop(waiting);
        self.send(callback);
    }

    fn send(self: &Arc<Self>, callback: Callback) {
        let queue = Arc::clone(self);
        let pending = self.callbacks.send(
            callback.request,
            callback.signer,
            TIMEOUT,
            MAX_RESPONSE_LEN,
            move |response| {
                let outcome = response.map(|response| response.status());
                tracing::debug!(call = %queue.call, ?outcome, "a status callback is over");
                if let Some(next) = queue.take_next() {
                    queue.send(next);
                }
            },
        );
        pending.detach();
    }

    fn take_next(&self) -> Option<Callback> {
        let mut waiting = self.waiting();
        let next = waiting.as_mut()?.pop_front();
        if next.is_none() {
            *waiting = None;
        }
        next
    }

    fn waiting(&self) -> MutexGuard<'_, Option<VecDeque<Callback>>> {
        lock(&self.waiting)
    }
}
