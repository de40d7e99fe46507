//! Short texts about a rule, for lists and for the lines after its fields.

use tandem_model::{
    DispatchRuleSpec, HoursPolicy, MenuPolicy, RuleDestination, Timestamp, attribute,
};

use crate::age;
use crate::output::table::plain;
use crate::style::Style;

/// The lines that follow the fields of a rule.
pub(super) fn lines(rule: &DispatchRuleSpec) -> String {
    let matches = rule
        .is_target_only()
        .then(|| "no call by itself, because it is a target only".to_owned());
    let closed = rule.attributes.hours_policy().and_then(HoursPolicy::closed);
    [
        ("matches:", matches),
        ("destination:", Some(destination(rule))),
        ("hours:", hours(rule)),
        ("while closed:", closed.map(ToString::to_string)),
    ]
    .into_iter()
    .filter_map(|(title, text)| Some(format!("{} {}\n", Style::Bold.paint(title), plain(&text?))))
    .collect()
}

/// The destination of a rule, after its routing callback.
pub(super) fn destination(rule: &DispatchRuleSpec) -> String {
    let text = rule
        .attributes
        .menu_policy()
        .map_or_else(|| RuleDestination::from_rule(rule).to_string(), menu);
    with_callback(text, rule.callback_url().unwrap_or_default())
}

/// Puts a routing callback before the text of a destination. `url` is empty without one.
pub(crate) fn with_callback(destination: String, url: &str) -> String {
    match url {
        "" => destination,
        url => format!("callback {url}, or else {destination}"),
    }
}

/// The targets, and not the prompt, which would fill the cell of a table.
fn menu(menu: &MenuPolicy) -> String {
    let choices: Vec<_> = menu
        .keys()
        .iter()
        .map(|(key, target)| format!("{key}={target}"))
        .chain(menu.otherwise().map(|target| format!("otherwise {target}")))
        .collect();
    format!("menu {}", choices.join(", "))
}

/// The present state by this machine's clock, and then the hours, because a table cuts a long cell. `None` for a rule that
/// cannot be closed.
pub(super) fn hours(rule: &DispatchRuleSpec) -> Option<String> {
    let policy = rule.attributes.hours_policy()?;
    let state = if policy.is_open(Timestamp::clamped(age::now())) {
        "open"
    } else {
        "closed"
    };
    let cause = if policy.is_overridden() {
        "by hand"
    } else {
        "now"
    };
    let schedule = rule
        .attributes
        .get(attribute::HOURS_OPEN)
        .zip(rule.attributes.get(attribute::HOURS_TIME_ZONE))
        .map(|(hours, zone)| format!(" ({hours}, {zone})"))
        .unwrap_or_default();
    Some(format!("{state} {cause}{schedule}"))
}
