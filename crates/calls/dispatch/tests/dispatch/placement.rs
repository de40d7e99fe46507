//! Outbound calls leave only from gateways that the country routes allow.

use std::sync::Arc;
use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::*;
use tandem_catalog::{Event, ProjectCatalog};
use tandem_dispatch::placement::{
    DecidingNode, GatewayState, GatewayView, Load, Outcome, Placed, PlacementReason,
    PlacementRequest, RoomGateway, place_inbound,
};
use tandem_model::{
    CountryCode, CountryRoute, CountryRouteSpec, Destination, ReasonCode, Region, Residency,
    RoutePolicy, Stamps, TrunkId,
};

use RoutePolicy::{FallBack, NeverLeave};

static ANYWHERE: Residency = Residency::ANYWHERE;

fn region(text: &str) -> Region {
    Region::try_new(text).expect("a region")
}

fn country(text: &str) -> CountryCode {
    CountryCode::try_new(text).expect("a country")
}

fn table(entries: &[(&str, &[&str], RoutePolicy)]) -> ProjectCatalog {
    let entries = entries.iter().map(|(destination, regions, policy)| {
        Event::CountryRouteSet(Arc::new(CountryRoute {
            destination: Destination::try_new(destination).expect("a destination"),
            stamps: Stamps::default(),
            spec: CountryRouteSpec {
                regions: regions.iter().map(|text| region(text)).collect(),
                policy: *policy,
            },
        }))
    });
    ProjectCatalog::default().assuming(&Vec::from_iter(entries))
}

fn ready(calls: u32) -> GatewayState {
    GatewayState::Ready(Load {
        calls,
        most_calls: 100,
        cpu_permille: 0,
        is_overloaded: false,
    })
}

fn gateway(node: u64, place: &str, state: GatewayState) -> GatewayView {
    GatewayView {
        node,
        region: Some(region(place)),
        countries: Vec::new(),
        source_ips: Vec::new(),
        lost_trunks: Vec::new(),
        state,
    }
}

fn here() -> DecidingNode {
    DecidingNode {
        node: 9,
        region: Some(region("us")),
    }
}

fn to(text: &str) -> PlacementRequest<'_> {
    PlacementRequest {
        trunk: None,
        country: (!text.is_empty()).then(|| country(text)),
        region: None,
        residency: &ANYWHERE,
        source_ip: None,
        room_gateway: None,
        call: "SCL_1",
    }
}

/// A call into a room at gateway 1.
fn into_room(country: &str, unreported_calls: u32) -> PlacementRequest<'_> {
    PlacementRequest {
        room_gateway: Some(RoomGateway {
            node: 1,
            unreported_calls,
        }),
        ..to(country)
    }
}

/// Gateways with higher numbers are nearer.
fn place(
    table: &ProjectCatalog,
    request: &PlacementRequest<'_>,
    gateways: &[GatewayView],
    here: &DecidingNode,
) -> Placed {
    let round_trip = |node| Duration::from_millis(100 - node);
    tandem_dispatch::placement::place(table, request, gateways, here, round_trip)
}

fn chosen(placed: &Placed) -> (u64, PlacementReason) {
    let placement = placed.outcome.as_ref().expect("a gateway");
    (placement.node, placement.reason)
}

#[test]
fn gateway_without_a_path_is_the_last_choice() {
    let table = table(&[("DE", &["eu"], NeverLeave), ("FR", &["eu"], FallBack)]);
    let trunk = TrunkId::try_new("ST_1").expect("an id");
    let mut gateways = [
        gateway(1, "eu", ready(0)),
        gateway(2, "eu", ready(50)),
        gateway(3, "us", ready(0)),
    ];
    let place = |gateways: &[GatewayView], country, trunk| {
        let request = PlacementRequest {
            trunk,
            ..to(country)
        };
        place(&table, &request, gateways, &here())
    };
    gateways[0].lost_trunks.push(trunk.clone());
    let placed = place(&gateways, "DE", Some(&trunk));
    let outcomes = [(1, Outcome::PathLost), (2, Outcome::Chosen)];
    assert_eq!(placed.steps[0].gateways, outcomes);
    assert_eq!(chosen(&place(&gateways, "DE", None)).0, 1);

    gateways[1].lost_trunks.push(trunk.clone());
    assert_eq!(chosen(&place(&gateways, "DE", Some(&trunk))).0, 1);
    assert_eq!(chosen(&place(&gateways, "FR", Some(&trunk))).0, 3);
}

