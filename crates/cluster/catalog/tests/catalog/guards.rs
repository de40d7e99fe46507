//! The guards in the log: their start with a change, their one end, and their bounds.

use std::time::Duration;

use tandem_catalog::{
    ClusterCatalog, Command, Envelope, Event, GuardCalls, GuardEvent, GuardOutcome, GuardTerms,
    GuardVerdict, Refusal, check_across_projects, check_expected, decide,
};
use tandem_model::{ProjectId, Revision, Role, Timestamp};

use crate::support::{facts, outbound};

const START: GuardEvent = GuardEvent::Started(GuardTerms {
    duration: Duration::from_secs(600),
    role: Role::Editor,
});

fn end(revision: u64) -> GuardEvent {
    let verdict = GuardVerdict {
        outcome: GuardOutcome::Passed,
        after: GuardCalls::default(),
        before: GuardCalls::default(),
        explanation: "".into(),
    };
    GuardEvent::Ended(Revision(revision), verdict)
}

fn new_trunk() -> Command {
    Command::CreateOutboundTrunk(Box::new(outbound(&["+4930111"])))
}

fn no_change() -> Command {
    Command::All(Vec::new())
}

fn decided(
    catalog: &ClusterCatalog,
    command: &Command,
    event: &GuardEvent,
) -> Result<Envelope, Refusal> {
    let mut envelope = decide(catalog, command, facts(catalog.revision().next().0))?;
    catalog.guards().add_to(&mut envelope, event)?;
    Ok(envelope)
}

fn record(catalog: &mut ClusterCatalog, command: &Command, event: &GuardEvent) {
    catalog.apply(&decided(catalog, command, event).expect("accepted"));
}

#[test]
fn guard_starts_with_its_change_and_ends_once() {
    let mut catalog = ClusterCatalog::default();
    record(&mut catalog, &new_trunk(), &START);
    let guard = catalog.guards().get(Revision(1)).expect("a guard");
    assert!(guard.is_running() && &*guard.author == "test");

    let prepared = decided(&catalog, &no_change(), &end(1)).expect("it runs");
    catalog.apply(&prepared);

    let guard = catalog.guards().get(Revision(1)).expect("a guard");
    assert_eq!(
        guard.conclusion.as_ref().map(|end| end.revision),
        Some(Revision(2))
    );
    assert!(decided(&catalog, &new_trunk(), &end(1)).is_err());
    assert!(check_across_projects(&catalog, &prepared).is_err());
    // The verdict outdates no reviewed plan.
    assert_eq!(
        check_expected(catalog.default_project(), Some(Revision(1))),
        Ok(())
    );
}

#[test]
fn only_changes_of_one_projects_routing_have_guards() {
    let catalog = ClusterCatalog::default();
    let unchanged = decided(&catalog, &no_change(), &START).expect("accepted");
    assert_eq!(unchanged.events, []);

    let trunk = decide(&catalog, &new_trunk(), facts(1))
        .expect("accepted")
        .events
        .remove(0);
    let tests = Event::PolicyTestsSet([].into());
    let foreign = Event::InProject(ProjectId::from_random(1), Box::new(trunk.clone()));
    let is_guarded = |events: &[Event]| {
        catalog
            .guards()
            .check_start(ProjectId::DEFAULT, events)
            .is_ok()
    };
    assert!(is_guarded(&[trunk.clone(), tests.clone()]));
    assert!(!is_guarded(&[tests]));
    assert!(!is_guarded(&[trunk, foreign]));
}

#[test]
fn running_and_ended_guards_are_bounded() {
    let mut catalog = ClusterCatalog::default();
    for _ in 0..16 {
        record(&mut catalog, &new_trunk(), &START);
    }
    assert!(decided(&catalog, &new_trunk(), &START).is_err());

    record(&mut catalog, &no_change(), &end(16));
    for _ in 0..40 {
        record(&mut catalog, &new_trunk(), &START);
        let latest = end(catalog.revision().0);
        record(&mut catalog, &no_change(), &latest);
    }
    assert_eq!(catalog.guards().iter().count(), 15 + 32);

    catalog.forget_ended(Timestamp { unix_nanos: 1_000 });
    assert_eq!(catalog.guards().iter().count(), 15);
}
