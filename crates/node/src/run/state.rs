//! The state of the cluster on this node: the log, and the state that nodes exchange outside it.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_control_plane::{CONTACT_TIMEOUT, ControlPlane, ControlPlaneOwner, Metrics};
use tandem_coordination::Coordination;
use tandem_coordination::outbound::{CallPlaced, PlacementMetrics};
use tandem_model::Revision;
use tandem_node::config::Config;
use tandem_node::{member, private_data};
use tandem_tasks::TaskGroup;
use tandem_telemetry::instruments;

use crate::peers::Credentials;

/// The control plane and the coordination, with their owners.
pub(super) struct State {
    tasks: TaskGroup,
    coordination: Coordination,
    plane_owner: ControlPlaneOwner,
    plane: ControlPlane,
}

impl State {
    /// Opens the data directory, and joins the cluster if there is one.
    pub(super) async fn open(config: &Config, credentials: &Credentials) -> Result<Self> {
        let (plane, plane_owner) = open_log(config, credentials).await?;
        let tasks = TaskGroup::current();
        let coordination = Coordination::start(
            plane.clone(),
            &config.log_dir(),
            Arc::new(NodeMetrics),
            &tasks,
        )
        .await;
        coordination.nodes().introduce(member::facts(config));
        tracing::debug!(node = config.node.id, revision = %plane.revision(), "opened the log");
        if config.secrets.accept_new_key {
            let keys = Arc::clone(coordination.vault_keys());
            tasks.spawn(
                "replacement of a lost vault key",
                tandem_node::secrets::replace_lost_key(plane.clone(), keys),
            );
        }
        Ok(Self {
            tasks,
            coordination,
            plane_owner,
            plane,
        })
    }

    pub(super) fn plane(&self) -> &ControlPlane {
        &self.plane
    }

    pub(super) fn coordination(&self) -> &Coordination {
        &self.coordination
    }

    /// Waits until the node has caught up with the leader, so that no SIP call is matched to outdated trunks and rules.
    /// An isolated node gives up after the timeout, and admits calls by the state that it has.
    pub(super) async fn wait_for_recovery(&self) {
        if !self.plane.recovered(CONTACT_TIMEOUT).await {
            tracing::warn!("no leader responds: calls may be matched to outdated trunks and rules");
        }
    }

    /// Waits until the log has failed, and returns the cause.
    pub(super) async fn log_stopped(&self) -> String {
        self.plane_owner.stopped().await
    }

    /// Stops the coordination first, because it uses the control plane.
    pub(super) async fn shutdown(self) {
        drop(self.coordination);
        self.tasks.finish().await;
        drop(self.plane);
        self.plane_owner.shutdown().await;
    }
}

async fn open_log(
    config: &Config,
    credentials: &Credentials,
) -> Result<(ControlPlane, ControlPlaneOwner)> {
    private_data::restrict_new_files();
    private_data::protect(config)
        .with_context(|| format!("storage.dir {}", config.storage.dir.display()))?;
    let vault = tandem_node::secrets::vault(config)?;
    let log = tandem_control_plane::Config {
        dir: config.log_dir(),
        node_id: config.node.id,
        ended_calls: config.limits.ended_calls,
        refused_calls: config.limits.refused_calls,
        calls_without_trunk: config.sip.calls_without_trunk,
        metrics: Arc::new(NodeMetrics),
    };
    let opened = match &config.cluster {
        Some(cluster) => ControlPlane::join(log, vault, credentials.cluster(config, cluster)).await,
        None => ControlPlane::open(log, vault).await,
    };
    let (plane, owner) = opened.context("the log")?;
    // The key can only be checked now, because the check tries it on the secrets in the catalog.
    if let Err(error) = tandem_node::secrets::check_key(config, &plane).await {
        drop(plane);
        owner.shutdown().await;
        return Err(error);
    }
    Ok((plane, owner))
}

/// Passes applied revisions and placed calls on to the metrics.
struct NodeMetrics;

impl PlacementMetrics for NodeMetrics {
    fn placed(&self, placed: CallPlaced) {
        instruments::call_placed(match placed {
            CallPlaced::Chosen => "chosen",
            CallPlaced::FellBack => "fallback",
            CallPlaced::Nowhere => "none",
        });
    }
}

impl Metrics for NodeMetrics {
    fn recorded(&self, revision: Revision, objects: usize) {
        instruments::revision_applied(revision.0, objects);
    }
}
