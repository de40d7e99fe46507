//! The attributes by which calls hold a conference of TwiML in a room.
//!
//! A gateway gives its call a [`ConferenceRole`], and the room writes a [`ConferenceStatus`] to every call that has one. As
//! attributes, both reach other nodes and outlive a failure without a mechanism of their own.

use strum::{EnumString, IntoStaticStr};

use crate::{Attributes, attribute};

/// The beginning of the name of a conference's room.
pub const CONFERENCE_ROOM_PREFIX: &str = "conference-";

/// The events that a call keeps. Its gateway may learn of several at once.
const MAX_EVENTS: usize = 16;

/// The attributes of one call's `<Conference>`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConferenceRole {
    /// `startConferenceOnEnter`.
    pub starts: bool,
    /// `endConferenceOnExit`.
    pub ends: bool,
    /// `muted`.
    pub is_muted: bool,
    /// The others hear a beep when this call joins.
    pub beeps_on_enter: bool,
    /// The others hear a beep when this call leaves.
    pub beeps_on_exit: bool,
    /// The call has a `statusCallback`.
    pub can_report: bool,
    /// The call asks for a recording of the conference.
    pub can_record: bool,
    /// `maxParticipants`. The lowest value of all calls applies.
    pub max_participants: u32,
}

/// A conference, as one of its calls sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConferenceStatus {
    /// The id of the first call, which tells conferences with one name apart.
    pub first_call: Box<str>,
    /// The state of this call.
    pub state: ConferenceState,
    /// The number of calls.
    pub size: u32,
    /// This call sends the status callbacks of the conference. At most one does.
    pub is_reporter: bool,
    /// This call records the conference. At most one does.
    pub is_recorder: bool,
    /// The latest events, oldest first.
    pub events: Vec<ConferenceEvent>,
}

/// The state of a call in its conference.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum ConferenceState {
    /// There is no second call yet, or none that starts the conference.
    Waiting,
    /// The calls hear each other.
    Started,
    /// A call has ended the conference, so this one must leave.
    Ended,
    /// The conference has no place for this call, which must leave.
    Full,
}

/// A change of a conference.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConferenceEvent {
    /// Counts the events of the conference from 1.
    pub sequence: u32,
    /// The change.
    pub kind: ConferenceEventKind,
    /// The id of the call that has caused it.
    pub call: Box<str>,
}

/// The kinds of [`ConferenceEvent`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum ConferenceEventKind {
    /// The conference has started.
    Start,
    /// The conference has ended.
    End,
    /// A call has joined.
    Join,
    /// A call has left.
    Leave,
    /// All calls play a beep.
    Beep,
}

impl ConferenceRole {
    /// `None` outside a conference.
    #[must_use]
    pub fn of(attributes: &Attributes) -> Option<Self> {
        let mut words = attributes.get(attribute::CONFERENCE)?.split(' ');
        let max_participants = words.next()?.parse().ok()?;
        let has = |flag| words.clone().any(|word| word == flag);
        Some(Self {
            starts: has("starts"),
            ends: has("ends"),
            is_muted: has("muted"),
            beeps_on_enter: has("beeps-on-enter"),
            beeps_on_exit: has("beeps-on-exit"),
            can_report: has("can-report"),
            can_record: has("can-record"),
            max_participants,
        })
    }

    /// The value of [`attribute::CONFERENCE`], such as `250 starts ends`.
    #[must_use]
    pub fn to_attribute(self) -> String {
        let flags = flags(&[
            (self.starts, "starts"),
            (self.ends, "ends"),
            (self.is_muted, "muted"),
            (self.beeps_on_enter, "beeps-on-enter"),
            (self.beeps_on_exit, "beeps-on-exit"),
            (self.can_report, "can-report"),
            (self.can_record, "can-record"),
        ]);
        format!("{}{flags}", self.max_participants)
    }
}

impl ConferenceStatus {
    /// The conference that this call opens.
    #[must_use]
    pub fn new(first_call: &str) -> Self {
        Self {
            first_call: first_call.into(),
            state: ConferenceState::Waiting,
            size: 0,
            is_reporter: false,
            is_recorder: false,
            events: Vec::new(),
        }
    }

    /// `None` until the room has admitted the call to its conference.
    #[must_use]
    pub fn of(attributes: &Attributes) -> Option<Self> {
        let mut words = attributes.get(attribute::CONFERENCE_STATUS)?.split(' ');
        let events = attributes.get(attribute::CONFERENCE_EVENTS);
        let events = events.into_iter().flat_map(|events| events.split(' '));
        Some(Self {
            state: ConferenceState::parse(words.next()?)?,
            size: words.next()?.parse().ok()?,
            first_call: words.next()?.into(),
            is_reporter: words.clone().any(|word| word == "reporter"),
            is_recorder: words.any(|word| word == "recorder"),
            events: events.filter_map(ConferenceEvent::parse).collect(),
        })
    }

    /// The attributes that [`Self::of`] reads, with values such as `started 2 SCL_a reporter` and `1:join:SCL_a 2:join:SCL_b`.
    #[must_use]
    pub fn to_attributes(&self) -> [(&'static str, String); 2] {
        let duties = flags(&[
            (self.is_reporter, "reporter"),
            (self.is_recorder, "recorder"),
        ]);
        let state = self.state.as_str();
        let status = format!("{state} {} {}{duties}", self.size, self.first_call);
        let events = Vec::from_iter(self.events.iter().map(ConferenceEvent::to_text));
        [
            (attribute::CONFERENCE_STATUS, status),
            (attribute::CONFERENCE_EVENTS, events.join(" ")),
        ]
    }

    /// The sequence number of the last event; 0 without any.
    #[must_use]
    pub fn sequence(&self) -> u32 {
        self.events.last().map_or(0, |event| event.sequence)
    }

    /// Adds an event, and forgets the oldest if there are too many.
    pub fn push(&mut self, kind: ConferenceEventKind, call: &str) {
        self.events.push(ConferenceEvent {
            sequence: self.sequence().saturating_add(1),
            kind,
            call: call.into(),
        });
        if self.events.len() > MAX_EVENTS {
            self.events.remove(0);
        }
    }
}

impl ConferenceState {
    /// Whether the call belongs to the conference.
    #[must_use]
    pub fn is_member(self) -> bool {
        matches!(self, Self::Waiting | Self::Started)
    }

    fn as_str(self) -> &'static str {
        self.into()
    }

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

impl ConferenceEvent {
    fn to_text(&self) -> String {
        format!("{}:{}:{}", self.sequence, self.kind.as_str(), self.call)
    }

    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.splitn(3, ':');
        Some(Self {
            sequence: parts.next()?.parse().ok()?,
            kind: ConferenceEventKind::parse(parts.next()?)?,
            call: parts.next()?.into(),
        })
    }
}

impl ConferenceEventKind {
    /// The word in Twilio's attribute `statusCallbackEvent`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Reads [`Self::as_str`].
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

/// The names of the flags that are set, each after a blank.
fn flags(all: &[(bool, &str)]) -> String {
    all.iter()
        .filter(|(is_set, _)| *is_set)
        .flat_map(|(_, name)| [" ", name])
        .collect()
}
