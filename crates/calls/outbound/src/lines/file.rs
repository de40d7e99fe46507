//! Keeps on disk the Contacts with which the nodes have registered trunks at their providers.
//!
//! After a power failure of the whole cluster, a provider's registrar still has the last Contact, and the next REGISTER
//! must remove it.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use prost::Message as _;
use tandem_model::TrunkId;
use tandem_wire::internal::SavedLines;
use tokio::task::spawn_blocking;

use super::claims::Claims;
use super::{Lines, wire};

/// A damaged file is reported and replaced, because it must not keep the node down.
pub(super) async fn read(path: &Path) -> BTreeMap<TrunkId, Claims> {
    let octets = tokio::fs::read(path).await;
    let saved = octets.and_then(|octets| SavedLines::decode(&*octets).map_err(io::Error::other));
    if let Err(error) = &saved
        && error.kind() != ErrorKind::NotFound
    {
        tracing::error!(%error, "the saved Contacts of registered trunks cannot be read");
    }
    wire::decode_saved(saved.unwrap_or_default())
}

/// Writes each change, until it is aborted.
pub(super) async fn keep_saved(lines: Arc<Lines>, path: PathBuf) {
    let mut changes = lines.table.subscribe();
    let mut saved = wire::encode_saved(changes.borrow().lines());
    while changes.changed().await.is_ok() {
        let current = wire::encode_saved(changes.borrow_and_update().lines());
        if current == saved {
            continue;
        }
        let path = path.clone();
        let octets = current.encode_to_vec();
        let written = spawn_blocking(move || tandem_disk::replace(&path, &octets)).await;
        match written.unwrap_or_else(|error| Err(error.into())) {
            Ok(()) => saved = current,
            Err(error) => {
                tracing::error!(%error, "the Contacts of registered trunks cannot be saved");
            }
        }
    }
}
