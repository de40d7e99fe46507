//! Every release must read the bytes of earlier events: a file in `fixtures` is written once and never edited.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{
    Actor, ClusterCatalog, Envelope, Event, Origin, ProjectEvent, TokenRevocation, TokensRevoked,
};
use tandem_consensus::{DecodeError, decode, decode_after, encode};
use tandem_model::{
    Account, AccountId, AccountOptions, AccountSpec, AgentDispatch, AgentSplitTarget,
    AllowedAddress, AllowedDestinations, ApiKeyForm, ApiKeyId, Auth, CallLimits, CallerPattern,
    CodecChoice, CountryCode, CountryRoute, CountryRouteSpec, Destination, DispatchRule,
    DispatchRuleId, DispatchRuleSpec, EventId, HeaderRules, Headers, InboundTrunk,
    InboundTrunkSpec, IncludeHeaders, MediaConfig, MediaEncryption, OutboundTrunk,
    OutboundTrunkSpec, OwnTrunks, PhoneNumber, PinTag, Project, ProjectId, ProjectLimits,
    ProjectSpec, ProjectState, Quota, Region, Registration, Residency, Revision, RoomConfig,
    RoomName, RoomOptions, RoutePolicy, RuleDirection, RuleKind, RuleOptions, RuleScope, Sealed,
    SealedPin, SipTransport, Stamps, Timestamp, TrunkId, TrunkOptions, Webhook, WebhookEvent,
    WebhookId, WebhookKey, WebhookSpec, WebhookUrl,
};

#[test]
fn fixtures_are_read_and_written() {
    for (name, samples) in fixtures() {
        let frozen = fs::read(fixture(name)).expect("the fixture");
        assert_eq!(written(&samples), frozen, "{name}");

        let mut rest = &*frozen;
        for envelope in samples {
            let (length, bytes) = rest.split_first_chunk().expect("a length");
            let (bytes, next) = bytes.split_at(u32::from_le_bytes(*length) as usize);
            assert_eq!(decode(bytes.to_vec().into()), Ok(envelope));
            rest = next;
        }
        assert!(rest.is_empty());
    }
}

/// The delta has every kind of edit, and leaves out a list and a field of the former trunk.
#[test]
fn stored_delta_keeps_its_meaning() {
    let read = |name| fs::read(fixture(name)).expect("the fixture").into();
    let mut catalog = ClusterCatalog::default();
    catalog.apply(&decode(read("delta_former.bin")).expect("an envelope"));

    let changed = decode_after(&catalog, read("delta.bin")).expect("an envelope");

    let mut expected = InboundTrunkSpec {
        name: "new".into(),
        metadata: "one 2 three".into(),
        numbers: numbers(&["+15105550102", "+15105550109", "+15105550100"]),
        allowed_addresses: vec![AllowedAddress::try_new("192.0.2.2").expect("an address")],
        ..InboundTrunkSpec::default()
    };
    expected.headers.literal = pairs(&[("X-B", "b"), ("X-C", "c")]);
    assert_eq!(
        changed.events[0].inbound_trunk().expect("a trunk").spec,
        expected
    );
    assert_eq!(
        decode(read("delta.bin")),
        Err(DecodeError::WrongFormerVersion)
    );
}

#[test]
fn unknown_data_is_refused() {
    let bytes = encode(&samples()[0]).to_vec();

    // Field 1, the version: 2 becomes 3.
    let mut newer = bytes.clone();
    assert_eq!(newer[..2], [0x08, 0x02]);
    newer[1] = 3;
    assert_eq!(
        decode(newer.into()),
        Err(DecodeError::Version { found: 3, known: 2 })
    );

    // Field 100 of the envelope, an integer.
    let mut more = bytes.clone();
    more.extend([0xa0, 0x06, 0x01]);
    assert_eq!(decode(more.into()), Err(DecodeError::UnknownFields));

    // An event of kind 31.
    let mut kind = bytes.clone();
    kind.extend([0x3a, 0x03, 0xfa, 0x01, 0x00]);
    assert!(decode(kind.into()).is_err());

    let torn = bytes[..bytes.len() - 1].to_vec();
    assert!(decode(torn.into()).is_err());
}

