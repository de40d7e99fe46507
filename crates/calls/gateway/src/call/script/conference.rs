//! Tells a script of its `<Conference>`, and sends the status callbacks of that.

use std::time::Instant;

use tandem_model::{Attributes, CallId, ConferenceEventKind, ConferenceStatus};
use tandem_twiml::{ConferenceReport, rfc2822};

use super::CallScript;
use super::application::Application;

use crate::callbacks::{CallbackQueue, field};

/// Sends the status callbacks of a call's conferences.
#[derive(Default)]
pub(super) struct ConferenceReporter {
    /// The `ConferenceSid`: that of its first call, with another prefix.
    sid: String,
    queue: CallbackQueue,
}

/// Passes the status of the call's conference to its script. Returns whether the attributes have one.
pub(in crate::call) fn follow(
    script: &mut CallScript,
    attributes: &Attributes,
    now: Instant,
) -> bool {
    let Some((running, status)) = script
        .running
        .as_mut()
        .zip(ConferenceStatus::of(attributes))
    else {
        return false;
    };
    running.conference.sid = sid_of(&status.first_call).replacen("CA", "CF", 1);
    running.script.handle_conference(Some(status), now);
    true
}

/// The room of the conference has refused the call.
pub(in crate::call) fn handle_refusal(script: &mut CallScript, now: Instant) {
    script.running().script.handle_conference(None, now);
}

fn sid_of(call: &str) -> String {
    CallId::try_new(call)
        .map(|id| id.to_sid())
        .unwrap_or_default()
}

impl ConferenceReporter {
    pub(super) fn report(&mut self, report: ConferenceReport, mut application: Application) {
        let event = match report.kind {
            ConferenceEventKind::Start => "conference-start",
            ConferenceEventKind::End => "conference-end",
            ConferenceEventKind::Join => "participant-join",
            ConferenceEventKind::Leave => "participant-leave",
            ConferenceEventKind::Beep => return,
        };
        let fields = vec![
            field("ConferenceSid", &self.sid),
            field("FriendlyName", &report.name),
            field("StatusCallbackEvent", event),
            field("SequenceNumber", report.sequence),
            field("Timestamp", rfc2822(tandem_telemetry::now())),
        ];
        if let Some(Ok(call)) = report.call.map(CallId::try_new)
            && call.project() == application.call.project()
        {
            application.call = call;
        }
        self.queue.push(
            application.request(report.target, fields),
            &application.callbacks,
        );
    }
}
