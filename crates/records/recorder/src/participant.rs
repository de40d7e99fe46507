//! The hidden participant through which a recording hears its room. It puts each *voice*, the audio of one track, into
//! the channels that the `Layout` chooses, and follows the DTMF digits that pause and resume the recording.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Instant;

use tandem_model::{ParticipantSid, Residency, RoomName, TrackId};
use tandem_rooms::{
    ParticipantInfo, ParticipantKind, ParticipantSink, RecorderChange, RecorderSink, RoomEvent,
    RoomUpdate, VoiceOwner, VoiceSource,
};
use tandem_tasks::lock;
use tokio::sync::Notify;

use crate::PauseKeys;
use crate::route::{Channels, Route};
use crate::timeline::Timeline;

/// The voices in the channels of a file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Layout {
    /// Mono: all voices.
    Mix,
    /// Mono: all audio tracks of one participant.
    Participant(ParticipantSid),
    /// Mono: one track.
    Track(TrackId),
    /// Stereo: one participant on the left, all others on the right.
    ParticipantLeft(ParticipantSid),
    /// Stereo: one participant on the left, silence on the right.
    OnlyLeft(ParticipantSid),
    /// Stereo: participants of one kind on the left, all others on the right. Streams count as agents.
    KindLeft(ParticipantKind),
    /// Stereo: tracks take the left and the right channel in turn.
    Alternate,
    /// The first route that contains a voice decides; a voice without a route is not recorded. Stereo if a route names
    /// a side.
    Routed(Vec<Route>),
}

impl Layout {
    pub(crate) fn channels(&self) -> u8 {
        match self {
            Self::Mix | Self::Participant(_) | Self::Track(_) => 1,
            Self::ParticipantLeft(_) | Self::OnlyLeft(_) | Self::KindLeft(_) | Self::Alternate => 2,
            Self::Routed(routes) if routes.iter().any(|route| route.channels.needs_stereo()) => 2,
            Self::Routed(_) => 1,
        }
    }

    /// Whether the recorded track is muted. `None` unless the layout is one track, and this participant publishes it.
    pub(crate) fn is_muted_by(&self, participant: &ParticipantInfo) -> Option<bool> {
        let Self::Track(id) = self else { return None };
        let track = participant.tracks.iter().find(|track| track.id == *id)?;
        Some(track.is_muted)
    }

    fn channels_of(&self, source: &VoiceSource) -> Channels {
        use Channels::{Both, Left, Neither, Right};
        match self {
            Self::Mix => Both,
            Self::Participant(sid) | Self::OnlyLeft(sid) if source.publisher == *sid => Left,
            Self::Track(track) if source.track == *track => Left,
            Self::Participant(_) | Self::OnlyLeft(_) | Self::Track(_) => Neither,
            Self::ParticipantLeft(sid) if source.publisher == *sid => Left,
            Self::KindLeft(kind) if source.kind == *kind => Left,
            Self::KindLeft(ParticipantKind::Agent) if source.kind.is_bot() => Left,
            Self::Alternate if source.number.is_multiple_of(2) => Left,
            Self::ParticipantLeft(_) | Self::KindLeft(_) | Self::Alternate => Right,
            Self::Routed(routes) => {
                let route = routes.iter().find(|route| route.voices.contains(source));
                route.map_or(Neither, |route| route.channels)
            }
        }
    }
}

/// The side of a recording that is in the room. Pauses and the end take effect here at once, however slow the disk is.
pub(crate) struct Participant {
    pub(crate) layout: Layout,
    keys: PauseKeys,
    /// Media threads take this lock, so it is held for one frame at most.
    state: Mutex<State>,
    /// Wakes the task that writes the recording after a pause, a resumption or the end.
    pub(crate) changed: Notify,
    /// Tells the gateway of a leg's recording that [`RecorderSink::take_change`] has a result.
    pub(crate) on_request: OnceLock<Box<dyn Fn() + Send + Sync>>,
}

pub(crate) struct State {
    pub(crate) timeline: Timeline,
    pub(crate) is_paused: bool,
    /// A pause or resumption that is in effect, but that the room or the gateway has yet to take.
    change: Option<RecorderChange>,
    /// Whether the recording ends because this process stops, so that the next one continues it.
    pub(crate) is_interrupted: bool,
    pub(crate) ended_at: Option<Instant>,
    /// Only for [`Layout::Track`]; `None` until it is known.
    pub(crate) is_track_muted: Option<bool>,
    /// The regions of the call, for the recording of a leg. Other recordings ask their room.
    pub(crate) residency: Option<Residency>,
    /// The room that the call has entered since, for the recording of a leg.
    pub(crate) room: Option<RoomName>,
    /// The phones whose audio has been added since the session last took them.
    pub(crate) new_owners: Vec<Arc<VoiceOwner>>,
    /// The [`VoiceSource::number`] of each phone's track whose audio has been added.
    heard: BTreeSet<usize>,
    /// The last keys, if they are the beginning of the sequence that pauses or resumes.
    pressed: String,
}

