//! The connections of a call to its bots, and their status callbacks.
//!
//! A *stream* is a WebSocket that carries the call's audio to a server, the *bot*. The bot either talks with the peer
//! or only listens. A *status callback* is an HTTP request that reports the start, the failure or the end of a stream.

use std::sync::Arc;

use std::time::{Duration, Instant};

use tandem_model::{CallId, HttpMethod, ReasonCode, StreamSpec};
use tandem_rtp_io::LegId;
use tandem_streams::{StreamCall, StreamEvent, StreamHandle, StreamRequest};
use tandem_twiml::{StreamEnd, StreamId, Target, rfc2822};

use super::application::Application;
use super::fields;
use crate::call::Side;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::callbacks::{CallbackQueue, field};
use crate::command::ScriptEvent;
use crate::services::Services;
use crate::slot::Slot;

/// Pipecat sends messages of its application before its first audio, so a bot is not judged by them earlier.
const FIRST_AUDIO_TIME: Duration = Duration::from_secs(2);

/// The running streams of one call.
#[derive(Default)]
pub(super) struct CallStreams {
    list: Vec<Stream>,
    /// Whether the peer can hear a greeting.
    has_begun: bool,
}

struct Stream {
    id: StreamId,
    handle: StreamHandle,
    listens: bool,
    started_at: Instant,
    /// `None` without a status callback, and after the last one.
    status: Option<StatusCallback>,
}

struct StatusCallback {
    target: Target,
    name: Box<str>,
    application: Application,
    queue: CallbackQueue,
}

/// The request that starts a stream. `key` names the API key of the script's owner, or is empty. `None` if the call is
/// in no room.
pub(super) fn request(
    call: CallProfile<'_>,
    spec: StreamSpec,
    leg: LegId,
    key: Box<str>,
    is_continued: bool,
    services: &Services,
) -> Option<StreamRequest> {
    let [from, to] = fields::parties(call);
    Some(StreamRequest {
        spec,
        room: services.room_of(call.id)?,
        residency: call.residency(),
        key: Some(key).filter(|key| !key.is_empty()),
        call: Some(StreamCall {
            rule: call.side.rule().map(|rule| rule.id.clone()),
            id: call.id.clone(),
            traceparent: call.traceparent(),
            leg,
            from: from.into(),
            to: to.into(),
            is_outbound: matches!(call.side, Side::Outbound(_)),
            is_continued,
        }),
    })
}

impl CallStreams {
    /// Returns the `streamSid`.
    pub(super) fn start(
        &mut self,
        id: StreamId,
        request: StreamRequest,
        application: Application,
        slot: Slot,
        node: LocalNode<'_>,
    ) -> String {
        let timeline = application.timeline.clone();
        let listens = request.spec.listen.is_some();
        let status = request.spec.status_url.clone().map(|url| StatusCallback {
            target: Target {
                url: url.into(),
                method: HttpMethod::Post,
            },
            name: request.spec.name.clone(),
            // Another API key may have added the stream.
            application: Application {
                signer: application
                    .callbacks
                    .keys()
                    .signer(request.room.project(), request.requester()),
                ..application
            },
            queue: CallbackQueue::default(),
        });
        let sender = node.command_sender.clone();
        let report = move |event| ScriptEvent::Stream(id, event).post(slot, &sender);
        let handle = node.services.streams.start(
            request,
            Box::new(report),
            Arc::new(move |step| timeline.add(step)),
        );
        if self.has_begun {
            handle.begin();
        }
        let sid = handle.sid().to_owned();
        self.list.push(Stream {
            id,
            handle,
            listens,
            started_at: Instant::now(),
            status,
        });
        sid
    }

    /// Lets the bots begin, also those that are started later.
    pub(super) fn begin(&mut self) {
        self.has_begun = true;
        for stream in &self.list {
            stream.handle.begin();
        }
    }

    pub(super) fn send_key(&self, key: char) {
        for stream in self.list.iter().filter(|stream| stream.listens) {
            stream.handle.key(key);
        }
    }

    /// Returns how the stream has ended, if it has.
    pub(super) fn handle_event(
        &mut self,
        id: StreamId,
        event: StreamEvent,
        call: &CallId,
        services: &Services,
    ) -> Option<StreamEnd> {
        let stream = self.list.iter_mut().find(|stream| stream.id == id)?;
        tracing::debug!(%call, stream = %stream.handle.sid(), ?event, "a stream of a call has changed");
        match event {
            StreamEvent::Started => {
                stream.report("stream-started", None);
                None
            }
            StreamEvent::DroppedMessage => {
                services.notice(call, ReasonCode::StreamBadMessage);
                None
            }
            StreamEvent::Finished => {
                stream.judge_messages(call, services);
                Some(StreamEnd::Finished)
            }
            StreamEvent::Removed => Some(StreamEnd::Removed),
            StreamEvent::Failed(reason) => {
                stream.report("stream-error", Some(reason));
                stream.status = None;
                Some(StreamEnd::Failed(reason))
            }
        }
    }

    /// Blames the bots that have had the time to speak, and have sent only unknown messages. Call it when the call ends.
    pub(super) fn judge_messages(&self, call: &CallId, services: &Services) {
        for stream in &self.list {
            if stream.started_at.elapsed() >= FIRST_AUDIO_TIME {
                stream.judge_messages(call, services);
            }
        }
    }

    pub(super) fn stop(&mut self, id: StreamId) {
        for mut stream in self.list.extract_if(.., |stream| stream.id == id) {
            stream.report("stream-stopped", None);
        }
    }

    pub(super) fn stop_all(self) {
        for mut stream in self.list {
            stream.report("stream-stopped", None);
        }
    }
}

impl Stream {
    fn judge_messages(&self, call: &CallId, services: &Services) {
        if self.handle.has_only_unknown_messages() {
            services.notice(call, ReasonCode::StreamUnknownMessages);
        }
    }

    /// Sends the status callback, if there is one.
    fn report(&mut self, event: &str, error: Option<ReasonCode>) {
        let Some(status) = &mut self.status else {
            return;
        };
        let mut fields = vec![
            field("StreamSid", self.handle.sid()),
            field("StreamName", &status.name),
            field("StreamEvent", event),
            field("Timestamp", rfc2822(tandem_telemetry::now())),
        ];
        fields.extend(error.map(|reason| field("StreamError", reason.code())));
        let request = status.application.request(status.target.clone(), fields);
        status.queue.push(request, &status.application.callbacks);
    }
}
