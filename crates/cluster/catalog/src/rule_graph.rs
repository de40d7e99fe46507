//! Keeps the targets `rule:NAME` valid. Each names exactly one rule, follows that rule's new name, and is part of no loop
//! that a call could run through without an action of its caller.
//!
//! A *referrer* is a rule with such a target. [`update_and_check`] sees the events of every command, so that no way to change a
//! rule can leave a target behind.

use std::collections::{BTreeSet, HashMap};
use std::fmt::Display;
use std::sync::Arc;

use tandem_model::{
    DispatchRule, DispatchRuleId, DispatchRuleSpec, Fallback, RuleAttributes, RuleExit, Split,
    Timestamp, UrlAttribute,
};

use crate::object::stamps;
use crate::ring_groups;
use crate::route_graph::in_use;
use crate::{Event, InvalidTarget, Object, ProjectCatalog, Refusal, rule_targets, written_targets};

const FIELD: &str = "dispatch_rule.attributes";
/// The most rules of a loop that its refusal names.
const MAX_NAMED: usize = 8;

/// A change that would leave a target invalid, or make a loop.
pub(crate) struct TargetRefusal {
    /// The rules of the change that cause the error.
    causes: Vec<DispatchRuleId>,
    refusal: Refusal,
}

impl TargetRefusal {
    fn new(cause: &DispatchRule, refusal: Refusal) -> Self {
        Self {
            causes: vec![cause.id.clone()],
            refusal,
        }
    }

    /// The position of the last of these objects that causes the error.
    pub(crate) fn position_in(&self, objects: &[Object]) -> Option<usize> {
        objects.iter().rposition(
            |object| matches!(object, Object::DispatchRule(rule) if self.causes.contains(&rule.id)),
        )
    }
}

impl From<TargetRefusal> for Refusal {
    fn from(refused: TargetRefusal) -> Self {
        refused.refusal
    }
}

/// Adds the events by which referrers follow a new name, and then checks the targets that the events concern.
pub(crate) fn update_and_check(
    before: &ProjectCatalog,
    events: &mut Vec<Event>,
    now: Timestamp,
) -> Result<(), TargetRefusal> {
    ring_groups::follow_accounts(before, events, now);
    let former_versions = events
        .iter()
        .filter_map(|event| before.dispatch_rule(rule_id(event)?));
    let is_linked =
        |rule: &Arc<DispatchRule>| before.is_target(rule) || !rule_targets(&rule.spec).is_empty();
    let former: Vec<_> = former_versions
        .filter(|rule| before.is_target(rule))
        .collect();
    if former.is_empty()
        && !events
            .iter()
            .filter_map(Event::dispatch_rule)
            .any(is_linked)
    {
        return Ok(());
    }
    let mut after = before.assuming(events);
    // A target may have thousands of referrers, which most of its changes do not concern.
    let replaced: Vec<_> = former
        .into_iter()
        .filter(|rule| !is_same_target(rule, &after))
        .collect();
    follow_names(&mut after, &replaced, events, now);
    for rule in replaced {
        if after.dispatch_rule(&rule.id).is_none() {
            check_deletion(&after, rule).map_err(|refusal| TargetRefusal::new(rule, refusal))?;
        }
        after
            .referrers(rule)
            .try_for_each(|referrer| check_targets(&after, referrer))
            .map_err(|refusal| TargetRefusal::new(rule, refusal))?;
    }
    let changed: Vec<_> = events
        .iter()
        .filter_map(|event| after.dispatch_rule(rule_id(event)?))
        .collect();
    let mut checked = BTreeSet::new();
    for rule in &changed {
        let referrers = (!is_same_target(rule, before)).then(|| after.referrers(rule));
        for referrer in [*rule].into_iter().chain(referrers.into_iter().flatten()) {
            if checked.insert(&referrer.id) {
                check_targets(&after, referrer)
                    .map_err(|refusal| TargetRefusal::new(rule, refusal))?;
            }
        }
    }
    check_loops(&after, &changed)
}

/// Whether the other catalog has this rule too, and in a form that the same targets can name.
fn is_same_target(rule: &DispatchRule, other: &ProjectCatalog) -> bool {
    other.dispatch_rule(&rule.id).is_some_and(|other| {
        other.spec.name == rule.spec.name
            && other.direction() == rule.direction()
            && other.spec.forwards_to_dialled() == rule.spec.forwards_to_dialled()
    })
}

fn rule_id(event: &Event) -> Option<&DispatchRuleId> {
    if let Event::DispatchRuleDeleted(id) = event {
        return Some(id);
    }
    event.dispatch_rule().map(|rule| &rule.id)
}

