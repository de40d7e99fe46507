//! Input of strangers waits, unparsed, until the known peers have been served. See [`TransactionUser::knows`].
//!
//! There are three kinds of sources:
//!
//! - A *listed* source is one whose address the operator has named. It is always served at once.
//! - Any other *known* source is served at once too, unless it exceeds the rate for unknown sources. It is then *demoted* for
//!   a second, and waits in their queue.
//! - A *stranger* always waits in the queue, where the sources take turns. Beyond its rate, its datagrams are dropped
//!   and its connection is closed.
//!
//! `serve_strangers` works on the queue for a short *turn* between two reads of the sockets.

use std::io;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use ahash::HashSet;
use bytes::Bytes;
use nix::sys::epoll::{EpollEvent, EpollFlags};
use tandem_health::{Check, Incident};
use tandem_limits::{FairQueue, Rate, RecentMap, Source, TokenBucket};
use tandem_model::ProjectId;
use tandem_sip_proto::{Endpoint, Failure, Flow};

use super::{Shard, TransactionUser};
use crate::Config;
use crate::tcp::{Connection, ReadSize};

/// The memory of all waiting datagrams.
const MAX_OCTETS: usize = 16 << 20;
/// The memory of a waiting datagram beside its own octets.
const OVERHEAD_OCTETS: usize = 256;
/// The most sources whose rate is remembered.
const MAX_SOURCES: usize = 100_000;
/// While this many sources wait, the first datagram of a new source is dropped. A real peer retransmits it, and is then
/// queued. The bound keeps its wait below the delay at which an INVITE is refused as late.
const CROWD: usize = 1500;
/// A source may save up its requests of this many seconds.
const BURST_SECONDS: u32 = 10;
/// Large input counts as one more request for each of these.
const OCTETS_PER_REQUEST: usize = 2048;
/// A TLS handshake counts as this many requests.
const HANDSHAKE_REQUESTS: u32 = 10;
/// The time for strangers before the sockets are read again.
const TURN: Duration = Duration::from_micros(500);
/// The most inputs that are served between two looks at the clock.
const STEP: usize = 8;
/// While other input is waiting, strangers get one turn in this time, so that new peers can still become known.
const TURN_INTERVAL: Duration = Duration::from_millis(10);
/// A thread is behind if its waiting messages have more octets.
const BEHIND_OCTETS: usize = 32 << 10;
/// A known source takes turns with the strangers for this long after it has exceeded their rate.
const DEMOTION: Duration = Duration::from_secs(1);
/// The most known sources whose rate is remembered. A flooding one is always among the latest.
const MAX_KNOWN_SOURCES: usize = 4096;

const CONNECTION_LIMIT: &str = "SIP connections of carriers or phones were closed, because sip.limits.connections or \
    sip.limits.connections_per_source was reached";

/// The rates and the waiting input of strangers.
pub(super) struct Strangers {
    rate: Rate,
    rates: RecentMap<Sender, TokenBucket>,
    known_rate: Rate,
    /// The rate of each known source, and the end of its demotion if it was demoted.
    known_rates: RecentMap<Sender, (TokenBucket, Option<Instant>)>,
    queue: FairQueue<Sender, Waiting>,
    /// The connections in `queue`.
    paused: HashSet<u64>,
    served_at: Instant,
    pub(super) dropped_datagrams: u64,
    pub(super) closed_connections: u64,
}

/// Connections are counted apart, so that forged datagrams cannot use up their share.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Sender {
    Datagrams(Source),
    Connections(Source),
}

enum Waiting {
    Datagram(Bytes, Flow, Instant),
    Connection(u64, EpollFlags),
}

impl Strangers {
    pub(super) fn new(config: &Config) -> Self {
        let rate = config.requests_per_stranger;
        Self {
            rate: Rate::per_second(rate, rate.saturating_mul(BURST_SECONDS)),
            rates: RecentMap::new(MAX_SOURCES),
            known_rate: Rate::per_second(rate, rate),
            known_rates: RecentMap::new(MAX_KNOWN_SOURCES),
            queue: FairQueue::new(MAX_OCTETS),
            paused: HashSet::default(),
            served_at: Instant::now(),
            dropped_datagrams: 0,
            closed_connections: 0,
        }
    }

