//! Sends the reports of the [`Locator`](super::locator::Locator), and carries out the merges that follow from them.
//!
//! A *report* says which rooms have opened or ended on this node. It goes to the *owners* of their names: the nodes
//! that a search for such a room asks. The answer may say that a room must *merge* into an older one of the same name.
//! The room then ends here, and its participants join the other one.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;
use tokio::time::sleep_until;

use super::locator::{Receipt, Report};
use super::{Cluster, LocalNode, from_wire, to_wire};
use crate::Rooms;

/// How long changes of rooms collect after one that has concerned no other node. Most rooms are of that kind, and waking
/// this task twice for each would cost a seventh of its call.
const BATCH_PAUSE: Duration = Duration::from_millis(20);

impl Cluster {
    /// Tells the owners of their names about the rooms of this node, and merges rooms that exist twice. Runs until it is
    /// dropped, and only once for a node. Without it, other nodes find only some of the rooms.
    pub async fn keep_reporting(&self) {
        let Some(local) = &self.local else { return };
        let rooms = &self.rooms;
        // At most one for each other node.
        let mut reports = JoinSet::new();
        let mut changed_at = Instant::now();
        loop {
            while let Some((node, report)) = poll_report(local, rooms) {
                reports.spawn(deliver(Arc::clone(local), rooms.clone(), node, report));
            }
            let timeout = local.locator().next_timeout();
            let due = sleep_until(timeout.unwrap_or_else(Instant::now).into());
            let is_quiet = reports.is_empty() && !local.locator().has_intents(Instant::now());
            let changes = async {
                if is_quiet {
                    sleep_until((changed_at + BATCH_PAUSE).into()).await;
                }
                rooms.opened_or_ended().take().await
            };
            tokio::select! {
                names = changes => {
                    changed_at = Instant::now();
                    for name in &names {
                        local.locator().room_changed(name, rooms, changed_at);
                    }
                }
                Some(_) = reports.join_next() => {}
                () = local.reports_due.notified() => {}
                () = due, if timeout.is_some() => {}
            }
        }
    }
}

/// A function of its own, so that the lock is free while the loop's body handles the report.
fn poll_report(local: &LocalNode, rooms: &Rooms) -> Option<(u64, Report)> {
    local.locator().poll_report(rooms, Instant::now())
}

async fn deliver(local: Arc<LocalNode>, rooms: Rooms, node: u64, report: Report) {
    let receipt = send(&local, node, &report).await;
    let now = Instant::now();
    let superseded = local.locator().report_done(node, report, receipt, now);
    for room in &superseded {
        tracing::debug!(node, "a room merges into an older one");
        rooms.evacuate(room);
    }
}

/// `None` after any failure: the locator repeats the report, whatever the cause.
async fn send(local: &LocalNode, id: u64, report: &Report) -> Option<Receipt> {
    let view = local.view();
    let reply = local.ask(
        view.node(id)?,
        to_wire::report(report),
        |mut client, request| async move { client.held(request).await },
    );
    let receipt = reply.await.and_then(from_wire::receipt);
    receipt
        .inspect_err(|error| tracing::debug!(node = id, %error, "a report of rooms has failed"))
        .ok()
}
