//! The section `[sip.registrar]`.

use std::str::FromStr;
use std::time::Duration;

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use tandem_gateway::{DigestAlgorithm, RegistrarConfig};

use crate::config::duration::{Between, DAY, HOUR, SECOND};
use crate::config::syntax::{distinct, parse_text};

/// Settings for the phones of accounts.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Registrar {
    /// The digest algorithms to offer, in this order.
    #[serde(deserialize_with = "digests")]
    pub digests: Vec<Digest>,
    /// A shorter registration gets 423.
    // RFC 3261 §10.3 allows 423 only below one hour.
    #[serde(with = "Between::<SECOND, HOUR>")]
    pub min_expiry: Duration,
    /// A longer registration is shortened to this; at least `min_expiry`.
    #[serde(with = "Between::<SECOND, DAY>")]
    pub max_expiry: Duration,
    /// Maximum registered contacts of an account.
    // The 200 lists all contacts, and must fit in a datagram.
    #[schemars(range(min = 1, max = 24))]
    pub contacts: usize,
    /// The interval of OPTIONS to phones behind NAT; `0s` sends none.
    #[serde(with = "Between::<0, HOUR>")]
    pub keep_alive: Duration,
}

impl Default for Registrar {
    fn default() -> Self {
        let RegistrarConfig {
            policy,
            digests,
            keep_alive,
        } = RegistrarConfig::default();
        Self {
            digests: digests.into_iter().map(Digest).collect(),
            min_expiry: policy.min_expiry,
            max_expiry: policy.max_expiry,
            contacts: policy.max_contacts,
            keep_alive,
        }
    }
}

impl From<&Registrar> for RegistrarConfig {
    fn from(registrar: &Registrar) -> Self {
        Self {
            policy: tandem_gateway::RegistrarPolicy {
                min_expiry: registrar.min_expiry,
                max_expiry: registrar.max_expiry,
                max_contacts: registrar.contacts,
            },
            digests: registrar.digests.iter().map(|digest| digest.0).collect(),
            keep_alive: registrar.keep_alive,
        }
    }
}

/// A digest algorithm; written `MD5` or `SHA-256`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, JsonSchema)]
#[schemars(with = "String", extend("enum" = ["MD5", "SHA-256"]))]
pub struct Digest(DigestAlgorithm);

impl FromStr for Digest {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let algorithm = DigestAlgorithm::of(text.as_bytes()).map(Self);
        algorithm.ok_or_else(|| {
            format!("{text:?} is not a digest algorithm: write \"MD5\" or \"SHA-256\"")
        })
    }
}

impl Serialize for Digest {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.as_str())
    }
}

impl<'de> Deserialize<'de> for Digest {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        parse_text(deserializer, str::parse)
    }
}

fn digests<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Digest>, D::Error> {
    let digests = distinct(deserializer)?;
    if digests.is_empty() {
        return Err(D::Error::custom(
            "the list is empty: write \"MD5\", \"SHA-256\" or both",
        ));
    }
    Ok(digests)
}
