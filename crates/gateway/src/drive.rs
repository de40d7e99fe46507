//! Carries out the outputs of a call's state machine.

use std::net::SocketAddr;
use std::time::Instant;

use tandem_audio::Prompt;
use tandem_call::{CallStatus, Input, Output, PinPrompt};
use tandem_sip_trace::MediaFact;

use tandem_call_log::{CallEvent, CallState};
use tandem_coordination::phones::DialogState;
use tandem_model::ReasonCode;
use tandem_rooms::{Join, ParticipantKind, Replaces};
use tandem_rtp_io::{LegConfig, LegId, LegReport, Media};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_sip_proto::{DialogRequest, Endpoint, Method, Reliable};
use tandem_telemetry::instruments;

use crate::forwarders::{media_cookie, sink};
use crate::gateway::Gateway;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};
use crate::take_over::MAX_ENDED;
use crate::{headers, record};

impl Gateway {
    /// Passes an event to a call, and carries out the outputs.
    pub(crate) fn feed(&mut self, slot: Slot, input: Input, endpoint: &mut Endpoint, now: Instant) {
        if let Some(call) = self.calls.get_mut(slot) {
            call.state_machine.handle_input(input, now);
            self.drive(slot, endpoint, now);
        }
    }

    /// Carries out the outputs of a call until there are none, then sets its timer.
    pub(crate) fn drive(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        if self.awaits_lease(slot, now) {
            return;
        }
        self.resume_due(slot, endpoint, now);
        loop {
            while let Some(output) = self
                .calls
                .get_mut(slot)
                .and_then(|call| call.state_machine.poll_output())
            {
                let answer = self.carry_out(slot, output, endpoint, now);
                if let (Some(input), Some(call)) = (answer, self.calls.get_mut(slot)) {
                    call.state_machine.handle_input(input, now);
                }
            }
            let Some(inputs) = self.next_invite_inputs(slot, endpoint, now) else {
                break;
            };
            if let Some(call) = self.calls.get_mut(slot) {
                for input in inputs {
                    call.state_machine.handle_input(input, now);
                }
            }
        }
        self.find_media_host(slot);
        self.find_peer_addresses(slot);
        self.save_soon(slot, now);
        if let Some(call) = self.calls.get_mut(slot) {
            call.follow_hold(&self.services, &self.config);
            let of_invite = match &call.side {
                Side::Inbound(inbound) => {
                    let reliable = inbound.reliable.as_ref();
                    reliable.and_then(Reliable::poll_timeout)
                }
                Side::Outbound(outbound) => outbound.poll_timeout(),
            };
            let of_call = call.state_machine.poll_timeout();
            let transfer = call.transfer.as_ref();
            let of_transfer = transfer.and_then(|transfer| transfer.poll_timeout());
            let of_session = call.session.poll_timeout();
            let of_liveness = call.media.liveness.poll_timeout();
            let due = [of_call, of_invite, of_transfer, of_session, of_liveness];
            let next = due
                .into_iter()
                .flatten()
                .chain(call.failover.poll_timeout())
                .chain(call.announcement.poll_timeout())
                .min();
            let next = next.filter(|_| call.closing.is_none());
            self.deadlines
                .set(slot, std::mem::replace(&mut call.deadline, next), next);
        }
    }

