//! Tells the calls (*legs*) on a shared RTP port apart. A leg has a *signalled* address, from the peer's SDP, and later
//! a *verified source*, from which its packets really come. Until then it is *waiting*.
//!
//! `find_rtp` tries in this order: an address that only one leg has; the choice among several legs that have the
//! address; an address that a leg had earlier; a known SSRC; and the only waiting leg of the packet's host, as behind a
//! NAT that changes ports. An address that a leg has given up is in *quarantine*: no new leg can claim it until it has
//! been silent for that long.

use std::collections::{BTreeSet, HashMap};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_limits::RecentMap;

use crate::{DropReason, LegId};

/// How long after signalling a leg without media may get a stream from another port than the signalled one.
pub(super) const LATCH_TIME: Duration = Duration::from_secs(10);
/// Legs that are examined for one packet. If more could be meant, the packet is dropped.
const MAX_CANDIDATES: usize = 64;
/// The most remembered sources of ended calls, and the most unknown ones.
const MAX_UNCLAIMED: usize = 32_768;
/// The shortest time for which a silent source is remembered, and the interval of forgetting.
const MIN_MEMORY: Duration = Duration::from_secs(1);

/// Finds the leg of a packet on a shared port. An ambiguous packet has none. The leg still verifies the source.
#[derive(Default)]
pub(crate) struct Directory {
    quarantine: Duration,
    peers: HashMap<LegId, Peer, RandomState>,
    /// Signalled addresses and verified sources.
    by_address: Index<SocketAddr>,
    /// The addresses of `by_address` that have one leg. Nearly all packets need only this table.
    exclusive: HashMap<SocketAddr, LegId, RandomState>,
    by_ssrc: Index<u32>,
    /// Legs without a verified source, by signalled host and by the host of their SIP.
    waiting: Index<IpAddr>,
    /// Former addresses of legs.
    unclaimed: HashMap<SocketAddr, Unclaimed, RandomState>,
    unknown: UnknownSources,
    /// When a waiting leg of each host last ended. A stream that began before then may belong to that ended call, and
    /// is given to no other.
    ended_waiting: HashMap<IpAddr, Instant, RandomState>,
    forgotten_at: Option<Instant>,
}

/// Sources that no leg has had. A flood displaces only its own entries, because a real stream uses its entry every 20 ms.
struct UnknownSources(RecentMap<SocketAddr, Option<Unclaimed>>);

impl Default for UnknownSources {
    fn default() -> Self {
        Self(RecentMap::new(MAX_UNCLAIMED))
    }
}

type Index<K> = BTreeSet<(K, LegId)>;

#[derive(Clone, Copy)]
struct Peer {
    signalled: SocketAddr,
    signalled_at: Instant,
    sip_host: IpAddr,
    latches_until: Instant,
    source: Option<SocketAddr>,
    ssrc: Option<u32>,
    /// `None` until the leg is open.
    shard: Option<usize>,
}

/// A source that belongs to no leg, or no longer.
#[derive(Clone, Copy)]
struct Unclaimed {
    former_leg: Option<LegId>,
    ssrc: Option<u32>,
    first_at: Instant,
    last_at: Instant,
}

impl Directory {
    pub(super) fn new(quarantine: Duration) -> Self {
        Self {
            quarantine: quarantine.max(MIN_MEMORY),
            ..Self::default()
        }
    }

    /// Adds a leg. Returns `false` if another leg has the address, or if it has been in use during the quarantine.
    pub(crate) fn claim(
        &mut self,
        leg: LegId,
        signalled: SocketAddr,
        sip_host: IpAddr,
        now: Instant,
    ) -> bool {
        self.forget_silent(now);
        let unknown = self.unknown.0.get(&signalled).copied().flatten();
        if legs(&self.by_address, signalled).next().is_some()
            || unknown.is_some_and(|stream| now - stream.last_at < self.quarantine)
            || self.unclaimed.contains_key(&signalled)
        {
            return false;
        }
        let peer = Peer {
            signalled,
            signalled_at: now,
            sip_host,
            latches_until: now + LATCH_TIME,
            source: None,
            ssrc: None,
            shard: None,
        };
        self.insert(leg, peer);
        true
    }

    /// Takes the address of a new session description. The unspecified address means hold, and changes nothing.
    pub(crate) fn signal(&mut self, leg: LegId, signalled: SocketAddr, now: Instant) {
        self.change(leg, now, |peer| {
            if signalled != peer.signalled && !signalled.ip().is_unspecified() {
                peer.signalled = signalled;
                peer.signalled_at = now;
                peer.source = None;
                peer.latches_until = now + LATCH_TIME;
            }
        });
    }

