//! Decides which key gets a certificate, and signs it.
//!
//! The log has a *pin* for each node: the one public key that may be certified for it. The *authority* is the cluster's
//! CA. When that is replaced, each node must name a new key, which the leader pins.

use std::sync::Arc;

use tandem_catalog::trust::{Authorities, Fingerprint, Pin, TrustCommand};
use tandem_catalog::{Actor, Command};
use tandem_control_plane::{ControlPlane, ExecuteError, NodeId};
use tandem_trust::{Claims, Issued, PublicKey, Signing, Trust, now};

/// The author of the changes that nodes make by themselves.
const ACTOR: &str = "tandem";

/// Why a node gets no certificate from this one.
#[derive(Debug, thiserror::Error)]
pub enum IssueError {
    /// This node is no voter, or has not received the key yet. Try again, or at another voter.
    #[error("this node does not have the key of the cluster's CA")]
    NoAuthorityKey,
    /// The node has been removed, or this node's log is behind.
    #[error("node {0} is not a member of the cluster: let it join with a token")]
    NoMember(NodeId),
    /// The log has another key for the node, or none.
    #[error(
        "the cluster knows node {0} by another key: remove the node, and let it join with a token"
    )]
    OtherKey(NodeId),
    /// The node's next key could not be recorded. Only the leader can do that.
    #[error("the node's new key is not recorded: {0}")]
    NotRecorded(#[from] ExecuteError),
    /// A key could not be used or stored.
    #[error("{0}")]
    Failed(String),
}

/// The answer to a request for a renewal.
pub(super) enum Renewed {
    Issued(Box<Issued>),
    /// The authority has been replaced, and the node's key goes with it.
    NeedsNextKey,
}

pub(super) struct Signer {
    plane: ControlPlane,
    trust: Trust,
}

impl IssueError {
    pub(super) fn failed(cause: impl std::fmt::Display) -> Self {
        Self::Failed(cause.to_string())
    }
}

impl Signer {
    pub(super) fn new(plane: ControlPlane, trust: Trust) -> Self {
        Self { plane, trust }
    }

    pub(super) fn plane(&self) -> &ControlPlane {
        &self.plane
    }

    pub(super) fn trust(&self) -> &Trust {
        &self.trust
    }

    pub(super) fn authorities(&self) -> Arc<Authorities> {
        Arc::clone(self.plane.cluster_catalog().trust().authorities())
    }

    pub(super) fn pin(&self, node: NodeId) -> Option<Pin> {
        self.plane.cluster_catalog().trust().pin(node)
    }

    /// Answers a member that has proved to hold the key `caller`, and offers `next` as its successor.
    pub(super) async fn renew(
        &self,
        node: NodeId,
        caller: &PublicKey,
        next: Option<&PublicKey>,
    ) -> Result<Renewed, IssueError> {
        let active = self.authorities().active_id();
        let active = active.ok_or(IssueError::NoAuthorityKey)?;
        // Read before the check, so that a certificate never names a membership from which its node is missing.
        let membership = self.plane.membership_with(node);
        let membership = membership.ok_or(IssueError::NoMember(node))?;
        let pin = self.pin(node).ok_or(IssueError::OtherKey(node))?;
        let key = match choose_key(&pin, active, caller, next) {
            Choice::Pinned(key) => key,
            Choice::ToPin(_) if self.needs_vote_of(node, &pin) => {
                tracing::warn!(
                    node,
                    "a voter has missed a rotation, and keeps its old key until there is a leader"
                );
                caller
            }
            Choice::ToPin(key) => {
                self.replace_key(node, pin, key, active).await?;
                key
            }
            Choice::NeedsNextKey => return Ok(Renewed::NeedsNextKey),
            Choice::Refused => return Err(IssueError::OtherKey(node)),
        };
        let issued = self.sign(active, node, key, membership)?;
        Ok(Renewed::Issued(Box::new(issued)))
    }

    /// Signs for a pinned node that need not be a member yet.
    pub(super) fn issue(&self, node: NodeId, key: &PublicKey) -> Result<Issued, IssueError> {
        let active = self.authorities().active_id();
        let active = active.ok_or(IssueError::NoAuthorityKey)?;
        // A node that is no member yet must not count as new to anybody, in case it never becomes one.
        let membership = self.plane.membership_with(node).unwrap_or_default();
        self.sign(active, node, key, membership)
    }

