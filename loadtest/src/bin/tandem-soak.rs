//! Soak test: keeps a node busy with calls that are held, muted, transferred or abandoned, and reports lost calls and
//! leaks.

use std::io::Write as _;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::ensure;
use clap::{Parser, ValueEnum as _};
use tandem_loadtest::soak::{self, Behaviour, Plan};

/// Runs simulated phones on the loopback against a node. Fails if the node ends a call without cause, keeps sockets or
/// tasks after the last call, or takes 5 % more memory after the warm-up.
#[derive(Parser)]
#[command(args_override_self = true)]
struct Arguments {
    /// The node's address for SIP over UDP.
    #[arg(long, default_value = "127.0.0.1:5060")]
    sip: SocketAddr,
    /// The node's HTTP address.
    #[arg(long, default_value = "127.0.0.1:7880")]
    http: SocketAddr,
    /// The node's process id.
    #[arg(long)]
    server_pid: u32,
    /// Number of phones. Each has one call at a time.
    #[arg(long, default_value_t = 32)]
    phones: usize,
    /// Behaviours of the phones. Default: all.
    #[arg(long, value_delimiter = ',')]
    behaviours: Vec<Behaviour>,
    /// Seconds for which calls are placed.
    #[arg(long, default_value_t = 3600)]
    seconds: u64,
    /// Seconds of warm-up, part of that time.
    #[arg(long, default_value_t = 300)]
    warm_up: u64,
    /// The node's `rtp.media_timeout` in seconds.
    #[arg(long, default_value_t = 15)]
    media_timeout: u64,
    /// Random seed. Equal seeds give the same calls.
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    let behaviours = if arguments.behaviours.is_empty() {
        Behaviour::value_variants().to_vec()
    } else {
        arguments.behaviours
    };
    let plan = Plan {
        sip: arguments.sip,
        http: arguments.http,
        pid: arguments.server_pid,
        phones: arguments.phones,
        behaviours,
        time: Duration::from_secs(arguments.seconds),
        warm_up: Duration::from_secs(arguments.warm_up),
        media_timeout: Duration::from_secs(arguments.media_timeout),
        seed: arguments.seed,
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let report = runtime.block_on(soak::run(plan))?;
    writeln!(std::io::stdout(), "{report}")?;
    ensure!(report.is_good(), "the node did not pass the soak test");
    Ok(())
}
