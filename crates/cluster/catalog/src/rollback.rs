//! Restores earlier states of objects, as new events.
//!
//! An *object* is a trunk, route set, dispatch rule, country route, webhook or account. A rollback becomes a *draft*, a
//! list of objects to store and to delete, which is planned like that of `tandem apply`. Further checks then protect
//! the trunks and numbers that other objects use.

use std::collections::{BTreeSet, HashMap, HashSet};

use tandem_model::{PhoneNumber, RuleDirection, Timestamp, TrunkId};

use crate::object::stamps;
use crate::plan::plan_rollback;
use crate::route_graph::check_deletions;
use crate::validate::{check_numbers_are_free, fallback_trunks, is_routing_rule};
use crate::{Change, Draft, Event, Object, ObjectId, Plan, ProjectCatalog, Refusal};

/// The most numbers that a refusal lists.
const MAX_LISTED_NUMBERS: usize = 10;

/// Earlier states to restore.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Rollback {
    /// All objects of a revision, by ascending id. Others are deleted, even if they were created after the request.
    Everything(Vec<Object>),
    /// Some objects, which must fit the present state of all others.
    Objects {
        /// From the state that the requester wants to undo to the earlier one.
        changes: Vec<Change>,
        /// Discards later changes of these objects, and deletes trunks that are in use, except by a route set.
        force: bool,
    },
}

impl Rollback {
    /// Finds the events of the rollback. Restored objects keep their id, their secrets and their time of creation.
    ///
    /// # Errors
    /// [`Refusal::Conflict`] with the object that now matches the same calls, has changed again, or uses a trunk that
    /// would be deleted; [`Refusal::Invalid`] for an object that this release no longer accepts.
    pub fn plan(&self, catalog: &ProjectCatalog, now: Timestamp) -> Result<Plan, Refusal> {
        let draft = match self {
            Self::Everything(objects) => complete_draft(catalog, objects),
            Self::Objects { changes, force } => partial_draft(catalog, changes, *force)?,
        };
        let mut plan = plan_rollback(catalog, &draft, now).map_err(|mut problems| {
            let problem = problems.swap_remove(0);
            not_restored(&draft.put[problem.index], problem.refusal)
        })?;
        // Also with `force`: calls rely on every target of a route set being there.
        check_deletions(&plan.catalog, &plan.events)?;
        if let Self::Objects { force, .. } = self {
            check_routed_numbers(catalog, &plan.catalog, &draft)?;
            if !force {
                check_trunks(&plan.catalog, &draft)?;
            }
        }
        // `plan` stamps an object that had been deleted as new, so its time of creation is put back.
        let earlier: HashMap<_, _> = draft
            .put
            .iter()
            .map(|one| (one.id(), one.stamps()))
            .collect();
        for event in &mut plan.events {
            if let Some(object) = event.object()
                && catalog.object(&object.id()).is_none()
            {
                let stamps = stamps(earlier.get(&object.id()).copied(), now);
                *event = Event::created(object.with_stamps(stamps));
            }
        }
        plan.complete_targets(catalog, now).map_err(|refused| {
            match refused.position_in(&draft.put) {
                Some(index) => not_restored(&draft.put[index], refused.into()),
                None => refused.into(),
            }
        })?;
        Ok(plan)
    }

    /// Whether the events of an earlier request may be those of this rollback. Only objects are compared, because a
    /// repeated request is resolved against a history that contains the first.
    #[must_use]
    pub fn may_have_led_to(&self, events: &[Event]) -> bool {
        let Self::Objects { changes, .. } = self else {
            return true;
        };
        let ids: HashSet<_> = changes.iter().map(|change| &change.id).collect();
        let mut changed = events.iter().filter_map(Event::object_id);
        ids.is_empty() || changed.any(|id| ids.contains(&id))
    }
}

/// The draft that leaves exactly the `wanted` objects in the catalog. Both are sorted by id, and are compared in one
/// pass. Unchanged objects share their memory, so that only pointers are compared.
fn complete_draft(catalog: &ProjectCatalog, wanted: &[Object]) -> Draft {
    let mut draft = Draft::default();
    let mut wanted = wanted.iter().peekable();
    for stored in catalog.objects() {
        let id = stored.id();
        while let Some(missing) = wanted.next_if(|one| one.id() < id) {
            draft.put.push(missing.clone());
        }
        match wanted.next_if(|one| one.id() == id) {
            Some(earlier) if *earlier == stored => {}
            Some(earlier) => draft.put.push(earlier.clone()),
            None => draft.delete.push(id),
        }
    }
    draft.put.extend(wanted.cloned());
    draft
}

