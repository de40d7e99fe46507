//! Compares the server's processor time for outbound calls, placed through the API, and for inbound calls.

use std::io::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Parser;
use serde::Serialize;
use serde_json::{Value, json};
use tandem_loadtest::callee::Callee;
use tandem_loadtest::cluster::client::Client;
use tandem_loadtest::cluster::store::Store;
use tandem_loadtest::cpu::{Meter, Reading};
use tandem_loadtest::uac::{CallPlan, State, Uac};
use tandem_rtp_proto::Codec;
use tokio::sync::Semaphore;

/// Measures outbound calls (CreateSIPParticipant, INVITE, 200, ACK, BYE from the callee) and inbound calls in one run.
///
/// Prints JSON with the server's processor time per call in microseconds: in total, and of the SIP threads. Read
/// requests (`ListRooms`) are measured as well, to show the cost of HTTP and tokens alone. With `--at-once`, calls run
/// as fast as the machine allows. Fails if a call fails or a limit is exceeded.
#[derive(Parser)]
struct Arguments {
    /// The server's address for SIP over UDP.
    #[arg(long, default_value = "127.0.0.1:5060")]
    sip: SocketAddr,
    /// The server's HTTP address.
    #[arg(long, default_value = "127.0.0.1:7880")]
    http: SocketAddr,
    /// The server's process id.
    #[arg(long)]
    server_pid: u32,
    /// Calls of each kind per round.
    #[arg(long, default_value_t = 2000)]
    calls: usize,
    /// Rounds. The result is the median of each figure.
    #[arg(long, default_value_t = 3)]
    rounds: usize,
    /// Calls per second.
    #[arg(long, default_value_t = 500)]
    rate: u32,
    /// Keep this many calls up at once, as fast as possible, instead of a fixed rate.
    #[arg(long)]
    at_once: Option<usize>,
    /// Persistent HTTP connections, each with one request at a time.
    #[arg(long, default_value_t = 16)]
    connections: usize,
    /// Duration of each call in milliseconds.
    #[arg(long, default_value_t = 50)]
    hold_ms: u64,
    /// Fail if an outbound call costs the SIP threads more than this many times an inbound call.
    #[arg(long)]
    most_sip_ratio: Option<f64>,
}

/// Processor time for one call or request, in microseconds.
#[derive(Clone, Copy, Serialize)]
struct Cost {
    /// Calls or requests per second.
    per_s: f64,
    all_us: f64,
    sip_us: f64,
    media_us: f64,
    rest_us: f64,
}

#[derive(Serialize)]
struct Outcome {
    calls: usize,
    rate: Option<u32>,
    at_once: Option<usize>,
    inbound: Cost,
    outbound: Cost,
    question: Cost,
    outbound_setup_p50_ms: f64,
    outbound_setup_p99_ms: f64,
    retransmitted: u64,
    /// The ratio of outbound to inbound calls for the whole process.
    ratio: f64,
    /// The same ratio without the cost of HTTP and tokens.
    ratio_without_question: f64,
    /// The same ratio for the SIP threads.
    sip_ratio: f64,
    /// The ratio of outbound to inbound calls per second; meaningful with `--at-once`.
    rate_ratio: f64,
}

/// One round.
struct Round {
    inbound: Cost,
    outbound: Cost,
    question: Cost,
}

fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()?;
    let meter = Meter::new(arguments.server_pid);
    let mut callee = Callee::new(Duration::from_millis(arguments.hold_ms))?;
    let mut rounds = Vec::new();
    for round in 0..arguments.rounds.max(1) {
        let measure = |work: &mut dyn FnMut() -> anyhow::Result<()>| {
            let before = meter.read()?;
            let began = Instant::now();
            work()?;
            let spent = meter.read()?.since(before);
            anyhow::Ok(Cost::of(spent, began.elapsed(), arguments.calls))
        };
        let inbound = measure(&mut || call_in(&arguments))?;
        let outbound = measure(&mut || call_out(&arguments, round, &mut callee, &runtime))?;
        let question = measure(&mut || read_rooms(&arguments, &runtime))?;
        rounds.push(Round {
            inbound,
            outbound,
            question,
        });
    }
    let outcome = outcome(&arguments, &rounds, &callee);
    let text = serde_json::to_string_pretty(&outcome)?;
    writeln!(std::io::stdout(), "{text}")?;
    let ratio = outcome.sip_ratio;
    let most = arguments.most_sip_ratio;
    ensure!(
        most.is_none_or(|most| ratio <= most),
        "an outbound call costs the SIP threads {ratio:.2} times an inbound one"
    );
    Ok(())
}

