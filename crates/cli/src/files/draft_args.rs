use std::path::PathBuf;

use serde_json::Value;

use crate::client::Client;
use crate::{Fault, files};

/// Changes that a command assumes without making them.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct DraftArgs {
    /// Assume that this file or directory is applied, as by `tandem apply`; repeat for several
    #[arg(short = 'f', long = "file", value_name = "PATH")]
    pub(crate) files: Vec<PathBuf>,
    /// Assume that objects which the files do not have are deleted
    #[arg(long, requires = "files")]
    prune: bool,
}

impl DraftArgs {
    /// Calls an admin method with the files as `draft`. Mistakes in the draft are reported with file and line.
    pub(crate) fn call(
        &self,
        client: &Client,
        method: &str,
        mut request: Value,
    ) -> Result<Value, Fault> {
        if self.files.is_empty() {
            return Ok(client.admin(method, &request)?);
        }
        let loaded = files::load(&self.files)?;
        request["draft"] = loaded.draft(self.prune);
        client
            .admin(method, &request)
            .map_err(|error| loaded.locate(error))
    }
}
