//! A load generator for rooms with LiveKit's signalling. `loadtest/README.md` describes the method.

mod caller;
mod calls;
mod connection;
mod cost;
mod direction;
mod microphone;
mod narrow;
mod observer;
mod participant;
mod reception;
mod signalling;
mod socket;
mod source;
mod speech;
mod tape;

use std::net::SocketAddr;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use clap::{Parser, Subcommand, value_parser};
use futures::future::try_join_all;
use serde_json::{Value, json};
use tandem_loadtest::cpu::Meter;
use tokio::time::sleep;

use crate::caller::{Caller, Voice};
use crate::calls::Calls;
use crate::participant::{Others, Participant};
use crate::reception::Reception;
use crate::signalling::Server;

/// The longest wait for a connection, or for the first speech.
const TIMEOUT: Duration = Duration::from_secs(15);
/// Time for the work that a server defers after participants have joined or left.
const SETTLE_TIME: Duration = Duration::from_secs(1);
/// The time between two calls of `audio`, long enough for LiveKit on two cores.
const CALL_INTERVAL: Duration = Duration::from_millis(200);

/// Fills rooms with talking participants, and prints the server's cost as JSON
#[derive(Parser)]
struct Load {
    #[command(flatten)]
    server: Server,
    /// Processes whose processor time and memory are added up, separated by commas
    #[arg(long, value_delimiter = ',', required = true)]
    server_pid: Vec<u32>,
    /// Number of rooms
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u16).range(1..))]
    rooms: u16,
    /// Participants that join, or calls that begin, per second
    #[arg(long, default_value_t = 40, value_parser = value_parser!(u32).range(1..))]
    rate: u32,
    /// Duration of the measurement in all scenarios but `setup`
    #[arg(long, default_value_t = 8, value_parser = value_parser!(u64).range(1..))]
    seconds: u64,
    #[command(subcommand)]
    scenario: Scenario,
}

#[derive(Subcommand)]
enum Scenario {
    /// WebRTC participants talk with one another
    Forward {
        /// Participants per room
        #[arg(default_value_t = 2, value_parser = value_parser!(u16).range(2..))]
        size: u16,
    },
    /// A WebRTC participant and a phone caller talk in each room
    Audio {
        /// SIP server that puts a caller into the room named by the called number
        sip: SocketAddr,
    },
    /// A WebRTC participant and a phone caller join, hear each other and leave, in one room after another
    Setup {
        /// SIP server that puts a caller into the room named by the called number
        sip: SocketAddr,
    },
    /// A caller and an agent talk in each room; reports the delays, and counts refused calls
    Agents {
        /// SIP server that answers at once, and puts a caller into the room named by the called number
        sip: SocketAddr,
        /// Program and arguments of other agents than the generator's own
        #[arg(last = true)]
        program: Vec<String>,
    },
    /// One caller speaks to other callers in one room
    Conference {
        /// SIP server, as for `agents`
        sip: SocketAddr,
        /// Callers who listen
        size: usize,
    },
    /// One caller speaks to WebRTC participants in one room
    Listeners {
        /// SIP server, as for `agents`
        sip: SocketAddr,
        /// Participants who listen
        size: usize,
    },
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let load = Load::parse();
    LazyLock::force(&speech::FRAMES);
    let report = match load.scenario {
        Scenario::Forward { size } => load.forward(size.into()).await?,
        Scenario::Audio { sip } => load.audio(sip).await?,
        Scenario::Setup { sip } => load.setup(sip).await?,
        Scenario::Agents { sip, ref program } if program.is_empty() => {
            Calls::new(&load, sip).await?.agents().await?
        }
        Scenario::Agents { sip, ref program } => {
            Calls::new(&load, sip).await?.program(program).await?
        }
        Scenario::Conference { sip, size } => {
            Calls::new(&load, sip).await?.conference(size).await?
        }
        Scenario::Listeners { sip, size } => Calls::new(&load, sip).await?.listeners(size).await?,
    };
    println!("{report:#}");
    Ok(())
}

impl Load {
    async fn forward(&self, size: usize) -> Result<Value> {
        let reception = Reception::default();
        let others = Others::Participants(size - 1);
        let empty_mb = self.resident_mb()?;
        let participants = self.join(&room_prefix(), size, others, &reception).await?;
        let streams = participants.len() * (size - 1);
        let mut report = self.measure(&reception, streams, empty_mb).await?;
        let join_times = participants.iter().map(|one| ms(one.join_time));
        report["join_p50_ms"] = median(join_times.clone().collect()).into();
        report["join_max_ms"] = join_times.fold(0.0, f64::max).into();
        try_join_all(participants.into_iter().map(Participant::leave)).await?;
        Ok(report)
    }

    async fn audio(&self, sip: SocketAddr) -> Result<Value> {
        self.warm_up(sip).await?;
        let prefix = room_prefix();
        let reception = Reception::default();
        let empty_mb = self.resident_mb()?;
        let participants = self.join(&prefix, 1, Others::Caller, &reception).await?;
        let calls = participants.len();
        let mut callers = Vec::new();
        for room in 0..calls {
            callers.push(call(sip, &format!("{prefix}{room}"), &reception).await?);
            sleep(CALL_INTERVAL).await;
        }
        let report = self.measure(&reception, 2 * calls, empty_mb).await;
        try_join_all(callers.into_iter().map(Caller::hang_up)).await?;
        try_join_all(participants.into_iter().map(Participant::leave)).await?;
        report
    }