impl Cost {
    #[expect(clippy::cast_precision_loss, reason = "counts below 2^52")]
    fn of(spent: Reading, took: Duration, calls: usize) -> Self {
        let each = |ns: u64| ns as f64 / calls as f64 / 1000.0;
        Self {
            per_s: calls as f64 / took.as_secs_f64(),
            all_us: each(spent.process_ns),
            sip_us: each(spent.sip_ns),
            media_us: each(spent.media_ns),
            rest_us: each(spent.process_ns - spent.sip_ns - spent.media_ns),
        }
    }
}

impl Arguments {
    /// Calls per second. With `--at-once`, more than any machine can make.
    fn pace(&self) -> u32 {
        self.at_once.map_or(self.rate.max(1), |_| 1_000_000)
    }

    fn max_concurrent(&self) -> usize {
        self.at_once.unwrap_or(Semaphore::MAX_PERMITS).max(1)
    }
}

fn outcome(arguments: &Arguments, rounds: &[Round], callee: &Callee) -> Outcome {
    let median = |pick: &dyn Fn(&Round) -> f64| {
        let mut all: Vec<f64> = rounds.iter().map(pick).collect();
        all.sort_by(f64::total_cmp);
        all[all.len() / 2]
    };
    let cost = |pick: &dyn Fn(&Round) -> Cost| Cost {
        per_s: median(&|round| pick(round).per_s),
        all_us: median(&|round| pick(round).all_us),
        sip_us: median(&|round| pick(round).sip_us),
        media_us: median(&|round| pick(round).media_us),
        rest_us: median(&|round| pick(round).rest_us),
    };
    let inbound = cost(&|round| round.inbound);
    let outbound = cost(&|round| round.outbound);
    let question = cost(&|round| round.question);
    let setup = |share| callee.setup().percentile_ms(share).unwrap_or(f64::NAN);
    Outcome {
        calls: arguments.calls,
        rate: arguments.at_once.is_none().then_some(arguments.rate),
        at_once: arguments.at_once,
        inbound,
        outbound,
        question,
        outbound_setup_p50_ms: setup(0.5),
        outbound_setup_p99_ms: setup(0.99),
        retransmitted: callee.retransmitted(),
        ratio: outbound.all_us / inbound.all_us,
        ratio_without_question: (outbound.all_us - question.all_us) / inbound.all_us,
        sip_ratio: outbound.sip_us / inbound.sip_us,
        rate_ratio: outbound.per_s / inbound.per_s,
    }
}

/// Places inbound calls, each into its own room.
fn call_in(arguments: &Arguments) -> anyhow::Result<()> {
    let plan = CallPlan {
        target: arguments.sip,
        calls: arguments.calls,
        rate: arguments.pace(),
        max_concurrent: arguments.max_concurrent(),
        to: "+1212{call:07}".to_owned(),
        from: "+1555{call:07}".to_owned(),
        per_room: 1,
        codec: Codec::Pcmu,
        suite: None,
    };
    let nowhere = SocketAddr::new(arguments.sip.ip(), DISCARD);
    let mut uac = Uac::new(plan, &vec![nowhere; arguments.calls]).context("a socket for SIP")?;
    uac.churn(Duration::from_millis(arguments.hold_ms));
    let failed: Vec<State> = uac
        .states()
        .filter(|state| *state != State::Ended)
        .collect();
    let first = failed.first();
    ensure!(
        first.is_none(),
        "{} calls that came in failed: {first:?}",
        failed.len()
    );
    Ok(())
}

