//! `tandem trunk health`: the targets and registrations of outbound trunks, as each gateway sees them.

use std::io::Write;

use tandem_wire::admin::{ListTrunkHealthRequest, TrunkHealth};
use tandem_wire::well_known::Timestamp;

use crate::CliError;
use crate::client::methods;
use crate::output::table::{Cell, Column};
use crate::view::View;

const COLUMNS: &[Column<Row>] = &[
    ("TRUNK", |row| Cell::text(&row.trunk_id)),
    ("NAME", |row| Cell::text(&row.name)),
    ("NODE", |row| Cell::text(&row.node_id)),
    ("KIND", |row| Cell::text(&row.kind)),
    ("ADDRESS", |row| Cell::text(&row.address)),
    ("STATE", |row| Cell::text(&row.state)),
    ("STATUS", |row| Cell::text(&row.status)),
    ("ROUND TRIP MS", |row| Cell::text(&round_trip(row))),
    ("UNTIL", |row| Cell::time(&row.expires_at)),
];

/// A target, the registration, the failing calls or the fault of a trunk, as one gateway sees it.
#[derive(Clone, Default)]
struct Row {
    trunk_id: String,
    name: String,
    node_id: u64,
    kind: String,
    address: String,
    state: String,
    status: Option<u32>,
    round_trip_ms: Option<f32>,
    expires_at: Option<Timestamp>,
}

pub(super) fn run(
    trunk_ids: Vec<String>,
    view: &View,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = ListTrunkHealthRequest {
        trunk_ids,
        ..ListTrunkHealthRequest::default()
    };
    view.show(
        &methods::LIST_TRUNK_HEALTH,
        &request,
        out,
        |output, list| {
            let rows: Vec<_> = list.items.iter().flat_map(rows).collect();
            output.table(COLUMNS, &[], &rows)
        },
    )
}

fn rows(trunk: &TrunkHealth) -> Vec<Row> {
    let common = Row {
        trunk_id: trunk.trunk_id.clone(),
        name: trunk.name.clone(),
        node_id: trunk.node_id,
        ..Row::default()
    };
    let mut rows = Vec::new();
    for target in &trunk.targets {
        rows.push(Row {
            kind: target.transport.clone(),
            address: target.address.clone(),
            state: target.state.clone(),
            status: Some(target.status),
            round_trip_ms: Some(target.round_trip_ms),
            ..common.clone()
        });
    }
    if let Some(registration) = &trunk.registration {
        rows.push(Row {
            kind: "registration".to_owned(),
            address: registration.registrar.clone(),
            state: registration.state.clone(),
            status: Some(registration.status),
            expires_at: registration.expires_at,
            ..common.clone()
        });
    }
    if let Some(failure) = &trunk.failure {
        rows.push(Row {
            kind: "calls".to_owned(),
            state: format!("failing: {}", failure.reason),
            status: Some(failure.status),
            ..common.clone()
        });
    }
    if !trunk.fault.is_empty() {
        rows.push(Row {
            kind: "address".to_owned(),
            state: trunk.fault.clone(),
            ..common
        });
    }
    rows
}

/// Formats the number here, because a cell would widen it to 64 bits and show 0.1 as 0.10000000149011612.
fn round_trip(row: &Row) -> Option<String> {
    row.round_trip_ms.map(|millis| format!("{millis:?}"))
}
