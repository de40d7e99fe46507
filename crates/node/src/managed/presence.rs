//! Keeps a running node a member: it announces its addresses, and returns after it was removed for its absence.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_control_plane::{ControlPlane, Leader, Member};
use tandem_failover_io::{Replication, Standing};
use tandem_http_client::HttpClient;
use tandem_membership::enrolment::{
    Admission, Announced, Applicant, Enrolled, JoinError, LeaderClient,
};
use tandem_membership::nodes::Admission as Calls;
use tandem_membership::nodes::Nodes;
use tandem_trust::{Fingerprint, Trust};
use tokio::time::{Instant, sleep, timeout_at};

use super::invitation::{Credential, Invitation, RETRIES};
use super::prepare::Managed;
use crate::config::Config;

/// A Raft learner hears its leader once a second. A node is not told that it was removed, so it announces itself again
/// after this silence.
const MAX_SILENCE: Duration = Duration::from_secs(4);
/// How often a member checks that it still is one.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The least time between two warnings, while attempts keep failing.
const WARNING_INTERVAL: Duration = Duration::from_secs(30);
/// How long a stopping node tries to leave. It outlasts several elections, and fits into the grace period of a pod.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(30);

/// The task that keeps a node a member.
#[derive(Clone)]
pub struct Presence {
    nodes: Arc<Nodes>,
    replication: Arc<Replication>,
    admission: Admission,
    managed: Managed,
    own: Member,
    trust: Trust,
    http: Arc<HttpClient>,
    /// Selects the member to ask, so that one which is away does not stop the node.
    attempts: usize,
    warned_at: Option<Instant>,
    /// Whether this task has closed the node to new calls.
    has_drained: bool,
}

impl Presence {
    /// # Errors
    /// The node has no cluster, or `webhooks.ca` is unusable.
    pub fn new(
        config: &Config,
        managed: Managed,
        nodes: Arc<Nodes>,
        replication: Arc<Replication>,
        admission: Admission,
    ) -> Result<Self> {
        let plane = nodes.plane().clone();
        Ok(Self {
            nodes,
            replication,
            admission,
            managed,
            own: plane.cluster().context("no cluster")?.own.clone(),
            trust: plane.trust().context("no certificate")?.clone(),
            http: Arc::new(config.webhooks.http_client()?),
            attempts: 0,
            warned_at: None,
            has_drained: false,
        })
    }

    /// Runs until the cluster refuses the node and its last call has ended. Returns the refusal.
    pub async fn run(mut self) -> JoinError {
        loop {
            if let Err(refusal) = self.become_member().await {
                return refusal;
            }
            sleep(MAX_SILENCE).await;
            while self.is_member() {
                sleep(CHECK_INTERVAL).await;
            }
        }
    }

    /// Has the leader remove this node. [`Self::run`] must have ended, or the node would enrol again.
    ///
    /// # Errors
    /// The leader refuses, or none has agreed within 30 s.
    pub async fn leave(mut self) -> Result<(), JoinError> {
        let deadline = Instant::now() + LEAVE_TIMEOUT;
        let mut backoff = RETRIES;
        while let Ok(outcome) = timeout_at(deadline, self.ask_to_leave()).await {
            match outcome {
                Ok(()) | Err(JoinError::Refused(_)) => return outcome,
                Err(error) if Instant::now() >= deadline => return Err(error),
                Err(error) => tracing::debug!(%error, "an attempt to leave has failed"),
            }
            self.attempts += 1;
            backoff.wait().await;
        }
        Err(JoinError::Unavailable(
            "no leader has agreed in time".to_owned(),
        ))
    }

    async fn ask_to_leave(&self) -> Result<(), JoinError> {
        let mut leader = self.connect(&self.trust.anchors().authorities()).await?;
        leader
            .leave(self.plane().node_id(), &self.managed.secret)
            .await
    }

    fn plane(&self) -> &ControlPlane {
        self.nodes.plane()
    }

    fn is_member(&self) -> bool {
        let status = self.plane().status();
        let known = status.members.get(&status.node_id);
        let hears_leader = status
            .heard_leader
            .is_some_and(|silence| silence < MAX_SILENCE);
        known.is_some_and(|known| known.member == self.own)
            && (hears_leader || matches!(self.plane().leader(), Leader::Here))
    }

    async fn become_member(&mut self) -> Result<(), JoinError> {
        let mut backoff = RETRIES;
        while let Err(error) = self.announce().await {
            let (error, standing) = match self.other_cluster().await {
                Some(refusal) => (refusal, Standing::ClusterReplaced),
                None => (error, Standing::Removed),
            };
            if let JoinError::Refused(_) = error {
                self.replication.copies().set_standing(standing);
                self.refuse_new_calls(&error);
            }
            // A node with calls goes on asking, because an operator may still replace its token file.
            if matches!(error, JoinError::Refused(_)) && self.plane().calls().live() == 0 {
                return Err(error);
            }
            self.report(&error);
            self.attempts += 1;
            backoff.wait().await;
        }
        self.replication.copies().set_standing(Standing::Member);
        if std::mem::take(&mut self.has_drained) {
            self.nodes.set_admission(Calls::Open);
        }
        self.warned_at = None;
        Ok(())
    }

