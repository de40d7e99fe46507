//! The leader's rounds over the enrolled nodes: it finishes their joining, and removes those that stay away.
//!
//! A node is *enrolled* once the leader has accepted its token. Its `JoinStage` then goes from `Admitted` (no member
//! yet) over `AwaitsVote` (only if it is to be a voter) to `Joined`. `Absent` marks a node that was removed because it
//! stayed away. Each round takes at most one `Step` for each node.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::joining::{Enrolment, JoinCommand, JoinStage, Joining};
use tandem_consensus::{MemberStatus, NodeId, Status};
use tandem_control_plane::{ControlPlane, Leader};
use tandem_tasks::coarse_sleep;
use tokio::time::Instant;

use super::absences::Absences;
use super::admission::Admission;
use crate::enrolment::error::JoinError;
use crate::nodes::{HEARTBEAT_EXPIRY, Nodes};
use crate::promotion;

const INTERVAL: Duration = Duration::from_millis(500);
/// How long a node that has proved a join secret may take to become a member, before it must prove one again. Otherwise a
/// hostile node could stay enrolled, unseen in the list of members, and join after the secret was changed.
const SECRET_ADMISSION_TIMEOUT: Duration = Duration::from_secs(60);

/// Runs on every member, and acts only on the leader of a cluster that has its own certificate authority.
pub struct Sweeper {
    nodes: Arc<Nodes>,
    admission: Admission,
    remove_after: Duration,
    absences: Absences,
}

/// The next step for one node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Step {
    /// Its announcement was interrupted.
    NoteMembership,
    Promote,
    /// It has its vote, or no longer wants one. After this it is never promoted by itself, so that a demotion lasts.
    Settle,
    RemoveAbsent,
    /// An operator has removed it.
    Forget,
}

impl Sweeper {
    /// `remove_after` is how long a node without a vote may stay away.
    #[must_use]
    pub fn new(nodes: Arc<Nodes>, admission: Admission, remove_after: Duration) -> Self {
        Self {
            nodes,
            admission,
            remove_after,
            absences: Absences::default(),
        }
    }

    /// Runs until it is aborted.
    pub async fn run(mut self) {
        loop {
            let begun = Instant::now();
            coarse_sleep(INTERVAL).await;
            if self.is_in_charge().await {
                self.round(begun.elapsed()).await;
            } else {
                self.absences = Absences::default();
            }
        }
    }

    fn plane(&self) -> &ControlPlane {
        self.nodes.plane()
    }

    /// A leader without a majority may be the one that is cut off.
    async fn is_in_charge(&self) -> bool {
        matches!(self.plane().leader(), Leader::Here)
            && self.admission.authority().is_some()
            && self.plane().lead().await.is_ok()
    }

    async fn round(&mut self, elapsed: Duration) {
        // In this order, because a node is a member before the catalog says so.
        let catalog = self.plane().cluster_catalog();
        let status = self.plane().status();
        let joining = catalog.joining();
        let away = self.away(joining);
        self.absences
            .observe(status.term, elapsed, away.into_iter());

        for enrolment in joining.enrolments() {
            let node = enrolment.node;
            let member = status.members.get(&node);
            let is_overdue = self.absences.of(node) >= self.max_absence(enrolment);
            let Some(step) = next_step(enrolment, member, is_overdue) else {
                continue;
            };
            if let Err(error) = self.take(step, enrolment, member).await {
                tracing::debug!(node, ?step, %error, "left for the next round");
            }
        }
        self.take_node_ids(joining, &status).await;
    }

    /// The nodes without a sign of life. Removed ones are left out, so that their time begins anew when they return. The
    /// time of a node that has only proved a secret runs whatever it sends.
    fn away(&self, joining: &Joining) -> Vec<NodeId> {
        let senders = self.admission.requests().take_senders();
        joining
            .enrolments()
            .filter(|enrolment| enrolment.stage != JoinStage::Absent)
            .filter(|enrolment| {
                let is_present = senders.contains(&enrolment.node) || self.is_heard(enrolment.node);
                !is_present || is_admitted_by_secret(enrolment)
            })
            .map(|enrolment| enrolment.node)
            .collect()
    }

    fn max_absence(&self, enrolment: &Enrolment) -> Duration {
        if is_admitted_by_secret(enrolment) {
            SECRET_ADMISSION_TIMEOUT
        } else {
            self.remove_after
        }
    }

    fn is_heard(&self, node: NodeId) -> bool {
        let heartbeat = self.nodes.heartbeat_of(node);
        heartbeat.is_some_and(|(_, age)| age < HEARTBEAT_EXPIRY)
    }

