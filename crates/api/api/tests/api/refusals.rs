//! The fields and methods that docs/reference/compatibility.md lists as refused.

use http::Method;
use serde_json::{Value, json};

use crate::support::{Reply, Servers, token};

async fn post(servers: &Servers, path: &str, body: &Value) -> Reply {
    let grants =
        json!({"video": {"roomRecord": true, "roomCreate": true, "roomAdmin": true, "room": "r"}});
    let bearer = format!("Bearer {}", token(&grants));
    let headers = [
        ("authorization", bearer.as_str()),
        ("content-type", "application/json"),
    ];
    let path = format!("/twirp/{path}");
    servers
        .send(Method::POST, &path, &headers, body.to_string())
        .await
}

/// Sends a request about the room `r`, and checks that the error names the field.
async fn assert_refused(servers: &Servers, path: &str, mut body: Value, field: &str) {
    for name in ["name", "room", "room_name"] {
        body[name] = "r".into();
    }
    let reply = post(servers, path, &body).await;
    let (_, code, text) = reply.error();
    assert_eq!(code, "invalid_argument", "{body}: {text}");
    assert_eq!(reply.json()["meta"]["field"], field, "{body}: {text}");
    assert!(text.starts_with(field), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_fields_of_rooms() {
    let servers = Servers::start().await;
    let replay = json!({"replay_enabled": true});
    assert_refused(
        &servers,
        "livekit.RoomService/CreateRoom",
        replay,
        "replay_enabled",
    )
    .await;
    let revoke = json!({"identity": "ann", "revoke_token_ts": 1_700_000_000});
    assert_refused(
        &servers,
        "livekit.RoomService/RemoveParticipant",
        revoke,
        "revoke_token_ts",
    )
    .await;
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_fields_of_start_egress() {
    let servers = Servers::start().await;
    let _caller = servers.add_caller("r", "ann");
    let route = |route| json!({"media": {"audio": {"routes": [route]}}});
    let all = |more: Value| {
        let mut request = json!({"template": {}, "outputs": [{"file": {}}]});
        let fields = request.as_object_mut().expect("an object");
        fields.extend(more.as_object().expect("an object").clone());
        request
    };
    for (request, field) in [
        (json!({}), "source"),
        (json!({"web": {"url": "https://example.com"}}), "web"),
        (
            json!({"media": {"video_track_id": "TR_1"}}),
            "media.video_track_id",
        ),
        (
            json!({"media": {"participant_video": {}}}),
            "media.participant_video",
        ),
        (json!({"media": {"videos": {}}}), "media.videos"),
        (json!({"media": {"data": {}}}), "media.data"),
        (json!({"media": {}}), "media.audio"),
        (route(json!({})), "media.audio.routes"),
        (
            route(json!({"track_name": "voice"})),
            "media.audio.routes.track_name",
        ),
        (
            route(json!({"participant_identity": "ann", "exclude": true})),
            "media.audio.routes.exclude",
        ),
        (
            route(json!({"participant_kind": "INGRESS"})),
            "media.audio.routes.participant_kind",
        ),
        (all(json!({"template": {"video_only": true}})), "video_only"),
        (all(json!({"outputs": []})), "outputs"),
        (
            all(json!({"outputs": [{"file": {}}, {"file": {}}]})),
            "outputs",
        ),
        (all(json!({"outputs": [{"stream": {}}]})), "outputs"),
        (
            all(json!({"outputs": [{"file": {"file_type": "MCAP"}}]})),
            "file_type",
        ),
        (all(json!({"storage": {"gcp": {}}})), "storage"),
        (
            all(json!({"advanced": {"audio_codec": "AAC"}})),
            "audio_codec",
        ),
    ] {
        assert_refused(&servers, "livekit.Egress/StartEgress", request, field).await;
    }
    let images = json!({"identity": "ann", "image_outputs": [{}]});
    assert_refused(
        &servers,
        "livekit.Egress/StartParticipantEgress",
        images,
        "image_outputs",
    )
    .await;
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_methods_of_egress() {
    let servers = Servers::start().await;
    for method in [
        "StartWebEgress",
        "StartTrackCompositeEgress",
        "UpdateLayout",
        "UpdateStream",
    ] {
        let reply = post(
            &servers,
            &format!("livekit.Egress/{method}"),
            &json!({"room_name": "r"}),
        )
        .await;
        let (_, code, text) = reply.error();
        assert_eq!(code, "unimplemented", "{text}");
        assert!(text.starts_with(method), "{text}");
    }
    servers.stop().await;
}
