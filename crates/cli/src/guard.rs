//! The options `--guard` and `--wait`, and the wait for a guard's verdict.

use std::io::Write;
use std::ops::Deref;
use std::thread::sleep;
use std::time::{Duration, Instant};

use clap::Args;
use tandem_wire::admin::{Guard, ListGuardsRequest};

use crate::CliError;
use crate::age::parse_duration;
use crate::args::{Common, WriteArgs};
use crate::client::{Client, ClientError, Connection, GUARD_HEADER, methods};
use crate::output::Output;
use crate::output::table::plain;
use crate::progress::Progress;
use crate::style::Style;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How long the node may be away, or the verdict overdue. It outlasts a restart and an election.
const MAX_SILENCE: Duration = Duration::from_mins(2);

/// Options for the guard of a change.
#[derive(Clone, Debug, Args)]
pub(crate) struct GuardArgs {
    /// Watch the affected calls for this long, such as 10m, and undo the change if clearly more of them fail
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, help_heading = "Guard")]
    guard: Option<Duration>,
    /// Wait for the guard's verdict; exit with 2 if the change is undone, 3 if it cannot be, and 4 for too few calls
    #[arg(long, requires = "guard", help_heading = "Guard")]
    wait: bool,
}

/// Options of the commands that change the routing.
#[derive(Clone, Debug, Args)]
pub struct RoutingArgs {
    #[command(flatten)]
    write: WriteArgs,
    #[command(flatten)]
    guard: GuardArgs,
}

impl Deref for RoutingArgs {
    type Target = WriteArgs;

    fn deref(&self) -> &WriteArgs {
        &self.write
    }
}

impl RoutingArgs {
    /// [`GuardArgs::change`] with a client that sends the comment.
    pub(crate) fn change(
        &self,
        out: &mut dyn Write,
        change: impl FnOnce(&Client, &mut dyn Write) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        self.guard
            .change(self.write.client()?, &self.write.common, out, change)
    }
}

impl GuardArgs {
    /// Makes a change, and then reports its guards or waits for them. `change` must only write with the client that it gets,
    /// because a node refuses a guard for a read.
    pub(crate) fn change(
        &self,
        client: Client,
        common: &Common,
        out: &mut dyn Write,
        change: impl FnOnce(&Client, &mut dyn Write) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        let Some(duration) = self.guard else {
            return change(&client, out);
        };
        check_nodes_are_upgraded(&client)?;
        let duration = humantime::format_duration(Duration::from_secs(duration.as_secs()));
        let client = client.with_header(GUARD_HEADER, duration.to_string());
        // A command that makes several revisions may fail after some of them.
        let changed = change(&client, out);
        let revisions = client.guarded_revisions();
        for revision in &revisions {
            let text = format!(
                "Revision {revision} is guarded for {duration}. `tandem guard wait {revision}` shows the verdict."
            );
            tell(&common.output, &text, out)?;
        }
        changed?;
        if !self.wait {
            return Ok(());
        }
        let mut ended = Vec::new();
        for revision in revisions {
            let guard = await_end(&common.connection, revision)?;
            tell(&common.output, &describe_end(&guard), out)?;
            ended.push(guard);
        }
        check_passed(&ended)
    }
}

/// Release 0.4.0 ignores the header. All members count, because a load balancer may send the change to any of them.
fn check_nodes_are_upgraded(client: &Client) -> Result<(), CliError> {
    let needs_upgrade = match client.call(&methods::LIST_GUARDS, &ListGuardsRequest::default()) {
        Err(ClientError::Refused { code, .. }) if code == "bad_route" => true,
        answer => answer?.needs_upgrade,
    };
    if needs_upgrade {
        return Err(CliError::new(
            "a node runs a release without guards, so nothing was changed",
            "upgrade all nodes first, or leave out --guard",
        ));
    }
    Ok(())
}

/// Output for programs has only the result of the change.
fn tell(output: &Output, text: &str, out: &mut dyn Write) -> Result<(), CliError> {
    if !output.is_text() {
        Style::Bold.report("guard", text);
        return Ok(());
    }
    writeln!(out, "{text}")?;
    Ok(out.flush()?)
}

/// The guard of a revision. Each request has a new client, because tokens expire.
pub(crate) fn fetch(connection: &Connection, revision: u64) -> Result<Guard, CliError> {
    let request = ListGuardsRequest {
        revision,
        ..ListGuardsRequest::default()
    };
    let list = Client::new(connection)?
        .with_header("tandem-wait-revision", revision.to_string())
        .call(&methods::LIST_GUARDS, &request)?;
    list.into_message().guards.pop().ok_or_else(|| {
        CliError::new(
            format!("revision {revision} has no guard, or one that has ended long ago"),
            "see `tandem guard list`, and `tandem history` for earlier verdicts",
        )
    })
}

/// Waits for the end of a guard, also while the node restarts or the cluster elects a leader.
pub(crate) fn await_end(connection: &Connection, revision: u64) -> Result<Guard, CliError> {
    let _progress = Progress::start(format!("watching the calls after revision {revision}"));
    let mut last_in_time = Instant::now();
    while last_in_time.elapsed() < MAX_SILENCE {
        match fetch(connection, revision) {
            Ok(guard) if guard.state != "running" => return Ok(guard),
            Ok(guard) if guard.seconds_left > 0 => last_in_time = Instant::now(),
            Ok(_) => {}
            Err(CliError::Client(error)) if error.is_transient() => {}
            Err(error) => return Err(error),
        }
        sleep(POLL_INTERVAL);
    }
    Err(CliError::new(
        format!("the node does not answer, or knows no verdict on revision {revision}"),
        format!(
            "the guard goes on without this command: run `tandem guard wait {revision}` at another node"
        ),
    ))
}

/// The outcome of an ended guard, as a sentence.
pub(crate) fn describe_end(guard: &Guard) -> String {
    let effect = match guard.state.as_str() {
        "passed" => "has passed its guard".to_owned(),
        "undone" => format!("was undone by revision {}", guard.end_revision),
        "inconclusive" => "stays without a verdict".to_owned(),
        _ => "was not undone".to_owned(),
    };
    let explanation = plain(&guard.explanation);
    format!("Revision {} {effect}: {explanation}.", guard.revision)
}

/// Gives the exit code of ended guards. The outcome that needs a person most urgently decides.
pub(crate) fn check_passed(guards: &[Guard]) -> Result<(), CliError> {
    let is_regular = |guard: &&Guard| ["passed", "undone", "inconclusive"].contains(&&*guard.state);
    if let Some(Guard { revision, .. }) = guards.iter().find(|guard| !is_regular(guard)) {
        return Err(CliError::conflict(
            format!("the guard of revision {revision} could not protect its change"),
            format!(
                "check the calls with `tandem stats`, and if they fail, try `tandem rollback --undo {revision} --dry-run`"
            ),
        ));
    }
    if guards.iter().any(|guard| guard.state == "undone") {
        return Err(CliError::Difference);
    }
    if guards.iter().any(|guard| guard.state == "inconclusive") {
        return Err(CliError::incomplete(
            "the calls allow no verdict, so the change stays unproven",
            "make a test call now, and choose a longer guard or a busier hour next time",
        ));
    }
    Ok(())
}
