//! Resolves the id of a trunk or route set, and moves a call from one trunk of its set to another.
//!
//! A *route set* stands in for a trunk. It has *routes*, each with a prefix of called numbers and the trunks for it,
//! which are ordered by priority and weight.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use rand::seq::IndexedRandom as _;
use tandem_call_log::DialAttempt;
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::route_sets::{all_trunks, called_number, matched_form, route_of, trunks_of};
use tandem_model::{
    CountryCode, FailoverPolicy, IncludeHeaders, MediaConfig, MediaEncryption, OutboundTrunk,
    OutboundTrunkSpec, PhoneNumber, RouteSet, Timestamp, TrunkId, international_prefix,
};

/// The number of counters of calls. Routes that share one keep their weights, but less evenly.
const COUNTERS: usize = 256;

/// The trunks that a route set offers for one call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrunkRoute {
    /// The set that the requester has named.
    pub set: TrunkId,
    /// The trunks that the call has not tried, preferred first. Until a gateway has chosen, the call's trunk is the first.
    pub untried: Vec<TrunkId>,
    /// The set's setting; `None` for the default.
    pub attempt_timeout: Option<Duration>,
    /// The set's setting.
    pub failover: FailoverPolicy,
    /// The request's own headers, media, host in From and destination country.
    pub overrides: OutboundTrunkSpec,
    /// The calling number, if it was taken from the trunk. Another trunk then shows a number of its own.
    pub trunk_number: Option<PhoneNumber>,
}

/// The attempts that a call has made before another gateway passed it on.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct EarlierAttempts {
    /// For the call's record, oldest first.
    pub attempts: Vec<DialAttempt>,
    /// `None` if the call has not begun.
    pub invite: Option<EarlierInvite>,
}

/// The state of a call that has sent an INVITE. Its next gateway continues its record and its `Call-ID`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EarlierInvite {
    /// The start in the call's record.
    pub started: Timestamp,
    /// The time since then, which counts against the call's timeouts.
    pub elapsed: Duration,
    /// The `Call-ID` header.
    pub sip_call_id: Box<str>,
    /// The last `CSeq` number.
    pub sequence: u32,
    /// Whether the next gateway sends the same INVITE to the same trunk, because the earlier one has lost its path there.
    pub is_repeated: bool,
}

/// The trunk with which a call begins.
#[derive(Clone, Debug)]
pub struct NamedTrunk {
    /// The named trunk, or the preferred one of the named set.
    pub trunk: Arc<OutboundTrunk>,
    /// The called number, without the prefix of international calls.
    pub number: PhoneNumber,
    /// One of the trunk's numbers, at random; `None` if it has none.
    pub from_number: Option<PhoneNumber>,
    /// Set if a route set was named.
    pub route: Option<Box<TrunkRoute>>,
}

/// Resolves the ids that calls name, and counts the calls of each route, so that the weights hold.
pub struct TrunkRouter {
    /// The calls so far, by a hash of set and route. The count decides which trunk comes first.
    turns: [AtomicU64; COUNTERS],
}

impl Default for TrunkRouter {
    fn default() -> Self {
        // Random starts keep the nodes of a cluster from choosing the same trunk at the same time.
        let turns = std::array::from_fn(|_| AtomicU64::new(rand::random()));
        Self { turns }
    }
}

impl TrunkRouter {
    /// Returns `None` if the id is not that of a trunk or set that the project may choose, or if the set has no route for the number.
    #[must_use]
    pub fn resolve(
        &self,
        catalog: &ProjectCatalog,
        id: &TrunkId,
        dialled: &PhoneNumber,
    ) -> Option<NamedTrunk> {
        self.resolve_counting(catalog, id, dialled, 1)
    }

    /// The next result of [`Self::resolve`], without counting a call. Without a number, a set offers the trunks of all its routes.
    #[must_use]
    pub fn preview(
        &self,
        catalog: &ProjectCatalog,
        id: &TrunkId,
        dialled: &PhoneNumber,
    ) -> Option<NamedTrunk> {
        match catalog.route_set(id) {
            Some(set) if dialled.as_str().is_empty() && !catalog.is_lent_indirectly(id) => {
                NamedTrunk::of_set(set, &all_trunks(catalog, set), dialled.clone())
            }
            Some(_) | None => self.resolve_counting(catalog, id, dialled, 0),
        }
    }

