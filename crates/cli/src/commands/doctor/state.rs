//! The checks that need only the API.

use std::collections::BTreeSet;

use chrono::TimeDelta;
use tandem_wire::admin::{
    ClusterMember, ClusterStatusRequest, ClusterStatusResponse, DiagnoseRequest, DiagnoseResponse,
    FloatingIp, GetCallStatsResponse, ListTrunkHealthRequest, TrunkHealth,
};

use super::applications;
use super::report::Check;
use crate::client::methods;
use crate::output::table::plain;
use crate::{Client, ClientError, age};

/// Clocks that follow NTP differ by much less.
const MAX_SKEW_SECONDS: f32 = 2.0;
/// A disk is nearly full with less than a twentieth of it free, or with fewer free bytes than this.
const MIN_FREE_BYTES: u64 = 256 << 20;

/// The answers of one node.
#[derive(Default)]
pub(super) struct State {
    node: DiagnoseResponse,
    cluster: ClusterStatusResponse,
    trunks: Vec<TrunkHealth>,
    /// The statistics of the latest calls, by rule.
    recent_calls: GetCallStatsResponse,
    /// The least difference between the clocks of the node and of this machine.
    skew: TimeDelta,
}

impl State {
    pub(super) fn fetch(client: &Client) -> Result<Self, ClientError> {
        let before = age::now();
        let node = client.call(&methods::DIAGNOSE, &DiagnoseRequest {})?;
        let time = node.time.and_then(age::from_timestamp).unwrap_or(before);
        Ok(Self {
            skew: (time - age::now()).max(before - time),
            node: (*node).clone(),
            cluster: (*client.call(&methods::CLUSTER_STATUS, &ClusterStatusRequest {})?).clone(),
            recent_calls: (*client.call(
                &methods::GET_CALL_STATS,
                &applications::request(time, node.all_projects),
            )?)
            .clone(),
            trunks: client
                .call(
                    &methods::LIST_TRUNK_HEALTH,
                    &ListTrunkHealthRequest {
                        all_projects: node.all_projects,
                        ..ListTrunkHealthRequest::default()
                    },
                )?
                .items
                .clone(),
        })
    }

    pub(super) fn node(&self) -> &DiagnoseResponse {
        &self.node
    }

    pub(super) fn checks(&self) -> Vec<Check> {
        let members = &self.cluster.members;
        let calls: u32 = members
            .iter()
            .filter_map(|member| Some(member.load.as_ref()?.calls))
            .sum();
        let carriers: BTreeSet<_> = self.trunks.iter().filter_map(failing_trunk).collect();
        [
            Check::each(
                "nodes",
                members.iter().filter_map(unwell_member),
                format!("ready: {}; live calls: {calls}", members.len()),
            ),
            self.cluster.floating_ips.iter().map(floating_ip).collect(),
            Check::each(
                "log",
                self.log_problems(),
                format!("changes are recorded; revision {}", self.cluster.revision),
            ),
            Check::each("clocks", self.clock_problems(), "they agree"),
            Check::each(
                "disk",
                members.iter().filter_map(full_disk),
                "there is free space",
            ),
            self.findings("settings", "no warnings"),
            self.findings("certificate", "none needs attention"),
            self.findings("keys", "no problem that this role may see"),
            self.findings("trunks", "each inbound trunk has addresses or a password"),
            Check::each("carriers", carriers, "no outbound trunk is failing"),
            applications::checks(&self.recent_calls),
            self.findings("rules", "their agents, accounts and sounds are there"),
        ]
        .concat()
    }

    fn findings(&self, subject: &str, otherwise: &str) -> Vec<Check> {
        let problems = self
            .node
            .findings
            .iter()
            .filter(|finding| finding.subject == subject)
            .map(|finding| finding.text.clone());
        Check::each(subject, problems, otherwise)
    }

    fn log_problems(&self) -> impl Iterator<Item = String> {
        [
            &self.cluster.write_obstacle,
            &self.cluster.certificate_problem,
        ]
        .into_iter()
        .filter(|problem| !problem.is_empty())
        .map(|problem| format!("{problem}: see `tandem cluster status`"))
    }

