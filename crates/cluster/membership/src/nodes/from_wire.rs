use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_consensus::SchemaLevel;
use tandem_dispatch::placement::Load;
use tandem_model::{CountryCode, Region, Revision};
use tandem_wire::internal as wire;

use super::report::{Answer, Cursor, Report, Request};
use super::{CertificateReport, DiskUsage, HEARTBEAT_EXPIRY, Incarnation, NodeFacts, Pulse};

/// The hold is limited to [`HEARTBEAT_EXPIRY`].
pub(super) fn request(from: NodeId, request: &wire::PulseRequest) -> Request {
    Request {
        from,
        incarnation: Incarnation(request.incarnation),
        hold: Duration::from_millis(request.hold_ms.into()).min(HEARTBEAT_EXPIRY),
        news_after: request.news_after.map(cursor),
    }
}

/// `None` if the member's own heartbeat is invalid. Invalid reports about others are left out.
pub(super) fn answer(reply: &wire::PulseReply) -> Option<Answer> {
    let news = reply.news.iter().filter_map(|news| {
        let report = report(news.report.as_ref()?)?;
        Some((news.node, Arc::new(report)))
    });
    Some(Answer {
        own: report(reply)?,
        news: news.collect(),
        news_until: reply.news_until.map(cursor),
    })
}

fn cursor(cursor: wire::NewsCursor) -> Cursor {
    Cursor {
        incarnation: Incarnation(cursor.incarnation),
        position: cursor.position,
    }
}

fn report(report: &wire::PulseReply) -> Option<Report> {
    Some(Report {
        pulse: pulse(report)?,
        version: report.report_version,
        missed: report.missed.iter().copied().collect(),
    })
}

/// Reads a heartbeat; `None` if a country is invalid, because ignoring it could lift a restriction.
fn pulse(pulse: &wire::PulseReply) -> Option<Pulse> {
    let countries = pulse
        .countries
        .iter()
        .map(|text| CountryCode::try_new(text).ok());
    let facts = NodeFacts {
        region: Region::try_new(&pulse.region).ok(),
        countries: countries.collect::<Option<_>>()?,
        is_gateway: pulse.is_gateway,
        most_calls: pulse.most_calls,
    };
    Some(Pulse {
        load: Load {
            calls: pulse.calls,
            most_calls: facts.most_calls,
            cpu_permille: pulse.cpu_permille,
            is_overloaded: pulse.is_overloaded,
        },
        facts,
        is_ready: pulse.is_ready,
        certificate: pulse
            .certificate
            .as_ref()
            .and_then(CertificateReport::from_wire),
        is_draining: pulse.is_draining,
        revision: Revision(pulse.revision),
        staleness: pulse.staleness_ms.map(Duration::from_millis),
        version: pulse.version.clone(),
        incarnation: Incarnation(pulse.incarnation),
        schema_level: SchemaLevel::new(pulse.schema_level),
        uptime: Duration::from_secs(pulse.uptime_s),
        disk: (pulse.disk_total_bytes > 0).then_some(DiskUsage {
            free_bytes: pulse.disk_free_bytes,
            total_bytes: pulse.disk_total_bytes,
        }),
    })
}
