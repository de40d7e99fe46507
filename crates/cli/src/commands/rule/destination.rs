//! The options that say whom the callers of a rule reach, and in which room.

use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use serde_json::{Value, json};
use tandem_model::{Attributes, DestinationKind, RoutingPolicy, RuleDestination, attribute};

use crate::CliError;

/// The beginning of the names of the rooms that callers get by default.
const DEFAULT_PREFIX: &str = "call";

/// The destination of a rule.
#[derive(Debug, Args)]
#[command(next_help_heading = "Destination (choose one; it replaces the former one)")]
pub(super) struct DestinationOptions {
    /// Send calls to this AI agent; repeat for several
    #[arg(long, value_name = "NAME", group = "destination")]
    agent: Vec<String>,
    /// Stream calls to the voice bot at this ws:// or wss:// URL
    #[arg(long, value_name = "URL", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    bot: Option<String>,
    /// Be a phone menu (IVR) that speaks this text, or plays the WAV or MP3 file at this URL; needs --key
    #[arg(long, value_name = "PROMPT", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    menu: Option<String>,
    /// Run a TwiML application: its voice URL, or a whole document
    #[arg(long, alias = "voice-url", value_name = "URL", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    twiml: Option<String>,
    /// Ring the phones of these SIP accounts, separated by commas
    #[arg(long, alias = "ring", value_name = "USERS", group = "destination", value_parser = crate::input::joined)]
    phone: Vec<String>,
    /// Forward calls to this phone number, over --forward-trunk; "dialled" lets the PBX of --trunks dial out
    #[arg(long, value_name = "NUMBER", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    forward: Option<String>,
    /// Let calls continue at the rule with this name or id. v1=9,v2=1 splits the callers by weight, and v2=1@eu limits a share to a region
    #[arg(long, value_name = "NAME|ID", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    rule: Option<String>,
    /// Put all callers in this room, where they hear each other; in "echo" they hear themselves
    #[arg(long, value_name = "ROOM", group = "kind")]
    room: Option<String>,
    /// Reject calls with this SIP status, 603 (Decline) by default
    #[arg(long, alias = "refuse", value_name = "STATUS", group = "destination")]
    #[arg(num_args = 0..=1, default_missing_value = "603", value_parser = RoutingPolicy::refusal_status)]
    reject: Option<u16>,
    /// The outbound trunk or route set for --forward, and for the targets number:NUMBER
    #[arg(long, value_name = "TRUNK", help_heading = "Routing")]
    forward_trunk: Option<String>,
    /// Ask your server at this URL where each call goes, with the destination as fallback; "" removes it
    #[arg(long, value_name = "URL", help_heading = "Routing")]
    callback: Option<String>,
    /// Ask callers for this PIN first; "" removes it
    #[arg(long, help_heading = "Routing", value_parser = parse_pin)]
    pin: Option<String>,
    #[command(flatten)]
    rooms: RoomOptions,
}

/// The API takes any text, as LiveKit's does.
fn parse_pin(text: &str) -> Result<String, &'static str> {
    if text
        .chars()
        .all(|key| key.is_ascii_digit() || "*ABCD".contains(key))
    {
        Ok(text.to_owned())
    } else {
        Err("a caller cannot dial this: write digits, without the # that ends them")
    }
}

/// How a rule names its rooms.
#[derive(Debug, Args)]
#[command(next_help_heading = "Rooms (by default, one for each caller)")]
struct RoomOptions {
    /// Give each caller a room with this prefix, "call" by default
    #[arg(long, alias = "caller", value_name = "PREFIX", group = "kind")]
    individual: Option<String>,
    /// Put all callers in this room, together with the rule's agent or other destination
    #[arg(long, value_name = "ROOM", group = "kind")]
    direct: Option<String>,
    /// Give each called number a room with this prefix
    #[arg(long, value_name = "PREFIX", group = "kind")]
    callee: Option<String>,
    /// With --callee: add a random suffix, so that each call has its own room
    #[arg(long, requires = "callee", conflicts_with_all = ["direct", "individual", "room"])]
    randomize: bool,
}

