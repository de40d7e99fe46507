//! Monitors the providers of outbound trunks by OPTIONS, and registers trunks with their registrars.
//!
//! A *probe* sends OPTIONS to one address of a trunk at intervals, and a *registrant* keeps the trunk registered. Both
//! are *tasks*, found by their *token*: a [`Token`] packed into a `u64`, which the SIP stack returns with each
//! response. `planner.rs` sends the *plans* that say which tasks this gateway has.
//!
//! A trunk that registers is a *line*. Only one gateway registers a line at a time. A *term* begins when a gateway
//! takes the line over, and replaces the Contacts of the earlier gateways.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_call_log::trunks::{
    RegistrationStage, RegistrationState as Registered, TargetHealth, TargetState, TrunkState,
};
use tandem_control_plane::Vault;
use tandem_model::{ProjectId, Timestamp, TrunkId};
use tandem_outbound::lines::{ClaimStage, LineDuty, LineTerm, Lines};
use tandem_outbound::{Carriers, Outbound};
use tandem_pools::Permit;
use tandem_sip_io::{Locals, LookupError};
use tandem_sip_proto::{
    ClientTx, Deadlines, Endpoint, Failure, Flow, Health, Message, Probe, Registrant,
    RegistrationState, TlsFailure,
};
use tandem_telemetry::{instruments, now as wall_clock};

use super::binding::{binding, probe_uri};
use super::path_probes::unanswered;
use super::requests::{call_id, is_same};
use super::turns::Turns;
use crate::command::TrunkPlan;
use crate::config::GatewayConfig;
use crate::sip::next_hop::MAX_TARGETS;
use crate::sip::outcome::tls_cause;
use crate::token::Token;

/// How long a probe waits if too many are pending.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// All monitored trunks, with their probes and registrations.
pub(crate) struct TrunkMonitor {
    trunks: BTreeMap<TrunkId, MonitoredTrunk>,
    /// Probes and registrations, by the token of their requests.
    tasks: HashMap<u64, Task, RandomState>,
    deadlines: Deadlines<u64>,
    last_token: u32,
    turns: Turns,
    carriers: Arc<Carriers>,
    /// Absent for a moment at the start of the node.
    locals: Option<Locals>,
    lines: Arc<Lines>,
    is_draining: bool,
}

/// State of one trunk.
#[derive(Default)]
struct MonitoredTrunk {
    /// The plan that it follows.
    plan: Option<TrunkPlan>,
    /// The error of a failed look-up of the trunk's addresses.
    fault: Option<Box<str>>,
    registrar: Box<str>,
    /// The tokens of its probes, in the order of its targets.
    probes: Vec<u64>,
    registrant: Option<u64>,
    /// The source address that the trunk had when the registrant began.
    source_ip: Option<IpAddr>,
    /// The number of the term that the registrant has begun.
    term: Option<u64>,
    /// The trunk is no longer monitored, and its registration is being removed.
    is_leaving: bool,
}

struct Task {
    project: ProjectId,
    trunk: TrunkId,
    deadline: Option<Instant>,
    /// The turn that it has reserved for its next request.
    turn: Option<Instant>,
    /// Held while a probe waits for its response.
    permit: Option<Permit>,
    /// Why its last request has failed, if that was the TLS handshake.
    tls_failure: Option<TlsFailure>,
    work: Work,
}

impl Task {
    /// The time until which a due task must wait. With `None` it goes on, and a probe has got a permit if one was free.
    fn wait_for_turn(&mut self, turns: &mut Turns, now: Instant) -> Option<Instant> {
        // The timeout of a pending OPTIONS sends nothing.
        if self.permit.is_some() {
            return None;
        }
        let turn = self
            .turn
            .unwrap_or_else(|| turns.reserve(self.project, now));
        self.turn = (turn > now).then_some(turn);
        if self.turn.is_none() && matches!(self.work, Work::Probe(_)) {
            self.permit = turns.try_probe(self.project);
        }
        self.turn
    }
}

enum Work {
    Probe(Box<Probe>),
    Register(Box<Registrant>),
}

