//! The leader supervises the members: it compares their journals with its own, admits those with a new disk as
//! learners, restarts a replication that has stalled, and hands over to the region that should lead, or to another voter
//! if its own disk has stalled.
//!
//! In each *round*, the leader sends every member its last report and receives the member's description of itself
//! (`describe.rs`). From the answers it makes the *findings* of the next report: whose journal differs, and who needs
//! an operator. A member has a *new disk* if the random id of its data directory is not the one in the membership.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use openraft::async_runtime::watch::WatchReceiver;
use tokio::time::{Instant, sleep_until};

use super::Consensus;
use super::stalls::Stalls;
use super::successor::{Candidate, choose_successor};
use tandem_health::Check;

use crate::context::NodeContext;
use crate::describe::{NotAdmitted, check_admissible, describe};
use crate::generated::raft::{DescribeRequest, Description, Finding, LeaderReport};
use crate::member::Member;
use crate::peers::PeerError;
use crate::status::Role;
use crate::types::{DiskId, NodeId, RaftId};

/// The time between two rounds. A round takes longer while a member does not answer.
const INTERVAL: Duration = Duration::from_secs(1);

/// The rounds in a row in which a voter must want the lead. A node that keeps crashing must not get it each time.
const STEADY_ROUNDS: u32 = 5;

/// The entries that a voter may lack when it gets the lead. No change is recorded until it has them.
const MAX_HANDOVER_LAG: u64 = 100;

pub(crate) struct Supervisor {
    consensus: Consensus,
    /// For each voter that wants the lead, the number of rounds in a row in which it has wanted it.
    wanting_lead: BTreeMap<NodeId, u32>,
    stalls: Stalls,
}

/// A member's answer in one round.
struct Answer {
    id: RaftId,
    member: Member,
    description: Result<Description, PeerError>,
}

impl Supervisor {
    pub(crate) fn new(consensus: Consensus) -> Self {
        Self {
            consensus,
            wanting_lead: BTreeMap::new(),
            stalls: Stalls::default(),
        }
    }

    /// Runs a round each second while this node leads, until it is aborted.
    pub(crate) async fn run(mut self) {
        let mut changes = self.context().raft.server_metrics();
        loop {
            // openraft updates its other metrics only after it has signalled these. Reading those could miss an election,
            // and no further change need follow.
            let is_leader = {
                let server = changes.borrow_and_update();
                server.current_leader == Some(server.id) && server.vote.committed
            };
            if is_leader {
                let next = Instant::now() + INTERVAL;
                self.round().await;
                sleep_until(next).await;
                continue;
            }
            self.wanting_lead.clear();
            self.stalls = Stalls::default();
            if changes.changed().await.is_err() {
                return;
            }
        }
    }

    fn context(&self) -> &NodeContext {
        self.consensus.context()
    }

    async fn round(&mut self) {
        let answers = self.ask_members().await;
        let context = self.context();
        // Asking may take seconds, and another node may lead by now.
        if context.leader() != Some(context.id) {
            return;
        }
        let findings = answers.iter().map(|answer| answer.finding(context));
        // A leader without other members has no journal from which its own could differ.
        let findings = findings.chain((!answers.is_empty()).then(|| own_finding(context)));
        let findings =
            findings.inspect(|finding| log_change(&context.findings.of(finding.node_id), finding));
        let findings =
            findings.filter(|finding| finding.journal_differs || !finding.notice.is_empty());
        // Before disks are admitted, because that step reads the findings.
        context.findings.set(self.report(findings.collect()));
        // The other steps would wait for the disk.
        if context.latency.is_stalled() {
            self.step_aside(&answers).await;
            return;
        }
        self.restart_stalled(&answers);
        for answer in &answers {
            self.admit_new_disk(answer).await;
        }
        self.hand_over(&answers).await;
    }

