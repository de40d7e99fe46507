//! Replays the recorded calls of all nodes against a draft.
//!
//! A *draft* has changes of trunks and rules that are not stored. To *replay* a call is to route it again, once without
//! and once with the draft. Each node replays its own calls, and the node that the client has asked merges the calls
//! whose routing differs.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::projects::read_scope;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{Answer, ApiError, Outcome};
use tandem_api_calls::call_to_wire::time;
use tandem_call_store::StoredCall;
use tandem_dispatch::ClusterRouting;
use tandem_dispatch::Routing;
use tandem_model::{ProjectId, Revision};
use tandem_wire::admin as wire;
use tandem_wire::well_known::Timestamp;

use super::ExplainService;
use super::replay::changes;

/// The default and the maximum number of listed calls.
const DEFAULT_LISTED: usize = 100;
const MAX_LISTED: usize = 10_000;

impl ExplainService {
    pub(crate) async fn what_if(
        &self,
        context: &Context,
        mut request: wire::WhatIfRequest,
    ) -> Outcome<wire::WhatIfResponse> {
        // Nothing is changed, but with a draft a reader could test guesses of secrets.
        context.caller.check(Grant::SipAdmin)?;
        if request.draft.is_none() {
            let text = "draft is missing: send the objects to try, as for Apply";
            return Err(ApiError::invalid(text).with("field", "draft"));
        }
        // The other nodes read this field, because a caller may have a lower role there.
        request.all_projects |= !context.is_forwarded && self.covers_all_projects(&context.caller);
        let projects = read_scope(&context.caller, request.all_projects)?;
        if context.is_forwarded {
            // The asking node may be ahead of this one.
            let wait_revision = request.revision.map(Revision);
            self.commands
                .wait_for_revision(&Context {
                    wait_revision,
                    ..context.clone()
                })
                .await?;
        }
        let before = self.routing_at(request.revision.map(Revision)).await?;
        // Each node replays its own calls, and all compare with the same revision.
        let revision = before.catalog().revision();
        request.revision = Some(revision.0);
        let asked = Request::protobuf(context, &request);
        let limit = match request.limit {
            0 => DEFAULT_LISTED,
            limit => MAX_LISTED.min(limit as usize),
        };
        let after = {
            let before = before.clone();
            on_blocking_thread(self, move |this| this.drafted(&before, request.draft)).await??
        };
        let (records, problems) = self
            .records
            .to_replay(context, projects, request.since.map(time))
            .await;
        let here = on_blocking_thread(self, move |this| {
            this.replay_all(&before, &after, records, limit)
        });
        let mut report = here.await?;
        report.problems = problems;
        for reply in self
            .forwarder
            .ask_all_nodes((ADMIN_SERVICE, "WhatIf"), &asked)
            .await
        {
            match reply.and_then(|reply| reply.read::<wire::WhatIfResponse>().ok()) {
                Some(part) => {
                    report.replayed += part.replayed;
                    report.changed += part.changed;
                    report.calls.extend(part.calls);
                    report.problems.extend(part.problems);
                }
                None => report.unreachable_nodes += 1,
            }
        }
        keep_latest(&mut report.calls, limit);
        Ok(Answer::at(revision, report))
    }

    /// The routing of each project that has one of these calls, if the requester's project has the routing `own`.
    fn routing_by_project(
        &self,
        cluster: &ClusterRouting,
        own: &Routing,
        calls: &[StoredCall],
    ) -> BTreeMap<ProjectId, Routing> {
        let mut found = BTreeMap::from([(self.plane.project(), own.clone())]);
        if self.plane.project().is_default() {
            let cluster = cluster.with_default_project(own);
            for project in calls.iter().map(|call| call.record.id.project()) {
                found
                    .entry(project)
                    .or_insert_with(|| cluster.of_project(project));
            }
        }
        found
    }

    fn replay_all(
        &self,
        before: &Routing,
        after: &Routing,
        records: Vec<StoredCall>,
        limit: usize,
    ) -> wire::WhatIfResponse {
        let catalog = before.catalog();
        let mut report = wire::WhatIfResponse {
            revision: catalog.revision().0,
            ..wire::WhatIfResponse::default()
        };
        // Read once, so that a project's change in between does not count as an effect of the draft.
        let cluster = Arc::clone(&self.plane.cluster_routing());
        let before = self.routing_by_project(&cluster, before, &records);
        let after = self.routing_by_project(&cluster, after, &records);
        for StoredCall {
            record,
            node_id,
            region,
            ..
        } in records
        {
            let project = record.id.project();
            let Some((before, after)) = before.get(&project).zip(after.get(&project)) else {
                continue;
            };
            let started_at = Some(timestamp(record.times.started));
            report.replayed += 1;
            let (before, after) = self.replay(&record, &region, before, after);
            let changes = changes(&before, &after);
            if changes.is_empty() {
                continue;
            }
            report.changed += 1;
            report.calls.push(wire::ChangedCall {
                call_id: record.id.to_string(),
                node_id,
                project: project.to_field(),
                started_at,
                from: record.parties.from.as_str().to_owned(),
                to: record.parties.to.as_str().to_owned(),
                source: record.parties.source.to_string(),
                changes,
                before: Some(before.routing),
                after: Some(after.routing),
            });
            // The records come in no order. Trimming at twice the limit bounds the memory without a sort for each call.
            if report.calls.len() >= 2 * limit {
                keep_latest(&mut report.calls, limit);
            }
        }
        report
    }
}

fn sort_key(time: Option<Timestamp>) -> Option<(i64, i32)> {
    time.map(|time| (time.seconds, time.nanos))
}

fn keep_latest(calls: &mut Vec<wire::ChangedCall>, limit: usize) {
    calls.sort_by_key(|call| Reverse(sort_key(call.started_at)));
    calls.truncate(limit);
}
