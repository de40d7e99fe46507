//! A standby's questions about an overdue primary: to that primary, to its other standbys, and to a few witnesses.
//!
//! The *primary* is the process whose calls this standby has copies of. Its *line* lists its standbys in the order in
//! which they take over; the others are this node's *rivals*. A *witness* is a node that is asked to try to reach the
//! primary too, so that one broken link does not look like a failure.
//!
//! `ProbeRound::begin` makes the requests, `handle_reply` collects the answers, and `conclude` gives a `Finding` as
//! soon as they suffice.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_model::{CallId, Region};

use crate::held::Replica;
use crate::members::MAX_PROBE_TIMEOUT;
use crate::{Asker, Config, Health, Members, NodeId, Outgoing, Report, Request, Survey, Topic};

/// The witnesses that are asked because they are near.
const NEAR_WITNESSES: usize = 3;
/// The witnesses that a standby in another region asks in third regions.
const THIRD_REGION_WITNESSES: usize = 2;
/// After an outage of this length, a witness in the standby's own region is enough for a re-INVITE: the third region may be
/// lost too.
const THIRD_REGION_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the answers of a probe round count. Longer than its slowest request takes.
const LIFETIME: Duration = Duration::from_secs(3);

/// One round of questions.
pub(crate) struct ProbeRound {
    number: u64,
    began_at: Instant,
    answers: BTreeMap<NodeId, Answer>,
    /// The nodes that must have answered, or have failed to, before any call is taken over.
    awaited: BTreeSet<NodeId>,
    /// The nodes that have asked this one about the primary meanwhile. They may act on its answers, whatever becomes of its own
    /// questions to them.
    askers: BTreeSet<NodeId>,
    /// The calls that this node has said it leaves to others.
    unable: BTreeSet<CallId>,
    /// When the request to the primary times out. One that fails earlier was refused. `None` if the primary is not asked.
    primary_deadline: Option<Instant>,
}

enum Answer {
    Pending,
    /// The request has failed at this instant.
    Missing(Instant),
    Given(Report),
}

/// The result of a probe round.
#[derive(Debug)]
pub(crate) enum Finding {
    /// The primary answers this node or a witness.
    Alive,
    /// Another standby does not answer this node, but has asked it, or answers a witness.
    RivalAlive,
    Failed(Failure),
}

/// The circumstances of a primary's failure.
#[derive(Debug)]
pub(crate) struct Failure {
    pub(crate) primary: PrimaryState,
    /// The other standbys that may be running, and that no node reaches.
    pub(crate) silent: BTreeSet<NodeId>,
    /// The calls that other nodes take care of, or may.
    pub(crate) claimed: BTreeSet<CallId>,
    /// Whether a witness has answered that does not share a broken link with this node.
    pub(crate) is_witnessed: bool,
    /// Whether no node has answered, although some may be running. The peers may then be out of reach too.
    pub(crate) is_cut_off: bool,
    /// Whether a node that may have copies has yet to answer. That delays no re-INVITE, but every end.
    pub(crate) is_provisional: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum PrimaryState {
    /// The primary may still carry its calls.
    Silent,
    /// The process has ended. The node may restart, and find the calls on its disk.
    Dead,
    /// The process has ended, but its machine no longer refuses connections. The node may have restarted unnoticed.
    OutOfReach,
    /// The node has restarted and has answered, or was removed from the cluster.
    Gone,
}

impl ProbeRound {
    /// Begins a probe round at the node `own`, and returns it with its requests.
    pub(crate) fn begin(
        number: u64,
        own: NodeId,
        replica: &Replica,
        members: &Members,
        config: &Config,
        now: Instant,
    ) -> (Self, Vec<Outgoing>) {
        let primary = replica.primary().node;
        let mut survey = survey(own, replica);
        // The first re-INVITEs wait only for the standbys ahead. After them, or after a delay such as a pause of this
        // node, all can have acted.
        let is_late = replica.has_failed() || replica.outage(now) > config.silence_timeout;
        let rivals = if is_late {
            replica.line()
        } else {
            replica.ahead()
        };
        let suspects: BTreeSet<NodeId> = rivals
            .iter()
            .copied()
            .chain([primary])
            .filter(|node| members.get(*node).is_some())
            .collect();
        survey
            .probes
            .extend(suspects.iter().filter(|node| members.may_run(**node)));

        let witnesses = witnesses(primary, members);
        let mut awaited = suspects.clone();
        if primary == own {
            // The disk is never synced, so it may not name the latest standbys.
            awaited.extend(&witnesses);
        } else if is_late {
            // There is no hurry any more, and a witness may be a standby that this node does not know of.
            awaited.extend(witnesses.iter().filter(|node| members.is_alive(**node)));
        } else if members.has_ended(replica.primary()) {
            // No witness is needed. But this node may be a former standby, and the present one is likely to be near.
            let near = witnesses.iter().filter(|node| members.is_near(**node));
            awaited.extend(near.filter(|node| members.is_alive(**node)));
        }

        let line = replica.line().iter().copied();
        let asked: BTreeSet<NodeId> = line.chain(suspects).chain(witnesses).collect();
        let requests: Vec<Outgoing> = asked
            .into_iter()
            .filter_map(|node| request(number, node, &survey, members))
            .collect();
        let pending = requests
            .iter()
            .map(|request| (request.node, Answer::Pending));
        let to_primary = requests.iter().find(|request| request.node == primary);
        let probe_round = Self {
            number,
            began_at: now,
            answers: pending.collect(),
            awaited,
            askers: BTreeSet::new(),
            unable: unable_calls(replica),
            primary_deadline: to_primary.map(|request| now + request.timeout),
        };
        (probe_round, requests)
    }

