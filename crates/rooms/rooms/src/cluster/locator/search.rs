//! The search for the node of one room.
//!
//! ```text
//! this node ─► first owner in this region ─► second owner there ─► first owner of all ─► open the room here
//!     └───────────────────┴──────── names a node ─────┴────────────────────┘
//!                                        ▼
//!                        that node: has the room, or is ignored from now on
//! ```
//!
//! The *host* is the node that has the room. Each name puts all nodes in an order, and the first ones of each region
//! are its *owners*: the host reports the room to them. *Near* means in this node's region. A node that an owner names
//! is a *lead*, and is asked to confirm that it has the room.
//!
//! A search that may open the room *claims* the name, so that other searches wait for it. It does so at two owners. The
//! claim at the first near owner makes the callers of a region meet even while other regions are unreachable. The claim
//! at the first owner of all makes the name unique in the cluster.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{Residency, RoomName};

use super::view::{RoomNode, View};

/// How long a node of this region may take to answer.
const NEAR_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a node of another region may take. The first request on a connection needs three round trips, for TCP, TLS
/// and itself. Measured round trips are not used, because they are old when a link has just changed.
const FAR_TIMEOUT: Duration = Duration::from_millis(1200);
/// How long a far owner may take once the search has met a lost host. The callers of that host hear silence meanwhile,
/// which is worse than a second room that merges a moment later.
const HURRIED_TIMEOUT: Duration = Duration::from_millis(450);
/// No request begins later than this.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause before a node that is still claiming the name is asked again.
const CLAIM_PAUSE: Duration = Duration::from_millis(20);

/// The reason for a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    /// Finds a room that exists.
    LookUp,
    /// Finds a room, or the node that is to open it.
    Open,
    /// Finds the node for a room whose name has just been generated, so that no room has it.
    OpenGenerated,
}

/// The input of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Goal {
    pub(crate) room: RoomName,
    pub(crate) purpose: Purpose,
    pub(crate) residency: Residency,
    /// Nodes that count as unreachable, whatever the failure detector says.
    pub(crate) avoided: Vec<u64>,
}

impl Goal {
    pub(crate) fn new(room: &RoomName, purpose: Purpose) -> Self {
        Self {
            room: room.clone(),
            purpose,
            residency: Residency::ANYWHERE,
            avoided: Vec::new(),
        }
    }
}

/// The result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Location {
    /// This node has the room, or may open it.
    Here,
    /// This other node has the room, or is ready to open it.
    Elsewhere(u64),
    /// This node has the room, but is outside the residency.
    Outside(u64),
    /// This node is said to have the room, but does not answer.
    Unreachable(u64),
    /// No node that answers has the room, or may open it.
    Nowhere,
}

/// A question about the host of a room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Query {
    pub(crate) from: u64,
    pub(crate) room: RoomName,
    /// Whether the requester claims the name, unless another node has the room or the claim.
    pub(crate) claims: bool,
    /// Nodes that the answer must not name.
    pub(crate) ignored: Vec<u64>,
}

/// The answer to a [`Query`].
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Answer {
    /// The node that has the room. That is certain only if it is the answering node.
    pub(crate) host: Option<u64>,
    /// Without a host: the node that has claimed the name.
    pub(crate) claimant: Option<u64>,
    /// Whether a search of the answering node may still lead it to open the room.
    pub(crate) is_claiming: bool,
}

/// The next action of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Step {
    /// Send the query, perhaps to this node itself. Then call [`Search::answered`] or [`Search::failed`].
    Ask {
        node: u64,
        query: Query,
        timeout: Duration,
    },
    /// Let another node search, because this one opens no rooms. Then call [`Search::placed`] or [`Search::failed`].
    Delegate {
        node: u64,
        goal: Goal,
        timeout: Duration,
    },
    Pause(Duration),
    Done(Location),
}

/// The node that a search asks next, unless it follows a lead.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Stage {
    Own,
    FirstNear,
    SecondNear,
    FirstOfAll,
}

pub(crate) struct Search {
    view: Arc<View>,
    goal: Goal,
    deadline: Instant,
    stage: Stage,
    /// A node that is said to have the room or its claim, and must confirm that.
    lead: Option<u64>,
    must_pause: bool,
    /// The near owner that has been asked for the claim.
    first_near: Option<u64>,
    /// Nodes whose room or claim does not count. The avoided nodes of `goal` are not even asked.
    ignored: Vec<u64>,
    /// The time that remains for the first owner of all, if it is far.
    far_timeout: Duration,
    asked_at: Instant,
    /// A host outside the residency.
    outside: Option<u64>,
    /// A possible host that does not answer.
    unreachable: Option<u64>,
    result: Option<Location>,
}

