//! The handle to the relay port, which connects the sessions of `relay` to the legs of the media threads.
//!
//! A *leg* is the audio of one call. If the call's room is on another node, the caller's gateway calls `attach` and the
//! room's node calls `open`, with the same `RelaySession` id and keys. The audio then passes between the two legs over
//! UDP.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use tandem_rtp_proto::Codec;

use crate::command::Command;
use crate::relay::{
    DatagramSession, DatagramSink, Destination, NoSession, RelayConfig, RelayCounters,
    RelaySession, RelaySide, RelaySocket, RelayedLeg,
};
use crate::{LegId, Media, MediaEvents};

/// A handle to the relay port of this node. A clone is another handle to the same port.
#[derive(Clone)]
pub struct Relay {
    socket: Arc<RelaySocket>,
    media: Media,
}

impl Relay {
    /// Binds the port and starts the thread that reads it.
    ///
    /// # Errors
    /// The port is in use, the system cannot start a thread, or the address to announce has no specific IP address or
    /// port.
    pub fn start(config: RelayConfig, media: Media) -> io::Result<(Self, RelayOwner)> {
        let socket = Arc::new(RelaySocket::bind(config)?);
        let relay = Self {
            socket: Arc::clone(&socket),
            media,
        };
        let reader = relay.clone();
        let thread = std::thread::Builder::new()
            .name("rtp-relay".to_owned())
            .spawn(move || reader.read())?;
        Ok((relay, RelayOwner { socket, thread }))
    }

    /// Passes received audio to the media threads, until the shutdown.
    fn read(&self) {
        self.socket.run(|leg, frame| {
            self.media
                .deliver(leg, Command::Relayed(leg, Box::new(frame)))
        });
    }

    /// The address that other nodes send to.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.socket.announced()
    }

    /// Counters since the start.
    #[must_use]
    pub fn counters(&self) -> &RelayCounters {
        self.socket.counters()
    }

    /// The number of open sessions.
    #[must_use]
    pub fn sessions(&self) -> usize {
        self.socket.sessions()
    }

    /// The time since the last packet of a session; `None` before the first one, and for an unknown session.
    #[must_use]
    pub fn silence(&self, session: u64) -> Option<Duration> {
        self.socket.silence(session)
    }

    /// On the caller's gateway: relays the leg's audio to and from the room's node. Has no effect on a closed leg.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn attach(&self, leg: LegId, session: &RelaySession) -> Result<(), NoSession> {
        let end = self
            .socket
            .begin(Destination::Leg(leg), session, RelaySide::Gateway)?;
        self.media.attach(leg, Box::new(end));
        Ok(())
    }

    /// On the room's node: opens a leg for a caller on another node. It sends and receives immediately. `events`
    /// receives its events, including [`crate::MediaEvent::RelayLost`] when the gateway no longer sends anything.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open(
        &self,
        session: &RelaySession,
        codec: Codec,
        cookie: u64,
        events: Arc<dyn MediaEvents>,
    ) -> Result<LegId, NoSession> {
        let leg = self.media.next_leg();
        let end = self
            .socket
            .begin(Destination::Leg(leg), session, RelaySide::Room)?;
        let relayed = RelayedLeg {
            end: Some(end),
            codec,
            cookie,
            events,
        };
        self.media.open_relayed(leg, Box::new(relayed));
        Ok(leg)
    }

    /// On the room's node: continues a leg of [`Self::open`] with another session, and ends its former one.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn reopen(&self, leg: LegId, session: &RelaySession) -> Result<(), NoSession> {
        let end = self
            .socket
            .begin(Destination::Leg(leg), session, RelaySide::Room)?;
        self.media.attach(leg, Box::new(end));
        Ok(())
    }

    /// Opens one end of a session for datagrams. Its user has to notice if the other node falls silent.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open_datagrams(
        &self,
        session: &RelaySession,
        side: RelaySide,
        sink: Arc<dyn DatagramSink>,
    ) -> Result<DatagramSession, NoSession> {
        let end = self.socket.begin(Destination::Sink(sink), session, side)?;
        Ok(DatagramSession::new(end))
    }
}

/// Owns the thread that reads the port.
pub struct RelayOwner {
    socket: Arc<RelaySocket>,
    thread: JoinHandle<()>,
}

impl RelayOwner {
    /// Ends the thread and joins it. Open sessions receive nothing afterwards.
    pub fn shutdown(self) {
        self.socket.stop();
        if self.thread.join().is_err() {
            tracing::error!("the relay thread panicked");
        }
    }
}
