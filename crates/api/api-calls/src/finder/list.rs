//! Lists the calls of all nodes, with filters and pages.
//!
//! Each node searches its memory and its databases for the latest calls before a position, with a bound on its work. The
//! node that the client has asked merges these parts into a page (`merge`).
//!
//! Calls that were refused at once are kept in a table of their own (`Table::Refused`), because anybody can cause many
//! of them.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use futures::future::join_all;
use prost::Message as _;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::{LONG_WORK_TIMEOUT, NODE_TIMEOUT};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, write_token};
use tandem_api_base::projects::read_scope;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{ApiError, Outcome};
use tandem_call_log::{CallQuery, CallState, Direction};
use tandem_call_store::{StoredCall, Table};
use tandem_model::{NumberSearch, PhoneNumber, ProjectScope, ReasonCode, RouteSet};
use tandem_wire::admin as wire;

use super::CallFinder;
use super::cursor::{
    self, Cursor, ExtraFilters, PartRequest, PartToken, Position, Positions, table_of,
};
use super::merge::{Merge, Order};
use crate::call_to_wire::time;
use crate::call_view::{CallView, listed};
use crate::hidden_numbers::hides_numbers;
use crate::records::{TableSearch, eviction_loss};

const PAGE_SIZE: PageSize = PageSize {
    default: 100,
    max: 10_000,
};
/// The most calls of a page for which other nodes get only the short timeout, because a person waits for it.
const MAX_QUICK_PAGE: usize = 500;
/// The most bytes that the tag and the length of a call add to a page.
const CALL_OVERHEAD: usize = 6;
/// A request that has taken this long asks no node again, and returns a token.
const SEARCH_TIME: Duration = Duration::from_secs(3);

/// The most calls that one request reads for a filter that the databases cannot apply.
const MAX_SCANNED: usize = 20_000;
/// The fewest and the most calls that such a request reads at a time.
const MIN_BATCH: usize = 50;
const MAX_BATCH: usize = 2_000;

/// The result of [`CallFinder::scan`].
#[derive(Default, Debug)]
pub struct Scan {
    pub calls: Vec<CallView>,
    /// The `page_token` that continues the list; `None` after its last call. With fewer calls than were wanted, the scan
    /// has read 20,000 calls, or has searched for 3 s.
    pub next_token: Option<String>,
    /// Why calls may be missing, in printable ASCII.
    pub warnings: BTreeSet<String>,
}

impl CallFinder {
    /// The latest `wanted` calls that match `request` and pass `filter`. That sees hidden numbers only masked, so a search
    /// cannot reveal one digit by digit. `filter` must repeat `extra`, which only spares the databases from sending calls.
    ///
    /// # Errors
    /// As [`Self::list`].
    pub async fn scan(
        &self,
        context: &Context,
        request: wire::ListCallsRequest,
        extra: ExtraFilters,
        wanted: usize,
        filter: &(dyn Fn(&CallView) -> bool + Sync),
    ) -> Result<Scan, ApiError> {
        let listing = Listing::new(context, &request, &extra)?;
        let mut scan = Scan::default();
        let mut start: Cursor = cursor::read(&request.page_token)?;
        let mut scanned = 0;
        loop {
            // One more shows whether a further page exists. The batches grow while the filter passes few calls.
            let limit = wanted
                .saturating_add(scanned + 1)
                .clamp(MIN_BATCH, MAX_BATCH);
            let mut passed = start.positions.clone();
            // Strictly by time, without the quota for refused calls. Numbered pages need the same order for every limit.
            let (merge, answer) = self.gather(&listing, start, limit, Order::ByTime).await?;
            let batch = merge.into_page();
            let warning =
                |problem: &String| format!("partial answer: {}", problem.escape_default());
            scan.warnings.extend(answer.problems.iter().map(warning));
            scanned += batch.calls.len();
            for call in batch.calls.into_iter().map(CallView) {
                let passes = filter(&call);
                if passes && scan.calls.len() == wanted {
                    scan.next_token = Some(write_token(&passed));
                    return Ok(scan);
                }
                passed[table_of(&call)] = Some(Position::from_call(&call));
                scan.calls.extend(passes.then_some(call));
            }
            let Some(next) = batch.next else {
                return Ok(scan);
            };
            if scanned >= MAX_SCANNED || listing.is_late() {
                scan.next_token = Some(write_token(&next.positions));
                return Ok(scan);
            }
            start = next;
        }
    }