    /// Counts `calls` for the route of a set.
    fn resolve_counting(
        &self,
        catalog: &ProjectCatalog,
        id: &TrunkId,
        dialled: &PhoneNumber,
        calls: u64,
    ) -> Option<NamedTrunk> {
        if catalog.is_lent_indirectly(id) {
            return None;
        }
        if let Some(set) = catalog.route_set(id) {
            let number = called_number(catalog, set, dialled);
            let turn = self.turns(set, &number).fetch_add(calls, Ordering::Relaxed);
            return NamedTrunk::of_set(set, &trunks_of(catalog, set, &number, turn), number);
        }
        let trunk = catalog.outbound_trunk(id)?;
        Some(NamedTrunk {
            trunk: Arc::clone(trunk),
            number: dialled.without_prefix(international_prefix(trunk.spec.options.as_deref())),
            from_number: trunk.spec.numbers.choose(&mut rand::rng()).cloned(),
            route: None,
        })
    }

    /// Like [`Self::resolve`], for an emergency number. It matches no prefix, so all trunks of a set are tried: first those
    /// of the caller's country, and among equals those of the default route.
    #[must_use]
    pub fn resolve_emergency(
        &self,
        catalog: &ProjectCatalog,
        id: &TrunkId,
        number: &PhoneNumber,
        home: Option<CountryCode>,
    ) -> Option<NamedTrunk> {
        let Some(set) = catalog.route_set(id) else {
            return self.resolve(catalog, id, number);
        };
        let mut trunks = all_trunks(catalog, set);
        trunks.sort_by_key(|trunk| home.is_some() && trunk.spec.home_country() != home);
        NamedTrunk::of_set(set, &trunks, number.clone())
    }

    fn turns(&self, set: &RouteSet, number: &PhoneNumber) -> &AtomicU64 {
        let mut hasher = DefaultHasher::new();
        set.id.hash(&mut hasher);
        let route = route_of(set, &matched_form(number));
        route.map(|route| &route.prefix).hash(&mut hasher);
        &self.turns[hasher.finish() as usize % COUNTERS]
    }
}

impl NamedTrunk {
    /// Shows the first number of the trunk, in place of a random one.
    #[must_use]
    pub fn with_first_number(mut self) -> Self {
        self.from_number = self
            .trunk
            .spec
            .numbers
            .first()
            .cloned()
            .or(self.from_number);
        if let Some(route) = &mut self.route {
            route.trunk_number.clone_from(&self.from_number);
        }
        self
    }

    fn of_set(set: &RouteSet, trunks: &[&Arc<OutboundTrunk>], number: PhoneNumber) -> Option<Self> {
        let trunk = Arc::clone(trunks.first()?);
        // A trunk without numbers shows one of the next trunk.
        let mut numbers = trunks.iter().map(|trunk| &trunk.spec.numbers);
        let from_number = numbers.find_map(|numbers| numbers.choose(&mut rand::rng()).cloned());
        let route = TrunkRoute {
            set: set.id.clone(),
            untried: trunks.iter().map(|trunk| trunk.id.clone()).collect(),
            attempt_timeout: set.spec.attempt_timeout,
            failover: set.spec.failover.clone(),
            overrides: OutboundTrunkSpec::default(),
            trunk_number: from_number.clone(),
        };
        Some(Self {
            trunk,
            number,
            from_number,
            route: Some(Box::new(route)),
        })
    }
}

impl TrunkRoute {
    /// The settings of a trunk, with the request's own ones applied.
    pub(crate) fn spec_of(&self, trunk: &OutboundTrunk) -> OutboundTrunkSpec {
        let own = &self.overrides;
        let mut spec = trunk.spec.clone();
        spec.headers.literal.extend(own.headers.literal.clone());
        if own.headers.include != IncludeHeaders::None {
            spec.headers.include = own.headers.include;
        }
        if spec.from_host.is_empty() {
            spec.from_host.clone_from(&own.from_host);
        }
        spec.destination_country = own.destination_country.or(spec.destination_country);
        let stored = MediaConfig::with_legacy(spec.media.as_ref(), spec.media_encryption);
        // The deprecated field has been merged into `media`. `Disable` is its unset value.
        spec.media_encryption = MediaEncryption::Disable;
        spec.media = Some(stored.overlaid(own.media.clone().unwrap_or_default()));
        spec
    }

    /// The calling number over a trunk. A number that the requester has chosen stays. An emergency call shows the trunk's
    /// first number, because that has the operator's address.
    pub(crate) fn number_at(
        &mut self,
        trunk: &OutboundTrunk,
        shown: &PhoneNumber,
        is_emergency: bool,
    ) -> PhoneNumber {
        let numbers = &trunk.spec.numbers;
        if self.trunk_number.as_ref() != Some(shown) || numbers.contains(shown) {
            return shown.clone();
        }
        let number = if is_emergency {
            numbers.first()
        } else {
            numbers.choose(&mut rand::rng())
        };
        let number = number.unwrap_or(shown);
        self.trunk_number = Some(number.clone());
        number.clone()
    }
}
