//! Moves the calls whose peers this gateway no longer hears, if another gateway does.
//!
//! [`PathMonitor`](tandem_failover::PathMonitor) decides when to try that, and with which calls.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_failover::{CallPath, Outage, Reception};
use tandem_model::CallId;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::{Goal, Offering};
use crate::hand_over::audio::await_audio;
use crate::hand_over::plan::Plan;
use crate::hand_over::{AudioOutcome, Mobility, MoveAttempt, OfferOutcome};
use crate::path_watch::PATH_LOST;

/// How long the new gateway of a trial may take for its verdict, which is normally due after a second.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(5);
/// How often the affected calls are offered. Some may be busy at first, or find the first gateway full.
const MAX_ROUNDS: usize = 4;
/// The pause between two rounds, after which the `Plan` offers a busy call again.
const ROUND_PAUSE: Duration = Duration::from_secs(1);

/// The lesson of a trial.
enum Finding {
    /// The peer of this call is heard at this gateway.
    HeardAt(NodeId, CallId),
    /// The peer does not answer the other gateway either.
    Unreachable,
    /// The callers may just be quiet.
    Inconclusive,
}

impl Offering {
    /// Returns when the node stops and the moves under way have their outcomes.
    pub(super) async fn watch_paths(&self, mut goals: watch::Receiver<Goal>) {
        loop {
            let suspects = tokio::select! {
                suspects = self.replication.paths().suspects() => suspects,
                _ = goals.wait_for(|goal| matches!(goal, Goal::Stop { .. })) => return,
            };
            // A draining node moves all of its calls anyway.
            if *goals.borrow() != Goal::Keep || self.other_gateways().is_empty() {
                continue;
            }
            let calls = self.call_paths().await;
            if let Some(outage) = self.replication.paths().examine(&suspects, &calls) {
                self.handle_outage(&outage, &calls, &goals).await;
            }
        }
    }

    async fn handle_outage(
        &self,
        outage: &Outage,
        examined: &[CallPath],
        goals: &watch::Receiver<Goal>,
    ) {
        let finding = self.run_trials(outage.trials()).await;
        let affected = outage.affected(&self.call_paths().await);
        let calls = affected.len();
        match finding {
            Finding::HeardAt(node, trial) if calls > 0 => {
                tracing::warn!(
                    node,
                    calls,
                    "another gateway hears a peer that this one does not: moving its calls"
                );
                PATH_LOST.raise(format_args!(
                    "the audio of a carrier has stopped at this gateway, but reaches node {node}, so its calls are moved"
                ));
                if let Some(call) = examined.iter().find(|call| call.id == trial) {
                    self.replication.paths().lost().handle_loss(
                        call.peer,
                        call.id.project(),
                        node,
                        Instant::now(),
                    );
                }
                self.move_affected(&affected, node, goals).await;
            }
            Finding::Unreachable if calls > 0 => {
                tracing::warn!(
                    calls,
                    "a peer has fallen silent, and does not answer another gateway either"
                );
                PATH_LOST.raise(
                    "the audio of a carrier has stopped at this gateway, and the carrier does not answer another gateway either",
                );
            }
            Finding::HeardAt(..) | Finding::Unreachable | Finding::Inconclusive => {}
        }
    }

    async fn run_trials(&self, trials: &[Vec<CallId>]) -> Finding {
        for candidates in trials {
            if let Some(finding) = self.run_trial(candidates).await {
                return finding;
            }
        }
        Finding::Inconclusive
    }

    /// Tries one of these calls, which all have the same peer. `None` if that peer does not let a call move.
    async fn run_trial(&self, candidates: &[CallId]) -> Option<Finding> {
        for call in candidates {
            let attempt = self.move_one(call, None).await;
            tracing::debug!(%call, ?attempt, "a call whose audio has stalled was tried at another gateway");
            // No re-INVITE was sent, so another call may still be tried.
            let Ok(MoveAttempt { node, outcome }) = attempt else {
                continue;
            };
            match outcome {
                OfferOutcome::Moved => return Some(self.await_finding(call, node).await),
                OfferOutcome::Unreachable => return Some(Finding::Unreachable),
                OfferOutcome::Unknown => return Some(Finding::Inconclusive),
                // A carrier that answers 500 or 503 may be failing itself, and gets no second attempt.
                OfferOutcome::Refused | OfferOutcome::Busy => return None,
                OfferOutcome::Declined => {}
            }
        }
        None
    }

    async fn await_finding(&self, call: &CallId, node: NodeId) -> Finding {
        let audio = timeout(VERDICT_TIMEOUT, await_audio(&self.replication, call, node)).await;
        tracing::debug!(%call, node, ?audio, "the trial of a path has its verdict");
        if matches!(audio, Ok(AudioOutcome::Arrived { .. })) {
            Finding::HeardAt(node, call.clone())
        } else {
            Finding::Inconclusive
        }
    }

    async fn move_affected(
        &self,
        affected: &BTreeSet<CallId>,
        proven: NodeId,
        goals: &watch::Receiver<Goal>,
    ) {
        let mut plan = Plan::default();
        for round in 0..MAX_ROUNDS {
            let mut calls = self.calls.list().await.unwrap_or_default();
            // The peer of a floating call may be unable to reach any other address.
            calls.retain(|call| {
                affected.contains(&call.id)
                    && call.reception != Reception::Flowing
                    && !call.is_floating
            });
            if calls.is_empty() || *goals.borrow() != Goal::Keep {
                return;
            }
            let mut gateways = self.other_gateways();
            // The other gateways may have lost the path too, and each offer to one of them would cost seconds.
            gateways.retain(|gateway| round > 0 || gateway.node == proven);
            self.offer_due(&calls, gateways, &mut plan).await;
            sleep(ROUND_PAUSE).await;
        }
    }

    /// Empty if a SIP thread does not respond.
    async fn call_paths(&self) -> Vec<CallPath> {
        let calls = self.calls.list().await.unwrap_or_default();
        calls
            .into_iter()
            .map(|call| CallPath {
                id: call.id,
                peer: call.peer,
                reception: call.reception,
                is_movable: call.mobility == Mobility::Movable && !call.is_floating,
            })
            .collect()
    }
}
