//! Sends the messages of a SIP thread. Every thread sends its own datagrams, in batches. Messages for connections go
//! through the first thread, which owns all connections. A message for a connection at another node goes to
//! `TransactionUser::relay`.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::Instant;

use nix::sys::epoll::{EpollEvent, EpollFlags};
use tandem_sip_proto::{Delivery, Failure, Flow, Transmit, Transport};

use super::{Shard, TransactionUser, watch};
use crate::bound::Bound;
use crate::datagram_reader::BATCH;
use crate::inbox::{Input, RelayedTransmit, TransportEvent};
use crate::tcp::Connection;
use crate::tls::TlsLayer;
use crate::{datagram, host};

/// Retries of a datagram, because the kernel may report the error of an earlier one instead of sending it.
const SEND_AGAIN: usize = 2;

impl<T: TransactionUser> Shard<T> {
    pub(super) fn send(&mut self, transmit: Transmit) {
        if transmit.flow.relay().is_some() {
            self.trace.sent(&transmit.bytes, transmit.flow);
            return self.user.relay(transmit);
        }
        match transmit.flow.transport {
            Transport::Udp => {
                self.trace.sent(&transmit.bytes, transmit.flow);
                self.datagrams.push(transmit);
            }
            Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss
                if self.sender.thread() == 0 =>
            {
                self.send_on_connection(transmit, 0)
            }
            Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => {
                // The first thread owns all connections.
                let Transmit { flow, tracking, .. } = transmit;
                let thread = self.sender.thread();
                let posted = self.sender.threads.inboxes[0]
                    .post((transmit, thread), |(transmit, thread)| {
                        Input::Transmit(transmit, thread)
                    });
                if posted.is_err() {
                    let event = match tracking {
                        Some(tracking) => TransportEvent::Delivery(tracking, Delivery::Failed),
                        None => TransportEvent::Unreachable(flow, Failure::Unreachable),
                    };
                    self.handle_transport_event(event, Instant::now());
                }
            }
        }
    }

    /// Sends a 503 for overload without a trace. The 503s of one batch share a system call.
    pub(super) fn send_refusal(&mut self, transmit: Transmit) {
        let id = transmit.flow.connection;
        if !transmit.flow.transport.is_reliable() {
            return self.datagrams.push(transmit);
        }
        if self.sender.thread() != 0 {
            // If the queue is full, the caller gives up by its timer.
            let _ = self.sender.threads.inboxes[0].post(transmit, Input::Refusal);
            return;
        }
        let Some(connection) = self.connections.get_mut(id) else {
            return self.send(transmit);
        };
        let is_first = !connection.has_unsent();
        if connection.queue_refusal(&transmit.bytes).is_ok()
            && let Some(connection) = self.connections.get(id).filter(|_| is_first)
        {
            self.set_write_interest(connection, id, true);
        }
    }

    /// Sends the waiting datagrams, and those that their failures cause.
    pub(super) fn send_datagrams(&mut self) {
        while !self.datagrams.is_empty() {
            let mut datagrams = std::mem::take(&mut self.datagrams);
            let source = |one: &Transmit| (one.flow.local, one.flow.peer.is_ipv4());
            let runs = datagrams.chunk_by(|one, next| source(one) == source(next));
            for run in runs.flat_map(|run| run.chunks(BATCH)) {
                self.send_run(run);
            }
            datagrams.clear();
            self.datagrams = datagrams;
            self.drain_endpoint(Instant::now());
        }
    }

    /// Sends datagrams that have the same socket and source address.
    fn send_run(&mut self, run: &[Transmit]) {
        let mut sent = 0;
        if let [first, _, ..] = run
            && let Some((socket, bound)) = self.udp_socket(&first.flow)
        {
            sent = datagram::send_many(socket, bound, first.flow.local.ip(), run);
        }
        // `sendmmsg` does not say why it has stopped.
        for transmit in &run[sent..] {
            self.send_datagram(transmit);
        }
    }

