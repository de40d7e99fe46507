//! The columns of projects and of their usage.

use tandem_wire::admin::{Project, ProjectUsage};

use crate::output::table::{Cell, Column};

pub(super) const COLUMNS: &[Column<Project>] = &[
    ("ID", |project| Cell::text(&project.id)),
    ("NAME", |project| Cell::text(&project.name)),
    ("STATE", |project| Cell::text(&project.state)),
    ("NUMBERS", |project| Cell::text(&project.numbers)),
    ("CARRIERS", |project| Cell::text(&project.carriers)),
];

pub(super) const WIDE: &[Column<Project>] = &[
    ("DOMAIN", |project| Cell::text(&project.domain)),
    ("OWN TRUNKS", |project| Cell::text(&project.own_trunks)),
    ("REGIONS", |project| Cell::text(&project.regions)),
    ("LIMITS", limits),
];

pub(super) const USAGE: &[Column<ProjectUsage>] = &[
    ("ID", |usage| Cell::text(&usage.id)),
    ("MONTH", |usage| Cell::text(&usage.month)),
    ("CALLS IN", |usage| {
        Cell::text(&usage.inbound.map(|part| part.calls))
    }),
    ("MINUTES IN", |usage| {
        Cell::text(&usage.inbound.map(|part| part.minutes))
    }),
    ("CALLS OUT", |usage| {
        Cell::text(&usage.outbound.map(|part| part.calls))
    }),
    ("MINUTES OUT", |usage| {
        Cell::text(&usage.outbound.map(|part| part.minutes))
    }),
];

/// The limits that are set, as `rooms=1000`.
fn limits(project: &Project) -> Cell {
    let limits = serde_json::to_value(project.limits).unwrap_or_default();
    let set = limits
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(_, value)| value.as_u64().is_some_and(|limit| limit > 0));
    Cell::text(&Vec::from_iter(
        set.map(|(name, value)| format!("{name}={value}")),
    ))
}
