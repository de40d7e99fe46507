//! `tandem status` shows the problems that a cluster knows of. `tandem doctor` also tries one node from this machine: its
//! name, its ports, and a call.

mod dns;
mod phone;
mod ports;
mod report;
mod state;
mod test_call;

use std::io::Write;

use clap::Args;
use tandem_wire::admin::DiagnoseResponse;

use self::ports::Target;
use self::report::Check;
use self::state::State;
use crate::progress::Progress;
use crate::{CliError, Client, Common};

/// Options of `tandem doctor`.
#[derive(Debug, Args)]
pub struct DoctorArgs {
    /// Leave out the test call, for which a trunk and a rule are created and deleted again
    #[arg(long)]
    no_call: bool,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn status(common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let state = State::fetch(&Client::new(&common.connection)?)?;
    report::print(&state.checks(), &common.output, out)
}

pub(crate) fn run(args: &DoctorArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let state = State::fetch(&client)?;
    let mut checks = state.checks();
    checks.extend(Progress::during("trying the node", || {
        try_node(&client, state.node(), args)
    }));
    report::print(&checks, &args.common.output, out)
}

fn try_node(client: &Client, node: &DiagnoseResponse, args: &DoctorArgs) -> Vec<Check> {
    let target = Target::new(&client.url(), node);
    let mut checks = dns::check(node, &target);
    checks.extend(target.check_ports());
    if target.is_public() {
        checks.push(check_metrics(client));
    } else {
        checks.push(Check::skipped(
            "firewall",
            "the URL has a private address: to try the firewall, run this from outside",
        ));
    }
    checks.extend(match target.find_sip() {
        _ if args.no_call => vec![Check::skipped("test call", "--no-call")],
        None => vec![Check::skipped(
            "test call",
            "it needs a node that answers SIP over UDP",
        )],
        Some(phone) => test_call::check(client, &phone),
    });
    checks
}

fn check_metrics(client: &Client) -> Check {
    let read = Client::anonymous(&client.url().to_string())
        .and_then(|stranger| stranger.download("/metrics", &mut std::io::sink()));
    let outcome = match read {
        Ok(()) => {
            Err("everybody can read /metrics: set metrics.listen or metrics.token".to_owned())
        }
        Err(_) => Ok("/metrics is not public".to_owned()),
    };
    Check::new("metrics", outcome)
}
