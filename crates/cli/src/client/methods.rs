//! The methods that the commands call, each with the types of its request and its response.

use std::marker::PhantomData;

use tandem_wire::admin::{
    AddStreamRequest, CreateProjectRequest, CreateProjectResponse, DiagnoseRequest,
    DiagnoseResponse, GetHealthRequest, GetHealthResponse, GetProjectRequest,
    GetProjectUsageRequest, ListProjectsRequest, ListProjectsResponse, ListStreamsRequest,
    ListStreamsResponse, MediaStream, Project, ProjectUsage, RemoveStreamRequest,
    RequireReservationsRequest, RequireReservationsResponse, UpdateProjectRequest,
};
use tandem_wire::admin::{
    ApplyRequest, ApplyResponse, Call, CallTrace, ClusterAddLearnerRequest, ClusterDemoteRequest,
    ClusterInitRequest, ClusterPromoteRequest, ClusterRemoveRequest, ClusterRepairRequest,
    ClusterRepairResponse, ClusterStatusRequest, ClusterStatusResponse,
    ClusterTransferLeaderRequest, CompactHistoryRequest, CompactHistoryResponse, CountryRoute,
    CreateSipAccountRequest, DeleteCountryRouteRequest, DeleteSipAccountRequest,
    DeleteWebhookRequest, DeleteWebhookResponse, DiffRequest, DiffResponse, DrainRequest,
    ExplainInviteRequest, ExplainInviteResponse, ExplainPlacementRequest, ExplainPlacementResponse,
    ExplainRequest, ExplainResponse, ExportRequest, ExportResponse, GetCallRequest,
    GetObjectsRequest, GetObjectsResponse, GetSipAccountRequest, GetSipAccountResponse,
    HangUpCallRequest, HangUpCallResponse, ListAgentsRequest, ListAgentsResponse, ListCallsRequest,
    ListCallsResponse, ListCountryRoutesRequest, ListCountryRoutesResponse, ListGatewaysRequest,
    ListGatewaysResponse, ListHistoryRequest, ListHistoryResponse, ListSipAccountRequest,
    ListSipAccountResponse, ListSipPresenceRequest, ListSipPresenceResponse, ListSipServerRequest,
    ListSipServerResponse, ListTrunkHealthRequest, ListTrunkHealthResponse, ListUsageRequest,
    ListUsageResponse, ListWebhookEventsRequest, ListWebhookEventsResponse, PolicyTests,
    ResendWebhookEventsRequest, ResendWebhookEventsResponse, RollbackRequest, RollbackResponse,
    RotateAuthorityRequest, RotateAuthorityResponse, RunPolicyTestsRequest, RunPolicyTestsResponse,
    SetCountryRouteRequest, SetMessageWaitingRequest, SipAccountInfo, SipPresence,
    TraceCallRequest, UpdateSipAccountRequest, WhatIfRequest, WhatIfResponse,
};
use tandem_wire::admin::{
    CarrierSettings, GetCallFeedRequest, GetCallFeedResponse, GetCarrierSettingsRequest,
    ListNumbersRequest, ListNumbersResponse,
};
use tandem_wire::admin::{
    CreateJoinTokenRequest, CreateJoinTokenResponse, CreateKeyRequest, CreateKeyResponse,
    JoinTokenInfo, Key, ListJoinTokensRequest, ListJoinTokensResponse, ListKeysRequest,
    ListKeysResponse, RevokeJoinTokenRequest, RevokeKeyRequest, UpdateKeyRequest,
};
use tandem_wire::admin::{
    CreateRouteSetRequest, DeleteRouteSetRequest, ExplainRouteSetRequest, ExplainRouteSetResponse,
    GetRouteSetRequest, ListRouteSetsRequest, ListRouteSetsResponse, RouteSet,
    UpdateRouteSetRequest,
};
use tandem_wire::admin::{
    EraseCallsRequest, EraseCallsResponse, GetCallStatsRequest, GetCallStatsResponse,
};
use tandem_wire::admin::{
    GetVaultStatusRequest, GetVaultStatusResponse, RotateVaultKeyRequest, RotateVaultKeyResponse,
};
use tandem_wire::admin::{MoveCallRequest, MoveCallResponse};
use tandem_wire::livekit::{
    CreateRoomRequest, CreateSipParticipantRequest, DeleteEgressRequest, DeleteRoomRequest,
    DeleteRoomResponse, EgressInfo, ListEgressRequest, ListEgressResponse, ListParticipantsRequest,
    ListParticipantsResponse, ListRoomsRequest, ListRoomsResponse, ListSensitiveInputsResponse,
    ListSipDispatchRuleRequest, ListSipDispatchRuleResponse, ListSipInboundTrunkRequest,
    ListSipInboundTrunkResponse, ListSipOutboundTrunkRequest, ListSipOutboundTrunkResponse,
    ListSipSensitiveInputsRequest, MoveParticipantRequest, MoveParticipantResponse,
    MuteRoomTrackRequest, MuteRoomTrackResponse, ParticipantInfo, PauseEgressRequest,
    RemoveParticipantResponse, Room, RoomCompositeEgressRequest, RoomParticipantIdentity,
    SensitiveInputInfo, SipParticipantInfo, StartSipSensitiveInputRequest, StopEgressRequest,
    StopSensitiveInputResponse, StopSipSensitiveInputRequest, TransferSipParticipantRequest,
    TransferSipParticipantResponse, UpdateParticipantRequest, UpdateRoomMetadataRequest,
};

