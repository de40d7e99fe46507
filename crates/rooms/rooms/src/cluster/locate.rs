//! Carries out the searches of the [`Locator`](super::locator::Locator).

use std::time::{Duration, Instant};

use tandem_model::RoomName;
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tokio::time::{sleep, timeout};
use tonic::{Request, Status};

use super::locator::{Answer, Goal, Location, Query, RoomNode, Search, Step, View};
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
                } => match within(timeout, self.place_at(node, &goal)).await {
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

    /// Opens the connection that a search needs if `host` is lost. There is no time for a handshake then.
    pub(super) fn prepare_for_loss(&self, room: &RoomName, host: u64) {
        let view = self.view();
        let mut order = view.order(room).into_iter();
        let owner = order.find(|node| node.id != host && node.is_reachable());
        let is_cold = |node: &&RoomNode| node.id != self.id && !self.connections.has(node.id);
        if let Some(owner) = owner.filter(is_cold) {
            let query = Query {
                from: self.id,
                room: room.clone(),
                claims: false,
                ignored: Vec::new(),
            };
            // Only the connection matters, not the answer.
            drop(self.spawn_find(owner, &query));
        }
    }

    async fn find_at(&self, rooms: &Rooms, node: u64, query: &Query) -> Result<Answer, Status> {
        if node == self.id {
            return Ok(self.locator().answer(query, rooms, Instant::now()));
        }
        let finding = self.spawn_find(member(&self.view(), node)?, query)?;
        let reply = finding.await.map_err(|_| Status::cancelled("shutdown"))?;
        reply.map(from_wire::answer)
    }

    /// The request has a task of its own, which ends within [`REQUEST_TIMEOUT`]. A channel only continues its handshake
    /// while a request waits, so a search that gives up early would leave the next one the same cold connection.
    fn spawn_find(&self, node: &RoomNode, query: &Query) -> Result<Finding, Status> {
        let mut client = self.connections.client(node).map_err(Status::unavailable)?;
        let request = self.request(node.id, to_wire::query(query));
        let repeated = self.request(node.id, to_wire::query(query));
        Ok(self.runtime.spawn(within(REQUEST_TIMEOUT, async move {
            // An idle connection sends nothing, so only its next request shows that the other node has restarted.
            let reply = match client.find(request).await {
                Ok(reply) => reply,
                Err(_) => client.find(repeated).await?,
            };
            Ok(reply.into_inner())
        })))
    }

    async fn place_at(&self, node: u64, goal: &Goal) -> Result<Location, Status> {
        let client = self.connections.client(member(&self.view(), node)?);
        let mut client = client.map_err(Status::unavailable)?;
        let reply = client
            .place(self.request(node, to_wire::goal(goal)))
            .await?;
        Ok(from_wire::location(reply.into_inner()))
    }

    /// A request with the metadata of [`Dial::introduce`](super::Dial::introduce), and the trace of the current span.
    pub(crate) fn request<T>(&self, node: u64, message: T) -> Request<T> {
        let mut request = Request::new(message);
        self.connections
            .dial
            .introduce(node, request.metadata_mut());
        spans::add_to(request.metadata_mut());
        request
    }
}

type Finding = tokio::task::JoinHandle<Result<wire::FindReply, Status>>;

fn member(view: &View, node: u64) -> Result<&RoomNode, Status> {
    view.node(node)
        .ok_or_else(|| Status::not_found("the node is not a member"))
}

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
