//! The inheritance of a second leg from the first: header fields, early media, and the cause of its end.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, RtpPeer, SipSocket, response, until};
use tempfile::TempDir;

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::expect_copies;
use crate::registrar::await_gateways;
use crate::registrar::client::Client;
use crate::route_attempts::set_in_order;
use crate::routing::server::Server;
use crate::support::{Node, post_without_reading, read_response, twirp_write};
use crate::trunk_monitoring::{scripted_carrier, senders};

const CONTEXT: &str = "User-to-User: 00a1b2;encoding=hex\r\nX-Case: 7\r\nSubject: private\r\n\
                       P-Asserted-Identity: <sip:+14155550999@pbx>\r\n";
const CALLER: &str = "+14155550111";
const CALLER_HERTZ: f32 = 440.0;
const CALLEE_HERTZ: f32 = 1000.0;

/// One way in which a call gets a second leg.
struct Way {
    name: &'static str,
    /// The file under `gateway/src/call` that asks for the leg.
    source: &'static str,
    /// The rule's attributes, after `tandem.`. `TRUNK` stands for the id of the outbound trunk.
    attributes: &'static [(&'static str, &'static str)],
    step: Step,
    /// Whether the callee is the account's phone, and not the contact centre.
    calls_phone: bool,
    has_early_media: bool,
}

/// The step that leads to the second leg, after the caller's INVITE.
#[derive(Clone, Copy, PartialEq)]
enum Step {
    Nothing,
    PhoneRedirects,
    PhoneRefers,
    CallerRefers,
    ApiTransfers,
}

const FORWARD: Way = Way {
    name: "forwarding",
    source: "ringing/mod.rs",
    attributes: &[
        ("route.forward", "number:+14155550122"),
        ("route.trunk", "TRUNK"),
    ],
    step: Step::Nothing,
    calls_phone: false,
    has_early_media: true,
};
const RING: Way = Way {
    name: "ringing",
    attributes: &[("ring.accounts", "bot")],
    calls_phone: true,
    has_early_media: false,
    ..FORWARD
};
const DIAL: Way = Way {
    name: "Dial",
    source: "ringing/dial.rs",
    attributes: &[
        (
            "voice.twiml",
            "<Response><Dial>+14155550122</Dial></Response>",
        ),
        ("voice.trunk", "TRUNK"),
    ],
    ..FORWARD
};
const WAIT: Way = Way {
    name: "fallback of a wait to a number",
    source: "wait/fallback_call.rs",
    attributes: &[
        ("wait.timeout", "1s"),
        ("wait.fallback", "number:+14155550122"),
        ("wait.trunk", "TRUNK"),
    ],
    ..FORWARD
};
const WAYS: [Way; 11] = [
    FORWARD,
    RING,
    DIAL,
    WAIT,
    Way {
        name: "forwarding to the dialled number",
        attributes: &[
            ("route.forward", "number:dialled"),
            ("route.trunk", "TRUNK"),
        ],
        ..FORWARD
    },
    Way {
        name: "fallback of ringing",
        attributes: &[
            ("ring.accounts", "away"),
            ("ring.fallback", "number:+14155550122"),
            ("ring.trunk", "TRUNK"),
        ],
        ..FORWARD
    },
    Way {
        name: "fallback of a wait to an account",
        attributes: &[("wait.timeout", "1s"), ("wait.fallback", "account:bot")],
        ..RING
    },
    Way {
        name: "302 of a phone",
        source: "ringing/callees.rs",
        attributes: RING.attributes,
        step: Step::PhoneRedirects,
        ..FORWARD
    },
    Way {
        name: "REFER of an account",
        source: "ringing/transfer.rs",
        step: Step::PhoneRefers,
        calls_phone: false,
        ..RING
    },
    Way {
        name: "REFER of a trunk",
        source: "transfer/refer_in.rs",
        attributes: &[],
        step: Step::CallerRefers,
        calls_phone: false,
        has_early_media: false,
    },
    Way {
        name: "transfer to an account",
        source: "ringing/transfer.rs",
        attributes: &[],
        step: Step::ApiTransfers,
        ..RING
    },
];

