//! Applies the responses of a callee to its call.
//!
//! If the peer of another call has asked for this one by REFER, that call is the *referrer*, and is told of the
//! progress.

use std::time::Instant;

use tandem_call::Input;
use tandem_dispatch::AttemptOutcome;
use tandem_model::{Attributes, MediaEncryption, ReasonCode, StatusEvent, attribute};
use tandem_outbound::CallFailed;
use tandem_rtp_proto::sdp::NotAgreed;
use tandem_sip_proto::{
    Answered, DialogClient, InviteForm, Message, Refused, TriedTarget, UacEvent,
};

use super::{Outbound, Stage, early_media};
use crate::call::node::LocalNode;
use crate::call::session_timer::SessionRefresh;
use crate::call::{CallContext, LiveCall, Side, SipSession};
use crate::command::ReferOutcome;
use crate::record::steps;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::offer::{outbound_media, reason_of};
use crate::sip::outcome::{RefusedCall, failed};
use crate::sip::remote_headers::RemoteHeaders;
use crate::token::Token;

/// Handles the next event of a call's INVITE, and returns the inputs for the state machine, which may be none. `None`
/// if there is no event.
pub(crate) fn next_inputs(call: &mut LiveCall, cx: &mut CallContext<'_>) -> Option<Vec<Input>> {
    let Side::Outbound(outbound) = &mut call.side else {
        return None;
    };
    let referrer = outbound.referrer;
    let invite = outbound.invite()?;
    let event = invite.poll_event(cx.endpoint, cx.now)?;
    let tried = invite.tried();
    let form = invite.form();
    outbound.sequence = invite.sequence();
    if let Some(session) = outbound.offered.switch_to(form.offer) {
        tracing::debug!(call = %call.id, offer = form.offer, "a callee has responded to another offer");
        *call.media.session_mut() = session;
        outbound.updated = None;
    }
    let (inputs, status) = match event {
        UacEvent::Progress(message) => {
            outbound.note_progress(message.status());
            if matches!(message.status(), 180 | 183) {
                call.parts
                    .details
                    .note_ringing(&call.id, cx.services, |record| {
                        steps::set_attempts(record, &tried, cx.now);
                    });
                call.report_status(StatusEvent::Ringing, cx.services);
            }
            (
                apply_progress(&mut call.sip(), &message, cx.services),
                message.status(),
            )
        }
        UacEvent::Answered(answered) => {
            outbound.note_answer(form, cx.services);
            call.final_status = answered.message.status();
            let input = apply_answer(&mut call.sip(), *answered, &tried, cx.now, cx.services);
            // An answer with unusable SDP is hung up, so the referrer must not take it for a success.
            if input == Input::Answered {
                complete_transfer(&mut call.side, cx.node());
                return Some(vec![input]);
            }
            (vec![input], 488)
        }
        UacEvent::Redirected { message, contacts } => {
            outbound.handle_redirection(message, contacts, call.slot, cx.node());
            return Some(Vec::new());
        }
        // The referrer learns of a refusal when the call has ended.
        UacEvent::Refused(refused) => {
            call.final_status = refused.status;
            let input = apply_refusal(&mut call.sip(), &refused, &tried, cx);
            return Some(Vec::from_iter(input));
        }
    };
    if let Some(referrer) = referrer.filter(|referrer| cx.transfers.is_pending(*referrer)) {
        cx.with_call(referrer.slot, |referrer, cx| {
            referrer.notify_referrer(status, cx)
        });
    }
    Some(inputs)
}

/// Reports the answer of a call to the peer that has requested it by REFER.
pub(in crate::call) fn complete_transfer(side: &mut Side, node: LocalNode<'_>) {
    if let Side::Outbound(outbound) = side
        && let Some(referrer) = outbound.referrer.take()
    {
        ReferOutcome::ANSWERED.post(referrer, node.command_sender);
    }
}

impl Outbound {
    fn note_progress(&mut self, status: u16) {
        self.has_rung |= status == 180;
        if let Some(attempt) = &mut self.attempt {
            attempt.handle_progress(status, &self.request);
        }
    }

    /// Records what the callee has not accepted, and drops the state of the INVITE.
    fn note_answer(&mut self, form: InviteForm, services: &Services) {
        if let Some(attempt) = &mut self.attempt {
            attempt.note_served(&self.request);
        }
        if form.lacks_optional {
            services.notice(&self.request.call, ReasonCode::LocationRefused);
        }
        if std::mem::take(&mut self.offered).has_declined_encryption() {
            services.notice(&self.request.call, ReasonCode::EncryptionDeclined);
        }
        // The caller's location would otherwise be in every copy of the call that is saved for failover.
        if self.request.dial.origin.evidence.location.is_some() {
            self.request.dial.origin.evidence.location = None;
        }
    }

    fn failure_of(&mut self, refused: &Refused) -> CallFailed {
        let dial = &self.request.dial;
        let media = outbound_media(&dial.trunk);
        let call = RefusedCall {
            requires_encryption: media.encryption == Some(MediaEncryption::Require)
                || media.dtls_srtp == Some(true),
            has_reached_callee: self.has_rung || dial.phones.is_some(),
        };
        let mut why = failed(refused, call);
        if why.reason == ReasonCode::TrunkSilent && dial.phones.is_some() {
            why = CallFailed::unavailable(ReasonCode::PhoneSilent);
        }
        if why.reason == ReasonCode::TrunkFailed && dial.phones.is_some() {
            why.reason = ReasonCode::PhoneFailed;
        }
        // A 500 may also be what it says.
        if self.is_merged(refused) && refused.status != 500 {
            why.reason = ReasonCode::TrunkSilent;
        }
        self.with_forwarding(why)
    }
}

