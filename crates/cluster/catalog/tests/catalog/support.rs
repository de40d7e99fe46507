//! A catalog for test commands, and short functions that build specifications.

use tandem_catalog::{Actor, ClusterCatalog, Command, Envelope, Event, Facts, Refusal, decide};
use tandem_model::{
    AllowedAddress, Auth, DispatchRuleId, DispatchRuleSpec, EventId, InboundTrunkSpec,
    MediaEncryption, OutboundTrunkSpec, PhoneNumber, PinTag, RoomName, RoomOptions, RuleKind,
    RuleScope, Sealed, SealedPin, Timestamp, TrunkId,
};

/// A catalog and its recorded envelopes. The time of each command is a nanosecond after that of the one before.
#[derive(Default)]
pub(crate) struct Harness {
    pub(crate) catalog: ClusterCatalog,
    pub(crate) recorded: Vec<Envelope>,
    clock: u64,
}

impl Harness {
    /// Decides a command and applies the result, as the log does. Returns the events.
    pub(crate) fn submit(&mut self, command: &Command) -> Result<Vec<Event>, Refusal> {
        self.clock += 1;
        let envelope = decide(&self.catalog, command, facts(self.clock))?;
        let events = envelope.events.clone();
        if !events.is_empty() {
            self.catalog.apply(&envelope);
            self.recorded.push(envelope);
        }
        Ok(events)
    }

    /// Lets time pass before the next command.
    pub(crate) fn wait(&mut self, duration: std::time::Duration) {
        self.clock += u64::try_from(duration.as_nanos()).expect("a short time");
    }

    /// Decides a command that must be accepted.
    pub(crate) fn accepts(&mut self, command: &Command) -> Vec<Event> {
        self.submit(command)
            .unwrap_or_else(|refusal| panic!("refused: {refusal}"))
    }

    /// Decides a command that must be refused, and returns the error text.
    pub(crate) fn refuses(&mut self, command: &Command) -> String {
        let before = self.catalog.revision();
        let refusal = self.submit(command).expect_err("the command is refused");
        assert_eq!(self.catalog.revision(), before);
        refusal.to_string()
    }

    /// Creates an inbound trunk that must be accepted.
    pub(crate) fn inbound(&mut self, spec: InboundTrunkSpec) -> TrunkId {
        match self
            .accepts(&Command::CreateInboundTrunk(Box::new(spec)))
            .as_slice()
        {
            [Event::InboundTrunkCreated(trunk)] => trunk.id.clone(),
            other => panic!("{other:?}"),
        }
    }

    /// Creates an outbound trunk that must be accepted.
    pub(crate) fn outbound(&mut self, spec: OutboundTrunkSpec) -> TrunkId {
        match self
            .accepts(&Command::CreateOutboundTrunk(Box::new(spec)))
            .as_slice()
        {
            [Event::OutboundTrunkCreated(trunk)] => trunk.id.clone(),
            other => panic!("{other:?}"),
        }
    }

    /// Creates a rule that must be accepted.
    pub(crate) fn rule(&mut self, spec: DispatchRuleSpec) -> DispatchRuleId {
        match self
            .accepts(&Command::CreateDispatchRule(Box::new(spec)))
            .as_slice()
        {
            [Event::DispatchRuleCreated(rule)] => rule.id.clone(),
            other => panic!("{other:?}"),
        }
    }
}

pub(crate) fn facts(nanos: u64) -> Facts {
    Facts {
        event_id: EventId::from_random(u128::from(nanos)),
        // Spread like random bits, so that ids are not in ascending order.
        random: u128::from(nanos).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835),
        recorded_at: Timestamp { unix_nanos: nanos },
        actor: Actor::new("test"),
        comment: "".into(),
        expected_revision: None,
    }
}

pub(crate) fn numbers(texts: &[&str]) -> Vec<PhoneNumber> {
    texts.iter().map(|text| PhoneNumber::new(text)).collect()
}

pub(crate) fn addresses(texts: &[&str]) -> Vec<AllowedAddress> {
    let parse = |text: &&str| AllowedAddress::try_new(text).expect("an address");
    texts.iter().map(parse).collect()
}

pub(crate) fn sealed(text: &'static str) -> Sealed {
    Sealed(text.as_bytes().to_vec().into())
}

pub(crate) fn auth(username: &str, password: Option<&'static str>) -> Auth {
    Auth {
        username: username.into(),
        password: password.map(sealed),
        realm: "".into(),
    }
}

pub(crate) fn inbound(called: &[&str], callers: &[&str]) -> InboundTrunkSpec {
    InboundTrunkSpec {
        numbers: numbers(called),
        allowed_numbers: numbers(callers),
        allowed_addresses: addresses(&["203.0.113.0/24"]),
        ..InboundTrunkSpec::default()
    }
}

pub(crate) fn outbound(called: &[&str]) -> OutboundTrunkSpec {
    OutboundTrunkSpec {
        address: "sip.example.com".into(),
        numbers: numbers(called),
        ..OutboundTrunkSpec::default()
    }
}

/// A PIN; `seal` differs for each encryption of the same PIN, as with real ones.
pub(crate) fn pin(digits: u8, seal: &'static str) -> SealedPin {
    SealedPin {
        tag: PinTag([digits; 16]),
        sealed: sealed(seal),
    }
}

pub(crate) fn rule(
    pin: Option<SealedPin>,
    trunks: &[&str],
    callers: &[&str],
    called: &[&str],
) -> DispatchRuleSpec {
    let trunk_id = |text: &&str| TrunkId::try_new(text).expect("an id");
    DispatchRuleSpec {
        name: "".into(),
        metadata: "".into(),
        kind: RuleKind::Direct {
            room_name: RoomName::try_new("support").expect("a name"),
        },
        pin,
        scope: RuleScope {
            trunk_ids: trunks.iter().map(trunk_id).collect(),
            inbound_numbers: numbers(callers),
            numbers: numbers(called),
        },
        hide_phone_number: false,
        attributes: tandem_model::RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: None,
    }
}