    async fn setup(&self, sip: SocketAddr) -> Result<Value> {
        self.warm_up(sip).await?;
        let before = self.cpu()?;
        sleep(SETTLE_TIME).await;
        let idle_share = self.cpu_since(before)?.div_duration_f64(SETTLE_TIME);
        let cpu_ms_per_room = async |start: Instant, before| -> Result<f64> {
            sleep(SETTLE_TIME).await;
            let cpu_ms = ms(self.cpu_since(before)?) - idle_share * ms(start.elapsed());
            Ok(cpu_ms / f64::from(self.rooms))
        };
        let start = Instant::now();
        let before = self.cpu()?;
        let mut times = Vec::new();
        for _ in 0..self.rooms {
            times.push(self.short_call(sip).await?);
        }
        let alone_ms = cpu_ms_per_room(start, before).await?;
        let start = Instant::now();
        let before = self.cpu()?;
        try_join_all((0..self.rooms).map(|_| self.short_call(sip))).await?;
        let together_ms = cpu_ms_per_room(start, before).await?;
        let (joins, answers) = times.into_iter().unzip();
        Ok(json!({
            "cpu_ms_per_room": alone_ms,
            "cpu_ms_per_room_at_once": together_ms,
            "join_p50_ms": median(joins),
            "answer_p50_ms": median(answers),
        }))
    }

    /// Keeps the server's one-time initialisation out of the measurement.
    async fn warm_up(&self, sip: SocketAddr) -> Result<()> {
        self.short_call(sip).await?;
        sleep(SETTLE_TIME).await;
        Ok(())
    }

    /// Returns the participant's join time and the time from INVITE to 200, in milliseconds.
    async fn short_call(&self, sip: SocketAddr) -> Result<(f64, f64)> {
        let prefix = room_prefix();
        let reception = Reception::default();
        let room = format!("{prefix}0");
        let participant =
            Participant::join(&self.server, &room, Others::Caller, reception.receiver()).await?;
        let caller = call(sip, &room, &reception).await?;
        reception.wait_for_speech(2).await?;
        let times = (ms(participant.join_time), caller.answer_ms());
        tokio::try_join!(participant.leave(), caller.hang_up())?;
        Ok(times)
    }

    /// Adds `size` participants to each room.
    async fn join(
        &self,
        prefix: &str,
        size: usize,
        others: Others,
        reception: &Reception,
    ) -> Result<Vec<Participant>> {
        let rooms = usize::from(self.rooms);
        let join = async |index| {
            let room = format!("{prefix}{}", index % rooms);
            Participant::join(&self.server, &room, others, reception.receiver()).await
        };
        self.ramp(size * rooms, join).await
    }

    /// Runs `begin` for each index below `count`, at the rate of the options.
    async fn ramp<T>(
        &self,
        count: usize,
        begin: impl AsyncFn(usize) -> Result<T>,
    ) -> Result<Vec<T>> {
        let begun = (0..count).map(async |index| {
            sleep(Duration::from_secs(index as u64) / self.rate).await;
            begin(index).await
        });
        try_join_all(begun).await
    }

    /// Measures the steady state, once all streams carry speech.
    async fn measure(&self, reception: &Reception, streams: usize, empty_mb: f64) -> Result<Value> {
        reception.wait_for_speech(streams).await?;
        sleep(SETTLE_TIME).await;
        reception.reset();
        let start = Instant::now();
        let before = self.cpu()?;
        sleep(Duration::from_secs(self.seconds)).await;
        let elapsed = start.elapsed();
        let cpu = self.cpu_since(before)?;
        let rooms = f64::from(self.rooms);
        let mut report = reception.report(streams, elapsed, cpu)?;
        report["cpu_percent_per_room"] = (100.0 * cpu.div_duration_f64(elapsed) / rooms).into();
        report["mb_per_room"] = ((self.resident_mb()? - empty_mb) / rooms).into();
        Ok(report)
    }

    fn cpu(&self) -> Result<Duration> {
        let read = |pid: &u32| Ok(Duration::from_nanos(Meter::new(*pid).read()?.process_ns));
        self.server_pid.iter().map(read).sum()
    }

    fn cpu_since(&self, before: Duration) -> Result<Duration> {
        Ok(self.cpu()?.saturating_sub(before))
    }

    fn resident_mb(&self) -> Result<f64> {
        let read = |pid: &u32| Ok(Meter::new(*pid).resident_kb()? as f64 / 1024.0);
        self.server_pid.iter().map(read).sum()
    }
}

async fn call(sip: SocketAddr, room: &str, reception: &Reception) -> Result<Caller> {
    let caller = Caller::call(sip, room, Voice::Speech, reception.receiver()).await?;
    caller.context("the server refused a call with 503")
}

/// Room names are phone numbers, so that callers can dial them.
fn room_prefix() -> String {
    format!("+1{:09}", rand::random_range(0..1_000_000_000))
}

fn ms(time: Duration) -> f64 {
    time.as_secs_f64() * 1000.0
}

fn median(mut values: Vec<f64>) -> Option<f64> {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied()
}
