//! The columns of projects.

use tandem_wire::admin::Project;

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
