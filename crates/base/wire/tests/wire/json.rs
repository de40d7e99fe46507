//! The generated JSON code behaves like LiveKit's server.

use serde_json::{Value, json};
use tandem_wire::livekit::{
    SipInboundTrunkInfo, SipMediaConfig, SipMediaEncryption, SipOutboundTrunkUpdate,
};
use tandem_wire::well_known::Timestamp;

#[test]
fn unset_messages_are_null_and_unset_options_are_left_out() {
    let trunk = SipInboundTrunkInfo {
        created_at: Some(Timestamp {
            seconds: 1,
            nanos: 500_000_000,
        }),
        media: Some(SipMediaConfig::default()),
        ..SipInboundTrunkInfo::default()
    };
    let written = serde_json::to_value(&trunk).expect("written");
    let expected = json!({
        "sip_trunk_id": "", "name": "", "metadata": "", "numbers": [], "allowed_addresses": [], "allowed_numbers": [],
        "auth_username": "", "auth_password": "", "auth_realm": "", "headers": {}, "headers_to_attributes": {},
        "attributes_to_headers": {}, "include_headers": "SIP_NO_HEADERS", "ringing_timeout": null,
        "max_call_duration": null, "krisp_enabled": false, "media_encryption": "SIP_MEDIA_ENCRYPT_DISABLE",
        "created_at": "1970-01-01T00:00:01.500Z", "updated_at": null, "ringing_timeout_status": "SIP_STATUS_UNKNOWN",
        "media": {"only_listed_codecs": false, "codecs": [], "drop_audio_during_dtmf": false},
    });
    assert_eq!(written, expected);
    let read: SipInboundTrunkInfo = serde_json::from_value(written).expect("its own form");
    assert_eq!(read, trunk);
}

#[test]
fn unknown_enum_words_leave_options_unset() {
    let read = |json: Value| serde_json::from_value::<SipOutboundTrunkUpdate>(json);
    let update = read(json!({"transport": "SIP_TRANSPORT_CARRIER_PIGEON", "name": "n"}));
    assert_eq!(update.expect("read").transport, None);
    for word in [json!("SIP_MEDIA_ENCRYPT_REQUIRE"), json!(2)] {
        let update = read(json!({"mediaEncryption": word})).expect("read");
        let expected = SipMediaEncryption::SipMediaEncryptRequire as i32;
        assert_eq!(update.media_encryption, Some(expected));
    }
}
