//! Several projects in one cluster.

mod all_projects_key;
mod application_faults;
mod catalog_budgets;
mod customer;
mod destinations;
mod dry_runs;
mod every_method;
mod failover;
mod inbound;
mod inner_media;
mod lending;
mod media;
mod operator;
mod sip_edge;
mod speech;

use std::net::TcpStream;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_test_kit::{Phone, talk, until};
use tempfile::TempDir;
use tungstenite::{Message, WebSocket};

use self::customer::{ADMIN, Customer, EXTENSION, ROOM, ROOMS, SIP, operate, text};
use crate::reason;
use crate::receiver::Receiver;
use crate::registrar::client::Client;
use crate::support::{Node, send_request, write_node_config};
use crate::toll_fraud::Carrier;

const ANNS_NUMBER: &str = "+15550100";
const BOBS_NUMBER: &str = "+15550200";
const SECTIONS: &str = "[sip.outbound]\nallowed_networks = [\"127.0.0.0/8\"]\n[webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n";

fn start() -> (TempDir, Node) {
    let data = tempfile::tempdir().expect("a folder");
    let file = write_node_config(data.path(), "", SECTIONS);
    // Most callers here send no audio, and must not be asked whether they are still there.
    let text = std::fs::read_to_string(&file).expect("written");
    std::fs::write(
        &file,
        text.replace("[rtp]\n", "[rtp]\ninitial_timeout = \"10m\"\n"),
    )
    .expect("written");
    (data, Node::serve(&file))
}

/// Ann and Bob, each with the usual objects.
fn two_customers(node: &Node, receiver: &Receiver) -> [Customer; 2] {
    [("mark-of-ann", ANNS_NUMBER), ("mark-of-bob", BOBS_NUMBER)].map(|(mark, number)| {
        let customer = Customer::create(node.http, mark, &json!({}));
        customer.furnish(number, &receiver.url());
        customer
    })
}

fn list_number(customer: &Customer, trunk: &Value) -> (u16, Value) {
    customer.ask(SIP, "CreateSIPInboundTrunk", &json!({"trunk": trunk}))
}

fn any_number() -> Value {
    json!({"allowed_addresses": ["127.0.0.1"]})
}

fn calls(customer: &Customer) -> Vec<Value> {
    let mut listed = customer.call(ADMIN, "ListCalls", &json!({}));
    serde_json::from_value(listed["calls"].take()).expect("a list")
}

/// The text of the first message that has a mark, which is an offer of a job.
fn offer(worker: &mut WebSocket<TcpStream>) -> String {
    until("a job is offered", || {
        let Message::Binary(octets) = worker.read().expect("a message") else {
            return None;
        };
        Some(String::from_utf8_lossy(&octets).into_owned()).filter(|text| text.contains("mark-of"))
    })
}

/// The `Reason` of the response that refuses a call.
fn refusal(phone: &Phone) -> String {
    phone.invite(1, "");
    reason(&phone.expect("a refusal", |message| {
        !message.is_request() && message.status() >= 400
    }))
}

