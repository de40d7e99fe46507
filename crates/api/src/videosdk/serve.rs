//! Serves requests over HTTP, and those that other nodes forward.

use std::sync::Arc;

use axum::extract::Request;
use axum::response::Response;
use http::Uri;
use tandem_model::IdSuffix;
use tandem_provisioning::Catalog;
use tandem_telemetry::spans::{self, TRACEPARENT};

use super::page::Query;
use super::request::{Outcome, RestRequest, SERVICE};
use super::route::{self, LEGACY_RULES, NoRoute, Operation, Route};
use super::service::VideoSdk;
use super::{answer, openapi};
use crate::call::{Call, Encoding, Reply};
use crate::context::Context;
use crate::forward::other_nodes::is_unknown_call;
use crate::request::{RequestLimits, client_address, collected, header};
use crate::timeouts::{ANSWER_TIMEOUT, too_slow};
use crate::traced::traced;
use crate::{ApiError, Code};

impl VideoSdk {
    /// Serves a path under `/v2/`.
    pub(crate) async fn serve(
        &self,
        path: &str,
        request: Request,
        limits: RequestLimits,
    ) -> Response {
        let suffix = IdSuffix::from_random(rand::random());
        let request_id = suffix.as_str();
        match self.respond(path, request, limits).await {
            Ok((status, reply)) => answer::success(status, reply, request_id),
            Err(error) => answer::failure(&error, request_id),
        }
    }

    async fn respond(
        &self,
        path: &str,
        request: Request,
        limits: RequestLimits,
    ) -> Result<(u16, Reply), ApiError> {
        let (parts, mut body) = request.into_parts();
        let route = route::find(parts.method.as_str(), path).map_err(no_route)?;
        if route.operation.is_public() {
            let (body, revision) = match route.operation == Operation::PublicKey {
                true => self.public_key()?,
                false => (openapi::description(), None),
            };
            let reply = Reply {
                encoding: Encoding::Json,
                body: body.to_string().into(),
                revision,
                warnings: Vec::new(),
            };
            return Ok((route.operation.status(), reply));
        }
        let caller = self.keys.caller(header(&parts.headers, "authorization"))?;
        let timeout = match route.operation.waits_for_answer() {
            true => limits.timeout.max(ANSWER_TIMEOUT),
            false => limits.timeout,
        };
        let method = method_name(parts.method.as_str(), path, &parts.uri);
        let client = client_address(&parts.extensions);
        let context = Context::read(caller, client, &method, |name| header(&parts.headers, name))?;
        let context = context.with_timeout(timeout);
        let answered = async {
            let body = collected(&mut body, limits.max_body).await;
            let body = body.map_err(|answer| {
                answer
                    .err()
                    .unwrap_or_else(|| ApiError::new(Code::OutOfRange, "the body is too large"))
            })?;
            let call = Call {
                encoding: Ok(Encoding::Json),
                body,
                context,
            };
            let here = |call| self.serve_here(&method, call);
            let forwarder = &self.api.forwarder;
            let span = spans::request(header(&parts.headers, TRACEPARENT));
            traced(span, forwarder.serve((SERVICE, &method), call, here)).await
        };
        let reply = tokio::time::timeout(timeout, answered)
            .await
            .unwrap_or_else(|_| Err(too_slow()))?;
        Ok((route.operation.status(), reply))
    }

    /// Serves one request on this node.
    pub(crate) async fn serve_here(&self, method: &str, call: Call) -> Result<Reply, ApiError> {
        let unknown = || no_route(NoRoute::Path);
        let name = method;
        let (method, rest) = name.split_once(' ').ok_or_else(unknown)?;
        let (path, query) = rest.split_once('?').ok_or_else(unknown)?;
        let Route { operation, id } = route::find(method, path).map_err(no_route)?;
        spans::method(SERVICE, format_args!("{operation:?}"));
        self.api.wait_for_revision(&call.context).await?;
        let is_write = method != "GET" && !operation.runs_on_any_node();
        let request = RestRequest {
            name,
            is_legacy: path.starts_with(LEGACY_RULES),
            id: &id,
            query: Query::read(query),
            context: call.context,
            body: &call.body,
        };
        let reply = self.reply(operation, &request);
        if is_write {
            return self.api.decide_here(&request.context, reply).await;
        }
        reply.await
    }

