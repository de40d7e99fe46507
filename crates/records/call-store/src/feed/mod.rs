//! Merges the changes of all databases into one feed of ended calls. This module does no I/O.
//!
//! Each database numbers its own changes (`database/feed.rs`), and a cursor has one position for each database.
//! A page takes two rounds:
//!
//! 1. Every database lists the calls that have changed after the cursor's position.
//! 2. Every database returns its *version* of those calls, which is a record or a tombstone.
//!
//! The reader gets the best version of each call, unless the positions show that it has that version already. So it
//! does not matter which databases have copies, or in which order they got them.

mod cursor;
mod merge;
#[cfg(test)]
mod tests;
mod version;

pub use self::cursor::FeedCursor;
pub use self::merge::FeedPage;
pub(crate) use self::merge::{Listings, Merge};
pub use self::version::FeedItem;

/// The most items of one page.
pub const MAX_FEED_PAGE: usize = 1_000;

/// Names a database: the id of its node, or [`POSTGRES`].
pub(crate) type Source = u64;
pub(crate) const POSTGRES: Source = Source::MAX;
