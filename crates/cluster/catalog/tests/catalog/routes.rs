//! The routing table for countries.

use tandem_catalog::{ClusterCatalog, Command, Event};
use tandem_model::{CountryRouteSpec, Destination, Region, RoutePolicy};

use crate::support::Harness;

fn destination(text: &str) -> Destination {
    Destination::try_new(text).expect("a destination")
}

fn set(country: &str, regions: &[&str], policy: RoutePolicy) -> Command {
    let region = |text: &&str| Region::try_new(text).expect("a region");
    let spec = CountryRouteSpec {
        regions: regions.iter().map(region).collect(),
        policy,
    };
    Command::SetCountryRoute(destination(country), Box::new(spec))
}

fn names(catalog: &ClusterCatalog) -> Vec<String> {
    let routes = catalog.default_project().country_routes();
    routes.map(|route| route.destination.to_string()).collect()
}

#[test]
fn route_lifecycle() {
    let mut harness = Harness::default();
    harness.accepts(&set("DE", &["eu-central"], RoutePolicy::FallBack));
    let events = harness.accepts(&set("DE", &["eu-west"], RoutePolicy::NeverLeave));
    let [Event::CountryRouteSet(route)] = events.as_slice() else {
        panic!("{events:?}");
    };
    assert!(route.stamps.created_at < route.stamps.updated_at);
    assert_eq!(route.spec.policy, RoutePolicy::NeverLeave);

    // Setting the same entry again is not recorded.
    assert!(
        harness
            .accepts(&set("DE", &["eu-west"], RoutePolicy::NeverLeave))
            .is_empty()
    );
    harness.accepts(&set("FR", &["eu-west"], RoutePolicy::FallBack));
    harness.accepts(&set("default", &["us-east"], RoutePolicy::FallBack));
    assert_eq!(names(&harness.catalog), ["default", "DE", "FR"]);
    assert_eq!(harness.catalog.default_project().object_count(), 3);

    harness.accepts(&Command::DeleteCountryRoute(destination("DE")));
    assert_eq!(names(&harness.catalog), ["default", "FR"]);
    let text = harness.refuses(&Command::DeleteCountryRoute(destination("DE")));
    assert_eq!(text, "requested country route does not exist");

    let objects = harness.catalog.default_project().country_routes().cloned();
    let restored = ClusterCatalog::restored(
        harness.catalog.revision(),
        objects.map(Event::CountryRouteSet).collect::<Vec<_>>(),
    );
    assert!(
        restored
            .default_project()
            .country_routes()
            .eq(harness.catalog.default_project().country_routes())
    );
}

#[test]
fn invalid_routes_are_refused() {
    let mut harness = Harness::default();
    let many: Vec<String> = (0..17).map(|number| format!("region-{number}")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    let cases = [
        (
            set("DE", &[], RoutePolicy::FallBack),
            "regions is empty: list the regions for calls to DE, or delete the entry",
        ),
        (
            set("DE", &["a", "b", "a"], RoutePolicy::FallBack),
            "regions has a twice: remove one of them",
        ),
        (
            set("DE", &many, RoutePolicy::FallBack),
            "regions has 17 names, and the maximum is 16: remove some",
        ),
        (
            set("default", &["a"], RoutePolicy::NeverLeave),
            "policy never_leave has no effect on the default entry: leave it out",
        ),
    ];
    for (command, text) in cases {
        assert_eq!(harness.refuses(&command), text);
    }
}
