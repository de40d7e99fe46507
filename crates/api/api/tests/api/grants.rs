//! Every method against every kind of token, and against every role.

use http::Method;
use serde_json::{Value, json};
use tandem_api::rpc_names;
use tandem_model::Role;
use tandem_test_kit::TIMEOUT;

use crate::cluster::Nodes;
use crate::roles::Key;
use crate::support::{LIMITED_KEY, Reply, Servers, token};

/// The tokens that a method serves. It refuses all others.
#[derive(Clone, Copy, Debug)]
enum Needs {
    Read,
    /// `sip.admin`, also of a key with `deny_changes`.
    Admin,
    /// `sip.admin` of a key without `deny_changes`.
    Change,
    /// As `Admin`, for lower roles too.
    HangUp,
    /// As `Change`, for the role admin.
    Operate,
    /// As `Admin`, for the role admin.
    OperatorRead,
    Call,
    Transfer,
    RoomAdmin,
    /// As `RoomAdmin`, for viewers too.
    RoomRead,
    ReadOrRoomAdmin,
    Move,
    RoomCreate,
    RoomList,
    Record,
    /// Only nodes can call the method.
    Node,
}

/// A method without a row fails the test.
const ROWS: &[(Needs, &[&str])] = &[
    (
        Needs::Read,
        &[
            "ListSIPTrunk",
            "GetSIPInboundTrunk",
            "GetSIPOutboundTrunk",
            "ListSIPInboundTrunk",
            "ListSIPOutboundTrunk",
            "ListSIPDispatchRule",
            "ListAgents",
            "ListWebhookEvents",
            "Explain",
            "ExplainInvite",
            "ListCalls",
            "GetCall",
            "GetCallFeed",
            "GetCallStats",
            "TraceCall",
            "Export",
            "GetSIPAccount",
            "ListSIPAccount",
            "ListSIPServer",
            "ListNumbers",
            "ResolveName",
            "GetCarrierSettings",
            "ListSIPPresence",
            "GetRouteSet",
            "ListRouteSets",
            "ExplainRouteSet",
            "ListCountryRoutes",
            "ListTrunkHealth",
            "ListUsage",
            "GetProject",
            "ListProjects",
            "GetProjectUsage",
            "Diagnose",
            "GetHealth",
            "GetVaultStatus",
            "ExplainPlacement",
            "ListHistory",
            "GetObjects",
            "Diff",
            "ListGuards",
            "ClusterStatus",
            "ListGateways",
        ],
    ),
    (
        Needs::Admin,
        &[
            "ResendWebhookEvents",
            "WhatIf",
            "RunPolicyTests",
            "SetMessageWaiting",
        ],
    ),
    (
        Needs::Change,
        &[
            "CreateSIPInboundTrunk",
            "CreateSIPOutboundTrunk",
            "UpdateSIPInboundTrunk",
            "UpdateSIPOutboundTrunk",
            "DeleteSIPTrunk",
            "CreateSIPDispatchRule",
            "UpdateSIPDispatchRule",
            "DeleteSIPDispatchRule",
            "DeleteWebhook",
            "RequirePolicyTests",
            "Apply",
            "CreateSIPAccount",
            "UpdateSIPAccount",
            "DeleteSIPAccount",
            "CreateRouteSet",
            "UpdateRouteSet",
            "DeleteRouteSet",
            "SetCountryRoute",
            "DeleteCountryRoute",
            "Rollback",
        ],
    ),
    (Needs::HangUp, &["HangUpCall"]),
    (
        Needs::Operate,
        &[
            "CreateKey",
            "CreateProject",
            "UpdateProject",
            "UpdateProjectNumbers",
            "RequireReservations",
            "UpdateKey",
            "RevokeKey",
            "ClusterInit",
            "ClusterAddLearner",
            "CreateJoinToken",
            "RevokeJoinToken",
            "ClusterPromote",
            "ClusterDemote",
            "ClusterRemove",
            "ClusterTransferLeader",
            "ClusterRepair",
            "RotateVaultKey",
            "RotateAuthority",
            "CompactHistory",
            "Drain",
            "Undrain",
            "AcknowledgeLosses",
            "MoveCall",
            "EraseCalls",
        ],
    ),
    (Needs::OperatorRead, &["ListKeys", "ListJoinTokens"]),
    (
        Needs::Call,
        &[
            "CreateSIPParticipant",
            "StartSIPSensitiveInput",
            "StopSIPSensitiveInput",
            "ListSIPSensitiveInputs",
        ],
    ),
    (Needs::Transfer, &["TransferSIPParticipant"]),
    (
        Needs::RoomAdmin,
        &[
            "RemoveParticipant",
            "MutePublishedTrack",
            "UpdateParticipant",
            "UpdateSubscriptions",
            "SendData",
            "UpdateRoomMetadata",
            "PerformRpc",
            "CreateDispatch",
            "DeleteDispatch",
            "AddStream",
            "RemoveStream",
        ],
    ),
    (
        Needs::RoomRead,
        &["ListParticipants", "GetParticipant", "ListDispatch"],
    ),
    (Needs::ReadOrRoomAdmin, &["ListStreams"]),
    (Needs::Move, &["ForwardParticipant", "MoveParticipant"]),
    (Needs::RoomCreate, &["CreateRoom", "DeleteRoom"]),
    (Needs::RoomList, &["ListRooms"]),
    (
        Needs::Record,
        &[
            "StartEgress",
            "StartRoomCompositeEgress",
            "StartParticipantEgress",
            "StartTrackEgress",
            "ListEgress",
            "StopEgress",
            "StartWebEgress",
            "StartTrackCompositeEgress",
            "UpdateLayout",
            "UpdateStream",
            "PauseEgress",
            "DeleteEgress",
            "ReadEgress",
        ],
    ),
    (
        Needs::Node,
        &[
            "GetCallerNumber",
            "GetRecentCall",
            "FindCallsToErase",
            "GetLeaderRevision",
            "FindRecordedCalls",
            "FindRecordings",
            "ForgetRecordings",
            "FindDeletedOrphans",
            "ReadCallEvents",
            "RecordAudit",
            "CopyAudit",
            "RevokeTokens",
        ],
    ),
];

