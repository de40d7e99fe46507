//! Starts and owns the tasks of streams.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_http_client::HttpClient;
use tandem_model::SigningKeys;
use tandem_rooms::Cluster;
use tandem_rtp_io::Media;
use tandem_stream_proto::Session;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;

use crate::config::Context;
use crate::pipe::Pipe;
use crate::task::{Stop, StreamTask};
use crate::{StreamEvent, StreamHandle, StreamLimits, StreamRequest};

/// The media streams of a node. A clone is another handle to the same streams.
#[derive(Clone)]
pub struct Streams {
    context: Arc<Context>,
    tasks: Arc<Mutex<JoinSet<()>>>,
    runtime: Handle,
    is_stopping: watch::Receiver<bool>,
}

/// Ends all streams at shutdown. If it is only dropped, they end with their handles or with the runtime.
pub struct StreamsOwner {
    tasks: Arc<Mutex<JoinSet<()>>>,
    is_stopping: watch::Sender<bool>,
}

impl Streams {
    /// `http` decides which networks and certificates bots may have, and `keys` sign the handshakes. Must be called within
    /// the Tokio runtime that is to run the streams.
    #[must_use]
    pub fn new(
        limits: StreamLimits,
        http: HttpClient,
        keys: SigningKeys,
        rooms: Cluster,
        media: Media,
    ) -> (Self, StreamsOwner) {
        let context = Context {
            capacity: Semaphore::new(limits.max_streams),
            limits,
            http,
            keys,
            rooms,
            media,
        };
        let owner = StreamsOwner {
            tasks: Arc::default(),
            is_stopping: watch::Sender::new(false),
        };
        let streams = Self {
            context: Arc::new(context),
            tasks: Arc::clone(&owner.tasks),
            runtime: Handle::current(),
            is_stopping: owner.is_stopping.subscribe(),
        };
        (streams, owner)
    }

    /// Connects a bot. Never blocks, and may be called from any thread. Every failure arrives as an event, also that of
    /// the node's limit.
    ///
    /// `on_event` is called from the stream's task, and must not block. The last event comes before the stream leaves its
    /// room, so that a call learns the reason before it learns that it is alone.
    #[must_use = "dropping the handle stops the stream"]
    pub fn start(
        &self,
        request: StreamRequest,
        on_event: Box<dyn Fn(StreamEvent) + Send + Sync>,
    ) -> StreamHandle {
        let sid: Box<str> = format!("MZ{:032x}", rand::random::<u128>()).into();
        let account = self.context.keys.choose(request.key.as_deref());
        let pipe = Arc::new(Pipe::new(Session::new(request.info(&sid, account.name()))));
        let (handle, dropped) = StreamHandle::new(sid.clone(), Arc::clone(&pipe));
        let stop = Stop::new(dropped, self.is_stopping.clone());
        let task = StreamTask::new(sid, request, pipe, on_event, Arc::clone(&self.context));

        let mut tasks = locked(&self.tasks);
        // The set keeps the result of each ended task until it is taken.
        while tasks.try_join_next().is_some() {}
        tasks.spawn_on(task.run(stop), &self.runtime);
        handle
    }
}

impl StreamsOwner {
    /// Stops all streams, and gives them `timeout` to tell their bots. Later streams stop at once.
    pub async fn shutdown(self, timeout: Duration) {
        self.is_stopping.send_replace(true);
        let mut tasks = std::mem::take(&mut *locked(&self.tasks));
        let all = async { while tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(timeout, all).await.is_err() {
            tasks.shutdown().await;
        }
    }
}

fn locked(tasks: &Mutex<JoinSet<()>>) -> MutexGuard<'_, JoinSet<()>> {
    tasks.lock().unwrap_or_else(PoisonError::into_inner)
}
