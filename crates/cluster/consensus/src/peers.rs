//! The interface between nodes, independent of the transport.
//!
//! [`Transport`] is the client side: the `rpc` module implements it over gRPC, and the tests in memory. On the server
//! side, a node's `Service` returns the same [`Peer`] trait after it has checked the sender's [`Hello`].

use std::sync::Arc;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
pub use tandem_peers::Purpose;

use crate::member::Member;
use crate::types::{DiskId, NodeId};

/// The messages of `tandem.raft.v1` that peers exchange.
pub mod wire {
    pub use crate::generated::raft::{
        AppendReply, AppendRequest, BaseChunk, BaseRequest, DescribeRequest, Description,
        JournalChunk, JournalRequest, LogId, RepairReply, RepairRequest, SnapshotChunk,
        SnapshotReply, TransferLeaderReply, TransferLeaderRequest, Vote, VoteReply, VoteRequest,
    };
}

/// The schema version that this release writes, and the highest that it reads.
///
/// Only for changes that rule out a mixed cluster. New fields and events raise the [`SchemaLevel`](crate::SchemaLevel).
pub const SCHEMA: u32 = 1;

/// Identifies the sender and the receiver. Part of every request between nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hello {
    /// The name of the cluster.
    pub cluster: Arc<str>,
    /// The sender.
    pub from: NodeId,
    /// The node that the request is meant for.
    pub to: NodeId,
    /// The id of the data directory that the sender expects the receiver to have.
    pub disk: DiskId,
    /// The schema version that the sender writes.
    pub schema: u32,
}

/// Why a request to a peer failed.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum PeerError {
    /// The peer cannot be reached, or did not answer in time.
    #[error("the peer cannot be reached: {0}")]
    Unreachable(String),
    /// The peer refuses this node because of its cluster, node id, disk or schema version.
    #[error("the peer refuses this node: {0}")]
    Refused(String),
    /// The peer could not process the request, or sent an invalid message.
    #[error("the peer failed: {0}")]
    Failed(String),
}

pub(crate) fn failed(error: impl std::fmt::Display) -> PeerError {
    PeerError::Failed(error.to_string())
}

/// Creates connections to the other members.
pub trait Transport: Send + Sync + 'static {
    /// The peer that `hello` names. Connections are opened by the first request, and again after a failure.
    fn peer(&self, hello: Hello, member: &Member, purpose: Purpose) -> Arc<dyn Peer>;
}

/// A stream of replies from a peer, until it ends or fails.
pub type Replies<T> = BoxStream<'static, Result<T, PeerError>>;

/// A pending reply from a peer.
pub type Reply<T> = BoxFuture<'static, Result<T, PeerError>>;

/// The requests that a node serves for other nodes.
pub trait Peer: Send + Sync + 'static {
    /// Differs from that of an earlier handle for the same member if the connection has been replaced on purpose.
    fn generation(&self) -> u64 {
        0
    }

    /// Appends entries. Sends one reply for each request, in order.
    fn append(
        &self,
        requests: BoxStream<'static, wire::AppendRequest>,
    ) -> Reply<Replies<wire::AppendReply>>;

    /// Requests a vote.
    fn vote(&self, request: wire::VoteRequest) -> Reply<wire::VoteReply>;

    /// Announces the next leader.
    fn transfer_leader(
        &self,
        request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply>;

    /// Sends a snapshot. Resolves when it is installed.
    fn install_snapshot(
        &self,
        chunks: BoxStream<'static, wire::SnapshotChunk>,
    ) -> Reply<wire::SnapshotReply>;

    /// Reads envelopes from the journal.
    fn fetch_journal(&self, request: wire::JournalRequest) -> Reply<Replies<wire::JournalChunk>>;

    /// Reads the base of a compacted journal.
    fn fetch_base(&self, request: wire::BaseRequest) -> Reply<Replies<wire::BaseChunk>>;

    /// Asks for the node's disk and the hash of its journal. Served whichever disk id the sender expects.
    fn describe(&self, request: wire::DescribeRequest) -> Reply<wire::Description>;

    /// Sets the repair for the node's next start. Served whichever disk id the sender expects.
    fn repair(&self, request: wire::RepairRequest) -> Reply<wire::RepairReply>;
}

/// No peers at all, for a cluster of one.
#[derive(Clone, Copy, Debug)]
pub struct NoPeers;

impl Transport for NoPeers {
    fn peer(&self, hello: Hello, _member: &Member, _purpose: Purpose) -> Arc<dyn Peer> {
        Arc::new(NoPeer(hello.to))
    }
}

/// A peer that cannot be reached.
struct NoPeer(NodeId);

impl NoPeer {
    fn unreachable<T: Send + 'static>(&self) -> Reply<T> {
        let text = format!("this node has no connections to node {}", self.0);
        Box::pin(async { Err(PeerError::Unreachable(text)) })
    }
}

impl Peer for NoPeer {
    fn append(
        &self,
        _requests: BoxStream<'static, wire::AppendRequest>,
    ) -> Reply<Replies<wire::AppendReply>> {
        self.unreachable()
    }

    fn vote(&self, _request: wire::VoteRequest) -> Reply<wire::VoteReply> {
        self.unreachable()
    }

    fn transfer_leader(
        &self,
        _request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply> {
        self.unreachable()
    }

    fn install_snapshot(
        &self,
        _chunks: BoxStream<'static, wire::SnapshotChunk>,
    ) -> Reply<wire::SnapshotReply> {
        self.unreachable()
    }

    fn fetch_journal(&self, _request: wire::JournalRequest) -> Reply<Replies<wire::JournalChunk>> {
        self.unreachable()
    }

    fn fetch_base(&self, _request: wire::BaseRequest) -> Reply<Replies<wire::BaseChunk>> {
        self.unreachable()
    }

    fn describe(&self, _request: wire::DescribeRequest) -> Reply<wire::Description> {
        self.unreachable()
    }

    fn repair(&self, _request: wire::RepairRequest) -> Reply<wire::RepairReply> {
        self.unreachable()
    }
}
