//! Lists the calls of all nodes, with filters and pages.

use std::cmp::Reverse;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::call::{ADMIN_SERVICE, Call, Reply};
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::{ApiError, Outcome};
use tandem_call_log::{CallPosition, CallQuery, CallState, Direction};
use tandem_model::{PhoneNumber, ReasonCode, Timestamp};
use tandem_wire::admin as wire;
use tandem_wire::well_known::Timestamp as WireTimestamp;

use super::CallLogService;
use crate::call_to_wire::call_to_wire;

/// The default size of a page.
const DEFAULT_CALLS: usize = 100;
/// The largest page.
const MAX_CALLS: usize = 10_000;

impl CallLogService {
    pub(crate) async fn list_calls(
        &self,
        context: &Context,
        request: wire::ListCallsRequest,
    ) -> Outcome<wire::ListCallsResponse> {
        context.caller.check(Grant::SipRead)?;
        let query = query(&request)?;
        let cursor = Cursor::read(&request.page_token)?;
        let limit = match request.limit {
            0 => DEFAULT_CALLS,
            limit => MAX_CALLS.min(limit as usize),
        };
        let mut answer = wire::ListCallsResponse {
            listed_at: Some(timestamp(tandem_telemetry::now())),
            ..Default::default()
        };
        let is_only_here = request.node_id == self.plane.node_id();
        // Node 0 stands for all nodes. A request for one other node is sent to all, and only that one lists calls.
        if is_only_here || request.node_id == 0 {
            // One more shows whether a further page exists.
            answer.calls = self.own_calls(&query, &cursor, limit + 1);
        }
        // Only the asking node cuts the page, after it has merged the calls of all nodes.
        if context.is_forwarded {
            return Ok(answer.into());
        }
        if !is_only_here {
            let asked = Call::protobuf(context, &request);
            let replies = self
                .forwarder
                .ask_other_nodes((ADMIN_SERVICE, "ListCalls"), &asked)
                .await;
            let lists = replies
                .into_iter()
                .flat_map(Reply::read::<wire::ListCallsResponse>);
            // A release without `listed_at` ignores filters and pages.
            let lists: Vec<_> = lists.filter(|list| list.listed_at.is_some()).collect();
            let missing = self
                .forwarder
                .other_addresses()
                .len()
                .saturating_sub(lists.len());
            answer.unreachable_nodes = missing.try_into().unwrap_or(u32::MAX);
            answer
                .calls
                .extend(lists.into_iter().flat_map(|list| list.calls));
        }
        answer.next_page_token = cursor.cut_page(&mut answer.calls, limit);
        Ok(answer.into())
    }

    /// Up to `limit` refused calls, and as many others.
    fn own_calls(&self, query: &CallQuery<'_>, cursor: &Cursor, limit: usize) -> Vec<wire::Call> {
        let log = self.plane.calls();
        let admitted = log.search(
            query,
            cursor.admitted.as_ref().map(Position::borrowed),
            limit,
        );
        let refused = log.search_refused(
            query,
            cursor.refused.as_ref().map(Position::borrowed),
            limit,
        );
        let node_id = self.plane.node_id();
        let listed = |record, refused_at_once| wire::Call {
            node_id,
            refused_at_once,
            ..call_to_wire(record)
        };
        let admitted = admitted.iter().map(|record| listed(record, false));
        admitted
            .chain(refused.iter().map(|record| listed(record, true)))
            .collect()
    }
}

/// The last calls of earlier pages. Refused calls have their own position, because they get only half of each page.
#[derive(Default, Serialize, Deserialize)]
struct Cursor {
    #[serde(rename = "a")]
    admitted: Option<Position>,
    #[serde(rename = "r")]
    refused: Option<Position>,
}

/// The start of a call in Unix nanoseconds, and its id.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Position(u64, String);

impl Position {
    fn of(call: &wire::Call) -> Self {
        // The message has the time as RFC 3339 text, which is also the JSON form of a protobuf timestamp.
        let started = serde_json::from_value(call.started_at.as_str().into());
        Self(
            time(started.unwrap_or_default()).unix_nanos,
            call.call_id.clone(),
        )
    }

    fn borrowed(&self) -> CallPosition<'_> {
        (Timestamp { unix_nanos: self.0 }, &self.1)
    }
}

