//! Calls over the operator's carriers, and the onboarding of a customer.

use std::net::SocketAddr;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;
use tandem_test_kit::until;

use super::customer::{ADMIN, Customer, ROOM, SIP, operate, text};
use super::{list_number, start};
use crate::hostile::{SDP, ScriptedAgent};
use crate::route_attempts::set_in_order;
use crate::support::{Node, read_response, send};
use crate::toll_fraud::Carrier;

const NUMBER: &str = "+14155550100";
const SECRET: &str = "account-of-operator";

/// The operator's trunk `acme`, which calls only the US.
fn create_trunk(node: &Node, address: SocketAddr) -> String {
    let trunk = json!({
        "name": "acme", "address": address, "numbers": ["+14155550999"],
        "headers": {"X-Account": SECRET}, "limits": {"allowed_destinations": ["US"]},
    });
    text(&node.sip_api("CreateSIPOutboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"])
}

fn borrower(node: &Node, carrier: &str) -> Customer {
    let settings = json!({"name": "Ann Lee", "numbers": {"values": [NUMBER]}, "carriers": {"values": [carrier]}});
    Customer::create(node.http, "mark-of-ann", &settings)
}

#[test]
fn lent_route_set_fails_over_and_hides_its_headers() {
    let (_data, node) = start();
    let carriers = [Carrier::new(), Carrier::new()];
    let trunks = carriers
        .each_ref()
        .map(|carrier| create_trunk(&node, carrier.address()));
    let set = set_in_order(node.http, &trunks, &json!("30s"));
    let ann = borrower(&node, &set);
    let call = json!({"sip_trunk_id": set, "sip_call_to": "+14155550123", "room_name": ROOM});
    for (field, value, status) in [
        ("sip_trunk_id", json!(trunks[1]), 404),
        ("sip_number", json!("+14155550999"), 412),
        ("headers", json!({"X-Account": SECRET}), 412),
        ("headers", json!({"x-account": "another"}), 412),
    ] {
        let mut forbidden = call.clone();
        forbidden[field] = value;
        let answer = ann.ask(SIP, "CreateSIPParticipant", &forbidden);
        assert_eq!(answer.0, status, "{answer:?}");
    }

    let placed = ann.call(SIP, "CreateSIPParticipant", &call);
    for carrier in &carriers {
        let invite = carrier.refuse("500 Server Error", &format!("X-Account: {SECRET}\r\n"));
        assert!(
            invite.contains(SECRET) && invite.contains(NUMBER),
            "{invite}"
        );
    }
    let trunk = ann.call(
        SIP,
        "GetSIPOutboundTrunk",
        &json!({"sip_trunk_id": trunks[0]}),
    );
    assert!(!trunk.to_string().contains(SECRET), "{trunk}");
    let trace = ann.call(ADMIN, "TraceCall", &json!({"call": placed["sip_call_id"]}));
    let octets: Vec<_> = trace["entries"]
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|entry| entry["message"]["octets"].as_str())
        .flat_map(|octets| BASE64_STANDARD.decode(octets).expect("base64"))
        .collect();
    let shown = format!("{trace}{}", String::from_utf8_lossy(&octets));
    assert!(
        shown.contains("X-Account: xxx") && !shown.contains(SECRET),
        "{shown}"
    );
}

#[test]
fn transfer_of_an_inbound_call_follows_the_lent_trunk() {
    let (_data, node) = start();
    create_trunk(&node, Carrier::new().address());
    let ann = borrower(&node, "acme");
    assert_eq!(list_number(&ann, &json!({"numbers": [NUMBER]})).0, 200);
    ann.call(
        SIP,
        "CreateSIPDispatchRule",
        &json!({"rule": {"dispatchRuleDirect": {"roomName": ROOM}}}),
    );
    let mut phone = ann.caller(node.sip, "caller", NUMBER, 440.0);
    phone.call();
    let caller = until("the call is answered", || {
        ann.participants()
            .into_iter()
            .find(|one| one["attributes"]["sip.callStatus"] == "active")
    });
    for (target, header, reason) in [
        ("tel:+4930123456", "X-Note", "destination-not-allowed"),
        ("tel:+14155550124", "Diversion", "carrier-restricted"),
        ("tel:+14155550124", "X-Account", "carrier-restricted"),
    ] {
        let transfer = json!({
            "room_name": ROOM, "participant_identity": caller["identity"], "transfer_to": target, "headers": {header: "<sip:a@b>"},
        });
        // The node may not have read the ACK yet.
        let answer = until("the transfer is checked", || {
            let (_, answer) = ann.ask(SIP, "TransferSIPParticipant", &transfer);
            answer["meta"]["remedy"].is_string().then_some(answer)
        });
        assert_eq!(answer["meta"]["reason"], reason, "{answer}");
    }
}

