//! The task that gives the failover protocol the time and the members, and carries out its outputs.
//!
//! The *primary* of a call is the process that carries it. A *witness* is a node that this one would ask to probe a
//! primary that has fallen silent. An *orphan* is a call of a failed primary that this node tries to continue.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_failover::{
    Decision, LostCall, Orphan, Outgoing, Output, Protection, Report, Request, Survey, Topic,
};
use tandem_membership::nodes::CloseWatch;
use tandem_tasks::{CancellationToken, coarse_deadline};
use tandem_telemetry::instruments;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{sleep, sleep_until};

use crate::members::members;
use crate::writer::{BATCH_PAUSE, is_busy};
use crate::{Replication, Resume, client, protection};

/// How often the members are read without a change of their liveness. They may have joined, left or begun to drain.
const MEMBERS_INTERVAL: Duration = Duration::from_millis(250);
/// How long the last changes and notices may take at shutdown.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the connections to witnesses are used, so that they are open when a primary falls silent. Also the time limit
/// of each such request.
const GREETING_INTERVAL: Duration = Duration::from_secs(2);
/// Re-INVITEs and BYEs are sent in bursts of this size, which fit into the socket buffer of a peer.
const BURST: usize = 50;
/// The pause between two bursts: 5,000 calls a second.
const BURST_PAUSE: Duration = Duration::from_millis(10);

/// Connects the protocol with the other nodes and with the gateway.
pub(crate) struct Driver {
    replication: Arc<Replication>,
    gateway: Arc<dyn Resume>,
    /// The protocol has at most one request of each topic open at a node.
    requests: JoinSet<Reply>,
    /// A task for each failed primary, which passes its calls to the gateway.
    resuming: JoinSet<()>,
    /// The requests that keep the connections to witnesses open.
    greetings: JoinSet<()>,
    close_watches: BTreeMap<NodeId, CloseWatch>,
    reads_members_at: Instant,
    greets_at: Instant,
    /// As last reported.
    protection: Option<Protection>,
}

struct Reply {
    node: NodeId,
    topic: Topic,
    report: Option<Report>,
}

impl Driver {
    pub(crate) fn new(replication: Arc<Replication>, gateway: Arc<dyn Resume>) -> Self {
        Self {
            replication,
            gateway,
            requests: JoinSet::new(),
            resuming: JoinSet::new(),
            greetings: JoinSet::new(),
            close_watches: BTreeMap::new(),
            reads_members_at: Instant::now(),
            greets_at: Instant::now(),
            protection: None,
        }
    }

    /// Runs until `stopping` is cancelled, and then sends the last changes.
    pub(crate) async fn run(mut self, stopping: CancellationToken) {
        let mut liveness = self.replication.nodes().watch_liveness();
        let mut gives_up_at = None;
        let mut pauses_first = false;
        let backlog = Arc::clone(&self.replication.copies().backlogs().driver);
        loop {
            backlog.begin_batch();
            let due_at = self.step();
            backlog.end_batch(Instant::now());
            if let Some(deadline) = gives_up_at
                && (Instant::now() >= deadline || self.replication.copies().protocol().is_flushed())
            {
                return;
            }
            let stepped_at = Instant::now();
            let batch_ends_at = stepped_at + BATCH_PAUSE;
            if pauses_first {
                sleep_until(batch_ends_at.into()).await;
            }
            tokio::select! {
                Some(reply) = self.requests.join_next() => self.handle_reply(reply),
                () = self.replication.copies().changed() => {}
                () = sleep_until(due_at.into()) => {}
                Ok(()) = liveness.changed() => self.reads_members_at = Instant::now(),
                () = stopping.cancelled(), if gives_up_at.is_none() => gives_up_at = Some(Instant::now() + FLUSH_TIMEOUT),
            }
            // Changes that come meanwhile share a batch.
            if !pauses_first {
                sleep_until(batch_ends_at.into()).await;
            }
            pauses_first = is_busy(stepped_at);
            // Under load another branch is always ready too, and may have won.
            if liveness.has_changed().unwrap_or(false) {
                liveness.mark_unchanged();
                self.reads_members_at = Instant::now();
            }
        }
    }

    /// Does all that is due, and returns the time of the next step.
    pub(crate) fn step(&mut self) -> Instant {
        while let Some(reply) = self.requests.try_join_next() {
            self.handle_reply(reply);
        }
        while self.resuming.try_join_next().is_some() {}
        let now = Instant::now();
        let is_periodic = now >= self.reads_members_at;
        if is_periodic {
            self.reads_members_at = coarse_deadline(MEMBERS_INTERVAL).into_std();
            let members = members(self.replication.nodes());
            self.replication.copies().protocol().set_members(members);
            let ports = self.replication.copies().protocol().floating_ports();
            self.gateway.keep_ports_free(&ports);
        }

        // The lock is released before any output is carried out, because the gateway takes it too.
        let mut protocol = self.replication.copies().protocol();
        protocol.advance(now);
        let outputs: Vec<Output> = std::iter::from_fn(|| protocol.poll_output()).collect();
        let due_at = protocol.poll_timeout(now);
        let watched = protocol.watched();
        let protection = protocol.protection();
        let held_calls = protocol.held_calls();
        let is_disk_up_to_date = protocol.is_disk_up_to_date();
        drop(protocol);

        if !is_disk_up_to_date {
            self.replication.copies().wake_writer();
        }
        self.carry_out(outputs);
        self.watch_closely(&watched);
        if held_calls > 0 && now >= self.greets_at {
            self.greets_at = now + GREETING_INTERVAL;
            self.greet_witnesses();
        }
        if self.replication.plane().cluster().is_some() {
            // A lasting problem must be raised again, and a busy gateway takes 200 steps a second.
            if self.protection.replace(protection) != Some(protection) || is_periodic {
                protection::report(protection);
            }
            instruments::failover_copies("standby", held_calls);
        }
        due_at.unwrap_or(self.reads_members_at)
    }

