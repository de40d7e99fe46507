//! The matcher and the revision of the last applied log entry.

use std::sync::Arc;

use arc_swap::{ArcSwap, Guard};
use tandem_call_log::CallLog;
use tandem_consensus::Observer;
use tandem_dispatch::{CallsWithoutTrunk, Matcher, Routing};
use tandem_model::Revision;
use tandem_provisioning::{Catalog, Envelope};
use tokio::sync::watch;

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
    /// The same matcher with its catalog, as one value, so that readers never see two revisions.
    routing: ArcSwap<Routing>,
    revision: watch::Sender<Revision>,
    metrics: Arc<dyn Metrics>,
    calls: CallLog,
}

impl View {
    pub(crate) fn new(
        metrics: Arc<dyn Metrics>,
        calls: CallLog,
        calls_without_trunk: CallsWithoutTrunk,
    ) -> Self {
        let matcher = Arc::new(Matcher::new().with_calls_without_trunk(calls_without_trunk));
        Self {
            calls,
            routing: ArcSwap::from_pointee(Routing::new(Arc::default(), Arc::clone(&matcher))),
            matcher: ArcSwap::new(matcher),
            revision: watch::Sender::new(Revision::ZERO),
            metrics,
        }
    }

    pub(crate) fn matcher(&self) -> Guard<Arc<Matcher>> {
        self.matcher.load()
    }

    pub(crate) fn revision(&self) -> watch::Receiver<Revision> {
        self.revision.subscribe()
    }

    pub(crate) fn routing(&self) -> Routing {
        Routing::clone(&self.routing.load())
    }

    fn publish(&self, matcher: Matcher, catalog: &Arc<Catalog>) {
        let matcher = Arc::new(matcher);
        let routing = Routing::new(Arc::clone(catalog), Arc::clone(&matcher));
        self.routing.store(Arc::new(routing));
        self.matcher.store(matcher);
        // Before the revision is published, so that a new webhook gets all events of each call that begins after it.
        self.calls.set_events_enabled(catalog.webhooks().len() > 0);
        let revision = catalog.revision();
        // After the matcher, so that a client that has waited for this revision finds calls routed by it.
        self.revision.send_replace(revision);
        self.metrics.recorded(revision, catalog.object_count());
    }
}

impl Observer for View {
    fn applied(&self, envelopes: &[(Revision, Arc<Envelope>)], catalog: &Arc<Catalog>) {
        // The copy is cheap, because the matcher's maps share their unchanged parts.
        let mut matcher = Matcher::clone(&self.matcher.load());
        for (revision, envelope) in envelopes {
            matcher.apply(*revision, &envelope.events);
        }
        matcher.share_accounts(catalog);
        self.publish(matcher, catalog);
    }

    fn installed(&self, catalog: &Arc<Catalog>) {
        // This setting comes from the node's configuration and not from the catalog, so it must be carried over.
        let setting = self.matcher.load().calls_without_trunk();
        let matcher = Matcher::from_catalog(catalog).with_calls_without_trunk(setting);
        self.publish(matcher, catalog);
    }
}
