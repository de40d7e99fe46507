use std::io;
use std::net::UdpSocket;
use std::time::Duration;

use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent};
use tandem_rtp_io::BatchSender;
use tandem_rtp_io::queue::{Receiver, Sender};

use super::inbox::{Batch, Inbox};
use super::route::Route;
use super::sockets::epoll_timeout;

/// A message to the reader: the thread that reads the sockets for all WebRTC threads, and owns the TCP streams.
pub(crate) enum ReaderCommand {
    Send(Vec<u8>, Route),
    Stop,
}

/// The port as one of several WebRTC threads sees it. The thread sends UDP itself. The reader receives for it, and
/// sends its datagrams over TCP.
pub(crate) struct SharedPort {
    udp: BatchSender,
    inbox: Inbox,
    batch: Batch,
    reader: Sender<ReaderCommand>,
    /// Watches only the thread's commands, one of which announces datagrams.
    epoll: Epoll,
}

impl SharedPort {
    pub(super) fn new<T>(
        udp: UdpSocket,
        inbox: Inbox,
        reader: Sender<ReaderCommand>,
        commands: &Receiver<T>,
    ) -> io::Result<Self> {
        let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?;
        commands.register(&epoll, 0)?;
        Ok(Self {
            udp: BatchSender::new(udp),
            inbox,
            batch: Batch::default(),
            reader,
            epoll,
        })
    }

    pub(super) fn wait<T>(&self, commands: &Receiver<T>, timeout: Duration) {
        let mut events = [EpollEvent::empty()];
        commands.wait_with(|| self.epoll.wait(&mut events, epoll_timeout(timeout)));
    }

    pub(super) fn read(&mut self, mut receive: impl FnMut(&[u8], Route) -> bool) {
        self.inbox.take(&mut self.batch);
        for (datagram, route) in self.batch.iter() {
            receive(datagram, route);
        }
    }

    pub(super) fn flush(&mut self) {
        self.udp.flush();
    }

    pub(super) fn send(&mut self, datagram: &[u8], route: Route) {
        match route {
            Route::Udp(address) => self.udp.push(datagram, address),
            Route::Tcp(_) => {
                // A datagram that the reader cannot take is lost, as it is at a full stream.
                let command = ReaderCommand::Send(datagram.to_vec(), route);
                let _ = self.reader.try_send_lazily(command);
                self.reader.wake();
            }
        }
    }
}
