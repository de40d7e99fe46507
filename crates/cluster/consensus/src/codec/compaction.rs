//! Encodes and decodes the compactions of the history.

use tandem_catalog::{Compaction, Cut};
use tandem_model::{ProjectId, Revision, Timestamp};

use super::fields::{Parsed, required};
use crate::generated::events as wire;

pub(super) fn encode(compaction: &Compaction) -> wire::HistoryCompacted {
    wire::HistoryCompacted {
        revision: compaction.cut.revision.0,
        keeps_envelope: compaction.cut.keeps_envelope,
        revision_unix_nanos: compaction.revision_time.unix_nanos,
        export_heads: compaction
            .export_heads
            .iter()
            .map(|(project, hash)| wire::ExportHead {
                project: project.to_field(),
                hash: hash.to_string(),
            })
            .collect(),
    }
}

pub(super) fn decode(event: wire::HistoryCompacted) -> Parsed<Box<Compaction>> {
    Ok(Box::new(Compaction {
        cut: Cut {
            revision: Revision(event.revision),
            keeps_envelope: event.keeps_envelope,
        },
        revision_time: Timestamp {
            unix_nanos: event.revision_unix_nanos,
        },
        export_heads: event
            .export_heads
            .into_iter()
            .map(decode_head)
            .collect::<Parsed<_>>()?,
    }))
}

fn decode_head(head: wire::ExportHead) -> Parsed<(ProjectId, Box<str>)> {
    let project = required(ProjectId::from_field(&head.project), "export_heads.project")?;
    Ok((project, head.hash.into()))
}
