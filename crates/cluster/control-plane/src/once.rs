//! Idempotent commands. A repeated request has the same event id as the first one. This module derives such ids, and
//! checks that a request with a known id really repeats the recorded command.

use std::collections::HashMap;
use std::sync::Arc;

use sha2::{Digest, Sha256};
use tandem_catalog::{
    Actor, ClusterCatalog, Command, Draft, Envelope, Event, Facts, KeyCommand, KeyEvent, Object,
    ProjectCommand, ProjectEdit, ProjectEvent, RoutingRuleUpdate, Transaction, events_of_command,
    rule_targets, rung_accounts,
};
use tandem_model::{
    Account, AccountSpec, Auth, DispatchRule, EventId, Project, RuleDirection, SealedPin,
    WebhookId, WebhookSpec,
};

use crate::Vault;

/// Bytes of the hash in an event id. Collisions become likely only after 2^64 ids.
const NAME_OCTETS: usize = 16;

/// Makes an event id from words. Equal lists of words give equal ids.
#[must_use]
pub fn event_id(words: &[&str]) -> EventId {
    let mut hash = Sha256::new();
    for word in words {
        // The length goes first, so that different lists never hash the same bytes.
        hash.update((word.len() as u64).to_be_bytes());
        hash.update(word);
    }
    let digits: String = hash.finalize()[..NAME_OCTETS]
        .iter()
        .map(|octet| format!("{octet:02x}"))
        .collect();
    EventId::try_new([EventId::PREFIX, &digits].concat())
        .expect("a prefix and 32 digits are within the bounds of an identifier")
}

