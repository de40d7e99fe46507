//! The tokens and enrolments at one revision, and the events that change them.
//!
//! A *join token* lets new nodes join the cluster. An *enrolment* is the record of a node to which the cluster has
//! given an id.

use std::sync::Arc;

use imbl::OrdMap;
use tandem_model::{JoinTokenId, Timestamp};

use super::enrolment::Enrolment;
use super::token::{JoinRole, JoinToken, SecretHash, TokenState};

/// A change of tokens or enrolments.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum JoinEvent {
    /// A token was created.
    TokenCreated(Arc<JoinToken>),
    /// A token was used or revoked.
    TokenUpdated(Arc<JoinToken>),
    /// A token that admits no more nodes was dropped from the list.
    TokenDeleted(JoinTokenId),
    /// A node was admitted, or its stage has changed.
    EnrolmentSet(Arc<Enrolment>),
    /// A node can no longer return.
    EnrolmentDeleted(u64),
    /// Ids up to this one are never assigned, because members that joined without a token have had them.
    NodeIdsTaken(u64),
}

/// All tokens and enrolments. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct Joining {
    tokens: OrdMap<JoinTokenId, Arc<JoinToken>>,
    enrolments: OrdMap<u64, Arc<Enrolment>>,
    last_node_id: u64,
}

impl Joining {
    /// The token of this id.
    #[must_use]
    pub fn token(&self, id: &JoinTokenId) -> Option<&Arc<JoinToken>> {
        self.tokens.get(id)
    }

    /// Tokens by ascending id.
    pub fn tokens(&self) -> impl ExactSizeIterator<Item = &Arc<JoinToken>> {
        self.tokens.values()
    }

    /// The enrolment of this node; `None` for a node that an operator has added.
    #[must_use]
    pub fn enrolment(&self, node: u64) -> Option<&Arc<Enrolment>> {
        self.enrolments.get(&node)
    }

    /// The enrolment of the node that has this secret.
    #[must_use]
    pub fn enrolment_with(&self, secret: SecretHash) -> Option<&Arc<Enrolment>> {
        self.enrolments()
            .find(|enrolment| enrolment.secret == secret)
    }

    /// Enrolments by ascending node id.
    pub fn enrolments(&self) -> impl DoubleEndedIterator<Item = &Arc<Enrolment>> {
        self.enrolments.values()
    }

    /// Whether the node has joined with a gateway's token, and so must never vote.
    #[must_use]
    pub fn forbids_vote(&self, node: u64) -> bool {
        self.enrolment(node)
            .is_some_and(|one| one.role == JoinRole::Gateway)
    }

    /// The highest id that a node is known to have had; 0 before the first.
    #[must_use]
    pub fn last_node_id(&self) -> u64 {
        self.last_node_id
    }

    /// The events that rebuild this state, for a snapshot. There are none while no node joins by token.
    pub fn events(&self) -> impl Iterator<Item = JoinEvent> {
        let tokens = self.tokens().cloned().map(JoinEvent::TokenCreated);
        let enrolments = self.enrolments().cloned().map(JoinEvent::EnrolmentSet);
        let ids = Some(self.last_node_id).filter(|last| *last > 0);
        tokens
            .chain(enrolments)
            .chain(ids.map(JoinEvent::NodeIdsTaken))
    }

    /// Clears the descriptions of the tokens that were created by this time, and admit no more nodes.
    pub(crate) fn forget_spent_tokens(&mut self, until: Timestamp) {
        for (id, mut token) in self.tokens.clone() {
            if token.created_at <= until && token.state(until) != TokenState::Valid {
                Arc::make_mut(&mut token).spec.description = Box::default();
                self.tokens.insert(id, token);
            }
        }
    }

    pub(crate) fn fold(&mut self, event: &JoinEvent) {
        match event {
            JoinEvent::TokenCreated(token) | JoinEvent::TokenUpdated(token) => {
                self.tokens.insert(token.id.clone(), Arc::clone(token));
            }
            JoinEvent::TokenDeleted(id) => {
                self.tokens.remove(id);
            }
            JoinEvent::EnrolmentSet(one) => {
                self.enrolments.insert(one.node, Arc::clone(one));
                self.last_node_id = self.last_node_id.max(one.node);
            }
            JoinEvent::EnrolmentDeleted(node) => {
                self.enrolments.remove(node);
            }
            JoinEvent::NodeIdsTaken(last) => self.last_node_id = self.last_node_id.max(*last),
        }
    }
}
