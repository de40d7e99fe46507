//! The columns of API keys.

use serde_json::{Value, json};
use tandem_wire::admin::Key;

use crate::output::table::{Cell, Column, plain};

const ID: Column<Key> = ("ID", |key| Cell::text(&key.id));
const ROLE: Column<Key> = ("ROLE", |key| {
    let scope = if key.all_projects {
        " (all projects)"
    } else {
        ""
    };
    Cell::text(&format!("{}{scope}", key.role))
});
const STATE: Column<Key> = ("STATE", |key| Cell::text(&key.state));
const EXPIRES: Column<Key> = ("EXPIRES", |key| Cell::time(&key.expires_at));
const DESCRIPTION: Column<Key> = ("DESCRIPTION", |key| Cell::text(&key.description));
const LIMITS: Column<Key> = ("LIMITS", limits);

pub(super) const COLUMNS: &[Column<Key>] = &[
    ID,
    ROLE,
    STATE,
    ("SOURCE", |key| Cell::text(&key.source)),
    EXPIRES,
    ("LAST USED", |key| Cell::time(&key.last_used_at)),
    ("SIGNS AT", |key| Cell::text(&key.signing_at_nodes)),
    DESCRIPTION,
];

pub(super) const WIDE: &[Column<Key>] = &[
    ("CREATED", |key| Cell::time(&key.created_at)),
    ("CONFIGURED AT", |key| Cell::text(&key.configured_at_nodes)),
    LIMITS,
];

/// For the answer to a change, which has no live state.
pub(super) const SETTINGS: &[Column<Key>] = &[ID, ROLE, STATE, EXPIRES, DESCRIPTION, LIMITS];

/// The limits that are set, as `name=value`.
fn limits(key: &Key) -> Cell {
    let Value::Object(limits) = json!(key.limits) else {
        return Cell::text("");
    };
    let unset = [json!(0), json!(false), json!([])];
    let set = limits.iter().filter(|(_, value)| !unset.contains(value));
    let texts: Vec<_> = set
        .map(|(name, value)| format!("{name}={}", plain(value)))
        .collect();
    Cell::text(&texts.join(" "))
}
