//! Says where each *part* of a call would be, once its gateway is known: signalling, room, agent, recording, the two
//! copies for failover, and records. The call's *residency* is the set of regions that none of these may leave. Only
//! *explain* uses this.
//!
//! The answer names regions and not nodes, because the node of a room or a copy is chosen when the call begins.

use std::collections::BTreeSet;

use tandem_model::{ReasonCode, Region, Residency};

use crate::placement::{GatewayState, GatewayView, Placement, Unplaced};

/// The cluster as the explaining node sees it.
#[derive(Clone, Debug)]
pub struct Survey {
    /// All gateways.
    pub gateways: Vec<GatewayView>,
    /// The servers that could have the call's room.
    pub rooms: RoomServers,
    /// The regions with a free worker for the call's agent.
    pub workers: BTreeSet<Region>,
    /// Whether calls are copied for failover.
    pub has_failover: bool,
}

/// The servers that have rooms.
#[derive(Clone, Debug)]
pub enum RoomServers {
    /// Nodes in these regions.
    Nodes(BTreeSet<Region>),
    /// An external LiveKit server, whose region is `None` unless the operator has named it.
    External(Option<Region>),
}

/// One part of a call, and its place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Part {
    /// The name in the API, such as `room`.
    pub name: &'static str,
    /// One region, or several if the choice falls only when the call begins. Empty if the part would be missing.
    pub regions: Vec<Region>,
    /// The reason in words, short enough for a column of a table.
    pub why: &'static str,
}

impl Part {
    fn new(
        name: &'static str,
        regions: impl IntoIterator<Item = Region>,
        why: &'static str,
    ) -> Self {
        Self {
            name,
            regions: regions.into_iter().collect(),
            why,
        }
    }
}

impl Survey {
    /// The parts of a call at this gateway.
    ///
    /// # Errors
    /// [`Unplaced`] if the call would be refused, because its room cannot be within its regions.
    pub fn parts(&self, gateway: &Placement, residency: &Residency) -> Result<Vec<Part>, Unplaced> {
        let home = gateway.region.as_ref();
        let room = self.room(home, residency)?;
        let agent = self.agent(&room.regions, residency);
        let recording = Part::new(
            "recording",
            room.regions.clone(),
            "the server of the room writes it",
        );
        let [standby, second_copy] = self.copies(gateway, residency);
        Ok(vec![
            Part::new("signalling", home.cloned(), "the gateway has SIP and RTP"),
            room,
            agent,
            recording,
            standby,
            second_copy,
            Part::new(
                "records",
                home.cloned(),
                "the gateway keeps the record and the trace",
            ),
        ])
    }

    fn room(&self, home: Option<&Region>, residency: &Residency) -> Result<Part, Unplaced> {
        let refused = |text: String| Unplaced {
            reason: ReasonCode::OutsideRegions,
            text,
        };
        let part = |regions: Vec<Region>, why| Ok(Part::new("room", regions, why));
        let regions = match &self.rooms {
            RoomServers::External(region) if residency.allows(region.as_ref()) => {
                return part(Vec::from_iter(region.clone()), "the LiveKit server has it");
            }
            RoomServers::External(_) => return Err(refused(external_rooms_text(residency))),
            RoomServers::Nodes(regions) => allowed(regions, residency),
        };
        if let Some(home) = home.filter(|home| regions.contains(home)) {
            return part(
                vec![home.clone()],
                "a new room opens in the region of its gateway",
            );
        }
        if regions.is_empty() && residency.is_restricted() {
            return Err(refused(format!(
                "the call never leaves {residency}, and no node there has the role rooms"
            )));
        }
        part(regions, "the gateway's region has no node with rooms")
    }

    fn agent(&self, room: &[Region], residency: &Residency) -> Part {
        let part = |regions: Vec<Region>, why| Part::new("agent", regions, why);
        if matches!(self.rooms, RoomServers::External(_)) {
            return part(Vec::new(), "the LiveKit server chooses the worker");
        }
        let workers = allowed(&self.workers, residency);
        if room.iter().all(|region| workers.contains(region)) && !room.is_empty() {
            return part(room.to_vec(), "a worker is free in the room's region");
        }
        if !workers.is_empty() {
            return part(workers, "the free worker that is nearest to the room");
        }
        if self.workers.is_empty() {
            return part(workers, "no worker is free");
        }
        part(workers, "no free worker is in an allowed region")
    }

