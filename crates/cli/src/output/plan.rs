//! Shows the changes of objects as a plan: `+` for created, `~` for updated and `-` for deleted.

use std::collections::HashSet;

use tandem_wire::admin::{FieldChange, ObjectChange};

use crate::style::Style;

/// Values are aligned behind paths of up to this many characters.
const MAX_PATH_WIDTH: usize = 48;

/// One paragraph for each object, with a line for each field that changes.
pub(crate) fn render(changes: &[ObjectChange]) -> String {
    let mut text = String::new();
    for change in changes {
        if let Some(verb) = audited_verb(&change.action) {
            text += &audit_entry(verb, change);
            continue;
        }
        let mut title = format!("{} {}", change.kind, change.id);
        if !change.name.is_empty() {
            title += &format!(" {:?}", change.name);
        }
        if let Some(project) = &change.in_project {
            title += &format!(" in the project {}", project.escape_debug());
        }
        text += &format!("{} {}\n", sign(&change.action), Style::Bold.paint(title));
        let width = change.fields.iter().map(|field| field.path.len()).max();
        for field in &change.fields {
            text += &field_lines(field, width.unwrap_or(0).min(MAX_PATH_WIDTH));
        }
        text.push('\n');
    }
    text
}

/// `None` for an action that changes settings.
fn audited_verb(action: &str) -> Option<&'static str> {
    match action {
        "download" => Some("downloaded"),
        "erase" => Some("erased"),
        "compact" => Some("compacted"),
        "start" => Some("started"),
        "end" => Some("ended"),
        _ => None,
    }
}

/// A download, an erasure, a compaction or a guard in the history. Its fields are facts, and so have no signs.
fn audit_entry(verb: &str, entry: &ObjectChange) -> String {
    let title = format!("{verb} {} {}", entry.kind, entry.id);
    let mut text = format!("* {}\n", Style::Bold.paint(title.trim_end()));
    let width = entry
        .fields
        .iter()
        .map(|field| field.path.len())
        .max()
        .unwrap_or(0);
    for FieldChange { path, after, .. } in &entry.fields {
        text += &format!("      {path:width$} = {after}\n");
    }
    text + "\n"
}

/// Such as `1 to add, 0 to change, 2 to delete`.
pub(crate) fn summary(changes: &[ObjectChange]) -> String {
    let [created, updated, deleted] = counts(changes);
    format!("{created} to add, {updated} to change, {deleted} to delete")
}

/// The numbers of created, updated and deleted objects.
pub(crate) fn counts(changes: &[ObjectChange]) -> [usize; 3] {
    ["create", "update", "delete"].map(|action| {
        changes
            .iter()
            .filter(|change| change.action == action)
            .count()
    })
}

fn sign(action: &str) -> String {
    match action {
        "create" => Style::Good.paint('+'),
        "delete" => Style::Bad.paint('-'),
        _ => Style::Warn.paint('~'),
    }
}

fn field_lines(field: &FieldChange, width: usize) -> String {
    let (action, value) = match (field.before.as_str(), field.after.as_str()) {
        ("", after) => ("create", after.to_owned()),
        (before, "") => ("delete", before.to_owned()),
        (before, after) => (
            "update",
            list_change(before, after).unwrap_or_else(|| format!("{before} -> {after}")),
        ),
    };
    // Paths contain the keys of maps, which must not control the terminal.
    let path = field.path.escape_debug().to_string();
    format!("    {} {path:width$} = {value}\n", sign(action))
}

/// The removed and added elements of a list of texts. `None` for other values, or if the order of the rest changes.
fn list_change(before: &str, after: &str) -> Option<String> {
    let before: Vec<String> = serde_json::from_str(before).ok()?;
    let after: Vec<String> = serde_json::from_str(after).ok()?;
    let old: HashSet<_> = before.iter().collect();
    let new: HashSet<_> = after.iter().collect();
    let kept: Vec<_> = before.iter().filter(|item| new.contains(item)).collect();
    if kept.is_empty()
        || !after
            .iter()
            .filter(|item| old.contains(item))
            .eq(kept.iter().copied())
    {
        return None;
    }
    let mut text = "[\n".to_owned();
    for (action, items, others) in [("delete", &before, &new), ("create", &after, &old)] {
        for item in items.iter().filter(|item| !others.contains(item)) {
            text += &format!("        {} {item:?}\n", sign(action));
        }
    }
    let unchanged = Style::Dim.paint(format!("# {} unchanged", kept.len()));
    Some(format!("{text}          {unchanged}\n      ]"))
}
