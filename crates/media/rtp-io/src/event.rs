//! The events that the media threads report about a leg, which is the audio of one call.

use std::net::SocketAddr;
use std::time::Duration;

use tandem_audio::Prompt;
use tandem_model::{AnsweredBy, SpeechEvent};
use tandem_rtp_proto::srtp::SrtpKeys;

/// Receives the events of legs. Called on a media thread; it must not block.
pub trait MediaEvents: Send + Sync + 'static {
    /// `cookie` is the one that the leg was opened with.
    fn media_event(&self, cookie: u64, event: MediaEvent);
}

/// An event of a leg.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MediaEvent {
    /// The verified source of the peer's packets. Reported initially and after each change.
    Latched(SocketAddr),
    /// The source of the first packet that does not belong to the peer. Such packets are dropped.
    Foreign(SocketAddr),
    /// The peer sent a DTMF digit, reported as an RFC 4733 event.
    Digit(char),
    /// A DTMF tone was detected in the peer's audio; see [`LegConfig::detects_dtmf`](crate::LegConfig::detects_dtmf).
    /// The same key may also arrive as [`Self::Digit`].
    DtmfDetected(char),
    /// The beep of an answering machine has ended, after [`Media::await_beep`](crate::Media::await_beep).
    Beep,
    /// The result of [`Media::detect_machine`](crate::Media::detect_machine).
    AnsweredBy(AnsweredBy),
    /// An utterance in the leg's mix has begun or ended. Only while a leg of the mix has the role of an agent.
    Speech(SpeechEvent),
    /// A prompt has ended.
    PromptDone(Prompt),
    /// The [`Playback`](crate::Playback) with this id has been played to its end.
    PlaybackDone(u32),
    /// All keys of [`Media::dial`](crate::Media::dial) have been sent.
    Dialled,
    /// The peer was sent speech of its room, after [`Media::await_speech`](crate::Media::await_speech). Also reports the sound of
    /// [`Media::await_sound`](crate::Media::await_sound).
    SpeechSent,
    /// The peer sends a payload type that was not negotiated. Reported again only for another payload type.
    OtherPayloadType(u8),
    /// The peer has sent no RTP, RTCP or keep-alive for this long. Repeated while the silence lasts.
    Silent(Duration),
    /// The peer has sent something after [`Self::Silent`].
    Returned,
    /// `true`: RTP of the peer has begun to arrive. `false`: none has arrived for 500 ms.
    Flowing(bool),
    /// The other node of a relayed leg no longer sends anything. Reported once.
    RelayLost,
    /// ICE and DTLS took more than 30 s, the peer's certificate does not match its fingerprint, or the peer has answered
    /// none of our checks for 30 s.
    WebRtcFailed,
    /// A DTLS handshake is complete. Another process needs its keys to continue the call. `Debug` does not show them.
    DtlsKeys(SrtpKeys),
    /// The leg has panicked. It has given up its port, and carries no audio any more. Its owner must still close it.
    Failed,
    /// The statistics so far, about every 5 s.
    Report(LegReport),
    /// The leg is closed.
    Closed(LegReport),
    /// Packets arrived at the port of a closed leg, more than half a second after [`Self::Closed`].
    AfterEnd {
        /// The source of the last packet.
        source: SocketAddr,
        /// The number of packets within one second.
        packets: u64,
    },
}

/// Statistics of a leg.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct LegReport {
    /// RTP packets received.
    pub packets_in: u64,
    /// RTP packets sent.
    pub packets_out: u64,
    /// RTP packets that were expected and did not arrive.
    pub lost: u64,
    /// Frames generated within the stream in place of frames that were lost or too late.
    pub concealed: u64,
    /// Packets that arrived too late, or twice.
    pub late: u64,
    /// Packets from a source that does not belong to the peer.
    pub foreign: u64,
    /// Packets that failed SRTP authentication, or were replayed.
    pub refused: u64,
    /// Packets with a payload type that was not negotiated.
    pub unplayable: u64,
    /// DTMF keys received.
    pub digits: u64,
    /// The last interarrival jitter, in microseconds.
    pub jitter_us: u64,
    /// The level of the peer's speech in dB below full scale, 0 to 60: as stated by the peer (RFC 6464), otherwise as
    /// measured. `None` if there was no speech, or if the room is on another node.
    pub level_below: Option<u8>,
    /// Octets of RTP payloads received.
    pub octets_in: u64,
    /// Octets of RTP payloads sent.
    pub octets_out: u64,
    /// The estimated mean opinion score in hundredths, 100 to 450; 0 if nothing was received.
    pub mos_hundredths: u16,
    /// The peer's last report about the audio that it is sent; `None` if there was none.
    pub peer: Option<PeerReport>,
}

/// The peer's view of the audio that it is sent, from an RTCP reception report (RFC 3550 §6.4.1).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct PeerReport {
    /// RTP packets that had been sent when the report arrived.
    pub packets_out: u32,
    /// The packets that the peer has missed.
    pub lost: u32,
    /// The peer's interarrival jitter, in microseconds.
    pub jitter_us: u32,
    /// The round-trip time in microseconds; `None` unless a report has named a sender report of this leg.
    pub round_trip_us: Option<u32>,
    /// The estimated mean opinion score in hundredths, 100 to 450.
    pub mos_hundredths: u16,
}

impl LegReport {
    /// The estimated mean opinion score, 1 to 4.5; `None` if nothing was received.
    #[must_use]
    pub fn mos(&self) -> Option<f32> {
        (self.mos_hundredths > 0).then(|| f32::from(self.mos_hundredths) / 100.0)
    }
}

/// Receives the events of legs that are not calls.
pub(crate) struct IgnoredEvents;

impl MediaEvents for IgnoredEvents {
    fn media_event(&self, _cookie: u64, _event: MediaEvent) {}
}
