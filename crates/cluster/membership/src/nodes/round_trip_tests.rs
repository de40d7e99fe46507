//! Round trips of heartbeats.

use std::time::{Duration, UNIX_EPOCH};

use tandem_consensus::SchemaLevel;
use tandem_dispatch::placement::Load;
use tandem_round_trip::{RoundTrips, assert_same_fields, fill, samples};

use super::report::{Answer, Cursor, Report, Request};
use super::{
    CertificateReport, DiskUsage, HEARTBEAT_EXPIRY, Heartbeat, Incarnation, LostPaths, NodeInfo,
    SipAddress, from_wire, to_wire,
};

samples! { s,
    struct Request { from, incarnation, hold: s.any::<Duration>().min(HEARTBEAT_EXPIRY), gossip_after }
    struct Answer { own, gossip, gossip_until }
    struct Cursor { incarnation, position }
    struct Report { heartbeat, version, missed }
    type Incarnation = Self(s.any());
    type Heartbeat = {
        let facts: NodeInfo = s.any();
        fill!(s, Heartbeat {
            load: fill!(s, Load { calls, most_calls: facts.most_calls, cpu_permille, is_overloaded }),
            facts: facts,
            schema_level: SchemaLevel::new(s.any()).max(SchemaLevel::OLDEST_PEER),
            uptime: Duration::from_secs(s.any()),
            held_ips, is_ready, is_draining, is_healthy, unreachable_leader, revision, staleness, version,
            incarnation, journal_cut, disk, certificate, lost_paths,
        })
    };
    struct NodeInfo { region, countries, is_gateway, most_calls, floating_ips, sip_addresses, sip_host, rtp_ip, rtp_ports }
    struct LostPaths { trunks, affects_floating_ips }
    struct SipAddress { transport, address, floating_ip }
    struct DiskUsage { free_bytes, total_bytes: s.within(1..u64::MAX) }
    struct CertificateReport {
        authority, expires_at: UNIX_EPOCH + Duration::from_secs(s.any::<u32>().into()), epoch, has_newest_key,
    }
}

#[test]
fn heartbeats() {
    RoundTrips::new(
        "internal",
        "HeartbeatRequest HeartbeatReply GossipCursor MemberReport AdvertisedSipAddress CertificateReport",
    )
    .run(|s| {
        let request: Request = s.any();
        let message = s.send(&to_wire::request(request));
        assert_eq!(from_wire::request(request.from, &message), request);

        let answer: Answer = s.any();
        let held = Duration::from_micros(s.any::<u32>().into());
        let message = s.send(&to_wire::answer(&answer, held));
        assert_eq!(u128::from(message.held_us), held.as_micros());
        let read = from_wire::answer(&message).expect("valid");
        assert_same_fields!(read, answer, Answer { own, gossip, gossip_until });
    });
}
