use std::net::IpAddr;
use std::str::FromStr;
use std::time::Duration;

use serde::Serialize;
use tandem_gateway::{EdgeConfig, LockoutPolicy};

use super::outbound::Network;
use super::reader::{Section, duration, number, parse_list, parse_text};
use super::values::serialize_duration;

/// The keys of `[sip]` for peers that no trunk lists. See `docs/security.md`.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct Strangers {
    /// Whether a refusal shows its reason to these peers.
    pub refusals: Refusals,
    /// Networks that count like the `allowed_addresses` of a trunk for limits and refusals. They admit no call.
    pub trusted_networks: Vec<Network>,
    /// Limits for each IPv4 address and IPv6 /64.
    pub per_source: PerSource,
}

impl Strangers {
    /// Shows the reasons of refusals to this machine, and to no other.
    pub(super) fn for_development(bind: &[IpAddr]) -> Self {
        if bind.iter().all(IpAddr::is_loopback) {
            return Self {
                refusals: Refusals::Detailed,
                ..Self::default()
            };
        }
        let loopback = ["127.0.0.0/8", "::1"].map(|text| text.parse().expect("a network"));
        Self {
            trusted_networks: loopback.into(),
            ..Self::default()
        }
    }
}

/// Written `uniform` or `detailed`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Refusals {
    /// 403 without a reason, sent once.
    #[default]
    Uniform,
    /// The status and the code of the reason.
    Detailed,
}

impl FromStr for Refusals {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "uniform" => Ok(Self::Uniform),
            "detailed" => Ok(Self::Detailed),
            other => Err(format!("{other:?} is not \"uniform\" or \"detailed\"")),
        }
    }
}

/// Limits for each IPv4 address and IPv6 /64.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct PerSource {
    /// Messages a second from a stranger, which may save up those of 10 s.
    pub requests_per_second: u32,
    /// Calls of a stranger that ring or wait for their ACK.
    pub unconfirmed_calls: usize,
    /// Calls at once over open trunks; by default, nine tenths of `limits.calls`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<usize>,
    /// Wrong passwords for one user that begin a lock-out; 0 turns delay and lock-out off.
    pub auth_failures: u32,
    /// How long failures are counted, and how long a lock-out lasts.
    #[serde(serialize_with = "serialize_duration")]
    pub lockout: Duration,
}

impl Default for PerSource {
    fn default() -> Self {
        let edge = EdgeConfig::default();
        Self {
            requests_per_second: tandem_sip_io::REQUESTS_PER_STRANGER,
            unconfirmed_calls: edge.unconfirmed_calls_per_source,
            calls: edge.calls_per_source,
            auth_failures: edge.lockout.failures,
            lockout: edge.lockout.duration,
        }
    }
}

impl From<&Strangers> for EdgeConfig {
    fn from(strangers: &Strangers) -> Self {
        let limits = &strangers.per_source;
        Self {
            has_detailed_refusals: strangers.refusals == Refusals::Detailed,
            trusted_networks: strangers
                .trusted_networks
                .iter()
                .map(|network| network.0.clone())
                .collect(),
            unconfirmed_calls_per_source: limits.unconfirmed_calls,
            calls_per_source: limits.calls,
            lockout: LockoutPolicy {
                failures: limits.auth_failures,
                duration: limits.lockout,
            },
        }
    }
}

pub(super) fn strangers(sip: &mut Section<'_>) -> Strangers {
    const MAX: u64 = 1_000_000;
    let mut strangers = Strangers::default();
    sip.set("refusals", &mut strangers.refusals, parse_text);
    sip.set(
        "trusted_networks",
        &mut strangers.trusted_networks,
        parse_list,
    );
    let (mut section, limits) = (sip.section("per_source"), &mut strangers.per_source);
    section.set(
        "requests_per_second",
        &mut limits.requests_per_second,
        |value| number(value, 2..=MAX),
    );
    section.set(
        "unconfirmed_calls",
        &mut limits.unconfirmed_calls,
        |value| number(value, 1..=MAX),
    );
    section.set("calls", &mut limits.calls, |value| {
        number(value, 1..=MAX).map(Some)
    });
    section.set("auth_failures", &mut limits.auth_failures, |value| {
        number(value, 0..=MAX)
    });
    section.set("lockout", &mut limits.lockout, |value| {
        duration(value, Duration::from_secs(1)..=Duration::from_hours(24))
    });
    section.finish();
    strangers
}
