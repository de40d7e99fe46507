//! Judges the carriers that this node monitors or calls over, and its paths to them.

use tandem_call_log::trunks::{RegistrationStage, TargetHealth, TrunkState};
use tandem_catalog::ClusterCatalog;
use tandem_dispatch::carrier_paths::{LostPath, Symptom};
use tandem_health::{Check, Problem};
use tandem_model::TrunkId;
use tandem_outbound::Outbound;

pub(super) fn failing(outbound: &Outbound, cluster: &ClusterCatalog, node: u64) -> Vec<Problem> {
    let problem = |check, trunk: &TrunkId, text: String| Problem {
        source: trunk.to_string(),
        ..Problem::new(check, text).in_project(cluster.projects().of_object(trunk.as_str()))
    };
    let mut problems = Vec::new();
    for (trunk, report) in outbound.carriers().reports() {
        // The carrier is not down, whatever this gateway's own OPTIONS and calls show.
        if let Some(path) = &report.lost_path {
            problems.push(problem(Check::PathLost, &trunk, describe_loss(path, node)));
            continue;
        }
        let skipped = report.failure.map(|failure| {
            format!(
                "route sets skip it, as its calls fail with {}",
                failure.reason
            )
        });
        let texts = faults(&report.state).chain(skipped);
        problems.extend(texts.map(|text| problem(Check::TrunkDown, &trunk, text)));
    }
    let lost = outbound.carriers().lost_paths();
    let without_trunk = lost.iter().filter(|path| path.trunks.is_empty());
    problems.extend(without_trunk.map(|path| {
        Problem::new(Check::PathLost, describe_loss(path, node)).in_project(path.project)
    }));
    problems
}

fn describe_loss(path: &LostPath, node: u64) -> String {
    let missing = match path.symptom {
        Symptom::NoResponse => "response",
        Symptom::NoAudio => "audio",
    };
    format!(
        "node {node} gets no {missing} from the carrier at {}, but node {} does, so its calls are moved where their regions allow it",
        path.peer, path.witness
    )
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
