//! Reads heartbeat requests and their answers from protobuf.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::Cut;
use tandem_consensus::NodeId;
use tandem_consensus::SchemaLevel;
use tandem_dispatch::placement::Load;
use tandem_model::{CountryCode, Region, Revision, TrunkId};
use tandem_sip_proto::Transport;
use tandem_wire::internal as wire;

use super::report::{Answer, Cursor, Report, Request};
use super::{
    CertificateReport, DiskUsage, HEARTBEAT_EXPIRY, Heartbeat, Incarnation, LostPaths, NodeInfo,
    SipAddress,
};

/// The time for which the sender may ask this node to delay its answer is limited to [`HEARTBEAT_EXPIRY`].
pub(super) fn request(from: NodeId, request: &wire::HeartbeatRequest) -> Request {
    Request {
        from,
        incarnation: Incarnation(request.incarnation),
        hold: Duration::from_millis(request.hold_ms.into()).min(HEARTBEAT_EXPIRY),
        gossip_after: request.gossip_after.map(cursor),
    }
}

/// `None` if the member's own heartbeat is invalid. Invalid reports about others are left out.
pub(super) fn answer(reply: &wire::HeartbeatReply) -> Option<Answer> {
    let gossip = reply.gossip.iter().filter_map(|gossip| {
        let report = report(gossip.report.as_ref()?)?;
        Some((gossip.node, Arc::new(report)))
    });
    Some(Answer {
        own: report(reply)?,
        gossip: gossip.collect(),
        gossip_until: reply.gossip_until.map(cursor),
    })
}

fn cursor(cursor: wire::GossipCursor) -> Cursor {
    Cursor {
        incarnation: Incarnation(cursor.incarnation),
        position: cursor.position,
    }
}

fn report(report: &wire::HeartbeatReply) -> Option<Report> {
    Some(Report {
        heartbeat: heartbeat(report)?,
        version: report.report_version,
        missed: report.missed.iter().copied().collect(),
    })
}

/// Reads a heartbeat; `None` if a country is invalid, because ignoring it could lift a restriction.
fn heartbeat(heartbeat: &wire::HeartbeatReply) -> Option<Heartbeat> {
    let countries = heartbeat
        .countries
        .iter()
        .map(|text| CountryCode::try_new(text).ok());
    let facts = NodeInfo {
        region: Region::try_new(&heartbeat.region).ok(),
        countries: countries.collect::<Option<_>>()?,
        is_gateway: heartbeat.is_gateway,
        most_calls: heartbeat.most_calls,
        floating_ips: ips(&heartbeat.floating_ips),
        sip_host: heartbeat.sip_host.clone(),
        rtp_ip: heartbeat.rtp_ip.parse().ok(),
        rtp_ports: heartbeat.rtp_ports.clone(),
        sip_addresses: heartbeat
            .sip_addresses
            .iter()
            .filter_map(sip_address)
            .collect(),
    };
    let schema_level = SchemaLevel::new(heartbeat.schema_level);
    Some(Heartbeat {
        load: Load {
            calls: heartbeat.calls,
            most_calls: facts.most_calls,
            cpu_permille: heartbeat.cpu_permille,
            is_overloaded: heartbeat.is_overloaded,
        },
        facts,
        held_ips: ips(&heartbeat.held_ips),
        is_ready: heartbeat.is_ready && !schema_level.is_too_old(),
        certificate: heartbeat
            .certificate
            .as_ref()
            .and_then(CertificateReport::from_wire),
        is_draining: heartbeat.is_draining,
        is_healthy: heartbeat.is_healthy,
        lost_paths: LostPaths {
            trunks: heartbeat
                .lost_trunk_ids
                .iter()
                .filter_map(|id| TrunkId::try_new(id).ok())
                .collect(),
            affects_floating_ips: heartbeat.has_lost_floating_path,
        },
        unreachable_leader: heartbeat.unreachable_leader,
        revision: Revision(heartbeat.revision),
        staleness: heartbeat.staleness_ms.map(Duration::from_millis),
        version: heartbeat.version.clone(),
        incarnation: Incarnation(heartbeat.incarnation),
        schema_level,
        uptime: Duration::from_secs(heartbeat.uptime_s),
        journal_cut: Cut {
            revision: Revision(heartbeat.cut_revision),
            keeps_envelope: heartbeat.cut_keeps_envelope,
        },
        disk: (heartbeat.disk_total_bytes > 0).then_some(DiskUsage {
            free_bytes: heartbeat.disk_free_bytes,
            total_bytes: heartbeat.disk_total_bytes,
        }),
    })
}

fn ips(texts: &[String]) -> Vec<IpAddr> {
    texts.iter().filter_map(|text| text.parse().ok()).collect()
}

/// `None` also for a transport that only a later release knows.
fn sip_address(sip: &wire::AdvertisedSipAddress) -> Option<SipAddress> {
    Some(SipAddress {
        transport: Transport::of(sip.transport.as_bytes())?,
        address: sip.address.parse().ok()?,
        floating_ip: sip.floating_ip.parse().ok(),
    })
}
