//! Tandem's types for openraft: ids, payload and answers. They are never encoded directly; see `raft_codec` and
//! `store::entry` for the formats on disk and between nodes.

use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use openraft::error::RPCError;
use openraft::impls::leader_id_std::LeaderId;
use openraft::raft::StreamAppendResult;
use tandem_catalog::{ClusterCatalog, Envelope, Event};
use tandem_model::Revision;
use tandem_tasks::lock;

use crate::codec::{self, DecodeError, StoredEnvelope};
use crate::member::Member;
use crate::runtime::{self, PacedRuntime};
use crate::unchanged::UnchangedRequest;

/// Identifies a node, as its configuration does. The id stays when the node gets another disk.
pub type NodeId = u64;

/// Identifies a data directory. An empty or damaged directory gets a new, random id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct DiskId(pub(crate) u64);

impl DiskId {
    /// Sent with requests that a node answers whichever disk id it has. No directory has this id.
    pub(crate) const ANY: Self = Self(0);

    pub(crate) fn random() -> Self {
        Self(runtime::random().max(1))
    }
}

impl fmt::Display for DiskId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

impl FromStr for DiskId {
    type Err = ParseIntError;

    fn from_str(digits: &str) -> Result<Self, Self::Err> {
        u64::from_str_radix(digits, 16).map(Self)
    }
}

/// A server, as Raft knows it. Raft relies on a server to remember its votes and entries, so a node with another disk is
/// another server. A membership has at most one for each node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct RaftId {
    pub(crate) node: NodeId,
    pub(crate) disk: DiskId,
}

impl RaftId {
    /// The node with a disk that no directory has. It holds the node's place until the leader learns the real one.
    pub(crate) fn placeholder(node: NodeId) -> Self {
        let disk = DiskId::random();
        Self { node, disk }
    }
}

/// openraft's test suite makes its ids from numbers.
#[cfg(test)]
impl From<u64> for RaftId {
    fn from(node: NodeId) -> Self {
        let disk = DiskId(0);
        Self { node, disk }
    }
}

impl fmt::Display for RaftId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}", self.node, self.disk)
    }
}

openraft::declare_raft_types!(
    /// Tandem's Raft types: one leader for each term, groups of envelopes as entries.
    pub(crate) TypeConfig:
        D = Group,
        R = Applied,
        NodeId = RaftId,
        Node = Member,
        LeaderId = LeaderId<u64, RaftId>,
        AsyncRuntime = PacedRuntime,
);

pub(crate) type LogId = openraft::alias::LogIdOf<TypeConfig>;
pub(crate) type Vote = openraft::alias::VoteOf<TypeConfig>;
pub(crate) type Entry = openraft::alias::EntryOf<TypeConfig>;
pub(crate) type Membership = openraft::Membership<RaftId, Member>;
pub(crate) type StoredMembership = openraft::alias::StoredMembershipOf<TypeConfig>;
pub(crate) type SnapshotMeta = openraft::alias::SnapshotMetaOf<TypeConfig>;
pub(crate) type AppendAnswer = Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>;

/// Creates the id of a log entry.
pub(crate) fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(term.into(), index)
}

/// The term in which an entry was written.
pub(crate) fn term_of(id: LogId) -> u64 {
    id.leader_id.term
}

/// The server that stands for a node in a membership.
pub(crate) fn find_member(membership: &Membership, node: NodeId) -> Option<(RaftId, &Member)> {
    let mut members = membership.nodes();
    let (id, member) = members.find(|(id, _)| id.node == node)?;
    Some((*id, member))
}

/// An envelope with its encoded bytes, so that log, journal and network encode it only once.
#[derive(Clone)]
pub(crate) struct Record {
    stored: StoredEnvelope,
    pub(crate) bytes: Bytes,
}

impl Record {
    /// Stores all events whole.
    pub(crate) fn new(envelope: Envelope) -> Self {
        Self {
            bytes: codec::encode(&envelope),
            stored: StoredEnvelope::new(Arc::new(envelope)),
        }
    }

    pub(crate) fn from_stored(stored: StoredEnvelope) -> Self {
        Self {
            bytes: stored.encode(),
            stored,
        }
    }

    pub(crate) fn decode(bytes: Bytes) -> Result<Self, DecodeError> {
        let stored = StoredEnvelope::decode(bytes.clone())?;
        Ok(Self { stored, bytes })
    }

