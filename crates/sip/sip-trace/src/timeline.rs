//! The steps of a call's application. They have limits of their own, so that a long menu displaces no SIP message.

use std::sync::Arc;

use tandem_model::ApplicationStep;

use crate::arena::{Arena, Run};

/// The most steps of one call.
const MAX_STEPS: usize = 128;
/// The number of steps at the beginning of a call that are never dropped.
const KEPT_FIRST: usize = 16;
/// The most octets of one call's documents.
const MAX_DOCUMENT_OCTETS: usize = 32 << 10;

#[derive(Default)]
pub(crate) struct Timeline {
    steps: Vec<StoredStep>,
    /// Octets of the steps' texts outside the arena.
    text_octets: usize,
    /// Each writer holds a clone.
    writers: Arc<()>,
}

struct StoredStep {
    /// Nanoseconds since the capture began.
    at: u64,
    /// Its document has moved to the arena.
    step: ApplicationStep,
    document: Run,
}

impl Timeline {
    pub(crate) fn writers(&self) -> &Arc<()> {
        &self.writers
    }

    pub(crate) fn count(&self) -> usize {
        self.steps.len()
    }

    /// Octets of memory outside the arena.
    pub(crate) fn size(&self) -> usize {
        size_of::<Self>() + self.steps.capacity() * size_of::<StoredStep>() + self.text_octets
    }

    /// Returns whether an earlier step was dropped for this one.
    pub(crate) fn push(&mut self, at: u64, mut step: ApplicationStep, arena: &mut Arena) -> bool {
        let is_full = self.steps.len() == MAX_STEPS;
        if is_full {
            self.drop_step(arena);
        }
        let text = std::mem::take(&mut step.document);
        self.drop_documents(MAX_DOCUMENT_OCTETS.saturating_sub(text.len()), arena);
        let document = arena.put(text.as_bytes()).unwrap_or(Run::EMPTY);
        self.text_octets += text_octets(&step);
        self.steps.push(StoredStep { at, step, document });
        is_full
    }

    /// The steps with their documents, each with its nanoseconds since the capture began.
    pub(crate) fn read(&self, arena: &Arena) -> Vec<(u64, ApplicationStep)> {
        let read = |stored: &StoredStep| {
            let mut step = stored.step.clone();
            step.document = String::from_utf8_lossy(&arena.read(stored.document)).into();
            (stored.at, step)
        };
        self.steps.iter().map(read).collect()
    }

    /// Drops documents until at most `kept_octets` remain: the oldest first, but those that have failed the call last.
    pub(crate) fn drop_documents(&mut self, kept_octets: usize, arena: &mut Arena) {
        let mut octets: usize = self
            .steps
            .iter()
            .map(|stored| stored.document.length as usize)
            .sum();
        while octets > kept_octets
            && let Some(stored) = self
                .steps
                .iter_mut()
                .filter(|stored| stored.document.length > 0)
                .min_by_key(|stored| stored.step.reason.is_some())
        {
            octets -= stored.document.length as usize;
            arena.give_back(std::mem::replace(&mut stored.document, Run::EMPTY));
        }
    }

    /// Drops a step of the older half, and a failure only if that half has nothing else.
    fn drop_step(&mut self, arena: &mut Arena) {
        let at = (KEPT_FIRST..MAX_STEPS / 2).find(|at| self.steps[*at].step.error.is_none());
        let dropped = self.steps.remove(at.unwrap_or(KEPT_FIRST));
        self.text_octets -= text_octets(&dropped.step);
        arena.give_back(dropped.document);
    }
}

fn text_octets(step: &ApplicationStep) -> usize {
    step.url.len() + step.detail.len() + step.element.len()
}