/// Updates the referrers of these rules in `after`, and adds their events. An update replaces an earlier one of the same
/// rule, so that the requester is shown the rule as it is stored.
fn follow_names(
    after: &mut ProjectCatalog,
    former: &[&Arc<DispatchRule>],
    events: &mut Vec<Event>,
    now: Timestamp,
) {
    let mut positions: HashMap<_, _> = events
        .iter()
        .enumerate()
        .filter_map(|(position, event)| Some((rule_id(event)?.clone(), position)))
        .collect();
    for rule in former {
        for renamed in follow_name(after, rule, now) {
            let position = positions.entry(renamed.id.clone()).or_insert(events.len());
            let update = Event::DispatchRuleUpdated(renamed);
            after.apply_events(std::slice::from_ref(&update));
            if let Some(earlier @ Event::DispatchRuleUpdated(_)) = events.get_mut(*position) {
                *earlier = update;
            } else {
                *position = events.len();
                events.push(update);
            }
        }
    }
}

/// The referrers of a rule that has been renamed, with its new name. `former` is that rule before the change.
fn follow_name(
    after: &ProjectCatalog,
    former: &DispatchRule,
    now: Timestamp,
) -> Vec<Arc<DispatchRule>> {
    let old = former.spec.name.trim();
    // A draft may give the old name to another rule on purpose.
    let is_vacant = after.target_rule(old) == Err(InvalidTarget::Missing);
    let Some(renamed) = after.dispatch_rule(&former.id).filter(|_| is_vacant) else {
        return Vec::new();
    };
    after
        .referrers(former)
        .filter_map(|referrer| {
            let spec = with_renamed_target(after, &referrer.spec, old, renamed);
            (spec != referrer.spec).then(|| DispatchRule {
                id: referrer.id.clone(),
                stamps: stamps(Some(referrer.stamps), now),
                spec,
            })
        })
        .map(Arc::new)
        .collect()
}

/// The text after `rule:` with the new name of a rule. `None` if the text does not have the old one.
fn renamed_text(
    after: &ProjectCatalog,
    text: &str,
    old: &str,
    renamed: &DispatchRule,
) -> Option<String> {
    let new = renamed.target_name();
    if text == old {
        return Some(new.to_owned());
    }
    let split = after
        .target_split(text)
        .filter(|split| split.names().contains(&old))?;
    // A comma would end the share.
    let new = if new.contains(',') {
        renamed.id.as_str()
    } else {
        new
    };
    Some(split.renamed(old, new).to_string())
}

fn with_renamed_target(
    after: &ProjectCatalog,
    spec: &DispatchRuleSpec,
    old: &str,
    renamed: &DispatchRule,
) -> DispatchRuleSpec {
    let mut attributes = spec.attributes.to_map();
    for (exit, text) in written_targets(spec) {
        let Some(new) = renamed_text(after, &text, old, renamed) else {
            continue;
        };
        let Some(value) = attributes.get_mut(&*exit.attribute()) else {
            continue;
        };
        if exit != RuleExit::Twiml {
            *value = Fallback::Rule(new.into()).to_string().into();
        } else if !spec
            .attributes
            .sealed_urls()
            .contains_key(&UrlAttribute::Twiml)
        {
            // Calls run the encrypted copy of a document with tokens, which cannot be changed here. The rename is then refused.
            *value = tandem_twiml::rename_rule(value, &text, &new).into();
        }
    }
    let sealed_urls = spec.attributes.sealed_urls().clone();
    DispatchRuleSpec {
        attributes: RuleAttributes::from(attributes).with_sealed_urls(sealed_urls),
        ..spec.clone()
    }
}

fn check_deletion(after: &ProjectCatalog, deleted: &DispatchRule) -> Result<(), Refusal> {
    let is_dangling = |name: &str| {
        [deleted.spec.name.trim(), deleted.id.as_str()].contains(&name)
            && after.target_rule(name) == Err(InvalidTarget::Missing)
    };
    after
        .referrers(deleted)
        .find(|rule| {
            written_targets(&rule.spec)
                .iter()
                .chain(&after.targets_of(&rule.spec))
                .any(|(_, name)| is_dangling(name))
        })
        .map_or(Ok(()), |user| {
            Err(in_use(&Object::DispatchRule(Arc::clone(user)), &deleted.id))
        })
}

