//! Calls that an application controls by TwiML.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, sync_channel};

use axum::Router;
use axum::http::{HeaderMap, StatusCode, Uri};
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{MEDIA_PORTS_PER_NODE, Phone, TIMEOUT, talk_until};
use tokio::runtime::Runtime;

use crate::hostile::{SDP, ScriptedAgent, ended, notices};
use crate::support::{Node, files_with, reserve_rtp_ports, token_for_room};

const RINGBACK_HERTZ: f32 = 425.0;
/// The requests that a test may leave unread.
const MAX_REQUESTS: usize = 256;

/// The fields of a request, and its header `traceparent`.
type Form = BTreeMap<String, String>;

/// A web server with a fixed document for each path, and status 500 for all others.
pub(crate) struct Application {
    address: SocketAddr,
    requests: Receiver<(String, Form)>,
    _runtime: Runtime,
}

impl Application {
    /// Takes pairs of path and verbs.
    pub(crate) fn start(pages: &[(&str, &str)]) -> Self {
        Self::with_routes(pages, Router::new())
    }

    /// `routes` serve the paths whose response is not TwiML.
    pub(crate) fn with_routes(pages: &[(&str, &str)], routes: Router) -> Self {
        let pages: BTreeMap<_, _> = pages
            .iter()
            .map(|(path, verbs)| (path.to_string(), format!("<Response>{verbs}</Response>")))
            .collect();
        let (sender, requests) = sync_channel(MAX_REQUESTS);
        let router = routes.fallback(async move |uri: Uri, headers: HeaderMap, body: String| {
            let mut form: Form = form_urlencoded::parse(body.as_bytes())
                .into_owned()
                .collect();
            if let Some(parent) = headers.get("traceparent") {
                form.insert(
                    "traceparent".into(),
                    parent.to_str().expect("a text").into(),
                );
            }
            // The test may have ended.
            let _ = sender.send((uri.path().to_owned(), form));
            let page = pages.get(uri.path()).cloned();
            page.ok_or(StatusCode::INTERNAL_SERVER_ERROR)
        });
        let runtime = Runtime::new().expect("a runtime");
        let listener = runtime.block_on(tokio::net::TcpListener::bind("127.0.0.1:0"));
        let listener = listener.expect("a port");
        let address = listener.local_addr().expect("bound");
        runtime.spawn(async { axum::serve(listener, router).await });
        Self {
            address,
            requests,
            _runtime: runtime,
        }
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    /// Waits for the next request, which must have this path.
    pub(crate) fn expect(&self, path: &str) -> Form {
        let (asked, form) = self.requests.recv_timeout(TIMEOUT).expect(path);
        assert_eq!(asked, path);
        form
    }

    /// Waits for two requests that may come in either order, and returns them by their paths.
    pub(crate) fn next_two(&self) -> BTreeMap<String, Form> {
        let next = |_| self.requests.recv_timeout(TIMEOUT).expect("a request");
        (0..2).map(next).collect()
    }
}

/// The id of the call with this `CallSid`, which must have Twilio's form.
pub(crate) fn id_of(sid: &Value) -> String {
    let sid = sid.as_str().expect("a text");
    assert!(sid.starts_with("CA") && sid.len() == 34, "{sid}");
    tandem_model::CallId::try_new(sid)
        .expect("an id")
        .to_string()
}

/// A rule for one number, whose callers get rooms of their own.
pub(crate) fn rule(number: &str, attributes: &Value) -> Value {
    json!({"dispatch_rule": {
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "call"}}, "numbers": [number], "attributes": attributes,
    }})
}

/// Calls a method of the room service for the node's only room.
fn in_only_room(node: &Node, method: &str, mut request: Value) -> Value {
    request["room"] = node.rooms()[0]["name"].clone();
    let token = format!(
        "Bearer {}",
        token_for_room(request["room"].as_str().expect("a name"))
    );
    let path = format!("/twirp/livekit.RoomService/{method}");
    let (status, response) = node.post_as(&token, &path, &request);
    assert_eq!(status, 200, "{response}");
    response
}

fn is_bye(message: &Message) -> bool {
    message.is_request() && message.method() == Method::Bye
}

