//! Turns a command into the events that carry it out, or refuses it. Nothing is changed here.
//!
//! The steps are: check the revision that the requester expects; let the module for the command's kind of object
//! validate it and make its events; add the updates of routing rules that must now also name a changed trunk. The
//! events are returned in an *envelope*, which the log records as one revision.

mod account;
mod api_key;
mod first_key;
mod follow;
mod inbound;
mod outbound;
mod own_trunks;
mod ownership;

mod project;
mod route;
mod route_set;
mod routing;
mod rule;
mod transaction;
mod vault;
mod webhook;

use tandem_model::{EventId, Revision, Timestamp, TrunkId};

use crate::joining::JoinEvent;
use crate::route_graph::check_deletions;
use crate::trust::{TrustEvent, TrustState};
use crate::validate::{check_attributes, check_entries, check_rename};
use crate::{
    Actor, ClusterCatalog, Command, Draft, Envelope, Event, Object, ProjectCatalog, Refusal,
    Transaction, plan, rule_graph,
};

pub use self::inbound::shares_numbers;

/// Inputs of a decision besides the catalog and the command.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Facts {
    /// The id of the envelope.
    pub event_id: EventId,
    /// 128 random bits for the id of a created object.
    pub random: u128,
    /// The wall-clock time of the deciding node.
    pub recorded_at: Timestamp,
    /// The requester.
    pub actor: Actor,
    /// The reason for the change; may be empty.
    pub comment: Box<str>,
    /// Refuses the command unless the catalog has the settings of this revision; see [`check_expected`].
    pub expected_revision: Option<Revision>,
}

/// Decides a command in the project of its actor.
///
/// # Errors
/// [`Refusal`] when a field is invalid, an object is missing, or another object claims the same calls.
pub fn decide(
    cluster: &ClusterCatalog,
    command: &Command,
    facts: Facts,
) -> Result<Envelope, Refusal> {
    let own = cluster.view_or_closed(facts.actor.project);
    check_expected(&own, facts.expected_revision)?;
    let events = if let Command::Transaction(transaction) = command {
        transaction_events(cluster, transaction, &facts)?
    } else {
        let events = local_events(cluster, &own, command, &facts)?;
        project::check_claims(cluster, &own, &events)?;
        events
    };
    Ok(Envelope {
        event_id: facts.event_id,
        actor: facts.actor,
        recorded_at: facts.recorded_at,
        comment: facts.comment,
        expected_revision: facts.expected_revision,
        events,
    })
}

/// The events of a command in the catalog `own`, with all checks but those of [`project::check_claims`].
fn local_events(
    cluster: &ClusterCatalog,
    own: &ProjectCatalog,
    command: &Command,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    let mut events = events_of_command(cluster, command, facts)?;
    rule_graph::update_and_check(own, &mut events, facts.recorded_at)?;
    own.check_limits(&events)?;
    project::check_events(cluster, own, &events)?;
    own_trunks::guard(own, &mut events)?;
    Ok(events)
}

fn transaction_events(
    cluster: &ClusterCatalog,
    transaction: &Transaction,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    transaction::events(
        cluster,
        transaction,
        facts,
        |cluster, own, command, facts| {
            check_expected(own, facts.expected_revision)?;
            local_events(cluster, own, command, facts)
        },
    )
}

/// Repeats the checks of [`decide`] that depend on other projects, for an envelope that was decided on an earlier
/// catalog. The envelope's own project must not have changed since.
///
/// # Errors
/// [`Refusal`], for example if another project has taken a number or an id meanwhile.
pub fn check_across_projects(cluster: &ClusterCatalog, envelope: &Envelope) -> Result<(), Refusal> {
    let own = cluster.view_or_closed(envelope.actor.project);
    cluster.guards().check(envelope)?;
    project::check_events(cluster, &own, &envelope.events)?;
    project::check_claims(cluster, &own, &envelope.events)
}

/// Checks that no setting has changed since the `expected` revision. [Bookkeeping](Envelope::is_bookkeeping) does not count.
///
/// # Errors
/// [`Refusal::RevisionMismatch`], also for a revision that the catalog has not reached.
pub fn check_expected(catalog: &ProjectCatalog, expected: Option<Revision>) -> Result<(), Refusal> {
    let Some(expected) = expected else {
        return Ok(());
    };
    let actual = catalog.revision();
    let distance = actual.0.checked_sub(expected.0);
    if distance.is_some_and(|distance| distance <= catalog.revisions_since_change()) {
        return Ok(());
    }
    Err(Refusal::RevisionMismatch { expected, actual })
}

