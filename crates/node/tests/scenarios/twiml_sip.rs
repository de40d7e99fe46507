//! TwiML applications between SIP systems: the fields `Sip…` and `DialSip…`, and `<Refer>`.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{HeaderName, Method};
use tandem_test_kit::{Phone, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::copies;
use crate::hostile::{SDP, ScriptedAgent, ended, notices};
use crate::support::{Node, twirp_write};
use crate::twiml::{Application, rule};
use crate::unusual::text;

const REFER: &str =
    r#"<Refer action="result"><Sip>sip:4711@pbx.test?User-to-User=0a;encoding=hex</Sip></Refer>"#;
const REFER_FIELDS: [&str; 3] = [
    "ReferCallStatus",
    "ReferSipResponseCode",
    "NotifySipResponseCode",
];

/// A node whose number 100 leads to the page `/voice`.
struct Site {
    node: Node,
    application: Application,
    _data: tempfile::TempDir,
}

impl Site {
    fn start(pages: &[(&str, &str)]) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        let node = Node::start(data.path(), &[]);
        let application = Application::start(pages);
        node.sip_api("CreateSIPDispatchRule", &voice_rule(&application));
        Self {
            node,
            application,
            _data: data,
        }
    }

    fn phone(&self) -> Phone {
        Phone::new(self.node.sip, "+4930111", "100", Codec::Pcmu, 440.0)
    }

    fn call(&self) -> Phone {
        let mut phone = self.phone();
        phone.call();
        self.application.expect("/voice");
        phone
    }
}

fn voice_rule(application: &Application) -> Value {
    rule(
        "100",
        &json!({"tandem.voice.url": application.url("/voice")}),
    )
}

/// The values of these fields, with `-` for a missing one.
fn values(form: &BTreeMap<String, String>, names: &[&str]) -> String {
    let values = names
        .iter()
        .map(|name| form.get(*name).map_or("-", String::as_str));
    Vec::from_iter(values).join(" ")
}

fn refer_result(application: &Application) -> String {
    values(&application.expect("/result"), &REFER_FIELDS)
}

fn accept_bye(phone: &Phone) {
    phone.answer_ok(&phone.expect("BYE", |message| {
        message.is_request() && message.method() == Method::Bye
    }));
}

#[test]
fn voice_url_gets_sip_fields() {
    let site = Site::start(&[("/voice", "<Reject/>")]);
    let names = [
        "SipHeader_User-to-User",
        "SipHeader_Subject",
        "SipDomain",
        "SipSourceIp",
        "SipUsername",
    ];

    for (privacy, source) in [("none", "127.0.0.1"), ("id", "-")] {
        let phone = site.phone();
        phone.invite(
            1,
            &format!("User-To-User: 0a;encoding=hex\r\nSubject: a\r\nPrivacy: {privacy}\r\n"),
        );
        let form = site.application.expect("/voice");
        assert_eq!(
            values(&form, &names),
            format!("0a;encoding=hex - 127.0.0.1 {source} -")
        );
        // This phone's Call-ID has its number.
        let shown = (privacy == "none").then(|| phone.call_id());
        assert_eq!(form.get("SipCallId").map(String::as_str), shown);
    }
}

#[test]
fn action_of_refer_gets_each_result() {
    let site = Site::start(&[("/voice", REFER), ("/result", REFER)]);
    let phone = site.call();

    assert_eq!(
        phone.answer_refer("405 No"),
        "<sip:4711@pbx.test?User-to-User=0a%3Bencoding%3Dhex>"
    );
    assert_eq!(refer_result(&site.application), "failed 405 -");
    phone.answer_refer("202 Accepted");
    phone.notify(2, 486);
    assert_eq!(refer_result(&site.application), "busy 202 486");
    phone.follow_refer(3);
    assert_eq!(refer_result(&site.application), "in-progress 202 200");

    accept_bye(&phone);
    let record = ended(&site.node, 1);
    assert_eq!(record["reason"], "transferred");
    assert_eq!(notices(&record), ["refer-failed"]);
}

#[test]
fn caller_gives_up_while_the_target_rings() {
    let site = Site::start(&[("/voice", REFER), ("/result", "")]);
    let phone = site.call();

    phone.answer_refer("202 Accepted");
    phone.notify(2, 180);
    phone.bye();

    assert_eq!(refer_result(&site.application), "canceled 202 180");
    assert_eq!(ended(&site.node, 1)["transfers"][0]["status"], 487);
}

