//! The canonical JSON form of proto3.

use serde_json::json;
use tandem_wire::canonical_json;
use tandem_wire::livekit::ParticipantInfo;

#[test]
fn names_change_and_map_keys_stay() {
    let participant = ParticipantInfo {
        joined_at: 7,
        kind: 3,
        attributes: [("a_b".to_owned(), String::new())].into(),
        ..ParticipantInfo::default()
    };
    let expected = json!({"joinedAt": "7", "kind": "SIP", "attributes": {"a_b": ""}});
    assert_eq!(
        canonical_json("livekit.ParticipantInfo", &participant),
        expected
    );
}
