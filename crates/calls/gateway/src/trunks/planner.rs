//! Follows the catalog: selects the outbound trunks that this gateway monitors or registers, and looks up their
//! providers.
//!
//! The result is a *plan* for each trunk, which goes to `monitor.rs` on the first SIP thread whenever it changes. A
//! plan has the addresses to probe with OPTIONS, and this gateway's *duty*: whether it is the one that registers the
//! trunk. A trunk is *silent* if calls to it keep failing only after a wait; it is then probed even without a
//! `health_interval`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_dispatch::destinations::OperatorCarriers;
use tandem_dispatch::placement::{GatewayView, may_serve};
use tandem_membership::nodes::Nodes;
use tandem_model::{OutboundTrunk, ProjectId, Revision, TrunkId};
use tandem_outbound::Outbound;
use tandem_outbound::lines::{DutyInputs, LineDuty};
use tandem_sip_io::{CommandSender, Resolver};
use tandem_tasks::{TaskGroup, coarse_interval};
use tokio::time::timeout;

use super::addresses::{AddressKey, AddressKind, Query, TrunkAddresses, are_same};
use super::binding::registrar_at;
use super::path_probes::PathProber;
use crate::command::{GatewayCommand, TrunkPlan};
use crate::guard::DestinationGuard;
use crate::sip::next_hop::first_hop;

/// How often the catalog and the other gateways are checked. A registered trunk needs two checks to change its gateway.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// How long a check waits for its look-ups. Slower ones are used by a later check.
const LOOKUP_WAIT: Duration = Duration::from_millis(50);
/// Maximum number of trunks, of each project in turn and in the order of their ids. Further ones are neither monitored nor registered.
const MAX_TRUNKS: usize = 4096;

/// The time between the OPTIONS to a silent trunk of a route set, unless it has a `health_interval`.
const SILENT_INTERVAL: Duration = Duration::from_secs(2);

/// Owns the task that follows the catalog.
pub struct TrunkPlanner {
    task: TaskGroup,
}

impl TrunkPlanner {
    /// Starts the task, which sends its plans to the gateway behind the mailbox.
    #[must_use]
    pub fn start(
        nodes: Arc<Nodes>,
        outbound: Arc<Outbound>,
        guard: DestinationGuard,
        resolver: Resolver,
        command_sender: CommandSender<GatewayCommand>,
    ) -> Self {
        let carriers = guard.clone().follow_carriers(resolver.clone());
        outbound.carriers().set_prober(Box::new(PathProber {
            command_sender: command_sender.clone(),
            locals: resolver.locals().clone(),
        }));
        let planner = PlannerTask {
            nodes,
            outbound,
            guard,
            command_sender,
            revision: None,
            trunks: Vec::new(),
            silent: Vec::new(),
            addresses: TrunkAddresses::new(resolver),
            duty_inputs: None,
            tasks: Vec::new(),
            carriers: None,
            is_outdated: false,
            sent: Vec::new(),
        };
        let task = TaskGroup::current();
        task.spawn("planner of trunks", planner.run());
        task.spawn("addresses of carriers", carriers);
        Self { task }
    }

    /// Ends the task and waits for it.
    pub async fn shutdown(self) {
        self.task.finish().await;
    }
}

struct PlannerTask {
    nodes: Arc<Nodes>,
    outbound: Arc<Outbound>,
    guard: DestinationGuard,
    command_sender: CommandSender<GatewayCommand>,
    /// The catalog revision of `trunks`.
    revision: Option<Revision>,
    /// The trunks that need OPTIONS or a registration.
    trunks: Vec<Arc<OutboundTrunk>>,
    /// The trunks that route sets skip because of their silence.
    silent: Vec<TrunkId>,
    addresses: TrunkAddresses,
    /// The state of the gateways and their claims from which `tasks` follow.
    duty_inputs: Option<DutyInputs>,
    tasks: Vec<TrunkTasks>,
    /// The carriers against which the targets of projects were checked. `None` without projects.
    carriers: Option<Arc<OperatorCarriers>>,
    /// Whether the plans may differ from `sent`.
    is_outdated: bool,
    /// The last plans that were sent to the gateway.
    sent: Vec<TrunkPlan>,
}