#[test]
fn number_has_one_owner() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    let operator = Customer::operator(node.http);
    assert_eq!(
        list_number(&operator, &json!({"numbers": ["+4930111"]})).0,
        200
    );
    ann.change(&json!({"numbers": {"values": ["+4940*"]}}));

    for taken in [
        ANNS_NUMBER,
        "15550100",
        "+155501*",
        "+15550090..+15550109",
        "+4940123",
        "+4930*",
    ] {
        let (status, answer) = list_number(
            &bob,
            &json!({"numbers": [taken], "allowed_numbers": ["+1999"]}),
        );
        assert_eq!(
            (status, &answer["meta"]["field"]),
            (400, &json!("trunk.numbers")),
            "{taken}: {answer}"
        );
        assert!(!answer.to_string().contains(&ann.project), "{answer}");
    }
    let (_, answer) = list_number(&operator, &json!({"numbers": [ANNS_NUMBER]}));
    assert_eq!(answer["meta"]["conflicts_with"], ann.project);

    // Neither a trunk for all numbers nor a rule for all trunks takes the calls of others.
    assert_eq!(list_number(&bob, &any_number()).0, 200);
    ann.caller(node.sip, "first", ANNS_NUMBER, 440.0).call();
    refusal(&ann.caller(node.sip, "second", "+4940123", 440.0));
    refusal(&operator.caller(node.sip, "third", "+4930111", 440.0));
    assert_eq!(
        [&ann, &bob, &operator].map(|one| calls(one).len()),
        [2, 0, 1]
    );

    // The national form of a number is another number to the index, and takes no calls either.
    assert_eq!(
        list_number(
            &ann,
            &json!({"numbers": ["+14155550111"], "number_country": "US"})
        )
        .0,
        200
    );
    assert_eq!(
        list_number(&bob, &json!({"numbers": ["4155550111"]})).0,
        200
    );
    ann.caller(node.sip, "national", "4155550111", 440.0).call();
    assert_eq!([&ann, &bob].map(|one| calls(one).len()), [3, 0]);

    operate(node.http, "RequireReservations", &json!({"required": true}));
    assert_eq!(list_number(&ann, &json!({"numbers": ["+4950123"]})).0, 400);
    assert_eq!(list_number(&ann, &json!({"numbers": ["+4940123"]})).0, 200);
}

#[test]
fn worker_gets_only_the_jobs_of_its_project() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    let mut workers = [bob.worker(), ann.worker()];
    for (customer, number, worker) in [(&ann, ANNS_NUMBER, 1), (&bob, BOBS_NUMBER, 0)] {
        customer.caller(node.sip, "caller", number, 440.0).call();
        let offer = offer(&mut workers[worker]);
        assert!(offer.contains(customer.mark), "{offer}");
    }
}

#[test]
fn domain_selects_the_extension() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    ann.change(&json!({"domain": "Ann.example.com"}));
    let register = |domain: &str, password| {
        let mut phone = Client::new(node.sip, EXTENSION);
        phone.to = format!("<sip:{EXTENSION}@{domain}>");
        phone.password = password;
        phone.register()
    };
    let bobs_domain = format!("{}.sip.example.com", bob.project);
    assert_eq!(register("ann.example.com", "password-mark-of-ann"), 200);
    assert_eq!(register(&bobs_domain, "password-mark-of-ann"), 401);
    assert_eq!(register("sip.example.com", "password-mark-of-ann"), 401);
    assert_eq!(register(&bobs_domain, "password-mark-of-bob"), 200);

    let suggested = text(&bob.call(ADMIN, "ListSIPServer", &json!({}))["domain"]);
    assert_eq!(register(&suggested, "password-mark-of-bob"), 200);
}

#[test]
fn same_file_applies_in_two_projects() {
    let (_data, node) = start();
    let apply = |customer: &Customer, number: &str| {
        let objects = json!([
            {"inbound_trunk": {"sip_trunk_id": "main", "numbers": [number]}},
            {"dispatch_rule": {"sip_dispatch_rule_id": "desk", "trunk_ids": ["main"], "rule": {"dispatchRuleDirect": {"roomName": ROOM}}}},
        ]);
        customer.call(ADMIN, "Apply", &json!({"draft": {"objects": objects}}))
    };
    let [ann, bob] =
        ["mark-of-ann", "mark-of-bob"].map(|mark| Customer::create(node.http, mark, &json!({})));
    apply(&ann, ANNS_NUMBER);
    apply(&bob, BOBS_NUMBER);
    let trunks_of_rule = |customer: &Customer| {
        customer.call(SIP, "ListSIPDispatchRule", &json!({}))["items"][0]["trunk_ids"].take()
    };
    assert_eq!(trunks_of_rule(&ann), json!(["main"]));
    assert_eq!(
        trunks_of_rule(&bob),
        json!([format!("main.{}", bob.project)])
    );

    ann.change(&json!({"state": "closed"}));
    assert_eq!(apply(&bob, BOBS_NUMBER)["unchanged"], 2);
}