    pub(crate) fn number(&self) -> u64 {
        self.number
    }

    pub(crate) fn has_expired(&self, now: Instant) -> bool {
        now >= self.began_at + LIFETIME
    }

    pub(crate) fn has_missed(&self, node: NodeId) -> bool {
        matches!(self.answers.get(&node), Some(Answer::Missing(_)))
    }

    pub(crate) fn note_asker(&mut self, node: NodeId) {
        self.askers.insert(node);
    }

    pub(crate) fn handle_reply(&mut self, node: NodeId, report: Option<Report>, now: Instant) {
        self.answers
            .insert(node, report.map_or(Answer::Missing(now), Answer::Given));
    }

    /// `None` while the answers do not suffice.
    pub(crate) fn conclude(
        &self,
        replica: &Replica,
        members: &Members,
        config: &Config,
        now: Instant,
    ) -> Option<Finding> {
        if self.reports().any(|(_, report)| report.is_alive) {
            return Some(Finding::Alive);
        }
        if self.awaited.iter().any(|node| self.is_pending(*node)) {
            return None;
        }
        let primary = replica.primary().node;
        let unanswered = self.awaited.iter().chain(replica.line()).copied();
        let unanswered = unanswered.filter(|node| self.has_missed(*node) && members.may_run(*node));
        let mut silent: BTreeSet<NodeId> = unanswered.collect();
        let heard = self.reports().flat_map(|(_, report)| &report.heard);
        if heard.chain(&self.askers).any(|node| silent.contains(node)) {
            return Some(Finding::RivalAlive);
        }
        let is_primary_silent = silent.remove(&primary);
        silent.retain(|node| replica.line().contains(node));
        let has_witness = self.reports().next().is_some();

        if is_primary_silent {
            let outage = replica.outage(now);
            // The failure detector counts intervals, so that a pause of this node does not make another one silent.
            let is_silent = outage >= config.silence_timeout && !members.is_alive(primary);
            let wants_third_region = outage < THIRD_REGION_TIMEOUT;
            if !is_silent || !self.is_witnessed(primary, members, wants_third_region) {
                return None;
            }
        } else if !silent.is_empty()
            && !has_witness
            && self.answers.keys().any(|node| self.is_pending(*node))
        {
            // A witness may yet reach the silent standby.
            return None;
        }
        let is_witnessed = has_witness && self.is_witnessed(primary, members, true);
        let primary = if is_primary_silent {
            PrimaryState::Silent
        } else if !self.has_missed(primary) || members.get(primary).is_none() {
            PrimaryState::Gone
        } else if self.has_timed_out(primary) {
            PrimaryState::OutOfReach
        } else {
            PrimaryState::Dead
        };
        let is_cut_off = !has_witness && self.is_alone(members);
        Some(Finding::Failed(Failure {
            primary,
            silent,
            claimed: self.claimed(replica),
            is_witnessed,
            is_cut_off,
            is_provisional: self.is_provisional(replica, members),
        }))
    }

