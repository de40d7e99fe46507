//! Opens and binds the sockets on which SIP is received.

use std::io;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::os::fd::{AsRawFd as _, OwnedFd};
use std::sync::Arc;

use nix::sys::socket::{
    AddressFamily, Backlog, SockFlag, SockType, SockaddrStorage, bind as bind_socket, listen,
    setsockopt, socket, sockopt,
};
use rustls::ServerConfig;
use tandem_sip_proto::Transport;

use crate::{Config, Listener, Tls, datagram, dscp, icmp};

/// The most connections that wait to be accepted.
const BACKLOG: i32 = 1024;

/// A listening socket.
pub(crate) enum Bound {
    Udp(UdpSocket),
    Tcp(TcpListener),
    Tls(TcpListener, Tls),
    /// With TLS settings for `wss`.
    WebSocket(TcpListener, Option<Arc<ServerConfig>>),
}

/// Binds a listener. Returns the bound address, with the chosen port if the configured one was 0.
pub(crate) fn bind(listener: &Listener, config: &Config) -> io::Result<(Bound, SocketAddr)> {
    let kind = match listener.transport {
        Transport::Udp => SockType::Datagram,
        Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => SockType::Stream,
    };
    // Accepted connections inherit the mark of their listener.
    let socket = open(listener.address, kind, config.dscp)?;
    if listener.address.is_ipv6() {
        setsockopt(&socket, sockopt::Ipv6V6Only, &true)?;
    }
    if config.advertised.floating(listener.address.ip()).is_some() {
        // The address may be at another host now.
        setsockopt(&socket, sockopt::IpFreebind, &true)?;
    }
    match listener.transport {
        Transport::Udp => {
            // Without the privilege, the kernel may limit the buffer; a smaller one works, too.
            let size = &config.receive_buffer;
            let _ = setsockopt(&socket, sockopt::RcvBufForce, size)
                .or_else(|_| setsockopt(&socket, sockopt::RcvBuf, size));
            bind_to(&socket, listener.address)?;
            let socket: UdpSocket = socket.into();
            icmp::listen(&socket, listener.address.is_ipv4())?;
            let address = socket.local_addr()?;
            if address.ip().is_unspecified() {
                datagram::report_local(&socket, address.is_ipv4())?;
            }
            Ok((Bound::Udp(socket), address))
        }
        Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => {
            setsockopt(&socket, sockopt::ReuseAddr, &true)?;
            bind_to(&socket, listener.address)?;
            listen(&socket, Backlog::new(BACKLOG)?)?;
            let socket: TcpListener = socket.into();
            let address = socket.local_addr()?;
            if listener.transport == Transport::Ws {
                return Ok((Bound::WebSocket(socket, None), address));
            }
            if listener.transport == Transport::Tcp {
                return Ok((Bound::Tcp(socket), address));
            }
            let tls = config
                .tls
                .clone()
                .ok_or_else(|| io::Error::other("TLS needs a certificate and its key"))?;
            if listener.transport == Transport::Wss {
                // Browsers have no client certificate, so `client_ca` does not apply.
                let server = tls
                    .server_config(&[b"http/1.1"])
                    .map_err(io::Error::other)?;
                return Ok((Bound::WebSocket(socket, Some(server)), address));
            }
            Ok((Bound::Tls(socket, tls), address))
        }
    }
}

/// Opens a non-blocking socket of the address's family, whose packets have this DSCP. The kernel stamps its input.
pub(crate) fn open(address: SocketAddr, kind: SockType, dscp: u8) -> io::Result<OwnedFd> {
    let family = match address {
        SocketAddr::V4(_) => AddressFamily::Inet,
        SocketAddr::V6(_) => AddressFamily::Inet6,
    };
    let flags = SockFlag::SOCK_NONBLOCK | SockFlag::SOCK_CLOEXEC;
    let socket = socket(family, kind, flags, None)?;
    dscp::mark(&socket, address, dscp);
    // Accepted connections inherit this option too.
    setsockopt(&socket, sockopt::ReceiveTimestampns, &true)?;
    Ok(socket)
}

pub(crate) fn bind_to(socket: &OwnedFd, address: SocketAddr) -> io::Result<()> {
    Ok(bind_socket(
        socket.as_raw_fd(),
        &SockaddrStorage::from(address),
    )?)
}
