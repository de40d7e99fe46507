//! The *destination* of a dispatch rule says whom its callers reach. It is not stored, but follows from the rule's
//! attributes and agents, because LiveKit's SDKs can only write those.

use std::fmt;

use strum::IntoStaticStr;

use crate::{Attributes, DispatchRuleSpec, Fallback, RoutingPolicy, RuleKind, attribute};

/// Whom the callers of a rule reach, unless its routing callback decides otherwise.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RuleDestination {
    kind: DestinationKind,
    target: String,
}

/// The kinds of [`RuleDestination`], each with the form of its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum DestinationKind {
    /// The names of agents, separated by commas.
    Agent,
    /// The URL of a WebSocket.
    Bot,
    /// A voice URL, or a document.
    Twiml,
    /// Accounts, separated by commas.
    Phone,
    /// The number to which calls are forwarded, or [`RoutingPolicy::DIALLED`].
    Number,
    /// The prompt of a menu.
    Menu,
    /// The name or id of the rule to which calls are forwarded.
    Rule,
    /// The name of a room, or a prefix with `*`.
    Room,
    /// A SIP status.
    Rejection,
}

impl DestinationKind {
    /// The name in the API and in lists.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Whether callers expect that no other caller hears them.
    #[must_use]
    pub fn is_private(self) -> bool {
        !matches!(self, Self::Room | Self::Rule | Self::Rejection)
    }
}

impl RuleDestination {
    /// The target is checked when a rule is written with it.
    #[must_use]
    pub fn new(kind: DestinationKind, target: impl Into<String>) -> Self {
        Self {
            kind,
            target: target.into(),
        }
    }

    /// The destination of a rule. Of several, such as a menu and an agent, it is the one that the caller meets first.
    #[must_use]
    pub fn from_rule(rule: &DispatchRuleSpec) -> Self {
        let attributes = &rule.attributes;
        let named = |kind, name| Some(Self::new(kind, value(attributes, name)?));
        named(DestinationKind::Rejection, attribute::ROUTE_REFUSE)
            .or_else(|| {
                named(DestinationKind::Bot, attribute::STREAM_URL)
                    .filter(|_| !only_listens(attributes))
            })
            .or_else(|| named(DestinationKind::Menu, attribute::MENU_PROMPT))
            .or_else(|| named(DestinationKind::Twiml, attribute::VOICE_URL))
            .or_else(|| named(DestinationKind::Twiml, attribute::VOICE_TWIML))
            .or_else(|| named(DestinationKind::Phone, attribute::RING_ACCOUNTS))
            .or_else(|| Self::from_forwarding(rule))
            .or_else(|| named(DestinationKind::Agent, attribute::ROUTE_AGENTS))
            .or_else(|| Self::from_agents(rule))
            .unwrap_or_else(|| Self::new(DestinationKind::Room, room_pattern(&rule.kind)))
    }

    /// The destination of the calls that a rule sends to this target.
    #[must_use]
    pub fn from_target(target: &Fallback) -> Self {
        match target {
            Fallback::Agent(name) => Self::new(DestinationKind::Agent, &**name),
            Fallback::Account(user) => Self::new(DestinationKind::Phone, &**user),
            Fallback::Number(number, _) => Self::new(DestinationKind::Number, number.as_str()),
            Fallback::Dialled(_) => Self::new(DestinationKind::Number, RoutingPolicy::DIALLED),
            Fallback::Room(name) => Self::new(DestinationKind::Room, name.as_str()),
            Fallback::Rule(name) => Self::new(DestinationKind::Rule, &**name),
        }
    }

    fn from_forwarding(rule: &DispatchRuleSpec) -> Option<Self> {
        let target = rule.attributes.routing_policy()?.forward.as_ref();
        target.map(Self::from_target)
    }

    fn from_agents(rule: &DispatchRuleSpec) -> Option<Self> {
        let names: Vec<_> = rule
            .room
            .config
            .iter()
            .flat_map(|config| &config.agents)
            .chain(rule.room.agent_split.iter().map(|target| &target.agent))
            .map(|agent| &*agent.agent_name)
            .collect();
        (!names.is_empty()).then(|| Self::new(DestinationKind::Agent, names.join(",")))
    }

    /// Says how to read [`Self::target`].
    #[must_use]
    pub fn kind(&self) -> DestinationKind {
        self.kind
    }

    /// The URLs of a stored rule have `***` in place of their tokens.
    #[must_use]
    pub fn target(&self) -> &str {
        &self.target
    }

    /// The changes that give this destination to a rule with the attributes `former`. An empty value removes its attribute.
    /// The caller sets the agents and the room, which are not attributes.
    #[must_use]
    pub fn attribute_changes(&self, former: &Attributes) -> Attributes {
        let mut changes: Attributes = former
            .keys()
            .filter(|name| self.removes(name, former))
            .map(|name| (name.clone(), Box::default()))
            .collect();
        if let Some((name, value)) = self.attribute() {
            changes.insert(name.into(), value.into());
        }
        changes
    }