    async fn ask_members(&self) -> Vec<Answer> {
        let context = self.context();
        let report = &self.report(context.findings.all());
        let membership = context.membership();
        let others = membership.nodes().filter(|(id, _)| **id != context.id);
        let answers = others.map(|(id, member)| async move {
            let request = DescribeRequest {
                report: Some(report.clone()),
                known_disk: id.disk.0,
                ..DescribeRequest::default()
            };
            Answer {
                id: *id,
                member: member.clone(),
                description: describe(context, id.node, member, request).await,
            }
        });
        join_all(answers).await
    }

    fn report(&self, findings: Vec<Finding>) -> LeaderReport {
        let context = self.context();
        let status = self.consensus.status();
        LeaderReport {
            term: status.term,
            revision: status.revision.0,
            journal: Some(context.hashes.newest()),
            key_check: context.key_check(),
            rotated_key_checks: context.rotated_key_checks(),
            obstacle: status.write_obstacle.unwrap_or_default(),
            findings,
        }
    }

    /// Restarts the replication to members that stay behind. openraft has no timer for that, and would wait for the next
    /// change.
    fn restart_stalled(&mut self, answers: &[Answer]) {
        let status = self.consensus.status();
        let behind = answers
            .iter()
            .filter(|answer| answer.candidate().is_some())
            .filter_map(|answer| {
                let matched = status.members.get(&answer.id.node)?.matched_index;
                (matched < status.last_log_index).then_some((answer.id, matched))
            });
        let stalled = self.stalls.observe(behind, Instant::now());
        if !stalled.is_empty() {
            self.context().network.restart_replication(stalled);
        }
    }

    /// Replaces a member whose disk is gone. A voter loses its vote by that, until an operator promotes it.
    async fn admit_new_disk(&self, answer: &Answer) {
        let Ok(description) = &answer.description else {
            return;
        };
        let context = self.context();
        let node = answer.id.node;
        let disk = DiskId(description.disk);
        if disk == answer.id.disk
            || context.findings.journal_differs(node)
            || check_admissible(context, node, description).is_err()
        {
            return;
        }
        let id = RaftId { node, disk };
        match self
            .consensus
            .replace_member(answer.id, id, answer.member.clone())
            .await
        {
            Ok(()) if answer.member.roles.voter => tracing::warn!(
                node,
                "a member has a new disk, and is a learner now: give it its vote with `tandem cluster promote {node}`"
            ),
            Ok(()) => tracing::info!(node, "a member has a new disk, and receives the log again"),
            Err(error) => tracing::debug!(node, %error, "a member's new disk is not admitted yet"),
        }
    }

    /// Transfers the leadership away from this node's stalled disk, if the other voters can do without it. Raft would
    /// never notice the stall, because heartbeats need no disk.
    async fn step_aside(&self, answers: &[Answer]) {
        // After a transfer, this node still takes itself for the leader, but no majority answers it any more.
        if self.context().check_quorum().is_err() {
            return;
        }
        let status = self.consensus.status();
        let voters = || status.members.iter().filter(|(_, member)| member.is_voter);
        // A stalled leader accepts no more changes, so a voter that works soon has them all.
        let candidates = answers
            .iter()
            .filter_map(Answer::candidate)
            .filter(|candidate| voters().any(|(node, _)| *node == candidate.node))
            .filter(|candidate| status.lag_of(candidate.node) == Some(0));
        let latency = self.context().latency.estimate();
        let Some(node) = choose_successor(latency, voters().count(), candidates) else {
            tracing::debug!(
                ?latency,
                "the disk has stalled, but no majority has quicker ones"
            );
            return;
        };
        tracing::warn!(
            node,
            "the disk of storage.dir has stalled: another voter takes over the leadership"
        );
        // This node must store the new term before it sees the result, so a timeout says nothing.
        if let Err(error) = self.consensus.transfer_leader(node).await {
            tracing::debug!(node, %error, "the transfer of the leadership is not confirmed");
        }
    }

