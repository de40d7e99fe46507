//! SIP accounts, and the state of their phones.

mod options;
mod phone_settings;

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tandem_wire::admin::{
    DeleteSipAccountRequest, GetSipAccountRequest, ListSipAccountRequest, ListSipPresenceRequest,
    ListSipServerRequest, MessageCounts, SetMessageWaitingRequest, SipAccountInfo, SipContact,
    SipPresence,
};
use tandem_wire::livekit::Pagination;

use self::options::{AccountOptions, generate_password};
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Method, Received, field, methods, set_field};
use crate::guard::RoutingArgs;
use crate::input::{Fields, ListEdits as _, list_edits, to_list_update};
use crate::output::created::created;
use crate::output::table::{Cell, Column, record};
use crate::output::{show, show_item};
use crate::style::Style;
use crate::view::View;

/// The largest page that a node returns.
const PAGE_SIZE: i32 = 10_000;

const ACCOUNTS: &[Column<Received<SipAccountInfo>>] = &[
    ("ID", |account| Cell::text(&account.sip_account_id)),
    ("USER", |account| Cell::text(&account.user)),
    ("NUMBER", |account| Cell::text(&account.number)),
    ("NAME", |account| Cell::text(&account.name)),
    ("DISABLED", |account| Cell::text(&account.disabled)),
    ("UPDATED", |account| Cell::time(&account.updated_at)),
];

const ACCOUNTS_WIDE: &[Column<Received<SipAccountInfo>>] = &[
    ("IDENTITY", |account| Cell::text(&account.identity)),
    ("ALLOWED ADDRESSES", |account| {
        Cell::text(&account.allowed_addresses)
    }),
    ("DESTINATIONS", |account| {
        Cell::text(&account.allowed_destinations)
    }),
    ("TRUNK", |account| Cell::text(&account.outbound_trunk_id)),
    ("REGION", |account| Cell::text(&account.region)),
];

const PRESENCE: &[Column<Received<SipPresence>>] = &[
    ("USER", |presence| Cell::text(&presence.user)),
    ("NUMBER", |presence| Cell::text(&presence.number)),
    ("NAME", |presence| Cell::text(&presence.name)),
    ("STATE", |presence| Cell::text(&presence.state)),
    ("PHONES", |presence| Cell::text(&presence.contacts.len())),
    ("NEW MESSAGES", |presence| {
        Cell::text(&presence.messages.map(|counts| counts.new))
    }),
];

const PRESENCE_WIDE: &[Column<Received<SipPresence>>] =
    &[("ID", |presence| Cell::text(&presence.sip_account_id))];

const CONTACTS: &[Column<Phone>] = &[
    ("USER", |phone| Cell::text(&phone.user)),
    ("SOURCE", |phone| Cell::text(&phone.contact.source)),
    ("TRANSPORT", |phone| Cell::text(&phone.contact.transport)),
    ("NODE", |phone| Cell::text(&phone.contact.node_id)),
    ("USER AGENT", |phone| Cell::text(&phone.contact.user_agent)),
    ("REFRESHED", |phone| Cell::time(&phone.contact.refreshed_at)),
    ("EXPIRES", |phone| Cell::time(&phone.contact.expires_at)),
];

const CONTACTS_WIDE: &[Column<Phone>] = &[("URI", |phone| Cell::text(&phone.contact.uri))];

/// A registered phone, with the user of its account.
struct Phone {
    user: String,
    contact: SipContact,
}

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
        write: RoutingArgs,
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
        write: RoutingArgs,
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
        counts: MessageArgs,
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
    edits: AccountEdits,
    #[command(flatten)]
    write: RoutingArgs,
}

list_edits!(AccountEdits {
    "allowed_addresses": add_allowed_addresses, remove_allowed_addresses, String, "NETWORKS", "allowed addresses";
    "allowed_destinations": add_allowed_destinations, remove_allowed_destinations, String, "DESTINATIONS", "allowed destinations";
});

