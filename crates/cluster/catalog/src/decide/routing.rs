//! Routing rules: dispatch rules that are stored with the trunks of their numbers.
//!
//! A routing rule has no type of its own. Its scope contains its numbers and the trunks that have these numbers, so
//! that the rule never matches a call that no trunk accepts.
//!
//! *Options* are the settings that LiveKit's API does not have. An *idle* trunk or rule has no numbers and matches no
//! call, whereas an empty list of numbers otherwise matches every number.

use std::sync::Arc;

use tandem_model::{
    AgentDispatch, CallerPattern, DispatchRule, DispatchRuleId, DispatchRuleSpec, MediaEncryption,
    PhoneNumber, RoomOptions, RuleAttributes, RuleDirection, RuleKind, RuleOptions, RuleScope,
    Timestamp, TrunkId, TrunkOptions,
};

use super::rule;
use crate::merge::set;
use crate::validate::{check_numbers_are_free, check_rule_headers};
use crate::{Actor, Event, ProjectCatalog, Refusal, RoutingRuleUpdate, texts};

/// The maximum number of phone numbers of a routing rule: each is looked up in three indexes.
const MAX_NUMBERS: usize = 1_000;

pub(super) fn create(
    catalog: &ProjectCatalog,
    direction: RuleDirection,
    change: &RoutingRuleUpdate,
    actor: &Actor,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let mut spec = updated(&default_rule(direction), change)?;
    let options = spec.options.get_or_insert_default();
    options.api_key = change.api_key.clone().unwrap_or_else(|| actor.key.clone());
    set_trunks(catalog, None, &mut spec)?;
    rule::create(catalog, &spec, random, now)
}

pub(super) fn update(
    catalog: &ProjectCatalog,
    id: &DispatchRuleId,
    change: &RoutingRuleUpdate,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = stored(catalog, id)?;
    let mut spec = updated(&stored.spec, change)?;
    if change.numbers.is_some() {
        set_trunks(catalog, Some(stored), &mut spec)?;
    }
    rule::decide_update(catalog, stored, spec, now)
}

/// Removes a number from all routing rules and trunks.
pub(super) fn release(
    catalog: &ProjectCatalog,
    number: &PhoneNumber,
    now: Timestamp,
) -> Vec<Event> {
    let rules = catalog.rules_of_number(number).map(|stored| {
        let mut spec = stored.spec.clone();
        let rest = without(&spec.scope.numbers, number);
        let mut options = take_options(&mut spec);
        set_numbers(&mut spec.scope, &mut options, rest);
        spec.options = options.boxed();
        rule::updated_event(stored, spec, now)
    });
    rules.chain(detach(catalog, number, now)).collect()
}

/// Removes a number from all trunks. A trunk without numbers then accepts no call.
pub(super) fn detach(catalog: &ProjectCatalog, number: &PhoneNumber, now: Timestamp) -> Vec<Event> {
    let inbound = catalog.inbound_trunks_of_number(number).map(|stored| {
        let mut trunk = stored.as_ref().clone();
        trunk.stamps.updated_at = now;
        remove_number(&mut trunk.spec.numbers, &mut trunk.spec.options, number);
        Event::InboundTrunkUpdated(Arc::new(trunk))
    });
    let outbound = catalog.outbound_trunks_of_number(number).map(|stored| {
        let mut trunk = stored.as_ref().clone();
        trunk.stamps.updated_at = now;
        remove_number(&mut trunk.spec.numbers, &mut trunk.spec.options, number);
        Event::OutboundTrunkUpdated(Arc::new(trunk))
    });
    inbound.chain(outbound).collect()
}

fn remove_number(
    numbers: &mut Vec<PhoneNumber>,
    options: &mut Option<Box<TrunkOptions>>,
    number: &PhoneNumber,
) {
    *numbers = without(numbers, number);
    if numbers.is_empty() {
        options.get_or_insert_default().is_idle = true;
    }
}

fn without(numbers: &[PhoneNumber], gone: &PhoneNumber) -> Vec<PhoneNumber> {
    let gone = gone.normalized();
    let rest = numbers.iter().filter(|number| number.normalized() != gone);
    rest.cloned().collect()
}

