//! Closes the connections at floating addresses before those leave this host.
//!
//! Once an address has left, no FIN can be sent from it. A peer that sends no keep-alives, such as a browser, would keep
//! its dead connection, and never connect to the next host.

use std::time::{Duration, Instant};

use tandem_sip_proto::{Failure, Flow};

use super::{Shard, TransactionUser};
use crate::host;
use crate::inbox::FloatingOrder;
use crate::tcp::Connection;

/// How long new connections are refused. A cloud may take 20 s to move an address. One that is still here afterwards
/// probably stays, and the peers of its calls must be able to hang up.
const MAX_REFUSAL: Duration = Duration::from_secs(30);

impl<T: TransactionUser> Shard<T> {
    pub(super) fn handle_floating_order(&mut self, order: FloatingOrder, now: Instant) {
        match order {
            FloatingOrder::Close(done) => {
                self.refuses_floating_until = Some(now + MAX_REFUSAL);
                let floating = self.connections.matching(|one| self.is_floating(one));
                for id in floating {
                    tracing::debug!(
                        connection = id,
                        "a SIP connection loses its floating address"
                    );
                    self.close(id, Failure::Unreachable, now);
                }
                // The requester may have given up.
                let _ = done.send(());
            }
            FloatingOrder::Accept => self.refuses_floating_until = None,
        }
    }

    /// Whether an accepted connection must be closed at once, because its address is about to leave.
    pub(super) fn is_at_leaving_address(&self, id: u64, now: Instant) -> bool {
        self.refuses_floating_until.is_some_and(|until| now < until)
            && self
                .connections
                .get(id)
                .is_some_and(|connection| self.is_floating(connection))
    }

    /// Whether a response would leave from a floating address that is at another host. The kernel prevents that only for IPv4.
    pub(super) fn would_send_from_lost_address(&self, flow: Flow) -> bool {
        let ip = flow.local.ip();
        ip.is_ipv6()
            && self.shared.config.advertised.floating(ip).is_some()
            && !host::has_address(ip)
    }

    fn is_floating(&self, connection: &Connection) -> bool {
        let advertised = &self.shared.config.advertised;
        advertised.floating(connection.local.ip()).is_some()
    }
}
