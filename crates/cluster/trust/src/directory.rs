//! The files in which a node keeps its keys and certificates.
//!
//! They are the node's key with its certificate, the key for its next certificate, the *anchors* (the accepted
//! certificate authorities), the private keys of authorities, and the *file keys* (which key of `[cluster.tls]` each
//! member has shown).

use std::fs::{self, DirBuilder, Permissions};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_catalog::trust::Fingerprint;

use crate::anchors::Anchors;
use crate::authority::AuthorityKey;
use crate::file_keys::FileKeys;
use crate::identity::Identity;
use crate::issued::Issued;
use crate::key::NodeKey;

/// The node's key, and then its chain. They are one file, so that a crash cannot leave a key with another's certificate.
const IDENTITY: &str = "node.pem";
const NEXT_KEY: &str = "next.key";
const ANCHORS: &str = "anchors.json";
const FILE_KEYS: &str = "file-keys.json";

/// The directory of a node's keys. All methods block, and their errors name the file.
#[derive(Clone, Debug)]
pub struct Directory(PathBuf);

impl Directory {
    /// The directory is created by the first write.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    /// Whether the node's cluster has an authority of its own, or is to make one.
    #[must_use]
    pub fn is_managed(&self) -> bool {
        self.0.join(ANCHORS).exists()
    }

    /// Lets the first node of a cluster make an authority. Does nothing if the directory is managed already.
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn create_managed(&self) -> io::Result<()> {
        if self.is_managed() {
            return Ok(());
        }
        self.write_anchors(&Anchors::default())
    }

    /// The key for the node's next certificate. It is stored before it is returned, so that a request which is repeated
    /// after a crash has the same key.
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn next_key(&self) -> io::Result<NodeKey> {
        if let Some(key) = self.stored_next_key()? {
            return Ok(key);
        }
        let key = NodeKey::generate();
        self.write(NEXT_KEY, &key.to_pem())?;
        Ok(key)
    }

    /// The key of [`Self::next_key`], if it has been made and has no certificate yet.
    ///
    /// # Errors
    /// The errors of the file system.
    pub fn stored_next_key(&self) -> io::Result<Option<NodeKey>> {
        self.read(NEXT_KEY, NodeKey::from_pem)
    }

    /// Stores a certificate for the node's present or next key, and its authorities unless newer ones are stored.
    ///
    /// # Errors
    /// The errors of the file system; `InvalidData` if the certificate is for another key.
    pub fn install(&self, issued: &Issued) -> io::Result<()> {
        let is_certified = |key: &NodeKey| key.public().fingerprint() == issued.certificate().key;
        let next = self.stored_next_key()?.filter(is_certified);
        let is_next = next.is_some();
        let present = self.read(IDENTITY, NodeKey::from_pem)?;
        let key = next.or(present.filter(is_certified));
        let key =
            key.ok_or_else(|| self.invalid(IDENTITY, "the certificate is for another key"))?;
        // The authorities are written first. After a crash in between, the node can still renew its old certificate
        // with the new authorities, whereas the new certificate would be of no use with the old ones.
        if issued.anchors().epoch() > self.anchors()?.epoch() {
            self.write_anchors(issued.anchors())?;
        }
        self.write(IDENTITY, &(key.to_pem() + issued.chain()))?;
        if is_next {
            self.remove(NEXT_KEY)?;
        }
        Ok(())
    }

    /// The authorities that the node accepts.
    ///
    /// # Errors
    /// The errors of the file system; `InvalidData` if the file is damaged.
    pub fn authorities(&self) -> io::Result<Vec<Fingerprint>> {
        Ok(self.anchors()?.authorities())
    }

    pub(crate) fn identity(&self) -> io::Result<Option<Identity>> {
        self.read(IDENTITY, |pem| {
            Identity::from_pem(pem.as_bytes(), pem.as_bytes())
        })
    }

    /// Removes a next key that a crash has left behind after it became the present one.
    pub(crate) fn remove_used_next_key(&self, present: &Identity) -> io::Result<()> {
        match self.stored_next_key()? {
            Some(next) if next.public() == present.key => self.remove(NEXT_KEY),
            Some(_) | None => Ok(()),
        }
    }

    pub(crate) fn anchors(&self) -> io::Result<Anchors> {
        self.read_json(ANCHORS)
    }

    pub(crate) fn write_anchors(&self, anchors: &Anchors) -> io::Result<()> {
        self.write_json(ANCHORS, anchors)
    }

    pub(crate) fn file_keys(&self) -> io::Result<FileKeys> {
        self.read_json(FILE_KEYS)
    }

    pub(crate) fn write_file_keys(&self, keys: &FileKeys) -> io::Result<()> {
        self.write_json(FILE_KEYS, keys)
    }

    /// All stored private keys of authorities, including that of a new authority which is not among the anchors yet.
    pub(crate) fn authority_keys(&self) -> io::Result<Vec<AuthorityKey>> {
        let mut keys = Vec::new();
        if !self.0.exists() {
            return Ok(keys);
        }
        for entry in fs::read_dir(&self.0).map_err(|error| in_file(&self.0, &error))? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            if name.starts_with("authority-") && name.ends_with(".key") {
                keys.extend(self.read(&name, AuthorityKey::from_pem)?);
            }
        }
        Ok(keys)
    }

    pub(crate) fn write_authority_key(&self, key: &AuthorityKey) -> io::Result<()> {
        self.write(&authority_file(key.id()), &key.to_pem())
    }

    pub(crate) fn remove_authority_key(&self, id: Fingerprint) -> io::Result<()> {
        self.remove(&authority_file(id))
    }

    fn read_json<T: DeserializeOwned + Default>(&self, name: &str) -> io::Result<T> {
        let value = self.read(name, |text| serde_json::from_str(text))?;
        Ok(value.unwrap_or_default())
    }

    fn write_json(&self, name: &str, value: &impl Serialize) -> io::Result<()> {
        self.write(name, &serde_json::to_string(value)?)
    }

    fn read<T, E: std::fmt::Display>(
        &self,
        name: &str,
        parse: impl FnOnce(&str) -> Result<T, E>,
    ) -> io::Result<Option<T>> {
        let path = self.0.join(name);
        match fs::read_to_string(&path) {
            Ok(text) => parse(&text)
                .map(Some)
                .map_err(|cause| self.invalid(name, cause)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(in_file(&path, &error)),
        }
    }

    fn write(&self, name: &str, content: &str) -> io::Result<()> {
        let path = self.0.join(name);
        let write = || {
            self.create()?;
            let temporary = path.with_added_extension("new");
            tandem_disk::replace_via(&path, &temporary, |file| {
                file.set_permissions(Permissions::from_mode(0o600))?;
                file.write_all(content.as_bytes())
            })?;
            tandem_disk::sync_dir(&self.0)
        };
        write().map_err(|error| in_file(&path, &error))
    }

    fn create(&self) -> io::Result<()> {
        if self.0.exists() {
            return Ok(());
        }
        let path = std::path::absolute(&self.0)?;
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&path)?;
        path.parent().map_or(Ok(()), tandem_disk::sync_dir)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let path = self.0.join(name);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(in_file(&path, &error)),
            Ok(()) | Err(_) => Ok(()),
        }
    }

    fn invalid(&self, name: &str, cause: impl std::fmt::Display) -> io::Error {
        let error = io::Error::new(ErrorKind::InvalidData, cause.to_string());
        in_file(&self.0.join(name), &error)
    }
}

fn authority_file(id: Fingerprint) -> String {
    format!("authority-{}.key", id.short())
}

fn in_file(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
