//! The changes that the leader makes for a node that joins or leaves. Each may be repeated after any failure.
//!
//! A node first *enrols* with a token, and gets an id and a certificate; its `Enrolment` in the catalog has the stage
//! that it has reached. Once it runs, it *announces* its address, and becomes a member of the Raft cluster.

use std::sync::Arc;
use std::time::Instant;

use tandem_catalog::joining::{
    Application, Enrolment, JoinCommand, JoinRefusal, JoinRole, JoinStage, SecretHash, SecretSpec,
};
use tandem_catalog::{Actor, Command};
use tandem_consensus::{Member, NodeId, SchemaLevel};
use tandem_control_plane::ControlPlane;
use tandem_health::{Check, Incident};
use tandem_model::Region;
use tandem_trust::{Fingerprint, Issued, PublicKey};
use tokio::sync::RwLock;

use super::change_budgets::ChangeBudgets;
use super::requests::Requests;
use crate::Membership;
use crate::certificates::Certificates;
use crate::enrolment::error::JoinError;
use crate::enrolment::token::is_superseded;

/// The author of these changes in the history.
const ACTOR: &str = "tandem";

/// Admits and removes nodes. Its methods fail on a node that does not lead. Clones share their state.
#[derive(Clone)]
pub struct Admission {
    plane: ControlPlane,
    /// `None` without TLS between the nodes.
    certificates: Option<Certificates>,
    /// A removal is two changes. It excludes enrolments, so that it cannot remove a node that has returned in between.
    removal: Arc<RwLock<()>>,
    requests: Arc<Requests>,
    budgets: Arc<ChangeBudgets>,
    has_last_copy: Arc<dyn Fn(NodeId) -> bool + Send + Sync>,
}

/// The answer to a node that announces itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Announced {
    /// It is a member, with the announced addresses and roles.
    Member,
    /// It must enrol again: it was removed because it stayed away, or its token was revoked before it became a member.
    NeedsToken,
}

impl Admission {
    /// Create one for each node, and share it between the enrolment service and the sweeper. `has_last_copy` tells
    /// whether a member that does not run has data that no other member has.
    #[must_use]
    pub fn new(
        membership: &Membership,
        has_last_copy: impl Fn(NodeId) -> bool + Send + Sync + 'static,
    ) -> Self {
        Self {
            plane: membership.nodes.plane().clone(),
            certificates: membership.certificates.clone(),
            removal: Arc::default(),
            requests: Arc::default(),
            budgets: Arc::new(ChangeBudgets::new()),
            has_last_copy: Arc::new(has_last_copy),
        }
    }

    pub(super) fn requests(&self) -> &Requests {
        &self.requests
    }

    /// The authority that signs; `None` if the cluster has none of its own.
    pub(super) fn authority(&self) -> Option<Fingerprint> {
        self.certificates.as_ref()?.authority()
    }

    /// Records this node as the founder of its cluster, so that it can announce other addresses later.
    ///
    /// # Errors
    /// [`JoinError::Unavailable`].
    pub async fn found(&self, secret: SecretHash) -> Result<(), JoinError> {
        let first = Enrolment {
            node: self.plane.node_id(),
            secret,
            token: None,
            region: None,
            role: JoinRole::Voter,
            stage: JoinStage::Joined,
            schema_level: SchemaLevel::own().number(),
        };
        self.record(JoinCommand::Found(Box::new(first))).await
    }

    /// Puts a join secret into the list of tokens, unless it is there with these settings.
    pub(super) async fn list_secret(&self, spec: &SecretSpec) -> Result<(), JoinError> {
        let catalog = self.plane.cluster_catalog();
        let entry = catalog.joining().token(&spec.id);
        if entry.is_some_and(|entry| spec.is_listed_as(entry)) {
            return Ok(());
        }
        self.budgets.take(Some(&spec.id), Instant::now())?;
        self.record(JoinCommand::ListSecret(Box::new(spec.clone())))
            .await
    }

    /// Checks a token against this node's catalog, and returns its role. This changes nothing and waits for nothing.
    pub(super) fn check(&self, application: &Application) -> Result<JoinRole, JoinError> {
        let catalog = self.plane.cluster_catalog();
        let joining = catalog.joining();
        let token = joining.authenticate(application)?;
        if is_superseded(token, self.authority()) {
            return Err(JoinError::Refused(format!(
                "the join token {} pins a CA that has been replaced: create another with `tandem cluster token create`",
                token.id
            )));
        }
        let known = joining.enrolment_with(application.node_secret);
        if let Some(known) = known {
            self.check_not_removed(known)?;
        }
        let has_used = known.is_some_and(|known| known.token.as_ref() == Some(&token.id));
        if !has_used && token.has_lost_its_key(catalog.api_keys(), tandem_telemetry::now()) {
            return Err(JoinRefusal::KeyEnded(token.id.clone()).into());
        }
        joining
            .enrol(application, tandem_telemetry::now())
            .inspect_err(report_if_full)?;
        self.plane
            .check_release(SchemaLevel::new(application.schema_level))
            .map_err(|cause| {
                JoinError::Refused(format!("this node cannot join, because {cause}"))
            })?;
        Ok(token.spec.role)
    }

