//! The server for other nodes, and the connections to them.

use std::net::{SocketAddr, ToSocketAddrs as _};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use tandem_api::Running;
use tandem_consensus::rpc::{Channels, MAX_UNSENT_BYTES, connect_lazy};
use tandem_consensus::{NodeId, Timing};
use tandem_control_plane::ClusterConfig;
use tandem_coordination::Coordination;
use tandem_enrolment::{Admission, Reception};
use tandem_node::config::Config;
use tandem_node::config::sections::{Cluster, Tls};
use tandem_node::member;
use tandem_rooms::{Dial, REQUEST_TIMEOUT, RoomNode, STREAM_BOUND};
use tandem_rtp_io::RelayConfig;
use tandem_tcp_io::{Connection, FairListener, PortLimits};
use tandem_trust::{CertificateFiles, Directory, GateLayer, Trust, TrustConfig};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tonic::metadata::MetadataMap;
use tonic::service::interceptor::InterceptedService;
use tonic::service::{InterceptorLayer, Routes};
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Request, Status};

use crate::node_polling::poll_nodes;

/// Metadata key with the name of the client's cluster.
const CLUSTER: &str = "tandem-cluster";

/// How long a connection may be quiet before the server pings its client. HTTP/2 pings every connection, also those that
/// only wait for a job of an agent worker, so this decides what an idle connection costs.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(4);

/// How long a client may leave a ping unanswered. A node that pauses for less keeps the streams of its callers, WebRTC
/// clients and agent workers.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(8);

/// The HTTP/2 flow-control window of a connection, in octets. It is larger than the 1 MiB of a stream, so that one slow
/// stream does not stop the others.
const CONNECTION_WINDOW: u32 = 16 << 20;

/// The server for other nodes, and the task that polls them.
pub(crate) struct Peers {
    listener: PeerListener,
    polling: JoinHandle<()>,
    _reception: Arc<Reception>,
}

impl Peers {
    /// Starts both; `None` without a cluster.
    pub(crate) async fn start(
        config: &Config,
        credentials: &Credentials,
        coordination: &Coordination,
        rooms: &tandem_rooms::Cluster,
        api: &Running,
        joining: &Admission,
    ) -> Result<Option<Self>> {
        let Some(cluster) = &config.cluster else {
            return Ok(None);
        };
        let reception = Reception::new(coordination.plane().clone(), joining.clone());
        let enrolment = reception.server();
        let services = services(&cluster.name, coordination, rooms, api).add_service(enrolment);
        let listener = PeerListener::start(cluster.listen, credentials, services).await?;
        let polling = tokio::spawn(poll_nodes(coordination.clone(), rooms.clone()));
        Ok(Some(Self {
            listener,
            polling,
            _reception: reception,
        }))
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.listener.address
    }

    pub(crate) async fn shutdown(self) {
        self.polling.abort();
        self.listener.shutdown().await;
    }
}

