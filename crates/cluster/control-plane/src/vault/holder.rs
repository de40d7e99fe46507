//! Holds a node's key ring, stores it on disk, and notifies the node's tasks when it changes.
//!
//! The *ring* has all vault keys that the node knows. The *configured* key is the one in its key file or environment.
//! The key *in use* seals (encrypts) new secrets, and a *rotation* in the log replaces it. The new key is not in the
//! log: a node that lacks it shows it as `wanted`, and gets it from another member.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use arc_swap::{ArcSwap, Guard};
use tandem_catalog::ClusterCatalog;
use tandem_model::{Sealed, VaultKeyId};
use tandem_tasks::lock;
use tokio::sync::watch;
use tokio::time::timeout;

use super::key::VaultKey;
use super::ring::KeyRing;
use super::store::{KeyFiles, KeyStore};

/// How long a node delays a rotation whose key it lacks. Meanwhile its calls use the former revision. Waiting for ever
/// would also hold back the revocation of an API key.
const MAX_WAIT_FOR_KEY: Duration = Duration::from_secs(10);

/// The present [`KeyRing`] of a node.
pub struct KeyHolder {
    ring: ArcSwap<KeyRing>,
    /// Held while the disk is written. `None` keeps the keys in memory.
    store: Mutex<Option<KeyStore>>,
    /// Has the id of the missing key while a rotation waits for it. Also notifies of each change of the ring.
    changes: watch::Sender<Option<VaultKeyId>>,
}

impl KeyHolder {
    pub(super) fn new(configured: VaultKey) -> Self {
        Self {
            ring: ArcSwap::from_pointee(KeyRing::new(configured)),
            store: Mutex::new(None),
            changes: watch::Sender::new(None),
        }
    }

    pub(super) fn ring(&self) -> Guard<Arc<KeyRing>> {
        self.ring.load()
    }

    /// Reads the keys of earlier rotations, and stores later ones in the same place. Call it before the log is opened.
    ///
    /// # Errors
    /// The file exists, but cannot be read.
    pub fn load(&self, files: KeyFiles) -> io::Result<()> {
        let mut ring = KeyRing::clone(&self.ring());
        *self.store() = Some(KeyStore::load(files, &mut ring)?);
        self.ring.store(Arc::new(ring));
        Ok(())
    }

    /// Adds a key, after it is durable. It opens secrets at once, and seals them when the log says so. Blocks.
    ///
    /// # Errors
    /// The disk has failed; the key is not added then.
    pub fn stage(&self, key: &VaultKey) -> io::Result<()> {
        let store = self.store();
        if let Some(store) = &*store {
            let mut ring = KeyRing::clone(&self.ring());
            ring.stage(key.clone());
            ring.follow_rotations();
            store.save(&ring)?;
        }
        self.change(|ring| {
            ring.stage(key.clone());
            ring.follow_rotations();
        });
        Ok(())
    }

    /// Stores the ring, including the former keys that were taken from the log, and puts the key in use into the node's
    /// own key file. Blocks.
    ///
    /// # Errors
    /// The disk has failed. The node still starts with the files as they are.
    pub fn save(&self) -> io::Result<()> {
        let store = self.store();
        let ring = self.ring.load_full();
        let Some(store) = store.as_ref().filter(|_| ring.rotations().key().is_some()) else {
            return Ok(());
        };
        // The ring is saved before the key file is replaced, so that the new key opens the others if the node stops
        // between these steps.
        store.save(&ring)?;
        let key = ring.in_use().newest();
        if key.id() != ring.configured().id() && store.replace_own_key(key)? {
            self.change(|ring| ring.set_configured(key.clone()));
            store.save(&self.ring())?;
        }
        Ok(())
    }

    /// Adds the earlier keys that another node's log has, each with the id of its successor, the oldest first.
    pub fn open_former_keys(&self, former: &[(VaultKeyId, Sealed)], catalog: &ClusterCatalog) {
        self.change(|ring| {
            for (successor, sealed) in former.iter().rev() {
                ring.open_former(*successor, sealed);
            }
            ring.follow(catalog);
        });
    }

    /// The key that the node has sealed with, as far as its files show. For programs that do not open the log.
    #[must_use]
    pub fn last_used(&self) -> VaultKeyId {
        let stored = self.store().as_ref().and_then(|store| store.last_used);
        stored.unwrap_or_else(|| self.ring().configured().id())
    }

    /// The key that this node lacks, and must get from another member.
    #[must_use]
    pub fn wanted(&self) -> Option<VaultKeyId> {
        let ring = self.ring();
        let awaited = *self.changes.borrow();
        awaited
            .filter(|id| ring.get(*id).is_none())
            .or(ring.missing())
    }

    /// Notifies of changes of the ring and of [`Self::wanted`]. The log waits for keys only while there is a receiver.
    #[must_use]
    pub fn changes(&self) -> watch::Receiver<Option<VaultKeyId>> {
        self.changes.subscribe()
    }

    pub(crate) fn follow(&self, catalog: &ClusterCatalog) {
        self.change(|ring| ring.follow(catalog));
    }

    /// Returns when the node has a key, or after [`MAX_WAIT_FOR_KEY`].
    pub(crate) async fn wait_for(&self, id: VaultKeyId) {
        let has_key = || self.ring().get(id).is_some();
        if has_key() || self.changes.receiver_count() == 0 {
            return;
        }
        tracing::debug!(key = %id, "a rotation waits for its key");
        self.changes.send_replace(Some(id));
        let mut changes = self.changes();
        let has_arrived = timeout(MAX_WAIT_FOR_KEY, changes.wait_for(|_| has_key()))
            .await
            .is_ok();
        if !has_arrived {
            tracing::error!(key = %id, "no member has sent the vault key: passwords and PINs fail until one does");
        }
        self.changes.send_replace(None);
    }

    fn change(&self, change: impl Fn(&mut KeyRing)) {
        // The log's task changes the ring too, and must not wait for the lock of the disk.
        self.ring.rcu(|ring| {
            let mut ring = KeyRing::clone(ring);
            change(&mut ring);
            ring
        });
        self.changes.send_modify(|_| {});
    }

    fn store(&self) -> MutexGuard<'_, Option<KeyStore>> {
        lock(&self.store)
    }
}
