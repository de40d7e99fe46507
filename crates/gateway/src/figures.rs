//! Feeds the metrics by trunk.

use std::time::Duration;

use tandem_call_log::{CallRecord, Direction};
use tandem_telemetry::instruments::TrunkSeries;

/// Counts an ended call for its trunk, if it has one. The figures come from the complete record, so that metrics and
/// records agree.
pub(crate) fn count_attempt(record: &CallRecord) {
    let Some(series) = series_of(record) else {
        return;
    };
    match record.times.answered.zip(record.times.ended) {
        Some((answered, ended)) => {
            let nanos = ended.unix_nanos.saturating_sub(answered.unix_nanos);
            series.ended_answered(Duration::from_nanos(nanos));
        }
        None => series.ended_unanswered(record.final_status),
    }
    // Without received audio, the score is 0.
    if let Some(media) = record.media.filter(|media| media.mos > 0.0) {
        series.record_mos(media.mos);
    }
}

fn series_of(record: &CallRecord) -> Option<&'static TrunkSeries> {
    let trunk = record.verdict.as_ref()?.trunk.as_ref()?;
    Some(match record.direction {
        Direction::Inbound => TrunkSeries::inbound(trunk),
        Direction::Outbound => TrunkSeries::outbound(trunk),
    })
}
