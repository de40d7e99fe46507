//! Judges the running guards while this node leads, and records their ends.
//!
//! All state is in the log and in the statistics of calls, so a new leader continues where the former one has stopped.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use serde_json::json;
use tandem_api_base::events::event::Event;
use tandem_api_base::events::queue::EventQueue;
use tandem_api_base::{ApiError, Handles};
use tandem_call_store::CallStore;
use tandem_canary::{GuardedRevision, Judgement, Sample, Verdict};
use tandem_catalog::{
    Actor, Command, Guard, GuardCalls, GuardEvent, GuardOutcome, GuardVerdict, Object, ObjectId,
};
use tandem_control_plane::history::{Filter, History, ObjectKey};
use tandem_control_plane::{ControlPlane, ExecuteError, JournalError, Leader, Request};
use tandem_model::Revision;
use tokio::time::sleep;

use super::undo::{Undoer, is_transient, obstacle};
use crate::guards_to_wire;
use crate::records::CanaryJudge;

/// The pause between two judgements of a guard.
const INTERVAL: Duration = Duration::from_secs(2);
/// How long after its deadline a guard may still undo its change. It outlasts an election, but nobody expects an undo
/// after a long outage, or from a restored backup.
const MAX_DELAY: Duration = Duration::from_mins(5);
/// A node that comes to lead this soon after the end of a guard sends its webhook too, as the former leader may have failed first.
const ANNOUNCEMENT_PERIOD: Duration = Duration::from_secs(20);

/// The task for the guards of all projects.
pub struct GuardSupervisor {
    plane: ControlPlane,
    judge: CanaryJudge,
    undoer: Undoer,
    events: EventQueue,
}

impl GuardSupervisor {
    /// `handles` and `store` are those of the node.
    #[must_use]
    pub fn new(handles: &Handles, store: CallStore, events: EventQueue) -> Self {
        Self {
            plane: handles.plane.clone(),
            judge: CanaryJudge::new(handles, store),
            undoer: Undoer::new(handles),
            events,
        }
    }

    /// Runs until it is aborted. Without a guard, it has no timer.
    pub async fn run(self) {
        let mut guards = self.plane.watch_guards();
        let mut known = BTreeSet::new();
        // Each guard has its own pace, so that a slow judgement delays no other.
        let mut following = FuturesUnordered::new();
        loop {
            let present: BTreeSet<_> = guards
                .borrow_and_update()
                .iter()
                .map(|guard| guard.revision)
                .collect();
            following.extend(present.difference(&known).map(|new| self.follow(*new)));
            known = present;
            tokio::select! {
                changed = guards.changed() => if changed.is_err() { return },
                Some(()) = following.next() => {}
            }
        }
    }

    /// Returns when the guard has ended, and its webhook is sent.
    async fn follow(&self, revision: Revision) {
        let mut change = None;
        while let Some(guard) = self.guard(revision) {
            let leads = matches!(self.plane.leader(), Leader::Here);
            match &guard.conclusion {
                Some(end)
                    if end.at.saturating_add(ANNOUNCEMENT_PERIOD) < tandem_telemetry::now() =>
                {
                    return;
                }
                Some(_) if leads => return self.announce(&guard),
                None if leads => match self.advance(&guard, &mut change).await {
                    // The webhook need not wait for the next turn.
                    Ok(()) if self.guard(revision).is_some_and(|now| !now.is_running()) => continue,
                    Ok(()) => {}
                    Err(error) => {
                        tracing::debug!(%revision, code = error.code.name(), "a guard is judged again");
                    }
                },
                Some(_) | None => {}
            }
            sleep(INTERVAL).await;
        }
    }

    fn guard(&self, revision: Revision) -> Option<Guard> {
        let cluster = self.plane.cluster_catalog();
        cluster
            .guards()
            .get(revision)
            .map(|guard| Guard::clone(guard))
    }