#[test]
fn each_project_has_its_own_key_pair() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver).map(|customer| {
        let (status, key) = send_request(
            node.http,
            "GET",
            "/v2/public/rsa-public-key",
            &customer.token(),
            "",
        )
        .expect("an answer");
        assert_eq!(status, 200, "{key}");
        key
    });
    assert_ne!(ann, bob);
}

#[test]
fn undoing_and_erasing_stay_in_the_project() {
    let (data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver).map(Customer::promoted);
    let objects =
        |customer: &Customer| customer.call(ADMIN, "Export", &json!({}))["objects"].clone();
    for (customer, number) in [(&ann, ANNS_NUMBER), (&bob, BOBS_NUMBER)] {
        let mut phone = Phone::new(
            node.sip,
            "+14155550177",
            number,
            tandem_rtp_proto::Codec::Pcmu,
            440.0,
        );
        phone.call();
        // A call that ends in the millisecond of its answer has no minute to bill.
        talk(&mut [&mut phone], Duration::from_millis(20));
        phone.bye();
        until("the call has ended", || {
            calls(customer)
                .pop()
                .filter(|call| call["state"] == "ended")
        });
    }
    let before = objects(&ann);

    bob.call(ADMIN, "EraseCalls", &json!({"number": "+14155550177"}));
    bob.call(ADMIN, "Rollback", &json!({"to": "0"}));
    operate(
        node.http,
        "Apply",
        &json!({"draft": {"prune": true}, "max_deletions": 100}),
    );
    operate(node.http, "RotateVaultKey", &json!({}));

    drop(node);
    let node = Node::serve(&write_node_config(data.path(), "", SECTIONS));
    let [ann, bob] = [ann, bob].map(|customer| Customer {
        http: node.http,
        ..customer
    });
    assert_eq!((objects(&ann), objects(&bob)), (before, json!([])));
    assert_eq!([&ann, &bob].map(|one| calls(one).len()), [1, 0]);
    // An erased call still counts for the bill.
    for customer in [&ann, &bob] {
        let usage = customer.call(ADMIN, "GetProjectUsage", &json!({}));
        assert_eq!(
            (&usage["inbound"]["calls"], &usage["inbound"]["minutes"]),
            (&json!("1"), &json!("1")),
            "{usage}"
        );
    }
}

#[test]
fn limits_bind_one_project_only() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver).map(Customer::promoted);
    ann.change(&json!({"limits": {"concurrent_calls": 1, "rooms": 2, "workers": 1, "objects": 5}}));
    let raise = json!({"id": ann.project, "settings": {"limits": {"rooms": 0}}});
    assert_eq!(ann.ask(ADMIN, "UpdateProject", &raise).0, 403);

    ann.caller(node.sip, "first", ANNS_NUMBER, 440.0).call();
    assert!(refusal(&ann.caller(node.sip, "second", ANNS_NUMBER, 440.0)).contains("calls-at-once"));
    let is_warned = |customer: &Customer| {
        let health = customer.call(ADMIN, "GetHealth", &json!({}));
        health.to_string().contains("project-limit-reached")
    };
    assert_eq!([&ann, &bob].map(is_warned), [true, false]);
    for name in ["first", "second"] {
        bob.caller(node.sip, name, BOBS_NUMBER, 440.0).call();
    }

    let open_rooms = |customer: &Customer| {
        ["a", "b", "a"].map(|name| customer.ask(ROOMS, "CreateRoom", &json!({"name": name})).0)
    };
    assert_eq!(
        [open_rooms(&ann), open_rooms(&bob)],
        [[200, 429, 200], [200; 3]]
    );
    assert_eq!(
        [&ann, &bob].map(|one| list_number(one, &any_number()).0),
        [400, 200]
    );

    let mut first = ann.worker();
    offer(&mut first);
    let mut second = ann.worker();
    until("the second worker is disconnected", || second.read().err());
    assert_eq!(
        ann.call(ADMIN, "ListAgents", &json!({}))["workers"]
            .as_array()
            .map(Vec::len),
        Some(1)
    );

    ann.change(&json!({"limits": {"requests_per_second": 1}}));
    let list = |customer: &Customer| customer.ask(ROOMS, "ListRooms", &json!({})).0;
    until("a request is refused", || (list(&ann) == 429).then_some(()));
    assert_eq!(list(&bob), 200);
}