const DOWNLOADS: [(&str, Needs); 4] = [
    ("/v1/backup", Needs::Operate),
    // The unreadable token ends the response, and is checked after the grant.
    ("/v1/watch/calls?resume_token=x", Needs::Read),
    // So does the invalid region.
    ("/v1/watch/gateways?region=!", Needs::Read),
    ("/v1/recordings/EG_unknown", Needs::Record),
];

impl Needs {
    fn of(method: &str) -> Option<Self> {
        let row = ROWS.iter().find(|(_, names)| names.contains(&method));
        row.map(|(needs, _)| *needs)
    }

    /// The roles that are served with a token that has every grant: viewer, application, editor and admin.
    fn roles(self) -> [bool; 4] {
        match self {
            Self::Read | Self::RoomList | Self::RoomRead | Self::ReadOrRoomAdmin => {
                [true, true, true, true]
            }
            Self::Call
            | Self::Transfer
            | Self::HangUp
            | Self::RoomAdmin
            | Self::Move
            | Self::RoomCreate
            | Self::Record => [false, true, true, true],
            Self::Admin | Self::Change => [false, false, true, true],
            Self::Operate | Self::OperatorRead => [false, false, false, true],
            Self::Node => [false, false, false, false],
        }
    }

    fn least_role(self) -> Option<Role> {
        let column = self.roles().iter().position(|is_served| *is_served)?;
        Some(Role::ALL[column])
    }

    /// The names of the [`tokens`] that are served.
    fn tokens(self) -> &'static [&'static str] {
        match self {
            Self::Read => &["read", "admin", "limited admin"],
            Self::Admin | Self::HangUp | Self::OperatorRead => &["admin", "limited admin"],
            Self::Change | Self::Operate => &["admin"],
            Self::Call => &["call", "call in room", "call in other room"],
            Self::Transfer => &["call in room"],
            Self::RoomAdmin | Self::RoomRead => &["room admin", "mover", "call in room"],
            Self::ReadOrRoomAdmin => &[
                "read",
                "admin",
                "limited admin",
                "room admin",
                "mover",
                "call in room",
            ],
            Self::Move => &["mover"],
            Self::RoomCreate => &["room create"],
            Self::RoomList => &["room list"],
            Self::Record => &["record"],
            Self::Node => &[],
        }
    }
}