    /// `ListCalls`: one page of the calls of all nodes that answer, the latest first. A page that is short or empty has a
    /// token too, unless it is the last.
    ///
    /// # Errors
    /// `invalid_argument` for a wrong filter or page token.
    pub async fn list(
        &self,
        context: &Context,
        request: wire::ListCallsRequest,
    ) -> Outcome<wire::ListCallsResponse> {
        // Only the asking node cuts the page, after it has merged the calls of all nodes.
        if context.is_forwarded {
            let token: PartToken = cursor::read(&request.page_token)?;
            let listing = Listing::new(context, &request, &token.filters)?;
            return Ok(self.own_part(&listing, &token.part).await.into());
        }
        let extra = ExtraFilters::default();
        let listing = Listing::new(context, &request, &extra)?;
        let start = cursor::read(&request.page_token)?;
        let limit = PAGE_SIZE.of(request.limit);
        let (mut merge, mut answer) = self
            .gather(&listing, start, limit, Order::AdmittedFirst)
            .await?;
        // Over gRPC a page must also fit into the client's largest message.
        if let Some(max_len) = context.max_page_len
            && let Some(longest) = merge.calls().map(wire::Call::encoded_len).max()
        {
            merge.shorten(max_len / (longest + CALL_OVERHEAD));
        }
        let page = merge.into_page();
        answer.calls = page.calls;
        if request.with_recordings {
            let recordings = self.records.recordings();
            let problems = recordings.add_ids(&mut answer.calls).await;
            answer.problems.extend(problems);
        }
        answer.next_page_token = page.next.as_ref().map(write_token).unwrap_or_default();
        Ok(answer.into())
    }

    /// Asks the nodes until a page is ready. The response has only the fields that say what is missing.
    async fn gather(
        &self,
        listing: &Listing<'_>,
        start: Cursor,
        limit: usize,
        order: Order,
    ) -> Result<(Merge, wire::ListCallsResponse), ApiError> {
        let mut answer = listing.empty_response();
        let mut nodes = vec![self.plane.node_id()];
        // Other nodes have only copies of this one's calls.
        if !listing.context.is_forwarded && listing.request.node_id != self.plane.node_id() {
            for (node, is_running) in self.forwarder.other_members() {
                if is_running {
                    nodes.push(node);
                } else {
                    listing.context.missing_nodes.add([node]);
                    answer.unreachable_nodes += 1;
                }
            }
        }
        // A busy node needs seconds for a page of an export, which would otherwise go on without its records.
        let timeout = if listing.has_ended_calls() && limit > MAX_QUICK_PAGE {
            LONG_WORK_TIMEOUT
        } else {
            NODE_TIMEOUT
        };
        let mut merge = Merge::new(start, limit, order, nodes.into_iter());
        loop {
            let requests = merge.next_round();
            let mut asked = Vec::new();
            for (node, request) in &requests {
                asked.push(self.part(listing, *node, request, timeout));
            }
            let parts = join_all(asked).await;
            for ((node, request), part) in requests.iter().zip(parts) {
                let Some(part) = part else {
                    listing.context.missing_nodes.add([*node]);
                    merge.give_up(*node);
                    answer.unreachable_nodes += 1;
                    continue;
                };
                answer.problems.extend(part.problems);
                let stops = cursor::read(&part.next_page_token)?;
                merge.add(*node, request, part.calls, stops);
            }
            if requests.is_empty() || listing.is_late() {
                break;
            }
        }
        if listing.has_ended_calls() {
            answer
                .problems
                .extend(self.records.gaps(listing.context).await);
        }
        // Every voter reports a loss.
        answer.problems.sort();
        answer.problems.dedup();
        Ok((merge, answer))
    }

    /// `None` if the node does not answer.
    async fn part(
        &self,
        listing: &Listing<'_>,
        node: u64,
        part: &PartRequest,
        timeout: Duration,
    ) -> Option<wire::ListCallsResponse> {
        if node == self.plane.node_id() {
            // Boxed, so that the futures for all other nodes stay small.
            return Some(Box::pin(self.own_part(listing, part)).await);
        }
        let request = wire::ListCallsRequest {
            page_token: write_token(&PartToken {
                part: part.clone(),
                filters: listing.extra.clone(),
            }),
            ..listing.request.clone()
        };
        let request = Request::protobuf(listing.context, &request);
        let reply = self
            .forwarder
            .ask_node(node, (ADMIN_SERVICE, "ListCalls"), &request, timeout)
            .await?;
        reply.read().ok()
    }

