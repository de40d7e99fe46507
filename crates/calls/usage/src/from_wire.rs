//! Reads a report of usage counts from protobuf.

use tandem_model::{AccountId, ProjectId, SpeechUsage, TrunkId};
use tandem_wire::internal::{self as wire, usage_count};

use crate::QuotaOwner;
use crate::count::Count;
use crate::ledger::{Report, ReportKind};

/// Skips kinds of owners that only a later release knows.
pub(crate) fn report(report: wire::UsageReport, now: u64) -> Report {
    let kind = match report.kind() {
        wire::UsageReportKind::Unspecified => ReportKind::Urgent,
        wire::UsageReportKind::Broadcast => ReportKind::Broadcast,
        wire::UsageReportKind::Collect => ReportKind::Collect,
        wire::UsageReportKind::Direct => ReportKind::Direct,
    };
    let counts = report.counts.into_iter().filter_map(|sent| {
        let owner = match sent.owner? {
            usage_count::Owner::TrunkId(id) => QuotaOwner::Trunk(TrunkId::try_new(id).ok()?),
            usage_count::Owner::ProjectId(id) => QuotaOwner::Project(ProjectId::parse(&id)?),
            usage_count::Owner::Key(key) => QuotaOwner::Key(key.into()),
            usage_count::Owner::AccountId(id) => QuotaOwner::Account(AccountId::try_new(id).ok()?),
        };
        let count = Count {
            version: sent.version,
            // Counted from the arrival, so that expiry does not depend on the sender's clock.
            updated_at: now.saturating_sub(sent.age_ms),
            day: sent.day,
            calls: sent.calls,
            talk_ms: sent.talk_ms,
            speech: SpeechUsage {
                transcription_ms: sent.transcription_ms,
                speech_characters: sent.speech_characters,
            },
            live: sent.live,
            recent: sent.recent.try_into().unwrap_or_default(),
            ..Count::default()
        };
        Some((owner, sent.node, count))
    });
    let destinations = report.destinations.into_iter();
    Report {
        kind,
        counts: counts.collect(),
        destinations: destinations
            .map(|known| (known.key, known.destination))
            .collect(),
    }
}