/// The part of this gateway in monitoring a trunk.
struct TrunkTasks {
    project: ProjectId,
    trunk: Arc<OutboundTrunk>,
    probes: bool,
    duty: LineDuty,
}

impl PlannerTask {
    async fn run(mut self) {
        let mut ticks = coarse_interval(CHECK_INTERVAL);
        loop {
            tokio::select! {
                _ = ticks.tick() => {}
                () = self.addresses.complete() => {
                    ticks.tick().await;
                }
            }
            let catalog = self.nodes.plane().cluster_catalog();
            let has_new_trunks = self.update_trunks(&catalog);
            if self.trunks.is_empty() && self.tasks.is_empty() && self.sent.is_empty() {
                continue;
            }
            // Read before the tasks are computed, so that the next tick sees a change in between.
            let duty_inputs = self.outbound.lines().duty_inputs();
            if has_new_trunks || duty_inputs.is_none() || duty_inputs != self.duty_inputs {
                self.duty_inputs = duty_inputs;
                self.update_tasks(&catalog);
            }
            self.addresses.renew();
            let _ = timeout(LOOKUP_WAIT, self.addresses.complete()).await;
            self.is_outdated |= self.addresses.take_changed();
            self.update_carriers(&catalog);
            if self.is_outdated {
                self.send_plans();
            }
        }
    }

    fn update_tasks(&mut self, catalog: &ClusterCatalog) {
        let gateways = self.nodes.gateways();
        let own = self.nodes.plane().node_id();
        let mut duties = self.outbound.lines().duties(&self.trunks);
        let tasks = |trunk: Arc<OutboundTrunk>| TrunkTasks {
            project: catalog.projects().of_object(trunk.id.as_str()),
            probes: probes(
                catalog.containing(trunk.id.as_str()),
                &trunk,
                &gateways,
                own,
            ),
            duty: duties.remove(&trunk.id).unwrap_or(LineDuty::None),
            trunk,
        };
        self.tasks = self.trunks.iter().cloned().map(tasks).collect();
        self.addresses.refresh(Self::needed_addresses(&self.tasks));
        self.is_outdated = true;
    }

    /// A new address of one of the operator's carriers may forbid a project's target.
    fn update_carriers(&mut self, catalog: &ClusterCatalog) {
        let carriers = (!catalog.projects().is_empty()).then(|| self.guard.carriers());
        self.is_outdated |=
            carriers.as_ref().map(Arc::as_ptr) != self.carriers.as_ref().map(Arc::as_ptr);
        self.carriers = carriers;
    }

    /// Returns whether the catalog or the silent trunks have changed.
    fn update_trunks(&mut self, catalog: &ClusterCatalog) -> bool {
        let silent = self.outbound.carriers().follow_probes(catalog);
        let is_known = self.revision.replace(catalog.revision()) == Some(catalog.revision());
        if is_known && silent == self.silent {
            return false;
        }
        self.silent = silent;
        let needs_tasks = |trunk: &Arc<OutboundTrunk>| {
            let options = trunk.spec.options.as_ref();
            options.is_some_and(|options| {
                options.health_interval.is_some() || options.registration.is_some()
            })
        };
        let monitored = |own: &ProjectCatalog| {
            let trunks = own
                .outbound_trunks()
                .map(|trunk| with_probes(trunk, &self.silent));
            Vec::from_iter(trunks.filter(needs_tasks).take(MAX_TRUNKS + 1).enumerate())
        };
        let mut ranked = Vec::from_iter(catalog.of_each_project().flat_map(monitored));
        if ranked.len() > MAX_TRUNKS {
            tracing::error!(
                MAX_TRUNKS,
                "too many trunks need monitoring; the last ones are ignored"
            );
            // So the project with the most trunks loses them.
            ranked.sort_by_key(|(rank, _)| *rank);
            ranked.truncate(MAX_TRUNKS);
        }
        self.trunks = ranked.into_iter().map(|(_, trunk)| trunk).collect();
        true
    }

