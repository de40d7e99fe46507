//! The actions that follow from a change of a room. The *adapter*, `tandem-rooms`, carries them out.
//!
//! Clients *see the room*: they follow it by signalling, and receive single tracks. Phones only hear the *mix*, the sum
//! of its audio. A caller with a *wait policy* waits until an agent or a person publishes audio. A *bridge* is a group
//! of calls that end together.

use std::collections::VecDeque;

use tandem_model::{
    Attributes, OtherParty, ParticipantSid, Q850Cause, ReasonCode, TrackId, VoiceRole,
};

use crate::{Departure, LifecycleEvent, ParticipantInfo, RemovalReason};

/// An action for the adapter. Actions are carried out in the order in which they are returned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Let media flow along this path.
    Connect(MediaPath),
    /// Stop the media of a connected path.
    Disconnect(MediaPath),
    /// Stop or resume a track's media where it enters. Its paths stay connected. New tracks are not muted.
    SetMuted { track: TrackId, is_muted: bool },
    /// Stop or resume a caller's track for clients only. The mix keeps it.
    SetWithheld { track: TrackId, is_withheld: bool },
    /// Note whose audio a track has. That of a new track is a person's.
    SetRole { track: TrackId, role: VoiceRole },
    /// Leave a track out of the mix that one phone hears, or put it back.
    SetUnheard {
        track: TrackId,
        phone: ParticipantSid,
        is_unheard: bool,
    },
    /// Show this state of a participant to all who see the room, and to the participant itself. Not sent if nobody
    /// does, as in a room of phones.
    Changed(Box<ParticipantInfo>),
    /// Show to all who see the room that a participant has left. A participant that is
    /// replaced by another with the same identity is not mentioned.
    Left(Box<ParticipantInfo>, Departure),
    /// Show new facts of the room to all who see it.
    RoomChanged,
    /// Notify a participant.
    Notify(ParticipantSid, Notification),
    /// Pass this to the observer. Only after [`Room::observe`](crate::Room::observe).
    Lifecycle(Box<LifecycleEvent>),
    /// Discard the room. Nothing follows.
    Ended,
}

/// A connection of media in a room. Each one is connected at most once at a time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MediaPath {
    /// The room's mix contains the audio track.
    TrackToMix(TrackId),
    /// The participant hears the room's mix without its own tracks.
    MixToParticipant(ParticipantSid),
    /// The participant receives the track on its own.
    TrackToParticipant(TrackId, ParticipantSid),
}

/// An event for one participant.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Notification {
    /// The room has something to hear: an audio track, or another phone. For a caller with a wait policy: an agent or a
    /// person publishes audio.
    Heard,
    /// The agent with this name publishes audio in the room of this phone. Sent once, and before [`Self::Heard`].
    Agent(Box<str>),
    /// The participant's track has its first listener: a visible client, or a phone that the audio reaches.
    Subscribed(TrackId),
    /// The room has audio with end-to-end encryption, which this phone cannot hear.
    EncryptedAudio,
    /// The agent of a caller with a wait policy has left. [`Self::Heard`] may follow again.
    Unattended,
    /// The phone is alone, and no agent is coming: that has failed for good, or no worker takes its job. Repeated while
    /// this lasts.
    Abandoned(ReasonCode),
    /// The other party has left the bridge of a call that outlasts it.
    BridgeEnded,
    /// The other party leaves the bridge, and its peer has sent this cause. Precedes the end of the bridge.
    OtherPartyCause(Q850Cause),
    /// The state of the other calls has changed, as this call sees it.
    OtherParty(OtherParty),
    /// The participant's permissions no longer allow this track, which has been unpublished.
    Unpublished(TrackId),
    /// The publisher of a track denies it to the participant, or allows it again.
    SubscriptionAllowed {
        publisher: ParticipantSid,
        track: TrackId,
        is_allowed: bool,
    },
    /// The new state of a hidden participant, which no other one sees.
    Changed(Box<ParticipantInfo>),
    /// The participant was removed. No output mentions it any more.
    Removed {
        reason: RemovalReason,
        /// The participant's attributes when it was removed.
        attributes: Attributes,
    },
}

/// Actions that the adapter has not yet taken.
#[derive(Default)]
pub(crate) struct Outputs(VecDeque<Output>);

impl Outputs {
    pub(crate) fn push(&mut self, output: Output) {
        self.0.push_back(output);
    }

    pub(crate) fn connect(&mut self, path: MediaPath) {
        self.push(Output::Connect(path));
    }

    pub(crate) fn disconnect(&mut self, path: MediaPath) {
        self.push(Output::Disconnect(path));
    }

    pub(crate) fn notify(&mut self, participant: ParticipantSid, notification: Notification) {
        self.push(Output::Notify(participant, notification));
    }

    pub(crate) fn pop(&mut self) -> Option<Output> {
        self.0.pop_front()
    }
}
