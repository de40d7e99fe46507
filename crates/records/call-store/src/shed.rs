//! Adds the calls that an overloaded node has refused to the statistics. They have no records, which would make the
//! overload worse.
//!
//! An entry may be applied twice, so it cannot say "add ten calls". It has the *total* of a process in one minute, as the
//! peak of a row in a dimension of its own. A database adds the difference to the total that it has to all other
//! dimensions. A node with release 0.4.0 only stores that row.

use std::borrow::Cow;

use ahash::HashMap;
use tandem_call_log::{Direction, ShedCall};
use tandem_model::{ProjectId, Timestamp};
use tandem_wire::internal as wire;

use crate::period::MINUTE;
use crate::stats::{Dimension, Group};

const DIMENSION: &str = "shed";

/// Bounded by the number of trunks.
pub(crate) type ShedCounts = HashMap<ShedCall, u32>;

/// The totals of this process in the current minute.
#[derive(Default)]
pub(crate) struct ShedTotals {
    minute: u64,
    /// Sets these totals apart from those of a former process, and from those of the same minute before the clock was set back.
    id: u64,
    totals: ShedCounts,
}

impl ShedTotals {
    /// Adds counts, and returns the totals that have changed. Their entries must have the time `now`.
    pub(crate) fn add(&mut self, counts: ShedCounts, now: Timestamp) -> Vec<wire::StoredPeak> {
        let minute = now.unix_nanos / 1_000_000_000 / MINUTE;
        if minute != self.minute {
            *self = Self {
                minute,
                id: rand::random(),
                totals: ShedCounts::default(),
            };
        }
        let to_peak = |(call, count): (ShedCall, u32)| {
            let total = self.totals.entry(call.clone()).or_default();
            *total = total.saturating_add(count);
            wire::StoredPeak {
                dimension: call.project.qualify(DIMENSION).into_owned(),
                key: format!("{} {}", call.reason, self.id),
                trunk_id: call.trunk.map(|id| id.to_string()).unwrap_or_default(),
                direction: Direction::Inbound.name().to_owned(),
                calls: *total,
            }
        };
        counts.into_iter().map(to_peak).collect()
    }
}

/// Whether this is the dimension of the totals, in any project.
pub(crate) fn is_dimension(name: &str) -> bool {
    ProjectId::split(name).1 == DIMENSION
}

/// The group in which the calls of a total count, like [`Group::of`].
pub(crate) fn group<'a>(
    dimension: Dimension,
    total: &'a wire::StoredPeak,
    region: &'a str,
) -> Group<'a> {
    let key = match dimension {
        Dimension::Trunk => Some(total.trunk_id.as_str()),
        Dimension::Region => Some(region),
        Dimension::Reason => total.key.split(' ').next(),
        Dimension::All
        | Dimension::Rule
        | Dimension::Country
        | Dimension::Agent
        | Dimension::PeerKind
        | Dimension::Exit
        | Dimension::Routing => None,
    };
    Group {
        dimension: dimension.name_in(ProjectId::split(&total.dimension).0),
        key: key.map(Cow::from),
        trunk: dimension
            .is_split_by_trunk()
            .then(|| total.trunk_id.as_str().into()),
        direction: total.direction.as_str().into(),
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::ReasonCode;
    use tandem_wire::internal::record_entry::Change;

    use super::*;
    use crate::database;
    use crate::local::LocalFile;
    use crate::sql::Sql as _;

    #[test]
    fn totals_count_once_in_any_order() {
        let call = ShedCall {
            project: ProjectId::DEFAULT,
            trunk: None,
            reason: ReasonCode::Overloaded,
        };
        let now = tandem_telemetry::now();
        let mut totals = ShedTotals::default();
        let entries = [3, 4].map(|count| wire::RecordEntry {
            change: totals
                .add(ShedCounts::from_iter([(call.clone(), count)]), now)
                .pop()
                .map(Change::Peak),
            writer: Some(wire::RecordWriter::default()),
            unix_nanos: now.unix_nanos,
            ..Default::default()
        });
        let dir = tempfile::tempdir().unwrap();
        let mut sqlite = LocalFile::in_dir(dir.path()).for_writing(0).unwrap();
        for batch in [&entries[1..], &entries[..1], &entries] {
            database::apply(&mut sqlite, batch).unwrap();
            let select = "SELECT attempts FROM stats WHERE dimension = 'all' AND step_seconds = 60";
            assert_eq!(sqlite.number(select, &[]), Ok(Some(7)));
        }
    }
}
