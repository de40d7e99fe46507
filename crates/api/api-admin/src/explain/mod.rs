//! Explanations of calls, what-if and policy tests.
//!
//! A live call only records the inputs of its routing, such as numbers and source, and the revision that decided.
//! Everything here is computed on request, from that record, the catalog of that revision and the call's trace.
//!
//! A `Routing` is a catalog with the matcher that finds the trunk and rule of a call. *What-if* routes recorded calls
//! again with a *draft*: changes that are not stored. A *policy test* is an imaginary call with the routing that it
//! must get.

mod application;
mod diagnosis;
mod dry_run;
mod evidence;
pub(crate) mod from_wire;
mod invite;
mod numbers;
mod offer;
mod policy_tests;
mod poor_audio;
mod recorded;
mod replay;
mod second_leg;
mod to_wire;
mod what_if;

use std::sync::Arc;

use tandem_api_base::auth::Caller;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::commands::Commands;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::warnings::Warnings;
use tandem_api_base::{ApiError, Handles};
use tandem_api_calls::CallService;
use tandem_api_calls::records::Records;
use tandem_control_plane::ControlPlane;
use tandem_dispatch::Routing;
use tandem_failover_io::Replication;
use tandem_membership::nodes::Nodes;
use tandem_model::{ProjectId, Revision};
use tandem_outbound::Outbound;
use tandem_usage::Usage;
use tandem_wire::admin as wire;

use crate::objects::draft::DraftPlanner;

/// The methods that explain calls and run policy tests.
#[derive(Clone)]
pub(crate) struct ExplainService {
    plane: ControlPlane,
    calls: CallService,
    commands: Commands,
    forwarder: Forwarder,
    nodes: Arc<Nodes>,
    outbound: Arc<Outbound>,
    planner: DraftPlanner,
    records: Records,
    replication: Arc<Replication>,
    usage: Arc<Usage>,
    warnings: Warnings,
}

impl ExplainService {
    pub(crate) fn new(handles: &Handles, records: Records) -> Self {
        Self {
            plane: handles.plane.clone(),
            calls: CallService::new(handles),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            nodes: Arc::clone(&handles.membership.nodes),
            outbound: Arc::clone(&handles.outbound),
            planner: DraftPlanner::new(handles),
            records,
            replication: Arc::clone(&handles.replication),
            usage: Arc::clone(&handles.usage),
            warnings: handles.warnings.clone(),
        }
    }

    fn has_projects(&self) -> bool {
        !self.plane.cluster_routing().catalog().projects().is_empty()
    }

    /// Whether a request covers other projects too: it does if its caller may act in all, and has selected none.
    fn covers_all_projects(&self, caller: &Caller) -> bool {
        self.plane.project().is_default() && caller.acts_in_all_projects() && self.has_projects()
    }

    /// The `project` of an explanation; empty in a cluster without projects.
    fn project_field(&self, project: ProjectId) -> String {
        if self.has_projects() {
            project.to_string()
        } else {
            String::new()
        }
    }

    /// The routing at a revision; the latest for `None`.
    async fn routing_at(&self, revision: Option<Revision>) -> Result<Routing, ApiError> {
        let latest = self.plane.routing();
        let Some(past) = revision.filter(|revision| *revision != latest.catalog().revision())
        else {
            return Ok(latest);
        };
        if past > latest.catalog().revision() {
            let at = latest.catalog().revision();
            let text = format!("revision: {past} does not exist yet: write {at} or less");
            return Err(ApiError::invalid(text).with("field", "revision"));
        }
        let catalog = self.plane.catalog_at(past).await?;
        // Derived from the latest routing, so that only the differences between the two catalogs are indexed.
        on_blocking_thread(self, move |_| latest.with_catalog(catalog)).await
    }

    /// The routing with the changes of a draft, if there is one.
    fn drafted(&self, routing: &Routing, draft: Option<wire::Draft>) -> Result<Routing, ApiError> {
        Ok(match draft {
            Some(draft) => {
                routing.with_catalog(self.planner.drafted_catalog(routing.catalog(), draft)?)
            }
            None => routing.clone(),
        })
    }
}
