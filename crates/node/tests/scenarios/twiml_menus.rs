//! Menus, conferences and voicemail by TwiML. The core of `tandem-twiml` tests their rules; these follow the audio.

use std::net::{TcpListener, UdpSocket};
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, Recogniser, talk, talk_until, until};

use crate::failover::expect_copies;
use crate::support::Node;
use crate::twiml::{Application, rule};

const ANNA_TONE: f32 = 440.0;
const BERT_TONE: f32 = 700.0;
const MENU: &str =
    r#"<Gather numDigits="1" action="/choice"><Say loop="0">Press one for sales.</Say></Gather>"#;

fn add_number(node: &Node, number: &str, url: &str) {
    let attributes = json!({"tandem.voice.url": url});
    node.sip_api("CreateSIPDispatchRule", &rule(number, &attributes));
}

fn call(node: &Node, number: &str, hertz: f32) -> Phone {
    let mut phone = Phone::new(node.sip, "anna", number, Codec::Pcmu, hertz);
    phone.call();
    phone
}

fn expect_speech(phone: &mut Phone) {
    phone.clear_audio();
    talk_until("the prompt", &mut [phone], |phones| {
        phones[0].loudest() > 1_000
    });
}

fn expect_conversation(anna: &mut Phone, bert: &mut Phone) {
    anna.clear_audio();
    bert.clear_audio();
    talk_until("they hear each other", &mut [anna, bert], |phones| {
        phones[0].power(BERT_TONE) > 1e6 && phones[1].power(ANNA_TONE) > 1e6
    });
}

#[test]
fn long_inline_document_serves_each_call() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/next", "<Gather timeout='600'/>")]);
    let node = Node::start(data.path(), &[]);
    let unknown = String::from_iter((0..6_000).map(|number| format!(" a{number}=''")));
    let next = application.url("/next");
    let twiml = format!("<Response><Redirect{unknown}>{next}</Redirect></Response>");
    node.sip_api(
        "CreateSIPDispatchRule",
        &rule("100", &json!({"tandem.voice.twiml": twiml})),
    );

    // A task parses the document for the first call, and the second call finds it in the cache.
    for _ in 0..2 {
        let anna = call(&node, "100", ANNA_TONE);
        application.expect("/next");
        anna.bye();
    }
}

#[test]
fn menu_goes_on_after_a_crash() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/voice", MENU), ("/choice", "")]);
    let node = Node::start(data.path(), &[]);
    add_number(&node, "100", &application.url("/voice"));
    let mut anna = call(&node, "100", ANNA_TONE);
    application.expect("/voice");
    expect_speech(&mut anna);
    expect_copies(node.http, "owner", 1);

    drop(node);
    let _node = Node::start(data.path(), &[]);
    anna.follow_reinvite();
    expect_speech(&mut anna);
    anna.dial("1");

    assert_eq!(application.expect("/choice")["Digits"], "1");
}

#[test]
fn conference_ends_with_its_moderator() {
    let data = tempfile::tempdir().expect("a folder");
    let guest = r#"<Dial action="/after"><Conference waitUrl="" beep="false" statusCallback="/event">a</Conference></Dial>"#;
    let moderator =
        r#"<Dial><Conference beep="false" endConferenceOnExit="true">a</Conference></Dial>"#;
    let pages = [
        ("/guest", guest),
        ("/moderator", moderator),
        ("/event", ""),
        ("/after", ""),
    ];
    let application = Application::start(&pages);
    let node = Node::start(data.path(), &[]);
    add_number(&node, "100", &application.url("/guest"));
    add_number(&node, "200", &application.url("/moderator"));

    // Both call from one number.
    let mut anna = call(&node, "100", ANNA_TONE);
    application.expect("/guest");
    let mut bert = call(&node, "200", BERT_TONE);
    application.expect("/moderator");
    assert_eq!(
        application.expect("/event")["StatusCallbackEvent"],
        "conference-start"
    );
    expect_conversation(&mut anna, &mut bert);
    bert.bye();

    anna.expect("BYE", |message| message.method() == Method::Bye);
    let last = application.next_two();
    assert_eq!(last["/after"]["DialCallStatus"], "answered");
    assert_eq!(last["/event"]["StatusCallbackEvent"], "conference-end");
}

