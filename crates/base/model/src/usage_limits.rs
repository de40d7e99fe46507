use crate::AllowedDestinations;

/// The destinations and the volume of calls that a trunk or an API key is limited to.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct UsageLimits {
    /// For an inbound trunk, the destinations that its calls may be transferred to.
    pub destinations: AllowedDestinations,
    /// The volume of calls.
    pub quota: Quota,
}

/// Limits on calls, for the whole cluster. 0 is the default and means no limit. A day begins at 00:00 UTC.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Quota {
    /// Calls that begin in a day, answered or not.
    pub calls_per_day: u32,
    /// Minutes between answer and end, of all calls in a day.
    pub minutes_per_day: u32,
    /// Calls that ring or talk.
    pub concurrent_calls: u32,
    /// Calls that begin in a second.
    pub calls_per_second: u32,
}

impl Quota {
    /// Whether no limit is set.
    #[must_use]
    pub fn is_unlimited(self) -> bool {
        self == Self::default()
    }
}

impl UsageLimits {
    /// `None` if all settings have their default.
    #[must_use]
    pub fn if_set(&self) -> Option<&Self> {
        (!self.destinations.is_empty() || !self.quota.is_unlimited()).then_some(self)
    }
}
