//! Converts heartbeat requests and their answers to protobuf.

use std::time::Duration;

use tandem_telemetry::host_time;
use tandem_wire::internal as wire;

use super::report::{Answer, Cursor, Report, Request};
use super::{CertificateReport, SipAddress};

pub(super) fn request(request: Request) -> wire::HeartbeatRequest {
    wire::HeartbeatRequest {
        hold_ms: u32::try_from(request.hold.as_millis()).unwrap_or(u32::MAX),
        incarnation: request.incarnation.0,
        gossip_after: request.gossip_after.map(cursor),
    }
}

/// `held` is the time for which the request has waited at this node.
pub(super) fn answer(answer: &Answer, held: Duration) -> wire::HeartbeatReply {
    let gossip = answer
        .gossip
        .iter()
        .map(|(node, gossip)| wire::MemberReport {
            node: *node,
            report: Some(report(gossip)),
        });
    wire::HeartbeatReply {
        gossip: gossip.collect(),
        gossip_until: answer.gossip_until.map(cursor),
        time_us: (host_time().unix_nanos / 1_000).cast_signed(),
        held_us: u32::try_from(held.as_micros()).unwrap_or(u32::MAX),
        ..report(&answer.own)
    }
}

fn cursor(cursor: Cursor) -> wire::GossipCursor {
    wire::GossipCursor {
        incarnation: cursor.incarnation.0,
        position: cursor.position,
    }
}

fn report(report: &Report) -> wire::HeartbeatReply {
    let heartbeat = &report.heartbeat;
    let facts = &heartbeat.facts;
    let millis = |since: Duration| u64::try_from(since.as_millis()).unwrap_or(u64::MAX);
    wire::HeartbeatReply {
        region: facts
            .region
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        countries: facts.countries.iter().map(ToString::to_string).collect(),
        is_gateway: facts.is_gateway,
        sip_addresses: facts.sip_addresses.iter().map(sip_address).collect(),
        floating_ips: facts.floating_ips.iter().map(ToString::to_string).collect(),
        sip_host: facts.sip_host.clone(),
        rtp_ip: facts.rtp_ip.map(|ip| ip.to_string()).unwrap_or_default(),
        rtp_ports: facts.rtp_ports.clone(),
        held_ips: heartbeat.held_ips.iter().map(ToString::to_string).collect(),
        calls: heartbeat.load.calls,
        most_calls: facts.most_calls,
        cpu_permille: heartbeat.load.cpu_permille,
        is_overloaded: heartbeat.load.is_overloaded,
        is_ready: heartbeat.is_ready,
        certificate: heartbeat.certificate.map(CertificateReport::to_wire),
        is_draining: heartbeat.is_draining,
        is_healthy: heartbeat.is_healthy,
        lost_trunk_ids: heartbeat
            .lost_paths
            .trunks
            .iter()
            .map(ToString::to_string)
            .collect(),
        has_lost_floating_path: heartbeat.lost_paths.affects_floating_ips,
        // Without it, release 0.4.0 sends this node every change of usage.
        collects_usage: true,
        unreachable_leader: heartbeat.unreachable_leader,
        revision: heartbeat.revision.0,
        staleness_ms: heartbeat.staleness.map(millis),
        version: heartbeat.version.clone(),
        incarnation: heartbeat.incarnation.0,
        schema_level: heartbeat.schema_level.number(),
        uptime_s: heartbeat.uptime.as_secs(),
        cut_revision: heartbeat.journal_cut.revision.0,
        cut_keeps_envelope: heartbeat.journal_cut.keeps_envelope,
        disk_free_bytes: heartbeat.disk.map_or(0, |disk| disk.free_bytes),
        disk_total_bytes: heartbeat.disk.map_or(0, |disk| disk.total_bytes),
        report_version: report.version,
        missed: report.missed.iter().copied().collect(),
        ..wire::HeartbeatReply::default()
    }
}

fn sip_address(sip: &SipAddress) -> wire::AdvertisedSipAddress {
    wire::AdvertisedSipAddress {
        transport: sip.transport.as_str().to_owned(),
        address: sip.address.to_string(),
        floating_ip: sip.floating_ip.map(|ip| ip.to_string()).unwrap_or_default(),
    }
}