/// Writes missing fixtures.
#[test]
#[ignore = "run once for a new file of samples"]
fn write_fixture() {
    for (name, samples) in fixtures() {
        if let Ok(mut file) = fs::File::create_new(fixture(name)) {
            std::io::Write::write_all(&mut file, &written(&samples)).expect("written");
        }
    }
}

/// The fixtures and their content. Samples of later additions get a file of their own.
fn fixtures() -> [(&'static str, Vec<Envelope>); 3] {
    let first = [
        samples(),
        route_samples(),
        option_samples(),
        webhook_samples(),
        upkeep_samples(),
        key_samples(),
        sealed_url_samples(),
        address_samples(),
        account_samples(),
        ringing_status_samples(),
        region_samples(),
    ];
    [
        ("events_v2.bin", first.concat()),
        ("splits_and_revocations.bin", split_and_revocation_samples()),
        ("projects.bin", project_samples()),
    ]
}

fn split_and_revocation_samples() -> Vec<Envelope> {
    let mut rule = small_rule();
    let agent = AgentDispatch {
        agent_name: "new".into(),
        ..Default::default()
    };
    rule.spec.room.agent_split = [AgentSplitTarget { agent, weight: 9 }].into();
    let revoked = TokensRevoked {
        revocation: TokenRevocation {
            participant: "ab12".into(),
            cutoff: 1_763_700_000,
            key: "devkey".into(),
        },
        expired: vec!["cd34".into()],
    };
    vec![envelope(vec![
        Event::DispatchRuleCreated(Arc::new(rule)),
        Event::TokensRevoked(Box::new(revoked)),
    ])]
}

fn project_samples() -> Vec<Envelope> {
    let id = ProjectId::from_random(7);
    let quota = Quota {
        calls_per_day: 1,
        minutes_per_day: 2,
        concurrent_calls: 3,
        calls_per_second: 4,
    };
    let spec = ProjectSpec {
        name: "ann".into(),
        state: ProjectState::Suspended,
        domain: "ann.example.com".into(),
        numbers: numbers(&["+4930*"]),
        carriers: vec![outbound_trunk().id],
        own_trunks: OwnTrunks::Allowed,
        residency: Residency::from_names(&["eu".to_owned()]).expect("a region"),
        limits: ProjectLimits {
            quota,
            ..ProjectLimits::default()
        },
    };
    let project = Project {
        id,
        stamps: stamps(),
        first_key: ApiKeyId::generate(ApiKeyForm::LiveKit, id, 8),
        spec,
    };
    let webhook = Webhook {
        id: WebhookId::from_random(9),
        stamps: stamps(),
        spec: WebhookSpec {
            url: WebhookUrl::try_new("https://ann.example.com/events").expect("a URL"),
            sealed_url: None,
            events: vec![WebhookEvent::LiveKit],
        },
    };
    let mut of_project = envelope(vec![Event::WebhookCreated(Arc::new(webhook))]);
    of_project.actor.project = id;
    let changes = [
        ProjectEvent::Set(Arc::new(project)),
        ProjectEvent::ReservationsRequired(true),
    ];
    vec![envelope(changes.map(Event::Project).into()), of_project]
}

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/fixtures")
        .join(name)
}

fn written(samples: &[Envelope]) -> Vec<u8> {
    let mut written = Vec::new();
    for envelope in samples {
        let bytes = encode(envelope);
        let length = u32::try_from(bytes.len()).expect("short");
        written.extend(length.to_le_bytes());
        written.extend(bytes);
    }
    written
}

/// Every event with all fields set, and with the fewest fields.
fn samples() -> Vec<Envelope> {
    let trunk_id = TrunkId::try_new("ST_abcDEF234567").expect("an id");
    let rule_id = DispatchRuleId::try_new("SDR_abcDEF234567").expect("an id");
    let kinds = [
        RuleKind::Individual {
            room_prefix: "call".into(),
            no_randomness: true,
        },
        RuleKind::Callee {
            room_prefix: "desk".into(),
            randomize: true,
        },
    ];
    let rules = kinds.map(|kind| {
        let mut rule = small_rule();
        rule.spec.kind = kind;
        Event::DispatchRuleUpdated(Arc::new(rule))
    });
    vec![
        envelope(vec![
            Event::InboundTrunkCreated(Arc::new(inbound_trunk())),
            Event::OutboundTrunkCreated(Arc::new(outbound_trunk())),
            Event::DispatchRuleCreated(Arc::new(rule())),
        ]),
        envelope(vec![
            Event::InboundTrunkUpdated(Arc::new(InboundTrunk {
                id: trunk_id.clone(),
                stamps: Stamps::default(),
                spec: InboundTrunkSpec::default(),
            })),
            Event::OutboundTrunkUpdated(Arc::new(OutboundTrunk {
                id: trunk_id.clone(),
                stamps: Stamps::default(),
                is_guarded: false,
                spec: OutboundTrunkSpec::default(),
            })),
            Event::DispatchRuleUpdated(Arc::new(small_rule())),
        ]),
        envelope(rules.into()),
        Envelope {
            comment: "".into(),
            expected_revision: None,
            ..envelope(vec![
                Event::InboundTrunkDeleted(trunk_id.clone()),
                Event::OutboundTrunkDeleted(trunk_id),
                Event::DispatchRuleDeleted(rule_id),
            ])
        },
    ]
}

