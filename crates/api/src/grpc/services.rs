//! The methods of [`Api`] over gRPC.

use std::time::Duration;

use prost::Message;
use tandem_telemetry::spans;
use tandem_wire::admin as admin_wire;
use tandem_wire::livekit as wire;
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

use crate::admin::watch::{Step, Steps, Watchers};
use crate::auth::Keys;
use crate::call::{Call, WARNING};
use crate::context::{Context, NO_TEXT};
use crate::forward::message::MethodName;
use crate::timeouts::{LONGEST_TIMEOUT, default_timeout, too_slow};
use crate::traced::traced;
use crate::{Answer, Api, ApiError, Code};

/// Implements the gRPC services.
#[derive(Clone)]
pub(crate) struct Grpc {
    pub(crate) api: Api,
    pub(crate) watchers: Watchers,
    pub(crate) keys: Keys,
    /// The default timeout of a request.
    pub(crate) timeout: Duration,
}

impl Grpc {
    /// Reads the caller and the metadata of a request.
    fn context<T>(&self, request: &Request<T>, route: &str) -> Result<Context, Status> {
        let metadata = request.metadata();
        let text = |name: &'static str| {
            metadata
                .get(name)
                .map(|value| value.to_str().unwrap_or(NO_TEXT))
                .unwrap_or_default()
        };
        let caller = self
            .keys
            .caller(text("authorization"), "")
            .map_err(|text| Status::from(ApiError::new(Code::Unauthenticated, text)))?;
        Ok(Context::read(caller, route, text)?)
    }

    /// The timeout that the client sets, up to a limit, or the default of the method.
    fn timeout(&self, metadata: &MetadataMap, method: &str) -> Duration {
        let text = metadata
            .get("grpc-timeout")
            .and_then(|value| value.to_str().ok());
        text.and_then(client_timeout)
            .unwrap_or_else(|| default_timeout(method, self.timeout))
            .min(LONGEST_TIMEOUT)
    }

    /// Forwards a request that this node could not decide.
    async fn forward_undecided<T: Message + Default>(
        &self,
        method: MethodName<'_>,
        context: &Context,
        request: &impl Message,
        first: ApiError,
    ) -> Result<Answer<T>, ApiError> {
        let call = Call::of(context, request);
        let reply = self
            .api
            .forwarder
            .forward_undecided(method, call, first, |call| {
                self.api.serve_here(method, call)
            })
            .await?;
        Ok(Answer {
            revision: reply.revision,
            warnings: reply.warnings.clone(),
            message: reply.read()?,
        })
    }
}

