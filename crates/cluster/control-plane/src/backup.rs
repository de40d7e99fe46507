//! Restores a backup of the log into a new cluster.

use std::path::Path;

use tandem_consensus::{Member, NodeId, RestoreError, Summary};

use crate::config::ALONE;

/// Restores a backup into `dir`, the later [`crate::Config::dir`], which must be empty or absent. With `cluster`, the
/// node becomes the first voter of the cluster with this name; without, a single node. Blocks its thread.
///
/// # Errors
/// [`RestoreError`]; no files are left in `dir` then.
pub async fn restore(
    file: &Path,
    dir: &Path,
    node: NodeId,
    cluster: Option<(&str, Member)>,
) -> Result<Summary, RestoreError> {
    let (name, member) = cluster.unwrap_or_else(|| (ALONE, Member::default()));
    tandem_consensus::restore(file, dir, node, name, member).await
}
