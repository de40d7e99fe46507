//! Decides what becomes of a *leg*, the audio of one participant, after a panic.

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

    /// Uses up the leg's only restart. Returns `false` if the leg has panicked before.
    pub(super) fn try_restart(&mut self) -> bool {
        if self.stage != Stage::Sound {
            return false;
        }
        self.stage = Stage::Restarted;
        self.end_work();
        true
    }

    pub(super) fn fail(&mut self) {
        self.stage = Stage::Failed;
        self.end_work();
    }
}
