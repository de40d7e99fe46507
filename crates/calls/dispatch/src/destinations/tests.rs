use std::sync::Arc;

use tandem_catalog::{Event, ProjectEvent};
use tandem_model::{
    ApiKeyId, OutboundTrunk, OutboundTrunkSpec, Project, ProjectSpec, Revision, SipTransport,
    Stamps,
};

use super::*;

const ANN: u128 = 1;
const BOB: u128 = 2;

fn id(name: &str) -> TrunkId {
    TrunkId::try_new(name).expect("an id")
}

fn address(text: &str) -> SocketAddr {
    text.parse().expect("an address")
}

fn trunk(name: &str, address: &str, is_guarded: bool) -> Event {
    Event::OutboundTrunkCreated(Arc::new(OutboundTrunk {
        id: id(name),
        stamps: Stamps::default(),
        spec: OutboundTrunkSpec {
            address: address.into(),
            ..OutboundTrunkSpec::default()
        },
        is_guarded,
    }))
}

fn project(random: u128, number: &str, own_trunks: OwnTrunks) -> Event {
    Event::Project(ProjectEvent::Set(Arc::new(Project {
        id: ProjectId::from_random(random),
        stamps: Stamps::default(),
        first_key: ApiKeyId::from_random(random),
        spec: ProjectSpec {
            numbers: vec![PhoneNumber::new(number)],
            carriers: vec![id("lent")],
            own_trunks,
            ..ProjectSpec::default()
        },
    })))
}

fn cluster(of_bob: OwnTrunks) -> ClusterCatalog {
    let objects = [
        trunk("lent", "192.0.2.1", false),
        trunk("named", "carrier.test", false),
        project(ANN, "+14155550101", OwnTrunks::Allowed),
        trunk("anns", "192.0.2.3", true),
        project(BOB, "+14155550102", of_bob),
        trunk("old", "10.0.0.1", false),
        trunk("new", "10.0.0.1", true),
    ];
    ClusterCatalog::restored(Revision(1), objects)
}

/// Checks a request of Bob over a trunk to a server. A name leads to 192.0.2.9 this time.
fn check(own_trunks: OwnTrunks, trunk: &str, server: &str) -> Result<(), Restriction> {
    let cluster = cluster(own_trunks);
    let bob = ProjectId::from_random(BOB);
    let networks = RefusedNetworks::new([], ["10.7.0.0/16".parse().expect("a network")])
        .with_inner_networks(&["10.0.0.0/8".parse().expect("a network")]);
    let carriers = OperatorCarriers::new(cluster.default_project())
        .with_redirections(
            &["192.0.2.4".to_owned(), ".signed.test".to_owned()],
            vec![address("192.0.2.5:5080")],
        )
        .with_addresses(|_| Some(vec![address("192.0.2.2:5060")]));
    let hop = destination_at(server, SipTransport::Udp);
    let resolved = hop
        .host
        .parse()
        .map_or(address("192.0.2.9:5060"), |ip| socket_address(ip, &hop));
    let chosen_by = ChosenBy::from_trunk(&cluster.view_or_closed(bob), Some(&id(trunk)), &hop);
    DestinationPolicy::new(&cluster, bob, &networks, &carriers).check(
        chosen_by,
        &hop.host,
        Some(resolved),
    )
}

#[test]
fn inner_networks_must_be_allowed() {
    for server in ["10.0.0.1", "[::ffff:10.0.0.1]"] {
        assert_eq!(
            check(OwnTrunks::OperatorCarriers, "new", server),
            Err(Restriction::InnerNetwork)
        );
    }
    for server in ["10.7.0.1", "192.0.2.9", "other.test"] {
        assert_eq!(check(OwnTrunks::Allowed, "new", server), Ok(()));
    }
}

#[test]
fn carriers_of_the_operator_need_permission() {
    for server in [
        "192.0.2.1",
        "192.0.2.1:5080",
        "[::ffff:192.0.2.1]",
        "192.0.2.2",
        "Carrier.test.",
        "192.0.2.4",
        "192.0.2.5",
        "sbc.signed.test",
    ] {
        assert_eq!(
            check(OwnTrunks::Allowed, "new", server),
            Err(Restriction::OperatorCarrier),
            "{server}"
        );
        assert_eq!(check(OwnTrunks::OperatorCarriers, "new", server), Ok(()));
    }
    assert_eq!(check(OwnTrunks::Forbidden, "lent", "192.0.2.1"), Ok(()));
    assert_eq!(
        check(OwnTrunks::Allowed, "lent", "192.0.2.2"),
        Err(Restriction::OperatorCarrier)
    );
}

#[test]
fn unguarded_trunk_keeps_only_its_own_server() {
    assert_eq!(check(OwnTrunks::Allowed, "old", "10.0.0.1:5060"), Ok(()));
    assert_eq!(
        check(OwnTrunks::Allowed, "old", "10.0.0.1:6379"),
        Err(Restriction::InnerNetwork)
    );
    assert_eq!(
        check(OwnTrunks::Forbidden, "old", "10.0.0.1"),
        Err(Restriction::LentTrunksOnly)
    );
}

#[test]
fn foreign_numbers_count_only_at_shared_carriers() {
    let cluster = cluster(OwnTrunks::OperatorCarriers);
    let networks = RefusedNetworks::default();
    let carriers = OperatorCarriers::new(cluster.default_project());
    let policy =
        DestinationPolicy::new(&cluster, ProjectId::from_random(BOB), &networks, &carriers);
    for (name, value, is_foreign) in [
        ("From", "<sip:+14155550101@a>", true),
        ("From", "<sip:4155550101@a>", true),
        ("From", "<sip:%2B1415555%30101@a>", true),
        (
            "p-asserted-identity",
            "<sip:+14155550102@a>, <tel:+1-415-555-0101>",
            true,
        ),
        (
            "P-Preferred-Identity",
            "<tel:5550101;phone-context=+1415>",
            true,
        ),
        ("Remote-Party-ID", "sip:0014155550101;npdi@a", true),
        ("From", "<sip:+14155550101%23@a>", true),
        ("P-Asserted-Identity", "\"Ann\" +14155550101", true),
        ("Diversion", "14155550101", true),
        ("From", "\"+14155550101\" <sip:+14155550102@a>", false),
        ("From", "<sip:+14155550177@a>", false),
        ("X-Customer", "+14155550101", false),
    ] {
        let mut asserted = AssertedNumbers::default();
        asserted.add(name, value);
        let refused = ["192.0.2.1:5060", "192.0.2.3:5080", "192.0.2.9:5060"]
            .map(|server| policy.check_numbers(&asserted, address(server)).is_err());
        assert_eq!(refused, [is_foreign, is_foreign, false], "{value}");
    }
}