    fn carry_out(&mut self, outputs: Vec<Output>) {
        let mut orphans = Vec::new();
        for output in outputs {
            match output {
                Output::Send(outgoing) => self.send(*outgoing),
                Output::Resume(orphan) => {
                    tracing::debug!(call = %orphan.id, epochs = orphan.take_overs, ?orphan.approach, "taking over call");
                    orphans.push(Inherited::Orphan(orphan));
                }
                Output::ReportLost(call) => {
                    tracing::debug!(call = %call.id, call.is_reported, "a call is hung up as lost");
                    orphans.push(Inherited::Lost(call));
                }
                Output::Advise(call, advice) => {
                    tracing::debug!(%call, ?advice, "a call gets advice on a take-over");
                    self.gateway.advise(call, advice);
                }
                Output::Fence { superseded, lease } => self.gateway.fence(&superseded, lease),
                Output::Log(decision) => log(&decision),
            }
        }
        if !orphans.is_empty() {
            // A task of its own, so that the lease is renewed meanwhile.
            self.resuming
                .spawn(resume_all(orphans, Arc::clone(&self.gateway)));
        }
    }

    fn send(&mut self, outgoing: Outgoing) {
        let Outgoing {
            node,
            topic,
            timeout,
            request,
        } = outgoing;
        let plane = self.replication.plane().clone();
        self.requests.spawn(async move {
            let report = match client::send(&plane, node, request, timeout).await {
                Ok(report) => Some(report),
                Err(status) => {
                    tracing::debug!(
                        node,
                        ?topic,
                        error = status.message(),
                        "a request of failover has failed"
                    );
                    None
                }
            };
            Reply {
                node,
                topic,
                report,
            }
        });
    }

    fn handle_reply(&self, reply: Result<Reply, JoinError>) {
        match reply {
            Ok(Reply {
                node,
                topic,
                report,
            }) => {
                let mut protocol = self.replication.copies().protocol();
                protocol.handle_reply(node, topic, report, Instant::now());
            }
            Err(error) => tracing::error!(%error, "a request of failover has panicked"),
        }
    }

    /// Sends each witness an empty survey. A handshake with another continent would delay a take-over by half a second.
    fn greet_witnesses(&mut self) {
        while self.greetings.try_join_next().is_some() {}
        let witnesses = self.replication.copies().protocol().witnesses();
        for node in witnesses {
            let plane = self.replication.plane().clone();
            self.greetings.spawn(async move {
                let request = Request::Survey(Survey::default());
                if let Err(status) = client::send(&plane, node, request, GREETING_INTERVAL).await {
                    tracing::debug!(node, code = ?status.code(), "a witness cannot be reached");
                }
            });
        }
    }

    fn watch_closely(&mut self, nodes: &BTreeSet<NodeId>) {
        self.close_watches.retain(|node, _| nodes.contains(node));
        for &node in nodes {
            let watch = || self.replication.nodes().watch_closely(node);
            self.close_watches.entry(node).or_insert_with(watch);
        }
    }
}

/// A call of a failed primary, whose peer is sent a request.
enum Inherited {
    Orphan(Orphan),
    Lost(LostCall),
}

async fn resume_all(orphans: Vec<Inherited>, gateway: Arc<dyn Resume>) {
    for (count, orphan) in (1_usize..).zip(orphans) {
        match orphan {
            Inherited::Orphan(orphan) => gateway.resume(orphan),
            Inherited::Lost(call) => gateway.report_lost(call),
        }
        if count.is_multiple_of(BURST) {
            sleep(BURST_PAUSE).await;
        }
    }
}

fn log(decision: &Decision) {
    match decision {
        Decision::TermBegun { node, term } => {
            tracing::debug!(node, term, "a standby gets all calls")
        }
        Decision::StandbyFailed(node) => {
            tracing::warn!(node, "a standby did not store the copies of calls");
        }
        Decision::CopiesResent { node, calls } => {
            tracing::info!(
                node,
                calls,
                "a standby lacks copies of calls, and gets them again"
            );
        }
        Decision::CopyDropped {
            call,
            primary,
            reason,
        } => {
            tracing::debug!(%call, primary = primary.node, ?reason, "the copy of a call is deleted");
        }
        Decision::Suspected(node) => {
            tracing::debug!(node, "a gateway is overdue: asking witnesses")
        }
        Decision::Postponed(node) => tracing::debug!(node, "take-over postponed"),
        Decision::Replaced { node, calls } => {
            tracing::warn!(
                node,
                calls,
                "a gateway has failed: this node takes over its calls"
            );
        }
        Decision::Superseded(call) => tracing::debug!(%call, "call was taken over by another node"),
        Decision::ReportedElsewhere(call) => {
            tracing::debug!(%call, "another node has reported the call as lost");
        }
    }
}