#[test]
fn first_region_with_free_gateway_wins() {
    let table = table(&[
        ("DE", &["eu", "uk"], NeverLeave),
        ("FR", &["eu"], FallBack),
        ("default", &["us"], FallBack),
    ]);
    let mut gateways = [
        gateway(1, "eu", ready(10)),
        gateway(2, "uk", ready(0)),
        gateway(3, "us", ready(0)),
    ];
    let place = |gateways: &[GatewayView], country| place(&table, &to(country), gateways, &here());
    assert_eq!(chosen(&place(&gateways, "DE")), (1, PlacementReason::Entry));
    assert_eq!(
        chosen(&place(&gateways, "JP")),
        (3, PlacementReason::DefaultEntry)
    );
    assert_eq!(
        chosen(&place(&gateways, "")),
        (3, PlacementReason::DefaultEntry)
    );

    gateways[0].state = GatewayState::Draining;
    assert_eq!(chosen(&place(&gateways, "DE")), (2, PlacementReason::Entry));
    assert_eq!(
        chosen(&place(&gateways, "FR")),
        (3, PlacementReason::FellBack)
    );

    gateways[1].state = ready(100);
    let refused = place(&gateways, "DE").outcome.expect_err("nobody");
    assert_eq!(refused.reason, ReasonCode::GatewaysFull);
    assert_eq!(
        refused.to_string(),
        "no gateway is available for the call to DE: eu: 1 draining; uk: 1 full"
    );
}

#[test]
fn route_without_a_default_falls_back_to_the_nearest_region() {
    let table = table(&[("DE", &["eu"], FallBack), ("FR", &["eu"], NeverLeave)]);
    let mut gateways = [(1, "eu"), (2, "us"), (4, "uk"), (3, "ap")]
        .map(|(node, region)| gateway(node, region, ready(0)));
    let mut order = Vec::new();
    for lost in 0..gateways.len() {
        order.push(chosen(&place(&table, &to("DE"), &gateways, &here())));
        gateways[lost].state = GatewayState::Away;
        let bound = place(&table, &to("FR"), &gateways, &here()).outcome;
        assert_eq!(bound.expect_err("bound").reason, ReasonCode::GatewaysAway);
    }
    use PlacementReason::{Entry, Nearest};
    assert_eq!(
        order,
        [(1, Entry), (2, Nearest), (4, Nearest), (3, Nearest)]
    );
}

#[test]
fn inherited_regions_narrow_the_route() {
    let table = table(&[("FR", &["us", "eu"], FallBack), ("JP", &["us"], FallBack)]);
    let gateways = [gateway(1, "eu", ready(0)), gateway(2, "us", ready(0))];
    let residency = Residency::within([region("eu")]);
    let place = |country| {
        let wanted = PlacementRequest {
            residency: &residency,
            ..to(country)
        };
        place(&table, &wanted, &gateways, &here())
    };
    assert_eq!(chosen(&place("FR")), (1, PlacementReason::Entry));
    assert_eq!(chosen(&place("")), (1, PlacementReason::Unrestricted));
    let refused = place("JP").outcome.expect_err("the route leads outside");
    assert_eq!(refused.reason, ReasonCode::OutsideRegions);
}

#[test]
fn inbound_call_is_refused_outside_its_regions() {
    let gateways = [gateway(1, "eu", ready(0)), gateway(2, "us", ready(0))];
    let residency = Residency::within([region("eu")]);
    let anywhere = PlacementRequest {
        residency: &residency,
        ..to("")
    };
    let placed = place_inbound(&anywhere, &gateways, &here());
    assert_eq!(chosen(&placed), (1, PlacementReason::Inbound));
    let us = region("us");
    let in_us = PlacementRequest {
        region: Some(&us),
        ..anywhere
    };
    let refused = place_inbound(&in_us, &gateways, &here()).outcome;
    assert_eq!(
        refused.expect_err("outside").reason,
        ReasonCode::OutsideRegions
    );
}

