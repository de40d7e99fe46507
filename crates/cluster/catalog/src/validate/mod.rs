//! Validates fields. Errors have LiveKit's texts; where it has none, they name field, value and remedy.

mod account;
mod agent_split;
mod api_key;
mod attributes;
mod auth;
mod claims;
mod dial_through;
mod entries;
mod headers;
mod limits;
mod media;
mod names;
mod numbers;
mod outbound;
mod policies;
mod profile;
mod route;
mod route_set;
mod routing;
mod targets;
mod tls_name;
mod webhook;

use tandem_model::{
    Auth, DispatchRuleSpec, Headers, InboundTrunkSpec, MediaConfig, OutboundTrunkSpec,
    RuleDirection, RuleKind, TrunkOptions,
};

use crate::{Refusal, texts};

pub(crate) use account::check as check_account;
pub(crate) use api_key::{check_api_key, check_key_expiry};
pub use attributes::attribute_warnings;
pub(crate) use attributes::check as check_attributes;
pub(crate) use auth::check as check_auth;
pub(crate) use claims::{
    check_rule as check_rule_claims, check_trunk as check_trunk_claims, is_chosen_by_source,
};
pub(crate) use dial_through::check as check_dial_through;
pub(crate) use entries::{check as check_entries, check_reservations};
pub use entries::{number_warnings, reservation_warning};
pub(crate) use headers::check_rule as check_rule_headers;
pub(crate) use media::check as check_media;
pub use media::check_has_codec;
pub(crate) use names::check_rename;
pub(crate) use numbers::check_with_blocks as check_numbers_with_blocks;
pub(crate) use policies::{check as check_policies, check_url_tokens, fallback_trunks};
pub(crate) use route::check as check_route;
pub(crate) use route_set::{check as check_route_set, check_new as check_new_route_set};
pub(crate) use routing::{check_is_free as check_numbers_are_free, is_routing_rule};
pub(crate) use webhook::{
    check as check_webhook, check_new as check_new_webhook, check_token as check_webhook_token,
};

/// The longest prefix of a room name, in bytes. The caller's number and the random suffix must also fit into
/// [`tandem_model::RoomName::MAX_BYTES`].
const MAX_ROOM_PREFIX_BYTES: usize = 192;
/// The longest credential, host or caller's number of a trunk, in bytes. The SIP thread reads these for each call.
const MAX_SIP_TEXT_BYTES: usize = 4 << 10;
/// At least what encryption adds to a password, in bytes: its version, nonce and tag.
const MAX_SEALING_BYTES: usize = 64;

/// Checks an inbound trunk, except for the pair of username and password, and for conflicts.
pub(crate) fn check_inbound(spec: &InboundTrunkSpec) -> Result<(), Refusal> {
    let is_open = spec.auth.username.is_empty()
        && spec.auth.password.is_none()
        && spec.allowed_addresses.is_empty()
        && spec.numbers.is_empty()
        && !spec.options.as_ref().is_some_and(|options| options.is_idle);
    if is_open {
        return Err(Refusal::invalid("trunk", texts::TRUNK_IS_OPEN));
    }
    numbers::check_with_blocks("trunk.numbers", &spec.numbers)?;
    numbers::check_with_blocks("trunk.allowed_numbers", &spec.allowed_numbers)?;
    if let Some(options) = &spec.options {
        route::check_count("trunk.regions", options.residency.regions())?;
        tls_name::check(&options.tls_name)?;
    }
    check_tandem_fields(spec.options.as_deref())?;
    check_credentials(&spec.auth)?;
    check_media("trunk.media", spec.media.as_ref())?;
    headers::check_literal("trunk.headers", &spec.headers.literal)?;
    headers::check_mappings(&spec.headers)?;
    limits::check(spec.limits)
}

/// Checks the fields of inbound and outbound trunks that LiveKit's API does not have.
fn check_tandem_fields(options: Option<&TrunkOptions>) -> Result<(), Refusal> {
    numbers::check_prefix(options)?;
    check_called_number_header(options.map_or("", |options| &options.called_number_header))?;
    let host = options.map_or("", |options| &options.advertised_host);
    outbound::check_name("trunk.advertised_host", host)
}

fn check_called_number_header(name: &str) -> Result<(), Refusal> {
    const FIELD: &str = "trunk.called_number_header";
    const MAX_NAME_LEN: usize = 64;
    let is_allowed = |octet: u8| octet.is_ascii_alphanumeric() || b"-_.".contains(&octet);
    if name.len() <= MAX_NAME_LEN && name.bytes().all(is_allowed) {
        return Ok(());
    }
    let text =
        format!("{FIELD} is {name:?}: write the name of a header field, such as P-Called-Party-ID");
    Err(Refusal::invalid(FIELD, text))
}

