//! Measures which calls of this process would survive its failure.
//!
//! A call is *protected* while a standby has confirmed a copy from which it can continue the call, and has answered lately.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_model::{CallId, Residency};

use crate::own::OwnCalls;
use crate::standbys::Standbys;
use crate::{Health, Members, NodeId};

/// The time between two measurements, each of which reads all calls.
const INTERVAL: Duration = Duration::from_millis(500);
/// A call is overdue after this many measurements in a row, which is longer than the change to another standby takes. They
/// are counted, so that a pause of this process makes no call overdue.
const MAX_UNPROTECTED: u32 = 10;

/// The standbys that can continue one call now.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CallProtection {
    /// In the order in which they take over.
    pub standbys: Vec<NodeId>,
    /// Whether one of them is in another region.
    pub has_far_standby: bool,
}

/// How well the calls of this process are protected.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Protection {
    /// By any other gateway.
    pub standby: Coverage,
    /// By a gateway in another region.
    pub far_standby: Coverage,
}

/// The protection by one kind of standby.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Coverage {
    /// Whether such a standby works, and no call is overdue. Also true without calls, if they would be copied.
    pub is_working: bool,
    /// The answered calls that no such standby can continue.
    pub unprotected: usize,
    /// Those that have been unprotected for 5 s, although such a gateway is running where they may be.
    pub overdue: usize,
}

/// The result of the last measurement.
#[derive(Default)]
pub(crate) struct Meter {
    measures_at: Option<Instant>,
    any: Unprotected,
    far: Unprotected,
}

#[derive(Default)]
struct Unprotected {
    calls: usize,
    /// The calls that a running gateway could protect, each with the measurements in a row in which none did.
    avoidable: BTreeMap<CallId, u32>,
}

impl Unprotected {
    fn add(&mut self, id: &CallId, is_avoidable: bool, before: &Self) {
        self.calls += 1;
        if is_avoidable {
            let count = before.avoidable.get(id).copied().unwrap_or_default();
            self.avoidable.insert(id.clone(), count.saturating_add(1));
        }
    }

    fn coverage(&self, has_standby: bool) -> Coverage {
        let counts = self.avoidable.values();
        let overdue = counts.filter(|count| **count > MAX_UNPROTECTED).count();
        Coverage {
            is_working: has_standby && overdue == 0,
            unprotected: self.calls,
            overdue,
        }
    }
}

impl Meter {
    /// Measures if that is due. `gap_limit` is as in [`Standbys::holders`].
    pub(crate) fn advance(
        &mut self,
        own: &OwnCalls,
        standbys: &Standbys,
        members: &Members,
        gap_limit: Duration,
        now: Instant,
    ) {
        // An idle gateway has no timer, so the end of its last call must count at once.
        if !own.is_empty() && self.measures_at.is_some_and(|at| now < at) {
            return;
        }
        let before = std::mem::take(self);
        self.measures_at = Some(now + INTERVAL);
        for (id, call) in own.iter() {
            if call.continuable_since.is_none() {
                continue;
            }
            let holders = || standbys.holders(id, call, members, gap_limit, now);
            if holders().any(|node| !members.is_near(node)) {
                continue;
            }
            let allowed = || allowed_gateways(&call.copy.saved.residency, members);
            let has_far_gateway = allowed().any(|node| !members.is_near(node));
            self.far.add(id, has_far_gateway, &before.far);
            if holders().next().is_none() {
                self.any.add(id, allowed().next().is_some(), &before.any);
            }
        }
    }

    pub(crate) fn protection(&self, standbys: &Standbys, members: &Members) -> Protection {
        let has_far_standby = standbys.usable().any(|node| !members.is_near(node));
        Protection {
            standby: self.any.coverage(standbys.usable().next().is_some()),
            far_standby: self.far.coverage(has_far_standby),
        }
    }
}

fn allowed_gateways(residency: &Residency, members: &Members) -> impl Iterator<Item = NodeId> {
    members
        .others
        .iter()
        .filter(|(_, member)| member.is_gateway && member.health == Health::Alive)
        .filter(|(_, member)| residency.allows(member.region.as_ref()))
        .map(|(node, _)| *node)
}