/// Keys as tones.
fn key_samples() -> Vec<Envelope> {
    let mut trunk = inbound_trunk();
    trunk.spec.media = Some(MediaConfig {
        inband_dtmf: Some(true),
        ..media()
    });
    vec![envelope(vec![Event::InboundTrunkCreated(Arc::new(trunk))])]
}

/// The status of a call that rings out, and keys without audio.
fn ringing_status_samples() -> Vec<Envelope> {
    let mut trunk = inbound_trunk();
    trunk.spec.limits.ringing_timeout_status = Some(503);
    trunk.spec.media = Some(MediaConfig {
        drop_audio_during_dtmf: true,
        ..media()
    });
    vec![envelope(vec![Event::InboundTrunkCreated(Arc::new(trunk))])]
}

/// Events of webhooks.
fn webhook_samples() -> Vec<Envelope> {
    let id = || WebhookId::try_new("WH_abcDEF234567").expect("an id");
    let webhook = |stamps, events: &[WebhookEvent]| {
        Arc::new(Webhook {
            id: id(),
            stamps,
            spec: WebhookSpec {
                url: WebhookUrl::try_new("https://a.example:8443/x?y=z").expect("a URL"),
                sealed_url: None,
                events: events.to_vec(),
            },
        })
    };
    let key = WebhookKey {
        public: "-----BEGIN PUBLIC KEY-----".into(),
        private: Sealed(vec![1, 2, 3].into()),
        created_at: Timestamp { unix_nanos: 7 },
    };
    vec![
        envelope(vec![
            Event::WebhookKeySet(Arc::new(key)),
            Event::WebhookCreated(webhook(stamps(), &[WebhookEvent::CallHangup])),
        ]),
        envelope(vec![Event::WebhookUpdated(webhook(
            Stamps::default(),
            // The events that existed when this sample was frozen.
            &WebhookEvent::ALL[..15],
        ))]),
        envelope(vec![Event::WebhookDeleted(id())]),
    ]
}

/// Webhooks with tokens in their URL.
fn sealed_url_samples() -> Vec<Envelope> {
    let url = WebhookUrl::try_new("https://a.example/x?token=secret").expect("a URL");
    let webhook = Webhook {
        id: WebhookId::try_new("WH_abcDEF234567").expect("an id"),
        stamps: stamps(),
        spec: WebhookSpec {
            url: url.without_tokens(),
            sealed_url: Some(Sealed(vec![1, 2, 3].into())),
            events: vec![WebhookEvent::CallHangup],
        },
    };
    vec![envelope(vec![Event::WebhookCreated(Arc::new(webhook))])]
}

fn route_samples() -> Vec<Envelope> {
    let country = |text| Destination::try_new(text).expect("a destination");
    let region = |text: &&str| Region::try_new(text).expect("a region");
    let route = |destination, stamps, regions: &[&str], policy| {
        Event::CountryRouteSet(Arc::new(CountryRoute {
            destination,
            stamps,
            spec: CountryRouteSpec {
                regions: regions.iter().map(region).collect(),
                policy,
            },
        }))
    };
    vec![
        envelope(vec![
            route(
                country("DE"),
                stamps(),
                &["eu-central", "eu-west"],
                RoutePolicy::NeverLeave,
            ),
            route(
                country("default"),
                Stamps::default(),
                &["us-east"],
                RoutePolicy::FallBack,
            ),
        ]),
        envelope(vec![
            Event::CountryRouteDeleted(country("DE")),
            Event::CountryRouteDeleted(country("default")),
        ]),
    ]
}

