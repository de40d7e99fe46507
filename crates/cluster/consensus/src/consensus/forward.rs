//! Takes a write to the node that can decide it, and its result back to this node.
//!
//! Only the leader decides writes. The user of this module supplies the closures that send a write, so the module knows
//! no protocol. Every try must carry the same event id, by which the leader recognises a repeat and records it only
//! once.

use std::time::Duration;

use tandem_model::Revision;
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};

use super::Consensus;
use crate::types::NodeId;

/// The pause between two tries, and between two checks whether another node leads.
const BACKOFF: Duration = Duration::from_millis(50);

/// How long the answer to a write waits until this node has applied it. Usually both arrive together.
const APPLY_TIMEOUT: Duration = Duration::from_secs(5);

const ISOLATED: &str =
    "this node hears no leader that has a majority of the voters: try another node";

/// The leader of the log, as far as this node knows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Leader {
    /// This node leads.
    Here,
    /// Another node leads.
    At {
        /// The leader's id.
        node: NodeId,
        /// The leader's address for other nodes, as `host:port`.
        address: String,
    },
    /// This node knows no leader.
    Nobody,
}

/// The leader's answer to a write: recorded, unchanged or refused.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Decided<T> {
    /// The answer for the client.
    pub answer: T,
    /// The revision that the client may expect to read afterwards; `None` after a refusal.
    pub revision: Option<Revision>,
}

/// Why a try has no answer of the leader. The text is for the client.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Undecided {
    /// The write was not recorded.
    #[error("{0}")]
    NotApplied(String),
    /// The write may have been recorded.
    #[error("{0}")]
    Unknown(String),
}

/// Why a forwarded write has no answer.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ForwardError {
    /// No leader has decided the write in time.
    #[error(transparent)]
    Undecided(#[from] Undecided),
    /// The write is recorded, but a read at this node would not show it.
    #[error(
        "the change is recorded as revision {0}, but this node does not have it yet: read it from another node"
    )]
    Behind(Revision),
}

/// Forwards the writes of one node.
#[derive(Clone, Copy)]
pub struct Forwarding<'a>(pub(super) &'a Consensus);

impl Forwarding<'_> {
    /// Tries a write until a leader decides it, and waits until this node has applied the result.
    ///
    /// `first` is the result of the try on this node. `here` tries again if this node leads by now, and `there` sends the
    /// write to another leader, given by its id and address. The error says whether any try may have recorded the write.
    ///
    /// # Errors
    /// [`ForwardError`] after `time_limit`, and as soon as this node is [isolated](Consensus::is_isolated).
    pub async fn write<T, F, G>(
        self,
        time_limit: Duration,
        first: Undecided,
        here: impl Fn() -> F,
        there: impl Fn(NodeId) -> G,
    ) -> Result<T, ForwardError>
    where
        F: Future<Output = Result<Decided<T>, Undecided>>,
        G: Future<Output = Result<Decided<T>, Undecided>>,
    {
        let attempt = || async {
            match self.0.leader() {
                Leader::Nobody => Err(Undecided::NotApplied(
                    "the cluster has no leader at the moment".to_owned(),
                )),
                Leader::Here => here().await,
                Leader::At { node, .. } => tokio::select! {
                    answer = there(node) => answer,
                    // The request may hang for a long time although another node leads by now.
                    cause = self.leader_lost(node) => Err(Undecided::Unknown(cause)),
                },
            }
        };
        let decided = retry(time_limit, first, || self.0.is_isolated(), attempt).await?;
        if let Some(revision) = decided.revision {
            // The client may read from this node next, and must then see its own write.
            let mut revisions = self.0.revisions();
            let applied = timeout(APPLY_TIMEOUT, revisions.wait_for(|at| *at >= revision)).await;
            if !matches!(applied, Ok(Ok(_))) {
                return Err(ForwardError::Behind(revision));
            }
        }
        Ok(decided.answer)
    }

    /// Waits until no answer can be expected from `leader`, and returns the cause.
    async fn leader_lost(self, leader: NodeId) -> String {
        while matches!(self.0.leader(), Leader::At { node, .. } if node == leader) {
            if self.0.is_isolated() {
                return ISOLATED.to_owned();
            }
            sleep(BACKOFF).await;
        }
        format!("node {leader} is no longer the leader")
    }
}

