use std::time::Duration;

use super::{
    Fallback, InvalidAttribute, RingPolicy, excluded, fallback, http_url, is_dialled, millis,
    read_policy, required, trunk,
};
use crate::weights::choose_by_weight;
use crate::{Attributes, TrunkId, WebhookUrl, attribute};

/// The most agents that share the calls of one rule.
const MAX_AGENTS: usize = 32;
/// Responses that are invalid without a further header field, such as a challenge (RFC 3261 §21.4, RFC 4028 §6).
const NEED_HEADERS: [u16; 7] = [401, 405, 407, 420, 421, 422, 423];

/// The decisions that a dispatch rule makes for each call, before the call enters its room.
///
/// A rule sets it by the attributes `tandem.route.*`. With `url`, the other fields apply if the callback gives no answer.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RoutingPolicy {
    /// The routing callback: an application's HTTP endpoint that is asked what to do with each call.
    pub url: Option<WebhookUrl>,
    /// How long the callback may take, 100 ms to 10 s; [`Self::DEFAULT_TIMEOUT`] if absent.
    pub timeout: Option<Duration>,
    /// The outbound trunk for calls that are forwarded to a number.
    pub trunk: Option<TrunkId>,
    /// Refuses the call with this status, 400 to 699.
    pub refuse: Option<u16>,
    /// The account or the number that rings for the caller, or the rule that takes the call; never an agent or a room.
    pub forward: Option<Fallback>,
    /// The agents of which each call gets one. Empty, or at least one weight is above 0.
    pub agents: Vec<WeightedAgent>,
}

/// An agent with its share of a rule's calls.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WeightedAgent {
    /// The name that the worker registered with.
    pub name: Box<str>,
    /// The agent gets this many calls of the sum of all weights.
    pub weight: u16,
}

impl RoutingPolicy {
    /// Enough for a TLS handshake and a query to another continent.
    pub const DEFAULT_TIMEOUT: Duration = Duration::from_secs(2);
    /// Stands for the dialled number in `number:NUMBER`.
    pub const DIALLED: &str = "dialled";

    /// Reads the attributes of a rule. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::ROUTE_PREFIX, attributes, Self::set)
    }

    /// Checks the status of a refusal.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn refusal_status(text: &str) -> Result<u16, String> {
        match text.parse() {
            Ok(status) if NEED_HEADERS.contains(&status) => {
                Err("this status needs further header fields: write another, such as 403".into())
            }
            Ok(status @ 400..=699) => Ok(status),
            Ok(_) | Err(_) => Err("write a SIP status from 400 to 699, such as 486 or 603".into()),
        }
    }

    /// The status with which the rule refuses every call, without asking a callback.
    #[must_use]
    pub fn refuses_all(&self) -> Option<u16> {
        self.refuse.filter(|_| self.url.is_none())
    }

    /// The agent for a random number. `None` if the policy names no agents.
    #[must_use]
    pub fn choose_agent(&self, random: u64) -> Option<&str> {
        Some(&choose_by_weight(&self.agents, |agent| agent.weight.into(), random)?.name)
    }

    /// Expresses `forward` as a ring policy that has no accounts, and has the target as its fallback. `None` without
    /// `forward`, and for a rule.
    pub(crate) fn ring_policy(&self) -> Option<RingPolicy> {
        Some(RingPolicy {
            fallback: Some(
                self.forward
                    .clone()
                    .filter(|target| target.rule().is_none())?,
            ),
            ..RingPolicy::default()
        })
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::ROUTE_URL => self.url = Some(http_url(value)?),
            attribute::ROUTE_TIMEOUT => {
                required(attribute::ROUTE_URL, attributes)?;
                self.timeout = Some(millis(value, attribute::ROUTE_TIMEOUTS_MS)?);
            }
            attribute::ROUTE_TRUNK => {
                let trunk = TrunkId::try_new(value).map_err(|fault| fault.to_string())?;
                self.trunk = Some(trunk);
            }
            attribute::ROUTE_REFUSE => {
                excluded(attribute::ROUTE_AGENTS, attributes)?;
                excluded(attribute::ROUTE_FORWARD, attributes)?;
                self.refuse = Some(Self::refusal_status(value)?);
            }
            attribute::ROUTE_FORWARD => {
                excluded(attribute::RING_ACCOUNTS, attributes)?;
                self.forward = Some(forward(value, attributes)?);
            }
            attribute::ROUTE_AGENTS => self.agents = agents(value)?,
            _ => return Err(attribute::unknown_name(name)),
        }
        Ok(())
    }
}

