use bytes::Bytes;
use prost::Message as _;
use tandem_control_plane::Vault;
use tandem_model::CallId;
use tandem_wire::internal as wire;

use super::Process;
use super::batch::Batch;
use super::report::Report;

/// Encodes and encrypts a batch.
pub(super) fn batch(batch: Batch, vault: &Vault) -> Bytes {
    let saved = batch.saved.into_iter().map(|(id, copy)| {
        let copy = wire::CallCopy {
            epoch: copy.epoch,
            saved_epoch: copy.saved_epoch,
            facts: copy.facts,
        };
        (id.to_string(), copy)
    });
    let message = wire::CopyBatch {
        is_first: batch.is_first,
        saved: saved.collect(),
        ended: ids(&batch.ended),
    };
    Bytes::from_owner(vault.seal_calls(&message.encode_to_vec()).0)
}

pub(super) fn store(owner: Process, term: u64, batch: Bytes) -> wire::StoreCopiesRequest {
    wire::StoreCopiesRequest {
        source: Some(source(owner, term)),
        batch,
    }
}

pub(super) fn source(owner: Process, term: u64) -> wire::CopySource {
    wire::CopySource {
        node: owner.node,
        incarnation: owner.incarnation.0,
        term,
    }
}

pub(super) fn survey(owner: Process, epochs: &[(CallId, u32)]) -> wire::SurveyRequest {
    wire::SurveyRequest {
        source: Some(source(owner, 0)),
        epochs: epochs
            .iter()
            .map(|(id, epoch)| (id.to_string(), *epoch))
            .collect(),
    }
}

pub(super) fn report(report: &Report) -> wire::SurveyReply {
    wire::SurveyReply {
        is_alive: report.is_alive,
        term: report.term,
        superseded: ids(&report.superseded),
        claimed: ids(&report.claimed),
    }
}

fn ids(ids: &[CallId]) -> Vec<String> {
    ids.iter().map(ToString::to_string).collect()
}
