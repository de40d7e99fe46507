//! Finds settings that are valid, but unsafe or unable to work: the method `Diagnose`.

mod destinations;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::warnings::{KnownWorkers, Warnings, project_option};
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_catalog::{ClusterCatalog, Object, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_model::{ApiKeyId, ProjectId, ProjectScope, Role, TrunkId};
use tandem_sip_proto::RefusedNetworks;
use tandem_wire::admin::{DiagnoseRequest, DiagnoseResponse, Finding};

use self::destinations::RestrictedTrunks;

/// The most findings of one kind in one project.
const MAX_FINDINGS: usize = 20;
/// After this many findings, the remaining projects are only counted.
const MAX_TOTAL_FINDINGS: usize = 2_000;

type Describe = Box<dyn Fn() -> DiagnoseResponse + Send + Sync>;

/// The part of a diagnosis that follows from the node's file, ports and certificates. Clones share it.
#[derive(Clone, Default)]
pub struct NodeDiagnosis(Arc<OnceLock<Describe>>);

impl NodeDiagnosis {
    /// Call it once all ports are bound. Only the first call has an effect.
    pub fn set(&self, describe: impl Fn() -> DiagnoseResponse + Send + Sync + 'static) {
        self.0.get_or_init(|| Box::new(describe));
    }

    fn describe(&self) -> DiagnoseResponse {
        self.0.get().map(|describe| describe()).unwrap_or_default()
    }
}

/// The method `Diagnose`.
#[derive(Clone)]
pub(crate) struct DiagnosisService {
    plane: ControlPlane,
    node: NodeDiagnosis,
    warnings: Warnings,
    networks: RefusedNetworks,
    workers: Option<Arc<dyn KnownWorkers>>,
}

impl DiagnosisService {
    pub(crate) fn new(handles: &Handles, node: NodeDiagnosis) -> Self {
        Self {
            plane: handles.plane.clone(),
            node,
            warnings: handles.warnings.clone(),
            networks: handles.refused.clone(),
            workers: handles.workers.clone(),
        }
    }

    pub(crate) async fn diagnose(
        &self,
        context: &Context,
        _: DiagnoseRequest,
    ) -> Outcome<DiagnoseResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.cluster_catalog();
        let mut response = self.node.describe();
        // The node names the health check, and this method has only one subject for certificates.
        for finding in &mut response.findings {
            if let Some(check) = tandem_health::Check::parse(&finding.subject) {
                check.subject().clone_into(&mut finding.subject);
            }
        }
        response.all_projects =
            context.caller.acts_in_all_projects() && !catalog.projects().is_empty();
        let projects = if response.all_projects {
            ProjectScope::All
        } else {
            ProjectScope::One(ProjectId::DEFAULT)
        };
        for (project, mut finding) in self.catalog_findings(projects).await? {
            finding
                .text
                .insert_str(0, &project_prefix(&catalog, project));
            response.findings.push(finding);
        }
        // The name of a key with a weak secret would help a viewer to become an admin.
        if context.caller.check(Grant::Operate).is_err() {
            response
                .findings
                .retain(|finding| finding.subject != "keys");
        }
        response.time = Some(timestamp(tandem_telemetry::now()));
        Ok(Answer::at(catalog.revision(), response))
    }

    /// The findings about this node's file and certificates.
    pub(crate) fn node_findings(&self) -> Vec<Finding> {
        self.node.describe().findings
    }

    /// The findings about the stored settings of some projects. Those about keys belong to the default project.
    pub(crate) async fn catalog_findings(
        &self,
        projects: ProjectScope,
    ) -> Result<Vec<(ProjectId, Finding)>, ApiError> {
        let cluster = self.plane.cluster_catalog();
        // Their check reads all trunks of the operator, and most projects have only lent ones.
        let has_own_trunks = |own: &ProjectCatalog| own.outbound_trunks().next().is_some();
        let checks_trunks =
            projects == ProjectScope::All && cluster.of_each_project().skip(1).any(has_own_trunks);
        let restricted = if checks_trunks {
            self.restricted_trunks(&cluster).await
        } else {
            BTreeMap::new()
        };
        on_blocking_thread(self, move |this| {
            this.findings_of_projects(&cluster, projects, restricted)
        })
        .await
    }

    async fn restricted_trunks(
        &self,
        cluster: &ClusterCatalog,
    ) -> BTreeMap<ProjectId, Vec<Finding>> {
        let restricted = RestrictedTrunks::look_up(cluster, &self.networks).await;
        cluster
            .of_each_project()
            .skip(1)
            .map(|catalog| {
                let found = findings("trunks", restricted.problems(catalog));
                (catalog.project_id(), found.collect())
            })
            .collect()
    }

    /// The findings about the settings of one project.
    fn findings_in(&self, catalog: &ProjectCatalog) -> Vec<Finding> {
        let of_project = catalog
            .project()
            .and_then(|project| self.warnings.about_project(project));
        let survey = self.warnings.survey(catalog, MAX_FINDINGS);
        findings("trunks", open_trunks(&survey.open_trunks, catalog))
            .chain(findings("trunks", missing_caller_id(catalog).into_iter()))
            .chain(findings("settings", of_project.into_iter()))
            .chain(self.broken_objects(&survey.broken, catalog))
            .collect()
    }

    /// `restricted` has the findings about the projects' destinations.
    fn findings_of_projects(
        &self,
        cluster: &ClusterCatalog,
        projects: ProjectScope,
        mut restricted: BTreeMap<ProjectId, Vec<Finding>>,
    ) -> Vec<(ProjectId, Finding)> {
        self.warnings.forget_closed_projects(cluster);
        let mut all = Vec::new();
        if projects.contains(ProjectId::DEFAULT) {
            let keys = findings("keys", self.overpowered_keys(cluster));
            all.extend(keys.map(|finding| (ProjectId::DEFAULT, finding)));
        }
        let mut catalogs: Box<dyn Iterator<Item = &ProjectCatalog>> = match projects {
            ProjectScope::One(id) => Box::new(cluster.of_project(id).into_iter()),
            ProjectScope::All => Box::new(cluster.of_each_project()),
        };
        while all.len() < MAX_TOTAL_FINDINGS
            && let Some(catalog) = catalogs.next()
        {
            let project = catalog.project_id();
            let mut found = self.findings_in(catalog);
            found.extend(restricted.remove(&project).unwrap_or_default());
            all.extend(found.into_iter().map(|finding| (project, finding)));
        }
        if let count @ 1.. = catalogs.count() {
            let text =
                format!("{count} more projects were not checked: solve these problems first");
            let unchecked = findings("trunks", std::iter::once(text));
            all.extend(unchecked.map(|finding| (ProjectId::DEFAULT, finding)));
        }
        all
    }

    fn broken_objects(&self, objects: &[Object], catalog: &ProjectCatalog) -> Vec<Finding> {
        let mut by_subject = BTreeMap::<&str, Vec<String>>::new();
        for object in objects {
            let (subject, noun) = match object {
                Object::InboundTrunk(_) | Object::OutboundTrunk(_) => ("trunks", "trunk"),
                Object::RouteSet(_) => ("trunks", "route set"),
                Object::DispatchRule(_) => ("rules", "rule"),
                Object::CountryRoute(_) => ("settings", "route"),
                Object::Webhook(_) => ("settings", "webhook"),
                Object::Account(_) => ("settings", "account"),
            };
            let texts = by_subject.entry(subject).or_default();
            if texts.len() < MAX_FINDINGS {
                for problem in self.warnings.problems(object, catalog) {
                    texts.push(format!("{noun} {}: {problem}", object.id().as_str()));
                }
            }
        }
        by_subject
            .into_iter()
            .flat_map(|(subject, texts)| findings(subject, texts.into_iter()))
            .collect()
    }

    /// The keys that can change the routing, although their secret is at an application.
    fn overpowered_keys(&self, catalog: &ClusterCatalog) -> impl Iterator<Item = String> {
        let of_workers = self
            .workers
            .as_ref()
            .map(|workers| workers.api_keys())
            .unwrap_or_default();
        catalog
            .api_keys()
            .iter()
            .filter(|key| key.may_act_as(Role::Editor, tandem_telemetry::now()))
            .filter_map(move |key| {
                let user = if of_workers.contains(key.id.as_str()) {
                    "an agent worker"
                } else {
                    key.spec
                        .signs
                        .then_some("the receiver of signed webhooks")?
                };
                let project = ApiKeyId::project_of(key.id.as_str());
                let prefix = project_prefix(catalog, project);
                Some(format!(
                    "{prefix}{user} has the key {}, which can change trunks and rules: give it one of \
                     `tandem key create --role application{}`",
                    key.id,
                    project_option(project)
                ))
            })
    }
}

