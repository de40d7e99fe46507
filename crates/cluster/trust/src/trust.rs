//! The handle to a node's certificate, authorities and members.
//!
//! A node shows either a *file*, a certificate that the operator has configured in `[cluster.tls]`, or a certificate
//! that the cluster's own certificate authority has issued. The *anchors* are the authorities that the node accepts;
//! their *epoch* rises with each change.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use rustls::pki_types::CertificateDer;
use tandem_catalog::trust::Fingerprint;
use tandem_tasks::lock;
use tokio::sync::watch;

use crate::anchors::Anchors;
use crate::authority::AuthorityKey;
use crate::certificate::{NodeCertificate, now};
use crate::directory::Directory;
use crate::file_keys::FileKeys;
use crate::identity::{CertificateFiles, Identity};
use crate::issued::Issued;
use crate::key::{NodeKey, PublicKey};
use crate::peer::{Peer, Verifier};
use crate::refusal::Refusal;
use crate::state::{MemberList, State};

/// The settings of a [`Trust`].
pub struct TrustConfig {
    /// Where the node keeps its keys.
    pub directory: Directory,
    /// The files of `[cluster.tls]`. They are used until the cluster has an authority of its own.
    pub files: Option<CertificateFiles>,
    /// The lifetime of the certificates that this node signs.
    pub lifetime: Duration,
}

/// The certificate that one node shows to other nodes, and which of them it accepts. Clones share the state.
///
/// A change applies at once to new connections, and to the requests on open ones. The methods that return
/// [`io::Result`] block.
#[derive(Clone)]
pub struct Trust(Arc<Shared>);

struct Shared {
    config: TrustConfig,
    state: watch::Sender<State>,
    /// The file keys as they are on disk. The lock also orders all writes to the directory.
    disk: Mutex<FileKeys>,
    /// The members whose last certificate was out of date.
    out_of_date: Mutex<BTreeMap<u64, Refusal>>,
}

/// Lets a node connect to one that is not a member yet, until it is dropped.
#[must_use = "dropping it ends the invitation"]
pub struct Invitation<'a> {
    trust: &'a Trust,
    node: u64,
}

impl Drop for Invitation<'_> {
    fn drop(&mut self) {
        self.trust.0.state.send_modify(|state| {
            if let Some(place) = state.invited.iter().position(|node| *node == self.node) {
                state.invited.swap_remove(place);
            }
        });
    }
}

impl Trust {
    /// Reads the directory. The node accepts no member until [`Self::set_member_list`].
    ///
    /// # Errors
    /// The errors of the file system; `InvalidData` if a file is damaged.
    pub fn open(config: TrustConfig) -> io::Result<Self> {
        let directory = &config.directory;
        let mut state = State {
            identity: directory.identity()?.map(Arc::new),
            file_keys: directory.file_keys()?,
            ..State::default()
        };
        if let Some(identity) = &state.identity {
            directory.remove_used_next_key(identity)?;
        }
        state.set_anchors(directory.anchors()?);
        for key in directory.authority_keys()? {
            state.authority_keys.insert(key.id(), Arc::new(key));
        }
        Ok(Self(Arc::new(Shared {
            config,
            disk: Mutex::new(state.file_keys.clone()),
            state: watch::Sender::new(state),
            out_of_date: Mutex::default(),
        })))
    }

    /// The lifetime of the certificates that this node signs.
    #[must_use]
    pub fn lifetime(&self) -> Duration {
        self.0.config.lifetime
    }

    /// See [`Directory::is_managed`].
    #[must_use]
    pub fn is_managed(&self) -> bool {
        self.directory().is_managed()
    }

    /// Waits until the node has a certificate of the cluster's own authority.
    pub async fn certified(&self) {
        // The sender lives as long as this handle.
        let _ = self
            .subscribe()
            .wait_for(|state| state.identity.is_some())
            .await;
    }

