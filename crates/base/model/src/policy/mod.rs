//! The policies that a rule sets by its attributes, and the syntax that they share.
//!
//! A *policy* is a group of settings that is written as attributes with one prefix, such as `tandem.wait.timeout`.
//! Parsers return their error as a *remedy*: a text that tells the user what to write.

mod agent;
mod headers;
mod hours;
mod machine;
mod menu;
mod ring;
mod routing;
mod stream;
mod voice;
mod wait;

pub use agent::AgentPolicy;
pub use headers::{HeaderPolicy, InheritedFields, NotInherited, combine_fields};
pub use hours::HoursPolicy;
pub use machine::{AnsweredBy, MachineDetection, MachinePolicy};
pub use menu::{MenuPolicy, MenuPrompt};
pub use ring::{ACCOUNTS_TRUNK, BranchRole, RingPolicy, RingStrategy};
pub use routing::RoutingPolicy;
pub use stream::{StreamFormat, StreamSides, StreamSpec};
pub use voice::{HttpMethod, StatusEvent, VoicePolicy};
pub use wait::WaitPolicy;

use std::fmt;

use crate::attribute::{self, InvalidAttribute, Place, millis, timeout};
use crate::{Attributes, CallbackUrl, PhoneNumber, RoomName, TrunkId, WebhookUrl};

/// The target of a call that leaves its destination, for example after a wait, after hours, or by a key in a menu.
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
    /// The call continues at the dispatch rule with this name or id, or at one of a [`Split`](crate::Split). Only the catalog
    /// can tell the two apart, because a name may look like a split.
    Rule(Box<str>),
}

impl Fallback {
    /// Precedes the name in the text of [`Self::Rule`].
    pub const RULE_PREFIX: &str = "rule:";

    /// The name or id of the rule at which the call continues, or a split of rules; `None` for other targets.
    #[must_use]
    pub fn rule(&self) -> Option<&str> {
        let Self::Rule(name) = self else { return None };
        Some(name)
    }
}

/// The value of an attribute that names this target.
impl fmt::Display for Fallback {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Agent(name) => write!(formatter, "agent:{name}"),
            Self::Account(name) => write!(formatter, "account:{name}"),
            Self::Number(number, _) => write!(formatter, "number:{}", number.as_str()),
            Self::Dialled(_) => write!(formatter, "number:{}", RoutingPolicy::DIALLED),
            Self::Room(name) => write!(formatter, "room:{}", name.as_str()),
            Self::Rule(name) => write!(formatter, "{}{name}", Self::RULE_PREFIX),
        }
    }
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
        HoursPolicy::from_attributes(attributes).err(),
        MenuPolicy::from_attributes(attributes).err(),
        rule_for_outbound_call(place, attributes),
    ]
    .into_iter()
    .flatten()
    .filter(move |error| !error.is_found_by_table(place));
    attributes
        .iter()
        .filter_map(move |(name, value)| attribute::check(place, name, value).err())
        .chain(of_policies)
        .chain(misread_targets(attributes))
}

/// The targets `number:…` that a policy can read, but whose digits are lost or ambiguous.
fn misread_targets(attributes: &Attributes) -> impl Iterator<Item = InvalidAttribute> {
    const TARGETS: [&str; 6] = [
        attribute::WAIT_FALLBACK,
        attribute::RING_FALLBACK,
        attribute::ROUTE_FORWARD,
        attribute::HOURS_CLOSED,
        attribute::MENU_OTHERWISE,
        attribute::MENU_KEY,
    ];
    attributes
        .iter()
        .filter(|(name, _)| TARGETS.iter().any(|target| name.starts_with(target)))
        .filter_map(|(name, value)| {
            let text = value
                .strip_prefix("number:")
                .filter(|text| !is_dialled(text))?;
            PhoneNumber::new(text).check().ok()?;
            let fault = PhoneNumber::read(text).err()?;
            Some(InvalidAttribute::new(name, value, fault.to_string()))
        })
}

/// A rule describes a caller, so only an inbound call can continue at one.
fn rule_for_outbound_call(place: Place, attributes: &Attributes) -> Option<InvalidAttribute> {
    let value = attributes.get(attribute::WAIT_FALLBACK)?;
    let is_wrong =
        matches!(place, Place::Call | Place::Account) && value.starts_with(Fallback::RULE_PREFIX);
    let remedy = "only an inbound call can continue at a rule: write agent:NAME, account:USER, number:NUMBER or room:NAME";
    is_wrong.then(|| InvalidAttribute::new(attribute::WAIT_FALLBACK, value, remedy.to_owned()))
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

/// Fails if the attribute is set.
fn excluded(name: &str, attributes: &Attributes) -> Result<(), String> {
    match required(name, attributes) {
        Ok(_) => Err(format!("set either this or {name}")),
        Err(_) => Ok(()),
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
        Some(("rule", name)) => Ok(Fallback::Rule(name.into())),
        Some(("room", name)) => RoomName::try_new(name)
            .map(Fallback::Room)
            .map_err(|fault| fault.to_string()),
        Some(("number", number)) if is_dialled(number) => Err(format!(
            "write a phone number, because only {} can call the dialled one",
            attribute::ROUTE_FORWARD
        )),
        Some(("number", number)) => {
            // A stored target keeps working. `misread_targets` refuses a new one.
            let number = PhoneNumber::from_checked(number);
            number.check().map_err(|fault| fault.to_string())?;
            Ok(Fallback::Number(
                number,
                trunk(trunk_attribute, attributes)?,
            ))
        }
        Some(_) | None => {
            Err("write rule:NAME, agent:NAME, account:USER, number:NUMBER or room:NAME".to_owned())
        }
    }
}
