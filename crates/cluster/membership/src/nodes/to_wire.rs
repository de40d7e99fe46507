use std::time::Duration;

use tandem_telemetry::now;
use tandem_wire::internal as wire;

use super::CertificateReport;
use super::report::{Answer, Cursor, Report, Request};

pub(super) fn request(request: Request) -> wire::PulseRequest {
    wire::PulseRequest {
        hold_ms: u32::try_from(request.hold.as_millis()).unwrap_or(u32::MAX),
        incarnation: request.incarnation.0,
        news_after: request.news_after.map(cursor),
    }
}

/// `held` is the time for which the request has waited at this node.
pub(super) fn answer(answer: &Answer, held: Duration) -> wire::PulseReply {
    let news = answer.news.iter().map(|(node, news)| wire::MemberReport {
        node: *node,
        report: Some(report(news)),
    });
    wire::PulseReply {
        news: news.collect(),
        news_until: answer.news_until.map(cursor),
        time_us: (now().unix_nanos / 1_000).cast_signed(),
        held_us: u32::try_from(held.as_micros()).unwrap_or(u32::MAX),
        ..report(&answer.own)
    }
}

fn cursor(cursor: Cursor) -> wire::NewsCursor {
    wire::NewsCursor {
        incarnation: cursor.incarnation.0,
        position: cursor.position,
    }
}

fn report(report: &Report) -> wire::PulseReply {
    let pulse = &report.pulse;
    let facts = &pulse.facts;
    let millis = |since: Duration| u64::try_from(since.as_millis()).unwrap_or(u64::MAX);
    wire::PulseReply {
        region: facts
            .region
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        countries: facts.countries.iter().map(ToString::to_string).collect(),
        is_gateway: facts.is_gateway,
        calls: pulse.load.calls,
        most_calls: facts.most_calls,
        cpu_permille: pulse.load.cpu_permille,
        is_overloaded: pulse.load.is_overloaded,
        is_ready: pulse.is_ready,
        certificate: pulse.certificate.map(CertificateReport::to_wire),
        is_draining: pulse.is_draining,
        revision: pulse.revision.0,
        staleness_ms: pulse.staleness.map(millis),
        version: pulse.version.clone(),
        incarnation: pulse.incarnation.0,
        schema_level: pulse.schema_level.number(),
        uptime_s: pulse.uptime.as_secs(),
        disk_free_bytes: pulse.disk.map_or(0, |disk| disk.free_bytes),
        disk_total_bytes: pulse.disk.map_or(0, |disk| disk.total_bytes),
        report_version: report.version,
        missed: report.missed.iter().copied().collect(),
        ..wire::PulseReply::default()
    }
}
