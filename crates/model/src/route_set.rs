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
