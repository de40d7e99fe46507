//! A call in Twilio's JSON.

use serde::Serialize;
use tandem_api_calls::CallView;
use tandem_call_log::{CallState, Direction};
use tandem_model::CallId;
use tandem_twiml::rfc2822;

use crate::path::PATH_PREFIX;

/// Twilio's call resource, without the fields that would always be `null`.
#[derive(Serialize)]
pub(crate) struct CallResource {
    sid: String,
    account_sid: String,
    from: String,
    to: String,
    status: &'static str,
    direction: &'static str,
    date_created: String,
    start_time: Option<String>,
    end_time: Option<String>,
    /// Whole seconds as a text; `None` while the call is live.
    duration: Option<String>,
    answered_by: Option<String>,
    caller_name: Option<String>,
    forwarded_from: Option<String>,
    api_version: &'static str,
    uri: String,
}

impl CallResource {
    /// A call whose INVITE has just been sent. `account` is the requester's API key.
    pub(crate) fn queued(id: &str, account: &str, from: &str, to: &str) -> Self {
        let sid = call_sid(id);
        Self {
            sid: sid.clone(),
            account_sid: account.to_owned(),
            from: from.to_owned(),
            to: to.to_owned(),
            status: "queued",
            direction: "outbound-api",
            date_created: rfc2822(tandem_telemetry::now()),
            start_time: None,
            end_time: None,
            duration: None,
            answered_by: None,
            caller_name: None,
            forwarded_from: None,
            api_version: PATH_PREFIX.trim_matches('/'),
            uri: format!("{PATH_PREFIX}Accounts/{account}/Calls/{sid}.json"),
        }
    }

    pub(crate) fn new(call: &CallView, account: &str) -> Self {
        let times = call.times();

        let seconds = times.duration().unwrap_or_default().as_secs_f64().ceil();
        Self {
            status: status(call),
            direction: match call.direction() {
                Direction::Inbound => "inbound",
                Direction::Outbound => "outbound-api",
            },
            date_created: rfc2822(times.started),
            start_time: times.answered.map(rfc2822),
            end_time: times.ended.map(rfc2822),
            duration: times.ended.map(|_| seconds.to_string()),
            answered_by: Some(call.answered_by.clone()).filter(|name| !name.is_empty()),
            caller_name: call.caller_name.clone(),
            forwarded_from: call.forwarded_from.clone(),
            ..Self::queued(&call.call_id, account, &call.from, &call.to)
        }
    }
}

/// Twilio's form of a call's id.
pub(crate) fn call_sid(id: &str) -> String {
    CallId::try_new(id)
        .map(|id| id.to_sid())
        .unwrap_or_default()
}

pub(crate) fn status(call: &CallView) -> &'static str {
    let was_answered = call.times().answered.is_some();
    let is_dialling = call.direction() == Direction::Outbound && call.times().ringing.is_none();
    match call.state() {
        CallState::Ringing if is_dialling => "queued",
        CallState::Ringing => "ringing",
        CallState::Active => "in-progress",
        CallState::Ended => {
            tandem_model::end_status(was_answered, call.final_status(), call.reason())
        }
    }
}
