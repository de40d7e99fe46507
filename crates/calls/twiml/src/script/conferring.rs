//! A running `<Dial><Conference>`.
//!
//! The room decides when the conference starts and ends, and lists its events. This follows that status for one call: it
//! plays the waiting audio and the beeps, and records and reports if the room has chosen this call for that.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{ConferenceEventKind, ConferenceState, ConferenceStatus};

use super::playback::Playback;
use super::{Action, ConferenceReport, RecordingScope, Trigger};
use crate::{Conference, Play, Prompt, RecordingSource, Target, Verb, WaitAudio};

/// The shortest time between two requests for the TwiML of `waitUrl`, however short its prompts are.
const MIN_WAIT_INTERVAL: Duration = Duration::from_secs(5);

pub(super) struct Conferring {
    pub(super) verb: Box<Conference>,
    pub(super) playback: Playback,
    pub(super) entered_at: Instant,
    /// `None` until the room has admitted the call.
    status: Option<ConferenceStatus>,
    /// Whether a former gateway has handled the events so far.
    is_continued: bool,
    is_recording: bool,
    wait: Wait,
}

/// The TwiML of `waitUrl`.
enum Wait {
    None,
    Fetching(Target),
    /// The document to fetch when the cues of the last one have ended, and the earliest time for that.
    Next(Target, Instant),
}

