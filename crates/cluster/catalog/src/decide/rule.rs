//! Decides commands for dispatch rules.
//!
//! *Options* are the settings that LiveKit's API does not have. An *idle* trunk or rule has no numbers and matches no
//! call, whereas an empty list of numbers otherwise matches every number.

use std::sync::Arc;

use tandem_model::{
    DispatchRule, DispatchRuleId, DispatchRuleSpec, RuleAttributes, RuleDirection, SealedPin,
    Timestamp,
};

use super::first_free;
use crate::list_change::{change_filter, change_list, change_regions, check_list};
use crate::merge::{lift_encryption, merge_attributes, set, sync_encryption};
use crate::object::stamps;
use crate::stored_lists::{
    change_numbers, normalize_rule, rewrite_called, rewrite_callers, rule_format, set_rule_idle,
};
use crate::validate::{
    check_dial_through, check_media, check_policies, check_rule, check_rule_claims,
};
use crate::{DispatchRuleUpdate, Event, ProjectCatalog, Refusal, texts};

pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &DispatchRuleSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let mut spec = spec.clone();
    normalize_rule(&mut spec, || catalog);
    check_rule(&spec)?;
    check_policies(catalog, &spec.attributes, None)?;
    check_dial_through(catalog, &spec, None)?;
    check_rule_claims(catalog, None, &spec)?;
    // A created rule always has media options.
    spec.media.get_or_insert_default();
    lift_encryption(&mut spec.media, spec.media_encryption);
    let is_free = |id: &DispatchRuleId| catalog.dispatch_rule(id).is_none();
    Ok(vec![Event::DispatchRuleCreated(Arc::new(DispatchRule {
        id: first_free(random, DispatchRuleId::from_random, is_free),
        stamps: stamps(None, now),
        spec,
    }))])
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &DispatchRuleId,
    spec: &DispatchRuleSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_rule(spec)?;
    let stored = stored_inbound(catalog, id)?;
    let mut spec = spec.clone();
    // A client that does not know the options would otherwise open the rule to every caller by writing it back.
    spec.options.clone_from(&stored.spec.options);
    decide_update(catalog, stored, spec, now)
}

pub(super) fn update(
    catalog: &ProjectCatalog,
    id: &DispatchRuleId,
    update: &DispatchRuleUpdate,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_list("update.trunk_ids", update.trunk_ids.as_ref())?;
    check_list("update.numbers", update.numbers.as_ref())?;
    check_list("update.inbound_numbers", update.inbound_numbers.as_ref())?;
    check_list("update.agents", update.agents.as_ref())?;
    check_list("update.regions", update.regions.as_ref())?;
    check_media("update.media", update.media.as_ref())?;
    let stored = stored_inbound(catalog, id)?;
    let mut spec = updated(&stored.spec, update);
    change_scope(catalog, &mut spec, update);
    decide_update(catalog, stored, spec, now)
}

pub(super) fn delete(catalog: &ProjectCatalog, id: &DispatchRuleId) -> Result<Vec<Event>, Refusal> {
    let stored = stored(catalog, id)?;
    Ok(vec![Event::DispatchRuleDeleted(stored.id.clone())])
}

/// Finds a rule for LiveKit's API, which has no rules for outgoing calls.
fn stored_inbound<'a>(
    catalog: &'a ProjectCatalog,
    id: &DispatchRuleId,
) -> Result<&'a DispatchRule, Refusal> {
    let stored = stored(catalog, id)?;
    match stored.direction() {
        RuleDirection::Inbound => Ok(stored),
        RuleDirection::Outbound => Err(Refusal::NotFound {
            text: texts::RULE_NOT_FOUND,
        }),
    }
}

fn stored<'a>(
    catalog: &'a ProjectCatalog,
    id: &DispatchRuleId,
) -> Result<&'a DispatchRule, Refusal> {
    let stored = catalog.dispatch_rule(id).map(Arc::as_ref);
    stored.ok_or(Refusal::NotFound {
        text: texts::RULE_NOT_FOUND,
    })
}

