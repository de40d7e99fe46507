//! Tells other nodes the outcomes of take-overs, until they have heard them.
//!
//! A *notice* is the outcome of one take-over: the call has moved, is lost, or stays with its primary. Each receiver has
//! a queue, and at most one open request.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_model::CallId;

use crate::output::Outputs;
use crate::{Members, NodeId, Notice, Outgoing, Output, Request, Topic};

/// How long a node may take to accept notices.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause after a failed request.
const RETRY_PAUSE: Duration = Duration::from_millis(200);
/// The most notices in one request.
const MAX_IN_REQUEST: usize = 8_192;
/// The most notices that wait for one node. A node that misses some learns them by its own surveys.
const MAX_WAITING: usize = 131_072;

/// The notices that other nodes have yet to receive.
#[derive(Default)]
pub(crate) struct Notices(BTreeMap<NodeId, Queue>);

#[derive(Default)]
struct Queue {
    waiting: BTreeMap<CallId, Waiting>,
    /// The notices of the request that has no reply yet.
    pending: BTreeMap<CallId, Waiting>,
    /// Set while the last request has failed.
    retries_at: Option<Instant>,
    /// When the latest notice was first due to be sent. `None` until then.
    latest_at: Option<Instant>,
}

struct Waiting {
    notice: Notice,
    /// The notice is held until this process's standbys have stored this version.
    after_version: u64,
}

impl Notices {
    /// Replaces an earlier notice about the same call.
    pub(crate) fn add(&mut self, node: NodeId, notice: Notice, after_version: u64) {
        let queue = self.0.entry(node).or_default();
        if queue.waiting.len() < MAX_WAITING {
            let id = notice.id.clone();
            let waiting = Waiting {
                notice,
                after_version,
            };
            queue.waiting.insert(id, waiting);
            queue.latest_at = None;
        }
    }

    pub(crate) fn send(
        &mut self,
        from: NodeId,
        stored_version: u64,
        members: &Members,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        self.0.retain(|node, queue| {
            let is_wanted = members.get(*node).is_some() && !queue.waiting.is_empty();
            is_wanted || !queue.pending.is_empty()
        });
        for (&node, queue) in &mut self.0 {
            queue.latest_at.get_or_insert(now);
            // A silent node gets one request, which a paused one reads when it wakes. Then it gets none until it answers
            // the failure detector.
            let is_due = queue
                .retries_at
                .is_none_or(|at| now >= at && members.is_alive(node));
            if !is_due || !queue.pending.is_empty() {
                continue;
            }
            let ready = queue
                .waiting
                .extract_if(.., |_, waiting| waiting.after_version <= stored_version);
            queue.pending = ready.take(MAX_IN_REQUEST).collect();
            if queue.pending.is_empty() {
                continue;
            }
            let notices = queue
                .pending
                .values()
                .map(|waiting| waiting.notice.clone())
                .collect();
            outputs.push_back(Output::Send(Box::new(Outgoing {
                node,
                topic: Topic::Notices,
                timeout: REQUEST_TIMEOUT,
                request: Request::Tell { from, notices },
            })));
        }
    }

    pub(crate) fn handle_reply(&mut self, node: NodeId, is_delivered: bool, now: Instant) {
        let Some(queue) = self.0.get_mut(&node) else {
            return;
        };
        let pending = std::mem::take(&mut queue.pending);
        queue.retries_at = (!is_delivered).then(|| now + RETRY_PAUSE);
        if !is_delivered {
            for (id, waiting) in pending {
                // A newer notice about the call stays.
                queue.waiting.entry(id).or_insert(waiting);
            }
        }
    }

    /// Whether a node has yet to receive a notice about a call.
    pub(crate) fn is_undelivered(&self, node: NodeId, id: &CallId) -> bool {
        self.0
            .get(&node)
            .is_some_and(|queue| queue.waiting.contains_key(id) || queue.pending.contains_key(id))
    }

    /// Whether a notice about a call cannot be delivered to a node, whose latest notice is younger than `max_age`.
    pub(crate) fn has_missed(
        &self,
        node: NodeId,
        id: &CallId,
        max_age: Duration,
        now: Instant,
    ) -> bool {
        let is_failing = |queue: &Queue| {
            queue.retries_at.is_some() && queue.latest_at.is_none_or(|at| now < at + max_age)
        };
        self.0.get(&node).is_some_and(is_failing) && self.is_undelivered(node, id)
    }

    /// The nodes that have failed to receive notices.
    pub(crate) fn unreached(&self) -> impl Iterator<Item = NodeId> {
        let failed = self
            .0
            .iter()
            .filter(|(_, queue)| queue.retries_at.is_some());
        failed.map(|(node, _)| *node)
    }

    /// Whether a node that answers has yet to receive notices.
    pub(crate) fn is_busy(&self, members: &Members) -> bool {
        self.0.keys().any(|node| members.is_alive(*node))
    }
}