fn partial_draft(
    catalog: &ProjectCatalog,
    changes: &[Change],
    force: bool,
) -> Result<Draft, Refusal> {
    let mut draft = Draft::default();
    for Change { id, before, after } in changes {
        let stored = catalog.object(id);
        let is_stored = |state: &Option<Object>| match (state, &stored) {
            (Some(state), Some(stored)) => state.same_settings(stored),
            (state, stored) => state.is_none() && stored.is_none(),
        };
        if is_stored(after) {
            continue;
        }
        if !force && !is_stored(before) {
            let text = format!("{id} has changed again: force the rollback to discard that change");
            return Err(conflict(id, text));
        }
        match after {
            Some(earlier) => draft.put.push(earlier.clone()),
            None => draft.delete.push(id.clone()),
        }
    }
    Ok(draft)
}

/// An inbound routing rule cannot get back a number that another rule has taken.
fn check_routed_numbers(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    draft: &Draft,
) -> Result<(), Refusal> {
    for object in &draft.put {
        if let Object::DispatchRule(rule) = object
            && is_routing_rule(rule)
            && rule.direction() == RuleDirection::Inbound
        {
            let stored = before.dispatch_rule(&rule.id);
            let kept = stored.map_or(&[][..], |stored| &stored.spec.scope.numbers);
            check_numbers_are_free(after, Some(&rule.id), kept, &rule.spec.scope.numbers)
                .map_err(|refusal| not_restored(object, refusal))?;
        }
    }
    Ok(())
}

/// Refuses to delete a trunk that a remaining object uses.
fn check_trunks(after: &ProjectCatalog, draft: &Draft) -> Result<(), Refusal> {
    let trunk = |id: &ObjectId| match id {
        ObjectId::InboundTrunk(id) | ObjectId::OutboundTrunk(id) | ObjectId::RouteSet(id) => {
            Some(id.clone())
        }
        ObjectId::DispatchRule(_)
        | ObjectId::CountryRoute(_)
        | ObjectId::Webhook(_)
        | ObjectId::Account(_) => None,
    };
    let deleted: BTreeSet<_> = draft.delete.iter().filter_map(trunk).collect();
    for user in deleted.iter().flat_map(|id| after.users_of(id.as_str())) {
        if let Some(trunk) = used_trunks(&user)
            .iter()
            .chain(policy_trunks(&user))
            .find(|id| deleted.contains(*id))
        {
            let user = user.id();
            let text = format!(
                "{user} uses trunk {trunk}, which would be deleted: force the rollback to delete it anyway"
            );
            return Err(conflict(&user, text));
        }
    }
    Ok(())
}

fn used_trunks(object: &Object) -> &[TrunkId] {
    let options = match object {
        Object::DispatchRule(rule) => return &rule.spec.scope.trunk_ids,
        Object::Account(account) => return account.spec.options().outbound_trunk.as_slice(),
        Object::InboundTrunk(trunk) => trunk.spec.options.as_deref(),
        Object::OutboundTrunk(trunk) => trunk.spec.options.as_deref(),
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) => None,
    };
    options.map_or(&[], |options| options.refer_trunk.as_slice())
}

/// The trunks over which the policies of a rule call numbers.
fn policy_trunks(object: &Object) -> Vec<&TrunkId> {
    let Object::DispatchRule(rule) = object else {
        return Vec::new();
    };
    let trunks = fallback_trunks(&rule.spec.attributes);
    trunks.map(|(_, trunk)| trunk).collect()
}

fn conflict(other: &ObjectId, text: String) -> Refusal {
    let other = other.as_str().to_owned();
    Refusal::Conflict { other, text }
}

/// Names the restored object in a refusal.
fn not_restored(object: &Object, mut refusal: Refusal) -> Refusal {
    let mut subject = object.id().to_string();
    // The conflicts of trunks name the numbers themselves, those of rules do not.
    if let Object::DispatchRule(rule) = object
        && !rule.spec.scope.numbers.is_empty()
    {
        let numbers: Vec<_> = rule
            .spec
            .scope
            .numbers
            .iter()
            .take(MAX_LISTED_NUMBERS)
            .map(PhoneNumber::as_str)
            .collect();
        subject = format!("{subject} for calls to {}", numbers.join(", "));
    }
    if let Refusal::Conflict { text, .. } | Refusal::Invalid { text, .. } = &mut refusal {
        *text = format!("{subject} cannot be restored: {text}");
    }
    refusal
}
