//! Starts and stops the SIP threads.

use std::io;
use std::net::SocketAddr;
use std::num::NonZero;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Instant;

use tandem_sip_proto::Transport;
use tandem_tasks::lock;

use crate::bound::bind;
use crate::names::PeerNames;
use crate::routing::Routing;
use crate::shard::Shard;
use crate::shared::{Shared, Snapshot};
use crate::unread::ReadUntil;
use crate::{CommandSender, Config, Listener, Locals, TransactionUser};

/// The SIP thread cannot start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// An address cannot be bound: another process uses it, or this host does not have it.
    #[error("cannot listen on {transport:?} {address}: {source}")]
    Bind {
        /// The transport of the listener.
        transport: Transport,
        /// The address of the listener.
        address: SocketAddr,
        /// The error of the kernel.
        source: io::Error,
    },
    /// The kernel refused a thread or a file descriptor.
    #[error("cannot start the SIP thread: {0}")]
    System(#[from] io::Error),
}

/// A handle that owns the SIP threads.
pub struct SipIo<M> {
    listeners: Vec<Listener>,
    locals: Locals,
    command_sender: CommandSender<M>,
    shared: Arc<Shared>,
    threads: Vec<JoinHandle<()>>,
}

/// Binds all listeners and starts one thread. `make` creates the transaction user.
///
/// # Errors
/// [`StartError`].
pub fn start<T: TransactionUser>(
    config: Config,
    make: impl FnOnce(CommandSender<T::Command>, &[Listener]) -> T,
) -> Result<SipIo<T::Command>, StartError> {
    let mut sip = SipIo::bind(config, NonZero::<usize>::MIN)?;
    let user = make(sip.command_sender(), &sip.listeners);
    sip.spawn(user, sip.command_sender())?;
    Ok(sip)
}

/// Like [`start`], with a transaction user on each of several threads. Each user must take the tags of its dialogs from
/// [`CommandSender::draw_tag`].
///
/// # Errors
/// [`StartError`].
pub fn start_threads<T: TransactionUser>(
    config: Config,
    threads: NonZero<usize>,
    mut make: impl FnMut(CommandSender<T::Command>) -> T,
) -> Result<SipIo<T::Command>, StartError> {
    let mut sip = SipIo::bind(config, threads)?;
    for sender in sip.command_sender().to_each() {
        if let Err(error) = sip.spawn(make(sender.clone()), sender) {
            sip.shutdown();
            return Err(error.into());
        }
    }
    Ok(sip)
}

impl<M> SipIo<M> {
    fn bind(mut config: Config, threads: NonZero<usize>) -> Result<Self, StartError> {
        let mut sockets = Vec::new();
        let mut listeners = Vec::new();
        for listener in &config.listeners {
            let wrap = |source| StartError::Bind {
                transport: listener.transport,
                address: listener.address,
                source,
            };
            let (socket, address) = bind(listener, &config).map_err(wrap)?;
            listeners.push(Listener {
                address,
                ..*listener
            });
            sockets.push((socket, address));
        }
        let names = PeerNames::default();
        let locals =
            Locals::new(&listeners, config.advertised.clone()).with_tls_names(names.clone());
        let projects = locals.projects();
        // This node must never call itself.
        config.endpoint.refused = config.endpoint.refused.with_own_ports(locals.own_ports());
        config.endpoint.tcp_port = config
            .endpoint
            .tcp_port
            .or_else(|| locals.port(Transport::Tcp));
        Ok(Self {
            listeners,
            locals,
            command_sender: CommandSender::first(Routing::new(threads, config.endpoint.seed))?,
            shared: Arc::new(Shared {
                config,
                sockets,
                names,
                projects,
                stop: AtomicBool::new(false),
                read_until: Mutex::new(ReadUntil::new(Instant::now())),
                snapshots: (0..threads.get()).map(|_| Mutex::default()).collect(),
            }),
            threads: Vec::new(),
        })
    }

    fn spawn<T: TransactionUser>(
        &mut self,
        user: T,
        sender: CommandSender<T::Command>,
    ) -> io::Result<()> {
        let thread = std::thread::Builder::new().name(format!("sip-{}", sender.thread()));
        let shard = Shard::new(user, sender, Arc::clone(&self.shared))?;
        self.threads.push(thread.spawn(|| shard.run())?);
        Ok(())
    }

    /// Whether all threads are running. If one ends before [`Self::shutdown`], it has panicked.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.threads.iter().any(JoinHandle::is_finished)
    }

    /// The listeners, with the chosen port where the configured one was 0.
    #[must_use]
    pub fn listeners(&self) -> &[Listener] {
        &self.listeners
    }

    /// The local side of outbound requests.
    #[must_use]
    pub fn locals(&self) -> Locals {
        self.locals.clone()
    }

    /// Sends commands to the transaction user of the first thread.
    #[must_use]
    pub fn command_sender(&self) -> CommandSender<M> {
        self.command_sender.clone()
    }

    /// The latest counts.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        self.watcher()()
    }

    /// A function that returns the latest counts, also after the threads have ended.
    pub fn watcher(&self) -> impl Fn() -> Snapshot + Send + Sync + use<M> {
        let snapshots = Arc::clone(&self.shared.snapshots);
        move || {
            let mut sum = Snapshot::default();
            for snapshot in snapshots.iter() {
                let one = *lock(snapshot);
                sum.counters += one.counters;
                sum.servers += one.servers;
                sum.clients += one.clients;
                sum.connections += one.connections;
                sum.limited_datagrams += one.limited_datagrams;
                sum.limited_connections += one.limited_connections;
            }
            sum
        }
    }

    /// Stops the threads and waits for them. End all calls before: nothing more is sent for them.
    pub fn shutdown(self) {
        self.shared.stop.store(true, Ordering::Release);
        for (thread, sender) in self.threads.into_iter().zip(self.command_sender.to_each()) {
            // The thread might otherwise sleep for another second before it sees the flag.
            sender.inbox().wake();
            if thread.join().is_err() {
                tracing::error!("a SIP thread panicked");
            }
        }
    }
}