impl Search {
    pub(super) fn new(view: Arc<View>, goal: Goal, now: Instant) -> Self {
        let mut search = Self {
            deadline: now + SEARCH_TIMEOUT,
            stage: Stage::Own,
            lead: None,
            must_pause: false,
            first_near: None,
            ignored: goal.avoided.clone(),
            far_timeout: FAR_TIMEOUT,
            asked_at: now,
            outside: None,
            unreachable: None,
            result: None,
            view,
            goal,
        };
        // The first node of all reports no rooms, so no owner would name it.
        let first = search.view.first(&search.goal.room).map(|first| first.id);
        if let Some(first) = first.filter(|first| !search.may_ask(*first)) {
            search.give_up_host(first);
        }
        search
    }

    pub(super) fn room(&self) -> &RoomName {
        &self.goal.room
    }

    pub(super) fn purpose(&self) -> Purpose {
        self.goal.purpose
    }

    /// `None` until the search is done.
    pub(super) fn result(&self) -> Option<Location> {
        self.result
    }

    /// Whether this node opens the room if no other node has it.
    pub(super) fn claims(&self) -> bool {
        self.goal.purpose != Purpose::LookUp
            && self.outside.is_none()
            && self.view.opens_rooms()
            && self.is_inside(self.view.own_id())
    }

    pub(crate) fn next_step(&mut self, now: Instant) -> Step {
        self.asked_at = now;
        let step = self.choose_step(now);
        if let Step::Done(location) = step {
            self.result = Some(location);
        }
        step
    }

    fn choose_step(&mut self, now: Instant) -> Step {
        if let Some(location) = self.result {
            return Step::Done(location);
        }
        if now >= self.deadline {
            return Step::Done(self.without_host());
        }
        if std::mem::take(&mut self.must_pause) {
            return Step::Pause(CLAIM_PAUSE);
        }
        if let Some(lead) = self.lead {
            return self.ask(lead, false, self.timeout_of(lead));
        }
        self.step_of_stage()
    }

    fn step_of_stage(&mut self) -> Step {
        let is_generated = self.goal.purpose == Purpose::OpenGenerated;
        let owner = match self.stage {
            Stage::Own => Some(self.view.own_id()),
            Stage::FirstNear | Stage::SecondNear if is_generated => None,
            Stage::FirstNear => self.owner(|node| self.view.is_near(node)),
            Stage::SecondNear => {
                self.owner(|node| self.view.is_near(node) && Some(node) != self.first_near)
            }
            Stage::FirstOfAll => return self.last_step(),
        };
        let Some(owner) = owner else {
            self.advance();
            return self.step_of_stage();
        };
        let claims = self.stage == Stage::FirstNear && self.claims();
        self.ask(owner, claims, NEAR_TIMEOUT)
    }

    /// No near node knows the room.
    fn last_step(&self) -> Step {
        if let Some(delegation) = self.delegation() {
            return delegation;
        }
        let is_needed = self.goal.purpose != Purpose::OpenGenerated && !self.far_timeout.is_zero();
        match self.owner(|_| true) {
            Some(owner) if is_needed && Some(owner) != self.first_near => {
                self.ask(owner, self.claims(), self.far_timeout)
            }
            Some(_) | None => Step::Done(self.without_host()),
        }
    }

    fn delegation(&self) -> Option<Step> {
        if self.goal.purpose == Purpose::LookUp || self.claims() || self.outside.is_some() {
            return None;
        }
        let candidates = self.view.candidates(&self.goal.room, &self.goal.residency);
        let node = candidates
            .iter()
            .map(|node| node.id)
            .find(|node| self.may_ask(*node))?;
        // The other node must not name a host that only it can reach.
        let nodes = self.view.room_nodes().map(|node| node.id);
        let goal = Goal {
            avoided: nodes.filter(|node| !self.may_ask(*node)).collect(),
            ..self.goal.clone()
        };
        let its_search = match goal.purpose {
            Purpose::OpenGenerated => Duration::ZERO,
            Purpose::Open | Purpose::LookUp => SEARCH_TIMEOUT,
        };
        Some(Step::Delegate {
            node,
            goal,
            timeout: self.timeout_of(node) + its_search,
        })
    }