    /// Notes that the peer has confirmed the session from `sip_host`, so that its media is about to begin.
    pub(crate) fn confirm(&mut self, leg: LegId, sip_host: IpAddr, now: Instant) {
        self.change(leg, now, |peer| {
            peer.sip_host = sip_host;
            peer.latches_until = now + LATCH_TIME;
        });
    }

    /// Takes the source and the SSRC that a leg has verified.
    pub(crate) fn verify(&mut self, leg: LegId, source: SocketAddr, ssrc: u32, now: Instant) {
        self.change(leg, now, |peer| {
            peer.source = Some(source);
            peer.ssrc = Some(ssrc);
        });
    }

    pub(crate) fn set_shard(&mut self, leg: LegId, shard: usize) {
        self.peers
            .entry(leg)
            .and_modify(|peer| peer.shard = Some(shard));
    }

    pub(crate) fn shard(&self, leg: LegId) -> Option<usize> {
        self.peers.get(&leg)?.shard
    }

    /// The leg of a packet on the RTP port. The header is readable with SRTP, too.
    pub(crate) fn find_rtp(
        &mut self,
        packet: &[u8],
        source: SocketAddr,
        now: Instant,
    ) -> Result<LegId, DropReason> {
        if let Some(leg) = self.exclusive.get(&source) {
            return Ok(*leg);
        }
        let ssrc = ssrc_at(packet, 8).ok_or(DropReason::Malformed)?;
        if legs(&self.by_address, source).next().is_some() {
            if let Some(ended) = self.unclaimed.get_mut(&source)
                && ended.ssrc == Some(ssrc)
                && legs(&self.by_ssrc, ssrc).next().is_none()
            {
                ended.last_at = now;
                return Err(DropReason::AfterEnd);
            }
            return self
                .find_contested(source, ssrc)
                .ok_or(DropReason::UnprovenSource);
        }
        let stream = self.remember(source, ssrc, now);
        if let Some(leg) = stream.former_leg {
            return self
                .peers
                .contains_key(&leg)
                .then_some(leg)
                .ok_or(DropReason::AfterEnd);
        }
        let found = if legs(&self.by_ssrc, ssrc).next().is_some() {
            // A NAT may have given the stream another address.
            self.only(&self.by_ssrc, ssrc, |_| true)
        } else {
            // A stream that is older than a call is not that call's.
            let leg = self.only(&self.waiting, source.ip(), |peer| {
                peer.signalled_at <= stream.first_at
            });
            let may_have_ended = self
                .ended_waiting
                .get(&source.ip())
                .is_some_and(|at| stream.first_at <= *at);
            leg.filter(|leg| now < self.peers[leg].latches_until && !may_have_ended)
        };
        found.ok_or(DropReason::ForeignSource)
    }

    /// The leg of a packet on the RTCP port: by its sender's SSRC, or else by the RTP port below its source.
    pub(crate) fn find_rtcp(&self, packet: &[u8], source: SocketAddr) -> Option<LegId> {
        let is_host = |peer: &Peer| peer.addresses().any(|address| address.ip() == source.ip());
        self.only(&self.by_ssrc, ssrc_at(packet, 4)?, is_host)
            .or_else(|| {
                let rtp = SocketAddr::new(source.ip(), source.port().checked_sub(1)?);
                self.exclusive.get(&rtp).copied()
            })
    }

    /// Decides between legs that a re-INVITE has given the same address.
    fn find_contested(&self, source: SocketAddr, ssrc: u32) -> Option<LegId> {
        let has_stream = |peer: &Peer| peer.ssrc == Some(ssrc) && peer.source == Some(source);
        self.only(&self.by_address, source, has_stream)
            .or_else(|| self.only(&self.by_address, source, |_| true))
            .or_else(|| {
                let leg = self.only(&self.by_address, source, |peer| peer.source.is_none())?;
                // Otherwise a caller could take a stream by naming its address.
                let is_same_host = |other| self.peers[&other].sip_host == self.peers[&leg].sip_host;
                legs(&self.by_address, source)
                    .all(is_same_host)
                    .then_some(leg)
            })
            .or_else(|| {
                // A caller must not be able to mute a stream that way either. So the leg that signalled the address
                // first keeps it against the legs of other SIP hosts.
                let all = || legs(&self.by_address, source).take(MAX_CANDIDATES);
                let first = all().min_by_key(|leg| self.peers[leg].signalled_at)?;
                let Peer {
                    sip_host,
                    signalled_at,
                    ..
                } = self.peers[&first];
                self.only(&self.by_address, source, |peer| {
                    peer.sip_host == sip_host || peer.signalled_at == signalled_at
                })
            })
    }

