//! The methods of this node by name, for requests in JSON and protobuf.

use std::future::Future;

use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use prost::Message;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tandem_telemetry::spans;
use tandem_wire::internal::signal_frame::Frame;
use tandem_wire::internal::{PeerCommand, SignalFrame};
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use crate::backend::needs_own_rooms;
use crate::call::{Call, Encoding, Reply};
use crate::context::Context;
use crate::forward::answer::LocalMethods;
use crate::forward::message::MethodName;
use crate::livekit::json;
use crate::signal::{EventStream, Signal, Transport};
use crate::videosdk::{self, VideoSdk};
use crate::{Answer, Api, ApiError, Code};

impl Encoding {
    fn read<T: Message + Default + DeserializeOwned>(
        self,
        body: Bytes,
        amend: fn(Value) -> Value,
    ) -> Result<T, ApiError> {
        let unreadable = |text| ApiError::new(Code::Malformed, text);
        match self {
            Self::Json => json::read(&body)
                .and_then(|value| serde_json::from_value(amend(value)))
                .map_err(|error| {
                    unreadable("the json request could not be decoded")
                        .with("cause", error.to_string())
                }),
            Self::Protobuf => {
                T::decode(body).map_err(|_| unreadable("the protobuf request could not be decoded"))
            }
        }
    }

    fn write<T: Message + Serialize>(self, answer: &Answer<T>) -> Result<Reply, ApiError> {
        let body = match self {
            Self::Json => serde_json::to_vec(&answer.message)
                .map_err(|error| ApiError::new(Code::Internal, error.to_string()))?,
            Self::Protobuf => answer.message.encode_to_vec(),
        };
        Ok(Reply {
            encoding: self,
            body: body.into(),
            revision: answer.revision,
            warnings: answer.warnings.clone(),
        })
    }
}

impl Call {
    /// Decodes the request, runs it and encodes the response. `amend` rewrites a JSON body before it is decoded.
    async fn serve<Req, Res, Fut>(
        self,
        api: &Api,
        amend: fn(Value) -> Value,
        run: impl FnOnce(Context, Req) -> Fut,
    ) -> Result<Reply, ApiError>
    where
        Req: Message + Default + DeserializeOwned,
        Res: Message + Serialize,
        Fut: Future<Output = Result<Answer<Res>, ApiError>>,
    {
        let encoding = self.encoding?;
        let request = encoding.read(self.body, amend)?;
        api.wait_for_revision(&self.context).await?;
        encoding.write(&run(self.context, request).await?)
    }
}

/// The node that serves a method.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ServedBy {
    /// The node that the client has asked.
    AnyNode,
    /// The leader, which decides all writes.
    Leader,
    /// The node that another node has asked. For clients, the method does not exist.
    Internal,
}

macro_rules! methods {
    ($($service:literal { $($node:ident $name:literal => $function:ident,)+ })+) => {
        /// The full names of all services.
        pub(crate) const SERVICES: &[&str] = &[$($service),+];

        /// The service and the name of every method.
        pub const METHODS: &[(&str, &str)] = &[$($(($service, $name)),+),+];

        /// The node that serves a method; `None` if the method does not exist.
        fn served_by(method: MethodName<'_>) -> Option<ServedBy> {
            match method {
                $($(($service, $name) => Some(ServedBy::$node),)+)+
                _ => None,
            }
        }

        impl Api {
            /// Decodes and serves a request; `None` if the method does not exist.
            async fn serve_method(
                &self,
                method: MethodName<'_>,
                call: Call,
                amend: fn(Value) -> Value,
            ) -> Option<Result<Reply, ApiError>> {
                Some(match method {
                    $($(($service, $name) => {
                        call.serve(self, amend, |context, request| async move {
                            self.$function(&context, request).await
                        })
                        .await
                    })+)+
                    _ => return None,
                })
            }
        }
    };
}

