//! One TURN client: connects its `Session`, which decides what each message does, with the relay socket towards the
//! node's WebRTC port. The caller owns the UDP socket or TLS connection to the client.

use std::future::pending;
use std::net::SocketAddr;
use std::sync::Arc;

use rtc_stun::message::TransactionId;
use tokio::time::Instant;

use crate::frame::MAX_MESSAGE_LEN;
use crate::relay::Relays;
use crate::session::{Action, Session};
use crate::shared::Shared;

/// Executes the actions of a [`Session`], for either transport. Dropping the client deletes its allocation.
pub(crate) struct Client {
    session: Session<Relays>,
    shared: Arc<Shared>,
}

impl Client {
    pub(crate) fn new(address: SocketAddr, shared: Arc<Shared>) -> Self {
        Self {
            session: Session::new(address),
            shared,
        }
    }

    /// `None` without an allocation.
    pub(crate) fn expires_at(&self) -> Option<Instant> {
        Some(self.shared.started_at + self.session.expires_at()?)
    }

    /// Handles a message from the client, and returns the response if there is one.
    pub(crate) async fn receive(&mut self, message: &[u8]) -> Option<Vec<u8>> {
        let Shared {
            auth,
            relays,
            refusals,
            started_at,
            ..
        } = &*self.shared;
        match self
            .session
            .receive(message, auth, relays, started_at.elapsed())
        {
            Action::Respond(response, refusal) => {
                if let Some(refusal) = refusal {
                    refusals.add(refusal);
                }
                return Some(response);
            }
            Action::Relay(datagram) => {
                // A datagram that the kernel rejects is lost, like one on the way.
                let _ = self.session.relay()?.socket.send(&datagram).await;
            }
            Action::Discard(refusal) => refusals.add(refusal),
            Action::Ignore => {}
        }
        None
    }

    /// Waits for a datagram of the WebRTC port, and returns it as a message for the client. `None` once the allocation is
    /// revoked. Cancel safe.
    pub(crate) async fn next_relayed(&self) -> Option<Vec<u8>> {
        let Some(relay) = self.session.relay() else {
            return pending().await;
        };
        let mut buffer = [0; MAX_MESSAGE_LEN];
        loop {
            let received = tokio::select! {
                biased;
                // First, so that a steady stream of media cannot keep a revoked allocation alive.
                () = relay.permit.revoked() => return None,
                received = relay.socket.recv(&mut buffer) => received,
            };
            // An error only reports that an earlier datagram was not delivered.
            if let Ok(length) = received
                && let Some(message) = self.session.wrap(&buffer[..length], TransactionId::new)
            {
                return Some(message);
            }
        }
    }
}
