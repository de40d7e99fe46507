//! The columns of `call list -o csv`.
//!
//! Billing programs read them by title or by position, so a new column goes to the end, and none is renamed or removed.
//! The console writes the same file, in `web/src/console/calls/csv.ts`.

use std::num::{NonZeroU32, NonZeroU64};

use jiff::Timestamp;
use tandem_wire::admin::Call;

use super::quality::Quality;
use crate::age::from_timestamp;
use crate::client::to_json;
use crate::output::rows::{CsvColumn, decimal};
use crate::output::table::plain;

/// A cell is empty if the call has no such value.
const COLUMNS: &[CsvColumn<Call>] = &[
    ("call_id", |call| call.call_id.clone()),
    ("sip_call_id", |call| call.sip_call_id.clone()),
    ("direction", |call| call.direction.clone()),
    ("state", |call| call.state.clone()),
    ("from", |call| call.from.clone()),
    ("to", |call| call.to.clone()),
    ("from_uri", |call| call.from_uri.clone()),
    ("to_uri", |call| call.to_uri.clone()),
    ("number_is_hidden", |call| call.number_is_hidden.to_string()),
    ("trunk_id", |call| call.trunk_id.clone()),
    ("rule_id", |call| call.rule_id.clone()),
    ("sip_account_id", |call| call.sip_account_id.clone()),
    ("api_key", |call| call.api_key.clone()),
    ("region", |call| call.region.clone()),
    ("node_id", |call| plain(&NonZeroU64::new(call.node_id))),
    ("room", |call| call.room_name.clone()),
    ("agent", |call| call.agent_name.clone()),
    ("country", |call| call.country.clone()),
    ("started_at", |call| time(call.started_at.parse().ok())),
    ("ringing_at", |call| {
        time(call.ring_time.and_then(from_timestamp))
    }),
    ("answered_at", |call| time(call.answered_at.parse().ok())),
    ("ended_at", |call| time(call.ended_at.parse().ok())),
    ("duration_seconds", |call| decimal(duration(call), 3)),
    ("end_is_estimated", |call| call.end_is_estimated.to_string()),
    ("final_status", |call| {
        plain(&NonZeroU32::new(call.final_status))
    }),
    ("reason", |call| call.reason.clone()),
    ("q850_cause", |call| {
        plain(&NonZeroU32::new(call.q850_cause))
    }),
    ("peer_address", |call| call.source.clone()),
    ("codec", |call| call.codec.clone()),
    ("mos", |call| decimal(Quality::received(call).mos, 2)),
    ("sent_mos", |call| decimal(Quality::sent(call).mos, 2)),
    ("packet_loss", |call| {
        decimal(Quality::received(call).loss, 4)
    }),
    ("sent_packet_loss", |call| {
        decimal(Quality::sent(call).loss, 4)
    }),
    ("first_word_seconds", |call| {
        decimal(call.first_word_seconds, 3)
    }),
    ("attributes", |call| to_json(&call.attributes).to_string()),
];

/// The last column of an export of all projects.
const PROJECT: CsvColumn<Call> = ("project", |call| call.project.clone());

pub(super) fn columns(all_projects: bool) -> Vec<CsvColumn<Call>> {
    let mut columns = COLUMNS.to_vec();
    columns.extend(all_projects.then_some(PROJECT));
    columns
}

/// All times have the same length, so that they sort as texts.
fn time(time: Option<Timestamp>) -> String {
    let text = time.map(|time| format!("{time:.3}"));
    text.unwrap_or_default()
}

/// A live call has none, so that it is not billed as a call of 0 seconds.
fn duration(call: &Call) -> Option<f64> {
    (!call.ended_at.is_empty()).then_some(call.duration_seconds)
}
