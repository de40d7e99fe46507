//! The handle for changing and reading trunks and rules.

use std::collections::HashMap;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use arc_swap::Guard;
use tandem_call_log::CallLog;
use tandem_consensus::peers::Peers;
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, JournalError, NoPeers, NodeId, NotApplied,
    OpenError, Profile, Retention, SchemaLevel, Start, SubmitError, Timing, Unknown,
};
use tandem_dispatch::{CallsWithoutTrunk, Matcher, Routing, policy_tests};
use tandem_model::{EventId, Revision};
use tandem_provisioning::{Actor, Catalog, Command, Envelope, Facts, Refusal, decide};
use tokio::time::timeout;

use crate::view::{Metrics, View};
use crate::{ClusterConfig, Vault, once};

/// The cluster name of a node without a cluster.
pub(crate) const ALONE: &str = "tandem";

/// The settings of the control plane.
#[derive(Clone)]
pub struct Config {
    /// The directory of the log. It is created if it is missing.
    pub dir: PathBuf,
    /// The id of this node, which must never change.
    pub node_id: NodeId,
    /// The number of ended calls to keep; [`tandem_call_log::ENDED_CALLS`] by default.
    pub ended_calls: usize,
    /// The number of refused calls to keep apart from them; [`tandem_call_log::REFUSED_CALLS`] by default.
    pub refused_calls: usize,
    /// Whether this node accepts calls without an inbound trunk.
    pub calls_without_trunk: CallsWithoutTrunk,
    /// Receives counts for the node's metrics.
    pub metrics: Arc<dyn Metrics>,
}

/// A handle to the control plane. Clones share its state.
#[derive(Clone)]
pub struct ControlPlane {
    inner: Arc<Inner>,
}

struct Inner {
    node_id: NodeId,
    cluster: Option<ClusterConfig>,
    consensus: Consensus,
    view: Arc<View>,
    vault: Vault,
    calls: CallLog,
    /// The schema level in the last heartbeat of each other member. Unlike the log's own list, it has no levels from
    /// before this node's start, which may be outdated.
    reported_levels: Mutex<HashMap<NodeId, SchemaLevel>>,
}

/// Owns the tasks of the control plane.
#[must_use = "dropping it leaves the log open: call shutdown"]
pub struct ControlPlaneOwner {
    consensus: ConsensusOwner,
}

/// A command with its author and its conditions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Request {
    /// The author of the command.
    pub actor: Actor,
    /// The command.
    pub command: Command,
    /// The reason for the command; may be empty.
    pub comment: Box<str>,
    /// The command is refused unless the catalog is at this revision.
    pub expected_revision: Option<Revision>,
    /// The idempotency key. A repeated request with the same id is not recorded again and gets the first receipt.
    /// Without an id, each request is recorded.
    pub event_id: Option<EventId>,
}

/// Confirms that a command is durable, and that this node routes calls by it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Receipt {
    /// The revision that the command made. For a command without changes, the revision at which it was decided.
    pub revision: Revision,
    /// The recorded envelope. Its events have the new state of the objects.
    pub envelope: Arc<Envelope>,
}

