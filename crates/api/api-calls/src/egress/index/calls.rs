//! Finds and erases the recordings of phone calls.
//!
//! A recording *has* a call if it is of that call, or of its participant or its whole room during the call. An
//! *erasure* deletes the recordings of one phone number for an operator. An *entry* describes a recording in the index,
//! and its `Owner` is the state of the node that made the recording.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::{StreamExt as _, stream};
use tandem_api_base::auth::Caller;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_call_log::CallRecord;
use tandem_model::{CallId, ProjectId};
use tandem_wire::admin::Call;
use tandem_wire::internal::{FindRecordingsRequest, RecordedCall};
use tandem_wire::livekit::DeleteEgressRequest;

use super::found::{Entry, Owner};
use super::selection::{has_call, has_voice};
use super::{Found, SEARCH_TIMEOUT, recorded_call};
use crate::call_to_wire::time;
use crate::call_view::CallView;
use crate::egress::EgressService;

/// The longest wait for the recordings of one call. It allows for one round trip to another continent.
const LOOKUP_TIMEOUT: Duration = Duration::from_millis(750);
/// The most calls in one request to the other nodes.
const MAX_CALLS: usize = 100;
/// The most recordings that an erasure deletes at a time.
const MAX_DELETIONS: usize = 8;

/// The recordings of calls, at all nodes. It checks no grants.
#[derive(Clone)]
pub struct CallRecordings {
    egress: EgressService,
    project: ProjectId,
}

/// The result of an erasure.
#[derive(Default, Debug)]
pub struct ErasedRecordings {
    /// The recordings that were deleted.
    pub ids: Vec<String>,
    /// Why others may remain, in sentences for the operator.
    pub problems: Vec<String>,
    /// The number of nodes that did not answer the search. Their recordings are only known from copies.
    pub missing_nodes: u32,
}

impl CallRecordings {
    /// Uses the recorder and the index of this service.
    #[must_use]
    pub fn new(egress: EgressService, project: ProjectId) -> Self {
        Self { egress, project }
    }

    /// The ids of the recordings that have a call, the oldest first. Those of a slow or failing node may be missing.
    pub async fn ids(&self, record: &CallRecord) -> Vec<String> {
        let Some(call) = recorded_call(record) else {
            return Vec::new();
        };
        self.find(&request(&[call]), LOOKUP_TIMEOUT)
            .await
            .available_ids()
    }

    /// Fills the `recording_ids` of listed calls, which may be of any project. Returns why some may be missing.
    pub(crate) async fn add_ids(&self, calls: &mut [Call]) -> BTreeSet<String> {
        let mut problems = BTreeSet::new();
        let mut in_rooms: Vec<_> = calls
            .iter_mut()
            .filter(|call| !call.room_name.is_empty())
            .collect();
        for calls in in_rooms.chunks_mut(MAX_CALLS) {
            let wanted: Vec<_> = calls.iter().map(|call| listed_call(call)).collect();
            let index = &self.egress.index;
            let found = index.find(&request(&wanted), SEARCH_TIMEOUT).await;
            for (call, wanted) in calls.iter_mut().zip(&wanted) {
                let project = CallId::try_new(&call.call_id).ok().map(|id| id.project());
                call.recording_ids = (found.entries.iter().rev())
                    .filter(|entry| Some(entry.recording.project()) == project)
                    .filter(|entry| entry.is_available() && has_call(&entry.recording, wanted))
                    .map(|entry| entry.recording.id.into())
                    .collect();
            }
            problems.extend(found.problems);
        }
        problems
    }

    /// [`Self::ids`] for a call of any node. Without its `record`, which may have expired, the recordings of its whole room
    /// are not found.
    pub async fn ids_of_call(
        &self,
        context: &Context,
        id: &CallId,
        record: Option<&CallView>,
    ) -> Vec<String> {
        let call = RecordedCall {
            id: id.to_string(),
            ..record.map(|view| listed_call(view)).unwrap_or_default()
        };
        let found = self.find(&request(&[call]), LOOKUP_TIMEOUT).await;
        context
            .missing_nodes
            .add(found.incomplete_nodes.iter().copied());
        found.available_ids()
    }

