//! Bills *late speech*: work of a recogniser or speech server that ends after its call has moved away or was erased.
//!
//! No record of this node can take that work, so it becomes a row of the table `stats`, as a gap does. The amounts are
//! in the row's key and not in its sums, because an entry may be applied twice.

use tandem_model::{ProjectId, SpeechUsage};
use tandem_wire::internal as wire;

const DIMENSION: &str = "late-speech";

pub(crate) fn dimension_in(project: ProjectId) -> String {
    project.qualify(DIMENSION).into_owned()
}

/// Whether this is the dimension of late speech, in any project.
pub(crate) fn is_dimension(name: &str) -> bool {
    ProjectId::split(name).1 == DIMENSION
}

/// The key ends with a random number, so that equal amounts get a row each.
pub(crate) fn to_peak(project: ProjectId, usage: SpeechUsage) -> wire::StoredPeak {
    let id = rand::random::<u64>();
    wire::StoredPeak {
        dimension: dimension_in(project),
        key: format!(
            "{}-{}-{id}",
            usage.transcription_ms, usage.speech_characters
        ),
        calls: 1,
        ..wire::StoredPeak::default()
    }
}

/// Reads the key of [`to_peak`].
pub(crate) fn from_key(key: &str) -> Option<SpeechUsage> {
    let mut parts = key.split('-');
    Some(SpeechUsage {
        transcription_ms: parts.next()?.parse().ok()?,
        speech_characters: parts.next()?.parse().ok()?,
    })
}
