//! Counts the good calls since a source's last bad one, so that its next failure is judged against them.

use std::collections::BTreeMap;
use std::time::Instant;

use tandem_model::ProjectId;

use crate::Check;

/// The most sources of one check in one project. Beyond it, the one that has been idle for longest is forgotten.
const MAX_SOURCES: usize = 512;

/// The streaks of one process. The number of projects bounds its size.
pub(crate) struct Streaks(BTreeMap<(Check, ProjectId), BTreeMap<String, Streak>>);

struct Streak {
    calls: u32,
    last_at: Instant,
}

impl Streaks {
    pub(crate) const fn new() -> Self {
        Self(BTreeMap::new())
    }

    pub(crate) fn extend(&mut self, check: Check, project: ProjectId, name: &str, now: Instant) {
        let streaks = self.0.entry((check, project)).or_default();
        if let Some(streak) = streaks.get_mut(name) {
            streak.calls = streak.current_calls(check, now).saturating_add(1);
            streak.last_at = now;
            return;
        }
        if streaks.len() == MAX_SOURCES
            && let Some((idle, _)) = streaks.iter().min_by_key(|(_, streak)| streak.last_at)
        {
            streaks.remove(&idle.clone());
        }
        streaks.insert(
            name.to_owned(),
            Streak {
                calls: 1,
                last_at: now,
            },
        );
    }

    /// Ends the streak of a source, and returns its number of calls.
    pub(crate) fn end(
        &mut self,
        check: Check,
        project: ProjectId,
        name: &str,
        now: Instant,
    ) -> u32 {
        self.0
            .get_mut(&(check, project))
            .and_then(|streaks| streaks.remove(name))
            .map_or(0, |streak| streak.current_calls(check, now))
    }

    /// Frees the memory of idle sources.
    pub(crate) fn expire(&mut self, now: Instant) {
        self.0.retain(|(check, _), streaks| {
            streaks.retain(|_, streak| streak.current_calls(*check, now) > 0);
            !streaks.is_empty()
        });
    }
}

impl Streak {
    /// Good calls last as long as bad ones, so that yesterday's calls do not hide a trunk that fails today.
    fn current_calls(&self, check: Check, now: Instant) -> u32 {
        let idle = now.saturating_duration_since(self.last_at);
        if idle < check.lifetime().duration(false) {
            self.calls
        } else {
            0
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn idle_source_makes_room() {
        let (check, project) = (Check::CarrierFailing, ProjectId::DEFAULT);
        let mut streaks = Streaks::new();
        let mut now = Instant::now();
        for source in 0..MAX_SOURCES {
            streaks.extend(check, project, &source.to_string(), now);
            now += Duration::from_millis(1);
            streaks.extend(check, project, "busy", now);
        }
        assert_eq!(streaks.end(check, project, "0", now), 0);
        assert_eq!(streaks.end(check, project, "1", now), 1);
        assert_eq!(streaks.end(check, project, "busy", now), 512);
    }
}