/// A SIP peer with one call.
struct Peer {
    sip: SipSocket,
    rtp: RtpPeer,
    node: SocketAddr,
    /// From, To and Call-ID of its requests.
    dialog: String,
}

impl Peer {
    fn new(sip: SipSocket, node: SocketAddr, hertz: f32) -> Self {
        Self {
            sip,
            rtp: RtpPeer::bind(Ipv4Addr::LOCALHOST, Codec::Pcmu, hertz),
            node,
            dialog: String::new(),
        }
    }

    fn set_dialog(&mut self, from: &str, to: &str, call_id: &str) {
        self.dialog = format!("From: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\n");
    }

    fn contact(&self) -> String {
        format!("Contact: <sip:peer@{}>\r\n", self.sip.address())
    }

    fn with_sdp(&self, head: &str) -> String {
        let port = self.rtp.address().port();
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
        );
        let fields = format!(
            "Content-Type: application/sdp\r\nContent-Length: {}",
            sdp.len()
        );
        head.replace("Content-Length: 0", &fields) + &sdp
    }

    fn request(&self, method: &str, cseq: u32, lines: &str) -> String {
        let own = self.sip.address();
        // A CANCEL has the branch of its INVITE (RFC 3261 §9.1).
        let branch = format!(
            "{}-{cseq}-{}",
            own.port(),
            method.replace("CANCEL", "INVITE")
        );
        format!(
            "{method} sip:+14155550100@{} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{branch}\r\nMax-Forwards: 70\r\n\
             {}CSeq: {cseq} {method}\r\n{}{lines}Content-Length: 0\r\n\r\n",
            self.node,
            self.dialog,
            self.contact(),
        )
    }

    fn send(&self, method: &str, cseq: u32, lines: &str) {
        self.sip.send(self.request(method, cseq, lines), self.node);
    }

    fn invite(&mut self, lines: &str) {
        let from = format!("<sip:{CALLER}@pbx>;tag=a");
        let call_id = self.sip.address().port().to_string();
        self.set_dialog(&from, "<sip:+14155550100@tandem>", &call_id);
        let invite = self.with_sdp(&self.request("INVITE", 1, lines));
        self.sip.send(invite, self.node);
    }

    /// The next response to its INVITE with at least this status.
    fn expect_response(&self, least: u16) -> Message {
        self.sip.expect("a response", |message| {
            message.status() >= least && field(message, "CSeq").ends_with("INVITE")
        })
    }

    fn acknowledge_answer(&mut self) {
        let answer = self.expect_response(200);
        assert_eq!(answer.status(), 200, "{}", field(&answer, "Reason"));
        let [from, to, call_id] = ["From", "To", "Call-ID"].map(|name| field(&answer, name));
        self.set_dialog(&from, &to, &call_id);
        self.send("ACK", 1, "");
    }

    fn expect(&self, method: &str) -> Message {
        self.sip.expect(method, |message| {
            message.is_request() && message.method().as_bytes() == method.as_bytes()
        })
    }

    fn respond(&self, invite: &Message, status: &str, lines: &str) {
        self.sip
            .send(response(invite, status, ";tag=b", lines), self.node);
    }

    fn respond_with_sdp(&self, invite: &Message, status: &str) {
        let head = response(invite, status, ";tag=b", &self.contact());
        self.sip.send(self.with_sdp(&head), self.node);
    }

    fn answer(&mut self, invite: &Message) {
        self.respond_with_sdp(invite, "200 OK");
        let [from, to, call_id] = ["To", "From", "Call-ID"].map(|name| field(invite, name));
        self.set_dialog(&format!("{from};tag=b"), &to, &call_id);
        self.expect("ACK");
    }
}

