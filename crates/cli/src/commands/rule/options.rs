//! The options of `rule create` and `rule update`.

use clap::Args;
use serde::{Deserialize as _, Serialize};
use serde_json::{Value, json};
use tandem_model::{Attributes, DestinationKind, DispatchRuleSpec, RuleDestination, attribute};
use tandem_settings::read_rule;
use tandem_wire::livekit::SipDispatchRuleInfo;

use super::destination::{DestinationOptions, default_rooms};
use super::policies::PolicyOptions;
use super::summary;
use crate::CliError;
use crate::client::Connection;
use crate::commands::resource::FieldOptions;
use crate::input::{List, agents, joined_or_empty, list, list_edits, pair, to_list_update};
use crate::names::NameOrId;

/// Fields of a rule.
#[derive(Debug, Args, Serialize)]
pub struct RuleOptions {
    /// Name of the rule
    #[arg(long)]
    name: Option<String>,
    /// Match only calls to these of your numbers, prefixes (+1510555*) and ranges; or any, or none
    #[arg(long, alias = "number", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    numbers: Vec<List>,
    /// Match only calls through these inbound trunks, ahead of rules for all trunks; or any, or none
    #[arg(long = "trunks", alias = "trunk", value_name = "NAMES|IDS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    trunk_ids: Vec<List>,
    /// Match only calls from these numbers, prefixes (+1900*), ranges and anonymous; or any, or none
    #[arg(long = "callers", visible_alias = "inbound-numbers", value_name = "NUMBERS", value_parser = List::<String>::parse_filter)]
    #[serde(serialize_with = "list")]
    inbound_numbers: Vec<List>,
    /// Match no call, and only take those that continue at this rule as rule:NAME; =false undoes it
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[serde(skip)]
    target_only: Option<bool>,
    /// Among equally specific rules, the highest priority wins; 0 by default
    #[arg(long, value_name = "N")]
    priority: Option<u16>,
    /// Record the calls, also where they continue at another rule; =false stops that
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    #[serde(skip)]
    record: Option<bool>,
    /// Attribute of the caller; repeat for several. An empty value removes it
    #[arg(long = "attribute", value_name = "NAME=VALUE", value_parser = pair)]
    #[serde(skip)]
    attributes: Vec<(String, String)>,
    /// Content types of SIP INFO with data, separated by commas, or none; "" takes the trunk's
    #[arg(long, value_name = "TYPES", value_parser = joined_or_empty)]
    #[serde(skip)]
    info_types: Option<String>,
    /// Pass these SIP headers of the caller on to callees, such as "User-to-User,X-*"; "" passes none
    #[arg(long, value_name = "NAMES", value_parser = joined_or_empty)]
    #[serde(skip)]
    pass_headers: Option<String>,
    /// Send this SIP header to callees; repeat for several. An empty value removes it
    #[arg(long = "add-header", value_name = "NAME=VALUE", value_parser = pair)]
    #[serde(skip)]
    added_headers: Vec<(String, String)>,
    /// Keep every part of a call in these regions, separated by commas; "" allows all
    #[arg(long, value_name = "REGIONS", value_parser = List::<String>::parse_or_empty)]
    #[serde(serialize_with = "list")]
    regions: Vec<List>,
    /// Metadata of the caller, for your application
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    #[command(flatten)]
    #[serde(skip)]
    destination: DestinationOptions,
    #[command(flatten)]
    #[serde(skip)]
    policies: PolicyOptions,
}

list_edits!(pub RuleEdits {
    "numbers": add_numbers, remove_numbers, String, "NUMBERS", "called numbers";
    "trunk_ids": add_trunks, remove_trunks, NameOrId, "NAMES|IDS", "trunks";
    "inbound_numbers": add_callers, remove_callers, String, "NUMBERS", "callers";
});