impl Work {
    fn poll_timeout(&self) -> Option<Instant> {
        match self {
            Self::Probe(probe) => Some(probe.poll_timeout()),
            Self::Register(registrant) => registrant.poll_timeout(),
        }
    }

    fn targets(&self) -> &[Flow] {
        match self {
            Self::Probe(probe) => std::slice::from_ref(probe.target()),
            Self::Register(registrant) => registrant.targets(),
        }
    }

    /// Whether its last request has got no response.
    fn is_silent(&self) -> bool {
        match self {
            Self::Probe(probe) => probe.health() == Health::Down && probe.status().is_none(),
            Self::Register(one) => one.failures() > 0 && one.status().is_none(),
        }
    }
}

impl TrunkMonitor {
    pub(crate) fn new(outbound: &Outbound) -> Self {
        Self {
            trunks: BTreeMap::new(),
            tasks: HashMap::default(),
            deadlines: Deadlines::default(),
            last_token: 0,
            turns: Turns::new(),
            carriers: Arc::clone(outbound.carriers()),
            locals: None,
            lines: Arc::clone(outbound.lines()),
            is_draining: false,
        }
    }

    pub(crate) fn set_locals(&mut self, locals: Locals) {
        self.locals = Some(locals);
    }

    /// Follows these plans from now on, and stops monitoring all other trunks.
    pub(crate) fn follow(
        &mut self,
        plans: Vec<TrunkPlan>,
        vault: &Vault,
        config: &GatewayConfig,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.is_draining {
            return;
        }
        let planned: BTreeSet<&TrunkId> = plans.iter().map(|plan| &plan.trunk.id).collect();
        let gone: Vec<TrunkId> = self
            .trunks
            .keys()
            .filter(|id| !planned.contains(id))
            .cloned()
            .collect();
        for id in gone {
            self.stop_monitoring(&id, endpoint, now);
        }
        for plan in plans {
            self.follow_plan(&plan, vault, config, endpoint, now);
        }
    }

    /// Removes the registrations that end with this node, stops all probes, and ignores further plans.
    pub(crate) fn drain(&mut self, endpoint: &mut Endpoint, now: Instant) {
        self.is_draining = true;
        let all: Vec<TrunkId> = self.trunks.keys().cloned().collect();
        for id in all {
            if self.lines.has_floating_contact(&id) {
                self.abandon_registration(&id, endpoint, now);
            }
            self.stop_monitoring(&id, endpoint, now);
        }
    }

    /// The values of Route that the registrar of a line wants in its calls (RFC 3608).
    pub(crate) fn service_route(&self, trunk: Option<&TrunkId>, now: Instant) -> Vec<Vec<u8>> {
        let registered = self.registered_route(trunk, now);
        registered
            .map(|(_, route)| route.to_vec())
            .unwrap_or_default()
    }

    fn registered_route(
        &self,
        trunk: Option<&TrunkId>,
        now: Instant,
    ) -> Option<(&Flow, &[Vec<u8>])> {
        let token = self.trunks.get(trunk?)?.registrant?;
        self.registrant(token)?.registered_route(now)
    }

    /// Moves targets that are known to be down behind the others. The server with which a line is registered comes first,
    /// because the others may not know it.
    pub(crate) fn prefer_up(&self, trunk: Option<&TrunkId>, targets: &mut [Flow], now: Instant) {
        let Some(monitored) = trunk.and_then(|id| self.trunks.get(id)) else {
            return;
        };
        let registrar = self.registered_route(trunk, now).map(|(flow, _)| flow);
        // The sort is stable, so the order from DNS is kept within each group.
        targets.sort_by_key(|flow| {
            let probe = monitored
                .probes
                .iter()
                .filter_map(|token| self.probe(*token));
            let mut probe = probe.filter(|probe| is_same(probe.target(), flow));
            let is_down = probe.any(|probe| probe.health() == Health::Down);
            (is_down, !registrar.is_some_and(|one| is_same(one, flow)))
        });
    }

