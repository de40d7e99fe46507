//! The ways by which a call leaves a dispatch rule, and continues at a *target*: another rule, an agent, an account, a
//! number or a room.

use strum::Display;

use crate::{
    DestinationKind, DispatchRule, DispatchRuleId, DispatchRuleSpec, Fallback, MenuPolicy,
    RuleAttributes, RuleDestination, RuleKind, Timestamp, attribute,
};

/// The longest name or target in a hop, in bytes. Each copy of a call has all its hops.
const MAX_TEXT_LEN: usize = 128;

/// Why a call leaves a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Display)]
#[strum(serialize_all = "kebab-case")]
pub enum RuleExit {
    /// The rule is outside its opening hours, or is closed by hand.
    Closed,
    /// The rule forwards all its calls.
    Forward,
    /// The caller has pressed this key in the rule's menu.
    #[strum(to_string = "key-{0}")]
    Key(char),
    /// The caller has pressed no key of the menu.
    Otherwise,
    /// None of the rule's phones has answered.
    Unanswered,
    /// The caller has waited too long, or its agent or bot has failed.
    Wait,
    /// The rule's routing callback has named the target.
    Callback,
    /// The call's TwiML has named the target.
    Twiml,
}

/// One step of a call from a rule to its target.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RuleHop {
    /// The time at which the call left.
    pub time: Timestamp,
    /// The rule that it left.
    pub rule: DispatchRuleId,
    /// The name of that rule at the time.
    pub rule_name: Box<str>,
    /// Why it left.
    pub exit: RuleExit,
    /// The target in the form `rule:night`. A phone number is left out, so that no record has to forget it.
    pub target: Box<str>,
    /// The rule that the target names; `None` for other targets.
    pub next_rule: Option<DispatchRuleId>,
}

impl RuleExit {
    /// The most exits that one call takes. This ends a caller's loop through menus, and that of an application.
    pub const MAX_PER_CALL: usize = 32;

    /// Reads the form of `Display`. `None` for an exit of a later release.
    #[must_use]
    pub fn parse(code: &str) -> Option<Self> {
        Some(match code {
            "closed" => Self::Closed,
            "forward" => Self::Forward,
            "otherwise" => Self::Otherwise,
            "unanswered" => Self::Unanswered,
            "wait" => Self::Wait,
            "callback" => Self::Callback,
            "twiml" => Self::Twiml,
            _ => Self::Key(code.strip_prefix("key-")?.parse().ok()?),
        })
    }

    /// Why the call leaves, as a clause for explanations.
    #[must_use]
    pub fn cause(self) -> String {
        match self {
            Self::Closed => "the rule is closed".into(),
            Self::Forward => "the rule forwards its calls".into(),
            Self::Key(key) => format!("the caller presses {key}"),
            Self::Otherwise => "the caller presses no key of the menu".into(),
            Self::Unanswered => "no phone answers".into(),
            Self::Wait => "nobody attends to the caller in time".into(),
            Self::Callback => "the routing callback sends the call on".into(),
            Self::Twiml => "the TwiML sends the call on".into(),
        }
    }

    /// The attribute that has the target, or the document with it.
    #[must_use]
    pub fn attribute(self) -> String {
        match self {
            Self::Closed => attribute::HOURS_CLOSED.into(),
            Self::Forward | Self::Callback => attribute::ROUTE_FORWARD.into(),
            Self::Key(key) => format!("{}{key}", attribute::MENU_KEY),
            Self::Otherwise => attribute::MENU_OTHERWISE.into(),
            Self::Unanswered => attribute::RING_FALLBACK.into(),
            Self::Wait => attribute::WAIT_FALLBACK.into(),
            Self::Twiml => attribute::VOICE_TWIML.into(),
        }
    }
}

impl RuleHop {
    /// `next` is the rule that [`Fallback::Rule`] names. It is not read for other targets.
    #[must_use]
    pub fn new(
        time: Timestamp,
        rule: &DispatchRule,
        exit: RuleExit,
        target: &Fallback,
        next: &DispatchRule,
    ) -> Self {
        let text = match target {
            Fallback::Rule(_) => format!("{}{}", Fallback::RULE_PREFIX, next.target_name()),
            Fallback::Number(..) | Fallback::Dialled(_) => "number".to_owned(),
            Fallback::Agent(_) | Fallback::Account(_) | Fallback::Room(_) => target.to_string(),
        };
        Self {
            time,
            rule: rule.id.clone(),
            rule_name: shorten(&rule.spec.name),
            exit,
            target: shorten(&text),
            next_rule: target.rule().map(|_| next.id.clone()),
        }
    }
}