impl RuleOptions {
    /// An empty value removes its attribute. `--attribute` wins, so that a rule can still combine two destinations.
    fn attribute_changes(&self, former: &Value) -> Result<Attributes, CliError> {
        let former = Attributes::deserialize(&former["attributes"]).unwrap_or_default();
        let mut changes = self
            .policies
            .attribute_changes(self.destination.forward_trunk());
        for (name, flag) in [
            (attribute::TARGET_ONLY, self.target_only),
            (attribute::RECORDING, self.record),
        ] {
            if let Some(is_set) = flag {
                changes.insert(name.into(), if is_set { "true" } else { "" }.into());
            }
        }
        if let Some(types) = self.info_types.as_deref() {
            changes.insert(attribute::INFO_TYPES.into(), types.into());
        }
        if let Some(names) = self.pass_headers.as_deref() {
            changes.insert(attribute::HEADERS_PASS.into(), names.into());
        }
        for (name, value) in &self.added_headers {
            let name = [attribute::HEADERS_ADD, name].concat();
            changes.insert(name.into(), value.as_str().into());
        }
        for (name, value) in &self.attributes {
            changes.insert(name.as_str().into(), value.as_str().into());
        }
        let has_key = has_menu_key(&former) || has_menu_key(&changes);
        let mut all = self.destination.attribute_changes(&former, has_key)?;
        all.extend(changes);
        Ok(all)
    }

    /// Whether a rule with a shared room gets another kind of destination, whose callers expect to be alone.
    fn leaves_shared_room(&self, former: &DispatchRuleSpec) -> bool {
        let former_kind = RuleDestination::from_rule(former).kind();
        former.kind.is_shared()
            && self
                .destination
                .destination()
                .is_some_and(|new| new.kind().is_private() && new.kind() != former_kind)
    }
}

impl FieldOptions for RuleOptions {
    fn edit_new(&self, rule: &mut Value) -> Result<(), CliError> {
        let has_rooms = rule.get("rule").is_some() || self.destination.chosen_rooms().is_some();
        if !has_rooms {
            rule["rule"] = default_rooms();
        }
        self.edit_whole(rule)?;
        if !has_rooms && spec(rule).is_some_and(|spec| reaches_nobody(&spec)) {
            return Err(CliError::new(
                "the dispatch rule has no destination",
                "add --agent, --bot, --menu, --twiml, --phone, --forward, --rule, --room or --reject",
            ));
        }
        Ok(())
    }

    fn edit_whole(&self, rule: &mut Value) -> Result<(), CliError> {
        for (name, value) in self.attribute_changes(rule)? {
            if value.is_empty() {
                remove(rule.get_mut("attributes"), &name);
            } else {
                rule["attributes"][&*name] = json!(value);
            }
        }
        if let Some(names) = self.destination.agents() {
            remove(Some(&mut *rule), "agent_split");
            remove(rule.get_mut("room_config"), "agents");
            if !names.is_empty() {
                rule["room_config"]["agents"] = agents(names);
            }
        }
        if let Some(field) = self.destination.rule_field(&rule["rule"], None) {
            rule["rule"] = field;
        }
        Ok(())
    }

    fn edit_update(
        &self,
        update: &mut Value,
        stored: impl FnOnce() -> Result<Value, CliError>,
    ) -> Result<(), CliError> {
        let mut former = if self.destination.needs_former_rule() {
            stored()?
        } else {
            Value::Null
        };
        for (name, value) in self.attribute_changes(&former)? {
            update["attributes"][&*name] = json!(value);
        }
        if let Some(names) = self.destination.agents() {
            // `--agent ""` removes the agents, as an empty text does for other lists.
            update["agents"] = names
                .iter()
                .filter(|name| !name.is_empty())
                .cloned()
                .collect();
            to_list_update(&mut update["agents"]);
        }
        let mut default = spec(&former)
            .filter(|former| self.leaves_shared_room(former))
            .map(|_| default_rooms());
        if let Some(of_file) = update.get("rule") {
            former["rule"] = of_file.clone();
            default = None;
        }
        if let Some(field) = self.destination.rule_field(&former["rule"], default) {
            update["rule"] = field;
        }
        Ok(())
    }

    fn appendix(_: &Connection, rule: &Value) -> Option<String> {
        spec(rule).as_ref().map(summary::lines)
    }
}

/// `None` for a malformed rule, which the node explains when it gets the request.
fn spec(rule: &Value) -> Option<DispatchRuleSpec> {
    read_rule(SipDispatchRuleInfo::deserialize(rule).ok()?).ok()
}

fn reaches_nobody(rule: &DispatchRuleSpec) -> bool {
    RuleDestination::from_rule(rule).kind() == DestinationKind::Room && rule.attributes.is_empty()
}

fn has_menu_key(attributes: &Attributes) -> bool {
    attributes
        .keys()
        .any(|name| name.starts_with(attribute::MENU_KEY))
}

fn remove(object: Option<&mut Value>, key: &str) {
    if let Some(fields) = object.and_then(Value::as_object_mut) {
        fields.remove(key);
    }
}
