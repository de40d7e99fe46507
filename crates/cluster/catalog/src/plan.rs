//! Turns a *draft*, a list of objects to store and to delete, into the events of one revision.
//!
//! `plan` works on a copy of the catalog, in four passes. It applies the deletions. It frees the claims and names that the
//! changed objects give up. It validates the new and changed objects one by one, and stores each. Last, it checks the
//! targets of the route sets and rules.
//!
//! A *claim* is a combination of trunk, numbers and PIN that only one trunk or rule may match.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::slice;
use std::sync::Arc;

use tandem_model::{Timestamp, TrunkId};

use crate::object::stamps;
use crate::route_graph::{RouteGraph, check_deletions};
use crate::rule_graph::{self, TargetRefusal};
use crate::rule_work::object_work;
use crate::validate::{
    check_account, check_attributes, check_auth, check_dial_through, check_entries, check_inbound,
    check_new_route_set, check_new_webhook, check_outbound, check_rename, check_route, check_rule,
    check_rule_claims, check_rule_headers, check_trunk_claims, check_url_tokens,
};
use crate::{Draft, Event, Object, ProjectCatalog, Refusal, texts};

/// The changes that a [`Draft`] needs.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The deletions, then the created and changed objects in the order of the draft, then the rules that follow the new
    /// name of their target.
    pub events: Vec<Event>,
    /// The catalog after the events, still with its former revision.
    pub catalog: ProjectCatalog,
}

/// An object of a [`Draft`] that cannot be stored.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The position in [`Draft::put`].
    pub index: usize,
    /// The object's first mistake. Of two drafted objects that newly claim the same calls, the later one is refused.
    pub refusal: Refusal,
}

/// Finds the events that give the catalog the objects of a draft.
///
/// Only the final state must be free of conflicts, so two trunks may swap their numbers. References to trunks are not
/// checked: stored rules outlive their trunks, and a rollback must be able to restore them. Only the targets of
/// the draft's route sets and rules must exist, and the trunks of a rule that forwards to the dialled number.
///
/// # Errors
/// One [`Problem`] for each object that is invalid or conflicts with another; never an empty list.
pub fn plan(catalog: &ProjectCatalog, draft: &Draft, now: Timestamp) -> Result<Plan, Vec<Problem>> {
    let mut plan = plan_with(catalog, draft, now, |object| {
        check_attributes(catalog, object)
    })?;
    let problems = rule_problems(catalog, &plan.catalog, draft);
    if !problems.is_empty() {
        return Err(problems);
    }
    // A problem needs a position in the draft. So only `decide` refuses the deletion of a target that an undrafted rule needs.
    if let Err(refused) = plan.complete_targets(catalog, now)
        && let Some(index) = refused.position_in(&draft.put)
    {
        let refusal = refused.into();
        return Err(vec![Problem { index, refusal }]);
    }
    for (index, object) in draft.put.iter().enumerate() {
        check_rename(catalog, &plan.catalog, object)
            .map_err(|refusal| vec![Problem { index, refusal }])?;
    }
    Ok(plan)
}

/// Checks the draft's numbers and rules in the final state, so that a rule may precede its targets, and the trunks from which it
/// forwards to the dialled number.
fn rule_problems(before: &ProjectCatalog, after: &ProjectCatalog, draft: &Draft) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (index, object) in draft.put.iter().enumerate() {
        if let Err(refusal) = check_entries(before, after, object) {
            problems.push(Problem { index, refusal });
        } else if let Object::DispatchRule(rule) = object
            && let stored = before.dispatch_rule(&rule.id).map(|stored| &stored.spec)
            && let Err(refusal) = check_dial_through(after, &rule.spec, stored)
                .and_then(|()| rule_graph::check_drafted(before, after, rule))
        {
            problems.push(Problem { index, refusal });
        }
    }
    problems
}

/// Like [`plan()`] for objects from the history, whose attributes are restored even if this release would reject them.
pub(crate) fn plan_rollback(
    catalog: &ProjectCatalog,
    draft: &Draft,
    now: Timestamp,
) -> Result<Plan, Vec<Problem>> {
    plan_with(catalog, draft, now, |_| Ok(()))
}

