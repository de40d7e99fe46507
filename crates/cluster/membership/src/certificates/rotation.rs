//! The leader's part in certificates: it creates the cluster's first certificate authority (CA), and replaces the CA in
//! a *rotation*.
//!
//! A rotation has two steps. While it is `Announcing`, all nodes learn to accept the new CA, and the voters get its
//! key. While it is `Reissuing`, the new CA signs, and each node gets a certificate from it. Heartbeats show how far
//! each node has come. Each step is in the log, so that any later leader continues it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_catalog::trust::{Authorities, Authority, Fingerprint, Pin, Rotation, TrustCommand};
use tandem_control_plane::{Leader, MemberStatus, NodeId};
use tandem_tasks::coarse_sleep;
use tandem_trust::{AuthorityKey, Trust};

use super::signer::{IssueError, Signer};
use super::{TICK, on_disk};
use crate::nodes::{HEARTBEAT_EXPIRY, Nodes};

/// How long a step waits for members that do not answer. They get their certificates when they are back.
const AWAY_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a leader waits for the key of the announced authority, before it takes the key as lost.
const KEY_TIMEOUT: Duration = Duration::from_secs(10);

type Members = BTreeMap<NodeId, MemberStatus>;

pub(super) struct Rotator {
    signer: Arc<Signer>,
    nodes: Arc<Nodes>,
    /// The number of changes of the accepted CAs, as last seen.
    epoch: u64,
    /// Since when this node leads in that epoch.
    since: Instant,
}

