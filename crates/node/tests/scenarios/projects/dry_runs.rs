//! A dry run says what the call then does, in random set-ups of trunks, sets, routes, projects, limits and dead gateways.
//!
//! `SIM_SEEDS` sets the number of set-ups.

use std::collections::{BTreeSet, HashSet};
use std::net::{IpAddr, SocketAddr};

use bytes::Bytes;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{Rng as _, SeedableRng as _};
use serde_json::{Value, json};
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Carrier, response, until, wait_until};

use super::SECTIONS;
use super::customer::{ADMIN, Customer, SIP, operate, text};
use crate::cluster::Cluster;
use crate::route_attempts::set_in_order;

const SEEDS: u64 = 20;
const COUNTRIES: [&str; 3] = ["US", "DE", "JP"];
/// The last one has no gateway.
const REGIONS: [&str; 4] = ["region-0", "region-1", "region-2", "region-3"];
const NUMBERS: [&str; 5] = [
    "+14155550123",
    "+14155550124",
    "+4930123456",
    "+81355550199",
    "+19005550123",
];

/// The trunk's name and the sender of each INVITE, without retransmissions.
#[derive(Default)]
struct Invites {
    all: Vec<(String, IpAddr)>,
    known: HashSet<Bytes>,
}

/// The name of a trunk says whether its carrier fails, or its callee is busy.
fn answer(invites: &mut Invites, request: &Message, sender: SocketAddr) -> Vec<String> {
    if request.method() != Method::Invite {
        return Vec::new();
    }
    let whole = String::from_utf8_lossy(request.bytes());
    let name = whole
        .lines()
        .find_map(|line| line.strip_prefix("X-Trunk: "));
    let name = name.expect("a name").to_owned();
    let status = if name.starts_with("fails") {
        "503 Service Unavailable"
    } else {
        "486 Busy Here"
    };
    if invites.known.insert(request.bytes().clone()) {
        invites.all.push((name, sender.ip()));
    }
    vec![response(request, status, ";tag=c", "")]
}

struct Run {
    cluster: Cluster,
    carrier: Carrier<Invites>,
    /// The number of running nodes.
    nodes: usize,
    /// The reasons for which attempts were left out.
    obstacles: BTreeSet<String>,
    has_changed_region: bool,
}

fn pick<T: Copy>(rng: &mut StdRng, values: &[T]) -> T {
    *values.choose(rng).expect("some values")
}

fn some_regions(rng: &mut StdRng) -> Vec<&'static str> {
    let count = rng.random_range(1..=2);
    REGIONS.choose_multiple(rng, count).copied().collect()
}

fn set_routes(rng: &mut StdRng, admin: &Customer, share: f64) {
    for country in COUNTRIES.into_iter().chain(["default"]) {
        if rng.random_bool(share) {
            let is_bound = country != "default" && rng.random_bool(0.3);
            let policy = if is_bound { "never_leave" } else { "fall_back" };
            let route = json!({"country": country, "regions": some_regions(rng), "policy": policy});
            admin.call(ADMIN, "SetCountryRoute", &route);
        } else {
            until("the route is gone", || {
                let (status, _) =
                    admin.ask(ADMIN, "DeleteCountryRoute", &json!({"country": country}));
                [200, 404].contains(&status).then_some(())
            });
        }
    }
}

impl Run {
    /// Returns who calls, and over which trunk or set.
    fn set_up(&self, rng: &mut StdRng, seed: u64) -> (Customer, String) {
        let http = self.cluster.http(0);
        let operator = Customer::operator(http);
        set_routes(rng, &operator, 0.8);
        let trunks = Vec::from_iter((0..rng.random_range(1..=4)).map(|index| {
            let name = format!("{}-{seed}-{index}", pick(rng, &["fails", "fails", "rings"]));
            let limits = match rng.random_range(0..6) {
                0 => json!({"allowed_destinations": [pick(rng, &COUNTRIES)]}),
                1 => json!({"calls_per_day": 1}),
                _ => json!({}),
            };
            let trunk = json!({
                "name": name, "headers": {"X-Trunk": name}, "address": self.carrier.address, "numbers": ["+14155550999"],
                "destination_country": pick(rng, &["US", "DE", "JP", ""]), "limits": limits, "paused": rng.random_bool(0.1),
            });
            text(&operator.call(SIP, "CreateSIPOutboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"])
        }));
        let named = match &trunks[..] {
            [only] => only.clone(),
            several => set_in_order(http, several, &json!("30s")),
        };
        if rng.random_bool(0.6) {
            return (operator, named);
        }
        let regions = if rng.random_bool(0.3) {
            some_regions(rng)
        } else {
            Vec::new()
        };
        let settings = json!({
            "name": format!("customer {seed}"), "numbers": {"values": [format!("+1415556{seed:04}")]},
            "carriers": {"values": [named]}, "regions": {"values": regions}, "limits": {"calls_per_day": pick(rng, &[0, 0, 1])},
        });
        let customer = Customer::create(http, "mark-of-ann", &settings).promoted();
        set_routes(rng, &customer, 0.2);
        (customer, named)
    }

