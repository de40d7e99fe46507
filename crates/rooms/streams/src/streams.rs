//! Starts the tasks of streams.

use std::sync::Arc;

use tandem_http_client::HttpClient;
use tandem_pools::{Pool, PoolKind};
use tandem_rooms::Cluster;
use tandem_rtp_io::Media;
use tandem_signing::SigningKeys;
use tandem_stream_proto::Session;
use tandem_tasks::Spawner;

use crate::config::Context;
use crate::pipe::Pipe;
use crate::task::{Stop, StreamTask};
use crate::{
    ConversationHandle, ConversationRequest, StepSink, StreamEvent, StreamHandle, StreamLimits,
    StreamRequest,
};

/// The media streams of a node. A clone is another handle to the same streams.
#[derive(Clone)]
pub struct Streams {
    context: Arc<Context>,
    tasks: Spawner,
}

impl Streams {
    /// `http` decides which networks and certificates bots may have, and `keys` sign the handshakes. When `tasks` shuts down,
    /// all streams tell their bots, and stop.
    #[must_use]
    pub fn new(
        limits: StreamLimits,
        http: HttpClient,
        keys: SigningKeys,
        rooms: Cluster,
        media: Media,
        tasks: &Spawner,
    ) -> Self {
        let context = Context {
            capacity: Pool::new(PoolKind::Streams, limits.max_streams),
            limits,
            http,
            keys,
            rooms,
            media,
        };
        Self {
            context: Arc::new(context),
            tasks: tasks.clone(),
        }
    }

    /// Connects a bot. Never blocks, and may be called from any thread. Every failure arrives as an event, also that of
    /// the node's limit.
    ///
    /// `on_event` is called from the stream's task, and must not block. The last event comes before the stream leaves its
    /// room, so that a call learns the reason before it learns that it is alone. `on_step` gets the details of a failure before that event.
    #[must_use = "dropping the handle stops the stream"]
    pub fn start(
        &self,
        request: StreamRequest,
        on_event: Box<dyn Fn(StreamEvent) + Send + Sync>,
        on_step: StepSink,
    ) -> StreamHandle {
        let sid: Box<str> = format!("MZ{:032x}", rand::random::<u128>()).into();
        let signer = self
            .context
            .keys
            .signer(request.room.project(), request.requester());
        let pipe = Arc::new(Pipe::new(Session::new(request.info(&sid, signer.name()))));
        let (handle, dropped) = StreamHandle::new(sid.clone(), Arc::clone(&pipe));
        let stop = Stop::new(dropped, self.tasks.stopping());
        let task = StreamTask::new(
            sid,
            request,
            signer,
            pipe,
            on_event,
            on_step,
            Arc::clone(&self.context),
        );
        self.tasks
            .spawn_transient_graceful("media stream", task.run(stop));
        handle
    }

    /// Connects the application of a `<ConversationRelay>`, as [`Self::start`] connects a bot. `on_events` asks for a call of
    /// [`ConversationHandle::take_events`], and must not block.
    #[must_use = "dropping the handle ends the conversation"]
    pub fn start_conversation(
        &self,
        request: ConversationRequest,
        on_events: Box<dyn Fn() + Send + Sync>,
        on_step: StepSink,
    ) -> ConversationHandle {
        ConversationHandle::spawn(
            request,
            on_events,
            on_step,
            Arc::clone(&self.context),
            &self.tasks,
        )
    }
}
