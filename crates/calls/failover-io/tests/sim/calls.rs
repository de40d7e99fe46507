//! The peers of the calls, and the reports of their ends.

use crate::network::Network;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_failover::{NodeId, Process};
use tandem_model::{CallId, Residency};

/// How a peer treats a re-INVITE from another node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Manner {
    Accepts,
    Refuses,
    /// Behind a NAT: only the node that it has called reaches it.
    Deaf,
    /// It accepts every re-INVITE, but its audio passes only to the floating address.
    Firewalled,
}

/// How an SBC before the peer deviates from the RFCs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sbc {
    /// It sends its audio to the source of the first packet after each SDP.
    Latches,
    /// It sends its requests to the node that it has called.
    KeepsContact(NodeId),
}

#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) host: NodeId,
    pub(crate) began_at: Instant,
    /// The longest time that a copy of the call has spent on its way to another process, for each epoch.
    pub(crate) transit_times: BTreeMap<u32, Duration>,
    pub(crate) residency: Residency,
    pub(crate) manner: Manner,
    /// Whether the call ends when its gateway cannot reach a bot, which is at the peer's host.
    pub(crate) has_bot: bool,
    /// The first call of the conversation, if that has two.
    pub(crate) bridge: Option<CallId>,
    pub(crate) sbc: Option<Sbc>,
    /// Whether the peer sends to the floating address, and so follows every process that has the call there.
    pub(crate) is_floating: bool,
    /// The process whose INVITE or re-INVITE the peer has accepted last.
    pub(crate) follows: Process,
    /// The process that gets the peer's audio; `None` until an SBC that latches has received a packet.
    pub(crate) sends_to: Option<Process>,
    /// The re-INVITEs that it has accepted.
    pub(crate) offers: usize,
    /// The highest CSeq number that the peer has seen.
    pub(crate) sequence: u32,
    /// The number of the last re-INVITE that it has accepted. Copies with a lower one are obsolete.
    pub(crate) accepted_sequence: u32,
    pub(crate) is_over: bool,
    /// The processes that have reported the end.
    pub(crate) reporters: Vec<Process>,
    /// Those that were out of reach for a node when it tried the call, after their report.
    pub(crate) unheard_reporters: BTreeSet<Process>,
}

/// The sender of a request.
#[derive(Clone, Copy)]
pub(crate) struct Source {
    pub(crate) process: Process,
    /// Whether it sends from the floating address.
    pub(crate) is_floating: bool,
}

impl Source {
    /// Whether a peer at this host gets the requests, and its own packets arrive.
    pub(crate) fn reaches(self, host: NodeId, network: &Network) -> bool {
        let node = self.process.node;
        network.connects(node, host) && (!self.is_floating || network.route() == Some(node))
    }
}

impl Call {
    pub(crate) fn note_transit(&mut self, epoch: u32, time: Duration) {
        let longest = self.transit_times.entry(epoch).or_default();
        *longest = time.max(*longest);
    }

    /// Checks the duration that a gateway would bill now. It is never too long, and lacks only the transit of copies.
    pub(crate) fn check_duration(&self, billed: Duration, now: Instant) {
        let actual = now - self.began_at;
        let shortest = actual.saturating_sub(self.transit_times.values().sum());
        assert!(
            (shortest..=actual).contains(&billed),
            "a call of {actual:?} is billed as {billed:?}: {self:?}"
        );
    }

    /// Whether the peer already talks to the address of this source.
    fn knows(&self, from: Source) -> bool {
        from.is_floating == self.is_floating
            && (from.is_floating || from.process.node == self.follows.node)
    }

    pub(crate) fn can_send_audio_to(&self, to: Source) -> bool {
        self.manner != Manner::Firewalled || to.is_floating
    }

    pub(crate) fn reinvite(&mut self, from: Source, sequence: u32) -> Option<u16> {
        let accepts =
            matches!(self.manner, Manner::Accepts | Manner::Firewalled) || self.knows(from);
        match self.request(from, sequence)? {
            200 if accepts => {
                self.follows = from.process;
                self.is_floating = from.is_floating;
                self.sends_to = Some(from.process).filter(|_| self.sbc != Some(Sbc::Latches));
                self.offers += 1;
                self.accepted_sequence = sequence;
                Some(200)
            }
            200 => Some(488),
            refusal => Some(refusal),
        }
    }

    pub(crate) fn bye(&mut self, from: Source, sequence: u32) {
        self.is_over |= self.request(from, sequence) == Some(200);
    }

    /// The status for a request in the dialog; `None` without a response.
    pub(crate) fn request(&mut self, from: Source, sequence: u32) -> Option<u16> {
        if self.manner == Manner::Deaf && !self.knows(from) {
            return None;
        }
        // Some peers accept a repeated number, which RFC 3261 §12.2.2 does not forbid.
        let is_in_order = sequence >= self.sequence;
        self.sequence = self.sequence.max(sequence);
        Some(match (self.is_over, is_in_order) {
            (true, _) => 481,
            (false, false) => 500,
            (false, true) => 200,
        })
    }
}

/// All calls, in the order of their start.
#[derive(Default)]
pub(crate) struct Calls {
    order: Vec<CallId>,
    by_id: BTreeMap<CallId, Call>,
}

impl Calls {
    pub(crate) fn add(&mut self, call: Call) -> CallId {
        let id = CallId::from_random(self.order.len() as u128);
        self.order.push(id.clone());
        self.by_id.insert(id.clone(), call);
        id
    }

    pub(crate) fn get(&mut self, id: &CallId) -> &mut Call {
        self.by_id.get_mut(id).expect("a call")
    }

    pub(crate) fn ids(&self) -> Vec<CallId> {
        self.order.clone()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&CallId, &Call)> {
        self.order.iter().map(|id| (id, &self.by_id[id]))
    }

    pub(crate) fn followed_nodes(&self) -> Vec<NodeId> {
        self.iter().map(|(_, call)| call.follows.node).collect()
    }

    pub(crate) fn ends(&self) -> Vec<usize> {
        self.iter().map(|(_, call)| call.reporters.len()).collect()
    }
}