/// A node between a caller, a contact centre and the phone of the account `bot`.
struct Office {
    node: Node,
    caller: Peer,
    centre: Peer,
    phone: Peer,
    inbound_trunk: Value,
    data: TempDir,
}

impl Office {
    /// `rule` has further fields of the rule.
    fn start(way: &Way, mut rule: Value) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        // A caller whose rule names no destination would never be answered.
        let flags: &[&str] = match way.attributes {
            [] => &["--answer", "at-once"],
            _ => &[],
        };
        let node = Node::start(data.path(), flags);
        let centre = Peer::new(SipSocket::localhost(), node.sip, CALLEE_HERTZ);
        let trunk =
            json!({"address": centre.sip.address().to_string(), "numbers": ["+14155550100"]});
        let trunk = node.sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
        let trunk = trunk["sip_trunk_id"].as_str().expect("an id");
        let inbound = json!({"numbers": ["+14155550100"], "allowed_addresses": ["127.0.0.1"], "refer_trunk_id": trunk});
        let inbound = node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": inbound }));
        let mut phone = Client::new(node.sip, "bot");
        for user in ["bot", "away"] {
            let account =
                json!({"user": user, "password": phone.password, "outbound_trunk_id": trunk});
            let path = "/twirp/tandem.admin.v1.Admin/CreateSIPAccount";
            twirp_write(node.http, path, &json!({ "account": account }));
        }
        assert_eq!(phone.register(), 200);
        rule["rule"] = json!({"dispatchRuleDirect": {"roomName": "meeting"}});
        rule["trunk_ids"] = json!([inbound["sip_trunk_id"]]);
        for (name, value) in way.attributes {
            rule["attributes"][format!("tandem.{name}")] = value.replace("TRUNK", trunk).into();
        }
        node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));
        Self {
            caller: Peer::new(SipSocket::localhost(), node.sip, CALLER_HERTZ),
            centre,
            phone: Peer::new(phone.into_socket(), node.sip, CALLEE_HERTZ),
            inbound_trunk: inbound["sip_trunk_id"].clone(),
            node,
            data,
        }
    }

    /// Calls with these header lines, and returns the INVITE to the contact centre.
    fn forward(&mut self, lines: &str) -> Message {
        self.caller.invite(lines);
        self.centre.expect("INVITE")
    }
}

fn passing(names: &str) -> Value {
    json!({"attributes": {"tandem.headers.pass": names}, "headers": {"X-Rule": "main"}})
}

/// The values of all fields with this name.
fn field(message: &Message, name: &str) -> String {
    let values: Vec<_> = message
        .all_headers()
        .filter(|(own, _)| own.eq_ignore_ascii_case(name.as_bytes()))
        .map(|(_, value)| String::from_utf8_lossy(value))
        .collect();
    values.join(" | ")
}

fn media_address(message: &Message) -> SocketAddr {
    let sdp = String::from_utf8_lossy(message.body());
    let (_, media) = sdp.split_once("m=audio ").expect("a stream");
    let (port, _) = media.split_once(' ').expect("a port");
    (Ipv4Addr::LOCALHOST, port.parse::<u16>().expect("a port")).into()
}

