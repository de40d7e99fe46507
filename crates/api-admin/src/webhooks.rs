//! The operator's methods for webhooks, and for their events on all nodes.

use std::cmp::Reverse;

use prost::Message;
use tandem_api_base::auth::Grant;
use tandem_api_base::call::{ADMIN_SERVICE, Call, Reply};
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_model::{Timestamp, WebhookId};
use tandem_provisioning::Command;
use tandem_webhooks::{Delivery, DeliveryState, DeliveryStatus, Webhooks};
use tandem_wire::admin as wire;
use tandem_wire::admin::{DeleteWebhookRequest, DeleteWebhookResponse};

const DEFAULT_LIMIT: usize = 100;
/// Keeps a list below the 4 MiB that gRPC clients accept.
const MAX_LIMIT: usize = 5_000;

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
        let limit = match request.limit {
            0 => DEFAULT_LIMIT,
            limit => MAX_LIMIT.min(limit as usize),
        };
        let here = self.webhooks.list(selector(&filter)?, limit).into_iter();
        let node_id = self.plane.node_id();
        let has_body = !filter.id.is_empty();
        let mut events: Vec<_> = here
            .map(|(delivery, status)| event(delivery, status, node_id, has_body))
            .collect();
        let (replies, unreachable_nodes) = self
            .ask_others(context, "ListWebhookEvents", &request)
            .await;
        for reply in replies {
            events.extend(reply.read::<wire::ListWebhookEventsResponse>()?.events);
        }
        events.sort_by_cached_key(|event| {
            Reverse(chrono::DateTime::parse_from_rfc3339(&event.created_at).ok())
        });
        events.truncate(limit);
        Ok(wire::ListWebhookEventsResponse {
            events,
            unreachable_nodes,
        }
        .into())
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
        let here = self.webhooks.resend(selector(&filter)?).await;
        let mut queued = u32::try_from(here).unwrap_or(u32::MAX);
        let (replies, unreachable_nodes) = self
            .ask_others(context, "ResendWebhookEvents", &request)
            .await;
        for reply in replies {
            queued =
                queued.saturating_add(reply.read::<wire::ResendWebhookEventsResponse>()?.queued);
        }
        Ok(wire::ResendWebhookEventsResponse {
            queued,
            unreachable_nodes,
        }
        .into())
    }

    /// The replies of the other nodes, and the number of nodes without one.
    async fn ask_others(
        &self,
        context: &Context,
        method: &str,
        request: &impl Message,
    ) -> (Vec<Reply>, u32) {
        let call = Call::protobuf(context, request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, method), &call)
            .await;
        (replies, context.missing_nodes.count())
    }
}

fn selector(
    filter: &wire::WebhookEventFilter,
) -> Result<impl Fn(&Delivery, &DeliveryStatus) -> bool, ApiError> {
    if !matches!(&*filter.state, "" | "pending" | "delivered" | "failed") {
        let text = format!(
            "filter.state is {:?}: write pending, delivered or failed",
            filter.state
        );
        return Err(ApiError::invalid(text).with("argument", "filter.state"));
    }
    Ok(|delivery: &Delivery, status: &DeliveryStatus| {
        let fields = [
            (&filter.id, &*delivery.event_id),
            (&filter.state, state_name(status.state())),
            (&filter.room_name, delivery.room()),
            (&filter.call_id, delivery.call()),
            (&filter.receiver, &*delivery.receiver),
        ];
        fields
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
    wire::WebhookEvent {
        id: delivery.event_id,
        event: delivery.event,
        created_at: rfc3339(Some(Timestamp {
            unix_nanos: delivery.created_at,
        })),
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
