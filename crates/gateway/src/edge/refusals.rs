//! Limits the information, state and traffic that a refused request yields.

use std::net::IpAddr;
use std::time::Instant;

use tandem_limits::{Rate, RecentMap, Source, TokenBucket};
use tandem_model::{InboundTrunk, ReasonCode};
use tandem_sip_proto::{Endpoint, Flow, Message, Method, ServerTx};

use crate::gateway::Gateway;

/// Refusals that keep their transaction. Each takes 700 octets and up to ten retransmissions for 32 s.
const KEPT: Rate = Rate::per_second(100, 1000);
/// Refusals with a log line and webhooks, for each known source and for all strangers together.
const REPORTED: Rate = Rate::per_second(10, 500);
/// The most known sources whose reports are counted.
const MAX_SOURCES: usize = 4096;
/// Reasons that show which numbers and users exist.
const REVEALING: [ReasonCode; 6] = [
    ReasonCode::NoTrunk,
    ReasonCode::NoRule,
    ReasonCode::SourceNotAllowed,
    ReasonCode::CallerNotAllowed,
    ReasonCode::WrongPin,
    ReasonCode::AuthFailed,
];

pub(super) struct RefusalBudget {
    kept: TokenBucket,
    /// `None` stands for all strangers.
    reported: RecentMap<Option<Source>, TokenBucket>,
}

impl Default for RefusalBudget {
    fn default() -> Self {
        Self {
            kept: TokenBucket::default(),
            reported: RecentMap::new(MAX_SOURCES),
        }
    }
}

impl Gateway {
    /// Handles a request, and forgets a refused one unless its sender is known (RFC 3261 §26.3.2.4).
    pub(super) fn serve_request(
        &mut self,
        tx: ServerTx,
        request: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.handle_request(tx, request, flow, endpoint, now);
        let is_probe =
            request.method() == Method::Options && request.to().is_ok_and(|to| to.tag().is_none());
        let keeps_transaction = match endpoint.is_refused_at_once(tx) {
            true => self.may_amplify(flow) && self.edge.refusals.kept.take(KEPT, now),
            false => !is_probe,
        };
        if !keeps_transaction {
            endpoint.abandon(tx);
        }
    }

    /// Whether responses may be larger and more than their requests. A stranger may have forged the address of a victim.
    pub(crate) fn may_amplify(&self, flow: Flow) -> bool {
        self.config.edge.has_detailed_refusals
            || flow.transport.is_reliable()
            || self.is_known(flow.peer.ip())
    }

    /// Whether a peer gets the uniform refusal in place of this reason. A call to an open trunk earns no details.
    pub(crate) fn hides_reason(
        &self,
        reason: ReasonCode,
        peer: IpAddr,
        trunk: Option<&InboundTrunk>,
    ) -> bool {
        let has_authenticated = reason != ReasonCode::AuthFailed
            && trunk.is_some_and(|trunk| trunk.spec.auth.password.is_some());
        REVEALING.contains(&reason)
            && !(self.config.edge.has_detailed_refusals
                || has_authenticated
                || self.is_listed(peer))
    }

    /// Counts an attempt. Returns whether it belongs to a flood, which must not fill the log, the journal of webhooks or
    /// the records of other calls.
    pub(crate) fn is_flood(&mut self, peer: IpAddr, now: Instant) -> bool {
        let source = self.is_known(peer).then(|| peer.into());
        !self
            .edge
            .refusals
            .reported
            .entry(source)
            .take(REPORTED, now)
    }
}
