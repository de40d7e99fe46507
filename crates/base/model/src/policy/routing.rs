use std::time::Duration;

use super::{
    Fallback, InvalidAttribute, RingPolicy, excluded, fallback, http_url, is_dialled, millis,
    read_policy, required, trunk,
};
use crate::{Attributes, Split, TrunkId, WebhookUrl, attribute};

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
    /// The agents of which each call gets one; without shares if there are none.
    pub agents: Split,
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
            attribute::ROUTE_AGENTS => {
                self.agents = Split::parse(value).map_err(|error| error.to_string())?;
            }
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
