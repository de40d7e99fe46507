//! The leader's side: records the audit entries of all nodes.

use tandem_catalog::{Command, Envelope};
use tandem_control_plane::{ControlPlane, Request, decode_envelope};
use tandem_model::Revision;
use tandem_wire::internal::{RecordAuditReply, RecordAuditRequest};

use crate::context::Context;
use crate::{Answer, ApiError, Outcome, method_table};

/// The method by which other nodes hand their entries to the leader.
pub struct AuditMethods {
    plane: ControlPlane,
}

impl AuditMethods {
    /// Records entries in the log of `plane`.
    #[must_use]
    pub fn new(plane: ControlPlane) -> Self {
        Self { plane }
    }

    /// Checks no grant: the sending node has checked that of the action, and clients cannot reach the method.
    async fn record_audit(
        &self,
        _: &Context,
        request: RecordAuditRequest,
    ) -> Outcome<RecordAuditReply> {
        let envelope = decode_envelope(request.envelope)
            .map_err(|error| ApiError::invalid(error.to_string()))?;
        let revision = submit(&self.plane, &envelope).await?;
        Ok(Answer::at(revision, RecordAuditReply {}))
    }
}

method_table! {
    AuditMethods;
    "tandem.admin.v1.Admin" {
        Internal "RecordAudit" => record_audit,
    }
}

/// Has the audit entry of an envelope recorded by this node, which must lead. A repeat gets the first revision.
pub(super) async fn submit(
    plane: &ControlPlane,
    envelope: &Envelope,
) -> Result<Revision, ApiError> {
    let entry = envelope
        .audit_entry()
        .ok_or_else(|| ApiError::invalid("the envelope has no audit entry"))?;
    let request = Request {
        actor: envelope.actor.clone(),
        command: Command::Audit(entry.clone()),
        comment: "".into(),
        expected_revision: None,
        event_id: Some(envelope.event_id.clone()),
    };
    Ok(plane.request(request).await?.revision)
}
