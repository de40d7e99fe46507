//! `tandem public-ip`, with which start scripts fill in `advertised_ip`.

use std::io::Write;

use clap::Args;
use tandem_cli::CliError;

use crate::managed::ask_stun;

/// Arguments of `public-ip`.
#[derive(Debug, Args)]
pub struct PublicIpArgs {
    /// STUN server to ask over UDP; IPv4 is used if it has an address of each family
    #[arg(long, value_name = "HOST:PORT")]
    stun: String,
}

pub(super) fn run(args: &PublicIpArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let server = &args.stun;
    let ip = ask_stun(server).map_err(|error| {
        CliError::Input(format!(
            "--stun {server}: {error}; name a STUN server as HOST:PORT, and let UDP reach it"
        ))
    })?;
    Ok(writeln!(out, "{ip}")?)
}