#[test]
fn transfer_needs_a_route_of_the_lent_set() {
    let (_data, node) = start();
    let carrier = Carrier::new();
    let routes = json!([{"prefix": "+1415", "targets": [{"trunk_id": create_trunk(&node, carrier.address())}]}]);
    let set = text(
        &operate(
            node.http,
            "CreateRouteSet",
            &json!({"route_set": {"routes": routes}}),
        )["id"],
    );
    let ann = borrower(&node, &set);
    let call = json!({"sip_trunk_id": set, "sip_call_to": "+14155550123", "room_name": ROOM, "participant_identity": "callee"});
    ann.call(SIP, "CreateSIPParticipant", &call);
    carrier.accept();
    let transfer = json!({"room_name": ROOM, "participant_identity": "callee", "transfer_to": "tel:+12125550124"});
    until("the transfer is rejected", || {
        let (_, answer) = ann.ask(SIP, "TransferSIPParticipant", &transfer);
        (answer["meta"]["reason"] == "destination-not-allowed").then_some(())
    });

    ann.change(&json!({"numbers": {}}));
    let diagnosis = operate(node.http, "Diagnose", &json!({})).to_string();
    assert!(diagnosis.contains("no number is reserved"), "{diagnosis}");
}

#[test]
fn onboarding_by_names() {
    let (_data, node) = start();
    create_trunk(&node, Carrier::new().address());
    let ann = borrower(&node, "acme");
    let account = json!({"account": {"user": "101", "password": "a-long-password", "outbound_trunk_id": "acme"}});
    ann.call(
        ADMIN,
        "Apply",
        &json!({"draft": {"objects": [account], "prune": true}}),
    );
    let created = ann.call(ADMIN, "CreateKey", &json!({"role": "application"}));
    ann.call(ADMIN, "RevokeKey", &json!({"id": created["key"]["id"]}));
    assert_eq!(
        ann.ask(ADMIN, "CreateKey", &json!({"role": "admin"})).0,
        403
    );

    let status_in_ann = |customer: &Customer| {
        let fields = format!(
            "Authorization: {}\r\nTandem-Project: Ann%20Lee\r\n",
            customer.bearer()
        );
        let path = format!("/twirp/{ADMIN}/GetProject");
        send(node.http, "POST", &path, &fields, "{}")
            .and_then(read_response)
            .expect("an answer")
            .0
    };
    let operator = Customer::operator(node.http);
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    assert_eq!([&operator, &ann, &bob].map(status_in_ann), [200, 200, 404]);
    bob.change(&json!({"name": "Ann Lee"}));
    assert_eq!([&operator, &ann].map(status_in_ann), [400, 200]);
}

#[test]
fn repeated_header_of_a_lent_trunk_becomes_no_attribute() {
    let (_data, node) = start();
    let carrier = ScriptedAgent::new();
    let trunk = create_trunk(&node, carrier.address);
    let ann = borrower(&node, &trunk);
    let call = json!({"sip_trunk_id": trunk, "sip_call_to": "+14155550123", "room_name": ROOM, "include_headers": "SIP_X_HEADERS"});
    ann.call(SIP, "CreateSIPParticipant", &call);
    let invite = carrier.expect("INVITE");
    let lines = format!(
        "Contact: <sip:{}>\r\nX-Account: {SECRET}\r\nX-Note: shown\r\n",
        carrier.address
    );
    carrier.answer_with(&invite, 200, "answered", (&lines, SDP));
    let callee = until("the callee has attributes", || {
        ann.participants()
            .into_iter()
            .find(|one| one["attributes"]["sip.h.x-note"] == "shown")
    });
    assert!(!callee.to_string().contains(SECRET), "{callee}");
}
