//! Erasure, and hidden numbers.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, wait_until};

use super::{
    ANNA, ANSWERED, BERT, answered_call, column, counts, ended, failure, operator, restart,
};
use crate::commands::User;
use crate::failover::expect_copies;
use crate::hostile::ScriptedAgent;
use crate::support::{Node, files_with, write_node_config};
use crate::twiml::{Application, rule};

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
fn erasure_reaches_the_saved_calls() {
    /// The file is encrypted. A batch without calls is shorter than this, and the copy of a call is much longer.
    const EMPTY_LEN: u64 = 150;
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let menu = json!({"tandem.voice.twiml": "<Response><Gather timeout='600'/></Response>"});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &menu));
    let journal = data.path().join("calls.journal");
    let journal_len = || journal.metadata().expect("the journal").len();
    let mut anna = Phone::new(node.sip, ANNA, "100", Codec::Pcmu, 440.0);
    anna.call();
    expect_copies(node.http, "owner", 1);
    anna.bye();
    expect_copies(node.http, "owner", 0);
    assert!(journal_len() > EMPTY_LEN);

    let (_, erased) = node.post(
        "/twirp/tandem.admin.v1.Admin/EraseCalls",
        &json!({"number": ANNA}),
    );

    assert!(journal_len() < EMPTY_LEN, "{erased}");
}

#[test]
fn erasure_leaves_the_number_in_no_file() {
    const DIGITS: &str = "15123456789";
    let folder = tempfile::tempdir().expect("a folder");
    // The server fails, so the webhooks stay pending.
    let server = Application::start(&[]);
    let webhooks = format!("[webhooks]\nurls = [\"{}\"]\n", server.url("/"));
    let node = Node::serve(&write_node_config(folder.path(), "", &webhooks));
    let carrier = ScriptedAgent::new();
    let trunk = node.sip_api(
        "CreateSIPOutboundTrunk",
        &json!({"trunk": {"address": carrier.address, "numbers": ["+4930999"]}}),
    );
    let forward = json!({"tandem.route.forward": "number:+4930222", "tandem.route.trunk": trunk["sip_trunk_id"]});
    node.sip_api("CreateSIPDispatchRule", &rule("+49305550100", &forward));
    let asserted = format!("P-Asserted-Identity: \"Doe, J.\" <tel:{HIDDEN}>\r\n");
    for (from, fields) in [
        (HIDDEN, ""),
        ("015123456789", ""),
        ("004915123456789", ""),
        ("anonymous", &asserted),
        (BERT, ""),
    ] {
        let mut caller = Phone::new(node.sip, from, "+49305550100", Codec::Pcmu, 440.0);
        caller.invite(1, fields);
        carrier.answer(&carrier.expect("INVITE"), 486, "callee", "");
        carrier.expect("ACK");
        let refusal = caller.expect_status(486);
        caller.acknowledge(&refusal, 1);
    }
    let admin = |method: &str, request: Value| {
        node.post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), &request)
            .1
    };
    let ended_calls = || {
        admin("ListCalls", json!({"which": "ended"}))["calls"]
            .as_array()
            .expect("a list")
            .len()
    };
    wait_until("all calls end", || ended_calls() == 10);
    assert!(!files_with(folder.path(), DIGITS).is_empty());

    let erased = admin("EraseCalls", json!({"number": HIDDEN}));
    assert_eq!(erased["stores"]["stored records"], 8, "{erased}");
    assert_eq!(ended_calls(), 2);
    assert!(!json!(node.rooms()).to_string().contains(DIGITS));
    // Events can reach the journal after the erasure. Those of this call are the last.
    wait_until("the other caller's webhooks are stored", || {
        files_with(folder.path(), BERT)
            .iter()
            .any(|file| file.ends_with("webhooks.journal"))
    });
    wait_until("no file has the number", || {
        files_with(folder.path(), DIGITS).is_empty()
    });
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

#[test]
fn stored_timeline_has_no_secrets() {
    let user = User::new();
    let echo = r#"<Say loop="0">You entered 4 7 1 1.</Say><Play>/4711.wav</Play>"#;
    let gather = r#"<Gather numDigits="4" timeout="60" method="GET" action="/check?key=hunter"/>"#;
    let application = Application::start(&[("/ask", gather), ("/check", echo)]);
    let url = application.url("/ask").replace("://", "://ann:hunter@");
    user.node.sip_api(
        "CreateSIPDispatchRule",
        &rule(ANSWERED, &json!({"tandem.voice.url": url})),
    );
    let mut phone = Phone::new(user.node.sip, ANNA, ANSWERED, Codec::Pcmu, 440.0);
    phone.call();
    let request = json!({"call": phone.call_id()});
    let timeline = |holder: &Holder<'_>| {
        let trace = holder.ask("TraceCall", &request);
        let entries = trace["entries"].as_array().expect("a list");
        String::from_iter(entries.iter().map(|entry| entry["application"].to_string()))
    };
    let admin = Holder::of(&user, "--sip-admin");
    wait_until("the menu listens", || timeline(&admin).contains("<Gather>"));
    phone.dial("4711");
    wait_until("the echo begins", || timeline(&admin).contains("<Say>"));
    phone.bye();
    ended(&user, phone.call_id());

    let user = restart(user, "TERM");
    let of_admin = timeline(&Holder::of(&user, "--sip-admin"));
    assert!(
        of_admin.contains("You entered * * * *.</Say><Play>/****.wav"),
        "{of_admin}"
    );
    assert!(
        !of_admin.contains("hunter") && !of_admin.contains("=4711"),
        "{of_admin}"
    );
    let of_reader = timeline(&Holder::of(&user, "--sip-read"));
    assert!(
        of_reader.contains("/check?key=***") && !of_reader.contains("entered"),
        "{of_reader}"
    );
}

fn check_hidden(user: &User, id: &str) {
    let reader = Holder::of(user, "--sip-read");
    let admin = Holder::of(user, "--sip-admin");
    for (method, request) in [
        ("ListCalls", json!({})),
        ("GetCallFeed", json!({})),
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

    let guess = json!({"from": HIDDEN, "to": ANSWERED, "source": "127.0.0.1", "headers": {"Privacy": "id"}});
    let identity = &reader.ask("GetCall", &json!({"call_id": id}))["participant_identity"];
    assert_eq!(
        admin.ask("Explain", &guess)["participant_identity"],
        *identity
    );
    assert_ne!(
        reader.ask("Explain", &guess)["participant_identity"],
        *identity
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
