//! The `Enrolment` service. Strangers reach it, so it checks a secret before it waits for anything.

use std::sync::{Arc, Weak};

use tandem_catalog::joining::{Application, JoinRefusal, JoinRole, SecretHash};
use tandem_consensus::{Member, Roles};
use tandem_control_plane::{ControlPlane, Leader};
use tandem_model::{JoinTokenId, Region};
use tandem_peers::upgrade;
use tandem_trust::PublicKey;
use tandem_wire::internal as wire;
use tandem_wire::internal::enrolment_server::{Enrolment, EnrolmentServer};
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::{Request, Response, Status};

use super::admission::{Admission, Announced};
use crate::enrolment::error::JoinError;
use crate::enrolment::secret::Secret;

/// The longest request, in bytes: two secrets and a public key, or two addresses.
const MAX_REQUEST_LEN: usize = 2 << 10;
/// The most requests with a valid secret that wait for the log. Further nodes try again.
const MAX_CHANGES: usize = 64;
/// The most refusals that wait for a majority to confirm that this node still leads. Strangers can take all of them,
/// and then only delay other refusals.
const MAX_REFUSALS: usize = 4;

/// Checks the requests of nodes that join, and bounds how many of them wait.
pub struct Reception {
    plane: ControlPlane,
    admission: Admission,
    changes: Semaphore,
    refusals: Semaphore,
}

impl Reception {
    /// Nodes are served for as long as the result is kept.
    #[must_use]
    pub fn new(plane: ControlPlane, admission: Admission) -> Arc<Self> {
        Arc::new(Self {
            plane,
            admission,
            changes: Semaphore::new(MAX_CHANGES),
            refusals: Semaphore::new(MAX_REFUSALS),
        })
    }

    /// The service for the port between nodes. Its clients need no certificate.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> EnrolmentServer<EnrolmentService> {
        let service = EnrolmentService(Arc::downgrade(self));
        EnrolmentServer::new(service).max_decoding_message_size(MAX_REQUEST_LEN)
    }

    /// Runs a check on the leader's catalog. A node gives up after a refusal, so a majority first confirms that no other
    /// leader has a newer catalog.
    async fn checked<T>(
        &self,
        check: impl FnOnce() -> Result<T, JoinError>,
    ) -> Result<T, JoinError> {
        let lead = self.plane.lead().await?;
        let refusal = match check() {
            Ok(passed) => return Ok(passed),
            Err(refusal) => refusal,
        };
        let _permit = permit(&self.refusals)?;
        lead.confirm().await?;
        tracing::debug!(%refusal, "a node is refused");
        Err(refusal)
    }

    fn application(&self, request: &wire::EnrolRequest) -> Result<Application, JoinError> {
        let node_secret = hash("node_secret", &request.node_secret)?;
        let (token, token_secret) = if request.token_id.is_empty() {
            self.former_token(node_secret).ok_or(JoinRefusal::Removed)?
        } else {
            let id =
                JoinTokenId::try_new(&request.token_id).map_err(|_| JoinRefusal::UnknownToken)?;
            (id, hash("token_secret", &request.token_secret)?)
        };
        let members = self.plane.status().members;
        Ok(Application {
            token,
            token_secret,
            node_secret,
            region: Region::try_new(&request.region).map_err(|_| malformed("region"))?,
            is_returning: request.is_returning,
            needs_vote: request.needs_vote,
            schema_level: request.schema_level,
            last_member: members.into_keys().max().unwrap_or_default(),
        })
    }

    /// The token that has admitted a gateway which was removed for its absence. The gateway need not show it again.
    fn former_token(&self, node_secret: SecretHash) -> Option<(JoinTokenId, SecretHash)> {
        let catalog = self.plane.catalog();
        let enrolment = catalog
            .joining()
            .enrolment_with(node_secret)
            .filter(|known| known.role == JoinRole::Gateway && !known.has_joined())?;
        let token = catalog
            .joining()
            .token(enrolment.token.as_ref()?)
            .filter(|token| token.spec.role == JoinRole::Gateway)?;
        Some((token.id.clone(), token.spec.secret))
    }
}