impl Cursor {
    fn read(token: &str) -> Result<Self, ApiError> {
        if token.is_empty() {
            return Ok(Self::default());
        }
        let json = URL_SAFE_NO_PAD.decode(token).unwrap_or_default();
        serde_json::from_slice(&json)
            .map_err(|_| invalid("page_token", token, "the next_page_token of a response"))
    }

    /// Reduces the calls of all nodes to one page. Returns the token of the next page, which is empty after the last.
    fn cut_page(mut self, calls: &mut Vec<wire::Call>, limit: usize) -> String {
        // After a partition two nodes may have a record of one call. The node that has not lost it knows more.
        let is_lost = |call: &wire::Call| call.reason == ReasonCode::NodeLost.code();
        calls.sort_by_cached_key(|call| (Reverse(Position::of(call)), is_lost(call)));
        calls.dedup_by(|one, other| {
            one.call_id == other.call_id && one.started_at == other.started_at
        });
        if calls.len() <= limit {
            return String::new();
        }
        let admitted = calls.iter().filter(|call| !call.refused_at_once).count();
        // Anybody can cause refused calls. They get half of the page, or the places that the others leave free, so that
        // a network scan does not hide real calls.
        let most_refused = (limit / 2).max(limit.saturating_sub(admitted));
        let mut refused = 0;
        calls.retain(|call| {
            refused += usize::from(call.refused_at_once);
            !call.refused_at_once || refused <= most_refused
        });
        calls.truncate(limit);
        let last = |is_refused| {
            calls
                .iter()
                .rfind(|call| call.refused_at_once == is_refused)
                .map(Position::of)
        };
        // If this page has no call of one kind, that kind keeps its position.
        self.admitted = last(false).or(self.admitted);
        self.refused = last(true).or(self.refused);
        URL_SAFE_NO_PAD.encode(serde_json::to_string(&self).expect("a cursor has a JSON form"))
    }
}

fn query(request: &wire::ListCallsRequest) -> Result<CallQuery<'_>, ApiError> {
    Ok(CallQuery {
        states: match request.which.as_str() {
            "" | "all" => &[],
            "live" => &[CallState::Ringing, CallState::Active],
            "ringing" => &[CallState::Ringing],
            "active" => &[CallState::Active],
            "ended" => &[CallState::Ended],
            other => {
                return Err(invalid(
                    "which",
                    other,
                    "live, ringing, active, ended or all",
                ));
            }
        },
        direction: match request.direction.as_str() {
            "" => None,
            "inbound" => Some(Direction::Inbound),
            "outbound" => Some(Direction::Outbound),
            other => return Err(invalid("direction", other, "inbound or outbound")),
        },
        reason: match request.reason.as_str() {
            "" => None,
            code => Some(
                ReasonCode::of_code(code)
                    .ok_or_else(|| invalid("reason", code, "a code of docs/reasons.md"))?,
            ),
        },
        from: PhoneNumber::new(&request.from).as_str().to_owned(),
        to: PhoneNumber::new(&request.to).as_str().to_owned(),
        trunk: &request.trunk_id,
        rule: &request.rule_id,
        room: &request.room_name,
        since: request.since.map(time),
        until: request.until.map(time),
    })
}

/// A time before 1970 reads as 1970.
fn time(time: WireTimestamp) -> Timestamp {
    let nanos = time
        .seconds
        .saturating_mul(1_000_000_000)
        .saturating_add(time.nanos.into());
    Timestamp {
        unix_nanos: nanos.try_into().unwrap_or(0),
    }
}

fn invalid(field: &'static str, value: &str, expected: &str) -> ApiError {
    ApiError::invalid(format!("{field}: {value:?} is unknown: write {expected}"))
        .with("field", field)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn call_with_records_at_two_nodes_is_listed_once() {
        let record = |id: &str, reason: &str| wire::Call {
            call_id: id.to_owned(),
            reason: reason.to_owned(),
            ..wire::Call::default()
        };
        let mut calls = vec![
            record("SCL_2", "node-lost"),
            record("SCL_1", "node-lost"),
            record("SCL_2", "caller-hangup"),
        ];
        assert_eq!(Cursor::default().cut_page(&mut calls, 2), "");
        assert_eq!(
            calls,
            [
                record("SCL_2", "caller-hangup"),
                record("SCL_1", "node-lost")
            ]
        );
    }
}
