//! Lets the rules that ring an account follow its new user or number.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_model::{
    Account, DispatchRule, DispatchRuleSpec, Fallback, PhoneNumber, RuleAttributes, Timestamp,
    attribute,
};

use crate::object::{rung_accounts, stamps};
use crate::{Event, Object, ProjectCatalog, Refusal};

/// Adds the updates of the rules that would no longer reach an account that the events change.
pub(crate) fn follow_accounts(before: &ProjectCatalog, events: &mut Vec<Event>, now: Timestamp) {
    let former_names: Vec<_> = events
        .iter()
        .filter_map(Event::account)
        .filter_map(|account| {
            let former = before.accounts().by_id(account.id.as_str())?;
            (names(former) != names(account)).then(|| names(former))
        })
        .flatten()
        .flatten()
        .collect();
    if former_names.is_empty() {
        return;
    }
    let after = before.assuming(events);
    let mut seen = BTreeSet::new();
    let updates: Vec<_> = former_names
        .into_iter()
        .flat_map(|name| after.users_of(name))
        .filter_map(Object::into_rule)
        .filter(|rule| seen.insert(rule.id.clone()))
        .filter_map(|rule| {
            let spec = with_new_names(before, &after, &rule.spec);
            (spec != rule.spec).then(|| DispatchRule {
                id: rule.id.clone(),
                stamps: stamps(Some(rule.stamps), now),
                spec,
            })
        })
        .map(|rule| Event::DispatchRuleUpdated(Arc::new(rule)))
        .collect();
    events.extend(updates);
}

/// The rules of a draft do not follow, because the same draft would take the new name back the next time.
pub(crate) fn check_drafted(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    rule: &DispatchRule,
) -> Result<(), Refusal> {
    let Some((old, new)) =
        rung_accounts(rule).find_map(|old| Some((old, new_name(before, after, old)?)))
    else {
        return Ok(());
    };
    let text = format!(
        "the rule {:?} rings {old:?}, but this change renames that account: write {new:?}",
        rule.target_name()
    );
    Err(Refusal::invalid("dispatch_rule.attributes", text))
}

fn names(account: &Account) -> [Option<&str>; 2] {
    let number = account.spec.number.as_ref().map(PhoneNumber::as_str);
    [Some(account.spec.user.as_str()), number]
}

/// The name that replaces `old`, if that has reached an account and now reaches none. A draft may give it to another on purpose.
fn new_name<'a>(before: &ProjectCatalog, after: &'a ProjectCatalog, old: &str) -> Option<&'a str> {
    let former = before.accounts().named(old)?;
    let is_vacant = after.accounts().named(old).is_none();
    let account = after
        .accounts()
        .by_id(former.id.as_str())
        .filter(|_| is_vacant)?;
    let [user, number] = names(account);
    let name = number.filter(|_| former.spec.user.as_str() != old).or(user);
    // A comma would end the entry of a ring group.
    name.filter(|name| !name.contains(','))
        .or(Some(account.id.as_str()))
}

fn with_new_names(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    spec: &DispatchRuleSpec,
) -> DispatchRuleSpec {
    let mut attributes = spec.attributes.to_map();
    if let Some(group) = attributes.get_mut(attribute::RING_ACCOUNTS) {
        let members: Vec<_> = group
            .split(',')
            .map(|old| new_name(before, after, old.trim()).unwrap_or(old))
            .collect();
        *group = members.join(",").into();
    }
    for (exit, target) in spec.exits() {
        if let Fallback::Account(old) = target
            && let Some(new) = new_name(before, after, old)
            && let Some(value) = attributes.get_mut(&*exit.attribute())
        {
            *value = Fallback::Account(new.into()).to_string().into();
        }
    }
    let sealed_urls = spec.attributes.sealed_urls().clone();
    DispatchRuleSpec {
        attributes: RuleAttributes::from(attributes).with_sealed_urls(sealed_urls),
        ..spec.clone()
    }
}