fn forward(text: &str, attributes: &Attributes) -> Result<Fallback, String> {
    match text.split_once(':') {
        Some(("number", target)) if is_dialled(target) => {
            trunk(attribute::ROUTE_TRUNK, attributes).map(Fallback::Dialled)
        }
        Some(("account" | "number" | "rule", target)) if !target.trim().is_empty() => {
            fallback(attribute::ROUTE_TRUNK, text, attributes)
        }
        Some(_) | None => {
            Err("write rule:NAME, account:USER, number:NUMBER or number:dialled".to_owned())
        }
    }
}

fn agents(text: &str) -> Result<Vec<WeightedAgent>, String> {
    let agents: Option<Vec<_>> = text.split(',').map(weighted_agent).collect();
    let agents = agents.ok_or("write names with weights up to 65535, such as old=9,new=1")?;
    if agents.len() > MAX_AGENTS {
        return Err(format!("write at most {MAX_AGENTS} agents"));
    }
    if agents.iter().all(|agent| agent.weight == 0) {
        return Err("give at least one agent a weight above 0".into());
    }
    Ok(agents)
}

fn weighted_agent(text: &str) -> Option<WeightedAgent> {
    let (name, weight) = text.rsplit_once('=')?;
    let name = Some(name.trim()).filter(|name| !name.is_empty())?;
    Some(WeightedAgent {
        name: name.into(),
        weight: weight.trim().parse().ok()?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const URL: (&str, &str) = ("route.url", "https://app.test/route");

    fn read(pairs: &[(&str, &str)]) -> Result<Option<RoutingPolicy>, InvalidAttribute> {
        let attributes = pairs
            .iter()
            .map(|(key, value)| (format!("tandem.{key}").into(), (*value).into()));
        RoutingPolicy::of(&attributes.collect())
    }

    #[test]
    fn agents_get_their_shares() {
        let policy = read(&[("route.agents", "old=3, paused=0, new=1")]);
        let policy = policy.expect("valid").expect("set");
        let chosen = [4, 5, 6, 7].map(|random| policy.choose_agent(random));
        assert_eq!(chosen, ["old", "old", "old", "new"].map(Some));
        assert_eq!(RoutingPolicy::default().choose_agent(1), None);
    }

    #[test]
    fn errors_name_the_remedy() {
        let forward = ("route.forward", "account:ann");
        for (pairs, remedy) in [
            (&[("route.uri", "a")][..], "mean tandem.route.url?"),
            (&[("route.timeout", "1s")], "set tandem.route.url"),
            (&[URL, ("route.timeout", "11s")], "100ms to 10s"),
            (&[URL, ("route.timeout", "99ms")], "100ms to 10s"),
            (&[("route.refuse", "200")], "400 to 699"),
            (&[("route.refuse", "407")], "header fields"),
            (&[("route.refuse", "603"), forward], "either"),
            (&[("ring.accounts", "bob"), forward], "either"),
            (&[("route.forward", "room:a")], "account:USER, "),
            (
                &[("route.forward", "number:dialed")],
                "set tandem.route.trunk",
            ),
            (&[("route.forward", "number:1")], "set tandem.route.trunk"),
            (&[("route.agents", "old,new")], "old=9,new=1"),
            (&[("route.agents", "old=0")], "above 0"),
        ] {
            let text = read(pairs).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