#[test]
fn refusal_reason_is_the_most_temporary() {
    let table = table(&[("DE", &["eu"], NeverLeave)]);
    let refused = |states: &[GatewayState]| {
        let gateways: Vec<_> = (1..)
            .zip(states)
            .map(|(node, state)| gateway(node, "eu", *state))
            .chain([gateway(8, "us", ready(0))])
            .collect();
        let placed = place(&table, &to("DE"), &gateways, &here());
        placed.outcome.expect_err("nobody").reason
    };
    use GatewayState::{Away, Draining, Starting};
    assert_eq!(refused(&[]), ReasonCode::NoGateway);
    assert_eq!(refused(&[Away, Starting]), ReasonCode::GatewaysAway);
    assert_eq!(refused(&[Away, Draining]), ReasonCode::GatewaysDraining);
    assert_eq!(refused(&[Draining, ready(100)]), ReasonCode::GatewaysFull);
}

#[test]
fn unrestricted_call_prefers_own_region() {
    let table = table(&[("DE", &["eu"], NeverLeave)]);
    let mut gateways = [gateway(1, "eu", ready(0)), gateway(2, "us", ready(50))];
    let placed = place(&table, &to("JP"), &gateways, &here());
    assert_eq!(chosen(&placed), (2, PlacementReason::Unrestricted));
    gateways[1].state = GatewayState::Away;
    let placed = place(&table, &to("JP"), &gateways, &here());
    assert_eq!(chosen(&placed), (1, PlacementReason::Unrestricted));
    let regions: Vec<_> = placed
        .steps
        .iter()
        .map(|step| step.region.clone())
        .collect();
    assert_eq!(regions, [Some(region("us")), None]);
}

#[test]
fn preferred_region_must_be_allowed() {
    let table = table(&[
        ("DE", &["eu", "uk"], NeverLeave),
        ("FR", &["eu"], FallBack),
        ("default", &["us"], FallBack),
    ]);
    let gateways = [
        gateway(1, "eu", ready(0)),
        gateway(2, "uk", ready(0)),
        gateway(3, "us", ready(0)),
    ];
    let place = |table: &ProjectCatalog, country, preferred: &str| {
        let preferred = region(preferred);
        let wanted = PlacementRequest {
            region: Some(&preferred),
            ..to(country)
        };
        let placed = place(table, &wanted, &gateways, &here());
        chosen(&placed)
    };
    assert_eq!(place(&table, "DE", "uk"), (2, PlacementReason::Preferred));
    assert_eq!(place(&table, "DE", "us"), (1, PlacementReason::Entry));
    assert_eq!(place(&table, "FR", "us"), (3, PlacementReason::Preferred));
    let open = ProjectCatalog::default();
    assert_eq!(place(&open, "", "eu"), (1, PlacementReason::Preferred));
    assert_eq!(place(&open, "", "us"), (3, PlacementReason::Preferred));
    assert_eq!(
        place(&open, "", "nowhere"),
        (3, PlacementReason::Unrestricted)
    );
}

#[test]
fn gateway_serves_only_its_countries() {
    let table = ProjectCatalog::default();
    let mut gateways = [gateway(1, "us", ready(0)), gateway(2, "us", ready(90))];
    gateways[0].countries = vec![country("DE")];
    let node = |wanted| chosen(&place(&table, &to(wanted), &gateways, &here())).0;
    assert_eq!((node("DE"), node("FR"), node("")), (1, 2, 2));
    let placed = place(&table, &to("FR"), &gateways[..1], &here());
    assert_eq!(placed.steps[0].gateways, [(1, Outcome::OtherCountries)]);
    let refused = placed.outcome.expect_err("nobody");
    assert_eq!(refused.reason, ReasonCode::NoGateway);
}