fn stored<'a>(
    catalog: &'a ProjectCatalog,
    id: &DispatchRuleId,
) -> Result<&'a DispatchRule, Refusal> {
    let stored = catalog.dispatch_rule(id).map(Arc::as_ref);
    stored.ok_or(Refusal::NotFound {
        text: texts::ROUTING_RULE_NOT_FOUND,
    })
}

/// A rule with default settings: each caller gets a room.
fn default_rule(direction: RuleDirection) -> DispatchRuleSpec {
    DispatchRuleSpec {
        name: "".into(),
        metadata: "".into(),
        kind: RuleKind::Individual {
            room_prefix: "".into(),
            no_randomness: false,
        },
        pin: None,
        scope: RuleScope::default(),
        hide_phone_number: false,
        attributes: RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: Some(Box::new(RuleOptions {
            direction,
            // The rule has no numbers yet.
            is_idle: true,
            ..RuleOptions::default()
        })),
    }
}

/// Takes the options out of a specification; the caller boxes them again.
fn take_options(spec: &mut DispatchRuleSpec) -> RuleOptions {
    spec.options
        .take()
        .map(|options| *options)
        .unwrap_or_default()
}

fn updated(
    stored: &DispatchRuleSpec,
    change: &RoutingRuleUpdate,
) -> Result<DispatchRuleSpec, Refusal> {
    let mut spec = stored.clone();
    let mut options = take_options(&mut spec);
    set(&mut spec.name, change.name.as_ref());
    if let Some((kind, pin)) = &change.room {
        spec.kind.clone_from(kind);
        spec.pin.clone_from(pin);
    }
    set(
        &mut spec.hide_phone_number,
        change.switches.hide_phone_number.as_ref(),
    );
    set(
        &mut spec.krisp_enabled,
        change.switches.noise_suppression.as_ref(),
    );
    set(&mut options.recording, change.switches.recording.as_ref());
    set(&mut options.dtmf, change.switches.dtmf.as_ref());
    set(
        &mut options.allowed_addresses,
        change.allowed_addresses.as_ref(),
    );
    set(&mut options.tags, change.tags.as_ref());
    set(&mut options.priority, change.priority.as_ref());
    set(
        &mut options.headers.include,
        change.include_headers.as_ref(),
    );
    set(&mut options.headers.literal, change.headers.as_ref());
    set(
        &mut options.headers.to_attributes,
        change.headers_to_attributes.as_ref(),
    );
    check_header_direction(options.direction, change)?;
    check_rule_headers(&options.headers)?;
    if let Some(callers) = &change.allowed_callers {
        set_callers(&mut spec.scope, &mut options, callers);
    }
    if let Some(numbers) = &change.numbers {
        set_numbers(&mut spec.scope, &mut options, numbers.clone());
    }
    spec.options = options.boxed();
    set_agent(&mut spec.room, change);
    Ok(spec)
}

/// Outbound rules send fixed headers, inbound rules map received ones. Refuses the other setting unless it is empty.
fn check_header_direction(
    direction: RuleDirection,
    change: &RoutingRuleUpdate,
) -> Result<(), Refusal> {
    let is_set =
        |map: &Option<tandem_model::Headers>| map.as_ref().is_some_and(|map| !map.is_empty());
    match direction {
        RuleDirection::Inbound if is_set(&change.headers) => Err(Refusal::invalid(
            "headers",
            "headers is for outbound rules only: use headersToAttributes, or leave headers out",
        )),
        RuleDirection::Outbound if is_set(&change.headers_to_attributes) => Err(Refusal::invalid(
            "headersToAttributes",
            "headersToAttributes is for inbound rules only: use headers, or leave headersToAttributes out",
        )),
        RuleDirection::Inbound | RuleDirection::Outbound => Ok(()),
    }
}

/// Stores numbers in the field that LiveKit's clients see. A list with patterns is stored in the options.
fn set_callers(scope: &mut RuleScope, options: &mut RuleOptions, callers: &[CallerPattern]) {
    // A call must pass both lists, so numbers and patterns cannot be divided between them.
    let is_wild = callers.iter().any(CallerPattern::is_wild);
    let (exact, patterns) = if is_wild {
        (&[][..], callers)
    } else {
        (callers, &[][..])
    };
    let numbers = exact.iter().map(|one| PhoneNumber::new(one.as_str()));
    scope.inbound_numbers = numbers.collect();
    options.allowed_callers = patterns.to_vec();
}

