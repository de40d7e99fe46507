//! The sentences of an explanation that concern accounts, the logins of SIP phones. `Search` has the explained call
//! with its decision.

use tandem_model::{ACCOUNTS_TRUNK, Account, RingStrategy, TrunkId};

use super::search::Search;
use super::{label, list, quoted};
use crate::{BuiltInRule, Refusal, Verdict};

fn caller<'a>(search: &Search<'a>) -> Option<&'a Account> {
    let accounts = search.routing.catalog().accounts();
    Some(accounts.by_id(search.call.account?.as_str())?)
}

fn name(account: &Account) -> String {
    label(account.id.as_str(), &account.spec.user)
}

/// The first words of the explanation's `cause`, if the call comes from an account.
pub(super) fn admission(search: &Search<'_>) -> Option<String> {
    Some(format!(
        "The call comes from account {}",
        name(caller(search)?)
    ))
}

/// The caller's outbound trunk, if it no longer exists, as after a forced rollback.
fn deleted_trunk<'a>(search: &Search<'a>) -> Option<&'a TrunkId> {
    let trunk = caller(search)?.spec.options().outbound_trunk.as_ref();
    trunk.filter(|id| !search.routing.catalog().is_outbound_target(id))
}

/// A further sentence, if the rule calls phones.
pub(super) fn callees(search: &Search<'_>) -> Option<String> {
    let rule = search.routed.last_rule()?;
    let called = quoted(search.call.called);
    let built_in = BuiltInRule::of(rule.id.as_str());
    if let Some(BuiltInRule::DialOut | BuiltInRule::Emergency) = built_in
        && let Some(trunk) = deleted_trunk(search)
    {
        return Some(format!(
            " The call fails, because trunk {trunk} has been deleted: give the account another outbound trunk."
        ));
    }
    Some(match built_in {
        Some(BuiltInRule::Account) => format!(" The phones of the account {called} ring."),
        Some(BuiltInRule::DialOut) => {
            let trunk = caller(search)?.spec.options().outbound_trunk.as_ref()?;
            format!(" Trunk {trunk} calls {called}, if the limits of trunk and account allow it.")
        }
        Some(BuiltInRule::Emergency) => {
            let trunk = caller(search)?.spec.options().outbound_trunk.as_ref()?;
            format!(
                " {called} is an emergency number, so trunk {trunk} calls it before any rule, quota or list."
            )
        }
        None => {
            let policy = rule.spec.attributes.ring_policy()?;
            // A rule that forwards its calls has a policy without accounts.
            policy.accounts.first()?;
            let accounts = list(&policy.accounts);
            match policy.strategy {
                RingStrategy::All => format!(" The phones of {accounts} ring."),
                RingStrategy::InOrder => format!(" The phones of {accounts} ring in this order."),
                RingStrategy::One => format!(" The first idle account of {accounts} rings."),
            }
        }
    })
}

/// Cause and remedy, if the account itself is refused or has dialled an unknown number.
pub(super) fn refusal(search: &Search<'_>) -> Option<(String, String)> {
    let account = caller(search)?;
    let source = search.values.source();
    let name = name(account);
    let options = account.spec.options();
    if options.is_disabled {
        return Some((
            format!("Account {name} is disabled."),
            "Enable the account.".to_owned(),
        ));
    }
    if !account.admits(source, options.region.as_ref()) {
        return Some((
            format!("Account {name} may not call from {source}."),
            format!("Add {source} to allowed_addresses of the account."),
        ));
    }
    let called = quoted(search.call.called);
    (search.routed.decision.verdict == Verdict::Refuse(Refusal::NoRule)).then(|| (
        format!("Account {name} dials {called}, which no account has and no dispatch rule takes."),
        format!("Create a rule with {called} in numbers and {ACCOUNTS_TRUNK:?} in trunk_ids. For outside numbers, \
                 give the account an outbound trunk."),
    ))
}