impl State {
    fn request_pause(&mut self, is_paused: bool) {
        self.is_paused = is_paused;
        self.change = Some(if is_paused {
            RecorderChange::Pause
        } else {
            RecorderChange::Resume
        });
    }
}

impl Participant {
    pub(crate) fn new(layout: Layout, keys: PauseKeys, start: Instant, is_paused: bool) -> Self {
        let state = State {
            timeline: Timeline::new(start),
            is_paused,
            change: None,
            is_interrupted: false,
            ended_at: None,
            is_track_muted: None,
            residency: None,
            room: None,
            new_owners: Vec::new(),
            heard: BTreeSet::new(),
            pressed: String::new(),
        };
        Self {
            layout,
            keys,
            state: Mutex::new(state),
            changed: Notify::new(),
            on_request: OnceLock::new(),
        }
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Pauses or resumes the recording of a leg at once, and tells its gateway.
    pub(crate) fn request_pause(&self, is_paused: bool) {
        self.state().request_pause(is_paused);
        self.changed.notify_one();
        if let Some(notify) = self.on_request.get() {
            notify();
        }
    }

    /// Ends the recording at this process only.
    pub(crate) fn interrupt(&self) {
        let mut state = self.state();
        state.is_interrupted = state.ended_at.is_none();
        drop(state);
        self.end();
    }

    /// Adds 20 ms to these channels, unless the recording is paused or has ended. The tap of a leg has no `source`.
    pub(crate) fn add(
        &self,
        source: Option<&VoiceSource>,
        channels: Channels,
        at: Instant,
        samples: &[i16],
    ) {
        let mut state = self.state();
        if state.is_paused || state.ended_at.is_some() {
            return;
        }
        for channel in channels.indexes(self.layout.channels()) {
            state.timeline.add(channel, at, samples);
        }
        if let Some(source) = source
            && let Some(owner) = &source.owner
            && state.heard.insert(source.number)
        {
            state.new_owners.push(Arc::clone(owner));
            // The index then has the owner before the file has this frame.
            self.changed.notify_one();
        }
    }

    pub(crate) fn press(&self, key: char) {
        let mut state = self.state();
        let sequence = if state.is_paused {
            &self.keys.resume
        } else {
            &self.keys.pause
        };
        state.pressed.push(key);
        while !sequence.starts_with(&state.pressed) {
            state.pressed.remove(0);
        }
        if !sequence.is_empty() && state.pressed == *sequence {
            state.pressed.clear();
            let is_paused = !state.is_paused;
            state.request_pause(is_paused);
            self.changed.notify_one();
        }
    }
}

impl ParticipantSink for Participant {
    /// A removal is also reported by [`RecorderSink::end`].
    fn room_event(&self, _event: RoomEvent) {}

    fn room_update(&self, update: &RoomUpdate) {
        if let RoomUpdate::Data(data) = update
            && let Some(key) = data.key
        {
            self.press(key);
        }
        if let RoomUpdate::Changed(participant) = update
            && let Some(is_muted) = self.layout.is_muted_by(participant)
        {
            self.state().is_track_muted = Some(is_muted);
        }
    }
}

impl RecorderSink for Participant {
    fn voice(&self, source: &VoiceSource, at: Instant, samples: &[i16]) {
        let channels = self.layout.channels_of(source);
        if channels != Channels::Neither {
            self.add(Some(source), channels, at, samples);
        }
    }

    fn set_paused(&self, is_paused: bool) {
        let mut state = self.state();
        // A change that has not been taken is newer than this decision.
        if state.change.is_none() && state.is_paused != is_paused {
            state.is_paused = is_paused;
            self.changed.notify_one();
        }
    }

    fn take_change(&self) -> Option<RecorderChange> {
        self.state().change.take()
    }

    fn end(&self) {
        let mut state = self.state();
        // After a stall of the network, the peer's last words lie ahead of the clock.
        let end = state.timeline.end().max(Instant::now());
        state.ended_at.get_or_insert(end);
        self.changed.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stream_is_on_the_side_of_agents() {
        let channels = |kind| {
            Layout::KindLeft(ParticipantKind::Agent).channels_of(&VoiceSource {
                publisher: ParticipantSid::from_random(rand::random()),
                kind,
                track: TrackId::from_random(rand::random()),
                number: 0,
                owner: None,
            })
        };
        assert_eq!(channels(ParticipantKind::Stream), Channels::Left);
        assert_eq!(channels(ParticipantKind::Sip), Channels::Right);
    }

    #[test]
    fn key_sequences_pause_and_resume() {
        for (pause, resume, pressed, is_paused) in [
            ("*7", "*8", "1**7", true),
            ("*7", "*8", "*17", false),
            ("*7", "*8", "*7*74111", true),
            ("*7", "*8", "*74111*8", false),
            ("**", "**", "***", true),
            ("**", "**", "****", false),
            ("", "", "*7", false),
        ] {
            let keys = PauseKeys {
                pause: pause.into(),
                resume: resume.into(),
            };
            let participant = Participant::new(Layout::Mix, keys, Instant::now(), false);
            pressed.chars().for_each(|key| participant.press(key));
            assert_eq!(participant.state().is_paused, is_paused, "{pressed}");
        }
    }
}
