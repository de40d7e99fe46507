//! The entrances of the signalling: routes for clients and workers, and streams from other nodes.

use axum::Router;
use axum::routing::get;
use futures::future::BoxFuture;
use tandem_api_base::Handles;
use tandem_api_base::forward::answer::EventStream;
use tandem_tasks::CancellationToken;
use tandem_wire::internal::signal_frame::Frame;
use tandem_wire::internal::{PeerCommand, SignalFrame};
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use crate::agents::Agents;
use crate::client::connection::Transport;
use crate::client::route::routes;
use crate::client::{Signal, SignallingConfig};
use crate::worker::{self, Workers};

/// The clients and workers of this node.
///
/// Its futures are boxed, so that their code is compiled in this crate, and not with each change of `tandem-api`.
pub struct Signalling {
    clients: Signal,
    workers: Workers,
}

impl Signalling {
    /// Also returns the tasks that offer the jobs and run all connections, until `stopping` is cancelled.
    pub fn new(
        handles: &Handles,
        config: SignallingConfig,
        agents: Agents,
        stopping: CancellationToken,
    ) -> (Self, [BoxFuture<'static, ()>; 2]) {
        let (clients, sessions) = Signal::new(handles, config, agents.clone(), stopping.clone());
        let workers = Workers::new(handles, agents.clone(), clients.clone());
        let jobs = Box::pin(agents.run(stopping.clone()));
        (
            Self { clients, workers },
            [jobs, Box::pin(sessions.run(stopping))],
        )
    }

    /// `/rtc` and `/rtc/v1` for clients, and `/agent` for workers.
    pub fn routes(&self) -> Router {
        let for_workers = get(worker::connect).with_state(self.workers.clone());
        routes()
            .with_state(self.clients.clone())
            .route("/agent", for_workers)
    }

    /// Serves a client or a worker that is connected to the node `sender`. The `first` frame says which of them it is.
    ///
    /// # Errors
    /// A status with the reason for the client.
    pub fn serve_for_node(
        &self,
        sender: u64,
        first: Option<Frame>,
        from: Streaming<SignalFrame>,
        to: mpsc::Sender<Result<SignalFrame, Status>>,
    ) -> BoxFuture<'_, Result<(), Status>> {
        let node = Transport::Node {
            from: Box::new(from),
            to,
        };
        Box::pin(async move {
            match first {
                Some(Frame::Join(join)) => self.clients.serve_for_node(sender, join, node).await,
                Some(Frame::Worker(join)) => self.workers.serve_for_node(sender, join, node).await,
                Some(Frame::Message(_)) | None => Err(Status::invalid_argument(
                    "the first frame must be `join` or `worker`",
                )),
            }
        })
    }

    /// Serves a WebRTC connection of this node for the node of its room.
    ///
    /// # Errors
    /// A status with the reason for that node.
    pub fn serve_peer(
        &self,
        commands: Streaming<PeerCommand>,
    ) -> BoxFuture<'_, Result<EventStream, Status>> {
        Box::pin(self.clients.serve_peer(commands))
    }
}
