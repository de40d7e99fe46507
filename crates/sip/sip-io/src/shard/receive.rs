//! Reads the sockets, on the first SIP thread. Each parsed message joins the *batch* of the thread that has its call,
//! and `deliver` hands the batches over. Input first passes `screen_datagram` or `screen_connection` in `strangers.rs`,
//! which make unknown peers wait.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use nix::libc;
use nix::sys::epoll::EpollFlags;
use tandem_health::{Check, Incident};
use tandem_sip_proto::{Endpoint, Failure, Flow, Message, Transport};

use super::{FIRST_CONNECTION, Shard, TransactionUser, WAKER, spare_descriptor, watch};
use crate::bound::Bound;
use crate::datagram_reader::DatagramReader;
use crate::icmp;
use crate::inbox::{Input, TransportEvent};
use crate::overload::MAX_STALL;
use crate::received::Received;
use crate::tcp::canonical;

/// The most connections or ICMP errors taken from one socket before the others have their turn.
const SOCKET_BUDGET: usize = 64;

impl<T: TransactionUser> Shard<T> {
    pub(super) fn handle_ready(
        &mut self,
        token: u64,
        flags: EpollFlags,
        reader: &mut DatagramReader,
    ) {
        // The wake-up was its whole purpose: the next round of the loop takes the inbox.
        if token == WAKER {
            return;
        }
        if token >= FIRST_CONNECTION {
            return self.screen_connection(token, flags);
        }
        let index = usize::try_from(token).expect("tokens of listeners are indexes");
        match &self.shared.sockets[index].0 {
            Bound::Udp(_) => {
                if flags.contains(EpollFlags::EPOLLERR) {
                    self.read_icmp_errors(index);
                }
                self.read_datagrams(index, reader);
            }
            Bound::Tcp(_) | Bound::Tls(..) | Bound::WebSocket(..) => self.accept(index),
        }
    }

    fn read_icmp_errors(&mut self, index: usize) {
        for _ in 0..SOCKET_BUDGET {
            let Bound::Udp(socket) = &self.shared.sockets[index].0 else {
                return;
            };
            let now = Instant::now();
            match icmp::next(socket) {
                Ok(Some(peer)) => self.announce(TransportEvent::Refused(canonical(peer))),
                Ok(None) => {}
                Err(_) => return,
            }
            self.drain_endpoint(now);
        }
    }

    /// Reads one batch. If more datagrams wait, epoll reports the socket again.
    fn read_datagrams(&mut self, index: usize, reader: &mut DatagramReader) {
        let shared = Arc::clone(&self.shared);
        let (Bound::Udp(socket), address) = &shared.sockets[index] else {
            return;
        };
        let last = reader.read(socket, *address, |datagram| {
            let peer = canonical(datagram.peer);
            let local = SocketAddr::new(datagram.local, address.port());
            let flow = Flow {
                advertised: shared
                    .config
                    .advertised
                    .at(Transport::Udp, local, peer.ip()),
                ..Flow::new(Transport::Udp, local, peer)
            };
            self.screen_datagram(datagram.octets, flow, datagram.arrived_at);
        });
        self.unread.set_socket(index as u64, last);
        self.deliver();
    }

    pub(super) fn route_datagram(&mut self, octets: Bytes, flow: Flow, arrived_at: Instant) {
        if self.take_keep_alive(&octets, flow) {
            return;
        }
        let received = Message::parse(octets, &self.endpoint.limits())
            .map_or_else(Received::Malformed, Received::Message);
        self.route(received, flow, arrived_at);
    }

    /// Adds a message to the batch of its thread. A malformed one belongs to no call, and is answered here.
    fn route(&mut self, received: Received, flow: Flow, arrived_at: Instant) {
        match received {
            Received::Message(message) => {
                let thread = self.sender.threads.routing.of_message(&message);
                self.batches[thread].push(Input::Message(message, flow, arrived_at));
            }
            Received::Malformed(malformed) => {
                // Earlier messages get their responses first.
                self.deliver();
                if let Some(message) = &malformed.message {
                    self.trace.received(message, flow, arrived_at);
                }
                self.endpoint.handle_malformed(&malformed, flow);
                self.drain_endpoint(Instant::now());
            }
        }
    }

    /// Passes the batches to the other threads, then handles the own one.
    pub(super) fn deliver(&mut self) {
        let others = self
            .batches
            .iter_mut()
            .zip(&self.sender.threads.inboxes)
            .skip(1);
        for (batch, inbox) in others.filter(|(batch, _)| !batch.is_empty()) {
            self.dropped += inbox.post_received(batch.drain(..)) as u64;
        }
        self.handle_inbox();
    }

    /// Notifies the endpoints of all threads.
    pub(super) fn announce(&mut self, event: TransportEvent) {
        for inbox in &self.sender.threads.inboxes[1..] {
            // If the queue is full, the transactions fail by their timers.
            inbox.post_received([Input::Transport(event)]);
        }
        self.handle_transport_event(event, Instant::now());
    }

