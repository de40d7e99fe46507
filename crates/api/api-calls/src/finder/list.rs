//! Lists the calls of all nodes, with filters and pages.
//!
//! Each node searches its memory and its databases for the latest calls before the page token's position. The node that
//! the client has asked merges these lists, drops the copies of one call, and cuts the page.
//!
//! Calls that were refused at once are kept in a table of their own (`Table::Refused`), because anybody can cause many
//! of them.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use prost::Message as _;
use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, read_token, write_token};
use tandem_api_base::projects::read_scope;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{ApiError, Outcome};
use tandem_call_log::{CallPosition, CallQuery, CallState, Direction};
use tandem_call_store::{OLDER_NODE, Table};
use tandem_model::{PhoneNumber, ReasonCode, Timestamp};
use tandem_wire::admin as wire;

use super::CallFinder;
use crate::call_to_wire::{time, upgraded};
use crate::call_view::{CallView, Recency, RecordDefects, listed};
use crate::hidden_numbers::hides_numbers;
use crate::records::eviction_loss;

const PAGE_SIZE: PageSize = PageSize {
    default: 100,
    max: 10_000,
};
/// The most calls of a page for which other nodes get only the short timeout, because a person waits for it.
const MAX_QUICK_PAGE: usize = 500;
/// The most bytes that the tag and the length of a call add to a page.
const CALL_OVERHEAD: usize = 6;

/// The most calls that one request reads for a filter that the databases cannot apply.
pub const MAX_SCANNED: usize = 20_000;
/// The fewest and the most calls that such a request reads at a time.
const MIN_BATCH: usize = 50;
const MAX_BATCH: usize = 2_000;

/// The result of [`CallFinder::scan`].
#[derive(Default, Debug)]
pub struct Scan {
    pub calls: Vec<CallView>,
    /// The `page_token` that continues the list; `None` after its last call. With fewer calls than were wanted, the scan
    /// has reached [`MAX_SCANNED`].
    pub next_token: Option<String>,
    /// Why calls may be missing, in printable ASCII.
    pub warnings: BTreeSet<String>,
}

impl CallFinder {
    /// The latest `wanted` calls that match `request` and pass `filter`. That sees hidden numbers only masked, so a search
    /// cannot reveal one digit by digit.
    ///
    /// # Errors
    /// As [`Self::list`].
    pub async fn scan(
        &self,
        context: &Context,
        mut request: wire::ListCallsRequest,
        wanted: usize,
        filter: &(dyn Fn(&CallView) -> bool + Sync),
    ) -> Result<Scan, ApiError> {
        let mut scan = Scan::default();
        let mut cursor = Cursor::read(&request.page_token)?;
        let mut scanned = 0;
        while scanned < MAX_SCANNED {
            // One more shows whether a further page exists. The batches grow while the filter passes few calls.
            let limit = wanted
                .saturating_add(scanned + 1)
                .clamp(MIN_BATCH, MAX_BATCH);
            request.limit = limit as u32;
            let mut batch = self.gather(context, &request).await?;
            sort_and_dedup(&mut batch.calls);
            let is_last = batch.calls.len() <= limit;
            // Strictly by time, without the quota for refused calls. Numbered pages need the same order for every limit.
            batch.calls.truncate(limit);
            let warning =
                |problem: &String| format!("partial answer: {}", problem.escape_default());
            scan.warnings.extend(batch.problems.iter().map(warning));
            scanned += batch.calls.len();
            for call in batch.calls.into_iter().map(CallView) {
                let passes = filter(&call);
                if passes && scan.calls.len() == wanted {
                    scan.next_token = Some(write_token(&cursor));
                    return Ok(scan);
                }
                cursor.advance(&call);
                scan.calls.extend(passes.then_some(call));
            }
            if is_last {
                return Ok(scan);
            }
            request.page_token = write_token(&cursor);
        }
        scan.next_token = Some(request.page_token);
        Ok(scan)
    }