    /// The project's monitored trunk whose provider or registrar has this address.
    pub(crate) fn trunk_at(&self, project: ProjectId, ip: IpAddr) -> Option<&TrunkId> {
        let is_there = |flow: &Flow| flow.peer.ip() == ip;
        let found = self
            .tasks
            .values()
            .filter(|task| task.project == project)
            .find(|task| task.work.targets().iter().any(is_there));
        found.map(|task| &task.trunk)
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.deadlines.earliest()
    }

    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        while let Some((_, token)) = self.deadlines.pop_due(now) {
            let Some(task) = self.tasks.get_mut(&token) else {
                continue;
            };
            task.deadline = task.wait_for_turn(&mut self.turns, now);
            if task.deadline.is_some() {
                self.deadlines.set(token, None, task.deadline);
                continue;
            }
            let is_full = task.permit.is_none();
            self.update_task(token, now, |work| match work {
                Work::Probe(probe) if is_full && probe.is_due(now) => {
                    probe.postpone(now + RETRY_DELAY)
                }
                Work::Probe(probe) => probe.handle_timeout(endpoint, now),
                Work::Register(registrant) => registrant.handle_timeout(endpoint, now),
            });
        }
    }

    pub(crate) fn handle_response(
        &mut self,
        token: u64,
        tx: ClientTx,
        message: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.note_failure(token, None);
        self.update_task(token, now, |work| match work {
            Work::Probe(probe) => probe.handle_response(tx, message, now),
            Work::Register(registrant) => registrant.handle_response(tx, message, endpoint, now),
        });
    }

    pub(crate) fn handle_failure(
        &mut self,
        token: u64,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.note_failure(token, Some(failure));
        self.update_task(token, now, |work| match work {
            Work::Probe(probe) => probe.handle_failure(tx, now),
            Work::Register(registrant) => registrant.handle_failure(tx, endpoint, now),
        });
    }

    fn note_failure(&mut self, token: u64, failure: Option<Failure>) {
        if let Some(task) = self.tasks.get_mut(&token) {
            task.tls_failure = match failure {
                Some(Failure::Tls(failure)) => Some(failure),
                Some(_) | None => None,
            };
        }
    }

    /// Why the TLS handshake with one of a trunk's servers fails.
    fn tls_fault(&self, trunk: &MonitoredTrunk) -> Option<Box<str>> {
        let mut tokens = trunk.probes.iter().chain(&trunk.registrant);
        let failure = tokens.find_map(|token| self.tasks.get(token)?.tls_failure)?;
        Some(tls_cause(failure).cause().trim_end_matches('.').into())
    }

    fn follow_plan(
        &mut self,
        plan: &TrunkPlan,
        vault: &Vault,
        config: &GatewayConfig,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let id = &plan.trunk.id;
        let monitored = self.trunks.entry(id.clone()).or_default();
        // All plans come again when one has changed, which a project can cause at every check.
        if monitored
            .plan
            .as_ref()
            .is_some_and(|known| known.is_same_as(plan))
        {
            return;
        }
        monitored.plan = Some(plan.clone());
        monitored.is_leaving = false;
        let faults = [&plan.targets, &plan.registrars].into_iter().flatten();
        let fault = faults.filter_map(|found| found.as_ref().err()).next();
        monitored.fault = fault.map(|error| error.to_string().into());
        self.update_probes(plan, config, endpoint, now);
        if plan.duty == LineDuty::Yield {
            self.abandon_registration(id, endpoint, now);
        }
        self.update_registration(plan, vault, config, endpoint, now);
        if let LineDuty::Register(term) = &plan.duty {
            self.begin_term(id, term, endpoint, now);
        }
        self.publish_state(id, now);
    }

    /// Probes the targets of the plan. Existing probes of these targets continue, others end.
    fn update_probes(
        &mut self,
        plan: &TrunkPlan,
        config: &GatewayConfig,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let spec = &plan.trunk.spec;
        let interval = spec
            .options
            .as_ref()
            .and_then(|options| options.health_interval);
        let targets = plan
            .targets
            .iter()
            .flatten()
            .flatten()
            .take(MAX_TARGETS)
            .zip(interval.into_iter().cycle());
        let mut old = self
            .trunks
            .get_mut(&plan.trunk.id)
            .map_or_else(Vec::new, |monitored| std::mem::take(&mut monitored.probes));
        let uri = probe_uri(spec);
        let mut probes = Vec::new();
        for (target, interval) in targets {
            let is_its = |token: &u64| {
                let probe = self.probe(*token);
                probe.is_some_and(|probe| {
                    is_same(probe.target(), target)
                        && probe.interval() == interval
                        && probe.uri() == uri
                })
            };
            if let Some(at) = old.iter().position(is_its) {
                probes.push(old.remove(at));
                continue;
            }
            let token = self.next_token();

            let host = config.host_name(spec.options.as_deref(), *target);
            let probe = Probe::new(
                *target,
                uri.clone(),
                interval,
                token,
                call_id(),
                rand::random(),
                now,
            )
            .with_host_name(host);
            self.insert(token, plan, Work::Probe(Box::new(probe)));
            probes.push(token);
        }
        for token in old {
            self.end_probe(token, endpoint, now);
        }
        if let Some(monitored) = self.trunks.get_mut(&plan.trunk.id) {
            monitored.probes = probes;
        }
    }

    fn update_registration(
        &mut self,
        plan: &TrunkPlan,
        vault: &Vault,
        config: &GatewayConfig,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let id = &plan.trunk.id;
        let spec = &plan.trunk.spec;
        let current = self
            .trunks
            .get(id)
            .and_then(|monitored| monitored.registrant);
        let first = plan.registrars.iter().flatten().flatten().next();
        let host = first.map(|flow| config.host_name(spec.options.as_deref(), *flow));
        // Without a DNS response the registration stays as it is.
        let before = || Some(self.registrant(current?)?.binding().host.clone());
        let host = host.or_else(before).unwrap_or_default();
        let wanted = plan
            .registrars
            .as_ref()
            .filter(|found| !matches!(found, Err(LookupError::Restricted)))
            .and_then(|_| binding(spec, plan.project, vault, host));
        let has_same_source = self
            .trunks
            .get(id)
            .is_some_and(|monitored| monitored.source_ip == spec.source_ip());
        let is_wanted = match current.and_then(|token| self.registrant(token)) {
            // A removal cannot be taken back.
            Some(registrant) if registrant.state(now) == RegistrationState::Removing => false,
            Some(registrant) => has_same_source && wanted.as_ref() == Some(registrant.binding()),
            None => false,
        };
        // A changed binding may belong to another account at the provider, so the old one is removed and not just
        // replaced.
        if !is_wanted && let Some(token) = current {
            self.update_registrant(token, now, |one| one.remove(endpoint, now));
            // The response to its removal must not change the state of the trunk.
            self.forget_registrant(id);
        }
        let Some(binding) = wanted else { return };
        let token = match current.filter(|_| is_wanted) {
            Some(token) => token,
            None => {
                let token = self.next_token();
                let registrar = binding.registrar.trim_start_matches("sip:").into();
                let registrant = Registrant::new(binding, token, call_id(), rand::random());
                self.insert(token, plan, Work::Register(Box::new(registrant)));
                if let Some(monitored) = self.trunks.get_mut(id) {
                    monitored.registrant = Some(token);
                    monitored.registrar = registrar;
                    monitored.source_ip = spec.source_ip();
                }
                token
            }
        };
        let targets: Vec<Flow> = plan
            .registrars
            .iter()
            .flatten()
            .flatten()
            .take(MAX_TARGETS)
            .copied()
            .collect();
        if !targets.is_empty() {
            self.update_registrant(token, now, |one| one.set_targets(targets, now));
        }
    }

    /// Replaces the Contacts of other nodes, once for each term.
    fn begin_term(&mut self, id: &TrunkId, term: &LineTerm, endpoint: &mut Endpoint, now: Instant) {
        let Some(monitored) = self.trunks.get_mut(id) else {
            return;
        };
        let is_new = monitored.term.replace(term.number) != Some(term.number);
        if is_new
            && let Some(token) = monitored.registrant
            && let Some(former) = term.former.clone()
        {
            tracing::debug!(trunk = %id, term = term.number, "this gateway takes over a registration");
            self.update_registrant(token, now, |one| one.take_over(former, endpoint, now));
        }
    }

    /// Ends a registration that another gateway has replaced.
    fn abandon_registration(&mut self, id: &TrunkId, endpoint: &mut Endpoint, now: Instant) {
        let monitored = self.trunks.get(id);
        if let Some(token) = monitored.and_then(|monitored| monitored.registrant) {
            self.update_registrant(token, now, |one| one.abandon(endpoint, now));
        }
    }

    /// Stops monitoring a trunk, and removes its registration.
    fn stop_monitoring(&mut self, id: &TrunkId, endpoint: &mut Endpoint, now: Instant) {
        let Some(monitored) = self.trunks.get_mut(id) else {
            return;
        };
        monitored.is_leaving = true;
        monitored.plan = None;
        let probes = std::mem::take(&mut monitored.probes);
        let registrant = monitored.registrant;
        for token in probes {
            self.end_probe(token, endpoint, now);
        }
        // A registered trunk stays in the table until the removal of its binding is over.
        match registrant {
            Some(token) => self.update_registrant(token, now, |one| one.remove(endpoint, now)),
            None => self.publish_state(id, now),
        }
    }

    fn forget_registrant(&mut self, id: &TrunkId) {
        if let Some(monitored) = self.trunks.get_mut(id) {
            monitored.registrant = None;
            monitored.term = None;
        }
    }

    fn end_probe(&mut self, token: u64, endpoint: &mut Endpoint, now: Instant) {
        if let Some(mut task) = self.tasks.remove(&token) {
            self.deadlines.set(token, task.deadline, None);
            if let Work::Probe(probe) = &mut task.work {
                probe.stop(endpoint, now);
            }
        }
    }

    fn insert(&mut self, token: u64, plan: &TrunkPlan, work: Work) {
        let deadline = work.poll_timeout();
        self.deadlines.set(token, None, deadline);
        let task = Task {
            project: plan.project,
            trunk: plan.trunk.id.clone(),
            deadline,
            turn: None,
            permit: None,
            tls_failure: None,
            work,
        };
        self.tasks.insert(token, task);
    }

    fn update_registrant(&mut self, token: u64, now: Instant, does: impl FnOnce(&mut Registrant)) {
        self.update_task(token, now, |work| {
            if let Work::Register(registrant) = work {
                does(registrant);
            }
        });
    }

    /// Calls `does` on a task, then sets the task's timer and publishes the state of its trunk.
    fn update_task(&mut self, token: u64, now: Instant, does: impl FnOnce(&mut Work)) {
        let Some(task) = self.tasks.get_mut(&token) else {
            return;
        };
        let was_open = matches!(&task.work, Work::Probe(probe) if probe.is_open());
        does(&mut task.work);
        let is_open = matches!(&task.work, Work::Probe(probe) if probe.is_open());
        if !is_open {
            task.permit = None;
        }
        if let Work::Probe(probe) = &task.work
            && was_open
            && !is_open
        {
            instruments::trunk_probed(outcome(probe));
        }
        let next = task.work.poll_timeout();
        self.deadlines
            .set(token, std::mem::replace(&mut task.deadline, next), next);
        let trunk = task.trunk.clone();
        let is_over = matches!(&task.work, Work::Register(registrant)
            if registrant.state(now) == RegistrationState::Removed);
        if is_over {
            self.tasks.remove(&token);
        }
        // Sending OPTIONS does not change the published state.
        if !is_open {
            self.publish_state(&trunk, now);
            self.report_silence(token);
        }
    }

    /// Has the path of a task checked whose last request has got no response.
    fn report_silence(&self, token: u64) {
        let task = self.tasks.get(&token).filter(|task| task.work.is_silent());
        let Some((task, locals)) = task.zip(self.locals.as_ref()) else {
            return;
        };
        for flow in task.work.targets() {
            if let Some(suspicion) = unanswered(*flow, task.project, Some(&task.trunk), locals) {
                self.carriers.suspect(suspicion);
            }
        }
    }

    /// Publishes the state of a trunk. Removes a trunk that is no longer monitored or registered.
    fn publish_state(&mut self, id: &TrunkId, now: Instant) {
        let Some(monitored) = self.trunks.get(id) else {
            return;
        };
        let registrant = monitored
            .registrant
            .and_then(|token| self.registrant(token));
        if monitored.is_leaving && registrant.is_none() {
            self.trunks.remove(id);
            return self.carriers.set_monitored(id, None);
        }
        if let Some(term) = monitored.term {
            let contact = registrant.and_then(Registrant::contact);
            let stage = claim_stage(registrant, now);
            self.lines
                .note(id, term, contact.unwrap_or_default(), stage);
        }
        let targets = monitored
            .probes
            .iter()
            .filter_map(|token| self.probe(*token));
        let state = TrunkState {
            fault: monitored
                .fault
                .clone()
                .or_else(|| self.tls_fault(monitored)),
            targets: targets.map(target_state).collect(),
            peers: monitored
                .probes
                .iter()
                .chain(&monitored.registrant)
                .filter_map(|token| self.tasks.get(token))
                .flat_map(|task| task.work.targets())
                .map(|flow| flow.peer.ip().to_canonical())
                .collect(),
            registration: registrant.map(|one| registered(one, &monitored.registrar, now)),
        };
        self.carriers.set_monitored(id, Some(state));
    }

    fn next_token(&mut self) -> u64 {
        self.last_token = self.last_token.wrapping_add(1);
        Token::TrunkTask(self.last_token).pack()
    }

    fn probe(&self, token: u64) -> Option<&Probe> {
        match &self.tasks.get(&token)?.work {
            Work::Probe(probe) => Some(probe),
            Work::Register(_) => None,
        }
    }

    fn registrant(&self, token: u64) -> Option<&Registrant> {
        match &self.tasks.get(&token)?.work {
            Work::Register(registrant) => Some(registrant),
            Work::Probe(_) => None,
        }
    }
}