    /// Carries out one output. Returns the resulting input, if it is known at once.
    fn carry_out(
        &mut self,
        slot: Slot,
        output: Output,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<Input> {
        match output {
            Output::Ring => self.ring(slot, endpoint, now),
            Output::Enter => return self.enter(slot),
            Output::Answer => self.answer(slot, endpoint, now),
            Output::Refuse { status, reason } => {
                self.refuse_call(slot, status, reason, endpoint, now)
            }
            Output::Hangup(reason) => self.hang_up(slot, reason, endpoint, now),
            Output::Play(prompt) => self.play(slot, prompt),
            Output::CheckPin(pin) => {
                return Some(Input::PinChecked(self.check_pin(slot, pin.as_deref())));
            }
            Output::Status(status) => self.set_status(slot, status, now),
            Output::BeginWait => self.set_waiting(slot, true),
            Output::EndWait => self.end_wait(slot, endpoint, now),
            Output::FallBack => self.fall_back(slot),
            Output::Invite => self.invite(slot, endpoint, now),
            Output::Cancel(reason) => self.cancel(slot, reason, endpoint, now),
            Output::RingCallees => return self.ring_callees(slot),
            Output::ReportOutcome => self.report_outcome(slot),
            Output::StartEarly => self.start_early(slot),
            Output::Start => self.start_answered(slot, now),
            Output::SendDtmf => return self.send_dtmf(slot),
            Output::Release(reason) => self.release(slot, reason, endpoint, now),
        }
        None
    }

    /// Enters the room. If another node may own the room, the result arrives later as `GatewayCommand::Room`.
    pub(crate) fn enter(&mut self, slot: Slot) -> Option<Input> {
        let sink = sink(slot, &self.command_sender);
        self.open_leg(slot);
        let Some(call) = self.calls.get_mut(slot) else {
            return Some(Input::NotEntered(ReasonCode::Internal));
        };
        call.apply_wait_policy();
        if call.failover.entry.is_none() {
            call.apply_ring_policy();
        }
        if let Some(leg) = call.media.leg.filter(|_| call.suppresses_noise()) {
            self.services.media.suppress_noise(leg);
        }
        let Some(entry) = call.take_entry(
            &self.cluster,
            self.services.plane.vault().pseudonym_key(),
            &self.config,
        ) else {
            return Some(Input::NotEntered(ReasonCode::BadRoomName));
        };
        self.services.plane.calls().update(&call.id, |record| {
            record.room = Some(entry.room.clone());
            record.identity = Some(entry.identity.clone());
            record.hold = call.hold.reported();
        });
        let room_config = call.room_config(&entry.attributes);
        let join = Join {
            room: entry.room,
            identity: entry.identity,
            name: entry.name,
            metadata: entry.metadata,
            attributes: entry.attributes,
            kind: ParticipantKind::Sip,
            leg: call.media.leg,
            client: None,
            room_config,
            replaces: call.replaces(),
            sink,
            at: tandem_telemetry::now(),
        };
        if let (Side::Inbound(inbound), Replaces::SameOrigin(_)) = (&mut call.side, &join.replaces)
        {
            inbound.pending_join = Some(Box::new(join.clone()));
        }
        call.join_room(join, &self.cluster, &self.services)
    }

    /// Opens the media leg, once.
    pub(crate) fn open_leg(&mut self, slot: Slot) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let Some(reservation) = call.media.reservation.take() else {
            return;
        };
        let options = call.media_options();
        let config = LegConfig {
            stream: call
                .media
                .stream
                .filter(|_| call.media.session.webrtc().is_none())
                .map(|stream| self.services.reachable(call, stream)),
            signalling: call.signalling(),
            media_timeout: options.media_timeout,
            detects_dtmf: options.inband_dtmf.unwrap_or_default(),
            drops_audio_during_dtmf: options.drop_audio_during_dtmf,
            cookie: media_cookie(slot, &self.command_sender),
        };
        call.media.leg = Some(self.services.media.open(reservation, config));
        self.services.update_webrtc(&call.media, call.media.stream);
    }

    pub(crate) fn hang_up(
        &mut self,
        slot: Slot,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        let fields = self.services.closing_fields(call);
        let headers = headers::with_reason(fields, headers::reason(200, reason));
        let bye = DialogRequest {
            method: Method::Bye,
            headers,
            body: None,
        };
        self.byes.send(call, bye, endpoint, now);
    }

    fn play(&mut self, slot: Slot, prompt: PinPrompt) {
        let prompt = match prompt {
            PinPrompt::EnterPin => Prompt::EnterPin,
            PinPrompt::WrongPin => Prompt::WrongPin,
            PinPrompt::Joining => Prompt::Joining,
        };
        self.with_leg(slot, |media, leg| media.play(leg, prompt));
    }

