//! Adds call and media events to the trace of a call's messages.

use std::time::{Duration, Instant};

use tandem_model::ReasonCode;
use tandem_rtp_io::{LegReport, MediaEvent};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_sip_trace::{MediaFact, Quality};

use crate::Services;
use crate::live::LiveCall;

impl Services {
    /// Starts the trace of a call with its negotiated media.
    pub(crate) fn capture_begun(&self, call: &LiveCall) {
        self.capture.begin(call.sip_call_id());
        if let Some(stream) = &call.media.stream {
            self.capture_agreed(call, stream);
        }
    }

    /// Adds the result of offer and answer.
    pub(crate) fn capture_agreed(&self, call: &LiveCall, stream: &AudioStream) {
        let fact = MediaFact::Agreed {
            codec: stream.codec.name(),
            local: call.media.local,
            remote: stream.remote,
            direction: stream.direction.as_str(),
            is_encrypted: stream.srtp.is_some() || call.media.session.webrtc().is_some(),
        };
        let (sip_call_id, now) = (call.sip_call_id(), Instant::now());
        self.capture.note(sip_call_id, fact, now);
        if !self.may_send(call, stream.remote.ip()) {
            let remote = stream.remote;
            self.capture
                .note(sip_call_id, MediaFact::Withheld { remote }, now);
            let calls = self.plane.calls();
            calls.update(&call.id, |record| record.notice(ReasonCode::AddressRefused));
        }
    }

    /// Adds an event of the media leg. For privacy, the trace does not contain which key was pressed.
    pub(crate) fn capture_media(&self, call: &LiveCall, event: MediaEvent, now: Instant) {
        let fact = match event {
            MediaEvent::Latched(peer) => MediaFact::Latched { peer },
            MediaEvent::Foreign(source) => MediaFact::Foreign { source },
            MediaEvent::Digit(_) | MediaEvent::DtmfDetected(_) => MediaFact::Key,
            MediaEvent::PromptDone(_)
            | MediaEvent::Dialled
            | MediaEvent::OtherPayloadType(_)
            | MediaEvent::Silent(_)
            | MediaEvent::Returned
            | MediaEvent::RelayLost
            | MediaEvent::WebRtcFailed
            | MediaEvent::Closed(_)
            | MediaEvent::Report(_)
            | MediaEvent::AfterEnd { .. } => return,
        };
        self.capture.note(call.sip_call_id(), fact, now);
    }

    /// Ends the trace with the statistics of the media leg.
    pub(crate) fn capture_ended(&self, call: &LiveCall, report: Option<&LegReport>) {
        let sip_call_id = call.sip_call_id();
        if let Some(report) = report {
            let closed = MediaFact::Closed(quality(report));
            self.capture.note(sip_call_id, closed, Instant::now());
        }
        self.capture.end(sip_call_id);
    }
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
