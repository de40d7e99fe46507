//! Moves the calls whose peers this gateway no longer reaches, if another gateway does.
//!
//! [`Carriers`](tandem_outbound::Carriers) finds a path on which no SIP passes. If only the audio is lost,
//! [`PathMonitor`](tandem_failover::PathMonitor) decides when to try a call at another gateway, and which one.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tandem_consensus::NodeId;
use tandem_dispatch::carrier_paths::{LostPath, Symptom, Verdict};
use tandem_failover::{CallPath, Outage, Reception};
use tandem_model::CallId;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::{Goal, Offering};
use crate::hand_over::audio::await_audio;
use crate::hand_over::plan::Plan;
use crate::hand_over::{AudioOutcome, LocalCall, Mobility, MoveAttempt, OfferOutcome};

/// How long the new gateway of a trial may take for its verdict, which is normally due after a second.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(5);
/// How often the affected calls are offered. Some may be busy at first, or find the first gateway full.
const MAX_ROUNDS: usize = 8;
/// The rounds for which calls wait for their floating address to leave, which spares their peers a re-INVITE.
const FLOATING_ROUNDS: usize = 2;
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
    pub(super) async fn watch_losses(&self, goals: watch::Receiver<Goal>) {
        let carriers = self.replication.carriers();
        let mut paths = carriers.watch_paths();
        let mut known = BTreeSet::new();
        let mut leaving = FuturesUnordered::new();
        let mut stop = goals.clone();
        loop {
            let mut lost = carriers.lost_paths();
            lost.retain(|path| path.symptom == Symptom::NoResponse);
            let former = std::mem::replace(&mut known, lost.iter().map(|path| path.peer).collect());
            lost.retain(|path| !former.contains(&path.peer));
            leaving.extend(lost.into_iter().map(|path| self.leave_path(path, &goals)));
            tokio::select! {
                _ = paths.changed() => {}
                Some(()) = leaving.next() => {}
                _ = stop.wait_for(|goal| matches!(goal, Goal::Stop { .. })) => break,
            }
        }
        while leaving.next().await.is_some() {}
    }

    /// Also moves the calls whose audio still arrives: their peer may not hear them, and their BYE would be lost.
    async fn leave_path(&self, path: LostPath, goals: &watch::Receiver<Goal>) {
        let carriers = self.replication.carriers();
        let calls = self.calls.list().await.unwrap_or_default();
        let needs_address = |call: &LocalCall| {
            call.is_floating && call.peer != path.peer && call.reception == Reception::Flowing
        };
        if !calls.iter().any(needs_address) {
            carriers.allow_address_move(path.peer);
        }
        let is_affected = |call: &LocalCall| call.peer == path.peer && carriers.is_lost(path.peer);
        self.move_affected(is_affected, path.witness, goals).await;
    }

    /// Returns when the node stops and the moves under way have their outcomes.
    pub(super) async fn watch_stalls(&self, mut goals: watch::Receiver<Goal>) {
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
        let finding = self.run_trials(outage.trials(), examined).await;
        let affected = outage.affected(&self.call_paths().await);
        let calls = affected.len();
        match finding {
            Finding::HeardAt(node, trial) if calls > 0 => {
                tracing::warn!(
                    node,
                    calls,
                    "another gateway hears a peer that this one does not: moving its calls"
                );
                if let Some(call) = examined.iter().find(|call| call.id == trial) {
                    let carriers = self.replication.carriers();
                    carriers.note_audio_loss(call.peer, call.id.project(), node);
                }
                // Floating calls stay, because their audio also stops whenever their address moves.
                let is_affected = |call: &LocalCall| {
                    affected.contains(&call.id)
                        && call.reception != Reception::Flowing
                        && !call.is_floating
                };
                self.move_affected(is_affected, node, goals).await;
            }
            Finding::Unreachable if calls > 0 => {
                tracing::warn!(
                    calls,
                    "a peer has fallen silent, and does not answer another gateway either"
                );
            }
            Finding::HeardAt(..) | Finding::Unreachable | Finding::Inconclusive => {}
        }
    }

    async fn run_trials(&self, trials: &[Vec<CallId>], examined: &[CallPath]) -> Finding {
        for candidates in trials {
            if let Some(call) = examined.iter().find(|call| candidates.contains(&call.id)) {
                match self.replication.carriers().verdict(call.peer).await {
                    Verdict::Open => {}
                    // All its calls move anyway, or none would gain by that.
                    Verdict::Lost | Verdict::CarrierDown => continue,
                }
            }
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
        is_affected: impl Fn(&LocalCall) -> bool,
        proven: NodeId,
        goals: &watch::Receiver<Goal>,
    ) {
        let mut plan = Plan::default();
        for round in 0..MAX_ROUNDS {
            let mut calls = self.calls.list().await.unwrap_or_default();
            calls.retain(&is_affected);
            if calls.is_empty() || *goals.borrow() != Goal::Keep {
                return;
            }
            let nodes = self.replication.nodes();
            let awaits_address = round < FLOATING_ROUNDS && nodes.yields_floating_ips();
            // The plan would otherwise let them wait for as long as a cloud takes to move an address.
            if !awaits_address && !nodes.held_ips().is_empty() {
                calls.iter_mut().for_each(|call| call.is_floating = false);
            }
            calls.retain(|call| !call.is_floating);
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
