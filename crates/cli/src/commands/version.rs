//! The releases of the command and of the nodes.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use crate::Fault;
use crate::args::Common;
use crate::client::{Client, ClientError};
use crate::output::show;
use crate::output::table::{Column, items};
use crate::style::Style;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const COLUMNS: &[Column] = &[
    ("NODE", "node_id"),
    ("VERSION", "version"),
    ("REGION", "region"),
    ("STATE", "state"),
];

/// Arguments of `version`.
#[derive(Debug, Args)]
pub struct VersionArgs {
    /// Only the version of this command; ask no node
    #[arg(long)]
    client: bool,
    #[command(flatten)]
    common: Common,
}

impl VersionArgs {
    /// Prints the command's version even if no node answers, and then fails, as `kubectl version` does.
    ///
    /// # Errors
    /// [`Fault`] if the node refuses or does not answer, or if `out` takes no more.
    pub fn run(&self, out: &mut dyn Write) -> Result<(), Fault> {
        let outcome = if self.client {
            Ok(Vec::new())
        } else {
            nodes(&self.common)
        };
        let nodes = outcome.as_deref().unwrap_or_default();
        let output = &self.common.output;
        show(
            output,
            &json!({"client": VERSION, "nodes": nodes}),
            out,
            |_| match nodes {
                [] => format!("client {VERSION}\n"),
                nodes => format!("client {VERSION}\n\n{}", output.table(COLUMNS, &[], nodes)),
            },
        )?;
        match outcome {
            Ok(_) => {}
            // A fresh installation has no cluster yet.
            Err(error @ ClientError::NoApiKey) => Style::Dim.report("nodes not asked", error),
            Err(error) => return Err(error.into()),
        }
        Ok(())
    }
}

fn nodes(common: &Common) -> Result<Vec<Value>, ClientError> {
    let status = Client::new(&common.connection)?.admin("ClusterStatus", &json!({}))?;
    let nodes = items(&status["members"]).iter().map(|member| {
        let version = member["load"]["version"]
            .as_str()
            .filter(|version| !version.is_empty());
        json!({
            "node_id": member["node_id"], "version": version.unwrap_or("unknown"),
            "region": member["region"], "state": member["load"]["state"],
        })
    });
    Ok(nodes.collect())
}
