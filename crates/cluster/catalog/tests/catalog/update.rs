//! Update, replace and delete.

use std::sync::Arc;

use tandem_catalog::{
    Command, DispatchRuleUpdate, Event, InboundTrunkUpdate, ListChange, OutboundTrunkUpdate,
    Refusal,
};
use tandem_model::{
    DispatchRule, DispatchRuleId, InboundTrunk, MediaConfig, MediaEncryption, OutboundTrunk,
    RuleKind, SipTransport, Timestamp, TrunkId,
};

use crate::support::{
    self, Harness, addresses, auth, inbound, numbers, outbound, pin, rule, sealed,
};

fn list<T>(set: Vec<T>, add: Vec<T>, remove: Vec<T>, clear: bool) -> ListChange<T> {
    ListChange {
        set,
        add,
        remove,
        clear,
    }
}

impl Harness {
    fn update_inbound(&mut self, id: &TrunkId, update: InboundTrunkUpdate) -> Arc<InboundTrunk> {
        self.accepts(&Command::UpdateInboundTrunk(id.clone(), Box::new(update)));
        Arc::clone(
            self.catalog
                .default_project()
                .inbound_trunk(id)
                .expect("it is stored"),
        )
    }

    fn update_outbound(&mut self, id: &TrunkId, update: OutboundTrunkUpdate) -> Arc<OutboundTrunk> {
        self.accepts(&Command::UpdateOutboundTrunk(id.clone(), Box::new(update)));
        Arc::clone(
            self.catalog
                .default_project()
                .outbound_trunk(id)
                .expect("it is stored"),
        )
    }

    fn update_rule(
        &mut self,
        id: &DispatchRuleId,
        update: DispatchRuleUpdate,
    ) -> Arc<DispatchRule> {
        self.accepts(&Command::UpdateDispatchRule(id.clone(), Box::new(update)));
        Arc::clone(
            self.catalog
                .default_project()
                .dispatch_rule(id)
                .expect("it is stored"),
        )
    }
}

#[test]
fn list_changes() {
    let cases = [
        (list(numbers(&["3"]), vec![], vec![], false), vec!["3"]),
        (
            list(vec![], numbers(&["3", "1"]), vec![], false),
            vec!["1", "2", "3"],
        ),
        (list(vec![], vec![], numbers(&["1", "9"]), false), vec!["2"]),
        (
            list(vec![], numbers(&["1", "3"]), numbers(&["1"]), false),
            vec!["2", "1", "3"],
        ),
        (list(vec![], vec![], vec![], true), vec![]),
    ];
    for (change, expected) in cases {
        let mut harness = Harness::default();
        let id = harness.inbound(inbound(&["1", "2"], &[]));
        let trunk = harness.update_inbound(
            &id,
            InboundTrunkUpdate {
                numbers: Some(change),
                ..InboundTrunkUpdate::default()
            },
        );
        assert_eq!(trunk.spec.numbers, numbers(&expected));
    }
}

