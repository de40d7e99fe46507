//! The exported spans of a call.

use tandem_call_log::{CallLog, CallRecord};
use tandem_dispatch::Decision;
use tandem_model::{CallId, ReasonCode};
use tandem_rtp_io::LegReport;
use tandem_telemetry::spans;
use tracing::Span;

use crate::record;

/// The tracing spans of a call: one for the whole call, one until its answer, and one from then on. All are disabled
/// without an exporter.
pub(crate) struct CallSpans {
    call: Span,
    /// Disabled after the answer.
    invite: Span,
    /// Disabled before the answer.
    media: Span,
}

impl CallSpans {
    /// The spans of a new call. `requester` is the span of the request that caused it, if any.
    pub(super) fn new(id: &CallId, direction: &'static str, requester: &Span) -> Self {
        Self::from_call(spans::call(requester, id, direction))
    }

    /// The spans of a call that comes from another process, in the trace that it had there.
    pub(super) fn restore(record: &CallRecord) -> Self {
        let direction = record.direction.name();
        let former = record.details.traceparent.as_deref();
        Self::from_call(spans::resumed_call(former, &record.id, direction))
    }

    fn from_call(call: Span) -> Self {
        Self {
            invite: spans::invite(&call),
            media: Span::none(),
            call,
        }
    }

    /// For an INVITE that makes no call.
    pub(super) fn none() -> Self {
        Self {
            call: Span::none(),
            invite: Span::none(),
            media: Span::none(),
        }
    }

    /// The parent of further spans.
    pub(super) fn call(&self) -> &Span {
        &self.call
    }

    /// Writes the trace context into the call's record, where status callbacks and the call's next gateway find it.
    pub(super) fn record_context(&self, id: &CallId, calls: &CallLog) {
        if let Some(parent) = spans::traceparent_of(&self.call) {
            calls.update(id, |record| {
                record.details.traceparent = Some(parent.into())
            });
        }
    }

    pub(super) fn answered(&mut self) {
        self.invite = Span::none();
        self.media = spans::media(&self.call);
    }

    /// Records how the call has ended. The spans end when they are dropped.
    pub(super) fn ended(&self, status: u16, reason: ReasonCode, report: Option<&LegReport>) {
        spans::call_ended(&self.call, reason, status);
        if let Some(report) = report {
            let packets = [report.packets_in, report.packets_out, report.lost];
            spans::media_ended(&self.media, packets, report.jitter_us);
        }
    }
}

/// Records a decision of the matcher.
pub(crate) fn note_decision(call: &CallId, matching: &Span, decision: &Decision) {
    let trunk = decision.trunk.as_ref().map(|trunk| trunk.id.as_str());
    let rule = record::rule_of(decision).map(|rule| rule.id.as_str());
    let verdict = decision.verdict.code();
    tracing::debug!(%call, verdict, trunk, rule, "the matcher has decided on a call");
    if !matching.is_disabled() {
        spans::matched(matching, verdict, [trunk, rule], decision.revision.0);
    }
}