/// Checks the targets of a rule as a draft states them. They do not follow a new name, because the same draft would then
/// fail the next time.
pub(crate) fn check_drafted(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    rule: &DispatchRule,
) -> Result<(), Refusal> {
    for (exit, name) in after.targets_of(&rule.spec) {
        if after.target_rule(&name) == Err(InvalidTarget::Missing)
            && let Ok(former) = before.target_rule(&name)
        {
            let cause = match after.dispatch_rule(&former.id) {
                Some(renamed) => format!(
                    "this change renames that rule: write \"rule:{}\"",
                    renamed.target_name()
                ),
                None => {
                    "this change deletes that rule: keep it, or choose another target".to_owned()
                }
            };
            return Err(target_refusal(rule, exit, &name, cause));
        }
    }
    ring_groups::check_drafted(before, after, rule)?;
    check_targets(after, rule)
}

fn check_targets(after: &ProjectCatalog, rule: &DispatchRule) -> Result<(), Refusal> {
    for (exit, name) in after.targets_of(&rule.spec) {
        let Err(error) = after.target_rule(&name) else {
            continue;
        };
        let may_be_split = error == InvalidTarget::Missing && name.contains(['=', ',']);
        let cause = match Split::from_target(&name).err().filter(|_| may_be_split) {
            Some(remedy) => format!("that is neither a rule nor a valid split: {remedy}"),
            None => error.to_string(),
        };
        return Err(target_refusal(rule, exit, &name, cause));
    }
    Ok(())
}

fn target_refusal(rule: &DispatchRule, exit: RuleExit, name: &str, cause: impl Display) -> Refusal {
    let text = format!(
        "attribute {} of the rule {:?} leads to \"rule:{name:.128}\", but {cause}",
        exit.attribute(),
        rule.target_name()
    );
    Refusal::invalid(FIELD, text)
}

/// A depth-first search, without recursion because a chain may have any length. A new loop runs through a changed rule.
fn check_loops(
    after: &ProjectCatalog,
    changed: &[&Arc<DispatchRule>],
) -> Result<(), TargetRefusal> {
    /// Whether a visited rule is on the present path, at this position.
    type Visits<'a> = HashMap<&'a DispatchRuleId, Option<usize>>;

    let mut visits = Visits::new();
    // Each rule of the path, with the exit by which the path leaves it, and the steps that remain to be tried.
    let mut path: Vec<(&DispatchRule, RuleExit, Vec<_>)> = Vec::new();
    let mut starts = changed.iter().map(|rule| &***rule);
    loop {
        let next = match path.last_mut() {
            None => starts.next(),
            Some((rule, taken, remaining)) => {
                let Some((exit, next)) = remaining.pop() else {
                    visits.insert(&rule.id, None);
                    path.pop();
                    continue;
                };
                *taken = exit;
                Some(next)
            }
        };
        let Some(next) = next else { return Ok(()) };
        match visits.get(&next.id) {
            Some(Some(position)) => {
                let steps = path[*position..]
                    .iter()
                    .map(|(rule, exit, _)| (*rule, *exit));
                let causes = changed
                    .iter()
                    .filter(|rule| {
                        visits
                            .get(&rule.id)
                            .is_some_and(|visit| *visit >= Some(*position))
                    })
                    .map(|rule| rule.id.clone())
                    .collect();
                let refusal = loop_refusal(steps, next);
                return Err(TargetRefusal { causes, refusal });
            }
            Some(None) => {}
            None => {
                visits.insert(&next.id, Some(path.len()));
                path.push((next, RuleExit::Forward, automatic_steps(after, next)));
            }
        }
    }
}

/// The rules that a call reaches from this one while its caller does nothing. Keys and PINs are actions of the caller.
/// Every share of a split counts, whatever its weight and its region.
fn automatic_steps<'a>(
    catalog: &'a ProjectCatalog,
    rule: &DispatchRule,
) -> Vec<(RuleExit, &'a DispatchRule)> {
    catalog
        .targets_of(&rule.spec)
        .into_iter()
        .filter(|(exit, _)| !matches!(exit, RuleExit::Key(_)))
        .filter_map(|(exit, name)| Some((exit, &**catalog.target_rule(&name).ok()?)))
        .filter(|(_, next)| next.spec.pin.is_none())
        .collect()
}

fn loop_refusal<'a>(
    steps: impl Iterator<Item = (&'a DispatchRule, RuleExit)>,
    first: &DispatchRule,
) -> Refusal {
    let steps: Vec<_> = steps
        .take(MAX_NAMED)
        .map(|(rule, exit)| format!("{:?} by {}", rule.target_name(), exit.attribute()))
        .collect();
    let text = format!(
        "a call would run in a loop without any action of its caller, from {}, back to {:?}: give one of these attributes another target, or remove it (a menu without tandem.menu.otherwise asks again)",
        steps.join(", to "),
        first.target_name()
    );
    Refusal::invalid(FIELD, text)
}