/// The events of a command, and those of the routing rules that change with it. Only [`decide`] checks them against the
/// targets of rules and the limits of the project, so they must not be recorded.
///
/// # Errors
/// As [`decide`].
pub fn events_of_command(
    cluster: &ClusterCatalog,
    command: &Command,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    if let Command::All(commands) = command {
        // Each command is decided against the result of the ones before it.
        let mut then = cluster.clone();
        let mut events = Vec::new();
        for command in commands {
            let more = events_of_command(&then, command, facts)?;
            for event in &more {
                then.fold_in(facts.actor.project, event);
            }
            events.extend(more);
        }
        return Ok(events);
    }
    let catalog = &cluster.view_or_closed(facts.actor.project);
    let mut events = events_of(cluster, catalog, command, facts)?;
    // A draft states its rules completely, so no trunk is added to a rule automatically.
    if matches!(command, Command::Apply(_)) {
        return Ok(events);
    }
    // Checking the events covers every command that stores an object. `plan` has checked those of a draft, and a rollback
    // only restores attributes that were accepted once.
    if !matches!(command, Command::Rollback(_)) {
        for object in events.iter().filter_map(Event::object) {
            check_attributes(catalog, &object)?;
            check_entries(catalog, catalog, &object)?;
            // Programs for LiveKit give one name to many rules. `rule_graph` keeps the names of targets unique.
            if !matches!(object, Object::DispatchRule(_)) {
                check_rename(catalog, catalog, &object)?;
            }
        }
    }
    let followers: Vec<Event> = events
        .iter()
        .flat_map(|event| follow::rules(catalog, event, facts.recorded_at))
        .collect();
    events.extend(followers);
    Ok(events)
}

/// `catalog` is that of the actor's project.
fn events_of(
    cluster: &ClusterCatalog,
    catalog: &ProjectCatalog,
    command: &Command,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    let Facts {
        random,
        recorded_at,
        ..
    } = *facts;
    match command {
        Command::CreateInboundTrunk(spec) => inbound::create(catalog, spec, random, recorded_at),
        Command::ReplaceInboundTrunk(id, spec) => inbound::replace(catalog, id, spec, recorded_at),
        Command::UpdateInboundTrunk(id, update) => {
            inbound::update(catalog, id, update, recorded_at)
        }
        Command::CreateOutboundTrunk(spec) => outbound::create(catalog, spec, random, recorded_at),
        Command::ReplaceOutboundTrunk(id, spec) => {
            outbound::replace(catalog, id, spec, recorded_at)
        }
        Command::UpdateOutboundTrunk(id, update) => {
            outbound::update(catalog, id, update, recorded_at)
        }
        Command::DeleteTrunk(id) => delete_trunk(catalog, id),
        Command::CreateRouteSet(spec) => route_set::create(catalog, spec, random, recorded_at),
        Command::ReplaceRouteSet(id, spec) => route_set::replace(catalog, id, spec, recorded_at),
        Command::DeleteRouteSet(id) => route_set::delete(catalog, id),
        Command::CreateDispatchRule(spec) => rule::create(catalog, spec, random, recorded_at),
        Command::ReplaceDispatchRule(id, spec) => rule::replace(catalog, id, spec, recorded_at),
        Command::UpdateDispatchRule(id, update) => rule::update(catalog, id, update, recorded_at),
        Command::DeleteDispatchRule(id) => rule::delete(catalog, id),
        Command::SetCountryRoute(destination, spec) => {
            route::set(catalog, *destination, spec, recorded_at)
        }
        Command::DeleteCountryRoute(destination) => route::delete(catalog, *destination),
        Command::CreateRoutingRule(direction, change) => routing::create(
            catalog,
            *direction,
            change,
            &facts.actor,
            random,
            recorded_at,
        ),
        Command::UpdateRoutingRule(id, change) => routing::update(catalog, id, change, recorded_at),
        Command::DetachNumber(number) => Ok(routing::detach(catalog, number, recorded_at)),
        Command::ReleaseNumber(number) => Ok(routing::release(catalog, number, recorded_at)),
        Command::SetPolicyTests(tests) if tests[..] == catalog.policy_tests()[..] => Ok(Vec::new()),
        Command::SetPolicyTests(tests) => Ok(vec![Event::PolicyTestsSet(tests[..].into())]),
        Command::CreateWebhook(spec, key) => {
            webhook::create(catalog, spec, key.as_deref(), random, recorded_at)
        }
        Command::ReplaceWebhook(id, spec) => webhook::replace(catalog, id, spec, recorded_at),
        Command::DeleteWebhook(id) => webhook::delete(catalog, id),
        // Before the decision, whose answer would tell a customer about the cluster.
        Command::Joining(_) | Command::Vault(_) | Command::Trust(_) | Command::Project(_)
            if !facts.actor.project.is_default() =>
        {
            Err(project::operator_only())
        }
        Command::Joining(command) => {
            let events = command.decide(cluster.joining(), random, recorded_at)?;
            Ok(with_unpinned_keys(events, cluster.trust()))
        }
        Command::Vault(command) => vault::events(cluster, command),
        Command::Trust(command) => {
            let events = command.events(cluster.trust()).into_iter();
            Ok(events.map(Event::Trust).collect())
        }
        Command::CreateAccount(spec) => account::create(catalog, spec, random, recorded_at),
        Command::ReplaceAccount(id, spec) => account::replace(catalog, id, spec, recorded_at),
        Command::UpdateAccount(id, update) => account::update(catalog, id, update, recorded_at),
        Command::DeleteAccount(id) => account::delete(catalog, id),
        Command::Audit(entry) => Ok(vec![Event::Audited(entry.clone())]),
        Command::RevokeTokens(revocation, confirmed_now) => {
            let event =
                cluster
                    .token_revocations()
                    .decide(revocation, recorded_at, *confirmed_now)?;
            Ok(Vec::from_iter(
                event.map(Box::new).map(Event::TokensRevoked),
            ))
        }
        Command::CompactHistory(next) => {
            let is_change = cluster
                .compaction()
                .is_advanced_by(next, cluster.revision())?;
            Ok(Vec::from_iter(
                is_change.then(|| Event::HistoryCompacted(next.clone())),
            ))
        }
        Command::ApiKey(command) => api_key::decide(cluster.api_keys(), catalog, command, facts),
        Command::Project(command) => project::decide(cluster, command, facts),
        Command::Apply(draft) => apply(catalog, draft, recorded_at),
        Command::Transaction(transaction) => transaction_events(cluster, transaction, facts),
        Command::Rollback(rollback) => Ok(rollback.plan(catalog, recorded_at)?.events),
        Command::All(_) => events_of_command(cluster, command, facts),
    }
}