#[test]
fn suspension_spares_live_calls_and_closing_does_not() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    let mut live = ann.caller(node.sip, "live", ANNS_NUMBER, 440.0);
    live.call();

    ann.change(&json!({"state": "suspended"}));
    assert!(
        refusal(&ann.caller(node.sip, "late", ANNS_NUMBER, 440.0)).contains("project-suspended")
    );
    assert_eq!(
        ann.ask(ROOMS, "ListRooms", &json!({})).1["meta"]["reason"],
        "project-suspended"
    );
    assert!(
        ann.connect("/rtc")
            .is_err_and(|error| error.contains("403"))
    );
    // The live call still needs its agent.
    offer(&mut ann.worker());
    ann.change(&json!({"state": "active"}));
    assert_eq!(ann.participants().len(), 1);

    ann.change(&json!({"state": "closed"}));
    live.expect("a BYE", tandem_sip_proto::Message::is_request);
    assert_eq!(ann.ask(ROOMS, "ListRooms", &json!({})).0, 401);
    assert_eq!(list_number(&bob, &json!({"numbers": [ANNS_NUMBER]})).0, 200);
}

#[test]
fn project_cannot_choose_source_ip() {
    let (_data, node) = start();
    let ann = Customer::create(node.http, "mark-of-ann", &json!({}));
    let trunk = json!({"address": "192.0.2.1", "numbers": [ANNS_NUMBER], "source_ip": "127.0.0.1"});
    let (status, error) = ann.ask(SIP, "CreateSIPOutboundTrunk", &json!({"trunk": trunk}));
    assert_eq!(status, 400, "{error}");
    assert_eq!(error["meta"]["field"], "trunk.source_ip");
}