fn plan_with(
    catalog: &ProjectCatalog,
    draft: &Draft,
    now: Timestamp,
    check_first: impl Fn(&Object) -> Result<(), Refusal>,
) -> Result<Plan, Vec<Problem>> {
    let mut plan = Plan {
        events: Vec::new(),
        catalog: catalog.clone(),
    };
    for id in &draft.delete {
        if plan.catalog.object(id).is_some() {
            plan.push(Event::deleted(id.clone()));
        }
    }
    let mut problems = Vec::new();
    let mut changed = Vec::new();
    let mut seen = HashSet::new();
    let mut work = plan.catalog.rule_work();
    for (index, object) in draft.put.iter().enumerate() {
        let id = object.id();
        let stored = plan.catalog.object(&id);
        if !seen.insert(id.clone()) {
            let refusal = Refusal::invalid("id", format!("{id} is defined twice: remove one"));
            problems.push(Problem { index, refusal });
        } else if !stored.as_ref().is_some_and(|old| old.same_settings(object)) {
            work = work.saturating_sub(stored.as_ref().map_or(0, object_work));
            changed.push((index, object, stored.map(|old| old.stamps())));
        }
    }
    // Before any object is indexed, so that a draft far beyond its project's limit costs little.
    for &(index, object, _) in &changed {
        work = work.saturating_add(object_work(object));
        catalog
            .check_rule_work(work)
            .map_err(|refusal| vec![Problem { index, refusal }])?;
    }
    // All changed objects release their claims before the first one makes its new claims.
    for &(_, object, _) in &changed {
        plan.catalog.release_for(object);
    }
    for (index, object, before) in changed {
        if let Err(refusal) = check_first(object).and_then(|()| check(&plan.catalog, object)) {
            problems.push(Problem { index, refusal });
            continue;
        }
        let object = object.clone().with_stamps(stamps(before, now));
        plan.push(match before {
            Some(_) => Event::updated(object),
            None => Event::created(object),
        });
    }
    // A refused trunk is missing from the plan. Checking the route sets then would wrongly report those that name it.
    if problems.is_empty() {
        problems = route_set_problems(&plan.catalog, draft);
    }
    if problems.is_empty() {
        Ok(plan)
    } else {
        Err(problems)
    }
}

/// Checks the references of the draft's route sets in the final state, so that a set may precede its targets.
fn route_set_problems(after: &ProjectCatalog, draft: &Draft) -> Vec<Problem> {
    let graph = LazyCell::new(|| RouteGraph::of(after));
    let mut problems = Vec::new();
    for (index, object) in draft.put.iter().enumerate() {
        if let Object::RouteSet(set) = object
            && let Err(refusal) = graph.check(set)
        {
            problems.push(Problem { index, refusal });
        }
    }
    problems
}

impl Plan {
    fn push(&mut self, event: Event) {
        self.catalog.apply_events(slice::from_ref(&event));
        self.events.push(event);
    }

    /// Lets rules follow the new names of their targets, and checks the targets, as `decide` will.
    pub(crate) fn complete_targets(
        &mut self,
        before: &ProjectCatalog,
        now: Timestamp,
    ) -> Result<(), TargetRefusal> {
        let planned = self.events.clone();
        rule_graph::update_and_check(before, &mut self.events, now)?;
        if self.events != planned {
            self.catalog = before.assuming(&self.events);
        }
        Ok(())
    }
}

/// The plan of [`crate::Command::Apply`], or its first problem.
pub(crate) fn checked(
    catalog: &ProjectCatalog,
    draft: &Draft,
    now: Timestamp,
) -> Result<Plan, Refusal> {
    if draft.needs_webhook_key(catalog) {
        return Err(Refusal::invalid("key", texts::WEBHOOK_KEY_MISSING));
    }
    let mut plan =
        plan(catalog, draft, now).map_err(|mut problems| problems.swap_remove(0).refusal)?;
    check_deletions(&plan.catalog, &plan.events)?;
    let key = draft.webhook_key.clone();
    let key = key.filter(|_| catalog.webhook_key().is_none());
    let key = key.map(|key| Event::WebhookKeySet(Arc::from(key)));
    plan.events.splice(..0, key);
    Ok(plan)
}