    async fn reply(
        &self,
        operation: Operation,
        request: &RestRequest<'_>,
    ) -> Result<Reply, ApiError> {
        let (body, revision) = match self.perform(operation, request).await {
            Err(error) if is_unknown_call(&error) => {
                let named = (SERVICE, request.name);
                return self
                    .api
                    .forwarder
                    .to_call_node(named, &request.to_call(), error)
                    .await;
            }
            answered => answered?,
        };
        let writes_rule = matches!(operation, Operation::CreateRule | Operation::UpdateRule);
        let rule = body["id"].as_str().filter(|_| writes_rule);
        Ok(Reply {
            warnings: rule
                .and_then(|id| self.warn_about_rule(id))
                .unwrap_or_default(),
            encoding: Encoding::Json,
            body: body.to_string().into(),
            revision,
        })
    }

    /// The catalog against which a write is checked before it becomes a command.
    pub(super) async fn base_of(
        &self,
        request: &RestRequest<'_>,
    ) -> Result<Arc<Catalog>, ApiError> {
        let event_id = request.context.event_id.as_ref();
        Ok(self.api.plane.catalog_before(event_id).await?)
    }

    async fn perform(&self, operation: Operation, request: &RestRequest<'_>) -> Outcome {
        match operation {
            Operation::CreateRule => self.create_routing_rule(request).await,
            Operation::ListRules => self.list_routing_rules(request),
            Operation::GetRule => self.get_routing_rule(request),
            Operation::UpdateRule => self.update_routing_rule(request).await,
            Operation::DeleteRule => self.delete_routing_rule(request).await,
            Operation::CreateInboundGateway => self.create_inbound_gateway(request).await,
            Operation::ListInboundGateways => self.list_inbound_gateways(request),
            Operation::GetInboundGateway => self.get_inbound_gateway(request),
            Operation::UpdateInboundGateway => self.update_inbound_gateway(request).await,
            Operation::DeleteInboundGateway => self.delete_inbound_gateway(request).await,
            Operation::CreateOutboundGateway => self.create_outbound_gateway(request).await,
            Operation::ListOutboundGateways => self.list_outbound_gateways(request),
            Operation::GetOutboundGateway => self.get_outbound_gateway(request),
            Operation::UpdateOutboundGateway => self.update_outbound_gateway(request).await,
            Operation::DeleteOutboundGateway => self.delete_outbound_gateway(request).await,
            Operation::CreateNumbers => self.create_phone_numbers(request).await,
            Operation::ListNumbers => self.list_phone_numbers(request),
            Operation::GetNumber => self.get_phone_number(request),
            Operation::DetachNumber => self.detach_phone_number(request).await,
            Operation::ReleaseNumber => self.release_phone_number(request).await,
            Operation::UpdateNumberGateway => self.update_number_gateway(request).await,
            Operation::PlaceCall => self.place_call_by_rule(request).await,
            Operation::ListCalls => self.list_sip_calls(request).await,
            Operation::GetCall => self.get_sip_call(request),
            Operation::TransferCall => self.transfer_sip_call(request).await,
            Operation::EndCall => self.end_sip_call(request).await,
            Operation::SwitchRoom => self.switch_room(request).await,
            Operation::CreateWebhook => self.create_webhook(request).await,
            Operation::ListWebhooks => self.list_webhooks(request),
            Operation::GetWebhook => self.get_webhook(request),
            Operation::UpdateWebhook => self.update_webhook(request).await,
            Operation::DeleteWebhook => self.delete_webhook(request).await,
            Operation::CreateAccount => self.create_account(request).await,
            Operation::ListAccounts => self.list_accounts(request).await,
            Operation::GetAccount => self.get_account(request).await,
            Operation::UpdateAccount => self.update_account(request).await,
            Operation::DeleteAccount => self.delete_account(request).await,
            Operation::GetPresence => self.get_presence(request),
            Operation::SetMessages => self.set_messages(request).await,
            Operation::CreateRoom => self.create_room(request).await,
            Operation::ListRooms => self.list_rooms(request).await,
            Operation::GetRoom => self.get_room(request).await,
            Operation::StartRecording => self.start_recording(request).await,
            Operation::EndRecording => self.end_recording(request).await,
            Operation::ListRecordings => self.list_recordings(request).await,
            Operation::GetRecording => self.get_recording(request).await,
            Operation::DeleteRecording => self.delete_recording(request).await,
            Operation::EndRoom => self.end_room(request).await,
            Operation::PublicKey => self.public_key(),
            Operation::Describe => Ok((openapi::description(), None)),
        }
    }
}

fn no_route(fault: NoRoute) -> ApiError {
    match fault {
        NoRoute::Path => ApiError::new(
            Code::NotFound,
            "unknown path: /v2/openapi.json lists all paths",
        ),
        NoRoute::Method => ApiError::new(Code::BadRoute, "this path does not support this method"),
    }
}

/// The request's name between nodes.
fn method_name(method: &str, path: &str, uri: &Uri) -> String {
    let query = uri.query().unwrap_or_default();
    format!("{method} {path}?{query}")
}
