use std::str::FromStr;
use std::time::Duration;

use serde::{Serialize, Serializer};
use tandem_gateway::{DigestAlgorithm, RegistrarConfig};

use super::reader::{Section, duration, number, parse_list};
use super::values::serialize_duration;

const SECOND: Duration = Duration::from_secs(1);
/// RFC 3261 §10.3 allows 423 only below one hour.
const HOUR: Duration = Duration::from_secs(3600);
const DAY: Duration = Duration::from_secs(24 * 3600);

/// Settings for the phones of accounts.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Registrar {
    /// The digest algorithms to offer, in this order.
    pub digests: Vec<Digest>,
    /// A shorter registration gets 423.
    #[serde(serialize_with = "serialize_duration")]
    pub min_expiry: Duration,
    /// A longer registration is shortened to this.
    #[serde(serialize_with = "serialize_duration")]
    pub max_expiry: Duration,
    /// The most registered contacts of an account, up to 24.
    pub contacts: usize,
    /// The interval of OPTIONS to phones behind NAT; 0 sends none.
    #[serde(serialize_with = "serialize_duration")]
    pub keep_alive: Duration,
}

/// A digest algorithm; written `MD5` or `SHA-256`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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

pub(super) fn registrar(mut section: Section<'_>) -> Registrar {
    let mut registrar = Registrar::default();
    section.set("digests", &mut registrar.digests, |value| {
        let digests = Some(parse_list(value)?).filter(|digests| !digests.is_empty());
        digests.ok_or_else(|| "the list is empty: write \"MD5\", \"SHA-256\" or both".to_owned())
    });
    section.set("min_expiry", &mut registrar.min_expiry, |value| {
        duration(value, SECOND..=HOUR)
    });
    section.set("max_expiry", &mut registrar.max_expiry, |value| {
        duration(value, registrar.min_expiry..=DAY)
    });
    // The 200 lists all contacts, and must fit in a datagram.
    section.set("contacts", &mut registrar.contacts, |value| {
        number(value, 1..=24)
    });
    section.set("keep_alive", &mut registrar.keep_alive, |value| {
        duration(value, Duration::ZERO..=HOUR)
    });
    section.finish();
    registrar
}
