//! Decides whether a token admits a node, and under which id.
//!
//! An *enrolment* is the record of a node to which the cluster has given an id. The cluster recognises a node by a
//! secret in its data directory. So a node that repeats its request, or returns after it was removed for its absence,
//! gets the same id.

use std::sync::Arc;

use tandem_model::{JoinTokenId, Region, Timestamp};

use super::enrolment::{Enrolment, JoinStage};
use super::state::{JoinEvent, Joining};
use super::token::{JoinRole, JoinToken, SecretHash, TokenState};

/// The most nodes of each role that are members by token or secret, or about to be. It bounds the harm of a leaked token
/// with many uses, and gateways cannot take the places of voters.
const MAX_ENROLLED: usize = 1_000;

/// The request of a node to be admitted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Application {
    /// The token that the node shows.
    pub token: JoinTokenId,
    /// The hash of the secret in that token.
    pub token_secret: SecretHash,
    /// The hash of the node's own secret, which is the same in each of its attempts.
    pub node_secret: SecretHash,
    /// Whether the node has had an id. Its data directory is then bound to that id.
    pub is_returning: bool,
    /// Whether its configuration has the role `voter`.
    pub needs_vote: bool,
    /// The node's `SchemaLevel`: how much of the log's format its release can read.
    pub schema_level: u32,
    /// The highest id in the cluster's membership, which the catalog does not have.
    pub last_member: u64,
    /// The region that the node states.
    pub region: Region,
}

/// Why a node is not admitted. The texts are for the operator of that node.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum JoinRefusal {
    /// The id is unknown or the secret is wrong. A stranger does not learn which.
    #[error(
        "the cluster does not know this join token: it was altered, or expired long ago; create one with `tandem cluster token create`"
    )]
    UnknownToken,
    /// An operator has revoked the token.
    #[error("the join token {0} is revoked: create another with `tandem cluster token create`")]
    Revoked(JoinTokenId),
    /// An operator has revoked the join secret.
    #[error(
        "the join secret {0} is revoked: add a new one to the voters' file, and give it to this node"
    )]
    SecretRevoked(JoinTokenId),
    /// The token's time is over.
    #[error("the join token {0} has expired: create another with `tandem cluster token create`")]
    Expired(JoinTokenId),
    /// Other nodes have taken all uses.
    #[error(
        "the join token {0} is used up: create another with `tandem cluster token create --uses N`"
    )]
    UsedUp(JoinTokenId),
    /// A voter shows a gateway's token.
    #[error(
        "the join token {0} is a gateway's and makes no voter: remove \"voter\" from node.roles, or use `tandem cluster token create --role voter`"
    )]
    NoVote(JoinTokenId),
    /// A voter proves the secret of gateways.
    #[error(
        "the join secret {0} is for gateways and makes no voter: remove \"voter\" from node.roles, or use `tandem cluster token create --role voter`"
    )]
    SecretMakesNoVoter(JoinTokenId),
    /// The node has been removed for good.
    #[error(
        "this node was removed from the cluster: stop it, empty its data directory, and join with a valid token"
    )]
    Removed,
    /// The cluster is full.
    #[error("{MAX_ENROLLED} nodes have joined in this role, which is the most: remove some first")]
    Full,
    /// The token, or the node's first enrolment, names other regions.
    #[error(
        "the region is {stated}, but this node is admitted only in {allowed}: set --region, or join with an empty data directory and a token for {stated}"
    )]
    OtherRegion {
        /// The region of the node.
        stated: Region,
        /// The regions that it may have, separated by commas.
        allowed: String,
    },
    /// The admin that has created the token is none any more.
    #[error(
        "the API key that created the join token {0} has ended: create another token with `tandem cluster token create`"
    )]
    KeyEnded(JoinTokenId),
}

impl Joining {
    /// The token that a node shows, whatever its state.
    ///
    /// # Errors
    /// [`JoinRefusal::UnknownToken`].
    pub fn authenticate(&self, application: &Application) -> Result<&JoinToken, JoinRefusal> {
        let token = self.token(&application.token).map(Arc::as_ref);
        token
            .filter(|token| token.spec.secret == application.token_secret)
            .ok_or(JoinRefusal::UnknownToken)
    }

