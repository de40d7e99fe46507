//! Gives a learner its vote, once it has the keys that are not in the log.
//!
//! A cluster must survive the loss of a minority of its voters from the moment that it has them. If the keys followed
//! the vote, the founder of a cluster of three could take the only copy with it.

use tandem_control_plane::{ControlPlane, MembershipError, NodeId};

use crate::{certificates, vault_keys};

/// Makes a learner a voter. Promoting a voter changes nothing.
///
/// # Errors
/// [`MembershipError`]. Only the leader accepts this request. [`MembershipError::KeyMissing`] until the node has the
/// vault key and the key of the cluster's CA on its disk.
pub async fn promote(plane: &ControlPlane, node: NodeId) -> Result<(), MembershipError> {
    let ensure_keys = async {
        vault_keys::check_stored(plane, node).await?;
        certificates::send_newest_key(plane, node).await
    };
    plane.promote(node, ensure_keys).await
}
