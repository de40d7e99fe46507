//! A PBX behind a trunk: it dials out through the node, reports a result in its BYE, and has its own music on hold.

use std::net::Ipv4Addr;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, talk_until};
use tempfile::TempDir;

use crate::hostile::{SDP, ScriptedAgent, ended};
use crate::reason;
use crate::receiver::Receiver;
use crate::route_attempts::set_in_order;
use crate::support::{Node, direct, write_node_config};

const OFFICE: &str = "+15105550100";
const DESK: &str = "+15105550101";
const DIALLED: &str = "+14155550122";
const STRANGER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 66);

fn start(sections: &str) -> (TempDir, Node) {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(data.path(), "", sections));
    (data, node)
}

fn create_trunk(node: &Node, method: &str, trunk: &Value) -> String {
    let created = node.sip_api(method, &json!({"trunk": trunk}));
    created["sip_trunk_id"].as_str().expect("an id").to_owned()
}

fn text(message: &Message) -> String {
    String::from_utf8_lossy(message.bytes()).into_owned()
}

/// A node whose PBX at 127.0.0.1 may dial numbers in the US, over a route set of two carriers.
struct Office {
    node: Node,
    carriers: [ScriptedAgent; 2],
    trunks: [String; 2],
    pbx_trunk: String,
    set: String,
    _data: TempDir,
}

impl Office {
    fn start() -> Self {
        let (data, node) = start("");
        let carriers = [ScriptedAgent::new(), ScriptedAgent::new()];
        let trunks = carriers.each_ref().map(|carrier| {
            let trunk = json!({"address": carrier.address, "numbers": [OFFICE, DESK], "profile": {"forwarding": "diversion"}});
            create_trunk(&node, "CreateSIPOutboundTrunk", &trunk)
        });
        let pbx =
            json!({"allowed_addresses": ["127.0.0.1"], "limits": {"allowed_destinations": ["US"]}});
        let office = Self {
            set: set_in_order(node.http, &trunks, &json!("30s")),
            pbx_trunk: create_trunk(&node, "CreateSIPInboundTrunk", &pbx),
            node,
            carriers,
            trunks,
            _data: data,
        };
        let (status, rule) = office.create_rule(&[&office.pbx_trunk]);
        assert_eq!(status, 200, "{rule}");
        office
    }

    fn create_rule(&self, trunks: &[&str]) -> (u16, Value) {
        let rule = json!({
            "trunk_ids": trunks,
            "rule": {"dispatch_rule_individual": {}},
            "attributes": {"tandem.route.forward": "number:dialled", "tandem.route.trunk": self.set},
        });
        let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
        self.node.post(path, &json!({"dispatch_rule": rule}))
    }

    fn dial(&self, caller: &str, number: &str) -> Phone {
        let pbx = Phone::new(self.node.sip, caller, number, Codec::Pcmu, 440.0);
        pbx.invite(1, "");
        pbx
    }

    /// Returns the final status for a caller at another address.
    fn dial_as_stranger(&self) -> u16 {
        let stranger = ScriptedAgent::at(STRANGER);
        let offer = ("Content-Type: application/sdp\r\n", SDP);
        stranger.request(self.node.sip, "INVITE", "", offer);
        let is_final = |message: &Message| message.status() >= 200;
        stranger
            .socket
            .expect("a final response", is_final)
            .status()
    }
}

#[test]
fn pbx_dials_through_a_route_set() {
    let office = Office::start();
    let [first, second] = &office.carriers;
    let mut pbx = office.dial(DESK, DIALLED);
    first.answer(&first.expect("INVITE"), 503, "failed", "");
    let invite = second.expect("INVITE");
    second.answer(&invite, 200, "answered", SDP);
    pbx.answered(1);

    let invite = text(&invite.0);
    assert!(
        invite.starts_with(&format!("INVITE sip:{DIALLED}@")),
        "{invite}"
    );
    assert!(invite.contains(&format!("<sip:{DESK}@")), "{invite}");
    assert!(!invite.contains("Diversion"), "{invite}");
    pbx.bye();
    second.expect("BYE");
}

#[test]
fn pbx_keeps_to_its_destinations_and_numbers() {
    let office = Office::start();
    for (number, code) in [
        ("+4930123456", "destination-not-allowed"),
        ("+19005550100", "premium-destination"),
    ] {
        let refusal = office.dial("101", number).expect_status(403);
        assert!(reason(&refusal).contains(code), "{}", reason(&refusal));
    }
    let _pbx = office.dial("+12025550199", DIALLED);
    let invite = text(&office.carriers[0].expect("INVITE").0);
    assert!(
        invite.starts_with(&format!("INVITE sip:{DIALLED}@")),
        "{invite}"
    );
    assert!(invite.contains(&format!("<sip:{OFFICE}@")), "{invite}");
    assert!(!invite.contains("12025550199"), "{invite}");
}

#[test]
fn stranger_cannot_dial_through() {
    let office = Office::start();
    let node = &office.node;
    let open = |number: &str, addresses: &[&str]| {
        let trunk = json!({"numbers": [number], "allowed_addresses": addresses});
        create_trunk(node, "CreateSIPInboundTrunk", &trunk)
    };
    for trunks in [
        &[][..],
        &[&*open("201", &[])],
        &[&*open("202", &["0.0.0.0/1", "128.0.0.0/1"])],
    ] {
        let (status, error) = office.create_rule(trunks);
        assert_eq!(status, 400, "{error}");
        assert!(error.to_string().contains("dialled number"), "{error}");
    }
    assert_eq!(office.dial_as_stranger(), 403);

    let update = json!({"allowed_addresses": {"add": ["0.0.0.0/0"]}});
    node.sip_api(
        "UpdateSIPInboundTrunk",
        &json!({"sip_trunk_id": office.pbx_trunk, "update": update}),
    );
    assert_eq!(office.dial_as_stranger(), 403);
    assert_eq!(ended(node, 2)["reason"], "open-relay");

    let _pbx = office.dial(DESK, DIALLED);
    let invite = text(&office.carriers[0].expect("INVITE").0);
    assert!(
        invite.starts_with(&format!("INVITE sip:{DIALLED}@")),
        "{invite}"
    );
}

