//! Notices that a gateway has lost the path of a peer's audio, although their signalling may work.
//!
//! No standby acts then, so the gateway must give its calls away. Its only evidence is that steady audio *stalls* in several
//! calls at once. An outage of the peer's media looks the same, so one call is moved as a *trial*.
//! The others follow only if the
//! audio of that call arrives at its new gateway, and theirs still does not arrive here.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_model::CallId;

/// How long a stall must last, after the half second in which it is noticed. Most faults of a network are shorter.
const STALL_TIME: Duration = Duration::from_secs(1);
/// The most time between two stalls with one cause. Packets have at most 200 ms (RFC 3551 §4.2).
const MAX_SPREAD: Duration = Duration::from_millis(250);
/// The fewest stalls that justify a trial. A single caller may just have muted the phone.
const MIN_STALLS: usize = 2;
/// The most stalls that wait to be examined. Further ones would add no evidence.
const MAX_STALLS: usize = 16_384;
/// The most peers that get a trial in one outage, if each of them rejects it.
const MAX_TRIALS: usize = 3;
/// The most calls of one peer that are considered for its trial. The first may just have ended, or be busy.
const MAX_CANDIDATES: usize = 3;

/// Whether the RTP of a call's peer arrives.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reception {
    /// It has arrived within the last half second.
    Flowing,
    /// It has stopped, and the gateway knows of no cause.
    Stalled,
    /// The peer has sent none, is on hold, or may have followed another gateway.
    NotExpected,
}

/// The state of one call of the gateway.
#[derive(Clone, Debug)]
pub struct CallPath {
    /// The call's id.
    pub id: CallId,
    /// The address of the peer's signalling, which stands for its carrier.
    pub peer: IpAddr,
    /// Whether its audio arrives.
    pub reception: Reception,
    /// Whether another gateway can send it a re-INVITE now.
    pub is_movable: bool,
}

/// Collects the stalls of steady audio at one gateway. It has no state and no timer while all audio flows.
#[derive(Default)]
pub struct PathMonitor {
    /// Oldest first.
    stalls: VecDeque<(Instant, CallId)>,
}

impl PathMonitor {
    /// Notes that the steady audio of a call has stopped.
    pub fn handle_stall(&mut self, call: CallId, now: Instant) {
        if self.stalls.len() < MAX_STALLS {
            self.stalls.push_back((now, call));
        }
    }

    /// When [`Self::poll_suspects`] must run next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.stalls.front().map(|(at, _)| *at + STALL_TIME)
    }

    /// The calls that have stalled together, once they are due for [`Self::examine`].
    pub fn poll_suspects(&mut self, now: Instant) -> Option<BTreeSet<CallId>> {
        let first = self.poll_timeout().filter(|due| now >= *due)? - STALL_TIME;
        let suspects: BTreeSet<CallId> = self
            .stalls
            .iter()
            .take_while(|(at, _)| *at <= first + 2 * MAX_SPREAD)
            .map(|(_, call)| call.clone())
            .collect();
        // The windows overlap, so that an unrelated stall just before an outage cannot split its stalls.
        self.stalls.retain(|(at, _)| *at > first + MAX_SPREAD);
        (suspects.len() >= MIN_STALLS).then_some(suspects)
    }

    /// Compares the suspects with all calls of the gateway. Each outage is returned once, however long it lasts.
    pub fn examine(&mut self, suspects: &BTreeSet<CallId>, calls: &[CallPath]) -> Option<Outage> {
        let outage = Outage::new(suspects, calls)?;
        let explained: BTreeSet<&CallId> = calls
            .iter()
            .filter(|call| outage.scope.contains(call.peer))
            .map(|call| &call.id)
            .collect();
        self.stalls.retain(|(_, call)| !explained.contains(call));
        Some(outage)
    }
}

/// A silence that is either an outage of some peers, or the loss of this gateway's path to them.
#[derive(Debug)]
pub struct Outage {
    scope: Scope,
    stalled: BTreeSet<CallId>,
    trials: Vec<Vec<CallId>>,
}

