//! The releases of the command and of the nodes.

use std::io::Write;

use clap::Args;
use serde::Serialize;
use serde_json::json;
use tandem_wire::admin::ClusterStatusRequest;

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, ClientError, methods};
use crate::output::show;
use crate::output::table::{Cell, Column};
use crate::style::Style;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const COLUMNS: &[Column<NodeVersion>] = &[
    ("NODE", |node| Cell::text(&node.node_id)),
    ("VERSION", |node| Cell::text(&node.version)),
    ("REGION", |node| Cell::text(&node.region)),
    ("STATE", |node| Cell::text(&node.state)),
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
    /// [`CliError`] if the node refuses or does not answer, or if `out` takes no more.
    pub fn run(&self, out: &mut dyn Write) -> Result<(), CliError> {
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

#[derive(Serialize)]
struct NodeVersion {
    /// A text, as all 64-bit numbers in the API's JSON.
    node_id: String,
    version: String,
    region: String,
    state: Option<String>,
}

fn nodes(common: &Common) -> Result<Vec<NodeVersion>, ClientError> {
    let status = Client::new(&common.connection)?
        .call(&methods::CLUSTER_STATUS, &ClusterStatusRequest {})?;
    let nodes = status.members.iter().map(|member| {
        let load = member.load.as_ref();
        let version = load
            .map(|load| load.version.as_str())
            .filter(|version| !version.is_empty());
        NodeVersion {
            node_id: member.node_id.to_string(),
            version: version.unwrap_or("unknown").to_owned(),
            region: member.region.clone(),
            state: load.map(|load| load.state.clone()),
        }
    });
    Ok(nodes.collect())
}