/// Why a command has no receipt.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ExecuteError {
    /// The command is invalid, or conflicts with the catalog. Nothing has changed.
    #[error(transparent)]
    Refused(Refusal),
    /// Another command was recorded with the same `event_id`. Nothing has changed: use another id.
    #[error("the request's event id was already used at revision {0}")]
    NameTaken(Revision),
    /// Nothing has changed, and the command is valid: try again.
    #[error("not applied: {0}")]
    NotApplied(NotApplied),
    /// The command may have been applied: read the catalog before trying again.
    #[error(
        "it is unknown whether the change was applied: {0}; check the current state before trying again"
    )]
    Unknown(Unknown),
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
        ));
        let name = cluster.as_ref().map(|cluster| cluster.name.clone());
        let log = ConsensusConfig {
            dir: config.dir,
            node_id: config.node_id,
            cluster: name.unwrap_or_else(|| ALONE.to_owned()),
            start: match &cluster {
                Some(_) => Start::Member,
                None => Start::Alone,
            },
            timing: cluster
                .as_ref()
                .map_or(Timing::ALONE, |cluster| cluster.timing),
            retention: Retention::default(),
            profile: Profile {
                key_check: vault.key_check(),
                routes_calls: cluster
                    .as_ref()
                    .is_none_or(|cluster| cluster.own.roles.gateway),
                prefers_lead: cluster.as_ref().is_some_and(|cluster| {
                    cluster.leader_region.as_ref() == Some(&cluster.own.region)
                }),
            },
        };
        let peers: Arc<dyn Peers> = match &cluster {
            Some(cluster) => Arc::new(cluster.channels.clone()),
            None => Arc::new(NoPeers),
        };
        let (consensus, owner) = Consensus::open(log, Arc::clone(&view) as _, peers).await?;
        let inner = Inner {
            node_id: config.node_id,
            cluster,
            consensus,
            view,
            vault,
            calls,
            reported_levels: Mutex::default(),
        };
        let plane = Self {
            inner: Arc::new(inner),
        };
        Ok((plane, ControlPlaneOwner { consensus: owner }))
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

    pub(crate) fn consensus(&self) -> &Consensus {
        &self.inner.consensus
    }

    /// The catalog of the last applied revision.
    #[must_use]
    pub fn catalog(&self) -> Arc<Catalog> {
        self.inner.consensus.catalog()
    }

    /// The matcher of the last applied revision. Hold the guard for one call, not longer.
    #[must_use]
    pub fn matcher(&self) -> Guard<Arc<Matcher>> {
        self.inner.view.matcher()
    }

    /// The catalog and the matcher of the last applied revision, for calls that are not live.
    #[must_use]
    pub fn routing(&self) -> Routing {
        self.inner.view.routing()
    }

    /// The vault, which seals and opens secrets.
    #[must_use]
    pub fn vault(&self) -> &Vault {
        &self.inner.vault
    }

    pub(crate) fn reported_levels(&self) -> MutexGuard<'_, HashMap<NodeId, SchemaLevel>> {
        self.inner
            .reported_levels
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// The call records of this node.
    #[must_use]
    pub fn calls(&self) -> &CallLog {
        &self.inner.calls
    }

    /// The last applied revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        *self.inner.view.revision().borrow()
    }

    /// Decides, records and applies a command.
    ///
    /// # Errors
    /// [`ExecuteError`], which distinguishes refused commands, commands that were not applied, and commands that may
    /// have been applied.
    pub async fn execute(&self, actor: Actor, command: Command) -> Result<Receipt, ExecuteError> {
        let request = Request {
            actor,
            command,
            comment: "".into(),
            expected_revision: None,
            event_id: None,
        };
        self.request(request).await
    }

    /// [`Self::execute`] with a comment, an expected revision and an idempotency key.
    ///
    /// # Errors
    /// As [`Self::execute`].
    pub async fn request(&self, request: Request) -> Result<Receipt, ExecuteError> {
        let event_id = request
            .event_id
            .unwrap_or_else(|| EventId::from_random(rand::random()));
        let command = Arc::new(request.command);
        let is_decided = Arc::new(AtomicBool::new(false));
        let decide = {
            let (command, is_decided) = (Arc::clone(&command), Arc::clone(&is_decided));
            let event_id = event_id.clone();
            let view = Arc::clone(&self.inner.view);
            move |catalog: &Catalog| {
                is_decided.store(true, Ordering::Relaxed);
                let facts = Facts {
                    event_id,
                    random: rand::random(),
                    recorded_at: tandem_telemetry::now(),
                    actor: request.actor,
                    comment: request.comment,
                    expected_revision: request.expected_revision,
                };
                let envelope = decide(catalog, &command, facts)?;
                // Inside the decision, so that two changes that pass alone cannot break a test together.
                policy_tests::check_change(&view.routing(), catalog, &envelope.events)?;
                Ok(envelope)
            }
        };
        if let Some(leader) = self
            .older_leader()
            .filter(|_| !self.has_recorded(&event_id))
        {
            // That leader cannot tell which changes are too new for it.
            let envelope = decide(&self.catalog()).ok();
            let too_new = envelope
                .and_then(|envelope| self.consensus().check_readable(leader, &envelope).err());
            let not_leader = NotApplied::NotLeader {
                leader: Some(leader),
            };
            return Err(ExecuteError::NotApplied(too_new.unwrap_or(not_leader)));
        }
        let recorded = self.inner.consensus.submit_once(event_id, decide).await;
        let recorded = recorded.map_err(|error| match error {
            SubmitError::Refused(refusal) => ExecuteError::Refused(refusal),
            SubmitError::NotApplied(reason) => ExecuteError::NotApplied(reason),
            SubmitError::Unknown(reason) => ExecuteError::Unknown(reason),
        })?;
        // The log skips `decide` if it knows the event id, and returns the earlier envelope. That envelope may belong
        // to another command with the same id.
        let is_repeat = !is_decided.load(Ordering::Relaxed);
        if is_repeat && !once::may_have_led_to(self.vault(), &command, &recorded.envelope) {
            return Err(ExecuteError::NameTaken(recorded.revision));
        }
        Ok(Receipt {
            revision: recorded.revision,
            envelope: recorded.envelope,
        })
    }

    /// Whether this node has applied the event, so that a repeat of its request needs no leader. Only the newest events
    /// are known.
    #[must_use]
    pub fn has_recorded(&self, event_id: &EventId) -> bool {
        self.inner.consensus.recorded_at(event_id).is_some()
    }

    /// Waits until this node has applied a revision, so that clients can read their own writes through another node.
    ///
    /// # Errors
    /// [`Behind`] if the revision is not applied within `max_wait`.
    pub async fn wait_for(&self, wanted: Revision, max_wait: Duration) -> Result<(), Behind> {
        let mut revision = self.inner.view.revision();
        let reached = timeout(max_wait, revision.wait_for(|at| *at >= wanted)).await;
        if matches!(reached, Ok(Ok(_))) {
            return Ok(());
        }
        let at = self.revision();
        Err(Behind { wanted, at })
    }

    /// Up to `limit` recorded envelopes from a revision on, in order.
    ///
    /// # Errors
    /// [`JournalError`] if the disk fails or has data of a later release.
    pub async fn history(
        &self,
        from: Revision,
        limit: usize,
    ) -> Result<Vec<(Revision, Envelope)>, JournalError> {
        let consensus = self.inner.consensus.clone();
        let read = tokio::task::spawn_blocking(move || consensus.journal(from, limit)).await;
        read.unwrap_or_else(|error| Err(JournalError::Disk(io::Error::other(error))))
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
