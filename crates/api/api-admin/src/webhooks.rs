//! The operator's methods for webhooks, and for their events on all nodes.

use std::cmp::Reverse;
use std::time::Duration;

use prost::Message;
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::Command;
use tandem_control_plane::ControlPlane;
use tandem_model::{ProjectId, Timestamp, WebhookId};
use tandem_webhooks::{Delivery, DeliveryState, DeliveryStatus, FailingReceiver, Webhooks};
use tandem_wire::admin as wire;
use tandem_wire::admin::{DeleteWebhookRequest, DeleteWebhookResponse};

const PAGE_SIZE: PageSize = PageSize {
    default: 100,
    max: 5_000,
};

/// The order of the list: the time in Unix nanoseconds, the event's id, the receiver and the node.
type Position = (Reverse<u64>, String, String, u64);

/// The methods that delete webhooks, and list and resend their events.
#[derive(Clone)]
pub(crate) struct WebhookService {
    plane: ControlPlane,
    commands: Commands,
    forwarder: Forwarder,
    webhooks: Webhooks,
}

impl WebhookService {
    pub(crate) fn new(handles: &Handles, webhooks: Webhooks) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            webhooks,
        }
    }

    pub(crate) async fn delete_webhook(
        &self,
        context: &Context,
        request: DeleteWebhookRequest,
    ) -> Outcome<DeleteWebhookResponse> {
        context.caller.check(Grant::SipAdmin)?;
        let id = WebhookId::try_new(&request.id)
            .map_err(|error| ApiError::invalid(format!("id: {error}")).with("field", "id"))?;
        let receipt = self
            .commands
            .execute(context, Command::DeleteWebhook(id))
            .await?;
        Ok(Answer {
            revision: Some(receipt.revision),
            ..DeleteWebhookResponse {}.into()
        })
    }

    pub(crate) async fn list_webhook_events(
        &self,
        context: &Context,
        request: wire::ListWebhookEventsRequest,
    ) -> Outcome<wire::ListWebhookEventsResponse> {
        let filter = request.filter.clone().unwrap_or_default();
        // A single event comes with its body, which may have dialled keys and the metadata of rooms.
        context.caller.check(if filter.id.is_empty() {
            Grant::SipRead
        } else {
            Grant::SipAdmin
        })?;
        let size = PAGE_SIZE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let search = request.search.trim().to_lowercase();
        let mut events = self.own_events(&filter, &search, &paging)?;
        let failing = self.webhooks.failing_receivers(self.plane.project());
        let mut failing: Vec<_> = failing.into_iter().map(failing_receiver).collect();
        let (replies, unreachable_nodes) = self
            .ask_others(context, "ListWebhookEvents", &request)
            .await;
        for reply in replies {
            let list = reply.read::<wire::ListWebhookEventsResponse>()?;
            // A node with release 0.4.0 does not search.
            events.extend(list.events.into_iter().filter(|one| {
                let texts = [
                    &one.id,
                    &one.event,
                    &one.room_name,
                    &one.call_id,
                    &one.receiver,
                ];
                any_contains(texts.map(String::as_str), &search)
            }));
            failing.extend(list.failing_receivers);
        }
        let page = paging.select(events, position);
        Ok(wire::ListWebhookEventsResponse {
            events: page.items,
            next_page_token: page.next_token,
            failing_receivers: summed(failing),
            unreachable_nodes,
        }
        .into())
    }

    /// This node's events that may belong to the page, and one more, which shows that a further page exists.
    fn own_events(
        &self,
        filter: &wire::WebhookEventFilter,
        search: &str,
        paging: &Paging<Position>,
    ) -> Result<Vec<wire::WebhookEvent>, ApiError> {
        let node_id = self.plane.node_id();
        let has_body = !filter.id.is_empty();
        let matches_filter = selector(self.plane.project(), filter)?;
        let selects = |delivery: &Delivery, status: &DeliveryStatus| {
            // Borrowed, because this runs for each delivery while the outbox is locked.
            let here = (
                Reverse(delivery.created_at),
                &delivery.event_id,
                &delivery.receiver,
                node_id,
            );
            let is_listed = paging
                .after()
                .is_some_and(|(time, id, receiver, node)| here <= (*time, id, receiver, *node));
            let texts = [
                &*delivery.event_id,
                &*delivery.event,
                delivery.room(),
                delivery.call(),
                &*delivery.receiver,
            ];
            !is_listed && matches_filter(delivery, status) && any_contains(texts, search)
        };
        let listed = self.webhooks.list(selects, paging.size() + 1).into_iter();
        let events = listed.map(|(delivery, status)| event(delivery, status, node_id, has_body));
        Ok(events.collect())
    }

    pub(crate) async fn resend_webhook_events(
        &self,
        context: &Context,
        request: wire::ResendWebhookEventsRequest,
    ) -> Outcome<wire::ResendWebhookEventsResponse> {
        context.caller.check(Grant::SipAdmin)?;
        let filter = request.filter.clone().unwrap_or_default();
        // An empty filter selects every event, including all that were delivered.
        if filter == wire::WebhookEventFilter::default() {
            let text = "filter is empty: set id, or state to \"failed\"";
            return Err(ApiError::invalid(text).with("argument", "filter"));
        }
        let selects = selector(self.plane.project(), &filter)?;
        let can_be_sent = |delivery: &Delivery, status: &DeliveryStatus| {
            selects(delivery, status) && self.webhooks.has_receiver(delivery)
        };
        let here = self.webhooks.resend(can_be_sent).await;
        let mut queued = u32::try_from(here).unwrap_or(u32::MAX);
        let (replies, unreachable_nodes) = self
            .ask_others(context, "ResendWebhookEvents", &request)
            .await;
        for reply in replies {
            queued =
                queued.saturating_add(reply.read::<wire::ResendWebhookEventsResponse>()?.queued);
        }
        if queued == 0 && !context.is_forwarded {
            self.check_receiver(context, filter.clone()).await?;
        }
        Ok(wire::ResendWebhookEventsResponse {
            queued,
            unreachable_nodes,
        }
        .into())
    }

    /// Fails if the latest event that a filter selects is for a webhook that was deleted.
    async fn check_receiver(
        &self,
        context: &Context,
        filter: wire::WebhookEventFilter,
    ) -> Result<(), ApiError> {
        let request = wire::ListWebhookEventsRequest {
            filter: Some(filter),
            limit: 1,
            ..wire::ListWebhookEventsRequest::default()
        };
        let list = self.list_webhook_events(context, request).await?.message;
        let Some(event) = list.events.into_iter().next() else {
            return Ok(());
        };
        let delivery = Delivery {
            event: event.event,
            receiver: event.receiver,
            project: self.plane.project().to_field(),
            ..Delivery::default()
        };
        if self.webhooks.has_receiver(&delivery) {
            return Ok(());
        }
        let text = format!(
            "the receiver {} no longer exists, so its events cannot be sent again: read them with `tandem webhook show ID`",
            delivery.receiver
        );
        Err(ApiError::new(Code::FailedPrecondition, text))
    }

    /// The replies of the other nodes, and the number of nodes without one.
    async fn ask_others(
        &self,
        context: &Context,
        method: &str,
        request: &impl Message,
    ) -> (Vec<Reply>, u32) {
        let asked = Request::protobuf(context, request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, method), &asked)
            .await;
        (replies, context.missing_nodes.count())
    }
}