methods! {
    "livekit.SIP" {
        AnyNode "ListSIPTrunk" => list_sip_trunk,
        Leader "CreateSIPInboundTrunk" => create_sip_inbound_trunk,
        Leader "CreateSIPOutboundTrunk" => create_sip_outbound_trunk,
        Leader "UpdateSIPInboundTrunk" => update_sip_inbound_trunk,
        Leader "UpdateSIPOutboundTrunk" => update_sip_outbound_trunk,
        AnyNode "GetSIPInboundTrunk" => get_sip_inbound_trunk,
        AnyNode "GetSIPOutboundTrunk" => get_sip_outbound_trunk,
        AnyNode "ListSIPInboundTrunk" => list_sip_inbound_trunk,
        AnyNode "ListSIPOutboundTrunk" => list_sip_outbound_trunk,
        Leader "DeleteSIPTrunk" => delete_sip_trunk,
        Leader "CreateSIPDispatchRule" => create_sip_dispatch_rule,
        Leader "UpdateSIPDispatchRule" => update_sip_dispatch_rule,
        AnyNode "ListSIPDispatchRule" => list_sip_dispatch_rule,
        Leader "DeleteSIPDispatchRule" => delete_sip_dispatch_rule,
        AnyNode "CreateSIPParticipant" => create_sip_participant,
        AnyNode "TransferSIPParticipant" => transfer_sip_participant,
    }
    "livekit.RoomService" {
        AnyNode "CreateRoom" => create_room,
        AnyNode "ListRooms" => list_rooms,
        AnyNode "DeleteRoom" => delete_room,
        AnyNode "ListParticipants" => list_participants,
        AnyNode "GetParticipant" => get_participant,
        AnyNode "RemoveParticipant" => remove_participant,
        AnyNode "MutePublishedTrack" => mute_published_track,
        AnyNode "UpdateParticipant" => update_participant,
        AnyNode "UpdateSubscriptions" => update_subscriptions,
        AnyNode "SendData" => send_data,
        AnyNode "UpdateRoomMetadata" => update_room_metadata,
        AnyNode "ForwardParticipant" => forward_participant,
        AnyNode "MoveParticipant" => move_participant,
        AnyNode "PerformRpc" => perform_rpc,
    }
    "livekit.Egress" {
        AnyNode "StartEgress" => start_egress,
        AnyNode "StartRoomCompositeEgress" => start_room_composite_egress,
        AnyNode "StartParticipantEgress" => start_participant_egress,
        AnyNode "StartTrackEgress" => start_track_egress,
        AnyNode "ListEgress" => list_egress,
        AnyNode "StopEgress" => stop_egress,
        AnyNode "StartWebEgress" => start_web_egress,
        AnyNode "StartTrackCompositeEgress" => start_track_composite_egress,
        AnyNode "UpdateLayout" => update_layout,
        AnyNode "UpdateStream" => update_stream,
        AnyNode "PauseEgress" => pause_egress,
        AnyNode "DeleteEgress" => delete_egress,
        AnyNode "ReadEgress" => read_egress,
    }
    "livekit.AgentDispatchService" {
        AnyNode "CreateDispatch" => create_dispatch,
        AnyNode "DeleteDispatch" => delete_dispatch,
        AnyNode "ListDispatch" => list_dispatch,
    }
    "tandem.admin.v1.Admin" {
        AnyNode "ListAgents" => list_agents,
        Leader "DeleteWebhook" => delete_webhook,
        AnyNode "ListWebhookEvents" => list_webhook_events,
        AnyNode "ResendWebhookEvents" => resend_webhook_events,
        AnyNode "Explain" => explain,
        AnyNode "WhatIf" => what_if,
        AnyNode "RunPolicyTests" => run_policy_tests,
        Leader "RequirePolicyTests" => require_policy_tests,
        AnyNode "ListCalls" => list_calls,
        AnyNode "GetCall" => get_call,
        Internal "GetCallerNumber" => get_caller_number,
        AnyNode "HangUpCall" => hang_up_call,
        AnyNode "TraceCall" => trace_call,
        Leader "Apply" => apply,
        AnyNode "Export" => export,
        Leader "CreateSIPAccount" => create_sip_account,
        Leader "UpdateSIPAccount" => update_sip_account,
        AnyNode "GetSIPAccount" => get_sip_account,
        AnyNode "ListSIPAccount" => list_sip_account,
        Leader "DeleteSIPAccount" => delete_sip_account,
        AnyNode "ListSIPServer" => list_sip_server,
        AnyNode "ListSIPPresence" => list_sip_presence,
        AnyNode "SetMessageWaiting" => set_message_waiting,
        Leader "SetCountryRoute" => set_country_route,
        AnyNode "ListCountryRoutes" => list_country_routes,
        AnyNode "ListTrunkHealth" => list_trunk_health,
        AnyNode "ListUsage" => list_usage,
        Leader "DeleteCountryRoute" => delete_country_route,
        AnyNode "ExplainPlacement" => explain_placement,
        AnyNode "ListHistory" => list_history,
        AnyNode "GetObjects" => get_objects,
        AnyNode "Diff" => diff,
        Leader "Rollback" => rollback,
        AnyNode "ClusterStatus" => cluster_status,
        AnyNode "ClusterInit" => cluster_init,
        Leader "ClusterAddLearner" => cluster_add_learner,
        Leader "ClusterPromote" => cluster_promote,
        Leader "ClusterDemote" => cluster_demote,
        Leader "ClusterRemove" => cluster_remove,
        Leader "ClusterTransferLeader" => cluster_transfer_leader,
        AnyNode "ClusterRepair" => cluster_repair,
        AnyNode "Drain" => drain,
        AnyNode "Undrain" => undrain,
    }
}