    fn accept(&mut self, index: usize) {
        for _ in 0..SOCKET_BUDGET {
            let (listener, tls) = match &self.shared.sockets[index].0 {
                Bound::Udp(_) => return,
                Bound::Tcp(listener) | Bound::WebSocket(listener, _) => (listener, None),
                Bound::Tls(listener, tls) => (listener, Some(tls)),
            };
            match self.connections.accept(listener, tls, Instant::now()) {
                Ok(id) if self.is_at_leaving_address(id, Instant::now()) => {
                    tracing::debug!(
                        connection = id,
                        "a SIP connection was refused: its floating address is leaving"
                    );
                    drop(self.connections.remove(id));
                }
                Ok(id) => {
                    tracing::debug!(connection = id, listener = %self.shared.sockets[index].1, "a SIP connection was accepted");
                    let watched = self.connections.get_mut(id).map(|connection| {
                        connection.note_proxy(&self.shared.config);
                        if let Bound::WebSocket(_, tls) = &self.shared.sockets[index].0 {
                            connection.serve_websocket(tls.as_ref(), &self.shared.config)?;
                        }
                        watch(&self.epoll, &connection.stream, id)
                    });
                    if !matches!(watched, Some(Ok(()))) {
                        tracing::debug!(connection = id, "a SIP connection cannot be served");
                        drop(self.connections.remove(id));
                    }

                    // `false` is `is_own`: the peer has opened this connection.
                    self.admit_connection(id, false);
                    self.drain_endpoint(Instant::now());
                }
                // A connection that stayed in the backlog would wake this thread without a pause.
                Err(error) if error.raw_os_error() == Some(libc::EMFILE) => {
                    self.spare_descriptor = None;
                    let is_refused = listener.accept().is_ok();
                    self.spare_descriptor = spare_descriptor();
                    if !is_refused {
                        return;
                    }
                    tracing::debug!(
                        "a SIP connection was refused: the process has no descriptor left"
                    );
                    self.strangers.closed_connections += 1;
                    // The peer is unknown, but the next carrier would be refused too.
                    Incident::new(Check::CarrierTurnedAway, "").raise(
                        "SIP connections were refused, because the process has reached its limit of open files",
                    );
                }
                Err(_) => return,
            }
        }
    }

    pub(super) fn handle_connection(&mut self, id: u64, flags: EpollFlags) {
        let now = Instant::now();
        let mut received = Vec::new();
        let mut arrivals = Vec::new();
        let Some(connection) = self.connections.get_mut(id) else {
            return;
        };
        let flow = connection.flow(id, &self.shared.config.advertised);
        let flushed = if flags.contains(EpollFlags::EPOLLOUT) {
            connection.complete()
        } else {
            Ok(())
        };
        let read = flushed.and_then(|()| connection.read(&mut received, &mut arrivals, now));
        let failure = connection.failure(read.as_ref().err());
        if let Err(error) = &read
            && matches!(failure, Failure::Tls(_))
        {
            let name = self.shared.names.name(flow.name).unwrap_or_default();
            tracing::info!(%name, peer = %flow.peer, %error, "a TLS connection could not be started");
        }
        if read.is_err() {
            // The ACK of a response that came with the end needs another connection.
            connection.mark_ended();
        }
        let earliest = self.unread.readable_since(id);
        for arrival in arrivals.iter_mut().chain([&mut connection.arrived_at]) {
            *arrival = earliest.max(*arrival);
        }
        // A full socket makes the peer hold its messages back, and their stamps do not show that wait. So once a connection
        // has not been empty for longer than a stall, all further time counts for its messages.
        let latest = self
            .unread
            .unread_since(id)
            .map_or(now, |since| since + MAX_STALL);
        // The connection of a stranger delays no timer. It is closed if it keeps a backlog.
        if connection.last_read.has_used_budget() && self.user.knows(flow.peer.ip()) {
            self.unread.keep_connection(id, Some(connection.arrived_at));
        } else {
            self.unread.clear_connection(id);
        }
        if let Some(first) = arrivals.first() {
            self.unread.note_arrival(*first);
        }
        self.connections.note_received(id, &received, now);
        let mut is_over = read.is_err();
        for (one, arrived_at) in received.into_iter().zip(arrivals) {
            if matches!(&one, Received::Message(ack) if Endpoint::acknowledges_overload(ack.bytes()))
            {
                continue;
            }
            // A malformed message ends a TCP or TLS connection, because the start of the next message is unknown. A
            // WebSocket has frames, and can go on.
            is_over |= matches!(one, Received::Malformed(_)) && !flow.transport.is_websocket();
            self.route(one, flow, arrived_at.min(latest));
        }
        self.deliver();
        if is_over {
            // Only the kind, because the text of a WebSocket's error may quote the peer.
            let error = read.as_ref().err().map(io::Error::kind);
            tracing::debug!(
                connection = id,
                ?error,
                "a SIP connection has ended, or its input is malformed"
            );
            if let Err(error) = &read {
                self.remove_broken(id, error, failure);
            } else {
                self.remove_connection(id, failure);
            }
            self.drain_endpoint(now);
        } else if let Some(connection) = self
            .connections
            .get(id)
            .filter(|one| flags.contains(EpollFlags::EPOLLOUT) || one.has_unsent())
        {
            self.set_write_interest(connection, id, connection.has_unsent());
        }
    }

    pub(super) fn close(&mut self, id: u64, failure: Failure, now: Instant) {
        if self.remove_connection(id, failure) {
            self.drain_endpoint(now);
        }
    }

    /// Removes a connection and notifies the endpoint. Returns whether the connection existed.
    pub(super) fn remove_connection(&mut self, id: u64, failure: Failure) -> bool {
        let Some(waiting) = self.connections.remove(id) else {
            return false;
        };
        tracing::debug!(
            connection = id,
            waiting_flows = waiting.len(),
            "a SIP connection was closed"
        );
        self.connection_shares.remove(id);
        self.unread.clear_connection(id);
        for flow in waiting {
            self.announce(TransportEvent::Unreachable(flow, failure));
        }
        self.announce(TransportEvent::ConnectionLost(id, failure));
        true
    }
}