const ADMIN: &str = "tandem.admin.v1.Admin";
const SIP: &str = "livekit.SIP";
const ROOMS: &str = "livekit.RoomService";
const EGRESS: &str = "livekit.Egress";

/// A method of a Twirp service.
pub(crate) struct Method<Request, Response> {
    service: &'static str,
    name: &'static str,
    waits_for_peer: bool,
    messages: PhantomData<fn(Request) -> Response>,
}

impl<Request, Response> Method<Request, Response> {
    const fn new(service: &'static str, name: &'static str) -> Self {
        Self {
            service,
            name,
            waits_for_peer: false,
            messages: PhantomData,
        }
    }

    const fn waiting_for_peer(self) -> Self {
        Self {
            waits_for_peer: true,
            ..self
        }
    }

    /// The path below `/twirp/`.
    pub(crate) fn path(&self) -> String {
        format!("{}/{}", self.service, self.name)
    }

    /// Whether the response may wait until somebody answers a phone.
    pub(super) fn waits_for_peer(&self) -> bool {
        self.waits_for_peer
    }
}

pub(crate) const EXPLAIN: Method<ExplainRequest, ExplainResponse> = Method::new(ADMIN, "Explain");
pub(crate) const EXPLAIN_INVITE: Method<ExplainInviteRequest, ExplainInviteResponse> =
    Method::new(ADMIN, "ExplainInvite");
pub(crate) const WHAT_IF: Method<WhatIfRequest, WhatIfResponse> = Method::new(ADMIN, "WhatIf");
pub(crate) const RUN_POLICY_TESTS: Method<RunPolicyTestsRequest, RunPolicyTestsResponse> =
    Method::new(ADMIN, "RunPolicyTests");
pub(crate) const REQUIRE_POLICY_TESTS: Method<PolicyTests, PolicyTests> =
    Method::new(ADMIN, "RequirePolicyTests");
pub(crate) const LIST_CALLS: Method<ListCallsRequest, ListCallsResponse> =
    Method::new(ADMIN, "ListCalls");
pub(crate) const GET_CALL: Method<GetCallRequest, Call> = Method::new(ADMIN, "GetCall");
pub(crate) const GET_CALL_FEED: Method<GetCallFeedRequest, GetCallFeedResponse> =
    Method::new(ADMIN, "GetCallFeed");
