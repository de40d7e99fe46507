//! Commands for past revisions: `history` with its subcommands, `diff` and `rollback`.

mod chain;
mod compact;
pub(crate) mod diff;
mod events;
mod export;
pub(crate) mod get;
pub(crate) mod list;
pub(crate) mod rollback;
mod selector;

use crate::age;

/// Converts a revision, an age, a date or a time to the API's form.
fn parse_point(text: &str) -> Result<String, String> {
    if text.parse::<u64>().is_ok() {
        return Ok(text.to_owned());
    }
    age::parse_time(text)
        .map(|time| time.to_string())
        .map_err(|remedy| format!("{remedy}, or a revision such as 42"))
}
