//! Runs the health checks: the method `GetHealth`, and the problems for the metric.
//!
//! Each node knows its *local* problems: those that its process has raised, and the state of its settings, disk and trunks.
//! The *shared* ones concern the members and the catalog. Any node can judge those, so only the asked one does.

mod answer;
mod audience;
mod carriers;
mod guards;
mod members;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::projects::check_default;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{ApiError, Handles, Outcome, method_table};
use tandem_control_plane::ControlPlane;
use tandem_health::{Check, Problem};
use tandem_model::{ProjectId, ProjectScope};
use tandem_outbound::Outbound;
use tandem_wire::admin as wire;
use tokio::sync::Mutex;

use self::audience::Audience;
use crate::cluster::ClusterService;
use crate::diagnosis::{DiagnosisService, NodeDiagnosis, project_prefix};

/// Scrapes reuse the problems of the catalog for this many times as long as it took to find them. So they are nearly always
/// current, and thousands of projects cost a hundredth of a core, however often the page is read.
const REUSE_FACTOR: u32 = 100;
const MAX_REUSE: Duration = Duration::from_mins(5);

/// The health checks of a node. All projects share it, and each sees only its own problems.
#[derive(Clone)]
pub struct HealthChecks {
    plane: ControlPlane,
    commands: Commands,
    cluster: ClusterService,
    diagnosis: DiagnosisService,
    outbound: Arc<Outbound>,
    forwarder: Forwarder,
    scraped: Arc<Mutex<Scraped>>,
}

/// The problems of the catalog at the last scrape.
#[derive(Default)]
struct Scraped {
    problems: Vec<Problem>,
    reused_until: Option<Instant>,
}

