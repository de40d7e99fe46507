//! What becomes of a *leg*, the audio of one participant, after a panic.

use std::time::Instant;

use tandem_rtp_proto::Codec;

use super::{Leg, NOWHERE};
use crate::LegId;
use crate::detectors::Detectors;
use crate::fork::Forks;
use crate::relay_link::RelayLink;
use crate::transcoder::Transcoder;

/// What a leg remembers for the sake of panics.
#[derive(Default)]
pub(super) struct Condition {
    stage: Stage,
    /// Set during [`Leg::attribute`], and so also after a panic in it.
    is_working: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Stage {
    #[default]
    Sound,
    Restarted,
    Failed,
}

impl Leg {
    /// Stands in for a leg that has panicked while it was opened, so that its owner can close it.
    pub(crate) fn failed(id: LegId, cookie: u64, now: Instant) -> Self {
        let mut leg = Self::without_sockets(id, Codec::Pcmu, NOWHERE, now);
        leg.cookie = cookie;
        leg.fail(now);
        leg
    }

    /// Runs this leg's part of the work of a mix. After a panic, [`Self::was_interrupted`] then tells it from the others.
    pub(crate) fn attribute<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> T {
        self.condition.is_working = true;
        let output = work(self);
        self.condition.is_working = false;
        output
    }

    pub(crate) fn was_interrupted(&self) -> bool {
        self.condition.is_working
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.condition.stage == Stage::Failed
    }

    /// Gives the leg of a track, a stream or a relayed caller new codecs and buffers, once. It is not the leg of a SIP call
    /// of this node, so its failure would leave a call without audio, and not end it. Returns `false` for other legs.
    pub(crate) fn try_restart(&mut self) -> bool {
        if self.sockets.is_some() || self.condition.stage != Stage::Sound {
            return false;
        }
        self.condition = Condition {
            stage: Stage::Restarted,
            is_working: false,
        };
        self.direct = None;
        self.reception = None;
        self.transcoder.change(self.stream.codec, self.stream.opus);
        true
    }

    /// Drops every part through which audio passes. What is left behaves like a track without packets, and keeps its
    /// place, its statistics and the receiver of its events.
    pub(crate) fn fail(&mut self, now: Instant) {
        let events = self.own_events().cloned();
        self.relay = Some(Box::new(RelayLink::new(None, events, now)));
        self.condition = Condition {
            stage: Stage::Failed,
            is_working: false,
        };
        self.is_open = false;
        self.sockets = None;
        self.secure = None;
        self.ends = None;
        self.track = None;
        self.direct = None;
        self.reception = None;
        self.dialler = None;
        self.forks = Forks::default();
        self.detectors = Detectors::default();
        self.transcoder = Transcoder::new(Codec::Pcmu, self.stream.opus);
    }
}
