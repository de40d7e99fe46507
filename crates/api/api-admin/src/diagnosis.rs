//! Finds settings that are valid, but unsafe or unable to work: the method `Diagnose`.

use std::sync::{Arc, OnceLock};

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::warnings::{KnownWorkers, RuleWarnings};
use tandem_api_base::{Answer, Handles, Outcome};
use tandem_catalog::Catalog;
use tandem_control_plane::ControlPlane;
use tandem_model::{InboundTrunkSpec, Role};
use tandem_wire::admin::{DiagnoseRequest, DiagnoseResponse, Finding};

/// The most findings about trunks, about rules and about keys.
const MAX_FINDINGS: usize = 20;
/// No carrier has a wider network.
const MIN_PREFIX_LEN: u8 = 7;

type Describe = Box<dyn Fn() -> DiagnoseResponse + Send + Sync>;

/// The part of a diagnosis that follows from the node's file, ports and certificates. Clones share it.
#[derive(Clone, Default)]
pub struct NodeDiagnosis(Arc<OnceLock<Describe>>);

impl NodeDiagnosis {
    /// Call it once all ports are bound. Only the first call has an effect.
    pub fn set(&self, describe: impl Fn() -> DiagnoseResponse + Send + Sync + 'static) {
        self.0.get_or_init(|| Box::new(describe));
    }
}

/// The method `Diagnose`.
pub(crate) struct DiagnosisService {
    plane: ControlPlane,
    node: NodeDiagnosis,
    rules: RuleWarnings,
    workers: Option<Arc<dyn KnownWorkers>>,
}

impl DiagnosisService {
    pub(crate) fn new(handles: &Handles, node: NodeDiagnosis) -> Self {
        Self {
            plane: handles.plane.clone(),
            node,
            rules: handles.warnings.clone(),
            workers: handles.workers.clone(),
        }
    }

    pub(crate) async fn diagnose(
        &self,
        context: &Context,
        _: DiagnoseRequest,
    ) -> Outcome<DiagnoseResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let mut response = self
            .node
            .0
            .get()
            .map(|describe| describe())
            .unwrap_or_default();
        response
            .findings
            .extend(findings("trunks", open_trunks(&catalog)));
        response
            .findings
            .extend(findings("rules", self.broken_rules(&catalog)));
        response
            .findings
            .extend(findings("rules", rules_without_trunk(&catalog)));
        response
            .findings
            .extend(findings("keys", self.overpowered_keys(&catalog)));
        // The name of a key with a weak secret would help a viewer to become an admin.
        if context.caller.check(Grant::Operate).is_err() {
            response
                .findings
                .retain(|finding| finding.subject != "keys");
        }
        response.time = Some(timestamp(tandem_telemetry::now()));
        Ok(Answer::at(catalog.revision(), response))
    }

    fn broken_rules(&self, catalog: &Catalog) -> impl Iterator<Item = String> {
        catalog.dispatch_rules().flat_map(|rule| {
            self.rules
                .rule_warnings(rule, catalog.accounts())
                .into_iter()
                .map(|warning| format!("rule {}: {warning}", rule.id))
        })
    }

    /// The keys that can change the routing, although their secret is at an application.
    fn overpowered_keys(&self, catalog: &Catalog) -> impl Iterator<Item = String> {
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
                Some(format!(
                    "{user} has the key {}, which can change trunks and rules: give it one of \
                     `tandem key create --role application`",
                    key.id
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

fn open_trunks(catalog: &Catalog) -> impl Iterator<Item = String> {
    catalog.inbound_trunks().filter(|trunk| admits_everybody(&trunk.spec)).map(|trunk| {
        format!(
            "trunk {0} admits calls from every address without a password: name the carrier with \
             `tandem trunk in update {0} --allowed-addresses NETWORKS`",
            trunk.id
        )
    })
}

/// The rules that name only trunks that do not exist. The API stores any id, as LiveKit's does.
fn rules_without_trunk(catalog: &Catalog) -> impl Iterator<Item = String> {
    catalog
        .dispatch_rules()
        .filter(move |rule| {
            let trunks = &rule.spec.scope.trunk_ids;
            // An outbound rule of VideoSDK's API names outbound trunks.
            !trunks.is_empty()
                && trunks.iter().all(|id| {
                    catalog.inbound_trunk(id).is_none() && catalog.outbound_trunk(id).is_none()
                })
        })
        .map(|rule| {
            format!(
                "rule {0} matches no call, because none of its trunks exists: name one with \
                 `tandem rule update {0} --trunks TRUNK`",
                rule.id
            )
        })
}

fn admits_everybody(trunk: &InboundTrunkSpec) -> bool {
    let addresses = &trunk.allowed_addresses;
    let is_open = addresses.is_empty()
        || addresses
            .iter()
            .any(|address| address.network().prefix_len() < MIN_PREFIX_LEN);
    // A trunk that registers takes calls only from its provider.
    let is_restricted = trunk
        .options
        .as_ref()
        .is_some_and(|options| options.is_idle || options.registration.is_some());
    is_open && trunk.auth.username.is_empty() && !is_restricted
}
