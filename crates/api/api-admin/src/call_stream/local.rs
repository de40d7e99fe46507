//! Collects the call events of this node, and gives them to readers here and at other nodes.
//!
//! A *reader* is a client of `WatchCalls`. The latest events are kept in a ring buffer with consecutive numbers, and a
//! reader asks for those from its position on (long polling).

use std::collections::HashSet;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use prost::Message as _;
use tandem_api_base::events::queue::is_scan;
use tandem_api_base::{ApiError, Code};
use tandem_call_log::{CallEvent, CallLog, CallObserver, CallRecord};
use tandem_control_plane::ControlPlane;
use tandem_model::Erasure;
use tandem_tasks::CancellationToken;
use tandem_wire::admin as wire;
use tokio::sync::watch;
use tokio::time::sleep;

use super::ring::Ring;
use super::to_wire::Recorded;
use crate::readers::Ending;

/// How long a read waits for an event. The asking node then knows that this one still answers.
pub(super) const MAX_WAIT: Duration = Duration::from_secs(5);
/// The most events of one read. SIP threads wait while their pointers are copied.
const MAX_BATCH: usize = 256;
/// A read ends with the event that reaches this size, well below the 4 MiB that gRPC clients accept.
const MAX_BATCH_LEN: usize = 256 << 10;

/// The channel is both the lock of the ring and the signal for waiting readers.
type SharedRing = watch::Sender<Ring<Arc<Recorded>>>;

/// The events of this node. Clones share them.
#[derive(Clone)]
pub(super) struct LocalEvents {
    node_id: u64,
    calls: CallLog,
    capacity: usize,
    /// Made for the first reader, so that calls cost nothing more in a cluster that nobody watches.
    ring: Arc<OnceLock<SharedRing>>,
    stopping: CancellationToken,
}

impl LocalEvents {
    pub(super) fn new(plane: &ControlPlane, capacity: usize, stopping: CancellationToken) -> Self {
        Self {
            node_id: plane.node_id(),
            calls: plane.calls().clone(),
            capacity,
            ring: Arc::default(),
            stopping,
        }
    }

    pub(super) fn node_id(&self) -> u64 {
        self.node_id
    }

    /// The events from `start` on. Waits for up to [`MAX_WAIT`] if the reader has them all, and fails if the node stops.
    pub(super) async fn read(
        &self,
        start: Option<wire::CallEventPosition>,
    ) -> Result<wire::ReadCallEventsResponse, ApiError> {
        let mut ring = self.ring().subscribe();
        let stopping = self.stopping.clone();
        tokio::select! {
            // The last events of a stopping node still go out.
            biased;
            _ = ring.wait_for(|ring| Some(ring.end()) != start) => {}
            () = stopping.cancelled() => {
                return Err(ApiError::new(Code::Unavailable, Ending::SHUTDOWN.text));
            }
            () = sleep(MAX_WAIT) => {}
        }
        Ok(self.batch(start))
    }

    /// Removes all but the call's id from the events of the ended calls from or to a phone number. `number` is
    /// complete, without its leading `+`. The events stay in the ring, because positions count them.
    pub(super) fn erase(&self, erasure: &Erasure) -> usize {
        let Some(ring) = self.ring.get() else {
            return 0;
        };
        let mut count = 0;
        let mut ids = HashSet::new();
        for call in ring.borrow().events().filter_map(|event| event.call()) {
            if call.id.project() == erasure.project() && call.has_party(erasure.number()) {
                ids.insert(call.id.clone());
            }
        }
        // Outside the lock of the ring, which SIP threads take while they hold that of a live call.
        ids.retain(|id| !self.calls.has_live(id));
        ring.send_if_modified(|ring| {
            for event in ring.events_mut() {
                if let Some(id) = event.call().and_then(|call| ids.get(&call.id)) {
                    *event = Arc::new(event.erased(id.clone()));
                    count += 1;
                }
            }
            false
        });
        count
    }

    fn ring(&self) -> &SharedRing {
        self.ring.get_or_init(|| {
            tracing::debug!("call events have a reader, and are kept from now on");
            let ring = SharedRing::new(Ring::new(rand::random(), self.capacity));
            self.calls.follow(Box::new(Collector(ring.clone())));
            ring
        })
    }

    fn batch(&self, wanted: Option<wire::CallEventPosition>) -> wire::ReadCallEventsResponse {
        let mut response = wire::ReadCallEventsResponse::default();
        let mut recorded = Vec::new();
        self.ring().send_if_modified(|ring| {
            ring.expire(Instant::now());
            let (start, events) = ring.read(wanted);
            response.start = Some(start);
            recorded.extend(events.take(MAX_BATCH).cloned());
            // Dropped events are no reason to wake other readers.
            false
        });
        // Converted outside the lock, which SIP threads need.
        let mut len = 0;
        for event in recorded {
            let event = event.to_wire(self.node_id);
            len += event.encoded_len();
            response.events.push(event);
            if len >= MAX_BATCH_LEN {
                break;
            }
        }
        response
    }
}

/// Adds events to the ring, on the SIP threads.
struct Collector(SharedRing);

impl CallObserver for Collector {
    fn call_event(&self, event: CallEvent, call: &CallRecord) {
        if is_scan(call) {
            return;
        }
        if let Some(recorded) = Recorded::new(event, call, tandem_telemetry::now()) {
            let recorded = Arc::new(recorded);
            self.0
                .send_modify(|ring| ring.push(recorded, Instant::now()));
        }
    }
}