/// Returns no input if the call goes on to another trunk.
fn apply_refusal(
    call: &mut SipSession<'_>,
    refused: &Refused,
    tried: &[TriedTarget],
    cx: &CallContext<'_>,
) -> Option<Input> {
    let headers = refused.message.as_ref().map(RemoteHeaders::of);
    let filter = call.profile().header_filter(cx.services);
    let custom_fields = filter.custom_lines(&headers.unwrap_or_default());
    let Side::Outbound(outbound) = call.side else {
        return None;
    };
    cx.services.plane.calls().update(call.id, |record| {
        record.peer_reason = refused.message.as_ref().and_then(headers::peer_reason);
        steps::set_attempts(record, tried, cx.now);
    });
    let mut why = outbound.failure_of(refused);
    why.custom_fields = custom_fields;
    if let Some(cause) = why.tls_cause() {
        cx.services.notice(call.id, cause);
    }
    let attempt = outbound.attempt.as_mut();
    let failure =
        attempt.and_then(|one| one.handle_refusal(refused, &why, &outbound.request, cx.now));
    // The callee may be ringing for the first INVITE, and another trunk would ring it again.
    let failure = failure.filter(|_| !outbound.is_merged(refused));
    let input = Input::Refused(why.reason);
    let silent = outbound.take_silent_invite(refused, cx.node());
    outbound.failure = Some(why);
    outbound.stage = Stage::Over;
    if let Some(failure) = failure.or(silent.as_ref().map(|_| AttemptOutcome::Silent))
        && outbound.seek_trunk(
            outbound.request.clone(),
            failure,
            silent,
            call.slot,
            cx.node(),
        )
    {
        early_media::abandon(outbound, call.media, call.peer.flow(), cx.services);
        return None;
    }
    Some(input)
}

fn apply_progress(call: &mut SipSession<'_>, message: &Message, services: &Services) -> Vec<Input> {
    let mut inputs = vec![Input::Ringing];
    if let Some(description) = message.session_description()
        && let Ok(stream) = call.media.session_mut().take_answer(&description)
    {
        call.apply_stream(stream, services);
        inputs.push(Input::EarlyMedia);
    } else if message.status() == 180 {
        early_media::handle_ringing(call.side, call.media, services);
    }
    let known = call
        .profile()
        .header_filter(services)
        .attributes(message, None);
    add_attributes(call, &known, services);
    inputs
}

fn apply_answer(
    call: &mut SipSession<'_>,
    answered: Answered,
    tried: &[TriedTarget],
    now: Instant,
    services: &Services,
) -> Input {
    let token = Token::Call(call.slot).pack();
    *call.requests = DialogClient::new(token, answered.digest.clone(), rand::random())
        .after_invite(answered.tx, answered.sequence);
    let Answered {
        message,
        dialog,
        flow,
        ..
    } = answered;
    call.info.remote_headers = RemoteHeaders::of(&message);
    let filter = call.profile().header_filter(services);
    let mut made = filter.attributes(&message, call.profile().header_rules());
    made.extend(filter.dialog_attributes(call.side.sip_call_id(), dialog.remote_tag()));
    made.extend([headers::time_attribute(attribute::ANSWER_TIME)]);
    *call.session = SessionRefresh::of_answer(&message, now);
    call.peer.set_flow(flow);
    call.media.trust_peer(flow, services);
    services.plane.calls().update(call.id, |record| {
        record.parties.source = flow.peer;
        record.parties.transport = flow.transport.as_str();
        steps::set_attempts(record, tried, now);
    });
    if let Side::Outbound(outbound) = call.side {
        // The INVITE was forked, and the callee that has answered knows nothing of another callee's UPDATE.
        if let Some((tag, before)) = outbound.updated.take()
            && *tag != *dialog.remote_tag()
        {
            *call.media.session_mut() = *before;
        }
        outbound.stage = Stage::Talking(Box::new(dialog));
    }
    call.peer
        .begin_dialog(call.side.dialog(), call.info, call.id.project());
    add_attributes(call, &made, services);
    let agreed = match message.session_description() {
        // A provisional response had the SDP answer.
        None => call.media.session().agreed().copied(),
        Some(description) => match call.media.session_mut().take_answer(&description) {
            Ok(stream) => Some(stream),
            // The callee has changed the session since, and its repeated first answer is ignored (RFC 3261
            // §13.2.1).
            Err(NotAgreed::NoOffer) => call.media.session().agreed().copied(),
            Err(error) => return Input::UnusableAnswer(reason_of(&error)),
        },
    };
    let Some(stream) = agreed else {
        return Input::UnusableAnswer(ReasonCode::NoCommonCodec);
    };
    call.apply_stream(stream, services);
    Input::Answered
}

fn add_attributes(call: &mut SipSession<'_>, made: &Attributes, services: &Services) {
    if !call.participant.exists() {
        // A call that rings beside others may enter its room only after the answer, and takes these attributes then.
        call.info.from_headers = made.clone().into_iter().collect();
    }
    let made: Vec<(&str, &str)> = made
        .iter()
        .map(|(name, value)| (&**name, &**value))
        .collect();
    if !made.is_empty() {
        call.participant.set_attributes(&made, services);
    }
}