pub(crate) const GET_CALL_STATS: Method<GetCallStatsRequest, GetCallStatsResponse> =
    Method::new(ADMIN, "GetCallStats");
pub(crate) const ERASE_CALLS: Method<EraseCallsRequest, EraseCallsResponse> =
    Method::new(ADMIN, "EraseCalls");
pub(crate) const HANG_UP_CALL: Method<HangUpCallRequest, HangUpCallResponse> =
    Method::new(ADMIN, "HangUpCall");
pub(crate) const MOVE_CALL: Method<MoveCallRequest, MoveCallResponse> =
    Method::new(ADMIN, "MoveCall").waiting_for_peer();
pub(crate) const TRACE_CALL: Method<TraceCallRequest, CallTrace> = Method::new(ADMIN, "TraceCall");
pub(crate) const ADD_STREAM: Method<AddStreamRequest, MediaStream> =
    Method::new(ADMIN, "AddStream");
pub(crate) const LIST_STREAMS: Method<ListStreamsRequest, ListStreamsResponse> =
    Method::new(ADMIN, "ListStreams");
pub(crate) const REMOVE_STREAM: Method<RemoveStreamRequest, MediaStream> =
    Method::new(ADMIN, "RemoveStream");
pub(crate) const APPLY: Method<ApplyRequest, ApplyResponse> = Method::new(ADMIN, "Apply");
pub(crate) const EXPORT: Method<ExportRequest, ExportResponse> = Method::new(ADMIN, "Export");
pub(crate) const LIST_NUMBERS: Method<ListNumbersRequest, ListNumbersResponse> =
    Method::new(ADMIN, "ListNumbers");
pub(crate) const GET_CARRIER_SETTINGS: Method<GetCarrierSettingsRequest, CarrierSettings> =
    Method::new(ADMIN, "GetCarrierSettings");
pub(crate) const CREATE_SIP_ACCOUNT: Method<CreateSipAccountRequest, SipAccountInfo> =
    Method::new(ADMIN, "CreateSIPAccount");
pub(crate) const UPDATE_SIP_ACCOUNT: Method<UpdateSipAccountRequest, SipAccountInfo> =
    Method::new(ADMIN, "UpdateSIPAccount");
pub(crate) const GET_SIP_ACCOUNT: Method<GetSipAccountRequest, GetSipAccountResponse> =
    Method::new(ADMIN, "GetSIPAccount");
pub(crate) const LIST_SIP_ACCOUNT: Method<ListSipAccountRequest, ListSipAccountResponse> =
    Method::new(ADMIN, "ListSIPAccount");
pub(crate) const DELETE_SIP_ACCOUNT: Method<DeleteSipAccountRequest, SipAccountInfo> =
    Method::new(ADMIN, "DeleteSIPAccount");
pub(crate) const LIST_SIP_SERVER: Method<ListSipServerRequest, ListSipServerResponse> =
    Method::new(ADMIN, "ListSIPServer");
pub(crate) const LIST_SIP_PRESENCE: Method<ListSipPresenceRequest, ListSipPresenceResponse> =
    Method::new(ADMIN, "ListSIPPresence");
pub(crate) const SET_MESSAGE_WAITING: Method<SetMessageWaitingRequest, SipPresence> =
    Method::new(ADMIN, "SetMessageWaiting");
pub(crate) const CREATE_ROUTE_SET: Method<CreateRouteSetRequest, RouteSet> =
    Method::new(ADMIN, "CreateRouteSet");
pub(crate) const UPDATE_ROUTE_SET: Method<UpdateRouteSetRequest, RouteSet> =
    Method::new(ADMIN, "UpdateRouteSet");
pub(crate) const GET_ROUTE_SET: Method<GetRouteSetRequest, RouteSet> =
    Method::new(ADMIN, "GetRouteSet");
pub(crate) const LIST_ROUTE_SETS: Method<ListRouteSetsRequest, ListRouteSetsResponse> =
    Method::new(ADMIN, "ListRouteSets");
