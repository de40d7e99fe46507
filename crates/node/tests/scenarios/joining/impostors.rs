//! Parties that do not know the join secret, but can read or intercept the connection of a node that does.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use tandem_membership::enrolment::{JoinSecret, Prover, Secret};
use tandem_peers::{PeerServer, Peers};
use tandem_tasks::{TaskGroup, lock};
use tandem_trust::{Directory, NodeKey, Trust, TrustConfig, connect_unverified};
use tandem_wire::internal as wire;
use tandem_wire::internal::enrolment_client::EnrolmentClient;
use tandem_wire::internal::enrolment_relay_client::EnrolmentRelayClient;
use tandem_wire::internal::enrolment_server::{Enrolment, EnrolmentServer};
use tokio::runtime::Runtime;
use tonic::service::Routes;
use tonic::{Code, Request, Response, Status};

use super::hosts::Hosts;
use super::join_secrets::{SECRET, founded};

fn enrolment(secret_proof: Bytes) -> wire::EnrolRequest {
    wire::EnrolRequest {
        node_secret: Bytes::copy_from_slice(Secret::random().reveal()),
        public_key: Bytes::copy_from_slice(NodeKey::generate().public().der()),
        region: "local".to_owned(),
        schema_level: u32::MAX,
        secret_proof,
        ..wire::EnrolRequest::default()
    }
}

/// The codes with which a voter answers a proof on a new connection, in both methods that take one.
async fn present(voter: &str, proof: Bytes) -> [Code; 2] {
    let (channel, _) = connect_unverified(voter).await.expect("connects");
    let mut client = EnrolmentClient::new(channel);
    let request = wire::ProveSecretRequest {
        proof: proof.clone(),
    };
    let proved = client.prove_secret(request).await.err();
    let enrolled = client.enrol(enrolment(proof)).await.err();
    [proved, enrolled].map(|error| error.map_or(Code::Ok, |status| status.code()))
}

#[test]
fn recorded_proofs_fail_on_another_connection() {
    let hosts = founded(SECRET);
    let voter = hosts.cluster_address(1);
    Runtime::new().expect("a runtime").block_on(async {
        let secret: JoinSecret = SECRET.parse().expect("a secret");
        let (channel, binding) = connect_unverified(&voter).await.expect("connects");
        let mut client = EnrolmentClient::new(channel);
        let proof = Bytes::from(secret.proof(Prover::Client, binding));
        let request = wire::ProveSecretRequest {
            proof: proof.clone(),
        };
        let reply = client.prove_secret(request).await.expect("a proof");

        for recorded in [proof.clone(), reply.into_inner().proof] {
            assert_eq!(present(&voter, recorded).await, [Code::PermissionDenied; 2]);
        }

        // The request is otherwise valid.
        client.enrol(enrolment(proof)).await.expect("enrolled");
    });
}

#[test]
fn only_voters_confirm_a_secret() {
    let mut hosts = founded(SECRET);
    hosts.start_joining_by_secret(2, 1, SECRET, &[]);
    hosts.wait_until_ready(2);
    hosts.kill(2);
    let gateway = Peers::new("tandem", 2, Some(trust_of(&hosts, 2)));
    gateway.set_members(|| [(1, hosts.cluster_address(1))].into());
    let forged = wire::RelayedEnrolRequest {
        request: Some(enrolment(Bytes::new())),
        secret_id: "JS_forged".to_owned(),
        allows_vote: true,
        regions: Vec::new(),
    };

    let refusal = Runtime::new().expect("a runtime").block_on(async {
        let channel = gateway.channel(1).expect("a channel");
        EnrolmentRelayClient::new(channel)
            .enrol(forged)
            .await
            .expect_err("refused")
    });

    assert!(refusal.message().contains("only a voter"), "{refusal}");
}

/// Passes a node's proof on to the voter, and returns it to the node as its own.
struct Interceptor {
    voter: String,
    /// The voter's answers.
    codes: Arc<Mutex<Vec<Code>>>,
}

impl Enrolment for Interceptor {
    async fn find_leader(
        &self,
        _: Request<wire::FindLeaderRequest>,
    ) -> Result<Response<wire::FindLeaderReply>, Status> {
        Ok(Response::new(wire::FindLeaderReply {
            address: String::new(),
            time_unix_nanos: tandem_telemetry::now().unix_nanos,
        }))
    }

    async fn prove_secret(
        &self,
        request: Request<wire::ProveSecretRequest>,
    ) -> Result<Response<wire::ProveSecretReply>, Status> {
        let proof = request.into_inner().proof;
        let codes = present(&self.voter, proof.clone()).await;
        lock(&self.codes).extend(codes);
        Ok(Response::new(wire::ProveSecretReply { proof }))
    }

    async fn enrol(
        &self,
        _: Request<wire::EnrolRequest>,
    ) -> Result<Response<wire::EnrolReply>, Status> {
        Err(Status::permission_denied(
            "the node has sent its own secret",
        ))
    }

    async fn announce(
        &self,
        _: Request<wire::AnnounceRequest>,
    ) -> Result<Response<wire::AnnounceReply>, Status> {
        Err(Status::unimplemented("no node gets this far"))
    }

    async fn leave(
        &self,
        _: Request<wire::LeaveClusterRequest>,
    ) -> Result<Response<wire::LeaveClusterReply>, Status> {
        Err(Status::unimplemented("no node gets this far"))
    }
}

fn trust_of(hosts: &Hosts, host: u8) -> Trust {
    let config = TrustConfig {
        directory: Directory::new(hosts.data(host).join("trust")),
        files: None,
        lifetime: std::time::Duration::from_hours(1),
    };
    Trust::open(config).expect("a certificate")
}

#[test]
fn party_in_the_middle_fails_with_both_sides() {
    let mut hosts = founded(SECRET);
    // The interceptor has a voter's certificate of its own CA.
    hosts.found(2);
    hosts.kill(2);
    let peers = Peers::new("tandem", 1, Some(trust_of(&hosts, 2)));
    let codes = Arc::default();
    let interceptor = Interceptor {
        voter: hosts.cluster_address(1),
        codes: Arc::clone(&codes),
    };
    let runtime = Runtime::new().expect("a runtime");
    let _tasks = runtime.block_on(async {
        let server = PeerServer::bind(SocketAddr::new(hosts.ip(2), 7883))
            .await
            .expect("bound");
        let tasks = TaskGroup::current();
        server.serve(
            &peers,
            Routes::new(EnrolmentServer::new(interceptor)),
            &tasks,
        );
        tasks
    });

    hosts.start_joining_by_secret(3, 2, SECRET, &[]);

    hosts.expect_refusal(3, "it is an impostor");
    assert_eq!(*lock(&codes), [Code::PermissionDenied; 2]);
    assert_eq!(
        hosts.tandem("history -o json").matches("admitted").count(),
        0
    );
}
