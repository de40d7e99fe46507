//! The latest answers and failures of DNS questions. Stale answers are served while the name servers fail (RFC 8767).

use std::time::{Duration, Instant};

use hickory_resolver::proto::rr::{Name, RData, RecordType};
use tandem_limits::RecentMap;

/// How long records may be used after their time to live. RFC 8767 §5 suggests one to three days.
const MAX_STALE: Duration = Duration::from_secs(24 * 60 * 60);
/// How long a question counts as failing after a failure: the "failure recheck timer" of RFC 8767 §5.
const FAILURE_LIFETIME: Duration = Duration::from_secs(30);
/// The most questions with an answer, and again with a failure.
const MAX_QUESTIONS: usize = 8192;
/// The most records that are kept of one answer, whose size a foreign name server chooses.
const MAX_RECORDS: usize = 32;

pub(crate) type Question = (Name, RecordType);

/// An answer that had records.
#[derive(Clone)]
pub(crate) struct GoodAnswer {
    /// The name that had the records, with its search domain.
    pub(crate) full_name: Name,
    pub(crate) records: Vec<RData>,
    pub(crate) expires_at: Instant,
}

pub(crate) struct History {
    answers: RecentMap<Question, Option<GoodAnswer>>,
    /// Apart from the answers, so that invented names displace none of those.
    failed_at: RecentMap<Question, Option<Instant>>,
}

impl History {
    pub(crate) fn new() -> Self {
        Self {
            answers: RecentMap::new(MAX_QUESTIONS),
            failed_at: RecentMap::new(MAX_QUESTIONS),
        }
    }

    pub(crate) fn note_records(&mut self, question: &Question, mut answer: GoodAnswer) {
        self.failed_at.remove(question);
        answer.records.truncate(MAX_RECORDS);
        answer.records.shrink_to_fit();
        *self.answers.entry(question.clone()) = Some(answer);
    }

    /// Records that their owner has removed must not return in a later outage.
    pub(crate) fn note_empty(&mut self, question: &Question) {
        self.failed_at.remove(question);
        self.answers.remove(question);
    }

    pub(crate) fn note_failure(&mut self, question: &Question, now: Instant) {
        *self.failed_at.entry(question.clone()) = Some(now);
    }

    pub(crate) fn is_failing(&self, question: &Question, now: Instant) -> bool {
        matches!(self.failed_at.get(question), Some(Some(at)) if now < *at + FAILURE_LIFETIME)
    }

    pub(crate) fn last_good(&self, question: &Question, now: Instant) -> Option<&GoodAnswer> {
        let answer = self.answers.get(question)?.as_ref();
        answer.filter(|answer| now < answer.expires_at + MAX_STALE)
    }
}

#[cfg(test)]
mod tests {
    use hickory_resolver::proto::rr::rdata::A;

    use super::*;

    #[test]
    fn answers_and_failures_expire() {
        let now = Instant::now();
        let question = (Name::root(), RecordType::A);
        let answer = GoodAnswer {
            full_name: Name::root(),
            records: vec![RData::A(A::new(127, 0, 0, 1)); 1000],
            expires_at: now,
        };
        let mut history = History::new();
        history.note_records(&question, answer);
        history.note_failure(&question, now);
        assert!(history.is_failing(&question, now));
        assert!(!history.is_failing(&question, now + FAILURE_LIFETIME));
        let kept = history.last_good(&question, now + MAX_STALE / 2).unwrap();
        assert_eq!(kept.records.len(), MAX_RECORDS);
        assert!(history.last_good(&question, now + MAX_STALE).is_none());
    }
}
