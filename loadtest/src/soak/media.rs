use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use tandem_rtp_proto::{Codec, RtpHeader, rtcp};
use tokio::net::UdpSocket;
use tokio::time::Instant;

const SSRC: u32 = 7;
/// One packet of audio.
const FRAME: Duration = Duration::from_millis(20);
/// The interval of RTCP reports, short because the node's timeouts are short.
const REPORTS: Duration = Duration::from_millis(500);
/// The longest delay after which missed packets are still sent.
const MAX_LATE: Duration = Duration::from_millis(200);
/// Attempts to find two consecutive free ports.
const MAX_TRIES: usize = 100;

/// Media that a phone sends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum MediaMode {
    /// Continuous G.711 audio.
    Voice,
    /// RTCP without RTP, as a muted phone may.
    Reports,
    Nothing,
}

/// The sockets for RTP and RTCP. They are never read, so the kernel drops the node's packets once the buffers are full.
pub(super) struct MediaSockets {
    rtp: UdpSocket,
    rtcp: UdpSocket,
    port: u16,
    /// The node's address for audio.
    pub(super) remote: Option<SocketAddr>,
    sends: MediaMode,
    next: Instant,
    sequence: u16,
}

impl MediaSockets {
    /// Binds two consecutive ports.
    pub(super) async fn bind(ip: IpAddr) -> io::Result<Self> {
        let mut tries = 0;
        loop {
            let rtp = UdpSocket::bind((ip, 0)).await?;
            let port = rtp.local_addr()?.port();
            match UdpSocket::bind((ip, port.saturating_add(1))).await {
                Ok(rtcp) => {
                    return Ok(Self {
                        rtp,
                        rtcp,
                        port,
                        remote: None,
                        sends: MediaMode::Nothing,
                        next: Instant::now(),
                        sequence: 0,
                    });
                }
                Err(error) if tries == MAX_TRIES => return Err(error),
                Err(_) => tries += 1,
            }
        }
    }

    pub(super) fn port(&self) -> u16 {
        self.port
    }

    pub(super) fn sends(&self) -> MediaMode {
        self.sends
    }

    pub(super) fn start(&mut self, sends: MediaMode) {
        self.sends = sends;
        self.next = Instant::now();
    }

    /// When [`Self::send_due`] must run.
    pub(super) fn next_packet(&self) -> Option<Instant> {
        (self.sends != MediaMode::Nothing).then_some(self.next)
    }

    /// Sends the packet that is due.
    pub(super) async fn send_due(&mut self) -> io::Result<()> {
        let Some(remote) = self.remote else {
            self.next = Instant::now() + FRAME;
            return Ok(());
        };
        match self.sends {
            MediaMode::Voice => {
                let packet = self.voice();
                self.rtp.send_to(&packet, remote).await?;
                self.next += FRAME;
            }
            MediaMode::Reports => {
                let report = rtcp::report(SSRC, None, None, "phone");
                let port = remote.port().saturating_add(1);
                self.rtcp.send_to(&report, (remote.ip(), port)).await?;
                self.next += REPORTS;
            }
            MediaMode::Nothing => {}
        }
        if self.next.elapsed() > MAX_LATE {
            self.next = Instant::now();
        }
        Ok(())
    }

    /// A packet of a square wave.
    fn voice(&mut self) -> [u8; RtpHeader::OCTETS + Codec::FRAME_OCTETS] {
        self.sequence = self.sequence.wrapping_add(1);
        let header = RtpHeader {
            marker: false,
            payload_type: Codec::Pcmu.payload_type(),
            sequence: self.sequence,
            timestamp: u32::from(self.sequence) * 160,
            ssrc: SSRC,
        };
        let mut packet = [0x30; RtpHeader::OCTETS + Codec::FRAME_OCTETS];
        let (start, payload) = packet.split_at_mut(RtpHeader::OCTETS);
        if let Some(start) = start.first_chunk_mut() {
            header.write(start);
        }
        for half in payload.chunks_mut(4).step_by(2) {
            half.fill(0xb0);
        }
        packet
    }
}