/// Returns the gRPC services that nodes offer each other. Connections outlive the server, so no service may own the
/// control plane: the log could not be closed.
fn services(
    cluster_name: &str,
    coordination: &Coordination,
    rooms: &tandem_rooms::Cluster,
    api: &Running,
) -> Routes {
    let require_cluster = require_cluster(cluster_name);
    let usage = InterceptedService::new(coordination.usage().server(), require_cluster.clone());
    let nodes = InterceptedService::new(coordination.nodes().server(), require_cluster.clone());
    let phones = InterceptedService::new(coordination.phones().server(), require_cluster.clone());
    let sip_relay =
        InterceptedService::new(coordination.sip_relay().server(), require_cluster.clone());
    let calls = InterceptedService::new(coordination.gateway().server(), require_cluster.clone());
    let standby =
        InterceptedService::new(coordination.replication().server(), require_cluster.clone());
    let webhooks = InterceptedService::new(api.webhook_copies(), require_cluster.clone());
    let records = InterceptedService::new(api.call_records(), require_cluster.clone());
    let successor =
        InterceptedService::new(coordination.hand_over().server(), require_cluster.clone());
    let lines = InterceptedService::new(coordination.lines().server(), require_cluster.clone());
    let pacing = coordination.pacer().queues().server();
    let pacing = InterceptedService::new(pacing, require_cluster.clone());
    let vault_keys = coordination.vault_keys().server();
    let vault_keys = InterceptedService::new(vault_keys, require_cluster.clone());
    // Raft and forwarding need no interceptor, because they check the cluster's name themselves.
    let mut services = Routes::new(coordination.plane().raft_server())
        .add_service(api.forward.clone())
        .add_service(webhooks)
        .add_service(records)
        .add_service(phones)
        .add_service(sip_relay)
        .add_service(usage)
        .add_service(lines)
        .add_service(pacing)
        .add_service(vault_keys)
        .add_service(standby)
        .add_service(successor)
        .add_service(nodes)
        .add_service(calls);
    if let Some(certificates) = coordination.certificates() {
        services = services.add_service(certificates.server());
    }
    if let Some(rooms) = rooms.service() {
        services = services.add_service(InterceptedService::new(rooms, require_cluster));
    }
    services
}

/// The node's certificate, and the nodes that it accepts.
pub(crate) struct Credentials {
    /// `None` without TLS between the nodes.
    trust: Option<Trust>,
}

impl Credentials {
    /// Reads the files that the configuration names, and those in the data directory.
    pub(crate) fn read(config: &Config) -> Result<Self> {
        let directory = Directory::new(config.trust_dir());
        let cluster = config.cluster.as_ref();
        let cluster = cluster.filter(|cluster| cluster.tls.is_some() || directory.is_managed());
        let Some(cluster) = cluster else {
            return Ok(Self { trust: None });
        };
        let trust = Trust::open(TrustConfig {
            directory,
            files: cluster.tls.as_ref().map(read_files).transpose()?,
            lifetime: cluster.certificate_lifetime,
        });
        Ok(Self {
            trust: Some(trust.context("the node's certificate")?),
        })
    }

    /// Returns the settings for connections to the rooms of other nodes.
    pub(crate) fn dial(&self, cluster: &Cluster) -> RoomDial {
        RoomDial {
            cluster: cluster.name.clone(),
            trust: self.trust.clone(),
        }
    }

    /// Returns the control plane's settings for the cluster.
    pub(crate) fn cluster(&self, config: &Config, cluster: &Cluster) -> ClusterConfig {
        ClusterConfig {
            name: cluster.name.clone(),
            own: member::own(config, cluster),
            timing: Timing {
                distance: cluster.timing.into(),
                ..Timing::default()
            },
            leader_region: cluster.leader_region.clone(),
            channels: Channels::new(self.trust.clone()),
        }
    }
}

fn read_files(tls: &Tls) -> Result<CertificateFiles> {
    let read = |name: &str, file: &std::path::Path| {
        std::fs::read(file).with_context(|| format!("cluster.tls.{name} {}", file.display()))
    };
    let ca = read("ca", &tls.ca)?;
    let cert = read("cert", &tls.cert)?;
    let key = read("key", &tls.key)?;
    CertificateFiles::from_pem(&ca, &cert, &key).map_err(|error| anyhow!("cluster.tls.{error}"))
}

/// Connects to the rooms of other nodes.
pub(crate) struct RoomDial {
    cluster: String,
    trust: Option<Trust>,
}

impl Dial for RoomDial {
    fn channel(&self, node: &RoomNode, endpoint: &Endpoint) -> Channel {
        connect_lazy(
            endpoint,
            &node.address,
            REQUEST_TIMEOUT,
            self.trust.as_ref(),
        )
    }

    fn generation(&self) -> u64 {
        self.trust.as_ref().map_or(0, Trust::generation)
    }

