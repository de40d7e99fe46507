//! Finds the method of a request, and the node that serves it.
//!
//! Each crate with services provides one part of the table
//! of methods. A request is first tried on this node. A write that only the leader can decide fails there as undecided,
//! and the `Forwarder` then sends it to the leader.

use std::sync::Arc;

use serde_json::Value;
use tandem_rooms::Cluster;
use tandem_telemetry::instruments::ApiRequest;
use tandem_telemetry::spans;

use super::{Invocation, Method, MethodTable, ServedBy, Serving, json};
use crate::auth::Caller;
use crate::call_scope::CallScope;
use crate::commands::Commands;
use crate::forward::Forwarder;
use crate::projects::{PerProject, check_default};
use crate::request::{MethodName, Reply, Request};
use crate::rooms::check_own_rooms;
use crate::traced::code_of;
use crate::{ApiError, Code, Handles};

/// Parts of the table, of which no two have the same method.
pub type Tables = Vec<Box<dyn MethodTable>>;

/// Serves the methods of all parts of the table.
pub struct Dispatcher {
    rows: Vec<Row>,
    /// The methods that concern the whole cluster. Only the default project can call them.
    of_cluster: Arc<Tables>,
    of_projects: PerProject<Tables>,
    commands: Commands,
    forwarder: Forwarder,
    rooms: Cluster,
    scope: CallScope,
}

/// A method, and the part of the table that has it.
#[derive(Clone, Copy)]
struct Row {
    method: Method,
    is_of_cluster: bool,
    /// The position among the tables of the cluster, or among those of a project.
    table: usize,
}

impl Dispatcher {
    /// `of_project` builds the tables of one project from its handles, and must give the same methods for each.
    #[must_use]
    pub fn new(
        handles: &Handles,
        of_cluster: Tables,
        of_project: impl Fn(&Handles) -> Tables + Send + Sync + 'static,
    ) -> Self {
        let mut rows = rows_of(&of_project(handles), false);
        rows.extend(rows_of(&of_cluster, true));
        Self {
            rows,
            of_cluster: Arc::new(of_cluster),
            of_projects: PerProject::new(handles, of_project),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            rooms: handles.rooms.clone(),
            scope: handles.call_scope.clone(),
        }
    }

    /// Whether clients can call the method.
    #[must_use]
    pub fn exists(&self, name: MethodName<'_>) -> bool {
        self.find_public(name).is_some()
    }

    /// Serves the request of a client, on this node or on the leader; `None` if the method does not exist.
    pub fn serve(&self, name: MethodName<'_>, request: Request) -> Option<Serving<'_>> {
        let row = self.find_public(name)?;
        Some(Box::pin(async move {
            let (service, method) = row.method.name;
            let metric = ApiRequest::begin(service, method);
            let here = |request| self.serve_here(row, request);
            let served = self.forwarder.serve(row.method.name, request, here).await;
            metric.answered(code_of(&served));
            log_outcome(row.method, &served, false);
            served
        }))
    }

    /// Serves the request of another node on this one; `None` if the method does not exist.
    pub fn serve_for_node(&self, name: MethodName<'_>, request: Request) -> Option<Serving<'_>> {
        let row = self.find(name)?;
        Some(Box::pin(async move {
            let served = self.serve_here(row, request).await;
            log_outcome(row.method, &served, true);
            served
        }))
    }

    fn find(&self, name: MethodName<'_>) -> Option<Row> {
        self.rows
            .iter()
            .find(|row| row.method.name == name)
            .copied()
    }

    fn tables(&self, row: Row, caller: &Caller) -> Result<Arc<Tables>, ApiError> {
        if row.is_of_cluster {
            check_default(caller)?;
            return Ok(Arc::clone(&self.of_cluster));
        }
        self.of_projects.of(caller)
    }

    fn find_public(&self, name: MethodName<'_>) -> Option<Row> {
        self.find(name)
            .filter(|row| row.method.served_by != ServedBy::Internal)
    }

    async fn serve_here(&self, row: Row, request: Request) -> Result<Reply, ApiError> {
        let (service, method) = row.method.name;
        spans::method(service, method);
        let tables = self.tables(row, &request.context.caller)?;
        // Anonymous requests are refused later, and must not learn the external server's URL from this error.
        if needs_own_rooms(service, method) && request.context.caller.is_known() {
            check_own_rooms(&self.rooms)?;
        }
        let is_write = row.method.served_by == ServedBy::Leader;
        // This is checked before a write is forwarded too, because each node has the limits of keys in its own
        // configuration. Methods with a dry run are checked when they record.
        if is_write && !matches!(method, "Apply" | "Rollback") {
            self.commands
                .check_key_may_change(&request.context.caller)?;
        }
        // The method consumes the context. Its clone shares `is_decided`, which `decide_here` reads afterwards.
        let write_context = is_write.then(|| request.context.clone());
        let is_limited = !only_reads(row.method) && self.scope.limits(&request.context.caller);
        let invocation = Invocation {
            scope: is_limited.then_some(&self.scope),
            call: request,
            amend: amendment(method),
            commands: &self.commands,
        };
        let serving = tables[row.table]
            .serve(row.method.name, invocation)
            .ok_or_else(|| ApiError::new(Code::BadRoute, "no such method"))?;
        match write_context {
            Some(context) => self.commands.decide_here(&context, serving).await,
            None => serving.await,
        }
    }
}

fn rows_of(tables: &Tables, is_of_cluster: bool) -> Vec<Row> {
    let rows = tables.iter().enumerate().flat_map(|(position, table)| {
        table.methods().iter().map(move |method| Row {
            method: *method,
            is_of_cluster,
            table: position,
        })
    });
    rows.collect()
}

/// Whether a method belongs to the server that has the rooms. `MoveParticipant` does not, because a SIP caller is moved
/// by its gateway.
fn needs_own_rooms(service: &str, method: &str) -> bool {
    let is_of_rooms = matches!(
        service,
        "livekit.RoomService" | "livekit.AgentDispatchService" | "livekit.Egress"
    );
    (is_of_rooms && method != "MoveParticipant") || method == "ListAgents"
}

fn only_reads(method: Method) -> bool {
    ["List", "Get", "Trace", "Explain"]
        .iter()
        .any(|verb| method.name.1.starts_with(verb))
}

/// The function that rewrites the JSON body of a method before it is decoded.
fn amendment(method: &str) -> fn(Value) -> Value {
    match method {
        "CreateSIPInboundTrunk" | "CreateSIPOutboundTrunk" => json::wrap_trunk,
        _ => |value| value,
    }
}

/// The text of an error is left out, because it may quote the request.
fn log_outcome(method: Method, served: &Result<Reply, ApiError>, is_forwarded: bool) {
    tracing::debug!(
        method = method.name.1,
        code = code_of(served),
        is_forwarded,
        "an API request was answered"
    );
}
