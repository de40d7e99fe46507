//! Confines a panic to the call that has caused it.
//!
//! Every input reaches its call through `CallContext::try_with_call`, which catches the panic. The call's state may then
//! be inconsistent, so the call is ended with `internal` by the shortest way that works. Its copy is removed as at any
//! other end, so no standby continues it.

use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::{Dialog, DialogClient, DialogRequest, Flow, Method, Reply, SavedDialog};
use tandem_tasks::contain_panic;
use tracing::Span;

use super::failover::{fence, hand_over};
use super::{CallContext, LiveCall, Side};
use crate::panic_throttle::{Culprit, PANIC_STATUS};
use crate::pending_byes::PendingBye;
use crate::record;
use crate::sip::headers;
use crate::stats::count_attempt;

impl LiveCall {
    /// Ends a call that has panicked on this thread, or whose media leg has.
    #[cold]
    pub(super) fn end_after_panic(&mut self, cx: &mut CallContext<'_>) {
        let is_first = !self.has_panicked;
        self.note_panic(cx);
        if self.closing.is_some() {
            return self.finish(None, cx);
        }
        let is_ending = is_first
            && self.has_success_status()
            && contain_panic(|| self.hang_up_in_order(cx)).is_some();
        if !is_ending {
            self.abort(cx);
        }
    }

    /// Runs one step of a call's release, so that a panic in it does not keep the other steps from freeing their resources.
    pub(super) fn clean_up<T>(
        &mut self,
        cx: &mut CallContext<'_>,
        step: impl FnOnce(&mut Self, &mut CallContext<'_>) -> T,
    ) -> Option<T> {
        let output = contain_panic(|| step(self, cx));
        if output.is_none() {
            self.note_panic(cx);
        }
        output
    }

    /// Counts only the first panic of a call, because later ones are mostly its consequences.
    #[cold]
    fn note_panic(&mut self, cx: &CallContext<'_>) {
        if std::mem::replace(&mut self.has_panicked, true) {
            return;
        }
        tracing::error!(call = %self.id, "a call has panicked: it ends, and the others continue");
        let culprit = Culprit {
            project: self.id.project(),
            api_key: self.profile().api_key(),
            peer: self.peer.flow().peer.ip(),
        };
        cx.shared.panics().count(culprit, cx.now);
    }

    /// The state machine cannot tell this after a panic, because it may be ahead of the messages.
    fn has_success_status(&self) -> bool {
        (200..300).contains(&self.final_status)
    }

    /// Ends an answered call like any other: its BYE waits for the ACK (RFC 3261 §15), and while another node may have
    /// taken the call over.
    fn hang_up_in_order(&mut self, cx: &mut CallContext<'_>) {
        self.script.stop();
        // The panic may have swallowed an output, such as the release of a call that counts as over.
        if !cx.calls.awaits_first_ack(&self.side) {
            let ends_at = self.state_machine.ends_at();
            self.state_machine = self
                .side
                .active_state_machine(ends_at, self.peer.flow(), cx);
        }
        hand_over::end(self, ReasonCode::Internal, cx);
    }

    /// Ends the call at once, without its state machine.
    fn abort(&mut self, cx: &mut CallContext<'_>) {
        if self.closing.is_some() {
            return self.finish(None, cx);
        }
        if !self.has_success_status() || self.failover.may_end_at_once(&self.id, cx.services) {
            self.clean_up(cx, Self::send_plain_end);
        }
        fence::drop_call(self, ReasonCode::Internal, cx);
    }

    /// Sends BYE, CANCEL or a refusal without the custom header fields, which may be what has panicked.
    fn send_plain_end(&mut self, cx: &mut CallContext<'_>) {
        if self.has_success_status() {
            if let Some(dialog) = self.side.dialog().cloned() {
                let requests = |token| self.requests.successor(token);
                cx.send_plain_bye(&self.id, dialog, ReasonCode::Internal, requests);
            }
        } else if let Side::Outbound(outbound) = &mut self.side {
            if outbound.cancel(&[], cx.services, cx.endpoint, cx.now) {
                self.final_status = 487;
            }
        } else if let (Some(invite), 0) = (self.side.received_invite(), self.final_status) {
            let tag = self.side.local_tag();
            let reason = headers::reason(PANIC_STATUS, ReasonCode::Internal);
            let reply = Reply::new(PANIC_STATUS)
                .to_tag(&tag)
                .header("Reason", &reason);
            cx.endpoint.respond(invite, &reply, cx.now);
            self.final_status = PANIC_STATUS;
        }
    }
}

impl CallContext<'_> {
    /// Cleans up after a panic in the steps that lead to a call, before the table has it. Ports are freed by their guards.
    /// Returns whether the call had a record, which is now complete.
    #[cold]
    pub(super) fn undo_set_up(&mut self, id: &CallId, culprit: Culprit<'_>) -> bool {
        tracing::error!(call = %id, "a call has panicked before it began, and the others continue");
        self.shared.panics().count(culprit, self.now);
        self.services.usage.cancel(id);
        let mut has_record = false;
        let calls = self.services.plane.calls();
        calls.end(id, tandem_telemetry::now(), |entry| {
            record::ended(entry, PANIC_STATUS, ReasonCode::Internal, None);
            count_attempt(entry);
            has_record = true;
        });
        has_record
    }

    /// Sends a BYE that needs nothing of its call but the dialog. `requests` gets the token of the BYE.
    fn send_plain_bye(
        &mut self,
        call: &CallId,
        dialog: Dialog,
        reason: ReasonCode,
        requests: impl FnOnce(u64) -> DialogClient,
    ) {
        let bye = DialogRequest {
            method: Method::Bye,
            headers: headers::with_reason(Vec::new(), headers::reason(200, reason)),
            body: None,
        };
        let token = self.byes.next_token();
        let pending = PendingBye::new(call.clone(), dialog, requests(token), None, Span::none());
        self.byes.send(token, pending, bye, self.endpoint, self.now);
    }

    /// Sends a BYE in a dialog that another process has saved.
    pub(super) fn hang_up_saved(
        &mut self,
        call: &CallId,
        dialog: SavedDialog,
        flow: Flow,
        reason: ReasonCode,
    ) {
        let dialog = dialog
            .resume(flow)
            .with_refused_networks(self.endpoint.refused_networks());
        self.send_plain_bye(call, dialog, reason, |token| {
            DialogClient::new(token, None, rand::random())
        });
    }
}
