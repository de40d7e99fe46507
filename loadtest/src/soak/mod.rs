//! The soak test. Phones that register, hold, mute, refuse refreshes, challenge, transfer, re-offer and vanish make calls for the
//! time of a [`Plan`]. [`run`] finds calls that the node ends without cause, and resources that it does not release.

mod account;
mod api;
mod behaviour;
mod media;
mod phone;
mod policy;
mod report;
mod sdp;
mod usage;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::cpu::Meter;
use api::Api;
pub use behaviour::Behaviour;
use behaviour::Call;
pub use report::{Memory, Report, Totals};
pub use usage::Usage;

/// The maximum random delay at the start. Without it, all phones would re-offer and hang up at the same time.
const MAX_DELAY: Duration = Duration::from_secs(2);
const MEMORY_INTERVAL: Duration = Duration::from_secs(1);

/// A soak test of one node.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The node's address for SIP over UDP, on the loopback.
    pub sip: SocketAddr,
    /// The node's HTTP address.
    pub http: SocketAddr,
    /// The node's process id.
    pub pid: u32,
    /// The number of phones. Each has one call at a time.
    pub phones: usize,
    /// Behaviours of the phones. Phone N begins with behaviour N and continues at random.
    pub behaviours: Vec<Behaviour>,
    /// The time for which calls are placed.
    pub time: Duration,
    /// The part of that time after which the node's memory may not grow.
    pub warm_up: Duration,
    /// The node's `rtp.media_timeout`.
    pub media_timeout: Duration,
    /// The random seed. Equal seeds give the same calls.
    pub seed: u64,
}

/// Runs the test. Failed calls are in the report.
///
/// # Errors
/// If the node cannot be set up, or its usage cannot be read.
pub async fn run(plan: Plan) -> anyhow::Result<Report> {
    let api = Api::new(plan.http);
    api.set_up(plan.phones).await?;
    let mut client = api.client();
    let meter = Meter::new(plan.pid);
    // This first reading opens the connection for later ones, and the pause lets those of the set-up close.
    Usage::read(&mut client, &meter).await?;
    sleep(MAX_DELAY).await;
    let before = Usage::read(&mut client, &meter).await?;
    let ends_at = Instant::now() + plan.time;
    let plan = Arc::new(plan);
    let mut phones = JoinSet::new();
    for index in 0..plan.phones {
        phones.spawn(keep_calling(Arc::clone(&plan), index, ends_at));
    }
    let memory = watch_memory(&plan, &meter, ends_at).await?;
    let mut totals = Totals::default();
    while let Some(calls) = phones.join_next().await {
        totals.add(calls?);
    }
    Ok(Report {
        totals,
        before,
        after: before.settled(&mut client, &meter).await?,
        memory,
    })
}

/// The calls of one phone, one after the other.
async fn keep_calling(plan: Arc<Plan>, index: usize, ends_at: Instant) -> Totals {
    let mut random = StdRng::seed_from_u64(plan.seed.wrapping_add(index as u64));
    let mut totals = Totals::default();
    sleep(MAX_DELAY.mul_f64(random.random())).await;
    for count in 0.. {
        if ends_at <= Instant::now() || plan.behaviours.is_empty() {
            break;
        }
        let next = match count {
            0 => index % plan.behaviours.len(),
            _ => random.random_range(0..plan.behaviours.len()),
        };
        let call = Call {
            plan: &plan,
            room: format!("soak-{index}-{count}"),
            number: format!("+1900{:05}", index / 2),
            users: account::users(index),
            ends_at,
            random: &mut random,
        };
        let behaviour = plan.behaviours[next];
        totals.count(behaviour, call.run(behaviour).await);
    }
    totals
}

/// Measures the node's memory from the end of the warm-up on.
async fn watch_memory(plan: &Plan, meter: &Meter, ends_at: Instant) -> anyhow::Result<Memory> {
    sleep(plan.warm_up).await;
    let mut readings = Vec::new();
    while Instant::now() < ends_at {
        readings.push(meter.resident_kb()?);
        sleep(MEMORY_INTERVAL).await;
    }
    Ok(Memory::of(&readings))
}