/// Whether clients can call the method.
pub(crate) fn exists(method: MethodName<'_>) -> bool {
    served_by(method).is_some_and(|node| node != ServedBy::Internal)
}

/// The methods that other nodes can call on this one.
pub(crate) struct Services {
    pub(crate) api: Api,
    pub(crate) videosdk: VideoSdk,
    pub(crate) signal: Signal,
}

#[tonic::async_trait]
impl LocalMethods for Services {
    fn cluster_name(&self) -> Option<&str> {
        self.api.forwarder.cluster_name()
    }

    async fn call_locally(
        &self,
        service: &str,
        method: &str,
        call: Call,
    ) -> Option<Result<Reply, ApiError>> {
        match service == videosdk::SERVICE {
            true => Some(self.videosdk.serve_here(method, call).await),
            false => self.api.call_locally((service, method), call).await,
        }
    }

    async fn serve_client(
        &self,
        first: Option<Frame>,
        from: Streaming<SignalFrame>,
        to: mpsc::Sender<Result<SignalFrame, Status>>,
    ) -> Result<(), Status> {
        let node = Transport::Node {
            from: Box::new(from),
            to,
        };
        match first {
            Some(Frame::Join(join)) => self.signal.serve_for_node(join, node).await,
            Some(Frame::Worker(join)) => {
                crate::agents::serve_for_node(&self.api, &self.signal, join, node).await
            }
            Some(Frame::Message(_)) | None => Err(Status::invalid_argument(
                "the first frame must be `join` or `worker`",
            )),
        }
    }

    async fn serve_peer(&self, commands: Streaming<PeerCommand>) -> Result<EventStream, Status> {
        self.signal.serve_peer(commands).await
    }
}

impl Api {
    /// Serves one method, on this node or on the leader; `None` if the method does not exist.
    pub(crate) async fn call(
        &self,
        method: MethodName<'_>,
        call: Call,
    ) -> Option<Result<Reply, ApiError>> {
        if !exists(method) {
            return None;
        }
        let here = |call| self.serve_here(method, call);
        Some(self.forwarder.serve(method, call, here).await)
    }

    /// Serves one method on this node, for the forwarder.
    pub(crate) fn serve_here<'a>(
        &'a self,
        method: MethodName<'a>,
        call: Call,
    ) -> BoxFuture<'a, Result<Reply, ApiError>> {
        // Boxed, because the compiler limits the depth of nested futures.
        self.call_locally(method, call)
            .map(move |served| served.unwrap_or_else(no_method))
            .boxed()
    }

    /// Serves one method on this node; `None` if the method does not exist.
    async fn call_locally(
        &self,
        method: MethodName<'_>,
        call: Call,
    ) -> Option<Result<Reply, ApiError>> {
        let served_by = served_by(method)?;
        spans::method(method.0, method.1);
        // Anonymous requests are refused later, and do not learn the URL.
        if needs_own_rooms(method)
            && call.context.caller.is_known()
            && let Err(error) = self.check_own_rooms()
        {
            return Some(Err(error));
        }
        // Also before a write is forwarded, because each node has the limits of keys in its own configuration. Methods with a
        // dry run are checked when they record.
        if served_by == ServedBy::Leader
            && !matches!(method.1, "Apply" | "Rollback")
            && let Err(error) = self.check_key_may_change(&call.context.caller)
        {
            return Some(Err(error));
        }
        let amend = match method.1 {
            "CreateSIPInboundTrunk" | "CreateSIPOutboundTrunk" => json::wrap_trunk,
            _ => |value| value,
        };
        let write = (served_by == ServedBy::Leader).then(|| call.context.clone());
        // Boxed, so that the future of all methods is not part of both branches below.
        let served = self.serve_method(method, call, amend);
        let served = served
            .map(|served| served.unwrap_or_else(no_method))
            .boxed();
        Some(match write {
            Some(context) => self.decide_here(&context, served).await,
            None => served.await,
        })
    }
}

fn no_method() -> Result<Reply, ApiError> {
    Err(ApiError::new(Code::BadRoute, "no such method"))
}
