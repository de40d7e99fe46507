//! Answers the requests of other nodes.

use tandem_call_log::CallLog;
use tandem_call_store::{CallStore, Copies, Scope};
use tandem_model::CallId;
use tandem_wire::internal as wire;
use tandem_wire::internal::records_server::Records;
use tonic::{Request, Response, Status};

/// Serves `tandem.internal.v1.Records`.
#[derive(Clone)]
pub struct RecordsService {
    store: CallStore,
    copies: Copies,
    calls: CallLog,
}

impl RecordsService {
    pub(super) fn new(store: CallStore, copies: Copies, calls: CallLog) -> Self {
        Self {
            store,
            copies,
            calls,
        }
    }
}

impl Records for RecordsService {
    async fn copy(
        &self,
        request: Request<wire::CopyRecordsRequest>,
    ) -> Result<Response<wire::CopyRecordsReply>, Status> {
        let kept = self.copies.keep(request.into_inner().entries).await;
        kept.map_err(|error| Status::resource_exhausted(error.to_string()))?;
        Ok(Response::new(wire::CopyRecordsReply {}))
    }

    async fn known(
        &self,
        request: Request<wire::KnownCalls>,
    ) -> Result<Response<wire::KnownCalls>, Status> {
        let calls = known_here(&self.store, &self.calls, request.into_inner().calls).await;
        Ok(Response::new(wire::KnownCalls { calls }))
    }

    async fn figures(
        &self,
        request: Request<wire::FiguresRequest>,
    ) -> Result<Response<wire::FiguresReply>, Status> {
        Ok(Response::new(
            own_figures(&self.store, request.into_inner()).await,
        ))
    }
}

/// The calls among these that are live at this node, or have a record in its databases.
pub(super) async fn known_here(
    store: &CallStore,
    calls: &CallLog,
    keys: Vec<wire::RecordKey>,
) -> Vec<wire::RecordKey> {
    let is_live =
        |key: &wire::RecordKey| CallId::try_new(&key.call_id).is_ok_and(|id| calls.has_live(&id));
    // Live calls come first, so that one which ends meanwhile is found in the database.
    let (mut known, others): (Vec<_>, Vec<_>) = keys.into_iter().partition(is_live);
    known.extend(store.reader(Scope::All).await.stored(others).await);
    known
}

/// The figures in this node's own database. Its latest records are in PostgreSQL by then, if it has that.
pub(crate) async fn own_figures(
    store: &CallStore,
    request: wire::FiguresRequest,
) -> wire::FiguresReply {
    let (mut reader, shared) = tokio::join!(store.reader(Scope::Node), store.reader(Scope::Shared));
    let rows = reader.figures(request).await;
    wire::FiguresReply {
        origin: store.origin(),
        rows,
        problems: [reader.problems(), shared.problems()].concat(),
    }
}