/// Whether this command may have made the recorded envelope.
///
/// Commands with a whole object are compared with the recorded object. Updates have only some fields, so only the
/// object's id is compared.
pub(crate) fn may_have_led_to(vault: &Vault, command: &Command, recorded: &Envelope) -> bool {
    // The envelope does not store its command, so only its events can be compared. If in doubt, the request counts as a
    // repeat and gets the recorded answer.
    let Some(event) = recorded.events.first() else {
        return true;
    };
    match command {
        Command::SetCountryRoute(..) => is_equal(vault, command, Options::Given, event),
        Command::DeleteCountryRoute(destination) => {
            matches!(event, Event::CountryRouteDeleted(gone) if gone == destination)
        }
        Command::CreateInboundTrunk(_)
        | Command::CreateOutboundTrunk(_)
        | Command::CreateDispatchRule(_) => is_equal(vault, command, Options::Given, event),
        Command::ReplaceInboundTrunk(id, spec) => {
            let create = Command::CreateInboundTrunk(spec.clone());
            event.inbound_trunk().is_some_and(|trunk| trunk.id == *id)
                && is_equal(vault, &create, Options::Kept, event)
        }
        Command::ReplaceOutboundTrunk(id, spec) => {
            let create = Command::CreateOutboundTrunk(spec.clone());
            event.outbound_trunk().is_some_and(|trunk| trunk.id == *id)
                && is_equal(vault, &create, Options::Kept, event)
        }
        Command::ReplaceDispatchRule(id, spec) => {
            let create = Command::CreateDispatchRule(spec.clone());
            event.dispatch_rule().is_some_and(|rule| rule.id == *id)
                && is_equal(vault, &create, Options::Kept, event)
        }
        Command::UpdateInboundTrunk(id, _) => {
            event.inbound_trunk().is_some_and(|trunk| trunk.id == *id)
        }
        Command::UpdateOutboundTrunk(id, _) => {
            event.outbound_trunk().is_some_and(|trunk| trunk.id == *id)
        }
        Command::UpdateDispatchRule(id, _) | Command::UpdateRoutingRule(id, _) => {
            event.dispatch_rule().is_some_and(|rule| rule.id == *id)
        }
        Command::CreateRoutingRule(direction, wanted) => is_routing_rule(event, *direction, wanted),
        Command::DetachNumber(_) => {
            event.inbound_trunk().is_some() || event.outbound_trunk().is_some()
        }
        Command::SetPolicyTests(tests) => recorded
            .events
            .contains(&Event::PolicyTestsSet(tests[..].into())),
        Command::CompactHistory(wanted) => {
            matches!(event, Event::HistoryCompacted(event) if event.cut == wanted.cut)
        }
        Command::RevokeTokens(wanted, _) => {
            matches!(event, Event::TokensRevoked(event) if event.revocation == *wanted)
        }
        Command::Project(command) => is_project_change(command, event),
        Command::Audit(_) => recorded.audit_entry().is_some(),
        Command::ReleaseNumber(_) => true,
        Command::CreateRouteSet(spec) => event.route_set().is_some_and(|set| set.spec == **spec),
        Command::ReplaceRouteSet(id, spec) => event
            .route_set()
            .is_some_and(|set| set.id == *id && set.spec == **spec),
        Command::DeleteRouteSet(id) => matches!(event, Event::RouteSetDeleted(gone) if gone == id),
        Command::Trust(_) => matches!(event, Event::Trust(_)),
        Command::CreateWebhook(spec, _) => is_webhook(recorded, None, spec),
        Command::ReplaceWebhook(id, spec) => is_webhook(recorded, Some(id), spec),
        Command::Joining(command) => {
            matches!(event, Event::Joining(event) if command.may_have_led_to(event))
        }
        Command::DeleteWebhook(id) => matches!(event, Event::WebhookDeleted(gone) if gone == id),
        Command::CreateAccount(spec) => event
            .account()
            .is_some_and(|one| is_account(vault, one, spec)),
        Command::ReplaceAccount(id, spec) => event
            .account()
            .is_some_and(|one| one.id == *id && is_account(vault, one, spec)),
        Command::UpdateAccount(id, _) => event.account().is_some_and(|one| one.id == *id),
        Command::DeleteAccount(id) => matches!(event, Event::AccountDeleted(gone) if gone == id),
        Command::Vault(_) => event.rotation().is_some(),
        Command::ApiKey(command) => is_key_change(command, event),
        Command::Apply(draft) => is_drafted(vault, draft, recorded),
        Command::Rollback(rollback) => rollback.may_have_led_to(&recorded.events),
        Command::All(commands) => {
            // Most comparisons above look at the envelope's first event, which later commands have not made.
            let first = commands.first();
            first.is_none_or(|command| may_have_led_to(vault, command, recorded))
        }
        Command::Transaction(transaction) => is_transaction(vault, transaction, recorded),
        Command::DeleteTrunk(id) => {
            matches!(event, Event::InboundTrunkDeleted(gone) | Event::OutboundTrunkDeleted(gone) if gone == id)
        }
        Command::DeleteDispatchRule(id) => {
            matches!(event, Event::DispatchRuleDeleted(gone) if gone == id)
        }
    }
}

/// Whether the transaction names every project that the envelope has changed, and may have led to the changes in each.
fn is_transaction(vault: &Vault, transaction: &Transaction, recorded: &Envelope) -> bool {
    let events = || recorded.events.iter();
    let is_part = |project| {
        let command = transaction.parts.get(&project);
        command.is_some_and(|command| may_have_led_to(vault, command, &recorded.part(project)))
    };
    let has_own_objects = events().any(|event| event.object_id().is_some());
    let is_edited = |project: &Project| match transaction.projects.get(&project.id) {
        Some(ProjectEdit::Create(change, _) | ProjectEdit::Update(change)) => {
            change.applied_to(&project.spec) == project.spec
        }
        Some(ProjectEdit::Rollback(_)) => true,
        None => false,
    };
    events()
        .filter_map(Event::project)
        .all(|project| is_edited(project))
        && recorded.other_projects().into_iter().all(is_part)
        && (!has_own_objects || may_have_led_to(vault, &transaction.own, recorded))
}

