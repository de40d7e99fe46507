//! Passes inputs to a call's state machine, and carries out its outputs.
//!
//! The state machine is `tandem_call::Call`. The *parts* of a call are the other fields of `LiveCall`, such as its
//! media and its session timer. A handler passes an event to a part or to the state machine, and then calls `drive`.
//! That takes the state machine's outputs first, then the responses of a callee, then the actions of the call's script,
//! until nothing is left. It does nothing while failover holds the call back.
//!
//! A call ends in two steps. `release` frees its resources and closes its media leg. `finish` completes its record when
//! the leg has reported its statistics.

use std::time::Instant;

use tandem_call::{CallStatus, Input, Output, PinPrompt};
use tandem_call_log::{CallEvent, CallRecord, CallState};
use tandem_model::{
    AnsweredBy, DtmfMethod, ProjectId, ReasonCode, RuleExit, SpeechEvent, StatusEvent, attribute,
};
use tandem_registrar_io::phones::DialogState;
use tandem_rtp_io::LegReport;
use tandem_tasks::{contain_panic, escalate_panic, fail_point};
use tandem_telemetry::instruments;
use tandem_twiml::Action;

use super::failover::{fence, save};
use super::inbound::continuation;
use super::media::trace;
use super::outbound::{early_media, responses};
use super::room::{conference, redispatch};
use super::wait::fallback_call;
use super::{CallContext, LiveCall, Side, failover, recording, ringing, script, wait};
use super::{beep, machine, next_hop, transfer};
use crate::command::ReferOutcome;
use crate::forwarders::media_cookie;
use crate::record;
use crate::services::Services;
use crate::sip::headers;
use crate::stats::{count_application, count_attempt};

impl LiveCall {
    /// Passes an input to the state machine, and carries out the outputs.
    pub(crate) fn feed(&mut self, input: Input, cx: &mut CallContext<'_>) {
        self.handle_input(input, cx.now);
        self.drive(cx);
    }

    /// Ends the call with BYE, CANCEL or a refusal, whichever its state allows.
    pub(crate) fn end(&mut self, reason: ReasonCode, cx: &mut CallContext<'_>) {
        self.feed(Input::HangupRequested(reason), cx);
    }

    /// Continues at the rule that is the fallback of the call's phones. `None` if that cannot take the call.
    pub(super) fn continue_unanswered(&mut self, cx: &mut CallContext<'_>) -> Option<Input> {
        continuation::take_exit(self, RuleExit::Unanswered, cx).ok()
    }

    /// Passes an input to the state machine. [`Self::drive`] must follow.
    pub(super) fn handle_input(&mut self, input: Input, now: Instant) {
        if matches!(input, Input::Digit(_)) {
            // The key may be part of a PIN or of a card number.
            tracing::debug!(call = %self.id, input = %"Digit", "a call gets an input");
        } else {
            tracing::debug!(call = %self.id, ?input, "a call gets an input");
        }
        self.parts.agent.follow(&input, now);
        self.state_machine.handle_input(input, now);
    }

    /// Passes on the inputs that a part has returned, if any. [`Self::drive`] must follow.
    pub(super) fn handle_inputs(&mut self, inputs: impl IntoIterator<Item = Input>, now: Instant) {
        for input in inputs {
            self.handle_input(input, now);
        }
    }

    /// Carries out the outputs of the call until there are none, then sets its timer.
    pub(super) fn drive(&mut self, cx: &mut CallContext<'_>) {
        // A lease is the time for which this node knows that its calls are still its own. Without one, another node may
        // have taken the call over. The outputs stay queued until that is known.
        if self.is_finished
            || self
                .failover
                .awaits_lease(&self.id, self.slot, cx.failover, cx.services, cx.now)
        {
            return;
        }
        // The call is being handed to another process, and only one process may act in its dialog.
        if self.failover.is_frozen() {
            return;
        }
        failover::advance(self, cx);
        if self.closing.is_none() {
            let transferred = self
                .parts
                .transfer
                .advance(&self.media, cx.services, cx.now);
            let dialled = ringing::advance(self, cx);
            self.handle_inputs(transferred.into_iter().chain(dialled), cx.now);
        }
        self.follow_refer(cx);
        while !self.is_finished {
            // Outputs come first: the state machine must be drained before it gets the next response of a callee.
            if let Some(mut output) = fence::next_output(self, cx) {
                if let Side::Outbound(outbound) = &mut self.side {
                    outbound.blame_silence(&mut output, cx.services);
                    if outbound.defer_end(&output) {
                        continue;
                    }
                }
                let input = self.carry_out(output, cx);
                self.handle_inputs(input, cx.now);
            } else if self.failover.is_suspended() {
                return;
            } else if let Some(inputs) = responses::next_inputs(self, cx) {
                self.handle_inputs(inputs, cx.now);
            } else if script::may_run(self)
                && let Some(action) = self.script_runner(cx.node(), cx.now).poll_action()
            {
                let input = self.carry_out_action(action, cx);
                self.handle_inputs(input, cx.now);
            } else {
                self.participant.share_pause(&mut self.script, cx.services);
                return self.settle(cx);
            }
        }
    }

