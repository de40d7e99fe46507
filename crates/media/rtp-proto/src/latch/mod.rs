//! Decides which source of RTP is the peer. The *signalled* address is the one in the peer's SDP; behind a NAT, its
//! media comes from another. The *locked* source is the address that is currently accepted as the peer, and that our
//! media is sent to.

mod candidates;
mod replaced;
#[cfg(test)]
mod replaced_tests;
mod signalling;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod trust_tests;

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use candidates::{Candidates, MAX_DROPOUT};
use replaced::{ReplacedSource, ReplacedSources, Replacement};
pub use signalling::{Signalling, Trust};

/// After this long without a packet of the locked source, another source of the peer's known hosts may lock, for
/// example after a call was moved.
const SILENCE: Duration = Duration::from_secs(2);
/// After this long, a source that continues the same stream may lock: a NAT has given the peer another address.
const SILENCE_OF_THE_STREAM: Duration = Duration::from_millis(500);
/// After this long without a packet, a replaced source counts as a new one even though no other source has locked.
const SILENCE_OF_REPLACED: Duration = Duration::from_secs(30);

/// Learns which address a peer's media comes from, and locks to it (symmetric RTP, RFC 4961).
///
/// The signalled address locks with its first packet. Any other source must first send two packets in sequence (RFC
/// 3550 §A.1). A lock moves to a valid source that is closer to the signalled address, and to another source of the
/// peer's hosts once the locked one is silent. All other sources are ignored, and the late packets of a source that a new
/// description has replaced never lock. `NOTES.md` lists the attacks that remain possible without access to the path.
///
/// Before the first lock, [`Signalling`] limits the packets that are sent, and the sources that may lock.
#[derive(Clone, Debug)]
pub struct SourceLatch {
    signalled: SocketAddr,
    /// `None` where another node handles the peer's signalling.
    signalling: Option<Signalling>,
    /// Packets sent since the last lock to a signalled address that has sent no media, and is not the host of the
    /// peer's SIP.
    unproven: u8,
    /// Packets are authenticated by SRTP before they get here, so that each is the peer's.
    is_encrypted: bool,
    /// The signalled address gets no packets, however far the peer is trusted. It still tells which sources may lock.
    is_withheld: bool,
    lock: Option<Lock>,
    /// The source that was locked before the last offer and answer. Its packets are accepted until a source locks.
    former: Option<SocketAddr>,
    candidates: Candidates,
    replaced: ReplacedSources,
}

/// The relation of a packet's source to the peer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Latched {
    /// The source is the peer.
    Peer,
    /// The source may be the peer: do not play the packet yet.
    Candidate,
    /// The source was the peer before the last offers and answers: do not play the packet.
    Replaced,
    /// The source is not the peer.
    Foreign,
}

/// The locked source and its stream.
#[derive(Clone, Copy, Debug)]
struct Lock {
    source: SocketAddr,
    ssrc: u32,
    highest: u16,
    heard_at: Instant,
}

/// How close a source is to the signalled address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Closeness {
    Elsewhere,
    /// Another port of the signalled host, or the host of the peer's SIP, as behind a NAT.
    SameHost,
    Signalled,
}

impl SourceLatch {
    /// Creates a latch for the address in the peer's session description.
    #[must_use]
    pub fn new(signalled: SocketAddr) -> Self {
        Self {
            signalled,
            signalling: None,
            unproven: 0,
            is_encrypted: false,
            is_withheld: false,
            lock: None,
            former: None,
            candidates: Candidates::default(),
            replaced: ReplacedSources::default(),
        }
    }

    /// Updates the trust in the peer's address.
    pub fn trust(&mut self, signalling: Signalling) {
        self.signalling = Some(signalling);
    }

    /// Sets whether only packets that SRTP has authenticated are judged. Then any source may lock.
    pub fn set_encrypted(&mut self, is_encrypted: bool) {
        self.is_encrypted = is_encrypted;
    }

    /// Sets whether the signalled address gets no packets before it has sent some. Call this with each new address.
    pub fn set_withheld(&mut self, is_withheld: bool) {
        self.is_withheld = is_withheld;
    }

