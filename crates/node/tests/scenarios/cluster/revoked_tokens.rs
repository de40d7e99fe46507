//! `revoke_token_ts` of `RemoveParticipant`.

use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::json;
use tandem_test_kit::until;

use super::Cluster;
use crate::support::{send, twirp_write};

/// Whether a node admits this identity to the room `meeting`, with a token that is valid from this Unix time.
fn admits(cluster: &Cluster, node: usize, identity: &str, valid_from: u64) -> bool {
    let claims = json!({"iss": "devkey", "sub": identity, "nbf": valid_from, "exp": valid_from + 600,
        "video": {"roomJoin": true, "room": "meeting"}});
    let token = encode(
        &Header::default(),
        &claims,
        &EncodingKey::from_secret(b"secret").expect("a secret"),
    )
    .expect("a token");
    let path = format!("/rtc/validate?access_token={token}");
    let response = std::io::read_to_string(
        send(cluster.http(node), "GET", &path, "", "").expect("a connection"),
    );
    response.expect("a response").starts_with("HTTP/1.1 200")
}

#[test]
fn earlier_tokens_of_one_guest_end_at_all_nodes() {
    let cluster = Cluster::start();
    let now = tandem_telemetry::now().unix_nanos / 1_000_000_000;
    assert!(admits(&cluster, 0, "guest", now - 1));

    let follower = (cluster.leader().unwrap_or_default() + 1) % 3;
    let request = json!({"room": "meeting", "identity": "guest", "revoke_token_ts": now});
    twirp_write(
        cluster.http(follower),
        "/twirp/livekit.RoomService/RemoveParticipant",
        &request,
    );

    assert!(!admits(&cluster, follower, "guest", now - 1));
    for node in 0..3 {
        until("the token is refused", || {
            (!admits(&cluster, node, "guest", now - 1)).then_some(())
        });
        assert!(admits(&cluster, node, "guest", now));
        assert!(admits(&cluster, node, "other", now - 1));
    }
}
