//! Passes the events of a media leg to its call.

use std::time::Duration;

use tandem_audio::Prompt;
use tandem_call::{Input, PinPrompt};
use tandem_model::ReasonCode;
use tandem_rtp_io::{LegReport, MediaEvent};
use tandem_rtp_proto::sdp::Direction;
use tandem_sip_proto::{DialogRequest, Method};

use super::dtmf;
use super::dtmf::DtmfSource;
use crate::call::{CallContext, LiveCall, trace};
use crate::record;

pub(crate) fn handle(call: &mut LiveCall, event: MediaEvent, cx: &mut CallContext<'_>) {
    trace::media_event(call, event, cx.now, cx.services);
    match event {
        MediaEvent::Closed(report) => call.finish(Some(report), cx),
        MediaEvent::Report(report) => media_reported(call, &report, cx),
        MediaEvent::Silent(silence) => media_silent(call, silence, cx),
        MediaEvent::Returned => call.media.liveness.media_returned(),
        MediaEvent::OtherPayloadType(payload_type) => {
            // The peer has switched to another codec of its answer.
            if let Some(stream) = call.media.session.change_codec(payload_type) {
                call.apply_stream(stream, cx.services);
            }
        }
        MediaEvent::Latched(_) => {
            tracing::debug!(call = %call.id, "media of the peer has arrived");
            // A caller that sends media has received the 200.
            if let Some(invite) = call.invite() {
                cx.calls.unconfirmed().remove(invite);
            }
            call.confirm_by_media(cx);
        }
        MediaEvent::Digit(key) => dtmf::handle_key(call, DtmfSource::Events, key, cx),
        MediaEvent::DtmfDetected(key) => dtmf::handle_key(call, DtmfSource::Tone, key, cx),
        MediaEvent::PromptDone(prompt) => {
            if let Some(prompt) = pin_prompt(prompt) {
                call.feed(Input::PromptPlayed(prompt), cx);
            }
        }
        MediaEvent::Dialled => call.feed(Input::DtmfSent, cx),
        MediaEvent::RelayLost => call.feed(Input::NotEntered(ReasonCode::RoomLost), cx),
        MediaEvent::WebRtcFailed => call.end(ReasonCode::WebRtcFailed, cx),
        MediaEvent::Foreign(_) | MediaEvent::AfterEnd { .. } => {}
    }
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

/// Shows the audio quality of a live call in its record.
fn media_reported(call: &LiveCall, report: &LegReport, cx: &CallContext<'_>) {
    let calls = cx.services.plane.calls();
    calls.update(&call.id, |entry| {
        entry.media = Some(record::media_report(report))
    });
}

/// Checks by OPTIONS in the dialog whether a peer that has sent no media for this long is still there.
fn media_silent(call: &mut LiveCall, silence: Duration, cx: &mut CallContext<'_>) {
    // Before the ACK, the ACK timeout ends the call.
    if cx.calls.awaits_first_ack(call) {
        return;
    }
    let stream = call.media.stream.as_ref();
    // Silence is normal on hold and in a one-way call, so only a two-way call gets the notice.
    if stream.is_some_and(|stream| stream.direction == Direction::SendRecv) {
        cx.services.notice(&call.id, ReasonCode::NoMedia);
    }
    if !call.media.liveness.media_silent(silence, cx.now) {
        return;
    }
    tracing::debug!(call = %call.id, ?silence, "a silent peer is asked whether it is still there");
    let options = DialogRequest {
        method: Method::Options,
        headers: vec![("Accept".to_owned(), "application/sdp".to_owned())],
        body: None,
    };
    // If too many requests are pending, OPTIONS is not sent, and a response to one of the others counts in its
    // place.
    let _ = call.ask(options, cx.endpoint, cx.now);
    call.drive(cx);
}