    pub(crate) fn with_leg(&mut self, slot: Slot, does: impl FnOnce(&Media, LegId)) {
        if let Some(leg) = self.calls.get_mut(slot).and_then(|call| call.media.leg) {
            does(&self.services.media, leg);
        }
    }

    fn set_status(&mut self, slot: Slot, status: CallStatus, now: Instant) {
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        if status == CallStatus::Active {
            call.announcement.call_activated(now);
            // First, so that no greeting is released for a peer that has answered on hold.
            call.follow_hold(&self.services, &self.config);
        }
        self.services
            .set_attributes(call, &[("sip.callStatus", status.as_str())]);
        if status == CallStatus::Ringing {
            self.services.plane.calls().tell(&call.id, CallEvent::Rings);
        }
        if let (CallStatus::Active, Side::Outbound(outbound)) = (status, &mut call.side) {
            outbound.requester.report_answered();
        }
        // Not at the answer: the tones of a PIN must not be recorded.
        if status == CallStatus::Active {
            self.begin_siprec(slot);
        }
    }

    /// Releases the resources of an ended call. [`Self::finish`] follows when its media leg has reported its
    /// statistics.
    pub(crate) fn release(
        &mut self,
        slot: Slot,
        reason: ReasonCode,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.end_copies(slot);
        self.end_siprec(slot, endpoint, now);
        self.end_fallback_call(slot, reason, endpoint, now);
        self.end_ringing(slot);
        let Some(call) = self.calls.get_mut(slot) else {
            return;
        };
        self.deadlines.set(slot, call.deadline.take(), None);
        self.slot_by_id.remove(&call.id);
        self.ended.truncate(MAX_ENDED - 1);
        self.ended.push_front((slot, call.id.clone()));
        self.services.coordination.usage().end(&call.id);
        self.services.end_transfer(call);
        let mut referrer = None;
        match &mut call.side {
            Side::Inbound(inbound) => {
                if let Some(invite) = inbound.invite.take() {
                    self.slot_by_invite.remove(&invite);
                    self.unconfirmed.remove(invite);
                }
            }
            Side::Outbound(outbound) => {
                let status = outbound.last_status();
                referrer = outbound.referrer.take().map(|referrer| (referrer, status));
                outbound.end(reason);
            }
        }
        call.depart(reason, &self.services);
        call.media.reservation = None;
        call.closing = Some(reason);
        match call.media.leg.take() {
            Some(leg) => self.services.media.close(leg),
            None => self.finish(slot, None),
        }
        if let Some((referrer, status)) = referrer {
            self.notify_referrer(referrer, status, endpoint, now);
        }
    }

    /// Shows the audio quality of a live call in its record.
    pub(crate) fn media_reported(&self, slot: Slot, report: &LegReport) {
        if let Some(call) = self.calls.get(slot) {
            let calls = self.services.plane.calls();
            calls.update(&call.id, |entry| {
                entry.media = Some(record::media_report(report))
            });
        }
    }

    /// RTP still arrived at the port of an ended call.
    pub(crate) fn media_after_end(
        &self,
        slot: Slot,
        source: SocketAddr,
        packets: u64,
        now: Instant,
    ) {
        let Some((_, id)) = self.ended.iter().find(|(ended, _)| *ended == slot) else {
            return;
        };
        let calls = self.services.plane.calls();
        if let Some(sip_call_id) = calls.heard_after_end(id, packets) {
            let fact = MediaFact::AfterEnd { source, packets };
            let capture = &self.services.capture;
            capture.note(sip_call_id.as_bytes(), fact, now);
        }
    }

