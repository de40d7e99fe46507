//! The country routes that apply to one outbound call.
//!
//! A call over a lent trunk obeys the routes of its lender, who answers to the carrier for where calls come from. The
//! project's own routes can only narrow these.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    CountryCode, CountryRoute, Destination, Region, Residency, RoutePolicy, TrunkId,
};

/// The reason for trying a region.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PlacementReason {
    /// The request prefers the region, and the country routes allow it.
    Preferred,
    /// The country's own route names the region.
    Entry,
    /// The default route names the region, and the country has no route.
    DefaultEntry,
    /// The default route names the region, and no gateway in the country's own regions takes the call.
    FellBack,
    /// No gateway in the country's own regions takes the call, and there is no default route.
    Nearest,
    /// No route applies: every region may serve, first that of the call's room or of the deciding node.
    Unrestricted,
    /// The call is inbound, and its carrier may send it to the region.
    Inbound,
}

/// The routes of a call's project, and those of its trunk's lender.
pub(crate) struct CountryRoutes<'a> {
    own: Entries<'a>,
    lender: Entries<'a>,
}

/// What one table of routes has for a country.
#[derive(Default)]
struct Entries<'a> {
    of_country: Option<&'a CountryRoute>,
    default: Option<&'a CountryRoute>,
}

impl<'a> CountryRoutes<'a> {
    pub(crate) fn of_call(
        catalog: &'a ProjectCatalog,
        trunk: Option<&TrunkId>,
        country: Option<CountryCode>,
    ) -> Self {
        let lent = trunk.filter(|id| catalog.is_lent(id));
        let lent = lent.and_then(|id| catalog.outbound_trunk(id));
        let lender = lent.map(|lent| {
            // A request can name another country, and must not escape the lender's route by that.
            let country = lent.spec.destination_country.or(country);
            Entries::find(country, |destination| catalog.lender_route(destination))
        });
        Self {
            own: Entries::find(country, |destination| catalog.country_route(destination)),
            lender: lender.unwrap_or_default(),
        }
    }

    /// The regions that the call never leaves; `None` if the two routes have none in common.
    pub(crate) fn residency(&self) -> Option<Residency> {
        self.own.residency().intersection(&self.lender.residency())
    }

    /// The regions from which the call may leave, best first; `None` for all.
    pub(crate) fn regions(&self) -> Option<Vec<(&'a Region, PlacementReason)>> {
        let Some(allowed) = self.lender.regions() else {
            return self.own.regions();
        };
        let mut narrowed = self.own.regions().unwrap_or_default();
        narrowed.retain(|(region, _)| allowed.iter().any(|(other, _)| other == region));
        // A route with `never_leave` still holds then, by the call's residency.
        if narrowed.is_empty() || self.own.falls_back_anywhere() {
            let others = allowed
                .into_iter()
                .filter(|(region, _)| narrowed.iter().all(|(other, _)| other != region));
            narrowed.extend(Vec::from_iter(others));
        }
        Some(narrowed)
    }

    /// Whether the call may leave from any other region if those of [`Self::regions`] have no gateway for it.
    pub(crate) fn falls_back_anywhere(&self) -> bool {
        let tables = [&self.own, &self.lender];
        tables.iter().any(|entries| entries.falls_back_anywhere())
            && tables
                .iter()
                .all(|entries| entries.falls_back_anywhere() || entries.is_empty())
    }
}

impl<'a> Entries<'a> {
    fn find(
        country: Option<CountryCode>,
        route: impl Fn(Destination) -> Option<&'a Arc<CountryRoute>>,
    ) -> Self {
        let route = |destination| route(destination).map(Arc::as_ref);
        Self {
            of_country: country.map(Destination::Country).and_then(route),
            default: route(Destination::Default),
        }
    }

    fn is_empty(&self) -> bool {
        self.of_country.is_none() && self.default.is_none()
    }

    fn falls_back_anywhere(&self) -> bool {
        let may_fall_back = |route: &CountryRoute| route.spec.policy == RoutePolicy::FallBack;
        self.default.is_none() && self.of_country.is_some_and(may_fall_back)
    }

    fn residency(&self) -> Residency {
        self.of_country
            .map_or(Residency::ANYWHERE, |route| route.spec.residency())
    }

    fn regions(&self) -> Option<Vec<(&'a Region, PlacementReason)>> {
        let with_reason = |route: &'a CountryRoute, reason: PlacementReason| {
            route
                .spec
                .regions
                .iter()
                .map(move |region| (region, reason))
        };
        let Some(first) = self.of_country else {
            return Some(with_reason(self.default?, PlacementReason::DefaultEntry).collect());
        };
        let fallback = self
            .default
            .filter(|_| first.spec.policy == RoutePolicy::FallBack)
            .into_iter()
            .flat_map(|default| with_reason(default, PlacementReason::FellBack))
            .filter(|(region, _)| !first.spec.regions.contains(region));
        Some(
            with_reason(first, PlacementReason::Entry)
                .chain(fallback)
                .collect(),
        )
    }
}
