//! Arguments of the commands that need a node's configuration or disk.

use std::net::IpAddr;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use tandem_cli::{Common, Output};

use crate::config::ReceiverUrl;
use crate::config::values::{Answer, PortRange};

/// Options of `tandem dev`; [`crate::config::dev`] sets everything else.
#[derive(Clone, Debug, Args)]
pub struct DevArgs {
    /// Data directory; created if missing
    #[arg(long, value_name = "DIR", default_value = "./tandem-data")]
    pub data_dir: PathBuf,
    /// Address to listen on; repeat for several (HTTP and gRPC use the first)
    #[arg(long, value_name = "IP", default_value = "127.0.0.1")]
    pub bind: Vec<IpAddr>,
    /// Also serve requests for this host name, and its pages; repeat for several
    #[arg(long, value_name = "NAME", value_parser = crate::config::parse_host)]
    pub allow_host: Vec<String>,
    /// Also serve the pages of this origin, such as `https://app.example.com`; repeat for several
    #[arg(long, value_name = "ORIGIN", value_parser = crate::config::parse_origin)]
    pub allow_origin: Vec<String>,
    /// When to answer inbound calls
    #[arg(long, value_enum, default_value = "when-heard")]
    pub answer: Answer,
    /// Send webhooks in LiveKit's form to this URL; repeat for several
    #[arg(long, value_name = "URL")]
    pub webhook_url: Vec<ReceiverUrl>,
    /// Port for Twirp, health and metrics; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7880)]
    pub http_port: u16,
    /// Port for gRPC; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7882)]
    pub grpc_port: u16,
    /// Port for SIP over UDP and TCP; 0 picks free ones
    #[arg(long, value_name = "PORT", default_value_t = 5060)]
    pub sip_port: u16,
    /// Port for SIP over WebSocket; 7886 with the default SIP port, otherwise a free one
    #[arg(long, value_name = "PORT")]
    pub sip_ws_port: Option<u16>,
    /// Signalling threads, 1 to 8.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=8))]
    pub sip_threads: u8,
    /// Address for WebRTC media; the first of --bind by default. Firefox cannot use the loopback
    #[arg(long, value_name = "IP")]
    pub webrtc_ip: Option<IpAddr>,
    /// UDP port for WebRTC; 0 picks a free one
    #[arg(long, value_name = "PORT", default_value_t = 7885)]
    pub webrtc_port: u16,
    /// UDP ports for media
    #[arg(long, value_name = "FIRST-LAST", default_value = "10000-20000")]
    pub rtp_ports: PortRange,
    /// WAV file for waiting callers; rules name it without folder and extension. Repeat for several
    #[arg(long, value_name = "FILE")]
    pub sound: Vec<PathBuf>,
}

/// Options of `tandem serve`.
#[derive(Clone, Debug, Args)]
pub struct ServeArgs {
    /// Configuration file; `tandem config check` lists its mistakes
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
}

/// Check or show a configuration.
#[derive(Debug, Subcommand)]
pub enum ConfigCommand {
    /// List every mistake in a configuration file
    Check {
        /// Configuration file
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
    /// Show a configuration with all defaults; secrets stay hidden
    Show {
        /// Configuration file; without it, the defaults alone
        #[arg(value_name = "FILE")]
        file: Option<PathBuf>,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
}

/// Arguments of `backup`.
#[derive(Clone, Debug, Args)]
pub struct BackupArgs {
    /// File to write; an existing one is replaced once the new one is complete
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of `backup-verify`.
#[derive(Clone, Debug, Args)]
pub struct VerifyArgs {
    /// Backup file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Output options.
    #[command(flatten)]
    pub output: Output,
}

/// Arguments of `restore`.
#[derive(Clone, Debug, Args)]
pub struct RestoreArgs {
    /// Backup file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Configuration of the new node; its storage must contain no log, and its cluster must be new
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// Output options.
    #[command(flatten)]
    pub output: Output,
}