#[test]
fn fields_of_a_bye_reach_record_and_webhook() {
    let receiver = Receiver::start();
    let (_data, node) = start(&format!(
        "[webhooks]\nurls = [\"{}\"]\ninclude_events = [\"call_ended\"]\n",
        receiver.url()
    ));
    let trunk = json!({"numbers": ["100"], "include_headers": "SIP_X_HEADERS", "headers_to_attributes": {"User-to-User": "uui"}});
    create_trunk(&node, "CreateSIPInboundTrunk", &trunk);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let pbx = ScriptedAgent::new();
    let offer = ("X-Step: menu\r\nContent-Type: application/sdp\r\n", SDP);
    pbx.request(node.sip, "INVITE", "", offer);
    let answer = pbx.expect_status(200);
    let tag = String::from_utf8_lossy(answer.to().expect("To").tag().expect("a tag")).into_owned();
    pbx.request(node.sip, "ACK", &tag, ("", ""));
    let fields = "X-Step: paid\r\nUser-to-User: 3432\r\nSubject: private\r\nX-Token: private\r\n";
    pbx.request(node.sip, "BYE", &tag, (fields, ""));

    for call in [receiver.next()["call"].clone(), ended(&node, 1)] {
        let attributes = &call["attributes"];
        assert_eq!(attributes["sip.h.x-step"], "menu", "{call}");
        assert_eq!(attributes["sip.bye.x-step"], "paid", "{call}");
        assert_eq!(attributes["uui"], "3432", "{call}");
        assert!(!attributes.to_string().contains("private"), "{call}");
    }
}

#[test]
fn late_music_on_hold_replaces_ours() {
    const MUSIC: f32 = 2500.0;
    let (_data, node) = start("");
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut pbx = Phone::new(node.sip, "pbx", "100", Codec::Pcmu, MUSIC);
    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    pbx.call();
    caller.call();
    pbx.hold(2, "sendonly");

    talk_until("our music plays", &mut [&mut caller], |phones| {
        phones[0].loudest() > 500
    });
    talk_until(
        "the music of the PBX plays",
        &mut [&mut caller, &mut pbx],
        |phones| phones[0].louder(MUSIC, 1700.0) > 20.0 && phones[0].power(MUSIC) > 100_000.0,
    );
}

#[test]
fn dry_run_of_a_pbx_has_the_plan_of_its_call() {
    let office = Office::start();
    for (number, verdict, status, reason) in [
        (DIALLED, "enter", 200, ""),
        ("911", "enter", 200, ""),
        (
            "+4930123456",
            "destination-not-allowed",
            403,
            "destination-not-allowed",
        ),
        (
            "+19005550100",
            "premium-destination",
            403,
            "premium-destination",
        ),
    ] {
        let request = json!({"from": DESK, "to": number, "source": "127.0.0.1"});
        let (_, explained) = office
            .node
            .post("/twirp/tandem.admin.v1.Admin/Explain", &request);
        let first = &explained["attempts"][0];
        assert_eq!(
            json!([
                explained["verdict"],
                explained["status"],
                first["trunk_id"],
                first["reason"]
            ]),
            json!([verdict, status, office.trunks[0], reason]),
        );
        let cause = explained["cause"].as_str().expect("a cause");
        assert_eq!(cause.contains("It is an emergency call"), number == "911");
    }
}

#[test]
fn emergency_call_of_a_pbx_passes_its_limits() {
    let office = Office::start();
    let limits = json!({"allowed_destinations": ["US"], "calls_per_day": 1});
    let update = json!({"sip_trunk_id": office.pbx_trunk, "update": {"limits": limits}});
    office.node.sip_api("UpdateSIPInboundTrunk", &update);
    let carrier = &office.carriers[0];
    let pbx = office.dial(DESK, DIALLED);
    carrier.answer(&carrier.expect("INVITE"), 486, "busy", "");
    pbx.expect_status(486);
    for number in [DIALLED, "999"] {
        office.dial(DESK, number).expect_status(403);
    }

    for (number, verdict, status) in [(DIALLED, "calls-per-day", 403), ("911", "enter", 200)] {
        let request = json!({"from": DESK, "to": number, "source": "127.0.0.1"});
        let (_, explained) = office
            .node
            .post("/twirp/tandem.admin.v1.Admin/Explain", &request);
        assert_eq!(
            json!([explained["verdict"], explained["status"]]),
            json!([verdict, status])
        );
    }

    let mut pbx = office.dial(DESK, "911");
    let invite = carrier.expect("INVITE");
    assert!(text(&invite.0).starts_with("INVITE sip:911@"));
    carrier.answer(&invite, 200, "answered", SDP);
    pbx.answered(1);

    // The same number is an ordinary one for a client of the API.
    let update = json!({"sip_trunk_id": office.trunks[0], "update": {"limits": {"allowed_destinations": ["DE"]}}});
    office.node.sip_api("UpdateSIPOutboundTrunk", &update);
    let request =
        json!({"sip_trunk_id": office.trunks[0], "sip_call_to": "911", "room_name": "meeting"});
    let (_, error) = office.node.post(crate::toll_fraud::CREATE, &request);
    assert_eq!(
        error["meta"]["reason"], "destination-not-allowed",
        "{error}"
    );
}
