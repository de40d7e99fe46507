//! The *key ring*: all vault keys that a node has, and the choice of the one that seals (encrypts) new secrets.
//!
//! A *rotation* in the log names a new key by its id, and normally carries the former key, sealed by the new one. So
//! the newest key opens its predecessors, and forms a `Lineage` with them. The node uses the newest key of the log
//! whose whole lineage it has.

use std::collections::BTreeMap;

use tandem_catalog::{ClusterCatalog, Rotations};
use tandem_model::{Sealed, VaultKeyId};

use super::key::VaultKey;
use super::lineage::Lineage;

/// The most keys that are kept although no rotation has used them. A rotation that fails leaves one.
const MAX_UNUSED_KEYS: usize = 16;

/// All keys of a node at one moment.
#[derive(Clone, Debug)]
pub struct KeyRing {
    configured: VaultKey,
    /// In the order of their arrival.
    keys: Vec<VaultKey>,
    /// The key that each one has replaced, or was made to replace.
    predecessors: BTreeMap<VaultKeyId, VaultKeyId>,
    rotations: Rotations,
    in_use: Lineage,
}

impl KeyRing {
    pub(super) fn new(configured: VaultKey) -> Self {
        Self {
            keys: vec![configured.clone()],
            predecessors: BTreeMap::new(),
            rotations: Rotations::default(),
            in_use: Lineage::new(configured.clone(), Vec::new()),
            configured,
        }
    }

    /// The key that seals, with its predecessors.
    #[must_use]
    pub fn in_use(&self) -> &Lineage {
        &self.in_use
    }

    /// The key in the node's key file or environment.
    #[must_use]
    pub fn configured(&self) -> &VaultKey {
        &self.configured
    }

    /// The key of this id.
    #[must_use]
    pub fn get(&self, id: VaultKeyId) -> Option<&VaultKey> {
        self.keys.iter().find(|key| key.id() == id)
    }

    /// All keys: the one in use, its predecessors, and then the others. Another node may already use one of those.
    pub fn keys(&self) -> impl Iterator<Item = &VaultKey> {
        let others = self.keys.iter().filter(|key| !self.is_in_lineage(key.id()));
        self.in_use.keys().chain(others)
    }

    /// The rotations that this node has applied.
    #[must_use]
    pub fn rotations(&self) -> &Rotations {
        &self.rotations
    }

    /// The key that the log has in use, if this node lacks it.
    #[must_use]
    pub fn missing(&self) -> Option<VaultKeyId> {
        self.rotations.key().filter(|id| self.get(*id).is_none())
    }

    /// The lineage of the last of these rotations. `None` if there is no rotation, or if this node lacks a key.
    #[must_use]
    pub fn lineage(&self, rotations: &Rotations) -> Option<Lineage> {
        self.lineage_of(rotations.key()?, rotations)
    }

    pub(super) fn predecessors(&self) -> impl Iterator<Item = (&VaultKey, &VaultKey)> {
        self.predecessors
            .iter()
            .filter_map(|(key, former)| self.get(*key).zip(self.get(*former)))
    }

    pub(super) fn set_configured(&mut self, key: VaultKey) {
        self.configured = key;
    }

    pub(super) fn insert(&mut self, key: VaultKey) {
        if self.get(key.id()).is_none() {
            self.keys.push(key);
        }
    }

    /// Adds a key that another node has sent, or that this node has made for a rotation. Drops the oldest unused keys
    /// beyond `MAX_UNUSED_KEYS`.
    pub(super) fn stage(&mut self, key: VaultKey) {
        let is_new = self.get(key.id()).is_none();
        if is_new && !self.rotations.keys().any(|used| used == key.id()) {
            // The predecessor is stored sealed by the new key. A node that restarts with only the new key in its
            // configuration can then still open its secrets from before the rotation.
            self.predecessors
                .insert(key.id(), self.in_use.newest().id());
        }
        self.insert(key);
        let ids = self.keys.iter().map(VaultKey::id);
        let unused: Vec<_> = ids.filter(|id| self.is_unused(*id)).collect();
        for id in unused.iter().rev().skip(MAX_UNUSED_KEYS) {
            self.keys.retain(|key| key.id() != *id);
            self.predecessors.remove(id);
        }
    }

    /// Opens a former key that is sealed by the key `successor`, and adds it. Does nothing if this node lacks
    /// `successor`.
    pub(super) fn open_former(&mut self, successor: VaultKeyId, sealed: &Sealed) {
        if let Some(former) = self.get(successor).and_then(|key| key.open_key(sealed)) {
            self.predecessors.insert(successor, former.id());
            self.insert(former);
        }
    }

    /// Takes the earlier keys from a catalog, and chooses the key that seals.
    pub(super) fn follow(&mut self, catalog: &ClusterCatalog) {
        self.rotations = catalog.rotations().clone();
        if self.rotations.key().is_none() {
            self.in_use = Lineage::new(self.first_key(catalog).clone(), Vec::new());
        }
        self.follow_rotations();
    }

    /// Uses the newest key of the log that this node has.
    pub(super) fn follow_rotations(&mut self) {
        let rotations = self.rotations.clone();
        for rotation in rotations.all().iter().rev() {
            if let Some(sealed) = &rotation.sealed_former {
                self.open_former(rotation.key, sealed);
            }
        }
        let mut used = rotations.keys().rev();
        if let Some(lineage) = used.find_map(|id| self.lineage_of(id, &rotations)) {
            self.in_use = lineage;
        }
    }

    /// The key of a catalog from before the first rotation. The configured key may be a later one: the node has missed
    /// the rotation, or has restored an old backup.
    fn first_key(&self, catalog: &ClusterCatalog) -> &VaultKey {
        if self.keys.len() == 1 {
            return &self.configured;
        }
        let opener = catalog.secrets().find_map(|(kind, _, sealed)| {
            self.keys
                .iter()
                .find(|key| key.open(kind.into(), sealed).is_some())
        });
        // Secrets of a former key may have remained after `secrets.accept_new_key`.
        let opener = opener.filter(|_| !opens_any(&self.configured, catalog));
        opener.unwrap_or(&self.configured)
    }

    fn lineage_of(&self, id: VaultKeyId, rotations: &Rotations) -> Option<Lineage> {
        let earlier = rotations.lineage(id).into_iter().skip(1);
        let earlier: Option<_> = earlier.map(|id| self.get(id).cloned()).collect();
        Some(Lineage::new(self.get(id)?.clone(), earlier?))
    }

    fn is_in_lineage(&self, id: VaultKeyId) -> bool {
        self.in_use.keys().any(|key| key.id() == id)
    }

    fn is_unused(&self, id: VaultKeyId) -> bool {
        id != self.configured.id()
            && !self.is_in_lineage(id)
            && !self.rotations.keys().any(|used| used == id)
            && !self.predecessors.values().any(|former| *former == id)
    }
}

pub(super) fn opens_any(key: &VaultKey, catalog: &ClusterCatalog) -> bool {
    let mut secrets = catalog.secrets();
    secrets.any(|(kind, _, sealed)| key.open(kind.into(), sealed).is_some())
}
