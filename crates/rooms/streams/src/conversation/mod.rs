//! The WebSocket of a `<ConversationRelay>`. It carries text, so it needs neither a room nor a media leg, and the call's script
//! makes all decisions. It counts as a stream in the node's limits and metrics.

mod mailbox;

use std::convert::Infallible;
use std::sync::{Arc, Mutex};

use tandem_model::{CallId, PoolOwner, ReasonCode, SocketUrl};
use tandem_signing::Signer;
use tandem_tasks::Spawner;
use tandem_telemetry::instruments::{self, ActiveStream};
use tandem_twiml::{ConversationBudget, ConversationEvent, ConversationReport};
use tokio::sync::oneshot;
use tracing::debug;

use self::mailbox::Mailbox;
use crate::config::Context;
use crate::connection::Connection;
use crate::handshake::Handshake;
use crate::task::{Stop, end_of_any};
use crate::timeline::BotTimeline;
use crate::{StepSink, StreamEvent};

/// A request to connect the application of a `<ConversationRelay>`.
pub struct ConversationRequest {
    /// The application.
    pub url: SocketUrl,
    /// The call, for the log.
    pub call: CallId,
    /// The W3C trace context of the call; `None` unless it is traced.
    pub traceparent: Option<Box<str>>,
    /// Signs the handshake.
    pub signer: Signer,
    /// The name of the API key whose revocation ends the conversation; `None` for the call of a rule.
    pub key: Option<Box<str>>,
    /// The owner in the node's pool of streams.
    pub owner: PoolOwner,
    /// All conversations of a call share it, so that a new session brings no new budget.
    pub budget: Arc<Mutex<ConversationBudget>>,
}

/// A running conversation. Dropping it sends the remaining messages, and closes the socket. No method blocks.
pub struct ConversationHandle {
    sid: Box<str>,
    mailbox: Arc<Mailbox>,
    _keeps_task: oneshot::Sender<Infallible>,
}

struct ConversationTask {
    sid: Box<str>,
    request: ConversationRequest,
    mailbox: Arc<Mailbox>,
    timeline: BotTimeline,
    /// `None` before the handshake.
    connection: Option<Connection<Arc<Mailbox>>>,
}

impl ConversationHandle {
    pub(crate) fn spawn(
        request: ConversationRequest,
        on_events: Box<dyn Fn() + Send + Sync>,
        on_step: StepSink,
        context: Arc<Context>,
        tasks: &Spawner,
    ) -> Self {
        let (sender, dropped) = oneshot::channel();
        let handle = Self {
            sid: format!("VX{:032x}", rand::random::<u128>()).into(),
            mailbox: Arc::new(Mailbox::new(Arc::clone(&request.budget), on_events)),
            _keeps_task: sender,
        };
        let task = ConversationTask {
            sid: handle.sid.clone(),
            mailbox: Arc::clone(&handle.mailbox),
            timeline: BotTimeline::new(&request.url, on_step),
            request,
            connection: None,
        };
        let stop = Stop::new(dropped, tasks.stopping());
        tasks.spawn_transient_graceful("conversation", task.run(context, stop));
        handle
    }

    /// The `sessionId`: `VX` and 32 hexadecimal digits.
    #[must_use]
    pub fn sid(&self) -> &str {
        &self.sid
    }

    /// Sends a message, at once or as soon as the socket is open.
    pub fn send(&self, report: ConversationReport) {
        self.mailbox.send(report);
    }

    /// The events since the last call, in their order.
    #[must_use]
    pub fn take_events(&self) -> Vec<ConversationEvent> {
        self.mailbox.take_events()
    }
}

impl ConversationTask {
    async fn run(mut self, context: Arc<Context>, stop: Stop) {
        let Some(_permit) = context.capacity.try_acquire(&self.request.owner) else {
            return self.report_end(Some(StreamEvent::Failed(ReasonCode::TooManyStreams)));
        };
        let _active = ActiveStream::begin();
        let key = self.request.key.clone();
        let last = tokio::select! {
            biased;
            () = stop.requested() => None,
            () = end_of_any(key.as_slice(), &context.keys) => Some(StreamEvent::Removed),
            result = self.serve(&context) => Some(result.map_or_else(StreamEvent::Failed, |()| StreamEvent::Finished)),
        };
        self.report_end(last);
        if let Some(connection) = self.connection {
            connection.close(last.and_then(StreamEvent::failure)).await;
        }
    }

    async fn serve(&mut self, context: &Context) -> Result<(), ReasonCode> {
        let handshake = Handshake {
            url: &self.request.url,
            signer: &self.request.signer,
            traceparent: self.request.traceparent.as_deref(),
            call: Some(&self.request.call),
            sid: &self.sid,
        };
        let socket = handshake.run(context, &mut self.timeline).await?;
        self.mailbox.post(ConversationEvent::Opened);
        let timeline = self.timeline.clone();
        let mailbox = Arc::clone(&self.mailbox);
        let on_bad_message = move |error| {
            timeline.note_bad_message(error);
            mailbox.post(ConversationEvent::DroppedMessage);
        };
        let connection = Connection::new(
            socket,
            Arc::clone(&self.mailbox),
            context.limits.stall_timeout,
            on_bad_message,
        );
        // The reason in a close frame is often the text of an exception, which may quote the conversation.
        let end = self
            .connection
            .insert(connection)
            .exchange()
            .await
            .without_close_reason();
        self.timeline.note_bot_end(&end);
        end.failure().map_or(Ok(()), Err)
    }

    /// `None` if the conversation was stopped.
    fn report_end(&mut self, last: Option<StreamEvent>) {
        self.timeline.note_stop(last);
        let outcome = last.map_or("stopped", StreamEvent::label);
        debug!(call = %self.request.call, stream = %self.sid, outcome, "a conversation has ended");
        instruments::stream_ended(outcome);
        if let Some(last) = last {
            self.mailbox.post(
                last.failure()
                    .map_or(ConversationEvent::Closed, ConversationEvent::Failed),
            );
        }
    }
}