fn option_samples() -> Vec<Envelope> {
    let address = |text| AllowedAddress::try_new(text).expect("an address");
    let pattern = |text| CallerPattern::try_new(text).expect("a pattern");
    let mut whole = rule();
    whole.spec.kind = RuleKind::Random {
        room_prefix: "r".into(),
    };
    whole.spec.options = Some(Box::new(RuleOptions {
        direction: RuleDirection::Outbound,
        is_idle: true,
        allowed_callers: vec![pattern("+91*")],
        allowed_addresses: vec![address("203.0.113.0/24")],
        priority: 7,
        headers: header_rules(),
        tags: vec!["b".into(), "a".into()],
        recording: true,
        dtmf: true,
        api_key: "key".into(),
        ..RuleOptions::default()
    }));
    let options = Some(Box::new(TrunkOptions {
        is_idle: true,
        allowed_callers: vec![pattern("*7"), pattern("+1")],
        geo_region: "us002".into(),
        tags: vec!["t".into()],
        recording: true,
        dtmf: true,
        noise_suppression: true,
        ..TrunkOptions::default()
    }));
    let mut inbound = inbound_trunk();
    inbound.spec.options.clone_from(&options);
    let mut outbound = outbound_trunk();
    outbound.spec.options = options;
    vec![envelope(vec![
        Event::DispatchRuleCreated(Arc::new(whole)),
        Event::InboundTrunkCreated(Arc::new(inbound)),
        Event::OutboundTrunkCreated(Arc::new(outbound)),
    ])]
}

/// Health checks, registration and REFER of an outbound trunk.
fn upkeep_samples() -> Vec<Envelope> {
    let mut outbound = outbound_trunk();
    outbound.spec.options = Some(Box::new(TrunkOptions {
        health_interval: Some(Duration::from_millis(2500)),
        registration: Some(Registration {
            registrar: "registrar.example.test:5070".into(),
            expires: Some(Duration::from_secs(600)),
            user: "ann".into(),
        }),
        refer_trunk: Some(TrunkId::try_new("ST_abcdef").expect("an id")),
        ..TrunkOptions::default()
    }));
    let mut small = outbound_trunk();
    small.spec.options = Some(Box::new(TrunkOptions {
        registration: Some(Registration::default()),
        ..TrunkOptions::default()
    }));
    vec![envelope(vec![
        Event::OutboundTrunkCreated(Arc::new(outbound)),
        Event::OutboundTrunkUpdated(Arc::new(small)),
    ])]
}

/// This node's host name and the number format on an outbound trunk.
fn address_samples() -> Vec<Envelope> {
    let mut outbound = outbound_trunk();
    outbound.spec.options = Some(Box::new(TrunkOptions {
        advertised_host: "sbc.example.com".into(),
        international_prefix: "00".into(),
        ..TrunkOptions::default()
    }));
    vec![envelope(vec![Event::OutboundTrunkCreated(Arc::new(
        outbound,
    ))])]
}

/// The regions of an inbound trunk and of a rule.
fn region_samples() -> Vec<Envelope> {
    let regions = ["eu", "uk"].map(|name| Region::try_new(name).expect("a region"));
    let mut trunk = inbound_trunk();
    trunk.spec.options = Some(Box::new(TrunkOptions {
        residency: Residency::within(regions.clone()),
        ..TrunkOptions::default()
    }));
    let mut rule = small_rule();
    rule.spec.options = Some(Box::new(RuleOptions {
        residency: Residency::within(regions),
        ..RuleOptions::default()
    }));
    vec![envelope(vec![
        Event::InboundTrunkCreated(Arc::new(trunk)),
        Event::DispatchRuleCreated(Arc::new(rule)),
    ])]
}

#[test]
fn number_blocks_and_country_are_stored() {
    let mut trunk = inbound_trunk();
    trunk.spec.numbers = ["+4930123*", "+4940100..+4940149"]
        .map(PhoneNumber::new)
        .into();
    trunk.spec.options = Some(Box::new(TrunkOptions {
        number_country: CountryCode::try_new("DE").ok(),
        called_number_header: "P-Called-Party-ID".into(),
        digests: Some(tandem_model::DigestOffer::Sha256First),
        tls_name: "sip.example.com".into(),
        info_types: tandem_model::InfoTypes::try_new("none").ok(),
        early_media: Some(false),
        ..TrunkOptions::default()
    }));
    let stored = envelope(vec![Event::InboundTrunkCreated(Arc::new(trunk))]);
    assert_eq!(decode(encode(&stored).to_vec().into()), Ok(stored));
}