    /// The standby and the second copy.
    fn copies(&self, gateway: &Placement, residency: &Residency) -> [Part; 2] {
        let standby = |regions: Vec<Region>, why| Part::new("standby", regions, why);
        let second = |regions: Vec<Region>, why| Part::new("second copy", regions, why);
        if !self.has_failover {
            let why = "failover is disabled";
            return [standby(Vec::new(), why), second(Vec::new(), why)];
        }
        let others = self
            .gateways
            .iter()
            .filter(|other| other.node != gateway.node)
            .filter(|other| matches!(other.state, GatewayState::Ready(_)))
            .filter_map(|other| other.region.clone())
            .collect();
        let (near, far): (Vec<_>, Vec<_>) = allowed(&others, residency)
            .into_iter()
            .partition(|region| Some(region) == gateway.region.as_ref());
        let none = "no further gateway runs in an allowed region";
        if near.is_empty() && far.is_empty() {
            return [standby(near, none), second(far, none)];
        }
        if near.is_empty() {
            return [
                standby(far, "the gateway is alone in its region"),
                second(near, "the standby is in another region already"),
            ];
        }
        let why = if far.is_empty() {
            none
        } else {
            "a gateway in another region"
        };
        [
            standby(near, "another gateway in the same region"),
            second(far, why),
        ]
    }
}

/// Why a call with these regions cannot enter a room of the external LiveKit server.
#[must_use]
pub fn external_rooms_text(residency: &Residency) -> String {
    format!(
        "the call never leaves {residency}, and the LiveKit server is not known to be there: set rooms.livekit.region"
    )
}

fn allowed(regions: &BTreeSet<Region>, residency: &Residency) -> Vec<Region> {
    regions
        .iter()
        .filter(|region| residency.allows(Some(region)))
        .cloned()
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::{Load, PlacementReason};

    fn region(name: &str) -> Region {
        Region::try_new(name).unwrap()
    }

    /// Two gateways in eu and one in us. Both regions have rooms, and only us has a worker.
    fn survey() -> Survey {
        let gateway = |node, name| GatewayView {
            node,
            region: Some(region(name)),
            countries: Vec::new(),
            source_ips: Vec::new(),
            lost_trunks: Vec::new(),
            state: GatewayState::Ready(Load::default()),
        };
        Survey {
            gateways: vec![gateway(1, "eu"), gateway(2, "eu"), gateway(3, "us")],
            rooms: RoomServers::Nodes(["eu", "us"].map(region).into()),
            workers: [region("us")].into(),
            has_failover: true,
        }
    }

    /// The regions of each part of a call at gateway 1.
    fn places(survey: &Survey, allowed: &[&str]) -> Result<String, ReasonCode> {
        let gateway = Placement {
            node: 1,
            region: Some(region("eu")),
            reason: PlacementReason::Entry,
        };
        let residency = Residency::within(allowed.iter().copied().map(region));
        let parts = survey
            .parts(&gateway, &residency)
            .map_err(|refusal| refusal.reason)?;
        let shown = |part: &Part| {
            let regions: Vec<_> = part.regions.iter().map(Region::as_str).collect();
            format!("{}={}", part.name, regions.join("+"))
        };
        Ok(parts.iter().map(shown).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn residency_drops_far_agent_and_second_copy() {
        assert_eq!(
            places(&survey(), &[]).unwrap(),
            "signalling=eu room=eu agent=us recording=eu standby=eu second copy=us records=eu"
        );
        assert_eq!(
            places(&survey(), &["eu"]).unwrap(),
            "signalling=eu room=eu agent= recording=eu standby=eu second copy= records=eu"
        );
    }

    #[test]
    fn call_without_allowed_room_is_refused() {
        for rooms in [
            RoomServers::Nodes([region("us")].into()),
            RoomServers::External(Some(region("us"))),
            RoomServers::External(None),
        ] {
            let survey = Survey { rooms, ..survey() };
            assert_eq!(places(&survey, &["eu"]), Err(ReasonCode::OutsideRegions));
            assert!(places(&survey, &[]).is_ok());
        }
    }
}
