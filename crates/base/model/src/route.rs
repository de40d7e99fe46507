use std::fmt;

use strum::IntoStaticStr;

use crate::{CountryCode, InvalidPlace, Region, Residency, Stamps};

/// An entry of the routing table for countries: the regions that calls to a country leave from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CountryRoute {
    /// The key of the entry in the table.
    pub destination: Destination,
    /// When the entry was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: CountryRouteSpec,
}

/// The settings of a [`CountryRoute`] that clients write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CountryRouteSpec {
    /// The regions that calls leave from, in order of preference; at least one, without duplicates.
    pub regions: Vec<Region>,
    /// Applies when no gateway of these regions accepts a call.
    pub policy: RoutePolicy,
}

/// Decides whether calls may leave from other regions when no gateway of an entry's regions accepts them.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum RoutePolicy {
    /// Tries the regions of the default entry. After the default entry itself, nothing is tried.
    #[default]
    FallBack,
    /// The call fails: no part of it may be in another region. See [`Residency`].
    NeverLeave,
}

/// The key of a routing table entry.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Destination {
    /// Used for countries without an entry, and for trunks without a country.
    Default,
    /// A single country.
    Country(CountryCode),
}

impl CountryRouteSpec {
    /// The regions that the route binds its calls to. Only [`RoutePolicy::NeverLeave`] binds them.
    #[must_use]
    pub fn residency(&self) -> Residency {
        match self.policy {
            RoutePolicy::FallBack => Residency::ANYWHERE,
            RoutePolicy::NeverLeave => Residency::within(self.regions.iter().cloned()),
        }
    }
}

impl RoutePolicy {
    /// The name in the API.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl Destination {
    const DEFAULT: &str = "default";

    /// Parses a country code or the word `default`, in either case.
    ///
    /// # Errors
    /// [`InvalidPlace::Country`] when the text is neither.
    pub fn try_new(text: &str) -> Result<Self, InvalidPlace> {
        if text.eq_ignore_ascii_case(Self::DEFAULT) {
            return Ok(Self::Default);
        }
        CountryCode::try_new(text).map(Self::Country)
    }

    /// The country's code, or `default`.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match self {
            Self::Default => Self::DEFAULT,
            Self::Country(country) => country.as_str(),
        }
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

impl fmt::Debug for Destination {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destination_is_country_or_default() {
        for (text, name) in [("de", "DE"), ("DEFAULT", "default")] {
            let parsed = Destination::try_new(text).map(|destination| destination.to_string());
            assert_eq!(parsed.as_deref(), Ok(name));
        }
        assert!(Destination::try_new("elsewhere").is_err());
        assert!(Destination::try_new("").is_err());
    }
}