#[test]
fn lent_carrier_shows_only_reserved_numbers() {
    let (_data, node) = start();
    let carrier = Carrier::new();
    let trunk = json!({"address": carrier.address(), "numbers": ["+4930111"], "auth_username": "us", "auth_password": "carrier-password", "profile": {"forwarding": "from"}});
    let trunk =
        text(&node.sip_api("CreateSIPOutboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"]);
    let settings =
        json!({"numbers": {"values": ["+15550100..+15550119"]}, "carriers": {"values": [trunk]}});
    let ann = Customer::create(node.http, "mark-of-ann", &settings);

    let listed = ann.call(SIP, "ListSIPOutboundTrunk", &json!({}));
    assert_eq!(listed["items"][0]["numbers"], json!([ANNS_NUMBER]));
    assert!(!listed.to_string().contains("carrier-password"));
    assert_eq!(listed["items"][0]["profile"]["forwarding"], "display-name");
    let premium = json!({"account": {"user": EXTENSION, "password": "a-long-password", "emergency_numbers": ["11880"]}});
    assert_eq!(
        ann.ask(ADMIN, "CreateSIPAccount", &premium).1["meta"]["field"],
        "emergency_numbers"
    );
    let redirect = json!({"sip_trunk_id": trunk, "update": {"address": "127.0.0.1:9"}});
    assert_eq!(ann.ask(SIP, "UpdateSIPOutboundTrunk", &redirect).0, 400);
    assert_eq!(
        ann.ask(SIP, "DeleteSIPTrunk", &json!({"sip_trunk_id": trunk}))
            .0,
        400
    );

    let call = json!({"sip_trunk_id": trunk, "sip_call_to": "+14155550123", "room_name": ROOM});
    for (field, value) in [
        ("sip_number", json!("+4930111")),
        (
            "headers",
            json!({"P-Asserted-Identity": "<sip:+4930111@a>"}),
        ),
    ] {
        let mut spoofed = call.clone();
        spoofed[field] = value;
        let (_, answer) = ann.ask(SIP, "CreateSIPParticipant", &spoofed);
        assert_eq!(answer["meta"]["reason"], "carrier-restricted", "{answer}");
    }
    ann.call(SIP, "CreateSIPParticipant", &call);
    assert!(
        carrier
            .refuse("486 Busy Here", "")
            .contains(&format!("sip:{ANNS_NUMBER}@"))
    );

    let mut second = call.clone();
    second["participant_identity"] = json!("callee");
    ann.call(SIP, "CreateSIPParticipant", &second);
    carrier.accept();
    until("the call is answered", || {
        let is_active = |one: &Value| one["attributes"]["sip.callStatus"] == "active";
        ann.participants().iter().any(is_active).then_some(())
    });
    let transfer = json!({
        "room_name": ROOM, "participant_identity": "callee", "transfer_to": "tel:+14155550124",
        "headers": {"P-Asserted-Identity": "<sip:+4930111@a>"},
    });
    let (_, answer) = ann.ask(SIP, "TransferSIPParticipant", &transfer);
    assert_eq!(answer["meta"]["reason"], "carrier-restricted", "{answer}");
}

#[test]
fn subaccounts_of_twilio_are_projects() {
    let (_data, node) = start();
    let operator = Customer::operator(node.http);
    let ask = |customer: &Customer, method, path: &str, form| {
        send_request(
            node.http,
            method,
            &format!("/2010-04-01/{path}"),
            &customer.basic(),
            form,
        )
        .expect("an answer")
    };
    let [ann, bob] = ["FriendlyName=ann", "FriendlyName=bob"].map(|form| {
        let (status, account) = ask(&operator, "POST", "Accounts.json", form);
        assert_eq!(status, 201, "{account}");
        assert_eq!(text(&account["auth_token"]).len(), 32);
        Customer {
            key: text(&account["sid"]),
            secret: text(&account["auth_token"]),
            ..operator.clone()
        }
    });
    let names = |customer: &Customer, query: &str| {
        let (_, list) = ask(customer, "GET", &format!("Accounts.json{query}"), "");
        Vec::from_iter(
            list["accounts"]
                .as_array()
                .expect("a list")
                .iter()
                .map(|one| text(&one["friendly_name"])),
        )
    };
    assert_eq!(
        [names(&ann, ""), names(&operator, "?FriendlyName=bob")],
        [["ann"], ["bob"]]
    );
    assert_eq!(ask(&ann, "POST", "Accounts.json", "").0, 403);

    let usage = format!("Accounts/{}/Usage/Records.json?Category=calls", ann.key);
    assert_eq!(
        [&ann, &operator, &bob].map(|one| ask(one, "GET", &usage, "").0),
        [200, 200, 404]
    );
    let account = format!("Accounts/{}.json", ann.key);
    assert_eq!(
        ask(&operator, "POST", &account, "Status=suspended").1["status"],
        "suspended"
    );
    assert_eq!(ask(&ann, "GET", &usage, "").1["code"], 20_005);
}

#[test]
fn admin_of_a_project_moves_no_call() {
    let (_data, node) = start();
    let ann = Customer::create(node.http, "mark-of-ann", &json!({})).promoted();
    let (status, answer) = ann.ask(ADMIN, "MoveCall", &json!({}));
    assert_eq!(
        (status, &answer["meta"]["reason"]),
        (403, &json!("operator-only"))
    );
}
