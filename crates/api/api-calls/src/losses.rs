//! Finds out whether call records are missing for good, so that nobody bills by them unawares.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::Handles;
use tandem_api_base::time::rfc3339;
use tandem_call_store::{CallStore, Gap, GapCause, RecordPeers};
use tandem_model::Timestamp;
use tandem_replicas::{Content, ReplicaTracker};

use crate::records::postgres_loss;

const NO_VOTER: &str =
    "no voter has said whether call records are lost: send the request to a voter";

/// The losses of a period.
#[derive(Default)]
pub(crate) struct Losses {
    /// A sentence for each loss, which is the same at every node.
    pub(crate) causes: BTreeSet<String>,
    /// The nodes that have not answered, and may know further losses.
    pub(crate) missing_nodes: BTreeSet<u64>,
    /// Other reasons for which losses may be unknown.
    pub(crate) problems: Vec<String>,
}

impl Losses {
    pub(crate) fn is_complete(&self) -> bool {
        self.missing_nodes.is_empty() && self.problems.is_empty()
    }
}

/// Asks all nodes for their losses.
pub(crate) struct LossFinder {
    store: CallStore,
    records: RecordPeers,
    replica_tracker: Arc<ReplicaTracker>,
}

impl LossFinder {
    pub(crate) fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            records: RecordPeers::new(store.clone(), Arc::clone(&handles.membership.nodes)),
            replica_tracker: Arc::clone(&handles.replica_tracker),
            store,
        }
    }

    /// Why an answer without these nodes lacks call records.
    pub(crate) async fn gaps(&self, absent: &BTreeSet<u64>) -> Vec<String> {
        self.replica_tracker
            .gaps(Content::CallRecords, absent)
            .await
    }

    /// The losses that may include calls which began in this period.
    pub(crate) async fn find(&self, period: Range<Timestamp>) -> Losses {
        let start = Duration::from_nanos(period.start.unix_nanos);
        let lost_nodes = self
            .replica_tracker
            .fetch_losses(Content::CallRecords, period.start)
            .await;
        let mut found = self.records.gaps_since(start.as_secs()).await;
        if lost_nodes.is_none() {
            found.problems.push(NO_VOTER.to_owned());
        }
        let causes = found
            .gaps()
            .filter(|gap| overlaps(*gap, &period))
            .map(describe)
            .chain(lost_nodes.unwrap_or_default())
            .chain(postgres_loss(&self.store, period.start))
            .collect();
        Losses {
            causes,
            missing_nodes: found.missing_nodes,
            problems: found.problems,
        }
    }
}

fn overlaps(gap: Gap, period: &Range<Timestamp>) -> bool {
    gap.since < period.end && period.start <= gap.until
}

fn describe(gap: Gap) -> String {
    let cause = match gap.cause {
        GapCause::Restored => "the cluster was restored or started without its call records",
        GapCause::Damaged => "a node's file of call records was damaged",
        GapCause::Dropped | GapCause::Unsaved => "a node could not write call records to its disk",
    };
    format!(
        "{cause}, so calls from before {} may be missing: compare with your carrier's records",
        rfc3339(Some(gap.until))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gap_concerns_only_its_periods() {
        let timestamp = |unix_nanos| Timestamp { unix_nanos };
        let gap = Gap {
            cause: GapCause::Dropped,
            since: timestamp(10),
            until: timestamp(25),
        };
        let concerned =
            [0, 10, 20, 30].map(|start| overlaps(gap, &(timestamp(start)..timestamp(start + 10))));
        assert_eq!(concerned, [false, true, true, false]);
    }
}