    /// The socket of a flow, and the address that it is bound to.
    fn udp_socket(&self, flow: &Flow) -> Option<(&UdpSocket, IpAddr)> {
        self.shared.sockets.iter().find_map(|(bound, address)| {
            let Bound::Udp(socket) = bound else {
                return None;
            };
            let fits = address.port() == flow.local.port()
                && address.is_ipv4() == flow.peer.is_ipv4()
                && (address.ip() == flow.local.ip() || address.ip().is_unspecified());
            fits.then_some((socket, address.ip()))
        })
    }

    /// Sends over UDP. If the kernel drops the datagram, the transaction's timer repeats it; if there is no route, the
    /// transaction fails.
    fn send_datagram(&mut self, transmit: &Transmit) {
        let local = transmit.flow.local.ip();
        let peer = transmit.flow.peer;
        let Some((socket, bound)) = self.udp_socket(&transmit.flow) else {
            return;
        };
        let is_floating = self.shared.config.advertised.floating(local).is_some();
        let send = if is_floating {
            datagram::send_only_from
        } else {
            datagram::send
        };
        let send = || send(socket, bound, local, &transmit.bytes, peer);
        let mut sent = send();
        for _ in 0..SEND_AGAIN {
            if sent.as_ref().is_err_and(may_be_of_earlier_datagram) {
                sent = send();
            }
        }
        if let Err(error) = sent {
            tracing::debug!(%error, "a datagram was not sent");
            // The kernel has the same error for a source that is at another host. The peer is not at fault then, and the
            // address may be here for the next transmission.
            if is_without_route(&error) && (!is_floating || host::has_address(local)) {
                self.endpoint.handle_refused(peer, Instant::now());
            }
        }
    }

    /// Sends a message of this thread's endpoint over a connection.
    pub(super) fn send_on_connection(&mut self, transmit: Transmit, thread: usize) {
        if transmit.bytes.starts_with(b"SIP/2.0 ") {
            self.send_response(&transmit);
        } else {
            self.send_request(transmit, thread);
        }
    }

    /// Sends over the connection of the flow, or else over one that we opened to the same peer, or else over a new one
    /// (RFC 3261 §18.2.2). A connection that fails now is skipped.
    fn send_response(&mut self, transmit: &Transmit) {
        let flow = transmit.flow;
        let used = [Some(flow.connection), self.opened_to(&flow)]
            .into_iter()
            .flatten()
            .find(|id| self.send_over(*id, transmit))
            .or_else(|| {
                self.connect(flow, flow.connection == 0)
                    .filter(|id| self.send_over(*id, transmit))
            });
        match used.and_then(|id| self.connections.get_mut(id)) {
            Some(connection) => connection.notify_on_failure(flow),
            None => self.announce(TransportEvent::Unreachable(flow, Failure::Unreachable)),
        }
    }

    /// The best connection that we opened to the peer of a flow.
    pub(super) fn opened_to(&self, flow: &Flow) -> Option<u64> {
        let (_, local) = self.local_end(flow)?;
        self.connections.opened_to(flow, local.ip())
    }

    /// Sends for another node, which knows a connection only by its source.
    pub(super) fn send_relayed(&mut self, relayed: RelayedTransmit) {
        let mut transmit = relayed.transmit;
        if !transmit.flow.transport.is_reliable() {
            self.send(transmit);
            return (relayed.on_sent)();
        }
        let Some(id) = self.connections.with_peer(&transmit.flow) else {
            return;
        };
        transmit.flow.connection = id;
        if self.send_over(id, &transmit) {
            (relayed.on_sent)();
        }
    }

    pub(super) fn send_over(&mut self, id: u64, transmit: &Transmit) -> bool {
        let Some(connection) = self.connections.get_mut(id) else {
            return false;
        };
        if let Err(error) = connection.send(&transmit.bytes) {
            tracing::debug!(connection = id, error = ?error.kind(), "a SIP connection cannot be written");
            self.remove_broken(id, &error, Failure::Unreachable);
            return false;
        }
        let flow = connection.flow(id, &self.shared.config.advertised);
        self.trace.sent(&transmit.bytes, flow);
        if let Some(connection) = self.connections.get(id)
            && connection.has_unsent()
        {
            self.set_write_interest(connection, id, true);
        }
        true
    }