    /// The refusal for a node whose token is for another cluster. Only a new start can join that.
    async fn other_cluster(&self) -> Option<JoinError> {
        let invitation = self.managed.invitation.as_ref()?;
        let own = self.trust.anchors().authorities();
        invitation.is_for_another_cluster(&self.http, &own).await.ok()?.then(|| {
            JoinError::Refused(format!("its cluster does not answer, and its token or secret is for the one at {}: start it again to join that", invitation.url))
        })
    }

    /// The node would route new calls by a catalog that never changes again.
    fn refuse_new_calls(&mut self, error: &JoinError) {
        let nodes = &self.nodes;
        if !nodes.is_draining() {
            tracing::error!(%error, "this node is no member: it takes no new calls, and stops after its last one");
            nodes.set_admission(Calls::Drained);
            self.has_drained = true;
        }
    }

    fn report(&mut self, error: &JoinError) {
        // The first attempt often fails because the members start together.
        let is_due = self
            .warned_at
            .is_none_or(|at| at.elapsed() >= WARNING_INTERVAL);
        if is_due && self.attempts > 0 {
            tracing::warn!(%error, "this node cannot announce itself to its cluster, and keeps trying");
            self.warned_at = Some(Instant::now());
        } else {
            tracing::debug!(%error, "the announcement has failed");
        }
    }

    async fn announce(&self) -> Result<(), JoinError> {
        let node = self.plane().node_id();
        let secret = &self.managed.secret;
        // A leader that has moved may not reach itself at the address that the others know.
        if let Leader::Here = self.plane().leader() {
            self.plane().lead().await?;
            let enrolment = self.admission.identify(node, secret.hash())?;
            self.admission
                .announce(&enrolment, self.own.clone())
                .await?;
            return Ok(());
        }
        let mut leader = self.connect(&self.trust.anchors().authorities()).await?;
        if leader.announce(node, secret, &self.own).await? == Announced::Member {
            return Ok(());
        }
        self.enrol_again(&mut leader)
            .await
            .map_err(explain_absence)?;
        match leader.announce(node, secret, &self.own).await? {
            Announced::Member => Ok(()),
            Announced::NeedsToken => Err(JoinError::Unavailable("removed again".to_owned())),
        }
    }

    /// The node keeps its id, its log and its calls. It fetches a newer vault key as any member does.
    async fn enrol_again(&self, leader: &mut LeaderClient) -> Result<(), JoinError> {
        let failed =
            |error: std::io::Error| JoinError::Unavailable(format!("the data directory: {error}"));
        let applicant = Applicant {
            secret: &self.managed.secret,
            key: tokio::task::block_in_place(|| self.trust.next_key())
                .map_err(failed)?
                .public(),
            is_returning: true,
            region: &self.own.region,
            needs_vote: self.own.roles.voter,
        };
        let enrolled = match (
            leader.enrol(None, &applicant).await,
            &self.managed.invitation,
        ) {
            // The former token may be revoked, or the CA replaced. A join secret must always be proved again.
            (Err(JoinError::Refused(_)), Some(invitation)) if invitation.credential.is_some() => {
                self.enrol_with(invitation, &applicant).await?
            }
            (outcome, _) => outcome?,
        };
        tokio::task::block_in_place(|| self.trust.install(&enrolled.issued)).map_err(failed)?;
        tracing::info!("this node was removed while it was away, and has enrolled again");
        Ok(())
    }

    async fn enrol_with(
        &self,
        invitation: &Invitation,
        applicant: &Applicant<'_>,
    ) -> Result<Enrolled, JoinError> {
        match invitation.credential()? {
            // The server must satisfy the token's own pin, because the token may be that of another cluster.
            Credential::Token(token) => {
                let mut leader = self.connect(&[token.authority]).await?;
                leader.enrol(Some(&token), applicant).await
            }
            // The voters of other regions may have other secrets.
            Credential::Secret(secret) => {
                let mut voter = invitation
                    .url
                    .connect_with_secret(&self.http, &secret)
                    .await?;
                voter.enrol(None, applicant).await
            }
        }
    }

    /// Asks the voters that this node knows and the URL of `--join` in turn.
    async fn connect(&self, authorities: &[Fingerprint]) -> Result<LeaderClient, JoinError> {
        let status = self.plane().status();
        let others = status
            .members
            .iter()
            .filter(|(id, _)| **id != status.node_id);
        let voters: Vec<_> = others.filter(|(_, known)| known.is_voter).collect();
        let voter = voters.get(self.attempts % (voters.len() + 1));
        match (voter, &self.managed.invitation) {
            (Some((_, voter)), _) => {
                LeaderClient::connect(&voter.member.address, authorities).await
            }
            (None, Some(invitation)) => invitation.url.connect(&self.http, authorities).await,
            (None, None) => Err(JoinError::Unavailable("no leader is known".to_owned())),
        }
    }
}

fn explain_absence(error: JoinError) -> JoinError {
    match error {
        JoinError::Refused(cause) | JoinError::Untrusted(cause) => JoinError::Refused(format!(
            "this node has left or was removed because it stayed away, and returns only with a valid token in --token or \
             --token-file, or with --join-secret-file; its data directory can stay: {cause}"
        )),
        JoinError::Unavailable(_) => error,
    }
}
