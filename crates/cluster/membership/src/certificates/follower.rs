//! Passes the cluster's certificate authorities from the log to the node's TLS, and learns the keys of members that use
//! *certificate files*: certificates that an operator has configured in `[cluster.tls]`, which name no node.

use std::time::Duration;

use futures::{StreamExt as _, stream};
use tandem_control_plane::ControlPlane;
use tandem_tasks::coarse_sleep;
use tandem_telemetry::instruments;
use tandem_trust::Trust;
use tokio::time::sleep;

use super::{TICK, on_disk};
use crate::nodes::CertificateReport;

/// The pause between two searches for the certificate files of members.
const LEARN_INTERVAL: Duration = Duration::from_secs(1);
/// The handshakes of one search that run at once.
const MAX_HANDSHAKES: usize = 8;

/// Runs until it is aborted.
pub(super) async fn follow_authorities(plane: ControlPlane, trust: Trust) {
    let mut reported = None;
    loop {
        let anchors = plane.anchors();
        let epoch = anchors.epoch();
        if trust.would_adopt(&anchors)
            && let Err(error) = on_disk(&trust, move |trust| trust.adopt(&anchors)).await
        {
            tracing::warn!(%error, "the cluster's authorities could not be stored");
        }
        let report = CertificateReport::own(&plane);
        if let Some(report) = report.filter(|report| Some(*report) != reported) {
            let former = reported.map(|former| former.authority_name());
            instruments::certificate(report.expiry(), &report.authority_name(), former.as_deref());
            reported = Some(report);
        }
        tokio::select! {
            () = plane.authorities_after(epoch) => {}
            () = coarse_sleep(TICK) => {}
        }
    }
}

/// Makes one handshake with each member whose certificate file is unknown, so that this node can refuse the file when
/// the member is removed. Runs until it is aborted, or the cluster accepts no more files.
pub(super) async fn learn_file_keys(plane: ControlPlane, trust: Trust) {
    while trust.anchors().accepts_files() {
        sleep(LEARN_INTERVAL).await;
        let members = plane.status().members.into_iter();
        let unknown = members
            .filter(|(node, _)| *node != plane.node_id() && trust.file_key(*node).is_none())
            .map(|(_, status)| status.member.address);
        let trust = &trust;
        let learn = |address: String| async move {
            // The handshake notes the key. A member that is away is tried again.
            let _ = trust.connect(&address).await;
        };
        let unknown: Vec<_> = unknown.collect();
        stream::iter(unknown)
            .for_each_concurrent(MAX_HANDSHAKES, learn)
            .await;
        if let Err(error) = on_disk(trust, Trust::store_file_keys).await {
            tracing::debug!(%error, "the keys of the members' certificates could not be stored");
        }
    }
}