impl Rotator {
    pub(super) fn new(signer: Arc<Signer>, nodes: Arc<Nodes>) -> Self {
        Self {
            signer,
            nodes,
            epoch: 0,
            since: Instant::now(),
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(mut self) {
        loop {
            let authorities = self.signer.authorities();
            let is_leader = self.signer.plane().leader() == Leader::Here;
            if !is_leader || authorities.epoch != self.epoch {
                self.epoch = authorities.epoch;
                self.since = Instant::now();
            }
            if is_leader && let Err(error) = self.advance(&authorities).await {
                tracing::debug!(%error, "a step of the authority's rotation is not made yet");
            }
            coarse_sleep(TICK).await;
        }
    }

    async fn advance(&self, authorities: &Authorities) -> Result<(), IssueError> {
        if self.needs_first_authority() {
            return self.create_first_authority().await;
        }
        let (Some(rotation), Some(newest)) = (authorities.rotation(), authorities.newest()) else {
            return Ok(());
        };
        let members = self.signer.plane().status().members;
        if authorities.replaces_files {
            self.pin_file_keys(&members).await?;
        }
        self.nodes.refresh_heartbeats().await;
        let is_key_lost = self.signer.trust().authority_key(newest.id).is_none()
            && self.since.elapsed() >= KEY_TIMEOUT;
        let command = match rotation {
            Rotation::Announcing if is_key_lost => {
                announcement(&self.signer, Some(newest.id)).await?
            }
            _ if !self.is_step_done(authorities, &members) => return Ok(()),
            Rotation::Announcing => TrustCommand::Activate(newest.id),
            Rotation::Reissuing => TrustCommand::Finish {
                authority: newest.id,
                members: members.into_keys().collect(),
            },
        };
        self.signer.record(command).await?;
        tracing::info!(authority = ?newest.id, step = ?rotation, "a step of the authority's rotation has ended");
        Ok(())
    }

    /// Whether this is the only node of a new or restored cluster. The keys of a restored one are not in its backup.
    fn needs_first_authority(&self) -> bool {
        let trust = self.signer.trust();
        let lacks_authority = match self.signer.authorities().newest() {
            Some(newest) => trust.authority_key(newest.id).is_none(),
            None => trust.is_managed(),
        };
        lacks_authority && self.signer.plane().status().members.len() == 1
    }

    /// Creates the CA of a new or restored cluster, and pins this node's key.
    async fn create_first_authority(&self) -> Result<(), IssueError> {
        let plane = self.signer.plane();
        // After a start, the end of the log may not be applied yet.
        plane.lead().await.map_err(IssueError::failed)?;
        if !self.needs_first_authority() {
            return Ok(());
        }
        let authority = make_authority(&self.signer, None).await?;
        let key = on_disk(self.signer.trust(), Trust::next_key).await;
        let id = authority.id;
        let command = TrustCommand::Found {
            authority,
            node: plane.node_id(),
            key: key.map_err(IssueError::failed)?.public().fingerprint(),
        };
        self.signer.record(command).await?;
        tracing::info!(authority = ?id, "made the cluster's authority");
        Ok(())
    }

    /// Prepares the change from an operator's certificate files to the cluster's own CA.
    ///
    /// The CA certifies only a key that the log has *pinned* to a node id. A certificate file names no node, so each
    /// member is pinned to the key that has answered at its address.
    async fn pin_file_keys(&self, members: &Members) -> Result<(), IssueError> {
        let trust = self.signer.trust();
        for (&node, status) in members {
            let key = if node == self.signer.plane().node_id() {
                trust.key().map(|key| key.fingerprint())
            } else {
                trust.file_key(node)
            };
            let present = self.signer.pin(node);
            // Only the pin of a file's key is replaced, and never one that was made under a CA.
            let needs_pin = |key: &Fingerprint| {
                present.is_none_or(|pin| pin.authority.is_none() && pin.key != *key)
            };
            let Some(key) = key.filter(needs_pin) else {
                continue;
            };
            let pin = Pin {
                key,
                former_key: None,
                may_vote: status.is_voter || status.member.roles.voter,
                authority: None,
            };
            self.signer.set_pin(node, pin, present).await?;
        }
        Ok(())
    }

    /// A step needs a majority of the voters, and every member that answers.
    fn is_step_done(&self, authorities: &Authorities, members: &Members) -> bool {
        let may_skip = self.since.elapsed() >= AWAY_TIMEOUT;
        let mut voters = 0;
        let mut ready_voters = 0;
        for (&node, status) in members {
            let is_ready = self.is_ready(authorities, node, status.is_voter);
            if !is_ready && (!may_skip || self.answers(node)) {
                return false;
            }
            voters += usize::from(status.is_voter);
            ready_voters += usize::from(status.is_voter && is_ready);
        }
        2 * ready_voters > voters
    }

    fn answers(&self, node: NodeId) -> bool {
        let heartbeat = self.nodes.heartbeat_of(node);
        heartbeat.is_some_and(|(_, age)| age < HEARTBEAT_EXPIRY)
    }

    fn is_ready(&self, authorities: &Authorities, node: NodeId, is_voter: bool) -> bool {
        let heartbeat = self.nodes.heartbeat_of(node);
        let Some(report) = heartbeat.and_then(|(heartbeat, _)| heartbeat.certificate) else {
            return false;
        };
        if authorities.rotation() == Some(Rotation::Reissuing) {
            return report.authority == authorities.active_id();
        }
        report.epoch >= authorities.epoch && (report.has_newest_key || !is_voter)
    }
}

/// Makes the next CA, and returns the command that announces it. `instead_of` is an announced CA whose key is lost.
pub(super) async fn announcement(
    signer: &Signer,
    instead_of: Option<Fingerprint>,
) -> Result<TrustCommand, IssueError> {
    let authority = make_authority(signer, signer.authorities().active.as_ref()).await?;
    Ok(TrustCommand::Announce {
        authority,
        instead_of,
    })
}

/// The key is on disk before the log names it.
async fn make_authority(
    signer: &Signer,
    predecessor: Option<&Authority>,
) -> Result<Authority, IssueError> {
    let key = AuthorityKey::generate();
    let trust = signer.trust();
    let predecessor = predecessor.and_then(|one| Some((one, trust.authority_key(one.id)?)));
    let authority = match predecessor {
        Some((public, secret)) => secret.successor(public, &key),
        None => key.authority(),
    };
    let stored = on_disk(trust, |trust| trust.keep_authority_key(key)).await;
    stored.map_err(IssueError::failed)?;
    authority.map_err(IssueError::failed)
}
