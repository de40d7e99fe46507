//! The columns of a record. They are for searches and for people: Tandem reads a record back from the column `record`.

use tandem_call_log::CallRecord;
use tandem_model::{AccountId, CountryCode, DispatchRuleId, ReasonCode, RoomName, TrunkId};

use super::StoredCall;
use crate::sql::Value;

type Column = (&'static str, fn(&StoredCall) -> Value);

/// docs/reference/record-tables.md describes each.
#[rustfmt::skip]
pub(super) const COLUMNS: [Column; 35] = [
    ("started_ns", |call| call.record.times.started.into()),
    ("call_id", |call| call.record.id.as_str().into()),
    ("sip_call_id", |call| Value::key(&call.record.sip_call_id)),
    ("direction", |call| call.record.direction.name().into()),
    ("from_number", |call| Value::key(call.record.parties.from.as_str())),
    ("to_number", |call| Value::key(call.record.parties.to.as_str())),
    ("other_parties", |call| other_parties(&call.record).into()),
    ("from_uri", |call| call.record.details.from_uri.as_deref().into()),
    ("to_uri", |call| call.record.details.to_uri.as_deref().into()),
    ("number_is_hidden", |call| call.record.details.is_number_hidden.into()),
    ("country", |call| call.record.details.country.as_ref().map(CountryCode::as_str).into()),
    ("trunk_id", |call| call.record.trunk().map(TrunkId::as_str).into()),
    ("failed_trunks", |call| failed_trunks(&call.record).into()),
    ("rule_id", |call| call.record.first_rule().map(DispatchRuleId::as_str).into()),
    ("later_rules", |call| later_rules(&call.record).into()),
    ("account_id", |call| call.record.account().map(AccountId::as_str).into()),
    ("api_key", |call| call.record.details.api_key.as_deref().into()),
    ("room", |call| call.record.room.as_ref().map(RoomName::as_str).into()),
    ("identity", |call| call.record.identity.as_deref().map(Value::key).into()),
    ("agent", |call| call.record.details.agent.as_deref().into()),
    ("ringing_ns", |call| call.record.times.ringing.into()),
    ("answered_ns", |call| call.record.times.answered.into()),
    ("ended_ns", |call| call.record.times.ended.unwrap_or(call.record.times.started).into()),
    ("duration_ms", |call| duration_millis(&call.record).into()),
    ("end_is_estimated", |call| call.record.is_end_estimated().into()),
    ("final_status", |call| call.record.final_status.map(u64::from).into()),
    ("reason", |call| call.record.reason.map(ReasonCode::code).into()),
    ("notices", |call| notices(&call.record).into()),
    ("q850_cause", |call| call.record.q850_cause().map(u64::from).into()),
    ("mos", |call| call.record.mos().map(|mos| Value::Real(mos.into())).into()),
    ("attributes", |call| attributes(&call.record).into()),
    ("project", |call| call.record.id.project().to_field().as_str().into()),
    ("node_id", |call| call.node_id.into()),
    ("region", |call| call.region.as_str().into()),
    ("origin", |call| call.origin.into()),
];

fn later_rules(record: &CallRecord) -> Option<Value> {
    let hops = record.details.path.iter();
    let rules = hops.filter_map(|hop| hop.next_rule.as_ref());
    list(&Vec::from_iter(rules.map(DispatchRuleId::as_str)))
}

fn duration_millis(record: &CallRecord) -> u64 {
    let duration = record.times.duration().unwrap_or_default();
    duration.as_millis().try_into().unwrap_or(u64::MAX)
}

/// The parties that an erasure would find by neither `from_number` nor `to_number`.
fn other_parties(record: &CallRecord) -> Option<Value> {
    let known = [&record.parties.from, &record.parties.to]
        .map(|number| number.as_str().trim_start_matches('+'));
    let parties = record.party_numbers();
    let others: Vec<_> = parties
        .iter()
        .map(|(number, _)| number.trim_start_matches('+'))
        .filter(|number| !known.contains(number))
        .collect();
    list(&others)
}

fn failed_trunks(record: &CallRecord) -> Option<Value> {
    let word =
        |(trunk, status): (&TrunkId, Option<u16>)| format!("{trunk}:{}", status.unwrap_or(0));
    let words = Vec::from_iter(record.failed_trunks().into_iter().map(word));
    list(&Vec::from_iter(words.iter().map(String::as_str)))
}

fn notices(record: &CallRecord) -> Option<Value> {
    let codes: Vec<_> = record.notices.iter().map(|notice| notice.code()).collect();
    list(&codes)
}

/// Each word is between spaces, so that a search can match whole words. `None` without words.
fn list(words: &[&str]) -> Option<Value> {
    (!words.is_empty()).then(|| format!(" {} ", words.join(" ")).as_str().into())
}

/// A JSON object; `None` if it would be empty.
fn attributes(record: &CallRecord) -> Option<Value> {
    let object: serde_json::Map<_, _> = record
        .details
        .attributes
        .iter()
        .map(|(name, value)| (name.to_string(), (**value).into()))
        .collect();
    (!object.is_empty()).then(|| Value::Text(serde_json::Value::Object(object).to_string()))
}
