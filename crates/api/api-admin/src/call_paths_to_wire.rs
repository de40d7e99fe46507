//! Encodes the paths of calls through rules, for explanations and for the list of numbers.

use tandem_api_calls::call_to_wire::hop;
use tandem_dispatch::{Routed, RuleLink, RuleLinks};
use tandem_model::{DispatchRule, RuleDestination, Timestamp};
use tandem_wire::admin as wire;

/// The most characters of a target or a condition. A TwiML document would be repeated for each number.
const MAX_TEXT_LEN: usize = 200;

/// The hops of a call that was not made, which therefore have no times.
pub(crate) fn planned_hops(routed: &Routed) -> Vec<wire::RuleHop> {
    routed
        .hops()
        .iter()
        .map(|planned| wire::RuleHop {
            time: None,
            ..hop(planned)
        })
        .collect()
}

/// Takes the first links, and leaves the others in `links`. `now` decides which rules are closed.
pub(crate) fn first_links(links: &mut RuleLinks<'_>, now: Timestamp) -> Vec<wire::RuleLink> {
    links
        .take(RuleLinks::MAX_LISTED)
        .map(|one| link(&one, now))
        .collect()
}

/// `rule` is the one that has the destination, whose routing callback may choose another.
pub(crate) fn destination(
    destination: &RuleDestination,
    rule: Option<&DispatchRule>,
) -> wire::RuleDestination {
    let callback_url = rule.and_then(|rule| rule.spec.callback_url());
    wire::RuleDestination {
        kind: destination.kind().name().to_owned(),
        target: shortened(destination.target()),
        callback_url: callback_url.unwrap_or_default().to_owned(),
    }
}

fn link(link: &RuleLink<'_>, now: Timestamp) -> wire::RuleLink {
    let next = link.next_rule();
    wire::RuleLink {
        rule_id: link.rule().id.to_string(),
        rule_name: link.rule().spec.name.to_string(),
        exit: link.exit().to_string(),
        condition: shortened(&link.condition()),
        next_rule_id: next.map(|rule| rule.id.to_string()).unwrap_or_default(),
        next_rule_name: next
            .map(|rule| rule.spec.name.to_string())
            .unwrap_or_default(),
        destination: Some(destination(&link.destination(), next)),
        is_closed_now: link.is_closed_at(now),
    }
}

fn shortened(text: &str) -> String {
    text.chars().take(MAX_TEXT_LEN).collect()
}
