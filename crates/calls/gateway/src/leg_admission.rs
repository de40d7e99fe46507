//! Shares the RTP ports and the call capacity of a gateway among projects, and keeps ports free for emergency calls.
//!
//! A *leg* is one SIP call with its port. A customer's project must leave as much free as it has, up to an eighth of the
//! node. The default project is the operator's, and may fill the node.

use std::sync::Mutex;
use std::time::Instant;

use tandem_limits::{ProjectShares, Rate, RecentMap, TokenBucket, units_to_leave};
use tandem_model::{PoolOwner, ProjectId, ReasonCode};
use tandem_pools::{Permit, Pool, PoolKind};
use tandem_tasks::lock;

use crate::services::Services;

/// An emergency call has one leg to its phone, and one to the carrier.
const PORTS_PER_CALL: usize = 2;
/// One port in this many is reserved.
const RESERVED_PART: usize = 50;
/// A small range still has room for the emergency calls of two accounts.
const MIN_RESERVED: usize = 2 * PORTS_PER_CALL;
/// The most projects whose rate of ended legs is remembered. A busy one is always among the latest.
const MAX_PROJECTS: usize = 4096;

/// Decides whether a new leg may begin.
pub(crate) struct LegAdmission {
    ports: usize,
    max_calls: usize,
    /// The ports that only emergency calls get.
    reserved: usize,
    emergencies_by_account: Pool,
    emergencies_by_project: Pool,
    customers: Mutex<CustomerLegs>,
}

struct CustomerLegs {
    live: ProjectShares,
    ended: RecentMap<ProjectId, TokenBucket>,
}

/// Counts the leg of an emergency call for its account or PBX, and for its project, until it is dropped.
pub(crate) struct EmergencyPermit {
    _of_account: Permit,
    _of_project: Option<Permit>,
}

/// Why a leg is not admitted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Shortage {
    Ports,
    Calls,
}

impl Shortage {
    pub(crate) fn reason(self) -> ReasonCode {
        match self {
            Self::Ports => ReasonCode::NoPort,
            Self::Calls => ReasonCode::Overloaded,
        }
    }

    pub(crate) fn text(self) -> &'static str {
        match self {
            Self::Ports => "all RTP ports are in use",
            Self::Calls => {
                "the gateway is nearly full, and this project has its share of the calls"
            }
        }
    }
}

impl LegAdmission {
    pub(crate) fn new(ports: usize, max_calls: usize) -> Self {
        Self {
            ports,
            max_calls,
            reserved: (ports / RESERVED_PART).max(MIN_RESERVED).min(ports / 2),
            emergencies_by_account: Pool::new(PoolKind::EmergencyPorts, ports),
            emergencies_by_project: Pool::new(PoolKind::EmergencyPorts, ports),
            customers: Mutex::new(CustomerLegs {
                live: ProjectShares::default(),
                ended: RecentMap::new(MAX_PROJECTS),
            }),
        }
    }

    /// Counts a leg that begins, or that has moved here.
    pub(crate) fn add(&self, project: ProjectId) {
        if !project.is_default() {
            lock(&self.customers).live.add(project);
        }
    }

    pub(crate) fn remove(&self, project: ProjectId, now: Instant) {
        if !project.is_default() {
            let mut customers = lock(&self.customers);
            customers.live.remove(project);
            customers.ended.entry(project).take(self.busy_rate(), now);
        }
    }

    /// `in_emergency` is the id of the account, or of the PBX's trunk, whose emergency call the leg belongs to. `calls` is
    /// the number of the node's legs.
    pub(crate) fn admit(
        &self,
        project: ProjectId,
        in_emergency: Option<&str>,
        calls: usize,
        services: &Services,
        now: Instant,
    ) -> Result<Option<EmergencyPermit>, Shortage> {
        // A cluster in which nobody can make an emergency call reserves nothing.
        let routing = services.plane.cluster_routing();
        let catalog = routing.catalog();
        let has_callers = catalog.has_any_account() || catalog.has_any_dial_out_rule();
        let reserved = if has_callers { self.reserved } else { 0 };
        let ports_to_leave = reserved + self.ports_to_leave(project, now);
        let shortage =
            if ports_to_leave > 0 && !services.media.has_more_free_ports_than(ports_to_leave) {
                Some(Shortage::Ports)
            } else {
                let vacancy = usize::try_from(services.capacity().vacancy()).unwrap_or(usize::MAX);
                self.is_at_share_of_calls(project, calls, vacancy)
                    .then_some(Shortage::Calls)
            };
        match in_emergency {
            Some(account) => self
                .admit_emergency(project, account, shortage.is_none())
                .map(Some)
                .ok_or(Shortage::Ports),
            None => shortage.map_or(Ok(None), Err),
        }
    }

