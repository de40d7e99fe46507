//! Sends each entry of the outbox to a second node within its regions.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_call_store::{Copies, is_for_all_databases};
use tandem_model::Residency;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

use super::debts::Debts;
use super::other_nodes::{OtherNode, OtherNodes};

/// The pause while no node can take the entries, or while the outbox cannot be read.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// How long a node that has failed to take entries is passed over.
const PENALTY: Duration = Duration::from_secs(5);

pub(super) struct Sender {
    copies: Copies,
    others: OtherNodes,
    holders: Holders,
    debts: Debts,
    /// The nodes that are passed over, and until when.
    penalties: BTreeMap<u64, Instant>,
}

impl Sender {
    pub(super) fn new(copies: Copies, others: OtherNodes) -> Self {
        Self {
            copies,
            others,
            holders: Holders::default(),
            debts: Debts::default(),
            penalties: BTreeMap::new(),
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(mut self) {
        loop {
            let limit = if self.debts.is_empty() {
                Duration::MAX
            } else {
                PENALTY
            };
            let Ok(next) = timeout(limit, self.copies.next()).await else {
                let usable = self.usable(self.others.all());
                self.send(Vec::new(), &usable).await;
                continue;
            };
            match next {
                Ok(mut uncopied) => {
                    self.send_all(std::mem::take(&mut uncopied.entries)).await;
                    self.copies.confirm(&uncopied);
                }
                Err(error) => {
                    tracing::debug!(%error, "call records could not be read for their copies");
                    self.copies.set_stalled(true);
                    sleep(RETRY_INTERVAL).await;
                }
            }
        }
    }

    async fn send_all(&mut self, mut entries: Vec<wire::RecordEntry>) {
        while !entries.is_empty() {
            let members = self.others.all();
            if members.is_empty() {
                return;
            }
            let others = self.usable(members);
            // Waiting costs nothing while no entry could be sent anyway.
            let must_wait = others.is_empty() && !self.copies.is_backlogged();
            self.copies.set_stalled(must_wait);
            if must_wait {
                sleep(RETRY_INTERVAL).await;
                // A node that has restarted may be back long before its penalty ends.
                self.penalties.clear();
            } else {
                entries = self.send(entries, &others).await;
            }
        }
    }

    /// The members that can be asked now.
    fn usable(&mut self, mut members: Vec<OtherNode>) -> Vec<OtherNode> {
        self.debts
            .retain(|node| members.iter().any(|member| member.id == node));
        self.penalties.retain(|_, until| *until > Instant::now());
        members.retain(|member| member.is_alive && !self.penalties.contains_key(&member.id));
        members
    }

    /// Returns the entries whose holder has failed.
    async fn send(
        &mut self,
        entries: Vec<wire::RecordEntry>,
        others: &[OtherNode],
    ) -> Vec<wire::RecordEntry> {
        if self.holders.update(others) {
            tracing::debug!("the copies of call records have another holder");
            self.copies.reopen_calls();
        }
        let members = self.others.all();
        let mut by_holder = self
            .holders
            .distribute(entries, others, &members, &mut self.debts);
        let mut requests = Vec::new();
        for other in others {
            let owed = self.debts.take(other.id);
            let new = by_holder.remove(&other.id).unwrap_or_default();
            if !owed.is_empty() || !new.is_empty() {
                requests.push((other.id, owed, new));
            }
        }
        let copies = requests
            .iter()
            .map(|(node, owed, new)| self.others.copy(*node, [&owed[..], new].concat()));
        let outcomes = join_all(copies).await;
        let mut failed = Vec::new();
        for ((node, owed, mut new), outcome) in requests.into_iter().zip(outcomes) {
            let Err(status) = outcome else { continue };
            tracing::debug!(node, code = ?status.code(), "copies of call records were not taken");
            self.penalties.insert(node, Instant::now() + PENALTY);
            self.debts.put_back(node, owed);
            if may_be_stored(&status) {
                self.debts.doubt(node, &mut new);
            }
            failed.extend(new);
        }
        failed
    }
}

/// Only a node that cannot write says that it has stored nothing.
fn may_be_stored(status: &Status) -> bool {
    status.code() != Code::ResourceExhausted
}

/// The holder for each residency that entries have had; `None` while no node within it can be one.
#[derive(Default)]
struct Holders(BTreeMap<Vec<String>, Option<u64>>);

impl Holders {
    /// Chooses again among these nodes, and returns whether a holder has changed.
    fn update(&mut self, others: &[OtherNode]) -> bool {
        let mut has_changed = false;
        for (residency, holder) in &mut self.0 {
            let chosen = choose(residency, others);
            has_changed |= std::mem::replace(holder, chosen) != chosen;
        }
        has_changed
    }

    /// `others` are those of the `members` that can be asked now.
    fn distribute(
        &mut self,
        entries: Vec<wire::RecordEntry>,
        others: &[OtherNode],
        members: &[OtherNode],
        debts: &mut Debts,
    ) -> BTreeMap<u64, Vec<wire::RecordEntry>> {
        let mut by_holder = BTreeMap::<u64, Vec<_>>::new();
        for entry in entries {
            let holder = *self
                .0
                .entry(entry.residency.clone())
                .or_insert_with(|| choose(&entry.residency, others));
            debts.note(holder, &entry);
            if is_for_all_databases(&entry) {
                for holder in self.0.values().flatten().collect::<BTreeSet<_>>() {
                    by_holder.entry(*holder).or_default().push(entry.clone());
                }
            } else if let Some(holder) = holder {
                by_holder.entry(holder).or_default().push(entry);
            } else {
                defer(entry, members, debts);
            }
        }
        by_holder
    }
}

/// Keeps a record or the entry of a recording for a member within its regions that is away.
///
/// The outbox cannot wait for that member, because the entries of other regions would wait too.
fn defer(entry: wire::RecordEntry, members: &[OtherNode], debts: &mut Debts) {
    let is_record = matches!(entry.change, Some(Change::Ended(_)));
    if !is_record && !matches!(entry.change, Some(Change::Recording(_))) {
        return;
    }
    let is_owed = choose(&entry.residency, members).is_some_and(|member| debts.owe(member, entry));
    if is_record && !is_owed {
        instruments::records("without-copy", 1);
    }
}

fn choose(residency: &[String], others: &[OtherNode]) -> Option<u64> {
    let residency = Residency::from_names(residency).ok()?;
    let holder = others
        .iter()
        .find(|other| residency.allows(other.region.as_ref()))?;
    Some(holder.id)
}

#[cfg(test)]
mod tests {
    use tandem_model::Region;

    use super::*;

    #[test]
    fn copies_stay_within_their_regions() {
        let others = [(2, "us"), (3, "uk")].map(|(id, region)| OtherNode {
            id,
            region: Region::try_new(region).ok(),
            is_alive: true,
        });
        let ended = |regions: &[&str]| wire::RecordEntry {
            residency: regions.iter().map(ToString::to_string).collect(),
            change: Some(Change::Ended(wire::StoredRecord::default())),
            ..Default::default()
        };
        let sign_of_life = wire::RecordEntry::default();
        let entries = vec![
            ended(&[]),
            ended(&["eu", "uk"]),
            ended(&["eu"]),
            sign_of_life.clone(),
        ];
        let mut holders = Holders::default();
        let expected = [
            (2, vec![ended(&[]), sign_of_life.clone()]),
            (3, vec![ended(&["eu", "uk"]), sign_of_life]),
        ];
        assert_eq!(
            holders.distribute(entries, &others, &others, &mut Debts::default()),
            expected.into()
        );
        assert!(!holders.update(&others));
        assert!(holders.update(&others[1..]));

        // The only node of a region is away, and gets that region's record later.
        let mut debts = Debts::default();
        let sent = holders.distribute(vec![ended(&["us"])], &others[1..], &others, &mut debts);
        assert_eq!(sent, BTreeMap::new());
        assert_eq!(debts.take(2), [ended(&["us"])]);
    }
}
