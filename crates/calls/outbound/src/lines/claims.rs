//! The claims of all nodes to one line, and the decisions that follow from them. No I/O.
//!
//! A *line* is an outbound trunk that one gateway registers at its provider. A *claim* says that a node registers it,
//! or has done so, and with which Contact. In a *take-over*, a node makes a claim with a higher *term*, and its
//! REGISTER removes the Contacts of the earlier claims.

use std::collections::BTreeMap;

use tandem_consensus::NodeId;

/// The registration of one line by one node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Claim {
    /// Each take-over has a higher term than the claims that it replaces.
    pub(super) term: u64,
    /// The value of Contact; empty while the registrar's address is unknown.
    pub(super) contact: String,
    pub(super) stage: ClaimStage,
}

/// How far a node has come with the registration of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClaimStage {
    /// The take-over has no outcome yet.
    Trying,
    /// The registrar has accepted the Contact.
    Registered,
    /// The registration has failed, and is retried.
    Failed,
    /// The node no longer registers the line. The registrar may still have its Contact.
    Released,
}

/// The last known claim of each node.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub(super) struct Claims(BTreeMap<NodeId, Claim>);

impl Claims {
    pub(super) fn of(&self, node: NodeId) -> Option<&Claim> {
        self.0.get(&node)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (NodeId, &Claim)> {
        self.0.iter().map(|(node, claim)| (*node, claim))
    }

    pub(super) fn set(&mut self, node: NodeId, claim: Claim) {
        self.0.insert(node, claim);
        self.forget_replaced();
    }

    /// Adds a released claim that another node remembers, unless a claim of the same node is known.
    pub(super) fn recall(&mut self, node: NodeId, claim: Claim) {
        if self.of(node).is_none() {
            self.set(node, claim);
        }
    }

    pub(super) fn release(&mut self, node: NodeId) {
        if let Some(claim) = self.0.get_mut(&node) {
            claim.stage = ClaimStage::Released;
        }
        self.forget_replaced();
    }

    pub(super) fn is_released(&self) -> bool {
        self.0
            .values()
            .all(|claim| claim.stage == ClaimStage::Released)
    }

    /// The node that has registered last.
    pub(super) fn holder(&self) -> Option<NodeId> {
        let newest = self.registered().max_by_key(|(_, claim)| claim.term);
        newest.map(|(node, _)| node)
    }

    pub(super) fn next_term(&self) -> u64 {
        self.0.values().map(|claim| claim.term).max().unwrap_or(0) + 1
    }

    /// The Contacts that the registrar may have.
    pub(super) fn contacts(&self) -> Vec<String> {
        let contacts = self.0.values().map(|claim| claim.contact.clone());
        contacts.filter(|contact| !contact.is_empty()).collect()
    }

    /// Whether a later take-over by another node has succeeded.
    pub(super) fn is_replaced(&self, node: NodeId) -> bool {
        self.of(node)
            .is_some_and(|own| self.registered().any(|(_, other)| other.term > own.term))
    }

    /// Whether another node has registered since `own` took over from the claims `replaced`, or without its knowledge.
    /// That node may have removed the Contact of `own`, or its own Contact may be in the way.
    pub(super) fn has_rival(&self, own: NodeId, replaced: &Self) -> bool {
        self.registered()
            .any(|(node, claim)| node != own && replaced.of(node) != Some(claim))
    }

    /// Whether the take-over by `own` has failed, and the holder among the claims `replaced` has given the line up
    /// since, or a further Contact has become known. Either may have caused the failure, so another try is worthwhile.
    pub(super) fn is_unblocked(&self, own: NodeId, replaced: &Self) -> bool {
        let has_failed = self
            .of(own)
            .is_some_and(|own| own.stage == ClaimStage::Failed);
        let has_holder_left = replaced.holder().is_some() && self.holder().is_none();
        let removed = replaced.contacts();
        let has_new_contact = self.iter().any(|(node, claim)| {
            node != own && !claim.contact.is_empty() && !removed.contains(&claim.contact)
        });
        has_failed && (has_holder_left || has_new_contact)
    }

    fn registered(&self) -> impl Iterator<Item = (NodeId, &Claim)> {
        self.iter()
            .filter(|(_, claim)| claim.stage == ClaimStage::Registered)
    }

    fn forget_replaced(&mut self) {
        let newest = self.registered().map(|(_, claim)| claim.term).max();
        self.0
            .retain(|_, claim| claim.stage != ClaimStage::Released || Some(claim.term) >= newest);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(term: u64, stage: ClaimStage) -> Claim {
        Claim {
            term,
            contact: format!("<sip:{term}>"),
            stage,
        }
    }

    #[test]
    fn holder_changes_only_with_success() {
        let mut claims = Claims::default();
        claims.set(2, claim(1, ClaimStage::Registered));
        for stage in [ClaimStage::Trying, ClaimStage::Failed] {
            claims.set(1, claim(2, stage));
            assert_eq!(claims.holder(), Some(2));
            assert!(!claims.is_replaced(2));
        }
        claims.set(1, claim(2, ClaimStage::Registered));
        assert_eq!(claims.holder(), Some(1));
        assert!(claims.is_replaced(2));
    }

    #[test]
    fn released_contact_is_kept_until_replaced() {
        let mut claims = Claims::default();
        claims.set(1, claim(1, ClaimStage::Registered));
        claims.release(1);
        assert_eq!(claims.contacts(), ["<sip:1>"]);
        claims.set(2, claim(claims.next_term(), ClaimStage::Registered));
        assert_eq!(claims.contacts(), ["<sip:2>"]);
    }

    #[test]
    fn failed_take_over_is_repeated_when_holder_leaves() {
        let mut claims = Claims::default();
        claims.set(2, claim(1, ClaimStage::Registered));
        let replaced = claims.clone();
        claims.set(1, claim(2, ClaimStage::Failed));
        assert!(!claims.is_unblocked(1, &replaced));
        claims.release(2);
        assert!(claims.is_unblocked(1, &replaced));
    }

    #[test]
    fn failed_take_over_is_repeated_with_recalled_contact() {
        let mut claims = Claims::default();
        claims.set(1, claim(1, ClaimStage::Failed));
        assert!(!claims.is_unblocked(1, &Claims::default()));
        claims.recall(2, claim(2, ClaimStage::Released));
        assert!(claims.is_unblocked(1, &Claims::default()));
    }

    #[test]
    fn registration_during_partition_is_a_rival() {
        let mut claims = Claims::default();
        claims.set(2, claim(1, ClaimStage::Registered));
        let replaced = claims.clone();
        claims.set(1, claim(2, ClaimStage::Registered));
        assert!(!claims.has_rival(1, &replaced));
        claims.set(2, claim(2, ClaimStage::Registered));
        assert!(claims.has_rival(1, &replaced));
    }
}
