//! The key that seals the secrets of a cluster.

use std::io::Write;

use tandem_wire::admin::{
    GetVaultStatusRequest, GetVaultStatusResponse, RotateVaultKeyRequest, RotateVaultKeyResponse,
    VaultKey, VaultNode,
};

use crate::args::Common;
use crate::client::{Client, methods};
use crate::output::table::{Cell, Column};
use crate::output::{Output, show};
use crate::style::Style;
use crate::view::{View, poll};
use crate::{CliError, Progress};

const KEYS: &[Column<VaultKey>] = &[
    ("KEY", |key| Cell::text(&key.id)),
    ("STATE", |key| Cell::text(&key.state)),
    ("USED SINCE", |key| Cell::time(&key.used_since)),
];

const NODES: &[Column<VaultNode>] = &[
    ("NODE", |node| Cell::text(&node.node_id)),
    ("ENCRYPTS WITH", |node| Cell::text(&node.key_id)),
    ("CONFIGURED", |node| Cell::text(&node.configured_key_id)),
    ("PROBLEM", |node| Cell::text(&node.error)),
];

const WIDE_NODES: &[Column<VaultNode>] = &[("HAS", |node| Cell::text(&node.key_ids))];

/// The commands for the vault key that ask a running node.
#[derive(Debug, clap::Subcommand)]
pub enum VaultCommand {
    /// Show the ids of the vault keys, and which node has which
    Status(View),
    /// Replace the vault key on all nodes, and encrypt all secrets again
    Rotate(Common),
}

impl VaultCommand {
    /// Runs the command, and writes its result to `out`.
    ///
    /// # Errors
    /// [`CliError`] if the node refuses or does not answer.
    pub fn run(&self, out: &mut dyn Write) -> Result<(), CliError> {
        match self {
            Self::Status(view) => {
                let request = GetVaultStatusRequest {
                    count_secrets: true,
                };
                view.show(
                    &methods::GET_VAULT_STATUS,
                    &request,
                    out,
                    |output, answer| status(output, answer),
                )
            }
            Self::Rotate(common) => rotate(common, out),
        }
    }
}

fn rotate(common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let client = || Client::new(&common.connection);
    let rotated = client()?.call(&methods::ROTATE_VAULT_KEY, &RotateVaultKeyRequest {})?;
    for warning in &rotated.warnings {
        Style::Warn.report("warning", warning);
    }
    if rotated.resealing {
        let _progress = Progress::start("sealing the secrets again");
        let request = GetVaultStatusRequest::default();
        while poll(|| Ok(client()?.call(&methods::GET_VAULT_STATUS, &request)?))?.resealing {}
    }
    let mut answer = rotated.json().clone();
    answer["resealing"] = false.into();
    show(&common.output, &answer, out, |_| summary(&rotated))
}

fn summary(rotated: &RotateVaultKeyResponse) -> String {
    let RotateVaultKeyResponse {
        key_id,
        former_key_id,
        revision,
        ..
    } = rotated;
    format!(
        "vault key {key_id} replaces {former_key_id} from revision {revision} on; all secrets are encrypted again\n\
         next: on a voter, print the new key with `tandem vault export {key_id} --config FILE`, and keep it safe; new backups need it\n"
    )
}

fn status(output: &Output, status: &GetVaultStatusResponse) -> String {
    let counts = status.secrets.unwrap_or_default();
    let mut secrets = format!("secrets: {} encrypted with the key in use", counts.current);
    if counts.earlier > 0 {
        secrets += &format!(", {} with an earlier key", counts.earlier);
    }
    if status.resealing {
        secrets += ", and the leader is sealing them again";
    }
    if counts.unopened > 0 {
        secrets += &format!("; no key opens {}: set those again", counts.unopened);
    }
    let keys = output.table(KEYS, &[], &status.keys);
    let nodes = output.table(NODES, WIDE_NODES, &status.nodes);
    format!("{keys}\n{nodes}\n{secrets}\n")
}
