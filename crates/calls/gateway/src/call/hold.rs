//! Calls on hold, and the music that a peer hears in place of its room.
//!
//! Either the peer holds a call, by its SDP, or an application does, by an attribute of the call's participant. An
//! application's hold is not signalled to the peer. After a re-INVITE with `sendonly`, many carriers would play their
//! own music in place of ours, or nothing.

use tandem_audio::Sound;
use tandem_call_log::CallEvent;
use tandem_model::{Attributes, CallId, Hold, ReasonCode, Residency, WaitPolicy, attribute};
use tandem_prompts::SpeechRequester;
use tandem_rtp_io::Music;
use tandem_rtp_proto::sdp::Direction;
use tandem_twiml::SpokenText;

use super::node::LocalNode;
use crate::callbacks::PendingCallback;
use crate::command::ScriptEvent;
use crate::services::Services;
use crate::slot::Slot;

/// The owner of the default project's spoken announcements in the pools of prompts.
const ANNOUNCEMENTS: &str = attribute::WAIT_ANNOUNCEMENT;

/// The hold state of one call. It is not saved: [`Self::enter`] reads it from the participant's attributes.
#[derive(Default)]
pub(crate) struct CallHold {
    /// The state that the participant's attributes show.
    peer: Peer,
    /// The sound of an application's hold.
    music: Option<Box<str>>,
    /// The hold that record and webhooks have last reported.
    reported: Option<Hold>,
    /// Whether the peer waits for an agent or a person, and so hears the sounds of its wait policy.
    is_waiting: bool,
    /// Whether the call's script talks with the peer, which then does not wait.
    is_attended: bool,
    /// Whether the peer is given the early media of its callee, which the ringback of a wait must not drown.
    has_early_media: bool,
    /// Whether the peer is a callee that must not hear its caller yet.
    is_screened: bool,
    /// The spoken announcement of the wait policy; `None` until it has been asked for.
    speech: Option<Box<SpokenAnnouncement>>,
    playing: Playing,
}

enum SpokenAnnouncement {
    Pending { _task: PendingCallback },
    Ready(Sound),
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
        if attributes.contains_key(attribute::PEER_HOLD) {
            Self::Holding
        } else if attributes.contains_key(attribute::SEND_ONLY) {
            Self::SendOnly
        } else {
            Self::Listening
        }
    }

    /// The state after a negotiation. `direction` is ours.
    fn after(self, direction: Direction) -> Self {
        // A peer holds a call by refusing our audio, with `sendonly` or `inactive` (RFC 3264 §8.4).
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
            Self::SendOnly => Some(attribute::SEND_ONLY),
            Self::Holding => Some(attribute::PEER_HOLD),
        }
    }
}

/// The audio that replaces the room.
#[derive(Clone, PartialEq, Eq, Default)]
pub(super) enum Playing {
    #[default]
    Nothing,
    WaitPolicy,
    Hold(Box<str>),
    Silence,
}

impl CallHold {
    /// The sounds to play. A built-in one replaces each that this node does not have. `None` also while an announcement is being
    /// spoken: [`ScriptEvent::Announcement`] follows.
    pub(super) fn music(
        &mut self,
        playing: &Playing,
        wait_policy: Option<WaitPolicy>,
        call: &CallId,
        residency: &Residency,
        slot: Slot,
        node: LocalNode<'_>,
    ) -> Option<Music> {
        let sound = |name: &str, built_in: fn() -> Sound| {
            let own = node.config.sounds.get(name).cloned();
            if own.is_none() && name != WaitPolicy::BUILT_IN_SOUND {
                node.services.notice(call, ReasonCode::UnknownSound);
            }
            own.unwrap_or_else(built_in)
        };
        let repeat = |repeated| {
            Some(Music {
                intro: None,
                repeated,
            })
        };
        let policy = match playing {
            Playing::Nothing => return None,
            Playing::Silence => return repeat(Sound::from(Vec::new())),
            Playing::Hold(name) => return repeat(sound(name, Sound::music)),
            Playing::WaitPolicy => wait_policy?,
        };
        let announcement = policy.announcement.as_deref();
        let intro = match announcement.and_then(|name| name.strip_prefix(WaitPolicy::TEXT_PREFIX)) {
            Some(text) => Some(self.spoken(text, call, residency, slot, node)?),
            None => announcement.map(|name| sound(name, Sound::please_hold)),
        };
        // Without music, a caller that is answered hears ringback.
        let repeated = policy
            .music
            .map_or_else(Sound::ringback, |name| sound(&name, Sound::music));
        Some(Music { intro, repeated })
    }

