//! Copies the phone records of the other nodes, and sweeps this node's location service.

use std::collections::HashSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tandem_consensus::NodeId;
use tandem_registrar::SHARDS;
use tandem_telemetry::instruments;
use tandem_telemetry::now;
use tandem_wire::internal as wire;
use tandem_wire::internal::phones_client::PhonesClient;
use tokio::task::yield_now;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};

use super::{CatalogDirectory, PhoneRegistry, from_wire};

/// How often shards are swept and new members are noticed.
const TICK: Duration = Duration::from_millis(500);
/// Each shard is swept every 4 s.
const SHARDS_PER_TICK: usize = SHARDS / 8;
/// A node that takes longer for a page counts as lost.
const PAGE_TIMEOUT: Duration = Duration::from_secs(3);
/// The largest page. A usual one has 100 kB.
const MAX_PAGE_OCTETS: usize = 64 << 20;
/// The pause after a failed request.
const RETRY_PAUSE: Duration = Duration::from_millis(250);
/// The pause after a page, in which further changes collect.
const PAGE_PAUSE: Duration = Duration::from_millis(5);

impl PhoneRegistry {
    /// Keeps this node's copy of the phones' state current. Never returns.
    pub async fn maintain(&self) {
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut shards = (0..SHARDS).cycle();
        // This node counts as followed, so that it never asks itself.
        let mut followed = HashSet::from([self.plane.node_id()]);
        let mut followers = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(node) = followers.next() => {
                    followed.remove(&node);
                    continue;
                }
                _ = ticks.tick() => {}
            }
            for node in self.plane.status().members.into_keys() {
                if followed.insert(node) {
                    followers.push(self.follow(node));
                }
            }
            let directory = CatalogDirectory(self.plane.catalog());
            for shard in shards.by_ref().take(SHARDS_PER_TICK) {
                self.with_locations(|locations| locations.sweep(shard, &directory, now()));
                // The lock is not fair: without a gap, a SIP thread would wait for all shards.
                yield_now().await;
            }
            instruments::phone_bindings(self.with_locations(|locations| locations.own_bindings()));
        }
    }

    /// Merges the changes of a node. Returns its id when it is no member any more.
    async fn follow(&self, node: NodeId) -> NodeId {
        let mut cursor = wire::PhoneCursor::default();
        let mut is_lost = false;
        while let Some(channel) = self.plane.channel_to(node) {
            let mut client = PhonesClient::new(channel).max_decoding_message_size(MAX_PAGE_OCTETS);
            let Ok(Ok(page)) =
                timeout(PAGE_TIMEOUT, client.changes(self.plane.to_node(cursor))).await
            else {
                if !std::mem::replace(&mut is_lost, true) {
                    tracing::debug!(node, "lost contact to the phones of a member");
                    // One shard at a time, because SIP threads wait for the lock.
                    for shard in 0..SHARDS {
                        self.with_locations(|locations| locations.handle_node_lost(node, shard));
                        yield_now().await;
                    }
                }
                sleep(RETRY_PAUSE).await;
                continue;
            };
            if std::mem::take(&mut is_lost) {
                tracing::debug!(node, "following the phones of a member again");
                self.with_locations(|locations| locations.forget_lost_node(node));
            }
            let page = page.into_inner();
            self.merge(&page.records);
            cursor = page.next.unwrap_or_default();
            sleep(PAGE_PAUSE).await;
        }
        self.with_locations(|locations| locations.forget_lost_node(node));
        node
    }

    fn merge(&self, records: &[wire::PhoneRecord]) {
        let directory = CatalogDirectory(self.plane.catalog());
        let now = now();
        for (id, record) in records
            .iter()
            .filter_map(|record| from_wire::record(record, now))
        {
            self.with_locations(|locations| locations.merge(&id, record, &directory));
        }
    }
}
