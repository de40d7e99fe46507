//! Erasure, and hidden numbers.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::Phone;

use super::{
    ANNA, ANSWERED, BERT, answered_call, column, counts, ended, failure, operator, restart,
};
use crate::commands::User;

const HIDDEN: &str = "+4915123456789";
/// The digits of [`HIDDEN`] that a reader must not see: all but the last four.
const SECRET_DIGITS: &str = "491512345";

#[test]
fn erasure_removes_records_and_traces_but_not_stats() {
    let user = operator();
    let stored = answered_call(user.node.sip, ANNA, "");
    let stored_id = ended(&user, &stored);
    let kept = ended(&user, &answered_call(user.node.sip, BERT, ""));
    let user = restart(user, "TERM");
    // This call's trace is still on its way to the disk, and must not arrive there after the erasure.
    let fresh = answered_call(user.node.sip, ANNA, "");
    let fresh_id = ended(&user, &fresh);

    let printed = user.run(&format!("call erase --number {ANNA}"));
    assert!(
        printed.contains(&stored_id) && printed.contains(&fresh_id),
        "{printed}"
    );
    let check = |user: &User| {
        assert_eq!(column(&user.run_json("call list")["calls"], "from"), [BERT]);
        for id in [&stored_id, &fresh_id] {
            assert!(failure(user, &format!("call show {id} -j"), 1).contains("not_found"));
        }
        for name in [&stored_id, &fresh_id, &stored, &fresh] {
            assert!(failure(user, &format!("call trace {name} -j"), 1).contains("not_found"));
            assert!(failure(user, &format!("explain --call {name} -j"), 1).contains("not_found"));
        }
        assert!(user.run(&format!("call trace {kept}")).contains("INVITE"));
        assert_eq!(
            counts(&user.run("stats --by trunk -o jsonl")),
            json!([["carrier", 3, 3]])
        );
    };
    check(&user);
    check(&restart(user, "TERM"));
}

#[test]
fn erasure_leaves_live_calls() {
    let user = operator();
    let mut anna = Phone::new(user.node.sip, ANNA, ANSWERED, Codec::Pcmu, 440.0);
    anna.call();
    let erase = format!("call erase --number {ANNA}");
    assert!(user.run(&erase).contains("Not erased: 1 live call"));
    anna.bye();
    let id = ended(&user, anna.call_id());
    assert_eq!(user.run_json(&erase)["call_ids"], json!([id]));
}

#[test]
fn hidden_number_stays_hidden_from_readers() {
    let user = operator();
    // The test phone also writes its number into the Call-ID, the tag and the branch, as some carriers do.
    let fields = format!("Privacy: id\r\nP-Asserted-Identity: <sip:{HIDDEN}@carrier.test>\r\n");
    let id = ended(&user, &answered_call(user.node.sip, HIDDEN, &fields));
    check_hidden(&user, &id);
    check_hidden(&restart(user, "TERM"), &id);
}

fn check_hidden(user: &User, id: &str) {
    let reader = Holder::of(user, "--sip-read");
    let admin = Holder::of(user, "--sip-admin");
    for (method, request) in [
        ("ListCalls", json!({})),
        ("GetCall", json!({"call_id": id})),
        ("TraceCall", json!({"call": id})),
        ("Explain", json!({"call_id": id})),
    ] {
        let seen = readable(&reader.ask(method, &request));
        assert!(seen.contains(id), "{method}: {seen}");
        assert!(!seen.contains(SECRET_DIGITS), "{method}: {seen}");
    }
    assert_eq!(
        admin.ask("GetCall", &json!({"call_id": id}))["from"],
        HIDDEN
    );
    assert!(
        readable(&admin.ask("TraceCall", &json!({"call": id})))
            .contains(&format!("From: <sip:{HIDDEN}"))
    );

    // A search that matches would confirm a guess, digit by digit.
    for search in [
        json!({"number": HIDDEN}),
        json!({"number": SECRET_DIGITS}),
        json!({"from": SECRET_DIGITS}),
    ] {
        assert_eq!(
            reader.ask("ListCalls", &search)["calls"],
            json!([]),
            "{search}"
        );
        assert_eq!(
            column(&admin.ask("ListCalls", &search)["calls"], "call_id"),
            [id],
            "{search}"
        );
    }
    let (status, _) = reader.post("EraseCalls", &json!({"number": HIDDEN}));
    assert_eq!(status, 401);
}

/// The JSON of a response, followed by the SIP messages that it has in Base64.
fn readable(answer: &Value) -> String {
    let mut text = answer.to_string();
    let entries = answer["entries"].as_array().into_iter().flatten();
    for octets in entries.filter_map(|entry| entry["message"]["octets"].as_str()) {
        text += &String::from_utf8_lossy(&STANDARD.decode(octets).expect("Base64"));
    }
    text
}

/// A client with a token of its own. The commands cannot be one, because they sign tokens with all grants.
struct Holder<'a> {
    user: &'a User,
    authorization: String,
}

impl<'a> Holder<'a> {
    fn of(user: &'a User, grant: &str) -> Self {
        let token = user.run(&format!("token create {grant}"));
        let authorization = format!("Bearer {}", token.trim());
        Self {
            user,
            authorization,
        }
    }

    fn post(&self, method: &str, request: &Value) -> (u16, Value) {
        let path = format!("/twirp/tandem.admin.v1.Admin/{method}");
        self.user.node.post_as(&self.authorization, &path, request)
    }

    fn ask(&self, method: &str, request: &Value) -> Value {
        let (status, answer) = self.post(method, request);
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    }
}
