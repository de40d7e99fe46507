//! Each inbound call reaches its own project, whatever the others have stored.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use tandem_catalog::{
    Actor, Command, Event, Facts, ProjectCommand, ProjectEvent, ProjectUpdate, Refusal, decide,
};
use tandem_dispatch::placement::{GatewayState, GatewayView, may_serve};
use tandem_dispatch::{
    Attempt, ClusterRouting, Invite, PinInput, Recipient, RequestUris, residency,
};
use tandem_model::{
    AllowedAddress, ApiKeyForm, Auth, CountryCode, CountryRouteSpec, Destination, EventId,
    InboundTrunkSpec, OutboundTrunkSpec, PhoneNumber, ProjectId, Region, Registration, RoutePolicy,
    Sealed, Timestamp, TrunkId, TrunkOptions,
};

const ANN: &str = "+14155550101";
const BOB: &str = "+14155550102";
const CARRIER: &str = "192.0.2.1";
const PBX: &str = "192.0.2.2";
const STRANGER: &str = "192.0.2.3";
const OPERATOR: ProjectId = ProjectId::DEFAULT;

/// The project of a call, and the trunk that admits it.
type Route = (ProjectId, Option<TrunkId>);

/// The settings of an inbound trunk; an empty text leaves one out.
#[derive(Clone, Default, Debug)]
struct Trunk {
    numbers: Vec<&'static str>,
    source: &'static str,
    user: &'static str,
    prefix: &'static str,
    country: &'static str,
    header: &'static str,
}

fn trunk(numbers: &[&'static str], source: &'static str) -> Trunk {
    Trunk {
        numbers: numbers.to_vec(),
        source,
        ..Trunk::default()
    }
}

fn login(user: &str) -> Auth {
    Auth {
        username: user.into(),
        password: (!user.is_empty()).then(|| Sealed::new("password")),
        ..Auth::default()
    }
}

impl Trunk {
    fn spec(&self) -> InboundTrunkSpec {
        let options = TrunkOptions {
            international_prefix: self.prefix.into(),
            number_country: CountryCode::try_new(self.country).ok(),
            called_number_header: self.header.into(),
            ..TrunkOptions::default()
        };
        InboundTrunkSpec {
            numbers: self.numbers.iter().copied().map(PhoneNumber::new).collect(),
            allowed_addresses: Vec::from_iter(AllowedAddress::try_new(self.source)),
            auth: login(self.user),
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        }
    }
}

#[derive(Clone, Copy, Default, Debug)]
struct Call<'a> {
    to: &'a str,
    requested: &'a str,
    source: &'a str,
    /// The user in its credentials.
    user: &'a str,
    /// The parameter of its Request-URI.
    line: &'a str,
    /// The value of `X-Number`.
    header: &'a str,
}

fn call<'a>(to: &'a str, source: &'a str) -> Call<'a> {
    Call {
        to,
        requested: to,
        source,
        ..Call::default()
    }
}

impl Call<'_> {
    fn attempt(&self) -> Attempt<'_> {
        Attempt {
            called: self.to,
            caller: "+14155550111",
            source: self.source.parse().expect("an address"),
            pin: PinInput::NotAsked,
            authenticated: None,
            account: None,
            is_private: false,
        }
    }
}

struct Cluster(ClusterRouting);

impl Cluster {
    /// A cluster in which Ann and Bob have one reserved number each.
    fn with_customers() -> (Self, [ProjectId; 2]) {
        let mut cluster = Self(ClusterRouting::new(Arc::default()));
        let customers = [ANN, BOB].map(|number| cluster.create_project(number, &[]));
        (cluster, customers)
    }

