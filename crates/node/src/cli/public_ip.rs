//! `tandem public-ip`, with which start scripts fill in `advertised_ip`.

use std::io::{self, ErrorKind, Write};
use std::net::{IpAddr, SocketAddr, ToSocketAddrs as _};

use clap::Args;
use tandem_cli::CliError;

/// Arguments of `public-ip`.
#[derive(Debug, Args)]
pub struct PublicIpArgs {
    /// STUN server to ask over UDP; IPv4 is used if it has an address of each family
    #[arg(long, value_name = "HOST:PORT")]
    stun: String,
}

pub(super) fn run(args: &PublicIpArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let server = &args.stun;
    let ip = ask(server).map_err(|error| {
        CliError::Input(format!(
            "--stun {server}: {error}; name a STUN server as HOST:PORT, and let UDP reach it"
        ))
    })?;
    Ok(writeln!(out, "{ip}")?)
}

fn ask(server: &str) -> io::Result<IpAddr> {
    // It is the IPv4 address that a NAT hides.
    let address = server
        .to_socket_addrs()?
        .min_by_key(SocketAddr::is_ipv6)
        .ok_or_else(|| io::Error::new(ErrorKind::NotFound, "the name has no address"))?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(tandem_turn::public_ip(address))
}