    fn spoken(
        &mut self,
        text: &str,
        call: &CallId,
        residency: &Residency,
        slot: Slot,
        node: LocalNode<'_>,
    ) -> Option<Sound> {
        let speech = self.speech.get_or_insert_with(|| {
            let prompts = node.services.prompts.clone();
            let sender = node.command_sender.clone();
            let text = text.to_owned();
            let requester = SpeechRequester {
                owner: call.project().pool_owner(ANNOUNCEMENTS),
                residency: residency.clone(),
                meter: node.services.speech_meter(call),
            };
            let task = node.services.callbacks.spawn("announcement", async move {
                let text = SpokenText::from_markup(&text, None, None);
                let speech = prompts.speak(&text, &requester).await;
                ScriptEvent::Announcement(speech.map_err(|error| error.reason()))
                    .post(slot, &sender);
            });
            Box::new(SpokenAnnouncement::Pending { _task: task })
        });
        match &**speech {
            SpokenAnnouncement::Pending { .. } => None,
            SpokenAnnouncement::Ready(sound) => Some(sound.clone()),
        }
    }

    /// Takes the spoken announcement, so that the sounds of the wait policy begin.
    pub(super) fn handle_announcement(&mut self, sound: Sound) {
        self.speech = Some(Box::new(SpokenAnnouncement::Ready(sound)));
        if self.playing == Playing::WaitPolicy {
            self.playing = Playing::Nothing;
        }
    }

    /// The call has another wait policy, whose announcement has yet to be spoken.
    pub(super) fn forget_announcement(&mut self) {
        self.speech = None;
    }

    pub(super) fn set_attended(&mut self, is_attended: bool) {
        self.is_attended = is_attended;
    }

    pub(super) fn set_early_media(&mut self, has_early_media: bool) {
        self.has_early_media = has_early_media;
    }

    pub(super) fn set_screened(&mut self, is_screened: bool) {
        self.is_screened = is_screened;
    }

    /// Takes the attributes with which the call enters its room. A resumed call has reported its hold before.
    pub(super) fn enter(&mut self, attributes: &Attributes, is_resumed: bool) {
        if is_resumed {
            self.peer = Peer::of(attributes);
        }
        self.take_request(attributes);
        self.reported = self.current().filter(|_| is_resumed);
    }

    /// Takes the attributes after an application has changed them.
    pub(super) fn take_request(&mut self, attributes: &Attributes) {
        self.music = Hold::music(attributes).map(Box::from);
    }

    pub(super) fn set_waiting(&mut self, is_waiting: bool) {
        self.is_waiting = is_waiting;
    }

    pub(super) fn reported(&self) -> Option<Hold> {
        self.reported
    }

    /// Whether either side holds the call, even before [`Self::follow_direction`] has taken this direction.
    pub(super) fn is_held(&self, direction: Option<Direction>) -> bool {
        self.music.is_some() || direction.is_some_and(|ours| self.peer.after(ours) == Peer::Holding)
    }

    fn current(&self) -> Option<Hold> {
        let by_application = self.music.as_ref().map(|_| Hold::ByApplication);
        by_application.or((self.peer == Peer::Holding).then_some(Hold::ByPeer))
    }

    fn wanted(&self, is_held_by_other: bool) -> Playing {
        match &self.music {
            Some(name) => Playing::Hold(name.clone()),
            None if self.is_screened => Playing::Silence,
            None if self.is_waiting && !self.is_attended && !self.has_early_media => {
                Playing::WaitPolicy
            }
            None if is_held_by_other => Playing::Hold(WaitPolicy::BUILT_IN_SOUND.into()),
            None => Playing::Nothing,
        }
    }

    /// The audio that must replace the room from now on, if it has changed. `is_held_by_other` if the call that this
    /// one is connected to is on hold by its own peer, which sends no music.
    pub(super) fn poll_music(&mut self, is_held_by_other: bool) -> Option<Playing> {
        let wanted = self.wanted(is_held_by_other);
        if wanted == self.playing {
            return None;
        }
        self.playing = wanted.clone();
        Some(wanted)
    }

    /// Takes the negotiated direction, which is ours. Returns the attributes that change; an empty value removes one.
    pub(super) fn follow_direction(
        &mut self,
        direction: Direction,
    ) -> Vec<(&'static str, &'static str)> {
        let former = self.peer.attribute();
        self.peer = self.peer.after(direction);
        let current = self.peer.attribute();
        if former == current {
            return Vec::new();
        }
        let removed = former.map(|name| (name, ""));
        let added = current.map(|name| (name, "true"));
        removed.into_iter().chain(added).collect()
    }

    /// Shows a change of the hold in the record and by webhook.
    pub(super) fn report(&mut self, call: &CallId, services: &Services) {
        let hold = self.current();
        if self.reported != hold {
            self.reported = hold;
            tracing::debug!(%call, ?hold, "the hold of a call has changed");
            let calls = services.plane.calls();
            calls.update(call, |record| record.hold = hold);
            calls.tell(call, CallEvent::Hold);
        }
    }
}
