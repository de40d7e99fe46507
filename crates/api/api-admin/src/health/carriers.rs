//! Judges the outbound trunks that this node monitors or calls over.

use tandem_call_log::trunks::{RegistrationStage, TargetHealth, TrunkState};
use tandem_catalog::ClusterCatalog;
use tandem_health::{Check, Problem};
use tandem_model::TrunkId;
use tandem_outbound::Outbound;

pub(super) fn failing(outbound: &Outbound, cluster: &ClusterCatalog) -> Vec<Problem> {
    let problem = |trunk: &TrunkId, text: String| Problem {
        source: trunk.to_string(),
        ..Problem::new(Check::TrunkDown, text)
            .in_project(cluster.projects().of_object(trunk.as_str()))
    };
    let mut problems = Vec::new();
    for (trunk, state) in outbound.trunk_states().list() {
        problems.extend(faults(&state).map(|text| problem(&trunk, text)));
    }
    for (trunk, failure) in outbound.trunk_chooser().health().failing() {
        let text = format!(
            "route sets skip it, as its calls fail with {}",
            failure.reason
        );
        problems.push(problem(&trunk, text));
    }
    problems
}

fn faults(state: &TrunkState) -> impl Iterator<Item = String> {
    let unresolved = state
        .fault
        .as_ref()
        .map(|fault| format!("its address cannot be used: {fault}"));
    let down = state
        .targets
        .iter()
        .filter(|target| target.health == TargetHealth::Down)
        .map(|target| format!("its server {} {}", target.address, answer(target.status)));
    let unregistered = state
        .registration
        .iter()
        .filter(|registration| registration.stage == RegistrationStage::Failed)
        .map(|registration| format!("its registrar {}", answer(registration.status)));
    unresolved.into_iter().chain(down).chain(unregistered)
}

fn answer(status: Option<u16>) -> String {
    match status {
        Some(status) => format!("answers with {status}"),
        None => "does not answer".to_owned(),
    }
}