    /// Takes the address of a new offer or answer, such as a re-INVITE's. The lock opens, and sources become valid
    /// anew.
    ///
    /// If the address is the same, media still flows to and from the old source until another locks, so that there is
    /// no gap. A session refresh without a change does not need this call.
    pub fn signal(&mut self, signalled: SocketAddr, now: Instant) {
        let is_same = signalled == self.signalled;
        if !is_same {
            self.replace_sources(signalled, now);
        }
        self.former = self.locked().or(self.former).filter(|_| is_same);
        self.signalled = signalled;
        self.lock = None;
        self.candidates.forget_all();
    }

    /// Notes that `next` replaces the signalled address, and the source that has sent under it.
    fn replace_sources(&mut self, next: SocketAddr, now: Instant) {
        // A leg whose offer has no answer yet has the unspecified address.
        let named = Some(self.signalled).filter(|named| !named.ip().is_unspecified());
        for address in named.into_iter().chain(self.proven()) {
            // A phone may also replace its public address by its private one, and keep its socket.
            let is_visible = |signalling: Signalling| {
                let host = address.ip();
                signalling.can_see(next.ip())
                    || Signalling { host, ..signalling }.can_see(next.ip())
            };
            let is_certain = address == self.signalled && self.signalling.is_none_or(is_visible);
            self.replaced.add(ReplacedSource {
                address,
                signalled: self.signalled,
                replacement: if is_certain {
                    Replacement::Certain
                } else {
                    Replacement::Possible
                },
                replaced_at: now,
                heard_at: now,
            });
        }
        self.replaced.reinstate(next);
    }

    /// Ends the streams of replaced sources that have fallen silent. Call this every 20 ms.
    pub fn handle_timeout(&mut self, now: Instant) {
        let former = self.former.and_then(|former| self.replaced.get(former));
        if former.is_some_and(|former| now >= former.heard_at + SILENCE_OF_THE_STREAM) {
            self.former = None;
        }
        let max_pause = match self.lock {
            Some(_) => SILENCE,
            None => SILENCE_OF_REPLACED,
        };
        self.replaced.expire(max_pause, now);
    }

    /// Decides whether a packet is the peer's, and may lock its source. The packet must be valid RTP of an expected
    /// payload type.
    pub fn judge_at(
        &mut self,
        source: SocketAddr,
        sequence: u16,
        ssrc: u32,
        now: Instant,
    ) -> Latched {
        if let Some(lock) = self.lock.as_mut().filter(|lock| lock.source == source) {
            lock.record_packet(sequence, ssrc, now);
            return Latched::Peer;
        }
        if let Some(replacement) = self.replaced.record_packet(source, now) {
            return self.judge_replaced(source, replacement, now);
        }
        let is_valid = self.candidates.record_packet(source, sequence, ssrc, now);
        let locks = match &self.lock {
            Some(lock) => is_valid && self.should_move_lock(lock, source, sequence, ssrc, now),
            None => source == self.signalled || (is_valid && self.may_lock(source)),
        };
        if locks {
            self.candidates.forget(source);
            self.former = None;
            self.unproven = 0;
            self.lock = Some(Lock {
                source,
                ssrc,
                highest: sequence,
                heard_at: now,
            });
            return Latched::Peer;
        }
        if self.former == Some(source) {
            return Latched::Peer;
        }
        match self.lock {
            None if self.may_lock(source) => Latched::Candidate,
            None | Some(_) => Latched::Foreign,
        }
    }

    /// A replaced source is played while no other one sends, because a peer need not send from the port that it names.
    fn judge_replaced(
        &mut self,
        source: SocketAddr,
        replacement: Replacement,
        now: Instant,
    ) -> Latched {
        let is_alone = self.lock.is_none_or(|lock| now >= lock.heard_at + SILENCE);
        if !is_alone || !self.may_lock(source) || !self.replaced.is_latest(source) {
            return Latched::Replaced;
        }
        // Behind a NAT, this source may still be the only way to the peer. It gets our media for as long as it sends.
        if replacement == Replacement::Possible && self.lock.is_none() {
            self.former = Some(source);
        }
        Latched::Peer
    }

    /// Takes a packet that is not judged, such as comfort noise. Returns whether it came from the locked source, which
    /// then does not count as silent.
    pub fn notice(&mut self, source: SocketAddr, now: Instant) -> bool {
        let Some(lock) = self.lock.as_mut().filter(|lock| lock.source == source) else {
            return false;
        };
        lock.heard_at = now;
        true
    }

