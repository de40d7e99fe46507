//! Numbers match in different spellings.

use tandem_catalog::{Actor, ClusterCatalog, Command, Facts, decide};
use tandem_dispatch::{Attempt, Matcher, PinInput};
use tandem_model::{
    AllowedAddress, Auth, CountryCode, DispatchRuleSpec, EventId, InboundTrunkSpec,
    MediaEncryption, PhoneNumber, RoomName, RoomOptions, RuleKind, RuleScope, Sealed, Timestamp,
    TrunkId, TrunkOptions,
};

fn numbers(texts: &[&str]) -> Vec<PhoneNumber> {
    texts.iter().map(|text| PhoneNumber::new(text)).collect()
}

fn serving(called: &[&str]) -> InboundTrunkSpec {
    InboundTrunkSpec {
        numbers: numbers(called),
        ..InboundTrunkSpec::default()
    }
}

fn in_country(code: &str, called: &[&str]) -> InboundTrunkSpec {
    let options = TrunkOptions {
        number_country: CountryCode::try_new(code).ok(),
        ..TrunkOptions::default()
    };
    InboundTrunkSpec {
        options: options.boxed(),
        ..serving(called)
    }
}

fn from_network(network: &str, spec: InboundTrunkSpec) -> InboundTrunkSpec {
    InboundTrunkSpec {
        allowed_addresses: vec![AllowedAddress::try_new(network).expect("a network")],
        ..spec
    }
}

fn facts(random: u128) -> Facts {
    Facts {
        event_id: EventId::from_random(random),
        random,
        recorded_at: Timestamp::default(),
        actor: Actor::new("test"),
        comment: "".into(),
        expected_revision: None,
    }
}

fn attempt<'a>(caller: &'a str, called: &'a str) -> Attempt<'a> {
    Attempt {
        called,
        caller,
        source: [192, 0, 2, 7].into(),
        pin: PinInput::NotAsked,
        authenticated: None,
        is_private: false,
        account: None,
    }
}

/// A catalog, a matcher that is updated with each event, and a counter for ids.
#[derive(Default)]
struct World(ClusterCatalog, Matcher, u128);

impl World {
    fn run(&mut self, command: &Command) {
        self.2 += 1;
        let envelope = decide(&self.0, command, facts(self.2)).expect("it is valid");
        self.0.apply(&envelope);
        self.1.apply(self.0.revision(), &envelope.events);
    }

    fn trunk(&mut self, called: &[&str], callers: &[&str], prefix: &str) -> TrunkId {
        let options = TrunkOptions {
            international_prefix: prefix.into(),
            ..TrunkOptions::default()
        };
        self.create(InboundTrunkSpec {
            allowed_numbers: numbers(callers),
            options: options.boxed(),
            ..serving(called)
        })
    }

    /// Creates a trunk with a rule for all its calls.
    fn routed(&mut self, spec: InboundTrunkSpec) -> TrunkId {
        let trunk = self.create(spec);
        self.rule(&trunk, &[]);
        trunk
    }

    fn refusal(&self, spec: InboundTrunkSpec) -> String {
        let command = Command::CreateInboundTrunk(Box::new(spec));
        decide(&self.0, &command, facts(0))
            .expect_err("it is refused")
            .to_string()
    }

    fn trunk_of(&self, called: &str) -> Option<TrunkId> {
        let trunk = self.1.evaluate(&attempt("+431", called)).trunk;
        trunk.map(|trunk| trunk.id.clone())
    }

    /// The caller and the called number of an INVITE with these users in From, To and Request-URI.
    fn read(&self, from: &str, to: &str, requested: &str) -> String {
        let read = self.1.read_numbers(&attempt(from, to), requested);
        format!("{} {}", read.caller, read.called)
    }

    fn create(&mut self, spec: InboundTrunkSpec) -> TrunkId {
        let known: Vec<TrunkId> = self
            .0
            .default_project()
            .inbound_trunks()
            .map(|one| one.id.clone())
            .collect();
        self.run(&Command::CreateInboundTrunk(Box::new(spec)));
        let mut trunks = self.0.default_project().inbound_trunks();
        let new = trunks.find(|trunk| !known.contains(&trunk.id));
        new.expect("it was created").id.clone()
    }

