//! Access tokens in LiveKit's format, for clients, programs and the console.

use std::io::Write;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tandem_model::AllowedDestinations;

use crate::CliError;
use crate::age::{from_unix_seconds, parse_duration};
use crate::args::Common;
use crate::client::token::sign_claims;
use crate::input::{List, agents, entries, given, pair};
use crate::names::{NameOrId, Named};
use crate::output::show;

/// Commands for access tokens.
#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Sign a token with the API secret; no node needs to run
    Create(Box<CreateArgs>),
}

/// Arguments of `token create`, named as in `lk`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// The room for --join and --admin; alone, it implies --join
    #[arg(short, long)]
    room: Option<String>,
    /// Identity of the holder, in rooms and in the history
    #[arg(short, long)]
    identity: Option<String>,
    /// Name of the participant
    #[arg(short, long)]
    name: Option<String>,
    /// Metadata of the participant
    #[arg(long, value_name = "TEXT")]
    metadata: Option<String>,
    /// Attribute of the participant; repeat for several
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    attribute: Vec<(String, String)>,
    /// Dispatch this agent if the holder opens the room; repeat for several
    #[arg(long, value_name = "NAME")]
    agent: Vec<String>,
    /// Lifetime of the token
    #[arg(long, alias = "ttl", value_name = "DURATION", default_value = "1h", value_parser = parse_duration)]
    valid_for: Duration,
    #[command(flatten)]
    grants: Grants,
    #[command(flatten)]
    common: Common,
}

#[derive(PartialEq, Default, Debug, Args)]
#[command(next_help_heading = "Grants")]
struct Grants {
    /// Join the room
    #[arg(long, requires = "room")]
    join: bool,
    /// Manage the participants of the room
    #[arg(long, requires = "room")]
    admin: bool,
    /// Create and delete rooms
    #[arg(long)]
    create: bool,
    /// List rooms
    #[arg(long)]
    list: bool,
    /// Manage recordings
    #[arg(long, alias = "egress")]
    record: bool,
    /// Read trunks and rules, but change nothing
    #[arg(long)]
    sip_read: bool,
    /// Manage trunks, rules, calls and the cluster
    #[arg(long)]
    sip_admin: bool,
    /// Place and transfer calls
    #[arg(long)]
    sip_call: bool,
    /// Limit --sip-call to these trunks. Only names need a running node
    #[arg(long, value_name = "NAMES|IDS", requires = "sip_call")]
    sip_trunks: Vec<List<NameOrId>>,
    /// Limit --sip-call to these countries and prefixes, such as DE,+1415
    #[arg(long, value_name = "LIST", requires = "sip_call", value_parser = destinations)]
    sip_destinations: Vec<List>,
}

pub(crate) fn run(
    TokenCommand::Create(args): &TokenCommand,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let mut claims = args.claims()?;
    let context = args.common.connection.resolve()?;
    if !context.has_api_key() {
        return Err(CliError::new(
            "a token is signed with an API secret, and this context has only a person's session",
            "use --api-key and --api-secret",
        ));
    }
    let token = sign_claims(&context, &mut claims, args.valid_for)
        .map_err(|error| CliError::new(error.to_string(), "check the API secret"))?;
    let answer = json!({"token": token, "expires_at": claims["exp"].as_u64().and_then(from_unix_seconds), "claims": claims});
    show(&args.common.output, &answer, out, |_| token + "\n")
}

impl CreateArgs {
    fn claims(&self) -> Result<Value, CliError> {
        let grants = &self.grants;
        // A token without any grant would be useless, so joining is the default.
        let joins = grants.join || *grants == Grants::default();
        if joins && (self.room.is_none() || self.identity.is_none()) {
            let remedy = "use --room and --identity, or choose other grants, such as --sip-admin";
            return Err(CliError::new(
                "a token for joining needs a room and an identity",
                remedy,
            ));
        }
        let id = |name: NameOrId| Named::ALLOWED_TRUNK.id_or_warn(&self.common.connection, &name);
        let trunks = given(&grants.sip_trunks)
            .map(|names| names.into_iter().map(id).collect::<Result<Vec<_>, _>>())
            .transpose()?;
        let mut claims = json!({
            "sub": self.identity, "name": self.name, "metadata": self.metadata,
            "attributes": self.attribute.iter().cloned().collect::<Value>(),
            "roomConfig": (!self.agent.is_empty()).then(|| json!({ "agents": agents(&self.agent) })),
            "video": {
                "room": self.room, "roomJoin": joins, "roomAdmin": grants.admin,
                "roomCreate": grants.create, "roomList": grants.list, "roomRecord": grants.record,
            },
            "sip": {
                "read": grants.sip_read, "admin": grants.sip_admin, "call": grants.sip_call,
                "trunks": trunks, "destinations": given(&grants.sip_destinations),
            },
        });
        remove_unset(&mut claims);
        Ok(claims)
    }
}

fn destinations(value: &str) -> Result<List, String> {
    let list: List = value.parse()?;
    AllowedDestinations::try_new(&entries(std::slice::from_ref(&list)))
        .map(|_| list)
        .map_err(|error| error.to_string())
}

fn remove_unset(value: &mut Value) {
    if let Value::Object(fields) = value {
        fields.values_mut().for_each(remove_unset);
        fields.retain(|_, field| ![Value::Null, json!(false), json!({})].contains(field));
    }
}
