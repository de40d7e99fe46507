use std::fmt;
use std::sync::Arc;

use crate::Region;

/// The regions that may have any part of a call: signalling, audio, room, agent, recording, copies and records.
///
/// Clones are cheap, and the default allows every region.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Residency(Option<Arc<[Region]>>);

impl Residency {
    /// No restriction.
    pub const ANYWHERE: Self = Self(None);

    /// Only these regions. Without any, there is no restriction, as in all messages and files.
    pub fn within(regions: impl IntoIterator<Item = Region>) -> Self {
        let mut regions: Vec<Region> = regions.into_iter().collect();
        regions.sort();
        regions.dedup();
        Self((!regions.is_empty()).then(|| regions.into()))
    }

    /// Reads the names in a message of another node.
    ///
    /// # Errors
    /// [`InvalidPlace::Region`](crate::InvalidPlace::Region) for a malformed name. Skipping it could lift the restriction.
    pub fn from_names(names: &[String]) -> Result<Self, crate::InvalidPlace> {
        let regions = names.iter().map(|name| Region::try_new(name));
        Ok(Self::within(regions.collect::<Result<Vec<_>, _>>()?))
    }

    /// The allowed regions, sorted; empty if there is no restriction.
    #[must_use]
    pub fn regions(&self) -> &[Region] {
        self.0.as_deref().unwrap_or_default()
    }

    /// The names of [`Self::regions`], for a message.
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        let regions = self.regions().iter();
        regions.map(|region| region.as_str().to_owned()).collect()
    }

    /// Whether some regions are forbidden.
    #[must_use]
    pub fn is_restricted(&self) -> bool {
        self.0.is_some()
    }

    /// Whether a node of this region is allowed. A node without a region is outside every restriction.
    #[must_use]
    pub fn allows(&self, region: Option<&Region>) -> bool {
        !self.is_restricted() || region.is_some_and(|region| self.regions().contains(region))
    }

    /// The regions that both allow; `None` if they have none in common.
    #[must_use]
    pub fn intersection(&self, other: &Self) -> Option<Self> {
        if !self.is_restricted() {
            return Some(other.clone());
        }
        let own = self.regions().iter();
        let common = Self::within(own.filter(|region| other.allows(Some(region))).cloned());
        common.is_restricted().then_some(common)
    }
}

/// `anywhere`, or the names with commas between them.
impl fmt::Display for Residency {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.is_restricted() {
            return formatter.write_str("anywhere");
        }
        formatter.write_str(&self.names().join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn within(names: &[&str]) -> Residency {
        Residency::within(names.iter().map(|name| Region::try_new(name).unwrap()))
    }

    #[test]
    fn node_without_region_is_outside_every_restriction() {
        assert!(Residency::ANYWHERE.allows(None));
        assert!(!within(&["eu"]).allows(None));
    }

    #[test]
    fn disjoint_regions_do_not_lift_the_restriction() {
        let eu = within(&["eu"]);
        assert_eq!(eu.intersection(&within(&["us"])), None);
        assert_eq!(eu.intersection(&within(&["us", "eu"])), Some(eu.clone()));
        assert_eq!(eu.intersection(&Residency::ANYWHERE), Some(eu.clone()));
        assert_eq!(Residency::ANYWHERE.intersection(&eu), Some(eu));
    }
}
