//! The kinds of calls that a bill tells apart.

/// The other end of an answered call. It is noted at the answer, because a trunk may be gone when the bill is made.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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
        match self {
            Self::LentCarrier => "lent-carrier",
            Self::OwnCarrier => "own-carrier",
            Self::Extension => "extension",
        }
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        [Self::LentCarrier, Self::OwnCarrier, Self::Extension]
            .into_iter()
            .find(|kind| kind.name() == name)
    }
}