    /// Deletes the files and entries of all recordings that have one of these calls, and of all that have the voice
    /// of this whole number, which has no leading `+`. The records of those may have expired.
    pub async fn erase(&self, calls: &[RecordedCall], number: &str) -> ErasedRecordings {
        let mut erased = ErasedRecordings::default();
        let mut requests: Vec<_> = calls.chunks(MAX_CALLS).map(request).collect();
        // A record names only the last room of its call.
        requests.extend(calls.chunks(MAX_CALLS).map(request_for_voices));
        requests.push(self.request_for_number(number));
        // The search by call and the search by number may both find a recording whose deletion fails. It is tried once.
        let mut tried = BTreeSet::new();
        for request in requests {
            let found = self.find(&request, SEARCH_TIMEOUT).await;
            erased.problems.extend(found.problems);
            erased.missing_nodes = erased.missing_nodes.max(found.missing_nodes);
            let mut deletions = Vec::new();
            for entry in &found.entries {
                let recording = &entry.recording;
                // An erasure leaves live calls alone, and their own recordings.
                let is_of_live_call = recording.ended_at.is_none()
                    && !request.parties.is_empty()
                    && !has_voice(recording, &request);
                if !is_of_live_call && tried.insert(recording.id) {
                    deletions.push(async move { (entry.recording.id, self.delete(entry).await) });
                }
            }
            let mut outcomes = stream::iter(deletions).buffered(MAX_DELETIONS);
            while let Some((id, outcome)) = outcomes.next().await {
                match outcome {
                    Ok(missing_nodes) => {
                        erased.ids.push(id.into());
                        erased.missing_nodes = erased.missing_nodes.max(missing_nodes);
                    }
                    Err(error) => {
                        let problem = format!("recording {id} is not erased: {}", error.message);
                        erased.problems.push(problem);
                    }
                }
            }
        }
        erased
    }

    /// Rooms and numbers repeat between projects.
    async fn find(&self, request: &FindRecordingsRequest, limit: Duration) -> Found {
        let mut found = self.egress.index.find(request, limit).await;
        found
            .entries
            .retain(|entry| entry.recording.project() == self.project);
        found
    }

    fn request_for_number(&self, number: &str) -> FindRecordingsRequest {
        let mut parties = vec![number.to_owned()];
        // A hidden number has another pseudonym under each vault key.
        for key in self.egress.index.plane.vault().ring().keys() {
            let key = key.pseudonym_key();
            for spelling in [number, &format!("+{number}")] {
                parties.extend([key.pseudonym(spelling), key.callee_pseudonym(spelling)]);
            }
        }
        FindRecordingsRequest {
            parties,
            ..FindRecordingsRequest::default()
        }
    }

    /// Returns the number of nodes that have not answered, and may still have a copy.
    async fn delete(&self, entry: &Entry) -> Result<u32, ApiError> {
        let missing_nodes = match entry.owner {
            // A node whose database was damaged may still have a recording that seems deleted.
            Owner::Present | Owner::Deleted => self.delete_at_owner(entry).await?,
            // The entry stays, so that a repeat also removes it from the index of that node.
            Owner::Silent => return Err(unanswered(entry)),
            Owner::Lost if entry.recording.may_be_in_bucket() => {
                return self
                    .egress
                    .orphans
                    .delete(&entry.recording)
                    .await
                    .map(|()| 0);
            }
            Owner::Lost => 0,
        };
        self.egress.index.forget(vec![entry.recording.id]).await?;
        Ok(missing_nodes)
    }

    async fn delete_at_owner(&self, entry: &Entry) -> Result<u32, ApiError> {
        let context = Context {
            // This caller has the grant for recordings and no other. The operator's token need not have it.
            caller: Caller::of_recording_link(self.project),
            ..Context::default()
        };
        let request = DeleteEgressRequest {
            egress_id: entry.recording.id.into(),
        };
        match self.egress.delete_at_node(&context, &request).await {
            Err(error) if error.code != Code::NotFound => Err(error),
            Err(_) if context.missing_nodes.count() > 0 => Err(unanswered(entry)),
            Ok(_) | Err(_) => Ok(context.missing_nodes.count()),
        }
    }
}

fn listed_call(call: &Call) -> RecordedCall {
    RecordedCall {
        id: call.call_id.clone(),
        room: call.room_name.clone(),
        identity: call.participant_identity.clone(),
        started_unix_nanos: time(call.start_time.unwrap_or_default()).unix_nanos,
        ended_unix_nanos: call.end_time.map(|end| time(end).unix_nanos),
    }
}

fn request(calls: &[RecordedCall]) -> FindRecordingsRequest {
    FindRecordingsRequest {
        calls: calls.to_vec(),
        ..FindRecordingsRequest::default()
    }
}

fn request_for_voices(calls: &[RecordedCall]) -> FindRecordingsRequest {
    FindRecordingsRequest {
        parties: calls.iter().map(|call| call.id.clone()).collect(),
        ..FindRecordingsRequest::default()
    }
}

fn unanswered(entry: &Entry) -> ApiError {
    let node = entry.node_id;
    let text =
        format!("node {node} has it, and did not answer: start it, or remove it from the cluster");
    ApiError::new(Code::Unavailable, text)
}
