//! The one pipeline for the requests of all APIs.
//!
//! ```text
//! client ─► time limit ─► span, metric ─┐                       ┌─► the leader, if this node cannot decide a write
//!                                       ├─► checks ─► handler ──┤
//! other node ───────────────────────────┘                       └─► the other nodes, if this one lacks the call or room
//! ```
//!
//! A request is first tried on this node. The row of its method says which checks it gets, and where it may go from here.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use tandem_catalog::ClusterCatalog;
use tandem_model::{CallId, ProjectId};
use tandem_rooms::Cluster;
use tandem_telemetry::instruments::ApiRequest;
use tandem_telemetry::spans;
use tandem_wire::admin::{ListCallsRequest, ListCallsResponse};

use super::route::{RequestLine, Route};
use super::shares::RequestShares;
use super::{Effect, Invocation, Method, MethodTable, ServedBy, Serving};
use crate::auth::Caller;
use crate::bounds::check_lists;
use crate::call_scope::CallScope;
use crate::commands::Commands;
use crate::context::{Context, GUARD};
use crate::forward::Forwarder;
use crate::forward::other_nodes::is_unknown_call;
use crate::projects::{PerProject, check_default};
use crate::request::{ADMIN_SERVICE, Encoding, MethodName, Reply, Request};
use crate::rooms::check_own_rooms;
use crate::timeouts::too_slow;
use crate::traced::{code_of, traced};
use crate::{ApiError, Handles};

/// Parts of the table, of which no two have the same method.
pub type Tables = Vec<Box<dyn MethodTable>>;

/// Serves the methods of all parts of the table.
pub struct Dispatcher {
    entries: Vec<Entry>,
    /// The methods that concern the whole cluster. Only the default project can call them.
    of_cluster: Arc<Tables>,
    of_projects: PerProject<Tables>,
    commands: Commands,
    forwarder: Forwarder,
    rooms: Cluster,
    scope: CallScope,
    shares: RequestShares,
    usual_timeout: Duration,
}

/// A method, and the place of its row.
#[derive(Clone, Copy)]
pub struct Entry {
    method: &'static Method,
    is_of_cluster: bool,
    /// The position among the tables of the cluster, or among those of a project.
    table: usize,
    row: usize,
}

impl Entry {
    /// The description of the method.
    #[must_use]
    pub fn method(self) -> &'static Method {
        self.method
    }

    /// Refuses a guard unless the method only submits a command. The decision of that command refuses it for the rest.
    fn check_guard(self, context: &Context) -> Result<(), ApiError> {
        let submits_command = !self.is_of_cluster && self.method.served_by == ServedBy::Leader;
        if context.guard.is_none() || submits_command {
            return Ok(());
        }
        let name = self.method.name.1;
        let text =
            format!("{name} changes no routing, so it cannot have a guard: leave out {GUARD}");
        Err(ApiError::invalid(text).with("field", GUARD))
    }
}

/// The request of a client, before its body is read.
pub struct RequestHead<'a> {
    /// The name between nodes: that of the method, or a [`RequestLine`].
    pub name: &'a str,
    pub context: Context,
    /// As [`Request::encoding`].
    pub encoding: Result<Encoding, ApiError>,
    /// The timeout that the client has set, if any.
    pub timeout: Option<Duration>,
    /// The header of W3C Trace Context; may be empty.
    pub traceparent: &'a str,
}

impl Dispatcher {
    /// `of_project` builds the tables of one project from its handles, and must give the same methods for each.
    #[must_use]
    pub fn new(
        handles: &Handles,
        usual_timeout: Duration,
        of_cluster: Tables,
        of_project: impl Fn(&Handles) -> Tables + Send + Sync + 'static,
    ) -> Self {
        let mut entries = entries_of(&of_project(handles), false);
        entries.extend(entries_of(&of_cluster, true));
        Self {
            entries,
            of_cluster: Arc::new(of_cluster),
            of_projects: PerProject::new(handles, of_project),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            rooms: handles.rooms.clone(),
            scope: handles.call_scope.clone(),
            shares: RequestShares::default(),
            usual_timeout,
        }
    }

    /// The catalog that has all projects, by whose names a request may select one.
    #[must_use]
    pub fn cluster_catalog(&self) -> Arc<ClusterCatalog> {
        self.of_projects.cluster_catalog()
    }

