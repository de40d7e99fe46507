//! Answers the requests of other nodes.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_model::{CallId, ProjectId};
use tandem_peers::{Sender, upgrade};
use tandem_wire::internal as wire;
use tandem_wire::internal::records_server;
use tonic::{Request, Response, Status, Streaming};

use super::RecordPeers;
use super::feed::CallFeed;
use super::ledger::Location;
use super::recording_copies::RecordingCopies;
use super::replicator::Replicator;
use super::stats::{copied_stats, own_stats};
use crate::Scope;

/// How long a database may take for its latest records, before every call counts as unfinished.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(2);

/// Serves `tandem.internal.v1.Records`.
pub struct RecordsService {
    replicator: Weak<Replicator>,
    recordings: Weak<RecordingCopies>,
}

impl RecordsService {
    pub(super) fn new(
        replicator: &Arc<Replicator>,
        recordings: Option<&Arc<RecordingCopies>>,
    ) -> Self {
        Self {
            replicator: Arc::downgrade(replicator),
            recordings: recordings.map(Arc::downgrade).unwrap_or_default(),
        }
    }

    /// A customer's reads wait for that customer's turns.
    fn feed(&self, project: Option<ProjectId>) -> Result<CallFeed, Status> {
        let store = upgrade(&self.replicator)?
            .store()
            .of_project(project.unwrap_or_default());
        Ok(CallFeed::from_store(store))
    }
}

impl records_server::Records for RecordsService {
    async fn copy(
        &self,
        request: Request<wire::CopyRecordsRequest>,
    ) -> Result<Response<wire::CopyRecordsReply>, Status> {
        let replicator = upgrade(&self.replicator)?;
        let node = Sender::of(&request)?.node;
        let wire::CopyRecordsRequest { entries, database } = request.into_inner();
        if !entries.is_empty() {
            replicator
                .keep(&entries, &Location::Replica { node, database })
                .await?;
        }
        Ok(Response::new(wire::CopyRecordsReply {
            database: replicator.store().origin(),
        }))
    }

    async fn copy_recording(
        &self,
        request: Request<Streaming<wire::RecordingPart>>,
    ) -> Result<Response<wire::CopyRecordsReply>, Status> {
        let database = upgrade(&self.replicator)?.store().origin();
        let node = Sender::of(&request)?.node;
        upgrade(&self.recordings)?
            .keep(node, request.into_inner())
            .await?;
        Ok(Response::new(wire::CopyRecordsReply { database }))
    }

    async fn delete_recordings(
        &self,
        request: Request<wire::RecordingIds>,
    ) -> Result<Response<wire::RecordingIds>, Status> {
        let ids = upgrade(&self.recordings)?
            .delete(request.into_inner().ids)
            .await;
        Ok(Response::new(wire::RecordingIds { ids }))
    }

    async fn known(
        &self,
        request: Request<wire::KnownCalls>,
    ) -> Result<Response<wire::KnownCalls>, Status> {
        let peers = &upgrade(&self.replicator)?.peers;
        let keys = request.into_inner().calls;
        // Keys without a start are those of `RecordPeers::unfinished_at_others`.
        let calls = if keys.iter().all(|key| key.started_unix_nanos == 0) {
            unfinished_here(peers, keys).await
        } else {
            known_here(peers, keys).await
        };
        Ok(Response::new(wire::KnownCalls { calls }))
    }

    async fn stats(
        &self,
        request: Request<wire::StatsRequest>,
    ) -> Result<Response<wire::StatsReply>, Status> {
        Ok(Response::new(
            own_stats(upgrade(&self.replicator)?.store(), request.into_inner()).await,
        ))
    }

    async fn copied_stats(
        &self,
        request: Request<wire::CopiedStatsRequest>,
    ) -> Result<Response<wire::StoredStats>, Status> {
        copied_stats(upgrade(&self.replicator)?.store(), request.into_inner())
            .await
            .map(Response::new)
            .map_err(|error| Status::unavailable(error.to_string()))
    }

    async fn feed_changes(
        &self,
        request: Request<wire::FeedChangesRequest>,
    ) -> Result<Response<wire::FeedChangesReply>, Status> {
        let request = request.into_inner();
        let feed = self.feed(request.project.as_deref().and_then(ProjectId::from_field))?;
        Ok(Response::new(feed.own_changes(&request).await))
    }

    async fn feed_versions(
        &self,
        request: Request<wire::KnownCalls>,
    ) -> Result<Response<wire::FeedVersionsReply>, Status> {
        let calls = request.into_inner().calls;
        let feed = self.feed(calls.first().map(|call| CallId::project_of(&call.call_id)))?;
        feed.own_versions(&calls)
            .await
            .map(Response::new)
            .map_err(Status::unavailable)
    }
}

/// The calls among these that are live at this node, or have a record in its databases.
pub(super) async fn known_here(
    peers: &RecordPeers,
    keys: Vec<wire::RecordKey>,
) -> Vec<wire::RecordKey> {
    // Live calls come first, so that one which ends meanwhile is found in the database.
    let (mut known, others): (Vec<_>, Vec<_>) =
        keys.into_iter().partition(|key| is_live(peers, key));
    known.extend(peers.store().reader(Scope::All).await.stored(others).await);
    known
}

/// The calls among these that may still get a record in this node's database. That is all of them while its disk is full
/// or stalled, because their ends may wait in memory.
pub(super) async fn unfinished_here(
    peers: &RecordPeers,
    keys: Vec<wire::RecordKey>,
) -> Vec<wire::RecordKey> {
    // Live calls come first, so that one which ends meanwhile reaches the database.
    let (mut unfinished, others): (Vec<_>, Vec<_>) =
        keys.into_iter().partition(|key| is_live(peers, key));
    if peers
        .store()
        .settle(Scope::Node, SETTLE_TIMEOUT)
        .await
        .is_err()
    {
        unfinished.extend(others);
    }
    unfinished
}

fn is_live(peers: &RecordPeers, key: &wire::RecordKey) -> bool {
    CallId::try_new(&key.call_id).is_ok_and(|id| peers.nodes().plane().calls().has_live(&id))
}