/// The client's `grpc-timeout`, for example `30S` or `500m`. Anything else is no timeout.
fn client_timeout(text: &str) -> Option<Duration> {
    let (count, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let count: u32 = count.parse().ok()?;
    let unit = match unit {
        "H" => Duration::from_secs(3600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    unit.checked_mul(count)
}

fn answered<T>(answer: Answer<T>) -> Response<T> {
    let mut response = Response::new(answer.message);
    for warning in answer.warnings.iter().filter_map(|text| text.parse().ok()) {
        response.metadata_mut().append(WARNING, warning);
    }
    if let Some(revision) = answer.revision {
        response
            .metadata_mut()
            .insert("tandem-revision", revision.0.into());
    }
    response
}

macro_rules! service {
    ($service:path as $path:literal { $($name:ident as $method:literal($request:path) -> $response:path;)+ } $($more:item)*) => {
        #[tonic::async_trait]
        impl $service for Grpc {
            $($more)*

            $(async fn $name(&self, request: Request<$request>) -> Result<Response<$response>, Status> {
                let timeout = self.timeout(request.metadata(), $method);
                let context = self.context(&request, concat!($path, "/", $method))?.with_timeout(timeout);
                let span = spans::request(spans::sent_with(request.metadata()));
                // Boxed, because the compiler limits the depth of nested futures.
                let answer = traced(span, Box::pin(async {
                    self.api.wait_for_revision(&context).await?;
                    let request = request.into_inner();
                    let method = ($path, $method);
                    let served = match self.api.check_served_here(method, &context).await {
                        Ok(()) => self.api.$name(&context, request.clone()).await,
                        Err(error) => Err(error),
                    };
                    match served {
                        Err(error) if error.undecided().is_some() => {
                            self.forward_undecided(method, &context, &request, error).await
                        }
                        decided => decided,
                    }
                }));
                let answer = tokio::time::timeout(timeout, answer).await.unwrap_or_else(|_| Err(too_slow()));
                Ok(answered(answer?))
            })+
        }
    };
}

service! {
    wire::sip_server::Sip as "livekit.SIP" {
        list_sip_trunk as "ListSIPTrunk"(wire::ListSipTrunkRequest) -> wire::ListSipTrunkResponse;
        create_sip_inbound_trunk as "CreateSIPInboundTrunk"(wire::CreateSipInboundTrunkRequest) -> wire::SipInboundTrunkInfo;
        create_sip_outbound_trunk as "CreateSIPOutboundTrunk"(wire::CreateSipOutboundTrunkRequest) -> wire::SipOutboundTrunkInfo;
        update_sip_inbound_trunk as "UpdateSIPInboundTrunk"(wire::UpdateSipInboundTrunkRequest) -> wire::SipInboundTrunkInfo;
        update_sip_outbound_trunk as "UpdateSIPOutboundTrunk"(wire::UpdateSipOutboundTrunkRequest) -> wire::SipOutboundTrunkInfo;
        get_sip_inbound_trunk as "GetSIPInboundTrunk"(wire::GetSipInboundTrunkRequest) -> wire::GetSipInboundTrunkResponse;
        get_sip_outbound_trunk as "GetSIPOutboundTrunk"(wire::GetSipOutboundTrunkRequest) -> wire::GetSipOutboundTrunkResponse;
        list_sip_inbound_trunk as "ListSIPInboundTrunk"(wire::ListSipInboundTrunkRequest) -> wire::ListSipInboundTrunkResponse;
        list_sip_outbound_trunk as "ListSIPOutboundTrunk"(wire::ListSipOutboundTrunkRequest) -> wire::ListSipOutboundTrunkResponse;
        delete_sip_trunk as "DeleteSIPTrunk"(wire::DeleteSipTrunkRequest) -> wire::SipTrunkInfo;
        create_sip_dispatch_rule as "CreateSIPDispatchRule"(wire::CreateSipDispatchRuleRequest) -> wire::SipDispatchRuleInfo;
        update_sip_dispatch_rule as "UpdateSIPDispatchRule"(wire::UpdateSipDispatchRuleRequest) -> wire::SipDispatchRuleInfo;
        list_sip_dispatch_rule as "ListSIPDispatchRule"(wire::ListSipDispatchRuleRequest) -> wire::ListSipDispatchRuleResponse;
        delete_sip_dispatch_rule as "DeleteSIPDispatchRule"(wire::DeleteSipDispatchRuleRequest) -> wire::SipDispatchRuleInfo;
        create_sip_participant as "CreateSIPParticipant"(wire::CreateSipParticipantRequest) -> wire::SipParticipantInfo;
        transfer_sip_participant as "TransferSIPParticipant"(wire::TransferSipParticipantRequest) -> wire::TransferSipParticipantResponse;
    }
}

service! {
    wire::room_service_server::RoomService as "livekit.RoomService" {
        create_room as "CreateRoom"(wire::CreateRoomRequest) -> wire::Room;
        list_rooms as "ListRooms"(wire::ListRoomsRequest) -> wire::ListRoomsResponse;
        delete_room as "DeleteRoom"(wire::DeleteRoomRequest) -> wire::DeleteRoomResponse;
        list_participants as "ListParticipants"(wire::ListParticipantsRequest) -> wire::ListParticipantsResponse;
        get_participant as "GetParticipant"(wire::RoomParticipantIdentity) -> wire::ParticipantInfo;
        remove_participant as "RemoveParticipant"(wire::RoomParticipantIdentity) -> wire::RemoveParticipantResponse;
        mute_published_track as "MutePublishedTrack"(wire::MuteRoomTrackRequest) -> wire::MuteRoomTrackResponse;
        update_participant as "UpdateParticipant"(wire::UpdateParticipantRequest) -> wire::ParticipantInfo;
        update_subscriptions as "UpdateSubscriptions"(wire::UpdateSubscriptionsRequest) -> wire::UpdateSubscriptionsResponse;
        send_data as "SendData"(wire::SendDataRequest) -> wire::SendDataResponse;
        update_room_metadata as "UpdateRoomMetadata"(wire::UpdateRoomMetadataRequest) -> wire::Room;
        forward_participant as "ForwardParticipant"(wire::ForwardParticipantRequest) -> wire::ForwardParticipantResponse;
        perform_rpc as "PerformRpc"(wire::PerformRpcRequest) -> wire::PerformRpcResponse;
        move_participant as "MoveParticipant"(wire::MoveParticipantRequest) -> wire::MoveParticipantResponse;
    }
}

service! {
    wire::egress_server::Egress as "livekit.Egress" {
        start_room_composite_egress as "StartRoomCompositeEgress"(wire::RoomCompositeEgressRequest) -> wire::EgressInfo;
        start_participant_egress as "StartParticipantEgress"(wire::ParticipantEgressRequest) -> wire::EgressInfo;
        start_track_egress as "StartTrackEgress"(wire::TrackEgressRequest) -> wire::EgressInfo;
        list_egress as "ListEgress"(wire::ListEgressRequest) -> wire::ListEgressResponse;
        stop_egress as "StopEgress"(wire::StopEgressRequest) -> wire::EgressInfo;
        pause_egress as "PauseEgress"(wire::PauseEgressRequest) -> wire::EgressInfo;
        delete_egress as "DeleteEgress"(wire::DeleteEgressRequest) -> wire::EgressInfo;
        read_egress as "ReadEgress"(wire::ReadEgressRequest) -> wire::ReadEgressResponse;
    }
}

service! {
    wire::agent_dispatch_service_server::AgentDispatchService as "livekit.AgentDispatchService" {
        create_dispatch as "CreateDispatch"(wire::CreateAgentDispatchRequest) -> wire::AgentDispatch;
        delete_dispatch as "DeleteDispatch"(wire::DeleteAgentDispatchRequest) -> wire::AgentDispatch;
        list_dispatch as "ListDispatch"(wire::ListAgentDispatchRequest) -> wire::ListAgentDispatchResponse;
    }
}

service! {
    admin_wire::admin_server::Admin as "tandem.admin.v1.Admin" {
        list_agents as "ListAgents"(admin_wire::ListAgentsRequest) -> admin_wire::ListAgentsResponse;
        list_webhook_events as "ListWebhookEvents"(admin_wire::ListWebhookEventsRequest) -> admin_wire::ListWebhookEventsResponse;
        resend_webhook_events as "ResendWebhookEvents"(admin_wire::ResendWebhookEventsRequest) -> admin_wire::ResendWebhookEventsResponse;
        explain as "Explain"(admin_wire::ExplainRequest) -> admin_wire::ExplainResponse;
        list_calls as "ListCalls"(admin_wire::ListCallsRequest) -> admin_wire::ListCallsResponse;
        get_call as "GetCall"(admin_wire::GetCallRequest) -> admin_wire::Call;
        trace_call as "TraceCall"(admin_wire::TraceCallRequest) -> admin_wire::CallTrace;
        set_country_route as "SetCountryRoute"(admin_wire::SetCountryRouteRequest) -> admin_wire::CountryRoute;
        list_trunk_health as "ListTrunkHealth"(admin_wire::ListTrunkHealthRequest) -> admin_wire::ListTrunkHealthResponse;
        list_country_routes as "ListCountryRoutes"(admin_wire::ListCountryRoutesRequest) -> admin_wire::ListCountryRoutesResponse;
        delete_country_route as "DeleteCountryRoute"(admin_wire::DeleteCountryRouteRequest) -> admin_wire::CountryRoute;
        explain_placement as "ExplainPlacement"(admin_wire::ExplainPlacementRequest) -> admin_wire::ExplainPlacementResponse;
        cluster_status as "ClusterStatus"(admin_wire::ClusterStatusRequest) -> admin_wire::ClusterStatusResponse;
        cluster_init as "ClusterInit"(admin_wire::ClusterInitRequest) -> admin_wire::ClusterStatusResponse;
        cluster_add_learner as "ClusterAddLearner"(admin_wire::ClusterAddLearnerRequest) -> admin_wire::ClusterStatusResponse;
        cluster_promote as "ClusterPromote"(admin_wire::ClusterPromoteRequest) -> admin_wire::ClusterStatusResponse;
        cluster_demote as "ClusterDemote"(admin_wire::ClusterDemoteRequest) -> admin_wire::ClusterStatusResponse;
        cluster_remove as "ClusterRemove"(admin_wire::ClusterRemoveRequest) -> admin_wire::ClusterStatusResponse;
        cluster_transfer_leader as "ClusterTransferLeader"(admin_wire::ClusterTransferLeaderRequest) -> admin_wire::ClusterStatusResponse;
    }

    type WatchStream = Changes;

    async fn watch(
        &self,
        request: Request<admin_wire::WatchRequest>,
    ) -> Result<Response<Changes>, Status> {
        let context = self.context(&request, "tandem.admin.v1.Admin/Watch")?;
        let watch = self.watchers.watch(&context, request.into_inner().from)?;
        Ok(Response::new(watch.into_stream(response)))
    }
}

/// The responses of a watch.
type Changes = Steps<fn(Step) -> Result<admin_wire::WatchResponse, Status>>;

fn response(step: Step) -> Result<admin_wire::WatchResponse, Status> {
    match step {
        Step::Change(change) => Ok(admin_wire::WatchResponse {
            change: Some(*change),
        }),
        Step::Heartbeat => Ok(admin_wire::WatchResponse::default()),
        Step::End(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_timeouts() {
        for (text, timeout) in [
            ("80S", Some(Duration::from_secs(80))),
            ("500m", Some(Duration::from_millis(500))),
            ("2M", Some(Duration::from_secs(120))),
            ("99999999H", Some(Duration::from_secs(99_999_999 * 3600))),
            ("", None),
            ("S", None),
            ("10", None),
            ("-1S", None),
            ("1\u{fffd}", None),
        ] {
            assert_eq!(client_timeout(text), timeout, "{text:?}");
        }
    }
}
