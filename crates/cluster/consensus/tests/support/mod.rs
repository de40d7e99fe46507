//! Shared helpers for the tests of this crate.
#![allow(dead_code, reason = "two test programs and a bench each use a part")]

pub(crate) mod cluster;
pub(crate) mod memory;
pub(crate) mod writer;

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use tandem_catalog::{Actor, ClusterCatalog, Envelope, Event};
use tandem_consensus::{
    Consensus, ConsensusConfig, ConsensusOwner, Distance, NoPeers, NotApplied, Observer, OpenError,
    Profile, Recorded, Retention, Start, SubmitError, Timing, Unknown,
};
use tandem_model::{
    EventId, InboundTrunk, InboundTrunkSpec, PhoneNumber, Revision, Stamps, Timestamp, TrunkId,
};
use tokio::time::sleep;

/// The name of the test cluster.
pub(crate) const CLUSTER: &str = "test";

const RETRY_PAUSE: Duration = Duration::from_millis(5);

/// Longer timeouts than the default, so that a busy machine causes no change of leader.
pub(crate) const STEADY: Timing = Timing {
    heartbeat: Duration::from_millis(100),
    election_min: Duration::from_millis(1_000),
    election_max: Duration::from_millis(2_000),
    distance: Distance::Local,
};

/// Records the observer's calls.
#[derive(Default)]
pub(crate) struct RecordingObserver {
    applied: Mutex<Vec<Revision>>,
    installed: Mutex<usize>,
}

impl RecordingObserver {
    pub(crate) fn applied(&self) -> Vec<Revision> {
        self.applied.lock().expect("not poisoned").clone()
    }

    pub(crate) fn installed(&self) -> usize {
        *self.installed.lock().expect("not poisoned")
    }
}

impl Observer for RecordingObserver {
    fn applied(&self, envelopes: &[(Revision, Arc<Envelope>)], catalog: &Arc<ClusterCatalog>) {
        let revisions = envelopes.iter().map(|(revision, _)| *revision);
        assert_eq!(revisions.clone().next_back(), Some(catalog.revision()));
        self.applied.lock().expect("not poisoned").extend(revisions);
    }

    fn installed(&self, _catalog: &Arc<ClusterCatalog>) {
        *self.installed.lock().expect("not poisoned") += 1;
    }
}

pub(crate) async fn open(
    dir: &Path,
    observer: Arc<RecordingObserver>,
) -> Result<(Consensus, ConsensusOwner), OpenError> {
    open_as(dir, 1, observer).await
}

pub(crate) async fn open_as(
    dir: &Path,
    node_id: u64,
    observer: Arc<RecordingObserver>,
) -> Result<(Consensus, ConsensusOwner), OpenError> {
    let config = ConsensusConfig {
        dir: dir.to_owned(),
        node_id,
        cluster: CLUSTER.to_owned(),
        start: Start::Alone,
        timing: STEADY,
        retention: Retention::default(),
        profile: Profile::default(),
    };
    Consensus::open(config, observer, Arc::new(NoPeers)).await
}

pub(crate) fn envelope(events: Vec<Event>) -> Envelope {
    Envelope {
        event_id: EventId::from_random(7),
        actor: Actor::new("test"),
        recorded_at: Timestamp { unix_nanos: 1 },
        comment: "".into(),
        expected_revision: None,
        events,
    }
}

pub(crate) fn trunk(number: u64) -> Arc<InboundTrunk> {
    Arc::new(InboundTrunk {
        id: TrunkId::try_new(format!("ST_{number:012}")).expect("an id"),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            name: format!("trunk {number}").into(),
            numbers: vec![PhoneNumber::new(&format!("+49301{number:08}"))],
            ..InboundTrunkSpec::default()
        },
    })
}

/// Creates a trunk, unless its number exists.
pub(crate) fn create_trunk(
    number: u64,
) -> impl FnOnce(&ClusterCatalog) -> Result<Envelope, &'static str> + Send + 'static {
    move |catalog| {
        let trunk = trunk(number);
        if catalog.default_project().inbound_trunk(&trunk.id).is_some() {
            return Err("there is one");
        }
        Ok(envelope(vec![Event::InboundTrunkCreated(trunk)]))
    }
}

/// The event that gives a trunk a range of phone numbers.
pub(crate) fn set_numbers(id: u64, numbers: Range<u64>) -> Event {
    let mut changed = InboundTrunk::clone(&trunk(id));
    changed.spec.numbers = numbers
        .map(|number| PhoneNumber::new(&format!("+49401{number:08}")))
        .collect();
    Event::InboundTrunkUpdated(changed.into())
}

/// Records an event at the only voter.
pub(crate) async fn record_event(consensus: &Consensus, event: Event) -> Revision {
    let recorded = consensus.submit(|_| Ok::<_, String>(envelope(vec![event])));
    recorded.await.expect("recorded").revision
}

/// Records trunks at a leading node, all of them concurrently.
pub(crate) async fn record(consensus: &Consensus, numbers: impl Iterator<Item = u64>) {
    futures::future::join_all(numbers.map(|number| record_one(consensus, number))).await;
}

/// Records a trunk. On a busy machine the result may be unknown: the function then retries until the trunk exists.
async fn record_one(consensus: &Consensus, number: u64) {
    let mut is_unknown = false;
    loop {
        match consensus.submit(create_trunk(number)).await {
            Ok(_) => return,
            Err(
                SubmitError::Unknown(Unknown::NoQuorum | Unknown::DiskSlow)
                | SubmitError::NotApplied(NotApplied::NoQuorum),
            ) => is_unknown = true,
            Err(SubmitError::NotApplied(NotApplied::DiskStalled { .. })) => {
                sleep(RETRY_PAUSE).await
            }
            Err(SubmitError::Refused(_)) if is_unknown => {
                if consensus
                    .catalog()
                    .default_project()
                    .inbound_trunk(&trunk(number).id)
                    .is_some()
                {
                    return;
                }
                sleep(RETRY_PAUSE).await;
            }
            Err(error) => panic!("trunk {number}: {error:?}"),
        }
    }
}

/// Records a trunk with a given event id. Retries while a majority does not respond.
pub(crate) async fn record_once(consensus: &Consensus, event: &EventId, number: u64) -> Recorded {
    loop {
        let submitted = consensus.submit_once(event.clone(), create_trunk(number));
        match submitted.await {
            Ok(recorded) => return recorded,
            Err(
                SubmitError::Unknown(Unknown::NoQuorum | Unknown::DiskSlow)
                | SubmitError::NotApplied(NotApplied::NoQuorum),
            ) => {}
            Err(SubmitError::NotApplied(NotApplied::DiskStalled { .. })) => {
                sleep(RETRY_PAUSE).await
            }
            Err(error) => panic!("trunk {number}: {error:?}"),
        }
    }
}