    /// Whether an unjudged packet from this source may be the peer's.
    #[must_use]
    pub fn may_be_peer(&self, source: SocketAddr) -> bool {
        match self.proven() {
            Some(peer) => peer == source,
            None if self.replaced.get(source).is_some() => false,
            None => source == self.signalled || self.may_lock(source),
        }
    }

    /// The peer's address: the locked source, or else the signalled address.
    #[must_use]
    pub fn target(&self) -> SocketAddr {
        self.proven().unwrap_or(self.signalled)
    }

    /// The address for the next packet. `None` while the signalled address is withheld, or not trusted enough.
    #[must_use]
    pub fn destination(&self) -> Option<SocketAddr> {
        let may_send = |signalling: Signalling| signalling.allows(self.signalled, self.unproven);
        let is_allowed =
            self.proven().is_some() || (!self.is_withheld && self.signalling.is_none_or(may_send));
        is_allowed.then(|| self.target())
    }

    /// Counts packets that were sent to [`Self::destination`].
    pub fn count_sent(&mut self, packets: u64) {
        let is_host = |signalling: Signalling| signalling.host == self.signalled.ip();
        if self.proven().is_none() && !self.signalling.is_some_and(is_host) {
            let packets = u8::try_from(packets).unwrap_or(u8::MAX);
            self.unproven = self.unproven.saturating_add(packets);
        }
    }

    /// Whether the peer has neither confirmed the session nor sent media. Audio that must be heard from its start
    /// should wait.
    #[must_use]
    pub fn awaits_peer(&self) -> bool {
        let is_unconfirmed = |signalling: Signalling| signalling.trust == Trust::Unconfirmed;
        self.proven().is_none() && self.signalling.is_some_and(is_unconfirmed)
    }

    /// The locked source.
    #[must_use]
    pub fn locked(&self) -> Option<SocketAddr> {
        self.lock.map(|lock| lock.source)
    }

    /// The locked source, and the SSRC of its last packet.
    #[must_use]
    pub fn locked_stream(&self) -> Option<(SocketAddr, u32)> {
        self.lock.map(|lock| (lock.source, lock.ssrc))
    }

    /// The source that has sent the peer's media: the locked one, or the one before.
    fn proven(&self) -> Option<SocketAddr> {
        self.locked().or(self.former)
    }

    /// Whether a source can lock while none is locked. Only hosts known from signalling can, unless the signalled
    /// address is not reachable from this node.
    fn may_lock(&self, source: SocketAddr) -> bool {
        let is_hidden = |signalling: Signalling| !signalling.can_see(self.signalled.ip());
        self.is_encrypted
            || self.closeness(source) > Closeness::Elsewhere
            || self.signalling.is_none_or(is_hidden)
    }

    /// Whether the lock moves to another source, which is valid.
    fn should_move_lock(
        &self,
        lock: &Lock,
        source: SocketAddr,
        sequence: u16,
        ssrc: u32,
        now: Instant,
    ) -> bool {
        let is_closer = self.closeness(source) > self.closeness(lock.source);
        let continues_stream =
            ssrc == lock.ssrc && sequence.wrapping_sub(lock.highest) < MAX_DROPOUT;
        let silence = now.saturating_duration_since(lock.heard_at);
        // A muted peer may be silent for minutes. Without this check, any host could hijack its call just by
        // sending.
        let is_known = self.is_encrypted
            || source.ip() == lock.source.ip()
            || self.closeness(source) > Closeness::Elsewhere;
        is_closer
            || (continues_stream && silence >= SILENCE_OF_THE_STREAM)
            || (is_known && silence >= SILENCE)
    }

    fn closeness(&self, source: SocketAddr) -> Closeness {
        if source == self.signalled {
            Closeness::Signalled
        } else if source.ip() == self.signalled.ip()
            || self
                .signalling
                .is_some_and(|signalling| signalling.host == source.ip())
        {
            Closeness::SameHost
        } else {
            Closeness::Elsewhere
        }
    }
}

impl Lock {
    fn record_packet(&mut self, sequence: u16, ssrc: u32, now: Instant) {
        let is_older = sequence.wrapping_sub(self.highest) > u16::MAX - MAX_DROPOUT;
        // Another SSRC has its own sequence numbers.
        if ssrc != self.ssrc || !is_older {
            self.highest = sequence;
        }
        self.ssrc = ssrc;
        self.heard_at = now;
    }
}
