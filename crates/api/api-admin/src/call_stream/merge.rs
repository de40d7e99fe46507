//! Reads the events of all nodes for one reader, with one open request for each node.
//!
//! A *reader* is a client of `WatchCalls`. Each member is asked for the events from the reader's position on, and is
//! asked again as soon as it answers (long polling). A member that fails is asked again every second. The response then
//! has a *gap*, which tells the client that events of that node may be missing.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::time::Duration;

use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_wire::admin as wire;
use tokio::task::JoinSet;
use tokio::time::{Interval, MissedTickBehavior, Sleep, interval, timeout};

use super::cursor::Cursor;
use super::local::{LocalEvents, MAX_WAIT};

/// How long a node may take to answer, apart from its wait for events.
const NODE_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the members are looked up, and unreachable nodes are asked again.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The outcome of one request.
struct Read {
    node: u64,
    /// `None` if the node did not answer, or runs a release without this stream.
    batch: Option<wire::ReadCallEventsResponse>,
}

/// The source of one stream. Dropping it aborts its requests.
pub(super) struct Merge {
    local: LocalEvents,
    forwarder: Forwarder,
    context: Context,
    cursor: Cursor,
    /// The other members, each with whether it may be running.
    others: BTreeMap<u64, bool>,
    /// Tasks, so that the answers for a stalled reader do not fill the window of the connection between two nodes.
    reads: JoinSet<Read>,
    /// The nodes in `reads`.
    asked: BTreeSet<u64>,
    retries: Interval,
    has_responded: bool,
}

impl Merge {
    pub(super) fn new(
        local: LocalEvents,
        forwarder: Forwarder,
        context: &Context,
        cursor: Cursor,
    ) -> Self {
        let mut retries = interval(RETRY_INTERVAL);
        retries.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self {
            local,
            forwarder,
            context: context.clone(),
            cursor,
            others: BTreeMap::new(),
            reads: JoinSet::new(),
            asked: BTreeSet::new(),
            retries,
            has_responded: false,
        }
    }

    /// The next response, which has no events and gaps if `heartbeat` ends first.
    pub(super) async fn next(&mut self, heartbeat: Sleep) -> wire::WatchCallsResponse {
        let mut response = wire::WatchCallsResponse::default();
        if std::mem::replace(&mut self.has_responded, true) {
            self.wait(&mut response, heartbeat).await;
        } else if !self.cursor.has_begun() {
            self.begin(&mut response).await;
        }
        for gap in &response.gaps {
            tracing::debug!(
                node = gap.node_id,
                reason = gap.reason,
                "a stream of call events has a gap"
            );
        }
        response.resume_token = self.cursor.token();
        response.unreachable_nodes = self.cursor.unreachable_nodes();
        response
    }

    /// Finds the present position of every node. A list of calls that the client requests afterwards misses nothing.
    async fn begin(&mut self, response: &mut wire::WatchCallsResponse) {
        self.ask_members(response);
        while let Some(read) = self.reads.join_next().await {
            self.accept(
                read.expect("a read is not aborted, and does not panic"),
                response,
            );
        }
        self.cursor.begin();
    }

    async fn wait(&mut self, response: &mut wire::WatchCallsResponse, heartbeat: Sleep) {
        let mut heartbeat = pin!(heartbeat);
        while response.events.is_empty() && response.gaps.is_empty() {
            tokio::select! {
                _ = self.retries.tick() => self.ask_members(response),
                Some(read) = self.reads.join_next() => {
                    let read = read.expect("a read is not aborted, and does not panic");
                    if let Some(node) = self.accept(read, response) {
                        self.ask(node);
                    }
                }
                () = &mut heartbeat => return,
            }
        }
    }

    /// Asks every member that has no open request.
    fn ask_members(&mut self, response: &mut wire::WatchCallsResponse) {
        self.others = self.forwarder.other_members();
        let mut members: BTreeSet<_> = self.others.keys().copied().collect();
        members.insert(self.local.node_id());
        // The open request of a former member may still bring its last events.
        let is_kept = |node| members.contains(&node) || self.asked.contains(&node);
        response.gaps.extend(self.cursor.keep_members(is_kept));
        for node in members {
            self.ask(node);
        }
    }

    fn ask(&mut self, node: u64) {
        if !self.asked.insert(node) {
            return;
        }
        let start = self.cursor.position(node);
        if node == self.local.node_id() {
            let local = self.local.clone();
            self.reads.spawn(async move {
                let batch = local.read(start).await.ok();
                Read { node, batch }
            });
            return;
        }
        let forwarder = self.forwarder.clone();
        let running = Some(node).filter(|node| self.others.get(node) == Some(&true));
        let asked = Request::protobuf(&self.context, &wire::ReadCallEventsRequest { start });
        // Without a position, the node does not wait for events.
        let limit = NODE_TIMEOUT + start.map_or(Duration::ZERO, |_| MAX_WAIT);
        self.reads.spawn(async move {
            let read = timeout(limit, read_remote(&forwarder, running, &asked)).await;
            let batch = read.ok().flatten();
            Read { node, batch }
        });
    }

    /// Adds the events or the gap to the response. Returns the node if it has answered.
    fn accept(&mut self, read: Read, response: &mut wire::WatchCallsResponse) -> Option<u64> {
        let Read { node, batch } = read;
        self.asked.remove(&node);
        let Some(batch) = batch else {
            response.gaps.extend(self.cursor.fail(node));
            return None;
        };
        let start = batch.start.unwrap_or_default();
        let gap = self.cursor.advance(node, start, batch.events.len());
        response.gaps.extend(gap);
        response.events.extend(batch.events);
        Some(node)
    }
}

async fn read_remote(
    forwarder: &Forwarder,
    node: Option<u64>,
    call: &Request,
) -> Option<wire::ReadCallEventsResponse> {
    let reply = forwarder.to_node(node?, (ADMIN_SERVICE, "ReadCallEvents"), call);
    reply.await.ok()?.read().ok()
}
