//! The options of `tandem serve`.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use clap::{ArgGroup, Args};
use tandem_cli::CliError;
use tandem_membership::enrolment::{ClusterUrl, SecretFile};
use tandem_model::Region;

use crate::config::sections::Public;
use crate::config::values::Secret;
use crate::managed::{
    Advertised, CredentialSource, Entry, Invitation, Overrides, Prepared, prepare, warn,
};

/// Options of `tandem serve`.
#[derive(Clone, Debug, Args)]
#[command(group = ArgGroup::new("start").args(["config", "init", "join"]).multiple(true).required(true))]
pub struct ServeArgs {
    /// Configuration file; `tandem config check` lists its mistakes. The other options override its keys
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Found a cluster with this node, unless the data directory belongs to one; a single node keeps its data; overrides --join
    #[arg(long)]
    init: bool,
    /// Name of the cluster that --init founds [default: tandem]
    #[arg(long, value_name = "NAME", requires = "init", value_parser = parse_name)]
    cluster_name: Option<String>,
    /// Join the cluster of this member: its port between nodes, as `10.0.0.1:7883`, or its API, as `http://10.0.0.1:7880`
    #[arg(long, value_name = "URL", env = "TANDEM_JOIN_URL")]
    join: Option<ClusterUrl>,
    /// Token from `tandem cluster token create`; a member restarts without a valid one
    #[arg(long, env = "TANDEM_JOIN_TOKEN", hide_env_values = true, value_parser = parse_token)]
    token: Option<Secret>,
    /// File with the token, which is read whenever the token is needed; overrides --token
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// File whose first secret is in the voters' `cluster.join_secret_file`, in place of a token; it is read whenever it is needed
    #[arg(long, value_name = "FILE", requires = "join", conflicts_with_all = ["token", "token_file"])]
    join_secret_file: Option<PathBuf>,
    /// Let a member of another cluster join with its records; a cluster that is restored from its backup needs no such option
    #[arg(long, requires = "join")]
    switch_cluster: bool,
    /// Region of this node [default: local]
    #[arg(long, value_name = "NAME", value_parser = Region::try_new)]
    region: Option<Region>,
    /// Data directory; created if missing [default: ./tandem-data]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Address of all listeners that the file does not set; :: serves IPv6 and IPv4 [default with --init and --join: 0.0.0.0, or :: for a cluster on IPv6]
    #[arg(long, value_name = "IP")]
    bind: Option<IpAddr>,
    /// Where other nodes reach this one [default: --bind, or this host's address towards the cluster]
    #[arg(long, value_name = "HOST[:PORT]")]
    advertise: Option<Advertised>,
    #[command(flatten)]
    public: Public,
}

impl ServeArgs {
    /// Reads the configuration. A new node with `--join` also enrols, and this blocks until its cluster has answered.
    ///
    /// # Errors
    /// [`CliError`] for a mistake in the configuration, an unusable data directory, or a refusal of the cluster.
    pub fn prepare(self) -> Result<Prepared, CliError> {
        // The container image starts with `--config`, so this is the first message that many users see.
        if let Some(file) = &self.config
            && file.try_exists().is_ok_and(|exists| !exists)
        {
            return Err(CliError::new(
                format!(
                    "{}: cannot be read: the file does not exist",
                    file.display()
                ),
                "create or mount the file; without one, run `dev` for a trial, or `serve --init` for a new cluster",
            ));
        }
        let credential = self
            .join_secret_file
            .map(|path| CredentialSource::SecretFile(SecretFile::new("--join-secret-file", &path)))
            .or(self.token_file.map(CredentialSource::TokenFile))
            .or(self.token.map(CredentialSource::Token));
        if self.init && self.join.is_some() {
            warn(
                "--init overrides --join: to add this node to a cluster, leave out --init, and use an empty data directory",
            );
        }
        let member = self.join.as_ref().filter(|_| !self.init);
        let member = member.and_then(|url| url.address().parse::<SocketAddr>().ok());
        let entry = match self.join {
            _ if self.init => Entry::Found,
            Some(url) => Entry::Join(Invitation {
                url,
                credential,
                may_switch: self.switch_cluster,
            }),
            None => Entry::Configured,
        };
        let overrides = Overrides {
            cluster_name: self.cluster_name,
            region: self.region,
            data_dir: self.data_dir,
            bind: self.bind,
            advertise: self.advertise,
            member_ip: member.map(|address| address.ip()),
            public: self.public,
        };
        prepare(self.config.as_deref(), &overrides, entry)
    }
}

/// The name travels in headers, and in the certificates.
pub(super) fn parse_name(name: &str) -> Result<String, &'static str> {
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
    if (1..=63).contains(&name.len()) && name.chars().all(is_allowed) {
        return Ok(name.to_owned());
    }
    Err("write 1 to 63 letters, digits, '-', '_' or '.'")
}

/// Accepts any text: clap would print a value that is refused here.
#[expect(clippy::unnecessary_wraps, reason = "clap needs a result")]
fn parse_token(text: &str) -> Result<Secret, std::convert::Infallible> {
    Ok(Secret::new(text))
}
