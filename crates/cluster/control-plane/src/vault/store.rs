//! Keeps a node's vault keys in the file of its key ring. Each key in it is sealed (encrypted) by another key, so the
//! file alone reveals none. The *configured* key is the one in the node's key file or environment.
//!
//! ```text
//! line = ("key" | "former") SP id of a key SP another key, sealed by that one, in hexadecimal
//!      | "in-use" SP id of a key
//! ```
//!
//! The configured key seals every other key, so that the node starts with its configuration unchanged. Each key also
//! seals its predecessor, so that the node starts with only a later key.

use std::fs;
use std::io;
use std::path::PathBuf;

use tandem_model::{Sealed, VaultKeyId};

use super::key::{VaultKey, from_hex, hex};
use super::key_file;
use super::ring::KeyRing;

const KEY: &str = "key";
const FORMER: &str = "former";
const IN_USE: &str = "in-use ";

/// Where a node keeps the keys of rotations.
#[derive(Clone, Debug)]
pub struct KeyFiles {
    /// The file for the keys besides the configured one. It is created by the first rotation.
    pub ring: PathBuf,
    /// The file of the configured key, if it is the node's own. A rotation then replaces its content.
    pub own_key: Option<PathBuf>,
}

pub(super) struct KeyStore {
    files: KeyFiles,
    /// Lines that no key of this node opens. They are kept, because their key may be found again.
    unopened: Vec<String>,
    /// The key that was in use when the file was written.
    pub(super) last_used: Option<VaultKeyId>,
}

impl KeyStore {
    /// Adds the stored keys to a ring, as far as its keys open them.
    pub(super) fn load(files: KeyFiles, ring: &mut KeyRing) -> io::Result<Self> {
        let octets = match fs::read(&files.ring) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            read => read?,
        };
        let text = String::from_utf8_lossy(&octets);
        let last_used = text
            .lines()
            .find_map(|line| line.strip_prefix(IN_USE)?.parse().ok());
        let keys = text.lines().filter(|line| !line.starts_with(IN_USE));
        let mut unopened: Vec<_> = keys.map(str::to_owned).collect();
        // Each opened key may open further lines.
        loop {
            let before = unopened.len();
            unopened.retain(|line| open_line(line, ring).is_none());
            if unopened.len() == before {
                return Ok(Self {
                    files,
                    unopened,
                    last_used,
                });
            }
        }
    }

    pub(super) fn save(&self, ring: &KeyRing) -> io::Result<()> {
        let configured = ring.configured();
        let others = ring
            .keys()
            .filter(|key| key.id() != configured.id())
            .map(|key| line(KEY, configured, key));
        let formers = ring.predecessors();
        let formers = formers.map(|(key, former)| line(FORMER, key, former));
        let mut lines: Vec<_> = others.chain(formers).chain(self.unopened.clone()).collect();
        lines.push(format!("{IN_USE}{}", ring.in_use().newest().id()));
        key_file::replace(&self.files.ring, &lines.join("\n"))
    }

    /// Writes a key to the node's own key file. Returns whether the node has one.
    pub(super) fn replace_own_key(&self, key: &VaultKey) -> io::Result<bool> {
        let Some(path) = &self.files.own_key else {
            return Ok(false);
        };
        key_file::replace(path, &key.reveal())?;
        Ok(true)
    }
}

fn line(kind: &str, sealer: &VaultKey, key: &VaultKey) -> String {
    format!("{kind} {} {}", sealer.id(), hex(&sealer.seal_key(key).0))
}

fn open_line(line: &str, ring: &mut KeyRing) -> Option<()> {
    let (kind, rest) = line.split_once(' ')?;
    let (sealer, sealed) = rest.split_once(' ')?;
    let sealer: VaultKeyId = sealer.parse().ok()?;
    let sealed = Sealed::new(from_hex(sealed)?);
    let key = ring.get(sealer)?.open_key(&sealed)?;
    match kind {
        FORMER => ring.open_former(sealer, &sealed),
        _ => ring.insert(key),
    }
    Some(())
}