impl DestinationOptions {
    /// `None` keeps the rule's destination.
    pub(super) fn destination(&self) -> Option<RuleDestination> {
        let joined = |names: &[String]| Some(names.join(",")).filter(|text| !text.is_empty());
        [
            (DestinationKind::Agent, joined(&self.agent)),
            (DestinationKind::Bot, self.bot.clone()),
            (DestinationKind::Menu, self.menu.clone()),
            (DestinationKind::Twiml, self.twiml.clone()),
            (DestinationKind::Phone, joined(&self.phone)),
            (DestinationKind::Number, self.forward.clone()),
            (DestinationKind::Rule, self.rule.clone()),
            (
                DestinationKind::Rejection,
                self.reject.map(|status| status.to_string()),
            ),
            // Last, because beside another destination it only names the room.
            (DestinationKind::Room, self.room.clone()),
        ]
        .into_iter()
        .find_map(|(kind, target)| Some(RuleDestination::new(kind, target?)))
    }

    pub(super) fn forward_trunk(&self) -> Option<&str> {
        self.forward_trunk.as_deref()
    }

    /// The agents of the new destination; `None` keeps those of the rule.
    pub(super) fn agents(&self) -> Option<&[String]> {
        // `--agent ""` is no destination: it only removes the agents.
        (self.destination().is_some() || !self.agent.is_empty()).then_some(self.agent.as_slice())
    }

    /// Whether the changes depend on the rule as it is.
    pub(super) fn needs_former_rule(&self) -> bool {
        self.destination().is_some()
            || self.chosen_rooms().is_some()
            || self.pin.is_some()
            || self.callback.is_some()
    }

    /// The changes of a rule's attributes, in which an empty value removes its attribute.
    pub(super) fn attribute_changes(
        &self,
        former: &Attributes,
        has_menu_key: bool,
    ) -> Result<Attributes, CliError> {
        if self.forward.is_some()
            && self.forward_trunk.is_none()
            && !former.contains_key(attribute::ROUTE_TRUNK)
        {
            return Err(CliError::new(
                "--forward needs an outbound trunk to call the number",
                "add --forward-trunk with a name from `tandem trunk out list`",
            ));
        }
        if self.menu.is_some() && !has_menu_key {
            return Err(CliError::new(
                "--menu needs a target for at least one key",
                "add one, such as --key 1=rule:sales; for the URL of an application, use --twiml",
            ));
        }
        let mut changes = self
            .destination()
            .map(|destination| destination.attribute_changes(former))
            .unwrap_or_default();
        if let Some(trunk) = self.forward_trunk.as_deref() {
            changes.insert(attribute::ROUTE_TRUNK.into(), trunk.into());
        }
        if let Some(url) = self.callback.as_deref() {
            changes.insert(attribute::ROUTE_URL.into(), url.into());
            if url.is_empty() {
                changes.insert(attribute::ROUTE_TIMEOUT.into(), Box::default());
            }
        }
        Ok(changes)
    }

    /// The new value of the field `rule`, which has both the rooms and the PIN; `None` keeps `former`.
    /// `default` applies if no option chooses the rooms.
    pub(super) fn rule_field(&self, former: &Value, default: Option<Value>) -> Option<Value> {
        let mut rule = self
            .chosen_rooms()
            .or(default)
            .or_else(|| self.pin.as_ref().map(|_| former.clone()))?;
        let former_pin = || former.as_object()?.values().next()?["pin"].as_str();
        if let Some(pin) = self.pin.as_deref().or_else(former_pin) {
            rule.as_object_mut()?.values_mut().next()?["pin"] = pin.into();
        }
        Some(rule)
    }

    /// The field `rule` without its PIN, if an option chooses the rooms.
    pub(super) fn chosen_rooms(&self) -> Option<Value> {
        let rooms = &self.rooms;
        if let Some(name) = rooms.direct.as_ref().or(self.room.as_ref()) {
            return Some(json!({"dispatch_rule_direct": {"room_name": name}}));
        }
        if let Some(prefix) = &rooms.callee {
            return Some(
                json!({"dispatch_rule_callee": {"room_prefix": prefix, "randomize": rooms.randomize}}),
            );
        }
        rooms.individual.as_deref().map(individual)
    }
}

/// The field `rule` that gives each caller a room.
pub(super) fn default_rooms() -> Value {
    individual(DEFAULT_PREFIX)
}

fn individual(prefix: &str) -> Value {
    json!({"dispatch_rule_individual": {"room_prefix": prefix}})
}