pub(crate) const DELETE_ROUTE_SET: Method<DeleteRouteSetRequest, RouteSet> =
    Method::new(ADMIN, "DeleteRouteSet");
pub(crate) const EXPLAIN_ROUTE_SET: Method<ExplainRouteSetRequest, ExplainRouteSetResponse> =
    Method::new(ADMIN, "ExplainRouteSet");
pub(crate) const SET_COUNTRY_ROUTE: Method<SetCountryRouteRequest, CountryRoute> =
    Method::new(ADMIN, "SetCountryRoute");
pub(crate) const LIST_COUNTRY_ROUTES: Method<ListCountryRoutesRequest, ListCountryRoutesResponse> =
    Method::new(ADMIN, "ListCountryRoutes");
pub(crate) const DELETE_COUNTRY_ROUTE: Method<DeleteCountryRouteRequest, CountryRoute> =
    Method::new(ADMIN, "DeleteCountryRoute");
pub(crate) const EXPLAIN_PLACEMENT: Method<ExplainPlacementRequest, ExplainPlacementResponse> =
    Method::new(ADMIN, "ExplainPlacement");
pub(crate) const LIST_TRUNK_HEALTH: Method<ListTrunkHealthRequest, ListTrunkHealthResponse> =
    Method::new(ADMIN, "ListTrunkHealth");
pub(crate) const GET_VAULT_STATUS: Method<GetVaultStatusRequest, GetVaultStatusResponse> =
    Method::new(ADMIN, "GetVaultStatus");
pub(crate) const ROTATE_VAULT_KEY: Method<RotateVaultKeyRequest, RotateVaultKeyResponse> =
    Method::new(ADMIN, "RotateVaultKey");
pub(crate) const CREATE_PROJECT: Method<CreateProjectRequest, CreateProjectResponse> =
    Method::new(ADMIN, "CreateProject");
pub(crate) const UPDATE_PROJECT: Method<UpdateProjectRequest, Project> =
    Method::new(ADMIN, "UpdateProject");
pub(crate) const GET_PROJECT: Method<GetProjectRequest, Project> = Method::new(ADMIN, "GetProject");
pub(crate) const LIST_PROJECTS: Method<ListProjectsRequest, ListProjectsResponse> =
    Method::new(ADMIN, "ListProjects");
pub(crate) const REQUIRE_RESERVATIONS: Method<
    RequireReservationsRequest,
    RequireReservationsResponse,
> = Method::new(ADMIN, "RequireReservations");
pub(crate) const GET_PROJECT_USAGE: Method<GetProjectUsageRequest, ProjectUsage> =
    Method::new(ADMIN, "GetProjectUsage");
pub(crate) const CREATE_KEY: Method<CreateKeyRequest, CreateKeyResponse> =
    Method::new(ADMIN, "CreateKey");
pub(crate) const LIST_KEYS: Method<ListKeysRequest, ListKeysResponse> =
    Method::new(ADMIN, "ListKeys");
pub(crate) const UPDATE_KEY: Method<UpdateKeyRequest, Key> = Method::new(ADMIN, "UpdateKey");
pub(crate) const REVOKE_KEY: Method<RevokeKeyRequest, Key> = Method::new(ADMIN, "RevokeKey");
pub(crate) const DIAGNOSE: Method<DiagnoseRequest, DiagnoseResponse> =
    Method::new(ADMIN, "Diagnose");
pub(crate) const GET_HEALTH: Method<GetHealthRequest, GetHealthResponse> =
    Method::new(ADMIN, "GetHealth");
pub(crate) const LIST_USAGE: Method<ListUsageRequest, ListUsageResponse> =
    Method::new(ADMIN, "ListUsage");
pub(crate) const LIST_AGENTS: Method<ListAgentsRequest, ListAgentsResponse> =
    Method::new(ADMIN, "ListAgents");
