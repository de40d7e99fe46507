use std::time::Duration;

/// Registration of an outbound trunk at its provider, which then sends calls here (RFC 3261 §10).
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Registration {
    /// The registrar's host, with an optional port; empty uses the trunk's address.
    pub registrar: Box<str>,
    /// Requested lifetime; an hour by default.
    pub expires: Option<Duration>,
    /// The user in the address-of-record and in the Contact; empty uses the trunk's username.
    pub user: Box<str>,
}

impl Registration {
    /// Requested lifetime of a registration without `expires`.
    pub const USUAL_EXPIRES: Duration = Duration::from_secs(3600);
}