    /// Takes the answer to [`Step::Ask`].
    pub(crate) fn answered(&mut self, node: u64, answer: Answer) {
        let is_lead = self.lead.take().is_some();
        if !is_lead && self.stage == Stage::FirstNear {
            self.first_near = Some(node);
        }
        // A host may have been added to the ignored ones since the question was sent.
        let host = answer.host.filter(|host| !self.ignored.contains(host));
        if host == Some(node) {
            return self.found(node);
        }
        if is_lead && answer.is_claiming {
            self.lead = Some(node);
            self.must_pause = true;
            return;
        }
        if is_lead {
            self.ignored.push(node);
            // The node may know where its room has gone. Otherwise the owner that has named it is asked again.
            if let Some(host) = host {
                self.follow(host);
            }
            return;
        }
        match host.or_else(|| self.rival_claimant(answer)) {
            Some(named) => self.follow(named),
            None if self.stage == Stage::FirstOfAll => self.result = Some(self.without_host()),
            None => self.advance(),
        }
    }

    /// The node whose claim this search must wait for.
    fn rival_claimant(&self, answer: Answer) -> Option<u64> {
        // A claim at any other node is left from an earlier view. Its node may be waiting for this one.
        let takes_claims = matches!(self.stage, Stage::FirstNear | Stage::FirstOfAll);
        // Only a look-up waits for the claim of this node, which then belongs to another search.
        let is_own =
            self.goal.purpose != Purpose::LookUp && answer.claimant == Some(self.view.own_id());
        answer.claimant.filter(|_| takes_claims && !is_own)
    }

    /// Takes the result of [`Step::Delegate`]: [`Location::Elsewhere`] or [`Location::Outside`].
    pub(crate) fn placed(&mut self, location: Location) {
        let is_here = location == Location::Elsewhere(self.view.own_id());
        self.result = Some(if is_here { Location::Here } else { location });
    }

    /// Notes that a node has not answered in time, or with an error.
    pub(crate) fn failed(&mut self, node: u64, now: Instant) {
        self.goal.avoided.push(node);
        if !self.view.is_near(node) {
            // The link to its region may be down, and the search must not wait for one of its nodes after the other.
            let waited = now.saturating_duration_since(self.asked_at);
            self.far_timeout = self.far_timeout.saturating_sub(waited);
        }
        let first = self.view.first(&self.goal.room);
        let is_first = first.is_some_and(|first| first.id == node);
        if self.lead.take().is_some() || is_first {
            self.give_up_host(node);
        }
    }

    fn follow(&mut self, node: u64) {
        if self.may_ask(node) {
            self.lead = Some(node);
        } else {
            self.give_up_host(node);
        }
    }

    fn found(&mut self, host: u64) {
        if !self.is_inside(host) {
            // The search goes on, because a partition may have left another room of this name inside.
            self.outside = Some(host);
            self.ignored.push(host);
        } else if host == self.view.own_id() {
            self.result = Some(Location::Here);
        } else {
            self.result = Some(Location::Elsewhere(host));
        }
    }

    fn give_up_host(&mut self, host: u64) {
        self.ignored.push(host);
        if self.goal.purpose != Purpose::LookUp {
            self.far_timeout = self.far_timeout.min(HURRIED_TIMEOUT);
        }
        let is_stopped = |node: &RoomNode| !node.is_reachable() && !node.hides_rooms();
        if !self.view.node(host).is_none_or(is_stopped) {
            self.unreachable = Some(host);
        }
    }

    fn without_host(&self) -> Location {
        if self.claims() {
            return Location::Here;
        }
        let outside = self.outside.map(Location::Outside);
        let unreachable = self.unreachable.map(Location::Unreachable);
        outside.or(unreachable).unwrap_or(Location::Nowhere)
    }

    fn advance(&mut self) {
        self.stage = match self.stage {
            Stage::Own => Stage::FirstNear,
            Stage::FirstNear => Stage::SecondNear,
            Stage::SecondNear | Stage::FirstOfAll => Stage::FirstOfAll,
        };
    }

    /// The first node in the order of the name that may be asked, and is wanted.
    fn owner(&self, is_wanted: impl Fn(u64) -> bool) -> Option<u64> {
        let order = self.view.order(&self.goal.room);
        let mut nodes = order.iter().map(|node| node.id);
        nodes.find(|node| self.may_ask(*node) && is_wanted(*node))
    }

    fn ask(&self, node: u64, claims: bool, timeout: Duration) -> Step {
        let query = Query {
            from: self.view.own_id(),
            room: self.goal.room.clone(),
            claims,
            ignored: self.ignored.clone(),
        };
        Step::Ask {
            node,
            query,
            timeout,
        }
    }

    fn timeout_of(&self, node: u64) -> Duration {
        if self.view.is_near(node) {
            NEAR_TIMEOUT
        } else {
            FAR_TIMEOUT
        }
    }

    fn may_ask(&self, node: u64) -> bool {
        self.view.is_reachable(node) && !self.goal.avoided.contains(&node)
    }

    fn is_inside(&self, node: u64) -> bool {
        self.view.is_inside(node, &self.goal.residency)
    }
}