fn check_way(way: &Way) {
    println!("{}", way.name);
    let mut office = Office::start(way, passing("User-to-User,X-*"));
    let Office {
        caller,
        phone,
        centre,
        node,
        ..
    } = &mut office;
    let refer_to = format!("Refer-To: <sip:+14155550122@{}?X-Case=8>\r\n", node.sip);
    let mut transfer = None;
    caller.invite(CONTEXT);
    match way.step {
        Step::Nothing => {}
        Step::PhoneRedirects => {
            let contact = "Contact: <sip:+14155550122@pbx>\r\n";
            phone.respond(&phone.expect("INVITE"), "302 Moved Temporarily", contact);
        }
        Step::PhoneRefers => {
            phone.answer(&phone.expect("INVITE"));
            caller.acknowledge_answer();
            phone.send("REFER", 2, &refer_to);
            phone.expect("NOTIFY");
            phone.send("BYE", 3, "");
        }
        Step::CallerRefers => {
            caller.acknowledge_answer();
            caller.send("REFER", 2, &refer_to);
        }
        Step::ApiTransfers => {
            caller.acknowledge_answer();
            let body = json!({"room_name": "meeting", "participant_identity": format!("sip_{CALLER}"), "transfer_to": "bot"});
            let path = "/twirp/livekit.SIP/TransferSIPParticipant";
            transfer = Some(post_without_reading(node.http, path, &body).expect("sent"));
        }
    }
    let callee = if way.calls_phone { phone } else { centre };
    let invite = callee.expect("INVITE");
    let is_referred = matches!(way.step, Step::PhoneRefers | Step::CallerRefers);
    let case = if is_referred { "8" } else { "7" };
    assert_eq!(
        ["User-to-User", "X-Case", "X-Rule", "Subject"].map(|name| field(&invite, name)),
        ["00a1b2;encoding=hex", case, "main", ""]
    );
    if way.has_early_media {
        callee.respond_with_sdp(&invite, "183 Session Progress");
        assert_eq!(caller.expect_response(181).status(), 183);
    }
    callee.answer(&invite);
    match way.step {
        Step::Nothing | Step::PhoneRedirects => caller.acknowledge_answer(),
        Step::PhoneRefers => {}
        // The target has taken the caller's place, so no other leg is left.
        Step::CallerRefers => return,
        Step::ApiTransfers => {
            let (status, outcome) = read_response(transfer.expect("requested")).expect("read");
            assert_eq!(status, 200, "{outcome}");
        }
    }
    callee.send("BYE", 2, "Reason: Q.850;cause=31;text=\"+14155550122\"\r\n");
    let reasons = field(&caller.expect("BYE"), "Reason");
    assert!(
        reasons.starts_with("SIP;cause=200;") && reasons.ends_with("| Q.850;cause=31"),
        "{reasons}"
    );
}

#[test]
fn every_way_inherits() {
    WAYS.iter().for_each(check_way);
}

/// A new way to make a second leg fails this test until it has a row in `WAYS`.
#[test]
fn every_way_is_listed() {
    let files_with = |pattern: &str| -> BTreeSet<String> {
        let found = std::process::Command::new("grep")
            .args(["-rlE", "--exclude=*_tests.rs", pattern, "."])
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../calls/gateway/src"))
            .output()
            .expect("grep runs");
        String::from_utf8_lossy(&found.stdout)
            .lines()
            .map(|path| path.trim_start_matches("./call/").to_owned())
            .collect()
    };
    assert_eq!(
        files_with(r"\binheritance: "),
        ["second_leg.rs".to_owned()].into(),
        "only second_leg.rs may build the request for a call"
    );
    assert_eq!(
        files_with(r"second_leg::request\(|Callees::of\("),
        WAYS.iter().map(|way| way.source.to_owned()).collect()
    );
}

#[test]
fn only_named_and_harmless_fields_pass() {
    let mut office = Office::start(&FORWARD, json!({}));
    assert_eq!(field(&office.forward(CONTEXT), "X-Case"), "");

    let mut office = Office::start(&FORWARD, passing("*"));
    let invite = office.forward(&format!("X-Long: {}\r\n{CONTEXT}", "a".repeat(2100)));
    assert_eq!(
        ["Subject", "X-Long"].map(|name| field(&invite, name)),
        ["private", ""]
    );
    assert!(!String::from_utf8_lossy(invite.bytes()).contains("5550999"));
}

