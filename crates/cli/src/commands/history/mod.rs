//! Commands for past revisions: `history`, `get`, `diff`, `rollback`, `events` and `watch`.

mod chain;
pub(crate) mod diff;
pub(crate) mod events;
mod export;
pub(crate) mod get;
pub(crate) mod list;
mod pages;
pub(crate) mod rollback;
mod selector;

use serde_json::Value;
use tandem_wire::admin::ObjectChange;

use crate::fault::decoded;
use crate::output::plan;
use crate::{Fault, age};

/// Converts a revision, an age, a date or a time to the API's form.
fn parse_point(text: &str) -> Result<String, String> {
    if text.parse::<u64>().is_ok() {
        return Ok(text.to_owned());
    }
    age::parse_time(text).map_err(|remedy| format!("{remedy}, or a revision such as 42"))
}

/// The revision of a response or entry. JSON has 64-bit numbers as strings.
fn revision_of(message: &Value) -> u64 {
    let text = message["revision"].as_str().unwrap_or_default();
    text.parse().unwrap_or_default()
}

/// Renders the `changes` of a response or entry as `tandem apply` does.
fn render_changes(message: &Value) -> Result<String, Fault> {
    let changes: Vec<ObjectChange> = decoded(&message["changes"])?;
    Ok(plan::render(&changes))
}