fn apply(catalog: &ProjectCatalog, draft: &Draft, now: Timestamp) -> Result<Vec<Event>, Refusal> {
    let plan = plan::checked(catalog, draft, now)?;
    for event in &plan.events {
        if let Event::OutboundTrunkDeleted(id) = event {
            account::check_trunk_unused(&plan.catalog, id)?;
        }
    }
    Ok(plan.events)
}

fn delete_trunk(catalog: &ProjectCatalog, id: &TrunkId) -> Result<Vec<Event>, Refusal> {
    // Otherwise this would count as a missing trunk, and report a deletion that has not happened.
    if catalog.route_set(id).is_some() {
        let text = format!("{id} is a route set, not a trunk: delete it with DeleteRouteSet");
        return Err(Refusal::invalid("sip_trunk_id", text));
    }
    let events = trunk_deleted(catalog, id);
    check_deletions(&catalog.assuming(&events), &events)?;
    if catalog.outbound_trunk(id).is_some() {
        account::check_trunk_unused(catalog, id)?;
    }
    Ok(events)
}

/// Deleting a missing trunk succeeds.
fn trunk_deleted(catalog: &ProjectCatalog, id: &TrunkId) -> Vec<Event> {
    let inbound = catalog.inbound_trunk(id);
    let outbound = catalog.outbound_trunk(id);
    inbound
        .map(|trunk| Event::InboundTrunkDeleted(trunk.id.clone()))
        .into_iter()
        .chain(outbound.map(|trunk| Event::OutboundTrunkDeleted(trunk.id.clone())))
        .collect()
}

/// Finds the first unused id from `random` on.
fn free_trunk_id(catalog: &ProjectCatalog, random: u128) -> TrunkId {
    let is_free = |id: &TrunkId| catalog.is_free_trunk_id(id);
    first_free(random, TrunkId::from_random, is_free)
}

/// Makes ids from `random`, `random + 1` and so on, and returns the first free one.
fn first_free<I>(random: u128, name: impl Fn(u128) -> I, is_free: impl Fn(&I) -> bool) -> I {
    (0..=u128::MAX)
        .map(|step| name(random.wrapping_add(step)))
        .find(is_free)
        .expect("a catalog holds fewer objects than there are ids")
}

/// Adds the events that forget the keys of nodes which can no longer return. Otherwise each gateway that an autoscaler has
/// ever started would stay in the catalog until the next rotation of the CA.
fn with_unpinned_keys(events: Vec<JoinEvent>, trust: &TrustState) -> Vec<Event> {
    let unpinned: Vec<_> = events
        .iter()
        .filter_map(|event| match event {
            JoinEvent::EnrolmentDeleted(node) => Some(*node),
            JoinEvent::TokenCreated(_)
            | JoinEvent::TokenUpdated(_)
            | JoinEvent::TokenDeleted(_)
            | JoinEvent::EnrolmentSet(_)
            | JoinEvent::NodeIdsTaken(_) => None,
        })
        .filter(|node| trust.pin(*node).is_some())
        .map(|node| Event::Trust(TrustEvent::KeyUnpinned(node)))
        .collect();
    events
        .into_iter()
        .map(Event::Joining)
        .chain(unpinned)
        .collect()
}