    fn run(&mut self, project: ProjectId, command: &Command) -> Result<Vec<Event>, Refusal> {
        let mut cluster = self.0.catalog().clone();
        let step = cluster.revision().next().0;
        let facts = Facts {
            event_id: EventId::from_random(step.into()),
            random: step.into(),
            recorded_at: Timestamp { unix_nanos: step },
            actor: Actor {
                project,
                ..Actor::new("test")
            },
            comment: "".into(),
            expected_revision: None,
        };
        let envelope = decide(&cluster, command, facts)?;
        cluster.apply(&envelope);
        let operator = self
            .0
            .of_project(OPERATOR)
            .with_catalog(Arc::clone(cluster.default_project()));
        self.0 = self
            .0
            .updated(Arc::new(cluster), Arc::new(operator.matcher().clone()));
        Ok(envelope.events)
    }

    fn create_project(&mut self, reserved: &str, carriers: &[TrunkId]) -> ProjectId {
        let settings = ProjectUpdate {
            numbers: Some(vec![PhoneNumber::new(reserved)]),
            carriers: Some(carriers.to_vec()),
            ..ProjectUpdate::default()
        };
        let command = ProjectCommand::Create(
            Box::new(settings),
            Sealed::new("secret"),
            ApiKeyForm::LiveKit,
        );
        let events = self
            .run(OPERATOR, &Command::Project(command))
            .expect("a valid project");
        let Event::Project(ProjectEvent::Set(project)) = &events[0] else {
            panic!("the first event creates the project");
        };
        project.id
    }

    /// `None` if the trunk is rejected.
    fn try_add(&mut self, project: ProjectId, trunk: &Trunk) -> Option<TrunkId> {
        let command = Command::CreateInboundTrunk(Box::new(trunk.spec()));
        let events = self.run(project, &command).ok()?;
        Some(events[0].inbound_trunk()?.id.clone())
    }

    fn add(&mut self, project: ProjectId, trunk: &Trunk) -> Route {
        (
            project,
            Some(self.try_add(project, trunk).expect("a valid trunk")),
        )
    }

    fn register(&mut self, project: ProjectId, user: &str) {
        let options = TrunkOptions {
            registration: Some(Registration::default()),
            ..TrunkOptions::default()
        };
        let registering = OutboundTrunkSpec {
            address: CARRIER.into(),
            numbers: vec![PhoneNumber::new(user)],
            auth: login(user),
            options: options.boxed(),
            ..OutboundTrunkSpec::default()
        };
        self.run(
            project,
            &Command::CreateOutboundTrunk(Box::new(registering)),
        )
        .expect("a valid trunk");
    }

    fn recipient(&self, call: Call<'_>) -> Recipient {
        let uri = format!("sip:{}@192.0.2.100;line={}", call.requested, call.line);
        let credentials = format!(
            r#"Digest username="{}", realm="a", nonce="b", uri="sip:c", response="{:032}""#,
            call.user, 0
        );
        let mut fields = vec![("X-Number".as_bytes(), call.header.as_bytes())];
        if !call.user.is_empty() {
            fields.push(("Proxy-Authorization".as_bytes(), credentials.as_bytes()));
        }
        self.0.recipient(&Invite {
            call: call.attempt(),
            requested: call.requested,
            uris: RequestUris::from_request_uri(&uri),
            fields: &fields,
        })
    }

    fn route(&self, call: Call<'_>) -> Route {
        let Recipient {
            project, numbers, ..
        } = self.recipient(call);
        let routed = self.0.of_project(project).retrace(
            &numbers.of(&call.attempt()),
            Timestamp::default(),
            &[],
        );
        (project, routed.trunk().map(|trunk| trunk.id.clone()))
    }
}

#[test]
fn source_chooses_among_equal_extensions() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    let of_ann = cluster.add(ann, &trunk(&["200"], PBX));
    for source in [PBX, "192.0.2.0/24", "::/0", ""] {
        assert_eq!(cluster.try_add(bob, &trunk(&["200"], source)), None);
    }
    let of_bob = cluster.add(bob, &trunk(&["200"], CARRIER));
    let routes = [PBX, CARRIER, STRANGER].map(|source| cluster.route(call("200", source)));
    assert_eq!(routes, [of_ann, of_bob, (OPERATOR, None)]);
}