#[test]
fn call_leaves_only_from_its_source_ip() {
    let table = table(&[("US", &["us"], NeverLeave)]);
    let ip = [203, 0, 113, 10].into();
    let placed = |country, state| {
        let request = PlacementRequest {
            source_ip: Some(ip),
            ..to(country)
        };
        let mut gateways = [gateway(1, "us", ready(0)), gateway(2, "eu", state)];
        gateways[1].source_ips = vec![ip];
        place(&table, &request, &gateways, &here())
    };
    assert_eq!(chosen(&placed("DE", ready(90))).0, 2);
    for (country, state, reason) in [
        ("US", ready(0), ReasonCode::SourceIpUnavailable),
        ("DE", GatewayState::Away, ReasonCode::SourceIpUnavailable),
        ("DE", ready(100), ReasonCode::GatewaysFull),
    ] {
        let unplaced = placed(country, state).outcome.expect_err("no gateway");
        assert_eq!(unplaced.reason, reason);
        assert!(unplaced.text.contains("203.0.113.10"), "{unplaced}");
    }
}

#[test]
fn overloaded_gateway_is_skipped() {
    let overloaded = GatewayState::Ready(Load {
        most_calls: 100,
        is_overloaded: true,
        ..Load::default()
    });
    let gateways = [gateway(1, "us", overloaded), gateway(2, "us", ready(99))];
    let placed = place(&ProjectCatalog::default(), &to(""), &gateways, &here());
    assert_eq!(chosen(&placed).0, 2);
}

#[test]
fn least_loaded_gateway_wins() {
    let table = ProjectCatalog::default();
    let busy = GatewayState::Ready(Load {
        calls: 0,
        most_calls: 100,
        cpu_permille: 900,
        is_overloaded: false,
    });
    let gateways = [
        gateway(1, "us", ready(40)),
        gateway(2, "us", busy),
        gateway(9, "us", ready(43)),
    ];
    let place = |gateways: &[GatewayView]| chosen(&place(&table, &to(""), gateways, &here())).0;
    assert_eq!(place(&gateways), 9);
    assert_eq!(place(&gateways[..2]), 1);
}

#[test]
fn call_stays_with_its_room_until_that_gateway_is_nearly_full() {
    let outcomes = |state, other, unreported_calls| {
        let gateways = [gateway(1, "us", state), gateway(9, "us", ready(other))];
        let request = into_room("", unreported_calls);
        let placed = place(&ProjectCatalog::default(), &request, &gateways, &here());
        Vec::from_iter(placed.steps[0].gateways.iter().map(|(_, outcome)| *outcome))
    };
    use Outcome::{Chosen, Draining, Full, NearlyFull, NotNeeded};
    let busy = Load {
        most_calls: 100,
        cpu_permille: 900,
        ..Load::default()
    };
    let overloaded = Load {
        is_overloaded: true,
        ..busy
    };
    assert_eq!(outcomes(ready(79), 0, 0), [Chosen, NotNeeded]);
    assert_eq!(
        outcomes(GatewayState::Ready(busy), 0, 0),
        [Chosen, NotNeeded]
    );
    assert_eq!(outcomes(ready(80), 0, 0), [NearlyFull, Chosen]);
    assert_eq!(outcomes(ready(0), 50, 80), [NearlyFull, Chosen]);
    assert_eq!(outcomes(ready(80), 90, 0), [Chosen, NotNeeded]);
    assert_eq!(
        outcomes(GatewayState::Ready(overloaded), 0, 0),
        [Full, Chosen]
    );
    assert_eq!(outcomes(GatewayState::Draining, 0, 0), [Draining, Chosen]);
}

