//! Compares calls with streams to a bare relay from UDP to WebSocket.

use std::io::Write as _;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use clap::Parser;
use tandem_loadtest::baseline::Comparison;
use tandem_loadtest::cpu::Meter;
use tandem_loadtest::pump::Pattern;
use tandem_loadtest::report::MediaReport;
use tandem_loadtest::streams::bot::BotServer;
use tandem_loadtest::streams::probe::Probe;
use tandem_loadtest::streams::relay;
use tandem_loadtest::trial::{Outcome, Trial};
use tandem_loadtest::uac::CallPlan;
use tandem_rtp_proto::Codec;

/// Serves bots that return their callers' audio, and sends PCMU to them: through a bare relay, through the server, and
/// through the relay again. Prints the ratio of processor time, the delay from caller to bot, and the audio that a caller
/// hears after `clear`.
///
/// The server needs a rule that gives each call a room, and a stream to ws://BOT/.
#[derive(Parser)]
struct Arguments {
    /// The server's address for SIP over UDP.
    #[arg(long, default_value = "127.0.0.1:5060")]
    target: SocketAddr,
    /// The server's process id, to measure its processor time.
    #[arg(long)]
    server_pid: Option<u32>,
    /// The address at which the bots listen. The calls use its host too.
    #[arg(long, default_value = "127.0.0.1:8765")]
    bot: SocketAddr,
    /// Number of calls.
    #[arg(long, default_value_t = 500)]
    calls: usize,
    /// Seconds to send audio in each of the three runs. The first fifth is not counted.
    #[arg(long, default_value_t = 10)]
    seconds: u64,
    /// Be the relay.
    #[arg(long, hide = true)]
    relay: bool,
}

fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    if arguments.relay {
        return relay::run(arguments.bot, arguments.calls);
    }
    let bots = BotServer::start(arguments.bot)?;
    let trial = trial(&arguments);
    let mut out = std::io::stdout();
    let run_relay = |out: &mut std::io::Stdout| -> anyhow::Result<MediaReport> {
        let media = relay::measure(arguments.bot, arguments.calls, trial.pattern)?;
        writeln!(out, "relay\n{media}{}", delays(&bots, &media, &trial)?)?;
        Ok(media)
    };
    let before = run_relay(&mut out)?;
    let (outcome, probe) = run_with_probe(&trial)?;
    let media = &outcome.media;
    writeln!(out, "server: {outcome}{}", delays(&bots, media, &trial)?)?;
    writeln!(out, "{}", after_clear(&probe, &bots)?)?;
    let after = run_relay(&mut out)?;
    let comparison = Comparison::echo(media, [&before, &after]);
    writeln!(out, "processor time beside the relay: {comparison}")?;
    ensure!(
        media.dead == 0,
        "{} calls did not hear their bot",
        media.dead
    );
    Ok(())
}

fn trial(arguments: &Arguments) -> Trial {
    let time = Duration::from_secs(arguments.seconds);
    Trial {
        plan: CallPlan {
            target: arguments.target,
            calls: arguments.calls,
            rate: 200,
            to: "+1900{room:07}".to_owned(),
            from: "+1555{call:07}".to_owned(),
            max_concurrent: usize::MAX,
            per_room: 1,
            codec: Codec::Pcmu,
            suite: None,
        },
        pattern: Pattern {
            codec: Codec::Pcmu,
            bursts: false,
            time,
            warm_up: time / 5,
        },
        local: arguments.bot.ip(),
        server: arguments.server_pid.map(Meter::new),
    }
}

fn run_with_probe(trial: &Trial) -> anyhow::Result<(Outcome, Probe)> {
    let has_ended = AtomicBool::new(false);
    let is_done = || has_ended.load(Ordering::Relaxed);
    std::thread::scope(|scope| {
        let probe = scope.spawn(|| Probe::run(&trial.plan, trial.local, is_done));
        let outcome = trial.run();
        has_ended.store(true, Ordering::Relaxed);
        Ok((outcome?, probe.join().expect("the probe does not panic")?))
    })
}

fn delays(bots: &BotServer, media: &MediaReport, trial: &Trial) -> anyhow::Result<String> {
    let epoch = media.epoch.context("the run has not begun")?;
    let delays = bots.take_delays(epoch, trial.pattern.warm_up);
    let percentile = |share| {
        delays
            .percentile_ms(share)
            .context("no bot has heard a caller")
    };
    Ok(format!(
        "  from caller to bot: p50 {:.2} ms, p99 {:.2} ms",
        percentile(0.5)?,
        percentile(0.99)?
    ))
}

fn after_clear(probe: &Probe, bots: &BotServer) -> anyhow::Result<String> {
    let mut times = probe.heard_after(&bots.clears());
    times.sort();
    let longest = times.last().context("the probe has not heard its bot")?;
    Ok(format!(
        "  heard after clear: p50 {:.1?}, at most {longest:.1?}, in {} interruptions",
        times[times.len() / 2],
        times.len()
    ))
}
