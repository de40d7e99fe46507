//! Limits of the lists in API requests.

use prost::Message as _;
use tandem_wire::Undecoded;
use tandem_wire::admin::{ApplyRequest, Draft, Object, Webhook, object};
use tandem_wire::request_lists::{MIN_LIMIT, check_json, check_protobuf};

/// Checks a draft with copies of an object in both encodings.
fn check_draft(kind: Option<object::Kind>, count: usize) -> [Result<(), Undecoded>; 2] {
    let item = match kind {
        Some(_) => r#"{"webhook": {"url": "https://example.com"}}"#,
        None => "{}",
    };
    let object = Object {
        kind,
        ..Object::default()
    };
    let request = ApplyRequest {
        draft: Some(Draft {
            objects: vec![object; count],
            ..Draft::default()
        }),
        ..ApplyRequest::default()
    };
    let protobuf = request.encode_to_vec();
    let json = format!(
        r#"{{"draft": {{"objects": [{}]}}}}"#,
        vec![item; count].join(",")
    );
    [
        check_protobuf("tandem.admin.v1.Admin", "Apply", &protobuf),
        check_json(json.as_bytes()),
    ]
}

#[test]
fn many_empty_messages_are_refused() {
    assert_eq!(check_draft(None, MIN_LIMIT), [Ok(()), Ok(())]);
    let refused = Err(Undecoded::TooManyItems {
        field: "objects".to_owned(),
        limit: MIN_LIMIT,
    });
    assert_eq!(check_draft(None, MIN_LIMIT + 1), [refused.clone(), refused]);
}

#[test]
fn many_real_objects_are_accepted() {
    let webhook = object::Kind::Webhook(Webhook {
        url: "https://example.com".to_owned(),
        ..Webhook::default()
    });
    assert_eq!(check_draft(Some(webhook), 2 * MIN_LIMIT), [Ok(()), Ok(())]);
}

#[test]
fn braces_in_texts_do_not_count() {
    let body = format!(r#"{{"metadata": "\"[{}"}}"#, "{},".repeat(2 * MIN_LIMIT));
    assert_eq!(check_json(body.as_bytes()), Ok(()));
}
