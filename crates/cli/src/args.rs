use std::path::PathBuf;

use clap::{Args, Subcommand};

pub use crate::connection::Connection;
pub(crate) use crate::output::Output;
use crate::resource::WriteArgs;
use crate::view::View;

/// Options of every command that connects to a node.
#[derive(Clone, Debug, Args)]
pub struct Common {
    /// Connection options.
    #[command(flatten)]
    pub connection: Connection,
    /// Output options.
    #[command(flatten)]
    pub output: Output,
}

/// Arguments of `call trace`.
#[derive(Debug, Args)]
pub struct TraceArgs {
    /// Id of the call, its SIP Call-ID, or the identity of its participant
    #[arg(value_name = "CALL")]
    pub call: String,
    /// Room of the participant, if others have the same identity elsewhere
    #[arg(long, default_value = "")]
    pub room: String,
    /// Print the complete messages
    #[arg(long)]
    pub messages: bool,
    /// Write the messages to a pcap file for Wireshark
    #[arg(long, value_name = "FILE")]
    pub pcap: Option<PathBuf>,
    /// Connection and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Commands for a cluster and its nodes.
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Create the certificates that nodes need to trust each other
    #[command(subcommand)]
    Cert(CertCommand),
    /// Show the members with roles, regions, leader, lag, round trip, clock skew, version, uptime and free disk
    Status(View),
    /// Create a cluster with the node at --url as its first voter
    Init(Common),
    /// Add a running node to the cluster
    Join(JoinArgs),
    /// Remove the node at --url from its cluster
    Leave(Common),
    /// Make a learner a voter
    #[command(visible_alias = "add-voter")]
    Promote(MemberArgs),
    /// Make a voter a learner
    Demote(MemberArgs),
    /// Remove a member from the cluster, even one that is lost for good
    Remove(MemberArgs),
    /// Transfer leadership to a voter
    TransferLeader(MemberArgs),
    /// Keep one of several journals that differ; the other nodes save theirs and replace it at their next start
    Repair(RepairArgs),
    /// Make a node refuse new calls and rooms, while its current ones continue
    Drain(DrainArgs),
    /// Let a drained node take calls and rooms again
    Undrain(DrainArgs),
}

/// Arguments of `cluster drain` and `cluster undrain`.
#[derive(Clone, Debug, Args)]
pub struct DrainArgs {
    /// Id of the node [default: the node at --url]
    #[arg(value_name = "ID")]
    pub id: Option<u64>,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of `cluster repair`.
#[derive(Clone, Debug, Args)]
pub struct RepairArgs {
    /// Id of the node whose journal is kept
    #[arg(long, value_name = "ID")]
    pub keep: u64,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of `cluster join`.
#[derive(Clone, Debug, Args)]
pub struct JoinArgs {
    /// HTTP address of the new node, such as http://10.0.0.2:7880
    #[arg(value_name = "URL")]
    pub node: String,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of the commands that change one member.
#[derive(Clone, Debug, Args)]
pub struct MemberArgs {
    /// Id of the node
    #[arg(value_name = "ID")]
    pub id: u64,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Commands for regions and country routes.
#[derive(Debug, Subcommand)]
pub enum RegionCommand {
    /// Manage the regions that calls to each country leave from
    #[command(subcommand)]
    Route(RouteCommand),
    /// Show which gateway an outbound call would leave from, without placing it
    Explain(PlacementArgs),
}

/// A hypothetical outbound call.
#[derive(Clone, Debug, Args)]
pub struct PlacementArgs {
    /// Destination country as ISO 3166-1 alpha-2; omit it for a trunk without a country
    #[arg(long, value_name = "COUNTRY", default_value = "")]
    pub country: String,
    /// Region that the request prefers
    #[arg(long, value_name = "REGION", default_value = "")]
    pub region: String,
    /// Id of the call, which decides between equal gateways
    #[arg(long, value_name = "ID", default_value = "")]
    pub call: String,
    /// Connection and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Commands for country routes.
#[derive(Debug, Subcommand)]
pub enum RouteCommand {
    /// Set the regions that calls to a country leave from, in place of any earlier ones
    Set(RouteSetArgs),
    /// List all country routes
    List(View),
    /// Delete the routes of one or several countries
    Delete(RouteDeleteArgs),
}

/// Arguments of `region route set`.
#[derive(Clone, Debug, Args)]
pub struct RouteSetArgs {
    /// ISO 3166-1 alpha-2, such as DE; default is for every country without a route
    #[arg(value_name = "COUNTRY")]
    pub country: String,
    /// Regions that calls leave from, best first, separated by commas
    #[arg(long, value_name = "REGIONS", value_delimiter = ',', required = true)]
    pub regions: Vec<String>,
    /// Fail a call that no gateway of these regions takes, instead of trying the default route
    #[arg(long)]
    pub never_leave: bool,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: WriteArgs,
}

/// Arguments of `region route delete`.
#[derive(Clone, Debug, Args)]
pub struct RouteDeleteArgs {
    /// Countries whose routes to delete; default is the default route
    #[arg(value_name = "COUNTRY", required = true)]
    pub countries: Vec<String>,
    /// Comment, connection and output options.
    #[command(flatten)]
    pub write: WriteArgs,
}

/// Commands for certificates.
#[derive(Debug, Subcommand)]
pub enum CertCommand {
    /// Create an authority: ca.pem and ca.key
    Ca {
        /// Directory for the files
        #[arg(long, value_name = "DIR", default_value = ".")]
        dir: PathBuf,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
    /// Create a certificate and key for a node, signed by the authority in --dir
    Node {
        /// Name of the node; the files are NAME.pem and NAME.key
        #[arg(value_name = "NAME")]
        name: String,
        /// Directory of the authority and of the new files
        #[arg(long, value_name = "DIR", default_value = ".")]
        dir: PathBuf,
        /// Host name or address to add to the certificate, for other tools; nodes do not check it
        #[arg(long, value_name = "HOST")]
        host: Vec<String>,
        /// Output options.
        #[command(flatten)]
        output: Output,
    },
}
