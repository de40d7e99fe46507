//! The parties that can make a call fail.

use strum::IntoStaticStr;

/// The party responsible for a [`ReasonCode`](crate::ReasonCode). Statistics, metrics, spans and the console judge calls by it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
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
        self.into()
    }
}
