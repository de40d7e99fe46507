//! `tandem trunk explain`: the parties of the INVITE that an outbound trunk would send.

use std::io::Write;

use tandem_wire::admin::{ExplainInviteRequest, ExplainInviteResponse};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::names::{NameOrId, Named};
use crate::output::show;
use crate::output::table::plain;

/// A hypothetical outbound call.
#[derive(Debug, clap::Args)]
pub struct InviteArgs {
    /// Name or id of an outbound trunk, or of a route set for the trunk that it would try first
    #[arg(value_name = "NAME|ID")]
    trunk: NameOrId,
    /// Called number
    #[arg(long, value_name = "NUMBER")]
    to: String,
    /// Calling number; by default the trunk's first
    #[arg(long, value_name = "NUMBER")]
    from: Option<String>,
    /// The caller withholds the number
    #[arg(long)]
    withheld: bool,
    /// Caller whose call is forwarded
    #[arg(long, value_name = "NUMBER")]
    forwarded_from: Option<String>,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(args: &InviteArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let connection = &args.common.connection;
    let request = ExplainInviteRequest {
        trunk_id: Named::OUTBOUND_TARGET.id(connection, &args.trunk)?,
        to: args.to.clone(),
        from: args.from.clone().unwrap_or_default(),
        is_withheld: args.withheld,
        forwarded_from: args.forwarded_from.clone().unwrap_or_default(),
    };
    let invite = Client::new(connection)?.call(&methods::EXPLAIN_INVITE, &request)?;
    show(&args.common.output, invite.json(), out, |_| render(&invite))
}

fn render(invite: &ExplainInviteResponse) -> String {
    let mut text = format!("INVITE {}\n", plain(&invite.request_uri));
    for field in &invite.fields {
        text += &format!("{}: {}\n", plain(&field.name), plain(&field.value));
    }
    let next_hop = plain(&invite.next_hop);
    let keys = plain(&invite.dtmf_method);
    format!("{text}\nSent to {next_hop}. DTMF is sent by {keys}.\n")
}
