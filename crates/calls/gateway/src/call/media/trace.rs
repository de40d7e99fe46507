//! Adds call and media events to the trace of a call's messages.
//!
//! The *trace* is the capture of a call's SIP messages, found by its `Call-ID`. It is kept for pcap files, and sent to
//! Homer, a SIP capture server, if one is configured.

use std::time::{Duration, Instant};

use tandem_model::ReasonCode;
use tandem_rtp_io::{LegReport, MediaEvent};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_sip_trace::{MediaFact, Quality, QualityReport};

use super::CallMedia;
use crate::call::Side;
use crate::call::options::CallProfile;
use crate::services::Services;

/// Starts the trace of a call with its negotiated media.
pub(in crate::call) fn begun(call: CallProfile<'_>, media: &CallMedia, services: &Services) {
    services
        .capture
        .begin(call.side.sip_call_id(), call.id.project());
    if services.capture.has_homer() && matches!(call.side, Side::Outbound(_)) {
        let first = call.correlation_id();
        services
            .capture
            .correlate(call.side.sip_call_id(), first.as_bytes());
    }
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
    let remote = stream.remote;
    let is_refused = !services.may_send(remote.ip(), call.flow);
    let is_withheld = media.is_withheld(remote.ip(), stream, call.flow, services);
    if is_refused || is_withheld {
        tracing::debug!(call = %call.id, is_refused, "no media is sent until that of the peer arrives");
        services
            .capture
            .note(sip_call_id, MediaFact::Withheld { remote }, now);
    }
    // The private address of a phone behind NAT is ordinary, and gets no notice.
    if is_refused || (is_withheld && media.signalling(call.flow).can_see(remote.ip())) {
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
        | MediaEvent::PlaybackDone(_)
        | MediaEvent::Dialled
        | MediaEvent::Beep
        | MediaEvent::AnsweredBy(_)
        | MediaEvent::Speech(_)
        | MediaEvent::SpeechSent
        | MediaEvent::OtherPayloadType(_)
        | MediaEvent::Silent(_)
        | MediaEvent::Returned
        | MediaEvent::Flowing(_)
        | MediaEvent::RelayLost
        | MediaEvent::Failed
        | MediaEvent::WebRtcFailed
        | MediaEvent::DtlsKeys(_)
        | MediaEvent::Closed(_)
        | MediaEvent::Report(_)
        | MediaEvent::AfterEnd { .. } => return,
    };
    services.capture.note(sip_call_id, fact, now);
}

/// Tells Homer the quality of the received audio, and that of the sent audio if the peer has reported it.
pub(in crate::call) fn report_quality(
    sip_call_id: &[u8],
    media: &CallMedia,
    report: &LegReport,
    services: &Services,
) {
    let Some(stream) = media.stream() else { return };
    let received = QualityReport {
        receiver: media.local(),
        sender: stream.remote,
        expected: report.packets_in + report.lost,
        lost: report.lost,
        jitter: Duration::from_micros(report.jitter_us),
        clock: stream.codec.clock(),
        packets_sent: report.packets_out,
        octets_sent: report.octets_out,
    };
    let sent = report.peer.map(|peer| QualityReport {
        receiver: received.sender,
        sender: received.receiver,
        expected: peer.packets_out.into(),
        lost: peer.lost.into(),
        jitter: Duration::from_micros(peer.jitter_us.into()),
        clock: received.clock,
        packets_sent: received.expected,
        octets_sent: report.octets_in,
    });
    for report in [received].into_iter().chain(sent) {
        services
            .capture
            .report_quality(sip_call_id, report, Instant::now());
    }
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