    pub(super) fn are_waiting(&self) -> bool {
        !self.queue.is_empty()
    }

    fn queue_datagram(&mut self, octets: Bytes, flow: Flow, arrived_at: Instant) {
        let sender = Sender::Datagrams(flow.peer.ip().into());
        let size = octets.len();
        // Checked before the charge, which makes the source a remembered one. So its retransmission finds room.
        let has_room = self.queue.waiting_keys() < CROWD || self.rates.get(&sender).is_some();
        let is_queued = self.charge(sender, as_requests(size), arrived_at)
            && has_room
            && self.queue.push(
                sender,
                Waiting::Datagram(octets, flow, arrived_at),
                size + OVERHEAD_OCTETS,
            );
        self.dropped_datagrams += u64::from(!is_queued);
    }

    /// Counts requests against a stranger's rate. Returns whether they are within it.
    fn charge(&mut self, sender: Sender, requests: u32, now: Instant) -> bool {
        self.rates.entry(sender).take_many(requests, self.rate, now)
    }

    /// Counts input of a known source that is not listed, and returns whether it must wait. No rate drops such input,
    /// because the source may be a busy proxy, or its address may be forged.
    fn demotes(&mut self, sender: Sender, requests: u32, now: Instant) -> bool {
        let (bucket, until) = self.known_rates.entry(sender);
        if !bucket.take_many(requests, self.known_rate, now) {
            *until = Some(now + DEMOTION);
        }
        until.is_some_and(|until| now < until)
    }
}

fn as_requests(octets: usize) -> u32 {
    u32::try_from(1 + octets / OCTETS_PER_REQUEST).unwrap_or(u32::MAX)
}

impl<T: TransactionUser> Shard<T> {
    /// Routes the datagram of a known peer, and queues or drops that of a stranger.
    pub(super) fn screen_datagram(&mut self, octets: Bytes, flow: Flow, arrived_at: Instant) {
        // A 503 for overload has no transaction, so its ACK is not worth parsing.
        if Endpoint::acknowledges_overload(&octets) {
            return;
        }
        let sender = Sender::Datagrams(flow.peer.ip().into());
        if self.user.knows(flow.peer.ip()) {
            let strangers = &mut self.strangers;
            let size = octets.len();
            if !self.user.lists(flow.peer.ip())
                && strangers.demotes(sender, as_requests(size), arrived_at)
            {
                let waiting = Waiting::Datagram(octets, flow, arrived_at);
                let is_queued = strangers
                    .queue
                    .push(sender, waiting, size + OVERHEAD_OCTETS);
                strangers.dropped_datagrams += u64::from(!is_queued);
                return self.note_queue(flow.peer.ip().into());
            }
            // The peer may just have become known, and its BYE must not overtake its ACK.
            while let Some(earlier) = self.strangers.queue.pop_of(sender) {
                self.serve(earlier);
            }
            return self.route_datagram(octets, flow, arrived_at);
        }
        self.strangers.queue_datagram(octets, flow, arrived_at);
    }

    /// Notes how long the datagrams of a known source have waited in the queue.
    fn note_queue(&mut self, source: Source) {
        let arrived_at = match self.strangers.queue.oldest_of(Sender::Datagrams(source)) {
            Some(Waiting::Datagram(_, _, arrived_at)) => Some(*arrived_at),
            Some(Waiting::Connection(..)) | None => None,
        };
        self.unread.set_queue(source, arrived_at);
    }

