//! Starts and stops the WebRTC threads. Each *engine* is a thread with the connections of some rooms. A single engine
//! reads the sockets itself; several share one more thread for that, the *reader*.

use std::io;
use std::net::{TcpListener, UdpSocket};
use std::num::NonZero;
use std::thread::{Builder, JoinHandle};

use tandem_rtp_io::queue::{Receiver, Sender, bounded};

use crate::command::{COMMAND_BOUND, Command};
use crate::engine::Engine;
use crate::peer_count::PeerCounts;
use crate::port::{Directory, Listing, Port, Reader, ReaderCommand, Sockets};

/// Owns the WebRTC threads.
pub struct RtcOwner {
    engines: Vec<Thread<Command>>,
    /// `None` with a single engine.
    reader: Option<Thread<ReaderCommand>>,
    counts: PeerCounts,
}

struct Thread<T> {
    commands: Sender<T>,
    handle: JoinHandle<()>,
}

impl RtcOwner {
    pub(crate) fn start(
        udp: UdpSocket,
        tcp: TcpListener,
        threads: NonZero<usize>,
    ) -> io::Result<Self> {
        let mut owner = Self {
            engines: Vec::new(),
            reader: None,
            counts: PeerCounts::default(),
        };
        let started = match threads.get() {
            1 => owner.start_one(udp, tcp),
            threads => owner.start_several(udp, tcp, threads),
        };
        if let Err(error) = started {
            // The threads that have started would otherwise run on without an owner.
            owner.shutdown();
            return Err(error);
        }
        Ok(owner)
    }

    fn start_one(&mut self, udp: UdpSocket, tcp: TcpListener) -> io::Result<()> {
        let (commands, inbox) = bounded(COMMAND_BOUND)?;
        let port = Port::Own(Box::new(Sockets::new(udp, tcp, &inbox)?));
        self.start_engine(port, Listing::default(), commands, inbox)
    }

    fn start_several(
        &mut self,
        udp: UdpSocket,
        tcp: TcpListener,
        threads: usize,
    ) -> io::Result<()> {
        let directory = Directory::default();
        let mut reader = Reader::new(udp, tcp, directory.clone())?;
        for thread in 0..threads {
            let (commands, inbox) = bounded(COMMAND_BOUND)?;
            let sender = commands.clone();
            let port = reader.add_thread(&inbox, move || {
                // A thread whose queue is congested is awake, and finds the datagrams in its next round.
                let _ = sender.try_send_lazily(Command::Read);
                sender.wake();
            })?;
            self.start_engine(
                Port::Shared(port),
                directory.listing(thread),
                commands,
                inbox,
            )?;
        }
        let commands = reader.sender();
        let handle = Builder::new()
            .name("rtc-port".to_owned())
            .spawn(|| reader.run())?;
        self.reader = Some(Thread { commands, handle });
        Ok(())
    }

    fn start_engine(
        &mut self,
        port: Port,
        listing: Listing,
        commands: Sender<Command>,
        inbox: Receiver<Command>,
    ) -> io::Result<()> {
        let engine = Engine::new(port, listing, inbox, self.counts.clone());
        let name = format!("rtc-{}", self.engines.len());
        let handle = Builder::new().name(name).spawn(|| engine.run())?;
        self.engines.push(Thread { commands, handle });
        Ok(())
    }

    /// The command queue of each engine.
    pub(crate) fn senders(&self) -> impl Iterator<Item = Sender<Command>> {
        self.engines.iter().map(|engine| engine.commands.clone())
    }

    /// The number of threads, including the one that only reads the port.
    #[must_use]
    pub fn threads(&self) -> usize {
        self.handles().count()
    }

    /// Whether all threads are running. One that has ended before [`Self::shutdown`] has panicked.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.handles().any(JoinHandle::is_finished)
    }

    fn handles(&self) -> impl Iterator<Item = &JoinHandle<()>> {
        self.engines
            .iter()
            .map(|engine| &engine.handle)
            .chain(self.reader.iter().map(|reader| &reader.handle))
    }

    /// Closes all connections and joins the threads.
    pub fn shutdown(self) {
        for engine in self.engines {
            engine.stop(Command::Stop);
        }
        // Last, because it sends the last datagrams of the connections over TCP.
        if let Some(reader) = self.reader {
            reader.stop(ReaderCommand::Stop);
        }
    }
}

impl<T> Thread<T> {
    fn stop(self, command: T) {
        self.commands.send(command);
        if self.handle.join().is_err() {
            tracing::error!("a WebRTC thread panicked");
        }
    }
}