#[test]
fn voicemail_is_reported_after_a_hangup() {
    let data = tempfile::tempdir().expect("a folder");
    let record = r#"<Record action="/left" playBeep="false" recordingStatusCallback="/file"
                            recordingStatusCallbackEvent="in-progress completed"/>"#;
    let application = Application::start(&[("/voice", record), ("/left", ""), ("/file", "")]);
    let node = Node::start(data.path(), &[]);
    add_number(&node, "100", &application.url("/voice"));
    let anna = call(&node, "100", ANNA_TONE);
    application.expect("/voice");
    assert_eq!(
        application.expect("/file")["RecordingStatus"],
        "in-progress"
    );

    anna.bye();

    let last = application.next_two();
    assert_eq!(last["/left"]["Digits"], "hangup");
    assert_eq!(last["/left"]["CallStatus"], "completed");
    assert_eq!(last["/file"]["RecordingStatus"], "completed");
    assert_eq!(last["/file"]["RecordingUrl"], last["/left"]["RecordingUrl"]);
}

#[test]
fn fallback_url_replaces_a_failed_one() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/spare", MENU)]);
    let node = Node::start(data.path(), &[]);
    let attributes = json!({
        "tandem.voice.url": application.url("/missing"), "tandem.voice.fallback_url": application.url("/spare"),
    });
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));

    expect_speech(&mut call(&node, "100", ANNA_TONE));

    application.expect("/missing");
    assert_eq!(application.expect("/spare")["ErrorCode"], "11200");
    crate::waiting::expect_notice(node.http, "voice-url-failed");
}

#[test]
fn caller_gives_up_on_a_hanging_voice_url() {
    let data = tempfile::tempdir().expect("a folder");
    let server = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}/slow", server.local_addr().expect("an address"));
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    add_number(&node, "100", &url);

    let mut phone = call(&node, "100", ANNA_TONE);
    let _request = server.accept().expect("a connection");
    // A caller who leaves within three seconds has not given up on the application.
    talk(&mut [&mut phone], Duration::from_millis(3_200));
    phone.bye();

    let ended = crate::waiting::expect_application_failure(node.http, "voice-url-failed");
    assert_eq!(ended["application_failures"][0]["url"], url);
}

#[test]
fn failed_status_callback_is_repeated() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[]);
    let node = Node::start(data.path(), &[]);
    let attributes = json!({
        "tandem.voice.twiml": "<Response><Reject/></Response>", "tandem.voice.status_url": application.url("/missing"),
    });
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));

    Phone::new(node.sip, "anna", "100", Codec::Pcmu, ANNA_TONE).invite(1, "");

    assert_eq!(
        application.expect("/missing"),
        application.expect("/missing")
    );
}

#[test]
fn final_status_callback_outlives_an_outage_and_a_crash() {
    let data = tempfile::tempdir().expect("a folder");
    let server = crate::routing::server::Server::start();
    let node = Node::start(data.path(), &[]);
    let attributes = json!({"tandem.voice.twiml": "<Response><Reject/></Response>", "tandem.voice.status_url": server.url()});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    Phone::new(node.sip, "anna", "100", Codec::Pcmu, ANNA_TONE).invite(1, "");
    server.next().respond(503, "");
    let unanswered = server.next();

    drop(node);
    let node = Node::start(data.path(), &[]);

    let asked = server.next();
    assert_eq!(asked.body, unanswered.body);
    let fields = Vec::from_iter(form_urlencoded::parse(asked.body.as_bytes()).into_owned());
    let signature = tandem_twiml::signature("secret", &server.url(), &fields);
    assert_eq!(asked.headers["x-twilio-signature"], signature);
    asked.respond(204, "");
    let events = until("the callback is delivered", || {
        let (_, mut list) = node.post("/twirp/tandem.admin.v1.Admin/ListWebhookEvents", &json!({}));
        Some(list["events"].take()).filter(|events| events[0]["state"] == "delivered")
    });
    assert_eq!(events.as_array().map(Vec::len), Some(1));
    assert!(!server.has_request());
}

#[test]
fn failed_final_status_callback_is_named_and_resent() {
    let data = tempfile::tempdir().expect("a folder");
    let server = crate::routing::server::Server::start();
    let node = Node::start(data.path(), &[]);
    let attributes = json!({"tandem.voice.twiml": "<Response><Reject/></Response>", "tandem.voice.status_url": server.url()});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    Phone::new(node.sip, "anna", "100", Codec::Pcmu, ANNA_TONE).invite(1, "");
    server.next().respond(404, "");
    let failed = json!({"filter": {"state": "failed"}});
    let admin = |method| {
        node.post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), &failed)
            .1
    };
    let list = until("the callback has failed", || {
        Some(admin("ListWebhookEvents")).filter(|list| list["events"][0]["state"] == "failed")
    });
    let shown = list["failing_receivers"][0]["url"].as_str().expect("a URL");
    assert!(
        shown.starts_with("http://") && server.url().starts_with(shown),
        "{shown}"
    );

    assert_eq!(admin("ResendWebhookEvents")["queued"], 1);
    server.next().respond(204, "");
}

