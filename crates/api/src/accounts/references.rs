//! Warnings about rules that name a missing account. Such rules are valid: the other accounts ring, or the fallback answers.

use tandem_model::{Account, DispatchRule, Fallback, RingPolicy, WaitPolicy, normalize};
use tandem_provisioning::{Accounts, Catalog};

use super::to_wire::number;
use crate::agents::warnings::{MAX_WARNINGS, quoted};

/// A warning for each name in the rule that reaches no account.
pub(crate) fn of_rule(rule: &DispatchRule, accounts: &Accounts) -> impl Iterator<Item = String> {
    unknown_names(rule, accounts).map(|name| warning(rule, &name))
}

/// The warnings of the rules that named an account before it was changed or deleted.
pub(super) fn to_former(account: &Account, catalog: &Catalog) -> Vec<String> {
    let was_own = |name: &str| {
        [account.id.as_str(), &account.spec.user].contains(&name)
            || normalize(name) == normalize(number(account))
    };
    let warnings = catalog.dispatch_rules().filter_map(|rule| {
        let name = unknown_names(rule, catalog.accounts()).find(|name| was_own(name))?;
        Some(warning(rule, &name))
    });
    warnings.take(MAX_WARNINGS).collect()
}

fn unknown_names(rule: &DispatchRule, accounts: &Accounts) -> impl Iterator<Item = Box<str>> {
    let attributes = &rule.spec.attributes;
    let ring = RingPolicy::of(attributes)
        .ok()
        .flatten()
        .unwrap_or_default();
    let wait = WaitPolicy::of(attributes)
        .ok()
        .flatten()
        .unwrap_or_default();
    let mut names = ring.accounts;
    for fallback in [ring.fallback, wait.fallback] {
        if let Some(Fallback::Account(name)) = fallback {
            names.push(name);
        }
    }
    names
        .into_iter()
        .filter(|name| accounts.named(name).is_none())
}

fn warning(rule: &DispatchRule, name: &str) -> String {
    let (rule, name) = (quoted(rule.id.as_str()), quoted(name));
    format!("rule {rule} rings the unknown account {name}: create the account, or change the rule")
}