fn is_project_change(command: &ProjectCommand, event: &Event) -> bool {
    let Event::Project(event) = event else {
        return false;
    };
    match (command, event) {
        (ProjectCommand::Create(settings, ..), ProjectEvent::Set(project)) => {
            settings.applied_to(&project.spec) == project.spec
        }
        (ProjectCommand::Update(id, change), ProjectEvent::Set(project)) => {
            project.id == *id && change.applied_to(&project.spec) == project.spec
        }
        (
            ProjectCommand::RequireReservations(wanted),
            ProjectEvent::ReservationsRequired(recorded),
        ) => wanted == recorded,
        _ => false,
    }
}

/// The secret is not compared, because each attempt to create a key makes a new one.
fn is_key_change(command: &KeyCommand, event: &Event) -> bool {
    let Event::ApiKey(event) = event else {
        return false;
    };
    match (command, event) {
        (KeyCommand::Create(spec, ..), KeyEvent::Created(key)) => key.spec == **spec,
        (KeyCommand::Update(id, change, _), KeyEvent::Updated { key, before }) => {
            key.id == *id && change.applied_to(before) == key.spec
        }
        (KeyCommand::Revoke(id, ..), KeyEvent::Revoked(key)) => key.id == *id,
        _ => false,
    }
}

/// The rule also has trunks, which come from its numbers and not from the command.
fn is_routing_rule(event: &Event, direction: RuleDirection, wanted: &RoutingRuleUpdate) -> bool {
    let name = wanted.name.as_ref();
    let numbers = wanted.numbers.as_ref();
    event.dispatch_rule().is_some_and(|rule| {
        rule.direction() == direction
            && name.is_none_or(|name| *name == rule.spec.name)
            && numbers.is_none_or(|numbers| *numbers == rule.spec.scope.numbers)
    })
}

/// Whether the draft wants each object as the envelope left it. Deletions are not compared, because a draft that was made
/// from the catalog after that envelope has none any more, and may be empty.
fn is_drafted(vault: &Vault, draft: &Draft, recorded: &Envelope) -> bool {
    let wanted: HashMap<_, _> = draft.put.iter().map(|one| (one.id(), one)).collect();
    let is_wanted = |event: &Event| {
        let wanted = event.object_id().and_then(|id| wanted.get(&id).copied());
        match (wanted.cloned(), event.object()) {
            (Some(mut wanted), Some(mut recorded)) => {
                take_secret(vault, &mut wanted) == take_secret(vault, &mut recorded)
                    && wanted.same_settings(&recorded)
            }
            (None, Some(Object::DispatchRule(rule))) => may_follow_draft(&rule, draft),
            (wanted, recorded) => wanted.is_none() && recorded.is_none(),
        }
    };
    wanted.is_empty() || recorded.events.iter().all(is_wanted)
}

/// Such a rule changes with the name of its target or of an account, although the draft does not have it.
fn may_follow_draft(rule: &DispatchRule, draft: &Draft) -> bool {
    let has_account = draft.put.iter().any(|object| object.as_account().is_some());
    if has_account && rung_accounts(rule).next().is_some() {
        return true;
    }
    let targets = rule_targets(&rule.spec);
    draft.put.iter().any(|object| {
        matches!(object, Object::DispatchRule(drafted) if targets.iter().any(|(_, name)| &**name == drafted.target_name()))
    })
}

/// Removes and opens an object's password or PIN.
fn take_secret(vault: &Vault, object: &mut Object) -> Option<String> {
    let auth = match object {
        Object::InboundTrunk(trunk) => &mut Arc::make_mut(trunk).spec.auth,
        Object::OutboundTrunk(trunk) => &mut Arc::make_mut(trunk).spec.auth,
        Object::DispatchRule(rule) => {
            return vault.open_pin(&Arc::make_mut(rule).spec.pin.take()?).ok();
        }
        Object::Account(account) => {
            return vault
                .open(&Arc::make_mut(account).spec.password.take()?)
                .ok();
        }
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) => return None,
    };
    vault.open(&auth.password.take()?).ok()
}