#[test]
fn ringing_calls_end_with_status_and_reason() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let huge = format!("<Say>{}</Say>", "a".repeat(100_000));
    let application = Application::start(&[
        ("/busy", r#"<Sms>Sorry</Sms><Reject reason="busy"/>"#),
        ("/empty", ""),
        ("/loop", "<Redirect>loop</Redirect>"),
        ("/broken", "<Connect>"),
        ("/huge", &huge),
        ("/nobody", "<Dial><Client>nobody</Client></Dial>"),
    ]);
    let cases = [
        ("/busy", 486, "twiml-rejected", &["twiml-verb-skipped"][..]),
        ("/empty", 480, "bot-finished", &[]),
        ("/loop", 480, "twiml-loop", &["twiml-loop"]),
        ("/broken", 480, "twiml-invalid", &["twiml-invalid"]),
        ("/huge", 480, "voice-url-failed", &["voice-url-failed"]),
        ("/missing", 480, "voice-url-failed", &["voice-url-failed"]),
        (
            "/nobody",
            480,
            "dial-failed",
            &["account-unknown", "dial-failed"],
        ),
    ];

    for (count, (path, status, reason, expected)) in cases.into_iter().enumerate() {
        let number = format!("10{count}");
        let attributes = json!({"tandem.voice.url": application.url(path)});
        node.sip_api("CreateSIPDispatchRule", &rule(&number, &attributes));
        let mut caller = Phone::new(node.sip, "anna", &number, Codec::Pcmu, 440.0);
        caller.invite(1, "");
        let refusal = caller.expect_status(status);
        caller.acknowledge(&refusal, 1);

        let record = ended(&node, count + 1);
        assert_eq!(record["reason"], reason, "{path}: {record}");
        assert_eq!(notices(&record), expected, "{path}");
    }
}

#[test]
fn webhook_has_the_facts_that_the_room_may_see() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let application = Application::start(&[("/voice", r#"<Pause length="60"/>"#)]);
    let attributes = json!({"tandem.voice.url": application.url("/voice"), "team": "sales"});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    let phone = |number| Phone::new(node.sip, number, "100", Codec::Pcmu, 440.0);

    let known = phone("+4930111");
    known.invite(1, "X-Ticket: 17\r\n");
    let form = application.expect("/voice");
    let names = [
        "AccountSid",
        "From",
        "To",
        "CallStatus",
        "SipHeader_X-Ticket",
    ];
    let values = names.map(|name| form[name].as_str());
    assert_eq!(values, ["devkey", "+4930111", "100", "ringing", "17"]);

    // Guests of the room must not learn the URL.
    let list = in_only_room(&node, "ListParticipants", json!({}));
    let shown = &list["participants"][0]["attributes"];
    assert_eq!(
        shown["sip.callID"],
        id_of(&json!(form["CallSid"])),
        "{list}"
    );
    assert_eq!(shown["team"], "sales");
    assert!(!shown.to_string().contains("tandem.voice"), "{shown}");

    let private = phone("+4930222");
    private.invite(1, "Privacy: id\r\nX-Caller: +4930222\r\n");
    let form = format!("{:?}", application.expect("/voice"));
    assert!(
        form.contains("anonymous") && !form.contains("4930222"),
        "{form}"
    );
}

#[test]
fn caller_id_reaches_voice_url_and_status_callback() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let application = Application::start(&[("/voice", "<Reject/>"), ("/status", "")]);
    let attributes = json!({"tandem.voice.url": application.url("/voice"), "tandem.voice.status_url": application.url("/status")});
    node.sip_api("CreateSIPDispatchRule", &rule("+14155550100", &attributes));
    let assertions = "P-Asserted-Identity: Ann <tel:+4930111222;verstat=TN-Validation-Passed>\r\n\
                      Diversion: <sip:+14155550177@carrier.test>\r\n";
    let names = [
        "CallerName",
        "ForwardedFrom",
        "FromCountry",
        "ToCountry",
        "StirVerstat",
    ];

    for (privacy, expected) in [
        ("none", "Ann,+14155550177,DE,US,TN-Validation-Passed"),
        ("id", "absent,absent,,US,TN-Validation-Passed"),
    ] {
        let phone = Phone::new(node.sip, "+4930111222", "+14155550100", Codec::Pcmu, 440.0);
        phone.invite(1, &format!("{assertions}Privacy: {privacy}\r\n"));
        for path in ["/voice", "/status"] {
            let form = application.expect(path);
            let values = names.map(|name| form.get(name).map_or("absent", String::as_str));
            assert_eq!(values.join(","), expected, "{path}");
            assert!(!form.contains_key("traceparent"), "spans are off");
        }
    }
}

#[test]
fn failed_application_leads_to_the_fallback_at_once() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let application = Application::start(&[]);
    let attributes = json!({
        "tandem.voice.url": application.url("/missing"),
        "tandem.wait.timeout": "1h", "tandem.wait.fallback": "room:echo",
    });
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));

    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.call();

    crate::failover::expect_echo(&mut caller);
}

/// A node whose number 100 has these pages, with `/voice` first, and a carrier for its `<Dial>`.
struct Dialling {
    node: Node,
    application: Application,
    carrier: ScriptedAgent,
    caller: Phone,
    _data: tempfile::TempDir,
}

