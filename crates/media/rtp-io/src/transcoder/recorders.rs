use std::sync::{Arc, Weak};

use crate::voice_sink::{SampleSink, VoiceSink};

/// The most recordings of one leg. A script has two at a time.
const MAX_LEG_RECORDINGS: usize = 8;

/// The recordings that get a peer's decoded audio. Most legs have none, and then need only a pointer.
#[derive(Default)]
pub(crate) struct Recorders(Option<Box<Sinks>>);

#[derive(Default)]
struct Sinks {
    /// Serves all recordings of the peer's room.
    room: Option<Weak<dyn VoiceSink>>,
    /// The recordings of the leg itself, which continue in any room and outside rooms.
    leg: Vec<Weak<dyn SampleSink>>,
}

impl Recorders {
    pub(crate) fn set_room_sink(&mut self, sink: Weak<dyn VoiceSink>) {
        self.0.get_or_insert_default().room = Some(sink);
    }

    /// `None` unless the room is being recorded.
    pub(crate) fn room_sink(&self) -> Option<Arc<dyn VoiceSink>> {
        self.0.as_ref()?.room.as_ref()?.upgrade()
    }

    pub(crate) fn add_leg_sink(&mut self, sink: Weak<dyn SampleSink>) {
        let sinks = &mut self.0.get_or_insert_default().leg;
        sinks.retain(|old| old.strong_count() > 0);
        if sinks.len() < MAX_LEG_RECORDINGS {
            sinks.push(sink);
        } else {
            tracing::warn!("a recording gets no audio: its call already has {MAX_LEG_RECORDINGS}");
        }
    }

    pub(crate) fn has_leg_sink(&self) -> bool {
        self.leg_sinks().next().is_some()
    }

    pub(super) fn leg_sinks(&self) -> impl Iterator<Item = Arc<dyn SampleSink>> {
        self.0
            .iter()
            .flat_map(|sinks| &sinks.leg)
            .filter_map(Weak::upgrade)
    }
}