    /// Reads the connection of a known peer, and pauses that of a stranger until its turn.
    pub(super) fn screen_connection(&mut self, id: u64, flags: EpollFlags) {
        let Some(connection) = self.connections.get(id) else {
            return;
        };
        if connection.awaits_proxy_header() {
            return self.identify_client(id);
        }
        let peer = connection.peer.ip();
        let ReadSize { octets, messages } = connection.last_read;
        let sender = Sender::Connections(peer.into());
        let requests = as_requests(octets).max(messages);
        let is_known = self.user.knows(peer);
        if is_known
            && (self.user.lists(peer) || !self.strangers.demotes(sender, requests, Instant::now()))
        {
            return self.handle_connection(id, flags);
        }
        if is_known {
            self.unread.queue_connection(id);
        }
        if self.strangers.paused.insert(id) {
            // Errors cannot be masked, but are reported only once this way. After a failure, epoll just repeats its report.
            let _ = self.epoll.modify(
                &connection.stream,
                &mut EpollEvent::new(EpollFlags::EPOLLONESHOT, id),
            );
            // The kernel has the octets, so the entry has no size and always fits.
            self.strangers
                .queue
                .push(sender, Waiting::Connection(id, flags), 0);
        }
    }

    /// Reads the header of a proxy, and then counts its connection for the client.
    fn identify_client(&mut self, id: u64) {
        match self
            .connections
            .get_mut(id)
            .map(Connection::read_proxy_header)
        {
            None | Some(Ok(false)) => {}
            Some(Ok(true)) => {
                self.connection_shares.remove(id);
                self.admit_connection(id, false);
                self.drain_endpoint(Instant::now());
            }
            Some(Err(error)) => {
                if error.kind() == io::ErrorKind::InvalidData {
                    tracing::warn!(
                        connection = id,
                        "a host of sip.trusted_proxies has sent no PROXY header: turn the PROXY protocol on there"
                    );
                }
                self.close(id, Failure::Unreachable, Instant::now());
            }
        }
    }

    /// Counts a new connection, and closes it or another one if there are too many. `is_own` is set if this node has
    /// opened it for a request.
    pub(super) fn admit_connection(&mut self, id: u64, is_own: bool) {
        let Some(connection) = self.connections.get_mut(id) else {
            return;
        };
        let peer = connection.peer.ip();
        let now = Instant::now();
        // Until its header has arrived, the connection of a proxy counts for no client.
        let is_unidentified = connection.awaits_proxy_header();
        let is_exempt = is_own || is_unidentified;
        let project = is_own
            .then(|| self.shared.projects.get(connection.peer))
            .flatten();
        let carrier = if is_unidentified {
            Some(ProjectId::DEFAULT.pool_owner(&peer.to_string()))
        } else if is_own {
            project.map(|project| project.pool_owner(&peer.to_string()))
        } else {
            self.user.carrier_owner(peer)
        };
        let is_reserved = carrier.is_some_and(|owner| self.connection_shares.reserve(id, &owner));
        // The client may be a carrier, so a full table must not close it yet. It may also be a stranger, so no other
        // connection gives way to it.
        if is_unidentified && is_reserved {
            return;
        }
        let knows = |other: IpAddr| (is_exempt && other == peer) || self.user.knows(other);
        let requests = if connection.transport().is_secure() {
            HANDSHAKE_REQUESTS
        } else {
            1
        };
        let is_within_rate = knows(peer) || {
            connection.expect_input(now);
            self.strangers
                .charge(Sender::Connections(peer.into()), requests, now)
        };
        let is_within_share = is_reserved
            || project.is_none_or(|project| self.connection_shares.admit_own(id, project));
        let excess = if is_within_rate && is_within_share {
            self.connection_shares.insert(id, peer, knows)
        } else {
            Some(id)
        };
        if let Some(excess) = excess {
            tracing::debug!(
                connection = excess,
                is_within_rate,
                is_within_share,
                "a SIP connection exceeds the share of its source"
            );
            self.strangers.closed_connections += 1;
            if let Some(closed) = self.connections.get(excess) {
                self.report_limit(closed.peer.ip(), CONNECTION_LIMIT);
            }
            self.remove_connection(excess, Failure::Unreachable);
        }
    }

    /// Tells the operator that a limit has turned a peer away, unless that is a stranger. `problem` names the limit.
    pub(super) fn report_limit(&self, peer: IpAddr, problem: &str) {
        if self.user.lists(peer) {
            Incident::new(Check::CarrierTurnedAway, "").raise(problem);
        } else if self.user.knows(peer) {
            Incident::new(Check::LimitReached, "").raise(problem);
        }
    }

