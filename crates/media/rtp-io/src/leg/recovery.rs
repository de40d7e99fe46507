//! Decides what becomes of a *leg*, the audio of one participant, after a panic.

/// How many packets a track drops after a repeated panic: those of a second. This bounds the lines in the log, and the harm to its mix.
const PAUSE_PACKETS: u8 = 50;

/// What a leg remembers for the sake of panics.
#[derive(Default)]
pub(crate) struct Condition {
    stage: Stage,
    /// Set during the leg's part of the work of a mix, and so also after a panic in it.
    is_working: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Stage {
    #[default]
    Sound,
    Restarted,
    /// A track that has panicked again, and drops its next packets.
    Paused {
        packets_left: u8,
    },
    Failed,
}

impl Condition {
    pub(super) fn begin_work(&mut self) {
        self.is_working = true;
    }

    pub(super) fn end_work(&mut self) {
        self.is_working = false;
    }

    /// After a panic in a mix, this tells the leg that has caused it from the others.
    pub(crate) fn was_interrupted(&self) -> bool {
        self.is_working
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.stage == Stage::Failed
    }

    /// Counts a packet that has arrived, and returns whether the leg may use it.
    pub(super) fn admit_packet(&mut self) -> bool {
        match &mut self.stage {
            Stage::Sound | Stage::Restarted | Stage::Paused { packets_left: 0 } => true,
            Stage::Paused { packets_left } => {
                *packets_left -= 1;
                false
            }
            Stage::Failed => false,
        }
    }

    /// Returns whether the leg goes on after a panic. A track does so again and again, because no owner would end or replace it.
    /// Any other leg has one restart.
    pub(super) fn try_restart(&mut self, is_track: bool) -> bool {
        self.stage = match self.stage {
            Stage::Sound => Stage::Restarted,
            Stage::Restarted | Stage::Paused { packets_left: 0 } if is_track => Stage::Paused {
                packets_left: PAUSE_PACKETS,
            },
            // A track that panics even without packets would do so every 20 ms.
            Stage::Restarted | Stage::Paused { .. } | Stage::Failed => return false,
        };
        self.end_work();
        true
    }

    pub(super) fn fail(&mut self) {
        self.stage = Stage::Failed;
        self.end_work();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn track_returns_after_each_panic() {
        let mut track = Condition::default();
        assert!(track.try_restart(true));
        for _ in 0..3 {
            assert!(track.admit_packet());
            assert!(track.try_restart(true));
            assert!((0..PAUSE_PACKETS).all(|_| !track.admit_packet()));
        }
    }

    #[test]
    fn other_leg_has_one_restart() {
        let mut stream = Condition::default();
        assert!(stream.try_restart(false));
        assert!(!stream.try_restart(false));
    }
}
