use std::ops::RangeInclusive;
use std::time::Duration;

use crate::{IdSuffix, Stamps, TrunkId};

/// Chooses the outbound trunks of a call: by the longest prefix of the called number, then by priority and weight.
///
/// The id has the type of a trunk's id, so that every field that names an outbound trunk can name a route set.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RouteSet {
    /// The id in the API. No trunk has the same id.
    pub id: TrunkId,
    /// When the set was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: RouteSetSpec,
}

/// The settings of a [`RouteSet`] that clients write.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RouteSetSpec {
    /// A label for people.
    pub name: Box<str>,
    /// Free text for programs.
    pub metadata: Box<str>,
    /// At least one route, in the client's order. No two have the same prefix.
    pub routes: Vec<PrefixRoute>,
    /// How long a trunk may stay silent before the next one is tried; `None` uses the default.
    pub attempt_timeout: Option<Duration>,
    /// The refusals after which the next trunk is tried.
    pub failover: FailoverPolicy,
}

/// The refusals that count against a trunk, and move a call to the next one.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct FailoverPolicy {
    /// Each range is one status, or a whole class such as 500 to 599. Empty stands for the default.
    statuses: Vec<RangeInclusive<u16>>,
    follows_early_media: bool,
}

/// Why texts are not the statuses of a [`FailoverPolicy`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidFailoverStatus {
    /// An entry of no known form.
    #[error("{0:?} is no status of a refusal: write 400 to 699, or a class such as 5xx")]
    Entry(String),
    /// The list has this many entries.
    #[error("{0} statuses are listed, and the maximum is {max}: write classes such as 5xx", max = FailoverPolicy::MAX_STATUSES)]
    TooMany(usize),
}

impl FailoverPolicy {
    const MAX_STATUSES: usize = 32;
    /// No credit, a refused account, a timeout, and the faults of servers.
    const DEFAULT_STATUSES: [RangeInclusive<u16>; 3] = [402..=403, 408..=408, 500..=599];

    /// Parses statuses such as `403` and `5xx`. Without any, the policy has 402, 403, 408 and 5xx.
    ///
    /// # Errors
    /// [`InvalidFailoverStatus`].
    pub fn try_new(
        statuses: &[impl AsRef<str>],
        follows_early_media: bool,
    ) -> Result<Self, InvalidFailoverStatus> {
        if statuses.len() > Self::MAX_STATUSES {
            return Err(InvalidFailoverStatus::TooMany(statuses.len()));
        }
        let parse = |text: &str| {
            status_range(text).ok_or_else(|| InvalidFailoverStatus::Entry(text.to_owned()))
        };
        let statuses = statuses.iter().map(|text| parse(text.as_ref()));
        Ok(Self {
            statuses: statuses.collect::<Result<_, _>>()?,
            follows_early_media,
        })
    }

    /// The listed statuses, as [`Self::try_new`] reads them.
    #[must_use]
    pub fn to_texts(&self) -> Vec<String> {
        let text = |range: &RangeInclusive<u16>| match range.len() {
            1 => range.start().to_string(),
            _ => format!("{}xx", range.start() / 100),
        };
        self.statuses.iter().map(text).collect()
    }

    /// Whether a final status counts against the trunk.
    #[must_use]
    pub fn counts(&self, status: u16) -> bool {
        let statuses = match &self.statuses[..] {
            [] => &Self::DEFAULT_STATUSES[..],
            listed => listed,
        };
        statuses.iter().any(|range| range.contains(&status))
    }

    /// Whether a call may still go on to the next trunk after a 183 response. Carriers also use 183 to play an
    /// announcement before they refuse a call.
    #[must_use]
    pub fn follows_early_media(&self) -> bool {
        self.follows_early_media
    }
}

fn status_range(text: &str) -> Option<RangeInclusive<u16>> {
    let (first, count) = match text.to_ascii_lowercase().strip_suffix("xx") {
        Some(class) => (class.parse::<u16>().ok()?.checked_mul(100)?, 100),
        None => (text.parse().ok()?, 1),
    };
    (400..700)
        .contains(&first)
        .then(|| first..=first + count - 1)
}

/// The targets for the called numbers that begin with a prefix.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct PrefixRoute {
    /// `+` and 1 to 15 digits, such as `+49`. The empty prefix matches every destination.
    pub prefix: Box<str>,
    /// At least one target. No two have the same id.
    pub targets: Vec<RouteTarget>,
}

/// One choice of a [`PrefixRoute`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RouteTarget {
    /// An outbound trunk or another route set. It exists, and no set leads back to itself.
    pub id: TrunkId,
    /// Targets with a lower value are tried first, as in DNS SRV records (RFC 2782).
    pub priority: u16,
    /// The share of calls among the targets of the same priority; at least 1 in a stored set.
    pub weight: u16,
}

impl RouteSet {
    /// Prefix of the identifiers that Tandem generates for route sets.
    pub const ID_PREFIX: &'static str = "SRS_";

    /// The longest chain of sets that name each other, including the first. A call follows such a chain recursively.
    pub const MAX_DEPTH: usize = 4;

    /// Generates an identifier from 128 random bits.
    #[must_use]
    pub fn id_from_random(random: u128) -> TrunkId {
        let suffix = IdSuffix::from_random(random);
        let text = [Self::ID_PREFIX, suffix.as_str()].concat();
        TrunkId::try_new(text).expect("16 bytes are a valid identifier")
    }
}

impl RouteSetSpec {
    /// The ids of the targets of all routes. An id is repeated if several routes name it.
    pub fn target_ids(&self) -> impl Iterator<Item = &TrunkId> {
        let targets = self.routes.iter().flat_map(|route| &route.targets);
        targets.map(|target| &target.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failover_statuses() {
        let policy = FailoverPolicy::try_new(&["404", "5XX"], false).expect("valid");
        assert_eq!(policy.to_texts(), ["404", "5xx"]);
        let counted = [403, 404, 500, 599, 600].map(|status| policy.counts(status));
        assert_eq!(counted, [false, true, true, true, false]);
        for wrong in ["", "200", "3xx", "700", "40x", "655xx"] {
            assert!(FailoverPolicy::try_new(&[wrong], false).is_err(), "{wrong}");
        }
    }
}