#[test]
fn room_decides_only_where_routes_and_trunks_leave_a_choice() {
    let table = table(&[("DE", &["uk", "eu"], FallBack), ("FR", &["ap"], FallBack)]);
    let ip = [203, 0, 113, 10].into();
    let trunk = TrunkId::try_new("ST_1").expect("an id");
    let mut gateways = [(1, "eu"), (2, "eu"), (3, "uk"), (9, "us")]
        .map(|(node, region)| gateway(node, region, ready(0)));
    gateways[0].state = ready(50);
    gateways[0].lost_trunks.push(trunk.clone());
    gateways[1].source_ips.push(ip);
    let node = |request| chosen(&place(&table, &request, &gateways, &here())).0;
    let free = into_room("", 0);
    let (uk, only_us) = (region("uk"), Residency::within([region("us")]));
    assert_eq!(node(free), 1);
    assert_eq!(
        node(into_room("FR", 0)),
        1,
        "the route's region has no gateway"
    );
    assert_eq!(node(into_room("DE", 0)), 3);
    assert_eq!(
        node(PlacementRequest {
            region: Some(&uk),
            ..free
        }),
        3
    );
    assert_eq!(
        node(PlacementRequest {
            residency: &only_us,
            ..free
        }),
        9
    );
    assert_eq!(
        node(PlacementRequest {
            source_ip: Some(ip),
            ..free
        }),
        2
    );
    assert_eq!(
        node(PlacementRequest {
            trunk: Some(&trunk),
            ..free
        }),
        9
    );
}

#[test]
fn calls_spread_over_equal_gateways() {
    let gateways: Vec<_> = (1..=3).map(|node| gateway(node, "us", ready(0))).collect();
    let mut counts = [0; 3];
    for number in 0..3_000 {
        let call = format!("SCL_{number}");
        let wanted = PlacementRequest {
            call: &call,
            ..to("")
        };
        let placed = place(&ProjectCatalog::default(), &wanted, &gateways, &here());
        counts[chosen(&placed).0 as usize - 1] += 1;
    }
    assert!(
        counts.iter().all(|count| (850..1_150).contains(count)),
        "{counts:?}"
    );
}

const REGIONS: [&str; 4] = ["eu", "uk", "us", "ap"];
const COUNTRIES: [&str; 3] = ["DE", "FR", "JP"];

prop_compose! {
    fn any_gateway()(place in 0..4_usize, kind in 0..5_u8, calls in 0..110_u32, cpu in 0..1_001_u32, own in 0..6_usize)
        -> (usize, GatewayState, Option<usize>) {
        let state = match kind {
            0 => GatewayState::Away,
            1 => GatewayState::Draining,
            2 => GatewayState::Starting,
            _ => GatewayState::Ready(Load { calls, most_calls: 100, cpu_permille: cpu, is_overloaded: false }),
        };
        (place, state, (own < COUNTRIES.len()).then_some(own))
    }
}

