//! Receivers of webhooks, and the events of all nodes.

use std::io::Write;

use clap::Args;
use tandem_wire::admin::object::Kind;
use tandem_wire::admin::{
    ApplyRequest, DeleteWebhookRequest, Draft, GetObjectsRequest, ListWebhookEventsRequest, Object,
    ResendWebhookEventsRequest, Webhook, WebhookEvent, WebhookEventFilter,
};
use tandem_wire::document::Section;

use crate::CliError;
use crate::args::{Common, WriteArgs};
use crate::client::{Client, ClientError, Connection, Received, field, methods, to_json};
use crate::input::{List, entries};
use crate::names::{NameOrId, Named};
use crate::output::show;
use crate::output::table::{Cell, Column, record};
use crate::style::Style;
use crate::view::View;

const COLUMNS: &[Column<WebhookEvent>] = &[
    ("ID", |event| Cell::text(&event.id)),
    ("TIME", |event| Cell::time(&event.created_at)),
    ("EVENT", |event| Cell::text(&event.event)),
    ("ROOM", |event| Cell::text(&event.room_name)),
    ("RECEIVER", |event| Cell::text(&event.receiver)),
    ("STATE", |event| Cell::text(&event.state)),
    ("ATTEMPTS", |event| Cell::text(&event.attempts)),
    ("FAULT", |event| Cell::text(&event.error)),
];

const WIDE: &[Column<WebhookEvent>] = &[
    ("CALL", |event| Cell::text(&event.call_id)),
    ("NODE", |event| Cell::text(&event.node_id)),
];
const RECEIVERS: &[Column<Received<Webhook>>] = &[
    ("ID", |webhook| Cell::text(&webhook.id)),
    ("URL", |webhook| Cell::text(&webhook.url)),
    ("EVENTS", |webhook| Cell::text(&webhook.events)),
];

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
    /// List the receivers of webhooks, without those in the nodes' configuration
    Receivers(View),
    /// Add a receiver of events, in VideoSDK's or LiveKit's format
    Create {
        /// URL of the receiver
        #[arg(value_name = "URL")]
        receiver: String,
        /// Events to send, separated by commas; `livekit` sends all events in LiveKit's format
        #[arg(long, default_value = "call-started,call-answered,call-hangup")]
        events: Vec<List>,
        #[command(flatten)]
        write: WriteArgs,
    },
    /// Delete a receiver of call events
    Delete {
        /// Id or URL of the receiver
        #[arg(value_name = "RECEIVER")]
        id: NameOrId,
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
    /// Only events for this receiver, as the list names it or by its URL
    #[arg(long)]
    receiver: Option<NameOrId>,
}

impl Filter {
    fn to_wire(&self, connection: &Connection) -> Result<WebhookEventFilter, CliError> {
        let state = self.state.as_deref().or(self.failed.then_some("failed"));
        Ok(WebhookEventFilter {
            id: self.id.clone().unwrap_or_default(),
            state: state.unwrap_or_default().to_owned(),
            room_name: self.room.clone().unwrap_or_default(),
            call_id: self.call.clone().unwrap_or_default(),
            // The receivers in the nodes' configuration are in no list.
            receiver: Named::WEBHOOK
                .id_or_text(connection, &self.receiver.clone().unwrap_or_default())?,
        })
    }
}

pub(crate) fn run(command: &WebhookCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        WebhookCommand::List {
            filter,
            limit,
            view,
        } => {
            let request = ListWebhookEventsRequest {
                filter: Some(filter.to_wire(&view.common.connection)?),
                limit: *limit,
                ..ListWebhookEventsRequest::default()
            };
            view.show(
                &methods::LIST_WEBHOOK_EVENTS,
                &request,
                out,
                |output, list| output.table(COLUMNS, WIDE, &list.events),
            )
        }
        WebhookCommand::Show { id, common } => show_event(id, common, out),
        WebhookCommand::Resend { filter, common } => resend(filter, common, out),
        WebhookCommand::Receivers(view) => view.show_with(
            || receivers(&view.client()?),
            out,
            |output, list| output.table(RECEIVERS, &[], list),
        ),
        WebhookCommand::Create {
            receiver,
            events,
            write,
        } => create(receiver, &entries(events), write, out),
        WebhookCommand::Delete { id, write } => {
            let id = Named::WEBHOOK.id(&write.common.connection, id)?;
            let request = DeleteWebhookRequest { id: id.clone() };
            write.client()?.call(&methods::DELETE_WEBHOOK, &request)?;
            // The response is empty, so the request tells a program which receiver is gone.
            show(&write.common.output, &to_json(&request), out, |_| {
                format!("deleted {id}\n")
            })
        }
    }
}