#[test]
fn invalid_list_changes_are_refused_first() {
    let one = || numbers(&["1"]);
    let cases = [
        (
            list(vec![], vec![], vec![], false),
            "unsupported list update operation",
        ),
        (
            list(one(), vec![], vec![], true),
            "cannot clear and change the list at the same time",
        ),
        (
            list(vec![], one(), vec![], true),
            "cannot clear and change the list at the same time",
        ),
        (
            list(vec![], vec![], one(), true),
            "cannot clear and change the list at the same time",
        ),
        (
            list(one(), one(), vec![], false),
            "cannot set and change the list at the same time",
        ),
        (
            list(one(), vec![], one(), false),
            "cannot set and change the list at the same time",
        ),
        (
            list(numbers(&["1", ""]), vec![], vec![], false),
            "empty element in the list",
        ),
        (
            list(vec![], numbers(&[""]), one(), false),
            "empty element in the list",
        ),
        (
            list(vec![], one(), numbers(&[""]), false),
            "empty element in the list",
        ),
    ];
    let nobody = TrunkId::try_new("ST_nobody").expect("an id");
    for (change, text) in cases {
        let called = InboundTrunkUpdate {
            numbers: Some(change.clone()),
            ..InboundTrunkUpdate::default()
        };
        let callers = InboundTrunkUpdate {
            allowed_numbers: Some(change.clone()),
            ..InboundTrunkUpdate::default()
        };
        let outbound = OutboundTrunkUpdate {
            numbers: Some(change),
            ..OutboundTrunkUpdate::default()
        };
        for command in [
            Command::UpdateInboundTrunk(nobody.clone(), Box::new(called)),
            Command::UpdateInboundTrunk(nobody.clone(), Box::new(callers)),
            Command::UpdateOutboundTrunk(nobody.clone(), Box::new(outbound)),
        ] {
            assert_eq!(Harness::default().refuses(&command), text);
        }
    }
    let addresses = InboundTrunkUpdate {
        allowed_addresses: Some(list(vec![], vec![], vec![], false)),
        ..InboundTrunkUpdate::default()
    };
    let trunks = DispatchRuleUpdate {
        trunk_ids: Some(list(vec![], vec![], vec![], false)),
        ..DispatchRuleUpdate::default()
    };
    let no_rule = DispatchRuleId::try_new("SDR_nobody").expect("an id");
    for command in [
        Command::UpdateInboundTrunk(nobody.clone(), Box::new(addresses)),
        Command::UpdateDispatchRule(no_rule, Box::new(trunks)),
    ] {
        assert_eq!(
            Harness::default().refuses(&command),
            "unsupported list update operation"
        );
    }
}

#[test]
fn missing_objects() {
    let mut harness = Harness::default();
    let trunk = TrunkId::try_new("ST_nobody").expect("an id");
    let no_rule = DispatchRuleId::try_new("SDR_nobody").expect("an id");
    let no_trunk = "requested sip trunk does not exist";
    let not_found = "requested sip dispatch rule does not exist";
    let cases = [
        (
            Command::UpdateInboundTrunk(trunk.clone(), Box::default()),
            no_trunk,
        ),
        (
            Command::ReplaceInboundTrunk(trunk.clone(), Box::new(inbound(&["1"], &[]))),
            no_trunk,
        ),
        (
            Command::UpdateOutboundTrunk(trunk.clone(), Box::default()),
            no_trunk,
        ),
        (
            Command::ReplaceOutboundTrunk(trunk.clone(), Box::new(outbound(&["1"]))),
            no_trunk,
        ),
        (
            Command::UpdateDispatchRule(no_rule.clone(), Box::default()),
            not_found,
        ),
        (
            Command::ReplaceDispatchRule(no_rule.clone(), Box::new(rule(None, &[], &[], &[]))),
            not_found,
        ),
        (Command::DeleteDispatchRule(no_rule), not_found),
    ];
    for (command, text) in cases {
        assert_eq!(harness.submit(&command), Err(Refusal::NotFound { text }));
    }
    assert_eq!(harness.accepts(&Command::DeleteTrunk(trunk)), []);
}

#[test]
fn trunk_kinds_are_separate() {
    let mut harness = Harness::default();
    let inbound_id = harness.inbound(inbound(&["1"], &[]));
    let outbound_id = harness.outbound(outbound(&["1"]));
    let as_outbound = Command::UpdateOutboundTrunk(inbound_id.clone(), Box::default());
    assert_eq!(
        harness.refuses(&as_outbound),
        "requested sip trunk does not exist"
    );
    let as_inbound = Command::UpdateInboundTrunk(outbound_id.clone(), Box::default());
    assert_eq!(
        harness.refuses(&as_inbound),
        "requested sip trunk does not exist"
    );
    for id in [inbound_id, outbound_id] {
        assert_eq!(harness.accepts(&Command::DeleteTrunk(id.clone())).len(), 1);
        assert_eq!(harness.accepts(&Command::DeleteTrunk(id)), []);
    }
    assert_eq!(harness.catalog.default_project().object_count(), 0);
}

