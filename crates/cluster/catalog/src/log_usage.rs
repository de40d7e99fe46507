//! Counts the bytes that each project adds to the log in a day.

use imbl::OrdMap;
use tandem_model::{ProjectId, Timestamp};

use crate::Envelope;

const NANOS_PER_DAY: u64 = 24 * 60 * 60 * 1_000_000_000;

/// The encoded size of one project's envelopes in one day.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct DailyWrites {
    /// Days since 1970-01-01, in UTC.
    pub day: u64,
    /// Changes of objects, policy tests and keys.
    pub change_bytes: u64,
    /// Audit entries and revoked tokens; see [`Envelope::is_bookkeeping`].
    pub bookkeeping_bytes: u64,
}

/// The writes of each project but the default one, on the day of its last write. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct LogUsage(OrdMap<ProjectId, DailyWrites>);

impl LogUsage {
    /// The writes of a project on the day of `now`.
    #[must_use]
    pub fn today(&self, project: ProjectId, now: Timestamp) -> DailyWrites {
        let day = now.unix_nanos / NANOS_PER_DAY;
        let stored = self.0.get(&project).filter(|writes| writes.day == day);
        stored.copied().unwrap_or(DailyWrites {
            day,
            ..DailyWrites::default()
        })
    }

    /// Adds a recorded envelope, whose encoding has this many bytes.
    pub fn count(&mut self, envelope: &Envelope, bytes: u64) {
        let project = envelope.actor.project;
        if project.is_default() {
            return;
        }
        let mut writes = self.today(project, envelope.recorded_at);
        if envelope.is_bookkeeping() {
            writes.bookkeeping_bytes += bytes;
        } else {
            writes.change_bytes += bytes;
        }
        self.0.insert(project, writes);
    }

    /// Adds an event with which the default project has changed an object of another one.
    pub fn count_event(&mut self, project: ProjectId, now: Timestamp, bytes: u64) {
        let mut writes = self.today(project, now);
        writes.change_bytes += bytes;
        self.0.insert(project, writes);
    }

    /// The counts for a snapshot, by ascending project.
    pub fn iter(&self) -> impl Iterator<Item = (ProjectId, DailyWrites)> {
        self.0.iter().map(|(project, writes)| (*project, *writes))
    }

    /// Sets a count from a snapshot.
    pub fn restore(&mut self, project: ProjectId, writes: DailyWrites) {
        self.0.insert(project, writes);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn count_begins_again_at_midnight() {
        let project = ProjectId::from_random(1);
        let mut usage = LogUsage::default();
        usage.restore(
            project,
            DailyWrites {
                change_bytes: 7,
                ..DailyWrites::default()
            },
        );
        let counts = [NANOS_PER_DAY - 1, NANOS_PER_DAY]
            .map(|unix_nanos| usage.today(project, Timestamp { unix_nanos }).change_bytes);
        assert_eq!(counts, [7, 0]);
    }
}
