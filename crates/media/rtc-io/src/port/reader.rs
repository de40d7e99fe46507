use std::io;
use std::net::{TcpListener, UdpSocket};
use std::time::{Duration, Instant};

use tandem_rtp_io::queue::{Receiver, Sender, bounded};

use super::directory::Directory;
use super::inbox::Inbox;
use super::route::Route;
use super::shared::{ReaderCommand, SharedPort};
use super::sockets::{Readable, Sockets, TICK};

/// Commands that may wait for the reader. Datagrams for TCP streams may take half of them.
const COMMAND_BOUND: usize = 16_384;
/// How often unused TCP streams are closed.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);

/// The thread that reads the sockets for several WebRTC threads, and writes to the TCP streams.
pub(crate) struct Reader {
    sockets: Sockets,
    /// The same socket as in `sockets`, for the threads to send on.
    udp: UdpSocket,
    commands: Receiver<ReaderCommand>,
    sender: Sender<ReaderCommand>,
    directory: Directory,
    threads: Vec<Thread>,
    is_stopped: bool,
}

struct Thread {
    inbox: Inbox,
    wake: Box<dyn Fn() + Send>,
    needs_waking: bool,
}

impl Reader {
    pub(crate) fn new(udp: UdpSocket, tcp: TcpListener, directory: Directory) -> io::Result<Self> {
        let (sender, commands) = bounded(COMMAND_BOUND)?;
        Ok(Self {
            sockets: Sockets::new(udp.try_clone()?, tcp, &commands)?,
            udp,
            commands,
            sender,
            directory,
            threads: Vec::new(),
            is_stopped: false,
        })
    }

    /// Adds the thread with the next number. `wake` must end its waits for `commands`, and must not block.
    pub(crate) fn add_thread<T>(
        &mut self,
        commands: &Receiver<T>,
        wake: impl Fn() + Send + 'static,
    ) -> io::Result<SharedPort> {
        let inbox = Inbox::default();
        self.threads.push(Thread {
            inbox: inbox.clone(),
            wake: Box::new(wake),
            needs_waking: false,
        });
        SharedPort::new(self.udp.try_clone()?, inbox, self.sender(), commands)
    }

    pub(crate) fn sender(&self) -> Sender<ReaderCommand> {
        self.sender.clone()
    }

    /// Runs until [`ReaderCommand::Stop`].
    pub(crate) fn run(mut self) {
        let mut sweep_at = Instant::now();
        while !self.is_stopped {
            let readable = self.sockets.wait(&self.commands, SWEEP_INTERVAL);
            let now = Instant::now();
            self.read(readable, now);
            self.take_commands();
            if now >= sweep_at {
                sweep_at = now + SWEEP_INTERVAL;
                self.sockets.close_idle(now);
            }
            self.rest(now + TICK);
        }
    }

    /// Passes the waiting datagrams on, and then wakes each of their threads once.
    fn read(&mut self, readable: Readable, now: Instant) {
        self.sockets.read(readable, now, |datagram, route| {
            let Some(thread) = self.directory.find(datagram, route, now) else {
                return false;
            };
            let thread = &mut self.threads[thread];
            thread.needs_waking |= thread.inbox.push(datagram, route);
            // Only TCP needs the result. A check does not count before its thread has found it authentic.
            matches!(route, Route::Tcp(_)) && self.directory.has_route(route)
        });
        for thread in &mut self.threads {
            if std::mem::take(&mut thread.needs_waking) {
                (thread.wake)();
            }
        }
    }

    /// Takes at most a full queue, so that busy senders cannot keep the sockets unread.
    fn take_commands(&mut self) {
        for _ in 0..COMMAND_BOUND {
            match self.commands.try_recv() {
                Some(ReaderCommand::Send(datagram, route)) => self.sockets.send(&datagram, route),
                Some(ReaderCommand::Stop) => self.is_stopped = true,
                None => return,
            }
        }
    }

    /// Lets datagrams collect in the sockets. They wait only here, because the WebRTC threads handle them at once.
    fn rest(&mut self, until: Instant) {
        while self.sockets.may_rest(self.directory.connections())
            && let Some(left) = until.checked_duration_since(Instant::now())
            && self.commands.rest(left)
        {
            self.take_commands();
        }
    }
}
