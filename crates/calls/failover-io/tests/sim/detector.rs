//! A model of the failure detector.

use std::time::Duration;

use tandem_failover::{Health, Member, NodeId};

use crate::floating::floating_ips;
use crate::network::{region_name, region_of, round_trip};

/// The time between two probes.
pub(crate) const PROBE_INTERVAL: Duration = Duration::from_millis(250);

/// The outcome of one probe.
pub(crate) enum Probe {
    Answered { incarnation: u64 },
    Refused,
    Unanswered,
}

/// One node's view of another.
pub(crate) struct Detector {
    pub(crate) member: Member,
    missed: u32,
}

impl Detector {
    pub(crate) fn new(own: NodeId, other: NodeId, has_floating_ip: bool) -> Self {
        let member = Member {
            region: Some(region_name(region_of(other))),
            is_gateway: crate::world::is_gateway(other),
            is_draining: false,
            floating_ips: floating_ips(other, has_floating_ip),
            health: Health::Silent,
            incarnation: None,
            round_trip: round_trip(own, other),
        };
        Self { member, missed: 0 }
    }

    /// Returns whether the verdict has changed.
    pub(crate) fn handle(&mut self, probe: &Probe) -> bool {
        let before = (self.member.health, self.member.incarnation);
        match *probe {
            Probe::Answered { incarnation } => {
                self.missed = 0;
                self.member.health = Health::Alive;
                self.member.incarnation = Some(incarnation);
            }
            Probe::Refused => self.member.health = Health::Dead,
            Probe::Unanswered => {
                self.missed += 1;
                let limit = 4 * PROBE_INTERVAL + 5 * self.member.round_trip;
                if self.member.health == Health::Alive && self.missed * PROBE_INTERVAL >= limit {
                    self.member.health = Health::Silent;
                }
            }
        }
        before != (self.member.health, self.member.incarnation)
    }
}