    /// Removes a released call and completes its record.
    pub(crate) fn finish(&mut self, slot: Slot, report: Option<LegReport>) {
        let Some(call) = self.calls.remove(slot) else {
            return;
        };
        self.shared.remove_call();
        let reason = call.closing.unwrap_or(ReasonCode::Internal);
        instruments::call_ended(reason.code(), call.final_status);
        if let Some((report, mos)) = report.and_then(|report| Some((report, report.mos()?))) {
            instruments::call_jitter(std::time::Duration::from_micros(report.jitter_us));
            instruments::call_mos(mos);
        }
        if let Some(below) = report.and_then(|report| report.level_below) {
            instruments::call_level(below);
        }
        call.spans.ended(call.final_status, reason, report.as_ref());
        self.services.capture_ended(&call, report.as_ref());
        let now = tandem_telemetry::now();
        let calls = self.services.plane.calls();
        let complete =
            |entry: &mut _| record::ended(entry, call.final_status, reason, report.as_ref());
        match self.edge.end_share(slot) {
            _ if reason == ReasonCode::TakenOver => calls.hand_over(&call.id),
            true => calls.end_in_flood(&call.id, now, complete),
            false => calls.end(&call.id, now, complete),
        }
        tracing::debug!(call = %call.id, %reason, "a call ended");
    }
}

impl crate::Services {
    /// Custom header fields of the call's trunk, for our messages. `literal` adds those with a fixed value.
    pub(crate) fn fields(&self, call: &LiveCall, literal: bool) -> Vec<(String, String)> {
        let Some(rules) = call.header_rules() else {
            return Vec::new();
        };
        if rules.from_attributes.is_empty() {
            return headers::fields(rules, literal, &tandem_model::Attributes::new());
        }
        headers::fields(rules, literal, &self.attributes(call))
    }

    /// Custom header fields of the BYE, CANCEL or refusal that ends a call. Requested fields replace those of the trunk.
    pub(crate) fn closing_fields(&self, call: &LiveCall) -> Vec<(String, String)> {
        let mut fields = self.fields(call, false);
        for requested in call.requested_fields.iter().flatten() {
            fields.retain(|(name, _)| !name.eq_ignore_ascii_case(&requested.0));
            fields.push(requested.clone());
        }
        fields
    }

    /// The attributes of the participant; empty if the call has none.
    pub(crate) fn attributes(&self, call: &LiveCall) -> tandem_model::Attributes {
        match &call.participant {
            Some(RoomParticipant::Local(handle)) => {
                self.rooms.attributes(handle).unwrap_or_default()
            }
            Some(RoomParticipant::Remote(handle)) => handle.attributes(),
            Some(RoomParticipant::Removed(attributes)) => attributes.clone(),
            None => tandem_model::Attributes::new(),
        }
    }

    /// Changes attributes of the participant.
    pub(crate) fn set_attributes(&self, call: &mut LiveCall, attributes: &[(&str, &str)]) {
        match &mut call.participant {
            Some(RoomParticipant::Local(handle)) => self.rooms.set_attributes(handle, attributes),
            Some(RoomParticipant::Remote(handle)) => handle.set_attributes(attributes),
            Some(RoomParticipant::Removed(_)) | None => {}
        }
    }

    /// Applies the negotiated stream to the media leg, the trace and the record.
    pub(crate) fn apply_stream(&self, call: &mut LiveCall, stream: AudioStream) {
        if !call.media.session.is_regular() {
            let calls = self.plane.calls();
            calls.update(&call.id, |record| record.notice(ReasonCode::UnusualSdp));
        }
        // An ICE restart leaves the stream as it is.
        self.update_webrtc(&call.media, Some(stream));
        if call.media.stream.replace(stream) == Some(stream) {
            return;
        }
        if let Some(leg) = call.media.leg
            && call.media.session.webrtc().is_none()
        {
            self.media.update(leg, self.reachable(call, stream));
        }
        self.capture_agreed(call, &stream);
        let codec = stream.codec.name();
        let calls = self.plane.calls();
        calls.update(&call.id, |record| {
            record.codec = Some(codec);
            record.media_encryption = record::media_encryption(&call.media, call.flow);
        });
    }

    /// Records that the call was answered.
    pub(crate) fn remember_answer(&self, call: &mut LiveCall, now: Instant) {
        call.spans.answered();
        self.coordination.usage().answer(&call.id);
        self.report_dialog(call, DialogState::Confirmed);
        instruments::call_answered(now.elapsed() + (now - call.began));
        self.plane.calls().update(&call.id, |record| {
            record.state = CallState::Active;
            record.times.answered = Some(tandem_telemetry::now());
            record.final_status = Some(200);
        });
    }
}