    fn needed_addresses(all_tasks: &[TrunkTasks]) -> BTreeMap<AddressKey, Query> {
        let mut needed = BTreeMap::new();
        for tasks in all_tasks {
            let id = &tasks.trunk.id;
            let query = |destination| Query {
                project: tasks.project,
                destination,
                source_ip: tasks.trunk.spec.source_ip(),
            };
            if tasks.probes {
                needed.insert(
                    (id.clone(), AddressKind::Trunk),
                    query(first_hop(&tasks.trunk.spec)),
                );
            }
            let registers = matches!(tasks.duty, LineDuty::Register(_));
            let registrar = registrar_at(&tasks.trunk.spec).filter(|_| registers);
            if let Some(registrar) = registrar {
                needed.insert((id.clone(), AddressKind::Registrar), query(registrar));
            }
        }
        needed
    }

    /// Sends the plans to the gateway if they have changed.
    fn send_plans(&mut self) {
        // Checked each time, so that a change by the operator does not wait for the next look-up.
        let found = |tasks: &TrunkTasks, kind| {
            let (hop, found) = self.addresses.get(&tasks.trunk.id, kind)?;
            Some(found.and_then(|targets| {
                self.guard
                    .trunk_targets(tasks.project, &tasks.trunk, hop, &targets)
            }))
        };
        let plan = |tasks: &TrunkTasks| TrunkPlan {
            project: tasks.project,
            trunk: Arc::clone(&tasks.trunk),
            targets: found(tasks, AddressKind::Trunk),
            registrars: found(tasks, AddressKind::Registrar),
            duty: tasks.duty.clone(),
        };
        let is_any = |tasks: &&TrunkTasks| tasks.probes || tasks.duty != LineDuty::None;
        let former: BTreeMap<_, _> = self
            .sent
            .iter()
            .map(|plan| (&plan.trunk.id, plan))
            .collect();
        // A changed trunk keeps its former plan until its addresses are known, so that its new password never goes to its
        // former provider.
        let current = |tasks: &TrunkTasks| {
            if self.addresses.is_pending(&tasks.trunk.id) {
                former.get(&tasks.trunk.id).copied().cloned()
            } else {
                Some(plan(tasks))
            }
        };
        let plans: Vec<TrunkPlan> = self
            .tasks
            .iter()
            .filter(is_any)
            .filter_map(current)
            .collect();
        let is_known = plans.len() == self.sent.len()
            && plans
                .iter()
                .zip(&self.sent)
                .all(|(one, other)| one.is_same_as(other));
        // If the queue is full, the plans stay outdated, and the next tick tries again.
        if is_known
            || self
                .command_sender
                .post(GatewayCommand::Trunks(plans.clone()))
                .is_ok()
        {
            self.sent = plans;
            self.is_outdated = false;
        }
    }
}

impl TrunkPlan {
    /// Whether two plans are the same. The order of targets is ignored: targets of one rank come in another order each
    /// time.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.trunk, &other.trunk)
            && self.duty == other.duty
            && are_same(self.targets.as_ref(), other.targets.as_ref())
            && are_same(self.registrars.as_ref(), other.registrars.as_ref())
    }
}

/// Gives a silent trunk a `health_interval`, so that its return is noticed without a caller who waits.
fn with_probes(trunk: &Arc<OutboundTrunk>, silent: &[TrunkId]) -> Arc<OutboundTrunk> {
    let mut trunk = Arc::clone(trunk);
    if silent.contains(&trunk.id) {
        let options = Arc::make_mut(&mut trunk)
            .spec
            .options
            .get_or_insert_default();
        options.health_interval.get_or_insert(SILENT_INTERVAL);
    }
    trunk
}

/// Whether the gateway `own` sends OPTIONS to a trunk. Every gateway that may call over the trunk does, because one may
/// reach a provider that another cannot.
fn probes(
    catalog: &ProjectCatalog,
    trunk: &OutboundTrunk,
    gateways: &[GatewayView],
    own: u64,
) -> bool {
    let spec = &trunk.spec;
    let has_interval = spec
        .options
        .as_ref()
        .is_some_and(|options| options.health_interval.is_some());
    let here = gateways.iter().find(|gateway| gateway.node == own);
    has_interval
        && here.is_some_and(|here| {
            may_serve(catalog, None, spec.destination_country, here)
                && here.can_send_from(spec.source_ip())
        })
}
