//! The streams of a call.

use std::collections::VecDeque;

use tandem_model::StreamSpec;

use super::{Action, ScriptError, StreamId};

/// The most streams of a call beside that of a `<Connect>`. Twilio allows four tracks.
const MAX_SIDE_STREAMS: usize = 4;

#[derive(Default)]
pub(super) struct Streams {
    list: Vec<Stream>,
    next_id: u32,
}

struct Stream {
    id: StreamId,
    spec: StreamSpec,
    /// Whether it runs beside the verbs, and not for a `<Connect>`.
    is_side: bool,
    is_continued: bool,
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

    /// The action for the next stream that is due. A listener waits for the answer, because a call may ring for minutes.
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

    /// Returns whether the stream was still there.
    pub(super) fn stop(&mut self, id: StreamId, actions: &mut VecDeque<Action>) -> bool {
        let Some(position) = self.list.iter().position(|one| one.id == id) else {
            return false;
        };
        if self.list.remove(position).is_started {
            actions.push_back(Action::StopStream(id));
        }
        true
    }

    pub(super) fn find(&self, name: &str) -> Option<StreamId> {
        let stream = self.list.iter().find(|one| *one.spec.name == *name)?;
        Some(stream.id)
    }

    pub(super) fn get(&self, id: StreamId) -> Option<&StreamSpec> {
        Some(&self.list.iter().find(|one| one.id == id)?.spec)
    }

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
            is_side,
            is_continued,
            is_started: false,
        });
        id
    }
}
