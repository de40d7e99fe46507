//! Validates the fields that only outbound trunks have: addresses, health checks, the queue and the registration.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::time::Duration;

use tandem_model::{OutboundTrunkSpec, Registration};

use crate::Refusal;

/// The shortest and the longest interval between health checks of a target.
const HEALTH_INTERVAL: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(3600)];
/// The shortest and the longest time that a call may wait in the trunk's queue.
const QUEUE_TIME: [Duration; 2] = [Duration::ZERO, Duration::from_secs(300)];
/// The longest host name, in characters (RFC 1035 §2.3.4).
const MAX_HOST: usize = 253;
/// The shortest and the longest lifetime of a registration.
const EXPIRES: [Duration; 2] = [Duration::from_secs(10), Duration::from_secs(86_400)];
/// Characters besides letters and digits that the user of a registration or of a health check may have: URIs contain the user unescaped.
const USER_MARKS: &str = "-_.!~*'()&=+$,";

/// Checks the fields that only outbound trunks have.
pub(super) fn check(spec: &OutboundTrunkSpec) -> Result<(), Refusal> {
    // An idle trunk has lost its last number, and stays valid without one.
    let is_idle = spec.options.as_ref().is_some_and(|options| options.is_idle);
    if spec.numbers.is_empty() && !is_idle {
        return Err(Refusal::invalid(
            "trunk.numbers",
            "no trunk numbers specified",
        ));
    }
    if spec.address.is_empty() {
        return Err(Refusal::invalid(
            "trunk.address",
            "no outbound address specified",
        ));
    }
    for number in &spec.numbers {
        super::check_length("trunk.numbers", number.as_str().len())?;
    }
    check_host("trunk.address", "trunk address", &spec.address)?;
    check_host("trunk.from_host", "from_host", &spec.from_host)?;
    let options = spec.options.as_ref();
    let interval = options.and_then(|options| options.health_interval);
    check_span("trunk.health_interval", interval, HEALTH_INTERVAL)?;
    if options.is_some_and(|options| !is_plain_user(&options.health_user)) {
        let text = format!(
            "health_user may have only letters, digits and {USER_MARKS}: write a user such as ping"
        );
        return Err(Refusal::invalid("trunk.health_user", text));
    }
    let queue_time = options.and_then(|options| options.max_queue_time);
    check_span("trunk.max_queue_time", queue_time, QUEUE_TIME)?;
    spec.source_ip().map_or(Ok(()), check_source_ip)?;
    super::profile::check(spec)?;
    let registration = options.and_then(|options| options.registration.as_ref());
    registration.map_or(Ok(()), |registration| {
        check_registration(spec, registration)
    })
}

/// Whether a gateway has the address is not checked, because that changes at any time.
fn check_source_ip(ip: IpAddr) -> Result<(), Refusal> {
    if ip.is_unspecified() || ip.is_multicast() || ip == Ipv4Addr::BROADCAST {
        let text = format!(
            "source_ip is {ip}, from which no host can send: write a floating address, or the SIP address of a gateway"
        );
        return Err(Refusal::invalid("trunk.source_ip", text));
    }
    Ok(())
}

fn check_registration(
    spec: &OutboundTrunkSpec,
    registration: &Registration,
) -> Result<(), Refusal> {
    let registrar = &registration.registrar;
    check_host("trunk.registration.registrar", "registrar", registrar)?;
    check_span("trunk.registration.expires", registration.expires, EXPIRES)?;
    let user = match &*registration.user {
        "" => &spec.auth.username,
        _ => &registration.user,
    };
    if user.is_empty() || !is_plain_user(user) {
        let text = format!(
            "registration needs a user with only letters, digits and {USER_MARKS}: set registration.user, or auth_username"
        );
        return Err(Refusal::invalid("trunk.registration.user", text));
    }
    Ok(())
}

fn is_plain_user(user: &str) -> bool {
    user.chars()
        .all(|letter| letter.is_ascii_alphanumeric() || USER_MARKS.contains(letter))
}

fn check_span(
    field: &'static str,
    span: Option<Duration>,
    [least, most]: [Duration; 2],
) -> Result<(), Refusal> {
    let Some(span) = span.filter(|span| !(least..=most).contains(span)) else {
        return Ok(());
    };
    let name = field.strip_prefix("trunk.").unwrap_or(field);
    let text = format!(
        "{name} is {}s: write {} to {} s",
        span.as_secs_f64(),
        least.as_secs(),
        most.as_secs()
    );
    Err(Refusal::invalid(field, text))
}

/// Checks a trunk that is part of a request for one call.
pub(super) fn check_inline(spec: &OutboundTrunkSpec) -> Result<(), Refusal> {
    if spec.address.is_empty() {
        let text = "no outbound hostname specified";
        return Err(Refusal::invalid("trunk.hostname", text));
    }
    check_host("trunk.hostname", "trunk hostname", &spec.address)?;
    check_host("trunk.from_host", "from_host", &spec.from_host)
}

/// Checks a host name or IP address without a port; empty is allowed.
pub(super) fn check_name(field: &'static str, host: &str) -> Result<(), Refusal> {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-._".contains(letter);
    if host.parse::<Ipv6Addr>().is_ok() || host.len() <= MAX_HOST && host.chars().all(is_allowed) {
        return Ok(());
    }
    let text =
        format!("{field} is {host:?}: write a host name without port, such as sbc.example.com");
    Err(Refusal::invalid(field, text))
}

fn check_host(field: &'static str, name: &str, host: &str) -> Result<(), Refusal> {
    super::check_length(field, host.len())?;
    if host.contains("transport=") {
        let text = format!("{name} should not contain transport parameter");
        return Err(Refusal::invalid(field, text));
    }
    let breaks = |letter: char| letter.is_control() || letter.is_whitespace() || letter == '>';
    if host.contains(breaks) {
        let text = format!("{name} must not contain spaces, line breaks or control characters");
        return Err(Refusal::invalid(field, text));
    }
    let is_uri = host.contains(['@', ';']) || host.starts_with("sip:") || host.starts_with("sips:");
    if is_uri {
        let text = format!("{name} should be a hostname or IP, not SIP URI");
        return Err(Refusal::invalid(field, text));
    }
    Ok(())
}