/// A command without a password keeps the stored one, so it matches every password.
fn is_account(vault: &Vault, recorded: &Account, wanted: &AccountSpec) -> bool {
    let mut recorded = recorded.spec.clone();
    let mut wanted = wanted.clone();
    let passwords = recorded.password.take().zip(wanted.password.take());
    recorded == wanted
        && passwords.is_none_or(|(one, other)| vault.open(&one) == vault.open(&other))
}

/// Searches all events, because the first webhook's event comes after that of its signing key.
fn is_webhook(recorded: &Envelope, id: Option<&WebhookId>, spec: &WebhookSpec) -> bool {
    let mut webhooks = recorded.events.iter().filter_map(Event::webhook);
    webhooks.any(|one| {
        let has_url = spec.repeats(&one.spec.url)
            || (one.spec.url == spec.url && one.spec.sealed_url == spec.sealed_url);
        id.is_none_or(|id| one.id == *id) && has_url && one.spec.events == spec.events
    })
}

/// The origin of an object's options: its settings that LiveKit's API does not have.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Options {
    /// The command gives the options.
    Given,
    /// The old object's options stay, because commands that replace an object have none.
    Kept,
}

/// Whether a command makes the object of an event, apart from id and times.
fn is_equal(vault: &Vault, create: &Command, options: Options, event: &Event) -> bool {
    // These values are arbitrary: they only affect ids, times and the envelope, none of which is compared.
    let facts = Facts {
        event_id: EventId::from_random(0),
        random: 0,
        recorded_at: tandem_telemetry::now(),
        actor: Actor::new(""),
        comment: "".into(),
        expected_revision: None,
    };
    // Deciding the command gives the object in the form in which it is stored. The catalog is empty, because in the
    // real one the object would conflict with its recorded self.
    let Ok(events) = events_of_command(&ClusterCatalog::default(), create, &facts) else {
        // For example, the command keeps the old password, which the empty catalog does not have. Nothing can be
        // compared.
        return true;
    };
    let Some(made) = events.first() else {
        return true;
    };
    if let (Some(made), Some(recorded)) = (made.inbound_trunk(), event.inbound_trunk()) {
        let mut made = made.spec.clone();
        let mut recorded = recorded.spec.clone();
        if options == Options::Kept {
            made.options.clone_from(&recorded.options);
        }
        return take_and_compare_passwords(vault, &mut made.auth, &mut recorded.auth)
            && made == recorded;
    }
    if let (Some(made), Some(recorded)) = (made.outbound_trunk(), event.outbound_trunk()) {
        let mut made = made.spec.clone();
        let mut recorded = recorded.spec.clone();
        if options == Options::Kept {
            made.options.clone_from(&recorded.options);
        }
        return take_and_compare_passwords(vault, &mut made.auth, &mut recorded.auth)
            && made == recorded;
    }
    if let (Some(made), Some(recorded)) = (made.dispatch_rule(), event.dispatch_rule()) {
        let mut made = made.spec.clone();
        let mut recorded = recorded.spec.clone();
        if options == Options::Kept {
            made.options.clone_from(&recorded.options);
        }
        // Each sealing of a PIN gives other bytes, but equal PINs have equal tags.
        let tag = |pin: Option<SealedPin>| pin.map(|pin| pin.tag);
        return tag(made.pin.take()) == tag(recorded.pin.take()) && made == recorded;
    }
    if let (Some(made), Some(recorded)) = (made.country_route(), event.country_route()) {
        return made.destination == recorded.destination && made.spec == recorded.spec;
    }
    false
}

/// Compares passwords and removes them: the same password sealed twice gives different bytes.
fn take_and_compare_passwords(vault: &Vault, one: &mut Auth, other: &mut Auth) -> bool {
    match (one.password.take(), other.password.take()) {
        (Some(one), Some(other)) => vault.open(&one).ok() == vault.open(&other).ok(),
        (None, None) => true,
        (Some(_), None) | (None, Some(_)) => false,
    }
}
