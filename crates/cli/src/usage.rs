//! The limits of trunks, and the usage of trunks, API keys and accounts.

use std::io::Write;

use clap::Args;
use serde::Serialize;
use serde_json::json;

use crate::Fault;
use crate::input::list;
use crate::table::{Column, items};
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

/// The limits of a trunk.
#[derive(PartialEq, Default, Debug, Args, Serialize)]
pub(crate) struct LimitOptions {
    /// Call and transfer only to these countries and prefixes, such as DE,+1415
    #[arg(long, value_name = "LIST")]
    #[serde(serialize_with = "list")]
    allowed_destinations: Vec<String>,
    /// Most calls in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_per_day: Option<u32>,
    /// Most minutes in a day (UTC); 0 removes the limit
    #[arg(long, value_name = "N")]
    minutes_per_day: Option<u32>,
    /// Most concurrent calls; 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_at_once: Option<u32>,
    /// Most new calls in a second; 0 removes the limit
    #[arg(long, value_name = "N")]
    calls_per_second: Option<u32>,
}

impl LimitOptions {
    pub(crate) fn is_unset(&self) -> bool {
        *self == Self::default()
    }
}

pub(crate) fn run(view: &View, out: &mut dyn Write) -> Result<(), Fault> {
    view.show(
        "tandem.admin.v1.Admin/ListUsage",
        &json!({}),
        out,
        |output, list| output.table(COLUMNS, WIDE, items(&list["items"])),
    )
}
