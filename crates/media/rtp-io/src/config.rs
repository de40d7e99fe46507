use std::net::IpAddr;
use std::time::Duration;

use tandem_rtp_proto::Signalling;
use tandem_rtp_proto::sdp::AudioStream;

use crate::PortRange;

/// Settings of the media engine.
#[derive(Clone, Debug)]
pub struct MediaConfig {
    /// Ports for RTP and RTCP. Default: 10000 to 20000.
    pub ports: PortRange,
    /// A port for the calls that [`Media::reserve_for`](crate::Media::reserve_for) can tell apart. RTCP uses the next
    /// one. Default: none.
    pub shared_port: Option<u16>,
    /// Addresses that move between hosts. Each has all of `ports` for itself, so no call may then use a wildcard address.
    /// Default: none.
    pub floating_ips: Vec<IpAddr>,
    /// The DSCP of the packets for peers, 0 to 63. Default: 46, Expedited Forwarding (RFC 4594 §4.1).
    pub dscp: u8,
    /// The number of media threads. Default: 1; a node sets one for each core. All calls of a room are on the same
    /// thread.
    pub shards: usize,
    /// How long a port is not used again after a call. Default: 2 s. If no other port is free, 200 ms are enough for a
    /// port that has received nothing.
    pub quarantine: Duration,
    /// Silence after the answer, before the first packet, until [`MediaEvent::Silent`](crate::MediaEvent::Silent).
    /// Default: 30 s.
    pub initial_timeout: Duration,
    /// Later silence until [`MediaEvent::Silent`](crate::MediaEvent::Silent), unless the call's trunk or rule sets
    /// another timeout. Default: 15 s.
    pub media_timeout: Duration,
    /// Silence until [`MediaEvent::Silent`](crate::MediaEvent::Silent) while the call is on hold. Default: 10 min.
    pub hold_timeout: Duration,
}

impl Default for MediaConfig {
    fn default() -> Self {
        Self {
            ports: PortRange(10_000..=20_000),
            shared_port: None,
            floating_ips: Vec::new(),
            dscp: 46,
            shards: 1,
            quarantine: Duration::from_secs(2),
            initial_timeout: Duration::from_secs(30),
            media_timeout: Duration::from_secs(15),
            hold_timeout: Duration::from_secs(600),
        }
    }
}

/// The initial settings of a leg, which is the audio of one call.
#[derive(Clone, Copy, Debug)]
pub struct LegConfig {
    /// The negotiated stream. `None` while our offer has no answer yet; [`Media::update`](crate::Media::update) then
    /// sets it.
    pub stream: Option<AudioStream>,
    /// The evidence from SIP about the peer, which decides where media may be sent before the peer's own arrives;
    /// [`Media::trust`](crate::Media::trust) updates it.
    pub signalling: Signalling,
    /// Replaces [`MediaConfig::media_timeout`].
    pub media_timeout: Option<Duration>,
    /// Whether to detect DTMF tones in the peer's audio. With `None`, they are detected while the stream has no telephone events.
    pub detects_dtmf: Option<bool>,
    /// Whether audio also pauses for the two packets that repeat the end of a telephone event.
    pub drops_audio_during_dtmf: bool,
    /// Returned with every event of the leg.
    pub cookie: u64,
}