/// Options that select accounts.
#[derive(Debug, Args)]
pub struct AccountFilter {
    /// Only these users, numbers or ids
    #[arg(value_name = "ACCOUNT")]
    account_ids: Vec<String>,
    /// Only accounts with this text in their user, name, number or id
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
}

impl AccountFilter {
    /// Explains an empty list, because the API ignores unknown names.
    fn warn_of_unknown(&self) {
        if let Some(name) = self.account_ids.first().filter(|_| self.search.is_none()) {
            Style::Warn.report(
                "warning",
                format!("no account has the user, number or id {name:?}"),
            );
        }
    }
}

/// Counts of voice messages.
#[derive(Debug, Args)]
pub struct MessageArgs {
    /// Unheard messages; 0 turns the message waiting indicator (MWI) off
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

pub(crate) fn run(command: &AccountCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        AccountCommand::Create {
            user,
            options,
            write,
        } => create(
            options.fields(Some(user), &write.common.connection)?,
            write,
            out,
        ),
        AccountCommand::Update(args) => update(args, out),
        AccountCommand::Get { account, view } => get(account, view, out),
        AccountCommand::Delete { accounts, write } => delete(accounts, write, out),
        AccountCommand::List { filter, view } => view.show_with(
            || accounts(view, filter),
            out,
            |output, accounts| {
                let mut rows = accounts.to_vec();
                rows.sort_by(|one, other| one.user.cmp(&other.user));
                output.table(ACCOUNTS, ACCOUNTS_WIDE, &rows)
            },
        ),
        AccountCommand::Presence {
            filter,
            state,
            view,
        } => {
            let fetch = || presence(view, filter, state.as_deref().unwrap_or_default());
            view.show_with(fetch, out, |output, list| {
                output.table(PRESENCE, PRESENCE_WIDE, list)
            })
        }
        AccountCommand::Contacts { filter, view } => {
            let fetch = || presence(view, filter, "registered");
            view.show_with(fetch, out, |output, list| {
                let rows: Vec<_> = list.iter().flat_map(|presence| phones(presence)).collect();
                output.table(CONTACTS, CONTACTS_WIDE, &rows)
            })
        }
        AccountCommand::Messages {
            account,
            counts,
            common,
        } => set_messages(account, counts, common, out),
    }
}

fn create(mut fields: Fields, write: &RoutingArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let generated = (!fields.contains_key("password")).then(|| generate_password(&mut fields));
    let request = json!({ "account": fields });
    save(
        &methods::CREATE_SIP_ACCOUNT,
        &request,
        generated,
        write,
        out,
    )
}

fn update(args: &UpdateArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let mut fields = args
        .options
        .fields(args.user.as_deref(), &args.write.common.connection)?;
    let generated = args.new_password.then(|| generate_password(&mut fields));
    let edits = args.edits.edits();
    if fields.is_empty() && edits.is_empty() {
        return Err(CliError::Input("nothing to change: use options".to_owned()));
    }
    fields.values_mut().for_each(to_list_update);
    let mut request = json!({ "sip_account_id": args.account, "update": fields });
    for edit in edits {
        edit.write_to(&mut request["update"])?;
    }
    save(
        &methods::UPDATE_SIP_ACCOUNT,
        &request,
        generated,
        &args.write,
        out,
    )
}

/// Sends a write and shows the account. Only a generated password is shown, because the user has no other copy.
fn save<Req>(
    method: &Method<Req, SipAccountInfo>,
    request: &Value,
    generated: Option<String>,
    write: &RoutingArgs,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let client = write.client()?;
    write.change(out, |writer, out| {
        let mut account = writer.call_with_json(method, request)?;
        // Responses hide the password, so the generated one is filled in here.
        if let Some(password) = generated {
            set_field!(account.password, Received::local(password));
        }
        show(&write.common.output, account.json(), out, |object| {
            if method.path() == methods::CREATE_SIP_ACCOUNT.path() {
                created(object, "sip_account_id") + &settings(&client, &account)
            } else {
                describe(&client, &account)
            }
        })
    })
}

