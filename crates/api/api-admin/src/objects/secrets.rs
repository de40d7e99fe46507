//! Replaces the secrets of an object by placeholders, and placeholders by the stored secrets.
//!
//! An export has the placeholder `STORED` in place of each password, PIN and secret of a bucket. Applying that export
//! then keeps the stored secrets.

use std::collections::HashMap;
use std::mem;

use tandem_api_base::ApiError;
use tandem_api_base::messages::url_tokens;
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;
use tandem_wire::document::{EGRESS, STORED, is_secret, visit_texts};
use tandem_wire::livekit::RoomEgress;
use tandem_wire::livekit::sip_dispatch_rule::Rule;

use super::problems::wrong;

pub(super) fn hide(object: &mut wire::Object) {
    visit(object, |_, secret| STORED.clone_into(secret));
    if let Some(Kind::DispatchRule(rule)) = &mut object.kind {
        url_tokens::hide(rule);
    }
}

/// Fills the placeholders of `object` from the stored object, which has its secrets in clear text.
///
/// # Errors
/// `invalid_argument` for a placeholder without a stored secret.
pub(super) fn restore(
    object: &mut wire::Object,
    stored: Option<wire::Object>,
) -> Result<(), ApiError> {
    let mut stored = stored.unwrap_or_default();
    if let (Some(Kind::DispatchRule(rule)), Some(Kind::DispatchRule(stored))) =
        (&mut object.kind, &stored.kind)
    {
        url_tokens::restore(rule, stored);
    }
    let mut known = HashMap::new();
    visit(&mut stored, |path, secret| {
        known.insert(path.to_owned(), mem::take(secret));
    });
    let mut result = Ok(());
    visit(object, |path, secret| match known.remove(path) {
        _ if secret != STORED => {}
        Some(stored) => *secret = stored,
        None => {
            let text = "the cluster does not have this secret yet: set the variable that the field refers to";
            result = Err(wrong(path, text));
        }
    });
    result
}

/// Visits each secret that is set, with its path.
fn visit(object: &mut wire::Object, mut visit: impl FnMut(&str, &mut String)) {
    let mut visit = |path: &str, text: &mut String| {
        if !text.is_empty() && is_secret(path) {
            visit(path, text);
        }
    };
    match &mut object.kind {
        Some(Kind::InboundTrunk(trunk)) => visit("auth_password", &mut trunk.auth_password),
        Some(Kind::OutboundTrunk(trunk)) => visit("auth_password", &mut trunk.auth_password),
        Some(Kind::Account(account)) => visit("password", &mut account.password),
        Some(Kind::DispatchRule(rule)) => {
            if let Some(kind) = rule.rule.as_mut().and_then(|rule| rule.rule.as_mut()) {
                // One path for all kinds, so that a rule keeps its PIN when its kind changes.
                visit("rule.pin", pin(kind));
            }
            if let Some(config) = &mut rule.room_config {
                let egress = config.egress.take();
                config.egress = egress.and_then(|egress| visit_egress(&egress, &mut visit));
            }
        }
        Some(Kind::RouteSet(_) | Kind::CountryRoute(_) | Kind::Webhook(_) | Kind::Project(_))
        | None => {}
    }
}

fn pin(rule: &mut Rule) -> &mut String {
    match rule {
        Rule::DispatchRuleDirect(rule) => &mut rule.pin,
        Rule::DispatchRuleIndividual(rule) => &mut rule.pin,
        Rule::DispatchRuleCallee(rule) => &mut rule.pin,
    }
}

/// Works on JSON, as the secrets are spread over a dozen messages. Settings without a JSON form are left out, so that no
/// secret passes unvisited.
fn visit_egress(
    egress: &RoomEgress,
    visit: &mut impl FnMut(&str, &mut String),
) -> Option<RoomEgress> {
    let mut value = serde_json::to_value(egress).ok()?;
    visit_texts(&mut value, EGRESS, visit);
    serde_json::from_value(value).ok()
}