/// The claims of each kind of token. Requests name the room `r`, and the destination `d`.
fn tokens() -> Vec<(&'static str, Value)> {
    let admin_of = |room| json!({"roomAdmin": true, "room": room});
    let guest = json!({"roomJoin": true, "room": "r", "canUpdateOwnMetadata": true});
    vec![
        ("no grant", json!({})),
        ("guest", json!({"video": guest})),
        ("phone", json!({"kind": "sip", "video": guest})),
        ("worker", json!({"video": {"agent": true}})),
        ("room admin", json!({"video": admin_of("r")})),
        ("admin of no room", json!({"video": {"roomAdmin": true}})),
        (
            "mover",
            json!({"video": {"roomAdmin": true, "room": "r", "destinationRoom": "d"}}),
        ),
        (
            "mover the other way",
            json!({"video": {"roomAdmin": true, "room": "d", "destinationRoom": "r"}}),
        ),
        ("room create", json!({"video": {"roomCreate": true}})),
        ("room list", json!({"video": {"roomList": true}})),
        ("record", json!({"video": {"roomRecord": true}})),
        ("call", json!({"sip": {"call": true}})),
        (
            "call by no trunk",
            json!({"sip": {"call": true, "trunks": []}}),
        ),
        (
            "call in room",
            json!({"sip": {"call": true}, "video": admin_of("r")}),
        ),
        (
            "call in other room",
            json!({"sip": {"call": true}, "video": admin_of("s")}),
        ),
        ("read", json!({"sip": {"read": true}})),
        ("admin", json!({"sip": {"admin": true}})),
        (
            "limited admin",
            json!({"iss": LIMITED_KEY, "sip": {"admin": true}}),
        ),
    ]
}

async fn send(servers: &Servers, method: Method, path: &str, bearer: &str) -> Reply {
    send_in(servers, "", method, path, bearer).await
}

async fn send_in(
    servers: &Servers,
    project: &str,
    method: Method,
    path: &str,
    bearer: &str,
) -> Reply {
    let body = json!({
        "room": "r", "room_name": "r", "destination_room": "d", "identity": "i", "participant_identity": "i",
    });
    let headers = [
        ("content-type", "application/json"),
        ("authorization", bearer),
        ("tandem-project", project),
    ];
    servers.send(method, path, &headers, body.to_string()).await
}

/// Whether a request has passed the checks of its token. It may well have failed for its content.
fn has_passed(reply: &Reply) -> bool {
    let has_no_route = reply.status == 404 && reply.text().contains("bad_route");
    !has_no_route && reply.status != 401 && reply.status != 403
}

async fn is_served(servers: &Servers, method: Method, path: &str, claims: &Value) -> bool {
    let bearer = format!("Bearer {}", token(claims));
    has_passed(&send(servers, method, path, &bearer).await)
}

/// The fault in the reply to a token that has every grant.
fn fault_for_role(reply: &Reply, needs: Needs, role: Role) -> Option<String> {
    let is_right = match needs.least_role() {
        Some(least) if role >= least => has_passed(reply),
        Some(least) => reply.status == 403 && reply.json()["meta"]["required_role"] == least.name(),
        None => !has_passed(reply),
    };
    (!is_right).then(|| format!("for {role}: {}", reply.status))
}

