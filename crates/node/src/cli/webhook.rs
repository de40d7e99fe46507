//! Webhook events of all nodes.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use super::args::Common;
use super::table::{Column, record, rows};
use super::{Client, Fault, show};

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

/// Commands for webhook events.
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
        common: Common,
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

pub(super) fn run(command: &WebhookCommand, out: &mut dyn Write) -> Result<(), Fault> {
    let (common, method, request) = match command {
        WebhookCommand::List {
            filter,
            limit,
            common,
        } => (
            common,
            LIST,
            json!({"filter": filter.to_json(), "limit": limit}),
        ),
        WebhookCommand::Show { id, common } => (common, LIST, json!({"filter": {"id": id}})),
        WebhookCommand::Resend { filter, common } => {
            (common, RESEND, json!({"filter": filter.to_json()}))
        }
    };
    let answer = Client::new(&common.connection)?.call(method, &request)?;
    let events = answer["events"].as_array().map_or(&[][..], Vec::as_slice);
    let note = match answer["unreachable_nodes"].as_u64() {
        Some(count @ 1..) => format!("Nodes that did not answer: {count}\n"),
        Some(0) | None => String::new(),
    };
    let missing = |id: &str, fault: &str| {
        let text = format!("event {id:?} {fault}: see `tandem webhook list`\n{note}");
        Err(Fault::Input(text.trim_end().to_owned()))
    };
    let text = match command {
        WebhookCommand::List { .. } => rows(COLUMNS, events),
        WebhookCommand::Show { id, .. } if events.is_empty() => return missing(id, "is unknown"),
        WebhookCommand::Show { .. } => events.iter().map(record).collect::<Vec<_>>().join("\n"),
        WebhookCommand::Resend { filter, .. } => match &filter.id {
            Some(id) if answer["queued"] == 0 => return missing(id, "is unknown or still pending"),
            Some(_) | None => format!("Events queued again: {}\n", answer["queued"]),
        },
    };
    show(&common.output, &answer, out, |_| text + &note)
}
