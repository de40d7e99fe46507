//! The signals to which a node reacts.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::signal::unix::{Signal, SignalKind, signal};

/// The request that a signal stands for.
pub(super) enum Request {
    /// SIGHUP: reload the certificates.
    Reload,
    /// SIGTERM: hand the calls over, and then stop.
    Drain,
    /// SIGINT: stop at once.
    StopNow,
}

/// Whether [`Signals`] exists.
static HAS_STARTED: AtomicBool = AtomicBool::new(false);

/// Lets SIGTERM and SIGINT end a node that is still starting as process 1 of a container. The kernel ignores the signals for
/// which that process has no handler, and a node may wait long for a name or for its cluster.
pub(crate) fn exit_if_stopped_while_starting() -> io::Result<()> {
    if std::process::id() != 1 {
        return Ok(());
    }
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()?;
    let entered = runtime.enter();
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    drop(entered);
    std::thread::Builder::new()
        .name("signals".to_owned())
        .spawn(move || {
            runtime.block_on(async {
                tokio::select! {
                    _ = terminate.recv() => {}
                    _ = interrupt.recv() => {}
                }
            });
            if !HAS_STARTED.load(Ordering::Relaxed) {
                std::process::exit(1);
            }
        })?;
    Ok(())
}

/// The handlers that a node needs while it starts. SIGTERM and SIGINT still end the process at once.
pub(super) struct StartSignals {
    /// Without a handler, SIGHUP ends the process.
    hangup: Option<Signal>,
    /// With a handler, a file size limit fails the write like a full disk, and does not end the process.
    _file_too_large: Signal,
}

impl StartSignals {
    pub(super) fn install(handles_hangup: bool) -> io::Result<Self> {
        Ok(Self {
            hangup: handles_hangup
                .then(|| signal(SignalKind::hangup()))
                .transpose()?,
            _file_too_large: signal(SignalKind::from_raw(nix::libc::SIGXFSZ))?,
        })
    }

    /// Adds the handlers of SIGTERM and SIGINT, once there is a node to shut down.
    pub(super) fn handle_stop(self) -> io::Result<Signals> {
        let signals = Signals {
            terminate: signal(SignalKind::terminate())?,
            interrupt: signal(SignalKind::interrupt())?,
            start: self,
        };
        HAS_STARTED.store(true, Ordering::Relaxed);
        Ok(signals)
    }

    async fn hangup(&mut self) {
        match &mut self.hangup {
            Some(signal) => drop(signal.recv().await),
            None => std::future::pending().await,
        }
    }
}

/// The handlers of a running node.
pub(super) struct Signals {
    terminate: Signal,
    interrupt: Signal,
    start: StartSignals,
}

impl Signals {
    /// Waits for SIGINT, and ignores the other signals.
    pub(super) async fn interrupted(&mut self) {
        self.interrupt.recv().await;
    }

    /// Waits for the next signal. Cancelling the wait loses none.
    pub(super) async fn next(&mut self) -> Request {
        tokio::select! {
            () = self.start.hangup() => Request::Reload,
            _ = self.terminate.recv() => Request::Drain,
            _ = self.interrupt.recv() => Request::StopNow,
        }
    }
}