    /// Signs with one of the accepted authorities, if `key` is the node's pinned one.
    pub(super) fn sign(
        &self,
        authority: Fingerprint,
        node: NodeId,
        key: &PublicKey,
        membership: u64,
    ) -> Result<Issued, IssueError> {
        let pin = self.pin(node).filter(|pin| pin.key == key.fingerprint());
        let pin = pin.ok_or(IssueError::OtherKey(node))?;
        let authorities = self.authorities();
        let public = authorities.trusted().find(|one| one.id == authority);
        let secret = self.trust.authority_key(authority);
        let (public, secret) = public.zip(secret).ok_or(IssueError::NoAuthorityKey)?;
        let cluster = self.plane.cluster().map(|cluster| cluster.name.clone());
        let claims = Claims {
            cluster: cluster.unwrap_or_default(),
            node,
            may_vote: pin.may_vote,
            membership,
        };
        let signing = Signing {
            key: &secret,
            authority: public,
            now: now(),
            lifetime: self.trust.lifetime(),
        };
        let issued = signing.issue(&claims, key, self.plane.anchors());
        tracing::debug!(node, ?authority, "signed a certificate");
        issued.map_err(IssueError::failed)
    }

    pub(super) async fn set_pin(
        &self,
        node: NodeId,
        pin: Pin,
        expected: Option<Pin>,
    ) -> Result<(), ExecuteError> {
        self.record(TrustCommand::Pin {
            node,
            pin,
            expected,
        })
        .await
    }

    pub(super) async fn record(&self, command: TrustCommand) -> Result<(), ExecuteError> {
        let command = Command::Trust(Box::new(command));
        self.plane.execute(Actor::new(ACTOR), command).await?;
        Ok(())
    }

    /// Only a leader can record a new key, and the election of one may need the voter that has missed the rotation.
    fn needs_vote_of(&self, node: NodeId, pin: &Pin) -> bool {
        // A node cannot store a certificate for the key of a file.
        pin.authority.is_some()
            && self.authorities().rotation().is_none()
            && self.plane.voters().contains_key(&node)
            && !self.plane.hears_leader()
    }

    async fn replace_key(
        &self,
        node: NodeId,
        present: Pin,
        next: &PublicKey,
        active: Fingerprint,
    ) -> Result<(), ExecuteError> {
        let pin = Pin {
            former_key: Some(present.key),
            ..Pin::first(next.fingerprint(), present.may_vote, active)
        };
        self.set_pin(node, pin, Some(present)).await
    }
}

#[derive(PartialEq, Eq, Debug)]
enum Choice<'a> {
    Pinned(&'a PublicKey),
    ToPin(&'a PublicKey),
    NeedsNextKey,
    Refused,
}

/// A key serves for one authority. After a rotation it is good for one thing: to name its successor, once.
fn choose_key<'a>(
    pin: &Pin,
    active: Fingerprint,
    caller: &'a PublicKey,
    next: Option<&'a PublicKey>,
) -> Choice<'a> {
    if caller.fingerprint() != pin.key {
        // The answer to the request that pinned the next key was lost.
        let is_former = pin.former_key == Some(caller.fingerprint());
        let pinned = next.filter(|next| is_former && next.fingerprint() == pin.key);
        return pinned.map_or(Choice::Refused, Choice::Pinned);
    }
    if pin.authority == Some(active) {
        return Choice::Pinned(caller);
    }
    let next = next.filter(|next| *next != caller);
    next.map_or(Choice::NeedsNextKey, Choice::ToPin)
}

#[cfg(test)]
mod tests {
    use tandem_trust::NodeKey;

    use super::*;

    #[test]
    fn old_key_names_one_successor() {
        let [old, new, thief] = [(); 3].map(|()| NodeKey::generate().public());
        let first = Fingerprint([1; 32]);
        let second = Fingerprint([2; 32]);
        let before = Pin::first(old.fingerprint(), false, first);
        let choose = |authority, caller, next| choose_key(&before, authority, caller, next);
        assert_eq!(choose(first, &old, Some(&new)), Choice::Pinned(&old));
        assert_eq!(choose(first, &thief, Some(&old)), Choice::Refused);
        assert_eq!(choose(second, &old, None), Choice::NeedsNextKey);
        assert_eq!(choose(second, &old, Some(&old)), Choice::NeedsNextKey);
        assert_eq!(choose(second, &old, Some(&new)), Choice::ToPin(&new));

        let after = Pin {
            former_key: Some(old.fingerprint()),
            ..Pin::first(new.fingerprint(), false, second)
        };
        let choose = |next| choose_key(&after, second, &old, next);
        assert_eq!(choose(Some(&new)), Choice::Pinned(&new));
        assert_eq!(choose(Some(&thief)), Choice::Refused);
        assert_eq!(choose(None), Choice::Refused);
    }
}