/// Checks texts that are written into SIP messages: a line break would start another header.
fn check_lines(field: &'static str, texts: &[&str]) -> Result<(), Refusal> {
    match texts.iter().find(|text| text.contains(char::is_control)) {
        None => Ok(()),
        Some(text) => Err(Refusal::invalid(
            field,
            format!("{text:?} must not contain line breaks or control characters"),
        )),
    }
}

fn check_length(field: &'static str, len: usize) -> Result<(), Refusal> {
    if len > MAX_SIP_TEXT_BYTES {
        let text = format!("{field} is longer than {MAX_SIP_TEXT_BYTES} bytes: shorten it");
        return Err(Refusal::invalid(field, text));
    }
    Ok(())
}

/// The password may have any characters, because it is not written into SIP messages.
fn check_credentials(auth: &Auth) -> Result<(), Refusal> {
    let sealed_len = auth.password.as_ref().map_or(0, |sealed| sealed.0.len());
    check_length(
        "trunk.auth_password",
        sealed_len.saturating_sub(MAX_SEALING_BYTES),
    )?;
    check_length("trunk.auth_username", auth.username.len())?;
    check_length("trunk.auth_realm", auth.realm.len())?;
    check_lines("trunk.auth_username", &[&auth.username])?;
    check_lines("trunk.auth_realm", &[&auth.realm])
}

/// Checks an outbound trunk, except for the pair of username and password.
pub(crate) fn check_outbound(spec: &OutboundTrunkSpec) -> Result<(), Refusal> {
    outbound::check(spec)?;
    check_credentials(&spec.auth)?;
    let remedy = "list the single numbers that calls are made from";
    numbers::check_without_blocks("trunk.numbers", &spec.numbers, remedy)?;
    check_tandem_fields(spec.options.as_deref())?;
    headers::check_literal("trunk.headers", &spec.headers.literal)?;
    headers::check_mappings(&spec.headers)?;
    check_media("trunk.media", spec.media.as_ref())
}

/// Checks the headers and media options in a request for one outbound call.
///
/// # Errors
/// [`Refusal::Invalid`], which names the field.
pub fn check_call(headers: &Headers, media: Option<&MediaConfig>) -> Result<(), Refusal> {
    headers::check_literal("headers", headers)?;
    check_media("media", media)
}

/// Checks a trunk that is part of a request for one call. Its numbers are optional, as the request may name one.
///
/// # Errors
/// [`Refusal::Invalid`], which names the field.
pub fn check_inline_trunk(spec: &OutboundTrunkSpec) -> Result<(), Refusal> {
    outbound::check_inline(spec)?;
    attributes::check_mappings(&spec.headers)?;
    check_credentials(&spec.auth)?;
    headers::check_mappings(&spec.headers)
}

/// Checks a dispatch rule, except for conflicts.
pub(crate) fn check_rule(spec: &DispatchRuleSpec) -> Result<(), Refusal> {
    check_kind(&spec.kind)?;
    numbers::check_with_blocks("dispatch_rule.inbound_numbers", &spec.scope.inbound_numbers)?;
    numbers::check_with_blocks("dispatch_rule.numbers", &spec.scope.numbers)?;
    check_rule_regions(spec)?;
    agent_split::check(spec)?;
    targets::check(spec)?;
    check_media("dispatch_rule.media", spec.media.as_ref())
}

fn check_rule_regions(spec: &DispatchRuleSpec) -> Result<(), Refusal> {
    let field = "dispatch_rule.regions";
    let Some(options) = &spec.options else {
        return Ok(());
    };
    if options.direction == RuleDirection::Outbound && options.residency.is_restricted() {
        let text = format!(
            "regions has {}, but the rule is for outbound calls: remove them, and give the country a route with never_leave",
            options.residency
        );
        return Err(Refusal::invalid(field, text));
    }
    route::check_count(field, options.residency.regions())
}

fn check_kind(kind: &RuleKind) -> Result<(), Refusal> {
    let (field, prefix) = match kind {
        RuleKind::Direct { .. } => return Ok(()),
        RuleKind::Random { room_prefix } => ("dispatch_rule.rule.room_prefix", room_prefix),
        RuleKind::Individual { room_prefix, .. } => (
            "dispatch_rule.rule.dispatch_rule_individual.room_prefix",
            room_prefix,
        ),
        RuleKind::Callee { room_prefix, .. } => (
            "dispatch_rule.rule.dispatch_rule_callee.room_prefix",
            room_prefix,
        ),
    };
    if prefix.len() <= MAX_ROOM_PREFIX_BYTES {
        return Ok(());
    }
    let text = format!(
        "room_prefix has {} bytes, and the maximum is {MAX_ROOM_PREFIX_BYTES}: shorten it, so that the caller's number \
         fits into the room's name",
        prefix.len()
    );
    Err(Refusal::invalid(field, text))
}
