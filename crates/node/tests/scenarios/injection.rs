//! Line breaks and reserved headers in the fields of a call.

use serde_json::{Value, json};

use crate::support::{Node, reserve_rtp_ports};
use crate::toll_fraud::{CREATE, Carrier};

/// The JSON pointers of all strings in a value.
fn strings(value: &Value, at: &str) -> Vec<String> {
    match value.as_object() {
        Some(fields) => fields
            .iter()
            .flat_map(|(name, value)| strings(value, &format!("{at}/{name}")))
            .collect(),
        None => vec![at.to_owned()],
    }
}

#[test]
fn no_field_adds_a_header() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    reserve_rtp_ports(data.path(), 200);
    let node = Node::start(data.path(), &[]);
    let uri = format!("sip:bob@{}", carrier.address());
    let plain = json!({
        "trunk": {
            "hostname": carrier.address(), "from_host": "example.com", "auth_username": "u", "auth_password": "p",
            "attributes_to_headers": {"a": "X-A"}, "headers_to_attributes": {"X-B": "b"},
        },
        "sip_call_to": "bob", "sip_number": "ann", "to_user_override": "bob", "display_name": "Ann", "dtmf": "1",
        "room_name": "r", "participant_identity": "i", "participant_name": "n", "participant_metadata": "m",
        "participant_attributes": {"a": "1"}, "headers": {"X-C": "1"},
    });
    let addressed = json!({
        "trunk": {"hostname": carrier.address()}, "sip_call_to": "bob", "sip_number": "ann", "room_name": "r",
        "sip_request_uri": {"raw": uri}, "sip_to_header": {"raw": uri}, "sip_from_header": {"raw": uri},
    });
    let invite =
        |call: &Value| (node.post(CREATE, call).0 == 200).then(|| carrier.refuse("486 Busy", ""));
    for valid in [&plain, &addressed] {
        assert!(invite(valid).is_some(), "{valid}");
        for pointer in strings(valid, "") {
            for separator in ["\r\n", "\n", "\r", "\0"] {
                let (mut call, line) = (valid.clone(), format!("{separator}X-Added: 1"));
                let field = call.pointer_mut(&pointer).expect("a field");
                *field = format!("{}{line}", field.as_str().expect("a string")).into();
                assert!(
                    !invite(&call).is_some_and(|text| text.contains(&line)),
                    "{pointer}"
                );
            }
        }
    }
    for name in [
        "Via",
        "v",
        "From",
        "f",
        "Call-ID",
        "i",
        "c",
        "CSeq",
        "Content-Length",
        "X\r\nVia",
        "Via ",
    ] {
        let mut call = plain.clone();
        call["headers"] = json!({name: "not-ours"});
        assert!(
            !invite(&call).is_some_and(|text| text.contains("not-ours")),
            "{name}"
        );
    }
}
