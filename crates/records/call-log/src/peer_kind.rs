//! The kinds of calls that a bill tells apart.

use strum::{EnumString, IntoStaticStr};

/// The other end of an answered call. It is noted at the answer, because a trunk may be gone when the bill is made.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum PeerKind {
    /// A trunk that the operator has lent to the call's project.
    LentCarrier,
    /// A trunk of the call's project, or one inside the request for the call.
    OwnCarrier,
    /// A phone with a SIP account, or the node itself in an attended transfer.
    Extension,
}

impl PeerKind {
    /// The name in stored records and statistics.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}