async fn retry<T, F: Future<Output = Result<T, Undecided>>>(
    time_limit: Duration,
    first: Undecided,
    is_isolated: impl Fn() -> bool,
    mut attempt: impl FnMut() -> F,
) -> Result<T, Undecided> {
    let deadline = Instant::now() + time_limit;
    let mut may_be_recorded = matches!(first, Undecided::Unknown(_));
    let mut previous = None;
    loop {
        // Before the try, so that the client can be sure that a write which begins now is not recorded.
        if is_isolated() {
            return Err(if may_be_recorded {
                Undecided::Unknown(ISOLATED.to_owned())
            } else {
                Undecided::NotApplied(ISOLATED.to_owned())
            });
        }
        let last = match timeout_at(deadline, attempt()).await {
            Ok(Ok(decided)) => return Ok(decided),
            Ok(Err(undecided)) => undecided,
            Err(_) => timed_out(previous),
        };
        // A later try that fails cleanly does not undo an earlier one that may have been recorded.
        may_be_recorded |= matches!(last, Undecided::Unknown(_));
        let next = Instant::now() + BACKOFF;
        if next >= deadline {
            return Err(match last {
                Undecided::NotApplied(text) if may_be_recorded => Undecided::Unknown(text),
                Undecided::NotApplied(_) | Undecided::Unknown(_) => last,
            });
        }
        previous = Some(last);
        sleep_until(next).await;
    }
}

/// The deadline may cut off a try that has only just begun. The try before it then has the real cause.
fn timed_out(previous: Option<Undecided>) -> Undecided {
    let text = "the leader did not answer in time";
    Undecided::Unknown(match previous {
        Some(cause) => format!("{text}, after an earlier try had failed: {cause}"),
        None => text.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    type Attempt = Result<u8, Undecided>;

    const LIMIT: Duration = Duration::from_secs(3);

    fn no() -> Undecided {
        Undecided::NotApplied("text".to_owned())
    }

    fn unknown() -> Undecided {
        Undecided::Unknown("text".to_owned())
    }

    /// Returns these results in turn, and then repeats the last one.
    async fn run(first: Undecided, attempts: &[Attempt]) -> (Attempt, usize) {
        let mut made = 0;
        let outcome = retry(
            LIMIT,
            first,
            || false,
            || {
                made += 1;
                std::future::ready(attempts[made.min(attempts.len()) - 1].clone())
            },
        );
        (outcome.await, made)
    }

    #[tokio::test(start_paused = true)]
    async fn retries_until_decided() {
        for attempts in [
            vec![Ok(1)],
            vec![Err(no()), Err(unknown()), Err(no()), Ok(1)],
        ] {
            assert_eq!(run(no(), &attempts).await, (Ok(1), attempts.len()));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn timeout_reports_whether_write_was_applied() {
        for (first, attempts, expected) in [
            (no(), vec![Err(no())], no()),
            (unknown(), vec![Err(no())], unknown()),
            (no(), vec![Err(unknown()), Err(no())], unknown()),
        ] {
            let begun = Instant::now();
            let (outcome, made) = run(first, &attempts).await;
            assert_eq!(outcome, Err(expected));
            assert!(begun.elapsed() <= LIMIT);
            assert!(made >= 50, "{made} tries");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn deadline_within_a_try_keeps_the_cause() {
        let slow = || async {
            sleep(LIMIT / 2).await;
            Attempt::Err(Undecided::NotApplied("the disk is full".to_owned()))
        };
        let outcome = retry(LIMIT, no(), || false, slow).await;
        assert!(
            matches!(outcome, Err(Undecided::Unknown(text)) if text.ends_with("the disk is full"))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn hanging_leader_times_out() {
        let begun = Instant::now();
        let outcome = retry(LIMIT, no(), || false, std::future::pending::<Attempt>).await;
        assert!(matches!(outcome, Err(Undecided::Unknown(_))));
        assert_eq!(begun.elapsed(), LIMIT);
    }
}
