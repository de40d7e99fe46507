//! Erases the recordings of one person's calls.

use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{Handles, Outcome};
use tandem_api_calls::records::Records;
use tandem_api_calls::{ErasedRecordings, recorded_call};
use tandem_wire::admin as wire;
use tandem_wire::internal::RecordedCalls;

#[derive(Clone)]
pub(crate) struct RecordingErasure {
    forwarder: Forwarder,
    records: Records,
}

impl RecordingErasure {
    pub(super) fn new(handles: &Handles, records: Records) -> Self {
        Self {
            forwarder: handles.forwarder.clone(),
            records,
        }
    }

    /// Erases the recordings of the ended calls of a phone number, at all nodes. `number` is complete, without its
    /// leading `+`.
    pub(super) async fn erase(&self, context: &Context, number: &str) -> ErasedRecordings {
        let request = wire::EraseCallsRequest {
            number: number.to_owned(),
            call_ids: Vec::new(),
        };
        let asked = Request::protobuf(context, &request);
        let method = (ADMIN_SERVICE, "FindRecordedCalls");
        let (mut found, replies) = tokio::join!(
            self.find_here(context, number),
            self.forwarder.ask_all_nodes(method, &asked)
        );
        let replies = replies.into_iter().flatten();
        for part in replies.flat_map(Reply::read::<RecordedCalls>) {
            found.calls.extend(part.calls);
            found.problems.extend(part.problems);
        }
        let mut erased = self.records.recordings().erase(&found.calls, number).await;
        erased.problems.extend(found.problems);
        // The answer counts the nodes that are away. One that was only slow now must not go unnoticed either.
        if erased.missing_nodes > context.missing_nodes.count() {
            let problem = "a node did not answer the search for recordings in time";
            erased.problems.push(problem.to_owned());
        }
        erased
    }

    /// The ended calls of a number that this node has stored, and that were in a room. Only other nodes ask for them.
    pub(crate) async fn find_recorded_calls(
        &self,
        context: &Context,
        request: wire::EraseCallsRequest,
    ) -> Outcome<RecordedCalls> {
        Ok(self.find_here(context, &request.number).await.into())
    }

    async fn find_here(&self, context: &Context, number: &str) -> RecordedCalls {
        let mut reader = self.records.reader(context).await;
        let stored = reader.records_of_number(number.to_owned()).await;
        let records = stored.iter().map(|call| &call.record);
        RecordedCalls {
            calls: records.filter_map(recorded_call).collect(),
            problems: reader.problems().to_vec(),
        }
    }
}