    /// `ListCalls`: one page of the calls of all nodes that answer, the latest first.
    ///
    /// # Errors
    /// `invalid_argument` for a wrong filter or page token.
    pub async fn list(
        &self,
        context: &Context,
        request: wire::ListCallsRequest,
    ) -> Outcome<wire::ListCallsResponse> {
        let mut answer = self.gather(context, &request).await?;
        // Only the asking node cuts the page, after it has merged the calls of all nodes.
        if context.is_forwarded {
            return Ok(answer.into());
        }
        let cursor = Cursor::read(&request.page_token)?;
        let limit = PAGE_SIZE.of(request.limit);
        // Over gRPC a page must also fit into the client's largest message.
        let longest = answer
            .calls
            .iter()
            .map(|call| call.encoded_len() + CALL_OVERHEAD)
            .max();
        let fitting = context
            .max_page_len
            .zip(longest)
            .map(|(max_len, longest)| max_len / longest);
        let limit = fitting.map_or(limit, |fitting| fitting.clamp(1, limit));
        answer.next_page_token = cursor.cut_page(&mut answer.calls, limit);
        Ok(answer.into())
    }

    /// One more call than the page has, from each table of each node. They are in no order, and some are there twice.
    async fn gather(
        &self,
        context: &Context,
        request: &wire::ListCallsRequest,
    ) -> Result<wire::ListCallsResponse, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let projects = read_scope(&context.caller, request.all_projects)?;
        let query = query(request, hides_numbers(&context.caller))?;
        let cursor = Cursor::read(&request.page_token)?;
        let limit = PAGE_SIZE.of(request.limit);
        let mut answer = wire::ListCallsResponse {
            all_projects: request.all_projects,
            listed_at: Some(timestamp(tandem_telemetry::now())),
            ..Default::default()
        };
        // Live calls are only in memory.
        let has_ended_calls = query.states.is_empty() || query.states.contains(&CallState::Ended);
        let mut reader = if has_ended_calls {
            Some(self.records.reader(context).await)
        } else {
            None
        };
        for table in Table::ALL {
            // One more shows whether a further page exists.
            let found = self
                .records
                .search(
                    reader.as_mut(),
                    projects,
                    table,
                    &query,
                    cursor.of(table),
                    limit + 1,
                )
                .await;
            // A full page has not come as far as the oldest records.
            if let Some(reader) = &mut reader
                && table == Table::Calls
                && found.len() <= limit
            {
                let loss = eviction_loss(reader, projects, query.since).await;
                answer.problems.extend(loss);
            }
            answer.calls.extend(
                found
                    .iter()
                    .map(|call| listed(call, table, &context.caller)),
            );
        }
        if let Some(reader) = reader {
            answer.problems.extend_from_slice(reader.problems());
        }
        if has_ended_calls {
            answer.problems.extend(self.records.losses(query.since));
        }
        if context.is_forwarded {
            return Ok(answer);
        }
        // Other nodes have only copies of this one's calls.
        if request.node_id != self.plane.node_id() {
            let asked = Request::protobuf(context, request);
            let method = (ADMIN_SERVICE, "ListCalls");
            // A busy node needs seconds for a page of an export, which would otherwise go on without its records.
            let replies = if has_ended_calls && limit > MAX_QUICK_PAGE {
                let replies = self.forwarder.ask_all_nodes(method, &asked).await;
                replies.into_iter().flatten().collect()
            } else {
                self.forwarder.ask_other_nodes(method, &asked).await
            };
            let lists: Vec<_> = replies
                .into_iter()
                .flat_map(Reply::read::<wire::ListCallsResponse>)
                .collect();
            let missing = self
                .plane
                .peers()
                .others()
                .len()
                .saturating_sub(lists.len());
            answer.unreachable_nodes = missing.try_into().unwrap_or(u32::MAX);
            for list in lists {
                if request.all_projects && !list.all_projects {
                    answer.problems.push(OLDER_NODE.to_owned());
                }
                answer.calls.extend(list.calls.into_iter().map(upgraded));
                answer.problems.extend(list.problems);
            }
        }
        // Every voter reports a loss.
        answer.problems.sort();
        answer.problems.dedup();
        Ok(answer)
    }
}

