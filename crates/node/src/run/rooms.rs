//! The rooms of a node, and the media engines that they use.

use std::io;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_api::IceServers;
use tandem_control_plane::ControlPlane;
use tandem_dns::ResolvedAddress;
use tandem_node::config::sections::Role;
use tandem_node::config::values::Network;
use tandem_node::config::{Config, DEV_KEY, Threads};
use tandem_recorder::SampleRate;
use tandem_rooms::{Bridge, Cluster, Engines, RoomDefaults, Rooms, Rtc, RtcConfig, RtcOwner};
use tandem_rtp_io::{Media, Relay, RelayConfig, RelayOwner};
use tandem_sip_io::Tls;
use tandem_tasks::TaskGroup;
use tandem_turn::{Turn, TurnConfig};

use super::{SHUTDOWN_TIMEOUT, livekit};

/// The rooms of this node, access to the rooms of all nodes, and the servers that carry their media.
pub(super) struct RoomHost {
    here: Rooms,
    all: Cluster,
    threads: RoomThreads,
}

/// The parts of a [`RoomHost`] that have threads of their own.
pub(super) struct RoomThreads {
    /// Relays audio between nodes; `None` without a cluster.
    relay_owner: Option<RelayOwner>,
    /// `None` without the role `rooms`.
    webrtc: Option<WebRtc>,
}

impl RoomHost {
    pub(super) async fn start(
        config: &Config,
        plane: &ControlPlane,
        media: &Media,
        tls: Option<&Tls>,
        advertised: Option<ResolvedAddress>,
    ) -> Result<Self> {
        let webrtc = WebRtc::start(config, tls).await?;
        let here = open_rooms(config, media, webrtc.as_ref());
        here.set_limits(plane.limits_reader());
        let mut relay_owner = None;
        let all = if let Some(backend) = livekit::start(config, plane, media)? {
            Cluster::external(here.clone(), backend)
        } else if let Some(cluster) = &config.cluster {
            let addresses = RelayConfig {
                listen: cluster.listen,
                announced: advertised,
            };
            let (relay, owner) = Relay::start(addresses, media.clone())
                .with_context(|| format!("cluster.listen {} over UDP", cluster.listen))?;
            relay_owner = Some(owner);
            Cluster::new(plane.peers(), here.clone(), media.clone(), relay)
        } else {
            Cluster::alone(here.clone())
        };
        let threads = RoomThreads {
            relay_owner,
            webrtc,
        };
        Ok(Self { here, all, threads })
    }

    /// Returns the rooms of this node.
    pub(super) fn here(&self) -> &Rooms {
        &self.here
    }

    /// Returns the rooms of all nodes, or of the external server.
    pub(super) fn all(&self) -> &Cluster {
        &self.all
    }

    pub(super) fn webrtc(&self) -> Option<&WebRtc> {
        self.threads.webrtc.as_ref()
    }

    /// Stops the parts that run as tasks, and returns the others.
    pub(super) async fn close(mut self) -> RoomThreads {
        if let Some(backend) = self.all.backend() {
            backend.shutdown(SHUTDOWN_TIMEOUT).await;
        }
        drop(self.all);
        drop(self.here);
        if let Some(webrtc) = &mut self.threads.webrtc
            && let Some((_, owner)) = webrtc.turn.take()
        {
            owner.finish().await;
        }
        self.threads
    }
}

impl RoomThreads {
    /// Blocks until the threads have ended.
    pub(super) fn shutdown(self) {
        if let Some(relay) = self.relay_owner {
            relay.shutdown();
        }
        if let Some(webrtc) = self.webrtc {
            webrtc.owner.shutdown();
        }
    }
}

/// The servers for WebRTC clients.
pub(super) struct WebRtc {
    rtc: Rtc,
    tcp_address: SocketAddr,
    owner: RtcOwner,
    turn: Option<(Turn, TaskGroup)>,
}

