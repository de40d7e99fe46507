//! The server for other nodes, and the connections to them.

use std::net::SocketAddr;
use std::sync::Arc;

use anyhow::{Context as _, Result, anyhow};
use tandem_api::Running;
use tandem_consensus::Timing;
use tandem_control_plane::ClusterConfig;
use tandem_dns::ResolvedAddress;
use tandem_membership::enrolment::{Admission, Reception};
use tandem_membership::nodes::Nodes;
use tandem_node::config::Config;
use tandem_node::config::sections::{Cluster, Tls};
use tandem_node::managed::accepted_secrets;
use tandem_node::member;
use tandem_peers::PeerServer;
use tandem_tasks::{Spawner, TaskGroup};
use tandem_trust::{CertificateFiles, Directory, Trust, TrustConfig};
use tonic::service::Routes;

use crate::node_polling::poll_nodes;

/// The server for other nodes, and the task that polls them.
pub(crate) struct ClusterPort {
    address: SocketAddr,
    tasks: TaskGroup,
    _reception: Arc<Reception>,
}

impl ClusterPort {
    /// Starts both; `None` without a cluster.
    pub(crate) async fn start(
        config: &Config,
        nodes: &Arc<Nodes>,
        services: Routes,
        rooms: &tandem_rooms::Cluster,
        api: &Running,
        joining: &Admission,
    ) -> Result<Option<Self>> {
        let Some(cluster) = &config.cluster else {
            return Ok(None);
        };
        let secrets = Arc::new(accepted_secrets(config)?);
        let server = PeerServer::bind(cluster.listen)
            .await
            .with_context(|| format!("cluster.listen {}", cluster.listen))?;
        let address = server.address();
        let reception =
            Reception::new(nodes.plane().clone(), joining.clone(), Arc::clone(&secrets));
        let mut services = services
            .add_service(api.forward.clone())
            .add_service(reception.server())
            .add_service(reception.relay_server());
        if let Some(rooms) = rooms.service() {
            services = services.add_service(rooms);
        }
        let tasks = TaskGroup::current();
        server.serve(nodes.peers(), services, &tasks);
        tasks.spawn("reader of join secrets", secrets.follow_files());
        tasks.spawn(
            "failure detector",
            poll_nodes(Arc::clone(nodes), rooms.clone()),
        );
        Ok(Some(Self {
            address,
            tasks,
            _reception: reception,
        }))
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.address
    }

    pub(crate) async fn shutdown(self) {
        self.tasks.finish().await;
    }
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
            trust: self.trust.clone(),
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

/// Follows `cluster.advertised`, if it is set. Other nodes send relayed audio to the address that this node finds there.
pub(crate) fn advertised_address(config: &Config, tasks: &Spawner) -> Option<ResolvedAddress> {
    let advertised = config.cluster.as_ref()?.advertised.as_ref()?;
    Some(ResolvedAddress::follow(
        "cluster.advertised",
        advertised,
        tasks,
    ))
}