    /// Gives an id and a certificate to a node that has passed [`Self::check`].
    pub(super) async fn enrol(
        &self,
        application: Application,
        key: &PublicKey,
    ) -> Result<Issued, JoinError> {
        self.budgets
            .take(Some(&application.token), Instant::now())?;
        let _no_removal = self.removal.read().await;
        let secret = application.node_secret;
        let token = application.token.clone();
        self.record(JoinCommand::Enrol(Box::new(application)))
            .await?;
        let catalog = self.plane.cluster_catalog();
        let enrolment = catalog.joining().enrolment_with(secret);
        let Enrolment { node, role, .. } = **enrolment.ok_or(JoinRefusal::Removed)?;
        let _request = self.requests.open(node);
        let certificates = self
            .certificates
            .as_ref()
            .ok_or(JoinRefusal::UnknownToken)?;
        let pinned = certificates.pin(node, key, role == JoinRole::Voter).await;
        pinned.map_err(JoinError::unavailable)?;
        let issued = certificates.issue(node, key);
        let issued = issued.map_err(JoinError::unavailable)?;
        tracing::info!(node, %token, "a node has enrolled");
        Ok(issued)
    }

    /// The enrolment of the node that has this id and secret.
    ///
    /// # Errors
    /// [`JoinError::Refused`] if the node was removed for good.
    pub fn identify(&self, node: NodeId, secret: SecretHash) -> Result<Arc<Enrolment>, JoinError> {
        let catalog = self.plane.cluster_catalog();
        let enrolment = catalog.joining().enrolment(node);
        let enrolment = enrolment.filter(|enrolment| enrolment.secret == secret);
        let enrolment = enrolment.ok_or(JoinRefusal::Removed)?;
        self.check_not_removed(enrolment)?;
        Ok(Arc::clone(enrolment))
    }

    /// Makes a node a member, or updates its entry.
    ///
    /// # Errors
    /// [`JoinError`].
    pub async fn announce(
        &self,
        enrolment: &Enrolment,
        member: Member,
    ) -> Result<Announced, JoinError> {
        let node = enrolment.node;
        let _request = self.requests.open(node);
        if enrolment.stage == JoinStage::Absent || self.is_admission_revoked(enrolment) {
            return Ok(Announced::NeedsToken);
        }
        if member.roles.voter && enrolment.role == JoinRole::Gateway {
            return Err(JoinError::Refused(format!(
                "node {node} has joined with a gateway's token, which makes no voter: remove \"voter\" from node.roles"
            )));
        }
        let region = Region::try_new(&member.region)
            .map_err(|error| JoinError::Refused(format!("region: {error}")))?;
        self.plane
            .cluster_catalog()
            .joining()
            .check_region(enrolment, &region)?;
        let known = self.plane.status().members.remove(&node);
        if known.as_ref().is_none_or(|known| known.member != member) {
            // Without the invitation, this node would close the connection to one that is no member yet.
            let _invitation = self.plane.trust().map(|trust| trust.invite(node));
            self.check_reachable(node, &member).await?;
            self.budgets
                .take(enrolment.token.as_ref(), Instant::now())?;
            if known.is_none() {
                self.vacate(&member.address, enrolment).await?;
            }
            // An operator may have removed the node while it was being asked.
            self.check_not_removed(enrolment)?;
            self.plane.add_learner(node, member.clone()).await?;
            tracing::info!(
                node,
                address = member.address,
                "a node has announced itself"
            );
        }
        if enrolment.stage == JoinStage::Admitted {
            self.note_membership(node, &member).await?;
        }
        Ok(Announced::Member)
    }

    /// Records that an admitted node has become a member.
    pub(super) async fn note_membership(
        &self,
        node: NodeId,
        member: &Member,
    ) -> Result<(), JoinError> {
        let to = if member.roles.voter {
            JoinStage::AwaitsVote
        } else {
            JoinStage::Joined
        };
        let from = JoinStage::Admitted;
        self.record(JoinCommand::Advance { node, from, to }).await
    }

