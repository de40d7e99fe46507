//! The records of calls as one node has them: the latest in memory, and all in its databases.
//!
//! A node has the records of its own calls, and *copies* of records of other nodes. The *origin* of a record is the id
//! of the database in whose statistics the call counts. The *asking node* is the one that has received the client's
//! request. *What-if* routes recorded calls again, to try a change of the settings.

use std::collections::HashSet;
use std::sync::Arc;

use tandem_api_base::auth::Caller;
use tandem_api_base::context::Context;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{ApiError, Code, Handles};
use tandem_call_log::{CallFilter, CallKey, CallPosition, CallQuery, CallRecord, CallState};
use tandem_call_store::{
    CallName, CallStore, Reader, RecordPeers, Scope, Search, SearchPage, StoredCall, Table,
};
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, ProjectScope, Timestamp};
use tandem_replicas::{Content, ReplicaTracker};
use tandem_sip_trace::{Capture, Captured};
use tandem_wire::internal::RecordKey;

use crate::call_to_wire::unknown;
use crate::egress::index::CallRecordings;
use crate::hidden_numbers::HiddenNumbers;
use crate::lent_headers;

/// The most records of one table and database that what-if replays, the latest ones. They take 2 kB of memory each.
const MAX_REPLAYED: usize = 50_000;
/// The most rows that a database reads for one part of a page, in each stage of its search.
const MAX_SEARCHED_ROWS: u64 = 20_000;

/// A call with all that this node has of it.
pub struct FoundCall {
    pub call: StoredCall,
    pub trace: Option<Captured>,
    /// Whether no other node can know more: its end is no estimate, and it is no copy that still lacks the trace.
    pub is_complete: bool,
}

/// A search for the latest `limit` matching calls of a table before a position.
pub(crate) struct TableSearch<'a> {
    pub(crate) projects: ProjectScope,
    pub(crate) table: Table,
    pub(crate) query: &'a CallQuery<'a>,
    pub(crate) before: Option<CallPosition<'a>>,
    pub(crate) limit: usize,
}

/// Reads memory and databases as one.
#[derive(Clone)]
pub struct Records {
    plane: ControlPlane,
    store: CallStore,
    capture: Capture,
    recordings: CallRecordings,
    others: RecordPeers,
    replica_tracker: Arc<ReplicaTracker>,
}

impl Records {
    /// `store` and `recordings` must be those of the project that `handles` belong to.
    pub fn new(
        handles: &Handles,
        store: CallStore,
        capture: Capture,
        recordings: CallRecordings,
    ) -> Self {
        Self {
            plane: handles.plane.clone(),
            others: RecordPeers::new(store.clone(), Arc::clone(&handles.membership.nodes)),
            replica_tracker: Arc::clone(&handles.replica_tracker),
            store,
            capture,
            recordings,
        }
    }

    /// The recordings of the project's calls, at all nodes.
    pub fn recordings(&self) -> &CallRecordings {
        &self.recordings
    }

    /// The latest SIP traces of this node, of all projects.
    pub fn capture(&self) -> &Capture {
        &self.capture
    }

    /// The capture, for a search by Call-ID alone. Messages without a record belong to no project, so in a cluster with
    /// several only a caller that acts in all reads them.
    pub fn unrecorded(&self, caller: &Caller) -> Option<&Capture> {
        let is_allowed = self.plane.project().is_default()
            && (self.plane.customers().is_empty() || caller.acts_in_all_projects());
        is_allowed.then_some(&self.capture)
    }

    /// Only the asking node reads PostgreSQL, because all nodes share it.
    pub async fn reader(&self, context: &Context) -> Reader {
        let scope = if context.is_forwarded {
            Scope::Node
        } else {
            Scope::All
        };
        self.store.reader(scope).await
    }

