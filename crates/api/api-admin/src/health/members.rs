//! Judges the members of the cluster, from the status that `ClusterStatus` would return.

use std::collections::BTreeMap;

use tandem_api_base::messages::to_wire::timestamp;
use tandem_health::{Check, Problem};
use tandem_model::ProjectId;
use tandem_wire::admin::{ClusterMember, ClusterStatusResponse, FloatingIp};

/// Clocks that follow NTP differ by much less.
const MAX_SKEW_SECONDS: f32 = 2.0;
/// A disk is nearly full with less than a twentieth of it free, or with fewer free bytes than this.
const MIN_FREE_BYTES: u64 = 256 << 20;
/// Longer than an election between regions takes.
const MAX_STALENESS_MS: u64 = 10_000;
/// The fewest voters that outlast the loss of one.
const MIN_VOTERS: usize = 3;

/// The problems that each node reports of itself.
pub(super) fn local(status: &ClusterStatusResponse) -> Vec<Problem> {
    let mut problems = Vec::new();
    if !status.write_obstacle.is_empty() {
        problems.push(Problem::new(Check::WritesPaused, &status.write_obstacle));
    } else if status.staleness_ms > Some(MAX_STALENESS_MS) {
        let text = "the node receives the cluster's changes late";
        problems.push(Problem::new(Check::NodeBehind, text));
    }
    if !status.certificate_problem.is_empty() {
        let problem = Problem::new(Check::Certificate, &status.certificate_problem);
        problems.push(problem.with_remedy("See `tandem cluster status` at that node."));
    }
    let own = status
        .members
        .iter()
        .find(|member| member.node_id == status.node_id);
    problems.extend(own.and_then(expired_certificate));
    problems.extend(own.and_then(full_disk));
    problems
}

/// The problems that any node can see. `running` says for each other member whether the failure detector hears it.
pub(super) fn shared(
    status: &ClusterStatusResponse,
    running: &BTreeMap<u64, bool>,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    for member in &status.members {
        let is_running = running.get(&member.node_id) != Some(&false);
        problems.extend(unready(member, is_running));
        if !member.notice.is_empty() {
            let text = format!("node {} needs attention: {}", member.node_id, member.notice);
            problems.push(Problem::new(Check::MemberNeedsAttention, text).with_remedy(""));
        }
        problems.extend(skewed_clock(member, status.node_id));
    }
    problems.extend(all_drained(&status.members, running));
    problems.extend(too_few_voters(&status.members));
    problems.extend(status.floating_ips.iter().filter_map(misplaced_address));
    problems
}

/// The problems for the nodes that have not reported their own. `project` is that of the requester.
pub(super) fn not_asked(
    unasked: &[u64],
    running: &BTreeMap<u64, bool>,
    project: ProjectId,
) -> Vec<Problem> {
    if !project.is_default() && !unasked.is_empty() {
        let text = "some nodes have not reported their problems";
        let problem = Problem::new(Check::MemberNotAsked, text).in_project(project);
        return vec![problem.with_remedy("Try again, and tell the operator if it lasts.")];
    }
    // The others are reported as away.
    unasked
        .iter()
        .filter(|node| running.get(node) == Some(&true))
        .map(|node| format!("node {node} has not reported its problems"))
        .map(|text| Problem::new(Check::MemberNotAsked, text))
        .collect()
}

fn unready(member: &ClusterMember, is_running: bool) -> Option<Problem> {
    let id = member.node_id;
    let state = match &member.load {
        Some(load) if is_running => load.state.as_str(),
        Some(_) | None => "away",
    };
    let not_ready = || Problem::new(Check::MemberNotReady, format!("node {id} is {state}"));
    Some(match state {
        "ready" => return None,
        "away" => Problem::new(Check::MemberAway, format!("node {id} is away")),
        "draining" => not_ready().with_remedy(format!(
            "It takes no new calls. Unless it is stopping, run `tandem cluster undrain {id}`."
        )),
        "full" => not_ready().with_remedy("Add a gateway, or raise limits.calls."),
        _ => not_ready(),
    })
}

fn all_drained(members: &[ClusterMember], running: &BTreeMap<u64, bool>) -> Option<Problem> {
    let states: Vec<_> = members
        .iter()
        .filter(|member| running.get(&member.node_id) != Some(&false))
        // A node outside a cluster has no roles.
        .filter(|member| member.roles.is_empty() || member.roles.iter().any(|one| one == "gateway"))
        .filter_map(|member| Some(member.load.as_ref()?.state.as_str()))
        .filter(|state| *state != "away")
        .collect();
    (!states.is_empty() && states.iter().all(|state| *state == "draining")).then(|| {
        let text = "no node takes new calls, because every running gateway is drained";
        Problem::new(Check::AllDrained, text)
    })
}

fn skewed_clock(member: &ClusterMember, own_id: u64) -> Option<Problem> {
    let seconds = member.clock_skew_ms?.abs() / 1000.0;
    (seconds > MAX_SKEW_SECONDS).then(|| {
        let other = member.node_id;
        let text = format!("the clocks of node {own_id} and node {other} differ by {seconds:.0} s");
        Problem::new(Check::ClockSkew, text)
    })
}

