//! Reads past revisions from the journal, through an index.
//!
//! Each file of the journal is a *segment* with two sorted tables:
//!
//! ```text
//! <first revision>.revisions   revision            → time, position of the envelope
//! <first revision>.versions    (object, revision)  → position of the event
//! ```
//!
//! The object at a revision is its last *version* up to that revision, so no query replays the journal. A version that is
//! stored as a delta also needs the earlier ones of its object. The tables of the file that still grows are kept in
//! memory. A compacted journal begins with a *base*, the catalog at the cut, which is a segment without revisions.

mod cache;
#[cfg(test)]
mod cut_tests;
mod envelopes;
mod filter;
mod index;
mod key;
mod last_versions;
mod reader;
#[cfg(test)]
mod round_trip_tests;
mod rows;
mod segment;
mod table;
#[cfg(test)]
mod tests;
mod versions;

pub use crate::object_kind::ObjectKind;
pub(crate) use envelopes::EnvelopeReader;
pub use filter::Filter;
pub(crate) use index::Index;
pub use key::ObjectKey;
pub use reader::{Entry, History, Order, ProjectChange};