#[test]
fn international_prefix_takes_no_extension() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    cluster.add(ann, &trunk(&["211"], CARRIER));
    cluster.add(
        ann,
        &Trunk {
            prefix: "2",
            ..trunk(&["+11"], PBX)
        },
    );
    let of_bob = cluster.add(bob, &trunk(&["211"], PBX));
    assert_eq!(cluster.route(call("211", PBX)), of_bob);
}

#[test]
fn credentials_choose_among_equal_extensions() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    let with_user = |user| Trunk {
        user,
        ..trunk(&["200"], PBX)
    };
    let of_ann = cluster.add(ann, &with_user("ann"));
    assert_eq!(cluster.try_add(bob, &with_user("ann")), None);
    let of_bob = cluster.add(bob, &with_user("bob"));
    let first = call("200", PBX);
    assert!(cluster.recipient(first).is_provisional);
    let routes = ["ann", "bob", "eve"].map(|user| cluster.route(Call { user, ..first }));
    assert_eq!(routes, [of_ann, of_bob, (OPERATOR, None)]);
}

#[test]
fn registration_comes_before_the_number() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    let of_ann = cluster.add(ann, &trunk(&[], PBX));
    cluster.add(bob, &trunk(&["200"], PBX));
    let line = &ann.to_string();
    assert_eq!(
        cluster.route(Call {
            line,
            ..call("200", PBX)
        }),
        of_ann
    );
}

#[test]
fn forwarded_call_reaches_the_owner_of_the_request_uri() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    cluster.add(ann, &trunk(&[ANN], CARRIER));
    let forwarded = Call {
        requested: BOB,
        ..call(ANN, CARRIER)
    };
    assert_eq!(cluster.route(forwarded), (bob, None));
    let of_bob = cluster.add(bob, &trunk(&[], CARRIER));
    assert_eq!(cluster.route(forwarded), of_bob);
    assert_eq!(cluster.recipient(forwarded).numbers.called, BOB);
}

#[test]
fn operators_registration_carries_the_numbers_of_customers() {
    let (mut cluster, [ann, _]) = Cluster::with_customers();
    cluster.register(OPERATOR, "4930111222");
    cluster.add(OPERATOR, &trunk(&["+4930111222"], CARRIER));
    let of_ann = cluster.add(ann, &trunk(&[ANN], CARRIER));
    assert_eq!(
        cluster.route(Call {
            requested: "4930111222",
            ..call(ANN, CARRIER)
        }),
        of_ann
    );
}

#[test]
fn listing_takes_neither_registered_nor_rejected_calls() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    cluster.add(bob, &trunk(&["7654321", "4155550101"], ""));
    cluster.register(ann, "7654321");
    let of_ann = cluster.add(
        ann,
        &Trunk {
            country: "US",
            ..trunk(&[ANN], CARRIER)
        },
    );
    assert_eq!(
        cluster.route(Call {
            requested: "7654321",
            ..call(ANN, CARRIER)
        }),
        of_ann
    );
    assert_eq!(cluster.route(call("4155550101", STRANGER)), (ann, None));
}

#[test]
fn lent_trunks_admit_reserved_numbers() {
    let (mut cluster, _) = Cluster::with_customers();
    let national = Trunk {
        country: "US",
        ..trunk(&["+1510555*"], CARRIER)
    };
    let with_header = Trunk {
        header: "X-Number",
        ..trunk(&[], PBX)
    };
    let lent = [national, with_header]
        .map(|trunk| cluster.try_add(OPERATOR, &trunk).expect("a valid trunk"));
    let number = "+15105550100";
    let cy = cluster.create_project(number, &lent);
    let [national, with_header] = lent.map(Some);
    for (call, route) in [
        (call("5105550100", CARRIER), (cy, national.clone())),
        (call("5105550199", CARRIER), (OPERATOR, national)),
        (
            Call {
                header: number,
                ..call(ANN, PBX)
            },
            (cy, with_header),
        ),
        (call(number, STRANGER), (cy, None)),
    ] {
        assert_eq!(cluster.route(call), route, "{call:?}");
    }
    let own = cluster.add(cy, &trunk(&[number], STRANGER));
    assert_eq!(cluster.route(call(number, STRANGER)), own);
    assert!(cluster.route(call(number, CARRIER)).1.is_some());
}