    fn call_as_foretold(&mut self, caller: &Customer, trunk: &str, number: &str, seed: u64) {
        let explained = caller.call(
            ADMIN,
            "ExplainPlacement",
            &json!({"trunk_id": trunk, "to": number}),
        );
        let plan = explained["attempts"].as_array().expect("a plan");
        let (possible, left_out): (Vec<_>, Vec<_>) =
            plan.iter().partition(|attempt| attempt["reason"] == "");
        let rings = possible
            .iter()
            .position(|attempt| text(&attempt["name"]).starts_with("rings"));
        let made = &possible[..rings.map_or(possible.len(), |at| at + 1)];
        let sent_from = |attempt: &&Value| {
            let node = REGIONS
                .iter()
                .position(|region| attempt["region"] == *region);
            (
                text(&attempt["name"]),
                self.cluster.ip(node.expect("a region")),
            )
        };
        let expected = Vec::from_iter(made.iter().map(sent_from));

        // A dry run assumes a new room.
        let room = format!("room-{}", rand::random::<u64>());
        let call = json!({"sip_trunk_id": trunk, "sip_call_to": number, "room_name": room, "wait_until_answered": true});
        let (_, error) = caller.ask(SIP, "CreateSIPParticipant", &call);
        let context = format!("seed {seed}, {number}: {error}\n{explained:#}");
        assert_eq!(
            std::mem::take(&mut self.carrier.state().all),
            expected,
            "{context}"
        );
        if expected.is_empty() {
            assert_eq!(error["meta"]["reason"], explained["reason"], "{context}");
        }
        self.obstacles
            .extend(left_out.iter().map(|attempt| text(&attempt["reason"])));
        self.has_changed_region |= expected.windows(2).any(|pair| pair[0].1 != pair[1].1);
    }

    /// The count of a call reaches the other nodes a moment later.
    fn wait_until_usage_is_shared(&self, caller: &Customer, trunk: &str, number: &str) {
        let quotas_at = |node| {
            let caller = Customer {
                http: self.cluster.http(node),
                ..caller.clone()
            };
            let explained = caller.call(
                ADMIN,
                "ExplainPlacement",
                &json!({"trunk_id": trunk, "to": number}),
            );
            let plan = explained["attempts"].as_array().expect("a plan").iter();
            let used_up = plan.filter(|attempt| text(&attempt["reason"]).ends_with("per-day"));
            BTreeSet::from_iter(used_up.map(|attempt| text(&attempt["name"])))
        };
        wait_until("all nodes have the same usage", || {
            (1..self.nodes).all(|node| quotas_at(node) == quotas_at(0))
        });
    }

    fn wait_for_gateways(&self, ready: usize) {
        for node in 0..self.nodes {
            wait_until("the state of all gateways is known", || {
                let status = operate(self.cluster.http(node), "ClusterStatus", &json!({}));
                let members = status["members"].as_array().expect("members").iter();
                members
                    .filter(|member| member["load"]["state"] == "ready")
                    .count()
                    == ready
            });
        }
    }
}

#[test]
fn dry_run_foretells_the_call() {
    let seeds = std::env::var("SIM_SEEDS").map_or(SEEDS, |seeds| seeds.parse().expect("a number"));
    let (allowed_networks, _) = SECTIONS.split_once("[webhooks]").expect("two sections");
    let mut run = Run {
        cluster: Cluster::start_with_sections(allowed_networks.to_owned()),
        carrier: Carrier::start(Invites::default(), answer),
        nodes: 3,
        obstacles: BTreeSet::new(),
        has_changed_region: false,
    };
    for seed in 0..seeds {
        if seed == seeds / 2 {
            run.cluster.kill(2);
            run.nodes = 2;
        }
        let rng = &mut StdRng::seed_from_u64(seed);
        let (mut caller, trunk) = run.set_up(rng, seed);
        run.cluster.wait_for_changes_of(0);
        for _ in 0..2 {
            let number = pick(rng, &NUMBERS);
            caller.http = run.cluster.http(rng.random_range(0..run.nodes));
            run.wait_for_gateways(run.nodes);
            run.wait_until_usage_is_shared(&caller, &trunk, number);
            run.call_as_foretold(&caller, &trunk, number, seed);
        }
    }
    assert!(run.has_changed_region);
    assert!(run.obstacles.len() >= 5, "{:?}", run.obstacles);
}
