//! Where the own trunks of a project may lead, and which numbers they may show.

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::customer::{ADMIN, Customer, ROOM, SIP, operate, text};
use super::{ANNS_NUMBER, BOBS_NUMBER, calls, list_number, start};
use crate::support::{Node, write_node_config};
use crate::toll_fraud::Carrier;

const RESTRICTED: &str = "carrier-restricted";

fn create_trunk(customer: &Customer, mut trunk: Value) -> Value {
    trunk["numbers"] = json!([BOBS_NUMBER]);
    customer
        .ask(SIP, "CreateSIPOutboundTrunk", &json!({"trunk": trunk}))
        .1
}

/// The reason for which a call is refused, or `placed`.
fn dial(customer: &Customer, fields: &Value) -> String {
    let mut call =
        json!({"sip_call_to": "+14155550123", "sip_number": BOBS_NUMBER, "room_name": ROOM});
    for (name, value) in fields.as_object().expect("fields") {
        call[name] = value.clone();
    }
    match customer.ask(SIP, "CreateSIPParticipant", &call) {
        (200, _) => "placed".to_owned(),
        (_, error) => text(&error["meta"]["reason"]),
    }
}

#[test]
fn project_reaches_no_inner_network() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(data.path(), "", ""));
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    let service = "127.0.0.1:9";
    let name = "localhost:9";
    for trunk in [
        json!({"address": service}),
        json!({"address": "sip.example.test", "profile": {"outbound_proxy": service}}),
    ] {
        assert_eq!(
            create_trunk(&bob, trunk)["meta"]["reason"],
            "address-refused"
        );
    }

    let line = json!({"address": name, "auth_username": "bob", "auth_password": "a-long-password", "registration": {"enabled": true}});
    let line = text(&create_trunk(&bob, line)["sip_trunk_id"]);
    let elsewhere = json!({"hostname": "sip.example.test"});
    for call in [
        json!({"sip_trunk_id": line}),
        json!({"trunk": {"hostname": service}}),
        json!({"trunk": elsewhere, "headers": {"Route": format!("<sip:{service};lr>")}}),
        json!({"trunk": elsewhere, "sip_request_uri": {"raw": format!("sip:desk@{name}")}}),
    ] {
        assert_eq!(dial(&bob, &call), "address-refused", "{call}");
    }
    let health = until("the line is refused", || {
        let health = operate(node.http, "ListTrunkHealth", &json!({"all_projects": true}))["items"]
            .get(0)?
            .clone();
        health["fault"]
            .as_str()?
            .contains("may not use")
            .then_some(health)
    });
    assert_eq!(health["project"], bob.project);
    assert!(health["registration"].is_null(), "{health}");
}

#[test]
fn carrier_of_the_operator_needs_permission() {
    let (_data, node) = start();
    let carrier = Carrier::new();
    let name = format!("localhost:{}", carrier.address().port());
    let lent = text(
        &create_trunk(&Customer::operator(node.http), json!({"address": name}))["sip_trunk_id"],
    );
    let [_ann, bob] = [ANNS_NUMBER, BOBS_NUMBER].map(|number| {
        let settings = json!({"numbers": {"values": [number]}, "carriers": {"values": [lent]}});
        Customer::create(node.http, "mark", &settings)
    });
    let own = json!({"hostname": carrier.address()});
    assert_eq!(dial(&bob, &json!({"trunk": own})), RESTRICTED);

    bob.change(&json!({"own_trunks": "operator-carriers"}));
    let anns = format!("<tel:{ANNS_NUMBER}>");
    for call in [
        json!({"trunk": own, "sip_number": ANNS_NUMBER}),
        json!({"trunk": own, "headers": {"P-Asserted-Identity": anns}}),
        json!({"sip_trunk_id": lent, "headers": {"Referred-By": anns}}),
    ] {
        assert_eq!(dial(&bob, &call), RESTRICTED, "{call}");
    }
    assert_eq!(
        dial(&bob, &json!({"trunk": own, "room_name": "other"})),
        "placed"
    );
    assert!(!carrier.refuse("486 Busy Here", "").contains(ANNS_NUMBER));

    bob.change(&json!({"own_trunks": "forbidden"}));
    assert_eq!(
        dial(&bob, &json!({"trunk": {"hostname": "127.0.0.1:9"}})),
        RESTRICTED
    );
    assert_eq!(
        create_trunk(&bob, json!({"address": "sip.example.test"}))["meta"]["field"],
        "trunk.address"
    );
    assert_eq!(dial(&bob, &json!({"sip_trunk_id": lent})), "placed");
}

#[test]
fn redirection_reaches_no_carrier_of_the_operator() {
    let (_data, node) = start();
    let [operators, own] = [Carrier::new(), Carrier::new()];
    create_trunk(
        &Customer::operator(node.http),
        json!({"address": operators.address()}),
    );
    let bob = Customer::create(node.http, "mark-of-bob", &json!({}));
    assert_eq!(
        dial(&bob, &json!({"trunk": {"hostname": own.address()}})),
        "placed"
    );
    own.refuse(
        "302 Moved Temporarily",
        &format!("Contact: <sip:+14155550124@{}>\r\n", operators.address()),
    );
    let call = until("the call has ended", || {
        calls(&bob).pop().filter(|call| call["final_status"] == 302)
    });
    assert!(call.to_string().contains(RESTRICTED), "{call}");
}

#[test]
fn diagnosis_names_the_trunks_of_customers() {
    let (_data, node) = start();
    let bob = Customer::create(node.http, "mark-of-bob", &json!({"name": "Bob"}));
    let open = list_number(&bob, &json!({"numbers": [ANNS_NUMBER]})).1;
    let carrier = json!({"address": "127.0.0.9"});
    let blocked = create_trunk(&bob, carrier.clone());
    create_trunk(&Customer::operator(node.http), carrier);

    let findings = operate(node.http, "Diagnose", &json!({}))["findings"].to_string();
    for trunk in [open, blocked] {
        let expected = format!(
            "project {} (Bob): trunk {}",
            bob.project,
            text(&trunk["sip_trunk_id"])
        );
        assert!(findings.contains(&expected), "{findings}");
    }
    assert_eq!(
        bob.ask(ADMIN, "ListTrunkHealth", &json!({"all_projects": true}))
            .0,
        403
    );
}