/// Serves `tandem.internal.v1.Enrolment`.
pub struct EnrolmentService(Weak<Reception>);

impl Enrolment for EnrolmentService {
    async fn find_leader(
        &self,
        _: Request<wire::FindLeaderRequest>,
    ) -> Result<Response<wire::FindLeaderReply>, Status> {
        let reception = upgrade(&self.0)?;
        let address = match reception.plane.leader() {
            Leader::Here => String::new(),
            Leader::At { address, .. } => address,
            Leader::Nobody => return Err(Status::unavailable("the cluster has no leader")),
        };
        Ok(Response::new(wire::FindLeaderReply {
            address,
            time_unix_nanos: tandem_telemetry::now().unix_nanos,
        }))
    }

    async fn enrol(
        &self,
        request: Request<wire::EnrolRequest>,
    ) -> Result<Response<wire::EnrolReply>, Status> {
        let reception = upgrade(&self.0)?;
        let request = request.into_inner();
        let application = reception.application(&request)?;
        reception
            .checked(|| reception.admission.check(&application))
            .await?;
        let key = PublicKey::from_der(&request.public_key).map_err(|_| malformed("public_key"))?;
        let _permit = permit(&reception.changes)?;
        let issued = reception.admission.enrol(application, &key).await?;
        let plane = &reception.plane;
        Ok(Response::new(wire::EnrolReply {
            issued: issued.to_bytes().into(),
            vault_key: plane.reveal_to(issued.certificate().claims.node, &plane.vault().key()),
        }))
    }

    async fn announce(
        &self,
        request: Request<wire::AnnounceRequest>,
    ) -> Result<Response<wire::AnnounceReply>, Status> {
        let reception = upgrade(&self.0)?;
        let request = request.into_inner();
        let secret = hash("node_secret", &request.node_secret)?;
        let enrolment = reception
            .checked(|| reception.admission.identify(request.node, secret))
            .await?;
        let _permit = permit(&reception.changes)?;
        let announced = reception
            .admission
            .announce(&enrolment, member(request)?)
            .await?;
        Ok(Response::new(wire::AnnounceReply {
            needs_token: announced == Announced::NeedsToken,
        }))
    }

    async fn leave(
        &self,
        request: Request<wire::LeaveClusterRequest>,
    ) -> Result<Response<wire::LeaveClusterReply>, Status> {
        let reception = upgrade(&self.0)?;
        let request = request.into_inner();
        // Only the node itself has its secret, so no node can remove another.
        let secret = hash("node_secret", &request.node_secret)?;
        let enrolment = reception
            .checked(|| reception.admission.identify(request.node, secret))
            .await?;
        let _permit = permit(&reception.changes)?;
        reception.admission.leave(&enrolment).await?;
        Ok(Response::new(wire::LeaveClusterReply {}))
    }
}

fn member(request: wire::AnnounceRequest) -> Result<Member, JoinError> {
    let is_address = |text: &str| text.parse::<http::uri::Authority>().is_ok();
    if !is_address(&request.address) || !is_address(&request.http) {
        return Err(malformed("address"));
    }

    Ok(Member {
        address: request.address,
        http: request.http,
        region: request.region,
        roles: Roles {
            voter: request.is_voter,
            gateway: request.is_gateway,
            rooms: request.has_rooms,
        },
    })
}

fn hash(field: &str, secret: &[u8]) -> Result<SecretHash, JoinError> {
    let secret = Secret::from_bytes(secret).ok_or_else(|| malformed(field))?;
    Ok(secret.hash())
}

fn malformed(field: &str) -> JoinError {
    JoinError::Refused(format!("the request's {field} is malformed"))
}

fn permit(limit: &Semaphore) -> Result<SemaphorePermit<'_>, JoinError> {
    limit
        .try_acquire()
        .map_err(|_| JoinError::unavailable("the leader is busy with other nodes"))
}
