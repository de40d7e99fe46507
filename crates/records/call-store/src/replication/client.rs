//! Requests about records to the other members.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::channel::mpsc;
use futures::future::join_all;
use tandem_membership::nodes::{Admission, Nodes};
use tandem_peers::PeerChannel;
use tandem_replicas::Candidates;
use tandem_wire::internal as wire;
use tandem_wire::internal::records_client::RecordsClient;
use tonic::{Response, Status};

use super::MAX_MESSAGE_LEN;
use crate::CallStore;

/// How long a node may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// The records of the other members, as one node reaches them.
#[derive(Clone)]
pub struct RecordPeers {
    store: CallStore,
    nodes: Arc<Nodes>,
}

pub(super) struct Answers<T> {
    pub(super) replies: Vec<T>,
    pub(super) missing_nodes: BTreeSet<u64>,
}

impl RecordPeers {
    /// `store` is that of this node.
    #[must_use]
    pub fn new(store: CallStore, nodes: Arc<Nodes>) -> Self {
        Self { store, nodes }
    }

    pub(super) fn store(&self) -> &CallStore {
        &self.store
    }

    pub(super) fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    /// Whether this node is shutting down.
    pub(super) fn is_stopping(&self) -> bool {
        *self.nodes.watch_admission().borrow() == Admission::ShuttingDown
    }

    /// The *origins*, or database ids, of the other nodes that answer. The records of a node that does not answer can
    /// only be read from copies.
    pub async fn origins(&self) -> Vec<u64> {
        let answers = self
            .own_stats_of_others(&wire::StatsRequest::default())
            .await;
        answers
            .replies
            .into_iter()
            .map(|reply| reply.origin)
            .collect()
    }

    /// The calls among these that a running member with a lower id has too. So of all nodes with a copy of a call, only
    /// the one with the lowest id acts on it.
    pub async fn known_at_lower_ids(&self, calls: Vec<wire::RecordKey>) -> Vec<wire::RecordKey> {
        let own = self.nodes.plane().node_id();
        self.known_at(calls, |node| node < own).await.replies
    }

    /// The calls among these that are live or have a record at a running member that `is_asked`.
    pub(super) async fn known_at(
        &self,
        calls: Vec<wire::RecordKey>,
        is_asked: impl Fn(u64) -> bool,
    ) -> Answers<wire::RecordKey> {
        let request = &wire::KnownCalls { calls };
        let answers = self
            .ask(is_asked, |mut client| async move {
                client.known(request.clone()).await
            })
            .await;
        let known = answers.replies.into_iter().flat_map(|reply| reply.calls);
        Answers {
            replies: known.collect(),
            missing_nodes: answers.missing_nodes,
        }
    }

    /// The calls among these that may still get a record at another member. `None` unless all members have answered.
    pub(super) async fn unfinished_at_others(
        &self,
        calls: &[wire::RecordKey],
    ) -> Option<Vec<wire::RecordKey>> {
        // Without its start, a key matches no record. Release 0.4.0 therefore names its live calls, too.
        let without_start = |key: &wire::RecordKey| wire::RecordKey {
            started_unix_nanos: 0,
            call_id: key.call_id.clone(),
        };
        let request = &wire::KnownCalls {
            calls: calls.iter().map(without_start).collect(),
        };
        let answers = self
            .ask(
                |_| true,
                |mut client| async move { client.known(request.clone()).await },
            )
            .await;
        let unfinished = answers.replies.into_iter().flat_map(|reply| reply.calls);
        answers
            .missing_nodes
            .is_empty()
            .then(|| unfinished.collect())
    }

    pub(super) async fn own_stats_of_others(
        &self,
        request: &wire::StatsRequest,
    ) -> Answers<wire::StatsReply> {
        self.ask(
            |_| true,
            |mut client| async move { client.stats(request.clone()).await },
        )
        .await
    }

    pub(super) async fn copied_stats_of_others(
        &self,
        request: &wire::CopiedStatsRequest,
    ) -> Answers<wire::StoredStats> {
        self.ask(
            |_| true,
            |mut client| async move { client.copied_stats(request.clone()).await },
        )
        .await
    }

    pub(super) async fn feed_changes(
        &self,
        request: &wire::FeedChangesRequest,
    ) -> Answers<wire::FeedChangesReply> {
        self.ask(
            |_| true,
            |mut client| async move { client.feed_changes(request.clone()).await },
        )
        .await
    }

    pub(super) async fn feed_versions(
        &self,
        request: &wire::KnownCalls,
        is_asked: impl Fn(u64) -> bool,
    ) -> Answers<wire::FeedVersionsReply> {
        self.ask(is_asked, |mut client| async move {
            client.feed_versions(request.clone()).await
        })
        .await
    }

    /// Returns the id of the node's database, once that node has the entries on its disk.
    pub(super) async fn copy(
        &self,
        node: u64,
        entries: Vec<wire::RecordEntry>,
    ) -> Result<u64, Status> {
        let request = wire::CopyRecordsRequest {
            entries,
            database: self.store.origin(),
        };
        let reply = self
            .call(node, |mut client| async move { client.copy(request).await })
            .await?;
        Ok(reply.database)
    }

    /// Returns the id of the node's database, once that node has the recording on its disk.
    pub(super) async fn copy_recording(
        &self,
        node: u64,
        parts: mpsc::Receiver<wire::RecordingPart>,
        time_limit: Duration,
    ) -> Result<u64, Status> {
        let copy = |channel| async { RecordsClient::new(channel).copy_recording(parts).await };
        let reply = self.nodes.peers().call(node, time_limit, copy).await?;
        Ok(reply.database)
    }

    /// Returns the ids of the recordings that the node still has.
    pub(super) async fn delete_recordings(
        &self,
        node: u64,
        ids: Vec<String>,
    ) -> Result<Vec<String>, Status> {
        let request = wire::RecordingIds { ids };
        let reply = self
            .call(node, |mut client| async move {
                client.delete_recordings(request).await
            })
            .await?;
        Ok(reply.ids)
    }

    /// Sends a request to all running members that `is_asked` selects, at the same time.
    async fn ask<T, F>(
        &self,
        is_asked: impl Fn(u64) -> bool,
        request: impl Fn(RecordsClient<PeerChannel>) -> F,
    ) -> Answers<T>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let candidates = Candidates::of(&self.nodes);
        let asked: Vec<u64> = candidates
            .running()
            .map(|member| member.node)
            .filter(|node| is_asked(*node))
            .collect();
        let requests: Vec<_> = asked
            .iter()
            .map(|node| self.call(*node, &request))
            .collect();
        let mut answers = Answers {
            replies: Vec::new(),
            missing_nodes: candidates.down().collect(),
        };
        for (node, reply) in asked.into_iter().zip(join_all(requests).await) {
            match reply {
                Ok(reply) => answers.replies.push(reply),
                Err(_) => drop(answers.missing_nodes.insert(node)),
            }
        }
        answers
    }

    async fn call<T, F>(
        &self,
        node: u64,
        request: impl FnOnce(RecordsClient<PeerChannel>) -> F,
    ) -> Result<T, Status>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let request = |channel| {
            request(RecordsClient::new(channel).max_decoding_message_size(MAX_MESSAGE_LEN))
        };
        self.nodes
            .peers()
            .call(node, REQUEST_TIMEOUT, request)
            .await
    }
}