/// A rule without numbers becomes idle, because an empty list in the scope would match every number.
fn set_numbers(scope: &mut RuleScope, options: &mut RuleOptions, numbers: Vec<PhoneNumber>) {
    options.is_idle = numbers.is_empty();
    scope.numbers = numbers;
}

fn set_agent(room: &mut RoomOptions, change: &RoutingRuleUpdate) {
    if change.agent.is_some() {
        room.agent_split = Box::default();
    }
    match &change.agent {
        Some(None) => {
            if let Some(config) = &mut room.config {
                config.agents.clear();
            }
        }
        Some(Some(name)) => {
            let config = room.config.get_or_insert_default();
            config.agents.truncate(1);
            match config.agents.first_mut() {
                Some(agent) => agent.agent_name.clone_from(name),
                None => config.agents.push(AgentDispatch {
                    agent_name: name.clone(),
                    ..AgentDispatch::default()
                }),
            }
        }
        None => {}
    }
    let agent = room
        .config
        .as_mut()
        .and_then(|config| config.agents.first_mut());
    // Without an agent, the metadata has no recipient.
    if let (Some(agent), Some(metadata)) = (agent, &change.agent_metadata) {
        agent.metadata.clone_from(metadata);
    }
}

/// Sets the trunks of the rule's numbers. Each number must belong to a trunk, and to no other inbound rule if this one
/// is inbound.
fn set_trunks(
    catalog: &ProjectCatalog,
    stored: Option<&DispatchRule>,
    spec: &mut DispatchRuleSpec,
) -> Result<(), Refusal> {
    let direction = spec
        .options
        .as_ref()
        .map_or(RuleDirection::Inbound, |options| options.direction);
    let numbers = &spec.scope.numbers;
    check_list(numbers)?;
    let mut trunk_ids: Vec<TrunkId> = Vec::new();
    for number in numbers {
        let known = match direction {
            RuleDirection::Inbound => {
                let trunks = catalog.inbound_trunks_of_number(number);
                add(&mut trunk_ids, trunks.map(|trunk| &trunk.id))
            }
            RuleDirection::Outbound => {
                let trunks = catalog.outbound_trunks_of_number(number);
                add(&mut trunk_ids, trunks.map(|trunk| &trunk.id))
            }
        };
        if !known {
            let text = format!(
                "Phone number {} not found: configure it with a gateway of this direction first",
                number.as_str()
            );
            return Err(Refusal::invalid("phoneNumbers", text));
        }
    }
    if direction == RuleDirection::Inbound {
        let kept = stored.map_or(&[][..], |rule| &rule.spec.scope.numbers);
        check_numbers_are_free(catalog, stored.map(|rule| &rule.id), kept, numbers)?;
    }
    spec.scope.trunk_ids = trunk_ids;
    Ok(())
}

/// Adds the missing ids. Returns whether `more` had any.
fn add<'a>(ids: &mut Vec<TrunkId>, more: impl Iterator<Item = &'a TrunkId>) -> bool {
    let mut is_any = false;
    for id in more {
        is_any = true;
        if !ids.contains(id) {
            ids.push(id.clone());
        }
    }
    is_any
}

fn check_list(numbers: &[PhoneNumber]) -> Result<(), Refusal> {
    if numbers.len() > MAX_NUMBERS {
        let text = format!(
            "phoneNumbers has {} numbers, and the maximum is {MAX_NUMBERS}: split the rule",
            numbers.len()
        );
        return Err(Refusal::invalid("phoneNumbers", text));
    }
    let mut normalized: Vec<_> = numbers.iter().map(PhoneNumber::normalized).collect();
    normalized.sort_unstable();
    match normalized.windows(2).find(|pair| pair[0] == pair[1]) {
        Some(pair) => {
            let text = format!("phoneNumbers has {} twice: remove one of them", pair[0]);
            Err(Refusal::invalid("phoneNumbers", text))
        }
        None => Ok(()),
    }
}
