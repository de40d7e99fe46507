//! Keeps changes out of the log while a member cannot read them.
//!
//! `ledger.txt` has a line for each field and each enumerated value of `tandem.events.v1` and the messages that it contains, in the order in which they
//! were added. The test `generated` appends new ones. A release thus knows a prefix of every later ledger, and the length
//! of that prefix is its *level*. The leader checks the encoded envelope, so new features need no code here.

mod ledger;
mod members;

use ledger::LEDGER;
pub(crate) use ledger::field_type;
pub(crate) use members::MemberLevels;

/// How much of `tandem.events.v1` a release can read. Later releases have the same level or a higher one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SchemaLevel(u32);

impl SchemaLevel {
    /// The level that every release can read. A member counts with it until it has reported its own.
    pub const FIRST: Self = Self(540);

    /// The level of the oldest release that runs in one cluster with this one, which is [`Self::OLDEST_PEER_RELEASE`].
    pub const OLDEST_PEER: Self = Self(635);

    /// The release before this one.
    pub const OLDEST_PEER_RELEASE: &str = "0.4.0";

    /// A reported level; at least [`Self::FIRST`].
    #[must_use]
    pub fn new(number: u32) -> Self {
        Self(number).max(Self::FIRST)
    }

    /// The level of this release.
    #[must_use]
    pub fn own() -> Self {
        LEDGER.level
    }

    /// Whether a node of this level is too old to run in one cluster with this release.
    #[must_use]
    pub fn is_too_old(self) -> bool {
        self < Self::OLDEST_PEER
    }

    /// The level in reports.
    #[must_use]
    pub fn number(self) -> u32 {
        self.0
    }
}