impl HealthChecks {
    /// `handles` are those of the node.
    #[must_use]
    pub fn new(handles: &Handles, node: NodeDiagnosis) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            cluster: ClusterService::new(handles),
            diagnosis: DiagnosisService::new(handles, node),
            outbound: Arc::clone(&handles.outbound),
            forwarder: handles.forwarder.clone(),
            scraped: Arc::default(),
        }
    }

    /// All problems that this node knows of without asking another one.
    pub async fn known_problems(&self) -> Vec<Problem> {
        let mut problems = self.scraped_problems().await;
        let status = self.cluster.status();
        problems.extend(self.local_problems(&status));
        problems.extend(members::shared(&status, &self.forwarder.other_members()));
        problems.extend(self.guard_problems());
        problems
    }

    async fn get_health(
        &self,
        context: &Context,
        request: wire::GetHealthRequest,
    ) -> Outcome<wire::GetHealthResponse> {
        context.caller.check(Grant::SipRead)?;
        let audience = Audience::new(&context.caller, request.all_projects)?;
        let status = self.cluster.status();
        let local = self.local_problems(&status);
        let mut response = wire::GetHealthResponse {
            problems: self.to_wire(audience, local, &[status.node_id]),
            node_id: status.node_id,
            ..wire::GetHealthResponse::default()
        };
        if context.is_forwarded {
            return Ok(response.into());
        }

        let (others, of_catalog) = tokio::join!(
            self.ask_other_nodes(context, audience),
            self.catalog_problems(audience.projects())
        );
        let running = self.forwarder.other_members();
        let mut unasked: Vec<_> = running.keys().copied().collect();
        for other in others {
            unasked.retain(|node| *node != other.node_id);
            response.problems.extend(other.problems);
        }
        let mut shared = of_catalog?;
        shared.extend(members::shared(&status, &running));
        shared.extend(self.guard_problems());
        shared.extend(members::not_asked(&unasked, &running, audience.project()));
        response
            .problems
            .extend(self.to_wire(audience, shared, &[]));

        response.problems = answer::merged(response.problems);
        answer::severity(&response.problems).clone_into(&mut response.severity);
        response.subjects = answer::subjects(&status, audience);
        response.unreachable_nodes = unasked.len().try_into().unwrap_or(u32::MAX);
        response.unreachable_node_ids = unasked;
        response.time = Some(timestamp(tandem_telemetry::now()));
        Ok(audience.without_hidden_nodes(response).into())
    }

    async fn acknowledge_losses(
        &self,
        context: &Context,
        request: wire::AcknowledgeLossesRequest,
    ) -> Outcome<wire::AcknowledgeLossesResponse> {
        self.commands.check_operator(&context.caller)?;
        check_default(&context.caller)?;
        let min_age = Duration::from_secs(request.min_age_seconds.into());
        let here = tandem_health::acknowledge_losses(loss_check(&request.check)?, min_age);
        let mut acknowledged = u32::try_from(here).unwrap_or(u32::MAX);
        let asked = Request::protobuf(context, &request);
        let method = (ADMIN_SERVICE, "AcknowledgeLosses");
        for reply in self.forwarder.ask_other_nodes(method, &asked).await {
            let other: wire::AcknowledgeLossesResponse = reply.read()?;
            acknowledged = acknowledged.saturating_add(other.acknowledged);
        }
        let response = wire::AcknowledgeLossesResponse {
            acknowledged,
            unreachable_nodes: context.missing_nodes.count(),
        };
        Ok(response.into())
    }

    async fn ask_other_nodes(
        &self,
        context: &Context,
        audience: Audience,
    ) -> Vec<wire::GetHealthResponse> {
        let request = wire::GetHealthRequest {
            all_projects: matches!(audience, Audience::Operator | Audience::AllProjects),
        };
        let request = Request::protobuf(context, &request);
        self.forwarder
            .ask_other_nodes((ADMIN_SERVICE, "GetHealth"), &request)
            .await
            .into_iter()
            .filter_map(|reply| reply.read().ok())
            .collect()
    }

    fn local_problems(&self, status: &wire::ClusterStatusResponse) -> Vec<Problem> {
        let mut problems = tandem_health::recent_problems();
        let is_refusing = problems
            .iter()
            .any(|problem| problem.check == Check::WritesRefused);
        problems.extend(members::local(status));
        // That is the same obstacle, which has lasted for longer.
        problems.retain(|problem| !is_refusing || problem.check != Check::WritesPaused);
        problems.extend(carriers::failing(
            &self.outbound,
            &self.plane.cluster_catalog(),
            self.plane.node_id(),
        ));
        let findings = self.diagnosis.node_findings().into_iter();
        problems.extend(findings.map(|finding| to_problem(ProjectId::DEFAULT, finding)));
        problems
    }

    fn guard_problems(&self) -> Vec<Problem> {
        let cluster = self.plane.cluster_catalog();
        guards::problems(cluster.guards(), tandem_telemetry::now()).collect()
    }

    async fn catalog_problems(&self, projects: ProjectScope) -> Result<Vec<Problem>, ApiError> {
        let findings = self.diagnosis.catalog_findings(projects).await?;
        Ok(findings
            .into_iter()
            .map(|(project, finding)| to_problem(project, finding))
            .collect())
    }

    async fn scraped_problems(&self) -> Vec<Problem> {
        let mut scraped = self.scraped.lock().await;
        let began = Instant::now();
        if scraped.reused_until < Some(began) {
            // This fails only by a panic, which is counted. The former problems are better than none.
            if let Ok(problems) = self.catalog_problems(ProjectScope::All).await {
                scraped.problems = problems;
            }
            let reuse = began.elapsed().saturating_mul(REUSE_FACTOR).min(MAX_REUSE);
            scraped.reused_until = Some(began + reuse);
        }
        scraped.problems.clone()
    }

    fn to_wire(
        &self,
        audience: Audience,
        problems: Vec<Problem>,
        node_ids: &[u64],
    ) -> Vec<wire::HealthProblem> {
        let cluster = self.plane.cluster_catalog();
        problems
            .into_iter()
            .filter_map(|problem| audience.view_of(problem))
            .map(|problem| {
                let project = problem.project;
                let catalog = self.plane.catalog_of(project);
                let mut problem = answer::problem(problem, &catalog, node_ids);
                if audience.project() != project {
                    answer::name_project(&mut problem, &project_prefix(&cluster, project));
                }
                problem
            })
            .collect()
    }
}

/// `None` for an empty name, which stands for all losses.
fn loss_check(name: &str) -> Result<Option<Check>, ApiError> {
    let check = Check::parse(name).filter(|check| check.can_be_acknowledged());
    if check.is_some() || name.is_empty() {
        return Ok(check);
    }
    let names: Vec<_> = Check::ALL
        .iter()
        .filter(|check| check.can_be_acknowledged())
        .map(|check| check.name())
        .collect();
    let names = names.join(", ");
    let text = format!("check: {name:?} reports no past loss: write one of {names}");
    Err(ApiError::invalid(text).with("field", "check"))
}

/// The text of a finding ends with its remedy.
fn to_problem(project: ProjectId, finding: wire::Finding) -> Problem {
    let check = Check::parse(&finding.subject).unwrap_or(Check::Settings);
    Problem::new(check, finding.text)
        .in_project(project)
        .with_remedy("")
}

method_table! {
    HealthChecks;
    "tandem.admin.v1.Admin" {
        "GetHealth" => get_health, AnyNode Reads;
        "AcknowledgeLosses" => acknowledge_losses, AnyNode ChangesNodes;
    }
}