    fn introduce(&self, _: NodeId, metadata: &mut MetadataMap) {
        // A name that is not a valid header value is left out, and the other node then refuses the request.
        if let Ok(name) = self.cluster.parse() {
            metadata.insert(CLUSTER, name);
        }
    }
}

/// Accepts only requests that name this cluster.
fn require_cluster(
    name: &str,
) -> impl Fn(Request<()>) -> Result<Request<()>, Status> + Clone + use<> {
    let name = name.to_owned();
    move |request| {
        let given = request.metadata().get(CLUSTER);
        if given.is_some_and(|given| given.as_bytes() == name.as_bytes()) {
            Ok(request)
        } else {
            Err(Status::permission_denied(
                "this node belongs to another cluster",
            ))
        }
    }
}

/// Returns the addresses for relayed audio. Other nodes send it to the host under which they know this one.
pub(crate) fn relay_config(cluster: &Cluster) -> Result<RelayConfig> {
    let announced = match &cluster.advertised {
        Some(advertised) => {
            let mut addresses = advertised
                .to_socket_addrs()
                .with_context(|| format!("cluster.advertised {advertised}"))?;
            addresses.next()
        }
        None => None,
    };
    Ok(RelayConfig {
        listen: cluster.listen,
        announced,
    })
}

/// The server for other nodes.
struct PeerListener {
    address: SocketAddr,
    stop: watch::Sender<bool>,
    task: JoinHandle<()>,
}

impl PeerListener {
    /// Serves other nodes. With TLS, a client needs the certificate of a member, except to get one.
    async fn start(
        listen: SocketAddr,
        credentials: &Credentials,
        services: Routes,
    ) -> Result<Self> {
        let listener = FairListener::bind(listen, "cluster", PortLimits::default())
            .await
            .with_context(|| format!("cluster.listen {listen}"))?;
        listener
            // Pings queue behind unsent data, and would time out on a link that is only slow.
            .limit_unsent(MAX_UNSENT_BYTES)
            .context("cluster.listen")?;
        let address = listener.address();
        let server = Server::builder()
            .http2_keepalive_interval(Some(KEEP_ALIVE_INTERVAL))
            .http2_keepalive_timeout(Some(KEEP_ALIVE_TIMEOUT))
            .initial_connection_window_size(CONNECTION_WINDOW)
            // Each relayed participant holds one stream for as long as it is in its room.
            .max_concurrent_streams(STREAM_BOUND);
        let (stop, stopped) = watch::channel(false);
        let stopped = wait_for_stop(stopped);
        let serving: Pin<Box<dyn Future<Output = _> + Send>> = match &credentials.trust {
            Some(trust) => Box::pin(
                server
                    .layer(GateLayer(trust.clone()))
                    .add_routes(services)
                    .serve_with_incoming_shutdown(trust.incoming(listener), stopped),
            ),
            None => Box::pin(
                server
                    .layer(InterceptorLayer::new(verify_connection))
                    .add_routes(services)
                    .serve_with_incoming_shutdown(listener.into_stream(), stopped),
            ),
        };
        let task = tokio::spawn(async move {
            if let Err(error) = serving.await {
                tracing::error!(%error, "the server for other nodes has failed");
            }
        });
        Ok(Self {
            address,
            stop,
            task,
        })
    }

    /// Stops the server. Requests in progress are aborted, and other nodes retry them.
    async fn shutdown(self) {
        self.stop.send_replace(true);
        self.task.abort();
        // The result of an aborted task says nothing.
        let _ = self.task.await;
    }
}

/// Protects the connections of nodes from eviction. Without TLS, every client counts as a node.
fn verify_connection(request: Request<()>) -> Result<Request<()>, Status> {
    if let Some(connection) = request.extensions().get::<Connection>() {
        connection.verify();
    }
    Ok(request)
}

async fn wait_for_stop(mut stopped: watch::Receiver<bool>) {
    // A dropped sender means stop as well.
    let _ = stopped.wait_for(|is_stopped| *is_stopped).await;
}