pub(crate) const LIST_WEBHOOK_EVENTS: Method<ListWebhookEventsRequest, ListWebhookEventsResponse> =
    Method::new(ADMIN, "ListWebhookEvents");
pub(crate) const RESEND_WEBHOOK_EVENTS: Method<
    ResendWebhookEventsRequest,
    ResendWebhookEventsResponse,
> = Method::new(ADMIN, "ResendWebhookEvents");
pub(crate) const DELETE_WEBHOOK: Method<DeleteWebhookRequest, DeleteWebhookResponse> =
    Method::new(ADMIN, "DeleteWebhook");
pub(crate) const LIST_HISTORY: Method<ListHistoryRequest, ListHistoryResponse> =
    Method::new(ADMIN, "ListHistory");
pub(crate) const COMPACT_HISTORY: Method<CompactHistoryRequest, CompactHistoryResponse> =
    Method::new(ADMIN, "CompactHistory");
pub(crate) const GET_OBJECTS: Method<GetObjectsRequest, GetObjectsResponse> =
    Method::new(ADMIN, "GetObjects");
pub(crate) const DIFF: Method<DiffRequest, DiffResponse> = Method::new(ADMIN, "Diff");
pub(crate) const ROLLBACK: Method<RollbackRequest, RollbackResponse> =
    Method::new(ADMIN, "Rollback");
pub(crate) const CLUSTER_STATUS: Method<ClusterStatusRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterStatus");
pub(crate) const LIST_GATEWAYS: Method<ListGatewaysRequest, ListGatewaysResponse> =
    Method::new(ADMIN, "ListGateways");
pub(crate) const CLUSTER_INIT: Method<ClusterInitRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterInit");
pub(crate) const CLUSTER_ADD_LEARNER: Method<ClusterAddLearnerRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterAddLearner");
pub(crate) const CLUSTER_PROMOTE: Method<ClusterPromoteRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterPromote");
pub(crate) const CLUSTER_DEMOTE: Method<ClusterDemoteRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterDemote");
pub(crate) const CLUSTER_REMOVE: Method<ClusterRemoveRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "ClusterRemove");
pub(crate) const CLUSTER_TRANSFER_LEADER: Method<
    ClusterTransferLeaderRequest,
    ClusterStatusResponse,
> = Method::new(ADMIN, "ClusterTransferLeader");
pub(crate) const ROTATE_AUTHORITY: Method<RotateAuthorityRequest, RotateAuthorityResponse> =
    Method::new(ADMIN, "RotateAuthority");
pub(crate) const CLUSTER_REPAIR: Method<ClusterRepairRequest, ClusterRepairResponse> =
    Method::new(ADMIN, "ClusterRepair");
pub(crate) const CREATE_JOIN_TOKEN: Method<CreateJoinTokenRequest, CreateJoinTokenResponse> =
    Method::new(ADMIN, "CreateJoinToken");
pub(crate) const LIST_JOIN_TOKENS: Method<ListJoinTokensRequest, ListJoinTokensResponse> =
    Method::new(ADMIN, "ListJoinTokens");
pub(crate) const REVOKE_JOIN_TOKEN: Method<RevokeJoinTokenRequest, JoinTokenInfo> =
    Method::new(ADMIN, "RevokeJoinToken");
pub(crate) const DRAIN: Method<DrainRequest, ClusterStatusResponse> = Method::new(ADMIN, "Drain");
pub(crate) const UNDRAIN: Method<DrainRequest, ClusterStatusResponse> =
    Method::new(ADMIN, "Undrain");

pub(crate) const LIST_SIP_INBOUND_TRUNK: Method<
    ListSipInboundTrunkRequest,
    ListSipInboundTrunkResponse,
> = Method::new(SIP, "ListSIPInboundTrunk");
pub(crate) const LIST_SIP_OUTBOUND_TRUNK: Method<
    ListSipOutboundTrunkRequest,
    ListSipOutboundTrunkResponse,
