//! Every method against every kind of token.

use http::Method;
use serde_json::{Value, json};
use tandem_api::METHODS;

use crate::support::{LIMITED_KEY, Servers, token};

/// The tokens that a method serves. It refuses all others.
#[derive(Clone, Copy, Debug)]
enum Needs {
    Read,
    /// `sip.admin`, also of a key with `deny_changes`.
    Admin,
    /// `sip.admin` of a key without `deny_changes`.
    Change,
    Call,
    Transfer,
    RoomAdmin,
    ReadOrRoomAdmin,
    Move,
    RoomCreate,
    RoomList,
    Record,
    /// Only nodes can call the method.
    Node,
}

/// A method without a row fails the test.
const ROWS: [(Needs, &[&str]); 12] = [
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
            "GetCallStats",
            "TraceCall",
            "Export",
            "GetSIPAccount",
            "ListSIPAccount",
            "ListSIPServer",
            "ListSIPPresence",
            "GetRouteSet",
            "ListRouteSets",
            "ExplainRouteSet",
            "ListCountryRoutes",
            "ListTrunkHealth",
            "ListUsage",
            "ExplainPlacement",
            "ListHistory",
            "GetObjects",
            "Diff",
            "ClusterStatus",
        ],
    ),
    (
        Needs::Admin,
        &[
            "ResendWebhookEvents",
            "WhatIf",
            "RunPolicyTests",
            "HangUpCall",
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
            "ClusterInit",
            "ClusterAddLearner",
            "ClusterPromote",
            "ClusterDemote",
            "ClusterRemove",
            "ClusterTransferLeader",
            "ClusterRepair",
            "Drain",
            "Undrain",
            "EraseCalls",
        ],
    ),
    (Needs::Call, &["CreateSIPParticipant"]),
    (Needs::Transfer, &["TransferSIPParticipant"]),
    (
        Needs::RoomAdmin,
        &[
            "ListParticipants",
            "GetParticipant",
            "RemoveParticipant",
            "MutePublishedTrack",
            "UpdateParticipant",
            "UpdateSubscriptions",
            "SendData",
            "UpdateRoomMetadata",
            "PerformRpc",
            "CreateDispatch",
            "DeleteDispatch",
            "ListDispatch",
            "AddStream",
            "RemoveStream",
        ],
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
            "FindCallsToErase",
            "FindRecordedCalls",
            "FindRecordings",
            "ForgetRecordings",
            "FindDeletedOrphans",
            "ReadCallEvents",
        ],
    ),
];

impl Needs {
    /// The names of the [`tokens`] that are served.
    fn tokens(self) -> &'static [&'static str] {
        match self {
            Self::Read => &["read", "admin", "limited admin"],
            Self::Admin => &["admin", "limited admin"],
            Self::Change => &["admin"],
            Self::Call => &["call", "call in room", "call in other room"],
            Self::Transfer => &["call in room"],
            Self::RoomAdmin => &["room admin", "mover", "call in room"],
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

/// Whether a request passes the checks of its token. It may well fail for its content.
async fn is_served(servers: &Servers, method: Method, path: &str, claims: &Value) -> bool {
    let body = json!({
        "room": "r", "room_name": "r", "destination_room": "d", "identity": "i", "participant_identity": "i",
    });
    let bearer = format!("Bearer {}", token(claims));
    let headers = [
        ("content-type", "application/json"),
        ("authorization", &bearer),
    ];
    let reply = servers.send(method, path, &headers, body.to_string()).await;
    let has_no_route = reply.status == 404 && reply.text().contains("bad_route");
    !has_no_route && reply.status != 401 && reply.status != 403
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_method_against_every_kind_of_token() {
    let servers = Servers::start().await;
    let mut wrong = Vec::new();
    for (service, name) in METHODS.iter() {
        let row = ROWS.iter().find(|(_, names)| names.contains(name));
        let (needs, _) = row.unwrap_or_else(|| panic!("{name} has no row: add it to ROWS"));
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
    assert_eq!(rows, METHODS.len(), "a row names no method");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_download_against_every_kind_of_token() {
    let servers = Servers::start().await;
    for (path, needs) in [
        ("/v1/backup", Needs::Change),
        // The unreadable token ends the response, and is checked after the grant.
        ("/v1/watch/calls?resume_token=x", Needs::Read),
        ("/v1/recordings/EG_unknown", Needs::Record),
    ] {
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
