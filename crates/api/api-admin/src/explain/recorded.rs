//! Explains a call that a node has seen.
//!
//! The explanation begins with the general cause and remedy of the record's reason code. The routing of an inbound call
//! is then repeated with the catalog of the revision that decided it, and a `Diagnosis` adds values from the SIP trace.
//! If this node lacks the complete call, all nodes are asked, and the best answer is returned.

use tandem_api_base::ApiError;
use tandem_api_base::auth::Caller;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::error::Code;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_calls::call_to_wire::{
    call_to_wire, conversation_to_wire, quality_to_wire, unknown,
};
use tandem_api_calls::hidden_numbers::{HiddenNumbers, as_seen_by};
use tandem_api_calls::records::{FoundCall, id_of};
use tandem_call_log::{CallKey, CallRecord, CallState, Direction, RouteRecord};
use tandem_call_store::CallName;
use tandem_dispatch::explain::quoted;
use tandem_dispatch::{Attempt, Routing};
use tandem_model::{CallId, ReasonCode, normalize};
use tandem_wire::admin as wire;

use super::application::ApplicationFailures;
use super::diagnosis::Diagnosis;
use super::evidence::Evidence;
use super::numbers::recorded_request;
use super::replay::{attempt, changes};
use super::{ExplainService, to_wire};

const UNKNOWN_CALL_REMEDY: &str = "Take an id from `tandem call list`. If the call is not listed, its record has expired or \
    its INVITE reached no node.";

impl ExplainService {
    /// Explains the call with this id or `Call-ID`, at the node that has it.
    pub(super) async fn explain_call(
        &self,
        context: &Context,
        request: &wire::ExplainRequest,
    ) -> Result<wire::ExplainResponse, ApiError> {
        let name = &request.call_id;
        let id = id_of(name);
        let names = [CallName::Id(&id), CallName::Key(CallKey::SipCallId(name))];
        let found = self.records.find(context, &names).await;
        let here = match &found {
            Ok(Some(found)) if found.is_complete => {
                return self.explain_found(context, found).await;
            }
            Ok(Some(found)) => Some(self.explain_found(context, found).await?),
            Err(error) if error.code == Code::NotFound => None,
            Ok(None) | Err(_) => {
                let name = name.clone();
                let caller = context.caller.clone();
                on_blocking_thread(self, move |this| this.explain_challenge(&name, &caller)).await?
            }
        };
        let asked = Request::protobuf(context, request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "Explain"), &asked)
            .await;
        let answers = replies.into_iter().filter_map(|reply| reply.read().ok());
        // Behind a load balancer, one node may have challenged the call and another may have its record. A copy of that
        // record may still lack the trace, and then explains less.
        let rank = |answer: &wire::ExplainResponse| {
            let is_lost = answer.reason == ReasonCode::NodeLost.code();
            (!answer.call_id.is_empty(), !is_lost, answer.cause.len())
        };
        let unknown = || unknown().with("remedy", UNKNOWN_CALL_REMEDY);
        answers.chain(here).max_by_key(rank).ok_or_else(|| {
            found
                .err()
                .filter(|error| error.code != Code::NotFound)
                .unwrap_or_else(unknown)
        })
    }

    /// The record of a call, with its explanation in place of the general texts.
    pub(crate) async fn explained_call(
        &self,
        context: &Context,
        found: &FoundCall,
    ) -> Result<wire::Call, ApiError> {
        let record = &found.call.record;
        let (explained, recording_ids) = tokio::join!(
            self.explain_record(found),
            self.records.recordings().ids(record)
        );
        let explained = explained?;
        let call = wire::Call {
            recording_ids,
            protection: self.protection(&record.id),
            node_id: found.call.node_id,
            region: found.call.region.clone(),
            quality: quality_to_wire(record),
            conversation: conversation_to_wire(record),
            cause: explained.cause,
            remedy: explained.remedy,
            notices: explained.notices,
            considered: explained.considered,
            ..call_to_wire(record)
        };
        Ok(as_seen_by(&context.caller, call))
    }

    /// `None` unless this node carries the call, and it was answered. Only the call's gateway knows what its standbys hold.
    fn protection(&self, id: &CallId) -> Option<wire::CallProtection> {
        let is_active = self.plane.calls().get(id)?.state == CallState::Active;
        let protection = self.replication.copies().protection_of(id);
        is_active.then_some(wire::CallProtection {
            standby_node_ids: protection.standbys,
            has_other_region: protection.has_far_standby,
        })
    }

    async fn explain_found(
        &self,
        context: &Context,
        found: &FoundCall,
    ) -> Result<wire::ExplainResponse, ApiError> {
        let record = &found.call.record;
        let answer = self.explain_record(found).await?;
        Ok(match HiddenNumbers::of(record, &context.caller) {
            Some(hidden) => hidden.hide_in_texts(&answer),
            None => answer,
        })
    }

    /// Explains a call whose peer gave up after the 407. Such a call has a trace, but no record.
    fn explain_challenge(
        &self,
        sip_call_id: &str,
        caller: &Caller,
    ) -> Option<wire::ExplainResponse> {
        let request =
            Evidence::read(self.records.unrecorded(caller)?, sip_call_id).challenged_call()?;
        let target = self.target(self.plane.routing(), &request, caller).ok()?;
        let mut answer = self.dry_run(&target, &request, caller).ok()?;
        answer.cause.insert_str(
            0,
            "The peer did not answer the digest challenge. At the latest revision: ",
        );
        Some(match HiddenNumbers::of_unrecorded(&request.from, caller) {
            Some(hidden) => hidden.hide_in_texts(&answer),
            None => answer,
        })
    }

    async fn explain_record(&self, found: &FoundCall) -> Result<wire::ExplainResponse, ApiError> {
        let record = found.call.record.clone();
        let region = found.call.region.clone();
        let trace = found.trace.clone();
        let revision = record.verdict.as_ref().map(|verdict| verdict.revision);
        // A node that is still fetching its journal cannot read past revisions. The record alone must do then.
        let routing = self.routing_at(revision).await.ok();
        on_blocking_thread(self, move |this| {
            let mut answer = general_explanation(&record);
            answer.project = this.project_field(record.id.project());
            if let Some(routing) = &routing {
                this.add_routing(&mut answer, &record, &region, routing);
            }
            ApplicationFailures::new(&record, trace.as_ref()).amend(&mut answer);
            if let Some(routing) = &routing {
                let evidence = Evidence::of(trace).at_last_attempt(&record);
                Diagnosis::new(&record, routing.catalog(), evidence).amend(&mut answer);
            }
            let oldest = this.plane.cluster_catalog().compaction().cut.revision;
            if revision.is_some_and(|revision| revision < oldest) {
                answer.cause += &format!(
                    " The trunks and rules of that time are unknown, \
                     as the history was compacted up to revision {oldest}."
                );
            }
            answer
        })
        .await
    }

    /// Repeats the matcher's last decision on an inbound call, and adds its explanation.
    fn add_routing(
        &self,
        answer: &mut wire::ExplainResponse,
        record: &CallRecord,
        region: &str,
        routing: &Routing,
    ) {
        let (Direction::Inbound, Some(verdict)) = (record.direction, &record.verdict) else {
            return;
        };
        // Credentials are not recorded, but a call that got past the challenge has authenticated for its trunk.
        let authenticated = verdict
            .trunk
            .as_ref()
            .filter(|_| verdict.code != "challenge");
        let call = Attempt {
            authenticated,
            ..attempt(record, self.plane.vault())
        };
        let routed = routing.retrace(&call, record.times.started, &record.details.path);
        let mut explained = to_wire::explanation(&routed, routing.explain(&call, &routed));
        answer.considered = explained.considered;
        answer.candidates_left_out = explained.candidates_left_out;
        let requested = recorded_request(record);
        let is_other = !requested.is_empty() && normalize(&requested) != normalize(call.called);
        if routed.reason() == Some(ReasonCode::NoTrunk) && is_other {
            let requested = quoted(&requested);
            explained.cause += &format!(" No trunk has {requested} from the Request-URI either.");
        }
        if let Some(route) = &record.details.route {
            explained.cause += &callback_text(route);
        }
        // For a live call, or one that the matcher refused, routing is the whole explanation. A call that ended for
        // another reason keeps its own cause and remedy.
        if record.reason.is_none() || routed.reason().is_some() {
            answer.cause = explained.cause;
            answer.remedy = explained.remedy;
        } else if record.reason != Some(ReasonCode::AuthFailed) {
            answer.cause = format!("{} {}", explained.cause, answer.cause);
        }
        let (then, now) = self.replay(record, region, routing, &self.plane.routing());
        answer.now = (!changes(&then, &now).is_empty()).then_some(now.routing);
    }
}

