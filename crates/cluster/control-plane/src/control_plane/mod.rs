//! The handle for changing and reading trunks and rules.

mod api_keys;
mod cluster;
mod commands;
mod guards;
mod history;
mod trust;
mod voters;

use std::collections::HashMap;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use arc_swap::Guard;
use tandem_call_log::CallLog;
use tandem_catalog::{ClusterCatalog, ProjectCatalog, Projects};
use tandem_consensus::peers::Transport;
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, NoPeers, NodeId, OpenError, Profile, Retention,
    SchemaLevel, Start, Timing,
};
use tandem_dispatch::{ClusterRouting, Matcher, Routing};
use tandem_model::{ProjectId, ProjectLimits, Revision};
use tandem_peers::Peers;
use tokio::time::timeout;

use crate::config::ALONE;
use crate::project_writer::ProjectWriter;
use crate::view::View;
use crate::{ClusterConfig, Config, Vault};

pub use commands::{ExecuteError, Receipt, Request};

/// A handle to the control plane. Clones share its state.
///
/// The handle of a node has the catalog of the default project, and the calls of all projects. Code that serves a client gets the handle of
/// that client's project, from [`Self::of_project`].
#[derive(Clone)]
pub struct ControlPlane {
    inner: Arc<Inner>,
    project: ProjectId,
    calls: CallLog,
}

struct Inner {
    node_id: NodeId,
    cluster: Option<ClusterConfig>,
    consensus: Consensus,
    peers: Peers,
    view: Arc<View>,
    vault: Vault,
    calls: CallLog,
    /// The schema level in the last heartbeat of each other member. Unlike the log's own list, it has no levels from
    /// before this node's start, which may be outdated.
    reported_levels: Mutex<HashMap<NodeId, SchemaLevel>>,
    /// The directory of the log.
    dir: Arc<Path>,
    /// Bounded by the number of projects.
    writers: Mutex<HashMap<ProjectId, ProjectWriter>>,
}

/// Owns the tasks of the control plane.
#[must_use = "dropping it leaves the log open: call shutdown"]
pub struct ControlPlaneOwner {
    consensus: ConsensusOwner,
}

/// The node did not apply the awaited revision in time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("this node has applied revision {at}, not yet {wanted}")]
pub struct Behind {
    /// The awaited revision.
    pub wanted: Revision,
    /// The last applied revision.
    pub at: Revision,
}

impl ControlPlane {
    /// Opens the log of a node without a cluster, and applies all of it to the catalog and the matcher.
    ///
    /// # Errors
    /// [`OpenError`]; the node must not start then.
    pub async fn open(
        config: Config,
        vault: Vault,
    ) -> Result<(Self, ControlPlaneOwner), OpenError> {
        Self::start(config, vault, None).await
    }

    /// Opens the log of a node in a cluster, and applies the entries that are known to be committed. A new node then
    /// waits for [`Self::initialize`], or until the leader adds it.
    ///
    /// # Errors
    /// [`OpenError`]; the node must not start then.
    pub async fn join(
        config: Config,
        vault: Vault,
        cluster: ClusterConfig,
    ) -> Result<(Self, ControlPlaneOwner), OpenError> {
        Self::start(config, vault, Some(cluster)).await
    }

    async fn start(
        config: Config,
        vault: Vault,
        cluster: Option<ClusterConfig>,
    ) -> Result<(Self, ControlPlaneOwner), OpenError> {
        let calls = CallLog::new(config.ended_calls, config.refused_calls);
        let view = Arc::new(View::new(
            config.metrics,
            calls.clone(),
            config.calls_without_trunk,
            vault.clone(),
        ));
        let name = cluster.as_ref().map_or(ALONE, |cluster| &cluster.name);
        let trust = cluster.as_ref().and_then(|cluster| cluster.trust.clone());
        let peers = Peers::new(name, config.node_id, trust);
        let log = ConsensusConfig {
            dir: config.dir.clone(),
            node_id: config.node_id,
            cluster: name.to_owned(),
            start: match &cluster {
                Some(_) => Start::Member,
                None => Start::Alone,
            },
            timing: cluster
                .as_ref()
                .map_or(Timing::ALONE, |cluster| cluster.timing),
            retention: Retention::default(),
            profile: Profile {
                routes_calls: cluster
                    .as_ref()
                    .is_none_or(|cluster| cluster.own.roles.gateway),
                prefers_lead: cluster.as_ref().is_some_and(|cluster| {
                    cluster.leader_region.as_ref() == Some(&cluster.own.region)
                }),
            },
        };
        let transport: Arc<dyn Transport> = match &cluster {
            Some(_) => Arc::new(peers.channels().clone()),
            None => Arc::new(NoPeers),
        };
        let (consensus, owner) = Consensus::open(log, Arc::clone(&view) as _, transport).await?;
        let inner = Inner {
            node_id: config.node_id,
            cluster,
            consensus,
            peers,
            view,
            vault,
            calls,
            reported_levels: Mutex::default(),
            dir: config.dir.into(),
            writers: Mutex::default(),
        };
        let plane = Self::of_node(Arc::new(inner));
        plane.publish_members();
        Ok((plane, ControlPlaneOwner { consensus: owner }))
    }