fn takes(gateway: &GatewayView, country: Option<CountryCode>) -> bool {
    let serves = gateway.countries.is_empty()
        || country.is_some_and(|country| gateway.countries.contains(&country));
    serves && matches!(gateway.state, GatewayState::Ready(load) if load.calls < load.most_calls)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn placement_respects_routes_and_gateway_state(
        gateways in vec(any_gateway(), 0..9),
        entries in vec((0..4_usize, vec(0..4_usize, 1..4), any::<bool>()), 0..4),
        wanted in 0..4_usize,
        has_room in any::<bool>(),
    ) {
        let gateways: Vec<_> = (1..).zip(gateways).map(|(node, (place, state, own))| GatewayView {
            countries: own.map(|at| country(COUNTRIES[at])).into_iter().collect(),
            ..gateway(node, REGIONS[place], state)
        }).collect();
        let named = |at: usize| COUNTRIES.get(at).copied().unwrap_or("default");
        let regions: Vec<Vec<&str>> = entries.iter().map(|(_, places, _)| {
            let mut names: Vec<_> = places.iter().map(|at| REGIONS[*at]).collect();
            names.sort_unstable();
            names.dedup();
            names
        }).collect();
        let entries: Vec<_> = entries.iter().zip(&regions).map(|((at, ..), regions)| (named(*at), regions.as_slice()))
            .zip(entries.iter().map(|(.., never)| if *never { NeverLeave } else { FallBack }))
            .map(|((name, regions), policy)| (name, regions, policy)).collect();
        let table = table(&entries);
        let wanted = COUNTRIES.get(wanted).copied().unwrap_or("");
        let wanted = if has_room { into_room(wanted, 0) } else { to(wanted) };

        let own = wanted.country.and_then(|one| table.country_route(Destination::Country(one)));
        let default = table.country_route(Destination::Default);
        let allowed: Option<Vec<&Region>> = match (own, default) {
            (Some(own), None) if own.spec.policy == FallBack => None,
            (Some(own), default) => {
                let behind = default.filter(|_| own.spec.policy == FallBack);
                let behind = behind.into_iter().flat_map(|entry| &entry.spec.regions);
                Some(own.spec.regions.iter().chain(behind).collect())
            }
            (None, Some(default)) => Some(default.spec.regions.iter().collect()),
            (None, None) => None,
        };
        let may = |one: &GatewayView| takes(one, wanted.country)
            && allowed.as_ref().is_none_or(|all| one.region.as_ref().is_some_and(|own| all.contains(&own)));

        let placed = place(&table, &wanted, &gateways, &here());
        match &placed.outcome {
            Ok(placement) => {
                let gateway = gateways.iter().find(|gateway| gateway.node == placement.node).expect("a known one");
                prop_assert!(may(gateway));
                prop_assert_eq!(&placement.region, &gateway.region);
                // No gateway in an earlier region could take the call.
                let before = &placed.steps[..placed.steps.len() - 1];
                let passed_over = before.iter().flat_map(|step| &step.gateways);
                for (node, _) in passed_over {
                    prop_assert!(!takes(&gateways[*node as usize - 1], wanted.country));
                }
            }
            Err(_) => prop_assert!(!gateways.iter().any(may)),
        }

        // The choice depends neither on the order of the gateways nor on those that were not chosen.
        let mut fewer = gateways.clone();
        fewer.reverse();
        prop_assert_eq!(&place(&table, &wanted, &fewer, &here()), &placed);
        if let Ok(placement) = &placed.outcome {
            let other = gateways.iter().map(|gateway| gateway.node).find(|node| *node != placement.node);
            fewer.retain(|one| Some(one.node) != other);
            let again = place(&table, &wanted, &fewer, &here());
            prop_assert_eq!(again.outcome.as_ref(), Ok(placement));
        }
    }
}

#[test]
fn trunk_has_one_registrar() {
    use tandem_dispatch::placement::{may_serve, registrar_of};
    let german = Some(country("DE"));
    let catalog = table(&[
        ("DE", &["eu", "us"], FallBack),
        ("default", &["us"], FallBack),
    ]);
    let mut gateways = [
        gateway(1, "eu", ready(0)),
        gateway(2, "eu", ready(100)),
        gateway(3, "us", ready(0)),
        gateway(4, "asia", ready(0)),
    ];
    let chosen =
        |gateways: &[GatewayView], trunk: &str| registrar_of(&catalog, german, trunk, gateways);
    // Every gateway of the region registers some trunks, even the full one. The order of the gateways does not matter,
    // so all nodes agree.
    let mut by_node = [0; 5];
    for trunk in 0..100 {
        let trunk = format!("ST_{trunk}");
        let node = chosen(&gateways, &trunk).expect("one runs");
        by_node[usize::try_from(node).expect("small")] += 1;
        let mut turned = gateways.clone();
        turned.reverse();
        assert_eq!(chosen(&turned, &trunk), Some(node));
    }
    assert!(
        by_node[1] > 20 && by_node[2] > 20 && by_node[3..] == [0, 0],
        "{by_node:?}"
    );
    gateways[0].state = GatewayState::Draining;
    assert_eq!(chosen(&gateways, "ST_1"), Some(2));
    gateways[1].state = GatewayState::Away;
    assert_eq!(chosen(&gateways, "ST_1"), Some(3));
    gateways[2].state = GatewayState::Starting;
    assert_eq!(chosen(&gateways, "ST_1"), None);
    let serves = gateways
        .iter()
        .map(|gateway| may_serve(&catalog, None, german, gateway));
    assert_eq!(serves.collect::<Vec<_>>(), [true, true, true, false]);
    gateways[3].countries = vec![country("FR")];
    let anywhere = table(&[]);
    let serves = gateways
        .iter()
        .map(|gateway| may_serve(&anywhere, None, german, gateway));
    assert_eq!(serves.collect::<Vec<_>>(), [true, true, true, false]);
}
