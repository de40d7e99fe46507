//! Finds the attribute that a misspelt name stands for.

use super::definition::Definition;
use super::table::{ALL, TANDEM_PREFIX, find};
use super::value::{alternatives, nearest};

/// The first parts of the names of settings.
const NAMESPACES: [&str; 2] = ["tandem", "sip"];

/// The remedy for an unknown name under `tandem.`: the nearest setting, or else the settings of its group.
pub(crate) fn unknown_name(name: &str) -> String {
    let settings = || ALL.iter().filter(|row| row.is_setting());
    if let Some(row) = nearest_row(name, settings()) {
        return format!("the name is unknown: did you mean {row}?");
    }
    let group = name.split('.').nth(1);
    let siblings = alternatives(settings().filter(|row| row.name.split('.').nth(1) == group));
    if siblings.is_empty() {
        return format!(
            "the name is unknown: choose one from docs/reference/attributes.md, or name your own attribute without {TANDEM_PREFIX:?}"
        );
    }
    format!("the name is unknown: write {siblings}")
}

/// The row that a name outside `tandem.` seems to stand for. Most such names are the application's own, and give `None`.
pub(super) fn near_miss(
    name: &str,
    rows: impl Iterator<Item = &'static Definition>,
) -> Option<&'static Definition> {
    let (namespace, _) = split_namespace(name)?;
    let namespace = namespace.to_ascii_lowercase();
    let is_similar = |known: &str| {
        known.len().abs_diff(namespace.len()) <= 1 && strsim::osa_distance(known, &namespace) <= 1
    };
    if NAMESPACES.into_iter().any(is_similar) {
        return nearest_row(name, rows);
    }
    find(&format!("{TANDEM_PREFIX}{name}"))
}

/// Compares names without their namespaces, so that `tandem.recording` leads to `sip.recording`.
fn nearest_row(
    name: &str,
    rows: impl Iterator<Item = &'static Definition>,
) -> Option<&'static Definition> {
    let (_, rest) = split_namespace(name)?;
    nearest(
        rest,
        rows.filter_map(|row| Some((split_namespace(row.name)?.1, row))),
    )
}

fn split_namespace(name: &str) -> Option<(&str, &str)> {
    name.split_once(['.', '_', '-'])
}
