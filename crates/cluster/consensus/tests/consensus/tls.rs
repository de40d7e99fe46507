//! With TLS, a client without a certificate of the cluster's authority can neither read nor change anything.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
use tandem_consensus::peers::{Hello, PeerError, Purpose, SCHEMA, Transport, wire};
use tandem_consensus::rpc::server;
use tandem_consensus::{Consensus, ConsensusConfig, Member, Profile, Retention, Role, Start};
use tandem_model::Revision;
use tandem_peers::Channels;
use tandem_tcp_io::{FairListener, PortLimits};
use tandem_trust::{CertificateFiles, Directory, GateLayer, Trust, TrustConfig};
use tonic::transport::{Certificate, ClientTlsConfig, Endpoint, Server};

use crate::support::{CLUSTER, RecordingObserver, STEADY, create_trunk};

const NAME: &str = "tandem-node";

/// A certificate authority.
struct Authority {
    params: CertificateParams,
    key: KeyPair,
}

impl Authority {
    fn new() -> Self {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        Self { params, key }
    }

    fn certificate(&self) -> String {
        self.params.self_signed(&self.key).expect("signed").pem()
    }

    /// A node that trusts this authority, and has a certificate of `signer`.
    fn node(&self, signer: &Self, dir: &Path) -> Trust {
        let params = CertificateParams::new(vec![NAME.to_owned()]).expect("a name");
        let key = KeyPair::generate().expect("a key");
        let issuer = Issuer::from_params(&signer.params, &signer.key);
        let signed = params.signed_by(&key, &issuer).expect("signed");
        let files = CertificateFiles::from_pem(
            self.certificate().as_bytes(),
            signed.pem().as_bytes(),
            key.serialize_pem().as_bytes(),
        );
        let config = TrustConfig {
            directory: Directory::new(dir.join("trust")),
            files: Some(files.expect("usable")),
            lifetime: Duration::ZERO,
        };
        Trust::open(config).expect("opens")
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_certificate_is_required() {
    let (authority, other) = (Authority::new(), Authority::new());
    let dir = tempfile::tempdir().expect("a directory");
    let trust = authority.node(&authority, dir.path());
    let known = Channels::new(Some(trust.clone()));
    let config = ConsensusConfig {
        dir: dir.path().to_owned(),
        node_id: 1,
        cluster: CLUSTER.to_owned(),
        start: Start::Member,
        timing: STEADY,
        retention: Retention::default(),
        profile: Profile::default(),
    };
    let observer = Arc::new(RecordingObserver::default());
    let opened = Consensus::open(config, observer, Arc::new(known.clone())).await;
    let (consensus, owner) = opened.expect("opens");
    let any_port = ([127, 0, 0, 1], 0).into();
    let listener = FairListener::bind(any_port, "cluster", PortLimits::default()).await;
    let listener = listener.expect("a port");
    let address = listener.address();
    let serving = Server::builder()
        .layer(GateLayer(trust.clone()))
        .add_service(server(&consensus))
        .serve_with_incoming(trust.incoming(listener));
    let serving = tokio::spawn(serving);
    let member = Member {
        address: address.to_string(),
        ..Member::default()
    };
    let members = BTreeMap::from([(1, member.clone())]);
    consensus.initialize(members).await.expect("initialized");
    let led = consensus.status_when(|status| status.state == Role::Leader);
    led.await.expect("leads");
    let recorded = consensus.submit(create_trunk(1)).await;
    assert_eq!(recorded.expect("recorded").revision, Revision(1));

    let hello = Hello {
        cluster: CLUSTER.into(),
        from: 2,
        to: 1,
        disk: consensus.status().disk,
        schema: SCHEMA,
    };
    let journal = wire::JournalRequest { first: 1, last: 1 };
    let strangers = [
        Channels::new(None),
        Channels::new(Some(authority.node(&other, dir.path()))),
        Channels::new(Some(other.node(&authority, dir.path()))),
    ];
    for stranger in strangers {
        let peer = stranger.peer(hello.clone(), &member, Purpose::Bulk);
        let mut read = match peer.fetch_journal(journal).await {
            Ok(chunks) => chunks.collect::<Vec<_>>().await,
            Err(error) => vec![Err(error)],
        };
        let read = read.pop().expect("an answer");
        assert!(
            matches!(read, Err(PeerError::Unreachable(_) | PeerError::Failed(_))),
            "{read:?}"
        );
    }
    let anonymous = ClientTlsConfig::new()
        .domain_name(NAME)
        .ca_certificate(Certificate::from_pem(authority.certificate()));
    let endpoint = Endpoint::from_shared(format!("https://{address}")).expect("an address");
    let channel = endpoint
        .tls_config(anonymous)
        .expect("usable")
        .connect_lazy();
    let request = tonic::codegen::http::Request::new(tonic::body::Body::empty());
    let answer = tower::ServiceExt::oneshot(channel, request).await;
    assert!(answer.is_err(), "the handshake ends without a certificate");

    let peer = known.peer(hello, &member, Purpose::Bulk);
    let chunks = peer.fetch_journal(journal).await.expect("served");
    assert_eq!(chunks.count().await, 1);

    serving.abort();
    // The task was aborted, so that its result is irrelevant.
    let _ = serving.await;
    drop(consensus);
    owner.shutdown().await;
}
