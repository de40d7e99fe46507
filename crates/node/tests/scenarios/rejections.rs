//! Rejected calls that users of other SIP services have reported. Each is placed and explained; then the text of its
//! remedy is followed, and the call must succeed.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use crate::explain::CallProbe;
use crate::support::{Node, refusing_callee, reserve_rtp_ports};
use crate::trunkless::serve_with;

const CALLER: &str = "+14155550111";
const NUMBER: &str = "+15105550100";
const PROVIDER: &str = "127.0.0.9";

/// A node that requires trunks, with a trunk `carrier` and its rule `desk`.
struct Site {
    node: Node,
    _folder: tempfile::TempDir,
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}

fn overlaid(mut base: Value, fields: &Value) -> Value {
    for (key, value) in fields.as_object().expect("an object") {
        base[key] = value.clone();
    }
    base
}

impl Site {
    fn empty() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        reserve_rtp_ports(folder.path(), 8);
        let node = serve_with(folder.path(), "refusals = \"detailed\"\n");
        Self {
            node,
            _folder: folder,
        }
    }

    /// The fields replace those of a trunk and a rule that would take the call.
    fn new(trunk: &Value, rule: &Value) -> Self {
        let site = Self::empty();
        let id = site.create_trunk(trunk);
        site.create_rule(&overlaid(json!({"trunk_ids": [id]}), rule));
        site
    }

    fn create_trunk(&self, fields: &Value) -> Value {
        let trunk = overlaid(json!({"name": "carrier", "numbers": [NUMBER]}), fields);
        self.node
            .sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"]
            .take()
    }

    fn create_rule(&self, fields: &Value) {
        let rule = json!({"name": "desk", "rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
        self.node.sip_api(
            "CreateSIPDispatchRule",
            &json!({"dispatch_rule": overlaid(rule, fields)}),
        );
    }

    fn admin(&self, method: &str, body: &Value) -> Value {
        let (status, answer) = self
            .node
            .post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), body);
        assert_eq!(status, 200, "{answer}");
        answer
    }

    /// Waits for this reason and these parts of the cause, as a response may reach the caller before the trace.
    fn explained(&self, call: &str, reason: &str, causes: &[&str]) -> Value {
        let explained = until(&format!("the call ends with {reason}: {causes:?}"), || {
            let (_, answer) = self.node.post(
                "/twirp/tandem.admin.v1.Admin/Explain",
                &json!({"call_id": call}),
            );
            let has = |cause: &&str| text(&answer["cause"]).contains(cause);
            (answer["reason"] == reason && causes.iter().all(has)).then_some(answer)
        });
        println!(
            "{}\n  {}",
            text(&explained["cause"]),
            text(&explained["remedy"])
        );
        explained
    }

    /// Changes the object whose kind and id begin `object`.
    fn edit(&self, object: &str, change: impl FnOnce(&mut Value)) {
        let words: Vec<_> = object.split(' ').collect();
        let (kind, key) = match words[0] {
            "trunk" => ("SIPInboundTrunk", "sip_trunk_id"),
            _ => ("SIPDispatchRule", "sip_dispatch_rule_id"),
        };
        let mut list = self.node.sip_api(&format!("List{kind}"), &json!({}));
        let mut items = list["items"].as_array_mut().expect("a list").iter_mut();
        let item = items
            .find(|item| item[key] == words[1])
            .expect("the named object");
        change(item);
        self.node.sip_api(
            &format!("Update{kind}"),
            &json!({key: words[1], "replace": item}),
        );
    }

    /// Carries out the sentences of a remedy, up to the first alternative.
    fn follow(&self, remedy: &str) {
        let mut new_trunk = Value::Null;
        let steps = remedy
            .split(". ")
            .take_while(|step| !step.starts_with("Or ") && !step.starts_with("If "));
        for step in steps.map(|step| step.trim_start_matches("Then ").trim_end_matches('.')) {
            let values: Vec<_> = step.split('"').skip(1).step_by(2).collect();
            let object = step.rsplit_once(" of ").unwrap_or_default().1;
            let lower = step.to_lowercase();
            let push = |list: &mut Value, value| list.as_array_mut().expect("a list").push(value);
            match lower.split(' ').collect::<Vec<_>>()[..] {
                ["add", _, "to", "media.codecs", ..] => self.edit(object, |item| {
                    push(&mut item["media"]["codecs"], json!({"name": values[0]}))
                }),
                ["add", _, "to", field, ..] => {
                    self.edit(object, |item| push(&mut item[field], json!(values[0])))
                }
                ["move", _, _, _, from, "to", to, ..] => self.edit(object, |item| {
                    item[to] = std::mem::replace(&mut item[from], json!(values))
                }),
                ["set", "media.encryption", .., value] => self.edit(object, |item| {
                    item["media"]["encryption"] = json!(value.to_uppercase())
                }),
                ["create", "an", "inbound", "trunk", ..] => {
                    new_trunk = self.create_trunk(
                        &json!({"numbers": [values[0]], "allowed_addresses": [values[1]]}),
                    );
                }
                ["create", "a", "dispatch", "rule", ..] => {
                    let trunk = values.first().map_or(new_trunk.clone(), |id| json!(id));
                    self.create_rule(&json!({"trunk_ids": [trunk]}));
                }
                _ => panic!("an unknown step: {step}"),
            }
        }
    }

    fn check(&self, to: &str, (status, reason): (u16, &str), causes: &[&str]) {
        let call = |id| CallProbe::at(PROVIDER).call(self.node.sip, CALLER, to, id);
        assert_eq!(call("rejected"), status);
        let explained = self.explained("rejected", reason, causes);
        let dry_run = self.admin(
            "Explain",
            &json!({"from": CALLER, "to": to, "source": PROVIDER}),
        );
        self.follow(text(&explained["remedy"]));
        assert_eq!(call("remedied"), 200);
        // The explanation stays that of the revision that decided.
        let record = self.admin("GetCall", &json!({"call_id": explained["call_id"]}));
        for field in ["cause", "remedy", "considered", "revision"] {
            assert_eq!(record[field], explained[field]);
            assert!(
                status == 488 || dry_run[field] == explained[field],
                "{field}: {dry_run}"
            );
        }
        let later = self.admin("Explain", &json!({"call_id": explained["call_id"]}));
        assert_eq!(later["now"]["room_name"], "desk");
    }
}

