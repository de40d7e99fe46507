//! The streams that belong to a room, and not to a call. They end with this process.
//!
//! A *media stream* connects the audio of a call or a room to a bot over a WebSocket.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_api_base::forward::other_nodes::{NO_ROOM, unknown_call};
use tandem_api_base::{ApiError, Code, Handles};
use tandem_model::{RoomName, StreamSides, StreamSpec};
use tandem_rooms::Rooms;
use tandem_streams::{StreamEvent, StreamHandle, StreamRequest, Streams};
use tandem_tasks::lock;
use tandem_wire::admin::MediaStream;
use tokio::sync::mpsc;

use super::from_wire::wrong;
use super::to_wire;

/// The most streams of one room, as of one call.
const MAX_STREAMS: usize = 4;

/// Keeps the streams of this node's rooms. For any other room, its methods fail with [`unknown_call`].
pub(super) struct RoomStreams {
    rooms: Rooms,
    streams: Streams,
    table: Arc<Table>,
}

/// The running streams by room. The node's limit of streams bounds it.
#[derive(Default)]
struct Table(Mutex<HashMap<RoomName, Vec<Running>>>);

struct Running {
    /// A random id, which tells this stream from a later one with the same name.
    number: u64,
    spec: StreamSpec,
    _handle: StreamHandle,
}

impl RoomStreams {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            rooms: handles.rooms.here().clone(),
            streams: handles.streams.clone(),
            table: Arc::default(),
        }
    }

    /// Returns when the bot is in the room, because no call record would tell of its failure. `key` signs the handshake.
    pub(super) async fn add(
        &self,
        room: RoomName,
        spec: StreamSpec,
        key: &str,
    ) -> Result<(), ApiError> {
        let residency = self.rooms.residency(&room);
        let residency = residency.ok_or_else(|| unknown_call(NO_ROOM))?;
        check_without_call(&spec)?;
        let mut events = self.start(StreamRequest {
            spec,
            room,
            residency,
            key: Some(key.into()),
            call: None,
        })?;
        match events.recv().await {
            Some(StreamEvent::Started | StreamEvent::DroppedMessage | StreamEvent::Finished) => {
                Ok(())
            }
            Some(StreamEvent::Failed(reason)) => {
                let text = format!("{} {}", reason.cause(), reason.remedy());
                Err(ApiError::new(Code::FailedPrecondition, text).with("reason", reason.code()))
            }
            Some(StreamEvent::Removed) | None => Err(ApiError::new(
                Code::Aborted,
                "the stream was removed while it connected",
            )),
        }
    }

    pub(super) fn list(&self, room: &RoomName) -> Vec<MediaStream> {
        let table = self.table.lock();
        let running = table.get(room).into_iter().flatten();
        running.map(|one| to_wire::stream(&one.spec, "")).collect()
    }

    /// Returns the removed stream. It may be here although its room has moved to another node.
    pub(super) fn remove(&self, room: &RoomName, name: &str) -> Result<StreamSpec, ApiError> {
        let removed = self.table.take(room, |one| *one.spec.name == *name);
        let removed =
            removed.ok_or_else(|| unknown_call("the room has no stream with this name"))?;
        Ok(removed.spec)
    }

    /// The receiver gets the stream's first event.
    fn start(&self, request: StreamRequest) -> Result<mpsc::Receiver<StreamEvent>, ApiError> {
        // Locked until the stream is in the table, so that its end cannot come before that.
        let mut table = self.table.lock();
        let room = request.room.clone();
        let spec = request.spec.clone();
        check_place(table.get(&room).map_or(&[], Vec::as_slice), &spec.name)?;
        let number = rand::random();
        let (sender, events) = mpsc::channel(1);
        let on_event = self.event_handler(room.clone(), number, sender);
        // Only calls have a timeline.
        let handle = self
            .streams
            .start(request, Box::new(on_event), Arc::new(|_| {}));
        handle.begin();
        table.entry(room).or_default().push(Running {
            number,
            spec,
            _handle: handle,
        });
        Ok(events)
    }

    fn event_handler(
        &self,
        room: RoomName,
        number: u64,
        requester: mpsc::Sender<StreamEvent>,
    ) -> impl Fn(StreamEvent) + Send + Sync + use<> {
        let table = Arc::downgrade(&self.table);
        move |event| {
            if !matches!(event, StreamEvent::Started | StreamEvent::DroppedMessage)
                && let Some(table) = table.upgrade()
            {
                table.take(&room, |one| one.number == number);
            }
            // The requester only waits for the first event.
            let _ = requester.try_send(event);
        }
    }
}

impl Table {
    fn take(&self, room: &RoomName, is_wanted: impl Fn(&Running) -> bool) -> Option<Running> {
        let mut table = self.lock();
        let running = table.get_mut(room)?;
        let taken = running.remove(running.iter().position(is_wanted)?);
        if running.is_empty() {
            table.remove(room);
        }
        Some(taken)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<RoomName, Vec<Running>>> {
        lock(&self.0)
    }
}

fn check_without_call(spec: &StreamSpec) -> Result<(), ApiError> {
    if spec.status_url.is_some() {
        return Err(wrong("status_url", &"the room has no call: leave it out"));
    }
    if spec.listen == Some(StreamSides::Outbound) {
        return Err(wrong(
            "listen",
            &"the room has no call: write inbound for all its audio",
        ));
    }
    Ok(())
}

/// Checks that the name is free, and that the room may have another stream.
fn check_place(running: &[Running], name: &str) -> Result<(), ApiError> {
    if running.iter().any(|one| *one.spec.name == *name) {
        let text = format!(
            "name is {name:?}, like that of another stream of the room: choose another one"
        );
        return Err(ApiError::new(Code::AlreadyExists, text).with("field", "name"));
    }
    if running.len() >= MAX_STREAMS {
        let text = format!("the room has {MAX_STREAMS} streams: remove one first");
        return Err(ApiError::new(Code::ResourceExhausted, text));
    }
    Ok(())
}