    /// The envelope with only the events that are stored whole.
    pub(crate) fn partial(&self) -> &Arc<Envelope> {
        self.stored.partial()
    }

    /// About the size that the envelope has with whole objects, as it is in memory once it is applied.
    pub(crate) fn whole_bytes(&self) -> usize {
        self.bytes.len() + self.stored.omitted_bytes()
    }

    /// Applies the envelope to the catalog, and returns it with whole objects. After an error, the catalog is unchanged.
    pub(crate) fn apply_to(
        &self,
        catalog: &mut ClusterCatalog,
    ) -> Result<Arc<Envelope>, DecodeError> {
        let envelope = self.stored.resolve(catalog)?;
        self.apply_resolved(&envelope, catalog);
        Ok(envelope)
    }

    /// As [`Self::apply_to`], for the node that has decided the whole `envelope`.
    pub(crate) fn apply_resolved(&self, envelope: &Envelope, catalog: &mut ClusterCatalog) {
        catalog.apply(envelope);
        catalog
            .log_usage_mut()
            .count(envelope, self.bytes.len() as u64);
        for event in &envelope.events {
            if let Event::InProject(project, local) = event {
                let bytes = codec::encoded_len(local) as u64;
                catalog
                    .log_usage_mut()
                    .count_event(*project, envelope.recorded_at, bytes);
            }
        }
        self.stored.count_in(catalog.delta_chains_mut());
    }
}

/// Envelopes that were decided in one batch. They form a single log entry, but each has its own revision.
#[derive(Clone)]
pub(crate) struct Group {
    records: Arc<[Record]>,
    bytes: usize,
    /// Only set on the node that decided the envelopes, and taken when they are applied.
    result: Arc<Mutex<Option<GroupResult>>>,
    /// Only in a group without envelopes.
    unchanged: Option<Arc<UnchangedRequest>>,
}

/// The envelopes of a group with whole objects, and the catalog after them.
struct GroupResult {
    envelopes: Vec<Arc<Envelope>>,
    catalog: ClusterCatalog,
}

impl Group {
    pub(crate) fn new(records: Vec<Record>) -> Self {
        Self {
            bytes: records.iter().map(|record| record.bytes.len()).sum(),
            records: records.into(),
            result: Arc::default(),
            unchanged: None,
        }
    }

    /// The entry of a request that has changed nothing. It makes no revision.
    pub(crate) fn from_unchanged(request: UnchangedRequest) -> Self {
        Self {
            unchanged: Some(Arc::new(request)),
            ..Self::new(Vec::new())
        }
    }

    pub(crate) fn unchanged(&self) -> Option<&UnchangedRequest> {
        self.unchanged.as_deref()
    }

    /// Stores the whole envelopes and the resulting catalog, so that the state machine need not compute them again.
    pub(crate) fn with_result(
        self,
        envelopes: Vec<Arc<Envelope>>,
        catalog: ClusterCatalog,
    ) -> Self {
        *lock(&self.result) = Some(GroupResult { envelopes, catalog });
        self
    }

    /// Applies the envelopes to the catalog, and returns them with whole objects.
    pub(crate) fn apply_to(
        &self,
        catalog: &mut ClusterCatalog,
    ) -> Result<Vec<Arc<Envelope>>, DecodeError> {
        let after = Revision(catalog.revision().0 + self.records.len() as u64);
        let known = lock(&self.result).take();
        // Equal revisions of one log have equal catalogs.
        if let Some(result) = known.filter(|result| result.catalog.revision() == after) {
            *catalog = result.catalog;
            return Ok(result.envelopes);
        }
        self.records
            .iter()
            .map(|record| record.apply_to(catalog))
            .collect()
    }

    pub(crate) fn records(&self) -> &[Record] {
        &self.records
    }

    /// The size of all envelopes, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// The sum of [`Record::whole_bytes`].
    pub(crate) fn whole_bytes(&self) -> usize {
        self.records.iter().map(Record::whole_bytes).sum()
    }
}

impl fmt::Debug for Group {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

impl fmt::Display for Group {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let first = self.records.first();
        let first = first.map_or("none", |first| first.partial().event_id.as_str());
        write!(formatter, "{} envelopes from {first}", self.records.len())
    }
}

/// The state machine's answer for an entry: the revision of its last envelope.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Applied {
    pub(crate) revision: Revision,
}