    /// Gives the strangers a turn, unless known peers may be waiting. Returns whether another turn can follow at once.
    pub(super) fn serve_strangers(&mut self, has_other_input: bool) -> bool {
        if !self.strangers.are_waiting() {
            return false;
        }
        let began = Instant::now();
        if (has_other_input || self.is_any_thread_behind())
            && began - self.strangers.served_at < TURN_INTERVAL
        {
            return false;
        }
        loop {
            for _ in 0..STEP {
                let Some(waiting) = self.strangers.queue.pop() else {
                    break;
                };
                // A connection may bring a handshake, or hundreds of messages.
                let is_dear = matches!(waiting, Waiting::Connection(..));
                self.serve(waiting);
                if is_dear {
                    break;
                }
            }
            self.deliver();
            self.strangers.served_at = Instant::now();
            let may_go_on = self.strangers.are_waiting() && !self.is_any_thread_behind();
            if !may_go_on || self.strangers.served_at - began >= TURN {
                return may_go_on;
            }
        }
    }

    fn is_any_thread_behind(&self) -> bool {
        self.sender
            .threads
            .inboxes
            .iter()
            .any(|inbox| inbox.octets() > BEHIND_OCTETS)
    }

    fn serve(&mut self, waiting: Waiting) {
        match waiting {
            Waiting::Datagram(octets, flow, arrived_at) => {
                let source = flow.peer.ip().into();
                if self.unread.has_queue(source) {
                    self.note_queue(source);
                }
                self.route_datagram(octets, flow, arrived_at)
            }
            Waiting::Connection(id, flags) => self.resume_connection(id, flags),
        }
    }

    /// Reads a connection, and closes it if a stranger exceeds its rate: a stream cannot skip messages unparsed.
    fn resume_connection(&mut self, id: u64, flags: EpollFlags) {
        self.strangers.paused.remove(&id);
        self.handle_connection(id, flags);
        let Some(connection) = self.connections.get(id) else {
            return;
        };
        self.set_write_interest(connection, id, connection.has_unsent());
        if self.user.knows(connection.peer.ip()) {
            // Its further octets wait for another turn, which must not delay all timers.
            if connection.last_read.has_used_budget() {
                self.unread.keep_connection(id, None);
            }
            return;
        }
        let sender = Sender::Connections(connection.peer.ip().into());
        let now = Instant::now();
        let ReadSize { octets, messages } = connection.last_read;
        if !self
            .strangers
            .charge(sender, as_requests(octets).max(messages), now)
        {
            tracing::debug!(
                connection = id,
                "a SIP connection exceeds the rate for unknown sources"
            );
            self.strangers.closed_connections += 1;
            self.close(id, Failure::Unreachable, now);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use tandem_sip_proto::Transport;

    use super::*;

    #[test]
    fn retransmission_passes_a_crowd_of_forged_sources() {
        let mut strangers = Strangers::new(&Config::new(Vec::new()));
        for host in (0..10_000).chain([5000]) {
            let peer = (Ipv4Addr::from_bits(host), 5060).into();
            strangers.queue_datagram(
                Bytes::new(),
                Flow::new(Transport::Udp, peer, peer),
                Instant::now(),
            );
        }
        assert_eq!(strangers.queue.waiting_keys(), CROWD + 1);
    }

    #[test]
    fn known_source_waits_only_while_it_floods() {
        let mut strangers = Strangers::new(&Config::new(Vec::new()));
        let [flooding, calm] =
            [1_u8, 2].map(|host| Sender::Datagrams(IpAddr::from([192, 0, 2, host]).into()));
        let now = Instant::now();
        assert!((0..100_000).any(|_| strangers.demotes(flooding, 1, now)));
        assert!(!strangers.demotes(calm, 1, now));
        assert!(strangers.demotes(flooding, 1, now + DEMOTION / 2));
        assert!(!strangers.demotes(flooding, 1, now + DEMOTION));
    }
}
