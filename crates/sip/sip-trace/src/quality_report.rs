//! The quality of a call's audio, in the JSON in which Homer reads RTCP (HEP payload type 5).

use std::net::SocketAddr;
use std::time::Duration;

/// One direction of a call's audio since its beginning, as its receiver has found it (RFC 3550 §6.4.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct QualityReport {
    /// The media address of the receiver, which the report comes from.
    pub receiver: SocketAddr,
    /// The media address of the sender.
    pub sender: SocketAddr,
    /// The packets that the receiver has expected.
    pub expected: u64,
    /// The packets among them that have not arrived.
    pub lost: u64,
    /// The interarrival jitter.
    pub jitter: Duration,
    /// The RTP clock in Hz, in whose ticks RTCP states the jitter.
    pub clock: u32,
    /// The packets that the receiver has sent in the other direction.
    pub packets_sent: u64,
    /// The octets of their payloads.
    pub octets_sent: u64,
}

impl QualityReport {
    /// A sender report with one block. The fields that a gateway does not know are 0, because Homer needs all of them.
    pub(crate) fn to_json(self) -> String {
        let Self {
            expected,
            lost,
            packets_sent,
            octets_sent,
            ..
        } = self;
        let fraction_lost = (lost.saturating_mul(256) / expected.max(1)).min(255);
        let jitter = self.jitter.as_micros() * u128::from(self.clock) / 1_000_000;
        format!(
            r#"{{"type":200,"ssrc":0,"sdes_ssrc":0,"report_count":1,"sender_information":{{"ntp_timestamp_sec":0,"ntp_timestamp_usec":0,"rtp_timestamp":0,"packets":{packets_sent},"octets":{octets_sent}}},"report_blocks":[{{"source_ssrc":0,"fraction_lost":{fraction_lost},"packets_lost":{lost},"highest_seq_no":{expected},"ia_jitter":{jitter},"lsr":0,"dlsr":0}}]}}"#
        )
    }
}
