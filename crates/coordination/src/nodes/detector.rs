//! The failure detector. It needs neither a leader nor a quorum.
//!
//! One request for a heartbeat is always open at each other member, which holds it for [`PULSE_INTERVAL`]. When a
//! process ends, its kernel breaks that request and refuses the next connection.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::pin::pin;
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_consensus::peers::Purpose;
use tandem_consensus::{NodeId, Status};
use tandem_telemetry::now;
use tandem_wire::internal as wire;
use tandem_wire::internal::nodes_client::NodesClient;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use super::{HEARTBEAT_EXPIRY, Link, NodeState, Nodes, PULSE_INTERVAL, Pulse, from_wire};

/// Intervals without a heartbeat until a member is silent.
const MISSED_PULSES: u32 = 4;
/// The round trips that a far member gets on top of that: TCP needs about two for each packet that is lost.
const ROUND_TRIPS: u32 = 5;
/// The pause after a failed request. It doubles up to [`PULSE_INTERVAL`].
const FIRST_RETRY: Duration = Duration::from_millis(10);
/// How long [`Nodes::fetch_heartbeats`] waits for a member.
const FETCH_TIMEOUT: Duration = Duration::from_millis(700);

impl Nodes {
    /// Keeps the heartbeats and the liveness of the other members current. Runs until it is dropped.
    pub async fn detect_failures(&self) {
        loop {
            let others = other_members(&self.plane.status());
            tracing::debug!(members = ?others.keys(), "watching members");
            let is_member = |node| others.contains_key(&node);
            self.members.retain(is_member);
            self.plane.retain_schema_levels(is_member);
            let watches = others
                .iter()
                .map(|(node, address)| self.watch_member(*node, address));
            tokio::select! {
                // Without other members, `join_all` would resolve at once and the loop would spin.
                _ = join_all(watches), if !others.is_empty() => {}
                () = self.members_changed(&others) => {}
            }
        }
    }

    /// Fetches the heartbeats of all other members now, for an answer that must show a recent change.
    pub async fn fetch_heartbeats(&self) {
        let others = other_members(&self.plane.status());
        let fetches = others.iter().map(|(node, address)| async move {
            let request = self.request_pulse(*node, address, Duration::ZERO);
            if let Ok(Some(pulse)) = timeout(FETCH_TIMEOUT, request).await {
                self.accept_pulse(*node, pulse);
            }
        });
        join_all(fetches).await;
    }

    async fn members_changed(&self, known: &BTreeMap<NodeId, String>) {
        loop {
            let status = self.plane.status();
            if other_members(&status) != *known {
                return;
            }
            self.links().report_far_voters(&status);
            sleep(PULSE_INTERVAL).await;
        }
    }

    async fn watch_member(&self, node: NodeId, address: &str) {
        // The first request is answered at once, so that a new member soon has a state.
        let mut hold = Duration::ZERO;
        loop {
            let since = Instant::now();
            let mut next = pin!(self.next_pulse(node, address, hold));
            let pulse = tokio::select! {
                // After a pause of this node both are ready, and the answer must win.
                biased;
                pulse = &mut next => pulse,
                () = missed_pulses(self.links().round_trip(node)) => {
                    self.members.set_state(node, NodeState::Silent { since }, None);
                    next.await
                }
            };
            self.accept_pulse(node, pulse);
            // A request that was repeated after a failure is not held, and must not speed up the next one.
            if let Some(rest) = hold.checked_sub(since.elapsed()) {
                sleep(rest).await;
            }
            hold = PULSE_INTERVAL;
        }
    }

    /// Asks until the member answers, and marks it as dead if its port is closed.
    async fn next_pulse(&self, node: NodeId, address: &str, mut hold: Duration) -> Pulse {
        let mut pause = FIRST_RETRY;
        loop {
            // Only the first request is held. After a failure, the member should answer at once.
            let request = self.request_pulse(node, address, std::mem::take(&mut hold));
            if let Ok(Some(pulse)) = timeout(HEARTBEAT_EXPIRY, request).await {
                return pulse;
            }
            // A broken request proves nothing: the member also closes the connections of a node that was paused.
            let time_limit = PULSE_INTERVAL + self.links().round_trip(node);
            let connected = timeout(time_limit, TcpStream::connect(address)).await;
            if matches!(connected, Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused) {
                self.members.set_state(node, NodeState::Dead, None);
            }
            sleep(pause).await;
            pause = PULSE_INTERVAL.min(pause * 2);
        }
    }

    /// `None` after any failure. Its cause says nothing about the member; see [`Self::next_pulse`].
    async fn request_pulse(&self, node: NodeId, address: &str, hold: Duration) -> Option<Pulse> {
        let channel = self
            .plane
            .cluster()?
            .channels
            .channel(address, Purpose::Heartbeat)
            .ok()?;
        let request = self.plane.to_node(wire::PulseRequest {
            from: self.plane.node_id(),
            hold_ms: u32::try_from(hold.as_millis()).unwrap_or(u32::MAX),
        });
        let sent_at = Instant::now();
        let answer = NodesClient::new(channel)
            .pulse(request)
            .await
            .ok()?
            .into_inner();
        let held = Duration::from_micros(answer.held_us.into());
        let round_trip = sent_at.elapsed().saturating_sub(held);
        let link = Link::measured(round_trip, answer.time_us, now());
        self.links().add(node, link);
        from_wire::pulse(&answer)
    }

    fn accept_pulse(&self, node: NodeId, pulse: Pulse) {
        self.plane.set_schema_level(node, pulse.schema_level);
        let incarnation = pulse.incarnation;
        self.members.store_heartbeat(node, pulse, Instant::now());
        self.members
            .set_state(node, NodeState::Alive, Some(incarnation));
    }
}

/// Counts intervals and not time, so that a pause of this node, however long, counts as one.
async fn missed_pulses(round_trip: Duration) {
    sleep(ROUND_TRIPS * round_trip).await;
    for _ in 0..MISSED_PULSES {
        sleep(PULSE_INTERVAL).await;
    }
}

/// The addresses of all members but this node.
fn other_members(status: &Status) -> BTreeMap<NodeId, String> {
    let others = status
        .members
        .iter()
        .filter(|(id, _)| **id != status.node_id);
    others
        .map(|(id, other)| (*id, other.member.address.clone()))
        .collect()
}