fn too_few_voters(members: &[ClusterMember]) -> Option<Problem> {
    let voters = members.iter().filter(|member| member.is_voter).count();
    (members.len() > 1 && voters < MIN_VOTERS).then(|| {
        let text = format!(
            "only {voters} of {} nodes can vote, so the loss of one voter stops all changes",
            members.len()
        );
        Problem::new(Check::TooFewVoters, text)
    })
}

fn misplaced_address(floating: &FloatingIp) -> Option<Problem> {
    let ip = &floating.ip;
    Some(match floating.holder_ids.as_slice() {
        [_] => return None,
        [] => Problem::new(
            Check::FloatingIpMissing,
            format!(
                "no running node has {ip}, which belongs on one of these nodes: {}",
                list(&floating.candidate_ids)
            ),
        ),
        holders => Problem::new(
            Check::FloatingIpShared,
            format!("several nodes have {ip} ({})", list(holders)),
        ),
    })
}

fn expired_certificate(member: &ClusterMember) -> Option<Problem> {
    let expires_at = member.certificate.as_ref()?.expires_at.as_ref()?;
    (expires_at.seconds < timestamp(tandem_telemetry::now()).seconds).then(|| {
        let text = "the node's certificate for the other nodes has expired";
        Problem::new(Check::CertificateExpired, text)
            .with_remedy("See `tandem cluster status` at that node.")
    })
}

fn full_disk(member: &ClusterMember) -> Option<Problem> {
    let load = member.load.as_ref()?;
    let free = load.disk_free_bytes?;
    (free < MIN_FREE_BYTES.max(load.disk_total_bytes? / 20)).then(|| {
        let id = member.node_id;
        let text = format!("the disk of node {id} has only {} MiB free", free >> 20);
        Problem::new(Check::DiskNearlyFull, text)
    })
}

fn list(node_ids: &[u64]) -> String {
    let ids: Vec<_> = node_ids.iter().map(u64::to_string).collect();
    ids.join(", ")
}

#[cfg(test)]
mod tests {
    use tandem_wire::admin::{NodeCertificate, NodeLoad};

    use super::*;

    /// Three sound voters, as node 1 sees them.
    fn cluster() -> ClusterStatusResponse {
        let member = |node_id| ClusterMember {
            node_id,
            is_voter: true,
            clock_skew_ms: Some(40.0),
            load: Some(NodeLoad {
                state: "ready".to_owned(),
                disk_free_bytes: Some(6 << 30),
                disk_total_bytes: Some(100 << 30),
                ..NodeLoad::default()
            }),
            ..ClusterMember::default()
        };
        ClusterStatusResponse {
            node_id: 1,
            members: (1..=3).map(member).collect(),
            floating_ips: vec![FloatingIp {
                holder_ids: vec![1],
                ..FloatingIp::default()
            }],
            ..ClusterStatusResponse::default()
        }
    }

    fn checks_after(change: impl FnOnce(&mut ClusterStatusResponse)) -> Vec<Check> {
        let mut status = cluster();
        change(&mut status);
        local(&status)
            .into_iter()
            .chain(shared(&status, &BTreeMap::new()))
            .map(|problem| problem.check)
            .collect()
    }

    fn own_load(status: &mut ClusterStatusResponse) -> &mut NodeLoad {
        status.members[0].load.get_or_insert_default()
    }

    #[test]
    fn floating_address_needs_exactly_one_holder() {
        let held_by = |ids| checks_after(|status| status.floating_ips[0].holder_ids = ids);
        assert_eq!(held_by(vec![]), [Check::FloatingIpMissing]);
        assert_eq!(held_by(vec![2]), []);
        assert_eq!(held_by(vec![1, 2]), [Check::FloatingIpShared]);
    }

    #[test]
    fn away_node_skewed_clock_and_full_disk() {
        let away = checks_after(|status| status.members[1].load = None);
        assert_eq!(away, [Check::MemberAway]);
        let skewed = checks_after(|status| status.members[1].clock_skew_ms = Some(-9000.0));
        assert_eq!(skewed, [Check::ClockSkew]);
        let full = checks_after(|status| own_load(status).disk_free_bytes = Some(4 << 30));
        assert_eq!(full, [Check::DiskNearlyFull]);
    }

    #[test]
    fn own_certificate_is_critical_once_it_has_expired() {
        for (unix_nanos, checks) in [(1, vec![Check::CertificateExpired]), (u64::MAX, vec![])] {
            let certificate = NodeCertificate {
                expires_at: Some(timestamp(tandem_model::Timestamp { unix_nanos })),
                ..NodeCertificate::default()
            };
            let found = checks_after(|status| status.members[0].certificate = Some(certificate));
            assert_eq!(found, checks);
        }
    }

    #[test]
    fn ended_process_is_away_before_its_heartbeat_expires() {
        let running = BTreeMap::from([(2, false), (3, true)]);
        assert_eq!(shared(&cluster(), &running)[0].text, "node 2 is away");
        let unasked = not_asked(&[2, 3], &running, ProjectId::DEFAULT);
        assert_eq!(unasked.len(), 1);
        assert!(unasked[0].text.starts_with("node 3 "));
    }

    #[test]
    fn only_a_single_node_may_lack_three_voters() {
        let demoted = checks_after(|status| status.members[1].is_voter = false);
        assert_eq!(demoted, [Check::TooFewVoters]);
        assert_eq!(checks_after(|status| status.members.truncate(1)), []);
    }
}