> = Method::new(SIP, "ListSIPOutboundTrunk");
pub(crate) const LIST_SIP_DISPATCH_RULE: Method<
    ListSipDispatchRuleRequest,
    ListSipDispatchRuleResponse,
> = Method::new(SIP, "ListSIPDispatchRule");
pub(crate) const CREATE_SIP_PARTICIPANT: Method<CreateSipParticipantRequest, SipParticipantInfo> =
    Method::new(SIP, "CreateSIPParticipant").waiting_for_peer();
pub(crate) const START_SENSITIVE_INPUT: Method<StartSipSensitiveInputRequest, SensitiveInputInfo> =
    Method::new(SIP, "StartSIPSensitiveInput");
pub(crate) const STOP_SENSITIVE_INPUT: Method<
    StopSipSensitiveInputRequest,
    StopSensitiveInputResponse,
> = Method::new(SIP, "StopSIPSensitiveInput");
pub(crate) const LIST_SENSITIVE_INPUTS: Method<
    ListSipSensitiveInputsRequest,
    ListSensitiveInputsResponse,
> = Method::new(SIP, "ListSIPSensitiveInputs");
pub(crate) const TRANSFER_SIP_PARTICIPANT: Method<
    TransferSipParticipantRequest,
    TransferSipParticipantResponse,
> = Method::new(SIP, "TransferSIPParticipant").waiting_for_peer();

pub(crate) const CREATE_ROOM: Method<CreateRoomRequest, Room> = Method::new(ROOMS, "CreateRoom");
pub(crate) const LIST_ROOMS: Method<ListRoomsRequest, ListRoomsResponse> =
    Method::new(ROOMS, "ListRooms");
pub(crate) const DELETE_ROOM: Method<DeleteRoomRequest, DeleteRoomResponse> =
    Method::new(ROOMS, "DeleteRoom");
pub(crate) const LIST_PARTICIPANTS: Method<ListParticipantsRequest, ListParticipantsResponse> =
    Method::new(ROOMS, "ListParticipants");
pub(crate) const GET_PARTICIPANT: Method<RoomParticipantIdentity, ParticipantInfo> =
    Method::new(ROOMS, "GetParticipant");
pub(crate) const REMOVE_PARTICIPANT: Method<RoomParticipantIdentity, RemoveParticipantResponse> =
    Method::new(ROOMS, "RemoveParticipant");
pub(crate) const MUTE_PUBLISHED_TRACK: Method<MuteRoomTrackRequest, MuteRoomTrackResponse> =
    Method::new(ROOMS, "MutePublishedTrack");
pub(crate) const UPDATE_PARTICIPANT: Method<UpdateParticipantRequest, ParticipantInfo> =
    Method::new(ROOMS, "UpdateParticipant");
pub(crate) const UPDATE_ROOM_METADATA: Method<UpdateRoomMetadataRequest, Room> =
    Method::new(ROOMS, "UpdateRoomMetadata");
pub(crate) const MOVE_PARTICIPANT: Method<MoveParticipantRequest, MoveParticipantResponse> =
    Method::new(ROOMS, "MoveParticipant");

pub(crate) const START_ROOM_COMPOSITE_EGRESS: Method<RoomCompositeEgressRequest, EgressInfo> =
    Method::new(EGRESS, "StartRoomCompositeEgress");
pub(crate) const LIST_EGRESS: Method<ListEgressRequest, ListEgressResponse> =
    Method::new(EGRESS, "ListEgress");
pub(crate) const STOP_EGRESS: Method<StopEgressRequest, EgressInfo> =
    Method::new(EGRESS, "StopEgress");
pub(crate) const PAUSE_EGRESS: Method<PauseEgressRequest, EgressInfo> =
    Method::new(EGRESS, "PauseEgress");
pub(crate) const DELETE_EGRESS: Method<DeleteEgressRequest, EgressInfo> =
    Method::new(EGRESS, "DeleteEgress");
