//! Shares the certificate and the challenges between the nodes that have the same domain.
//!
//! A gateway is trusted less than a voter. So a voter takes no certificate from a gateway, and a voter that serves no SIP
//! keeps its own from gateways, because its name is only that of the API.

use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::join_all;
use tandem_control_plane::ControlPlane;
use tandem_peers::{NodeId, Sender};
use tandem_wire::internal::acme_client::AcmeClient;
use tandem_wire::internal::acme_server::Acme;
use tandem_wire::internal::{
    GetDomainCertificateRequest, GetDomainCertificateResponse, PutChallengeRequest,
    PutChallengeResponse,
};
use tonic::{Request, Response, Status};

use crate::challenges::Challenges;
use crate::config::AcmeConfig;
use crate::store::Certificate;

/// How long another node may take, besides the time to connect.
const TIMEOUT: Duration = Duration::from_secs(2);

/// This node's side of the exchange.
pub(crate) struct Sharing {
    config: AcmeConfig,
    plane: ControlPlane,
    challenges: Challenges,
}

/// The answers of the other nodes with this domain.
pub(crate) struct Survey {
    /// The certificate that expires last.
    pub(crate) newest: Option<Certificate>,
    /// Whether one of them should order the next certificate: voters come first, and then lower ids.
    pub(crate) is_turn_of_another: bool,
}

impl Sharing {
    pub(crate) fn new(config: AcmeConfig, plane: ControlPlane, challenges: Challenges) -> Self {
        Self {
            config,
            plane,
            challenges,
        }
    }

    /// Whether this node knows its cluster. One that has just joined would otherwise order a second certificate.
    pub(crate) fn knows_members(&self) -> bool {
        self.plane
            .status()
            .members
            .contains_key(&self.plane.node_id())
    }

    pub(crate) async fn survey(&self) -> Survey {
        let own = self.plane.node_id();
        let is_gateway = |node| !self.plane.is_trusted(node);
        let sources = self
            .plane
            .peers()
            .others()
            .into_iter()
            .filter(|node| is_gateway(own) || !is_gateway(*node));
        let mut answers: Vec<_> = join_all(sources.map(|node| self.fetch(node)))
            .await
            .into_iter()
            .flatten()
            .collect();
        // A chain cannot be verified without the CA's root, so a gateway's counts only where no voter has the domain.
        if answers.iter().any(|(node, _)| !is_gateway(*node)) {
            answers.retain(|(node, _)| !is_gateway(*node));
        }
        let rank = |node| (is_gateway(node), node);
        Survey {
            is_turn_of_another: answers.iter().any(|(node, _)| rank(*node) < rank(own)),
            newest: answers
                .into_iter()
                .map(|(_, certificate)| certificate)
                .max_by_key(Certificate::expiry),
        }
    }

    async fn fetch(&self, node: NodeId) -> Option<(NodeId, Certificate)> {
        let request = GetDomainCertificateRequest {
            domain: self.config.domain.clone(),
            directory: self.config.directory.clone(),
        };
        let get = |channel| async {
            AcmeClient::new(channel)
                .get_domain_certificate(request)
                .await
        };
        let response = self.plane.peers().call(node, TIMEOUT, get).await.ok()?;
        Some((
            node,
            Certificate::parse(response.pem, &self.config.domain).ok()?,
        ))
    }

    /// Makes this node and all others with the domain answer a challenge. If the CA reaches one that has missed it, the
    /// order fails and is repeated.
    pub(crate) async fn publish(&self, key_authorization: &str) {
        self.challenges
            .put(self.plane.node_id(), key_authorization.to_owned());
        let request = &PutChallengeRequest {
            domain: self.config.domain.clone(),
            directory: self.config.directory.clone(),
            key_authorization: key_authorization.to_owned(),
        };
        let put = |channel| async {
            AcmeClient::new(channel)
                .put_challenge(request.clone())
                .await
        };
        let peers = self.plane.peers();
        join_all(
            peers
                .others()
                .into_iter()
                .map(|node| peers.call(node, TIMEOUT, put)),
        )
        .await;
    }

    /// A node that can place a challenge can get a certificate, so both methods have this check.
    fn admit(&self, sender: NodeId, domain: &str, directory: &str) -> Result<(), Status> {
        if domain != self.config.domain || directory != self.config.directory {
            return Err(Status::not_found("it has another domain or CA"));
        }
        let serves_sip = self
            .plane
            .cluster()
            .is_some_and(|cluster| cluster.own.roles.gateway);
        if !serves_sip
            && self.plane.is_trusted(self.plane.node_id())
            && !self.plane.is_trusted(sender)
        {
            return Err(Status::permission_denied(
                "a voter without SIP shares its domain only with voters",
            ));
        }
        Ok(())
    }
}

/// Serves `tandem.internal.v1.Acme`. The default is that of a node without a domain.
#[derive(Clone, Default)]
pub struct SharingService(Weak<Sharing>);

impl SharingService {
    /// The handle is weak, because the connections of other nodes must not keep the log open.
    pub(crate) fn new(sharing: &Arc<Sharing>) -> Self {
        Self(Arc::downgrade(sharing))
    }

    fn sharing(&self) -> Result<Arc<Sharing>, Status> {
        self.0
            .upgrade()
            .ok_or_else(|| Status::not_found("it has no domain"))
    }
}

impl Acme for SharingService {
    async fn get_domain_certificate(
        &self,
        request: Request<GetDomainCertificateRequest>,
    ) -> Result<Response<GetDomainCertificateResponse>, Status> {
        let sharing = self.sharing()?;
        let sender = Sender::of(&request)?.node;
        let request = request.into_inner();
        sharing.admit(sender, &request.domain, &request.directory)?;
        let certificate = sharing
            .config
            .store
            .certificate()
            .map_err(|error| Status::unavailable(error.to_string()))?;
        tracing::debug!(node = sender, "sent the public certificate to a member");
        Ok(Response::new(GetDomainCertificateResponse {
            pem: certificate.into_pem(),
        }))
    }

    async fn put_challenge(
        &self,
        request: Request<PutChallengeRequest>,
    ) -> Result<Response<PutChallengeResponse>, Status> {
        let sharing = self.sharing()?;
        let sender = Sender::of(&request)?.node;
        let request = request.into_inner();
        sharing.admit(sender, &request.domain, &request.directory)?;
        sharing.challenges.put(sender, request.key_authorization);
        Ok(Response::new(PutChallengeResponse {}))
    }
}