/// livekit/sip#484.
#[test]
fn number_in_another_format() {
    let site = Site::new(&json!({}), &json!({}));
    assert_eq!(
        CallProbe::at(PROVIDER).call(site.node.sip, CALLER, "15105550100", "no-plus"),
        200
    );
    site.create_trunk(&json!({"name": "other", "numbers": ["+4930222"]}));
    site.check(
        "5105550100",
        (404, "no-trunk"),
        &["(carrier)", "country code"],
    );
}

/// livekit/sip#520, #477 and #501: the provider sends from another address than the listed ones.
#[test]
fn unlisted_source() {
    let site = Site::new(&json!({"allowed_addresses": ["127.0.0.0/29"]}), &json!({}));
    site.check(
        NUMBER,
        (403, "source-not-allowed"),
        &["\"127.0.0.9\" is not in allowed_addresses [\"127.0.0.0/29\"]"],
    );
}

/// livekit/sip#227.
#[test]
fn trunk_without_rule() {
    let site = Site::empty();
    site.create_trunk(&json!({}));
    site.check(
        NUMBER,
        (404, "no-rule"),
        &["(carrier) admits", "No dispatch rule exists"],
    );
}

/// livekit/sip#407 and #583: the node has no trunk, whatever other settings say.
#[test]
fn empty_catalog() {
    Site::empty().check(NUMBER, (404, "no-trunk"), &["No inbound trunk exists"]);
}

/// livekit/sip#825: trunk and rule look right.
#[test]
fn own_number_in_allowed_numbers() {
    let site = Site::new(&json!({"allowed_numbers": [NUMBER]}), &json!({}));
    site.check(
        NUMBER,
        (403, "caller-not-allowed"),
        &["allowed_numbers", "list of callers"],
    );
}

/// livekit/sip#400: a PBX calls an extension, which trunk and rule both lack.
#[test]
fn extension_in_to() {
    let site = Site::new(&json!({}), &json!({"numbers": [NUMBER]}));
    site.check("2000", (404, "no-trunk"), &["\"2000\" is not in numbers"]);
}

/// livekit/sip#377 and #203.
#[test]
fn recreated_trunk() {
    let site = Site::empty();
    let old = site.create_trunk(&json!({}));
    site.create_rule(&json!({"trunk_ids": [old]}));
    site.node
        .sip_api("DeleteSIPTrunk", &json!({"sip_trunk_id": old}));
    site.create_trunk(&json!({}));
    site.check(
        NUMBER,
        (404, "no-rule"),
        &[&format!("{} was deleted", text(&old))],
    );
}

/// livekit/agents#5847.
#[test]
fn own_number_in_inbound_numbers() {
    let site = Site::new(&json!({}), &json!({"inbound_numbers": [NUMBER]}));
    site.check(
        NUMBER,
        (404, "no-rule"),
        &["inbound_numbers", "list of callers"],
    );
}

/// livekit/sip#213 and #460.
#[test]
fn catch_all_rule_without_trunk() {
    let site = Site::empty();
    site.create_rule(&json!({}));
    site.check(NUMBER, (404, "no-trunk"), &["No inbound trunk exists"]);
}