    fn rule(&mut self, trunk: &TrunkId, called: &[&str]) {
        let room_name = RoomName::try_new("room").expect("a name");
        self.run(&Command::CreateDispatchRule(Box::new(DispatchRuleSpec {
            name: "".into(),
            metadata: "".into(),
            kind: RuleKind::Direct { room_name },
            pin: None,
            scope: RuleScope {
                trunk_ids: vec![trunk.clone()],
                inbound_numbers: Vec::new(),
                numbers: numbers(called),
            },
            hide_phone_number: false,
            attributes: tandem_model::RuleAttributes::default(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::Disable,
            media: None,
            options: None,
        })));
    }

    fn verdict(&self, caller: &str, called: &str) -> &'static str {
        let attempt = attempt(caller, called);
        let code = |matcher: &Matcher| matcher.evaluate(&attempt).verdict.code();
        let followed = code(&self.1);
        assert_eq!(
            followed,
            code(&Matcher::from_catalog(self.0.default_project())),
            "{called}"
        );
        followed
    }
}

#[test]
fn pasted_numbers_match() {
    let mut world = World::default();
    let trunk = world.trunk(
        &["\u{202a}+1 (555)\u{a0}0123\u{202c}"],
        &["tel:+49-30-1"],
        "",
    );
    world.rule(&trunk, &["+1.555.0123"]);
    assert_eq!(world.verdict("+49301", "+15550123"), "enter");
    assert_eq!(world.verdict("49301", "1\u{2011}555\u{2011}0123"), "enter");
    assert_eq!(world.verdict("+49302", "+15550123"), "caller-not-allowed");
}

#[test]
fn international_prefix_of_a_trunk() {
    let mut world = World::default();
    let german = world.trunk(&["0049 30 123"], &["+431"], "00");
    world.rule(&german, &["+4930123"]);
    let plain = world.trunk(&["+4930999"], &[], "");
    world.rule(&plain, &[]);
    for called in ["+4930123", "004930123", "4930123"] {
        assert_eq!(world.verdict("00431", called), "enter", "{called}");
    }
    // The other trunk has no international prefix.
    assert_eq!(world.verdict("+431", "+4930999"), "enter");
    assert_eq!(world.verdict("+431", "004930999"), "no-trunk");
    world.run(&Command::DeleteTrunk(german));
    assert_eq!(world.verdict("+431", "004930123"), "no-trunk");
}

#[test]
fn narrowest_block_wins() {
    let mut world = World::default();
    let any = world.routed(from_network("192.0.2.7", serving(&[])));
    let city = world.routed(serving(&["+4930*"]));
    let range = world.routed(serving(&["+4930100..+4930149"]));
    let single = world.routed(serving(&["+4930123"]));
    for (called, trunk) in [
        ("+4930123", &single),
        ("4930100", &range),
        ("+4930149", &range),
        ("+4930150", &city),
        ("+49301000", &city),
        ("+4940100", &any),
    ] {
        assert_eq!(world.trunk_of(called).as_ref(), Some(trunk), "{called}");
        assert_eq!(world.verdict("+431", called), "enter");
    }
    world.run(&Command::DeleteTrunk(range));
    assert_eq!(world.trunk_of("+4930100"), Some(city));
}

#[test]
fn rules_and_callers_apply_within_a_block() {
    let mut world = World::default();
    let trunk = world.trunk(&["+4930*"], &["+431"], "00");
    world.rule(&trunk, &["+4930123"]);
    assert_eq!(world.verdict("+431", "+4930123"), "enter");
    assert_eq!(world.verdict("00431", "004930123"), "enter");
    assert_eq!(world.verdict("+431", "+4930124"), "no-rule");
    assert_eq!(world.verdict("+432", "+4930123"), "caller-not-allowed");
    world.rule(&trunk, &[]);
    assert_eq!(world.verdict("+431", "+4930124"), "enter");
}

#[test]
fn ambiguous_and_malformed_blocks_are_refused() {
    let mut world = World::default();
    world.create(serving(&["+4930*", "+4940100..+4940149"]));
    for (entry, words) in [
        ("+49 30*", "Conflicting"),
        ("+4940120..+4940169", "Conflicting"),
        ("+4950100..199", "both ends"),
        ("+4950199..+4950100", "lower number first"),
    ] {
        let refusal = world.refusal(serving(&[entry]));
        assert!(refusal.contains(words), "{refusal}");
    }
}