    /// The epoch of the authorities that the node accepts.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.state().anchors.epoch()
    }

    /// The node's certificate, if the cluster's own authority has issued one.
    #[must_use]
    pub fn certificate(&self) -> Option<NodeCertificate> {
        self.state().identity.as_ref()?.certificate.clone()
    }

    /// The key that the node shows, which may be that of a file.
    #[must_use]
    pub fn key(&self) -> Option<PublicKey> {
        Some(self.identity()?.key.clone())
    }

    /// The expiry of the certificate that the node shows, which may be a file.
    #[must_use]
    pub fn expires_at(&self) -> Option<SystemTime> {
        Some(self.identity()?.expires_at)
    }

    /// The authorities that the node accepts.
    #[must_use]
    pub fn anchors(&self) -> Anchors {
        self.state().anchors.clone()
    }

    /// The private key of an authority, if this node has it.
    #[must_use]
    pub fn authority_key(&self, id: Fingerprint) -> Option<Arc<AuthorityKey>> {
        self.state().authority_keys.get(&id).cloned()
    }

    /// The key of the certificate file with which a member has answered this node.
    #[must_use]
    pub fn file_key(&self, node: u64) -> Option<Fingerprint> {
        self.state().file_keys.of(node)
    }

    /// Why a member's last certificate was refused, if it was for its dates.
    #[must_use]
    pub fn out_of_date(&self, node: u64) -> Option<Refusal> {
        lock(&self.0.out_of_date).get(&node).cloned()
    }

    /// Increases when earlier connections must get no more requests, because the certificate of one end is about to be
    /// refused. Their streams go on.
    #[must_use]
    pub fn generation(&self) -> u64 {
        self.state().generation
    }

    /// Sets the members. The connections of all others are closed.
    ///
    /// `read` runs under a lock, so that of two callers the one with the older member list cannot be the last.
    pub fn set_member_list(&self, read: impl FnOnce() -> MemberList) {
        let mut out_of_date = lock(&self.0.out_of_date);
        let member_list = read();
        let is_member = |node: u64| member_list.addresses.contains_key(&node);
        out_of_date.retain(|node, _| is_member(*node));
        self.0.state.send_if_modified(|state| {
            if state.member_list == member_list {
                return false;
            }
            state.file_keys.follow(member_list.version, is_member);
            state.member_list = member_list.clone();
            true
        });
    }

    /// Accepts a node that is about to be added, so that the leader can ask it for the id of its data directory.
    pub fn invite(&self, node: u64) -> Invitation<'_> {
        self.0.state.send_modify(|state| state.invited.push(node));
        Invitation { trust: self, node }
    }

    /// Whether [`Self::adopt`] would change anything.
    #[must_use]
    pub fn would_adopt(&self, anchors: &Anchors) -> bool {
        let own = &self.state().anchors;
        anchors.epoch() >= own.epoch().max(1) && anchors != own
    }

    /// Accepts these authorities, unless the node has newer ones. The keys of other authorities are deleted.
    ///
    /// # Errors
    /// The errors of the file system. The authorities apply nevertheless, until the next start.
    pub fn adopt(&self, anchors: &Anchors) -> io::Result<()> {
        let _disk = lock(&self.0.disk);
        if !self.would_adopt(anchors) {
            return Ok(());
        }
        let dropped = self.set_anchors(anchors.clone());
        dropped.and(self.directory().write_anchors(anchors))
    }

    /// See [`Directory::next_key`].
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn next_key(&self) -> io::Result<NodeKey> {
        let _disk = lock(&self.0.disk);
        self.directory().next_key()
    }

    /// See [`Directory::stored_next_key`].
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn stored_next_key(&self) -> io::Result<Option<NodeKey>> {
        self.directory().stored_next_key()
    }

    /// Stores a certificate, and shows it from now on.
    ///
    /// # Errors
    /// As [`Directory::install`].
    pub fn install(&self, issued: &Issued) -> io::Result<()> {
        let _disk = lock(&self.0.disk);
        self.directory().install(issued)?;
        let identity = self.directory().identity()?.map(Arc::new);
        let is_renewal = self.certificate().is_some_and(|before| {
            let after = issued.certificate();
            before.authority == after.authority
                && before.key == after.key
                && before.is_valid_at(now())
        });
        self.0.state.send_modify(|state| {
            state.identity = identity;
            // A plain renewal keeps the open connections, which may outlive the certificate with which they were
            // opened. Any other new certificate needs new connections.
            state.generation += u64::from(!is_renewal);
        });
        if issued.anchors().epoch() > self.state().anchors.epoch() {
            self.set_anchors(issued.anchors().clone())?;
        }
        Ok(())
    }

    /// Stores the private key of an authority.
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn keep_authority_key(&self, key: AuthorityKey) -> io::Result<()> {
        let _disk = lock(&self.0.disk);
        self.directory().write_authority_key(&key)?;
        self.0.state.send_modify(|state| {
            state.authority_keys.insert(key.id(), Arc::new(key));
        });
        Ok(())
    }

    /// Stores which certificate files belong to which nodes, if that has changed.
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn store_file_keys(&self) -> io::Result<()> {
        let mut stored = lock(&self.0.disk);
        let present = self.state().file_keys.clone();
        if *stored != present {
            self.directory().write_file_keys(&present)?;
            *stored = present;
        }
        Ok(())
    }

    pub(crate) fn state(&self) -> watch::Ref<'_, State> {
        self.0.state.borrow()
    }

    pub(crate) fn subscribe(&self) -> watch::Receiver<State> {
        self.0.state.subscribe()
    }

    pub(crate) fn files(&self) -> Option<&CertificateFiles> {
        self.0.config.files.as_ref()
    }

    /// The certificate that the node shows.
    pub(crate) fn identity(&self) -> Option<Arc<Identity>> {
        let file = || Some(Arc::clone(&self.files()?.identity));
        self.state().identity.clone().or_else(file)
    }

    /// Verifies the certificates that the `side` of a handshake has shown, except for their dates.
    pub(crate) fn verify(&self, chain: &[CertificateDer<'_>], side: rustls::Side) -> Peer {
        // A copy, because signatures take too long for the lock.
        let roots = self.state().roots.clone();
        let accepts_files = self.state().anchors.accepts_files();
        let files = self.files().filter(|_| accepts_files);
        let verifier = Verifier {
            roots: &roots,
            file_roots: files.map_or(&[], |files| &files.roots),
            side,
        };
        verifier.verify(chain)
    }

    /// Checks the dates of a verified certificate, and notes the result for the operator.
    pub(crate) fn check_dates(&self, peer: Peer) -> Peer {
        let node = peer.claims().map(|claims| claims.node);
        let peer = peer.at(now());
        if let Some(node) = node {
            let mut out_of_date = lock(&self.0.out_of_date);
            match &peer.proof {
                Ok(_) => out_of_date.remove(&node),
                Err(refusal) => out_of_date.insert(node, refusal.clone()),
            };
        }
        peer
    }

    /// Notes that a certificate file has answered at an address.
    pub(crate) fn learn_file_key(&self, address: &str, key: Fingerprint) {
        self.0.state.send_if_modified(|state| {
            let mut is_news = false;
            for node in state.member_list.members_at(address) {
                is_news |= state.file_keys.learn(node, key, state.member_list.version);
            }
            is_news
        });
    }

    fn directory(&self) -> &Directory {
        &self.0.config.directory
    }

    fn set_anchors(&self, anchors: Anchors) -> io::Result<()> {
        let mut dropped = Vec::new();
        self.0
            .state
            .send_modify(|state| dropped = state.set_anchors(anchors));
        dropped
            .into_iter()
            .try_for_each(|id| self.directory().remove_authority_key(id))
    }
}