    /// The latest calls of each table of this node. They are in no order, and some are there twice.
    async fn own_part(&self, listing: &Listing<'_>, part: &PartRequest) -> wire::ListCallsResponse {
        let Listing {
            context, projects, ..
        } = *listing;
        let since = listing.query.since;
        let mut answer = listing.empty_response();
        let mut reader = if listing.has_ended_calls() {
            answer.problems.extend(self.records.losses(since));
            Some(self.records.reader(context).await)
        } else {
            None
        };
        let mut stops = Positions::default();
        for table in Table::ALL {
            // A page, and one more call that shows whether a further page exists.
            let limit = part.counts[table].min(PAGE_SIZE.max + 1);
            if limit == 0 {
                continue;
            }
            let search = TableSearch {
                projects,
                table,
                query: &listing.query,
                before: part.positions[table].as_ref().map(Position::borrowed),
                limit,
            };
            let found = self.records.search(reader.as_mut(), &search).await;
            let has_reached_oldest = distinct_calls(&found.calls) < limit && found.stop.is_none();
            if let Some(reader) = &mut reader
                && table == Table::Calls
                && has_reached_oldest
            {
                let loss = eviction_loss(reader, projects, since).await;
                answer.problems.extend(loss);
            }
            stops[table] = found.stop.map(|(started, id)| Position::new(started, id));
            answer.calls.extend(
                found
                    .calls
                    .iter()
                    .map(|call| listed(call, table, &context.caller)),
            );
        }
        if let Some(reader) = reader {
            answer.problems.extend_from_slice(reader.problems());
        }
        if Table::ALL.iter().any(|table| stops[*table].is_some()) {
            answer.next_page_token = write_token(&stops);
        }
        answer
    }
}

/// A request for a list, whose requester and filters are checked.
struct Listing<'a> {
    context: &'a Context,
    request: &'a wire::ListCallsRequest,
    extra: &'a ExtraFilters,
    projects: ProjectScope,
    query: CallQuery<'a>,
    began: Instant,
}

impl<'a> Listing<'a> {
    fn new(
        context: &'a Context,
        request: &'a wire::ListCallsRequest,
        extra: &'a ExtraFilters,
    ) -> Result<Self, ApiError> {
        context.caller.check(Grant::SipRead)?;
        Ok(Self {
            context,
            request,
            extra,
            projects: read_scope(&context.caller, request.all_projects)?,
            query: query(request, extra, hides_numbers(&context.caller))?,
            began: Instant::now(),
        })
    }

    /// Live calls are only in memory.
    fn has_ended_calls(&self) -> bool {
        let states = self.query.states;
        states.is_empty() || states.contains(&CallState::Ended)
    }

    fn is_late(&self) -> bool {
        self.began.elapsed() >= SEARCH_TIME
    }

    fn empty_response(&self) -> wire::ListCallsResponse {
        wire::ListCallsResponse {
            all_projects: self.request.all_projects,
            listed_at: Some(timestamp(tandem_telemetry::now())),
            ..Default::default()
        }
    }
}

/// A call that is in both databases counts once, as it does for the node that merges the parts.
fn distinct_calls(calls: &[StoredCall]) -> usize {
    let ids: BTreeSet<_> = calls.iter().map(|call| &call.record.id).collect();
    ids.len()
}

/// Whether a text has the form of [`Scan::next_token`].
#[must_use]
pub fn is_page_token(text: &str) -> bool {
    cursor::read::<Cursor>(text).is_ok()
}

fn query<'a>(
    request: &'a wire::ListCallsRequest,
    extra: &'a ExtraFilters,
    hides_numbers: bool,
) -> Result<CallQuery<'a>, ApiError> {
    let number = read_number_search("number", &request.number)?;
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
        number: NumberSearch(number.as_str()).part().to_owned(),
        has_whole_numbers: extra.has_whole_numbers,
        text: &extra.text,
        end_status: &extra.end_status,
        hides_numbers,
        sip_call_id: &request.sip_call_id,
        statuses: statuses(request.final_status)?,
        max_mos: max_mos(request.max_mos)?,
        agent: &request.agent_name,
        node: Some(request.node_id).filter(|node| *node != 0),
        trunk: trunk_filter(&request.trunk_id)?,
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

/// Reads a number, or a part of one, that a person searches for.
///
/// # Errors
/// As [`NumberSearch::read`], with the name of the field.
pub fn read_number_search(field: &'static str, text: &str) -> Result<PhoneNumber, ApiError> {
    NumberSearch::read(text)
        .map_err(|error| ApiError::invalid(format!("{field}: {error}")).with("field", field))
}

/// Checks the `trunk_id` by which calls are filtered.
///
/// # Errors
/// It is the id of a route set. Calls are stored by their trunks, so it would match none.
pub fn trunk_filter(id: &str) -> Result<&str, ApiError> {
    if id.starts_with(RouteSet::ID_PREFIX) {
        let text = format!("trunk_id: {id:?} is a route set: write the id of one of its trunks");
        return Err(ApiError::invalid(text).with("field", "trunk_id"));
    }
    Ok(id)
}

fn invalid(field: &'static str, value: &str, expected: &str) -> ApiError {
    ApiError::invalid(format!("{field}: {value:?} is unknown: write {expected}"))
        .with("field", field)
}
