//! Values with their own syntax in the configuration file or on the command line.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use serde::{Serialize, Serializer};
use tandem_consensus::Distance;
use tandem_control_plane::CallsWithoutTrunk;
use tandem_model::CountryCode;

/// A range of UDP ports, both ends included; written `10000-20000`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PortRange {
    /// The lowest port.
    pub first: u16,
    /// The highest port.
    pub last: u16,
}

impl PortRange {
    /// Number of calls that the range can carry: each takes an even port and the next one.
    #[must_use]
    pub fn pairs(self) -> usize {
        let first = usize::from(self.first).next_multiple_of(2);
        (usize::from(self.last) + 1).saturating_sub(first) / 2
    }
}

impl FromStr for PortRange {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let fault = || {
            format!(
                "{text:?} is not a port range: write the first and last port, such as \"10000-20000\""
            )
        };
        let (first, last) = text.split_once('-').ok_or_else(fault)?;
        let port = |text: &str| {
            let port = text.trim().parse::<u16>().ok();
            port.filter(|port| *port > 0).ok_or_else(fault)
        };
        let (first, last) = (port(first)?, port(last)?);
        if first > last {
            return Err(format!(
                "the port range begins at {first} and ends at {last}: swap them"
            ));
        }
        Ok(Self { first, last })
    }
}

impl fmt::Display for PortRange {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}-{}", self.first, self.last)
    }
}

impl Serialize for PortRange {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// A role of a node; written `voter`, `gateway` or `rooms`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// Votes, and may lead.
    Voter,
    /// Takes calls.
    Gateway,
    /// Hosts rooms.
    Rooms,
}

impl Role {
    /// All roles.
    pub const ALL: [Self; 3] = [Self::Voter, Self::Gateway, Self::Rooms];
}

impl FromStr for Role {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "voter" => Ok(Self::Voter),
            "gateway" => Ok(Self::Gateway),
            "rooms" => Ok(Self::Rooms),
            other => Err(format!(
                "{other:?} is not \"voter\", \"gateway\" or \"rooms\""
            )),
        }
    }
}

/// A country by its ISO 3166-1 alpha-2 code; written `DE`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Country(pub CountryCode);

impl FromStr for Country {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let code = CountryCode::try_new(text);
        code.map(Self).map_err(|fault| fault.to_string())
    }
}

impl Serialize for Country {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

/// When a call is answered; written `when-heard` or `at-once`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// When a participant in the room listens, as LiveKit does.
    #[default]
    WhenHeard,
    /// As soon as the call enters its room.
    AtOnce,
}

impl FromStr for Answer {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "when-heard" => Ok(Self::WhenHeard),
            "at-once" => Ok(Self::AtOnce),
            other => Err(format!("{other:?} is not \"when-heard\" or \"at-once\"")),
        }
    }
}

/// The timeouts between voters; written `auto`, `local` or `regions`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ClusterTiming {
    /// `regions` if the voters have different regions, unless they all answer within 25 ms.
    #[default]
    Auto,
    /// For round trips up to 60 ms. A lost leader is replaced within a second.
    Local,
    /// For round trips up to 300 ms. A lost leader is replaced in 3 to 6 s.
    Regions,
}

impl FromStr for ClusterTiming {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "auto" => Ok(Self::Auto),
            "local" => Ok(Self::Local),
            "regions" => Ok(Self::Regions),
            other => Err(format!(
                "{other:?} is not \"auto\", \"local\" or \"regions\""
            )),
        }
    }
}

impl From<ClusterTiming> for Distance {
    fn from(timing: ClusterTiming) -> Self {
        match timing {
            ClusterTiming::Auto => Self::Auto,
            ClusterTiming::Local => Self::Local,
            ClusterTiming::Regions => Self::Regions,
        }
    }
}

/// Format of log lines; written `text` or `json`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum LogFormat {
    /// Readable text.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}

impl FromStr for LogFormat {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "text" => Ok(Self::Text),
            "json" => Ok(Self::Json),
            other => Err(format!("{other:?} is not \"text\" or \"json\"")),
        }
    }
}

/// A string that is never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Box<str>);

impl Secret {
    /// Printed in place of the secret.
    pub const HIDDEN: &'static str = "[hidden]";

    /// Wraps any string.
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self(text.into())
    }

    /// Returns the secret itself.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(Self::HIDDEN)
    }
}

impl Serialize for Secret {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(Self::HIDDEN)
    }
}

/// Units of a duration in milliseconds, largest first.
const UNITS: [(&str, u64); 5] = [
    ("d", 86_400_000),
    ("h", 3_600_000),
    ("m", 60_000),
    ("s", 1_000),
    ("ms", 1),
];

/// Parses a duration: a whole number with `ms`, `s`, `m`, `h` or `d`.
///
/// # Errors
/// A message with the remedy.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    let fault = || {
        format!(
            "{text:?} is not a duration: write a number and a unit, such as \"500ms\", \"30s\", \"5m\" or \"24h\""
        )
    };
    let digits = text.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    let unit = UNITS
        .iter()
        .find(|(unit, _)| *unit == &text[digits.len()..]);
    let (_, factor) = unit.ok_or_else(fault)?;
    let number: u64 = digits.parse().map_err(|_| fault())?;
    let millis = number.checked_mul(*factor).ok_or_else(fault)?;
    Ok(Duration::from_millis(millis))
}

/// Formats a duration in the largest unit that fits exactly, up to hours.
#[must_use]
pub fn format_duration(span: Duration) -> String {
    let millis = u64::try_from(span.as_millis()).unwrap_or(u64::MAX);
    let fits = |unit: &&(&str, u64)| millis > 0 && millis.is_multiple_of(unit.1);
    match UNITS[1..].iter().find(fits) {
        Some((unit, factor)) => format!("{}{unit}", millis / factor),
        None => format!("{}s", millis / 1_000),
    }
}

/// Serializes a duration in the form of [`format_duration`].
///
/// # Errors
/// Errors of the serializer.
pub fn serialize_duration<S: Serializer>(
    span: &Duration,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&format_duration(*span))
}

/// Configuration value of [`CallsWithoutTrunk::FromLoopback`]; the other settings are `false` and `true`.
pub(super) const FROM_LOOPBACK: &str = "from-loopback";

/// Serializes the setting in its form in a file.
///
/// # Errors
/// Errors of the serializer.
pub fn serialize_calls_without_trunk<S: Serializer>(
    setting: &CallsWithoutTrunk,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match setting {
        CallsWithoutTrunk::Refuse => serializer.serialize_bool(false),
        CallsWithoutTrunk::FromLoopback => serializer.serialize_str(FROM_LOOPBACK),
        CallsWithoutTrunk::Accept => serializer.serialize_bool(true),
    }
}