/// Sends every method with every grant, and with none.
async fn faults_for_role(servers: &Servers, key: &Key, role: Role) -> Vec<String> {
    let mut faults = Vec::new();
    for (service, name) in rpc_names() {
        let needs = Needs::of(name).expect("a row");
        let path = format!("/twirp/{service}/{name}");
        let reply = send(servers, Method::POST, &path, &key.with_all_grants()).await;
        faults.extend(fault_for_role(&reply, needs, role).map(|fault| format!("{name} {fault}")));
        if has_passed(&send(servers, Method::POST, &path, &key.bearer(json!({}))).await) {
            faults.push(format!("{name} for {role}: served without a grant"));
        }
    }
    faults
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_method_against_every_kind_of_token() {
    let servers = Servers::start().await;
    let mut wrong = Vec::new();
    for (service, name) in rpc_names() {
        let needs = Needs::of(name).unwrap_or_else(|| panic!("{name} has no row: add it to ROWS"));
        let path = format!("/twirp/{service}/{name}");
        for (kind, claims) in tokens() {
            let is_served = is_served(&servers, Method::POST, &path, &claims).await;
            if is_served != needs.tokens().contains(&kind) {
                wrong.push(format!("{name} for {kind}: served is {is_served}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    let rows: usize = ROWS.iter().map(|(_, names)| names.len()).sum();
    assert_eq!(rows, rpc_names().count(), "a row names no method");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_download_against_every_kind_of_token() {
    let servers = Servers::start().await;
    for (path, needs) in DOWNLOADS {
        for (kind, claims) in tokens() {
            let is_served = is_served(&servers, Method::GET, path, &claims).await;
            assert_eq!(
                is_served,
                needs.tokens().contains(&kind),
                "{path} for {kind}"
            );
        }
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_method_and_download_against_every_role() {
    let servers = Servers::start().await;
    let mut wrong = Vec::new();
    for role in Role::ALL {
        let key = Key::create(&servers, role).await;
        wrong.extend(faults_for_role(&servers, &key, role).await);
        for (path, needs) in DOWNLOADS {
            let reply = send(&servers, Method::GET, path, &key.with_all_grants()).await;
            wrong
                .extend(fault_for_role(&reply, needs, role).map(|fault| format!("{path} {fault}")));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    servers.stop().await;
}

/// The role admin is left out, because its requests would change the cluster.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn roles_hold_for_forwarded_requests() {
    let nodes = Nodes::start(2).await;
    let leader = &nodes.at(nodes.leader().expect("a leader")).servers;
    let follower = &nodes.at(nodes.follower()).servers;
    nodes.report_releases();
    for role in [Role::Viewer, Role::Application, Role::Editor] {
        let key = Key::create(leader, role).await;
        let applied = follower.plane.wait_for(leader.plane.revision(), TIMEOUT);
        applied.await.expect("the follower has the key");
        assert_eq!(faults_for_role(follower, &key, role).await, [""; 0]);
    }
    nodes.stop_all().await;
}

/// Such a key has in a customer's project what that project's own key of its role has. In the default project, an editor
/// also manages projects. The requests enter at a follower, so that the leader must find the key's projects by itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_method_against_keys_for_all_projects() {
    let nodes = Nodes::start(2).await;
    let leader = &nodes.at(nodes.leader().expect("a leader")).servers;
    let follower = &nodes.at(nodes.follower()).servers;
    nodes.report_releases();
    let created = leader.post("tandem.admin.v1.Admin/CreateProject", "{}");
    let project = created.await.json()["project"]["id"].take();
    let project = project.as_str().expect("an id");
    let mut wrong = Vec::new();
    for role in [Role::Viewer, Role::Application, Role::Editor] {
        let key = Key::for_all_projects(leader, role).await;
        let applied = follower.plane.wait_for(leader.plane.revision(), TIMEOUT);
        applied.await.expect("the follower has the key");
        let bearer = key.with_all_grants();
        for (service, name) in rpc_names() {
            let needs = Needs::of(name).expect("a row");
            let manages_projects =
                ["CreateProject", "UpdateProject", "UpdateProjectNumbers"].contains(&name);
            let path = format!("/twirp/{service}/{name}");
            let reply = send(follower, Method::POST, &path, &bearer).await;
            let own_needs = if manages_projects {
                Needs::Change
            } else {
                needs
            };
            wrong.extend(
                fault_for_role(&reply, own_needs, role).map(|fault| format!("{name} {fault}")),
            );

            let reply = send_in(follower, project, Method::POST, &path, &bearer).await;
            let is_of_cluster = reply.text().contains("operator-only");
            let is_unknown = reply.text().contains("there is no project");
            if is_unknown || (!is_of_cluster && fault_for_role(&reply, needs, role).is_some()) {
                wrong.push(format!("{name} in a project for {role}: {}", reply.text()));
            }
        }
        for (path, needs) in DOWNLOADS {
            let reply = send(follower, Method::GET, path, &bearer).await;
            wrong
                .extend(fault_for_role(&reply, needs, role).map(|fault| format!("{path} {fault}")));
        }
        // A token for one room stays in the key's own project.
        let guest = key.bearer(json!({"video": {"roomAdmin": true, "room": "r"}}));
        let path = "/twirp/livekit.RoomService/ListParticipants";
        let reply = send_in(follower, project, Method::POST, path, &guest).await;
        assert!(
            reply.text().contains("there is no project"),
            "{}",
            reply.text()
        );
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    nodes.stop_all().await;
}

/// Each method that the guide's table names must have the columns of its row here.
#[test]
fn guide_agrees_with_the_matrix() {
    let guide = include_str!("../../../../../docs/reference/key-reference.md");
    let mut checked = 0;
    for line in guide.lines().filter(|line| line.contains('✓')) {
        let cells: Vec<&str> = line.split('|').collect();
        let ticks: Vec<bool> = cells[3..7].iter().map(|cell| cell.contains('✓')).collect();
        for needs in cells[1].split('`').filter_map(Needs::of) {
            assert_eq!(ticks, needs.roles(), "{line}");
            checked += 1;
        }
    }
    assert!(
        checked > 30,
        "only {checked} methods were found in the table"
    );
}
