//! An INVITE without any response. Its silence is the trunk's failure, unless only this gateway has lost its path there.
//!
//! Another gateway then repeats the INVITE with the same `Call-ID`, From tag and `CSeq`. If only the responses were lost, the
//! carrier sees a merged request (RFC 3261 §8.2.2.2), and does not ring the callee again.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call::Output;
use tandem_model::ReasonCode;
use tandem_sip_proto::{Endpoint, Flow, Refused, RefusedBy};
use tokio::sync::oneshot;

use super::{Outbound, Stage};
use crate::call::node::LocalNode;
use crate::command::CallCommand;
use crate::outbound::silent_invite::SilentInvite;
use crate::services::Services;
use crate::slot::Slot;
use crate::trunks::path_probes::{is_silence, unanswered};

/// A server sends 100 within 200 ms (RFC 3261 §17.2.1). The verdict is then there before a route set leaves the trunk.
const SUSPICIOUS_SILENCE: Duration = Duration::from_millis(500);

/// The present trunk of a call, while it has not responded.
pub(super) struct SilentTrunk {
    targets: Vec<Flow>,
    /// When the first INVITE was sent to it.
    since: Instant,
    /// Set once the silence is suspicious. Dropping it ends the task that waits for another gateway.
    watch: Option<oneshot::Sender<()>>,
}

impl SilentTrunk {
    pub(super) fn new(targets: Vec<Flow>, since: Instant) -> Self {
        Self {
            targets,
            since,
            watch: None,
        }
    }
}

impl Outbound {
    /// When the last target has been silent for long enough to check the path. An earlier one just has a successor.
    pub(super) fn suspicious_at(&self) -> Option<Instant> {
        self.silent.as_ref().filter(|one| one.watch.is_none())?;
        let Stage::Calling(uac) = &self.stage else {
            return None;
        };
        let silence = uac.silence().filter(|one| one.is_last_target)?;
        Some(silence.since + SUSPICIOUS_SILENCE)
    }

    /// Has the path checked once the silence is suspicious, and for as long as it lasts. [`CallCommand::PathLost`] follows if
    /// another gateway can repeat the INVITE.
    pub(in crate::call) fn check_silence(&mut self, slot: Slot, node: LocalNode<'_>, now: Instant) {
        if self.suspicious_at().is_none_or(|at| now < at) {
            return;
        }
        let invite = self.silent_invite(node);
        let (watch, ended) = oneshot::channel();
        if let Some(silent) = &mut self.silent {
            silent.watch = Some(watch);
        }
        let Some(invite) = invite else { return };
        let chooser = Arc::clone(node.services.outbound.trunk_chooser());
        let request = self.can_change_gateway.then(|| self.request.clone());
        let sender = node.command_sender.clone();
        node.services.ringer.spawn_for_call(async move {
            tokio::select! {
                biased;
                _ = ended => {}
                () = invite.await_detour(request.as_ref(), &chooser) => CallCommand::PathLost.post(slot, &sender),
            }
        });
    }

    /// Gives the INVITE up, unless a response has arrived meanwhile. Its refusal then leads to the other gateway.
    pub(in crate::call) fn handle_lost_path(&mut self, endpoint: &mut Endpoint, now: Instant) {
        let is_watched = self.silent.as_ref().is_some_and(|one| one.watch.is_some());
        if let Some(uac) = self.invite().filter(|_| is_watched) {
            uac.abandon(endpoint, now);
        }
    }

    /// Has the path checked after an INVITE has failed without any response. Returns that INVITE if another gateway may
    /// repeat it.
    pub(super) fn take_silent_invite(
        &mut self,
        refused: &Refused,
        node: LocalNode<'_>,
    ) -> Option<SilentInvite> {
        let invite = self.silent_invite(node);
        self.silent = None;
        let invite = invite
            .filter(|_| matches!(refused.cause, RefusedBy::Failure(why) if is_silence(why)))?;
        invite.suspect(node.services.outbound.carriers());
        self.can_change_gateway.then_some(invite)
    }

    /// `None` after a response, and if no other gateway could do better.
    fn silent_invite(&self, node: LocalNode<'_>) -> Option<SilentInvite> {
        let silent = self.silent.as_ref()?;
        let dial = &self.request.dial;
        if dial.phones.is_some() || !node.services.outbound.carriers().checks_paths() {
            return None;
        }
        let locals = self.resolver.locals();
        // A transfer may name another host than the trunk's.
        let trunk = dial
            .trunk_id
            .as_ref()
            .filter(|_| dial.own.request_uri.is_none());
        let suspicion = |flow: &Flow| unanswered(*flow, self.request.call.project(), trunk, locals);
        Some(SilentInvite {
            suspicions: silent.targets.iter().filter_map(suspicion).collect(),
            since: silent.since,
        })
    }

    /// Whether the carrier refuses a repeated INVITE because it has the first one too, whose responses are lost. A server that
    /// takes the second for a request within the call answers 491 or 500 in place of 482 (RFC 3261 §12.2.2, §14.2).
    pub(super) fn is_merged(&self, refused: &Refused) -> bool {
        self.is_repeated && matches!(refused.status, 482 | 491 | 500)
    }

    /// Blames the peer for a timeout before any response, because no callee is known to have rung. Over a lost path, an answer
    /// could not have arrived either.
    pub(in crate::call) fn blame_silence(&self, output: &mut Output, services: &Services) {
        if let Output::Cancel(reason) | Output::Release(reason) = output {
            *reason = self.reason_of_timeout(*reason, services);
        }
    }

    fn reason_of_timeout(&self, reason: ReasonCode, services: &Services) -> ReasonCode {
        let is_timeout = matches!(reason, ReasonCode::NoAnswer | ReasonCode::MaxDuration);
        // The call may be between two trunks.
        let failure = self.failure.as_ref().map(|why| why.reason);
        let is_lost = |peer: &IpAddr| services.outbound.carriers().is_lost(*peer);
        let is_silent = self.silent.is_some()
            || failure == Some(ReasonCode::TrunkSilent)
            || (reason == ReasonCode::NoAnswer
                && failure.is_none()
                && self.addresses.iter().any(is_lost));
        match &self.request.dial.phones {
            _ if !is_timeout || !is_silent => reason,
            Some(_) => ReasonCode::PhoneSilent,
            None => ReasonCode::TrunkSilent,
        }
    }
}
