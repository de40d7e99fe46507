//! Calls on hold, and the music that a peer hears in place of its room.
//!
//! An application's hold is not signalled to the peer. After a re-INVITE with `sendonly`, many carriers would play their own
//! music in place of ours, or nothing.

use tandem_audio::Sound;
use tandem_call_log::CallEvent;
use tandem_model::{Attributes, Hold, ReasonCode, SEND_ONLY_ATTRIBUTE, WaitPolicy};
use tandem_rtp_io::Music;
use tandem_rtp_proto::sdp::Direction;

use crate::live::LiveCall;
use crate::{GatewayConfig, Services};

/// The hold state of one call.
#[derive(Default)]
pub(crate) struct CallHold {
    /// The state that the participant's attributes show.
    peer: Peer,
    /// The sound of an application's hold.
    music: Option<Box<str>>,
    /// The hold that record and webhooks have last reported.
    reported: Option<Hold>,
    is_waiting: bool,
    playing: Playing,
}

/// Whether the peer accepts audio.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
enum Peer {
    #[default]
    Unanswered,
    Listening,
    /// The call has been `sendonly` since its answer. Its audio is a message, and not the music of a hold.
    SendOnly,
    Holding,
}

impl Peer {
    fn of(attributes: &Attributes) -> Self {
        if attributes.contains_key(Hold::PEER_ATTRIBUTE) {
            Self::Holding
        } else if attributes.contains_key(SEND_ONLY_ATTRIBUTE) {
            Self::SendOnly
        } else {
            Self::Listening
        }
    }

    /// The state after a negotiation. `direction` is ours.
    fn after(self, direction: Direction) -> Self {
        if direction.sends() {
            Self::Listening
        } else if direction.receives() && matches!(self, Self::Unanswered | Self::SendOnly) {
            Self::SendOnly
        } else {
            Self::Holding
        }
    }

    /// The attribute that is `true` in this state.
    fn attribute(self) -> Option<&'static str> {
        match self {
            Self::Unanswered | Self::Listening => None,
            Self::SendOnly => Some(SEND_ONLY_ATTRIBUTE),
            Self::Holding => Some(Hold::PEER_ATTRIBUTE),
        }
    }
}

/// The audio that replaces the room.
#[derive(Clone, PartialEq, Eq, Default)]
enum Playing {
    #[default]
    Nothing,
    WaitPolicy,
    Hold(Box<str>),
}

impl CallHold {
    /// Takes the attributes with which the call enters its room. A resumed call has reported its hold before.
    pub(crate) fn enter(&mut self, attributes: &Attributes, is_resumed: bool) {
        if is_resumed {
            self.peer = Peer::of(attributes);
        }
        self.take_request(attributes);
        self.reported = self.current().filter(|_| is_resumed);
    }

    /// Takes the attributes after an application has changed them.
    pub(crate) fn take_request(&mut self, attributes: &Attributes) {
        self.music = Hold::music(attributes).map(Box::from);
    }

    pub(crate) fn set_waiting(&mut self, is_waiting: bool) {
        self.is_waiting = is_waiting;
    }

    pub(crate) fn reported(&self) -> Option<Hold> {
        self.reported
    }

    fn current(&self) -> Option<Hold> {
        let by_application = self.music.as_ref().map(|_| Hold::ByApplication);
        by_application.or((self.peer == Peer::Holding).then_some(Hold::ByPeer))
    }

    fn wanted(&self) -> Playing {
        match &self.music {
            Some(name) => Playing::Hold(name.clone()),
            None if self.is_waiting => Playing::WaitPolicy,
            None => Playing::Nothing,
        }
    }
}

impl LiveCall {
    /// Shows a change of the hold state in the room, in the record and by webhook, and starts or stops the music.
    pub(crate) fn follow_hold(&mut self, services: &Services, config: &GatewayConfig) {
        self.follow_music(services, config);
        // Before the answer, `sendonly` is early media.
        if !self.state_machine.is_answered() || self.participant.is_none() {
            return;
        }
        self.follow_direction(services);
        let hold = self.hold.current();
        if self.hold.reported != hold {
            self.hold.reported = hold;
            tracing::debug!(call = %self.id, ?hold, "the hold of a call has changed");
            let calls = services.plane.calls();
            calls.update(&self.id, |record| record.hold = hold);
            calls.tell(&self.id, CallEvent::Hold);
        }
    }

    fn follow_direction(&mut self, services: &Services) {
        let Some(stream) = self.media.stream else {
            return;
        };
        let former = self.hold.peer.attribute();
        self.hold.peer = self.hold.peer.after(stream.direction);
        let current = self.hold.peer.attribute();
        if former != current {
            let removed = former.map(|name| (name, ""));
            let added = current.map(|name| (name, "true"));
            let changes: Vec<_> = removed.into_iter().chain(added).collect();
            services.set_attributes(self, &changes);
        }
    }

    fn follow_music(&mut self, services: &Services, config: &GatewayConfig) {
        let wanted = self.hold.wanted();
        let Some(leg) = self.media.leg.filter(|_| wanted != self.hold.playing) else {
            return;
        };
        let sound = |name: &str, built_in: fn() -> Sound| {
            let own = config.sounds.get(name).cloned();
            if own.is_none() && name != WaitPolicy::BUILT_IN_SOUND {
                services
                    .plane
                    .calls()
                    .update(&self.id, |record| record.notice(ReasonCode::UnknownSound));
            }
            own.unwrap_or_else(built_in)
        };
        let music = match &wanted {
            Playing::Nothing => None,
            Playing::Hold(name) => Some(Music {
                intro: None,
                repeated: sound(name, Sound::music),
            }),
            // Without music, a caller that is answered hears ringback.
            Playing::WaitPolicy => self.wait_policy().map(|policy| Music {
                intro: policy
                    .announcement
                    .map(|name| sound(&name, Sound::please_hold)),
                repeated: policy
                    .music
                    .map_or_else(Sound::ringback, |name| sound(&name, Sound::music)),
            }),
        };
        services.media.set_music(leg, music);
        self.hold.playing = wanted;
    }
}
