//! The media streams of a call. A *stream* carries the call's audio over a WebSocket to a bot.
//!
//! A *talker* is a stream whose bot can also speak to the caller (`spec.listen` is `None`). A *listener* only receives
//! audio. The stream of a `<Connect>` is a talker, and the next verb waits for its end. A *side stream* comes from a
//! `<Start>` or from the API, runs beside the verbs, and may be of either kind.

use std::collections::VecDeque;

use tandem_model::StreamSpec;

use super::{Action, ScriptError, StreamId};

/// The most side streams of a call. Twilio has a similar limit of four, but counts each direction of audio separately.
const MAX_SIDE_STREAMS: usize = 4;

#[derive(Default)]
pub(super) struct Streams {
    list: Vec<Stream>,
    next_id: u32,
}

struct Stream {
    id: StreamId,
    spec: StreamSpec,
    /// The `streamSid`; empty until the stream is started.
    sid: Box<str>,
    /// Whether it runs beside the verbs, and not for a `<Connect>`.
    is_side: bool,
    /// Whether the stream already ran at another gateway, from which this one has taken the call over. The bot is told
    /// so.
    is_continued: bool,
    /// Whether `Action::StartStream` has been returned for it.
    is_started: bool,
}

impl Streams {
    pub(super) fn add_connected(&mut self, spec: StreamSpec, is_continued: bool) -> StreamId {
        self.add(spec, false, is_continued)
    }

    pub(super) fn add_side(
        &mut self,
        spec: StreamSpec,
        is_continued: bool,
    ) -> Result<(), ScriptError> {
        if !spec.name.is_empty() && self.find(&spec.name).is_some() {
            return Err(ScriptError::NameTaken);
        }
        if self.side_streams().count() == MAX_SIDE_STREAMS {
            return Err(ScriptError::TooManyStreams);
        }
        self.add(spec, true, is_continued);
        Ok(())
    }

    /// Marks the next stream that is due as started, and returns the action that starts it. A talker is due at once. A
    /// listener is only due when the call is answered (`is_active`), because a call may ring for minutes.
    pub(super) fn start_next(&mut self, is_active: bool) -> Option<Action> {
        let is_due =
            |one: &&mut Stream| !one.is_started && (is_active || one.spec.listen.is_none());
        let stream = self.list.iter_mut().find(is_due)?;
        stream.is_started = true;
        Some(Action::StartStream {
            id: stream.id,
            stream: Box::new(stream.spec.clone()),
            is_continued: stream.is_continued,
        })
    }

    /// Removes a stream, and queues the action that closes it if it was started. Returns whether the stream existed.
    pub(super) fn stop(&mut self, id: StreamId, actions: &mut VecDeque<Action>) -> bool {
        let Some(position) = self.list.iter().position(|one| one.id == id) else {
            return false;
        };
        if self.list.remove(position).is_started {
            actions.push_back(Action::StopStream(id));
        }
        true
    }

    /// Finds a stream by its name or its sid.
    pub(super) fn find(&self, name: &str) -> Option<StreamId> {
        let has_name =
            |one: &&Stream| *one.spec.name == *name || (one.is_started && *one.sid == *name);
        Some(self.list.iter().find(has_name)?.id)
    }

    pub(super) fn set_sid(&mut self, id: StreamId, sid: &str) {
        if let Some(stream) = self.list.iter_mut().find(|one| one.id == id) {
            stream.sid = sid.into();
        }
    }

    pub(super) fn get(&self, id: StreamId) -> Option<&StreamSpec> {
        Some(&self.list.iter().find(|one| one.id == id)?.spec)
    }

    /// The streams whose bots can speak to the caller.
    pub(super) fn talkers(&self) -> Vec<StreamId> {
        let talkers = self.list.iter().filter(|one| one.spec.listen.is_none());
        talkers.map(|one| one.id).collect()
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &StreamSpec> {
        self.list.iter().map(|one| &one.spec)
    }

    pub(super) fn side_streams(&self) -> impl Iterator<Item = &StreamSpec> {
        let streams = self.list.iter().filter(|one| one.is_side);
        streams.map(|one| &one.spec)
    }

    fn add(&mut self, spec: StreamSpec, is_side: bool, is_continued: bool) -> StreamId {
        let id = StreamId(self.next_id);
        self.next_id = self.next_id.wrapping_add(1);
        self.list.push(Stream {
            id,
            spec,
            sid: Box::default(),
            is_side,
            is_continued,
            is_started: false,
        });
        id
    }
}
