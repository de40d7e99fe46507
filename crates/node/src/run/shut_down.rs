//! The end of a node: current calls may continue until the deadline, then all parts stop in order.

use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_consensus::Role as RaftRole;
use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_coordination::nodes::HEARTBEAT_EXPIRY;
use tandem_gateway::GatewayCommand;
use tandem_sip_io::CommandSender;
use tokio::sync::oneshot;

use super::{Node, StopReason};

/// How long the last BYEs and requests may take at shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);
/// How often the node checks for remaining calls and registrations while draining.
const DRAIN_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Refuses new calls with 503, lets current ones continue until the deadline, and then stops all parts in order.
pub(super) async fn shut_down(
    mut node: Node,
    reason: &StopReason,
    deadline: Duration,
) -> Result<()> {
    let command_sender = node.sip.command_sender();
    let timeout = match reason {
        StopReason::Drain => deadline,
        StopReason::Now | StopReason::ThreadLost(_) => Duration::ZERO,
    };
    tracing::info!(calls = node.plane.calls().live(), "draining");
    node.api.drain();
    node.rooms.set_draining(true);
    node.coordination.nodes().drain();
    node.plane.decline_lead(true);
    transfer_leadership(&node.coordination).await;
    if !post_to_each(&command_sender, || GatewayCommand::Drain) {
        tracing::warn!("the gateway did not receive the request to drain");
    }
    if let Some(trunk_monitor) = node.trunk_monitor {
        trunk_monitor.shutdown().await;
    }
    wait_for_calls(&node.plane, timeout).await;
    wait_for_registrations(&node.coordination).await;
    if node.plane.calls().live() > 0 && post_to_each(&command_sender, || GatewayCommand::HangUpAll)
    {
        wait_for_calls(&node.plane, SHUTDOWN_TIMEOUT).await;
    }
    let until = tokio::time::Instant::now() + SHUTDOWN_TIMEOUT;
    for sender in command_sender.to_each() {
        wait_for_byes(&sender, until).await;
    }
    if let Some(failover) = node.failover {
        failover.shutdown().await;
    }
    node.periodic_tasks.abort();
    node.api.shutdown(SHUTDOWN_TIMEOUT).await;
    if let Some((peers, polling)) = node.peers {
        polling.abort();
        peers.shutdown().await;
    }
    if let Some(backend) = node.rooms.backend() {
        backend.shutdown(SHUTDOWN_TIMEOUT).await;
    }
    drop(node.rooms);
    if let Some((_, turn)) = node.webrtc.as_mut().and_then(|webrtc| webrtc.turn.take()) {
        turn.shutdown().await;
    }
    let closing = tokio::task::spawn_blocking(move || {
        node.sip.shutdown();
        node.resolver_owner.shutdown();
        if let Some(hep) = node.hep_owner {
            hep.shutdown();
        }
        if let Some(relay) = node.relay_owner {
            relay.shutdown();
        }
        if let Some(webrtc) = node.webrtc {
            webrtc.owner.shutdown();
        }
        if let Some(phone) = node.test_phone {
            phone.shutdown();
        }
        drop(node.media);
        node.media_owner.shutdown();
    });
    closing.await.context("closing sockets")?;
    drop(node.coordination);
    node.coordination_owner.shutdown().await;
    drop(node.plane);
    node.plane_owner.shutdown().await;
    Ok(())
}

/// Sends a command to each SIP thread. Returns whether any has received it.
fn post_to_each(
    command_sender: &CommandSender<GatewayCommand>,
    command: fn() -> GatewayCommand,
) -> bool {
    command_sender
        .to_each()
        .filter(|sender| sender.post(command()).is_ok())
        .count()
        > 0
}

/// Transfers leadership to the ready voter with the most log entries, which saves the cluster an election.
pub(super) async fn transfer_leadership(coordination: &Coordination) {
    let plane = coordination.plane();
    let status = plane.status();
    if status.state != RaftRole::Leader {
        return;
    }
    let others = status.members.iter();
    let voters = others.filter(|(id, member)| member.is_voter && **id != status.node_id);
    let is_ready = |id: u64| {
        let heard = coordination.nodes().pulse_of(id);
        heard.is_some_and(|(pulse, age)| !pulse.is_draining && age < HEARTBEAT_EXPIRY)
    };
    let Some((next, _)) = voters.max_by_key(|(id, member)| (is_ready(**id), member.matched_index))
    else {
        return;
    };
    if let Err(error) = plane.transfer_leader(*next).await {
        tracing::warn!(%error, "the leadership was not transferred: the other nodes will elect a leader");
    }
}

/// Waits until all registrations are removed, at most for [`SHUTDOWN_TIMEOUT`].
async fn wait_for_registrations(coordination: &Coordination) {
    let until = tokio::time::Instant::now() + SHUTDOWN_TIMEOUT;
    let states = coordination.trunk_states();
    while !states.list().is_empty() && tokio::time::Instant::now() < until {
        tokio::time::sleep(DRAIN_POLL_INTERVAL).await;
    }
}

/// Waits until the peers have answered every BYE. A challenged one must be sent again, or the peer keeps the call.
async fn wait_for_byes(
    command_sender: &CommandSender<GatewayCommand>,
    until: tokio::time::Instant,
) {
    let (done, is_done) = oneshot::channel();
    if command_sender.post(GatewayCommand::AwaitByes(done)).is_ok() {
        // Unreachable peers do not delay the shutdown.
        let _ = tokio::time::timeout_at(until, is_done).await;
    }
}

/// Waits for the end of the last call, at most for `timeout`.
async fn wait_for_calls(plane: &ControlPlane, timeout: Duration) {
    let until = tokio::time::Instant::now() + timeout;
    while plane.calls().live() > 0 && tokio::time::Instant::now() < until {
        tokio::time::sleep(DRAIN_POLL_INTERVAL).await;
    }
}
