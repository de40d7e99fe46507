//! Writes the course of a routing callback to the call's record, the metrics and the log.
//!
//! A *routing callback* is the HTTP server that a rule asks how to route a call.

use std::time::Duration;

use tandem_call_log::RouteRecord;
use tandem_model::CallId;
use tandem_telemetry::instruments;

use super::failure::Failure;
use crate::record;
use crate::routing::answer::Answer;
use crate::routing::summary;
use crate::services::Services;

/// Records that the request was sent. The record keeps this outcome if the call ends before the callback answers.
pub(super) fn asked(call: &CallId, services: &Services) {
    write_record(call, RouteRecord::new("unanswered"), services);
}

pub(super) fn answered(call: &CallId, answer: &Answer, duration: Duration, services: &Services) {
    let outcome = match answer.refuse {
        Some(_) => "refused",
        None => "answered",
    };
    tracing::debug!(%call, outcome, ?duration, "the routing callback has answered");
    instruments::route_callback(outcome, duration);
    let route = RouteRecord {
        answer: summary::of(answer),
        duration,
        ..RouteRecord::new(outcome)
    };
    write_record(call, route, services);
}

/// `restriction` is the part of the answer that holds nevertheless.
pub(super) fn failed(
    call: &CallId,
    failure: &Failure,
    restriction: &Answer,
    duration: Duration,
    services: &Services,
) {
    let (outcome, reason) = failure.kind();
    // The failure is not logged, because its text may have a name that the server has chosen.
    tracing::debug!(%call, outcome, ?duration, "the routing callback has failed, so the rule applies");
    instruments::route_callback(outcome, duration);
    services.notice(call, reason);
    let route = RouteRecord {
        answer: summary::of(restriction),
        fault: record::texts::cut(&failure.to_string()).into(),
        duration,
        ..RouteRecord::new(outcome)
    };
    write_record(call, route, services);
}

fn write_record(call: &CallId, route: RouteRecord, services: &Services) {
    services.plane.calls().update(call, |record| {
        record.details.route = Some(Box::new(route));
    });
}