/// Lets the caller transfer itself to the account `bot` with this query, and returns the INVITE to the phone.
fn refer_to_phone(query: &str) -> (Office, Message) {
    let way = Way {
        attributes: &[],
        ..RING
    };
    let mut office = Office::start(&way, passing("User-to-User,X-*"));
    office.caller.invite(CONTEXT);
    office.caller.acknowledge_answer();
    let refer_to = format!("Refer-To: <sip:bot@accounts?{query}>\r\n");
    office.caller.send("REFER", 2, &refer_to);
    let invite = office.phone.expect("INVITE");
    (office, invite)
}

#[test]
fn repeated_field_of_refer_to_keeps_all_values() {
    let (_office, invite) = refer_to_phone("X-Case=8&x-case=9");
    assert_eq!(field(&invite, "X-Case"), "8,9");
}

#[test]
fn fields_of_refer_to_follow_a_forwarding() {
    let (office, invite) = refer_to_phone("X-Case=8");
    let contact = "Contact: <sip:+14155550122@pbx>\r\n";
    office
        .phone
        .respond(&invite, "302 Moved Temporarily", contact);
    let invite = office.centre.expect("INVITE");
    assert_eq!(
        ["User-to-User", "X-Case"].map(|name| field(&invite, name)),
        ["00a1b2;encoding=hex", "8"]
    );
}

#[test]
fn declined_waiting_caller_rings_the_next_account() {
    let way = Way {
        attributes: &[
            ("ring.accounts", "bot,away"),
            ("ring.strategy", "one"),
            ("wait.timeout", "1m"),
        ],
        ..RING
    };
    let mut office = Office::start(&way, json!({}));
    let mut colleague = Client::new(office.node.sip, "away");
    assert_eq!(colleague.register(), 200);
    let mut colleague = Peer::new(colleague.into_socket(), office.node.sip, CALLEE_HERTZ);
    office.caller.invite("");

    let invite = office.phone.expect("INVITE");
    office.phone.respond(&invite, "603 Decline", "");

    let invite = colleague.expect("INVITE");
    colleague.answer(&invite);
    office.caller.acknowledge_answer();
}

#[test]
fn hidden_number_stays_hidden() {
    let mut office = Office::start(&FORWARD, passing("*"));
    let invite = office.forward(&format!("Privacy: id\r\nX-Ani: 4155550111\r\n{CONTEXT}"));
    assert_eq!(
        ["X-Case", "X-Ani", "Subject"].map(|name| field(&invite, name)),
        ["7", "", ""]
    );
}

#[test]
fn fields_of_caller_and_callback_survive_a_failover() {
    let server = Server::start();
    let mut rule = passing("X-*");
    rule["attributes"]["tandem.route.url"] = server.url().into();
    rule["attributes"]["tandem.route.timeout"] = "10s".into();
    let way = Way {
        attributes: &[],
        ..FORWARD
    };
    let Office {
        node,
        mut phone,
        data,
        ..
    } = Office::start(&way, rule);
    let mut caller = Phone::new(node.sip, CALLER, "+14155550100", Codec::Pcmu, CALLER_HERTZ);
    caller.invite(1, CONTEXT);
    server
        .next()
        .answer(&json!({"headers": {"x-rule": "gold"}}));
    caller.answered(1);
    expect_copies(node.http, "owner", 1);
    drop(node);

    let node = Node::start(data.path(), &[]);
    caller.follow_reinvite();
    let mut client = Client::new(node.sip, "away");
    assert_eq!(client.register(), 200);
    phone.sip = client.into_socket();
    until("the caller is back", || {
        let path = "/twirp/livekit.RoomService/ListParticipants";
        let (_, list) = node.post(path, &json!({"room": "meeting"}));
        (list["participants"][0]["attributes"]["sip.callStatus"] == "active").then_some(())
    });
    let body = json!({"room_name": "meeting", "participant_identity": format!("sip_{CALLER}"), "transfer_to": "away"});
    let path = "/twirp/livekit.SIP/TransferSIPParticipant";
    let _transfer = post_without_reading(node.http, path, &body).expect("sent");
    let invite = phone.expect("INVITE");
    assert_eq!(
        ["X-Case", "X-Rule"].map(|name| field(&invite, name)),
        ["7", "gold"]
    );
}

