//! Feeds the metrics by trunk.

use tandem_call_log::{CallRecord, Direction};
use tandem_telemetry::instruments::TrunkSeries;

/// Counts an ended call for its trunk, if it has one. The statistics come from the complete record, so that metrics and
/// records agree.
pub(crate) fn count_attempt(record: &CallRecord) {
    let Some(series) = series_of(record) else {
        return;
    };
    match record.times.duration() {
        Some(duration) => series.ended_answered(duration),
        None => series.ended_unanswered(record.final_status),
    }
    if let Some(delay) = record.times.post_dial_delay() {
        series.record_pdd(delay);
    }
    if let Some(mos) = record.mos() {
        series.record_mos(mos);
    }
}

fn series_of(record: &CallRecord) -> Option<&'static TrunkSeries> {
    let trunk = record.trunk()?;
    Some(match record.direction {
        Direction::Inbound => TrunkSeries::inbound(trunk),
        Direction::Outbound => TrunkSeries::outbound(trunk),
    })
}