/// The update of a stored rule; empty if the specification is unchanged.
pub(super) fn decide_update(
    catalog: &ProjectCatalog,
    stored: &DispatchRule,
    mut spec: DispatchRuleSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    normalize_rule(&mut spec, || catalog);
    check_rule(&spec)?;
    check_policies(catalog, &spec.attributes, Some(&stored.spec.attributes))?;
    check_dial_through(catalog, &spec, Some(&stored.spec))?;
    check_rule_claims(catalog, Some(&stored.id), &spec)?;
    keep_seal(&mut spec.pin, stored.spec.pin.as_ref());
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    Ok(vec![updated_event(stored, spec, now)])
}

pub(super) fn updated_event(
    stored: &DispatchRule,
    spec: DispatchRuleSpec,
    now: Timestamp,
) -> Event {
    Event::DispatchRuleUpdated(Arc::new(DispatchRule {
        id: stored.id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec,
    }))
}

fn change_scope(
    catalog: &ProjectCatalog,
    spec: &mut DispatchRuleSpec,
    update: &DispatchRuleUpdate,
) {
    change_filter(&mut spec.scope.trunk_ids, update.trunk_ids.as_ref());
    if let Some(change) = &update.numbers {
        let mut numbers = std::mem::take(&mut spec.scope.numbers);
        change_numbers(&mut numbers, Some(change), |list| {
            rewrite_called(catalog, spec, list)
        });
        spec.scope.numbers = numbers;
        if change.clear {
            set_rule_idle(spec, false);
        }
    }
    if let Some(change) = &update.inbound_numbers {
        let format = rule_format(catalog, spec);
        change_numbers(&mut spec.scope.inbound_numbers, Some(change), |list| {
            rewrite_callers(format, list)
        });
    }
}

/// Keeps the stored ciphertext of an unchanged PIN: encrypting the PIN again yields other bytes, which are not a
/// change.
fn keep_seal(pin: &mut Option<SealedPin>, stored: Option<&SealedPin>) {
    if let (Some(pin), Some(stored)) = (pin, stored)
        && pin.tag == stored.tag
    {
        pin.clone_from(stored);
    }
}

fn updated(stored: &DispatchRuleSpec, update: &DispatchRuleUpdate) -> DispatchRuleSpec {
    let mut spec = stored.clone();
    if update.agents.is_some() {
        let mut names = spec.room.agent_names();
        change_list(&mut names, update.agents.as_ref());
        spec.room.set_agents(&names);
    }
    if let Some((kind, pin)) = &update.rule {
        spec.kind.clone_from(kind);
        spec.pin.clone_from(pin);
    }
    set(&mut spec.name, update.name.as_ref());
    set(&mut spec.metadata, update.metadata.as_ref());
    let mut attributes = spec.attributes.to_map();
    merge_attributes(&mut attributes, &update.attributes);
    // A URL that is sent back as it was shown keeps its tokens.
    let mut urls = stored.attributes.sealed_urls().clone();
    urls.retain(|url, _| attributes.get(url.name()) == stored.attributes.get(url.name()));
    urls.extend(update.sealed_urls.clone());
    spec.attributes = RuleAttributes::from(attributes).with_sealed_urls(urls);
    set(&mut spec.media_encryption, update.media_encryption.as_ref());
    if update.media.is_some() {
        spec.media.clone_from(&update.media);
    }
    sync_encryption(&mut spec.media, &mut spec.media_encryption);
    if update.regions.is_some() || update.priority.is_some() {
        let mut options = spec.options.take().unwrap_or_default();
        change_regions(&mut options.residency, update.regions.as_ref());
        set(&mut options.priority, update.priority.as_ref());
        spec.options = options.boxed();
    }
    spec
}