    /// The events that admit a node; none if it repeats a request that was granted.
    ///
    /// # Errors
    /// [`JoinRefusal`].
    pub fn enrol(
        &self,
        application: &Application,
        now: Timestamp,
    ) -> Result<Vec<JoinEvent>, JoinRefusal> {
        let token = self.authenticate(application)?;
        let known = self.enrolment_with(application.node_secret);
        if known.is_none() && application.is_returning {
            return Err(JoinRefusal::Removed);
        }
        let has_used = known.is_some_and(|known| known.token.as_ref() == Some(&token.id));
        let present = known.filter(|known| known.stage != JoinStage::Absent);
        // The expiry limits the time in which new nodes join. A gateway may be cut off long after that.
        let is_away = application.is_returning && known.is_some_and(|known| !known.has_joined());
        let may_return = is_away && has_used && !token.is_revoked;
        if !may_return {
            check_state(token, has_used, now)?;
        }
        let is_voter = present.is_some_and(|present| present.role == JoinRole::Voter);
        if (application.needs_vote || is_voter) && token.spec.role == JoinRole::Gateway {
            return Err(no_vote(token));
        }
        check_region(&application.region, &token.spec.regions)?;
        if let Some(known) = known {
            check_region(&application.region, known.region.as_slice())?;
        }
        if has_used && present.is_some() {
            return Ok(Vec::new());
        }
        if present.is_none() && self.is_full(token.spec.role) {
            return Err(JoinRefusal::Full);
        }

        let enrolment = Enrolment {
            node: match known {
                Some(known) => known.node,
                None => self.next_node_id(application.last_member)?,
            },
            secret: application.node_secret,
            token: Some(token.id.clone()),
            // A member that only needs a new certificate keeps its role and its stage.
            role: present.map_or(token.spec.role, |present| present.role),
            stage: present.map_or(JoinStage::Admitted, |present| present.stage),
            schema_level: application.schema_level,
            region: (token.spec.role == JoinRole::Gateway).then(|| application.region.clone()),
        };
        let mut events = vec![JoinEvent::EnrolmentSet(Arc::new(enrolment))];
        if !has_used {
            events.push(JoinEvent::TokenUpdated(Arc::new(JoinToken {
                used: token.used + 1,
                ..token.clone()
            })));
        }
        Ok(events)
    }

    fn is_full(&self, role: JoinRole) -> bool {
        let present = self
            .enrolments()
            .filter(|enrolment| enrolment.stage != JoinStage::Absent && enrolment.role == role);
        present.count() >= MAX_ENROLLED
    }

    fn next_node_id(&self, last_member: u64) -> Result<u64, JoinRefusal> {
        let last = self.last_node_id().max(last_member);
        last.checked_add(1).ok_or(JoinRefusal::Full)
    }

    /// Checks the region that an enrolled node announces.
    ///
    /// # Errors
    /// [`JoinRefusal::OtherRegion`].
    pub fn check_region(&self, enrolment: &Enrolment, stated: &Region) -> Result<(), JoinRefusal> {
        check_region(stated, enrolment.region.as_slice())?;
        // The regions of a secret can change, and that must not stop the gateways which have joined.
        if enrolment.is_by_secret() && enrolment.region.is_some() {
            return Ok(());
        }
        let token = enrolment.token.as_ref().and_then(|id| self.token(id));
        token.map_or(Ok(()), |token| check_region(stated, &token.spec.regions))
    }
}

/// A node takes one use of a token, however often it shows it. So a lost answer does not use the token up.
fn check_state(token: &JoinToken, has_used: bool, now: Timestamp) -> Result<(), JoinRefusal> {
    let id = token.id.clone();
    match token.state(now) {
        TokenState::Valid => Ok(()),
        TokenState::UsedUp if has_used => Ok(()),
        TokenState::UsedUp => Err(JoinRefusal::UsedUp(id)),
        TokenState::Expired => Err(JoinRefusal::Expired(id)),
        TokenState::Revoked if token.is_secret() => Err(JoinRefusal::SecretRevoked(id)),
        TokenState::Revoked => Err(JoinRefusal::Revoked(id)),
    }
}

fn no_vote(token: &JoinToken) -> JoinRefusal {
    if token.is_secret() {
        JoinRefusal::SecretMakesNoVoter(token.id.clone())
    } else {
        JoinRefusal::NoVote(token.id.clone())
    }
}

/// An empty list allows all regions.
fn check_region(stated: &Region, allowed: &[Region]) -> Result<(), JoinRefusal> {
    if allowed.is_empty() || allowed.contains(stated) {
        return Ok(());
    }
    let names: Vec<_> = allowed.iter().map(Region::as_str).collect();
    Err(JoinRefusal::OtherRegion {
        stated: stated.clone(),
        allowed: names.join(", "),
    })
}
