//! Carries the batches of the exchange to the other nodes, and sweeps this node's records.
//!
//! A *record* has the bindings, calls and waiting messages of one account. The `Exchange` of `tandem-registrar` decides
//! which records go to which node. A *sweep* drops the expired entries of one *shard*, a fixed part of all accounts.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_membership::nodes::NodeState;
use tandem_registrar::{Batch, Member, MemberState, SHARDS};
use tandem_tasks::{catch_panic, coarse_interval};
use tandem_telemetry::{instruments, now};
use tandem_wire::internal as wire;
use tandem_wire::internal::phones_client::PhonesClient;
use tokio::task::{JoinSet, yield_now};
use tokio::time::sleep;
use tonic::Status;

use super::{PhoneRegistry, from_wire, to_wire};

/// How often shards are swept and new members are noticed.
const TICK: Duration = Duration::from_millis(500);
/// Each shard is swept every 4 s.
const SHARDS_PER_TICK: usize = SHARDS / 8;
/// A batch that takes longer is sent again. A full one needs some seconds between continents at 1 % loss.
const BATCH_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause after a failed request.
const RETRY_PAUSE: Duration = Duration::from_millis(250);
/// The least time between two rounds of batches, in which further changes collect.
const ROUND_PAUSE: Duration = Duration::from_millis(1);

impl PhoneRegistry {
    /// Exchanges records with the other nodes, and drops expired ones. Never returns.
    pub async fn maintain(self: &Arc<Self>) {
        self.update_members();
        tokio::join!(self.sweep(), self.send_batches());
    }

    /// Tells the exchange who the members are, and which of them answer.
    pub(super) fn update_members(&self) {
        let liveness = self.nodes.watch_liveness().borrow().clone();
        let state_of = |node| {
            // A member without a verdict counts as running, as it does for the nodes that have run for longer.
            if liveness
                .get(&node)
                .is_some_and(|one| one.state != NodeState::Alive)
            {
                MemberState::Away
            } else {
                MemberState::Up
            }
        };
        let members = self.plane.status().members.into_iter();
        let members = members.map(|(node, status)| Member {
            node,
            region: status.member.region,
            state: state_of(node),
        });
        let members = members.collect();
        if self.with_exchange(|exchange, locations| exchange.set_members(members, locations)) {
            tracing::debug!(
                node = self.plane.node_id(),
                "the homes of phones are chosen anew"
            );
            self.asked.notify_one();
        }
    }

    async fn sweep(&self) {
        let mut ticks = coarse_interval(TICK);
        let mut shards = (0..SHARDS).cycle();
        let mut liveness = self.nodes.watch_liveness();
        loop {
            tokio::select! {
                Ok(()) = liveness.changed() => {
                    self.update_members();
                    continue;
                }
                _ = ticks.tick() => self.update_members(),
            }
            let directory = self.directory();
            for shard in shards.by_ref().take(SHARDS_PER_TICK) {
                self.with_exchange(|exchange, locations| {
                    locations.sweep(shard, &directory, now());
                    exchange.sweep(shard, locations, now());
                });
                // The lock is not fair: without a gap, a SIP thread would wait for all shards.
                yield_now().await;
            }
            instruments::phone_bindings(self.with_locations(|locations| locations.own_bindings()));
            // The sweep may have ended subscriptions to records, which other nodes must be told.
            self.asked.notify_one();
        }
    }

    /// Runs one task for each node that has a batch on its way.
    async fn send_batches(self: &Arc<Self>) {
        let mut changed = self.changed.subscribe();
        let mut tasks = JoinSet::new();
        let mut busy = HashSet::new();
        loop {
            while self.with_exchange(|exchange, locations| exchange.advance(locations, now())) {
                yield_now().await;
            }
            while let Some(Ok(node)) = tasks.try_join_next() {
                busy.remove(&node);
            }
            for node in self.due_nodes() {
                if busy.insert(node) {
                    let registry = Arc::clone(self);
                    tasks.spawn(async move {
                        // After an uncaught panic, the node would count as busy for ever.
                        catch_panic("batch of registrations", registry.send_batch(node)).await;
                        node
                    });
                }
            }
            let pause = sleep(ROUND_PAUSE);
            tokio::select! {
                Some(Ok(node)) = tasks.join_next() => {
                    busy.remove(&node);
                }
                Ok(()) = changed.changed() => {}
                () = self.asked.notified() => {}
            }
            pause.await;
        }
    }

    fn due_nodes(&self) -> Vec<NodeId> {
        // A cluster without accounts opens no connections for phones.
        if !self.plane.cluster_catalog().has_any_account() {
            return Vec::new();
        }
        self.with_exchange(|exchange, _| exchange.due_nodes().collect())
    }

    /// Sends the next batch for a node. Returns when that node may get another one.
    async fn send_batch(&self, node: NodeId) {
        let Some(batch) =
            self.with_exchange(|exchange, locations| exchange.next_batch(node, locations))
        else {
            return;
        };
        if let Ok(reply) = self.exchange_with(node, batch).await {
            let directory = self.directory();
            let reply = from_wire::reply(&reply, now());
            self.with_exchange(|exchange, locations| {
                exchange.handle_reply(node, reply, locations, &directory, now())
            });
            return self.answered.send_replace(());
        }
        self.with_exchange(|exchange, _| exchange.handle_failure(node));
        self.answered.send_replace(());
        sleep(RETRY_PAUSE).await;
    }

    async fn exchange_with(
        &self,
        node: NodeId,
        batch: Batch,
    ) -> Result<wire::PhoneBatchReply, Status> {
        let batch = to_wire::batch(&batch, now());
        let exchange = |channel| async { PhonesClient::new(channel).exchange(batch).await };
        self.plane.peers().call(node, BATCH_TIMEOUT, exchange).await
    }
}
