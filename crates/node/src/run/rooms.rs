//! The rooms of a node, and the media engines that they use.

use std::io;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_api::IceServers;
use tandem_node::config::Config;
use tandem_node::config::DEV_KEY;
use tandem_node::config::sections::Role;
use tandem_rooms::{Bridge, Engines, RoomDefaults, Rooms, Rtc, RtcConfig, RtcOwner};
use tandem_rtp_io::Media;
use tandem_sip_io::Tls;
use tandem_turn::{Turn, TurnConfig, TurnOwner};

/// The servers for WebRTC clients.
pub(super) struct WebRtc {
    pub(super) rtc: Rtc,
    pub(super) owner: RtcOwner,
    pub(super) turn: Option<(Turn, TurnOwner)>,
}

impl WebRtc {
    /// Binds the ports; `None` without the role `rooms`, or if an external server has them.
    pub(super) async fn start(config: &Config, tls: Option<&Tls>) -> Result<Option<Self>> {
        if !config.node.has_role(Role::Rooms) || config.rooms.livekit.is_some() {
            return Ok(None);
        }
        let webrtc = &config.webrtc;
        let tcp = SocketAddr::new(webrtc.listen.ip(), webrtc.tcp_port);
        let sockets = RtcConfig {
            udp: bind(config, "webrtc.listen", webrtc.listen, UdpSocket::bind)?,
            tcp: bind(config, "webrtc.tcp_port", tcp, TcpListener::bind)?,
            advertised_ip: webrtc.advertised_ip,
        };
        let (rtc, owner) = tandem_rooms::start_rtc(sockets).context("the WebRTC thread")?;
        let turn = start_turn(config, tls, rtc.address())
            .await
            .context("webrtc.turn")?;
        Ok(Some(Self { rtc, owner, turn }))
    }

    pub(super) fn turn(&self) -> Option<Turn> {
        self.turn.as_ref().map(|(turn, _)| turn.clone())
    }

    pub(super) fn ice_servers(&self, config: &Config) -> Option<IceServers> {
        Some(IceServers {
            turn: self.turn()?,
            host: config.webrtc.turn.host.clone(),
        })
    }
}

/// Binds a port. Several nodes may run on one machine for a test; they take other ports, which clients learn from them.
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
) -> Result<Option<(Turn, TurnOwner)>> {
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
pub(super) fn open_rooms(config: &Config, media: &Media, webrtc: Option<&WebRtc>) -> Rooms {
    let defaults = RoomDefaults {
        empty_timeout: config.rooms.empty_timeout,
        departure_timeout: config.rooms.departure_timeout,
    };
    let media = media.clone();
    let bridge: Arc<dyn Bridge> = match webrtc.map(|webrtc| webrtc.rtc.clone()) {
        Some(rtc) => Arc::new(Engines { media, rtc }),
        None => Arc::new(media),
    };
    Rooms::new(bridge, defaults)
}
