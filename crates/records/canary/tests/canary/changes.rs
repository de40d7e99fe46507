//! The objects of the simulation, and changes of them.

use std::sync::Arc;

use tandem_catalog::{Change, Object};
use tandem_model::{
    AllowedAddress, Attributes, DispatchRule, DispatchRuleId, DispatchRuleSpec, InboundTrunk,
    InboundTrunkSpec, MediaEncryption, OutboundTrunk, OutboundTrunkSpec, RoomOptions, RuleKind,
    RuleScope, Stamps, Timestamp, TrunkId, attribute,
};

pub(crate) const CARRIER: &str = "ST_in";
pub(crate) const MAIN: &str = "SDR_main";
pub(crate) const OTHER: &str = "SDR_other";
pub(crate) const CANARY: &str = "SDR_canary";
/// A rule that is changed after the guarded revision.
pub(crate) const EDITED: &str = "SDR_edited";
pub(crate) const OUT: &str = "ST_out";
pub(crate) const OTHER_OUT: &str = "ST_other_out";

pub(crate) fn rule(id: &str, attributes: &[(&str, &str)]) -> Object {
    let attributes = attributes
        .iter()
        .map(|(name, value)| ((*name).into(), (*value).into()));
    Object::DispatchRule(Arc::new(DispatchRule {
        id: DispatchRuleId::try_new(id).expect("an id"),
        stamps: Stamps::default(),
        spec: DispatchRuleSpec {
            name: id.into(),
            metadata: "".into(),
            kind: RuleKind::Random {
                room_prefix: "call".into(),
            },
            pin: None,
            scope: RuleScope::default(),
            hide_phone_number: false,
            attributes: Attributes::from_iter(attributes).into(),
            room: RoomOptions::default(),
            krisp_enabled: false,
            media_encryption: MediaEncryption::default(),
            media: None,
            options: None,
        },
    }))
}

pub(crate) fn edited_rule(at: Timestamp) -> Object {
    let mut edited = rule(EDITED, &[]);
    if let Object::DispatchRule(rule) = &mut edited {
        Arc::make_mut(rule).stamps.updated_at = at;
    }
    edited
}

fn change(before: Object, after: Option<Object>) -> Change {
    Change::new(Some(before), after).expect("it has a state")
}

/// Leaves the targets of the rule as they are.
pub(crate) fn of_rule() -> Change {
    change(rule(MAIN, &[]), Some(rule(MAIN, &[("team", "support")])))
}

pub(crate) fn of_media() -> Change {
    let mut after = rule(MAIN, &[]);
    if let Object::DispatchRule(rule) = &mut after {
        Arc::make_mut(rule).spec.media_encryption = MediaEncryption::Require;
    }
    change(rule(MAIN, &[]), Some(after))
}

pub(crate) fn of_callback() -> Change {
    let asking = |url| rule(MAIN, &[(attribute::ROUTE_URL, url)]);
    change(
        asking("https://example.com/old"),
        Some(asking("https://example.com/new")),
    )
}

pub(crate) fn deleted_rule() -> Change {
    change(rule(MAIN, &[]), None)
}

pub(crate) fn new_target() -> Change {
    let target = format!("rule:{CANARY}");
    change(
        rule(MAIN, &[]),
        Some(rule(MAIN, &[(attribute::ROUTE_FORWARD, &target)])),
    )
}

/// The split has named the canary before, but without a weight.
pub(crate) fn new_share() -> Change {
    let split = |weight| {
        let target = format!("rule:{OTHER}=19,{CANARY}={weight}");
        rule(MAIN, &[(attribute::ROUTE_FORWARD, &target)])
    };
    change(split(0), Some(split(1)))
}

pub(crate) fn of_addresses() -> Change {
    let trunk = |network: &str| {
        Object::InboundTrunk(Arc::new(InboundTrunk {
            id: TrunkId::try_new(CARRIER).expect("an id"),
            stamps: Stamps::default(),
            spec: InboundTrunkSpec {
                allowed_addresses: vec![AllowedAddress::try_new(network).expect("a network")],
                ..InboundTrunkSpec::default()
            },
        }))
    };
    change(trunk("192.0.2.0/24"), Some(trunk("192.0.2.0/25")))
}

pub(crate) fn of_login() -> Change {
    let trunk = |username: &str| {
        let mut spec = OutboundTrunkSpec::default();
        spec.auth.username = username.into();
        Object::OutboundTrunk(Arc::new(OutboundTrunk {
            id: TrunkId::try_new(OUT).expect("an id"),
            stamps: Stamps::default(),
            spec,
            is_guarded: false,
        }))
    };
    change(trunk("old"), Some(trunk("new")))
}
