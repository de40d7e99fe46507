//! Takes the audit entries of other nodes: as the leader, and as a replica.
//!
//! An *audit entry* records a download or an erasure in the history. `RecordAudit` asks the leader to write one to the
//! log. `CopyAudit` asks any node to queue entries that could not be written yet.

use tandem_catalog::{Command, Envelope};
use tandem_control_plane::{ControlPlane, ExecuteError, Request, decode_envelope};
use tandem_model::Revision;
use tandem_wire::internal::{
    CopyAuditReply, CopyAuditRequest, RecordAuditReply, RecordAuditRequest,
};

use super::Audit;
use crate::context::Context;
use crate::{Answer, ApiError, Outcome, method_table};

/// The methods by which other nodes hand their entries on.
pub struct AuditMethods {
    audit: Audit,
}

impl AuditMethods {
    /// Serves other nodes with the log and the queue of `audit`.
    #[must_use]
    pub fn new(audit: Audit) -> Self {
        Self { audit }
    }

    /// Checks no grant: the sending node has checked that of the action, and clients cannot reach the method.
    async fn record_audit(
        &self,
        _: &Context,
        request: RecordAuditRequest,
    ) -> Outcome<RecordAuditReply> {
        let envelope = decode_envelope(request.envelope)
            .map_err(|error| ApiError::invalid(error.to_string()))?;
        let revision = submit(&self.audit.plane, &envelope).await?;
        Ok(Answer::at(revision, RecordAuditReply {}))
    }

    async fn copy_audit(&self, _: &Context, request: CopyAuditRequest) -> Outcome<CopyAuditReply> {
        // An envelope without an audit entry would stay at the head of the queue for ever.
        let read = |bytes| {
            decode_envelope(bytes)
                .ok()
                .filter(|envelope: &Envelope| envelope.audit_entry().is_some())
        };
        let envelopes = request
            .envelopes
            .into_iter()
            .map(read)
            .collect::<Option<_>>();
        self.audit
            .keep(envelopes.ok_or_else(|| ApiError::invalid("an envelope has no audit entry"))?)
            .await?;
        Ok(CopyAuditReply {}.into())
    }
}

method_table! {
    AuditMethods;
    "tandem.admin.v1.Admin" {
        "RecordAudit" => record_audit, Internal ChangesCatalog;
        "CopyAudit" => copy_audit, Internal ChangesNodes;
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
        guard: None,
        event_id: Some(envelope.event_id.clone()),
    };
    match plane.request(request).await {
        Ok(receipt) => Ok(receipt.revision),
        Err(ExecuteError::ReceiptDropped(revision)) => Ok(revision),
        Err(error) => Err(error.into()),
    }
}
