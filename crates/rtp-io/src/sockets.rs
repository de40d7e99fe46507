use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;

use crate::ports::Reservation;
use crate::rtp_socket::RtpSocket;

/// The RTP and RTCP ports of a leg.
pub(crate) struct LegSockets {
    rtcp: Rtcp,
    reservation: Reservation,
}

/// The RTCP port, which is opened only for calls with media.
enum Rtcp {
    NotYet,
    Open(UdpSocket),
    /// Another process uses the port. The call continues without RTCP.
    Taken,
}

impl LegSockets {
    pub(crate) fn new(reservation: Reservation) -> Self {
        Self {
            rtcp: Rtcp::NotYet,
            reservation,
        }
    }

    /// The RTCP socket, if it is open.
    pub(crate) fn rtcp(&self) -> Option<&UdpSocket> {
        match &self.rtcp {
            Rtcp::Open(socket) => Some(socket),
            Rtcp::NotYet | Rtcp::Taken => None,
        }
    }

    /// Opens the RTCP port on the first call. Returns whether it was opened.
    pub(crate) fn open_rtcp(&mut self) -> bool {
        match self.rtcp {
            Rtcp::Open(_) | Rtcp::Taken => false,
            Rtcp::NotYet => {
                self.rtcp = self.rtp().bind_rtcp().map_or(Rtcp::Taken, Rtcp::Open);
                self.rtcp().is_some()
            }
        }
    }

    /// Reads one packet, and returns its length and source.
    pub(crate) fn receive(&self, is_rtcp: bool, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        match is_rtcp {
            true => self.rtcp()?.recv_from(buffer).ok(),
            false => self.rtp().receive(buffer),
        }
    }

    /// Sends an RTCP packet if the port is open and the peer's address is known.
    pub(crate) fn send_rtcp(&self, octets: &[u8], peer: SocketAddr) {
        if let Some(socket) = self.rtcp().filter(|_| !peer.ip().is_unspecified()) {
            // A lost report is followed by the next one.
            let _ = socket.send_to(octets, peer);
        }
    }

    pub(crate) fn rtp(&self) -> &Arc<RtpSocket> {
        &self.reservation.socket
    }
}
