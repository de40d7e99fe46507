//! The server of the bots. It returns each caller's audio, and interrupts itself for the [probe](super::probe).

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use futures::{SinkExt as _, StreamExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;
use tungstenite::Message;
use tungstenite::protocol::Role;

use super::probe::PROBE_NUMBER;
use super::socket::{self, Socket};
use crate::histogram::Histogram;
use crate::marker::Stamp;

/// Octets of each utterance for the probe: one second.
const UTTERANCE_LEN: usize = 8_000;
/// The time until an utterance is cleared, and from then until the next. It is no multiple of a frame, so that `clear`
/// comes at every phase of the server's clock.
const HALF_ROUND: Duration = Duration::from_millis(253);
/// Each utterance consists of one octet below this, which is its number. The others are silence.
pub(super) const MAX_UTTERANCES: u8 = 127;

/// Serves bots on a thread of its own, until it is dropped.
pub struct BotServer {
    observations: Observations,
    _runtime: Runtime,
}

#[derive(Clone, Default)]
struct Observations(Arc<Mutex<Observed>>);

#[derive(Default)]
struct Observed {
    /// Bounded by the packets of a run.
    arrivals: Vec<(Stamp, Instant)>,
    /// When each utterance was cleared.
    clears: Vec<Instant>,
}

impl BotServer {
    /// # Errors
    /// If the port is in use.
    pub fn start(address: SocketAddr) -> anyhow::Result<Self> {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()?;
        let listener = runtime.block_on(TcpListener::bind(address))?;
        let observations = Observations::default();
        let shared = observations.clone();
        runtime.spawn(async move {
            while let Ok((tcp, _)) = listener.accept().await {
                // The generator notices a failed bot by its missing audio.
                tokio::spawn(serve(tcp, shared.clone()));
            }
        });
        Ok(Self {
            observations,
            _runtime: runtime,
        })
    }

    /// The delays from caller to bot since the last call, without the warm-up. Stamps count from `epoch`.
    #[must_use]
    pub fn take_delays(&self, epoch: Instant, warm_up: Duration) -> Histogram {
        let mut delays = Histogram::default();
        for (stamp, at) in self.observations.locked().arrivals.drain(..) {
            let sent = Duration::from_micros(stamp.sent_us);
            if sent >= warm_up {
                delays.add(at.saturating_duration_since(epoch + sent));
            }
        }
        delays
    }

    /// When each utterance for the probe was cleared, by its number.
    #[must_use]
    pub fn clears(&self) -> Vec<Instant> {
        self.observations.locked().clears.clone()
    }
}

impl Observations {
    fn locked(&self) -> MutexGuard<'_, Observed> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn serve(tcp: TcpStream, observations: Observations) -> anyhow::Result<()> {
    let tcp = tcp.into_std()?;
    let tcp = tokio::task::spawn_blocking(|| socket::accept(tcp)).await??;
    let mut socket = socket::open(tcp, Role::Server).await?;
    while let Some(message) = socket.next().await.transpose()? {
        let now = Instant::now();
        if let Some(audio) = socket::audio_of(&message) {
            let arrival = Stamp::read(&audio).map(|stamp| (stamp, now));
            observations.locked().arrivals.extend(arrival);
            socket.send(socket::media(&audio)).await?;
        } else if message.to_text()?.contains(PROBE_NUMBER) {
            return interrupt(socket, &observations).await;
        }
    }
    Ok(())
}

async fn interrupt(mut socket: Socket, observations: &Observations) -> anyhow::Result<()> {
    for number in 0..MAX_UTTERANCES {
        socket.send(socket::media(&[number; UTTERANCE_LEN])).await?;
        let _ = timeout(HALF_ROUND, discard(&mut socket)).await;
        observations.locked().clears.push(Instant::now());
        socket.send(Message::text(r#"{"event":"clear"}"#)).await?;
        let _ = timeout(HALF_ROUND, discard(&mut socket)).await;
    }
    discard(&mut socket).await;
    Ok(())
}

async fn discard(socket: &mut Socket) {
    while let Some(Ok(_)) = socket.next().await {}
}