    /// Removes a node at its own request.
    pub(super) async fn leave(&self, enrolment: &Enrolment) -> Result<(), JoinError> {
        let node = enrolment.node;
        if enrolment.token.is_none() || self.plane.voters().contains_key(&node) {
            return Err(JoinError::Refused(format!(
                "node {node} has a vote or has founded the cluster, so only an operator may remove it"
            )));
        }
        tracing::info!(node, "a gateway is leaving");
        self.remove_absent(enrolment).await
    }

    /// Removes a node without a vote so that it may return with a token.
    pub(super) async fn remove_absent(&self, enrolment: &Enrolment) -> Result<(), JoinError> {
        let _no_enrolment = self.removal.write().await;
        let Enrolment { node, stage, .. } = *enrolment;
        // The mark comes first. Without it, a missing member counts as removed by an operator.
        if stage != JoinStage::Absent {
            let from = stage;
            let to = JoinStage::Absent;
            self.record(JoinCommand::Advance { node, from, to }).await?;
        }
        let catalog = self.plane.cluster_catalog();
        let marked = catalog.joining().enrolment(node);
        let is_marked = marked.is_some_and(|marked| marked.stage == JoinStage::Absent);
        let member = self.plane.status().members.remove(&node);
        if is_marked && member.is_some_and(|member| !member.is_voter) {
            self.plane.remove(node).await?;
            tracing::info!(node, "an absent gateway was removed");
        }
        Ok(())
    }

    pub(super) async fn record(&self, command: JoinCommand) -> Result<(), JoinError> {
        let command = Command::Joining(command);
        self.plane.execute(Actor::new(ACTOR), command).await?;
        Ok(())
    }

    /// A member that the leader cannot reach would get no log, so the node learns of a wrong address before it is one.
    async fn check_reachable(&self, node: NodeId, member: &Member) -> Result<(), JoinError> {
        self.plane.reach(node, member).await.map_err(|error| {
            JoinError::Unavailable(format!(
                "the leader cannot reach this node at {} ({error}): open that port, or set --advertise",
                member.address
            ))
        })
    }

    /// Removes the members at an address where a new node has answered. They would seem alive as long as the new node
    /// runs.
    async fn vacate(&self, address: &str, successor: &Enrolment) -> Result<(), JoinError> {
        // The voters' secret is for machines that replace themselves without an operator, such as pods that lose their volumes.
        let replaces_voters = successor.is_by_secret() && successor.role == JoinRole::Voter;
        let catalog = self.plane.cluster_catalog();
        let members = self.plane.status().members.into_iter();
        for (node, former) in members.filter(|(_, one)| one.member.address == address) {
            let enrolment = catalog.joining().enrolment(node);
            match enrolment.filter(|one| one.token.is_some() && !former.is_voter) {
                Some(gateway) => self.remove_absent(gateway).await?,
                // Unlike a gateway, a removed voter cannot return with its disk, which may only have failed to mount.
                None if replaces_voters && (self.has_last_copy)(node) => {
                    return Err(JoinError::Unavailable(format!(
                        "node {node} is a member at {address}, and has the last copy of some data: start it with its disk, \
                         or give the data up with `tandem cluster remove {node} --force`"
                    )));
                }
                None if replaces_voters => {
                    self.plane.remove(node).await?;
                    tracing::info!(
                        node,
                        successor = successor.node,
                        "a voter was replaced by a new one at its address"
                    );
                }
                None => {
                    return Err(JoinError::Unavailable(format!(
                        "node {node} is a member at {address}: if it is gone for good, run `tandem cluster remove {node}`"
                    )));
                }
            }
        }
        Ok(())
    }

    /// A node that is no member yet is in no list, so an operator cannot remove it. The revocation of its token must stop it.
    fn is_admission_revoked(&self, enrolment: &Enrolment) -> bool {
        let catalog = self.plane.cluster_catalog();
        let token = enrolment
            .token
            .as_ref()
            .and_then(|id| catalog.joining().token(id));
        token.is_some_and(|token| token.is_revoked)
            && !self.plane.status().members.contains_key(&enrolment.node)
    }

    fn check_not_removed(&self, enrolment: &Enrolment) -> Result<(), JoinRefusal> {
        if enrolment.has_joined() && !self.plane.status().members.contains_key(&enrolment.node) {
            return Err(JoinRefusal::Removed);
        }
        Ok(())
    }
}

fn report_if_full(refusal: &JoinRefusal) {
    if *refusal == JoinRefusal::Full {
        Incident::new(Check::LimitReached, "members")
            .with_remedy("Remove the nodes that you do not know from `tandem cluster status`, and revoke their token or secret.")
            .raise(refusal);
    }
}
