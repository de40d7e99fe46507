//! The state of the cluster on this node: the log, and the state that nodes exchange outside it.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_control_plane::{CONTACT_TIMEOUT, ControlPlane, ControlPlaneOwner, Metrics};
use tandem_failover_io::{HandOver, Replication};
use tandem_membership::Membership;
use tandem_membership::nodes::Nodes;
use tandem_model::Revision;
use tandem_node::config::Config;
use tandem_node::managed::NodeFiles;
use tandem_node::{member, private_data};
use tandem_outbound::{CallPlaced, Outbound, PlacementMetrics, Ringer};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_registrar_io::sip_relay::SipRelay;
use tandem_tasks::TaskGroup;
use tandem_telemetry::instruments;
use tandem_usage::Usage;
use tonic::service::Routes;

use crate::peers::Credentials;

/// The log, and the parts of a node that exchange state with other nodes outside it.
pub(super) struct State {
    pub(super) membership: Membership,
    pub(super) usage: Arc<Usage>,
    pub(super) phones: Arc<PhoneRegistry>,
    pub(super) sip_relay: Arc<SipRelay>,
    pub(super) outbound: Arc<Outbound>,
    pub(super) ringer: Arc<Ringer>,
    pub(super) replication: Arc<Replication>,
    pub(super) hand_over: Arc<HandOver>,
    tasks: TaskGroup,
    plane_owner: ControlPlaneOwner,
}

impl State {
    /// Opens the data directory, and joins the cluster if there is one.
    pub(super) async fn open(config: &Config, credentials: &Credentials) -> Result<Self> {
        let (plane, plane_owner) = open_log(config, credentials).await?;
        tracing::debug!(node = config.node.id, revision = %plane.revision(), "opened the log");
        NodeFiles::new(&config.storage.dir)
            .mark_single_node(config.cluster.is_none() && plane.status().members.len() == 1)?;
        let dir = config.log_dir();
        let tasks = TaskGroup::current();
        let membership = Membership::start(&plane, &tasks);
        let nodes = || Arc::clone(&membership.nodes);
        nodes().introduce(member::facts(config));
        nodes().restore_drain(&config.storage.dir);
        if !config.history.retention.is_zero() {
            let compact = tandem_api::compact_regularly(plane.clone(), config.history.retention);
            tasks.spawn("compaction of the history", compact);
        }
        if config.secrets.accept_new_key {
            let replace =
                tandem_node::secrets::replace_lost_key(plane, Arc::clone(&membership.vault_keys));
            tasks.spawn("replacement of a lost vault key", replace);
        }
        let usage = Usage::start(nodes(), &dir, &tasks).await;
        let phones = PhoneRegistry::start(nodes(), &dir, &tasks).await;
        let outbound = Outbound::start(nodes(), &usage, &dir, Arc::new(NodeMetrics), &tasks).await;
        let replication = Arc::new(Replication::new(nodes(), &outbound));
        Ok(Self {
            sip_relay: Arc::new(SipRelay::new(nodes(), &tasks)),
            ringer: Arc::new(Ringer::new(
                Arc::clone(&outbound),
                Arc::clone(&phones),
                &tasks,
            )),
            hand_over: Arc::new(HandOver::new(Arc::clone(&replication))),
            membership,
            usage,
            phones,
            outbound,
            replication,
            tasks,
            plane_owner,
        })
    }

    pub(super) fn plane(&self) -> &ControlPlane {
        self.nodes().plane()
    }

    pub(super) fn nodes(&self) -> &Arc<Nodes> {
        &self.membership.nodes
    }

    /// The gRPC services that these parts offer to other nodes.
    pub(super) fn services(&self) -> Routes {
        let services = Routes::new(self.plane().raft_server())
            .add_service(self.nodes().server())
            .add_service(self.membership.vault_keys.server())
            .add_service(self.usage.server())
            .add_service(self.phones.server())
            .add_service(self.sip_relay.server())
            .add_service(self.outbound.gateway().server())
            .add_service(self.outbound.lines().server())
            .add_service(self.outbound.carriers().server())
            .add_service(self.outbound.pacer().queues().server())
            .add_service(self.replication.server())
            .add_service(self.hand_over.server());
        match &self.membership.certificates {
            Some(certificates) => services.add_service(certificates.server()),
            None => services,
        }
    }

    /// Waits until the node has caught up with the leader, so that no SIP call is matched to outdated trunks and rules.
    /// An isolated node gives up after the timeout, and admits calls by the state that it has.
    pub(super) async fn wait_for_recovery(&self) {
        if !self.plane().recovered(CONTACT_TIMEOUT).await {
            tracing::warn!("no leader responds: calls may be matched to outdated trunks and rules");
        }
    }

    /// Waits until the log has failed, and returns the cause.
    pub(super) async fn log_stopped(&self) -> String {
        self.plane_owner.stopped().await
    }

    /// Saves the usage and the phones, and closes the log.
    pub(super) async fn shutdown(self) {
        self.tasks.finish().await;
        // Each part has a handle to the log, which closes only after the last one.
        drop((self.membership, self.usage, self.phones, self.sip_relay));
        drop((self.outbound, self.ringer, self.replication, self.hand_over));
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
