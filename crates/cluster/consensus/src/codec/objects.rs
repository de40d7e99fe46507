//! Stores trunks, rules, accounts and route sets as the API's messages, with their sealed secrets beside them.

use std::sync::Arc;

use bytes::Bytes;
use tandem_model::{
    Account, DispatchRule, InboundTrunk, OutboundTrunk, OutboundTrunkSpec, PinTag, RouteSet,
    Sealed, SealedPin, Stamps, UrlAttribute,
};
use tandem_settings::{
    add_rule_options, add_trunk_options, read_account, read_inbound_trunk, read_outbound_trunk,
    read_route_set, read_rule, write_account, write_inbound_trunk, write_outbound_trunk,
    write_route_set, write_rule, write_rule_options, write_trunk_options,
};
use tandem_wire::livekit::{SipHeaderOptions, SipMediaConfig, SipMediaEncryption, SipTransport};

use super::fields::{
    Parsed, account_id, decode_stamps, encode_stamps, invalid, required, rule_id, trunk_id,
};
use crate::generated::events as wire;

pub(super) fn encode_inbound_trunk(trunk: &InboundTrunk) -> wire::InboundTrunk {
    wire::InboundTrunk {
        id: trunk.id.to_string(),
        stamps: Some(encode_stamps(trunk.stamps)),
        settings: Some(write_inbound_trunk(&trunk.spec)),
        options: write_trunk_options(trunk.spec.options.as_deref()),
        sealed_password: trunk.spec.auth.password.as_ref().map(sealed_bytes),
    }
}

pub(super) fn decode_inbound_trunk(trunk: wire::InboundTrunk) -> Parsed<Arc<InboundTrunk>> {
    let settings = required(trunk.settings, "settings")?;
    check_known::<SipHeaderOptions>(settings.include_headers, "include_headers")?;
    check_encryption(settings.media_encryption, settings.media.as_ref())?;
    let mut spec = read_inbound_trunk(settings)?;
    add_trunk_options(&mut spec.options, trunk.options.unwrap_or_default())?;
    spec.auth.password = trunk.sealed_password.map(Sealed::new);
    Ok(Arc::new(InboundTrunk {
        id: trunk_id(trunk.id)?,
        stamps: stamps(trunk.stamps)?,
        spec,
    }))
}

pub(super) fn encode_outbound_trunk(trunk: &OutboundTrunk) -> wire::OutboundTrunk {
    wire::OutboundTrunk {
        id: trunk.id.to_string(),
        stamps: Some(encode_stamps(trunk.stamps)),
        is_guarded: trunk.is_guarded,
        ..encode_outbound_spec(&trunk.spec)
    }
}

pub(super) fn decode_outbound_trunk(mut trunk: wire::OutboundTrunk) -> Parsed<Arc<OutboundTrunk>> {
    Ok(Arc::new(OutboundTrunk {
        id: trunk_id(std::mem::take(&mut trunk.id))?,
        stamps: stamps(trunk.stamps)?,
        is_guarded: trunk.is_guarded,
        spec: decode_outbound_spec(trunk)?,
    }))
}

/// Leaves id and stamps empty.
pub(super) fn encode_outbound_spec(spec: &OutboundTrunkSpec) -> wire::OutboundTrunk {
    wire::OutboundTrunk {
        settings: Some(write_outbound_trunk(spec)),
        options: write_trunk_options(spec.options.as_deref()),
        sealed_password: spec.auth.password.as_ref().map(sealed_bytes),
        ..wire::OutboundTrunk::default()
    }
}

pub(super) fn decode_outbound_spec(trunk: wire::OutboundTrunk) -> Parsed<OutboundTrunkSpec> {
    let settings = required(trunk.settings, "settings")?;
    check_known::<SipTransport>(settings.transport, "transport")?;
    check_known::<SipHeaderOptions>(settings.include_headers, "include_headers")?;
    check_encryption(settings.media_encryption, settings.media.as_ref())?;
    let mut spec = read_outbound_trunk(settings)?;
    add_trunk_options(&mut spec.options, trunk.options.unwrap_or_default())?;
    spec.auth.password = trunk.sealed_password.map(Sealed::new);
    Ok(spec)
}