#[test]
fn deleting_trunk_keeps_rules() {
    let mut harness = Harness::default();
    let trunk = harness.inbound(inbound(&["1"], &[]));
    let kept = harness.rule(rule(None, &[trunk.as_str()], &[], &[]));
    harness.accepts(&Command::DeleteTrunk(trunk.clone()));
    let kept = harness
        .catalog
        .default_project()
        .dispatch_rule(&kept)
        .expect("it stays");
    assert_eq!(kept.spec.scope.trunk_ids, [trunk]);
}

#[test]
fn absent_fields_are_kept() {
    let mut harness = Harness::default();
    let mut spec = inbound(&["1"], &[]);
    spec.name = "a".into();
    spec.metadata = "m".into();
    spec.auth.realm = "r".into();
    let id = harness.inbound(spec);
    let trunk = harness.update_inbound(
        &id,
        InboundTrunkUpdate {
            metadata: Some("".into()),
            auth_realm: Some("example.com".into()),
            ..InboundTrunkUpdate::default()
        },
    );
    let spec = &trunk.spec;
    assert_eq!(
        (&*spec.name, &*spec.metadata, &*spec.auth.realm),
        ("a", "", "example.com")
    );

    let id = harness.outbound(outbound(&["1"]));
    let trunk = harness.update_outbound(
        &id,
        OutboundTrunkUpdate {
            address: Some("sip.example.org".into()),
            transport: Some(SipTransport::Tls),
            from_host: Some("from.example.org".into()),
            ..OutboundTrunkUpdate::default()
        },
    );
    assert_eq!(&*trunk.spec.address, "sip.example.org");
    assert_eq!(
        (trunk.spec.transport, &*trunk.spec.from_host),
        (SipTransport::Tls, "from.example.org")
    );
}

#[test]
fn update_is_validated_as_a_whole() {
    let mut harness = Harness::default();
    let mut spec = inbound(&["1"], &[]);
    spec.allowed_addresses.clear();
    let id = harness.inbound(spec);
    let clear = InboundTrunkUpdate {
        numbers: Some(list(vec![], vec![], vec![], true)),
        ..InboundTrunkUpdate::default()
    };
    let text = harness.refuses(&Command::UpdateInboundTrunk(id, Box::new(clear)));
    assert!(text.starts_with("for security, one of the fields must be set"));

    let id = harness.outbound(outbound(&["1"]));
    let last = OutboundTrunkUpdate {
        numbers: Some(list(vec![], vec![], numbers(&["1"]), false)),
        ..OutboundTrunkUpdate::default()
    };
    let text = harness.refuses(&Command::UpdateOutboundTrunk(id, Box::new(last)));
    assert_eq!(text, "no trunk numbers specified");
}

#[test]
fn removing_username_removes_password() {
    let mut harness = Harness::default();
    let mut spec = inbound(&["1"], &[]);
    spec.auth = auth("bob", Some("one"));
    let id = harness.inbound(spec);
    let mut update = |username: Option<&str>, password: Option<Option<_>>| {
        let update = InboundTrunkUpdate {
            auth_username: username.map(Into::into),
            auth_password: password,
            ..InboundTrunkUpdate::default()
        };
        let command = Command::UpdateInboundTrunk(id.clone(), Box::new(update));
        harness.submit(&command)?;
        let trunk = harness
            .catalog
            .default_project()
            .inbound_trunk(&id)
            .expect("it is stored");
        Ok::<_, Refusal>((
            trunk.spec.auth.username.to_string(),
            trunk.spec.auth.password.clone(),
        ))
    };
    assert_eq!(
        update(Some("eve"), None),
        Ok(("eve".into(), Some(sealed("one"))))
    );
    assert_eq!(
        update(None, Some(Some(sealed("two")))),
        Ok(("eve".into(), Some(sealed("two"))))
    );
    assert!(update(None, Some(None)).is_err(), "a username alone");
    assert_eq!(update(Some(""), None), Ok((String::new(), None)));
    assert!(
        update(None, Some(Some(sealed("three")))).is_err(),
        "a password alone"
    );
    assert!(
        update(Some(""), Some(Some(sealed("three")))).is_err(),
        "a password alone"
    );
}

