//! Sends the requests of the failure detector, and closes the connections that a large cluster does not need.

use std::io::ErrorKind;
use std::time::{Duration, Instant};

use futures::future::join_all;
use futures::{StreamExt as _, stream};
use tandem_consensus::{NodeId, Role, Status};
use tandem_control_plane::ControlPlane;
use tandem_model::{AnchoredClock, Timestamp};
use tandem_peers::{Link, Purpose};
use tandem_tasks::{coarse_interval, coarse_sleep};
use tandem_telemetry::host_time;
use tandem_wire::internal::nodes_client::NodesClient;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_stream::StreamMap;

use super::close_watch::CloseWatches;
use super::detector::TICK;
use super::far_voters::FarVoters;
use super::members::Members;
use super::report::{Answer, Outcome, Request};
use super::{HEARTBEAT_EXPIRY, HEARTBEAT_INTERVAL, Heartbeat, from_wire, to_wire};

/// How long [`Prober::fetch`] waits for a member, beside the round trips.
const FETCH_TIMEOUT: Duration = Duration::from_millis(700);
/// The requests of one fetch. The round trip of the first may include the opening of the connection.
const FETCH_REQUESTS: u32 = 2;

/// The I/O of the failure detector.
pub(super) struct Prober<'a> {
    plane: &'a ControlPlane,
    members: &'a Members,
}

impl<'a> Prober<'a> {
    pub(super) fn new(plane: &'a ControlPlane, members: &'a Members) -> Self {
        Self { plane, members }
    }

    /// Runs until it is dropped. `own` returns this node's heartbeat.
    pub(super) async fn run(&self, close_watches: &CloseWatches, own: impl Fn() -> Heartbeat) {
        tokio::join!(self.follow_members(), self.probe(close_watches, own));
    }

    /// Fetches the heartbeats of some members now. A member that does not answer is left to the detector.
    pub(super) async fn fetch(&self, nodes: Vec<NodeId>) {
        let links = self.members.links();
        let fetches = nodes.into_iter().map(|node| async move {
            let time_limit = FETCH_TIMEOUT + FETCH_REQUESTS * links.round_trip(node);
            let time_limit = self.plane.peers().with_connect_time(node, time_limit);
            if !matches!(timeout(time_limit, self.fetch_from(node)).await, Ok(Ok(()))) {
                tracing::debug!(node, "member has not sent its heartbeat on request");
                self.members.detector().check(node);
            }
        });
        join_all(fetches).await;
    }

    async fn fetch_from(&self, node: NodeId) -> Result<(), tonic::Status> {
        let request = self.members.detector().plain_request();
        for _ in 0..FETCH_REQUESTS {
            let answer = self.request(node, request, Duration::MAX).await?;
            self.members
                .change(|detector| detector.handle_fetched(node, answer.own, Instant::now()));
        }
        Ok(())
    }

    async fn follow_members(&self) {
        let mut far_voters = FarVoters::default();
        loop {
            let status = self.plane.status();
            self.members.follow(&status);
            far_voters.check(&status, self.members.links());
            self.close_idle_connections(&status);
            coarse_sleep(HEARTBEAT_INTERVAL).await;
        }
    }

    async fn probe(&self, close_watches: &CloseWatches, own: impl Fn() -> Heartbeat) {
        let mut ticks = coarse_interval(TICK);
        let mut closely = close_watches.subscribe();
        closely.mark_changed();
        let mut open = StreamMap::new();
        loop {
            tokio::select! {
                // After a pause of this node an answer and a tick are both ready, and the answer must win.
                biased;
                Some((node, outcome)) = open.next() => self.members.change(|detector| {
                    detector.handle_outcome(node, outcome, Instant::now());
                }),
                Ok(()) = closely.changed() => {
                    let nodes = closely.borrow_and_update().keys().copied().collect();
                    self.members.detector().watch_closely(nodes);
                }
                _ = ticks.tick() => {
                    let heartbeat = own();
                    let links = self.members.links();
                    self.members.change(|detector| detector.tick(&heartbeat, links, Instant::now()));
                }
            }
            let requests = self.members.detector().take_requests(Instant::now());
            for (node, request) in requests {
                open.insert(node, stream::once(self.ask(node, request)).boxed());
            }
        }
    }

    async fn ask(&self, node: NodeId, request: Request) -> Outcome {
        let time_limit = request.hold + HEARTBEAT_EXPIRY;
        if let Ok(answer) = self.request(node, request, time_limit).await {
            return Outcome::Answered(Box::new(answer));
        }
        // gRPC does not say reliably why a request has failed, so a plain connection finds out whether the port is closed.
        let Some(address) = self.plane.peers().address(node) else {
            return Outcome::Failed;
        };
        let time_limit = HEARTBEAT_INTERVAL + self.members.links().round_trip(node);
        match timeout(time_limit, TcpStream::connect(address)).await {
            Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => Outcome::Refused,
            Ok(_) | Err(_) => Outcome::Failed,
        }
    }

    async fn request(
        &self,
        node: NodeId,
        request: Request,
        time_limit: Duration,
    ) -> Result<Answer, tonic::Status> {
        let peers = self.plane.peers().for_purpose(Purpose::Heartbeat);
        let heartbeat = |channel| async move {
            NodesClient::new(channel)
                .heartbeat(to_wire::request(request))
                .await
        };
        let sent_at = Instant::now();
        let reply = peers.call_within(node, time_limit, heartbeat).await?;
        let held = Duration::from_micros(reply.held_us.into());
        let round_trip = sent_at.elapsed().saturating_sub(held);
        let link = Link::measured(round_trip, reply.time_us, host_time());
        self.members.links().add(node, link);
        let replied_at = Timestamp {
            unix_nanos: reply.time_us.unsigned_abs().saturating_mul(1_000),
        };
        let clock = AnchoredClock::new(replied_at, sent_at + held + round_trip / 2);
        peers.clock().note_member(node, clock);
        from_wire::answer(&reply).ok_or_else(|| tonic::Status::internal("the answer is malformed"))
    }

    /// Keeps the connections to the leader and to the watched members. Those are all members in a small cluster.
    fn close_idle_connections(&self, status: &Status) {
        let detector = self.members.detector();
        let is_needed = |node: &NodeId| {
            status.state == Role::Leader
                || status.leader == Some(*node)
                || detector.is_watched(*node)
        };
        let needed: Vec<NodeId> = status.members.keys().copied().filter(is_needed).collect();
        drop(detector);
        self.plane.peers().close_idle(needed);
    }
}