fn findings(subject: &str, texts: impl Iterator<Item = String>) -> impl Iterator<Item = Finding> {
    texts.take(MAX_FINDINGS).map(|text| Finding {
        subject: subject.to_owned(),
        text,
    })
}

/// The beginning of a finding that names its project; empty for the default one.
pub(crate) fn project_prefix(cluster: &ClusterCatalog, id: ProjectId) -> String {
    match cluster
        .projects()
        .get(id)
        .map(|project| &*project.spec.name)
    {
        None => String::new(),
        Some("") => format!("project {id}: "),
        Some(name) => format!("project {id} ({name}): "),
    }
}

/// Calls over a lent trunk must show a reserved number.
fn missing_caller_id(catalog: &ProjectCatalog) -> Option<String> {
    let project = catalog
        .project()
        .filter(|project| project.spec.numbers.is_empty())?;
    let trunk = catalog.lent_trunk_ids().next()?;
    Some(format!(
        "no number is reserved, so all calls over the lent trunk {trunk} fail, including emergency calls: reserve one with `tandem project update {} --numbers`",
        project.id
    ))
}

fn open_trunks(trunks: &[TrunkId], catalog: &ProjectCatalog) -> impl Iterator<Item = String> {
    trunks.iter().map(move |trunk| {
        format!(
            "trunk {trunk} admits calls from every address without a password: name the carrier with \
             `tandem trunk in update {trunk} --allowed-addresses NETWORKS{}`",
            project_option(catalog.project_id())
        )
    })
}
