//! Options that many commands share.

use clap::Args;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use crate::CliError;
use crate::client::{Client, Connection};
use crate::output::Output;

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

/// Options of the commands that change the catalog.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = None::<&str>)]
pub struct WriteArgs {
    /// Reason for the change, for `tandem history`
    #[arg(long, value_name = "TEXT")]
    comment: Option<String>,
    #[command(flatten)]
    pub(crate) common: Common,
}

impl WriteArgs {
    pub(crate) fn client(&self) -> Result<Client, CliError> {
        // The comment travels in an HTTP header, which cannot carry line breaks or arbitrary Unicode.
        let comment = utf8_percent_encode(
            self.comment.as_deref().unwrap_or_default(),
            NON_ALPHANUMERIC,
        );
        Ok(
            Client::new(&self.common.connection)?
                .with_header("tandem-comment", comment.to_string()),
        )
    }
}
