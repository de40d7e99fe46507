use std::ops::RangeInclusive;
use std::time::Duration;

use crate::{Attributes, PhoneNumber, RoomName, TrunkId};

const PREFIX: &str = "tandem.wait.";
/// The timeouts that a rule may set, in seconds. No call lasts longer than a day.
const TIMEOUTS_S: RangeInclusive<u64> = 1..=86_400;

/// The treatment of a caller until an agent or a person is in its room.
///
/// A dispatch rule sets it by the attributes `tandem.wait.*`, because LiveKit's SDKs cannot send other fields.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct WaitPolicy {
    /// The name of a sound that is played once.
    pub announcement: Option<Box<str>>,
    /// The name of a sound that is repeated in place of ringing.
    pub music: Option<Box<str>>,
    /// The time until the fallback. Without a fallback, the call ends then.
    pub timeout: Option<Duration>,
    /// Only set together with `timeout`.
    pub fallback: Option<Fallback>,
}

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

/// An attribute `tandem.wait.*` or `tandem.ring.*` is unknown, malformed, or lacks another one.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("attribute {name} is {value:?}: {remedy}")]
pub struct InvalidAttribute {
    name: Box<str>,
    value: Box<str>,
    remedy: String,
}

impl WaitPolicy {
    /// The name of the built-in announcement, and of the built-in music.
    pub const BUILT_IN_SOUND: &'static str = "default";

    /// Reads the attributes of a rule, or of its caller. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(PREFIX, attributes, Self::set)
    }

    /// The names of the sounds that the configuration of a gateway must have.
    pub fn own_sounds(&self) -> impl Iterator<Item = &str> {
        let names = self
            .announcement
            .as_deref()
            .into_iter()
            .chain(self.music.as_deref());
        names.filter(|name| *name != Self::BUILT_IN_SOUND)
    }

    fn set(&mut self, key: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match key {
            "announcement" => self.announcement = Some(value.into()),
            "music" => self.music = Some(value.into()),
            "timeout" => self.timeout = Some(timeout(value)?),
            "fallback" => {
                required(PREFIX, "timeout", attributes)?;
                self.fallback = Some(fallback(PREFIX, value, attributes)?);
            }
            "trunk" => return required(PREFIX, "fallback", attributes).map(|_| ()),
            _ => {
                return Err(format!(
                    "after {PREFIX:?} write announcement, music, timeout, fallback or trunk"
                ));
            }
        }
        Ok(())
    }
}

/// Passes each attribute with this prefix to `set`, by key and value. `None` if there is none.
pub(crate) fn read_policy<Policy: Default>(
    prefix: &str,
    attributes: &Attributes,
    set: fn(&mut Policy, &str, &str, &Attributes) -> Result<(), String>,
) -> Result<Option<Policy>, InvalidAttribute> {
    let mut policy = None;
    for (name, value) in attributes {
        if let Some(key) = name.strip_prefix(prefix).filter(|_| !value.is_empty()) {
            let read = set(policy.get_or_insert_default(), key, value, attributes);
            read.map_err(|remedy| InvalidAttribute {
                name: name.clone(),
                value: value.clone(),
                remedy,
            })?;
        }
    }
    Ok(policy)
}

pub(crate) fn required<'a>(
    prefix: &str,
    key: &str,
    attributes: &'a Attributes,
) -> Result<&'a str, String> {
    let name = format!("{prefix}{key}");
    match attributes.get(name.as_str()) {
        Some(value) if !value.is_empty() => Ok(value),
        Some(_) | None => Err(format!("set {name}, too")),
    }
}

pub(crate) fn timeout(text: &str) -> Result<Duration, String> {
    let seconds = [('s', 1), ('m', 60), ('h', 3_600)]
        .into_iter()
        .find_map(|(unit, factor)| {
            text.strip_suffix(unit)?
                .parse::<u64>()
                .ok()?
                .checked_mul(factor)
        });
    let seconds = seconds.filter(|seconds| TIMEOUTS_S.contains(seconds));
    Ok(Duration::from_secs(
        seconds.ok_or("write a time from 1s to 24h, such as 30s or 5m")?,
    ))
}

pub(crate) fn fallback(
    prefix: &str,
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
        Some(("number", number)) => {
            let number = PhoneNumber::new(number);
            number.check().map_err(|fault| fault.to_string())?;
            let trunk = TrunkId::try_new(required(prefix, "trunk", attributes)?);
            Ok(Fallback::Number(
                number,
                trunk.map_err(|fault| format!("{prefix}trunk: {fault}"))?,
            ))
        }
        Some(_) | None => {
            Err("write agent:NAME, account:USER, number:NUMBER or room:NAME".to_owned())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(pairs: &[(&str, &str)]) -> Result<Option<WaitPolicy>, InvalidAttribute> {
        let attributes = pairs
            .iter()
            .map(|(key, value)| (format!("{PREFIX}{key}").into(), (*value).into()));
        WaitPolicy::of(&attributes.collect())
    }

    #[test]
    fn empty_values_set_no_policy() {
        assert_eq!(read(&[("music", "")]), Ok(None));
    }

    #[test]
    fn pasted_fallback_number() {
        let policy = read(&[
            ("timeout", "2m"),
            ("fallback", "number: +49 (30) 1"),
            ("trunk", "ST_a"),
        ]);
        let policy = policy.expect("valid").expect("set");
        assert_eq!(policy.timeout, Some(Duration::from_secs(120)));
        assert!(
            matches!(policy.fallback, Some(Fallback::Number(number, _)) if number.as_str() == "+49301")
        );
    }

    #[test]
    fn errors_name_the_remedy() {
        for (pairs, remedy) in [
            (&[("musik", "default")][..], "announcement, music"),
            (&[("timeout", "30")], "such as 30s"),
            (&[("timeout", "0s")], "from 1s"),
            (&[("timeout", "9999999999999999999h")], "to 24h"),
            (&[("fallback", "room:a")], "set tandem.wait.timeout"),
            (&[("trunk", "ST_a")], "set tandem.wait.fallback"),
            (&[("timeout", "1s"), ("fallback", "agent:")], "agent:NAME"),
            (
                &[("timeout", "1s"), ("fallback", "number:1")],
                "set tandem.wait.trunk",
            ),
        ] {
            let text = read(pairs).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