    /// The ports that a project must leave to the others, beside the reserved ones.
    fn ports_to_leave(&self, project: ProjectId, now: Instant) -> usize {
        if project.is_default() {
            return 0;
        }
        let customers = lock(&self.customers);
        // A port is in quarantine after its call, so many short calls can take all ports while few of them are live.
        let mut ended = customers.ended.get(&project).copied().unwrap_or_default();
        let is_busy = !ended.take_many(self.eighth_of_ports(), self.busy_rate(), now);
        let held = if is_busy {
            self.ports
        } else {
            customers.live.count(project)
        };
        units_to_leave(held, self.ports)
    }

    /// A project is busy while its ended legs have emptied half of a bucket with this rate. During the default quarantine
    /// of 2 s, they then occupy at least an eighth of the ports.
    fn busy_rate(&self) -> Rate {
        Rate::per_second(self.eighth_of_ports(), 2 * self.eighth_of_ports())
    }

    fn eighth_of_ports(&self) -> u32 {
        u16::try_from(self.ports.div_ceil(8))
            .unwrap_or(u16::MAX)
            .into()
    }

    /// `vacancy` is the number of further calls that the load of the media threads allows.
    fn is_at_share_of_calls(&self, project: ProjectId, calls: usize, vacancy: usize) -> bool {
        let free = self.max_calls.saturating_sub(calls).min(vacancy);
        !project.is_default()
            && free <= units_to_leave(lock(&self.customers).live.count(project), calls + free)
    }

    /// `has_spare` if an ordinary call of the project would be admitted.
    fn admit_emergency(
        &self,
        project: ProjectId,
        account: &str,
        has_spare: bool,
    ) -> Option<EmergencyPermit> {
        let owner = project.pool_owner("");
        let acquire = |pool: &Pool, owner: &PoolOwner, max_without_spare: usize| {
            let max_ports = if has_spare {
                self.ports / 2
            } else {
                max_without_spare
            };
            pool.try_acquire_up_to(owner, max_ports.max(PORTS_PER_CALL))
        };
        // The reserved ports are for the first emergency call of each account.
        let of_account = acquire(
            &self.emergencies_by_account,
            &owner.part(account),
            PORTS_PER_CALL,
        )?;
        let of_project = if project.is_default() {
            None
        } else {
            // A customer can create any number of accounts, so together they get half of what is kept for others.
            let kept = units_to_leave(self.reserved, self.max_calls);
            Some(acquire(&self.emergencies_by_project, &owner, kept / 2)?)
        };
        Some(EmergencyPermit {
            _of_account: of_account,
            _of_project: of_project,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const PORTS: usize = 60;

    struct Node {
        admission: LegAdmission,
        legs: Vec<Option<EmergencyPermit>>,
    }

    impl Node {
        fn new() -> Self {
            Self {
                admission: LegAdmission::new(PORTS, 10_000),
                legs: Vec::new(),
            }
        }

        /// Adds legs until one is rejected, and returns their number.
        fn fill(&mut self, project: ProjectId, in_emergency: Option<u128>) -> usize {
            let admission = &self.admission;
            let account = in_emergency.map(|number| number.to_string());
            let before = self.legs.len();
            loop {
                let kept = admission.reserved + admission.ports_to_leave(project, Instant::now());
                let has_spare = PORTS - self.legs.len() > kept;
                let leg = match &account {
                    Some(account) => admission
                        .admit_emergency(project, account, has_spare)
                        .map(Some),
                    None => has_spare.then_some(None),
                };
                let Some(leg) = leg else {
                    return self.legs.len() - before;
                };
                admission.add(project);
                self.legs.push(leg);
            }
        }
    }

    #[test]
    fn emergency_calls_of_one_account_leave_ports() {
        let mut node = Node::new();
        let taken =
            [Some(1), None, Some(1), Some(2)].map(|account| node.fill(ProjectId::DEFAULT, account));
        assert_eq!(taken, [30, 26, 0, PORTS_PER_CALL]);
    }

    #[test]
    fn accounts_of_one_project_leave_ports() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut node = Node::new();
        let taken = [Some(1), Some(2), None, Some(3)].map(|account| node.fill(bob, account));
        assert_eq!(taken, [30, 0, 18, 0]);
        assert_eq!(node.fill(ann, None), 4);
        assert_eq!(node.fill(ann, Some(4)), PORTS_PER_CALL);
    }

    #[test]
    fn short_calls_of_one_project_leave_ports() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let admission = LegAdmission::new(PORTS, 10_000);
        let now = Instant::now();
        for project in [bob; 20].into_iter().chain([ann]) {
            admission.add(project);
            admission.remove(project, now);
        }
        assert_eq!(
            [ann, bob].map(|project| admission.ports_to_leave(project, now)),
            [0, 8]
        );
        assert_eq!(
            admission.ports_to_leave(bob, now + Duration::from_secs(2)),
            0
        );
    }

    #[test]
    fn calls_of_one_project_leave_capacity() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        for (max_calls, vacancy) in [(80, usize::MAX), (10_000, 10)] {
            let admission = LegAdmission::new(5_000, max_calls);
            (0..70).for_each(|_| admission.add(bob));
            assert!(admission.is_at_share_of_calls(bob, 70, vacancy));
            assert!(!admission.is_at_share_of_calls(ann, 70, vacancy));
        }
    }
}
