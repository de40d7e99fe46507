//! The ICE candidates of a peer (RFC 8839 §5.1).

use std::cmp::Reverse;
use std::net::{IpAddr, SocketAddr};

use super::choose::is_one_host;

/// The most candidates of a peer that are checked. It bounds the packets that one description can aim at others.
const MAX_CANDIDATES: usize = 8;

struct Candidate {
    priority: u32,
    address: SocketAddr,
}

/// The addresses in these values of `a=candidate` that we can check, by falling priority.
pub(super) fn addresses<'a>(values: impl Iterator<Item = &'a str>) -> Vec<SocketAddr> {
    let mut candidates: Vec<_> = values.filter_map(parse).collect();
    candidates.sort_by_key(|candidate| Reverse(candidate.priority));
    let best = candidates.into_iter().take(MAX_CANDIDATES);
    best.map(|candidate| candidate.address).collect()
}

/// `None` unless the candidate is for RTP over UDP at one IP address. Host names are ignored, as RFC 8839 §5.1 asks.
fn parse(value: &str) -> Option<Candidate> {
    let mut words = value.split_ascii_whitespace().skip(1);
    let is_rtp = words.next()? == "1";
    let is_udp = words.next()?.eq_ignore_ascii_case("udp");
    let priority = words.next()?.parse().ok()?;
    let ip = words.next()?.parse::<IpAddr>().ok()?.to_canonical();
    let port = words.next()?.parse().ok()?;
    let is_reachable = is_one_host(ip) && !ip.is_unspecified() && port != 0;
    (is_rtp && is_udp && is_reachable).then_some(Candidate {
        priority,
        address: SocketAddr::new(ip, port),
    })
}
