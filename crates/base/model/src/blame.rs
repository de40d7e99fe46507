//! The parties that can make a call fail.

/// The party responsible for a [`ReasonCode`](crate::ReasonCode). Statistics, metrics, spans and the console judge calls by it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Blame {
    /// No failure: somebody has chosen this end, or the callee is busy or absent.
    Nobody,
    /// The person or API client that began the call has asked for something wrong or forbidden.
    Caller,
    /// The SIP peer, which may also be a PBX or a phone, or the network that leads to it.
    Carrier,
    /// An agent, a bot, a TwiML application or a routing callback.
    Application,
    /// Tandem itself, its capacity or its settings.
    Node,
}

impl Blame {
    /// The stable name in the API.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Nobody => "nobody",
            Self::Caller => "caller",
            Self::Carrier => "carrier",
            Self::Application => "application",
            Self::Node => "node",
        }
    }
}