#[test]
fn spoken_answer_is_asked_again_after_a_crash_and_never_kept() {
    let data = tempfile::tempdir().expect("a folder");
    let recogniser = Recogniser::start();
    let options = ["--transcription-url", recogniser.url()];
    let question = |action: &str| {
        format!("<Gather input='speech' speechTimeout='auto' timeout='60' action='{action}'/>")
    };
    let application = Application::start(&[
        ("/voice", question("/rhubarb?rhubarb=1").as_str()),
        ("/rhubarb", "<Say>You have said &rhubarb;</Say>"),
    ]);
    let node = Node::start(data.path(), &options);
    add_number(&node, "100", &application.url("/voice"));
    let mut anna = call(&node, "100", ANNA_TONE);
    application.expect("/voice");
    let _unanswered = recogniser.hear(&mut anna);
    expect_copies(node.http, "owner", 1);

    drop(node);
    let node = Node::start(data.path(), &options);
    anna.follow_reinvite();
    // The recogniser responds to the later utterance first.
    let first = recogniser.hear(&mut anna);
    recogniser.hear(&mut anna).answer("please");
    first.answer("Rhubarb");

    assert_eq!(
        application.expect("/rhubarb")["SpeechResult"],
        "Rhubarb please"
    );
    let record = crate::waiting::expect_application_failure(node.http, "twiml-invalid");
    let (_, trace) = node.post(
        "/twirp/tandem.admin.v1.Admin/TraceCall",
        &json!({"call": record["call_id"]}),
    );
    let kept = format!("{record} {trace}");
    assert!(
        kept.contains("transcription") && !kept.contains("hubarb"),
        "{kept}"
    );
}

#[test]
fn busy_recogniser_is_asked_again_and_a_hum_is_no_answer() {
    let data = tempfile::tempdir().expect("a folder");
    let recogniser = Recogniser::start();
    let question = "<Gather input='speech' speechTimeout='auto' timeout='60' action='/said'/>";
    let application = Application::start(&[("/voice", question), ("/said", "")]);
    let node = Node::start(data.path(), &["--transcription-url", recogniser.url()]);
    add_number(&node, "100", &application.url("/voice"));
    let mut anna = call(&node, "100", ANNA_TONE);
    application.expect("/voice");

    let first = recogniser.hear(&mut anna);
    let refused_at = Instant::now();
    first.refuse_for(Duration::from_secs(1));
    recogniser.request().respond(503, "");
    assert!(refused_at.elapsed() >= Duration::from_secs(1));
    recogniser.request().answer("Thank you.");
    recogniser.hear(&mut anna).answer("Sales");

    assert_eq!(application.expect("/said")["SpeechResult"], "Sales");
}

#[test]
fn callee_hides_the_words_of_its_caller() {
    let data = tempfile::tempdir().expect("a folder");
    let recogniser = Recogniser::start();
    let question = "<Gather input='speech' speechTimeout='auto' timeout='60' action='/said'/>";
    let dial = "<Dial><Number statusCallback='/rhubarb' statusCallbackEvent='initiated'>+14155550122</Number></Dial>";
    let application = Application::start(&[("/voice", question), ("/said", dial)]);
    let node = Node::start(data.path(), &["--transcription-url", recogniser.url()]);
    let carrier = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let address = carrier.local_addr().expect("an address").to_string();
    let trunk = node.sip_api(
        "CreateSIPOutboundTrunk",
        &json!({"trunk": {"address": address, "numbers": ["+14155550100"]}}),
    );
    let attributes = json!({"tandem.voice.url": application.url("/voice"), "tandem.voice.trunk": trunk["sip_trunk_id"]});
    node.sip_api("CreateSIPDispatchRule", &rule("100", &attributes));

    let mut anna = call(&node, "100", ANNA_TONE);
    recogniser.hear(&mut anna).answer("Rhubarb");

    application.next_two();
    let callee = crate::twiml::id_of(&json!(application.expect("/rhubarb")["CallSid"]));
    let trace = until("the callback is in the timeline", || {
        let (_, trace) = node.post(
            "/twirp/tandem.admin.v1.Admin/TraceCall",
            &json!({"call": callee}),
        );
        Some(trace.to_string()).filter(|trace| trace.contains("status-callback"))
    });
    assert!(!trace.contains("hubarb"), "{trace}");
}