/// The result of a probe as a metric label.
fn outcome(probe: &Probe) -> &'static str {
    match (probe.health(), probe.status()) {
        (Health::Up, _) => "up",
        (Health::Down | Health::Unknown, Some(_)) => "unavailable",
        (Health::Down | Health::Unknown, None) => "silent",
    }
}

fn target_state(probe: &Probe) -> TargetState {
    TargetState {
        transport: probe.target().transport.as_str(),
        address: probe.target().peer,
        health: match probe.health() {
            Health::Unknown => TargetHealth::Unknown,
            Health::Up => TargetHealth::Up,
            Health::Down => TargetHealth::Down,
        },
        status: probe.status(),
        round_trip: probe.round_trip(),
    }
}

/// A registration without a password or an address of its registrar counts as failed, so that no call waits for it.
fn claim_stage(registrant: Option<&Registrant>, now: Instant) -> ClaimStage {
    let registrant = registrant.filter(|one| !one.targets().is_empty());
    match registrant.map(|one| one.state(now)) {
        Some(RegistrationState::Trying) => ClaimStage::Trying,
        Some(RegistrationState::Registered) => ClaimStage::Registered,
        Some(RegistrationState::Failed) | None => ClaimStage::Failed,
        Some(RegistrationState::Removing | RegistrationState::Removed) => ClaimStage::Released,
    }
}

fn registered(registrant: &Registrant, registrar: &str, now: Instant) -> Registered {
    let left = registrant
        .until()
        .map(|until| until.saturating_duration_since(now));
    let at = |left: Duration| Timestamp {
        unix_nanos: wall_clock()
            .unix_nanos
            .saturating_add(u64::try_from(left.as_nanos()).unwrap_or(u64::MAX)),
    };
    Registered {
        registrar: registrar.into(),
        stage: match registrant.state(now) {
            RegistrationState::Trying => RegistrationStage::Trying,
            RegistrationState::Registered => RegistrationStage::Registered,
            RegistrationState::Failed => RegistrationStage::Failed,
            RegistrationState::Removing | RegistrationState::Removed => RegistrationStage::Removing,
        },
        status: registrant.status(),
        expires_at: left.map(at),
        failures: registrant.failures(),
    }
}
