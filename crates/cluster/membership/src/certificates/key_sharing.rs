//! Gives the private key of the newest certificate authority (CA) to the voters that lack it.
//!
//! The key is sent to a voter's address, and never returned to a caller. So a thief of a voter's certificate cannot ask
//! for the key of the authority that is to shut the thief out.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tandem_control_plane::{ControlPlane, MembershipError, NodeId};
use tandem_tasks::coarse_sleep;
use tandem_trust::{AuthorityKey, Trust};
use tandem_wire::internal as wire;
use tandem_wire::internal::certificates_service_client::CertificatesServiceClient;
use tonic::Status;

use super::TICK;
use crate::nodes::{HEARTBEAT_EXPIRY, Nodes};

/// How long a voter may take to store the key.
const SEND_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs until it is aborted.
pub(super) async fn run(nodes: Arc<Nodes>, trust: Trust) {
    let plane = nodes.plane();
    loop {
        coarse_sleep(TICK).await;
        let authorities = Arc::clone(plane.cluster_catalog().trust().authorities());
        let newest = authorities.newest();
        let Some(key) = newest.and_then(|newest| trust.authority_key(newest.id)) else {
            continue;
        };
        let lacks_key = |node: &NodeId| {
            let heartbeat = nodes.heartbeat_of(*node);
            let fresh = heartbeat.filter(|(_, age)| *age < HEARTBEAT_EXPIRY);
            let report = fresh.and_then(|(heartbeat, _)| heartbeat.certificate);
            report.is_some_and(|report| report.epoch == authorities.epoch && !report.has_newest_key)
        };
        let voters = plane.voters().into_keys().filter(lacks_key);
        let sends: Vec<_> = voters.map(|voter| send(plane, voter, &key)).collect();
        // A voter that has failed still lacks the key in the next round.
        join_all(sends).await;
    }
}

/// Returns when a node that is about to vote has the key on its disk, or at once if the cluster has no CA of its own.
pub(crate) async fn send_newest_key(
    plane: &ControlPlane,
    node: NodeId,
) -> Result<(), MembershipError> {
    let authorities = Arc::clone(plane.cluster_catalog().trust().authorities());
    let Some((trust, newest)) = plane.trust().zip(authorities.newest()) else {
        return Ok(());
    };
    let missing = |cause: &str| MembershipError::KeyMissing {
        node,
        key: "the key of the cluster's CA",
        cause: cause.to_owned(),
    };
    let key = trust.authority_key(newest.id).ok_or_else(|| {
        missing("the leader lacks it too; if that lasts, run `tandem cluster authority rotate`")
    })?;
    send(plane, node, &key)
        .await
        .map_err(|status| missing(status.message()))
}

async fn send(plane: &ControlPlane, voter: NodeId, key: &AuthorityKey) -> Result<(), Status> {
    let request = wire::StoreAuthorityKeyRequest { key: key.to_pem() };
    let store = |channel| async {
        CertificatesServiceClient::new(channel)
            .store_authority_key(request)
            .await
    };
    let stored = plane.peers().call(voter, SEND_TIMEOUT, store).await;
    let is_stored = stored.is_ok();
    tracing::debug!(voter, is_stored, "sent the key of the authority");
    stored.map(drop)
}
