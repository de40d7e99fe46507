//! Ranks the versions that several databases have of one call.

use tandem_model::{CallId, Timestamp};
use tandem_wire::internal as wire;

use super::Source;
use crate::database::RecordRank;
use crate::{StoredCall, Table, codec};

/// The present state of a call. It replaces every earlier item with the same call id.
#[derive(Clone, PartialEq, Debug)]
pub enum FeedItem {
    /// The call has ended, or its record was corrected.
    Ended {
        /// The whole record.
        call: Box<StoredCall>,
        /// Whether the call was admitted.
        table: Table,
    },
    /// The call's record was erased.
    Erased {
        /// The id, which also names the project.
        call_id: CallId,
        /// When the call began.
        started: Timestamp,
    },
}

/// The record or the tombstone of a call in one database.
pub(super) struct Version {
    pub(super) source: Source,
    pub(super) position: u64,
    pub(super) is_replacement: bool,
    pub(super) rank: Rank,
    pub(super) item: FeedItem,
}

/// The better version is greater. Only copies are equal.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Record(RecordRank),
    Tombstone,
}

impl Version {
    /// `None` if it is malformed.
    pub(super) fn from_wire(source: Source, version: &wire::FeedVersion) -> Option<Self> {
        let with = |rank, item| Self {
            source,
            position: version.position,
            is_replacement: version.is_replacement,
            rank,
            item,
        };
        let Some(encoded) = &version.record else {
            let key = version.call.as_ref()?;
            let item = FeedItem::Erased {
                call_id: CallId::try_new(&key.call_id).ok()?,
                started: Timestamp {
                    unix_nanos: key.started_unix_nanos,
                },
            };
            return Some(with(Rank::Tombstone, item));
        };
        let writer = version.writer.as_ref()?;
        let call = Box::new(StoredCall {
            record: codec::record::parse(encoded.clone())?,
            node_id: writer.node_id,
            region: writer.region.clone(),
            origin: writer.origin,
        });
        let rank = Rank::Record(RecordRank::new(&call.record, encoded.clone()));
        let table = if version.is_refused {
            Table::Refused
        } else {
            Table::Calls
        };
        Some(with(rank, FeedItem::Ended { call, table }))
    }

    /// Expired records are hidden, because they are deleted only once a minute.
    pub(super) fn has_expired(&self, oldest_kept: Timestamp) -> bool {
        matches!(self.rank, Rank::Record(RecordRank { ended: Some(ended), .. }) if ended < oldest_kept)
    }
}
