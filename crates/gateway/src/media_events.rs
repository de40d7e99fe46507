//! Routes events of the media threads to calls.

use std::time::Instant;

use tandem_audio::Prompt;
use tandem_call::{Input, PinPrompt};
use tandem_model::ReasonCode;
use tandem_rtp_io::MediaEvent;
use tandem_sip_proto::Endpoint;

use crate::Gateway;
use crate::dtmf::DtmfSource;
use crate::live::Slot;

impl Gateway {
    pub(crate) fn handle_media_event(
        &mut self,
        slot: Slot,
        event: MediaEvent,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match event {
            MediaEvent::Closed(report) => self.finish(slot, Some(report)),
            MediaEvent::AfterEnd { source, packets } => {
                self.media_after_end(slot, source, packets, now)
            }
            MediaEvent::Report(report) => self.media_reported(slot, &report),
            MediaEvent::Silent(silence) => self.media_silent(slot, silence, endpoint, now),
            MediaEvent::Returned => self.media_returned(slot),
            MediaEvent::OtherPayloadType(number) => self.change_codec(slot, number),
            MediaEvent::Digit(_)
            | MediaEvent::DtmfDetected(_)
            | MediaEvent::Latched(_)
            | MediaEvent::Foreign(_)
            | MediaEvent::PromptDone(_)
            | MediaEvent::Dialled
            | MediaEvent::RelayLost
            | MediaEvent::WebRtcFailed => self.feed_media_event(slot, event, endpoint, now),
        }
    }

    fn feed_media_event(
        &mut self,
        slot: Slot,
        event: MediaEvent,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(call) = self.calls.get_mut(slot) {
            self.services.capture_media(call, event, now);
            // A caller that sends media has received the 200.
            if let (MediaEvent::Latched(_), Some(invite)) = (event, call.invite()) {
                self.unconfirmed.remove(invite);
            }
        }
        if matches!(event, MediaEvent::Latched(_)) {
            self.confirm_by_media(slot, endpoint, now);
        }
        if let Some(pressed) = key_of_media(event) {
            self.handle_key(slot, pressed, endpoint, now);
        }
        if let Some(input) = media_input(event) {
            self.feed(slot, input, endpoint, now);
        }
    }
}

fn media_input(event: MediaEvent) -> Option<Input> {
    match event {
        MediaEvent::PromptDone(Prompt::EnterPin) => Some(Input::PromptPlayed(PinPrompt::EnterPin)),
        MediaEvent::PromptDone(Prompt::WrongPin) => Some(Input::PromptPlayed(PinPrompt::WrongPin)),
        MediaEvent::PromptDone(Prompt::Joining) => Some(Input::PromptPlayed(PinPrompt::Joining)),
        MediaEvent::RelayLost => Some(Input::NotEntered(ReasonCode::RoomLost)),
        MediaEvent::WebRtcFailed => Some(Input::HangupRequested(ReasonCode::WebRtcFailed)),
        MediaEvent::Dialled => Some(Input::DtmfSent),
        // Only the test phone plays it.
        MediaEvent::PromptDone(Prompt::TestCall) => None,
        // A key may arrive in two ways: see `Gateway::handle_key`.
        MediaEvent::Digit(_)
        | MediaEvent::DtmfDetected(_)
        | MediaEvent::Closed(_)
        | MediaEvent::Report(_)
        | MediaEvent::AfterEnd { .. }
        | MediaEvent::Foreign(_)
        | MediaEvent::OtherPayloadType(_)
        | MediaEvent::Silent(_)
        | MediaEvent::Returned
        | MediaEvent::Latched(_) => None,
    }
}

fn key_of_media(event: MediaEvent) -> Option<(DtmfSource, char)> {
    match event {
        MediaEvent::Digit(key) => Some((DtmfSource::Events, key)),
        MediaEvent::DtmfDetected(key) => Some((DtmfSource::Tone, key)),
        MediaEvent::Latched(_)
        | MediaEvent::Foreign(_)
        | MediaEvent::Report(_)
        | MediaEvent::AfterEnd { .. }
        | MediaEvent::PromptDone(_)
        | MediaEvent::Dialled
        | MediaEvent::OtherPayloadType(_)
        | MediaEvent::Silent(_)
        | MediaEvent::Returned
        | MediaEvent::RelayLost
        | MediaEvent::WebRtcFailed
        | MediaEvent::Closed(_) => None,
    }
}