/// Checks an object against a catalog that has [released](ProjectCatalog::release_for) its former version.
fn check(catalog: &ProjectCatalog, object: &Object) -> Result<(), Refusal> {
    match object {
        Object::InboundTrunk(trunk) => {
            check_trunk_id(catalog, object, &trunk.id)?;
            check_inbound(&trunk.spec)?;
            check_auth(&trunk.spec.auth)?;
            check_trunk_claims(catalog, Some(&trunk.id), &trunk.spec)
        }
        Object::OutboundTrunk(trunk) => {
            check_trunk_id(catalog, object, &trunk.id)?;
            check_outbound(&trunk.spec)?;
            check_auth(&trunk.spec.auth)
        }
        Object::RouteSet(set) => {
            check_trunk_id(catalog, object, &set.id)?;
            check_new_route_set(catalog, &set.spec)
        }
        Object::DispatchRule(rule) => {
            check_rule(&rule.spec)?;
            // The trunks are not checked, because a stored rule may outlive the trunk of its fallback.
            check_url_tokens(&rule.spec.attributes)?;
            if let Some(options) = &rule.spec.options {
                check_rule_headers(&options.headers)?;
            }
            check_rule_claims(catalog, Some(&rule.id), &rule.spec)
        }
        Object::CountryRoute(route) => check_route(route.destination, &route.spec),
        Object::Webhook(one) => check_new_webhook(catalog, &one.spec),
        Object::Account(account) => check_account(catalog.accounts(), account),
    }
}

fn check_trunk_id(catalog: &ProjectCatalog, object: &Object, id: &TrunkId) -> Result<(), Refusal> {
    let is_update = catalog.object(&object.id()).is_some() && !catalog.is_lent(id);
    if is_update || catalog.is_free_trunk_id(id) {
        return Ok(());
    }
    let text =
        format!("a route set or a trunk of the other direction has the id {id}: choose another id");
    Err(Refusal::invalid("id", text))
}

#[cfg(test)]
mod tests {
    use tandem_model::{InboundTrunk, InboundTrunkSpec, PhoneNumber, Stamps};

    use super::*;

    fn trunk(id: &str, number: &str) -> Object {
        Object::InboundTrunk(Arc::new(InboundTrunk {
            id: TrunkId::try_new(id).unwrap(),
            stamps: Stamps::default(),
            spec: InboundTrunkSpec {
                numbers: vec![PhoneNumber::new(number)],
                ..InboundTrunkSpec::default()
            },
        }))
    }

    /// Plans against a catalog in which `a` has +1 and `b` has +2.
    fn planned(put: &[(&str, &str)], delete: &[&str]) -> Result<Plan, Vec<Problem>> {
        let stored = [trunk("a", "+1"), trunk("b", "+2")].map(Event::created);
        let draft = Draft {
            put: put.iter().map(|(id, number)| trunk(id, number)).collect(),
            delete: delete.iter().map(|id| trunk(id, "").id()).collect(),
            webhook_key: None,
        };
        let catalog = ProjectCatalog::default().assuming(&stored);
        plan(&catalog, &draft, Timestamp::default())
    }

    #[test]
    fn trunks_swap_numbers() {
        let plan = planned(&[("a", "+2"), ("b", "+1")], &[]).unwrap();
        let swapped = [trunk("a", "+2"), trunk("b", "+1")];
        assert_eq!(plan.events, swapped.map(Event::updated));
    }

    #[test]
    fn changed_trunk_keeps_its_remaining_claims() {
        let problems = planned(&[("c", "+1"), ("a", "1")], &[]).unwrap_err();
        assert!(matches!(&problems[0].refusal, Refusal::Conflict { other, .. } if other == "a"));
    }

    #[test]
    fn deleted_trunk_releases_its_number() {
        let plan = planned(&[("c", "+1"), ("b", "+2")], &["a", "missing"]).unwrap();
        let expected = [
            Event::deleted(trunk("a", "").id()),
            Event::created(trunk("c", "+1")),
        ];
        assert_eq!(plan.events, expected);
    }

    #[test]
    fn every_problem_is_reported() {
        let put = [("c", "+3"), ("c", "+4"), ("d", "+3"), ("e", "+1")];
        let problems = planned(&put, &[]).unwrap_err();
        let indexes: Vec<_> = problems.iter().map(|problem| problem.index).collect();
        assert_eq!(indexes, [1, 2, 3]);
        assert!(matches!(&problems[2].refusal, Refusal::Conflict { other, .. } if other == "a"));
    }
}