fn create(
    url: &str,
    events: &[String],
    write: &WriteArgs,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    // Without an id of its own, the new receiver would replace one whose URL differs only in a token.
    let id = tandem_model::WebhookId::from_random(rand::random());
    let webhook = Webhook {
        id: id.as_str().to_owned(),
        url: url.to_owned(),
        events: events.to_vec(),
    };
    let object = Object {
        kind: Some(Kind::Webhook(webhook)),
        ..Object::default()
    };
    // The admin service has no method that creates a receiver, so this applies a draft with one object.
    let request = ApplyRequest {
        draft: Some(Draft {
            objects: vec![object],
            ..Draft::default()
        }),
        ..ApplyRequest::default()
    };
    let response = write
        .client()?
        .call(&methods::APPLY, &request)
        .map_err(without_draft)?;
    for warning in &response.warnings {
        Style::Warn.report("warning", &warning.text);
    }
    show(&write.common.output, response.json(), out, |_| {
        format!("saved {id}\n")
    })
}

/// Removes the position in the draft from an error, because the user has written no draft.
fn without_draft(mut error: ClientError) -> ClientError {
    if let ClientError::Refused { message, .. } = &mut error {
        *message = message.replace("draft.objects[0].", "");
    }
    error
}

/// The admin service has no list of receivers, so they are taken from the objects of the present revision.
fn receivers(client: &Client) -> Result<Received<Vec<Received<Webhook>>>, CliError> {
    let mut request = GetObjectsRequest {
        kind: Section::WEBHOOKS.kind.to_owned(),
        ..GetObjectsRequest::default()
    };
    let mut webhooks = Vec::new();
    loop {
        let page = client.call(&methods::GET_OBJECTS, &request)?;
        request.at = page.revision.to_string();
        request.page_token.clone_from(&page.next_page_token);
        for object in field!(page.objects).into_items() {
            if let Some(Kind::Webhook(webhook)) = &object.kind {
                webhooks.push(object.child(Section::WEBHOOKS.kind, webhook.clone()));
            }
        }
        if request.page_token.is_empty() {
            return Ok(Received::list("items", webhooks));
        }
    }
}

fn show_event(id: &str, common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let filter = WebhookEventFilter {
        id: id.to_owned(),
        ..WebhookEventFilter::default()
    };
    let request = ListWebhookEventsRequest {
        filter: Some(filter),
        ..ListWebhookEventsRequest::default()
    };
    let list = Client::new(&common.connection)?.call(&methods::LIST_WEBHOOK_EVENTS, &request)?;
    if list.events.is_empty() {
        return Err(CliError::not_found(
            format!("event {id:?} is unknown"),
            "tandem webhook list",
        ));
    }
    let events = field!(list.events).into_items();
    let records: Vec<_> = events.iter().map(|event| record(event.json())).collect();
    show(&common.output, list.json(), out, |_| records.join("\n"))
}

fn resend(filter: &Filter, common: &Common, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ResendWebhookEventsRequest {
        filter: Some(filter.to_wire(&common.connection)?),
    };
    let response =
        Client::new(&common.connection)?.call(&methods::RESEND_WEBHOOK_EVENTS, &request)?;
    if let Some(id) = filter.id.as_ref().filter(|_| response.queued == 0) {
        return Err(CliError::not_found(
            format!("event {id:?} is unknown or still pending"),
            "tandem webhook list",
        ));
    }
    show(&common.output, response.json(), out, |_| {
        format!("Events queued again: {}\n", response.queued)
    })
}
