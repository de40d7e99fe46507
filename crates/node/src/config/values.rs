//! Values that several sections or the command line share, each with its own syntax.

use std::fmt;
use std::net::Ipv6Addr;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use tandem_model::AllowedAddress;

use super::syntax::parse_text;

/// A range of UDP ports, both ends included; written `10000-20000`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, JsonSchema)]
#[schemars(with = "String")]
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
        // RTP takes an even port, and RTCP the odd one after it (RFC 3550 §11).
        let first = usize::from(self.first).next_multiple_of(2);
        (usize::from(self.last) + 1).saturating_sub(first) / 2
    }
}

impl FromStr for PortRange {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let error = || {
            format!(
                "{text:?} is not a port range: write the first and last port, such as \"10000-20000\""
            )
        };
        let (first, last) = text.split_once('-').ok_or_else(error)?;
        let port = |text: &str| {
            let port = text.trim().parse::<u16>().ok();
            port.filter(|port| *port > 0).ok_or_else(error)
        };
        let first = port(first)?;
        let last = port(last)?;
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

impl<'de> Deserialize<'de> for PortRange {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

/// A string that is never printed.
#[derive(Clone, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(transparent)]
#[schemars(extend("minLength" = 1))]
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

/// A host name or address, without port.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
#[schemars(with = "String")]
pub struct Host(pub String);

impl FromStr for Host {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-._".contains(letter);
        let is_name = !text.is_empty() && text.chars().all(is_allowed);
        if is_name || text.parse::<Ipv6Addr>().is_ok() {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!(
                "{text:?} is not a host: write a name or address without port, or .example.com for all its subdomains"
            ))
        }
    }
}

impl<'de> Deserialize<'de> for Host {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

/// A network or a single address; written `10.0.0.0/8` or `192.0.2.7`.
#[derive(Clone, PartialEq, Eq, Debug, JsonSchema)]
#[schemars(with = "String")]
pub struct Network(pub AllowedAddress);

impl Network {
    /// Returns the loopback networks of IPv4 and IPv6.
    #[must_use]
    pub fn loopback() -> Vec<Self> {
        let networks = ["127.0.0.0/8", "::1"].map(|text| text.parse().expect("a network"));
        networks.into()
    }

    /// Returns the networks that are not routed on the internet (RFC 1918, RFC 6598, RFC 4193).
    pub fn private() -> impl Iterator<Item = Self> {
        [
            "10.0.0.0/8",
            "172.16.0.0/12",
            "192.168.0.0/16",
            "100.64.0.0/10",
            "fc00::/7",
        ]
        .into_iter()
        .map(|text| text.parse().expect("a network"))
    }
}

impl FromStr for Network {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let network = AllowedAddress::try_new(text);
        network.map(Self).map_err(|error| error.to_string())
    }
}

impl Serialize for Network {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.as_str())
    }
}

impl<'de> Deserialize<'de> for Network {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

/// Checks the origin of a web page, in the form that browsers send (RFC 6454 §6.2).
pub(crate) fn parse_origin(origin: &str) -> Result<String, String> {
    match origin.split_once("://") {
        Some((_, host)) if !host.is_empty() && !host.contains(['/', '*']) => Ok(origin.to_owned()),
        Some(_) | None => Err(format!(
            "{origin:?} is not an origin: write scheme and host, as in \"https://example.com\""
        )),
    }
}

/// Reads a host name or address without port. Unlike a [`Host`], it cannot stand for subdomains.
pub(super) fn host_name<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, |text| {
        let Host(host) = text.parse()?;
        if host.starts_with('.') {
            return Err(format!(
                "{host:?} is not a host name: write one such as \"sbc.example.com\""
            ));
        }
        Ok(Some(host))
    })
}
