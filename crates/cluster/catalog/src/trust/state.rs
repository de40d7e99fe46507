//! The certificate authorities (CAs) and the node keys that the cluster trusts for TLS between nodes.
//!
//! A *rotation* replaces the authority: the next one is announced, then it signs, and then the former one is dropped. A
//! *pin* records a node's public key. Until a cluster has an authority of its own, its nodes use the certificate files
//! in `[cluster.tls]` of their configuration.

use std::sync::Arc;

use imbl::OrdMap;

use super::Fingerprint;

/// An authority that signs the certificates of nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Authority {
    /// The fingerprint of its key.
    pub id: Fingerprint,
    /// Its own certificate, in PEM.
    pub certificate: String,
    /// The certificates that link it to earlier authorities, newest first, in PEM. With them, a node that has missed a
    /// rotation still recognizes its cluster.
    pub lineage: Vec<String>,
}

/// The authorities that the nodes accept.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Authorities {
    /// Increases with each change; 0 while the cluster has never had an authority of its own.
    pub epoch: u64,
    /// The authority that signs.
    pub active: Option<Authority>,
    /// The authority that signs once all nodes accept it.
    pub next: Option<Authority>,
    /// The authority that is accepted until all nodes have a certificate of the active one.
    pub former: Option<Authority>,
    /// Whether the first rotation is still replacing the certificates of `[cluster.tls]`.
    pub replaces_files: bool,
}

/// A step of the replacement of an authority.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rotation {
    /// The nodes learn the next authority, and the voters fetch its key.
    Announcing,
    /// The nodes get new keys, and certificates of the new authority.
    Reissuing,
}

/// The key with which a node may ask for certificates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Pin {
    /// The node's key.
    pub key: Fingerprint,
    /// Its key before the last rotation. With it, a node whose answer was lost can ask again.
    pub former_key: Option<Fingerprint>,
    /// Whether the node may become a voter.
    pub may_vote: bool,
    /// The authority that was active when the key was pinned; `None` for the key of a file in `[cluster.tls]`.
    pub authority: Option<Fingerprint>,
}

/// A change of the [`TrustState`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TrustEvent {
    /// The authorities were replaced.
    AuthoritiesSet(Arc<Authorities>),
    /// The key of the node with this id was set.
    KeyPinned(u64, Pin),
    /// The key of a former member was forgotten.
    KeyUnpinned(u64),
}

/// The authorities and the pinned keys at one revision.
#[derive(Clone, Default, Debug)]
pub struct TrustState {
    authorities: Arc<Authorities>,
    pins: OrdMap<u64, Pin>,
}

impl Authorities {
    /// All accepted authorities.
    pub fn trusted(&self) -> impl Iterator<Item = &Authority> {
        self.active.iter().chain(&self.next).chain(&self.former)
    }

    /// Whether certificates of this authority are accepted.
    #[must_use]
    pub fn trusts(&self, id: Fingerprint) -> bool {
        self.trusted().any(|authority| authority.id == id)
    }

    /// The id of the authority that signs.
    #[must_use]
    pub fn active_id(&self) -> Option<Fingerprint> {
        self.active.as_ref().map(|active| active.id)
    }

    /// The announced authority, or else the active one.
    #[must_use]
    pub fn newest(&self) -> Option<&Authority> {
        self.next.as_ref().or(self.active.as_ref())
    }

    /// Whether the certificates of `[cluster.tls]` are accepted.
    #[must_use]
    pub fn accepts_files(&self) -> bool {
        self.epoch == 0 || self.replaces_files
    }

    /// The step of the rotation that is under way.
    #[must_use]
    pub fn rotation(&self) -> Option<Rotation> {
        if self.next.is_some() {
            return Some(Rotation::Announcing);
        }
        (self.former.is_some() || self.replaces_files).then_some(Rotation::Reissuing)
    }
}

impl Pin {
    /// The pin of a node that has had no other key.
    #[must_use]
    pub fn first(key: Fingerprint, may_vote: bool, authority: Fingerprint) -> Self {
        Self {
            key,
            former_key: None,
            may_vote,
            authority: Some(authority),
        }
    }
}

impl TrustState {
    /// The authorities.
    #[must_use]
    pub fn authorities(&self) -> &Arc<Authorities> {
        &self.authorities
    }

    /// The pinned key of a node. A removed node keeps its pin until the next rotation.
    #[must_use]
    pub fn pin(&self, node: u64) -> Option<Pin> {
        self.pins.get(&node).copied()
    }

    /// All pins by ascending node id.
    pub fn pins(&self) -> impl Iterator<Item = (u64, Pin)> {
        self.pins.iter().map(|(node, pin)| (*node, *pin))
    }

    /// The events that lead from an empty state to this one, for a snapshot.
    pub fn events(&self) -> impl Iterator<Item = TrustEvent> {
        let authorities = Some(Arc::clone(&self.authorities)).filter(|set| set.epoch > 0);
        let authorities = authorities.into_iter().map(TrustEvent::AuthoritiesSet);
        let pins = self.pins();
        authorities.chain(pins.map(|(node, pin)| TrustEvent::KeyPinned(node, pin)))
    }

    pub(crate) fn fold(&mut self, event: &TrustEvent) {
        match event {
            TrustEvent::AuthoritiesSet(authorities) => self.authorities = Arc::clone(authorities),
            TrustEvent::KeyPinned(node, pin) => {
                self.pins.insert(*node, *pin);
            }
            TrustEvent::KeyUnpinned(node) => {
                self.pins.remove(node);
            }
        }
    }
}
