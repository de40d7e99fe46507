//! Copies what can still be read of a damaged SQLite database into a new one.

use std::collections::BTreeSet;

use prost::Message as _;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::retention::HOURS_KEPT;
use super::{StoredCall, Table, stats};
use crate::period::{HOUR, MINUTE};
use crate::sql::{Row, Rows, Sql, copy_table, replace_rows};
use crate::{Dimension, StoreError};

const DAY_SECONDS: u64 = 24 * HOUR;

/// Copies records, the other tables, and then the statistics. Can be repeated after a crash.
///
/// # Errors Only those of `new`. Rows of `damaged` that cannot be read are skipped.
pub(crate) fn salvage(damaged: &mut dyn Sql, new: &mut dyn Sql) -> Result<(), StoreError> {
    // Records are applied like entries of the outbox, which puts them into new blocks and counts them again.
    for table in Table::ALL {
        for rows in Rows::of(damaged, table.name(), StoredCall::COLUMNS) {
            let entries: Vec<_> = rows.iter().filter_map(|row| entry(table, row)).collect();
            super::apply(new, &entries)?;
        }
    }
    for table in [
        "deleted_orphans",
        "erased_calls",
        "open_calls",
        "recordings",
        "recording_voices",
        "traces",
    ] {
        copy_table(damaged, new, table)?;
    }
    // The ids of these rows are random, so they cannot be read in steps. There is one for each start of a node.
    let writers = damaged.query("SELECT * FROM writers", &[]);
    replace_rows(new, "writers", writers.unwrap_or_default())?;
    copy_stats(damaged, new)
}

fn entry(table: Table, row: &Row) -> Option<wire::RecordEntry> {
    let record = wire::StoredRecord::decode(row.blob("record")).ok()?;
    Some(wire::RecordEntry {
        writer: Some(wire::RecordWriter {
            node_id: row.number("node_id"),
            region: row.text("region").to_owned(),
            origin: row.number("origin"),
            process: 0,
        }),
        change: Some(match table {
            Table::Calls => Change::Ended(record),
            Table::Refused => Change::Refused(record),
        }),
        ..Default::default()
    })
}

/// The former statistics also have the peaks, and the calls whose records are gone. A day that cannot be read keeps the
/// statistics that were made from the records.
fn copy_stats(damaged: &mut dyn Sql, new: &mut dyn Sql) -> Result<(), StoreError> {
    let select = "SELECT * FROM stats WHERE step_seconds = $1 AND dimension = $2 AND start_seconds >= $3 AND start_seconds < $4";
    let tomorrow = tandem_telemetry::now().unix_nanos / 1_000_000_000 + DAY_SECONDS;
    let first = tomorrow.saturating_sub(HOURS_KEPT.as_secs() + DAY_SECONDS);
    // Each project has dimensions of its own. If the damage hides their names, the records have those of most projects.
    let mut dimensions =
        BTreeSet::from_iter(Dimension::ALL.iter().map(|one| one.name().to_owned()));
    dimensions.extend(stats::dimensions(damaged, HOUR).unwrap_or_default());
    dimensions.extend(stats::dimensions(new, HOUR)?);
    for day in (first..tomorrow).step_by(DAY_SECONDS as usize) {
        for (step, dimension) in dimensions
            .iter()
            .flat_map(|one| [(MINUTE, one), (HOUR, one)])
        {
            let parameters = [
                step.into(),
                dimension.as_str().into(),
                day.into(),
                (day + DAY_SECONDS).into(),
            ];
            replace_rows(
                new,
                "stats",
                damaged.query(select, &parameters).unwrap_or_default(),
            )?;
        }
    }
    Ok(())
}