impl Conferring {
    pub(super) fn new(
        verb: Box<Conference>,
        is_continued: bool,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> Self {
        actions.push_back(Action::JoinConference(verb.name.clone(), verb.role));
        Self {
            verb,
            playback: Playback::default(),
            entered_at: now,
            status: None,
            is_continued,
            is_recording: false,
            wait: Wait::None,
        }
    }

    /// Plays the waiting audio. Returns whether the time limit is reached.
    pub(super) fn advance(&mut self, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        if self.playback.advance(now, actions)
            && let Wait::Next(target, due) = &self.wait
            && *due <= now
        {
            self.fetch(target.clone(), actions);
        }
        self.ends_at() <= now
    }

    pub(super) fn handle_status(
        &mut self,
        status: ConferenceStatus,
        actions: &mut VecDeque<Action>,
    ) {
        let former = self.status.as_ref();
        let has_new_state = former.map(|former| former.state) != Some(status.state);
        let known = match former {
            Some(former) => former.sequence(),
            None if self.is_continued => status.sequence(),
            // The events before the call's own arrival are not its to report.
            None => last_join(&status).saturating_sub(1),
        };
        if has_new_state {
            self.stop_waiting(actions);
            if status.state == ConferenceState::Waiting {
                self.begin_waiting(actions);
            }
        }
        for event in status.events.iter().filter(|event| event.sequence > known) {
            if event.kind == ConferenceEventKind::Beep {
                self.playback.stop(actions);
                self.playback = Playback::of(Prompt::Beep, 1);
            } else {
                actions.extend(self.report(&status, event.kind, Some(&event.call), event.sequence));
            }
        }
        self.follow_recording(&status, actions);
        self.status = Some(status);
    }

    /// Takes the response of `waitUrl`. `None` if it is not TwiML, and so may be a file.
    pub(super) fn handle_document(&mut self, verbs: Option<Vec<Verb>>, now: Instant) {
        let Wait::Fetching(mut target) = std::mem::replace(&mut self.wait, Wait::None) else {
            return;
        };
        let Some(verbs) = verbs else {
            self.playback = Playback::of(Prompt::File(target.url), Play::MAX_TIMES);
            return;
        };
        let mut cues = Vec::new();
        for verb in verbs {
            if let Verb::Redirect(next) = verb {
                target = next;
                break;
            }
            cues.extend(verb.into_cue());
        }
        self.playback = Playback::new(cues);
        self.wait = Wait::Next(target, now + MIN_WAIT_INTERVAL);
    }

    /// Stops the audio, and reports the departure. The room reports it only if another call is the reporter.
    pub(super) fn leave(&mut self, actions: &mut VecDeque<Action>) {
        self.stop_waiting(actions);
        let Some(status) = self
            .status
            .as_ref()
            .filter(|status| status.state.is_member())
        else {
            return;
        };
        let sequence = status.sequence();
        actions.extend(self.report(status, ConferenceEventKind::Leave, None, sequence + 1));
        if self.verb.role.ends || status.size == 1 {
            actions.extend(self.report(status, ConferenceEventKind::End, None, sequence + 2));
        }
    }

    pub(super) fn poll_timeout(&self) -> Instant {
        // A file that outlasts the interval wakes the script by its end.
        let next_fetch = match self.wait {
            Wait::Next(_, due) if self.playback.remaining().next().is_none() => Some(due),
            Wait::Next(..) | Wait::None | Wait::Fetching(_) => None,
        };
        let others = [self.playback.poll_timeout(), next_fetch];
        others
            .into_iter()
            .flatten()
            .fold(self.ends_at(), Instant::min)
    }

    fn ends_at(&self) -> Instant {
        self.entered_at + self.verb.options.time_limit
    }

    fn begin_waiting(&mut self, actions: &mut VecDeque<Action>) {
        match &self.verb.wait {
            WaitAudio::Silence => {}
            WaitAudio::Music => self.playback = Playback::of(Prompt::Music, Play::MAX_TIMES),
            WaitAudio::Url(target) if is_file(target) => {
                self.playback = Playback::of(Prompt::File(target.url.clone()), Play::MAX_TIMES);
            }
            WaitAudio::Url(target) => self.fetch(target.clone(), actions),
        }
    }

    fn stop_waiting(&mut self, actions: &mut VecDeque<Action>) {
        self.playback.stop(actions);
        if let Wait::Fetching(_) = std::mem::replace(&mut self.wait, Wait::None) {
            actions.push_back(Action::CancelFetch);
        }
    }

    fn fetch(&mut self, target: Target, actions: &mut VecDeque<Action>) {
        actions.push_back(Action::Fetch(target.clone(), Trigger::Wait));
        self.wait = Wait::Fetching(target);
    }

    fn follow_recording(&mut self, status: &ConferenceStatus, actions: &mut VecDeque<Action>) {
        let Some(spec) = &self.verb.options.recording else {
            return;
        };
        let is_due = status.state == ConferenceState::Started
            && (status.is_recorder || spec.source == RecordingSource::Dial);
        if is_due && !std::mem::replace(&mut self.is_recording, true) {
            actions.push_back(Action::StartRecording(
                RecordingScope::Verb,
                Box::new(spec.clone()),
            ));
        }
    }

    /// `None` unless this call is the reporter, and has chosen the event.
    fn report(
        &self,
        status: &ConferenceStatus,
        kind: ConferenceEventKind,
        call: Option<&str>,
        sequence: u32,
    ) -> Option<Action> {
        let callback = self.verb.status.as_ref().filter(|_| status.is_reporter)?;
        callback.events.contains(&kind).then(|| {
            Action::ReportConference(Box::new(ConferenceReport {
                target: callback.target.clone(),
                name: self.verb.name.clone(),
                kind,
                call: call.map(Box::from),
                sequence,
            }))
        })
    }
}

fn last_join(status: &ConferenceStatus) -> u32 {
    let mut events = status.events.iter();
    let join = events.rfind(|event| event.kind == ConferenceEventKind::Join);
    join.map_or(0, |event| event.sequence)
}

/// Servers of files refuse a POST, so a URL that looks like a file is not asked for TwiML first.
fn is_file(target: &Target) -> bool {
    let path_and_query = target.url.endpoint().target().to_ascii_lowercase();
    let path = path_and_query.split('?').next().unwrap_or_default();
    path.ends_with(".mp3") || path.ends_with(".wav")
}
