//! SIP accounts, and the state of their phones.

mod options;
mod phone_settings;

use std::io::Write;

use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::{Value, json};

use self::options::{AccountOptions, generate_password};
use crate::Fault;
use crate::args::{Common, WriteArgs};
use crate::client::Client;
use crate::input::{Fields, to_list_update};
use crate::output::table::{Column, items, plain};
use crate::output::{show, show_item};
use crate::view::View;

/// The largest page that a node returns.
const PAGE_SIZE: u32 = 10_000;

const ACCOUNTS: &[Column] = &[
    ("ID", "sip_account_id"),
    ("USER", "user"),
    ("NUMBER", "number"),
    ("NAME", "name"),
    ("DISABLED", "disabled"),
    ("UPDATED", "updated_at"),
];

const ACCOUNTS_WIDE: &[Column] = &[
    ("IDENTITY", "identity"),
    ("ALLOWED ADDRESSES", "allowed_addresses"),
    ("DESTINATIONS", "allowed_destinations"),
    ("TRUNK", "outbound_trunk_id"),
    ("REGION", "region"),
];

const PRESENCE: &[Column] = &[
    ("USER", "user"),
    ("NUMBER", "number"),
    ("NAME", "name"),
    ("STATE", "state"),
    ("PHONES", "phones"),
    ("NEW MESSAGES", "messages.new"),
];

const CONTACTS: &[Column] = &[
    ("USER", "user"),
    ("SOURCE", "source"),
    ("TRANSPORT", "transport"),
    ("NODE", "node_id"),
    ("USER AGENT", "user_agent"),
    ("REFRESHED", "refreshed_at"),
    ("EXPIRES", "expires_at"),
];

/// Commands for accounts.
#[derive(Debug, Subcommand)]
pub enum AccountCommand {
    /// Create one, and print the settings for its phones; the password is random unless you set one
    Create {
        /// The SIP user, such as ann
        user: String,
        #[command(flatten)]
        options: Box<AccountOptions>,
        #[command(flatten)]
        write: WriteArgs,
    },
    /// List all, or a selection
    #[command(alias = "ls")]
    List {
        #[command(flatten)]
        filter: AccountFilter,
        #[command(flatten)]
        view: View,
    },
    /// Show one, with the settings for its phones
    #[command(alias = "show")]
    Get {
        /// Its user, number or id
        account: String,
        #[command(flatten)]
        view: View,
    },
    /// Change some fields, and keep the others
    Update(Box<UpdateArgs>),
    /// Delete one or several
    Delete {
        /// Their users, numbers or ids
        #[arg(value_name = "ACCOUNT", required = true)]
        accounts: Vec<String>,
        #[command(flatten)]
        write: WriteArgs,
    },
    /// Show which accounts are registered, ringing or busy
    #[command(alias = "status")]
    Presence {
        #[command(flatten)]
        filter: AccountFilter,
        /// Only offline, registered, available, ringing, busy or disabled accounts
        #[arg(long)]
        state: Option<String>,
        #[command(flatten)]
        view: View,
    },
    /// List the registered phones
    Contacts {
        #[command(flatten)]
        filter: AccountFilter,
        #[command(flatten)]
        view: View,
    },
    /// Set the number of voice messages that an account's phones show
    Messages {
        /// Its user, number or id
        account: String,
        #[command(flatten)]
        counts: MessageCounts,
        #[command(flatten)]
        common: Common,
    },
}

/// Arguments of `account update`.
#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// Its user, number or id
    account: String,
    /// Another SIP user
    #[arg(long)]
    user: Option<String>,
    /// Set a random password, and print it
    #[arg(long, conflicts_with = "password")]
    new_password: bool,
    #[command(flatten)]
    options: AccountOptions,
    #[command(flatten)]
    write: WriteArgs,
}

/// Options that select accounts.
#[derive(Debug, Args, Serialize)]
pub struct AccountFilter {
    /// Only these users, numbers or ids
    #[arg(value_name = "ACCOUNT")]
    account_ids: Vec<String>,
    /// Only accounts with this text in their user, name, number or id
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
}

/// Counts of voice messages.
#[derive(Debug, Args, Serialize)]
pub struct MessageCounts {
    /// Unheard messages; 0 turns the lamp off
    #[arg(long, value_name = "COUNT")]
    new: u32,
    /// Heard messages
    #[arg(long, value_name = "COUNT")]
    old: Option<u32>,
    /// The urgent ones among the unheard
    #[arg(long, value_name = "COUNT")]
    new_urgent: Option<u32>,
    /// The urgent ones among the heard
    #[arg(long, value_name = "COUNT")]
    old_urgent: Option<u32>,
}

