//! The difference between voters and gateways, and the requests by which a gateway uses a secret that only voters have.

use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use tandem_catalog::joining::JoinRole;

use tandem_consensus::NodeId;
use tandem_peers::PeerChannel;
use tandem_wire::internal::forward_client::ForwardClient;
use tandem_wire::internal::{SignRequest, VerifyProofRequest};
use tonic::{Response, Status};

use super::{ControlPlane, Inner};
use crate::stored_keys::RemoteSecrets;
use crate::vault::VaultKey;

/// How long a voter may take, besides the time to connect.
const TIMEOUT: Duration = Duration::from_millis(1_500);

impl ControlPlane {
    /// Whether a member may have the voters' key, and is believed when it states a client's role. In a cluster that nodes
    /// join by token, that needs a voter's token. In other clusters, all members are equal.
    #[must_use]
    pub fn is_trusted(&self, node: NodeId) -> bool {
        let Some(cluster) = self.cluster() else {
            return true;
        };
        let catalog = self.cluster_catalog();
        if let Some(enrolment) = catalog.joining().enrolment(node) {
            return enrolment.role == JoinRole::Voter;
        }
        // A new voter has its key before it has applied any enrolment.
        if catalog.joining().enrolments().next().is_none() && !self.vault().key().is_for_voters() {
            return true;
        }
        if node == self.node_id() {
            return cluster.own.roles.voter;
        }
        self.status()
            .members
            .get(&node)
            .is_some_and(|known| known.member.roles.voter)
    }

    /// The part of a vault key that a member may have, as the text of a key file.
    #[must_use]
    pub fn reveal_to(&self, node: NodeId, key: &VaultKey) -> String {
        if self.is_trusted(node) {
            key.reveal()
        } else {
            key.for_gateway().reveal()
        }
    }
}

/// The other voters. The handle is weak, because the holders of API keys must not keep the log open.
pub(super) struct Voters(Weak<Inner>);

impl Voters {
    pub(super) fn of(plane: &ControlPlane) -> Self {
        Self(Arc::downgrade(&plane.inner))
    }

    fn plane(&self) -> Option<ControlPlane> {
        self.0.upgrade().map(ControlPlane::of_node)
    }

    /// Asks all voters at once, so that a silent or far one delays nothing. Returns the first answer that `is_final`, or else
    /// any answer.
    async fn ask<T, F>(
        &self,
        request: impl Fn(ForwardClient<PeerChannel>) -> F,
        is_final: fn(&T) -> bool,
    ) -> Option<T>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let plane = self.plane()?;
        let mut answers = FuturesUnordered::new();
        for voter in plane.voters().into_keys() {
            if voter != plane.node_id() {
                answers.push(plane.peers().call(voter, TIMEOUT, |channel| {
                    request(ForwardClient::new(channel))
                }));
            }
        }
        let mut last = None;
        while !last.as_ref().is_some_and(is_final)
            && let Some(answer) = answers.next().await
        {
            last = answer.ok().or(last);
        }
        last
    }
}

impl RemoteSecrets for Voters {
    fn is_gateway(&self) -> bool {
        self.plane()
            .is_none_or(|plane| !plane.is_trusted(plane.node_id()))
    }

    fn verify(&self, request: VerifyProofRequest) -> BoxFuture<'_, Option<bool>> {
        let verify = move |mut client: ForwardClient<_>| {
            let request = request.clone();
            async move { client.verify_proof(request).await }
        };
        // One "no" is not final, because that voter may not have the key yet.
        Box::pin(async move {
            Some(
                self.ask(verify, |answer| answer.is_genuine)
                    .await?
                    .is_genuine,
            )
        })
    }

    fn sign(&self, request: SignRequest) -> BoxFuture<'_, Option<String>> {
        let sign = move |mut client: ForwardClient<_>| {
            let request = request.clone();
            async move { client.sign(request).await }
        };
        Box::pin(async move { Some(self.ask(sign, |_| true).await?.signature) })
    }
}
