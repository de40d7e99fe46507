//! Numbers match in different spellings.

use tandem_dispatch::{Attempt, Matcher, PinInput};
use tandem_model::{
    DispatchRuleSpec, EventId, InboundTrunkSpec, MediaEncryption, PhoneNumber, RoomName,
    RoomOptions, RuleKind, RuleScope, Timestamp, TrunkId, TrunkOptions,
};
use tandem_provisioning::{Actor, Catalog, Command, Facts, decide};

fn numbers(texts: &[&str]) -> Vec<PhoneNumber> {
    texts.iter().map(|text| PhoneNumber::new(text)).collect()
}

/// A catalog, a matcher that is updated with each event, and a counter for ids.
#[derive(Default)]
struct World(Catalog, Matcher, u128);

impl World {
    fn run(&mut self, command: &Command) {
        self.2 += 1;
        let facts = Facts {
            event_id: EventId::from_random(self.2),
            random: self.2,
            recorded_at: Timestamp::default(),
            actor: Actor::new("test"),
            comment: "".into(),
            expected_revision: None,
        };
        let envelope = decide(&self.0, command, facts).expect("it is valid");
        self.0.apply(&envelope);
        self.1.apply(self.0.revision(), &envelope.events);
    }

    fn trunk(&mut self, called: &[&str], callers: &[&str], prefix: &str) -> TrunkId {
        let known: Vec<TrunkId> = self.0.inbound_trunks().map(|one| one.id.clone()).collect();
        let options = TrunkOptions {
            international_prefix: prefix.into(),
            ..TrunkOptions::default()
        };
        self.run(&Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
            numbers: numbers(called),
            allowed_numbers: numbers(callers),
            options: options.boxed(),
            ..InboundTrunkSpec::default()
        })));
        let mut trunks = self.0.inbound_trunks();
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
        let attempt = Attempt {
            called,
            caller,
            source: [192, 0, 2, 7].into(),
            pin: PinInput::NotAsked,
            authenticated: None,
            is_private: false,
            account: None,
        };
        let code = |matcher: &Matcher| matcher.evaluate(&attempt).verdict.code();
        let followed = code(&self.1);
        assert_eq!(followed, code(&Matcher::from_catalog(&self.0)), "{called}");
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