    /// Opens a connection to the peer of a flow. See `admit_connection` for `is_own`.
    pub(super) fn connect(&mut self, flow: Flow, is_own: bool) -> Option<u64> {
        if let Some((_, local)) = self.local_end(&flow)
            && let Some(excess) = self.connections.excess_to(&flow, local.ip())
        {
            self.remove_connection(excess, Failure::Unreachable);
        }
        let opened = self
            .prepare_connection(flow)
            .and_then(|(local, tls)| self.connections.open(local, &flow, tls, Instant::now()));
        let watched = opened.and_then(|id| {
            let connection = self.connections.get(id);
            connection.map_or(Ok(()), |connection| {
                watch(&self.epoll, &connection.stream, id)
            })?;
            Ok(id)
        });
        match watched {
            Ok(id) => {
                tracing::debug!(connection = id, transport = ?flow.transport, "a SIP connection is being opened");
                self.admit_connection(id, is_own);
                Some(id)
            }
            Err(error) => {
                tracing::debug!(%error, "a TCP connection was not opened");
                None
            }
        }
    }

    /// The local address and TLS session of a new connection for this flow. Fails for TLS if the flow has no name
    /// that the peer's certificate could be verified for.
    fn prepare_connection(&self, flow: Flow) -> io::Result<(SocketAddr, Option<TlsLayer>)> {
        let none = || io::Error::from(io::ErrorKind::AddrNotAvailable);
        let (bound, local) = self.local_end(&flow).ok_or_else(none)?;
        let tls = match bound {
            Bound::Udp(_) | Bound::Tcp(_) | Bound::WebSocket(..) => None,
            Bound::Tls(_, tls) => {
                let name = self.shared.names.name(flow.name).ok_or_else(none)?;
                Some(tls.opened(&name)?)
            }
        };
        Ok((local, tls))
    }

    /// The listener for connections of this flow, and their source address with the listener's port.
    pub(super) fn local_end(&self, flow: &Flow) -> Option<(&Bound, SocketAddr)> {
        let fits = |(bound, address): &&(Bound, SocketAddr)| {
            let transport = match bound {
                Bound::Udp(_) => Transport::Udp,
                Bound::Tcp(_) => Transport::Tcp,
                Bound::Tls(..) => Transport::Tls,
                // WebSocket clients accept no connections (RFC 7118 §5).
                Bound::WebSocket(..) => return false,
            };
            transport == flow.transport && address.is_ipv4() == flow.peer.is_ipv4()
        };
        let has_local_ip = |(_, address): &&(Bound, SocketAddr)| {
            address.ip() == flow.local.ip() || address.ip().is_unspecified()
        };
        let fitting = || self.shared.sockets.iter().filter(fits);
        let chosen = fitting().find(has_local_ip).or_else(|| fitting().next());
        let (bound, listener) = chosen?;
        // A listener of any transport counts, so that a request that is too large for UDP keeps its source address.
        let is_own = self.shared.sockets.iter().any(|one| has_local_ip(&one));
        let ip = if is_own {
            flow.local.ip()
        } else {
            listener.ip()
        };
        Some((bound, SocketAddr::new(ip, listener.port())))
    }

    pub(super) fn set_write_interest(&self, connection: &Connection, id: u64, has_unsent: bool) {
        let out = if has_unsent {
            EpollFlags::EPOLLOUT
        } else {
            EpollFlags::empty()
        };
        // If the connection cannot be watched, its next read or the sweep closes it.
        let mut event = EpollEvent::new(EpollFlags::EPOLLIN | out, id);
        let _ = self.epoll.modify(&connection.stream, &mut event);
    }
}

/// Whether an error may belong to an earlier datagram, possibly to another peer.
fn may_be_of_earlier_datagram(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::ConnectionRefused || is_without_route(error)
}

fn is_without_route(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::HostUnreachable | io::ErrorKind::NetworkUnreachable
    )
}