    fn of_node(inner: Arc<Inner>) -> Self {
        Self {
            project: ProjectId::DEFAULT,
            calls: inner.calls.clone(),
            inner,
        }
    }

    /// A handle whose catalog, matcher, history and calls are those of one project.
    #[must_use]
    pub fn of_project(&self, project: ProjectId) -> Self {
        Self {
            inner: Arc::clone(&self.inner),
            project,
            calls: self.calls.of_project(project),
        }
    }

    /// The project of this handle.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.project
    }

    /// The id of this node, which never changes.
    #[must_use]
    pub fn node_id(&self) -> NodeId {
        self.inner.node_id
    }

    /// The node's cluster; `None` for a single node.
    #[must_use]
    pub fn cluster(&self) -> Option<&ClusterConfig> {
        self.inner.cluster.as_ref()
    }

    fn consensus(&self) -> &Consensus {
        &self.inner.consensus
    }

    /// The catalog of this handle's project at the last applied revision. It is [redacted](ProjectCatalog::redacted), because
    /// clients read it.
    #[must_use]
    pub fn catalog(&self) -> Arc<ProjectCatalog> {
        self.catalog_of(self.project).redacted()
    }

    /// The complete catalog of any project, for code that serves calls; see [`ClusterCatalog::view_or_closed`].
    #[must_use]
    pub fn catalog_of(&self, project: ProjectId) -> Arc<ProjectCatalog> {
        self.cluster_catalog().view_or_closed(project)
    }

    /// The settings of the cluster and of all projects, whichever project this handle has.
    #[must_use]
    pub fn cluster_catalog(&self) -> Arc<ClusterCatalog> {
        self.inner.consensus.catalog()
    }

    /// The customers that this handle's project may know of: all for the default project, and none for any other.
    #[must_use]
    pub fn customers(&self) -> Projects {
        if !self.project.is_default() {
            return Projects::default();
        }
        self.cluster_catalog().projects().clone()
    }

    /// The limits of a project; `None` for the default project, which has none. A project that this node does not know yet
    /// has the default limits.
    #[must_use]
    pub fn limits_of(&self, project: ProjectId) -> Option<ProjectLimits> {
        self.inner.view.limits_of(project)
    }

    /// [`Self::limits_of`] as a function. Unlike a handle, it does not keep the log open at shutdown.
    pub fn limits_reader(&self) -> impl Fn(ProjectId) -> Option<ProjectLimits> + use<> {
        let view = Arc::clone(&self.inner.view);
        move |project| view.limits_of(project)
    }

    /// The matcher of the last applied revision. Hold the guard for one call, not longer.
    #[must_use]
    pub fn matcher(&self) -> Guard<Arc<Matcher>> {
        self.matcher_of(self.project)
    }

    /// [`Self::matcher`] of any project, for code that serves the calls of all.
    #[must_use]
    pub fn matcher_of(&self, project: ProjectId) -> Guard<Arc<Matcher>> {
        if project.is_default() {
            return self.inner.view.matcher();
        }
        Guard::from_inner(self.cluster_routing().matcher_of(project))
    }

    /// The routing of all projects, which finds the project of a call. Hold the guard for one call, not longer.
    #[must_use]
    pub fn cluster_routing(&self) -> Guard<Arc<ClusterRouting>> {
        self.inner.view.routing()
    }

    /// The catalog and the matcher of the last applied revision, for calls that are not live.
    #[must_use]
    pub fn routing(&self) -> Routing {
        self.cluster_routing().of_project(self.project)
    }

    /// The vault, which seals and opens secrets.
    #[must_use]
    pub fn vault(&self) -> &Vault {
        &self.inner.vault
    }

    /// The call records of this node.
    #[must_use]
    pub fn calls(&self) -> &CallLog {
        &self.calls
    }

    /// The last applied revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        *self.inner.view.revision().borrow()
    }

    /// Waits until this node has applied a revision, so that clients can read their own writes through another node.
    ///
    /// # Errors
    /// [`Behind`] if the revision is not applied within `max_wait`.
    pub async fn wait_for(&self, wanted: Revision, max_wait: Duration) -> Result<(), Behind> {
        // The view publishes a revision after its matcher, so calls are routed by that revision when the wait ends.
        let mut revision = self.inner.view.revision();
        let reached = timeout(max_wait, revision.wait_for(|at| *at >= wanted)).await;
        if matches!(reached, Ok(Ok(_))) {
            return Ok(());
        }
        let at = self.revision();
        Err(Behind { wanted, at })
    }
}

impl ControlPlaneOwner {
    /// Resolves with the cause if the log has stopped by itself. The node must stop then.
    pub async fn stopped(&self) -> String {
        self.consensus.stopped().await
    }

    /// Closes the log. Later commands fail with the cause "stopped".
    pub async fn shutdown(self) {
        self.consensus.shutdown().await;
    }
}
