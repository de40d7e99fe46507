//! This crate's part of the table of methods.

use std::sync::Arc;

use tandem_api_base::timeouts::TimeLimit::{Bulk, UntilAnswer};
use tandem_api_base::{Code, Handles, method_table};
use tandem_api_calls::records::Records;
use tandem_api_calls::{FeedService, ProjectService};
use tandem_call_store::CallStore;
use tandem_webhooks::Webhooks;
use tandem_wire::admin as wire;

use crate::CallStreams;
use crate::apply::DraftService;
use crate::call_moves::CallMoveService;
use crate::calls::CallLogService;
use crate::carrier::CarrierService;
use crate::cluster::{AuthorityService, ClusterService};
use crate::diagnosis::{DiagnosisService, NodeDiagnosis};
use crate::explain::ExplainService;
use crate::export::ExportService;
use crate::gateways::GatewayService;
use crate::guards::GuardService;
use crate::history::HistoryService;
use crate::history::compaction::CompactionService;
use crate::join_tokens::JoinTokenService;
use crate::keys::{KeyList, KeyService};
use crate::media_streams::MediaStreamService;
use crate::numbers::NumberService;
use crate::records::stores::{Erase, RecentCalls, SavedCalls};
use crate::records::{ErasureService, StatsService};
use crate::regions::RegionService;
use crate::resolver::ResolverService;
use crate::route_sets::RouteSetService;
use crate::trunk_health::TrunkHealthService;
use crate::usage::UsageService;
use crate::vault::VaultService;
use crate::webhooks::WebhookService;

/// The services of one project that share the name `tandem.admin.v1.Admin`.
pub struct AdminMethods {
    call_moves: CallMoveService,
    calls: CallLogService,
    carrier: CarrierService,
    drafts: DraftService,
    erasure: ErasureService,
    explain: ExplainService,
    export: ExportService,
    feed: FeedService,
    guards: GuardService,
    history: HistoryService,
    key_list: KeyList,
    keys: KeyService,
    media_streams: MediaStreamService,
    numbers: NumberService,
    projects: ProjectService,
    regions: RegionService,
    resolver: ResolverService,
    route_sets: RouteSetService,
    stats: StatsService,
    trunk_health: TrunkHealthService,
    usage: UsageService,
    webhooks: WebhookService,
}

impl AdminMethods {
    /// `records` and `store` are those of the project that `handles` belong to, and `webhooks` has this node's events.
    #[must_use]
    pub fn new(
        handles: &Handles,
        records: Records,
        store: CallStore,
        webhooks: Webhooks,
        call_streams: CallStreams,
    ) -> Self {
        // The order matters. A trace is written from memory to the database some seconds after its call, and webhooks must
        // expect the last events of the rooms that are closed.
        let stores: Vec<Box<dyn Erase>> = vec![
            Box::new(RecentCalls {
                calls: handles.plane.calls().clone(),
                capture: records.capture().clone(),
            }),
            Box::new(call_streams),
            Box::new(webhooks.clone()),
            Box::new(handles.rooms.here().clone()),
            Box::new(store.clone()),
            Box::new(SavedCalls(Arc::clone(&handles.replication))),
        ];
        let explain = ExplainService::new(handles, records.clone());
        let calls = CallLogService::new(handles, records.clone(), explain.clone());
        Self {
            call_moves: CallMoveService::new(handles, calls.clone()),
            calls,
            carrier: CarrierService::new(handles),
            drafts: DraftService::new(handles),
            erasure: ErasureService::new(handles, records, stores),
            explain,
            export: ExportService::new(handles),
            feed: FeedService::new(handles, store.clone()),
            guards: GuardService::new(handles),
            history: HistoryService::new(handles),
            key_list: KeyList::new(handles),
            keys: KeyService::new(handles),
            media_streams: MediaStreamService::new(handles),
            numbers: NumberService::new(handles),
            projects: ProjectService::new(handles, store.clone()),
            regions: RegionService::new(handles),
            resolver: ResolverService::new(handles),
            route_sets: RouteSetService::new(handles),
            stats: StatsService::new(handles, store),
            trunk_health: TrunkHealthService::new(handles),
            usage: UsageService::new(handles),
            webhooks: WebhookService::new(handles, webhooks),
        }
    }
}