pub(crate) fn run(command: &AccountCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        AccountCommand::Create {
            user,
            options,
            write,
        } => create(options.fields(Some(user))?, write, out),
        AccountCommand::Update(args) => update(args, out),
        AccountCommand::Get { account, view } => {
            let client = view.client()?;
            let request = json!({ "sip_account_id": account });
            let fetch = || Ok(view.client()?.admin("GetSIPAccount", &request)?["account"].take());
            view.show_with(fetch, out, |_, account| describe(&client, account))
        }
        AccountCommand::Delete { accounts, write } => {
            let client = write.client()?;
            accounts.iter().try_for_each(|name| {
                let account =
                    client.admin("DeleteSIPAccount", &json!({ "sip_account_id": name }))?;
                show_item(&write.common.output, &account, out, |_| {
                    format!("deleted {name}\n")
                })
            })
        }
        AccountCommand::List { filter, view } => {
            let fetch = || all_pages(view, "ListSIPAccount", json!(filter));
            view.show_with(fetch, out, |output, list| {
                let mut rows = items(&list["items"]).to_vec();
                rows.sort_by_cached_key(|row| plain(&row["user"]));
                output.table(ACCOUNTS, ACCOUNTS_WIDE, &rows)
            })
        }
        AccountCommand::Presence {
            filter,
            state,
            view,
        } => {
            let fetch = || presence(view, filter, state.as_deref());
            view.show_with(fetch, out, |output, list| {
                let rows: Vec<_> = items(&list["items"]).iter().map(presence_row).collect();
                output.table(PRESENCE, &[("ID", "sip_account_id")], &rows)
            })
        }
        AccountCommand::Contacts { filter, view } => {
            let fetch = || presence(view, filter, Some("registered"));
            view.show_with(fetch, out, |output, list| {
                let rows: Vec<_> = items(&list["items"])
                    .iter()
                    .flat_map(contact_rows)
                    .collect();
                output.table(CONTACTS, &[("URI", "uri")], &rows)
            })
        }
        AccountCommand::Messages {
            account,
            counts,
            common,
        } => {
            let request = json!({ "sip_account_id": account, "messages": counts });
            let presence = Client::new(&common.connection)?.admin("SetMessageWaiting", &request)?;
            show(&common.output, &presence, out, |presence| {
                common
                    .output
                    .table(PRESENCE, &[], &[presence_row(presence)])
            })
        }
    }
}

fn create(mut fields: Fields, write: &WriteArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let generated = (!fields.contains_key("password")).then(|| generate_password(&mut fields));
    save(
        "CreateSIPAccount",
        &json!({ "account": fields }),
        generated,
        write,
        out,
    )
}

fn update(args: &UpdateArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let mut fields = args.options.fields(args.user.as_deref())?;
    let generated = args.new_password.then(|| generate_password(&mut fields));
    if fields.is_empty() {
        return Err(Fault::Input("nothing to change: use options".to_owned()));
    }
    fields.values_mut().for_each(to_list_update);
    let request = json!({ "sip_account_id": args.account, "update": fields });
    save("UpdateSIPAccount", &request, generated, &args.write, out)
}

/// Sends a write and shows the account. Only a generated password is shown, because the user has no other copy.
fn save(
    method: &str,
    request: &Value,
    generated: Option<Value>,
    write: &WriteArgs,
    out: &mut dyn Write,
) -> Result<(), Fault> {
    let client = write.client()?;
    let mut account = client.admin(method, request)?;
    if let Some(password) = generated {
        account["password"] = password;
    }
    show(&write.common.output, &account, out, |account| {
        describe(&client, account)
    })
}

fn describe(client: &Client, account: &Value) -> String {
    // A new password must be printed even if this request fails.
    let list = client
        .admin("ListSIPServer", &json!({}))
        .unwrap_or_default();
    phone_settings::render(account, &list["items"], &client.host().unwrap_or_default())
}

fn presence(view: &View, filter: &AccountFilter, state: Option<&str>) -> Result<Value, Fault> {
    let mut request = json!(filter);
    request["state"] = state.into();
    all_pages(view, "ListSIPPresence", request)
}

fn all_pages(view: &View, method: &str, mut request: Value) -> Result<Value, Fault> {
    let client = view.client()?;
    let mut all = Vec::new();
    request["page"] = json!({ "limit": PAGE_SIZE });
    while !request["page"].is_null() {
        let mut page = client.admin(method, &request)?;
        all.extend_from_slice(items(&page["items"]));
        request["page"] = page["next_page"].take();
    }
    Ok(Value::from_iter([("items", all)]))
}

fn presence_row(presence: &Value) -> Value {
    let mut row = presence.clone();
    row["phones"] = items(&presence["contacts"]).len().into();
    row
}

fn contact_rows(presence: &Value) -> impl Iterator<Item = Value> {
    items(&presence["contacts"]).iter().map(|contact| {
        let mut row = contact.clone();
        row["user"] = presence["user"].clone();
        row
    })
}