#[test]
fn national_numbers_become_e164() {
    let mut world = World::default();
    world.routed(in_country("DE", &["030 1234567", "+4940555*"]));
    world.routed(in_country("US", &["+15105550100"]));
    world.routed(serving(&["+4989123456"]));
    for (from, to, expected) in [
        ("01711234567", "0301234567", "+491711234567 +49301234567"),
        ("0015105550111", "04055512", "+15105550111 +494055512"),
        ("101", "49301234567", "101 +49301234567"),
        ("4155550111", "5105550100", "+14155550111 +15105550100"),
        ("anonymous", "+15105550100", "anonymous +15105550100"),
        // This trunk has no country.
        ("01711234567", "4989123456", "01711234567 4989123456"),
    ] {
        assert_eq!(world.read(from, to, to), expected);
        assert_eq!(world.verdict(from, to), "enter", "{to}");
    }
    assert_eq!(world.verdict("+431", "089123456"), "no-trunk");
}

#[test]
fn country_of_one_trunk_leaves_others_alone() {
    let mut world = World::default();
    world.routed(from_network("192.0.2.7", in_country("DE", &[])));
    let literal = world.trunk(&["0301234567"], &["01711234567"], "");
    world.rule(&literal, &[]);
    let call = attempt("01711234567", "0301234567");
    let trunk = world.1.evaluate(&call).trunk;
    assert_eq!(trunk.map(|trunk| &trunk.id), Some(&literal));
}

#[test]
fn request_uri_counts_where_to_matches_nothing() {
    let mut world = World::default();
    world.routed(serving(&["+1001"]));
    world.routed(serving(&["+1002"]));
    world.create(serving(&["+1003"]));
    world.routed(from_network("198.51.100.1", serving(&["+1004"])));
    let barring = world.trunk(&["+1005"], &["+432"], "");
    world.rule(&barring, &[]);
    world.routed(in_country("DE", &["+49301234567"]));
    for (to, requested, called) in [
        ("+1999", "+1001", "+1001"),
        ("", "+1001", "+1001"),
        ("+1002", "+1001", "+1002"),
        ("+1002", "line", "+1002"),
        ("+1999", "line", "+1999"),
        ("+1003", "+1001", "+1001"),
        ("+1004", "+1001", "+1001"),
        ("+1005", "+1001", "+1005"),
        ("+1999", "0301234567", "+49301234567"),
    ] {
        assert_eq!(
            world.read("+431", to, requested),
            format!("+431 {called}"),
            "{to}"
        );
    }
}

#[test]
fn request_uri_finds_the_rule_behind_a_challenge() {
    let mut world = World::default();
    let auth = Auth {
        username: "carrier".into(),
        password: Some(Sealed(vec![1].into())),
        realm: "".into(),
    };
    let trunk = world.create(InboundTrunkSpec {
        auth,
        ..serving(&[])
    });
    world.rule(&trunk, &["+1001"]);
    assert_eq!(world.read("+431", "+1999", "+1001"), "+431 +1001");
}

#[test]
fn source_chooses_among_the_trunks_of_a_number() {
    // The long list is indexed through a stub.
    let many: Vec<_> = (0..70).map(|index| format!("+49301{index:02}")).collect();
    let many: Vec<_> = many.iter().map(String::as_str).collect();
    for called in [&[][..], &["+4930100"], &["+4930*"], &many] {
        let mut world = World::default();
        let mut trunks = [1, 2, 3].map(|host| {
            Some(world.routed(from_network(&format!("192.0.2.{host}"), serving(called))))
        });
        for deleted in [1, 0, 2] {
            for (host, expected) in (1..).zip(&trunks) {
                let call = Attempt {
                    source: [192, 0, 2, host].into(),
                    ..attempt("+4940222", "+4930100")
                };
                let found = world.1.evaluate(&call).trunk;
                assert_eq!(found.map(|trunk| &trunk.id), expected.as_ref());
            }
            world.run(&Command::DeleteTrunk(
                trunks[deleted].take().expect("stored"),
            ));
        }
    }
}