/// livekit/sip#197.
#[test]
fn number_meant_as_prefix() {
    let site = Site::new(&json!({"numbers": ["+1510555"]}), &json!({}));
    site.check(NUMBER, (404, "no-trunk"), &["not prefixes"]);
}

/// livekit/sip#38.
#[test]
fn several_mismatches() {
    let trunk = json!({"allowed_addresses": ["10.0.0.0/8"], "allowed_numbers": ["+4930111"]});
    let site = Site::new(&trunk, &json!({"inbound_numbers": ["+4930111"]}));
    site.check(
        NUMBER,
        (403, "caller-not-allowed"),
        &["allowed_addresses", "allowed_numbers"],
    );
}

/// livekit/livekit#2937.
#[test]
fn codec_not_allowed() {
    let media = json!({"only_listed_codecs": true, "codecs": [{"name": "G722"}]});
    let site = Site::new(&json!({}), &json!({"media": media}));
    site.check(
        NUMBER,
        (488, "no-common-codec"),
        &["offered \"PCMU\"", "(desk) allows \"G722\"", "warning"],
    );
}

#[test]
fn encryption_required() {
    let site = Site::new(
        &json!({"media": {"encryption": "SIP_MEDIA_ENCRYPT_REQUIRE"}}),
        &json!({}),
    );
    site.check(
        NUMBER,
        (488, "no-common-crypto"),
        &["(carrier) requires encryption", "warning"],
    );
}

/// Adding the caller to the nearest rule would claim the calls of another rule.
#[test]
fn remedy_avoids_conflicts() {
    let site = Site::empty();
    site.create_trunk(&json!({}));
    site.create_rule(&json!({"numbers": [NUMBER, "+4930222"], "inbound_numbers": ["+4930111"]}));
    site.create_rule(&json!({"numbers": ["+4930222"], "inbound_numbers": [CALLER]}));
    site.check(NUMBER, (404, "no-rule"), &["inbound_numbers"]);
}

/// livekit/sip#663 and rustpbx#129: the call stops at authentication.
#[test]
fn digest_failures() {
    let site = Site::new(
        &json!({"auth_username": "alice", "auth_password": "hunter2"}),
        &json!({}),
    );
    for (user, cause) in [
        ("bob", "sent the username \"bob\""),
        ("alice", "another password"),
    ] {
        let mut phone = Phone::new(site.node.sip, user, NUMBER, Codec::Pcmu, 440.0);
        phone.invite(1, "");
        let challenge = phone.expect_status(407);
        phone.acknowledge(&challenge, 1);
        site.explained(
            phone.call_id(),
            "",
            &["did not answer the digest challenge"],
        );
        let field = challenge
            .header_by_text(b"Proxy-Authenticate")
            .expect("a challenge");
        let parts: Vec<_> = std::str::from_utf8(field)
            .expect("text")
            .split('"')
            .collect();
        let (realm, nonce, response) = (parts[1], parts[3], "0".repeat(32));
        let credentials = format!(
            "username={user:?}, realm={realm:?}, nonce={nonce:?}, uri=\"sip:x\", response={response:?}"
        );
        phone.invite(2, &format!("Proxy-Authorization: Digest {credentials}\r\n"));
        phone.expect_status(403);
        let explained = site.explained(phone.call_id(), "auth-failed", &[cause]);
        assert!(!explained.to_string().contains("hunter2"));
    }
}

#[test]
fn wrong_pin() {
    let site = Site::new(
        &json!({}),
        &json!({"rule": {"dispatchRuleDirect": {"roomName": "desk", "pin": "12"}}}),
    );
    let mut phone = Phone::new(site.node.sip, CALLER, NUMBER, Codec::Pcmu, 440.0);
    phone.call();
    phone.dial("7#");
    let explained = site.explained(phone.call_id(), "wrong-pin", &["dialled PIN"]);
    assert_eq!(explained["considered"][1]["outcome"], "other-pin");
}

#[test]
fn declined_outbound_call() {
    let site = Site::empty();
    let (address, callee) = refusing_callee("403 Caller ID not verified");
    let trunk = json!({"name": "out", "address": address.to_string(), "numbers": [NUMBER]});
    let trunk = site
        .node
        .sip_api("CreateSIPOutboundTrunk", &json!({"trunk": trunk}));
    let call =
        json!({"sip_trunk_id": trunk["sip_trunk_id"], "sip_call_to": CALLER, "room_name": "desk"});
    site.node
        .post("/twirp/livekit.SIP/CreateSIPParticipant", &call);
    callee.join().expect("the callee refuses");
    let id = until("the call is listed", || {
        site.admin("ListCalls", &json!({}))["calls"][0]["call_id"]
            .as_str()
            .map(str::to_owned)
    });
    site.explained(
        &id,
        "trunk-refused",
        &["(out)", "403 \"Caller ID not verified\""],
    );
}