fn get(name: &str, view: &View, out: &mut dyn Write) -> Result<(), CliError> {
    let client = view.client()?;
    let request = GetSipAccountRequest {
        sip_account_id: name.to_owned(),
    };
    let fetch = || {
        let response = view.client()?.call(&methods::GET_SIP_ACCOUNT, &request)?;
        Ok(field!(response.account).or_default())
    };
    view.show_with(fetch, out, |_, account| describe(&client, account))
}

fn delete(names: &[String], write: &RoutingArgs, out: &mut dyn Write) -> Result<(), CliError> {
    write.change(out, |client, out| {
        names.iter().try_for_each(|name| {
            let request = DeleteSipAccountRequest {
                sip_account_id: name.clone(),
            };
            let account = client.call(&methods::DELETE_SIP_ACCOUNT, &request)?;
            show_item(&write.common.output, account.json(), out, |_| {
                format!("deleted {name}\n")
            })
        })
    })
}

fn set_messages(
    name: &str,
    counts: &MessageArgs,
    common: &Common,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let request = SetMessageWaitingRequest {
        sip_account_id: name.to_owned(),
        messages: Some(MessageCounts {
            new: counts.new,
            old: counts.old.unwrap_or(0),
            new_urgent: counts.new_urgent.unwrap_or(0),
            old_urgent: counts.old_urgent.unwrap_or(0),
        }),
    };
    let presence =
        Client::new(&common.connection)?.call(&methods::SET_MESSAGE_WAITING, &request)?;
    show(&common.output, presence.json(), out, |_| {
        common
            .output
            .table(PRESENCE, &[], std::slice::from_ref(&presence))
    })
}

fn describe(client: &Client, account: &Received<SipAccountInfo>) -> String {
    record(&account.json_without(&["password"])) + &settings(client, account)
}

fn settings(client: &Client, account: &Received<SipAccountInfo>) -> String {
    // A new password must be printed even if this request fails.
    let servers = client
        .call(&methods::LIST_SIP_SERVER, &ListSipServerRequest::default())
        .map(Received::into_message)
        .unwrap_or_default();
    phone_settings::render(account, &servers, &client.host().unwrap_or_default())
}

fn accounts(
    view: &View,
    filter: &AccountFilter,
) -> Result<Received<Vec<Received<SipAccountInfo>>>, CliError> {
    let client = view.client()?;
    let mut request = ListSipAccountRequest {
        account_ids: filter.account_ids.clone(),
        search: filter.search.clone().unwrap_or_default(),
        page: Some(first_page()),
        ..ListSipAccountRequest::default()
    };
    let mut all = Vec::new();
    while request.page.is_some() {
        let page = client.call(&methods::LIST_SIP_ACCOUNT, &request)?;
        all.extend(field!(page.items).into_items());
        request.page = page.into_message().next_page;
    }
    if all.is_empty() {
        filter.warn_of_unknown();
    }
    Ok(Received::list("items", all))
}

fn presence(
    view: &View,
    filter: &AccountFilter,
    state: &str,
) -> Result<Received<Vec<Received<SipPresence>>>, CliError> {
    let client = view.client()?;
    let mut request = ListSipPresenceRequest {
        account_ids: filter.account_ids.clone(),
        search: filter.search.clone().unwrap_or_default(),
        state: state.to_owned(),
        page: Some(first_page()),
        ..ListSipPresenceRequest::default()
    };
    let mut all = Vec::new();
    while request.page.is_some() {
        let page = client.call(&methods::LIST_SIP_PRESENCE, &request)?;
        all.extend(field!(page.items).into_items());
        request.page = page.into_message().next_page;
    }
    if all.is_empty() && state.is_empty() {
        filter.warn_of_unknown();
    }
    Ok(Received::list("items", all))
}

fn first_page() -> Pagination {
    Pagination {
        limit: PAGE_SIZE,
        ..Pagination::default()
    }
}

fn phones(presence: &SipPresence) -> impl Iterator<Item = Phone> {
    presence.contacts.iter().map(|contact| Phone {
        user: presence.user.clone(),
        contact: contact.clone(),
    })
}
