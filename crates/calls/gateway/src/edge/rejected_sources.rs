//! Tells a carrier whose calls are rejected from a scanner.
//!
//! A scanner tries many numbers and users, and hits ours now and then. A carrier at a new address, or with an old password,
//! hits every time.

use std::time::{Duration, Instant};

use tandem_limits::{RecentMap, Source};
use tandem_model::{ProjectId, TrunkId};

/// The most sources that are remembered.
const MAX_SOURCES: usize = 4096;
/// The hits that make a source a carrier.
const MIN_SCORE: i8 = 3;
/// The bound of a score in both directions, so that a source can change its kind.
const MAX_SCORE: i8 = 12;
/// The hits that one miss outweighs. A carrier may have a few numbers that no trunk has.
const MISS_PENALTY: i8 = 3;
/// A carrier that has no password ignores so many challenges in a row.
const MIN_IGNORED: u32 = 5;
/// A burst of calls is challenged before the first credentials can arrive.
const MAX_ROUND_TRIP: Duration = Duration::from_secs(1);

/// The latest sources of rejected and challenged INVITEs.
pub(crate) struct RejectedSources {
    scores: RecentMap<Source, i8>,
    challenges: RecentMap<Source, Challenges>,
    warnings: RecentMap<Source, Option<Warning>>,
}

/// The project, the trunk and the text of a problem that names a source as a carrier's new address.
type Warning = (ProjectId, TrunkId, String);

/// The challenges since a source last sent credentials.
#[derive(Default)]
struct Challenges {
    first_at: Option<Instant>,
    count: u32,
}

impl RejectedSources {
    pub(crate) fn new() -> Self {
        Self {
            scores: RecentMap::new(MAX_SOURCES),
            challenges: RecentMap::new(MAX_SOURCES),
            warnings: RecentMap::new(MAX_SOURCES),
        }
    }

    /// Notes a rejected INVITE with the number or the username of a trunk. Returns whether its source seems to be a carrier.
    pub(crate) fn note_hit(&mut self, source: Source) -> bool {
        let score = self.scores.entry(source);
        *score = MAX_SCORE.min(*score + 1);
        *score >= MIN_SCORE
    }

    /// Notes a rejected INVITE with a number or a username that no trunk has.
    pub(crate) fn note_miss(&mut self, source: Source) {
        let score = self.scores.entry(source);
        *score = (*score - MISS_PENALTY).max(-MAX_SCORE);
    }

    /// Remembers the latest warning about a source, because a scanner may begin with hits.
    pub(crate) fn note_warning(&mut self, source: Source, warning: Warning) {
        *self.warnings.entry(source) = Some(warning);
    }

    /// Returns the warning about a source once, when its misses outweigh its hits.
    pub(crate) fn take_mistaken_warning(&mut self, source: Source) -> Option<Warning> {
        self.scores.get(&source).filter(|score| **score < 0)?;
        self.warnings.remove(&source).flatten()
    }

    /// Notes an INVITE without credentials. Returns whether its source has stopped answering challenges.
    pub(crate) fn note_challenge(&mut self, source: Source, now: Instant) -> bool {
        let challenges = self.challenges.entry(source);
        challenges.count = challenges.count.saturating_add(1);
        let first_at = *challenges.first_at.get_or_insert(now);
        challenges.count >= MIN_IGNORED && now - first_at >= MAX_ROUND_TRIP
    }

    /// Notes an INVITE with credentials, right or wrong.
    pub(crate) fn note_credentials(&mut self, source: Source) {
        self.challenges.remove(&source);
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    fn source() -> Source {
        IpAddr::from([192, 0, 2, 1]).into()
    }

    #[test]
    fn only_a_source_that_mostly_hits_is_a_carrier() {
        for (calls, is_carrier) in [
            ("hhh", true),
            ("hhhhhhm", true),
            ("hhm", false),
            ("hmmmmmm", false),
        ] {
            let mut sources = RejectedSources::new();
            let mut was_named = false;
            for call in calls.repeat(50).chars() {
                if call == 'h' {
                    was_named |= sources.note_hit(source());
                } else {
                    sources.note_miss(source());
                }
            }
            assert_eq!(was_named, is_carrier, "{calls}");
        }
    }

    #[test]
    fn warning_is_mistaken_once_misses_outweigh_hits() {
        let mut sources = RejectedSources::new();
        while !sources.note_hit(source()) {}
        let trunk = TrunkId::try_new("ST_carrier").expect("an id");
        sources.note_warning(source(), (ProjectId::DEFAULT, trunk, String::new()));
        for is_mistaken in [false, true, false] {
            sources.note_miss(source());
            assert_eq!(
                sources.take_mistaken_warning(source()).is_some(),
                is_mistaken
            );
        }
    }

    #[test]
    fn burst_of_calls_ignores_no_challenge() {
        let mut sources = RejectedSources::new();
        let now = Instant::now();
        assert!((0..100).all(|_| !sources.note_challenge(source(), now)));
        assert!(sources.note_challenge(source(), now + MAX_ROUND_TRIP));
        sources.note_credentials(source());
        assert!(!sources.note_challenge(source(), now + MAX_ROUND_TRIP));
    }
}
