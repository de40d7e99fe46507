//! Reads past revisions from the journal, through an index.
//!
//! Each file of the journal is a *segment* with two sorted tables:
//!
//! ```text
//! <first revision>.revisions   revision            → time, position of the envelope
//! <first revision>.versions    (object, revision)  → position of the event
//! ```
//!
//! An event contains its whole object. The object at a revision is thus its last *version* up to that revision, and no
//! query replays the journal. The tables of the file that still grows are kept in memory.

mod filter;
mod index;
mod key;
mod last_versions;
mod reader;
mod rows;
mod segment;
mod table;
#[cfg(test)]
mod tests;

pub use crate::object_kind::ObjectKind;
pub use filter::Filter;
pub(crate) use index::Index;
pub use key::ObjectKey;
pub use reader::{Entry, History, Order};
