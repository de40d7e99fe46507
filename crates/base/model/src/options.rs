//! The *options* of a trunk or a dispatch rule are the settings that Tandem adds to those of LiveKit's API. A
//! *specification* is the object's `spec`: all settings that clients write.

use std::net::IpAddr;
use std::time::Duration;

use struct_patch::Patch;

use crate::{
    AllowedAddress, CallerPattern, CountryCode, DigestOffer, HeaderRules, InfoTypes,
    ReceivedFormat, Registration, Residency, TrunkId, TrunkProfile, UsageLimits,
};

/// Settings of a dispatch rule that LiveKit's API does not have.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RuleOptions {
    /// The direction of the calls that the rule applies to.
    pub direction: RuleDirection,
    /// The rule lost its last number and matches no call. A rule with a number is never idle.
    pub is_idle: bool,
    /// Callers that the rule matches; empty matches every caller.
    pub allowed_callers: Vec<CallerPattern>,
    /// Source addresses that the rule matches; empty matches every source.
    pub allowed_addresses: Vec<AllowedAddress>,
    /// Among equally specific rules, the one with the highest priority wins; 0 by default.
    pub priority: u16,
    /// How headers and attributes of the rule's calls map; overrides the trunk's mapping.
    pub headers: HeaderRules,
    /// Labels for people.
    pub tags: Vec<Box<str>>,
    /// Whether the rule's calls are recorded.
    pub recording: bool,
    /// Requests DTMF events. Stored for clients only: none are sent.
    pub dtmf: bool,
    /// The API key that the rule's calls are accounted to.
    pub api_key: Box<str>,
    /// The regions that the rule's calls never leave. Those of the trunk apply as well.
    pub residency: Residency,
}

/// The direction of the calls that a rule applies to.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum RuleDirection {
    /// Incoming calls.
    #[default]
    Inbound,
    /// Calls that this side places from the rule's numbers. The matcher ignores these rules.
    Outbound,
}

/// Settings of a trunk that LiveKit's API does not have.
#[derive(Clone, PartialEq, Eq, Default, Debug, Patch)]
#[patch(name = "TrunkOptionsUpdate")]
#[patch(attribute(
    doc = "A partial change of [`TrunkOptions`]. It has each of their fields in an `Option`, and `None` keeps the value."
))]
#[patch(attribute(derive(Clone, PartialEq, Eq, Default, Debug)))]
#[patch(attribute(allow(missing_docs, reason = "the fields are those of `TrunkOptions`")))]
pub struct TrunkOptions {
    /// The trunk lost its last number and accepts no call. A trunk with a number is never idle.
    pub is_idle: bool,
    /// Further restricts the callers that `allowed_numbers` accepts; empty accepts all of them. Inbound trunks only.
    pub allowed_callers: Vec<CallerPattern>,
    /// The region that the client prefers, as free text; empty means any.
    pub geo_region: Box<str>,
    /// Labels for people.
    pub tags: Vec<Box<str>>,
    /// Whether the trunk's calls are recorded.
    pub recording: bool,
    /// Requests DTMF events. Stored for clients only: none are sent.
    pub dtmf: bool,
    /// Requests noise suppression. Outbound trunks only.
    pub noise_suppression: bool,
    /// Interval between health checks of each target; `None` disables them. Outbound trunks only.
    pub health_interval: Option<Duration>,
    /// The user in the Request-URI of health checks; empty means none. Outbound trunks only.
    pub health_user: Box<str>,
    /// Registers this node at the provider, which then sends calls here; `None` registers nothing. Outbound trunks
    /// only.
    pub registration: Option<Registration>,
    /// How long a call above `calls_per_second` waits for its turn; a minute by default. Zero refuses such calls.
    /// Outbound trunks only.
    pub max_queue_time: Option<Duration>,
    /// The address from which all requests leave, as the carrier sees it; `None` lets each gateway use its own. Outbound
    /// trunks only.
    pub source_ip: Option<IpAddr>,
    /// The trunk is taken out for maintenance, and gets no new calls. Outbound trunks only.
    pub is_paused: bool,
    /// The conventions of the carrier; `None` if none is set. Outbound trunks only.
    pub profile: Option<Box<TrunkProfile>>,
    /// The outbound trunk for calls that peers request by REFER; `None` rejects such requests.
    pub refer_trunk: Option<TrunkId>,
    /// This node's host name in Via and Contact of the trunk's calls; empty uses the configured one.
    pub advertised_host: Box<str>,
    /// The content types of INFO requests with data; `None` for the default. A rule or a request may replace them.
    pub info_types: Option<InfoTypes>,
    /// Digits in front of international numbers in place of `+`, such as `00`; empty means none.
    pub international_prefix: Box<str>,
    /// The country in whose national form the carrier writes numbers; `None` reads none. Inbound trunks only.
    pub number_country: Option<CountryCode>,
    /// The header field that has the called number, such as `P-Called-Party-ID`; empty means none. Inbound trunks only.
    pub called_number_header: Box<str>,
    /// The algorithms of challenges; MD5 by default. Inbound trunks only.
    pub digests: Option<DigestOffer>,
    /// The host name that the peer's certificate must have when this node opens a TLS connection to it during a call;
    /// empty means none. Inbound trunks only: an outbound trunk has that name as its address.
    pub tls_name: Box<str>,
    /// Whether callers hear the early media of their callee; `None` means that they do. Inbound trunks only.
    pub early_media: Option<bool>,
    /// Allowed destinations, and limits on the volume of calls.
    pub limits: UsageLimits,
    /// The regions that the trunk's calls never leave. Inbound trunks only: outbound calls follow their country's route.
    pub residency: Residency,
}

impl RuleOptions {
    /// Boxes the options for a specification; `None` when all have their default.
    #[must_use]
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }

    /// Whether the rule is limited to some callers or sources.
    #[must_use]
    pub fn is_restricted(&self) -> bool {
        !self.allowed_callers.is_empty() || !self.allowed_addresses.is_empty()
    }
}

impl TrunkOptions {
    /// Boxes the options for a specification; `None` when all have their default.
    #[must_use]
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}

impl TrunkOptionsUpdate {
    /// Changes the options of a specification.
    pub fn apply_to(self, stored: &mut Option<Box<TrunkOptions>>) {
        let mut options = stored.take().map(|options| *options).unwrap_or_default();
        options.apply(self);
        *stored = options.boxed();
    }
}

impl<'a> ReceivedFormat<'a> {
    /// The format of a trunk with these options.
    #[must_use]
    pub fn of(options: Option<&'a TrunkOptions>) -> Self {
        options.map_or_else(Self::default, |options| Self {
            international_prefix: &options.international_prefix,
            country: options.number_country,
        })
    }
}

/// The dialling prefix of international numbers on a trunk; empty when its options set none.
#[must_use]
pub fn international_prefix(options: Option<&TrunkOptions>) -> &str {
    options.map_or("", |options| &options.international_prefix)
}