/// Requests outbound calls, each from its own room.
fn call_out(
    arguments: &Arguments,
    round: usize,
    callee: &mut Callee,
    runtime: &tokio::runtime::Runtime,
) -> anyhow::Result<()> {
    let address = callee.address().to_string();
    let body = move |call: usize| {
        json!({"trunk": {"hostname": address}, "sip_number": "+15550100", "sip_call_to": format!("+1212{call:07}"),
            "room_name": format!("out-{round}-{call}"), "participant_identity": "callee"})
    };
    let path = "/twirp/livekit.SIP/CreateSIPParticipant";
    let places = Arc::new(Semaphore::new(arguments.max_concurrent()));
    let plan = RequestPlan::of(arguments);
    let mut requests = Some(runtime.spawn(send_requests(plan, path, body, Arc::clone(&places))));
    let before = callee.ended();
    let wanted = before + arguments.calls;
    let deadline = Instant::now() + TIMEOUT;
    let mut ended = before;
    while ended < wanted {
        callee.poll();
        places.add_permits(callee.ended() - ended);
        ended = callee.ended();
        if let Some(asked) = requests.take_if(|requests| requests.is_finished()) {
            runtime.block_on(asked)??;
        }
        ensure!(
            Instant::now() < deadline,
            "only {ended} of {wanted} calls ended"
        );
    }
    requests.map_or(Ok(()), |requests| runtime.block_on(requests)?)
}

/// Sends read requests.
fn read_rooms(arguments: &Arguments, runtime: &tokio::runtime::Runtime) -> anyhow::Result<()> {
    let path = "/twirp/livekit.RoomService/ListRooms";
    let body = |_| json!({"names": ["nobody"]});
    let places = Arc::new(Semaphore::new(Semaphore::MAX_PERMITS));
    runtime.block_on(send_requests(
        RequestPlan::of(arguments),
        path,
        body,
        places,
    ))
}

/// The settings for sending requests.
#[derive(Clone, Copy)]
struct RequestPlan {
    http: SocketAddr,
    requests: usize,
    rate: u32,
    connections: usize,
}

impl RequestPlan {
    fn of(arguments: &Arguments) -> Self {
        Self {
            http: arguments.http,
            requests: arguments.calls,
            rate: arguments.pace(),
            connections: arguments.connections.max(1),
        }
    }
}

/// Sends requests at a fixed rate over persistent connections. Each request waits for a permit from `places`.
async fn send_requests(
    plan: RequestPlan,
    path: &'static str,
    body: impl Fn(usize) -> Value + Clone + Send + 'static,
    places: Arc<Semaphore>,
) -> anyhow::Result<()> {
    let next = Arc::new(AtomicUsize::new(0));
    let began = tokio::time::Instant::now();
    let mut clients = tokio::task::JoinSet::new();
    for _ in 0..plan.connections {
        let next = Arc::clone(&next);
        let body = body.clone();
        let places = Arc::clone(&places);
        clients.spawn(async move {
            let mut client = Client::new(plan.http, Store::Tandem.authorization());
            loop {
                let index = next.fetch_add(1, Ordering::Relaxed);
                if index >= plan.requests {
                    return anyhow::Ok(());
                }
                let due = Duration::from_secs(1) / plan.rate * u32::try_from(index)?;
                tokio::time::sleep_until(began + due).await;
                places.acquire().await?.forget();
                let answer = client.post(path, body(index).to_string()).await?;
                ensure!(
                    answer.status == 200,
                    "{path}: {} {}",
                    answer.status,
                    answer.text()
                );
            }
        });
    }
    while let Some(client) = clients.join_next().await {
        client??;
    }
    Ok(())
}

/// The port of the discard protocol (RFC 863).
const DISCARD: u16 = 9;
/// The timeout for all calls of a round.
const TIMEOUT: Duration = Duration::from_secs(120);
