//! Replaces the authority that signs the certificates of nodes.

use std::io::Write;
use std::time::{Duration, Instant};

use clap::Subcommand;
use serde_json::json;
use tandem_wire::admin::{ClusterStatusRequest, ClusterStatusResponse, RotateAuthorityRequest};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Connection, Received, methods};
use crate::output::show;
use crate::output::table::plain;
use crate::progress::Progress;

/// How long the command waits for the end of a rotation, which goes on without it.
const ROTATION_TIMEOUT: Duration = Duration::from_secs(120);
/// How often the status is polled meanwhile.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Commands for the cluster's authority.
#[derive(Debug, Subcommand)]
pub enum AuthorityCommand {
    /// Replace the CA, and the key and certificate of every node, while the cluster runs
    Rotate(Common),
}

pub(super) fn run(command: &AuthorityCommand, out: &mut dyn Write) -> Result<(), CliError> {
    let AuthorityCommand::Rotate(common) = command;
    let status = Progress::during("replacing the CA", || rotate(&common.connection))?;
    let behind = status.members.iter().filter(|member| {
        let certificate = member.certificate.as_ref();
        certificate.is_none_or(|certificate| certificate.authority != status.authority)
    });
    let away: Vec<u64> = behind.map(|member| member.node_id).collect();
    let mut text = format!(
        "the CA is now {}; certificates of earlier ones are refused\n",
        status.authority
    );
    if !away.is_empty() {
        text += &format!(
            "these nodes are away, and get their certificates when they return: {}\n\
             remove those that will not return, with `tandem cluster remove ID`\n",
            plain(&away)
        );
    }
    let result = json!({"authority": status.authority, "away": away});
    show(&common.output, &result, out, |_| text)
}

/// Begins a rotation or joins the one that is under way, and returns the status at its end.
fn rotate(cluster: &Connection) -> Result<Received<ClusterStatusResponse>, CliError> {
    let before = status_of(cluster)?;
    Client::new(cluster)?.call(&methods::ROTATE_AUTHORITY, &RotateAuthorityRequest {})?;
    let deadline = Instant::now() + ROTATION_TIMEOUT;
    // A rotation that was joined in its second step has its authority already.
    let was_reissuing = before.authority_rotation == "reissuing";
    loop {
        // The node may restart meanwhile, so only the last error counts.
        match status_of(cluster) {
            Ok(status)
                if status.authority_rotation.is_empty()
                    && (was_reissuing || status.authority != before.authority) =>
            {
                return Ok(status);
            }
            outcome if Instant::now() > deadline => return Err(unfinished(&*outcome?)),
            Ok(_) | Err(_) => std::thread::sleep(POLL_INTERVAL),
        }
    }
}

/// Each request has a new client, because a token may expire meanwhile.
fn status_of(node: &Connection) -> Result<Received<ClusterStatusResponse>, CliError> {
    Ok(Client::new(node)?.call(&methods::CLUSTER_STATUS, &ClusterStatusRequest {})?)
}

fn unfinished(status: &ClusterStatusResponse) -> CliError {
    CliError::Input(format!(
        "the rotation is still {} after {} s, and goes on by itself: it needs a majority of the voters, and every \
         member that answers; see `tandem cluster status`",
        status.authority_rotation,
        ROTATION_TIMEOUT.as_secs()
    ))
}
