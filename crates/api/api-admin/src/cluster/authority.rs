//! The certificate authority (CA) that signs the certificates of nodes: its status, and its replacement, which is
//! called a *rotation*.

use std::sync::Arc;

use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_control_plane::{ControlPlane, NodeId};
use tandem_membership::certificates::Certificates;
use tandem_membership::nodes::{CertificateReport, HEARTBEAT_EXPIRY, Nodes};
use tandem_wire::admin as wire;
use tandem_wire::well_known::Timestamp;

use crate::trust_to_wire::step;

/// The end of the year 9999, after which a time has no JSON form.
const LAST_SECOND: u64 = 253_402_300_799;

/// Shows the certificates, and begins the replacement of their authority.
#[derive(Clone)]
pub(crate) struct AuthorityService {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    commands: Commands,
    /// `None` without TLS between the nodes.
    certificates: Option<Certificates>,
}

impl AuthorityService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            nodes: handles.membership.nodes.clone(),
            commands: handles.commands.clone(),
            certificates: handles.membership.certificates.clone(),
        }
    }

    pub(crate) async fn rotate_authority(
        &self,
        context: &Context,
        _: wire::RotateAuthorityRequest,
    ) -> Result<Answer<wire::RotateAuthorityResponse>, ApiError> {
        self.commands.check_operator(&context.caller)?;
        let Some(certificates) = &self.certificates else {
            let text = "this node has no TLS to other nodes, and thus no authority: start the cluster with \
                        `tandem serve --init`, or give its nodes [cluster.tls]";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        };
        let command = certificates.prepare_rotation().await;
        let command = command.map_err(|error| ApiError::new(Code::Internal, error.to_string()))?;
        if let Some(command) = command {
            self.commands.execute(context, command).await?;
        }
        let catalog = self.plane.cluster_catalog();
        let newest = catalog.trust().authorities().newest();
        let response = wire::RotateAuthorityResponse {
            authority: newest.map(|newest| newest.id.short()).unwrap_or_default(),
        };
        Ok(Answer::at(catalog.revision(), response))
    }

    /// Adds the authority and each member's certificate to a status.
    pub(super) fn complete(&self, status: &mut wire::ClusterStatusResponse) {
        let Some(certificates) = &self.certificates else {
            return;
        };
        let authority = certificates.authority().map(|id| id.short());
        status.authority = authority.unwrap_or_else(|| "files".to_owned());
        status.authority_rotation = self.rotation(&status.members).to_owned();
        status.certificate_problem = certificates.problem().unwrap_or_default();
        for member in &mut status.members {
            let heartbeat = self.nodes.heartbeat_of(member.node_id);
            let report = heartbeat.and_then(|(heartbeat, _)| heartbeat.certificate);
            member.certificate = report.map(certificate);
            if let Some(refusal) = self.out_of_date(member.node_id) {
                member.notice = refusal;
            }
        }
    }

    /// A rotation has ended only when the members that answer have applied its last step, and refuse old certificates.
    fn rotation(&self, members: &[wire::ClusterMember]) -> &'static str {
        let catalog = self.plane.cluster_catalog();
        let authorities = catalog.trust().authorities();
        if let Some(rotation) = authorities.rotation() {
            return step(rotation);
        }
        let is_behind = |member: &wire::ClusterMember| {
            let report = self.fresh_report(member.node_id);
            report.is_some_and(|report| report.epoch < authorities.epoch)
        };
        if members.iter().any(is_behind) {
            return "finishing";
        }
        ""
    }

    fn out_of_date(&self, node: NodeId) -> Option<String> {
        let refusal = self.plane.trust()?.out_of_date(node)?;
        // A member that answers has renewed its certificate since.
        self.fresh_report(node)
            .is_none()
            .then(|| refusal.to_string())
    }

    fn fresh_report(&self, node: NodeId) -> Option<CertificateReport> {
        let (heartbeat, age) = self.nodes.heartbeat_of(node)?;
        heartbeat.certificate.filter(|_| age < HEARTBEAT_EXPIRY)
    }
}

fn certificate(report: CertificateReport) -> wire::NodeCertificate {
    let expires_at = Timestamp {
        seconds: report.expiry().as_secs().min(LAST_SECOND).cast_signed(),
        nanos: 0,
    };
    wire::NodeCertificate {
        authority: report.authority_name(),
        expires_at: Some(expires_at),
    }
}