    /// Carries out one action of the script. Returns the resulting input.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "`ScriptRunner::carry_out` names every action"
    )]
    fn carry_out_action(&mut self, action: Action, cx: &mut CallContext<'_>) -> Option<Input> {
        fail_point("script", &self.id);
        match action {
            Action::Dial(dial) => return ringing::dial::begin(self, &dial, cx),
            Action::CancelDial => return Some(ringing::dial::leave(self, cx)),
            Action::Continue(name) => return Some(continuation::redirect(self, name, cx)),
            Action::LeaveMenu(key) => return Some(continuation::leave_menu(self, key, cx)),
            Action::Refer(refer) => self.refer(&refer, cx),
            Action::Ringback(rings) => ringing::dial::set_ringback(&self.media, rings, cx.services),
            Action::JoinConference(name, role) => conference::join(self, &name, role, cx),
            Action::LeaveConference => conference::leave(self, cx),
            Action::SendKeys(keys) => self.send_keys(&keys, cx),
            Action::Screen(is_screened) => self.screen(is_screened, cx.services),
            Action::Attend(is_attended) => {
                self.hold.set_attended(is_attended);
                return Some(Input::SuspendWait(is_attended));
            }
            start @ Action::StartRecording(..) => {
                let is_paused = self.participant.is_recording_paused(cx.services);
                self.script.follow_pause(is_paused);
                return self.script_runner(cx.node(), cx.now).carry_out(start);
            }
            own => return self.script_runner(cx.node(), cx.now).carry_out(own),
        }
        None
    }

    fn screen(&mut self, is_screened: bool, services: &Services) {
        tracing::debug!(call = %self.id, is_screened, "the screening of a callee begins or ends");
        self.hold.set_screened(is_screened);
        if !is_screened {
            self.participant
                .set_attributes(&[(attribute::ACCEPTED, "true")], services);
        }
    }

    /// Follows up on whatever an event may have changed, so that no handler has to remember it.
    fn settle(&mut self, cx: &mut CallContext<'_>) {
        self.media
            .find_host(self.id.project(), self.slot, self.peer.flow(), cx.node());
        if self.is_answered() {
            self.peer
                .find_addresses(self.id.project(), self.side.dialog(), self.slot, cx.node());
            next_hop::look_up(&mut self.sip(), cx.node());
            self.peer
                .identify_phone(self.side.dialog(), &self.info, None, cx.services);
        }
        self.follow_hold(cx);
        // Before `save_answer`, which may make this later save needless.
        self.save_soon(cx.failover, cx.services, cx.now);
        // The saved copy still shows the call as ringing, so a node that took over now would end it.
        if self.is_answered() && self.failover.is_saved_as_ringing() {
            save::save_answer(self, cx);
        }
        self.set_timer(cx);
    }

    /// Takes a change in the speech of the call's room. It changes nothing but the record and a timer, and comes every second,
    /// so the call is not driven.
    pub(super) fn handle_speech(&mut self, event: SpeechEvent, cx: &mut CallContext<'_>) {
        if self.closing.is_some() {
            return;
        }
        let mut agent = std::mem::take(&mut self.parts.agent);
        let needs_saving = agent.handle_speech(event, self.profile(), cx.node(), cx.now);
        self.parts.agent = agent;
        if needs_saving {
            self.save_soon(cx.failover, cx.services, cx.now);
        }
        // A call that failover holds back has no timer until it is driven again.
        if self.deadline.is_some() {
            self.set_timer(cx);
        }
    }

    /// Takes the result of the check whether an agent that seems silent is placing a transfer.
    pub(crate) fn handle_silence_check(&mut self, is_transferring: bool, cx: &mut CallContext<'_>) {
        if self
            .parts
            .agent
            .handle_check(is_transferring, &self.id, cx.services, cx.now)
            && self
                .profile()
                .wait_policy()
                .is_some_and(|policy| policy.silence.is_some())
        {
            self.handle_input(Input::AgentSilent, cx.now);
        }
        self.drive(cx);
    }

    fn set_timer(&mut self, cx: &mut CallContext<'_>) {
        let is_transferring = self.parts.transfer.is_active();
        if self.hold.reported().is_some()
            || is_transferring
            || self.info.sensitive_inputs.is_active()
        {
            self.parts.agent.excuse();
        }
        // A released call only waits for the last report of its media leg, and needs no timer.
        let next = self.poll_timeout().filter(|_| self.closing.is_none());
        cx.calls.set_deadline(self.slot, &mut self.deadline, next);
    }

    /// Carries out one output. Returns the resulting input, if it is known at once.
    pub(super) fn carry_out(&mut self, output: Output, cx: &mut CallContext<'_>) -> Option<Input> {
        if matches!(output, Output::CheckPin(_)) {
            // This output has the PIN in clear.
            tracing::debug!(call = %self.id, output = %"CheckPin", "a call carries out an output");
        } else {
            tracing::debug!(call = %self.id, ?output, "a call carries out an output");
        }
        match output {
            Output::Ring => {
                if let Side::Inbound(inbound) = &mut self.side {
                    inbound.ring(self.peer.flow(), cx.endpoint, cx.now);
                    self.parts
                        .details
                        .note_ringing(&self.id, cx.services, |_| {});
                    self.report_status(StatusEvent::Ringing, cx.services);
                }
            }
            Output::Enter => return continuation::enter(self, cx),
            Output::Answer => self.answer(cx),
            Output::Refuse { status, reason } => self.refuse(status, reason, cx),
            Output::Hangup(reason) => {
                fail_point("hang-up", &self.id);
                self.send_bye(reason, cx);
            }
            Output::Play(prompt) => self.play_pin_prompt(prompt, cx),
            Output::CheckPin(pin) => {
                return Some(Input::PinChecked(self.check_pin(pin.as_deref(), cx)));
            }
            Output::Status(status) => self.set_status(status, cx),
            Output::BeginWait => wait::begin(self, cx),
            Output::EndWait => wait::end(self, cx),
            Output::FallBack => wait::fall_back(self, cx),
            Output::AbandonAgent => wait::abandon_agent(self, cx),
            Output::Invite => {
                self.open_leg(cx);
                if let Side::Outbound(outbound) = &mut self.side {
                    let participant = self.participant.id().cloned();
                    outbound.send_invite(
                        self.slot,
                        participant,
                        &self.media,
                        cx.services,
                        cx.endpoint,
                        cx.now,
                    );
                }
            }
            Output::Cancel(reason) => self.cancel(reason, cx),
            Output::RingCallees => return ringing::ring_callees(self, cx),
            Output::StopCallees => ringing::stop_callees(self.slot, cx),
            Output::ReportOutcome => {
                if let Side::Outbound(outbound) = &mut self.side {
                    outbound.report_outcome();
                }
            }
            Output::StartEarly => {
                self.media.start_early(cx.services);
                early_media::begin(&mut self.sip(), cx.services);
            }
            Output::Start => {
                self.media.start_answered(cx.services);
                early_media::end(&mut self.sip(), cx.services);
                self.remember_answer(cx.now, cx.services);
                cx.ringing.report_connected(
                    self.profile(),
                    self.participant.id().cloned(),
                    cx.services,
                );
            }
            Output::SendDtmf => {
                if let Side::Outbound(outbound) = &self.side {
                    if self.profile().dtmf_method() != DtmfMethod::Info {
                        return outbound.send_dtmf(&self.media, cx.services);
                    }
                    self.parts
                        .info_keys
                        .queue(&outbound.request().dial.dtmf, cx.now);
                }
            }
            Output::Release(reason) => self.release(reason, cx),
        }
        None
    }

    fn play_pin_prompt(&mut self, prompt: PinPrompt, cx: &CallContext<'_>) {
        // The former room of a call that continues at another rule would hear its PIN, and record it.
        redispatch::leave_room(self, cx.services);
        // So would the recordings and listeners of the leg itself, which outlast that room.
        let is_secret = prompt != PinPrompt::Joining || self.info.sensitive_inputs.is_active();
        self.media.with_leg(cx.services, |media, leg| {
            media.set_sensitive(leg, is_secret)
        });
        self.script.forget_early_keys();
        self.media.play(prompt, cx.node());
    }

    fn cancel(&mut self, reason: ReasonCode, cx: &mut CallContext<'_>) {
        let is_completed_elsewhere = reason == ReasonCode::AnsweredElsewhere
            || self.parts.cause.inherited(cx.now).is_completed_elsewhere;
        let fields = self.closing_fields(cx.services, cx.now);
        let fields = headers::for_cancel(fields, is_completed_elsewhere);
        if let Side::Outbound(outbound) = &mut self.side
            && outbound.cancel(&fields, cx.services, cx.endpoint, cx.now)
        {
            // The call is released without waiting for the callee's response, which is normally 487 (RFC 3261 §9.2).
            // A timeout counts as 408 (RFC 3261 §8.1.3.1).
            self.final_status = if reason == ReasonCode::TrunkSilent {
                408
            } else {
                487
            };
        }
    }

    fn set_status(&mut self, status: CallStatus, cx: &mut CallContext<'_>) {
        if status == CallStatus::Active {
            for part in self.parts.iter_mut() {
                part.handle_active(cx.now);
            }
            // First, so that no greeting is released for a peer that has answered on hold.
            self.follow_hold(cx);
        }
        self.participant
            .set_attributes(&[(attribute::CALL_STATUS, status.as_str())], cx.services);
        if status == CallStatus::Ringing {
            cx.services.plane.calls().tell(&self.id, CallEvent::Rings);
        }
        if let (CallStatus::Active, Side::Outbound(outbound)) = (status, &mut self.side) {
            outbound.report_active();
        }
        // Not at the answer: the tones of a PIN must not be recorded.
        if status == CallStatus::Active {
            // A take-over has lost the beginning of the greeting, so any result would be a guess.
            if self.parts.details.is_resumed() && machine::is_pending(self.profile(), cx.services) {
                machine::report(self, AnsweredBy::Unknown, cx.services);
            }
            recording::begin(self.profile(), cx.node(), cx.siprec, cx.now);
            if !machine::delays_script(self.profile(), cx.services) {
                self.script.handle_active();
            }
        }
    }

    /// Sends keys to the peer, in the way that its trunk asks for. [`Self::drive`] must follow.
    pub(super) fn send_keys(&mut self, keys: &str, cx: &CallContext<'_>) {
        // Before the answer, there is no dialog for an INFO.
        if self.is_answered() && self.profile().dtmf_method() == DtmfMethod::Info {
            self.parts.info_keys.queue(keys, cx.now);
        } else {
            self.media.play_keys(keys, cx.services);
        }
    }

    /// Opens the media leg, once.
    pub(super) fn open_leg(&mut self, cx: &CallContext<'_>) {
        if self.media.awaits_leg() {
            let options = self.profile().media_options();
            self.media.set_dtmf_method(self.profile().dtmf_method());
            let cookie = media_cookie(self.slot, cx.command_sender);
            self.media
                .open_leg(&options, cookie, self.peer.flow(), cx.services);
            if self.info.sensitive_inputs.is_active() {
                self.media
                    .with_leg(cx.services, |media, leg| media.set_sensitive(leg, true));
            }
        }
    }

    /// Starts or stops the music, and shows a change of the hold state in the room, in the record and by webhook.
    pub(super) fn follow_hold(&mut self, cx: &CallContext<'_>) {
        if let Some(leg) = self.media.leg()
            && let Some(playing) = self.hold.poll_music(self.parts.hold_music.is_playing())
        {
            let policy = self.profile().wait_policy();
            let music = self.hold.music(
                &playing,
                policy,
                &self.id,
                &self.info.residency,
                self.slot,
                cx.node(),
            );
            cx.services.media.set_music(leg, music);
        }
        // Before the answer, `sendonly` is early media.
        if !self.is_answered() || !self.participant.exists() {
            return;
        }
        if let Some(stream) = self.media.stream() {
            let changes = self.hold.follow_direction(stream.direction);
            if !changes.is_empty() {
                self.participant.set_attributes(&changes, cx.services);
            }
        }
        self.hold.report(&self.id, cx.services);
    }

    /// Records that the call was answered.
    pub(super) fn remember_answer(&mut self, now: Instant, services: &Services) {
        self.spans.answered();
        services.usage.answer(&self.id);
        self.profile()
            .report_dialog(DialogState::Confirmed, services);
        instruments::call_answered(now.elapsed() + (now - self.began));
        let answered = self.parts.details.now();
        let wall_time = tandem_telemetry::now();
        let flow = self.profile().flow;
        let operator = services.plane.catalog_of(ProjectId::DEFAULT);
        services.plane.calls().update(&self.id, |record| {
            record.state = CallState::Active;
            record.times.answered = Some(answered);
            // The wall clock may have been set while the call was ringing.
            record.set_clock(answered, wall_time);
            record.details.peer_kind = Some(record::peer_kind(record, flow, &operator));
            record.final_status = Some(200);
        });
        self.report_status(StatusEvent::Answered, services);
        self.parts.details.await_first_word(&self.media, services);
        beep::listen(self.profile(), &self.media, services);
        machine::listen(self.profile(), &self.media, services);
    }

    /// Releases the resources of an ended call. [`Self::finish`] follows when its media leg has reported its
    /// statistics.
    pub(super) fn release(&mut self, reason: ReasonCode, cx: &mut CallContext<'_>) {
        escalate_panic(|| self.release_parts(reason, cx));
    }

    /// Each step that reads the call's own state runs in [`Self::clean_up`], because that state may be broken. The others
    /// change the tables of all calls.
    fn release_parts(&mut self, reason: ReasonCode, cx: &mut CallContext<'_>) {
        self.parts.details.note_end();
        let refined = self.clean_up(cx, |call, cx| {
            let reason = call
                .parts
                .agent
                .end_reason(reason, call.profile(), cx.services, cx.now);
            call.parts.agent.finish(&call.id, cx.services, cx.now);
            reason
        });
        let reason = refined.unwrap_or(reason);
        self.failover
            .end(&self.id, reason, self.slot, cx.failover, cx.services);
        self.clean_up(cx, |call, cx| cx.siprec.end(&call.id, cx.endpoint, cx.now));
        self.clean_up(cx, |call, cx| {
            fail_point("release", &call.id);
            // A call that goes on at another gateway has not ended for its application.
            let is_reported_here =
                reason != ReasonCode::TakenOver && !call.failover.is_reported_elsewhere();
            if let Some(recording) = call.script_runner(cx.node(), cx.now).end(is_reported_here) {
                call.status_callbacks.set_recording(recording);
            }
        });
        self.clean_up(cx, |call, cx| fallback_call::end(call, reason, cx));
        self.clean_up(cx, |call, cx| ringing::end(call, reason, cx));
        fail_point("call-table", &self.id);
        cx.calls.set_deadline(self.slot, &mut self.deadline, None);
        cx.calls.release(self.slot, &self.id);
        cx.services.usage.end(&self.id);
        self.clean_up(cx, |call, cx| transfer::end(call, reason, cx));
        let referrer = self.clean_up(cx, |call, cx| match &mut call.side {
            Side::Inbound(inbound) => {
                if let Some(invite) = inbound.invite.take() {
                    cx.calls.end_ack_wait(invite);
                }
                None
            }
            Side::Outbound(outbound) => {
                let referrer = outbound.take_referrer();
                outbound.end(reason);
                referrer
            }
        });
        self.clean_up(cx, |call, cx| {
            call.parts.outgoing_data.fail(
                "the call has ended",
                &call.id,
                &call.participant,
                cx.services,
            );
            call.parts
                .details
                .keep_attributes(&call.participant, cx.services);
        });
        self.clean_up(cx, |call, cx| {
            call.participant
                .depart(&call.side, call.final_status, reason, cx.services);
        });
        self.closing = Some(reason);
        // Without a leg no statistics will arrive, so the record is complete now.
        if !self.media.close(cx.services) {
            self.finish(None, cx);
        }
        // The referrer must get a final NOTIFY even if this call has ended without a final response.
        if let Some((referrer, status)) = referrer.flatten() {
            ReferOutcome::failed(status, reason).post(referrer, cx.command_sender);
        }
    }

    /// Removes a released call and completes its record.
    pub(super) fn finish(&mut self, report: Option<LegReport>, cx: &mut CallContext<'_>) {
        if std::mem::replace(&mut self.is_finished, true) {
            return;
        }
        let reason = self.closing.unwrap_or(ReasonCode::Internal);
        self.clean_up(cx, |call, cx| call.measure_end(reason, report, cx.services));
        escalate_panic(|| {
            cx.calls.remove(self.slot);
            cx.shared.remove_call(self.id.project(), cx.now);
            self.end_record(reason, report, cx);
        });
        tracing::debug!(call = %self.id, %reason, status = self.final_status, "a call ended");
    }

    /// Adds the end of the call to the metrics, its spans and its trace.
    fn measure_end(&mut self, reason: ReasonCode, report: Option<LegReport>, services: &Services) {
        let is_attempt = self.failover.is_attempt() || self.is_arriving();
        if is_attempt && !self.reports_end(reason) {
            instruments::call_withdrawn();
        } else {
            instruments::call_ended(reason.code(), self.final_status);
        }
        if let Some((report, mos)) = report.and_then(|report| Some((report, report.mos()?))) {
            instruments::call_jitter(std::time::Duration::from_micros(report.jitter_us));
            instruments::call_mos(mos);
        }
        if let Some(below) = report.and_then(|report| report.level_below) {
            instruments::call_level(below);
        }
        self.spans.ended(self.final_status, reason, report.as_ref());
        trace::ended(self.side.sip_call_id(), report.as_ref(), services);
    }

    /// A call that was taken over goes on at the other node, so its end is not reported here.
    fn reports_end(&self, reason: ReasonCode) -> bool {
        reason != ReasonCode::TakenOver
            && !self.is_arriving()
            && !self.failover.is_reported_elsewhere()
    }

    fn is_arriving(&self) -> bool {
        matches!(&self.side, Side::Outbound(outbound) if outbound.is_arriving())
    }

    fn end_record(
        &mut self,
        reason: ReasonCode,
        report: Option<LegReport>,
        cx: &mut CallContext<'_>,
    ) {
        let id = self.id.clone();
        let now = self.parts.details.note_end();
        let calls = cx.services.plane.calls();
        let is_flood = cx.edge.shares().remove(self.slot, Instant::now());
        if !self.reports_end(reason) {
            calls.hand_over(&id);
            return cx.calls.forget_ended(&id);
        }
        let complete = |entry: &mut CallRecord| {
            record::ended(entry, self.final_status, reason, report.as_ref());
            // A panic here would otherwise drop the record.
            contain_panic(|| self.complete_record(entry, report, cx.services));
        };
        if is_flood {
            calls.end_in_flood(&id, now, complete);
        } else {
            calls.end(&id, now, complete);
        }
    }

    /// Adds the details to the record of an ended call, counts it, and sends its last status callback.
    fn complete_record(
        &mut self,
        entry: &mut CallRecord,
        report: Option<LegReport>,
        services: &Services,
    ) {
        self.parts.details.finish(entry, report.as_ref());
        count_attempt(entry);
        count_application(entry, self.profile().application_name().as_deref());
        let policy = self.profile().voice_policy();
        if self.status_callbacks.has_url(policy.as_ref()) {
            self.status_callbacks.report(
                StatusEvent::Completed,
                policy.as_ref(),
                entry,
                &self.script.words(&self.side),
                services,
            );
        }
    }

    /// Sends the status callback for an event that the call's record has, if its rule or request asks for that.
    pub(super) fn report_status(&mut self, event: StatusEvent, services: &Services) {
        let policy = self.profile().voice_policy();
        if self.status_callbacks.has_url(policy.as_ref())
            && let Some(record) = services.plane.calls().get(&self.id)
        {
            self.status_callbacks.report(
                event,
                policy.as_ref(),
                &record,
                &self.script.words(&self.side),
                services,
            );
        }
    }

    /// The account's phone is no longer the peer of the call.
    pub(super) fn release_account(&mut self, services: &Services) {
        self.profile()
            .report_dialog(DialogState::Terminated, services);
        self.info.account = None;
        self.peer.forget_phone();
    }
}
