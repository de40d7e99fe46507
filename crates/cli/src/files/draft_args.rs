//! The options `--file` and `--prune` of `explain`, `what-if` and `test`.

use std::path::PathBuf;

use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::client::{Client, Method, Received};
use crate::{CliError, files};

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
    /// Calls a method with the files as the request's `draft`. Mistakes in the draft are reported with file and line.
    pub(crate) fn call<Req, Res: DeserializeOwned + Default>(
        &self,
        client: &Client,
        method: &Method<Req, Res>,
        mut request: Value,
    ) -> Result<Received<Res>, CliError> {
        if self.files.is_empty() {
            return Ok(client.call_with_json(method, &request)?);
        }
        let loaded = files::load(&self.files)?;
        loaded.add_draft(&mut request, self.prune);
        client
            .call_with_json(method, &request)
            .map_err(|error| loaded.locate(error))
    }
}
