//! Sends our requests over connections, and opens a new connection for those whose own has failed or is silent.
//!
//! The transaction decides when a request is sent again, and `tcp/liveness.rs` which connections still count.

use std::io;
use std::time::Instant;

use tandem_sip_proto::{Delivery, Failure, Flow, SendCause, Transmit};

use super::{Shard, TransactionUser};
use crate::inbox::{Input, TransportEvent};
use crate::tcp::Connection;

impl<T: TransactionUser> Shard<T> {
    /// Sends a request of this thread's endpoint, and reports to it how.
    pub(super) fn send_request(&mut self, transmit: Transmit, thread: usize) {
        let now = Instant::now();
        let Some(tracking) = transmit.tracking else {
            if let Some((id, _)) = self.send_on_best(&transmit)
                && transmit.bytes.starts_with(b"ACK ")
                && let Some(connection) = self.connections.get_mut(id)
            {
                connection.note_ack(transmit, now);
            }
            return;
        };
        let delivery = match tracking.cause {
            SendCause::First { is_behind_nat } => self.send_first(&transmit, is_behind_nat),
            SendCause::Silence(silent) => self.send_copy(&transmit, silent, now),
            SendCause::Loss => self
                .send_on_fresh(&transmit, now)
                .map(|(id, _)| resent_on(id)),
        };
        let event = TransportEvent::Delivery(tracking, delivery.unwrap_or(Delivery::Failed));
        if thread == 0 {
            self.handle_transport_event(event, now);
        } else {
            // If the queue is full, the transaction fails by its timer.
            self.sender.threads.inboxes[thread].post_received([Input::Transport(event)]);
        }
    }

    /// Removes a connection after an error, and sends the ACKs that were lost with it once more.
    pub(super) fn remove_broken(&mut self, id: u64, error: &io::Error, failure: Failure) {
        let lost_acks = self
            .connections
            .get_mut(id)
            .map(|connection| connection.take_lost_acks(error, Instant::now()));
        self.remove_connection(id, failure);
        for ack in lost_acks.into_iter().flatten() {
            self.send_on_best(&ack);
        }
    }

    fn send_first(&mut self, transmit: &Transmit, is_behind_nat: bool) -> Option<Delivery> {
        let (id, is_new) = self.send_on_best(transmit)?;
        let connection = self.connections.get_mut(id)?;
        connection.promote();
        let Flow {
            transport, peer, ..
        } = transmit.flow;
        // At the public address of a phone behind NAT, nobody listens, or another device does. Carriers forward their port.
        let accepts_connections = !transport.is_websocket()
            && (connection.is_own()
                || !is_behind_nat
                || self.user.carrier_owner(peer.ip()).is_some());
        Some(Delivery::Sent {
            connection: id,
            is_replaceable: accepts_connections && !is_new,
        })
    }

    fn send_copy(&mut self, transmit: &Transmit, silent: u64, now: Instant) -> Option<Delivery> {
        let connection = self.connections.get(silent);
        // The peer is only slow with this one request.
        if let Some(until) = connection.and_then(|connection| connection.answers_until(now)) {
            return Some(Delivery::Postponed(until));
        }
        let (id, is_new) = self.send_on_fresh(transmit, now)?;
        if is_new {
            self.connections.get_mut(id)?.mark_spare();
        }
        self.connections.suspect(silent, id);
        Some(resent_on(id))
    }

    /// Sends over the connection of the flow, or else over one that we opened to the same peer, or else over a new one. A
    /// replaced connection is the last resort. Returns the connection, and whether it is new.
    fn send_on_best(&mut self, transmit: &Transmit) -> Option<(u64, bool)> {
        let given = transmit.flow.connection;
        let is_given = |shard: &Self, is_wanted: fn(&Connection) -> bool| {
            shard.connections.get(given).is_some_and(is_wanted)
        };
        if is_given(self, Connection::takes_requests) && self.send_over(given, transmit) {
            return Some((given, false));
        }
        let opened = self.opened_to(&transmit.flow);
        self.send_over_or_connect(opened, transmit).or_else(|| {
            (is_given(self, Connection::is_replaced) && self.send_over(given, transmit))
                .then_some((given, false))
        })
    }

    fn send_on_fresh(&mut self, transmit: &Transmit, now: Instant) -> Option<(u64, bool)> {
        let (_, local) = self.local_end(&transmit.flow)?;
        let fresh = self.connections.fresh_to(&transmit.flow, local.ip(), now);
        self.send_over_or_connect(fresh, transmit)
    }

    fn send_over_or_connect(
        &mut self,
        open: Option<u64>,
        transmit: &Transmit,
    ) -> Option<(u64, bool)> {
        if let Some(id) = open.filter(|id| self.send_over(*id, transmit)) {
            return Some((id, false));
        }
        let flow = transmit.flow;
        // The peer of a flow that never had a connection, or a server that was looked up, is spared the limits for strangers.
        let is_own = flow.connection == 0 || self.shared.projects.get(flow.peer).is_some();
        let id = self.connect(flow, is_own)?;
        self.send_over(id, transmit).then_some((id, true))
    }
}

fn resent_on(connection: u64) -> Delivery {
    Delivery::Sent {
        connection,
        is_replaceable: false,
    }
}