#[test]
fn own_trunk_takes_no_call_from_a_lent_one() {
    let (mut cluster, _) = Cluster::with_customers();
    let number = "+14155550177";
    let lent = cluster.add(OPERATOR, &trunk(&[], CARRIER)).1;
    let cy = cluster.create_project(number, lent.as_slice());
    cluster.add(cy, &trunk(&[number], CARRIER));
    assert_eq!(cluster.route(call(number, CARRIER)), (cy, lent));
}

#[test]
fn change_keeps_the_matchers_of_other_projects() {
    let (mut cluster, [ann, bob]) = Cluster::with_customers();
    let before = cluster.0.matcher_of(ann);
    cluster.add(bob, &trunk(&[BOB], CARRIER));
    cluster.add(OPERATOR, &trunk(&[], CARRIER));
    assert!(Arc::ptr_eq(&before, &cluster.0.matcher_of(ann)));
}

/// Ann's reserved number and a number without a reservation, as carriers write them, and two extensions.
const DIALLED: [&str; 9] = [
    ANN,
    "14155550101",
    "4155550101",
    "0014155550101",
    "+4930234567",
    "4930234567",
    "030234567",
    "211",
    "desk",
];

fn any_trunk(numbers: Vec<&'static str>, users: Vec<&'static str>) -> impl Strategy<Value = Trunk> {
    let settings = (
        subsequence(numbers, 0..=2),
        select(vec!["", CARRIER, PBX, "192.0.2.0/24"]),
        select(users),
        select(vec!["", "", "00", "1", "2"]),
        select(vec!["", "US", "DE", "AT"]),
        select(vec!["", "X-Number"]),
    );
    settings.prop_map(|(numbers, source, user, prefix, country, header)| Trunk {
        numbers,
        source,
        user,
        prefix,
        country,
        header,
    })
}

fn victims_trunks() -> impl Strategy<Value = Vec<Trunk>> {
    prop::collection::vec(
        any_trunk(vec![ANN, "+4930234567", "211", "desk"], vec!["", "ann"]),
        1..4,
    )
}

/// Beside the victim's numbers, they list others that some format writes with the same digits.
fn hostile_trunks() -> impl Strategy<Value = Vec<Trunk>> {
    let numbers = [
        &DIALLED[..],
        &[BOB, "+14930234567", "+4330234567", "+11*", "+2*"],
    ]
    .concat();
    prop::collection::vec(any_trunk(numbers, vec!["", "ann", "bob"]), 1..8)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn no_change_alters_the_calls_of_another_project(own in victims_trunks(), hostile in hostile_trunks()) {
        let (mut cluster, [ann, bob]) = Cluster::with_customers();
        // Bob's first trunk is older than all of Ann's.
        let oldest = cluster.try_add(bob, &trunk(&[BOB], CARRIER)).expect("a valid trunk");
        for trunk in &own {
            cluster.try_add(ann, trunk);
        }
        let before = calls_of(&cluster, ann);
        for trunk in &hostile {
            let spec = Box::new(trunk.spec());
            let changes = [
                Command::CreateInboundTrunk(spec.clone()),
                Command::ReplaceInboundTrunk(oldest.clone(), spec),
            ];
            for change in &changes {
                if cluster.run(bob, change).is_ok() {
                    prop_assert_eq!(&calls_of(&cluster, ann), &before);
                }
            }
        }
    }
}

