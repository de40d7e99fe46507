//! `tandem status` shows the problems that a cluster knows of. `tandem doctor` also tries one node from this machine: its
//! name, its ports, and a call.

mod acknowledge;
mod dns;
mod health;
mod phone;
mod ports;
mod report;
mod test_call;

use std::io::Write;
use std::net::IpAddr;

use clap::Args;
use http::Uri;
use tandem_wire::admin::{DiagnoseRequest, DiagnoseResponse};

pub(crate) use self::acknowledge::{AcknowledgeArgs, acknowledge};
use self::ports::Target;
use self::report::Check;
use crate::client::methods;
use crate::progress::Progress;
use crate::{CliError, Client, Common};

/// Options of `tandem doctor`.
#[derive(Debug, Args)]
pub struct DoctorArgs {
    /// Leave out the test call, for which a trunk and a rule are created and deleted again
    #[arg(long)]
    no_call: bool,
    /// Try the node at this address, if the URL's name leads to several
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn status(common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let checks = health::fetch(&Client::new(&common.connection)?)?;
    report::print(&checks, &common.output, out)
}

pub(crate) fn run(args: &DoctorArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let mut client = Client::new(&args.common.connection)?;
    let url = client.url();
    if let Some(address) = args.address {
        client.send_to(address);
    }
    let node = client.call(&methods::DIAGNOSE, &DiagnoseRequest {})?;
    let mut checks = health::fetch(&client)?;
    checks.extend(Progress::during("trying the node", || {
        try_node(&client, &url, &node, args)
    }));
    report::print(&checks, &args.common.output, out)
}

fn try_node(client: &Client, url: &Uri, node: &DiagnoseResponse, args: &DoctorArgs) -> Vec<Check> {
    let target = Target::new(url, args.address, node);
    let mut checks = dns::check(node, &target);
    checks.extend(target.check_ports());
    if target.is_public() {
        checks.push(check_metrics(url));
        if url.scheme_str() == Some("http") {
            checks.push(Check::new("HTTPS", Err("tokens cross the internet without TLS: start the node with --domain, or set http.tls".to_owned())));
        }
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

fn check_metrics(url: &Uri) -> Check {
    let read = Client::anonymous(&url.to_string())
        .and_then(|stranger| stranger.download("/metrics", &mut std::io::sink()));
    let outcome = match read {
        Ok(()) => {
            Err("everybody can read /metrics: set metrics.token, or let your proxy send X-Forwarded-For".to_owned())
        }
        Err(_) => Ok("/metrics is not public".to_owned()),
    };
    Check::new("metrics", outcome)
}