#[test]
fn settings_for_carriers_are_stored() {
    let mut trunk = outbound_trunk();
    trunk.spec.media = Some(MediaConfig {
        dtls_srtp: Some(true),
        beep_detection: Some(false),
        prefer_wideband: Some(true),
        ..media()
    });
    let profile = tandem_model::TrunkProfile {
        number_format: Some(tandem_model::NumberFormat::National),
        tech_prefix: "77".into(),
        user_phone: true,
        ..tandem_model::TrunkProfile::default()
    };
    trunk.spec.options = Some(Box::new(TrunkOptions {
        profile: profile.boxed(),
        max_queue_time: Some(Duration::ZERO),
        is_paused: true,
        ..TrunkOptions::default()
    }));
    let stored = envelope(vec![Event::OutboundTrunkCreated(Arc::new(trunk))]);
    assert_eq!(decode(encode(&stored).to_vec().into()), Ok(stored));
}

fn envelope(events: Vec<Event>) -> Envelope {
    Envelope {
        event_id: EventId::try_new("EV_abcDEF234567").expect("an id"),
        actor: Actor {
            project: ProjectId::DEFAULT,
            key: "devkey".into(),
            origin: Some(Origin::new([192, 0, 2, 1].into(), "ann", "curl")),
        },
        recorded_at: Timestamp {
            unix_nanos: 1_763_700_000_123_456_789,
        },
        comment: "a comment".into(),
        expected_revision: Some(Revision(41)),
        events,
    }
}

fn inbound_trunk() -> InboundTrunk {
    let address = |text| AllowedAddress::try_new(text).expect("an address");
    InboundTrunk {
        id: TrunkId::try_new("ST_abcDEF234567").expect("an id"),
        stamps: stamps(),
        spec: InboundTrunkSpec {
            name: "inbound".into(),
            metadata: "{\"a\":1}".into(),
            numbers: numbers(&["+15105550100", "(510) 555 0123"]),
            allowed_addresses: vec![address("203.0.113.77/24"), address("2001:db8::7")],
            allowed_numbers: numbers(&["+13105550100"]),
            auth: auth(),
            headers: header_rules(),
            limits: CallLimits {
                ringing_timeout: Some(Duration::from_secs(30)),
                ringing_timeout_status: None,
                max_call_duration: Some(Duration::new(3_600, 500_000_000)),
            },
            krisp_enabled: true,
            media_encryption: MediaEncryption::Require,
            media: Some(media()),
            options: None,
        },
    }
}

fn outbound_trunk() -> OutboundTrunk {
    OutboundTrunk {
        id: TrunkId::try_new("ST_out").expect("an id"),
        stamps: stamps(),
        is_guarded: false,
        spec: OutboundTrunkSpec {
            name: "outbound".into(),
            metadata: "m".into(),
            address: "sip.example.test:5061".into(),
            transport: SipTransport::Tls,
            numbers: numbers(&["+15105550100"]),
            auth: Auth {
                realm: "".into(),
                ..auth()
            },
            headers: header_rules(),
            media_encryption: MediaEncryption::Allow,
            destination_country: Some(CountryCode::try_new("DE").expect("a country")),
            from_host: "from.example.test".into(),
            media: Some(media()),
            options: None,
        },
    }
}

fn rule() -> DispatchRule {
    DispatchRule {
        id: DispatchRuleId::try_new("SDR_abcDEF234567").expect("an id"),
        stamps: stamps(),
        spec: DispatchRuleSpec {
            name: "rule".into(),
            metadata: "m".into(),
            kind: RuleKind::Direct {
                room_name: RoomName::try_new("open-room").expect("a room name"),
            },
            pin: Some(SealedPin {
                tag: PinTag(std::array::from_fn(|index| index as u8)),
                sealed: Sealed(vec![1, 2, 3, 4].into()),
            }),
            scope: RuleScope {
                trunk_ids: vec![TrunkId::try_new("<trunk>").expect("an id")],
                inbound_numbers: numbers(&["+15105550100"]),
                numbers: numbers(&["+15105550199"]),
            },
            hide_phone_number: true,
            attributes: pairs(&[("a", "1"), ("b", "2")]).into(),
            room: RoomOptions {
                agent_split: Box::default(),
                preset: "preset".into(),
                config: Some(Box::new(room_config())),
            },
            krisp_enabled: true,
            media_encryption: MediaEncryption::Allow,
            media: Some(media()),
            options: None,
        },
    }
}

