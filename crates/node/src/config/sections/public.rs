//! The section `[public]`, which is also a group of options of `tandem serve`.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use clap::Args;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

use crate::config::syntax::{address_like, host_and_port, ip_address, parse_text};

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

/// A node on the internet, with a domain and a certificate by ACME.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema, Args)]
#[serde(default, deny_unknown_fields)]
#[command(next_help_heading = "Public node")]
pub struct Public {
    /// Name that leads to this node. Turns on HTTPS, SIP over TLS and TURN, and accepts the CA's subscriber agreement.
    #[arg(long, value_name = "NAME", value_parser = parse_domain)]
    #[serde(deserialize_with = "domain")]
    pub domain: Option<String>,
    /// Public address; by default this host's own, or else the one that STUN shows.
    #[arg(long = "public-ip", value_name = "IP")]
    #[serde(deserialize_with = "ip_address")]
    pub ip: Option<IpAddr>,
    /// STUN server that shows the public address; `stun.cloudflare.com:3478` by default.
    #[arg(long, value_name = "HOST:PORT")]
    #[serde(deserialize_with = "host_and_port")]
    pub stun: Option<String>,
    /// Directory of the CA; that of Let's Encrypt by default.
    #[arg(long, value_name = "URL", value_parser = parse_directory)]
    #[serde(deserialize_with = "directory")]
    pub acme_directory: Option<String>,
    /// PEM file with the root of that URL's own certificate; by default the CAs of the web.
    #[arg(long, value_name = "FILE")]
    #[schemars(length(min = 1))]
    pub acme_ca: Option<PathBuf>,
    /// Contact for the account at the CA; none by default.
    #[arg(long, alias = "email", value_name = "ADDRESS")]
    #[schemars(length(min = 1))]
    pub acme_email: Option<String>,
    /// Address for the CA's HTTP challenges, which arrive at port 80 of the domain; `0.0.0.0:80` by default.
    #[arg(long, value_name = "IP:PORT")]
    #[serde(deserialize_with = "challenge_address")]
    pub acme_listen: Option<SocketAddr>,
}

impl Public {
    /// The URL of the CA's directory.
    #[must_use]
    pub fn directory(&self) -> &str {
        self.acme_directory.as_deref().unwrap_or(LETS_ENCRYPT)
    }

    /// Takes the missing values from `other`.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self {
            domain: self.domain.or(other.domain),
            ip: self.ip.or(other.ip),
            stun: self.stun.or(other.stun),
            acme_directory: self.acme_directory.or(other.acme_directory),
            acme_ca: self.acme_ca.or(other.acme_ca),
            acme_email: self.acme_email.or(other.acme_email),
            acme_listen: self.acme_listen.or(other.acme_listen),
        }
    }
}

fn parse_domain(text: &str) -> Result<String, String> {
    let name = text.strip_suffix('.').unwrap_or(text);
    let is_label = |label: &str| {
        !label.is_empty()
            && label
                .chars()
                .all(|letter| letter.is_ascii_alphanumeric() || letter == '-')
    };
    if name.split('.').all(is_label) && name.parse::<IpAddr>().is_err() {
        return Ok(name.to_ascii_lowercase());
    }
    Err(format!(
        "{text:?} is not a domain: write one DNS name such as \"sip.example.com\", without scheme, port or wildcard"
    ))
}

fn parse_directory(text: &str) -> Result<String, String> {
    if text.starts_with("https://") && text.parse::<http::Uri>().is_ok() {
        return Ok(text.to_owned());
    }
    Err(format!(
        "{text:?} is not an HTTPS URL: write one such as {LETS_ENCRYPT:?}"
    ))
}

fn domain<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, parse_domain).map(Some)
}

fn directory<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, parse_directory).map(Some)
}

fn challenge_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SocketAddr>, D::Error> {
    address_like("0.0.0.0:80", deserializer).map(Some)
}