/// The direct and forwarded calls that a project admits, each with its trunk and the called number that it reads.
fn calls_of(cluster: &Cluster, project: ProjectId) -> Vec<String> {
    let describe = |call: Call<'_>| {
        let (found, trunk) = cluster.route(call);
        let trunk = trunk.filter(|_| found == project)?;
        let called = cluster.recipient(call).numbers.called;
        Some(format!("{call:?} {trunk} {called}"))
    };
    DIALLED
        .into_iter()
        .flat_map(|number| [call(number, CARRIER), call(number, PBX)])
        .map(|call| Call {
            user: "ann",
            header: BOB,
            ..call
        })
        .flat_map(|call| [call, Call { to: BOB, ..call }])
        .filter_map(describe)
        .collect()
}

#[test]
fn own_country_route_only_narrows_that_of_a_lent_trunk() {
    use RoutePolicy::{FallBack, NeverLeave};

    let country = |text| CountryCode::try_new(text).ok();
    let region = |text: &str| Region::try_new(text).expect("a region");
    let route = |destination: &str, regions: &str, policy| {
        let regions = regions.split(',').map(region).collect();
        let destination = Destination::try_new(destination).expect("a destination");
        Command::SetCountryRoute(destination, Box::new(CountryRouteSpec { regions, policy }))
    };
    let mut cluster = Cluster(ClusterRouting::new(Arc::default()));
    let spec = OutboundTrunkSpec {
        address: CARRIER.into(),
        numbers: vec![PhoneNumber::new(BOB)],
        destination_country: country("JP"),
        ..OutboundTrunkSpec::default()
    };
    let created = cluster.run(OPERATOR, &Command::CreateOutboundTrunk(Box::new(spec)));
    let Ok([Event::OutboundTrunkCreated(lent)]) = created.as_deref() else {
        panic!("{created:?}");
    };
    let ann = cluster.create_project(ANN, std::slice::from_ref(&lent.id));

    // Each row changes one route, and has the country of a request, its gateways and its residency.
    for (project, command, requested, gateways, bound) in [
        (
            OPERATOR,
            route("JP", "ap,us", NeverLeave),
            "JP",
            "ap,us",
            Some("ap, us"),
        ),
        (
            ann,
            route("DE", "eu", FallBack),
            "DE",
            "ap,us",
            Some("ap, us"),
        ),
        (
            ann,
            route("JP", "eu,us", FallBack),
            "JP",
            "ap,us",
            Some("ap, us"),
        ),
        (
            ann,
            route("JP", "eu,us", NeverLeave),
            "JP",
            "us",
            Some("us"),
        ),
        (OPERATOR, route("JP", "ap", NeverLeave), "JP", "ap", None),
        (
            OPERATOR,
            route("JP", "eu", FallBack),
            "JP",
            "eu",
            Some("eu, us"),
        ),
    ] {
        cluster.run(project, &command).expect("accepted");
        let catalog = cluster.0.catalog().view_or_closed(ann);
        let serves = |name: &&str| {
            let gateway = GatewayView {
                node: 1,
                region: Some(region(name)),
                countries: Vec::new(),
                source_ips: Vec::new(),
                lost_trunks: Vec::new(),
                state: GatewayState::Starting,
            };
            may_serve(&catalog, Some(&lent.id), country(requested), &gateway)
        };
        let found = Vec::from_iter(["ap", "eu", "us"].into_iter().filter(serves));
        let residency = residency::of_outbound(&catalog, Some(&lent.id), country(requested));
        let residency = residency.map(|residency| residency.to_string());
        assert_eq!(
            (&*found.join(","), residency.as_deref()),
            (gateways, bound),
            "{command:?}"
        );
        let of_own_trunk = residency::of_outbound(&catalog, None, country("DE"));
        assert!(of_own_trunk.is_some_and(|residency| !residency.is_restricted()));
    }
}