    /// Transfers the leadership to a voter that has asked for it in `STEADY_ROUNDS` rounds in a row. A leader that is
    /// itself configured as preferred stays, so that nodes with different settings do not pass the leadership back and
    /// forth.
    async fn hand_over(&mut self, answers: &[Answer]) {
        let status = self.consensus.status();
        if self.context().profile.prefers_lead || status.state != Role::Leader {
            return;
        }
        let is_ready = |node: &NodeId| {
            status
                .members
                .get(node)
                .is_some_and(|member| member.is_voter)
                && status
                    .lag_of(*node)
                    .is_some_and(|lag| lag <= MAX_HANDOVER_LAG)
        };
        let wanting = answers.iter().filter(|answer| answer.wants_lead());
        let rounds = |node| {
            (
                node,
                self.wanting_lead.get(&node).map_or(1, |rounds| rounds + 1),
            )
        };
        self.wanting_lead = wanting
            .map(|answer| answer.id.node)
            .filter(is_ready)
            .map(rounds)
            .collect();
        let steady = self
            .wanting_lead
            .iter()
            .find(|(_, rounds)| **rounds >= STEADY_ROUNDS);
        let Some((&node, _)) = steady else {
            return;
        };
        self.wanting_lead.clear();
        match self.consensus.transfer_leader(node).await {
            Ok(()) => tracing::info!(node, "the lead has moved to cluster.leader_region"),
            Err(error) => tracing::debug!(node, %error, "the lead has not moved"),
        }
    }
}

impl Answer {
    fn wants_lead(&self) -> bool {
        self.candidate()
            .is_some_and(|candidate| candidate.wants_lead)
    }

    /// `None` if the member has not answered, or its disk or journal is not the expected one.
    fn candidate(&self) -> Option<Candidate> {
        let description = self.description.as_ref().ok()?;
        let is_sound = description.disk == self.id.disk.0 && !description.journal_differs;
        is_sound.then(|| Candidate {
            node: self.id.node,
            write_latency: Duration::from_millis(description.write_latency_ms.into()),
            wants_lead: description.wants_lead,
        })
    }

    fn finding(&self, context: &NodeContext) -> Finding {
        let node = self.id.node;
        let known = context.findings.of(node);
        let description = match &self.description {
            Ok(description) => description,
            Err(PeerError::Refused(text)) => {
                let notice = NotAdmitted::Refuses(text.clone()).to_string();
                return Finding { notice, ..known };
            }
            // A silent member keeps its last finding. The failure detector reports the silence.
            Err(_) => return known,
        };
        let agrees = description
            .journal
            .and_then(|journal| context.hashes.agrees_with(journal));
        let fault = if description.disk != self.id.disk.0 {
            check_admissible(context, node, description).err()
        } else {
            (!context.knows_key(description.key_check)).then_some(NotAdmitted::OtherKey)
        };
        Finding {
            node_id: node,
            journal_differs: description.journal_differs || agrees == Some(false),
            notice: fault.map(|fault| fault.to_string()).unwrap_or_default(),
        }
    }
}

fn own_finding(context: &NodeContext) -> Finding {
    Finding {
        node_id: context.id.node,
        journal_differs: context.hashes.is_unreadable() || context.own.has_repair(),
        notice: String::new(),
    }
}

fn log_change(before: &Finding, now: &Finding) {
    let node = now.node_id;
    match (before.journal_differs, now.journal_differs) {
        (false, true) => tracing::error!(
            check = Check::WritesRefused.name(),
            node,
            "a member's journal differs: changes are refused until `tandem cluster repair`, and calls continue"
        ),
        (true, false) => tracing::info!(node, "a member's journal no longer differs"),
        (false, false) | (true, true) => {}
    }
    if now.notice != before.notice && !now.notice.is_empty() {
        tracing::warn!(node, "a member needs an operator: {}", now.notice);
    }
}
