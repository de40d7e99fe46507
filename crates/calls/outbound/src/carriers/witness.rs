//! The question whether another gateway reaches a server, and its answer.

use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_dispatch::carrier_paths::{CarrierServer, Reach};
use tandem_model::ProjectId;
use tandem_peers::upgrade;
use tandem_wire::internal::witness_client::WitnessClient;
use tandem_wire::internal::witness_server::{Witness, WitnessServer};
use tandem_wire::internal::{ReachReply, ReachRequest};
use tonic::{Request, Response, Status};

use super::{Carriers, wire};

/// Enough for one retransmission (RFC 3261 §17.1.2.2).
const DATAGRAM_TIMEOUT: Duration = Duration::from_secs(1);
/// Enough to replace a silent connection, and for the handshakes of the new one.
const CONNECTION_TIMEOUT: Duration = Duration::from_millis(2_500);
/// The time that a witness may take beside its OPTIONS.
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);
/// Older responses do not show that a server is still there.
const MAX_RESPONSE_AGE: Duration = Duration::from_secs(10);

/// How long an OPTIONS of a check waits for its response.
pub(super) fn probe_timeout(server: &CarrierServer) -> Duration {
    if server.transport.is_reliable() {
        CONNECTION_TIMEOUT
    } else {
        DATAGRAM_TIMEOUT
    }
}

/// Serves `tandem.internal.v1.Witness`.
pub struct WitnessService(Weak<Carriers>);

impl Carriers {
    /// The service with which other gateways check their paths.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> WitnessServer<WitnessService> {
        WitnessServer::new(WitnessService(Arc::downgrade(self)))
    }

    /// Asks a gateway whether it reaches a server, which has been silent here since this time. `None` without a reply.
    pub(crate) async fn ask(
        &self,
        node: NodeId,
        server: &CarrierServer,
        silent_since: Instant,
    ) -> Option<Reach> {
        let request = wire::encode_request(server, silent_since.elapsed());
        let ask = |channel| async { WitnessClient::new(channel).reach(request).await };
        let time_limit = probe_timeout(server) + REPLY_TIMEOUT;
        let reply = self.nodes.peers().call(node, time_limit, ask).await;
        reply.ok().map(wire::decode_reply)
    }

    /// `None` if this node cannot send the server a request.
    async fn witness(&self, server: &CarrierServer, silence: Duration) -> Option<Reach> {
        let prober = self.prober.get()?;
        let now = Instant::now();
        let address = server.address;
        if self.change_paths(|paths| paths.begin_witness(server, ProjectId::DEFAULT, now)) {
            if prober.probe(server, probe_timeout(server)).await? {
                return Some(Reach::Responds);
            }
            self.change_paths(|paths| paths.handle_silent_probe(address, Instant::now()));
        }
        let since = now.checked_sub(silence.min(MAX_RESPONSE_AGE));
        let paths = self.paths.borrow();
        Some(
            if paths.has_responded_since(address, since.unwrap_or(now)) {
                Reach::Traffic
            } else {
                Reach::Silent
            },
        )
    }
}

impl Witness for WitnessService {
    async fn reach(&self, request: Request<ReachRequest>) -> Result<Response<ReachReply>, Status> {
        let (server, silence) = wire::decode_request(request.into_inner())
            .ok_or_else(|| Status::invalid_argument("transport or address is malformed"))?;
        let reach = upgrade(&self.0)?.witness(&server, silence).await;
        let unable = || Status::failed_precondition("this node cannot send to that server");
        Ok(Response::new(wire::encode_reply(reach.ok_or_else(unable)?)))
    }
}
