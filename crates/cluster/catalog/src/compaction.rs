//! Compaction of the history. A *cut* is the point before which every node drops its history.

use imbl::OrdMap;
use tandem_model::{ProjectId, Revision, Timestamp};

use crate::Refusal;

/// The beginning of a compacted history. The default drops nothing.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Cut {
    /// The oldest revision whose objects can be read.
    pub revision: Revision,
    /// Whether the envelope of that revision stays, so that a watcher that has seen the one before can continue.
    pub keeps_envelope: bool,
}

impl Cut {
    /// The revision of the oldest envelope that stays.
    #[must_use]
    pub fn first_envelope(self) -> Revision {
        if self.keeps_envelope {
            self.revision
        } else {
            self.revision.next()
        }
    }

    /// Whether this cut drops a state or an envelope that `other` keeps.
    #[must_use]
    pub fn is_after(self, other: Self) -> bool {
        self.revision > other.revision || self.first_envelope() > other.first_envelope()
    }
}

/// A cut, and the facts about the dropped history that outlast it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Compaction {
    /// The new beginning of the history.
    pub cut: Cut,
    /// The time at which the cut's revision was recorded.
    pub revision_time: Timestamp,
    /// The hash of each project's export at the cut's revision, in hexadecimal. An event has only the hashes that differ
    /// from those of the previous cut.
    pub export_heads: OrdMap<ProjectId, Box<str>>,
}

impl Compaction {
    /// Whether `next` is recorded after this compaction. A repeated or earlier cut succeeds without an event.
    pub(crate) fn is_advanced_by(&self, next: &Self, present: Revision) -> Result<bool, Refusal> {
        let revision = next.cut.revision;
        if revision > present {
            let text = format!(
                "before is {revision}, but the latest revision is {present}: choose a revision that `tandem history` lists"
            );
            return Err(Refusal::invalid("before", text));
        }
        Ok(next.cut.is_after(self.cut))
    }

    pub(crate) fn fold(&mut self, next: &Self) {
        self.cut = next.cut;
        // The clock of a later leader may be behind.
        self.revision_time = self.revision_time.max(next.revision_time);
        self.export_heads.extend(next.export_heads.clone());
    }
}

impl From<Cut> for Compaction {
    /// A compaction that carries no hashes on, and makes the catalog forget nothing.
    fn from(cut: Cut) -> Self {
        Self {
            cut,
            ..Self::default()
        }
    }
}