    /// A call whose attempt has failed during this probe round counts too. The others have left it to this node, but
    /// try it themselves as soon as they learn of the failure.
    fn claimed(&self, replica: &Replica) -> BTreeSet<CallId> {
        let mut claimed = &unable_calls(replica) - &self.unable;
        for (_, report) in self.reports() {
            claimed.extend(report.claimed.iter().cloned());
        }
        claimed
    }

    /// A witness counts too, because it may be a standby that this node does not know of.
    fn is_provisional(&self, replica: &Replica, members: &Members) -> bool {
        let is_open = |node: NodeId| self.is_pending(node) || !self.answers.contains_key(&node);
        let mut line = replica.line().iter().copied();
        let mut asked = self.answers.keys().copied();
        line.any(|node| members.may_run(node) && is_open(node))
            || asked.any(|node| members.is_alive(node) && is_open(node))
    }

    /// Whether a suitable node has failed to reach the primary too, or the cluster has none.
    ///
    /// Without a witness, silence may mean that this node is cut off. Between regions, a witness in this node's own
    /// region shares its broken link, so one in a third region is preferred. If no witness exists, as in a cluster of
    /// two, the peers decide alone.
    fn is_witnessed(&self, primary: NodeId, members: &Members, wants_third_region: bool) -> bool {
        let mut agreeing = self.reports().map(|(node, _)| node);
        let mut possible = candidates(primary, members);
        if members.is_near(primary) {
            return agreeing.next().is_some() || possible.next().is_none();
        }
        // The other nodes of the primary's region may be lost with it.
        let lost = region_of(primary, members);
        let possible: Vec<NodeId> = possible
            .filter(|node| region_of(*node, members) != lost)
            .collect();
        let has_third_region = possible.iter().any(|node| !members.is_near(*node));
        if has_third_region && wants_third_region {
            return agreeing.any(|node| !members.is_near(node));
        }
        agreeing.next().is_some() || possible.is_empty()
    }

    /// Whether other nodes were asked that may be running, and the failure detector hears none of them.
    fn is_alone(&self, members: &Members) -> bool {
        let mut asked = self.answers.keys().copied();
        asked.clone().any(|node| members.may_run(node)) && !asked.any(|node| members.is_alive(node))
    }

    fn has_timed_out(&self, primary: NodeId) -> bool {
        let Some(Answer::Missing(failed_at)) = self.answers.get(&primary) else {
            return false;
        };
        self.primary_deadline
            .is_some_and(|deadline| *failed_at >= deadline)
    }

    fn is_pending(&self, node: NodeId) -> bool {
        matches!(self.answers.get(&node), Some(Answer::Pending))
    }

