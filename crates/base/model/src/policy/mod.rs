//! The policies that a rule sets by its attributes, and the syntax that they share.
//!
//! A *policy* is a group of settings that is written as attributes with one prefix, such as `tandem.wait.timeout`.
//! Parsers return their error as a *remedy*: a text that tells the user what to write.

mod agent;
mod headers;
mod machine;
mod ring;
mod routing;
mod stream;
mod voice;
mod wait;

pub use agent::AgentPolicy;
pub use headers::{HeaderPolicy, InheritedFields, NotInherited};
pub use machine::{AnsweredBy, MachineDetection, MachinePolicy};
pub use ring::{ACCOUNTS_TRUNK, BranchRole, RingPolicy, RingStrategy};
pub use routing::{RoutingPolicy, WeightedAgent};
pub use stream::{StreamFormat, StreamSides, StreamSpec};
pub use voice::{HttpMethod, StatusEvent, VoicePolicy};
pub use wait::WaitPolicy;

use crate::attribute::{self, InvalidAttribute, Place, millis, timeout};
use crate::{Attributes, CallbackUrl, PhoneNumber, RoomName, TrunkId, WebhookUrl};

/// The second choice for a caller that has waited too long.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fallback {
    /// The agent with this name replaces the agents of the room.
    Agent(Box<str>),
    /// The phones of the account with this user, number or id ring.
    Account(Box<str>),
    /// The number is called into the room, over this outbound trunk.
    Number(PhoneNumber, TrunkId),
    /// The number that the caller has dialled is called over this outbound trunk. Only `tandem.route.forward` can say so.
    Dialled(TrunkId),
    /// The caller moves to this room.
    Room(RoomName),
}

/// The errors in all attributes of a rule, an account or an outbound call: those that the table finds, and then the first
/// one of each policy, such as a malformed URL or a fallback without its trunk.
pub fn attribute_errors(
    place: Place,
    attributes: &Attributes,
) -> impl Iterator<Item = InvalidAttribute> {
    let of_policies = [
        AgentPolicy::of(attributes).err(),
        HeaderPolicy::of(attributes).err(),
        WaitPolicy::of(attributes).err(),
        RingPolicy::of(attributes).err(),
        RoutingPolicy::of(attributes).err(),
        StreamSpec::of(attributes).err(),
        VoicePolicy::of(attributes).err(),
        MachinePolicy::of(attributes).err(),
    ]
    .into_iter()
    .flatten()
    .filter(move |error| !error.is_found_by_table(place));
    attributes
        .iter()
        .filter_map(move |(name, value)| attribute::check(place, name, value).err())
        .chain(of_policies)
}

/// Passes each attribute with this prefix to `set`, by name and value. `None` if there is none.
fn read_policy<Policy: Default>(
    prefix: &str,
    attributes: &Attributes,
    set: fn(&mut Policy, &str, &str, &Attributes) -> Result<(), String>,
) -> Result<Option<Policy>, InvalidAttribute> {
    let mut policy = None;
    for (name, value) in attributes {
        if name.starts_with(prefix) && !value.is_empty() {
            set(policy.get_or_insert_default(), name, value, attributes)
                .map_err(|remedy| InvalidAttribute::new(name, value, remedy))?;
        }
    }
    Ok(policy)
}

/// The value of an attribute. Fails if it is absent or empty.
fn required<'a>(name: &str, attributes: &'a Attributes) -> Result<&'a str, String> {
    match attributes.get(name) {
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

/// Whether the target after `number:` stands for the dialled number, in either spelling.
fn is_dialled(target: &str) -> bool {
    [RoutingPolicy::DIALLED, "dialed"].contains(&target.trim())
}

fn trunk(name: &str, attributes: &Attributes) -> Result<TrunkId, String> {
    TrunkId::try_new(required(name, attributes)?).map_err(|fault| format!("{name}: {fault}"))
}

fn fallback(
    trunk_attribute: &str,
    text: &str,
    attributes: &Attributes,
) -> Result<Fallback, String> {
    let parts = text
        .split_once(':')
        .map(|(kind, target)| (kind, target.trim()));
    match parts.filter(|(_, target)| !target.is_empty()) {
        Some(("agent", name)) => Ok(Fallback::Agent(name.into())),
        Some(("account", name)) => Ok(Fallback::Account(name.into())),
        Some(("room", name)) => RoomName::try_new(name)
            .map(Fallback::Room)
            .map_err(|fault| fault.to_string()),
        Some(("number", number)) if is_dialled(number) => Err(format!(
            "write a phone number, because only {} can call the dialled one",
            attribute::ROUTE_FORWARD
        )),
        Some(("number", number)) => {
            let number = PhoneNumber::new(number);
            number.check().map_err(|fault| fault.to_string())?;
            Ok(Fallback::Number(
                number,
                trunk(trunk_attribute, attributes)?,
            ))
        }
        Some(_) | None => {
            Err("write agent:NAME, account:USER, number:NUMBER or room:NAME".to_owned())
        }
    }
}
