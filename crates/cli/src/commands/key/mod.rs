//! API keys.

mod settings;
mod table;

use std::io::Write;

use clap::{Args, Subcommand};
use tandem_wire::admin::{ListKeysRequest, RevokeKeyRequest};

use crate::CliError;
use crate::args::WriteArgs;
use crate::client::methods;
use crate::input::ListEdits as _;
use crate::names::{NameOrId, Named};
use crate::output::show;
use crate::output::table::rows;
use crate::style::Style;
use crate::view::View;
use settings::{KeyEdits, Settings, write_edits};
use table::{COLUMNS, SETTINGS, WIDE};

const ROLES: [&str; 4] = ["viewer", "application", "editor", "admin"];

/// Commands for API keys.
#[derive(Debug, Subcommand)]
pub enum KeyCommand {
    /// Create a key, and show its secret once
    Create(Box<CreateArgs>),
    /// List the keys of the log and of the nodes' configurations, with their last use
    List(ListArgs),
    /// Change the description, role, limits or expiry of a key; other settings stay
    Update(Box<UpdateArgs>),
    /// Revoke a key for ever, and end its scripts, streams and WebSockets
    Revoke(RevokeArgs),
}

/// Arguments of `key create`.
#[derive(Debug, Args)]
pub struct CreateArgs {
    /// The most that its tokens can grant
    #[arg(long, value_parser = ROLES)]
    role: String,
    /// Name the key like an account of Twilio, and print the variables of its clients
    #[arg(long)]
    twilio: bool,
    #[command(flatten)]
    settings: Settings,
    #[command(flatten)]
    write: WriteArgs,
}

/// Arguments of `key list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// Also list revoked keys
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    view: View,
}

/// Arguments of `key update`.
#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// The key or its description, as in `tandem key list`
    id: NameOrId,
    /// The most that its tokens can grant
    #[arg(long, value_parser = ROLES)]
    role: Option<String>,
    #[command(flatten)]
    settings: Settings,
    #[command(flatten)]
    edits: KeyEdits,
    #[command(flatten)]
    write: WriteArgs,
}

/// Arguments of `key revoke`.
#[derive(Debug, Args)]
pub struct RevokeArgs {
    /// The key or its description, as in `tandem key list`
    id: NameOrId,
    /// Also end the calls that it has placed, and stop its recordings
    #[arg(long)]
    end_calls: bool,
    #[command(flatten)]
    write: WriteArgs,
}

pub(crate) fn run(command: KeyCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        KeyCommand::Create(args) => create(*args, out),
        KeyCommand::List(args) => list(&args, out),
        KeyCommand::Update(args) => update(*args, out),
        KeyCommand::Revoke(args) => revoke(&args, out),
    }
}

fn create(args: CreateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request =
        args.settings
            .into_creation(args.role, args.twilio, &args.write.common.connection)?;
    let created = args.write.client()?.call(&methods::CREATE_KEY, &request)?;
    let output = &args.write.common.output;
    // The text has nothing but these lines, so that a shell can read it.
    show(output, created.json(), out, |_| {
        let id = created.key.as_ref().map_or("", |key| &key.id);
        exports(id, &created.secret, args.twilio)
    })?;
    if output.is_text() {
        Style::Dim.report("note", "store the secret now: it is never shown again");
    }
    Ok(())
}

/// The commands of a shell that give a key to LiveKit's or Twilio's clients.
pub(super) fn exports(id: &str, secret: &str, is_for_twilio: bool) -> String {
    if is_for_twilio {
        format!("export TWILIO_ACCOUNT_SID={id}\nexport TWILIO_AUTH_TOKEN={secret}\n")
    } else {
        format!("export LIVEKIT_API_KEY={id}\nexport LIVEKIT_API_SECRET={secret}\n")
    }
}

fn list(args: &ListArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ListKeysRequest {
        include_revoked: args.all,
        ..ListKeysRequest::default()
    };
    args.view
        .show(&methods::LIST_KEYS, &request, out, |output, list| {
            output.table(COLUMNS, WIDE, &list.items)
        })
}

fn update(args: UpdateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let connection = &args.write.common.connection;
    let id = Named::KEY.id_or_text(connection, &args.id)?;
    let mut request = args.settings.into_update(id, args.role, connection)?;
    let edits = args.edits.edits();
    if !edits.is_empty() {
        let keys = args
            .write
            .client()?
            .call(&methods::LIST_KEYS, &ListKeysRequest::default())?;
        let stored = keys
            .items
            .iter()
            .find(|key| key.id == request.id)
            .ok_or_else(|| {
                CliError::not_found(
                    format!("no key has the id {}", request.id),
                    "tandem key list",
                )
            })?;
        let limits = stored.limits.clone().unwrap_or_default();
        write_edits(
            edits,
            &limits,
            request.limits.get_or_insert_default(),
            connection,
        )?;
    }
    let key = args.write.client()?.call(&methods::UPDATE_KEY, &request)?;
    show(&args.write.common.output, key.json(), out, |_| {
        rows(SETTINGS, std::slice::from_ref(&*key))
    })
}

fn revoke(args: &RevokeArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = RevokeKeyRequest {
        // The list lacks revoked keys, whose calls may still have to end.
        id: Named::KEY.id_or_text(&args.write.common.connection, &args.id)?,
        end_calls: args.end_calls,
    };
    let key = args.write.client()?.call(&methods::REVOKE_KEY, &request)?;
    show(&args.write.common.output, key.json(), out, |_| {
        format!("revoked {}\n", key.id)
    })
}
