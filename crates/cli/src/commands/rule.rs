//! Dispatch rules.

use std::io::Write;

use clap::Args;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use tandem_model::DispatchRuleId;

use super::resource::{Resource, ResourceCommand};
use crate::Fault;
use crate::input::{agents, list, map, pair};
use crate::output::Output;
use crate::output::table::{Column, items};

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
    table,
};

const COLUMNS: &[Column] = &[
    ("ID", "sip_dispatch_rule_id"),
    ("NAME", "name"),
    ("KIND", "kind"),
    ("ROOM", "room"),
    ("PIN", "has_pin"),
    ("TRUNKS", "trunk_ids"),
    ("FROM", "inbound_numbers"),
    ("TO", "numbers"),
    ("UPDATED", "updated_at"),
];

const WIDE: &[Column] = &[
    ("CREATED", "created_at"),
    ("AGENTS", "agents"),
    ("ATTRIBUTES", "attributes"),
    ("METADATA", "metadata"),
];

/// Commands for dispatch rules.
pub(crate) type RuleCommand = ResourceCommand<RuleOptions, RuleFilter>;

/// Options that select rules.
#[derive(Debug, Args, Serialize)]
pub struct RuleFilter {
    /// Only rules for one of these trunks
    #[arg(long = "trunk", value_name = "ID", value_delimiter = ',')]
    trunk_ids: Vec<String>,
}

/// Fields of a rule.
#[derive(Debug, Args, Serialize)]
pub struct RuleOptions {
    /// Name of the rule
    #[arg(long)]
    name: Option<String>,
    /// Trunks of the rule, separated by commas; "" stands for all trunks
    #[arg(long = "trunks", alias = "trunk", value_name = "IDS")]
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

pub(crate) fn run(command: RuleCommand, out: &mut dyn Write) -> Result<(), Fault> {
    RULE.run(command, out)
}

/// Renders rules, with columns for their nested fields.
fn table(output: &Output, rules: &[Value]) -> String {
    output.table(
        COLUMNS,
        WIDE,
        &rules.iter().map(with_kind).collect::<Vec<_>>(),
    )
}

fn with_kind(rule: &Value) -> Value {
    const KINDS: [(&str, &str, &str); 3] = [
        ("dispatch_rule_direct", "direct", "room_name"),
        ("dispatch_rule_individual", "individual", "room_prefix"),
        ("dispatch_rule_callee", "callee", "room_prefix"),
    ];
    let agents = items(&rule["room_config"]["agents"]).iter();
    let mut rule = rule.clone();
    rule["agents"] = agents.map(|agent| agent["agent_name"].clone()).collect();
    for (key, kind, room) in KINDS {
        let Some(body) = rule
            .pointer(&format!("/rule/{key}"))
            .filter(|body| body.is_object())
        else {
            continue;
        };
        let has_pin = body
            .get("pin")
            .and_then(Value::as_str)
            .is_some_and(|pin| !pin.is_empty());
        let room = body.get(room).cloned().unwrap_or_default();
        rule["kind"] = kind.into();
        rule["room"] = room;
        rule["has_pin"] = has_pin.into();
    }
    rule
}
