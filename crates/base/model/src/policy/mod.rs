//! The policies that a rule sets by its attributes, and the syntax that they share.
//!
//! A *policy* is a group of settings that is written as attributes with one prefix, such as `tandem.wait.timeout`. The
//! *key* of an attribute is its name without that prefix. Parsers return their error as a *remedy*: a text that tells
//! the user what to write.

mod agent;
mod machine;
mod ring;
mod routing;
mod stream;
mod voice;
mod wait;

use std::ops::RangeInclusive;
use std::time::Duration;

pub use agent::AgentPolicy;
pub use machine::{AnsweredBy, MachineDetection, MachinePolicy};
pub use ring::{ACCOUNTS_TRUNK, BranchRole, RingPolicy, RingStrategy};
pub use routing::{RoutingPolicy, WeightedAgent};
pub use stream::{StreamFormat, StreamSides, StreamSpec};
pub use voice::{HttpMethod, StatusEvent, VoicePolicy};
pub use wait::WaitPolicy;

use crate::{Attributes, CallbackUrl, PhoneNumber, RoomName, TrunkId, WebhookUrl};

/// The timeouts that a rule may set, in seconds. No call lasts longer than a day.
const TIMEOUTS_S: RangeInclusive<u64> = 1..=86_400;

/// The second choice for a caller that has waited too long.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fallback {
    /// The agent with this name replaces the agents of the room.
    Agent(Box<str>),
    /// The phones of the account with this user, number or id ring.
    Account(Box<str>),
    /// The number is called into the room, over this outbound trunk.
    Number(PhoneNumber, TrunkId),
    /// The caller moves to this room.
    Room(RoomName),
}

/// An attribute of a policy, such as `tandem.wait.timeout`, is unknown, malformed, or lacks another one.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("attribute {name} is {value:?}: {remedy}")]
pub struct InvalidAttribute {
    name: Box<str>,
    value: Box<str>,
    remedy: String,
}

impl InvalidAttribute {
    /// The text without the value, which may have a token.
    #[must_use]
    pub fn without_value(&self) -> String {
        format!("attribute {} is wrong: {}", self.name, self.remedy)
    }
}

/// Whether an attribute of a rule or a request is kept from the participant. These attributes have URLs, which often
/// contain tokens, and all guests of a room read the attributes of its participants.
#[must_use]
pub fn is_private_attribute(name: &str) -> bool {
    [
        stream::PREFIX,
        voice::PREFIX,
        RoutingPolicy::PREFIX,
        MachinePolicy::PREFIX,
    ]
    .iter()
    .any(|prefix| name.starts_with(prefix))
}

/// Passes each attribute with this prefix to `set`, by key and value. `None` if there is none.
fn read_policy<Policy: Default>(
    prefix: &str,
    attributes: &Attributes,
    set: fn(&mut Policy, &str, &str, &Attributes) -> Result<(), String>,
) -> Result<Option<Policy>, InvalidAttribute> {
    let mut policy = None;
    for (name, value) in attributes {
        if let Some(key) = name.strip_prefix(prefix).filter(|_| !value.is_empty()) {
            set(policy.get_or_insert_default(), key, value, attributes).map_err(|remedy| {
                InvalidAttribute {
                    name: name.clone(),
                    value: value.clone(),
                    remedy,
                }
            })?;
        }
    }
    Ok(policy)
}

/// The value of the attribute with this prefix and key. Fails if it is absent or empty.
fn required<'a>(prefix: &str, key: &str, attributes: &'a Attributes) -> Result<&'a str, String> {
    let name = format!("{prefix}{key}");
    match attributes.get(name.as_str()) {
        Some(value) if !value.is_empty() => Ok(value),
        Some(_) | None => Err(format!("set {name}, too")),
    }
}

fn http_url(text: &str) -> Result<WebhookUrl, String> {
    WebhookUrl::try_new(text).map_err(|fault| format!("the URL {fault}"))
}

fn callback_url(text: &str) -> Result<CallbackUrl, String> {
    CallbackUrl::try_new(text).map_err(|fault| format!("the URL {fault}"))
}

/// Reads a short time, whose range is in milliseconds.
fn millis(text: &str, range: RangeInclusive<u64>) -> Result<Duration, String> {
    let millis = [("ms", 1), ("s", 1_000)]
        .into_iter()
        .find_map(|(unit, factor)| {
            let count: u64 = text.strip_suffix(unit)?.parse().ok()?;
            count.checked_mul(factor)
        });
    let [least, most] = [range.start(), range.end()].map(|millis| Duration::from_millis(*millis));
    millis
        .filter(|millis| range.contains(millis))
        .map(Duration::from_millis)
        .ok_or_else(|| format!("write a time from {least:?} to {most:?}, in whole ms or s"))
}

fn timeout(text: &str) -> Result<Duration, String> {
    let seconds = [('s', 1), ('m', 60), ('h', 3_600)]
        .into_iter()
        .find_map(|(unit, factor)| {
            text.strip_suffix(unit)?
                .parse::<u64>()
                .ok()?
                .checked_mul(factor)
        });
    seconds
        .filter(|seconds| TIMEOUTS_S.contains(seconds))
        .map(Duration::from_secs)
        .ok_or_else(|| "write a time from 1s to 24h, such as 30s or 5m".to_owned())
}

fn fallback(prefix: &str, text: &str, attributes: &Attributes) -> Result<Fallback, String> {
    let parts = text
        .split_once(':')
        .map(|(kind, target)| (kind, target.trim()));
    match parts.filter(|(_, target)| !target.is_empty()) {
        Some(("agent", name)) => Ok(Fallback::Agent(name.into())),
        Some(("account", name)) => Ok(Fallback::Account(name.into())),
        Some(("room", name)) => RoomName::try_new(name)
            .map(Fallback::Room)
            .map_err(|fault| fault.to_string()),
        Some(("number", number)) => {
            let number = PhoneNumber::new(number);
            number.check().map_err(|fault| fault.to_string())?;
            let trunk = TrunkId::try_new(required(prefix, "trunk", attributes)?)
                .map_err(|fault| format!("{prefix}trunk: {fault}"))?;
            Ok(Fallback::Number(number, trunk))
        }
        Some(_) | None => {
            Err("write agent:NAME, account:USER, number:NUMBER or room:NAME".to_owned())
        }
    }
}