#[test]
fn refer_to_a_forbidden_number_is_not_sent() {
    let premium = r#"<Refer action="result"><Sip>sip:+19005550100@pbx.test</Sip></Refer>"#;
    let site = Site::start(&[("/voice", premium), ("/result", "<Hangup/>")]);
    let phone = site.call();

    assert_eq!(refer_result(&site.application), "failed - -");
    let request = phone.expect("a request", tandem_sip_proto::Message::is_request);
    assert_eq!(request.method(), Method::Bye);
    phone.answer_ok(&request);
    assert_eq!(
        notices(&ended(&site.node, 1)),
        ["premium-destination", "refer-failed"]
    );
}

#[test]
fn refer_goes_on_at_the_standby_of_a_killed_gateway() {
    let mut cluster = Cluster::start();
    let application = Application::start(&[("/voice", REFER), ("/result", REFER)]);
    let mut rule = voice_rule(&application);
    rule["dispatch_rule"]["rule"] = json!({"dispatchRuleDirect": {"roomName": "meeting"}});
    create_rule_everywhere(&cluster, &rule);
    let mut phone = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    phone.invite(1, "User-to-User: 0b\r\n");
    phone.answered(1);
    application.expect("/voice");
    phone.answer_refer("202 Accepted");
    phone.notify(2, 180);
    phone.expect_status(200);
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });
    // UpdateParticipant succeeds only when the standby has the present state.
    let change = json!({"room": "meeting", "identity": "sip_anna", "name": "copied"});
    twirp_write(
        cluster.http(0),
        "/twirp/livekit.RoomService/UpdateParticipant",
        &change,
    );

    cluster.kill(0);
    phone.follow_reinvite();
    phone.notify(3, 486);

    let form = application.expect("/result");
    assert_eq!(values(&form, &REFER_FIELDS), "busy 202 486");
    assert_eq!(
        values(&form, &["SipHeader_User-to-User", "SipCallId"]),
        format!("0b {}", phone.call_id())
    );
    phone.follow_refer(4);
    assert_eq!(refer_result(&application), "in-progress 202 200");
    accept_bye(&phone);
}

#[test]
fn sips_address_is_not_called_without_tls() {
    let pbx = ScriptedAgent::new();
    let dials = format!(
        "<Dial><Sip>sips:secret@{0}</Sip></Dial><Dial><Sip>sip:desk@{0}</Sip></Dial>",
        pbx.address
    );
    let site = Site::start(&[("/voice", &dials)]);
    let trunk = json!({"address": pbx.address, "numbers": ["100"]});
    site.node
        .sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
    let phone = site.phone();
    phone.invite(1, "");

    let invite = pbx.expect("INVITE");
    assert!(invite.0.request_uri().starts_with(b"sip:desk@"));
}

#[test]
fn action_of_dial_gets_the_final_response() {
    let pbx = ScriptedAgent::new();
    let dial = |action| {
        format!(
            r#"<Dial action="{action}"><Sip>sip:desk@{}?X-Case=7</Sip></Dial>"#,
            pbx.address
        )
    };
    let site = Site::start(&[
        ("/voice", &dial("first")),
        ("/first", &dial("second")),
        ("/second", ""),
    ]);
    let trunk = json!({"address": pbx.address, "numbers": ["100"]});
    site.node
        .sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
    let names = [
        "DialSipResponseCode",
        "DialSipHeader_X-Queue",
        "DialSipHeader_Server",
        "DialSipCallId",
    ];
    let respond = |status, body| {
        let invite = pbx.expect("INVITE");
        assert_eq!(invite.0.header_by_text(b"X-Case"), Some(&b"7"[..]));
        let lines = format!(
            "Contact: <sip:desk@{}>\r\nX-Queue: q{status}\r\nServer: a\r\n",
            pbx.address
        );
        pbx.answer_with(&invite, status, "desk", (&lines, body));
        pbx.expect("ACK");
        format!(
            "{status} q{status} - {}",
            text(&invite.0, HeaderName::CallId)
        )
    };
    let mut phone = site.phone();
    phone.invite(1, "");
    site.application.expect("/voice");

    let refusal = respond(404, "");
    assert_eq!(values(&site.application.expect("/first"), &names), refusal);
    let answer = respond(200, SDP);
    phone.answered(1);
    phone.bye();
    assert_eq!(values(&site.application.expect("/second"), &names), answer);
}