/// A sentence on the outcome of a routing callback, which is not asked again.
fn callback_text(route: &RouteRecord) -> String {
    let millis = route.duration.as_millis();
    let fields: Vec<_> = route
        .answer
        .iter()
        .map(|(name, value)| format!("{name} {}", quoted(value)))
        .collect();
    match &*route.outcome {
        "unanswered" => " The callback has not answered.".to_owned(),
        _ if !route.fault.is_empty() => {
            format!(
                " The callback has failed after {millis} ms: {}.",
                route.fault
            )
        }
        _ if fields.is_empty() => {
            format!(" The callback has left the call to the rule, after {millis} ms.")
        }
        _ => format!(
            " The callback has answered after {millis} ms with {}.",
            fields.join(", ")
        ),
    }
}

/// The fields of the record, with the general cause and remedy of its reason code.
fn general_explanation(record: &CallRecord) -> wire::ExplainResponse {
    let call = call_to_wire(record);
    wire::ExplainResponse {
        call_id: call.call_id,
        verdict: call.verdict,
        status: call.final_status,
        reason: call.reason,
        blame: call.blame,
        failure: call.failure,
        cause: call.cause,
        // A call that went on after its failure has an end that needs no remedy.
        remedy: record
            .tls_cause()
            .or(record.failure())
            .map_or(call.remedy, |failure| failure.remedy().to_owned()),
        trunk_id: call.trunk_id,
        rule_id: call.rule_id,
        sip_account_id: call.sip_account_id,
        room_name: call.room_name,
        participant_identity: call.participant_identity,
        considered: call.considered,
        revision: call.revision,
        notices: call.notices,
        route_callback: call.route_callback,
        path: call.path,
        ..wire::ExplainResponse::default()
    }
}
