//! This crate's part of the table of methods.

use tandem_api_base::{Handles, method_table};
use tandem_api_calls::ProjectService;
use tandem_api_calls::records::Records;
use tandem_call_store::CallStore;
use tandem_webhooks::Webhooks;

use crate::CallStreams;
use crate::apply::DraftService;
use crate::call_moves::CallMoveService;
use crate::calls::CallLogService;
use crate::cluster::{AuthorityService, ClusterService};
use crate::diagnosis::{DiagnosisService, NodeDiagnosis};
use crate::explain::ExplainService;
use crate::export::ExportService;
use crate::history::HistoryService;
use crate::join_tokens::JoinTokenService;
use crate::keys::{KeyList, KeyService};
use crate::media_streams::MediaStreamService;
use crate::records::stores::{Erase, RecentCalls};
use crate::records::{ErasureService, StatsService};
use crate::regions::RegionService;
use crate::route_sets::RouteSetService;
use crate::trunk_health::TrunkHealthService;
use crate::usage::UsageService;
use crate::vault::VaultService;
use crate::webhooks::WebhookService;

/// The services of one project that share the name `tandem.admin.v1.Admin`.
pub struct AdminMethods {
    call_moves: CallMoveService,
    calls: CallLogService,
    drafts: DraftService,
    erasure: ErasureService,
    explain: ExplainService,
    export: ExportService,
    history: HistoryService,
    key_list: KeyList,
    keys: KeyService,
    media_streams: MediaStreamService,
    projects: ProjectService,
    regions: RegionService,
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
        ];
        let explain = ExplainService::new(handles, records.clone());
        let calls = CallLogService::new(handles, records.clone(), explain.clone());
        Self {
            call_moves: CallMoveService::new(handles, calls.clone()),
            calls,
            drafts: DraftService::new(handles),
            erasure: ErasureService::new(handles, records, stores),
            explain,
            export: ExportService::new(handles),
            history: HistoryService::new(handles),
            key_list: KeyList::new(handles),
            keys: KeyService::new(handles),
            media_streams: MediaStreamService::new(handles),
            projects: ProjectService::new(handles, store.clone()),
            regions: RegionService::new(handles),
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
        Leader "DeleteWebhook" => webhooks.delete_webhook,
        AnyNode "ListWebhookEvents" => webhooks.list_webhook_events,
        AnyNode "ResendWebhookEvents" => webhooks.resend_webhook_events,
        AnyNode "Explain" => explain.explain,
        AnyNode "ExplainInvite" => explain.explain_invite,
        AnyNode "WhatIf" => explain.what_if,
        AnyNode "RunPolicyTests" => explain.run_policy_tests,
        Leader "RequirePolicyTests" => explain.require_policy_tests,
        AnyNode "ListCalls" => calls.finder.list,
        Internal "GetRecentCall" => calls.finder.get_recent_call,
        AnyNode "GetCall" => calls.get_call,
        AnyNode "GetCallStats" => stats.get_call_stats,
        AnyNode "EraseCalls" => erasure.erase_calls,
        Internal "FindCallsToErase" => erasure.find_calls_to_erase,
        Internal "FindRecordedCalls" => erasure.recordings.find_recorded_calls,
        AnyNode "HangUpCall" => calls.hang_up_call,
        AnyNode "MoveCall" => call_moves.move_call,
        AnyNode "TraceCall" => calls.trace_call,
        AnyNode "AddStream" => media_streams.add_stream,
        AnyNode "ListStreams" => media_streams.list_streams,
        AnyNode "RemoveStream" => media_streams.remove_stream,
        Leader "Apply" => drafts.apply,
        AnyNode "Export" => export.export,
        Leader "CreateRouteSet" => route_sets.create_route_set,
        Leader "UpdateRouteSet" => route_sets.update_route_set,
        AnyNode "GetRouteSet" => route_sets.get_route_set,
        AnyNode "ListRouteSets" => route_sets.list_route_sets,
        Leader "DeleteRouteSet" => route_sets.delete_route_set,
        AnyNode "ExplainRouteSet" => route_sets.explain_route_set,
        Leader "SetCountryRoute" => regions.set_country_route,
        AnyNode "ListCountryRoutes" => regions.list_country_routes,
        AnyNode "ListTrunkHealth" => trunk_health.list_trunk_health,
        AnyNode "ListUsage" => usage.list_usage,
        Leader "CreateProject" => projects.create_project,
        Leader "UpdateProject" => projects.update_project,
        AnyNode "GetProject" => projects.get_project,
        AnyNode "ListProjects" => projects.list_projects,
        Leader "RequireReservations" => projects.require_reservations,
        AnyNode "GetProjectUsage" => projects.get_project_usage,
        Leader "CreateKey" => keys.create_key,
        AnyNode "ListKeys" => key_list.list_keys,
        Leader "UpdateKey" => keys.update_key,
        Leader "RevokeKey" => keys.revoke_key,
        Internal "GetLeaderRevision" => keys.get_leader_revision,
        Leader "DeleteCountryRoute" => regions.delete_country_route,
        AnyNode "ExplainPlacement" => regions.explain_placement,
        AnyNode "ListHistory" => history.list_history,
        AnyNode "GetObjects" => history.get_objects,
        AnyNode "Diff" => history.diff,
        Leader "Rollback" => history.rollback,
    }
}

/// The services for the whole cluster, which no project but the default one can call.
pub struct ClusterMethods {
    cluster: ClusterService,
    authority: AuthorityService,
    diagnosis: DiagnosisService,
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
            diagnosis: DiagnosisService::new(handles, node),
            join_tokens: JoinTokenService::new(handles),
            vault: VaultService::new(handles),
        }
    }
}

method_table! { ClusterMethods;
    "tandem.admin.v1.Admin" {
        AnyNode "Diagnose" => diagnosis.diagnose,
        AnyNode "GetVaultStatus" => vault.get_vault_status,
        Leader "RotateVaultKey" => vault.rotate_vault_key,
        AnyNode "ClusterStatus" => cluster.cluster_status,
        AnyNode "ClusterInit" => cluster.cluster_init,
        Leader "ClusterAddLearner" => cluster.cluster_add_learner,
        Leader "ClusterPromote" => cluster.cluster_promote,
        Leader "ClusterDemote" => cluster.cluster_demote,
        Leader "ClusterRemove" => cluster.cluster_remove,
        Leader "ClusterTransferLeader" => cluster.cluster_transfer_leader,
        AnyNode "ClusterRepair" => cluster.cluster_repair,
        Leader "RotateAuthority" => authority.rotate_authority,
        Leader "CreateJoinToken" => join_tokens.create_join_token,
        AnyNode "ListJoinTokens" => join_tokens.list_join_tokens,
        Leader "RevokeJoinToken" => join_tokens.revoke_join_token,
        AnyNode "Drain" => cluster.drain,
        AnyNode "Undrain" => cluster.undrain,
    }
}