#[test]
fn caller_hears_the_announcement_and_is_not_heard() {
    let mut office = Office::start(&FORWARD, json!({}));
    let invite = office.forward("P-Early-Media: supported\r\n");
    let Office { caller, centre, .. } = &mut office;
    centre.respond_with_sdp(&invite, "183 Session Progress");
    let progress = caller.expect_response(181);
    assert_eq!(field(&progress, "P-Early-Media"), "sendonly");
    let talk = |caller: &mut Peer, centre: &mut Peer| {
        caller.rtp.clear_heard();
        centre.rtp.clear_heard();
        for _ in 0..20 {
            caller.rtp.send_tone(media_address(&progress));
            centre.rtp.send_tone(media_address(&invite));
            std::thread::sleep(Duration::from_millis(20));
            caller.rtp.listen();
            centre.rtp.listen();
        }
    };
    until("the caller hears the announcement", || {
        talk(caller, centre);
        assert!(
            centre
                .rtp
                .heard()
                .iter()
                .all(|sample| sample.unsigned_abs() < 100)
        );
        (caller.rtp.power(CALLEE_HERTZ) > 1e6).then_some(())
    });
    centre.answer(&invite);
    caller.acknowledge_answer();
    until("the callee hears the caller", || {
        talk(caller, centre);
        (centre.rtp.power(CALLER_HERTZ) > 1e6).then_some(())
    });
}

#[test]
fn rejection_keeps_its_cause_on_a_trunk_without_early_media() {
    let mut office = Office::start(&FORWARD, json!({}));
    let update = json!({"sip_trunk_id": office.inbound_trunk, "update": {"early_media": false}});
    office.node.sip_api("UpdateSIPInboundTrunk", &update);
    let invite = office.forward("");
    office
        .centre
        .respond_with_sdp(&invite, "183 Session Progress");
    office
        .centre
        .respond(&invite, "486 Busy Here", "Reason: Q.850 ;cause=17\r\n");
    let rejection = office.caller.expect_response(181);
    assert_eq!(
        field(&rejection, "Reason"),
        "SIP;cause=486;text=\"busy\" | Q.850;cause=17"
    );
}

#[test]
fn early_media_of_a_dial_answers_nobody() {
    let mut office = Office::start(&DIAL, json!({}));
    let invite = office.forward("");
    office
        .centre
        .respond_with_sdp(&invite, "183 Session Progress");
    assert_eq!(office.caller.expect_response(181).status(), 183);
    office
        .centre
        .respond(&invite, "410 Gone", "Reason: Q.850;cause=22\r\n");
    let reasons = field(&office.caller.expect_response(200), "Reason");
    assert!(reasons.ends_with("| Q.850;cause=22"), "{reasons}");
}

#[test]
fn cancel_keeps_its_reason() {
    const REASON: &str = "SIP;cause=200;text=\"Call completed elsewhere\", Q.850;cause=26";
    for way in [FORWARD, RING, DIAL, WAIT] {
        let mut office = Office::start(&way, json!({}));
        office.caller.invite("");
        let callee = if way.calls_phone {
            &office.phone
        } else {
            &office.centre
        };
        callee.respond(&callee.expect("INVITE"), "180 Ringing", "");
        office
            .caller
            .send("CANCEL", 1, &format!("Reason: {REASON}\r\n"));
        let cancel = callee.expect("CANCEL");
        assert_eq!(field(&cancel, "Reason"), REASON, "{}", way.name);
    }
}

