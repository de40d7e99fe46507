//! Receivers of webhooks, and the events of all nodes.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use crate::Fault;
use crate::args::{Common, WriteArgs};
use crate::client::Client;
use crate::output::show;
use crate::output::table::{Column, items, record};
use crate::view::{View, warn_if_partial};

const LIST: &str = "tandem.admin.v1.Admin/ListWebhookEvents";
const RESEND: &str = "tandem.admin.v1.Admin/ResendWebhookEvents";

const COLUMNS: &[Column] = &[
    ("ID", "id"),
    ("TIME", "created_at"),
    ("EVENT", "event"),
    ("ROOM", "room_name"),
    ("RECEIVER", "receiver"),
    ("STATE", "state"),
    ("ATTEMPTS", "attempts"),
    ("FAULT", "error"),
];

const WIDE: &[Column] = &[("CALL", "call_id"), ("NODE", "node_id")];
const RECEIVERS: &[Column] = &[("ID", "id"), ("URL", "url"), ("EVENTS", "events")];

/// Commands for webhooks.
#[derive(Debug, clap::Subcommand)]
pub enum WebhookCommand {
    /// List the events of all nodes, the latest first
    List {
        #[command(flatten)]
        filter: Filter,
        /// Maximum number of events, up to 5000
        #[arg(long, default_value_t = 100)]
        limit: u32,
        #[command(flatten)]
        view: View,
    },
    /// Show one event with its body
    Show {
        /// Id of the event
        id: String,
        #[command(flatten)]
        common: Common,
    },
    /// Send failed or delivered events again, with their ids and in their order
    #[command(mut_group("Filter", |group| group.required(true)))]
    Resend {
        #[command(flatten)]
        filter: Filter,
        #[command(flatten)]
        common: Common,
    },
    /// List the receivers of call events; those of LiveKit's events are in the nodes' configuration
    Receivers(View),
    /// Add a receiver of call events in VideoSDK's format
    Create {
        /// URL of the receiver
        #[arg(value_name = "URL")]
        receiver: String,
        /// Events to send, separated by commas
        #[arg(
            long,
            value_delimiter = ',',
            default_value = "call-started,call-answered,call-hangup"
        )]
        events: Vec<String>,
        #[command(flatten)]
        write: WriteArgs,
    },
    /// Delete a receiver of call events
    Delete {
        /// Id of the receiver
        id: String,
        #[command(flatten)]
        write: WriteArgs,
    },
}

/// Options that select events.
#[derive(Debug, Args)]
pub struct Filter {
    /// Only the event with this id
    id: Option<String>,
    /// Only events in this state
    #[arg(long, value_parser = ["pending", "delivered", "failed"])]
    state: Option<String>,
    /// Only events that were set aside; short for --state failed
    #[arg(long, conflicts_with = "state")]
    failed: bool,
    /// Only events of this room
    #[arg(long)]
    room: Option<String>,
    /// Only events of the call with this id
    #[arg(long)]
    call: Option<String>,
    /// Only events for this receiver, as the list names it
    #[arg(long)]
    receiver: Option<String>,
}

impl Filter {
    fn to_json(&self) -> Value {
        let fields = [
            ("id", self.id.as_deref()),
            (
                "state",
                self.state.as_deref().or(self.failed.then_some("failed")),
            ),
            ("room_name", self.room.as_deref()),
            ("call_id", self.call.as_deref()),
            ("receiver", self.receiver.as_deref()),
        ];
        fields
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect()
    }
}

pub(crate) fn run(command: &WebhookCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        WebhookCommand::List {
            filter,
            limit,
            view,
        } => {
            let request = json!({"filter": filter.to_json(), "limit": limit});
            view.show(LIST, &request, out, |output, list| {
                output.table(COLUMNS, WIDE, items(&list["events"]))
            })
        }
        WebhookCommand::Show { id, common } => show_event(id, common, out),
        WebhookCommand::Resend { filter, common } => resend(filter, common, out),
        WebhookCommand::Receivers(view) => view.show_with(
            || receivers(&view.client()?),
            out,
            |output, list| output.table(RECEIVERS, &[], items(&list["items"])),
        ),
        WebhookCommand::Create {
            receiver,
            events,
            write,
        } => {
            // Without an id, it would replace a receiver whose URL differs only in a token.
            let id = tandem_model::WebhookId::from_random(rand::random());
            let draft = json!({"objects": [{"webhook": {"id": id.as_str(), "url": receiver, "events": events}}]});
            let answer = write.client()?.admin("Apply", &json!({ "draft": draft }))?;
            show(&write.common.output, &answer, out, |_| {
                format!("saved {id}\n")
            })
        }
        WebhookCommand::Delete { id, write } => {
            let request = json!({ "id": id });
            write.client()?.admin("DeleteWebhook", &request)?;
            show(&write.common.output, &request, out, |_| {
                format!("deleted {id}\n")
            })
        }
    }
}

fn receivers(client: &Client) -> Result<Value, Fault> {
    let all = client.admin("Export", &json!({}))?;
    let webhooks = items(&all["objects"])
        .iter()
        .filter_map(|object| object.get("webhook"));
    Ok(json!({ "items": webhooks.collect::<Vec<_>>() }))
}

fn show_event(id: &str, common: &Common, out: &mut dyn Write) -> Result<(), Fault> {
    let answer = Client::new(&common.connection)?.call(LIST, &json!({"filter": {"id": id}}))?;
    warn_if_partial(&answer);
    let records: Vec<_> = items(&answer["events"]).iter().map(record).collect();
    if records.is_empty() {
        return Err(Fault::not_found(
            format!("event {id:?} is unknown"),
            "webhook list",
        ));
    }
    show(&common.output, &answer, out, |_| records.join("\n"))
}

fn resend(filter: &Filter, common: &Common, out: &mut dyn Write) -> Result<(), Fault> {
    let answer =
        Client::new(&common.connection)?.call(RESEND, &json!({"filter": filter.to_json()}))?;
    warn_if_partial(&answer);
    if let Some(id) = filter.id.as_ref().filter(|_| answer["queued"] == 0) {
        return Err(Fault::not_found(
            format!("event {id:?} is unknown or still pending"),
            "webhook list",
        ));
    }
    show(&common.output, &answer, out, |answer| {
        format!("Events queued again: {}\n", answer["queued"])
    })
}
