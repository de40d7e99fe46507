//! Tokens with which nodes join a cluster.

use std::io::Write;
use std::time::Duration;

use clap::{Args, Subcommand};
use tandem_wire::admin::{
    CreateJoinTokenRequest, JoinTokenInfo, ListJoinTokensRequest, RevokeJoinTokenRequest,
};
use tandem_wire::well_known;

use crate::CliError;
use crate::age::parse_duration;
use crate::args::WriteArgs;
use crate::client::methods;
use crate::input::{List, entries};
use crate::output::show;
use crate::output::table::{Cell, Column};
use crate::view::View;

const TOKENS: &[Column<JoinTokenInfo>] = &[
    ("ID", |token| Cell::text(&token.id)),
    ("ROLE", |token| Cell::text(&token.role)),
    ("STATE", |token| Cell::text(&token.state)),
    ("USED", |token| match token.uses {
        // A join secret has no limit.
        0 => Cell::Text(token.used.to_string()),
        uses => Cell::Text(format!("{}/{uses}", token.used)),
    }),
    ("REGIONS", |token| Cell::text(&token.regions.join(","))),
    ("EXPIRES", |token| Cell::time(&token.expires_at)),
    ("DESCRIPTION", |token| Cell::text(&token.description)),
];

const WIDE: &[Column<JoinTokenInfo>] = &[("CREATED", |token| Cell::time(&token.created_at))];

/// Commands for join tokens.
#[derive(Debug, Subcommand)]
pub enum JoinTokenCommand {
    /// Create one for `tandem serve --join`, and print it; it cannot be shown again
    Create(CreateArgs),
    /// List all without their secrets, and the join secrets that nodes have used
    #[command(alias = "ls")]
    List(View),
    /// End a token or a join secret; the nodes that have joined with it stay
    Revoke {
        /// Its id, or the token itself
        id: String,
        #[command(flatten)]
        write: WriteArgs,
    },
}

/// Arguments of `cluster token create`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// A gateway takes calls and hosts rooms; a voter also votes
    #[arg(long, value_parser = ["gateway", "voter"], default_value = "gateway")]
    role: String,
    /// How long it is valid, 1s to 365d
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, default_value = "24h")]
    ttl: Duration,
    /// How many nodes may join with it, 1 to 1000000
    #[arg(long, value_name = "N", default_value_t = 1)]
    uses: u32,
    /// Admit only nodes of these regions, such as eu,us; all by default
    #[arg(long, alias = "region", value_name = "LIST")]
    regions: Vec<List>,
    /// What it is for
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    #[command(flatten)]
    write: WriteArgs,
}

pub(super) fn run(command: &JoinTokenCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        JoinTokenCommand::Create(args) => create(args, out),
        JoinTokenCommand::List(view) => view.show(
            &methods::LIST_JOIN_TOKENS,
            &ListJoinTokensRequest::default(),
            out,
            |output, list| output.table(TOKENS, WIDE, &list.items),
        ),
        JoinTokenCommand::Revoke { id, write } => revoke(id, write, out),
    }
}

/// Prints only the token, so that a shell can put it into a variable or a file.
fn create(args: &CreateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = CreateJoinTokenRequest {
        role: args.role.clone(),
        ttl: Some(well_known::Duration {
            seconds: i64::try_from(args.ttl.as_secs()).unwrap_or(i64::MAX),
            nanos: args.ttl.subsec_nanos().cast_signed(),
        }),
        uses: Some(args.uses),
        regions: entries(&args.regions),
        description: args.description.clone().unwrap_or_default(),
    };
    let created = args
        .write
        .client()?
        .call(&methods::CREATE_JOIN_TOKEN, &request)?;
    show(&args.write.common.output, created.json(), out, |_| {
        format!("{}\n", created.token)
    })
}

fn revoke(id: &str, write: &WriteArgs, out: &mut dyn Write) -> Result<(), CliError> {
    // A whole token has its id between two dots, and its secret is not sent.
    let id = id.split('.').nth(1).unwrap_or(id).to_owned();
    let request = RevokeJoinTokenRequest { id };
    let token = write
        .client()?
        .call(&methods::REVOKE_JOIN_TOKEN, &request)?;
    show(&write.common.output, token.json(), out, |_| {
        let kind = if token.uses == 0 { "secret" } else { "token" };
        format!("the join {kind} {} is revoked\n", token.id)
    })
}
