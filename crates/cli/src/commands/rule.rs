//! Dispatch rules.

use std::io::Write;

use clap::Args;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use tandem_model::DispatchRuleId;
use tandem_wire::livekit::sip_dispatch_rule::Rule;
use tandem_wire::livekit::{ListSipDispatchRuleRequest, SipDispatchRuleInfo};

use super::resource::{Resource, ResourceCommand};
use crate::CliError;
use crate::client::methods;
use crate::input::{agents, list, map, pair};
use crate::names::{NameOrId, Named};
use crate::output::table::{Cell, Column};
use crate::view::View;

const RULE: Resource = Resource {
    noun: "dispatch rule",
    kind: "dispatch_rule",
    command: "rule",
    stem: "SIPDispatchRule",
    delete_method: "livekit.SIP/DeleteSIPDispatchRule",
    wrapper: "dispatch_rule",
    id_key: "sip_dispatch_rule_id",
    ids_key: "dispatch_rule_ids",
    id_prefix: DispatchRuleId::PREFIX,
    named: Named::RULE,
};

const COLUMNS: &[Column<SipDispatchRuleInfo>] = &[
    ("ID", |rule| Cell::text(&rule.sip_dispatch_rule_id)),
    ("NAME", |rule| Cell::text(&rule.name)),
    ("KIND", |rule| Cell::text(RoomChoice::of(rule).kind)),
    ("ROOM", |rule| Cell::text(RoomChoice::of(rule).room)),
    ("PIN", |rule| Cell::text(&RoomChoice::of(rule).has_pin)),
    ("TRUNKS", |rule| Cell::text(&rule.trunk_ids)),
    ("FROM", |rule| Cell::text(&rule.inbound_numbers)),
    ("TO", |rule| Cell::text(&rule.numbers)),
    ("UPDATED", |rule| Cell::time(&rule.updated_at)),
];

const WIDE: &[Column<SipDispatchRuleInfo>] = &[
    ("CREATED", |rule| Cell::time(&rule.created_at)),
    ("AGENTS", |rule| Cell::text(&agent_names(rule))),
    ("REGIONS", |rule| Cell::text(&rule.regions)),
    ("ATTRIBUTES", |rule| Cell::text(&rule.attributes)),
    ("METADATA", |rule| Cell::text(&rule.metadata)),
];

/// Commands for dispatch rules.
pub(crate) type RuleCommand = ResourceCommand<RuleOptions, RuleFilter>;

/// Options that select rules.
#[derive(Debug, Args)]
pub struct RuleFilter {
    /// Only rules for one of these trunks
    #[arg(long = "trunk", value_name = "NAME|ID", value_delimiter = ',')]
    trunk_ids: Vec<NameOrId>,
}

/// Fields of a rule.
#[derive(Debug, Args, Serialize)]
pub struct RuleOptions {
    /// Name of the rule
    #[arg(long)]
    name: Option<String>,
    /// Trunks of the rule, separated by commas; "" stands for all trunks
    #[arg(long = "trunks", alias = "trunk", value_name = "NAMES|IDS")]
    #[serde(serialize_with = "list")]
    trunk_ids: Vec<String>,
    #[command(flatten)]
    rule: Destination,
    /// Match only calls to these numbers
    #[arg(long, alias = "number")]
    #[serde(serialize_with = "list")]
    numbers: Vec<String>,
    /// Dispatch this agent to the room; repeat for several
    #[arg(long, value_name = "NAME")]
    #[serde(rename = "room_config", serialize_with = "room_config")]
    agent: Vec<String>,
    /// Attribute of the caller; repeat for several
    #[arg(long = "attribute", value_name = "NAME=VALUE", value_parser = pair)]
    #[serde(serialize_with = "map")]
    attributes: Vec<(String, String)>,
    /// Keep every part of a call in these regions, separated by commas; "" allows all
    #[arg(long, value_name = "REGIONS")]
    #[serde(serialize_with = "list")]
    regions: Vec<String>,
    /// Metadata of the caller, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
}

/// The room that a rule chooses.
#[derive(Debug, Args)]
struct Destination {
    /// Put all callers in this room
    #[arg(long, visible_alias = "room", value_name = "ROOM", group = "kind")]
    direct: Option<String>,
    /// Give each caller a room with this prefix
    #[arg(long, visible_alias = "caller", value_name = "PREFIX", group = "kind")]
    individual: Option<String>,
    /// Give each called number a room with this prefix
    #[arg(long, value_name = "PREFIX", group = "kind")]
    callee: Option<String>,
    /// With --callee: add a random suffix, so that each call has its own room
    #[arg(long, requires = "callee", conflicts_with_all = ["direct", "individual"])]
    randomize: bool,
    /// Ask callers for this PIN
    #[arg(long, requires = "kind")]
    pin: Option<String>,
}

impl Serialize for Destination {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { pin, randomize, .. } = self;
        let rule = match (&self.direct, &self.individual, &self.callee) {
            (Some(room), ..) => json!({"dispatch_rule_direct": {"room_name": room, "pin": pin}}),
            (_, Some(prefix), _) => {
                json!({"dispatch_rule_individual": {"room_prefix": prefix, "pin": pin}})
            }
            (.., Some(prefix)) => {
                json!({"dispatch_rule_callee": {"room_prefix": prefix, "pin": pin, "randomize": randomize}})
            }
            (None, None, None) => Value::Null,
        };
        rule.serialize(serializer)
    }
}

fn room_config<S: Serializer>(names: &[String], serializer: S) -> Result<S::Ok, S::Error> {
    (!names.is_empty())
        .then(|| json!({ "agents": agents(names) }))
        .serialize(serializer)
}

pub(crate) fn run(command: RuleCommand, out: &mut dyn Write) -> Result<(), CliError> {
    RULE.run(
        command,
        |ids, filter, view, out| list_rules(ids, &filter, view, out),
        out,
    )
}

fn list_rules(
    ids: Vec<String>,
    filter: &RuleFilter,
    view: &View,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = ListSipDispatchRuleRequest {
        dispatch_rule_ids: ids,
        trunk_ids: Named::INBOUND_TRUNK.ids(&view.common.connection, &filter.trunk_ids)?,
        page: None,
    };
    view.show(
        &methods::LIST_SIP_DISPATCH_RULE,
        &request,
        out,
        |output, list| output.table(COLUMNS, WIDE, &list.items),
    )
}

/// The cells that say how a rule chooses its room.
#[derive(Default)]
struct RoomChoice<'a> {
    kind: &'static str,
    /// The name or the prefix.
    room: &'a str,
    has_pin: bool,
}

impl<'a> RoomChoice<'a> {
    fn of(info: &'a SipDispatchRuleInfo) -> Self {
        let choice = |kind, room: &'a str, pin: &str| Self {
            kind,
            room,
            has_pin: !pin.is_empty(),
        };
        match info.rule.as_ref().and_then(|rule| rule.rule.as_ref()) {
            Some(Rule::DispatchRuleDirect(rule)) => choice("direct", &rule.room_name, &rule.pin),
            Some(Rule::DispatchRuleIndividual(rule)) => {
                choice("individual", &rule.room_prefix, &rule.pin)
            }
            Some(Rule::DispatchRuleCallee(rule)) => choice("callee", &rule.room_prefix, &rule.pin),
            None => Self::default(),
        }
    }
}

fn agent_names(rule: &SipDispatchRuleInfo) -> Vec<&str> {
    rule.room_config
        .iter()
        .flat_map(|config| &config.agents)
        .map(|agent| agent.agent_name.as_str())
        .collect()
}