    /// Finds a method that clients can call over Twirp and gRPC.
    #[must_use]
    pub fn find_rpc(&self, name: MethodName<'_>) -> Option<Entry> {
        self.find(name).filter(|entry| {
            entry.method.route.is_none() && entry.method.served_by != ServedBy::Internal
        })
    }

    pub(super) fn find_route(
        &self,
        service: &str,
        line: RequestLine<'_>,
    ) -> Option<(Entry, &'static Route)> {
        self.entries.iter().find_map(|entry| {
            let route = entry.method.route.as_ref()?;
            (entry.method.name.0 == service && route.matches(line)).then_some((*entry, route))
        })
    }

    fn find(&self, name: MethodName<'_>) -> Option<Entry> {
        self.entries
            .iter()
            .find(|entry| entry.method.answers_to(name))
            .copied()
    }

    /// Serves the request of a client, on whichever node can. Reading `body` counts towards the time limit, so that a slow
    /// sender cannot hold the request open.
    pub fn serve<'a>(
        &'a self,
        entry: Entry,
        head: RequestHead<'a>,
        body: BoxFuture<'a, Result<Bytes, ApiError>>,
    ) -> Serving<'a> {
        Box::pin(async move {
            let timeout = entry
                .method
                .time_limit
                .timeout(head.timeout, self.usual_timeout);
            let serving = async {
                entry.check_guard(&head.context)?;
                let mut request = Request {
                    context: head.context.with_timeout(timeout),
                    encoding: head.encoding,
                    body: body.await?,
                };
                check_lists(entry.method.name, &request)?;
                if let Some(project) = self.project_of_call(entry.method, &request).await {
                    tracing::debug!(%project, "the operator acts in the project of a call");
                    request.context.caller =
                        request.context.caller.in_project(&project.to_string())?;
                }
                traced(
                    spans::request(head.traceparent),
                    self.serve_anywhere(entry, head.name, request),
                )
                .await
            };
            tokio::time::timeout(timeout, serving)
                .await
                .unwrap_or_else(|_| Err(too_slow()))
        })
    }

    /// Serves the request of another node on this one; `None` if the method does not exist.
    pub fn serve_for_node<'a>(
        &'a self,
        name: MethodName<'a>,
        request: Request,
    ) -> Option<Serving<'a>> {
        let entry = self.find(name)?;
        Some(Box::pin(async move {
            let served = self.serve_here(entry, name.1, request).await;
            log_outcome(entry.method, &served, true);
            served
        }))
    }

    /// The project of the call that a request names, if the operator sends it without choosing a project.
    async fn project_of_call(&self, method: &Method, request: &Request) -> Option<ProjectId> {
        let caller = &request.context.caller;
        if !caller.project().is_default() || !caller.acts_in_all_projects() {
            return None;
        }
        let cluster = self.cluster_catalog();
        if cluster.projects().is_empty() {
            return None;
        }
        let name = (method.call_id)(request).filter(|name| !name.is_empty())?;
        let project = match CallId::try_new(&name) {
            Ok(id) if id.as_str().starts_with(CallId::PREFIX) => id.project(),
            // Boxed, so that the futures of all other requests stay small.
            Ok(_) | Err(_) => Box::pin(self.project_of_sip_call(&request.context, name)).await?,
        };
        cluster.projects().get(project).map(|known| known.id)
    }

    /// The project of the latest call with this `Call-ID`. A call of the default project wins, so that a customer cannot hide
    /// it by repeating its `Call-ID`.
    async fn project_of_sip_call(
        &self,
        context: &Context,
        sip_call_id: String,
    ) -> Option<ProjectId> {
        let name = (ADMIN_SERVICE, "ListCalls");
        let entry = self.find(name)?;
        for all_projects in [false, true] {
            let search = ListCallsRequest {
                sip_call_id: sip_call_id.clone(),
                all_projects,
                limit: 1,
                ..ListCallsRequest::default()
            };
            let reply = self
                .serve_here(entry, name.1, Request::protobuf(context, &search))
                .await;
            let found: ListCallsResponse = reply.and_then(Reply::read).ok()?;
            if let Some(call) = found.calls.first() {
                return Some(CallId::project_of(&call.call_id));
            }
        }
        None
    }

    async fn serve_anywhere(
        &self,
        entry: Entry,
        name: &str,
        request: Request,
    ) -> Result<Reply, ApiError> {
        let (service, label) = entry.method.name;
        let metric = ApiRequest::begin(service, label);
        let here = |request| self.serve_here(entry, name, request);
        let served = match self.shares.admit(entry.method, &request) {
            Ok(_permit) => {
                self.forwarder
                    .serve((service, name), entry.method.time_limit, request, here)
                    .await
            }
            Err(error) => Err(error),
        };
        metric.answered(code_of(&served));
        log_outcome(entry.method, &served, false);
        served
    }

    async fn serve_here(
        &self,
        entry: Entry,
        name: &str,
        request: Request,
    ) -> Result<Reply, ApiError> {
        let (service, label) = entry.method.name;
        let context = &request.context;
        spans::method(service, label);
        // First, because the awaited revision may be the one that creates the caller's project.
        self.commands.wait_for_revision(context).await?;
        let tables = self.tables(entry, &context.caller)?;
        self.check(entry.method, &context.caller)?;

        let invocation = Invocation {
            method: entry.method,
            name,
            request: &request,
            scope: &self.scope,
        };
        // The body of Twirp and gRPC counts once it is decoded.
        if entry.method.route.is_some() {
            invocation.note_content(|| request.body.to_vec());
        }
        let table = &*tables[entry.table];
        let serving = self
            .shares
            .confine(&context.caller, table.serve(entry.row, invocation));
        let mut reply = match entry.method.served_by {
            ServedBy::AnyNode | ServedBy::Internal => serving.await,
            ServedBy::Leader => self.commands.decide_here(context, serving).await,
            ServedBy::Host => match serving.await {
                Err(unknown) if is_unknown_call(&unknown) && !context.is_forwarded => {
                    Box::pin(self.serve_at_host(table, entry.row, invocation, unknown)).await
                }
                served => served,
            },
        }?;
        reply.guard = context.guarded_revision.get().copied();
        reply.warnings.extend(context.warnings.take());
        Ok(reply)
    }

    /// Asks the other nodes. If none has the call or room, the handler runs here once more: a call may have moved here
    /// meanwhile, or may be on record as ended.
    async fn serve_at_host(
        &self,
        table: &dyn MethodTable,
        row: usize,
        invocation: Invocation<'_>,
        unknown: ApiError,
    ) -> Result<Reply, ApiError> {
        let name = (invocation.method.name.0, invocation.name);
        let served = self
            .forwarder
            .to_call_node(name, invocation.request, unknown)
            .await;
        if !served.as_ref().is_err_and(is_unknown_call) {
            return served;
        }
        let mut request = invocation.request.clone();
        request.context.has_no_host = true;
        let invocation = Invocation {
            request: &request,
            ..invocation
        };
        self.shares
            .confine(&request.context.caller, table.serve(row, invocation))
            .await
    }

    fn tables(&self, entry: Entry, caller: &Caller) -> Result<Arc<Tables>, ApiError> {
        if entry.is_of_cluster {
            check_default(caller)?;
            return Ok(Arc::clone(&self.of_cluster));
        }
        self.of_projects.of(caller)
    }

    /// The checks that need no decoded request.
    fn check(&self, method: &Method, caller: &Caller) -> Result<(), ApiError> {
        // Anonymous requests are refused later, and must not learn the external server's URL from this error.
        if method.needs_own_rooms && caller.is_known() {
            check_own_rooms(&self.rooms)?;
        }
        // This is checked before a write is forwarded too, because each node has the limits of keys in its own
        // configuration. Internal writes, such as audit entries, are the node's own.
        if method.effect == Effect::ChangesCatalog && method.served_by == ServedBy::Leader {
            self.commands.check_key_may_change(caller)?;
        }
        Ok(())
    }
}

fn entries_of(tables: &Tables, is_of_cluster: bool) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (table, services) in tables.iter().enumerate() {
        for (row, method) in services.describe().into_iter().enumerate() {
            entries.push(Entry {
                method,
                is_of_cluster,
                table,
                row,
            });
        }
    }
    entries
}

/// The text of an error is left out, because it may quote the request.
fn log_outcome(method: &Method, served: &Result<Reply, ApiError>, is_forwarded: bool) {
    tracing::debug!(
        method = method.name.1,
        code = code_of(served),
        is_forwarded,
        "an API request was answered"
    );
}
