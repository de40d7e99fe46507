//! Sends each new entry of the outbox to a replica within its regions.
//!
//! An entry's *residency* lists the regions that may have it, and each residency has one replica at a time. A replica
//! that fails is passed over for a while, and its entries go to the next member. *Hints* (`hints.rs`) are the entries
//! that a former replica must still get, such as deletions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_replicas::Candidates;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::time::{sleep, timeout};

use super::hints::Hints;
use super::ledger::Location;
use super::replicator::{Replicator, replica_for};
use crate::outbox::is_for_all_databases;

/// The pause while no node can take the entries, or while the outbox cannot be read.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// How long a node that has failed to take entries is passed over.
const PENALTY: Duration = Duration::from_secs(5);

pub(super) struct Sender {
    replicator: Arc<Replicator>,
    routes: Routes,
    hints: Hints,
    /// The nodes that are passed over, and until when.
    penalties: BTreeMap<u64, Instant>,
}

impl Sender {
    pub(super) fn new(replicator: Arc<Replicator>) -> Self {
        Self {
            replicator,
            routes: Routes::default(),
            hints: Hints::default(),
            penalties: BTreeMap::new(),
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(mut self) {
        let copies = self.replicator.copies.clone();
        loop {
            let limit = if self.hints.is_empty() {
                Duration::MAX
            } else {
                PENALTY
            };
            match timeout(limit, copies.next()).await {
                Ok(Ok(mut uncopied)) => {
                    self.send_all(std::mem::take(&mut uncopied.entries)).await;
                    copies.confirm(&uncopied);
                }
                Ok(Err(error)) => {
                    tracing::debug!(%error, "call records could not be read for their copies");
                    copies.set_stalled(true);
                    sleep(RETRY_INTERVAL).await;
                }
                // Only hints wait.
                Err(_) => {
                    let candidates = self.candidates();
                    self.send(Vec::new(), &candidates).await;
                }
            }
        }
    }

    async fn send_all(&mut self, mut entries: Vec<wire::RecordEntry>) {
        while !entries.is_empty() {
            let candidates = self.candidates();
            // Waiting costs nothing while no entry could be sent anyway.
            let must_wait = !candidates.is_empty()
                && candidates.running().next().is_none()
                && !self.replicator.copies.is_backlogged();
            self.replicator.copies.set_stalled(must_wait);
            if must_wait {
                sleep(RETRY_INTERVAL).await;
                // A node that has restarted may be back long before its penalty ends.
                self.penalties.clear();
            } else {
                entries = self.send(entries, &candidates).await;
            }
        }
    }

    /// The members, of which those with a penalty count as down.
    fn candidates(&mut self) -> Candidates {
        let mut candidates = self.replicator.candidates();
        self.hints.retain(|node| candidates.get(node).is_some());
        self.penalties.retain(|_, until| *until > Instant::now());
        self.penalties
            .keys()
            .for_each(|node| candidates.pass_over(*node));
        candidates
    }

    /// Sends the entries and the waiting hints. Returns the entries whose replica has failed.
    async fn send(
        &mut self,
        entries: Vec<wire::RecordEntry>,
        candidates: &Candidates,
    ) -> Vec<wire::RecordEntry> {
        let replicator = Arc::clone(&self.replicator);
        if self.routes.update(candidates) {
            tracing::debug!("call records have another replica");
            // The new replica lacks the answered calls, and the earlier part of this hour's statistics.
            replicator.copies.reopen_calls();
            replicator.split_hours.split();
        }
        self.hint_deletions(&entries);
        let mut batches = self.routes.distribute(entries, candidates, &mut self.hints);
        if self.routes.is_split() {
            replicator.split_hours.split();
        }
        batches
            .values()
            .for_each(|entries| replicator.split_hours.note(entries));

        // The outbox cannot wait for a member in their regions, because the entries of other regions would wait too.
        let uncopied = batches.remove(&None).unwrap_or_default();
        let records = uncopied
            .iter()
            .filter(|entry| matches!(entry.change, Some(Change::Ended(_))));
        instruments::records("without-copy", records.count() as u64);
        replicator.note_uncopied(&uncopied).await;

        let requests: Vec<_> = candidates
            .running()
            .map(|member| Request {
                node: member.node,
                hints: self.hints.take(member.node),
                entries: batches.remove(&Some(member.node)).unwrap_or_default(),
            })
            .filter(|request| !request.hints.is_empty() || !request.entries.is_empty())
            .collect();
        let sends: Vec<_> = requests
            .iter()
            .map(|request| request.send(&replicator))
            .collect();
        let outcomes = join_all(sends).await;
        let mut failed = Vec::new();
        for (request, _) in requests
            .into_iter()
            .zip(outcomes)
            .filter(|(_, is_stored)| !is_stored)
        {
            self.penalties
                .insert(request.node, Instant::now() + PENALTY);
            self.hints.put_back(request.node, request.hints);
            self.hints.note_failure(request.node, &request.entries);
            failed.extend(request.entries);
        }
        failed
    }

    /// A deletion must also reach the nodes that were replicas before.
    fn hint_deletions(&mut self, entries: &[wire::RecordEntry]) {
        for deletion in entries
            .iter()
            .filter(|entry| entry.change.is_some() && is_for_all_databases(entry))
        {
            let former: BTreeSet<u64> = self
                .replicator
                .ledger()
                .marks()
                .filter_map(|(mark, _)| match mark.location {
                    Location::Replica { node, .. } => Some(node),
                    Location::Nowhere { .. } => None,
                })
                .collect();
            for node in former.difference(&self.routes.replicas()) {
                self.hints.add(*node, deletion.clone());
            }
        }
    }
}

struct Request {
    node: u64,
    hints: Vec<wire::RecordEntry>,
    entries: Vec<wire::RecordEntry>,
}

impl Request {
    /// Returns whether the node has stored it.
    async fn send(&self, replicator: &Replicator) -> bool {
        if self.hints.is_empty() {
            return replicator.copy(self.node, &self.entries).await.is_ok();
        }
        let all = [&self.hints[..], &self.entries].concat();
        replicator.copy(self.node, &all).await.is_ok()
    }
}

/// The replica for each residency that entries have had; `None` while no member there runs.
#[derive(Default)]
struct Routes(BTreeMap<Vec<String>, Option<u64>>);

impl Routes {
    /// Chooses again, and returns whether a replica has changed.
    fn update(&mut self, candidates: &Candidates) -> bool {
        let mut has_changed = false;
        for (residency, replica) in &mut self.0 {
            let chosen = replica_for(residency, candidates);
            has_changed |= std::mem::replace(replica, chosen) != chosen;
        }
        has_changed
    }

    fn replicas(&self) -> BTreeSet<u64> {
        self.0.values().flatten().copied().collect()
    }

    /// Whether no single replica gets all records.
    fn is_split(&self) -> bool {
        self.0.values().collect::<BTreeSet<_>>().len() > 1
    }

    /// The entries for each replica, and under `None` those that have none.
    fn distribute(
        &mut self,
        entries: Vec<wire::RecordEntry>,
        candidates: &Candidates,
        hints: &mut Hints,
    ) -> BTreeMap<Option<u64>, Vec<wire::RecordEntry>> {
        let mut batches = BTreeMap::<_, Vec<_>>::new();
        for entry in entries {
            let replica = *self
                .0
                .entry(entry.residency.clone())
                .or_insert_with(|| replica_for(&entry.residency, candidates));
            hints.note(replica, &entry);
            if is_for_all_databases(&entry) {
                for replica in self.replicas() {
                    batches
                        .entry(Some(replica))
                        .or_default()
                        .push(entry.clone());
                }
            } else {
                batches.entry(replica).or_default().push(entry);
            }
        }
        batches
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::Region;
    use tandem_replicas::{Availability, Candidate};

    use super::*;

    #[test]
    fn copies_stay_within_their_regions() {
        let members = [(2, "us"), (3, "uk")].map(|(node, region)| Candidate {
            node,
            region: Region::try_new(region).ok(),
            is_gateway: true,
            availability: Availability::Up,
        });
        let mut candidates = Candidates::new(1, None, members.into());
        let ended = |regions: &[&str]| wire::RecordEntry {
            residency: regions.iter().map(ToString::to_string).collect(),
            change: Some(Change::Ended(wire::StoredRecord::default())),
            ..Default::default()
        };
        let heartbeat = wire::RecordEntry::default();
        let entries = vec![
            ended(&[]),
            ended(&["eu", "uk"]),
            ended(&["eu"]),
            heartbeat.clone(),
        ];
        let mut routes = Routes::default();
        let expected = [
            (None, vec![ended(&["eu"])]),
            (Some(2), vec![ended(&[]), heartbeat.clone()]),
            (Some(3), vec![ended(&["eu", "uk"]), heartbeat]),
        ];
        assert_eq!(
            routes.distribute(entries, &candidates, &mut Hints::default()),
            expected.into()
        );
        assert!(routes.is_split() && !routes.update(&candidates));
        candidates.pass_over(2);
        assert!(routes.update(&candidates));
    }
}