/// Whether a text has the form of [`Scan::next_token`].
#[must_use]
pub fn is_page_token(text: &str) -> bool {
    Cursor::read(text).is_ok()
}

/// Leaves the best record of each call, the latest call first.
fn sort_and_dedup(calls: &mut Vec<wire::Call>) {
    // A call may be listed twice: a second node has a copy, and after a partition a record of its own. The best
    // record sorts first, and so survives `dedup_by`.
    calls.sort_by_cached_key(|call| {
        (
            Reverse(Position::of(call)),
            RecordDefects::new(call),
            Reverse(Recency::new(call)),
        )
    });
    calls.dedup_by(|one, other| one.call_id == other.call_id && one.started_at == other.started_at);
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
        Self(
            time(call.start_time.unwrap_or_default()).unix_nanos,
            call.call_id.clone(),
        )
    }

    fn borrowed(&self) -> CallPosition<'_> {
        (Timestamp { unix_nanos: self.0 }, &self.1)
    }
}

impl Cursor {
    fn of(&self, table: Table) -> Option<CallPosition<'_>> {
        let position = match table {
            Table::Calls => &self.admitted,
            Table::Refused => &self.refused,
        };
        position.as_ref().map(Position::borrowed)
    }

    fn read(token: &str) -> Result<Self, ApiError> {
        Ok(read_token("page_token", token)?.unwrap_or_default())
    }

    /// Reduces the calls of all nodes to one page. Returns the token of the next page, which is empty after the last.
    fn cut_page(mut self, calls: &mut Vec<wire::Call>, limit: usize) -> String {
        sort_and_dedup(calls);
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
        for call in calls {
            self.advance(call);
        }
        write_token(&self)
    }

    /// Moves past a call. The other kind of calls keeps its position.
    fn advance(&mut self, call: &wire::Call) {
        let position = if call.refused_at_once {
            &mut self.refused
        } else {
            &mut self.admitted
        };
        *position = Some(Position::of(call));
    }
}

fn query(request: &wire::ListCallsRequest, hides_numbers: bool) -> Result<CallQuery<'_>, ApiError> {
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
            code => Some(ReasonCode::of_code(code).ok_or_else(|| {
                invalid(
                    "reason",
                    code,
                    "a reason code as calls show it, such as no-trunk",
                )
            })?),
        },
        from: PhoneNumber::new(&request.from).as_str().to_owned(),
        to: PhoneNumber::new(&request.to).as_str().to_owned(),
        number: PhoneNumber::new(&request.number).as_str().to_owned(),
        hides_numbers,
        sip_call_id: &request.sip_call_id,
        statuses: statuses(request.final_status)?,
        max_mos: max_mos(request.max_mos)?,
        agent: &request.agent_name,
        node: Some(request.node_id).filter(|node| *node != 0),
        trunk: &request.trunk_id,
        rule: &request.rule_id,
        room: &request.room_name,
        since: request.since.map(time),
        until: request.until.map(time),
    })
}

fn statuses(wanted: u32) -> Result<Option<RangeInclusive<u16>>, ApiError> {
    match u16::try_from(wanted) {
        Ok(0) => Ok(None),
        Ok(class @ 2..=6) => Ok(Some(class * 100..=class * 100 + 99)),
        Ok(status @ 200..=699) => Ok(Some(status..=status)),
        Ok(_) | Err(_) => Err(invalid(
            "final_status",
            &wanted.to_string(),
            "a status from 200 to 699, or its first digit",
        )),
    }
}

fn max_mos(wanted: Option<f32>) -> Result<Option<f32>, ApiError> {
    match wanted {
        Some(mos) if !(1.0..=5.0).contains(&mos) => {
            Err(invalid("max_mos", &mos.to_string(), "a score from 1 to 5"))
        }
        Some(_) | None => Ok(wanted),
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
