//! One number at two carriers, whose source addresses choose the trunk.

use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::commands::User;
use crate::support::send_request;

fn two_carriers() -> User {
    let user = User::new();
    for (name, address) in [("first", "192.0.2.1"), ("second", "192.0.2.2")] {
        user.run(&format!(
            "trunk in create --name {name} --numbers +4930111 --allowed-addresses {address}"
        ));
        user.run(&format!(
            "rule create --name {name} --trunks {name} --numbers +4930111 --room {name}"
        ));
    }
    user
}

#[test]
fn explanation_and_list_show_the_source() {
    let user = two_carriers();

    let explained = user.run("explain --from +4940222 --to +4930111 --source 192.0.2.2");
    assert!(
        explained.contains("(second) admits the call by its source 192.0.2.2"),
        "{explained}"
    );
    let listed = user.run("number list");
    for trunk in ["first (from 192.0.2.1)", "second (from 192.0.2.2)"] {
        assert!(listed.contains(trunk), "{listed}");
    }
}

#[test]
fn voice_url_applies_to_both_carriers() {
    let user = two_carriers();
    let basic = format!("Basic {}", BASE64_STANDARD.encode("devkey:secret"));
    let twilio = |method, path: &str, form| {
        let (status, answer) =
            send_request(user.node.http, method, path, &basic, form).expect("an answer");
        assert_eq!(status, 200, "{answer}");
        answer
    };
    let listed = twilio(
        "GET",
        "/2010-04-01/Accounts/devkey/IncomingPhoneNumbers.json",
        "",
    );
    let uri = listed["incoming_phone_numbers"][0]["uri"]
        .as_str()
        .expect("a number");

    twilio("POST", uri, "VoiceUrl=https://example.com/voice");

    for rule in ["first", "second"] {
        let rule = user.run_json(&format!("rule get {rule}")).to_string();
        assert!(rule.contains("https://example.com/voice"), "{rule}");
    }
}
