//! Passes the log's members to `Peers` and `Trust`, which decide which nodes may connect, and reads the cluster's
//! certificate authorities from the catalog.
//!
//! A node's *pin* is the catalog's record of its public key, and of whether it may vote.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_consensus::{CONTACT_TIMEOUT, Leader, MembershipError, NodeId, Role};
use tandem_tasks::coarse_deadline;
use tandem_trust::{Anchors, MemberList, Trust};
use tokio::time::timeout_at;

use super::ControlPlane;

/// How often [`ControlPlane::follow_members`] looks whether the leader is still heard.
const CONTACT_INTERVAL: Duration = Duration::from_millis(500);

impl ControlPlane {
    /// The node's certificate and the peers that it accepts; `None` without TLS between the nodes.
    #[must_use]
    pub fn trust(&self) -> Option<&Trust> {
        self.peers().trust()
    }

    /// The address of each voter.
    #[must_use]
    pub fn voters(&self) -> BTreeMap<NodeId, String> {
        self.members().voters()
    }

    /// The version of the newest membership, if the node is in it.
    #[must_use]
    pub fn membership_with(&self, node: NodeId) -> Option<u64> {
        let members = self.members();
        members.contains(node).then(|| members.version())
    }

    /// The authorities and the voters, as a node stores them.
    #[must_use]
    pub fn anchors(&self) -> Anchors {
        let voters = self.voters().into_values().collect();
        Anchors::new(self.cluster_catalog().trust().authorities(), voters)
    }

    /// Waits until the catalog's authorities have a later epoch.
    pub async fn authorities_after(&self, epoch: u64) {
        let mut revisions = self.inner.view.revision();
        let is_later = |_: &_| self.cluster_catalog().trust().authorities().epoch > epoch;
        // The view lives as long as this handle.
        let _ = revisions.wait_for(is_later).await;
    }

    /// Whether this node has heard the leader in the last seconds, or as the leader a majority.
    #[must_use]
    pub fn hears_leader(&self) -> bool {
        let status = self.status();
        let is_recent = |silence| silence < CONTACT_TIMEOUT;
        status.heard_leader.is_some_and(is_recent)
            || (status.state == Role::Leader && self.voters().len() == 1)
    }

    /// Keeps the members of [`Self::peers`] and [`Self::trust`] current. Runs until it is dropped.
    pub async fn follow_members(&self) {
        loop {
            let changed = self.consensus().members_changed();
            self.publish_members();
            // Both outcomes lead to the next round.
            let _ = timeout_at(coarse_deadline(CONTACT_INTERVAL), changed).await;
        }
    }

    pub(super) fn publish_members(&self) {
        self.peers().set_members(|| self.members().addresses());
        let Some(trust) = self.trust() else {
            return;
        };
        trust.set_member_list(|| {
            let members = self.members();
            MemberList {
                version: members.version(),
                addresses: members.addresses(),
                hears_leader: self.hears_leader(),
            }
        });
    }

    /// In a cluster with its own authority, only a node with a pinned key can be a member, and only with the right kind
    /// of pin a voter.
    pub(super) fn check_pin(&self, node: NodeId, as_voter: bool) -> Result<(), MembershipError> {
        let catalog = self.cluster_catalog();
        // Only the leader's catalog is sure to have the pin, and other nodes refuse the change anyway.
        let is_checked = self.trust().is_some() && self.leader() == Leader::Here;
        if !is_checked || catalog.trust().authorities().accepts_files() {
            return Ok(());
        }
        let pin = catalog.trust().pin(node);
        if !pin.ok_or(MembershipError::NoCertificate(node))?.may_vote && as_voter {
            return Err(MembershipError::GatewayOnly(node));
        }
        Ok(())
    }
}