pub(super) fn encode_rule(rule: &DispatchRule) -> wire::DispatchRule {
    let spec = &rule.spec;
    wire::DispatchRule {
        id: rule.id.to_string(),
        stamps: Some(encode_stamps(rule.stamps)),
        settings: Some(write_rule(spec)),
        options: write_rule_options(spec),
        sealed_urls: spec
            .attributes
            .sealed_urls()
            .iter()
            .map(|(attribute, url)| wire::SealedUrl {
                attribute: attribute.name().to_owned(),
                sealed: sealed_bytes(url),
            })
            .collect(),
        pin: spec.pin.as_ref().map(|pin| wire::SealedPin {
            tag: pin.tag.0.to_vec().into(),
            sealed: sealed_bytes(&pin.sealed),
        }),
        sealed_egress: spec
            .room
            .config
            .as_ref()
            .and_then(|config| config.egress.as_ref())
            .map(sealed_bytes),
    }
}

pub(super) fn decode_rule(rule: wire::DispatchRule) -> Parsed<Arc<DispatchRule>> {
    let settings = required(rule.settings, "settings")?;
    let options = rule.options.unwrap_or_default();
    check_known::<SipHeaderOptions>(options.include_headers, "include_headers")?;
    check_encryption(settings.media_encryption, settings.media.as_ref())?;
    let mut spec = read_rule(settings)?;
    add_rule_options(&mut spec, options)?;
    spec.pin = rule.pin.map(decode_pin).transpose()?;
    let urls = rule.sealed_urls.into_iter().map(|url| {
        Some((
            UrlAttribute::named(&url.attribute)?,
            Sealed::new(url.sealed),
        ))
    });
    spec.attributes = spec
        .attributes
        .with_sealed_urls(required(urls.collect(), "sealed_urls")?);
    if let Some(config) = &mut spec.room.config {
        config.egress = rule.sealed_egress.map(Sealed::new);
    }
    Ok(Arc::new(DispatchRule {
        id: rule_id(rule.id)?,
        stamps: stamps(rule.stamps)?,
        spec,
    }))
}

pub(super) fn encode_account(account: &Account) -> wire::Account {
    wire::Account {
        id: account.id.to_string(),
        stamps: Some(encode_stamps(account.stamps)),
        settings: Some(write_account(&account.spec)),
        sealed_password: account.spec.password.as_ref().map(sealed_bytes),
    }
}

pub(super) fn decode_account(account: wire::Account) -> Parsed<Arc<Account>> {
    let settings = required(account.settings, "settings")?;
    // An account has no deprecated field `media_encryption`, so the default stands in for it.
    check_encryption(0, settings.media.as_ref())?;
    let mut spec = read_account(settings)?;
    spec.password = account.sealed_password.map(Sealed::new);
    Ok(Arc::new(Account {
        id: account_id(&account.id)?,
        stamps: stamps(account.stamps)?,
        spec,
    }))
}

pub(super) fn encode_route_set(set: &RouteSet) -> wire::RouteSet {
    wire::RouteSet {
        id: set.id.to_string(),
        stamps: Some(encode_stamps(set.stamps)),
        settings: Some(write_route_set(&set.spec)),
    }
}

pub(super) fn decode_route_set(set: wire::RouteSet) -> Parsed<Arc<RouteSet>> {
    let spec = read_route_set(required(set.settings, "settings")?)?;
    Ok(Arc::new(RouteSet {
        // A route set has a `TrunkId`, so that every field that names an outbound trunk can name it.
        id: trunk_id(set.id)?,
        stamps: stamps(set.stamps)?,
        spec,
    }))
}

fn decode_pin(pin: wire::SealedPin) -> Parsed<SealedPin> {
    let tag = <[u8; 16]>::try_from(pin.tag.as_ref()).map_err(|_| invalid("pin.tag"))?;
    Ok(SealedPin {
        tag: PinTag(tag),
        sealed: Sealed::new(pin.sealed),
    })
}

fn sealed_bytes(sealed: &Sealed) -> Bytes {
    sealed.0.to_vec().into()
}

fn stamps(stamps: Option<wire::Stamps>) -> Parsed<Stamps> {
    required(stamps, "stamps").map(decode_stamps)
}

/// Refuses an unknown value of an enum, because in the log it comes from a newer release. The conversions of the API
/// would read it as the default, as LiveKit does.
fn check_known<E: TryFrom<i32>>(number: i32, field: &'static str) -> Parsed<()> {
    E::try_from(number).map(drop).map_err(|_| invalid(field))
}

fn check_encryption(deprecated: i32, media: Option<&SipMediaConfig>) -> Parsed<()> {
    check_known::<SipMediaEncryption>(deprecated, "media_encryption")?;
    check_known::<SipMediaEncryption>(
        media.and_then(|media| media.encryption).unwrap_or_default(),
        "media.encryption",
    )
}
