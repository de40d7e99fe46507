//! The `Enrolment` service. Strangers reach it, so it checks a secret before it waits for anything. Voters reach the leader
//! through `EnrolmentRelay`, for the nodes that have proved a join secret to them.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_catalog::joining::{Application, JoinRefusal, JoinRole, SecretHash, SecretSpec};
use tandem_consensus::{Member, Roles};
use tandem_control_plane::{ControlPlane, Leader};
use tandem_model::{JoinTokenId, Region};
use tandem_peers::upgrade;
use tandem_trust::{ChannelBinding, Client, PublicKey, is_certified_voter};
use tandem_wire::internal as wire;
use tandem_wire::internal::enrolment_relay_client::EnrolmentRelayClient;
use tandem_wire::internal::enrolment_relay_server::{EnrolmentRelay, EnrolmentRelayServer};
use tandem_wire::internal::enrolment_server::{Enrolment, EnrolmentServer};
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::{Code, Request, Response, Status};

use super::accepted_secrets::{AcceptedSecret, AcceptedSecrets};
use super::admission::{Admission, Announced};
use crate::enrolment::error::JoinError;
use crate::enrolment::join_secret::Prover;
use crate::enrolment::secret::Secret;

/// The longest request, in bytes: two secrets and a public key, or two addresses.
const MAX_REQUEST_LEN: usize = 2 << 10;
/// The most requests with a valid secret that wait for the log, for each role. Further nodes try again.
const MAX_CHANGES: usize = 64;
/// The most refusals that wait for a majority to confirm that this node still leads. Strangers can take all of them,
/// and then only delay other refusals.
const MAX_REFUSALS: usize = 4;
/// How long a voter waits for the leader. The node itself waits a little longer.
const RELAY_TIMEOUT: Duration = Duration::from_secs(15);

/// Checks the requests of nodes that join, and bounds how many of them wait.
pub struct Reception {
    plane: ControlPlane,
    admission: Admission,
    secrets: Arc<AcceptedSecrets>,
    gateway_changes: Semaphore,
    voter_changes: Semaphore,
    refusals: Semaphore,
}

impl Reception {
    /// Nodes are served for as long as the result is kept.
    #[must_use]
    pub fn new(
        plane: ControlPlane,
        admission: Admission,
        secrets: Arc<AcceptedSecrets>,
    ) -> Arc<Self> {
        Arc::new(Self {
            plane,
            admission,
            secrets,
            gateway_changes: Semaphore::new(MAX_CHANGES),
            voter_changes: Semaphore::new(MAX_CHANGES),
            refusals: Semaphore::new(MAX_REFUSALS),
        })
    }

    /// The service for the port between nodes. Its clients need no certificate.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> EnrolmentServer<EnrolmentService> {
        let service = EnrolmentService(Arc::downgrade(self));
        EnrolmentServer::new(service).max_decoding_message_size(MAX_REQUEST_LEN)
    }

    /// The service for voters, at the same port.
    #[must_use]
    pub fn relay_server(self: &Arc<Self>) -> EnrolmentRelayServer<EnrolmentService> {
        EnrolmentRelayServer::new(EnrolmentService(Arc::downgrade(self)))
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

    /// A gateway can keep all places of its role busy, for example by announcing an address that does not answer.
    fn change_permit(&self, role: JoinRole) -> Result<SemaphorePermit<'_>, JoinError> {
        permit(match role {
            JoinRole::Gateway => &self.gateway_changes,
            JoinRole::Voter => &self.voter_changes,
        })
    }

    /// The join secret that a request proves, and the binding of its TLS session.
    fn proved_secret<T>(
        &self,
        request: &Request<T>,
        proof: &[u8],
    ) -> Result<(AcceptedSecret, ChannelBinding), Status> {
        let no_tls = || Status::failed_precondition("a join secret needs TLS 1.3");
        let client = request.extensions().get::<Client>().ok_or_else(no_tls)?;
        let binding = client.channel_binding().ok_or_else(no_tls)?;
        let proved = self
            .secrets
            .verify(client.ip(), binding, proof, Instant::now())?;
        Ok((proved, binding))
    }

    async fn enrol_by_token(
        &self,
        request: &wire::EnrolRequest,
    ) -> Result<wire::EnrolReply, JoinError> {
        let (token, token_secret) = if request.token_id.is_empty() {
            let node_secret = hash("node_secret", &request.node_secret)?;
            self.former_token(node_secret).ok_or(JoinRefusal::Removed)?
        } else {
            let id =
                JoinTokenId::try_new(&request.token_id).map_err(|_| JoinRefusal::UnknownToken)?;
            (id, hash("token_secret", &request.token_secret)?)
        };
        self.admit(request, token, token_secret).await
    }

    /// On the leader, enrols a node whose proof of this secret a voter has checked.
    async fn enrol_by_secret(
        &self,
        request: &wire::EnrolRequest,
        spec: SecretSpec,
    ) -> Result<wire::EnrolReply, JoinError> {
        self.admission.list_secret(&spec).await?;
        self.admit(request, spec.id, SecretSpec::HASH).await
    }

    /// Passes on the request of a node that has proved this secret here.
    async fn relay(
        &self,
        request: wire::EnrolRequest,
        spec: SecretSpec,
    ) -> Result<wire::EnrolReply, JoinError> {
        let Leader::At { node: leader, .. } = self.plane.leader() else {
            return self.enrol_by_secret(&request, spec).await;
        };
        let relayed = wire::RelayedEnrolRequest {
            request: Some(request),
            secret_id: spec.id.to_string(),
            allows_vote: spec.role == JoinRole::Voter,
            regions: spec.regions.iter().map(ToString::to_string).collect(),
        };
        let enrol = |channel| async { EnrolmentRelayClient::new(channel).enrol(relayed).await };
        let _permit = self.change_permit(spec.role)?;
        let reply = self.plane.peers().call(leader, RELAY_TIMEOUT, enrol).await;
        if reply
            .as_ref()
            .is_err_and(|status| status.code() == Code::Unimplemented)
        {
            return Err(JoinError::unavailable(
                "the leader's release knows no join secrets: finish the upgrade of the voters",
            ));
        }
        Ok(reply?)
    }

    async fn admit(
        &self,
        request: &wire::EnrolRequest,
        token: JoinTokenId,
        token_secret: SecretHash,
    ) -> Result<wire::EnrolReply, JoinError> {
        let plane = &self.plane;
        let application = Application {
            token,
            token_secret,
            node_secret: hash("node_secret", &request.node_secret)?,
            region: Region::try_new(&request.region).map_err(|_| malformed("region"))?,
            is_returning: request.is_returning,
            needs_vote: request.needs_vote,
            schema_level: request.schema_level,
            last_member: plane.status().members.into_keys().max().unwrap_or_default(),
        };
        let role = self.checked(|| self.admission.check(&application)).await?;
        let key = PublicKey::from_der(&request.public_key).map_err(|_| malformed("public_key"))?;
        let _permit = self.change_permit(role)?;
        let issued = self.admission.enrol(application, &key).await?;
        Ok(wire::EnrolReply {
            issued: issued.to_bytes().into(),
            vault_key: plane.reveal_to(issued.certificate().claims.node, &plane.vault().key()),
        })
    }

    /// The token that has admitted a gateway which was removed for its absence. The gateway need not show it again. A join
    /// secret must be proved again, because it may have been changed since.
    fn former_token(&self, node_secret: SecretHash) -> Option<(JoinTokenId, SecretHash)> {
        let catalog = self.plane.cluster_catalog();
        let enrolment = catalog
            .joining()
            .enrolment_with(node_secret)
            .filter(|known| known.role == JoinRole::Gateway && !known.has_joined())?;
        let token = catalog
            .joining()
            .token(enrolment.token.as_ref()?)
            .filter(|token| token.spec.role == JoinRole::Gateway && !token.is_secret())?;
        Some((token.id.clone(), token.spec.secret))
    }
}

