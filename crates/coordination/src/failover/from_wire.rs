use bytes::Bytes;
use prost::Message as _;
use tandem_control_plane::{Unopened, Vault};
use tandem_model::{CallId, Sealed};
use tandem_wire::internal as wire;

use super::Process;
use super::batch::{Batch, CallCopy};
use super::report::Report;
use crate::nodes::Incarnation;

/// Decrypts and decodes a batch.
pub(super) fn batch(sealed: Bytes, vault: &Vault) -> Result<Batch, Unopened> {
    // Decoded from a slice, so that the facts of one long call do not keep the whole batch in memory.
    let octets = vault.open_calls(&Sealed(Vec::from(sealed).into()))?;
    let message = wire::CopyBatch::decode(octets.as_slice()).map_err(|_| Unopened)?;
    let saved = message.saved.into_iter().filter_map(|(id, copy)| {
        let wire::CallCopy {
            epoch,
            saved_epoch,
            facts,
        } = copy;
        Some((
            CallId::try_new(id).ok()?,
            CallCopy {
                epoch,
                saved_epoch,
                facts,
            },
        ))
    });
    Ok(Batch {
        is_first: message.is_first,
        saved: saved.collect(),
        ended: ids(message.ended),
    })
}

/// The owner and its term.
pub(super) fn source(source: wire::CopySource) -> (Process, u64) {
    let owner = Process {
        node: source.node,
        incarnation: Incarnation(source.incarnation),
    };
    (owner, source.term)
}

pub(super) fn survey(request: wire::SurveyRequest) -> (Process, Vec<(CallId, u32)>) {
    let (owner, _) = source(request.source.unwrap_or_default());
    let epochs = request
        .epochs
        .into_iter()
        .filter_map(|(id, epoch)| Some((CallId::try_new(id).ok()?, epoch)));
    (owner, epochs.collect())
}

pub(super) fn report(reply: wire::SurveyReply) -> Report {
    Report {
        is_alive: reply.is_alive,
        term: reply.term,
        superseded: ids(reply.superseded),
        claimed: ids(reply.claimed),
    }
}

fn ids(ids: Vec<String>) -> Vec<CallId> {
    ids.into_iter()
        .filter_map(|id| CallId::try_new(id).ok())
        .collect()
}