    fn clock_problems(&self) -> impl Iterator<Item = String> {
        self.cluster.members.iter()
            .filter_map(|member| Some((format!("node {}", member.node_id), member.clock_skew_ms?.abs() / 1000.0)))
            .chain([("this machine".to_owned(), self.skew.as_seconds_f32())])
            .filter(|(_, seconds)| *seconds > MAX_SKEW_SECONDS)
            .map(|(other, seconds)| {
                format!("the clocks of node {} and {other} differ by {seconds:.0} s: run `timedatectl set-ntp true` on both", self.cluster.node_id)
            })
    }
}

fn unwell_member(member: &ClusterMember) -> Option<String> {
    let id = member.node_id;
    let problem = match member.load.as_ref().map_or("away", |load| &load.state) {
        _ if !member.notice.is_empty() => format!("needs attention: {}", member.notice),
        "ready" => return None,
        "away" => format!("is away: start it, or run `tandem cluster remove {id}`"),
        "draining" => format!("is draining, and takes no calls: run `tandem cluster undrain {id}`"),
        "full" => "is full: add a gateway, or raise limits.calls".to_owned(),
        state => format!("is {state}: see its log"),
    };
    Some(format!("node {id} {problem}"))
}

fn floating_ip(floating: &FloatingIp) -> Check {
    let ip = &floating.ip;
    let outcome = match floating.holder_ids.as_slice() {
        [holder] => Ok(format!("node {holder} has {ip}")),
        [] => Err(format!(
            "no running node has {ip}: check keepalived, or the program that moves the address, on these nodes: {}",
            plain(&floating.candidate_ids)
        )),
        holders => Err(format!(
            "several nodes have {ip} ({}): remove it from all but one, and check that VRRP passes between their hosts",
            plain(holders)
        )),
    };
    Check::new("floating IP", outcome)
}

fn full_disk(member: &ClusterMember) -> Option<String> {
    let load = member.load.as_ref()?;
    let free = load.disk_free_bytes?;
    (free < MIN_FREE_BYTES.max(load.disk_total_bytes? / 20)).then(|| {
        format!("the disk of node {} has only {} MiB free: enlarge it, or keep records and recordings for a shorter time", member.node_id, free >> 20)
    })
}

fn failing_trunk(trunk: &TrunkHealth) -> Option<String> {
    let is_failing = trunk.failure.is_some()
        || !trunk.fault.is_empty()
        || trunk.targets.iter().any(|target| target.state == "down")
        || trunk
            .registration
            .as_ref()
            .is_some_and(|registration| registration.state == "failed");
    let problem = format!(
        "trunk {} has a failing server, registration or calls",
        trunk.trunk_id
    );
    is_failing.then(|| match trunk.project.as_str() {
        "" | "default" => format!("{problem}: see `tandem trunk health`"),
        project => {
            format!("project {project}: {problem}: see `tandem trunk health --project {project}`")
        }
    })
}

#[cfg(test)]
mod tests {
    use tandem_wire::admin::NodeLoad;

    use super::*;

    #[test]
    fn floating_address_needs_exactly_one_holder() {
        for (holder_ids, has_failed) in [(vec![], true), (vec![1], false), (vec![1, 2], true)] {
            let mut state = State::default();
            state.cluster.floating_ips.push(FloatingIp {
                holder_ids,
                ..FloatingIp::default()
            });
            assert_eq!(state.checks().iter().any(Check::has_failed), has_failed);
        }
    }

    #[test]
    fn away_node_skewed_clock_and_full_disk() {
        for (state, skew_ms, free_gib, problems) in [
            ("ready", 40.0, 6, 0),
            ("away", 40.0, 6, 1),
            ("ready", -9000.0, 6, 1),
            ("ready", 40.0, 4, 1),
        ] {
            let load = NodeLoad {
                state: state.to_owned(),
                disk_free_bytes: Some(free_gib << 30),
                disk_total_bytes: Some(100 << 30),
                ..NodeLoad::default()
            };
            let mut state = State::default();
            state.cluster.members.push(ClusterMember {
                load: Some(load),
                clock_skew_ms: Some(skew_ms),
                ..ClusterMember::default()
            });
            let checks = state.checks();
            assert_eq!(
                checks.iter().filter(|check| check.has_failed()).count(),
                problems,
                "{checks:?}"
            );
        }
    }
}
