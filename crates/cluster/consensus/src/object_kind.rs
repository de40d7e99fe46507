//! The kinds of catalog objects that the history can be searched for.

/// The kinds of objects. The index stores these numbers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ObjectKind {
    /// A trunk for inbound calls.
    InboundTrunk = 0,
    /// A trunk for outbound calls.
    OutboundTrunk = 1,
    /// A dispatch rule.
    DispatchRule = 2,
    /// A country route; its id is the country's code, or `default`.
    CountryRoute = 3,
    /// A webhook.
    Webhook = 4,
    /// A SIP account.
    Account = 5,
    /// A route set.
    RouteSet = 6,
    /// A project with its settings. Only the history of the default project has these.
    Project = 7,
}

impl ObjectKind {
    /// The kinds that each project has.
    pub(crate) const ALL: [Self; 7] = [
        Self::InboundTrunk,
        Self::OutboundTrunk,
        Self::DispatchRule,
        Self::CountryRoute,
        Self::Webhook,
        Self::Account,
        Self::RouteSet,
    ];

    pub(crate) fn bit(self) -> u8 {
        1 << self as u8
    }
}