    async fn take(
        &self,
        step: Step,
        enrolment: &Enrolment,
        member: Option<&MemberStatus>,
    ) -> Result<(), JoinError> {
        let node = enrolment.node;
        match step {
            Step::NoteMembership => match member {
                Some(known) => self.admission.note_membership(node, &known.member).await,
                None => Ok(()),
            },
            Step::Promote => self.promote(node).await,
            Step::Settle => self.settle(node).await,
            Step::RemoveAbsent => self.admission.remove_absent(enrolment).await,
            Step::Forget => self.admission.record(JoinCommand::Forget(node)).await,
        }
    }

    /// The second voter of a cluster is needed for every change, so a node must run to get its vote.
    async fn promote(&self, node: NodeId) -> Result<(), JoinError> {
        let heartbeat = self.nodes.heartbeat_of(node);
        if !self.is_heard(node) || !heartbeat.is_some_and(|(heartbeat, _)| heartbeat.is_ready) {
            return Ok(());
        }
        promotion::promote(self.plane(), node).await?;
        tracing::info!(node, "a node has caught up, and is a voter");
        self.settle(node).await
    }

    async fn settle(&self, node: NodeId) -> Result<(), JoinError> {
        let from = JoinStage::AwaitsVote;
        let to = JoinStage::Joined;
        self.admission
            .record(JoinCommand::Advance { node, from, to })
            .await
    }

    /// Notes the ids of members that an operator has added, because a certificate names its node after the removal too.
    async fn take_node_ids(&self, joining: &Joining, status: &Status) {
        let last = status.members.keys().max().copied().unwrap_or_default();
        // An assigned id is higher than that of the leader, so it is never 1.
        if last > joining.last_node_id().max(1)
            && let Err(error) = self.admission.record(JoinCommand::TakeNodeIds(last)).await
        {
            tracing::debug!(last, %error, "the ids of the members are left for the next round");
        }
    }
}

fn is_admitted_by_secret(enrolment: &Enrolment) -> bool {
    enrolment.stage == JoinStage::Admitted && enrolment.is_by_secret()
}

fn next_step(
    enrolment: &Enrolment,
    member: Option<&MemberStatus>,
    is_overdue: bool,
) -> Option<Step> {
    let Some(member) = member else {
        return match enrolment.stage {
            JoinStage::Admitted => is_overdue.then_some(Step::RemoveAbsent),
            JoinStage::AwaitsVote | JoinStage::Joined => Some(Step::Forget),
            JoinStage::Absent => None,
        };
    };
    let is_removable = !member.is_voter && enrolment.token.is_some();
    let wants_vote = member.member.roles.voter && !member.is_voter;
    match enrolment.stage {
        JoinStage::Absent => is_removable.then_some(Step::RemoveAbsent),
        _ if is_removable && is_overdue => Some(Step::RemoveAbsent),
        JoinStage::Admitted => Some(Step::NoteMembership),
        JoinStage::AwaitsVote if wants_vote => Some(Step::Promote),
        JoinStage::AwaitsVote => Some(Step::Settle),
        JoinStage::Joined => None,
    }
}

#[cfg(test)]
mod tests {
    use tandem_catalog::joining::{JoinRole, SecretHash};
    use tandem_consensus::{Member, Roles};
    use tandem_model::JoinTokenId;

    use super::*;

    fn enrolment(stage: JoinStage) -> Enrolment {
        Enrolment {
            region: None,
            node: 2,
            secret: SecretHash([0; 32]),
            token: Some(JoinTokenId::from_random(1)),
            role: JoinRole::Voter,
            stage,
            schema_level: 0,
        }
    }

    fn member(is_voter: bool) -> MemberStatus {
        let roles = Roles {
            voter: true,
            ..Roles::default()
        };
        MemberStatus {
            member: Member {
                roles,
                ..Member::default()
            },
            is_voter,
            matched_index: None,
            journal_differs: false,
            notice: None,
        }
    }

    #[test]
    fn voters_and_the_founder_are_never_removed() {
        let joined = enrolment(JoinStage::Joined);
        let step = next_step(&joined, Some(&member(false)), true);
        assert_eq!(step, Some(Step::RemoveAbsent));
        assert_eq!(next_step(&joined, Some(&member(true)), true), None);
        let founder = Enrolment {
            token: None,
            ..joined
        };
        assert_eq!(next_step(&founder, Some(&member(false)), true), None);
    }

    #[test]
    fn demoted_voter_is_not_promoted_again() {
        let learner = member(false);
        let step = |stage| next_step(&enrolment(stage), Some(&learner), false);
        assert_eq!(step(JoinStage::AwaitsVote), Some(Step::Promote));
        assert_eq!(step(JoinStage::Joined), None);
    }

    #[test]
    fn interrupted_changes_are_finished() {
        let learner = member(false);
        let step = |stage| next_step(&enrolment(stage), Some(&learner), false);
        assert_eq!(step(JoinStage::Admitted), Some(Step::NoteMembership));
        assert_eq!(step(JoinStage::Absent), Some(Step::RemoveAbsent));
    }
}