fn shorten(text: &str) -> Box<str> {
    text[..text.floor_char_boundary(MAX_TEXT_LEN)].into()
}

impl DispatchRule {
    /// The text after `rule:` that names this rule: its name, or its id if it has none.
    #[must_use]
    pub fn target_name(&self) -> &str {
        Some(self.spec.name.trim())
            .filter(|name| !name.is_empty())
            .unwrap_or(self.id.as_str())
    }
}

impl DispatchRuleSpec {
    /// Whether the rule matches no call by itself.
    #[must_use]
    pub fn is_target_only(&self) -> bool {
        self.attributes
            .get(attribute::TARGET_ONLY)
            .is_some_and(|value| &**value == "true")
    }

    /// The targets in the rule's attributes, in the order in which a call meets them. Those in TwiML are not among them.
    pub fn exits(&self) -> impl Iterator<Item = (RuleExit, &Fallback)> {
        let attributes = &self.attributes;
        let closed = attributes.hours_policy().and_then(|hours| hours.closed());
        let forward = attributes
            .routing_policy()
            .and_then(|routing| routing.forward.as_ref());
        let menu = attributes.menu_policy();
        let keys = menu
            .into_iter()
            .flat_map(MenuPolicy::keys)
            .map(|(key, target)| (RuleExit::Key(*key), Some(target)));
        // A forwarding is a ring policy too, which has the same target as its fallback.
        let unanswered = attributes
            .ring_policy()
            .filter(|ring| !ring.accounts.is_empty())
            .and_then(|ring| ring.fallback.as_ref());
        let wait = attributes
            .wait_policy()
            .and_then(|wait| wait.fallback.as_ref());
        [(RuleExit::Closed, closed), (RuleExit::Forward, forward)]
            .into_iter()
            .chain(keys)
            .chain([
                (RuleExit::Otherwise, menu.and_then(|menu| menu.otherwise())),
                (RuleExit::Unanswered, unanswered),
                (RuleExit::Wait, wait),
            ])
            .filter_map(|(exit, target)| Some((exit, target?)))
    }

    /// The target of one of [`Self::exits`].
    #[must_use]
    pub fn target(&self, exit: RuleExit) -> Option<&Fallback> {
        self.exits()
            .find_map(|(own, target)| (own == exit).then_some(target))
    }

    /// The target of a call that arrives at this instant, if the rule is closed then.
    #[must_use]
    pub fn target_while_closed(&self, at: Timestamp) -> Option<&Fallback> {
        let hours = self.attributes.hours_policy()?;
        hours.closed().filter(|_| !hours.is_open(at))
    }

    /// The rule to which this one forwards its calls, unless its routing callback decides otherwise.
    #[must_use]
    pub fn forwarding_to_rule(&self) -> Option<&Fallback> {
        let target = self.attributes.routing_policy()?.forward.as_ref();
        target.filter(|target| target.rule().is_some())
    }

    /// The settings for a call that has passed the PIN, the hours, the callback and the menu of this rule, and now gets
    /// this target as its destination. The wait policy still applies, except in a room that is the target.
    #[must_use]
    pub fn with_destination(&self, target: &Fallback) -> Self {
        let destination = RuleDestination::from_target(target);
        let mut attributes = self.attributes.to_map();
        attributes.extend(destination.attribute_changes(&self.attributes));
        attributes.retain(|name, value| {
            let is_passed = name.starts_with(attribute::HOURS_PREFIX)
                || [attribute::ROUTE_URL, attribute::ROUTE_TIMEOUT].contains(&&**name);
            // The caller is meant to stay in that room, even if it is empty.
            let ends_wait =
                matches!(target, Fallback::Room(_)) && name.starts_with(attribute::WAIT_PREFIX);
            !is_passed && !ends_wait && !value.is_empty()
        });
        let mut sealed_urls = self.attributes.sealed_urls().clone();
        sealed_urls.retain(|url, _| attributes.contains_key(url.name()));
        let mut spec = Self {
            pin: None,
            attributes: RuleAttributes::from(attributes).with_sealed_urls(sealed_urls),
            ..self.clone()
        };
        let agent =
            (destination.kind() == DestinationKind::Agent).then(|| destination.target().to_owned());
        spec.room.set_agents(agent.as_slice());
        if let Fallback::Room(room_name) = target {
            let room_name = room_name.clone();
            spec.kind = RuleKind::Direct { room_name };
        } else if spec.kind.is_shared() {
            // The callers of an agent or a phone expect that no other caller hears them.
            spec.kind = RuleKind::Random {
                room_prefix: "call".into(),
            };
        }
        spec
    }
}
