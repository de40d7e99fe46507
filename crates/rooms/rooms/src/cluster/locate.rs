//! Carries out the searches of the [`Locator`](super::locator::Locator).
//!
//! A search finds the *host* of a room: the node that has the room, or is to open it. The search itself does no I/O. It
//! returns one step at a time, and this file sends the request of each step. A node *claims* a name to reserve it while
//! it is about to open that room.

use std::time::{Duration, Instant};

use tandem_model::RoomName;
use tandem_wire::internal as wire;
use tandem_wire::internal::rooms_client::RoomsClient;
use tokio::time::{sleep, timeout};
use tonic::Status;
use tracing::Instrument as _;

use super::locator::{Answer, Goal, Location, Query, RoomNode, Search, Step};
use super::{LocalNode, REQUEST_TIMEOUT, from_wire, to_wire};
use crate::Rooms;

impl LocalNode {
    /// Finds the node of a room. Safe to cancel.
    pub(super) async fn locate(&self, rooms: &Rooms, goal: Goal) -> Location {
        let begun_at = Instant::now();
        let purpose = goal.purpose;
        let search = self.locator().begin_search(goal, begun_at);
        // Other nodes wait while this one claims the name, so the locator must also learn of a cancellation.
        let mut search = scopeguard::guard(search, |search| {
            self.locator().end_search(&search, rooms, Instant::now());
        });
        loop {
            match search.next_step(Instant::now()) {
                Step::Ask {
                    node,
                    query,
                    timeout,
                } => match within(timeout, self.find_at(rooms, node, &query)).await {
                    Ok(answer) => search.answered(node, answer),
                    Err(error) => give_up(&mut search, node, &error),
                },
                Step::Delegate {
                    node,
                    goal,
                    timeout,
                } => match self.place_at(node, &goal, timeout).await {
                    Ok(location) => search.placed(location),
                    Err(error) => give_up(&mut search, node, &error),
                },
                Step::Pause(pause) => sleep(pause).await,
                Step::Done(location) => {
                    let elapsed = begun_at.elapsed();
                    tracing::debug!(?purpose, ?location, ?elapsed, "a room is located");
                    return location;
                }
            }
        }
    }

    /// [`Self::locate`] for the request of a node that has just been sent here, and so nearly always is right.
    pub(super) async fn confirm(&self, rooms: &Rooms, goal: Goal) -> Location {
        if self.decides_alone(rooms, &goal.room) {
            return Location::Here;
        }
        self.locate(rooms, goal).await
    }

    /// Whether this node hosts the room, or may open it, without asking other nodes.
    pub(super) fn decides_alone(&self, rooms: &Rooms, room: &RoomName) -> bool {
        rooms.has(room) || self.locator().may_open(room, Instant::now())
    }

    /// Connects to the node that a search for the room would ask if `host` were lost. There is no time for a handshake
    /// then.
    pub(super) fn prepare_for_loss(&self, room: &RoomName, host: u64) {
        let view = self.view();
        let mut order = view.order(room).into_iter();
        let owner = order.find(|node| node.id != host && node.is_reachable());
        let is_cold = |node: &&RoomNode| node.id != self.id && !self.peers.is_connected(node.id);
        if let Some(owner) = owner.filter(is_cold) {
            let query = Query {
                from: self.id,
                room: room.clone(),
                claims: false,
                ignored: Vec::new(),
            };
            // Only the connection matters, not the answer.
            drop(self.spawn_find(owner.id, &query));
        }
    }

    pub(super) async fn find_at(
        &self,
        rooms: &Rooms,
        node: u64,
        query: &Query,
    ) -> Result<Answer, Status> {
        if node == self.id {
            return Ok(self.locator().answer(query, rooms, Instant::now()));
        }
        let finding = self.spawn_find(node, query);
        let mut unreachable = self.unreachable.subscribe();
        let reply = tokio::select! {
            reply = finding => reply.map_err(|_| Status::cancelled("shutdown"))?,
            // Calls that follow a floating address search for their rooms before the failure detector has its verdict.
            _ = unreachable.wait_for(|nodes| nodes.contains(&node)) => Err(Status::unavailable("the node has fallen silent")),
        };
        reply.map(from_wire::answer)
    }

    /// The request has a task of its own, which ends within [`REQUEST_TIMEOUT`]. A channel only continues its handshake
    /// while a request waits, so a search that gives up early would leave the next one the same cold connection.
    fn spawn_find(&self, node: u64, query: &Query) -> Finding {
        let request = to_wire::query(query);
        let find = move |channel| async move {
            let mut client = RoomsClient::new(channel);
            // An idle connection sends nothing, so only its next request shows that the other node has restarted.
            match client.find(request.clone()).await {
                Ok(response) => Ok(response),
                Err(_) => client.find(request).await,
            }
        };
        let peers = self.peers.clone();
        let finding = async move { peers.call_within(node, REQUEST_TIMEOUT, find).await };
        self.runtime.spawn(finding.in_current_span())
    }

    async fn place_at(
        &self,
        node: u64,
        goal: &Goal,
        time_limit: Duration,
    ) -> Result<Location, Status> {
        let place = |channel| async { RoomsClient::new(channel).place(to_wire::goal(goal)).await };
        self.peers
            .call_within(node, time_limit, place)
            .await
            .map(from_wire::location)
    }
}

type Finding = tokio::task::JoinHandle<Result<wire::FindReply, Status>>;

fn give_up(search: &mut Search, node: u64, error: &Status) {
    tracing::debug!(node, %error, "a search for a room goes on without a node");
    search.failed(node, Instant::now());
}

async fn within<T>(
    limit: Duration,
    request: impl Future<Output = Result<T, Status>>,
) -> Result<T, Status> {
    let late = |_| Status::deadline_exceeded("no answer within the time limit");
    timeout(limit, request).await.map_err(late)?
}