impl WebRtc {
    /// Binds the ports; `None` without the role `rooms`, or if an external server hosts the rooms.
    async fn start(config: &Config, tls: Option<&Tls>) -> Result<Option<Self>> {
        if !config.node.has_role(Role::Rooms) || config.rooms.livekit.is_some() {
            return Ok(None);
        }
        let webrtc = &config.webrtc;
        let tcp = SocketAddr::new(webrtc.listen.ip(), webrtc.tcp_port);
        let sockets = RtcConfig {
            udp: bind(config, "webrtc.listen", webrtc.listen, UdpSocket::bind)?,
            tcp: bind(config, "webrtc.tcp_port", tcp, TcpListener::bind)?,
            advertised_ip: webrtc.advertised_ip,
            local_networks: config
                .sip
                .networks
                .iter()
                .map(|peers| peers.network.clone())
                .chain(Network::private())
                .chain(Network::loopback())
                .map(|network| network.0.network())
                .collect(),
            threads: Threads::of(config).webrtc,
        };
        let tcp_address = sockets.tcp.local_addr()?;
        let (rtc, owner) = tandem_rooms::start_rtc(sockets).context("the WebRTC threads")?;
        let turn = start_turn(config, tls, rtc.address())
            .await
            .context("webrtc.turn")?;
        Ok(Some(Self {
            rtc,
            tcp_address,
            owner,
            turn,
        }))
    }

    pub(super) fn rtc(&self) -> &Rtc {
        &self.rtc
    }

    pub(super) fn tcp_address(&self) -> SocketAddr {
        self.tcp_address
    }

    pub(super) fn threads(&self) -> usize {
        self.owner.threads()
    }

    pub(super) fn is_running(&self) -> bool {
        self.owner.is_running()
    }

    pub(super) fn turn(&self) -> Option<&Turn> {
        self.turn.as_ref().map(|(turn, _)| turn)
    }

    pub(super) fn ice_servers(&self, config: &Config) -> Option<IceServers> {
        Some(IceServers {
            turn: self.turn()?.clone(),
            host: config.webrtc.turn.host.clone(),
        })
    }
}

/// Binds a port. In a test, several nodes may share a machine, so a port in use is replaced by a free one. Clients
/// learn the actual port from the node.
fn bind<T>(
    config: &Config,
    key: &str,
    address: SocketAddr,
    bind: fn(SocketAddr) -> io::Result<T>,
) -> Result<T> {
    let is_test = address.ip().is_loopback() || config.api.keys.contains_key(DEV_KEY);
    let bound = bind(address).or_else(|error| {
        if error.kind() != io::ErrorKind::AddrInUse || !is_test {
            return Err(error);
        }
        tracing::warn!(%address, "{key} is in use: taking another port");
        bind(SocketAddr::new(address.ip(), 0))
    });
    bound.with_context(|| format!("{key} {address}"))
}

async fn start_turn(
    config: &Config,
    tls: Option<&Tls>,
    media: SocketAddr,
) -> Result<Option<(Turn, TaskGroup)>> {
    let turn = &config.webrtc.turn;
    if turn.listen.or(turn.tls_listen).is_none() {
        return Ok(None);
    }
    let server = tls.map(|tls| tls.server_config(&[])).transpose()?;
    let config = TurnConfig {
        udp: turn.listen,
        tls: turn.tls_listen.zip(server),
        media,
        advertised_ip: config.webrtc.advertised_ip,
    };
    Ok(Some(tandem_turn::start(config).await?))
}

/// Opens the rooms of this node.
fn open_rooms(config: &Config, media: &Media, webrtc: Option<&WebRtc>) -> Rooms {
    let defaults = RoomDefaults {
        empty_timeout: config.rooms.empty_timeout,
        departure_timeout: config.rooms.departure_timeout,
        recording_rate: config.recordings.sample_rate.map(SampleRate::hertz),
    };
    let media = media.clone();
    let bridge: Arc<dyn Bridge> = match webrtc.map(|webrtc| webrtc.rtc.clone()) {
        Some(rtc) => Arc::new(Engines { media, rtc }),
        None => Arc::new(media),
    };
    Rooms::new(bridge, defaults)
}
