//! Fetches the revisions that the journal lacks after a snapshot from another node was installed.
//!
//! The journal keeps the envelope (the events) of every revision, but a snapshot has only the resulting catalog. The
//! revisions that a snapshot has skipped are a *gap* in the journal.

use std::sync::Arc;

use bytes::Bytes;
use futures::StreamExt;

use crate::context::NodeContext;
use crate::decider::MAX_ENVELOPE_BYTES;
use crate::network::{OPEN_TIMEOUT, transfer_time, within};
use crate::peers::{Peer, PeerError, Purpose, Replies, wire};
use crate::service::checksum;
use crate::store::Gap;
use crate::store::blocking;

/// Bytes of envelopes in each written file.
const FILE_BYTES: usize = 8 << 20;

/// Asks one member after the other. Returns whether any revision was filled.
pub(crate) async fn fill_from_any(context: &NodeContext, gap: Gap) -> bool {
    for peer in peers(context) {
        match fill(context, &*peer, gap).await {
            Ok(true) => return true,
            Ok(false) => {}
            Err(error) => {
                tracing::debug!(%error, "the missing part of the journal could not be fetched from a node")
            }
        }
    }
    false
}

/// The members to ask, in order. Those of this node's region come first, because the history may be large. Then comes
/// the leader.
pub(crate) fn peers(context: &NodeContext) -> Vec<Arc<dyn Peer>> {
    let leader = context.leader();
    let membership = context.membership();
    let own = membership.membership().get_node(&context.id);
    let mut members: Vec<_> = membership
        .nodes()
        // A journal that differs from the leader's would put another history into this one.
        .filter(|(id, _)| id.node != context.id.node && !context.findings.journal_differs(id.node))
        .collect();
    members.sort_by_key(|(id, member)| {
        let is_far = own.is_none_or(|own| own.region != member.region);
        (is_far, Some(**id) != leader)
    });
    members
        .into_iter()
        .map(|(id, member)| context.network.peer(*id, member, Purpose::Transfer))
        .collect()
}

/// Fills the part of a gap that the peer has. Returns whether it had any.
async fn fill(context: &NodeContext, peer: &dyn Peer, gap: Gap) -> Result<bool, PeerError> {
    let request = wire::JournalRequest {
        first: gap.first,
        last: gap.last,
    };
    let mut chunks = within(OPEN_TIMEOUT, peer.fetch_journal(request)).await?;
    let mut next = gap.first;
    let mut waiting: Vec<Bytes> = Vec::new();
    let mut bytes = 0;
    let cut = *context.published.cut.borrow();
    let ended = loop {
        // A new cut must not wait for a long history, and may have dropped the rest of the gap.
        if *context.published.cut.borrow() != cut {
            break Ok(None);
        }
        let expected = next + waiting.len() as u64;
        let envelopes = match next_chunk(&mut chunks, expected).await {
            Ok(Some(envelopes)) => envelopes,
            ended => break ended,
        };
        bytes += envelopes.iter().map(Bytes::len).sum::<usize>();
        waiting.extend(envelopes);
        if bytes >= FILE_BYTES {
            next += write(context, next, std::mem::take(&mut waiting)).await?;
            bytes = 0;
        }
    };
    // The envelopes before an error are kept, so that the next try continues after them.
    next += write(context, next, waiting).await?;
    if next > gap.first {
        return Ok(true);
    }
    ended.map(|_| false)
}

/// The envelopes from the revision `first` on; `None` at the end of the stream.
async fn next_chunk(
    chunks: &mut Replies<wire::JournalChunk>,
    first: u64,
) -> Result<Option<Vec<Bytes>>, PeerError> {
    // A chunk may end with an envelope of the largest size.
    let time_limit = transfer_time(MAX_ENVELOPE_BYTES as u64);
    let Some(chunk) = within(time_limit, async { chunks.next().await.transpose() }).await? else {
        return Ok(None);
    };
    if chunk.first != first || checksum(&chunk.envelopes) != chunk.checksum {
        let text = "a chunk of the journal has a wrong checksum or revision";
        return Err(PeerError::Failed(text.to_owned()));
    }
    Ok(Some(chunk.envelopes))
}

async fn write(context: &NodeContext, first: u64, envelopes: Vec<Bytes>) -> Result<u64, PeerError> {
    if envelopes.is_empty() {
        return Ok(0);
    }
    let journal = Arc::clone(&context.journal);
    let count = envelopes.len() as u64;
    let written = blocking(move || journal.fill(first, &envelopes)).await;
    written.map_err(|error| PeerError::Failed(error.to_string()))?;
    Ok(count)
}