/// Serves `tandem.internal.v1.Enrolment` and `tandem.internal.v1.EnrolmentRelay`.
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
            time_unix_nanos: tandem_telemetry::host_time().unix_nanos,
        }))
    }

    async fn prove_secret(
        &self,
        request: Request<wire::ProveSecretRequest>,
    ) -> Result<Response<wire::ProveSecretReply>, Status> {
        let reception = upgrade(&self.0)?;
        // The client proves first, so that a stranger gets nothing to guess the secret from.
        let (proved, binding) = reception.proved_secret(&request, &request.get_ref().proof)?;
        Ok(Response::new(wire::ProveSecretReply {
            proof: proved.secret.proof(Prover::Server, binding).into(),
        }))
    }

    async fn enrol(
        &self,
        request: Request<wire::EnrolRequest>,
    ) -> Result<Response<wire::EnrolReply>, Status> {
        let reception = upgrade(&self.0)?;
        let proof = &request.get_ref().secret_proof;
        let reply = if proof.is_empty() {
            reception.enrol_by_token(request.get_ref()).await?
        } else {
            let (proved, _) = reception.proved_secret(&request, proof)?;
            reception.relay(request.into_inner(), proved.spec).await?
        };
        Ok(Response::new(reply))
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
        let _permit = reception.change_permit(enrolment.role)?;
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
        let _permit = reception.change_permit(enrolment.role)?;
        reception.admission.leave(&enrolment).await?;
        Ok(Response::new(wire::LeaveClusterReply {}))
    }
}

impl EnrolmentRelay for EnrolmentService {
    async fn enrol(
        &self,
        request: Request<wire::RelayedEnrolRequest>,
    ) -> Result<Response<wire::EnrolReply>, Status> {
        if !is_certified_voter(&request) {
            return Err(Status::permission_denied(
                "only a voter can confirm a join secret",
            ));
        }
        let reception = upgrade(&self.0)?;
        let relayed = request.into_inner();
        let spec = secret_spec(&relayed)?;
        let request = relayed.request.ok_or_else(|| malformed("request"))?;
        Ok(Response::new(
            reception.enrol_by_secret(&request, spec).await?,
        ))
    }
}

fn secret_spec(relayed: &wire::RelayedEnrolRequest) -> Result<SecretSpec, JoinError> {
    Ok(SecretSpec {
        id: JoinTokenId::try_new(&relayed.secret_id)
            .ok()
            .filter(SecretSpec::is_id)
            .ok_or_else(|| malformed("secret_id"))?,
        role: if relayed.allows_vote {
            JoinRole::Voter
        } else {
            JoinRole::Gateway
        },
        regions: relayed
            .regions
            .iter()
            .map(|name| Region::try_new(name))
            .collect::<Result<_, _>>()
            .map_err(|_| malformed("regions"))?,
    })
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
