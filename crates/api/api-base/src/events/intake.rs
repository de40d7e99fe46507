//! Orders waiting events, so that no room can delay the others.
//!
//! The *notifier* is the task that converts events to webhook requests. An *input* is an event that it has not
//! converted yet. A *flush* is a request to be told when all earlier inputs have left the intake.

use std::borrow::Cow;
use std::collections::VecDeque;

use tandem_model::{ProjectId, Timestamp};
use tandem_rooms::{Lifecycle, LifecycleEvent, ParticipantInfo};
use tandem_webhooks::{Backlog, Waiting, Webhooks};
use tokio::sync::oneshot;

use super::event::Event;
use super::queue::{Input, Queued};

/// The most bytes of inputs that wait for their conversion: enough for 30,000 calls that end at once.
const MAX_OCTETS: usize = 256 << 20;
/// The bytes of an input, apart from the texts that clients choose.
const FIXED_OCTETS: usize = 1 << 10;

/// The inputs that the notifier has received and not converted yet. Rooms take turns. When it is full, the room with
/// the largest backlog loses inputs.
pub struct Intake {
    backlog: Backlog<(Input, Timestamp)>,
    /// The waiting flushes, each with the backlog's position (its *mark*) at the time of the request.
    flushes: VecDeque<(u64, oneshot::Sender<Webhooks>)>,
    dropped: u64,
}

impl Default for Intake {
    fn default() -> Self {
        Self {
            backlog: Backlog::new(MAX_OCTETS),
            flushes: VecDeque::new(),
            dropped: 0,
        }
    }
}

impl Intake {
    /// Takes an element of the queue. If the intake is full, inputs of the largest room are dropped.
    pub fn push(&mut self, queued: Queued) {
        match queued {
            Queued::Input(input, at) => self.dropped += self.backlog.push(waiting(input, at)),
            Queued::Flush(done) => {
                // Requesters give up after a short time, which bounds this list while the disk hangs.
                while self
                    .flushes
                    .pop_front_if(|(_, done)| done.is_closed())
                    .is_some()
                {}
                self.flushes.push_back((self.backlog.mark(), done));
            }
        }
    }

    /// The next input, with the time at which it was queued.
    pub fn pop(&mut self) -> Option<Waiting<(Input, Timestamp)>> {
        self.backlog.pop()
    }

    /// Answers the flushes whose earlier inputs have all left.
    pub fn answer_flushes(&mut self, webhooks: &Webhooks) {
        while let Some((_, done)) = self
            .flushes
            .pop_front_if(|(mark, _)| self.backlog.has_passed(*mark))
        {
            // The requester may have stopped waiting.
            let _ = done.send(webhooks.clone());
        }
    }

    /// The number of inputs that were dropped since this function last ran.
    pub fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }
}

fn waiting(input: Input, at: Timestamp) -> Waiting<(Input, Timestamp)> {
    Waiting {
        room: room(&input).map(Cow::into_owned),
        call: call(&input).map(str::to_owned),
        octets: FIXED_OCTETS + text_octets(&input),
        event: (input, at),
    }
}

fn project(input: &Input) -> ProjectId {
    match input {
        Input::Room(event) => event.room.name.project(),
        Input::Call(_, call) => call.id.project(),
        Input::Event(event) => event.project(),
        Input::Report(report) => report
            .event
            .as_ref()
            .or(report.final_event.as_ref())
            .map(Event::project)
            .unwrap_or_default(),
    }
}

/// A project counts as one room, so that it gets neither more turns nor more memory by opening many.
fn room(input: &Input) -> Option<Cow<'_, str>> {
    let project = project(input);
    if !project.is_default() {
        return Some(project.qualify(""));
    }
    let event = match input {
        Input::Room(event) => return Some(event.room.name.qualified()),
        Input::Call(_, call) => return Some(call.room.as_ref()?.qualified()),
        Input::Event(event) => event,
        Input::Report(report) => report.event.as_ref()?,
    };
    Some(event.project().qualify(event.room.as_deref()?))
}

/// The subject of a report is ordered like a call, because its end must not overtake its beginning.
fn call(input: &Input) -> Option<&str> {
    match input {
        Input::Room(_) => None,
        Input::Call(_, call) => Some(call.id.as_str()),
        Input::Event(event) => event.call.as_deref(),
        Input::Report(report) => Some(&report.subject),
    }
}

fn text_octets(input: &Input) -> usize {
    match input {
        Input::Room(event) => room_event_octets(event),
        // The limits of SIP messages keep these small.
        Input::Call(..) => 0,
        Input::Event(event) => event.text_octets(),
        Input::Report(report) => report
            .event
            .iter()
            .chain(&report.final_event)
            .map(Event::text_octets)
            .sum(),
    }
}

fn room_event_octets(event: &LifecycleEvent) -> usize {
    let of_participant = match &event.change {
        Lifecycle::Started | Lifecycle::Finished(_) => 0,
        Lifecycle::Joined(participant)
        | Lifecycle::Published(participant, _)
        | Lifecycle::Unpublished(participant, _)
        | Lifecycle::Left(participant, _)
        | Lifecycle::Aborted(participant, _) => participant_octets(participant),
    };
    event.room.metadata.len() + of_participant
}

fn participant_octets(participant: &ParticipantInfo) -> usize {
    let attributes = participant
        .attributes
        .iter()
        .map(|(name, value)| name.len() + value.len());
    let tracks = participant
        .tracks
        .iter()
        .map(|track| size_of_val(track) + track.name.len());
    participant.name.len() + participant.metadata.len() + attributes.chain(tracks).sum::<usize>()
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tandem_model::RoomName;

    use super::*;

    fn event(room: &str, octets: usize) -> Queued {
        let room = RoomName::try_new(room).expect("a name");
        let event = Event::livekit(
            "any",
            Some(&room),
            json!({"room": {"metadata": "a".repeat(octets)}}),
        );
        Queued::Input(event.into(), Timestamp::default())
    }

    #[test]
    fn large_events_of_one_room_give_way() {
        let mut intake = Intake::default();
        (0..4).for_each(|_| intake.push(event("flood", MAX_OCTETS / 4)));
        intake.push(event("other", 0));
        assert_eq!(intake.take_dropped(), 1);
        let rooms: Vec<_> = std::iter::from_fn(|| intake.pop()?.room).collect();
        assert_eq!(rooms, ["flood", "other", "flood", "flood"]);
    }
}