fn small_rule() -> DispatchRule {
    let mut small = rule();
    small.stamps = Stamps::default();
    small.spec = DispatchRuleSpec {
        name: "".into(),
        metadata: "".into(),
        kind: small.spec.kind,
        pin: None,
        scope: RuleScope::default(),
        hide_phone_number: false,
        attributes: BTreeMap::new().into(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: None,
    };
    small
}

fn room_config() -> RoomConfig {
    RoomConfig {
        name: "preset".into(),
        empty_timeout_s: 1,
        departure_timeout_s: 2,
        max_participants: 3,
        egress: Some(Sealed(vec![8, 1].into())),
        min_playout_delay_ms: 4,
        max_playout_delay_ms: 5,
        sync_streams: true,
        agents: vec![AgentDispatch {
            agent_name: "agent".into(),
            metadata: "m".into(),
            restart_policy: 1,
            deployment: "blue".into(),
            attributes: pairs(&[("k", "v")]),
        }],
        metadata: "m".into(),
        tags: pairs(&[("tag", "value")]),
    }
}

fn stamps() -> Stamps {
    Stamps {
        created_at: Timestamp {
            unix_nanos: 1_763_600_000_000_000_001,
        },
        updated_at: Timestamp {
            unix_nanos: 1_763_700_000_000_000_002,
        },
    }
}

fn auth() -> Auth {
    Auth {
        username: "user".into(),
        password: Some(Sealed(vec![9; 20].into())),
        realm: "example.test".into(),
    }
}

fn header_rules() -> HeaderRules {
    HeaderRules {
        literal: pairs(&[("X-A", "1"), ("X-B", "")]),
        to_attributes: pairs(&[("X-C", "c")]),
        from_attributes: pairs(&[("d", "X-D")]),
        include: IncludeHeaders::X,
    }
}

fn media() -> MediaConfig {
    MediaConfig {
        only_listed_codecs: true,
        codecs: vec![CodecChoice {
            name: "PCMU".into(),
            rate: 8_000,
        }],
        encryption: Some(MediaEncryption::Disable),
        media_timeout: Some(Duration::from_millis(1_500)),
        inband_dtmf: None,
        drop_audio_during_dtmf: false,
        ..MediaConfig::default()
    }
}

fn numbers(texts: &[&str]) -> Vec<PhoneNumber> {
    texts.iter().map(|text| PhoneNumber::new(text)).collect()
}

fn pairs(pairs: &[(&str, &str)]) -> Headers {
    pairs
        .iter()
        .map(|(key, value)| ((*key).into(), (*value).into()))
        .collect()
}

fn account_samples() -> Vec<Envelope> {
    let id = AccountId::from_random(1);
    let account = |spec| {
        Arc::new(Account {
            id: id.clone(),
            stamps: stamps(),
            spec,
        })
    };
    let trunk = inbound_trunk();
    let options = AccountOptions {
        is_disabled: true,
        identity: "desk".into(),
        metadata: "{}".into(),
        attributes: trunk.spec.headers.literal,
        allowed_addresses: trunk.spec.allowed_addresses,
        allowed_destinations: AllowedDestinations::try_new(&["DE"]).expect("a country"),
        quota: Quota::default(),
        region: Region::try_new("eu").ok(),
        outbound_trunk: Some(trunk.id),
        emergency_numbers: tandem_model::EmergencyNumbers::default(),
        media: trunk.spec.media.map(Box::new),
    };
    let spec = AccountSpec {
        user: "ann".into(),
        password: Some(Sealed::new([1, 2, 3])),
        name: "Ann".into(),
        number: Some(PhoneNumber::new("101")),
        options: options.boxed(),
    };
    vec![envelope(vec![
        Event::AccountCreated(account(spec)),
        Event::AccountUpdated(account(AccountSpec::default())),
        Event::AccountDeleted(id),
    ])]
}