impl Dialling {
    fn start(pages: &[(&str, &str)]) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        // Each dial leaves a port in quarantine.
        reserve_rtp_ports(data.path(), 2 * MEDIA_PORTS_PER_NODE);
        let node = Node::start(data.path(), &[]);
        let application = Application::start(pages);
        let carrier = ScriptedAgent::new();
        let trunk = json!({"address": carrier.address, "numbers": ["+4930999", "100"]});
        node.sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
        let attributes = json!({"tandem.voice.url": application.url("/voice")});
        node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
        let caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
        caller.invite(1, "");
        application.expect("/voice");
        Self {
            node,
            application,
            carrier,
            caller,
            _data: data,
        }
    }

    /// Gives the next INVITE this status, and returns its calling and its called number.
    fn respond(&self, status: u16) -> [String; 2] {
        let invite = self.carrier.expect("INVITE");
        let body = if status == 200 { SDP } else { "" };
        self.carrier.answer(&invite, status, "callee", body);
        self.carrier.expect("ACK");
        let parties = [invite.0.from(), invite.0.to()];
        parties.map(|party| party.expect("a party").uri().user_decoded().into_owned())
    }

    fn hang_up_callee(&self) {
        let callee = json!({"identity": "sip_+4930222"});
        in_only_room(&self.node, "RemoveParticipant", callee);
    }
}

#[test]
fn script_goes_on_after_each_dial() {
    let mut call = Dialling::start(&[
        (
            "/voice",
            r#"<Dial action="first" callerId="+15550100">+4930111</Dial>"#,
        ),
        (
            "/first",
            r#"<Dial action="second" callerId="+4930999">+4930222</Dial>"#,
        ),
        ("/second", "<Dial>+4930333</Dial>"),
    ]);

    // The trunk does not list the first caller id.
    assert_eq!(call.respond(486), ["100", "+4930111"]);
    assert_eq!(call.application.expect("/first")["DialCallStatus"], "busy");
    assert_eq!(call.respond(200), ["+4930999", "+4930222"]);
    call.caller.answered(1);
    call.hang_up_callee();
    assert_eq!(
        call.application.expect("/second")["DialCallStatus"],
        "completed"
    );
    assert_eq!(call.respond(200)[1], "+4930333");

    call.caller.bye();
    let is_last = |bye: &Message| bye.to().expect("To").uri().user_decoded() == "+4930333";
    while !is_last(&call.carrier.expect("BYE").0) {}
}

#[test]
fn caller_ends_with_its_last_callee() {
    let mut call = Dialling::start(&[("/voice", "<Dial>+4930222</Dial>")]);
    call.respond(200);
    call.caller.answered(1);

    call.hang_up_callee();

    let bye = call.caller.expect("BYE", is_bye);
    let text = String::from_utf8_lossy(bye.bytes());
    assert!(text.contains("other-party-hangup"), "{text}");
}

#[test]
fn answered_caller_hears_ringback_during_a_dial() {
    let verbs = "<Dial>+4930222</Dial><Dial>+4930333</Dial>";
    let mut call = Dialling::start(&[("/voice", verbs)]);
    call.respond(200);
    call.caller.answered(1);

    call.hang_up_callee();

    talk_until("the ringback", &mut [&mut call.caller], |phones| {
        phones[0].power(RINGBACK_HERTZ) > 1e6
    });
}

#[test]
fn script_dials_a_bounded_number() {
    let mut call = Dialling::start(&[("/voice", &"<Dial>+4930111</Dial>".repeat(60))]);
    for _ in 0..50 {
        call.respond(486);
    }
    let refusal = call.caller.expect_status(480);
    call.caller.acknowledge(&refusal, 1);
    assert!(
        String::from_utf8_lossy(refusal.header_by_text(b"Reason").expect("a reason"))
            .contains("too-many-dials")
    );
}

#[test]
fn tokens_in_urls_are_sealed() {
    const TOKEN: &str = "/0123456789abcdefgh";
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let application = Application::start(&[(TOKEN, "<Reject/>")]);
    let mut shown = node.sip_api(
        "CreateSIPDispatchRule",
        &rule("100", &json!({"tandem.voice.url": application.url(TOKEN)})),
    );
    assert_eq!(
        shown["attributes"]["tandem.voice.url"],
        application.url("/***")
    );

    // The URL is sent back as it was shown.
    shown["name"] = json!("renamed");
    let id = &shown["sip_dispatch_rule_id"];
    node.sip_api(
        "UpdateSIPDispatchRule",
        &json!({"sip_dispatch_rule_id": id, "replace": shown}),
    );
    node.sip_api(
        "UpdateSIPDispatchRule",
        &json!({"sip_dispatch_rule_id": id, "update": {"attributes": shown["attributes"]}}),
    );
    for method in ["RotateVaultKey", "ListHistory", "Export"] {
        let (status, answer) = node.post(
            &format!("/twirp/tandem.admin.v1.Admin/{method}"),
            &json!({}),
        );
        assert!(
            status == 200 && !answer.to_string().contains(TOKEN),
            "{method}: {answer}"
        );
    }
    assert_eq!(files_with(data.path(), TOKEN), [""; 0]);
    let caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.invite(1, "");
    application.expect(TOKEN);
}
