//! Records what the nodes applied, and which results clients and watchers received. The invariants check this history.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex};

use tandem_catalog::{ClusterCatalog, Envelope};
use tandem_consensus::{NodeId, Observer};
use tandem_model::{EventId, Revision};
use tokio::time::Instant;

use crate::change::Change;

/// The result of a client's operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Recorded(Revision),
    /// The catalog of this revision already was as the client wanted.
    Unchanged(Revision),
    Refused(&'static str),
    /// Not applied in any try.
    Never,
    Unknown,
}

impl Outcome {
    pub(crate) fn revision(self) -> Option<Revision> {
        match self {
            Self::Recorded(revision) | Self::Unchanged(revision) => Some(revision),
            Self::Refused(_) | Self::Never | Self::Unknown => None,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Operation {
    pub(crate) event_id: EventId,
    pub(crate) change: Change,
    /// The highest revision that any node had applied when the operation began, and when it ended.
    pub(crate) began: Revision,
    pub(crate) ended: Revision,
    pub(crate) outcome: Outcome,
}

#[derive(Clone, Debug)]
pub(crate) struct Applied {
    pub(crate) node: NodeId,
    /// Number of the node's start.
    pub(crate) life: u64,
    pub(crate) revision: Revision,
    pub(crate) envelope: Arc<Envelope>,
    /// Of the catalog. Only set for the last of the envelopes that were applied together.
    pub(crate) digest: Option<u64>,
}

impl Applied {
    pub(crate) fn event_id(&self) -> &EventId {
        &self.envelope.event_id
    }
}

/// A catalog that was installed as a whole: at a start, or from another node's snapshot.
#[derive(Clone, Debug)]
pub(crate) struct Installed {
    pub(crate) node: NodeId,
    /// Number of the node's start.
    pub(crate) life: u64,
    pub(crate) revision: Revision,
    pub(crate) digest: u64,
}

pub(crate) enum WatchAnswer {
    Change(Revision, Arc<Envelope>),
    Compacted {
        oldest: Revision,
        /// The highest revision that any node had applied by then.
        committed: Revision,
    },
}

/// All records of one schedule, in the order of time.
#[derive(Default)]
pub(crate) struct History {
    pub(crate) applied: Vec<Applied>,
    pub(crate) operations: Vec<Operation>,
    /// The revision that a watcher expected next, and the answer that it got.
    pub(crate) watched: Vec<(Revision, WatchAnswer)>,
    /// Samples of leaders: term and node.
    pub(crate) leads: Vec<(u64, NodeId)>,
    pub(crate) installed: Vec<Installed>,
    /// The highest revision that any node has applied.
    committed: Revision,
    /// A line with the time for each fault, operation and applied revision.
    pub(crate) trace: Vec<String>,
}

impl History {
    pub(crate) fn envelopes(&self) -> BTreeMap<Revision, &Envelope> {
        self.applied
            .iter()
            .map(|one| (one.revision, &*one.envelope))
            .collect()
    }

    /// The catalog at each revision, beginning with the empty one.
    pub(crate) fn catalogs(&self) -> Vec<ClusterCatalog> {
        let mut catalog = ClusterCatalog::default();
        let mut catalogs = vec![catalog.clone()];
        for envelope in self.envelopes().into_values() {
            catalog.apply(envelope);
            catalogs.push(catalog.clone());
        }
        catalogs
    }

    /// Number of snapshots installed from other nodes. The first catalog after each start does not count.
    pub(crate) fn snapshots(&self) -> usize {
        let lives: BTreeSet<u64> = self.installed.iter().map(|one| one.life).collect();
        self.installed.len() - lives.len()
    }
}

#[derive(Clone)]
pub(crate) struct Recorder {
    history: Arc<Mutex<History>>,
    start: Instant,
    /// Whether the trace is printed as it grows, so that it is there after a panic.
    is_printing: bool,
}

impl Recorder {
    pub(crate) fn new() -> Self {
        Self {
            history: Arc::default(),
            start: Instant::now(),
            is_printing: std::env::var_os("SIM_TRACE").is_some(),
        }
    }

    pub(crate) fn note<T>(&self, note: impl FnOnce(&mut History) -> T) -> T {
        note(&mut self.history.lock().expect("not poisoned"))
    }

    #[expect(clippy::print_stdout, reason = "the test prints its trace on request")]
    pub(crate) fn trace(&self, text: impl Display) {
        let line = format!("{:8.3} {text}", self.start.elapsed().as_secs_f64());
        if self.is_printing {
            println!("{line}");
        }
        self.note(|history| history.trace.push(line));
    }

    pub(crate) fn committed(&self) -> Revision {
        self.note(|history| history.committed)
    }

    pub(crate) fn operation(&self, operation: Operation) {
        self.trace(format_args!("{operation:?}"));
        self.note(|history| history.operations.push(operation));
    }
}

/// Records what one node applies.
pub(crate) struct RecordingObserver {
    pub(crate) recorder: Recorder,
    pub(crate) node: NodeId,
    pub(crate) life: u64,
}

impl Observer for RecordingObserver {
    fn applied(&self, envelopes: &[(Revision, Arc<Envelope>)], catalog: &Arc<ClusterCatalog>) {
        let last = catalog.revision();
        let applied = envelopes.iter().map(|(revision, envelope)| Applied {
            node: self.node,
            life: self.life,
            revision: *revision,
            envelope: Arc::clone(envelope),
            digest: (*revision == last).then(|| digest(catalog)),
        });
        self.recorder
            .trace(format_args!("node {} applies {last}", self.node));
        self.recorder.note(|history| {
            history.applied.extend(applied);
            history.committed = history.committed.max(last);
        });
    }

    fn installed(&self, catalog: &Arc<ClusterCatalog>) {
        let installed = Installed {
            node: self.node,
            life: self.life,
            revision: catalog.revision(),
            digest: digest(catalog),
        };
        self.recorder
            .note(|history| history.installed.push(installed));
    }
}

/// A hash of all objects that the clients create.
pub(crate) fn digest(catalog: &ClusterCatalog) -> u64 {
    let mut hasher = DefaultHasher::new();
    catalog.revision().0.hash(&mut hasher);
    catalog
        .cut()
        .map(|cut| cut.first_envelope().0)
        .hash(&mut hasher);
    for trunk in catalog.default_project().inbound_trunks() {
        trunk.id.as_str().hash(&mut hasher);
        trunk.spec.name.hash(&mut hasher);
        for number in &trunk.spec.numbers {
            number.as_str().hash(&mut hasher);
        }
    }
    hasher.finish()
}