    /// Judges a guard once, and ends it if there is a verdict. `change` keeps its revision from one turn to the next.
    async fn advance(
        &self,
        guard: &Guard,
        change: &mut Option<GuardedRevision>,
    ) -> Result<(), ApiError> {
        // A new leader may not have applied a later change yet.
        self.plane.lead().await.map_err(ExecuteError::NotApplied)?;
        let change = match change {
            Some(known) => &*known,
            None => match self.read_change(guard).await {
                Ok(read) => &*change.insert(read),
                Err(JournalError::Compacted { .. }) => {
                    let text = "a compaction has dropped the state before it";
                    let blocked = verdict(GuardOutcome::Blocked, text, &Judgement::default());
                    return self.end(guard, blocked).await;
                }
                Err(error) => return Err(error.into()),
            },
        };
        let now = tandem_telemetry::now();
        let judgement = self.judge.judge(change, now.min(guard.deadline())).await;
        let because = |cause: &str| format!("{cause}; {judgement}");
        if let Some(id) = self.changed_again(change) {
            let text = because(&format!("{id} was changed again"));
            let superseded = verdict(GuardOutcome::Superseded, &text, &judgement);
            return self.end(guard, superseded).await;
        }
        let plain = |outcome| verdict(outcome, &judgement.to_string(), &judgement);
        let blocked = |cause: &str| verdict(GuardOutcome::Blocked, &because(cause), &judgement);
        let last = match judgement.verdict {
            Verdict::Worse if now > guard.deadline().saturating_add(MAX_DELAY) => {
                blocked("the cluster could record no change in time")
            }
            Verdict::Worse => match self.undoer.undo(guard, plain(GuardOutcome::Undone)).await {
                // The next turn finds a change that has come in between.
                Err(error) if !is_transient(&error) && self.changed_again(change).is_none() => {
                    blocked(&obstacle(&error))
                }
                undone => return undone,
            },
            Verdict::Fine | Verdict::TooFewCalls if now < guard.deadline() => return Ok(()),
            Verdict::Fine => plain(GuardOutcome::Passed),
            Verdict::TooFewCalls => {
                let whole = self.judge.judge_whole(change, guard.deadline()).await;
                // Good calls of earlier hours do not clear recent failures.
                let is_quiet = judgement.after.failed + judgement.excused == 0;
                if is_quiet && whole.verdict == Verdict::Fine {
                    verdict(GuardOutcome::Passed, &whole.to_string(), &whole)
                } else {
                    plain(GuardOutcome::Inconclusive)
                }
            }
        };
        self.end(guard, last).await
    }

    async fn read_change(&self, guard: &Guard) -> Result<GuardedRevision, JournalError> {
        let Guard {
            revision, project, ..
        } = *guard;
        let read = move |history: &History| -> Result<Vec<_>, JournalError> {
            let former = Revision(revision.0 - 1);
            history
                .changes(&Filter::default(), former, revision, ObjectKey::default())?
                .map(|found| Ok((project, found?.1)))
                .collect()
        };
        Ok(GuardedRevision {
            revision,
            changed_at: guard.started_at,
            changes: self.plane.of_project(project).read_history(read).await?,
        })
    }

    /// An object that a later revision has touched. Its times show that, also if it has got the same settings back.
    fn changed_again<'a>(&self, guarded: &'a GuardedRevision) -> Option<&'a ObjectId> {
        let cluster = self.plane.cluster_catalog();
        let (_, change) = guarded.changes.iter().find(|(project, change)| {
            let stored = cluster
                .of_project(*project)
                .and_then(|catalog| catalog.object(&change.id));
            stored.as_ref().map(Object::stamps) != change.after.as_ref().map(Object::stamps)
        })?;
        Some(&change.id)
    }

    /// Ends a guard without an undo. That changes no setting, and so needs no rights.
    async fn end(&self, guard: &Guard, verdict: GuardVerdict) -> Result<(), ApiError> {
        let request = Request {
            actor: Actor {
                project: guard.project,
                ..Actor::new(Guard::ACTOR)
            },
            command: Command::All(Vec::new()),
            comment: verdict.explanation.clone(),
            expected_revision: None,
            event_id: None,
            guard: Some(GuardEvent::Ended(guard.revision, verdict)),
        };
        self.plane.request(request).await?;
        Ok(())
    }

    fn announce(&self, guard: &Guard) {
        let message = guards_to_wire::guard(guard, tandem_telemetry::now());
        tracing::info!(revision = %guard.revision, outcome = %message.state, "a guard has ended");
        let fields =
            json!({ "guard": tandem_wire::canonical_json("tandem.admin.v1.Guard", &message) });
        let id = format!("guard/{}/{}", guard.revision, guard.started_at.unix_nanos);
        let event = Event::livekit("guard_ended", None, fields);
        self.events
            .send(event.in_project(guard.project).with_id_from(&id));
    }
}

fn verdict(outcome: GuardOutcome, explanation: &str, judgement: &Judgement) -> GuardVerdict {
    let calls = |sample: Sample| GuardCalls {
        total: sample.calls,
        failed: sample.failed,
    };
    GuardVerdict {
        outcome,
        after: calls(judgement.after),
        before: calls(judgement.before),
        explanation: explanation.into(),
    }
}
