//! The RTCP of a call: reads the peer's reports, and sends our reports and the BYE.

use std::net::SocketAddr;
use std::time::Instant;

use tandem_rtp_proto::{SenderReport, bye, parse_reports, report, rtcp};

use super::{Leg, Peer};
use crate::config::MediaConfig;
use crate::ntp::ntp_now;
use crate::security::Security;
use crate::sockets::LegSockets;

/// RTCP.
impl Leg {
    /// Handles a datagram from the RTCP port.
    pub(crate) fn receive_rtcp(&mut self, octets: &mut [u8], source: SocketAddr, now: Instant) {
        // Only the host is compared, because a NAT maps the RTCP port independently of the RTP port.
        if self.latch.target().ip() != source.ip() {
            return;
        }
        let mut length = octets.len();
        if let Some(secure) = &mut self.secure {
            let Some(Ok(opened)) = secure
                .srtp()
                .map(|srtp| srtp.unprotector.unprotect_rtcp(octets))
            else {
                self.stats.refused += 1;
                return;
            };
            length = opened;
        }
        self.clock.mark_received(now);
        let (sender, about_us) = parse_reports(&octets[..length], self.sending.rtp.ssrc());
        if let Some(about_us) = about_us {
            let sent_audio = self.sending.audio.get_or_insert_default();
            sent_audio.take_report(
                about_us,
                self.stream.codec,
                self.sending.rtp.packets,
                ntp_now(),
            );
        }
        if let (Some(sender), Some(reception)) = (sender, &mut self.reception) {
            // Reports echo the middle 32 bits of the NTP timestamp (LSR, RFC 3550 §6.4.1).
            let [_, _, high, low, more, less, _, _] = sender.ntp.to_be_bytes();
            let stats = &mut reception.stats;
            stats.record_sender_report(u32::from_be_bytes([high, low, more, less]), now);
        }
    }

    /// Opens the RTCP port when the peer's address is verified, or when the peer may be sending RTCP only. Returns
    /// whether the port is new.
    pub(crate) fn open_rtcp(&mut self, config: &MediaConfig, now: Instant) -> bool {
        let is_needed = self.latch.locked().is_some() || self.clock.awaits_reports(config, now);
        // WebRTC has its RTCP on the RTP port (RFC 5761).
        is_needed
            && self.webrtc().is_none()
            && self.sockets_mut().is_some_and(LegSockets::open_rtcp)
    }

    /// Sends a report if one is due, and returns whether one was due. `ntp` is the wall-clock time in NTP format.
    pub(crate) fn report(&mut self, ntp: u64, now: Instant) -> bool {
        if now < self.clock.report_at || !self.peer.is_phone() {
            return false;
        }
        // The interval is random, so that the reports of many calls do not fall into step (RFC 3550 §6.2).
        self.clock.report_at = now + rtcp::interval(rand::random());
        // The counts of a sender report have 32 bits, and wrap around.
        let sender = (self.sending.rtp.packets > 0).then(|| SenderReport {
            ntp,
            timestamp: self.sending.rtp.timestamp(),
            packets: u32::try_from(self.sending.rtp.packets & 0xffff_ffff).unwrap_or(0),
            octets: u32::try_from(self.sending.rtp.octets & 0xffff_ffff).unwrap_or(0),
        });
        let reception = self.reception.as_mut();
        let reception = reception.map(|reception| reception.stats.report(now));
        self.send_rtcp(&report(
            self.sending.rtp.ssrc(),
            sender,
            reception,
            &self.cname(),
        ));
        true
    }

    /// Sends a BYE, unless no RTP was sent before (RFC 3550 §6.3.7).
    pub(crate) fn send_bye(&mut self) {
        let has_port = self.webrtc().is_some() || self.sockets().is_some_and(LegSockets::has_rtcp);
        if self.sending.rtp.packets == 0 || !has_port {
            return;
        }
        self.send_rtcp(&bye(self.sending.rtp.ssrc(), &self.cname()));
    }

    fn send_rtcp(&mut self, octets: &[u8]) {
        let Some(real) = self.destination() else {
            return;
        };
        self.latch.count_sent(1);
        // Behind a NAT, only the source address of the RTP packets is reachable. At a withheld address, the peer must
        // not choose a port either.
        let peer = if real.ip() == self.stream.remote.ip() && !self.stream.is_withheld {
            // Only the port of `a=rtcp` is used, because nothing proves that another host in it belongs to the peer.
            SocketAddr::new(real.ip(), self.stream.remote_rtcp.port())
        } else {
            SocketAddr::new(real.ip(), real.port().saturating_add(1))
        };
        let Peer::Phone(sockets) = &self.peer else {
            return;
        };
        match &mut self.secure {
            None => sockets.send_rtcp(octets, peer),
            Some(secure) => {
                let sealed = secure
                    .srtp()
                    .and_then(|srtp| srtp.protector.protect_rtcp(octets));
                match (sealed, &**secure) {
                    (Some(sealed), Security::Sdes(_)) => sockets.send_rtcp(&sealed, peer),
                    (Some(sealed), Security::WebRtc(_)) => sockets.send_multiplexed(&sealed, real),
                    (None, _) => {}
                }
            }
        }
    }

    /// A CNAME that contains nothing about the caller (RFC 7022).
    fn cname(&self) -> String {
        format!("{:x}@tandem", self.id.0)
    }
}