#[test]
fn replace_keeps_password() {
    let mut harness = Harness::default();
    let mut spec = inbound(&["1"], &[]);
    spec.auth = auth("bob", Some("one"));
    let id = harness.inbound(spec.clone());
    spec.auth = auth("bob", None);
    spec.name = "renamed".into();
    let command = Command::ReplaceInboundTrunk(id.clone(), Box::new(spec.clone()));
    assert_eq!(harness.accepts(&command).len(), 1);
    let stored = |harness: &Harness| {
        harness
            .catalog
            .default_project()
            .inbound_trunk(&id)
            .expect("it is stored")
            .spec
            .auth
            .clone()
    };
    assert_eq!(stored(&harness), auth("bob", Some("one")));
    assert_eq!(
        harness.accepts(&command),
        [],
        "the same replace again changes nothing"
    );

    spec.auth = auth("", None);
    harness.accepts(&Command::ReplaceInboundTrunk(
        id.clone(),
        Box::new(spec.clone()),
    ));
    assert_eq!(stored(&harness), auth("", None));
    spec.auth = auth("bob", None);
    harness.refuses(&Command::ReplaceInboundTrunk(id.clone(), Box::new(spec)));

    let mut spec = outbound(&["1"]);
    spec.auth = auth("bob", Some("one"));
    let id = harness.outbound(spec.clone());
    spec.auth = auth("eve", None);
    harness.accepts(&Command::ReplaceOutboundTrunk(id.clone(), Box::new(spec)));
    let trunk = harness
        .catalog
        .default_project()
        .outbound_trunk(&id)
        .expect("it is stored");
    assert_eq!(trunk.spec.auth, auth("eve", Some("one")));
}

#[test]
fn creation_and_update_times() {
    let mut harness = Harness::default();
    let id = harness.rule(rule(None, &[], &[], &[]));
    let stamps = |harness: &Harness| {
        harness
            .catalog
            .default_project()
            .dispatch_rule(&id)
            .expect("it is stored")
            .stamps
    };
    let created = stamps(&harness);
    assert_eq!(
        (created.created_at, created.updated_at),
        (Timestamp { unix_nanos: 1 }, Timestamp { unix_nanos: 1 })
    );
    harness.accepts(&Command::ReplaceDispatchRule(
        id.clone(),
        Box::new(rule(None, &[], &[], &["1"])),
    ));
    let changed = stamps(&harness);
    assert_eq!(changed.created_at, created.created_at);
    assert_eq!(changed.updated_at, Timestamp { unix_nanos: 2 });
}

#[test]
fn unchanged_objects_record_nothing() {
    let mut harness = Harness::default();
    let trunk = harness.inbound(inbound(&["1"], &[]));
    let out = harness.outbound(outbound(&["1"]));
    let mut spec = rule(Some(pin(1, "one seal")), &[], &[], &[]);
    let id = harness.rule(spec.clone());
    let revision = harness.catalog.revision();
    spec.media = Some(MediaConfig::default());
    spec.pin = Some(pin(1, "another seal of the same PIN"));
    for command in [
        Command::UpdateInboundTrunk(trunk.clone(), Box::default()),
        Command::ReplaceInboundTrunk(trunk, Box::new(inbound(&["1"], &[]))),
        Command::UpdateOutboundTrunk(out.clone(), Box::default()),
        Command::ReplaceOutboundTrunk(out, Box::new(outbound(&["1"]))),
        Command::UpdateDispatchRule(id.clone(), Box::default()),
        Command::ReplaceDispatchRule(id.clone(), Box::new(spec.clone())),
    ] {
        assert_eq!(harness.accepts(&command), [], "{command:?}");
    }
    assert_eq!(harness.catalog.revision(), revision);
    spec.pin = Some(pin(2, "another PIN"));
    assert_eq!(
        harness
            .accepts(&Command::ReplaceDispatchRule(id, Box::new(spec)))
            .len(),
        1
    );
}

