//! Serves `tandem.internal.v1.CertificatesService`.

use std::sync::{Arc, Weak};

use tandem_peers::upgrade;
use tandem_trust::{AuthorityKey, PublicKey, Refusal, caller_key};
use tandem_wire::internal as wire;
use tandem_wire::internal::certificates_service_server::{
    CertificatesService, CertificatesServiceServer,
};
use tonic::{Request, Response, Status};

use super::on_disk;
use super::signer::{IssueError, Renewed, Signer};

/// The largest request, in bytes. It has one key.
const MAX_REQUEST_BYTES: usize = 1 << 10;

/// The handle is weak, so that open connections do not keep the control plane alive.
pub struct CertificateService(Weak<Signer>);

pub(super) fn server(signer: &Arc<Signer>) -> CertificatesServiceServer<CertificateService> {
    CertificatesServiceServer::new(CertificateService(Arc::downgrade(signer)))
        .max_decoding_message_size(MAX_REQUEST_BYTES)
}

impl CertificatesService for CertificateService {
    async fn renew(
        &self,
        request: Request<wire::RenewRequest>,
    ) -> Result<Response<wire::RenewResponse>, Status> {
        let stranger = || Status::permission_denied(Refusal::NoCertificate.to_string());
        let caller = caller_key(&request).ok_or_else(stranger)?;
        let wire::RenewRequest { node, next_key } = request.into_inner();
        let next = (!next_key.is_empty()).then(|| PublicKey::from_der(&next_key));
        let next = next.transpose().map_err(invalid_key)?;
        let renewed = upgrade(&self.0)?.renew(node, &caller, next.as_ref()).await;
        let renewed = renewed.inspect_err(|cause| tracing::debug!(node, %cause, "no renewal"));
        let issued = match renewed? {
            Renewed::Issued(issued) => issued.to_bytes().into(),
            Renewed::NeedsNextKey => bytes::Bytes::new(),
        };
        Ok(Response::new(wire::RenewResponse { issued }))
    }

    async fn store_authority_key(
        &self,
        request: Request<wire::StoreAuthorityKeyRequest>,
    ) -> Result<Response<wire::StoreAuthorityKeyResponse>, Status> {
        // The key is its own proof: no stranger has one that the log names.
        let key = AuthorityKey::from_pem(&request.get_ref().key).map_err(invalid_key)?;
        let signer = upgrade(&self.0)?;
        let authority = key.id();
        if !signer.authorities().trusts(authority) {
            let text = "the key is not that of an authority in this node's log";
            return Err(Status::permission_denied(text));
        }
        let stored = on_disk(signer.trust(), |trust| trust.keep_authority_key(key)).await;
        stored.map_err(IssueError::failed)?;
        tracing::debug!(?authority, "received the key of an authority");
        Ok(Response::new(wire::StoreAuthorityKeyResponse {}))
    }
}

impl From<IssueError> for Status {
    fn from(error: IssueError) -> Self {
        let text = error.to_string();
        match error {
            IssueError::NoMember(_) | IssueError::OtherKey(_) => Self::permission_denied(text),
            IssueError::NoAuthorityKey | IssueError::NotRecorded(_) => Self::unavailable(text),
            IssueError::Failed(_) => Self::internal(text),
        }
    }
}

fn invalid_key(error: tandem_trust::InvalidKey) -> Status {
    Status::invalid_argument(error.to_string())
}
