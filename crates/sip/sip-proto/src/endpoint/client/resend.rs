//! Sends a request again on a new connection, if the one that was open is lost or stays silent before any response.
//!
//! The request keeps its branch and its timers. A silent connection may only be slow, so the request then waits on both
//! connections, and fails when both are lost. Only the I/O layer knows which connection it has used, and reports that.

use std::time::Instant;

use bytes::Bytes;
use smallvec::SmallVec;

use super::{Client, StateMachine};
use crate::{
    CONNECTION_SILENCE, ClientTx, Delivery, Endpoint, Failure, Flow, SendCause, Tracking, Transmit,
};

/// A request for a connection, until its first response.
pub(super) struct Unanswered {
    /// The flow that the request was given, whichever connection has carried it.
    flow: Flow,
    bytes: Bytes,
    /// The connections that carry the request or its copy.
    connections: SmallVec<[u64; 2]>,
    /// Whether the I/O layer has yet to report on the last transmission.
    is_queued: bool,
    /// Whether the request is sent again when its last connection is lost.
    may_resend: bool,
    /// When a copy is sent.
    silent_at: Option<Instant>,
    resent_at: Option<Instant>,
}

impl Unanswered {
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.silent_at
    }

    fn transmit(&mut self, client: u64, cause: SendCause) -> Transmit {
        self.is_queued = true;
        Transmit {
            flow: self.flow,
            bytes: self.bytes.clone(),
            tracking: Some(Tracking { client, cause }),
        }
    }
}

impl Client {
    /// An INVITE that has been given up would only ring a callee in vain.
    fn is_given_up(&self) -> bool {
        matches!(&self.state_machine, StateMachine::Invite(_, invite) if invite.is_cancel_wanted)
    }
}

impl Endpoint {
    /// Sends a request on the flow of its transaction for the first time.
    pub(super) fn send_first(&mut self, id: u64, bytes: Bytes) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let flow = client.flow;
        if !flow.transport.is_reliable() || flow.relay().is_some() {
            return self.transmits.push_back(Transmit::new(flow, bytes));
        }
        let is_behind_nat = client.direct_ip.is_some_and(|ip| ip != flow.peer.ip());
        let unanswered = client.unanswered.insert(Box::new(Unanswered {
            flow,
            bytes,
            connections: SmallVec::new(),
            is_queued: false,
            may_resend: false,
            silent_at: None,
            resent_at: None,
        }));
        let transmit = unanswered.transmit(id, SendCause::First { is_behind_nat });
        self.transmits.push_back(transmit);
    }

    /// Handles the report on a message that had [`Transmit::tracking`].
    pub fn handle_delivery(&mut self, tracking: Tracking, delivery: Delivery, now: Instant) {
        let id = tracking.client;
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let Some(unanswered) = &mut client.unanswered else {
            return;
        };
        unanswered.is_queued = false;
        match delivery {
            Delivery::Sent {
                connection,
                is_replaceable,
            } => {
                if matches!(tracking.cause, SendCause::First { .. }) {
                    unanswered.may_resend = is_replaceable;
                    unanswered.silent_at = is_replaceable.then(|| now + CONNECTION_SILENCE);
                } else {
                    self.counters.retransmissions_out += 1;
                }
                if unanswered.connections.is_empty() {
                    self.flows.forget_connection(client.flow, id);
                    client.flow.connection = connection;
                }
                unanswered.connections.push(connection);
                let flow = Flow {
                    connection,
                    ..client.flow
                };
                self.flows.watch_connection(flow, id);
            }
            Delivery::Postponed(until) => {
                unanswered.silent_at = Some(until);
                unanswered.resent_at = None;
            }
            Delivery::Failed => {}
        }
        self.resend_or_fail(id, Failure::Unreachable, now);
        self.update_client(id);
    }

    /// When a request without any response was last sent again on a new connection.
    pub(crate) fn resent_at(&self, tx: ClientTx) -> Option<Instant> {
        self.clients.get(&tx.0)?.unanswered.as_ref()?.resent_at
    }

    /// Handles the loss of a connection for which a request is indexed.
    pub(in crate::endpoint) fn lose_connection(
        &mut self,
        id: u64,
        connection: u64,
        failure: Failure,
        now: Instant,
    ) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let Some(unanswered) = &mut client.unanswered else {
            return self.fail_client(id, failure, now);
        };
        unanswered.connections.retain(|other| *other != connection);
        let lost = Flow {
            connection,
            ..client.flow
        };
        self.flows.forget_connection(lost, id);
        if let Some(&remaining) = unanswered.connections.first() {
            let was_copy = client.flow.connection == remaining;
            client.flow.connection = remaining;
            // The certificate may be for another of the server's names.
            if was_copy
                && failure != Failure::Unreachable
                && let Some(name) = client.fallbacks.as_mut().and_then(|ways| ways.next_name())
            {
                client.flow.name = name;
                unanswered.flow.name = name;
                self.resend(id, SendCause::Silence(remaining), now);
            }
        }
        self.resend_or_fail(id, failure, now);
        self.update_client(id);
    }

    /// Sends a copy of a request whose connection has been silent for too long.
    pub(super) fn resend_if_silent(&mut self, id: u64, now: Instant) {
        if let Some(client) = self.clients.get_mut(&id)
            && let Some(unanswered) = &mut client.unanswered
            && unanswered.silent_at.take_if(|at| *at <= now).is_some()
        {
            let cause = SendCause::Silence(client.flow.connection);
            self.resend(id, cause, now);
        }
    }

    /// Does nothing while a connection carries the request, or is about to.
    fn resend_or_fail(&mut self, id: u64, failure: Failure, now: Instant) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let is_given_up = client.is_given_up();
        let Some(unanswered) = &mut client.unanswered else {
            return;
        };
        if unanswered.is_queued || !unanswered.connections.is_empty() {
            return;
        }
        unanswered.silent_at = None;
        // A handshake that has failed would fail again.
        let may_succeed = failure == Failure::Unreachable && !is_given_up;
        if std::mem::take(&mut unanswered.may_resend) && may_succeed {
            self.resend(id, SendCause::Loss, now);
        } else {
            self.fail_client(id, failure, now);
        }
    }

    fn resend(&mut self, id: u64, cause: SendCause, now: Instant) {
        if let Some(client) = self.clients.get_mut(&id)
            && !client.is_given_up()
            && let Some(unanswered) = &mut client.unanswered
        {
            unanswered.resent_at = Some(now);
            self.transmits.push_back(unanswered.transmit(id, cause));
        }
    }

    /// Leaves a request with one connection: `answered` if it carries the request, so that CANCEL and ACK use that one too.
    pub(super) fn stop_resending(&mut self, id: u64, answered: Option<u64>) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let Some(unanswered) = client.unanswered.take() else {
            return;
        };
        if let Some(connection) = answered.filter(|one| unanswered.connections.contains(one)) {
            client.flow.connection = connection;
        }
        let others = unanswered.connections.iter();
        for &connection in others.filter(|other| **other != client.flow.connection) {
            let flow = Flow {
                connection,
                ..client.flow
            };
            self.flows.forget_connection(flow, id);
        }
    }
}
