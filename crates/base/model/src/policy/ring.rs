use std::time::Duration;

use super::{Fallback, InvalidAttribute, fallback, read_policy, required, timeout};
use crate::{Attributes, attribute};

/// Stands for all accounts where LiveKit's API expects the id of a trunk.
pub const ACCOUNTS_TRUNK: &str = "accounts";

/// The accounts whose phones ring for the callers of a dispatch rule.
///
/// A rule sets it by the attributes `tandem.ring.*`, because LiveKit's SDKs cannot send other fields.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RingPolicy {
    /// Users, numbers or ids, at most [`Self::MAX_ACCOUNTS`]. They are looked up for each call.
    pub accounts: Vec<Box<str>>,
    /// The order in which they ring.
    pub strategy: RingStrategy,
    /// How long each account rings; [`Self::DEFAULT_TIMEOUT`] if absent.
    pub timeout: Option<Duration>,
    /// Takes the call if no account answers. Without it, the accounts ring again while a wait policy with a timeout keeps
    /// the caller, and any other call is refused.
    pub fallback: Option<Fallback>,
}

/// The order in which the accounts of a rule ring.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum RingStrategy {
    /// All at once.
    #[default]
    All,
    /// One after the other.
    InOrder,
    /// Only the first one that is registered and has no call.
    One,
}

/// The role of a *branch*: one of several outbound calls that ring together. Their requester *settles* each of them: it
/// connects the first one that is answered, and ends the others.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BranchRole {
    /// Is in the room while it rings, and stands for all branches there. After a refusal it stays until it is settled.
    Lead,
    /// Enters the room when it is connected.
    Standby,
}

impl RingPolicy {
    /// The most accounts of one rule.
    pub const MAX_ACCOUNTS: usize = 32;
    /// About five rings.
    pub const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

    /// Reads the attributes of a rule. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::RING_PREFIX, attributes, Self::set)
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::RING_ACCOUNTS => self.accounts = accounts(value)?,
            attribute::RING_STRATEGY => self.strategy = strategy(value)?,
            attribute::RING_TIMEOUT => self.timeout = Some(timeout(value)?),
            attribute::RING_FALLBACK => {
                self.fallback = Some(fallback(attribute::RING_TRUNK, value, attributes)?)
            }
            attribute::RING_TRUNK => {
                return required(attribute::RING_FALLBACK, attributes).map(|_| ());
            }
            _ => return Err(attribute::unknown_name(name)),
        }
        required(attribute::RING_ACCOUNTS, attributes).map(|_| ())
    }
}

fn accounts(text: &str) -> Result<Vec<Box<str>>, String> {
    let names: Vec<_> = text
        .split(',')
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .map(Box::from)
        .collect();
    let most = RingPolicy::MAX_ACCOUNTS;
    if (1..=most).contains(&names.len()) {
        Ok(names)
    } else {
        Err(format!("write 1 to {most} users, separated by commas"))
    }
}

fn strategy(text: &str) -> Result<RingStrategy, &'static str> {
    match text {
        "all" => Ok(RingStrategy::All),
        "in-order" => Ok(RingStrategy::InOrder),
        "one" => Ok(RingStrategy::One),
        _ => Err("write all, in-order or one"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_name_the_remedy() {
        for (key, value, remedy) in [
            ("acounts", "ann", "mean tandem.ring.accounts?"),
            ("accounts", " , ", "1 to 32 users"),
            ("accounts", &*"ann,".repeat(33), "1 to 32 users"),
            ("strategy", "random", "in-order"),
            ("timeout", "5s", "set tandem.ring.accounts"),
            ("fallback", "number:1", "set tandem.ring.trunk"),
            ("fallback", "number:dialled", "only tandem.route.forward"),
        ] {
            let attributes =
                Attributes::from_iter([(format!("tandem.ring.{key}").into(), value.into())]);
            let text = RingPolicy::of(&attributes).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
