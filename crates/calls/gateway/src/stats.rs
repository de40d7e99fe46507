//! Feeds the metrics by trunk, by agent and by application.

use tandem_call_log::{CallLog, CallRecord, CarrierCheck, Direction};
use tandem_model::{Blame, DispatchRuleId, ReasonCode};
use tandem_outbound::OutboundRequest;
use tandem_telemetry::instruments::{self, AgentSeries, TrunkSeries};

/// Counts an ended call for its agent and its trunk, if it has them. The statistics come from the complete record, so that metrics and
/// records agree.
pub(crate) fn count_attempt(record: &CallRecord) {
    let details = &record.details;
    if details.agent.is_some() || details.conversation.is_some() {
        AgentSeries::of(details.agent.as_deref())
            .record_call(record.has_agent_failed(), details.conversation.as_deref());
    }
    let Some(series) = series_of(record) else {
        return;
    };
    match record.times.duration() {
        Some(duration) => series.ended_answered(duration),
        None => series.ended_unanswered(record.blame()),
    }
    if let Some(delay) = record.post_dial_delay_at_trunk() {
        series.record_pdd(delay);
    }
    if let Some(mos) = record.mos() {
        series.record_mos(mos);
    }
}

/// Counts the attempt at a trunk that a call leaves for the next one of its route set. The call may go on for an hour, so
/// this does not wait for its record.
pub(crate) fn count_failed_attempt(request: &OutboundRequest, reason: ReasonCode, calls: &CallLog) {
    if let Some(trunk) = &request.dial.trunk_id {
        let now = tandem_telemetry::now();
        calls.count_failed_attempt(&request.call, Some(trunk), request.revision, reason, now);
        TrunkSeries::outbound(trunk).ended_unanswered(Blame::Carrier);
        CarrierCheck::new(request.call.project(), trunk.as_str()).count_attempt(reason);
    }
}

/// Counts an ended call for the application of its rule or request, or else for the agent that has joined it.
pub(crate) fn count_application(record: &CallRecord, application: Option<&str>) {
    let Some(application) = application.or(record.details.agent.as_deref()) else {
        return;
    };
    let rule = record
        .verdict
        .as_ref()
        .and_then(|verdict| verdict.rule.as_ref())
        .map_or("", DispatchRuleId::as_str);
    instruments::application_call(rule, crate::record::texts::cut(application), record.blame());
}

fn series_of(record: &CallRecord) -> Option<&'static TrunkSeries> {
    let trunk = record.trunk()?;
    Some(match record.direction {
        Direction::Inbound => TrunkSeries::inbound(trunk),
        Direction::Outbound => TrunkSeries::outbound(trunk),
    })
}
