//! Converts a report of usage counts to protobuf.

use tandem_wire::internal::{self as wire, usage_count};

use crate::QuotaOwner;
use crate::ledger::{Report, ReportKind};

pub(crate) fn report(report: Report, now: u64) -> wire::UsageReport {
    let counts = report
        .counts
        .into_iter()
        .map(|(owner, node, count)| wire::UsageCount {
            owner: Some(match owner {
                QuotaOwner::Trunk(id) => usage_count::Owner::TrunkId(id.to_string()),
                QuotaOwner::Project(id) => usage_count::Owner::ProjectId(id.to_string()),
                QuotaOwner::Key(key) => usage_count::Owner::Key(key.into()),
                QuotaOwner::Account(id) => usage_count::Owner::AccountId(id.to_string()),
            }),
            node,
            version: count.version,
            day: count.day,
            calls: count.calls,
            talk_ms: count.talk_ms,
            transcription_ms: count.speech.transcription_ms,
            speech_characters: count.speech.speech_characters,
            live: count.live,
            recent: count.recent.into(),
            age_ms: now.saturating_sub(count.updated_at),
        });
    let known = |(key, destination)| wire::KnownDestination { key, destination };
    let kind = match report.kind {
        ReportKind::Urgent => wire::UsageReportKind::Unspecified,
        ReportKind::Broadcast => wire::UsageReportKind::Broadcast,
        ReportKind::Collect => wire::UsageReportKind::Collect,
        ReportKind::Direct => wire::UsageReportKind::Direct,
    };
    wire::UsageReport {
        kind: kind.into(),
        counts: counts.collect(),
        destinations: report.destinations.into_iter().map(known).collect(),
    }
}