method_table! {
    AdminMethods;
    "tandem.admin.v1.Admin" {
        "DeleteWebhook" => webhooks.delete_webhook, Leader ChangesCatalog;
        "ListWebhookEvents" => webhooks.list_webhook_events, AnyNode Reads;
        "ResendWebhookEvents" => webhooks.resend_webhook_events, AnyNode ChangesNodes;
        "Explain" => explain.explain, AnyNode Reads
            { call_id: |request| Some(request.peek::<wire::ExplainRequest>()?.call_id) };
        "ExplainInvite" => explain.explain_invite, AnyNode Reads;
        "WhatIf" => explain.what_if, AnyNode Reads;
        "RunPolicyTests" => explain.run_policy_tests, AnyNode Reads;
        "RequirePolicyTests" => explain.require_policy_tests, Leader ChangesCatalog;
        "ListCalls" => calls.finder.list, AnyNode Reads;
        "GetCallFeed" => feed.get_call_feed, AnyNode Reads;
        "GetRecentCall" => calls.finder.get_recent_call, Internal Reads;
        "GetCall" => calls.get_call, AnyNode Reads
            { call_id: |request| Some(request.peek::<wire::GetCallRequest>()?.call_id) };
        "GetCallStats" => stats.get_call_stats, AnyNode Reads;
        "EraseCalls" => erasure.erase_calls, AnyNode ChangesNodes;
        "FindCallsToErase" => erasure.find_calls_to_erase, Internal Reads;
        "FindRecordedCalls" => erasure.recordings.find_recorded_calls, Internal Reads;
        "HangUpCall" => calls.hang_up_call, Host ChangesCalls [Call(call_id)]
            { call_id: |request| Some(request.peek::<wire::HangUpCallRequest>()?.call_id) };
        "MoveCall" => call_moves.move_call, AnyNode ChangesCalls [Call(call_id)]
            { time_limit: UntilAnswer, call_id: |request| Some(request.peek::<wire::MoveCallRequest>()?.call_id) };
        "TraceCall" => calls.trace_call, AnyNode Reads
            { call_id: |request| Some(request.peek::<wire::TraceCallRequest>()?.call) };
        "AddStream" => media_streams.add_stream, AnyNode ChangesCalls [Room(room), Call(call_id)]
            { call_id: |request| Some(request.peek::<wire::AddStreamRequest>()?.call_id) };
        "ListStreams" => media_streams.list_streams, AnyNode Reads;
        "RemoveStream" => media_streams.remove_stream, AnyNode ChangesCalls [Room(room), Call(call_id)]
            { call_id: |request| Some(request.peek::<wire::RemoveStreamRequest>()?.call_id) };
        "Apply" => drafts.apply, Leader MayChangeCatalog { time_limit: Bulk };
        "Export" => export.export, AnyNode Reads;
        "ResolveName" => resolver.resolve_name, AnyNode Reads;
        "ListNumbers" => numbers.list_numbers, AnyNode Reads;
        "GetCarrierSettings" => carrier.get_carrier_settings, AnyNode Reads;
        "CreateRouteSet" => route_sets.create_route_set, Leader ChangesCatalog;
        "UpdateRouteSet" => route_sets.update_route_set, Leader ChangesCatalog;
        "GetRouteSet" => route_sets.get_route_set, AnyNode Reads;
        "ListRouteSets" => route_sets.list_route_sets, AnyNode Reads;
        "DeleteRouteSet" => route_sets.delete_route_set, Leader ChangesCatalog;
        "ExplainRouteSet" => route_sets.explain_route_set, AnyNode Reads;
        "SetCountryRoute" => regions.set_country_route, Leader ChangesCatalog;
        "ListCountryRoutes" => regions.list_country_routes, AnyNode Reads;
        "ListTrunkHealth" => trunk_health.list_trunk_health, AnyNode Reads;
        "ListUsage" => usage.list_usage, AnyNode Reads;
        "CreateProject" => projects.create_project, Leader ChangesCatalog;
        "UpdateProject" => projects.update_project, Leader ChangesCatalog;
        "UpdateProjectNumbers" => projects.update_project_numbers, Leader ChangesCatalog;
        "GetProject" => projects.get_project, AnyNode Reads;
        "ListProjects" => projects.list_projects, AnyNode Reads;
        "RequireReservations" => projects.require_reservations, Leader ChangesCatalog;
        "GetProjectUsage" => projects.get_project_usage, AnyNode Reads;
        "CreateKey" => keys.create_key, Leader ChangesCatalog;
        "ListKeys" => key_list.list_keys, AnyNode Reads;
        "UpdateKey" => keys.update_key, Leader ChangesCatalog;
        "RevokeKey" => keys.revoke_key, Leader ChangesCatalog;
        "GetLeaderRevision" => keys.get_leader_revision, Internal Reads;
        "DeleteCountryRoute" => regions.delete_country_route, Leader ChangesCatalog;
        "ExplainPlacement" => regions.explain_placement, AnyNode Reads
            { call_id: |request| Some(request.peek::<wire::ExplainPlacementRequest>()?.call_id) };
        "ListHistory" => history.list_history, AnyNode Reads;
        "GetObjects" => history.get_objects, AnyNode Reads;
        "Diff" => history.diff, AnyNode Reads;
        "ListGuards" => guards.list_guards, AnyNode Reads;
        // A rollback creates nothing new. It conflicts with a later change, which must be undone first.
        "Rollback" => history.rollback,
            Leader MayChangeCatalog { time_limit: Bulk, conflict_code: Code::FailedPrecondition };
    }
}