    /// Finds a call by the first of `names` that matches, in memory and then in the databases.
    ///
    /// # Errors
    /// `unavailable` if none is found while a database fails, because that one may have the call. `not_found` for the Call-ID
    /// of a call whose number is hidden from the requester; its captured messages must not be shown either.
    pub async fn find(
        &self,
        context: &Context,
        names: &[CallName<'_>],
    ) -> Result<Option<FoundCall>, ApiError> {
        let mut found = names.iter().find_map(|name| self.in_memory(*name));
        let mut trace = found.as_ref().and_then(|call| {
            self.capture
                .read_call(call.record.id.project(), call.record.sip_call_ids())
        });
        let is_live = found
            .as_ref()
            .is_some_and(|call| call.record.state != CallState::Ended);
        if trace.is_none() && !is_live {
            let mut reader = self.reader(context).await;
            for name in names {
                if found.is_none() {
                    found = reader.find(*name).await;
                }
            }
            match (&found, reader.problems().first()) {
                (Some(call), _) => trace = self.trace_of_ended(&call.record, &mut reader).await,
                (None, Some(problem)) => return Err(ApiError::new(Code::Unavailable, problem)),
                (None, None) => {}
            }
        }
        if found
            .as_ref()
            .is_some_and(|call| tests_a_guess(&call.record, names, context))
        {
            return Err(unknown());
        }
        if let (Some(call), Some(trace)) = (&found, &mut trace)
            && lent_headers::are_hidden(
                &call.record,
                self.plane.cluster_routing().catalog(),
                context,
            )
        {
            lent_headers::hide(trace);
        }
        Ok(found.map(|call| FoundCall {
            is_complete: !call.record.is_end_estimated()
                && (trace.is_some() || call.node_id == self.plane.node_id()),
            call,
            trace,
        }))
    }

    async fn trace_of_ended(&self, record: &CallRecord, reader: &mut Reader) -> Option<Captured> {
        let stored = reader.trace(record).await;
        stored.or_else(|| {
            self.capture
                .read_call(record.id.project(), record.sip_call_ids())
        })
    }

    fn in_memory(&self, name: CallName<'_>) -> Option<StoredCall> {
        let record = match name {
            CallName::Id(id) => self.plane.calls().get(&CallId::try_new(id).ok()?),
            CallName::Key(key) => self.plane.calls().find(key),
        };
        record.map(|record| self.own(record))
    }

    /// May return more calls than the limit.
    ///
    /// Memory has the live calls, those of floods, and the latest ones while a database fails. Without a reader, only
    /// memory is searched.
    pub(crate) async fn search(
        &self,
        reader: Option<&mut Reader>,
        search: &TableSearch<'_>,
    ) -> SearchPage {
        let TableSearch {
            projects,
            table,
            query,
            before,
            limit,
        } = *search;
        let memory = self.plane.calls().of_projects(projects);
        let recent = match table {
            _ if query.node.is_some_and(|node| node != self.plane.node_id()) => Vec::new(),
            Table::Calls => memory.search(query, before, limit),
            Table::Refused => memory.search_refused(query, before, limit),
        };
        let listed = recent
            .iter()
            .filter(|record| !record.is_end_estimated())
            .map(|record| record.id.to_string())
            .collect();
        let mut page = match reader {
            Some(reader) => {
                let stored = Search::new(table, query, before, limit).skipping(listed);
                reader
                    .search_page(projects, stored, Some(MAX_SEARCHED_ROWS))
                    .await
            }
            None => SearchPage::default(),
        };
        page.calls
            .extend(recent.into_iter().map(|record| self.own(record)));
        page
    }

    /// The calls that began since a time and that this node replays for what-if, and why some may be missing.
    ///
    /// These are its live calls, its own records, its copies of nodes that do not answer, and at the asking node those in PostgreSQL.
    pub async fn to_replay(
        &self,
        context: &Context,
        projects: ProjectScope,
        since: Option<Timestamp>,
    ) -> (Vec<StoredCall>, Vec<String>) {
        let live = self
            .plane
            .calls()
            .of_projects(projects)
            .list(CallFilter::Live, usize::MAX);
        let mut calls: Vec<_> = live.into_iter().map(|record| self.own(record)).collect();
        let mut problems = Vec::new();
        let answering = self.others.origins().await;
        let query = CallQuery {
            since,
            ..CallQuery::default()
        };
        let scopes = if context.is_forwarded {
            &[Scope::Node][..]
        } else {
            &[Scope::Node, Scope::Shared]
        };
        for scope in scopes {
            let mut reader = self.store.reader(*scope).await;
            for table in Table::ALL {
                let mut found = reader
                    .search_in(projects, Search::new(table, &query, None, MAX_REPLAYED))
                    .await;
                if *scope == Scope::Node {
                    found.retain(|call| !answering.contains(&call.origin));
                    self.drop_shared_copies(&mut found).await;
                }
                calls.extend(found);
            }
            problems.extend_from_slice(reader.problems());
        }
        // A call that has ended meanwhile was read twice.
        let mut seen = HashSet::new();
        calls.retain(|call| {
            Some(call.record.times.started) >= since && seen.insert(call.record.id.clone())
        });
        (calls, problems)
    }

    /// Several nodes may have a copy of a record. Only the node with the lowest id replays it.
    async fn drop_shared_copies(&self, calls: &mut Vec<StoredCall>) {
        let is_copy = |call: &StoredCall| call.origin != self.store.origin();
        let key = |call: &StoredCall| RecordKey {
            started_unix_nanos: call.record.times.started.unix_nanos,
            call_id: call.record.id.to_string(),
        };
        let copies: Vec<_> = calls.iter().filter(|call| is_copy(call)).map(key).collect();
        if copies.is_empty() {
            return;
        }
        let elsewhere: HashSet<_> = self
            .others
            .known_at_lower_ids(copies)
            .await
            .into_iter()
            .map(|key| key.call_id)
            .collect();
        calls.retain(|call| !elsewhere.contains(call.record.id.as_str()));
    }

    /// Why an answer lacks call records, given the nodes that its request has not reached so far.
    pub async fn gaps(&self, context: &Context) -> Vec<String> {
        self.replica_tracker
            .gaps(Content::CallRecords, &context.missing_nodes.ids())
            .await
    }

    /// Why records since a time are missing for good.
    pub fn losses(&self, since: Option<Timestamp>) -> Vec<String> {
        let since = since.unwrap_or(Timestamp { unix_nanos: 0 });
        // Losses are remembered for the statistics, which outlive the records.
        let expired = tandem_telemetry::now().saturating_sub(self.store.retention().calls);
        let mut losses = self.replica_tracker.lost_records(since.max(expired));
        losses.extend(postgres_loss(&self.store, since));
        losses
    }

    pub(crate) fn region(&self) -> &str {
        self.store.region()
    }

    fn own(&self, record: CallRecord) -> StoredCall {
        StoredCall {
            record,
            node_id: self.plane.node_id(),
            region: self.store.region().to_owned(),
            origin: self.store.origin(),
        }
    }
}

/// The problem of an answer that reaches back to records which were deleted for lack of space.
pub(crate) async fn eviction_loss(
    reader: &mut Reader,
    projects: ProjectScope,
    since: Option<Timestamp>,
) -> Option<String> {
    let until = reader.evicted_until(projects).await?;
    (Some(until) >= since).then(|| {
        format!(
            "call records from before {} were deleted early, because records.max_bytes was reached or the disk was nearly full: ask for a later period",
            rfc3339(Some(until))
        )
    })
}

/// The problem of an answer that reaches back to records which PostgreSQL has lost.
pub(crate) fn postgres_loss(store: &CallStore, since: Timestamp) -> Option<String> {
    let until = store.lost_until().filter(|until| *until >= since)?;
    Some(format!(
        "PostgreSQL has gone back to an earlier state, and call records from before {} are missing: ask for a later period",
        rfc3339(Some(until))
    ))
}

/// Some peers build their Call-ID from the number, so finding a call by it would confirm a guess at a hidden one.
fn tests_a_guess(record: &CallRecord, names: &[CallName<'_>], context: &Context) -> bool {
    let is_named = |id: &str| {
        names
            .iter()
            .any(|name| matches!(name, CallName::Key(CallKey::SipCallId(wanted)) if *wanted == id))
    };
    record.sip_call_ids().any(is_named) && HiddenNumbers::of(record, &context.caller).is_some()
}

/// The id of a call, if `name` is Twilio's form of one. Any other name stays as it is.
pub fn id_of(name: &str) -> String {
    CallId::try_new(name).map_or_else(|_| name.to_owned(), |id| id.to_string())
}
