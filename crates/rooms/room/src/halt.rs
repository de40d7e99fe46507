//! Recordings that are paused or stopped.
//!
//! A *halt* is such a pause or stop. The *subject* of a recording is the thing that it records: the room, a
//! participant, a track or a call. Halts are saved with the room, so that a recording does not start again when the
//! room continues on another node as a new instance.

use std::collections::BTreeMap;

/// Why a recording does not run. Of two reports about one recording, the greater counts: when in doubt, nothing is recorded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Halt {
    Paused,
    Stopped,
}

/// The halted recordings of a room. Each key is a name for the subject or the request that stays the same in every instance of the
/// room.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HaltedRecordings(BTreeMap<Box<str>, Halt>);

impl HaltedRecordings {
    /// With more entries than this, a room forgets those of the subjects that have left.
    pub(crate) const PRUNE_LEN: usize = 64;

    /// The names of the subjects with this halt.
    pub fn with(&self, halt: Halt) -> impl Iterator<Item = &str> {
        self.0
            .iter()
            .filter_map(move |(name, one)| (*one == halt).then_some(&**name))
    }

    /// Adds a halt, unless the subject has a greater one.
    pub fn add(&mut self, subject: &str, halt: Halt) {
        let known = self.0.entry(subject.into()).or_insert(halt);
        *known = halt.max(*known);
    }

    /// Whether every recording runs.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn get(&self, subject: &str) -> Option<Halt> {
        self.0.get(subject).copied()
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        for (subject, halt) in &other.0 {
            self.add(subject, *halt);
        }
    }

    pub(crate) fn remove(&mut self, subject: &str) {
        self.0.remove(subject);
    }

    /// Ends a pause, but no stop. Returns whether there was one.
    pub(crate) fn resume(&mut self, subject: &str) -> bool {
        let is_paused = self.get(subject) == Some(Halt::Paused);
        if is_paused {
            self.remove(subject);
        }
        is_paused
    }

    pub(crate) fn retain(&mut self, is_kept: impl Fn(&str) -> bool) {
        self.0.retain(|subject, _| is_kept(subject));
    }
}
