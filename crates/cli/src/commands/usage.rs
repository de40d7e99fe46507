//! The usage of trunks, API keys and accounts, beside their limits.

use std::io::Write;

use serde_json::json;

use crate::Fault;
use crate::output::table::{Column, items};
use crate::view::View;

const COLUMNS: &[Column] = &[
    ("KIND", "kind"),
    ("ID", "id"),
    ("CALLS NOW", "calls_now"),
    ("MAX AT ONCE", "limits.calls_at_once"),
    ("CALLS TODAY", "calls_today"),
    ("MAX CALLS", "limits.calls_per_day"),
    ("SECONDS TODAY", "seconds_today"),
    ("MAX MINUTES", "limits.minutes_per_day"),
];

const WIDE: &[Column] = &[
    ("MAX A SECOND", "limits.calls_per_second"),
    ("ALLOWED", "limits.allowed_destinations"),
    ("CALLED", "known_destinations"),
];

pub(crate) fn run(view: &View, out: &mut dyn Write) -> Result<(), Fault> {
    view.show(
        "tandem.admin.v1.Admin/ListUsage",
        &json!({}),
        out,
        |output, list| output.table(COLUMNS, WIDE, items(&list["items"])),
    )
}
