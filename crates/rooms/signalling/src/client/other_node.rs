//! Clients whose room is on another node. Their signalling is relayed there.
//!
//! This file has both ends. On the client's node, `OtherNode` opens a gRPC stream to the room's node, and copies frames
//! in both directions. On the room's node, `Signal::serve_for_node` runs the session over that stream.

use std::net::IpAddr;

use http::StatusCode;
use prost::Message as _;
use serde_json::{Map, Value};
use tandem_api_base::keys::KeyLease;
use tandem_rooms::Sharing;
use tandem_wire::internal::forward_client::ForwardClient;
use tandem_wire::internal::signal_frame::Frame;
use tandem_wire::internal::{SignalFrame, SignalJoin};
use tandem_wire::livekit_rtc::JoinRequest;
use tokio::sync::mpsc;
use tokio::time::sleep;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Status, Streaming};

use super::connection::{Transport, copy};
use super::job_token::JobToken;
use super::join::{Joiner, Refusal, issuer};
use super::remote_peer::MediaOffer;
use super::request::ClientRequest;
use super::session::FAREWELL_TIMEOUT;
use super::{LEAST_ROLE, Requester, Signal};

/// Messages that may wait for the other node.
const MESSAGE_BOUND: usize = 64;

/// The stream to the node that has the room.
pub(super) struct OtherNode {
    to: mpsc::Sender<SignalFrame>,
    from: Streaming<SignalFrame>,
    /// This node's offer to carry the client's media too.
    offer: Option<MediaOffer>,
    sharing: Option<Sharing>,
    lease: KeyLease,
}

impl OtherNode {
    /// Joins a client to its room on another node; `None` if no other node has the room or is to open it.
    pub(super) async fn connect(
        signal: &Signal,
        joiner: &Joiner,
        request: &ClientRequest,
        client: IpAddr,
    ) -> Result<Option<Self>, Refusal> {
        // Agents and resuming clients cannot open the room, so they must not claim its name and draw its callers to their region.
        let host = match JobToken::of(joiner) {
            Some(job) => job.find_host(&signal.rooms).await,
            None if signal.rooms.hosts(&joiner.room) => None,
            None if request.message.reconnect => signal.rooms.host_of(&joiner.room).await,
            None => signal.rooms.node_for(&joiner.room).await,
        };
        let Some(host) = host else {
            return Ok(None);
        };
        let channel = signal
            .plane
            .peers()
            .channel(host.id)
            .map_err(|status| unreachable(&status.message()))?;
        let offer = signal.offer_media(client, joiner.kind);
        let join = SignalJoin {
            claims: Value::Object(joiner.claims.clone()).to_string(),
            request: request.message.encode_to_vec().into(),
            has_two_connections: request.has_two_connections,
            client: client.to_string(),
            media_node: offer.as_ref().map(|offer| offer.node.clone()),
        };
        let (to, frames) = mpsc::channel(MESSAGE_BOUND);
        let frame = Some(Frame::Join(join));
        // Queued before the gRPC call: the other node responds only after it has read this first frame.
        to.send(SignalFrame { frame })
            .await
            .map_err(|error| unreachable(&error))?;
        let frames = ReceiverStream::new(frames);
        let joined = ForwardClient::new(channel).signal(frames).await;
        let from = joined.map_err(|status| refusal(&status))?.into_inner();
        Ok(Some(Self {
            to,
            from,
            offer,
            sharing: signal.rooms.share_room_with(host.id),
            lease: signal.lease(joiner.key()),
        }))
    }

    /// Relays messages until one side ends the connection.
    pub(super) async fn relay(self, client: Transport) {
        // The room's node ends the session too, and tells the client why. But it may be cut off from the replicated
        // log, and so not learn that the API key has ended.
        let key_ended = async {
            self.lease.ended().await;
            sleep(FAREWELL_TIMEOUT).await;
        };
        tokio::select! {
            () = copy(client, self.to, self.from) => {}
            () = key_ended => {}
        }
        // The offer keeps the client's TURN credentials valid, so it must live as long as the relay.
        drop(self.offer);
        drop(self.sharing);
    }
}

fn unreachable(error: &dyn std::fmt::Display) -> Refusal {
    let text = format!("the node of the room does not answer: {error}");
    (StatusCode::SERVICE_UNAVAILABLE, text)
}

/// The refusal that another node expresses as a status.
fn refusal(status: &Status) -> Refusal {
    let code = status.code();
    let http = if code == Code::Unauthenticated {
        StatusCode::UNAUTHORIZED
    } else if code == Code::PermissionDenied {
        StatusCode::FORBIDDEN
    } else if code == Code::InvalidArgument {
        StatusCode::BAD_REQUEST
    } else if code == Code::ResourceExhausted {
        StatusCode::TOO_MANY_REQUESTS
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    (http, status.message().to_owned())
}

impl Signal {
    /// Serves a client that is connected to another node.
    ///
    /// # Errors
    /// The refusal as a status.
    pub(crate) async fn serve_for_node(
        &self,
        sender: u64,
        join: SignalJoin,
        node: Transport,
    ) -> Result<(), Status> {
        let malformed = |_| Status::invalid_argument("the request of the other node is malformed");
        // The client's node has verified the token, and this node trusts its claims.
        let claims: Map<String, Value> = serde_json::from_str(&join.claims)
            .map_err(|_| Status::invalid_argument("the claims are malformed"))?;
        self.check_relayed_key(issuer(&claims)).await?;
        let client = join.client.parse().map_err(malformed)?;
        let request = ClientRequest {
            message: JoinRequest::decode(join.request)
                .map_err(|_| Status::invalid_argument("the request is malformed"))?,
            has_two_connections: join.has_two_connections,
        };
        let media_node = join
            .media_node
            .and_then(|offer| self.accept_media(sender, offer));
        let origin = Requester::Node(sender, media_node);
        let accepted = self
            .accept(claims, || Ok(request), client, origin)
            .await
            .map_err(|(status, text)| match status {
                StatusCode::UNAUTHORIZED => Status::unauthenticated(text),
                StatusCode::FORBIDDEN => Status::permission_denied(text),
                StatusCode::BAD_REQUEST => Status::invalid_argument(text),
                StatusCode::TOO_MANY_REQUESTS => Status::resource_exhausted(text),
                _ => Status::unavailable(text),
            })?;
        self.serve(accepted, node).await;
        Ok(())
    }

    /// Checks the API key of a client or worker that another node has accepted. Either node may have the older list of
    /// keys.
    pub(crate) async fn check_relayed_key(&self, key: &str) -> Result<(), Status> {
        self.key_lookup.for_node(key).await;
        let checked = self.keys.ring().check_accepted(key, LEAST_ROLE);
        checked.map_err(|fault| Status::unauthenticated(fault.to_string()))
    }
}