    fn attribute(&self) -> Option<(&'static str, String)> {
        let target = self.target.clone();
        match self.kind {
            DestinationKind::Agent | DestinationKind::Room => None,
            DestinationKind::Bot => Some((attribute::STREAM_URL, target)),
            DestinationKind::Twiml if self.is_document() => Some((attribute::VOICE_TWIML, target)),
            DestinationKind::Twiml => Some((attribute::VOICE_URL, target)),
            DestinationKind::Phone => Some((attribute::RING_ACCOUNTS, target)),
            DestinationKind::Number => Some((attribute::ROUTE_FORWARD, format!("number:{target}"))),
            DestinationKind::Menu => Some((attribute::MENU_PROMPT, target)),
            DestinationKind::Rule => Some((attribute::ROUTE_FORWARD, format!("rule:{target}"))),
            DestinationKind::Rejection => Some((attribute::ROUTE_REFUSE, target)),
        }
    }

    /// Whether an attribute names another target, or is a setting of another kind of destination.
    fn removes(&self, name: &str, former: &Attributes) -> bool {
        let kind = self.kind;
        match name {
            attribute::ROUTE_AGENTS
            | attribute::ROUTE_FORWARD
            | attribute::ROUTE_REFUSE
            | attribute::VOICE_TWIML
            | attribute::VOICE_URL => true,
            attribute::VOICE_METHOD => kind != DestinationKind::Twiml || self.is_document(),
            attribute::VOICE_FALLBACK_URL
            | attribute::VOICE_FALLBACK_METHOD
            | attribute::VOICE_TRUNK => kind != DestinationKind::Twiml,
            // A routing callback, a menu and a closed rule forward their calls over this trunk too.
            attribute::ROUTE_TRUNK => {
                !matches!(kind, DestinationKind::Number | DestinationKind::Menu)
                    && value(former, attribute::ROUTE_URL).is_none()
                    && value(former, attribute::HOURS_CLOSED).is_none()
            }
            _ if name.starts_with(attribute::MENU_PREFIX) => kind != DestinationKind::Menu,
            // A rule has one stream, so a listener only has to make way for a bot.
            _ if name.starts_with(attribute::STREAM_PREFIX) && only_listens(former) => {
                kind == DestinationKind::Bot
            }
            _ if name.starts_with(attribute::STREAM_PREFIX) => kind != DestinationKind::Bot,
            _ => name.starts_with(attribute::RING_PREFIX) && kind != DestinationKind::Phone,
        }
    }

    fn is_document(&self) -> bool {
        self.target.trim_start().starts_with('<')
    }
}

impl fmt::Display for RuleDestination {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.kind.name(), self.target)
    }
}

/// Empty values count as absent, as in all policies.
fn value<'a>(attributes: &'a Attributes, name: &str) -> Option<&'a str> {
    attributes
        .get(name)
        .map(|value| &**value)
        .filter(|value| !value.is_empty())
}

fn only_listens(attributes: &Attributes) -> bool {
    value(attributes, attribute::STREAM_LISTEN).is_some()
}

fn room_pattern(kind: &RuleKind) -> String {
    match kind {
        RuleKind::Direct { room_name } => room_name.as_str().to_owned(),
        RuleKind::Individual { room_prefix, .. }
        | RuleKind::Callee { room_prefix, .. }
        | RuleKind::Random { room_prefix } => format!("{room_prefix}*"),
    }
}

#[cfg(test)]
mod tests {
    use super::DestinationKind::{Agent, Bot, Phone, Twiml};
    use super::*;

    /// The names, without `tandem.`, that a new destination removes from those in `former`.
    fn removed(kind: DestinationKind, target: &str, former: &str) -> String {
        let former: Attributes = former
            .split(' ')
            .map(|key| (format!("tandem.{key}").into(), "set".into()))
            .collect();
        RuleDestination::new(kind, target)
            .attribute_changes(&former)
            .iter()
            .filter(|(_, value)| value.is_empty())
            .map(|(name, _)| name.trim_start_matches("tandem."))
            .collect::<Vec<_>>()
            .join(" ")
    }

    #[test]
    fn settings_leave_with_their_destination() {
        let menu = "voice.method voice.status_url voice.url wait.timeout";
        assert_eq!(removed(Agent, "a", menu), "voice.method voice.url");
        assert_eq!(
            removed(Twiml, "<Response/>", menu),
            "voice.method voice.url"
        );
        assert_eq!(removed(Twiml, "https://a.test", menu), "");
        assert_eq!(removed(Phone, "ann", "ring.accounts ring.timeout"), "");
    }

    #[test]
    fn listeners_and_callbacks_stay() {
        let former = "route.trunk route.url stream.listen stream.url";
        assert_eq!(removed(Agent, "a", former), "");
        assert_eq!(removed(Bot, "wss://a.test", former), "stream.listen");
    }
}
