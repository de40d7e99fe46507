use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_rtc_io::{ClientConnection, ClientEvent};
use tandem_wire::livekit_rtc::SessionDescription;
use tokio::net::UdpSocket;

use crate::error::ServerError;

/// The longest datagram, in octets.
const LONGEST_DATAGRAM: usize = 2048;
/// The shortest interval of timers. One that the library leaves in the past must not keep the task busy.
const TIMER_INTERVAL: Duration = Duration::from_millis(5);

/// A WebRTC connection on its own UDP socket, and its offers.
pub(crate) struct Transport {
    pub(crate) connection: ClientConnection,
    socket: UdpSocket,
    is_dual_stack: bool,
    timer_ran_at: Instant,
    last_offer_id: u32,
    /// The offer that waits for its answer.
    pub(crate) pending_offer: Option<SessionDescription>,
    /// The sections that the next offer adds; `None` if no offer is needed.
    wanted_sections: Option<u32>,
}

impl Transport {
    pub(crate) async fn bind() -> Result<Self, ServerError> {
        // The server's candidates may be of another IP family than its URL.
        let (socket, is_dual_stack) = match UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).await {
            Ok(socket) => (Ok(socket), true),
            Err(_) => (UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await, false),
        };
        let now = Instant::now();
        Ok(Self {
            connection: ClientConnection::new(now)?,
            socket: socket.map_err(ServerError::unreachable)?,
            is_dual_stack,
            timer_ran_at: now,
            last_offer_id: 0,
            pending_offer: None,
            wanted_sections: None,
        })
    }

    /// Requests an offer with this many more `m=` sections for incoming audio. With 0, it only renegotiates.
    pub(crate) fn request_offer(&mut self, sections: u32) {
        self.wanted_sections = Some(sections.saturating_add(self.wanted_sections.unwrap_or(0)));
    }

    /// The requested offer, once the previous one has its answer.
    pub(crate) fn poll_offer(&mut self) -> Result<Option<SessionDescription>, ServerError> {
        let Some(sections) = self
            .wanted_sections
            .take_if(|_| self.pending_offer.is_none())
        else {
            return Ok(None);
        };
        self.connection.add_receivers(sections)?;
        self.last_offer_id += 1;
        self.pending_offer = Some(SessionDescription {
            r#type: "offer".to_owned(),
            sdp: self.connection.offer(Instant::now())?,
            id: self.last_offer_id,
            ..SessionDescription::default()
        });
        Ok(self.pending_offer.clone())
    }

    pub(crate) fn take_answer(&mut self, answer: SessionDescription) -> Result<(), ServerError> {
        match self
            .pending_offer
            .take_if(|offer| answer.id == offer.id || answer.id == 0)
        {
            Some(_) => self.connection.take_answer(answer.sdp, Instant::now())?,
            // A repeated offer is answered twice, and only the second answer may have a new track.
            None => self.request_offer(0),
        }
        Ok(())
    }

    /// Drives the connection until it has an event. Safe to cancel.
    pub(crate) async fn next(&mut self) -> ClientEvent {
        let mut buffer = [0; LONGEST_DATAGRAM];
        loop {
            let event = self.connection.poll_event(Instant::now());
            self.flush();
            if let Some(event) = event {
                return event;
            }
            let (due, earliest) = (
                self.connection.poll_timeout(),
                self.timer_ran_at + TIMER_INTERVAL,
            );
            let timer = tokio::time::sleep_until(due.unwrap_or(earliest).max(earliest).into());
            tokio::select! {
                received = self.socket.recv_from(&mut buffer) => if let Ok((length, mut source)) = received {
                    source.set_ip(source.ip().to_canonical());
                    self.connection.receive(&buffer[..length], source, Instant::now());
                },
                () = timer, if due.is_some() => {
                    self.timer_ran_at = Instant::now();
                    self.connection.handle_timeout(self.timer_ran_at);
                }
            }
        }
    }

    pub(crate) fn flush(&mut self) {
        while let Some((datagram, to)) = self.connection.poll_datagram() {
            let to = match to.ip() {
                IpAddr::V4(ip) if self.is_dual_stack => {
                    SocketAddr::new(ip.to_ipv6_mapped().into(), to.port())
                }
                IpAddr::V4(_) | IpAddr::V6(_) => to,
            };
            // A datagram that the kernel does not take is lost like one on the way.
            let _ = self.socket.try_send_to(&datagram, to);
        }
    }
}