#[test]
fn rule_update_merges_attributes() {
    let mut harness = Harness::default();
    let mut spec = rule(Some(pin(1, "seal")), &[], &[], &[]);
    spec.attributes =
        tandem_model::Attributes::from([("a".into(), "1".into()), ("b".into(), "2".into())]).into();
    let id = harness.rule(spec);
    let kind = RuleKind::Individual {
        room_prefix: "call-".into(),
        no_randomness: false,
    };
    let rule = harness.update_rule(
        &id,
        DispatchRuleUpdate {
            attributes: [("a".into(), "".into()), ("c".into(), "3".into())].into(),
            rule: Some((kind.clone(), None)),
            trunk_ids: Some(list(
                vec![TrunkId::try_new("ST_a").expect("an id")],
                vec![],
                vec![],
                false,
            )),
            ..DispatchRuleUpdate::default()
        },
    );
    let expected = [("b".into(), "2".into()), ("c".into(), "3".into())];
    assert_eq!(*rule.spec.attributes, expected.into());
    assert_eq!((&rule.spec.kind, &rule.spec.pin), (&kind, &None));
    assert_eq!(rule.spec.scope.trunk_ids.len(), 1);
}

#[test]
fn created_rule_copies_deprecated_encryption() {
    let mut harness = Harness::default();
    let id = harness.rule(rule(None, &[], &[], &["1"]));
    let media = |harness: &Harness, id| {
        harness
            .catalog
            .default_project()
            .dispatch_rule(id)
            .expect("it is stored")
            .spec
            .media
            .clone()
    };
    assert_eq!(media(&harness, &id), Some(MediaConfig::default()));
    let mut spec = rule(None, &[], &[], &["2"]);
    spec.media_encryption = MediaEncryption::Require;
    let id = harness.rule(spec);
    let media = media(&harness, &id).and_then(|media| media.encryption);
    assert_eq!(media, Some(MediaEncryption::Require));
}

#[test]
fn update_synchronizes_encryption_fields() {
    use MediaEncryption::{Allow, Disable, Require};
    let media = |encryption| MediaConfig {
        encryption,
        ..MediaConfig::default()
    };
    // stored media, stored deprecated; update's media, update's deprecated; then media, deprecated.
    let cases = [
        (None, Disable, None, None, None, Disable),
        (
            None,
            Require,
            None,
            None,
            Some(media(Some(Require))),
            Require,
        ),
        (
            None,
            Disable,
            None,
            Some(Allow),
            Some(media(Some(Allow))),
            Allow,
        ),
        (
            Some(media(None)),
            Disable,
            None,
            Some(Allow),
            Some(media(Some(Allow))),
            Allow,
        ),
        (
            Some(media(Some(Require))),
            Require,
            None,
            Some(Disable),
            Some(media(Some(Require))),
            Require,
        ),
        (
            Some(media(Some(Require))),
            Require,
            Some(media(Some(Allow))),
            None,
            Some(media(Some(Allow))),
            Allow,
        ),
        (
            Some(media(Some(Require))),
            Require,
            Some(media(Some(Disable))),
            None,
            Some(media(Some(Disable))),
            Disable,
        ),
        (
            Some(media(Some(Require))),
            Disable,
            None,
            None,
            Some(media(Some(Require))),
            Require,
        ),
    ];
    for (number, case) in cases.into_iter().enumerate() {
        let (stored_media, stored, update_media, update, then_media, then) = case;
        let mut harness = Harness::default();
        let mut spec = inbound(&["1"], &[]);
        spec.media = stored_media.clone();
        spec.media_encryption = stored;
        let id = harness.inbound(spec);
        let trunk = harness.update_inbound(
            &id,
            InboundTrunkUpdate {
                media: update_media.clone(),
                media_encryption: update,
                ..InboundTrunkUpdate::default()
            },
        );
        assert_eq!(
            (&trunk.spec.media, trunk.spec.media_encryption),
            (&then_media, then),
            "case {number}"
        );

        let mut spec = outbound(&["1"]);
        spec.media = stored_media;
        spec.media_encryption = stored;
        let id = harness.outbound(spec);
        let trunk = harness.update_outbound(
            &id,
            OutboundTrunkUpdate {
                media: update_media,
                media_encryption: update,
                ..OutboundTrunkUpdate::default()
            },
        );
        assert_eq!(
            (&trunk.spec.media, trunk.spec.media_encryption),
            (&then_media, then),
            "case {number}"
        );
    }
}

