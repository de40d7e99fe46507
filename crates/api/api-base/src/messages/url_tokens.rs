//! The tokens in the URLs of a rule's message. Clients see `***` in their place, and may send that back.

use tandem_model::UrlAttribute;
use tandem_wire::livekit::SipDispatchRuleInfo;

/// Puts `***` in place of each token.
pub fn hide(rule: &mut SipDispatchRuleInfo) {
    for (name, value) in &mut rule.attributes {
        if let Some(attribute) = UrlAttribute::named(name) {
            *value = attribute.without_tokens(value);
        }
    }
}

/// Completes each URL that is sent back as it was shown. `stored` has all its secrets.
pub fn restore(rule: &mut SipDispatchRuleInfo, stored: &SipDispatchRuleInfo) {
    for (name, value) in &mut rule.attributes {
        if let Some(attribute) = UrlAttribute::named(name)
            && let Some(complete) = stored.attributes.get(name)
            && attribute.without_tokens(complete) == *value
        {
            value.clone_from(complete);
        }
    }
}
