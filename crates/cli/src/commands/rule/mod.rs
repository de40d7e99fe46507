//! Dispatch rules.

mod by_hand;
mod destination;
mod options;
mod policies;
mod summary;

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_model::{DispatchRuleId, DispatchRuleSpec};
use tandem_settings::read_rule;
use tandem_wire::livekit::sip_dispatch_rule::Rule;
use tandem_wire::livekit::{ListSipDispatchRuleRequest, SipDispatchRuleInfo};

use self::options::RuleOptions;
pub(super) use self::summary::with_callback;
use super::resource::{Resource, ResourceCommand};
use crate::CliError;
use crate::client::methods;
use crate::input::{List, entries};
use crate::names::{NameOrId, Named};
use crate::output::table::{Cell, Column, Table};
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
    ("TO", called_numbers),
    ("UPDATED", |rule| Cell::time(&rule.updated_at)),
    ("DESTINATION", |rule| {
        Cell::text(&spec(rule).as_ref().map(summary::destination))
    }),
];

const HOURS: Column<SipDispatchRuleInfo> = ("HOURS", |rule| Cell::text(&hours(rule)));

const WIDE: &[Column<SipDispatchRuleInfo>] = &[
    ("CREATED", |rule| Cell::time(&rule.created_at)),
    ("AGENTS", |rule| Cell::text(&agent_names(rule))),
    ("PRIORITY", |rule| Cell::text(&rule.priority)),
    ("REGIONS", |rule| Cell::text(&rule.regions)),
    ("ATTRIBUTES", |rule| Cell::text(&rule.attributes)),
    ("METADATA", |rule| Cell::text(&rule.metadata)),
];

/// Commands for dispatch rules.
#[derive(Debug, Subcommand)]
pub enum RuleCommand {
    /// The commands that trunks have too.
    #[command(flatten)]
    Resource(ResourceCommand<RuleOptions, RuleFilter, options::RuleEdits>),
    /// Open a rule by hand, whatever its opening hours say, or return it to its hours
    Open(by_hand::OpenArgs),
    /// Close a rule by hand, until `rule open`: its calls go to the target of --closed
    Close(by_hand::RuleArgs),
}

/// Options that select rules.
#[derive(Debug, Args)]
pub struct RuleFilter {
    /// Only rules for one of these trunks
    #[arg(long = "trunk", value_name = "NAME|ID")]
    trunk_ids: Vec<List<NameOrId>>,
}

pub(crate) fn run(command: RuleCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        RuleCommand::Resource(command) => RULE.run(
            command,
            |ids, filter, view, out| list_rules(ids, &filter, view, out),
            out,
        ),
        RuleCommand::Open(args) => by_hand::open(&args, out),
        RuleCommand::Close(args) => by_hand::close(&args, out),
    }
}

fn list_rules(
    ids: Vec<String>,
    filter: &RuleFilter,
    view: &View,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = ListSipDispatchRuleRequest {
        dispatch_rule_ids: ids,
        trunk_ids: Named::INBOUND_TRUNK
            .ids(&view.common.connection, &entries(&filter.trunk_ids))?,
        page: None,
    };
    view.show(
        &methods::LIST_SIP_DISPATCH_RULE,
        &request,
        out,
        |output, list| {
            let has_hours = list.items.iter().any(|rule| hours(rule).is_some());
            Table::new(output.format(), COLUMNS, WIDE)
                .with_column(has_hours.then_some(HOURS))
                .render(&list.items)
        },
    )
}

/// `None` for a rule that this release cannot read.
fn spec(rule: &SipDispatchRuleInfo) -> Option<DispatchRuleSpec> {
    read_rule(rule.clone()).ok()
}

fn hours(rule: &SipDispatchRuleInfo) -> Option<String> {
    summary::hours(&spec(rule)?)
}

/// An empty cell stands for all numbers, so a rule that matches none needs a text.
fn called_numbers(rule: &SipDispatchRuleInfo) -> Cell {
    if spec(rule).is_some_and(|spec| spec.is_target_only()) {
        Cell::text(&"(target only)")
    } else {
        Cell::text(&rule.numbers)
    }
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
