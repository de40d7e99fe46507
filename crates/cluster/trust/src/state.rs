//! A node's view of members and certificate authorities at one moment, and the `PeerStatus` that follows from it
//! for the peer of a connection. This module does no I/O.
//!
//! *Anchors* are the accepted authorities. A *file* is a certificate that the operator has configured in
//! `[cluster.tls]`; it names no node.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_catalog::trust::Fingerprint;

use crate::anchors::{Anchors, Root};
use crate::authority::AuthorityKey;
use crate::file_keys::FileKeys;
use crate::identity::Identity;
use crate::peer::{Peer, Proof};
use crate::refusal::Refusal;

/// The members of the cluster, as a node knows them.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct MemberList {
    /// Increases with each change of the membership, alike on all nodes; 0 for an empty log.
    pub version: u64,
    /// The address of each member, as `host:port`.
    pub addresses: BTreeMap<u64, String>,
    /// Whether the node leads, or hears the leader. Otherwise it may have missed changes.
    pub hears_leader: bool,
}

/// The rights of a peer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum PeerStatus {
    /// It is a member, and may use all services.
    Member,
    /// It has joined later than this node's log reaches. It may have been removed since, so it may only use Raft's
    /// service, to bring this node's log up to date.
    Newcomer,
    /// It is a member whose connection is older than the last rotation of the certificate authority. Only the streams
    /// that carry calls go on.
    Outdated,
    Refused(Refusal),
}

#[derive(Default)]
pub(crate) struct State {
    /// This node's certificate and key, if the cluster's own authority has issued one.
    pub(crate) identity: Option<Arc<Identity>>,
    pub(crate) anchors: Anchors,
    /// The parsed authorities of `anchors`.
    pub(crate) roots: Vec<Root>,
    pub(crate) authority_keys: BTreeMap<Fingerprint, Arc<AuthorityKey>>,
    pub(crate) member_list: MemberList,
    /// The node of each [`crate::Invitation`].
    pub(crate) invited: Vec<u64>,
    pub(crate) file_keys: FileKeys,
    /// See [`crate::Trust::generation`].
    pub(crate) generation: u64,
}

impl MemberList {
    /// The members at an address. A node that has replaced another may have the same one.
    pub(crate) fn members_at(&self, address: &str) -> Vec<u64> {
        let members = self.addresses.iter().filter(|(_, known)| *known == address);
        members.map(|(node, _)| *node).collect()
    }
}

impl State {
    pub(crate) fn peer_status(&self, peer: &Peer) -> PeerStatus {
        match &peer.proof {
            Err(refusal) => PeerStatus::Refused(refusal.clone()),
            Ok(Proof::File) => self.peer_status_of_file(peer),
            Ok(Proof::Node {
                certificate,
                signers,
            }) => {
                let is_trusted = signers.iter().any(|signer| self.trusts(*signer));
                let claims = &certificate.claims;
                let is_new = claims.membership > self.member_list.version
                    || self.invited.contains(&claims.node);
                if self.member_list.addresses.contains_key(&claims.node) {
                    member(is_trusted)
                } else if is_trusted && is_new {
                    PeerStatus::Newcomer
                } else {
                    PeerStatus::Refused(Refusal::Removed)
                }
            }
        }
    }

    /// Accepts other authorities from now on, and returns those that are no longer accepted.
    pub(crate) fn set_anchors(&mut self, anchors: Anchors) -> Vec<Fingerprint> {
        let drops_files = self.anchors.accepts_files() && !anchors.accepts_files();
        let before = std::mem::replace(&mut self.roots, anchors.roots());
        self.anchors = anchors;
        let dropped: Vec<_> = before
            .iter()
            .map(|root| root.id)
            .filter(|id| !self.trusts(*id))
            .collect();
        self.authority_keys.retain(|id, _| !dropped.contains(id));
        if drops_files || !dropped.is_empty() {
            self.generation += 1;
        }
        dropped
    }

    fn trusts(&self, authority: Fingerprint) -> bool {
        self.roots.iter().any(|root| root.id == authority)
    }

    fn peer_status_of_file(&self, peer: &Peer) -> PeerStatus {
        let key = peer.key.as_ref();
        if !key.is_some_and(|key| self.file_keys.is_removed(key.fingerprint())) {
            return member(self.anchors.accepts_files());
        }
        // While this node was away, the removed node may have been added again, and may lead now.
        if !self.member_list.hears_leader && self.anchors.accepts_files() {
            return PeerStatus::Newcomer;
        }
        PeerStatus::Refused(Refusal::Removed)
    }
}

fn member(is_trusted: bool) -> PeerStatus {
    if is_trusted {
        PeerStatus::Member
    } else {
        PeerStatus::Outdated
    }
}