#[test]
fn pbx_gets_the_announcement_and_the_cause_of_the_second_carrier() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let [mut pbx, first, mut second] = [CALLER_HERTZ, CALLEE_HERTZ, CALLEE_HERTZ]
        .map(|hertz| Peer::new(SipSocket::localhost(), node.sip, hertz));
    let trunks = [&first, &second].map(|carrier| {
        let trunk = json!({"address": carrier.sip.address().to_string(), "numbers": [CALLER]});
        let trunk = node.sip_api("CreateSIPOutboundTrunk", &json!({ "trunk": trunk }));
        trunk["sip_trunk_id"].as_str().expect("an id").to_owned()
    });
    let inbound = json!({"trunk": {"allowed_addresses": ["127.0.0.1"]}});
    let inbound = node.sip_api("CreateSIPInboundTrunk", &inbound);
    let set = set_in_order(node.http, &trunks, &json!("30s"));
    let rule = json!({
        "trunk_ids": [inbound["sip_trunk_id"]],
        "rule": {"dispatch_rule_individual": {}},
        "attributes": {"tandem.route.forward": "number:dialled", "tandem.route.trunk": set},
    });
    node.sip_api("CreateSIPDispatchRule", &json!({ "dispatch_rule": rule }));

    pbx.invite("");
    first.respond(&first.expect("INVITE"), "503 Service Unavailable", "");
    let invite = second.expect("INVITE");
    second.respond_with_sdp(&invite, "183 Session Progress");
    let progress = pbx.expect_response(181);
    assert_eq!(progress.status(), 183);
    until("the PBX hears the announcement", || {
        pbx.rtp.clear_heard();
        for _ in 0..20 {
            pbx.rtp.send_tone(media_address(&progress));
            second.rtp.send_tone(media_address(&invite));
            std::thread::sleep(Duration::from_millis(20));
            pbx.rtp.listen();
        }
        (pbx.rtp.power(CALLEE_HERTZ) > 1e6).then_some(())
    });

    second.respond(&invite, "404 Not Found", "Reason: Q.850;cause=22\r\n");
    let reasons = field(&pbx.expect_response(200), "Reason");
    assert!(reasons.ends_with("| Q.850;cause=22"), "{reasons}");
}

#[test]
fn target_of_a_phones_refer_leaves_from_the_gateway_of_the_room() {
    let cluster = Cluster::start();
    let carrier = scripted_carrier(false);
    let trunk = json!({"address": carrier.address, "numbers": ["+14155550100"]});
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    let trunk = twirp_write(cluster.http(0), path, &json!({"trunk": trunk}));
    let mut phone = Client::new(cluster.sip(2), "ann");
    let account = json!({"user": "ann", "password": phone.password, "outbound_trunk_id": trunk["sip_trunk_id"]});
    let path = "/twirp/tandem.admin.v1.Admin/CreateSIPAccount";
    twirp_write(cluster.http(0), path, &json!({"account": account}));
    let rule = json!({
        "rule": {"dispatchRuleDirect": {"roomName": "meeting"}},
        "attributes": {"tandem.ring.accounts": "ann"},
    });
    create_rule_everywhere(&cluster, &json!({"dispatch_rule": rule}));
    cluster.open_room(1, &json!({"name": "meeting"}));
    assert_eq!(phone.register(), 200);
    await_gateways(cluster.http(1), &[3]);

    let mut phone = Peer::new(phone.into_socket(), cluster.sip(2), CALLEE_HERTZ);
    let mut caller = Peer::new(SipSocket::localhost(), cluster.sip(1), CALLER_HERTZ);
    caller.invite("");
    let invite = phone.expect("INVITE");
    assert!(field(&invite, "Via").contains(&cluster.sip(2).to_string()));
    phone.answer(&invite);
    caller.acknowledge_answer();
    phone.send("REFER", 2, "Refer-To: <sip:+14155550122@pbx>\r\n");
    let sender = until("the target is called", || {
        senders(&carrier, "INVITE").first().copied()
    });
    assert_eq!(sender, cluster.ip(1));
}
