//! Passes the events of a media leg, and the keys that come by INFO, to their call.
//!
//! A *media leg* is the call's RTP stream on a media thread. A *key* is a DTMF digit.

use tandem_audio::Prompt;
use tandem_call::{Call, Input, PinPrompt};
use tandem_call_log::CallEvent;
use tandem_model::ReasonCode;
use tandem_rooms::Key;
use tandem_rtp_io::MediaEvent;
use tandem_sip_proto::{DtmfInfoError, Reply, dtmf_from_info};

use super::failover;
use super::media::dtmf::DtmfSource;
use super::media::trace;
use super::outbound::early_media;
use super::{CallContext, LiveCall, beep, machine};
use crate::sip::request::{IncomingRequest, Refused};

pub(super) fn handle(call: &mut LiveCall, event: MediaEvent, cx: &mut CallContext<'_>) {
    trace::media_event(call.side.sip_call_id(), event, cx.now, cx.services);
    if let MediaEvent::Report(report) | MediaEvent::Closed(report) = &event {
        trace::report_quality(call.side.sip_call_id(), &call.media, report, cx.services);
    }
    match event {
        MediaEvent::Closed(report) => call.finish(Some(report), cx),
        MediaEvent::Report(report) => {
            let calls = cx.services.plane.calls();
            calls.update(&call.id, |record| {
                call.parts.details.note_report(record, &report)
            });
        }
        MediaEvent::SpeechSent => {
            call.parts.details.handle_speech(&call.id, cx.services);
            if call.parts.hold_music.handle_sound(cx.now) {
                call.drive(cx);
            }
        }
        // Before the ACK, the ACK timeout ends the call.
        MediaEvent::Silent(_) if cx.calls.awaits_first_ack(&call.side) => {}
        MediaEvent::Silent(silence) => {
            if let Some(options) = call
                .media
                .handle_silence(&call.id, silence, cx.services, cx.now)
            {
                // If too many requests are pending, OPTIONS is not sent, and a response to one of the others counts in
                // its place.
                let _ = call.ask(options, cx.endpoint, cx.now);
                call.drive(cx);
            }
        }
        MediaEvent::Returned => call.media.liveness_mut().media_returned(),
        MediaEvent::Flowing(_) if call.closing.is_some() => {}
        MediaEvent::Flowing(is_flowing) => failover::handle_media(call, is_flowing, cx),
        MediaEvent::OtherPayloadType(payload_type) => {
            // The peer has switched to another codec of its answer.
            if let Some(stream) = call.media.session_mut().change_codec(payload_type) {
                call.sip().apply_stream(stream, cx.services);
            }
        }
        MediaEvent::Latched(source) => {
            tracing::debug!(call = %call.id, "media of the peer has arrived");
            // A caller that sends media has received the 200.
            if let Some(invite) = call.side.received_invite() {
                cx.calls.unconfirmed().remove(invite);
            }
            if !call.is_answered() {
                early_media::handle_arrival(&call.side, &mut call.media, cx.services);
            }
            call.confirm_by_media(cx);
            if failover::handle_source(&mut call.sip(), source, cx) {
                call.drive(cx);
            }
        }
        MediaEvent::Digit(key) => handle_key(call, DtmfSource::Events, key, cx),
        MediaEvent::DtmfDetected(key) => handle_key(call, DtmfSource::Tone, key, cx),
        MediaEvent::PromptDone(prompt) => {
            if let Some(prompt) = pin_prompt(prompt) {
                call.feed(Input::PromptPlayed(prompt), cx);
            }
        }
        MediaEvent::PlaybackDone(id) => {
            call.script.handle_playback_end(id, cx.now);
            call.drive(cx);
        }
        MediaEvent::Beep => {
            call.parts.agent.excuse();
            beep::report(&call.id, &mut call.participant, cx.services);
        }
        MediaEvent::AnsweredBy(result) => {
            machine::report(call, result, cx.services);
            call.drive(cx);
        }
        MediaEvent::Speech(event) => call.handle_speech(event, cx),
        MediaEvent::Dialled => call.feed(Input::DtmfSent, cx),
        // The participant's task watches the same audio, and looks for the room again. Only that task may give the room
        // up: on a busy node, or during a slow move of the room, this event comes before the task has taken the leg off
        // the old path.
        MediaEvent::RelayLost => {
            tracing::debug!(call = %call.id, "no audio arrives from the node of the room");
        }
        MediaEvent::Failed => call.end_after_panic(cx),
        MediaEvent::WebRtcFailed => call.end(ReasonCode::WebRtcFailed, cx),
        MediaEvent::DtlsKeys(keys) => {
            call.media.session_mut().set_dtls_keys(keys);
            call.save_soon(cx.failover, cx.services, cx.now);
        }
        MediaEvent::Foreign(_) | MediaEvent::AfterEnd { .. } => {}
    }
}

/// Handles INFO, whose body may have a DTMF key, or data for the room.
pub(super) fn handle_info(
    call: &mut LiveCall,
    info: IncomingRequest<'_>,
    cx: &mut CallContext<'_>,
) {
    let outcome = match dtmf_from_info(info.message) {
        Ok(key) => Ok(key),
        Err(DtmfInfoError::OtherBody) => match call.receive_data(info, cx) {
            // The response waits for the room.
            Ok(()) => return,
            Err(refused) => Err(refused),
        },
        Err(DtmfInfoError::Unreadable) => Err(Refused::new(400, ReasonCode::BadRequest)),
    };
    let key = match outcome {
        Ok(key) => key,
        Err(refused) => return info.refuse_in_call(&call.id, &refused, cx.endpoint, cx.now),
    };
    cx.endpoint.respond(info.tx, &Reply::new(200), cx.now);
    if let Some(key) = key {
        handle_key(call, DtmfSource::Info, key, cx);
    }
}

/// Handles a DTMF key that arrived in this way.
fn handle_key(call: &mut LiveCall, source: DtmfSource, key: char, cx: &mut CallContext<'_>) {
    // Like its audio, the keys of a trunk's caller reach no callee before the answer.
    let is_too_early = call.has_early_answer() && call.info.account.is_none();
    if is_too_early || !call.dtmf.register_press(source, key, cx.now) {
        return;
    }
    call.parts.agent.excuse();
    if call.info.sensitive_inputs.is_active()
        || call.dtmf.is_left_from_sensitive_input(source, cx.now)
    {
        return call.participant.send_key(Key::sensitive(key), cx.services);
    }
    // Before the call is in a room, keys belong to its PIN.
    if call.participant.exists() {
        if !call.script.is_screening() {
            call.participant.send_key(Key::public(key), cx.services);
        }
        call.script.handle_key(key, cx.now);
        cx.services
            .plane
            .calls()
            .tell(&call.id, CallEvent::Dtmf(key));
    }
    if matches!(&call.state_machine, Call::Inbound(inbound) if inbound.has_passed_pin()) {
        call.script.keep_early_key(key);
    }
    call.feed(Input::Digit(key), cx);
}

fn pin_prompt(prompt: Prompt) -> Option<PinPrompt> {
    match prompt {
        Prompt::EnterPin => Some(PinPrompt::EnterPin),
        Prompt::WrongPin => Some(PinPrompt::WrongPin),
        Prompt::Joining => Some(PinPrompt::Joining),
        // Only the test phone plays it.
        Prompt::TestCall => None,
    }
}
