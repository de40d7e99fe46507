//! tokio as openraft's runtime, with durations that can be stretched and random numbers that can be seeded.
//!
//! openraft fixes its timeouts at the start, but a node only learns later how far its voters are apart. This runtime
//! multiplies each duration of openraft by the present factor of the node's [`Pace`]. Instants stay those of tokio.

use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use openraft::{AsyncRuntime, OptionalSend, TokioRuntime};
use raft_rand::rngs::SmallRng;
use raft_rand::{Rng as _, SeedableRng as _};
use tandem_tasks::lock;
use tokio::task::{JoinError, JoinHandle};
use tokio::time::{self, Sleep, Timeout};

use crate::pace::Pace;

tokio::task_local! {
    /// openraft calls its runtime without an instance, and one process may have several nodes.
    static SCOPE: Arc<Scope>;
}

/// The pace and the random numbers that the tasks of one node share.
pub(crate) struct Scope {
    pace: Arc<Pace>,
    rng: Mutex<SmallRng>,
}

impl Scope {
    /// With a seed, the node's random numbers are the same in each run.
    pub(crate) fn new(pace: Arc<Pace>, seed: Option<u64>) -> Arc<Self> {
        let rng = SmallRng::seed_from_u64(seed.unwrap_or_else(raft_rand::random));
        Arc::new(Self {
            pace,
            rng: Mutex::new(rng),
        })
    }

    /// Runs a future in this scope. The tasks that openraft spawns from it inherit the scope.
    pub(crate) fn run<F: Future>(
        self: &Arc<Self>,
        future: F,
    ) -> impl Future<Output = F::Output> + use<F> {
        SCOPE.scope(Arc::clone(self), future)
    }

    fn random(&self) -> u64 {
        // Poisoning can be ignored: any state of the generator is valid.
        let mut rng = lock(&self.rng);
        rng.next_u64()
    }
}

/// A random number of the present scope, or of the system outside any scope.
pub(crate) fn random() -> u64 {
    SCOPE
        .try_with(|scope| scope.random())
        .unwrap_or_else(|_| raft_rand::random())
}

/// Outside a scope, durations are real ones. The ages in Raft's metrics rely on that.
fn factor() -> u32 {
    SCOPE.try_with(|scope| scope.pace.factor()).unwrap_or(1)
}

/// An instant of tokio, to which durations are added at the node's pace.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct PacedInstant(time::Instant);

impl PacedInstant {
    /// The real time since this instant, at any pace.
    pub(crate) fn age(self) -> Duration {
        self.0.elapsed()
    }
}

impl openraft::Instant for PacedInstant {
    fn now() -> Self {
        Self(time::Instant::now())
    }
}

impl Add<Duration> for PacedInstant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        Self(self.0 + duration * factor())
    }
}

impl Sub<Duration> for PacedInstant {
    type Output = Self;

    fn sub(self, duration: Duration) -> Self {
        Self(self.0 - duration * factor())
    }
}

impl Sub for PacedInstant {
    type Output = Duration;

    fn sub(self, earlier: Self) -> Duration {
        (self.0 - earlier.0) / factor()
    }
}

impl AddAssign<Duration> for PacedInstant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl SubAssign<Duration> for PacedInstant {
    fn sub_assign(&mut self, duration: Duration) {
        *self = *self - duration;
    }
}

/// The runtime of Tandem's Raft.
#[derive(Debug)]
pub(crate) struct PacedRuntime(TokioRuntime);

impl AsyncRuntime for PacedRuntime {
    type JoinError = JoinError;
    type JoinHandle<T: OptionalSend + 'static> = JoinHandle<T>;
    type Sleep = Sleep;
    type Instant = PacedInstant;
    type TimeoutError = time::error::Elapsed;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = Timeout<T>;
    type ThreadLocalRng = SmallRng;
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Watch = <TokioRuntime as AsyncRuntime>::Watch;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    fn spawn<T>(future: T) -> JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        match SCOPE.try_with(Arc::clone) {
            Ok(scope) => tokio::spawn(scope.run(future)),
            Err(_) => tokio::spawn(future),
        }
    }

    fn sleep(duration: Duration) -> Sleep {
        time::sleep(duration * factor())
    }

    fn sleep_until(deadline: PacedInstant) -> Sleep {
        time::sleep_until(deadline.0)
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(
        duration: Duration,
        future: F,
    ) -> Timeout<F> {
        time::timeout(duration * factor(), future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(
        deadline: PacedInstant,
        future: F,
    ) -> Timeout<F> {
        time::timeout_at(deadline.0, future)
    }

    fn is_panic(error: &JoinError) -> bool {
        error.is_panic()
    }

    fn thread_rng() -> SmallRng {
        SmallRng::seed_from_u64(random())
    }

    fn new(threads: usize) -> Self {
        Self(TokioRuntime::new(threads))
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        self.0.block_on(future)
    }
}
