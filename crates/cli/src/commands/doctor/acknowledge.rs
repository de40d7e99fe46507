//! `tandem acknowledge` ends the problems that report a past loss.

use std::io::Write;

use clap::Args;
use tandem_wire::admin::AcknowledgeLossesRequest;

use crate::client::methods;
use crate::gaps::Gaps;
use crate::output::show;
use crate::{CliError, Client, Common};

/// Options of `tandem acknowledge`.
#[derive(Debug, Args)]
pub struct AcknowledgeArgs {
    /// The check, as `tandem status` names it, such as calls-lost [default: all losses]
    check: Option<String>,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn acknowledge(args: &AcknowledgeArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = AcknowledgeLossesRequest {
        check: args.check.clone().unwrap_or_default(),
        min_age_seconds: 0,
    };
    let response =
        Client::new(&args.common.connection)?.call(&methods::ACKNOWLEDGE_LOSSES, &request)?;
    show(&args.common.output, response.json(), out, |_| {
        format!("Losses acknowledged: {}\n", response.acknowledged)
    })?;
    Gaps::new(response.unreachable_nodes, &[]).require_none("the acknowledgement")
}