#[derive(Debug)]
enum Scope {
    /// No call has audio.
    AllPeers,
    Peers(BTreeSet<IpAddr>),
}

impl Scope {
    fn contains(&self, peer: IpAddr) -> bool {
        match self {
            Self::AllPeers => true,
            Self::Peers(peers) => peers.contains(&peer),
        }
    }
}

impl Outage {
    fn new(suspects: &BTreeSet<CallId>, calls: &[CallPath]) -> Option<Self> {
        let heard = heard_peers(calls);
        let mut by_peer: BTreeMap<IpAddr, Vec<&CallPath>> = BTreeMap::new();
        for call in calls.iter().filter(|call| {
            call.reception == Reception::Stalled
                && suspects.contains(&call.id)
                && !heard.contains(&call.peer)
        }) {
            by_peer.entry(call.peer).or_default().push(call);
        }
        let scope = if heard.is_empty() {
            Scope::AllPeers
        } else {
            // Among many phones, two always pause together by chance.
            by_peer.retain(|_, calls| calls.len() >= MIN_STALLS);
            Scope::Peers(by_peer.keys().copied().collect())
        };
        let mut groups: Vec<Vec<&CallPath>> = by_peer.into_values().collect();
        // A carrier is more likely to follow a move than a phone behind NAT.
        groups.sort_by_key(|calls| std::cmp::Reverse(calls.len()));
        let stalled: BTreeSet<CallId> = groups
            .iter()
            .flatten()
            .map(|call| call.id.clone())
            .collect();
        let trials = groups
            .iter()
            .map(|calls| candidates(calls))
            .filter(|calls| !calls.is_empty())
            .take(MAX_TRIALS)
            .collect();
        (stalled.len() >= MIN_STALLS).then_some(Self {
            scope,
            stalled,
            trials,
        })
    }

    /// For each peer, the calls of which one is tried at another gateway. The next peer is only for when one has rejected the
    /// move.
    #[must_use]
    pub fn trials(&self) -> &[Vec<CallId>] {
        &self.trials
    }

    /// The calls that the outage still affects after a trial, also those on hold. Empty if the audio has returned here.
    #[must_use]
    pub fn affected(&self, calls: &[CallPath]) -> BTreeSet<CallId> {
        let heard = heard_peers(calls);
        let affected: BTreeSet<CallId> = calls
            .iter()
            .filter(|call| self.scope.contains(call.peer) && !heard.contains(&call.peer))
            .map(|call| call.id.clone())
            .collect();
        if affected.is_disjoint(&self.stalled) {
            return BTreeSet::new();
        }
        affected
    }
}

fn candidates(calls: &[&CallPath]) -> Vec<CallId> {
    calls
        .iter()
        .filter(|call| call.is_movable)
        .take(MAX_CANDIDATES)
        .map(|call| call.id.clone())
        .collect()
}

