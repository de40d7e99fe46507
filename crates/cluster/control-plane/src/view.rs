//! The node's *view* of the log: what it derives from each applied revision. That is the matcher (the index that finds
//! the trunk and rule of an inbound call), the API keys, and the revision itself.

use std::sync::Arc;

use arc_swap::{ArcSwap, Guard};
use futures::future::BoxFuture;
use tandem_call_log::CallLog;
use tandem_catalog::{ApiKeys, ClusterCatalog, Envelope, Event, Guards};
use tandem_consensus::Observer;
use tandem_dispatch::{CallsWithoutTrunk, ClusterRouting, Matcher};
use tandem_model::{ProjectId, ProjectLimits, Revision, VaultKeyId};
use tokio::sync::watch;

use crate::Vault;

/// Receives counts for the node's metrics.
pub trait Metrics: Send + Sync + 'static {
    /// Called on the log's task after a revision has been recorded and applied. `objects` is the number of trunks and
    /// rules in the catalog.
    fn recorded(&self, revision: Revision, objects: usize);
}

/// Ignores all counts.
impl Metrics for () {
    fn recorded(&self, _revision: Revision, _objects: usize) {}
}

/// Observes the log, and publishes matcher and revision.
pub(crate) struct View {
    matcher: ArcSwap<Matcher>,
    /// The matchers of all projects with their catalog, as one value, so that readers never see two revisions.
    routing: ArcSwap<ClusterRouting>,
    revision: watch::Sender<Revision>,
    /// Separate from `revision`, so that other changes do not wake every connection that waits for the revocation of
    /// its API key.
    api_keys: watch::Sender<ApiKeys>,
    /// Separate too, so that a change without a guard wakes no task.
    guards: watch::Sender<Guards>,
    metrics: Arc<dyn Metrics>,
    calls: CallLog,
    vault: Vault,
}

impl View {
    pub(crate) fn new(
        metrics: Arc<dyn Metrics>,
        calls: CallLog,
        calls_without_trunk: CallsWithoutTrunk,
        vault: Vault,
    ) -> Self {
        let matcher = Arc::new(Matcher::new().with_calls_without_trunk(calls_without_trunk));
        Self {
            calls,
            vault,
            routing: ArcSwap::from_pointee(ClusterRouting::new(Arc::clone(&matcher))),
            matcher: ArcSwap::new(matcher),
            revision: watch::Sender::new(Revision::ZERO),
            api_keys: watch::Sender::default(),
            guards: watch::Sender::default(),
            metrics,
        }
    }

    pub(crate) fn matcher(&self) -> Guard<Arc<Matcher>> {
        self.matcher.load()
    }

    pub(crate) fn revision(&self) -> watch::Receiver<Revision> {
        self.revision.subscribe()
    }

    pub(crate) fn api_keys(&self) -> watch::Receiver<ApiKeys> {
        self.api_keys.subscribe()
    }

    pub(crate) fn guards(&self) -> watch::Receiver<Guards> {
        self.guards.subscribe()
    }

    pub(crate) fn routing(&self) -> Guard<Arc<ClusterRouting>> {
        self.routing.load()
    }

    pub(crate) fn limits_of(&self, project: ProjectId) -> Option<ProjectLimits> {
        if project.is_default() {
            return None;
        }
        let routing = self.routing();
        let known = routing.catalog().projects().get(project);
        Some(known.map(|known| known.spec.limits).unwrap_or_default())
    }

    fn publish(&self, matcher: Matcher, catalog: &Arc<ClusterCatalog>) {
        let matcher = Arc::new(matcher);
        let routing = self
            .routing
            .load()
            .updated(Arc::clone(catalog), Arc::clone(&matcher));
        // First, so that no failure of this revision is counted for the one before.
        self.calls.set_revision(catalog.revision());
        self.routing.store(Arc::new(routing));
        self.matcher.store(matcher);
        // Before the revision is published, so that a new webhook gets all events of each call that begins after it.
        self.calls.set_events_enabled(catalog.has_any_webhook());
        // Also before the revision, so that a key is refused by the time that its revocation is acknowledged.
        if !self.api_keys.borrow().is_clone_of(catalog.api_keys()) {
            self.api_keys.send_replace(catalog.api_keys().clone());
        }
        if !self.guards.borrow().is_clone_of(catalog.guards()) {
            self.guards.send_replace(catalog.guards().clone());
        }
        let revision = catalog.revision();
        // After the matcher, so that a client that has waited for this revision finds calls routed by it.
        self.revision.send_replace(revision);
        self.metrics
            .recorded(revision, catalog.default_project().object_count());
    }
}

impl Observer for View {
    fn applied(&self, envelopes: &[(Revision, Arc<Envelope>)], catalog: &Arc<ClusterCatalog>) {
        // The copy is cheap, because the matcher's maps share their unchanged parts.
        let mut matcher = Matcher::clone(&self.matcher.load());
        let mut events = envelopes.iter().flat_map(|(_, envelope)| &envelope.events);
        if events.any(|event| matches!(event, Event::Vault(_))) {
            self.vault.holder().follow(catalog);
            // Events of the vault have only secrets, so the changed trunks and rules come from the catalog.
            let changes = self
                .routing
                .load()
                .catalog()
                .default_project()
                .inbound_changes_to(catalog.default_project());
            matcher.apply(catalog.revision(), &changes);
        } else {
            for (revision, envelope) in envelopes {
                // Other projects have matchers of their own.
                let is_own = envelope.actor.project.is_default();
                matcher.apply(*revision, if is_own { &envelope.events } else { &[] });
            }
        }
        matcher.share_catalog(catalog.default_project());
        self.publish(matcher, catalog);
    }

    fn installed(&self, catalog: &Arc<ClusterCatalog>) {
        self.vault.holder().follow(catalog);
        // This setting comes from the node's configuration and not from the catalog, so it must be carried over.
        let setting = self.matcher.load().calls_without_trunk();
        let matcher =
            Matcher::from_catalog(catalog.default_project()).with_calls_without_trunk(setting);
        self.publish(matcher, catalog);
    }

    fn vault_key(&self) -> VaultKeyId {
        self.vault.key_id()
    }

    fn wait_for_key(&self, key: VaultKeyId) -> BoxFuture<'_, ()> {
        Box::pin(self.vault.holder().wait_for(key))
    }
}
