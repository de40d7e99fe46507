//! Shows route sets as text.

use tandem_wire::admin::{RouteChoice, RouteSet, RouteTarget};

use crate::client::Received;
use crate::output::table::{Cell, Column, record, rows};

pub(super) const SETS: &[Column<RouteSet>] = &[
    ("ID", |set| Cell::text(&set.id)),
    ("NAME", |set| Cell::text(&set.name)),
    ("ROUTES", |set| Cell::text(&set.routes.len())),
    ("UPDATED", |set| Cell::time(&set.updated_at)),
];

pub(super) const SETS_WIDE: &[Column<RouteSet>] = &[
    ("ATTEMPT TIMEOUT", |set| Cell::text(&set.attempt_timeout)),
    ("CREATED", |set| Cell::time(&set.created_at)),
];

const TARGETS: &[Column<TargetRow>] = &[
    ("PREFIX", |row| prefix(&row.prefix)),
    ("TRUNK", |row| Cell::text(&row.target.trunk_id)),
    ("PRIORITY", |row| {
        Cell::text(&row.target.priority.to_string())
    }),
    ("WEIGHT", |row| Cell::text(&row.target.weight)),
];

const CHOICES: &[Column<RouteChoice>] = &[
    ("TRUNK", |choice| {
        let nesting = "> ".repeat(choice.depth as usize);
        Cell::text(&format!("{nesting}{}", choice.trunk_id))
    }),
    ("NAME", |choice| Cell::text(&choice.name)),
    ("PREFIX", |choice| prefix(&choice.prefix)),
    ("PRIORITY", |choice| {
        Cell::text(&choice.priority.to_string())
    }),
    ("SHARE", |choice| Cell::percent(Some(choice.share))),
    ("OBSTACLE", |choice| Cell::text(&choice.obstacle)),
];

/// A target, with the prefix of its route.
struct TargetRow {
    prefix: String,
    target: RouteTarget,
}

/// The settings of a set, then a table of its targets.
pub(super) fn describe(set: &Received<RouteSet>) -> String {
    let mut targets = Vec::new();
    for route in &set.routes {
        targets.extend(route.targets.iter().map(|target| TargetRow {
            prefix: route.prefix.clone(),
            target: target.clone(),
        }));
    }
    let settings = record(&set.json_without(&["routes"]));
    format!("{settings}\n{}", rows(TARGETS, &targets))
}

pub(super) fn describe_choices(choices: &[RouteChoice]) -> String {
    if choices.is_empty() {
        return "no route matches the number: add one for its prefix, or a target without a prefix\n".to_owned();
    }
    rows(CHOICES, choices)
}

fn prefix(text: &str) -> Cell {
    Cell::text(if text.is_empty() { "default" } else { text })
}