/// The peers that one of the calls still hears.
fn heard_peers(calls: &[CallPath]) -> BTreeSet<IpAddr> {
    calls
        .iter()
        .filter(|call| call.reception == Reception::Flowing)
        .map(|call| call.peer)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::Reception::{Flowing, NotExpected, Stalled};
    use super::*;

    fn id(number: usize) -> CallId {
        CallId::from_random(number as u128)
    }

    fn ids(numbers: &[usize]) -> BTreeSet<CallId> {
        numbers.iter().copied().map(id).collect()
    }

    /// Calls with the ids 0, 1 and so on, each with the number of its peer.
    fn calls(states: &[(u8, Reception)]) -> Vec<CallPath> {
        (0..)
            .zip(states)
            .map(|(number, &(peer, reception))| CallPath {
                id: id(number),
                peer: [192, 0, 2, peer].into(),
                reception,
                is_movable: true,
            })
            .collect()
    }

    /// All outages that a monitor finds, if the first calls have stalled at these milliseconds.
    fn outages(stalls: &[u64], calls: &[CallPath]) -> Vec<Outage> {
        let start = Instant::now();
        let mut monitor = PathMonitor::default();
        for (number, millis) in stalls.iter().enumerate() {
            monitor.handle_stall(id(number), start + Duration::from_millis(*millis));
        }
        let mut found = Vec::new();
        while let Some(now) = monitor.poll_timeout() {
            let suspects = monitor.poll_suspects(now);
            found.extend(suspects.and_then(|suspects| monitor.examine(&suspects, calls)));
        }
        found
    }

    fn only_outage(stalls: &[u64], calls: &[CallPath]) -> Outage {
        let [outage] = outages(stalls, calls).try_into().expect("one outage");
        outage
    }

    #[test]
    fn stalls_must_last() {
        let now = Instant::now();
        let mut monitor = PathMonitor::default();
        assert_eq!(monitor.poll_timeout(), None);
        monitor.handle_stall(id(0), now);
        monitor.handle_stall(id(1), now);
        assert_eq!(monitor.poll_suspects(now + STALL_TIME / 2), None);
        assert_eq!(monitor.poll_suspects(now + STALL_TIME), Some(ids(&[0, 1])));
        assert_eq!(monitor.poll_timeout(), None);
    }

    #[test]
    fn outage_causes_one_trial() {
        let calls = calls(&[(1, Stalled); 6]);
        let outage = only_outage(&[0, 20, 300, 320, 700, 720], &calls);
        assert_eq!(outage.trials(), [[id(0), id(1), id(2)]]);
        assert_eq!(outage.affected(&calls[1..]), ids(&[1, 2, 3, 4, 5]));
    }

    #[test]
    fn callers_who_stop_one_by_one_are_no_outage() {
        assert!(outages(&[0], &calls(&[(1, Stalled)])).is_empty());
        assert!(outages(&[0, 600, 1_200], &calls(&[(1, Stalled); 3])).is_empty());
    }

    #[test]
    fn hold_and_returned_audio_are_no_outage() {
        assert!(outages(&[0, 0], &calls(&[(1, Stalled), (1, NotExpected)])).is_empty());
        assert!(outages(&[0, 0], &calls(&[(1, Stalled), (2, Flowing)])).is_empty());
    }

    #[test]
    fn one_call_with_audio_clears_its_peer() {
        let calls = calls(&[(1, Stalled), (1, Stalled), (1, Flowing)]);
        assert!(outages(&[0, 0], &calls).is_empty());
    }

    #[test]
    fn calls_of_other_carriers_stay() {
        let lost = [(1, Stalled), (1, Stalled), (1, NotExpected)];
        let others = [(2, Flowing), (2, NotExpected), (3, NotExpected)];
        let calls = calls(&[lost, others].concat());
        assert_eq!(
            only_outage(&[0, 0], &calls).affected(&calls),
            ids(&[0, 1, 2])
        );
    }

    #[test]
    fn phones_count_together_only_if_no_call_has_audio() {
        let calls = calls(&[(1, Stalled), (2, Stalled), (3, NotExpected), (4, Flowing)]);
        assert!(outages(&[0, 0], &calls).is_empty());
        let outage = only_outage(&[0, 0], &calls[..3]);
        assert_eq!(outage.affected(&calls[..3]), ids(&[0, 1, 2]));
    }

    #[test]
    fn earlier_stall_does_not_hide_an_outage() {
        let calls = calls(&[(2, Flowing), (1, Stalled), (1, Stalled)]);
        assert_eq!(
            only_outage(&[0, 490, 510], &calls).trials(),
            [[id(1), id(2)]]
        );
    }

    #[test]
    fn trials_begin_with_a_movable_call_of_the_largest_peer() {
        let mut calls = calls(&[(1, Stalled), (2, Stalled), (2, Stalled)]);
        calls[1].is_movable = false;
        assert_eq!(only_outage(&[0; 3], &calls).trials(), [[id(2)], [id(0)]]);
    }

    #[test]
    fn no_call_follows_if_the_audio_has_returned() {
        let before = calls(&[(1, Stalled), (1, Stalled), (2, NotExpected)]);
        let after = calls(&[(1, Stalled), (1, Flowing), (2, NotExpected)]);
        assert!(
            only_outage(&[0, 0], &before)
                .affected(&after[1..])
                .is_empty()
        );
    }
}