    /// The leg with this key that fits, if there is exactly one.
    fn only<K: Ord + Copy>(
        &self,
        index: &Index<K>,
        key: K,
        fits: impl Fn(&Peer) -> bool,
    ) -> Option<LegId> {
        if legs(index, key).nth(MAX_CANDIDATES).is_some() {
            return None;
        }
        let mut fitting = legs(index, key).filter(|leg| fits(&self.peers[leg]));
        fitting.next().filter(|_| fitting.next().is_none())
    }

    /// Notes a packet of an unclaimed source.
    fn remember(&mut self, source: SocketAddr, ssrc: u32, now: Instant) -> Unclaimed {
        self.forget_silent(now);
        let new = Unclaimed::new(None, Some(ssrc), now);
        let stream = match self.unclaimed.get_mut(&source) {
            Some(stream) => stream,
            None => {
                let entry = self.unknown.0.entry(source);
                entry.take_if(|stream| now - stream.last_at >= self.quarantine);
                entry.get_or_insert(new)
            }
        };
        if *stream.ssrc.get_or_insert(ssrc) != ssrc {
            *stream = new;
        }
        stream.last_at = now;
        *stream
    }

    fn forget_silent(&mut self, now: Instant) {
        if self.forgotten_at.is_none_or(|at| now - at >= MIN_MEMORY) {
            self.forgotten_at = Some(now);
            self.ended_waiting
                .retain(|host, _| legs(&self.waiting, *host).next().is_some());
            self.unclaimed
                .retain(|_, stream| now - stream.last_at < self.quarantine);
        }
    }

    fn change(&mut self, leg: LegId, now: Instant, change: impl FnOnce(&mut Peer)) {
        if let Some(mut peer) = self.take(leg, now) {
            change(&mut peer);
            self.insert(leg, peer);
        }
    }

    fn insert(&mut self, leg: LegId, peer: Peer) {
        self.peers.insert(leg, peer);
        for address in peer.addresses() {
            self.by_address.insert((address, leg));
            self.unclaimed.remove(&address);
            self.unknown.0.remove(&address);
            self.update_exclusive(address);
        }
        self.by_ssrc.extend(peer.ssrc.map(|ssrc| (ssrc, leg)));
        if peer.source.is_none() {
            self.waiting.extend(peer.hosts().map(|host| (host, leg)));
        }
    }

    /// Removes the leg of an ended call.
    pub(super) fn remove(&mut self, leg: LegId, now: Instant) {
        if let Some(peer) = self.take(leg, now)
            && peer.source.is_none()
        {
            self.ended_waiting
                .extend(peer.hosts().map(|host| (host, now)));
        }
    }

    /// Takes a leg out of all tables, and begins the quarantine of its addresses.
    fn take(&mut self, leg: LegId, now: Instant) -> Option<Peer> {
        let peer = self.peers.remove(&leg)?;
        for address in peer.addresses() {
            self.by_address.remove(&(address, leg));
            if self.unclaimed.len() < MAX_UNCLAIMED {
                self.unclaimed
                    .insert(address, Unclaimed::new(Some(leg), peer.ssrc, now));
            }
            // If other legs have the address, they must not get this leg's last packets. So they still go by SSRC.
            self.exclusive.remove(&address);
        }
        if let Some(ssrc) = peer.ssrc {
            self.by_ssrc.remove(&(ssrc, leg));
        }
        for host in peer.hosts() {
            self.waiting.remove(&(host, leg));
        }
        Some(peer)
    }

    fn update_exclusive(&mut self, address: SocketAddr) {
        match self.only(&self.by_address, address, |_| true) {
            Some(leg) => self.exclusive.insert(address, leg),
            None => self.exclusive.remove(&address),
        };
    }
}

impl Peer {
    fn addresses(&self) -> impl Iterator<Item = SocketAddr> {
        self.source.into_iter().chain([self.signalled])
    }

    fn hosts(&self) -> [IpAddr; 2] {
        [self.signalled.ip(), self.sip_host]
    }
}

impl Unclaimed {
    fn new(former_leg: Option<LegId>, ssrc: Option<u32>, now: Instant) -> Self {
        Self {
            former_leg,
            ssrc,
            first_at: now,
            last_at: now,
        }
    }
}

fn legs<K: Ord + Copy>(index: &Index<K>, key: K) -> impl Iterator<Item = LegId> {
    index
        .range((key, LegId(0))..=(key, LegId(u64::MAX)))
        .map(|(_, leg)| *leg)
}

/// The SSRC at an offset of an RTP or RTCP packet (RFC 3550 §5.1, §6.4).
fn ssrc_at(packet: &[u8], offset: usize) -> Option<u32> {
    let ssrc = packet.get(offset..)?.first_chunk()?;
    (packet[0] >> 6 == 2).then(|| u32::from_be_bytes(*ssrc))
}
