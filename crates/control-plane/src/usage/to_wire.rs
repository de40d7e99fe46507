use tandem_wire::internal::{self as wire, usage_count};

use super::Payer;
use super::ledger::Report;

pub(super) fn report(report: Report) -> wire::UsageReport {
    let counts = report
        .counts
        .into_iter()
        .map(|(payer, node, count)| wire::UsageCount {
            payer: Some(match payer {
                Payer::Trunk(id) => usage_count::Payer::TrunkId(id.to_string()),
                Payer::Key(key) => usage_count::Payer::Key(key.into()),
                Payer::Account(id) => usage_count::Payer::AccountId(id.to_string()),
            }),
            node,
            version: count.version,
            day: count.day,
            calls: count.calls,
            talk_ms: count.talk_ms,
            live: count.live,
            recent: count.recent.into(),
        });
    let known = |(key, destination)| wire::KnownDestination { key, destination };
    wire::UsageReport {
        counts: counts.collect(),
        destinations: report.destinations.into_iter().map(known).collect(),
    }
}
