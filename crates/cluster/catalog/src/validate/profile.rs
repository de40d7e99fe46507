//! Validates the *profile* of an outbound trunk: the conventions of its carrier, such as a prefix to dial and the
//! format of numbers. A refusal shows the invalid URI that the profile would give.

use std::net::Ipv6Addr;

use tandem_model::{NumberFormat, OutboundTrunkSpec, TrunkProfile};

use crate::Refusal;

/// The longest technical prefix, in characters.
const MAX_TECH_PREFIX: usize = 32;
/// The longest user in From, in characters.
const MAX_USER: usize = 128;
/// Characters besides letters and digits that a user has without escapes (RFC 3261 §25.1).
const USER_MARKS: &str = "-_.!~*'()&=+$,";
const EXAMPLE_NUMBER: &str = "+14155550123";

pub(super) fn check(spec: &OutboundTrunkSpec) -> Result<(), Refusal> {
    let profile = spec.profile();
    check_tech_prefix(spec, &profile.tech_prefix)?;
    check_from_user(spec, &profile.from_user)?;
    check_proxy(&profile.outbound_proxy)?;
    check_country(spec, "trunk.profile.number_format", profile.number_format)?;
    check_country(spec, "trunk.profile.caller_format", profile.caller_format)
}

fn check_tech_prefix(spec: &OutboundTrunkSpec, prefix: &str) -> Result<(), Refusal> {
    let is_dialled = |letter: char| letter.is_ascii_digit() || "*#+".contains(letter);
    if prefix.len() <= MAX_TECH_PREFIX && prefix.chars().all(is_dialled) {
        return Ok(());
    }
    let example = format!("sip:{prefix}{EXAMPLE_NUMBER}@{}", spec.address);
    let text = format!(
        "profile.tech_prefix is {prefix:?}, which would give {example:?}: write up to {MAX_TECH_PREFIX} digits, *, # or +"
    );
    Err(Refusal::invalid("trunk.profile.tech_prefix", text))
}

fn check_from_user(spec: &OutboundTrunkSpec, written: &str) -> Result<(), Refusal> {
    let Some(user) = spec.fixed_from_user().filter(|_| !written.is_empty()) else {
        return Ok(());
    };
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || USER_MARKS.contains(letter);
    if (1..=MAX_USER).contains(&user.len()) && user.chars().all(is_allowed) {
        return Ok(());
    }
    let example = format!("sip:{user}@{}", spec.address);
    let text = format!(
        "profile.from_user is {written:?}, which would give {example:?}: write {}, {} for a trunk with auth_username, \
         or up to {MAX_USER} letters, digits and {USER_MARKS}",
        TrunkProfile::NUMBER,
        TrunkProfile::ACCOUNT
    );
    Err(Refusal::invalid("trunk.profile.from_user", text))
}

fn check_proxy(proxy: &str) -> Result<(), Refusal> {
    if proxy.is_empty() || is_host_and_port(proxy) {
        return Ok(());
    }
    let example = format!("<sip:{proxy};lr>");
    let text = format!(
        "profile.outbound_proxy is {proxy:?}, which would give the route {example:?}: write a host with an optional \
         port, such as sbc.example.com:5060 or [2001:db8::1]"
    );
    Err(Refusal::invalid("trunk.profile.outbound_proxy", text))
}

fn is_host_and_port(text: &str) -> bool {
    let host = match text.rsplit_once(':') {
        Some((host, port)) if is_port(port) => host,
        Some(_) | None => text,
    };
    if let Some(address) = host.strip_prefix('[') {
        let address = address.strip_suffix(']');
        return address.is_some_and(|address| address.parse::<Ipv6Addr>().is_ok());
    }
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-._".contains(letter);
    !host.is_empty() && host.chars().all(is_allowed)
}

fn is_port(text: &str) -> bool {
    !text.starts_with('+') && text.parse::<u16>().is_ok_and(|port| port != 0)
}

fn check_country(
    spec: &OutboundTrunkSpec,
    field: &'static str,
    format: Option<NumberFormat>,
) -> Result<(), Refusal> {
    // An idle trunk has lost the number that told its country, and places no calls.
    let lacks_country = spec.home_country().is_none() && !spec.numbers.is_empty();
    if format != Some(NumberFormat::National) || !lacks_country {
        return Ok(());
    }
    let name = field.strip_prefix("trunk.").unwrap_or(field);
    let text = format!(
        "{name} is \"national\", but the trunk has no country, so that {EXAMPLE_NUMBER} would give \
         \"sip:0014155550123@{}\": set destination_country",
        spec.address
    );
    Err(Refusal::invalid(field, text))
}
