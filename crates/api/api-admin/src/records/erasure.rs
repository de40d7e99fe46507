//! Erases the calls of one person at all nodes.
//!
//! The person is given by a phone number. The node that the client has asked finds the calls at all nodes, records an
//! audit entry, erases the recordings, and only then has every node erase its other stores. If a recording cannot
//! be erased, the records stay, so that the request can be repeated.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use tandem_api_base::audit::Audit;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_api_calls::records::Records;
use tandem_catalog::AuditedAction;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, Erasure, PhoneNumber};
use tandem_rooms::{ParticipantKind, Rooms};
use tandem_wire::admin as wire;

use super::recordings::RecordingErasure;
use super::stores::{Erase, STORED_RECORDS};

/// The most ids in an answer.
const MAX_LISTED: usize = 10_000;
const RECORDS_STAY: &str =
    "the call records were kept, so that a repeat finds the remaining recordings";

pub(crate) struct ErasureService {
    plane: ControlPlane,
    commands: Commands,
    audit: Audit,
    forwarder: Forwarder,
    records: Records,
    rooms: Rooms,
    stores: Vec<Box<dyn Erase>>,
    pub(crate) recordings: RecordingErasure,
}

impl ErasureService {
    pub(crate) fn new(handles: &Handles, records: Records, stores: Vec<Box<dyn Erase>>) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            audit: handles.audit.clone(),
            forwarder: handles.forwarder.clone(),
            recordings: RecordingErasure::new(handles, records.clone()),
            records,
            rooms: handles.rooms.here().clone(),
            stores,
        }
    }

    pub(crate) async fn erase_calls(
        &self,
        context: &Context,
        mut request: wire::EraseCallsRequest,
    ) -> Outcome<wire::EraseCallsResponse> {
        self.commands.check_operator(&context.caller)?;
        let number = number(&request)?;
        if context.is_forwarded {
            return Ok(self.erase_here(&number, &request.call_ids).await.into());
        }
        // All nodes are asked before any erases, because an erasure also reaches the node that has the copies.
        let mut answer = self.find_here(context, &number).await;
        for found in self
            .ask_other_nodes(context, "FindCallsToErase", &request)
            .await
        {
            merge(&mut answer, found);
        }
        let found: BTreeSet<_> = answer.call_ids.iter().collect();
        // Events without an id in this list are still found by the number.
        request.call_ids = found.iter().copied().take(MAX_LISTED).cloned().collect();
        let records = count(found.len());
        let action = AuditedAction::CallsErased(records.into());
        self.audit.record(context.actor(), action).await?;
        // Recordings come first, because only the records lead to the recordings of rooms that earlier releases have made.
        let recordings = self.recordings.erase(context, &number).await;
        answer
            .stores
            .insert("recordings".to_owned(), count(recordings.ids.len()));
        answer.recording_ids = recordings.ids;
        if recordings.problems.is_empty() {
            answer.stores.insert(STORED_RECORDS.to_owned(), records);
            let (here, others) = tokio::join!(
                self.erase_here(&number, &request.call_ids),
                self.ask_other_nodes(context, "EraseCalls", &request)
            );
            for erased in others.into_iter().chain([here]) {
                merge(&mut answer, erased);
            }
        } else {
            answer.call_ids.clear();
            answer.problems.extend(recordings.problems);
            answer.problems.sort();
            answer.problems.dedup();
            answer.problems.push(RECORDS_STAY.to_owned());
        }
        let mut seen = BTreeSet::new();
        answer.call_ids.retain(|id| seen.insert(id.clone()));
        answer.call_ids.truncate(MAX_LISTED);
        answer.problems.extend(self.records.gaps(context).await);
        answer.unreachable_nodes = context.missing_nodes.count();
        tracing::info!(
            calls = seen.len(),
            recordings = answer.recording_ids.len(),
            key = context.caller.key(),
            "the calls of a number were erased"
        );
        Ok(answer.into())
    }

    /// Lists what [`Self::erase_calls`] would erase at this node. Only other nodes ask for it.
    pub(crate) async fn find_calls_to_erase(
        &self,
        context: &Context,
        request: wire::EraseCallsRequest,
    ) -> Outcome<wire::EraseCallsResponse> {
        self.commands.check_operator(&context.caller)?;
        Ok(self.find_here(context, &number(&request)?).await.into())
    }

    async fn find_here(&self, context: &Context, number: &str) -> wire::EraseCallsResponse {
        let mut reader = self.records.reader(context).await;
        let mut calls = reader.calls_of_number(number.to_owned()).await;
        calls.sort_by_key(|call| Reverse(call.started_unix_nanos));
        wire::EraseCallsResponse {
            call_ids: calls
                .into_iter()
                .map(|call| call.call_id)
                .chain(self.plane.calls().ended_with(number))
                .collect(),
            live_calls: count(self.plane.calls().live_with(number).len()),
            problems: reader.problems().to_vec(),
            ..Default::default()
        }
    }

    async fn erase_here(&self, number: &str, calls: &[String]) -> wire::EraseCallsResponse {
        let erasure = self.erasure(number, calls);
        let node = self.plane.node_id();
        let mut answer = wire::EraseCallsResponse::default();
        for store in &self.stores {
            let name = store.name();
            match store.erase(&erasure).await {
                Ok(_) if !store.is_counted() => {}
                Ok(erased) => {
                    answer.stores.insert(name.to_owned(), count(erased));
                }
                Err(error) => answer.problems.push(format!(
                    "node {node} has not erased all {name} yet: {error}"
                )),
            }
        }
        answer
    }

    /// Adds the rooms that are named after the person and have no call any more, and spares the live calls.
    fn erasure(&self, number: &str, calls: &[String]) -> Erasure {
        let mut erasure = Erasure::new(number).in_project(self.plane.project());
        for call in calls
            .iter()
            .filter(|call| CallId::project_of(call) == self.plane.project())
        {
            erasure.add_id(call);
        }
        for call in self.plane.calls().live_with(number) {
            erasure.spare(call.id.as_str());
            if let Some(room) = call.room {
                erasure.spare(room.as_str());
            }
        }
        for room in self.rooms.list_rooms(self.plane.project(), &[]) {
            let mut phones = self.rooms.list_participants(&room.name);
            phones.retain(|participant| participant.kind == ParticipantKind::Sip);
            let is_named = erasure.has_number_in(room.name.as_str());
            if is_named && phones.is_empty() {
                erasure.add_id(room.sid.as_str());
            } else if is_named
                || phones
                    .iter()
                    .any(|phone| erasure.has_number_in(&phone.identity))
            {
                erasure.spare(room.name.as_str());
            }
        }
        erasure
    }

    async fn ask_other_nodes(
        &self,
        context: &Context,
        method: &str,
        request: &wire::EraseCallsRequest,
    ) -> Vec<wire::EraseCallsResponse> {
        let asked = Request::protobuf(context, request);
        let replies = self
            .forwarder
            .ask_all_nodes((ADMIN_SERVICE, method), &asked)
            .await;
        replies
            .into_iter()
            .flatten()
            .flat_map(Reply::read)
            .collect()
    }
}

/// The number without its leading `+`.
fn number(request: &wire::EraseCallsRequest) -> Result<String, ApiError> {
    let number = PhoneNumber::new(&request.number);
    match number.as_str().trim_start_matches('+') {
        "" => {
            let text = "number is empty: send a whole number, such as +14155550100";
            Err(ApiError::invalid(text).with("field", "number"))
        }
        digits => Ok(digits.to_owned()),
    }
}

fn merge(answer: &mut wire::EraseCallsResponse, part: wire::EraseCallsResponse) {
    answer.call_ids.extend(part.call_ids);
    answer.recording_ids.extend(part.recording_ids);
    answer.live_calls += part.live_calls;
    answer.problems.extend(part.problems);
    for (store, erased) in part.stores {
        *answer.stores.entry(store).or_default() += erased;
    }
}

fn count(len: usize) -> u32 {
    len.try_into().unwrap_or(u32::MAX)
}
