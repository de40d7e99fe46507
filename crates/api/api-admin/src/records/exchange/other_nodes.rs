//! Requests about records to the other members.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tandem_api_base::missing_nodes::MissingNodes;
use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::{NodeState, Nodes};
use tandem_model::Region;
use tandem_peers::PeerChannel;
use tandem_wire::internal as wire;
use tandem_wire::internal::records_client::RecordsClient;
use tonic::{Response, Status};

use super::MAX_MESSAGE_LEN;

/// How long a node may take for one request. A new connection across an ocean needs about a second of that.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// Another member of the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct OtherNode {
    pub(super) id: u64,
    pub(super) region: Option<Region>,
    pub(super) is_alive: bool,
}

#[derive(Clone)]
pub(crate) struct OtherNodes {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
}

impl OtherNodes {
    pub(crate) fn new(nodes: &Arc<Nodes>) -> Self {
        Self {
            plane: nodes.plane().clone(),
            nodes: Arc::clone(nodes),
        }
    }

    /// The members, in the order in which they are asked to hold copies: those of this region first, and then by the ring
    /// of ids, which spreads the copies.
    pub(super) fn all(&self) -> Vec<OtherNode> {
        let here = self.nodes.here();
        let liveness = self.nodes.watch_liveness().borrow().clone();
        let members = self.plane.status().members.into_iter();
        let others = members
            .filter(|(id, _)| *id != here.node)
            .map(|(id, status)| OtherNode {
                id,
                region: Region::try_new(&status.member.region).ok(),
                is_alive: liveness
                    .get(&id)
                    .is_none_or(|verdict| verdict.state == NodeState::Alive),
            });
        let mut others: Vec<_> = others.collect();
        others.sort_by_key(|other| {
            (
                other.region != here.region,
                other.id.wrapping_sub(here.node),
            )
        });
        others
    }

    /// Returns once the node has the entries on its disk.
    pub(super) async fn copy(
        &self,
        node: u64,
        entries: Vec<wire::RecordEntry>,
    ) -> Result<(), Status> {
        let request = wire::CopyRecordsRequest { entries };
        self.call(node, |mut client| async move { client.copy(request).await })
            .await
            .map(drop)
    }

    /// The calls among these that a node which answers knows.
    pub(super) async fn known(&self, calls: Vec<wire::RecordKey>) -> Vec<wire::RecordKey> {
        let request = &wire::KnownCalls { calls };
        let ask = |node| {
            self.call(node, |mut client| async move {
                client.known(request.clone()).await
            })
        };
        let replies = self.ask_all(ask, &MissingNodes::default()).await;
        replies.into_iter().flat_map(|reply| reply.calls).collect()
    }

    pub(crate) async fn figures(
        &self,
        request: &wire::FiguresRequest,
        missing: &MissingNodes,
    ) -> Vec<wire::FiguresReply> {
        let ask = |node| {
            self.call(node, |mut client| async move {
                client.figures(request.clone()).await
            })
        };
        self.ask_all(ask, missing).await
    }

    /// The origins of the nodes that answer. Only copies have the records of all other origins.
    pub(crate) async fn origins(&self) -> Vec<u64> {
        let nothing = wire::FiguresRequest::default();
        let replies = self.figures(&nothing, &MissingNodes::default()).await;
        replies.into_iter().map(|reply| reply.origin).collect()
    }

    async fn ask_all<T, F>(&self, ask: impl Fn(u64) -> F, missing: &MissingNodes) -> Vec<T>
    where
        F: Future<Output = Result<T, Status>>,
    {
        let (alive, down): (Vec<_>, Vec<_>) =
            self.all().into_iter().partition(|other| other.is_alive);
        missing.add(down.iter().map(|other| other.id));
        let asked: Vec<F> = alive.iter().map(|other| ask(other.id)).collect();
        let mut replies = Vec::new();
        for (other, reply) in alive.iter().zip(join_all(asked).await) {
            match reply {
                Ok(reply) => replies.push(reply),
                Err(_) => missing.add([other.id]),
            }
        }
        replies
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
        self.plane
            .peers()
            .call_within(node, REQUEST_TIMEOUT, request)
            .await
    }
}