#[test]
fn replace_keeps_encryption_as_given() {
    let mut harness = Harness::default();
    let id = harness.inbound(inbound(&["1"], &[]));
    let mut spec = inbound(&["1"], &[]);
    spec.media_encryption = MediaEncryption::Require;
    harness.accepts(&Command::ReplaceInboundTrunk(
        id.clone(),
        Box::new(spec.clone()),
    ));
    assert_eq!(
        harness
            .catalog
            .default_project()
            .inbound_trunk(&id)
            .expect("it is stored")
            .spec,
        spec
    );
}

#[test]
fn taken_ids_are_skipped() {
    let mut harness = Harness::default();
    let commands = [
        Command::CreateInboundTrunk(Box::new(inbound(&["1"], &[]))),
        Command::CreateOutboundTrunk(Box::new(outbound(&["1"]))),
        Command::CreateInboundTrunk(Box::new(inbound(&["2"], &[]))),
        Command::CreateDispatchRule(Box::new(rule(None, &[], &[], &["1"]))),
        Command::CreateDispatchRule(Box::new(rule(None, &[], &[], &["2"]))),
    ];
    for (done, command) in commands.iter().enumerate() {
        let facts = support::facts(7);
        let envelope =
            tandem_catalog::decide(&harness.catalog, command, facts).expect("it is accepted");
        harness.catalog.apply(&envelope);
        assert_eq!(harness.catalog.default_project().object_count(), done + 1);
    }
}

#[test]
fn wrong_expected_revision_is_refused() {
    let mut harness = Harness::default();
    let id = harness.inbound(inbound(&["1"], &[]));
    let mut facts = support::facts(9);
    facts.expected_revision = Some(tandem_model::Revision(0));
    let command = Command::DeleteTrunk(id);
    let refusal = tandem_catalog::decide(&harness.catalog, &command, facts.clone());
    assert!(matches!(refusal, Err(Refusal::RevisionMismatch { .. })));
    facts.expected_revision = Some(harness.catalog.revision());
    let envelope =
        tandem_catalog::decide(&harness.catalog, &command, facts).expect("it is accepted");
    assert!(matches!(
        envelope.events[..],
        [Event::InboundTrunkDeleted(_)]
    ));
}

#[test]
fn addresses_are_compared_as_written() {
    let mut harness = Harness::default();
    let id = harness.inbound(inbound(&["1"], &[]));
    let change = list(
        vec![],
        addresses(&["198.51.100.1"]),
        addresses(&["203.0.113.0/24"]),
        false,
    );
    let trunk = harness.update_inbound(
        &id,
        InboundTrunkUpdate {
            allowed_addresses: Some(change),
            ..InboundTrunkUpdate::default()
        },
    );
    assert_eq!(trunk.spec.allowed_addresses, addresses(&["198.51.100.1"]));
}
