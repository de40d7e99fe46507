//! Asks an agent for no more frequencies than its listeners can hear.

use tandem_rooms::{ParticipantHandle, PlaybackRate, Rooms};
use tokio::sync::watch;

/// The `maxplaybackrate` in the answers to one agent. It follows the listeners in the agent's room.
pub(super) struct AgentBandwidth {
    rooms: Rooms,
    agent: ParticipantHandle,
    room_changes: watch::Receiver<()>,
    /// The rate in the last answer. `None` while an offer is expected.
    answered: Option<PlaybackRate>,
}

impl AgentBandwidth {
    pub(super) fn new(rooms: &Rooms, agent: &ParticipantHandle) -> Self {
        Self {
            rooms: rooms.clone(),
            agent: agent.clone(),
            room_changes: rooms.watch(&agent.room),
            answered: None,
        }
    }

    /// The limit for the answer to an offer, in Hz.
    pub(super) fn answer(&mut self) -> Option<u32> {
        let rate = self
            .rooms
            .playback_rate(&self.agent)
            .unwrap_or(PlaybackRate::Full);
        tracing::debug!(participant = %self.agent.participant, ?rate, "an agent is told its playback rate");
        self.answered = Some(rate);
        rate.limit()
    }

    /// Returns when the last answer no longer suits the listeners, at most once for each answer. Cancel-safe.
    pub(super) async fn outdated(&mut self) {
        while self.answered.is_some() && self.room_changes.changed().await.is_ok() {
            // An agent without listeners is usually about to leave, so it keeps its rate.
            let rate = self.rooms.playback_rate(&self.agent);
            if rate.is_some() && rate != self.answered {
                self.answered = None;
                return;
            }
        }
        std::future::pending().await
    }
}