/// `search` is in lower case.
fn any_contains(texts: [&str; 5], search: &str) -> bool {
    search.is_empty()
        || texts
            .iter()
            .any(|text| text.to_lowercase().contains(search))
}

fn failing_receiver(sum: FailingReceiver) -> wire::FailingReceiver {
    wire::FailingReceiver {
        receiver: sum.receiver,
        url: (sum.url.map(|url| url.as_str().to_owned())).unwrap_or_default(),
        pending_events: sum.pending,
        failed_events: sum.failed,
        error: sum.error,
        next_attempt_seconds: (sum.next_attempt)
            .map(|wait| wait.as_secs().try_into().unwrap_or(u32::MAX)),
    }
}

/// Adds up the reports of several nodes on each receiver.
fn summed(mut reports: Vec<wire::FailingReceiver>) -> Vec<wire::FailingReceiver> {
    reports.sort_by(|one, other| one.receiver.cmp(&other.receiver));
    reports.dedup_by(|report, sum| {
        let is_same = report.receiver == sum.receiver;
        if is_same {
            // The error of a pending event is that of a recent attempt. A failed event may be days old.
            if sum.pending_events == 0 && report.pending_events > 0 {
                sum.error.clone_from(&report.error);
            }
            sum.pending_events = sum.pending_events.saturating_add(report.pending_events);
            sum.failed_events = sum.failed_events.saturating_add(report.failed_events);
            let waits = [sum.next_attempt_seconds, report.next_attempt_seconds];
            sum.next_attempt_seconds = waits.into_iter().flatten().min();
        }
        is_same
    });
    reports
}

fn position(event: &wire::WebhookEvent) -> Position {
    let time = event.create_time.unwrap_or_default();
    let time = Duration::new(time.seconds.unsigned_abs(), time.nanos.unsigned_abs());
    let unix_nanos = u64::try_from(time.as_nanos()).unwrap_or(u64::MAX);
    (
        Reverse(unix_nanos),
        event.id.clone(),
        event.receiver.clone(),
        event.node_id,
    )
}

fn selector(
    project: ProjectId,
    filter: &wire::WebhookEventFilter,
) -> Result<impl Fn(&Delivery, &DeliveryStatus) -> bool, ApiError> {
    if !matches!(&*filter.state, "" | "pending" | "delivered" | "failed") {
        let text = format!(
            "filter.state is {:?}: write pending, delivered or failed",
            filter.state
        );
        return Err(ApiError::invalid(text).with("argument", "filter.state"));
    }
    Ok(move |delivery: &Delivery, status: &DeliveryStatus| {
        let fields = [
            (&filter.id, &*delivery.event_id),
            (&filter.state, state_name(status.state())),
            (&filter.room_name, delivery.room()),
            (&filter.call_id, delivery.call()),
            (&filter.receiver, &*delivery.receiver),
        ];
        delivery.project_id() == project
            && fields
                .into_iter()
                .all(|(wanted, value)| wanted.is_empty() || wanted == value)
    })
}

fn state_name(state: DeliveryState) -> &'static str {
    match state {
        DeliveryState::Pending => "pending",
        DeliveryState::Delivered => "delivered",
        DeliveryState::Failed => "failed",
    }
}

fn event(
    delivery: Delivery,
    status: DeliveryStatus,
    node_id: u64,
    has_body: bool,
) -> wire::WebhookEvent {
    let created_at = Timestamp {
        unix_nanos: delivery.created_at,
    };
    wire::WebhookEvent {
        id: delivery.event_id,
        event: delivery.event,
        created_at: rfc3339(Some(created_at)),
        create_time: Some(timestamp(created_at)),
        room_name: delivery.room.unwrap_or_default(),
        call_id: delivery.call.unwrap_or_default(),
        receiver: delivery.receiver,
        node_id,
        state: state_name(status.state()).to_owned(),
        attempts: status.attempts,
        error: status.error,
        body: has_body.then(|| String::from_utf8_lossy(&delivery.body).into_owned()),
    }
}