/// The services for the whole cluster, which no project but the default one can call.
pub struct ClusterMethods {
    cluster: ClusterService,
    authority: AuthorityService,
    compaction: CompactionService,
    diagnosis: DiagnosisService,
    gateways: GatewayService,
    join_tokens: JoinTokenService,
    vault: VaultService,
}

impl ClusterMethods {
    /// `handles` are those of the node.
    #[must_use]
    pub fn new(handles: &Handles, node: NodeDiagnosis) -> Self {
        Self {
            cluster: ClusterService::new(handles),
            authority: AuthorityService::new(handles),
            compaction: CompactionService::new(handles),
            diagnosis: DiagnosisService::new(handles, node),
            gateways: GatewayService::new(handles),
            join_tokens: JoinTokenService::new(handles),
            vault: VaultService::new(handles),
        }
    }
}

method_table! { ClusterMethods;
    "tandem.admin.v1.Admin" {
        "Diagnose" => diagnosis.diagnose, AnyNode Reads;
        "GetVaultStatus" => vault.get_vault_status, AnyNode Reads;
        "RotateVaultKey" => vault.rotate_vault_key, Leader ChangesCatalog;
        "CompactHistory" => compaction.compact_history, Leader ChangesCatalog { time_limit: Bulk };
        "ClusterStatus" => cluster.cluster_status, AnyNode Reads;
        "ListGateways" => gateways.list_gateways, AnyNode Reads;
        "ClusterInit" => cluster.cluster_init, AnyNode ChangesNodes;
        "ClusterAddLearner" => cluster.cluster_add_learner, Leader ChangesCatalog;
        "ClusterPromote" => cluster.cluster_promote, Leader ChangesCatalog;
        "ClusterDemote" => cluster.cluster_demote, Leader ChangesCatalog;
        "ClusterRemove" => cluster.cluster_remove, Leader ChangesCatalog;
        "ClusterTransferLeader" => cluster.cluster_transfer_leader, Leader ChangesCatalog;
        "ClusterRepair" => cluster.cluster_repair, AnyNode ChangesNodes;
        "RotateAuthority" => authority.rotate_authority, Leader ChangesCatalog;
        "CreateJoinToken" => join_tokens.create_join_token, Leader ChangesCatalog;
        "ListJoinTokens" => join_tokens.list_join_tokens, AnyNode Reads;
        "RevokeJoinToken" => join_tokens.revoke_join_token, Leader ChangesCatalog;
        "Drain" => cluster.drain, AnyNode ChangesNodes;
        "Undrain" => cluster.undrain, AnyNode ChangesNodes;
    }
}
