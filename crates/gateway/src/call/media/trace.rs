//! Adds call and media events to the trace of a call's messages.

use std::time::{Duration, Instant};

use tandem_model::ReasonCode;
use tandem_rtp_io::{LegReport, MediaEvent};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_sip_trace::{MediaFact, Quality};

use super::CallMedia;
use crate::call::options::CallProfile;
use crate::services::Services;

/// Starts the trace of a call with its negotiated media.
pub(in crate::call) fn begun(call: CallProfile<'_>, media: &CallMedia, services: &Services) {
    services.capture.begin(call.side.sip_call_id());
    if let Some(stream) = media.stream() {
        agreed(call, media, stream, services);
    }
}

/// Adds the result of offer and answer.
pub(super) fn agreed(
    call: CallProfile<'_>,
    media: &CallMedia,
    stream: &AudioStream,
    services: &Services,
) {
    let fact = MediaFact::Agreed {
        codec: stream.codec.name(),
        local: media.local(),
        remote: stream.remote,
        direction: stream.direction.as_str(),
        is_encrypted: stream.srtp.is_some() || media.session().webrtc().is_some(),
    };
    let sip_call_id = call.side.sip_call_id();
    let now = Instant::now();
    services.capture.note(sip_call_id, fact, now);
    if !services.may_send(stream.remote.ip(), call.flow) {
        let remote = stream.remote;
        services
            .capture
            .note(sip_call_id, MediaFact::Withheld { remote }, now);
        services.notice(call.id, ReasonCode::AddressRefused);
    }
}

/// Adds an event of the media leg. For privacy, the trace does not contain which key was pressed.
pub(in crate::call) fn media_event(
    sip_call_id: &[u8],
    event: MediaEvent,
    now: Instant,
    services: &Services,
) {
    let fact = match event {
        MediaEvent::Latched(peer) => MediaFact::Latched { peer },
        MediaEvent::Foreign(source) => MediaFact::Foreign { source },
        MediaEvent::Digit(_) | MediaEvent::DtmfDetected(_) => MediaFact::Key,
        MediaEvent::PromptDone(_)
        | MediaEvent::Dialled
        | MediaEvent::Beep
        | MediaEvent::SpeechSent
        | MediaEvent::OtherPayloadType(_)
        | MediaEvent::Silent(_)
        | MediaEvent::Returned
        | MediaEvent::Flowing(_)
        | MediaEvent::RelayLost
        | MediaEvent::WebRtcFailed
        | MediaEvent::Closed(_)
        | MediaEvent::Report(_)
        | MediaEvent::AfterEnd { .. } => return,
    };
    services.capture.note(sip_call_id, fact, now);
}

/// Ends the trace with the statistics of the media leg.
pub(in crate::call) fn ended(sip_call_id: &[u8], report: Option<&LegReport>, services: &Services) {
    if let Some(report) = report {
        let closed = MediaFact::Closed(quality(report));
        services.capture.note(sip_call_id, closed, Instant::now());
    }
    services.capture.end(sip_call_id);
}

fn quality(report: &LegReport) -> Quality {
    Quality {
        received: report.packets_in,
        sent: report.packets_out,
        lost: report.lost,
        jitter: Duration::from_micros(report.jitter_us),
        mos: report.mos(),
    }
}
