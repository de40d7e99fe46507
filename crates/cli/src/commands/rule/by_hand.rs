//! `tandem rule open` and `tandem rule close`, which override the opening hours of a rule.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};
use tandem_model::attribute;

use super::RULE;
use super::options::RuleOptions;
use crate::CliError;
use crate::commands::resource::FieldOptions as _;
use crate::guard::RoutingArgs;
use crate::names::NameOrId;
use crate::output::show;

/// The rule to open or close.
#[derive(Debug, Args)]
pub struct RuleArgs {
    /// The name or id
    #[arg(value_name = "NAME|ID")]
    id: NameOrId,
    #[command(flatten)]
    write: RoutingArgs,
}

/// Arguments of `rule open`.
#[derive(Debug, Args)]
pub struct OpenArgs {
    /// Follow the opening hours again, after `rule open` or `rule close`
    #[arg(long)]
    by_hours: bool,
    #[command(flatten)]
    rule: RuleArgs,
}

pub(super) fn open(args: &OpenArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let rule = args.rule.fetch()?;
    // A rule without hours is open anyway, and an override would outrank the hours that it gets later.
    let needs_override = !args.by_hours && has_attribute(&rule, attribute::HOURS_OPEN);
    let state = if needs_override { "open" } else { "" };
    set_override(&rule, state, &args.rule.write, out)
}

pub(super) fn close(args: &RuleArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let rule = args.fetch()?;
    if !has_attribute(&rule, attribute::HOURS_CLOSED) {
        let id = rule[RULE.id_key].as_str().unwrap_or_default();
        return Err(CliError::new(
            "the dispatch rule has no target for its calls while it is closed",
            format!("give it one first, as in `tandem rule update {id} --closed rule:night`"),
        ));
    }
    set_override(&rule, "closed", &args.write, out)
}

impl RuleArgs {
    fn fetch(&self) -> Result<Value, CliError> {
        let id = RULE.named.id(&self.write.common.connection, &self.id)?;
        RULE.get(&self.write.client()?, &id)
    }
}

fn has_attribute(rule: &Value, name: &str) -> bool {
    rule["attributes"][name]
        .as_str()
        .is_some_and(|value| !value.is_empty())
}

/// Sends only this attribute, so that another client's change of the rule stays. An empty `state` removes it.
fn set_override(
    rule: &Value,
    state: &str,
    write: &RoutingArgs,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = json!({
        RULE.id_key: rule[RULE.id_key],
        "update": {"attributes": {attribute::HOURS_OVERRIDE: state}},
    });
    write.change(out, |client, out| {
        let rule = client.call_untyped(&RULE.method("Update"), &request)?;
        show(&write.common.output, &rule, out, |rule| {
            RuleOptions::appendix(&write.common.connection, rule).unwrap_or_default()
        })
    })
}