    fn reports(&self) -> impl Iterator<Item = (NodeId, &Report)> {
        self.answers
            .iter()
            .filter_map(|(node, answer)| match answer {
                Answer::Given(report) => Some((*node, report)),
                Answer::Pending | Answer::Missing(_) => None,
            })
    }
}

fn survey(own: NodeId, replica: &Replica) -> Survey {
    let copies = replica.copies().iter();
    Survey {
        primary: replica.primary(),
        epochs: copies.map(|(id, copy)| (id.clone(), copy.epoch)).collect(),
        asker: Some(Asker {
            node: own,
            may_be_witness: false,
            rank: replica.rank(),
            term: replica.term(),
            version: replica.version(),
            unable: unable_calls(replica),
        }),
        probes: Vec::new(),
    }
}

fn unable_calls(replica: &Replica) -> BTreeSet<CallId> {
    let copies = replica.copies().iter();
    copies
        .filter(|(id, copy)| replica.is_unable(id, copy))
        .map(|(id, _)| id.clone())
        .collect()
}

/// `None` unless the node is another member.
fn request(number: u64, node: NodeId, survey: &Survey, members: &Members) -> Option<Outgoing> {
    let mut timeout = members.get(node)?.probe_timeout();
    let mut survey = survey.clone();
    if node == survey.primary.node {
        survey.probes.clear();
    } else {
        survey.probes.retain(|probed| *probed != node);
        timeout += MAX_PROBE_TIMEOUT;
    }
    Some(Outgoing {
        node,
        topic: Topic::ProbeRound { number },
        timeout,
        request: Request::Survey(survey),
    })
}

/// At most six nodes, however large the cluster is.
pub(crate) fn witnesses(primary: NodeId, members: &Members) -> BTreeSet<NodeId> {
    let mut candidates: Vec<NodeId> = candidates(primary, members).collect();
    // Within this region, the nodes that follow the primary come first: one of them is its present standby.
    candidates.sort_by_key(|node| {
        let far = members.get(*node).filter(|_| !members.is_near(*node));
        let distance = far.map(|member| member.round_trip);
        (
            !members.is_alive(*node),
            distance,
            node.wrapping_sub(primary),
        )
    });
    let candidates = candidates.into_iter();
    let mut witnesses: BTreeSet<NodeId> = candidates.clone().take(NEAR_WITNESSES).collect();
    if !members.is_near(primary) {
        let home = region_of(primary, members);
        let far = candidates.filter(|node| !members.is_near(*node));
        let at_home = far.clone().filter(|node| region_of(*node, members) == home);
        witnesses.extend(at_home.min_by_key(|node| node.wrapping_sub(primary)));
        let third = far.filter(|node| region_of(*node, members) != home);
        witnesses.extend(third.take(THIRD_REGION_WITNESSES));
    }
    witnesses
}

fn candidates(primary: NodeId, members: &Members) -> impl Iterator<Item = NodeId> {
    members
        .others
        .iter()
        .filter(move |(node, member)| **node != primary && member.health != Health::Dead)
        .map(|(node, _)| *node)
}

fn region_of(node: NodeId, members: &Members) -> Option<&Region> {
    members.get(node)?.region.as_ref()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::held::HeldCopies;
    use crate::members::tests::members;
    use crate::{Batch, Process};

    const PRIMARY: Process = Process {
        node: 11,
        incarnation: 1,
    };

    /// The finding of the only standby of a silent primary. Each answer says whether the node has reached the primary.
    fn finding(own: NodeId, others: &[NodeId], answers: &[(NodeId, bool)]) -> Option<Finding> {
        let began = Instant::now();
        let config = Config::default();
        let mut members = members(own, others);
        members
            .others
            .get_mut(&PRIMARY.node)
            .expect("a member")
            .health = Health::Silent;
        let batch = Batch {
            primary: PRIMARY,
            is_first: true,
            line: vec![own],
            ..Batch::default()
        };
        let mut held = HeldCopies::default();
        held.store(own, 1, Duration::ZERO, batch, began)
            .expect("stored");
        let replica = held.get(PRIMARY).expect("a replica");
        let (mut probe_round, _) = ProbeRound::begin(1, own, replica, &members, &config, began);
        probe_round.handle_reply(PRIMARY.node, None, began);
        for &(node, is_alive) in answers {
            let report = Report {
                is_alive,
                ..Report::default()
            };
            probe_round.handle_reply(node, Some(report), began);
        }
        probe_round.conclude(replica, &members, &config, began + config.silence_timeout)
    }

    #[test]
    fn one_witness_is_needed_and_is_enough() {
        let finding = |answers| finding(12, &[11, 15, 21], answers);
        assert!(finding(&[]).is_none());
        assert!(matches!(finding(&[(15, false)]), Some(Finding::Failed(_))));
        assert!(matches!(
            finding(&[(15, false), (21, true)]),
            Some(Finding::Alive)
        ));
    }

    #[test]
    fn cluster_of_two_needs_no_witness() {
        assert!(matches!(finding(12, &[11], &[]), Some(Finding::Failed(_))));
    }

    #[test]
    fn broken_link_needs_the_third_region() {
        let finding = |answers| finding(21, &[11, 22, 31], answers);
        assert!(finding(&[(22, false)]).is_none());
        assert!(matches!(finding(&[(31, false)]), Some(Finding::Failed(_))));
    }

    #[test]
    fn witnesses_are_few_and_near_ones_come_first() {
        let others: Vec<NodeId> = (11..40).filter(|node| *node != 21).collect();
        let members = members(21, &others);
        assert_eq!(witnesses(24, &members), [25, 26, 27].into());
        assert_eq!(witnesses(11, &members), [12, 20, 22, 23, 30, 31].into());
    }
}
