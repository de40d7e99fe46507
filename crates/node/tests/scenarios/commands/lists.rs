//! Numbers and lists as users write them.

use std::collections::BTreeSet;

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor};
use serde_json::{Value, json};

use super::{User, text};

/// The tolerant reader makes another valid number of this text.
const MISREAD: &str = "+493023125123.0";

/// Requests whose `$` is a number, each with the fields that it tries.
const WRITTEN: &[(&str, &str, &str)] = &[
    (
        "SIPInboundTrunkInfo.numbers",
        "CreateSIPInboundTrunk",
        r#"{"trunk": {"numbers": [$]}}"#,
    ),
    (
        "SIPInboundTrunkInfo.allowed_numbers",
        "CreateSIPInboundTrunk",
        r#"{"trunk": {"numbers": ["+4940"], "allowed_numbers": [$]}}"#,
    ),
    (
        "SIPInboundTrunkUpdate.numbers",
        "UpdateSIPInboundTrunk",
        r#"{"sip_trunk_id": "ST_a", "update": {"numbers": {"add": [$]}}}"#,
    ),
    (
        "SIPInboundTrunkUpdate.allowed_numbers",
        "UpdateSIPInboundTrunk",
        r#"{"sip_trunk_id": "ST_a", "update": {"allowed_numbers": {"set": [$]}}}"#,
    ),
    (
        "SIPOutboundTrunkInfo.numbers",
        "CreateSIPOutboundTrunk",
        r#"{"trunk": {"address": "127.0.0.1:9", "numbers": [$]}}"#,
    ),
    (
        "SIPOutboundTrunkUpdate.numbers",
        "UpdateSIPOutboundTrunk",
        r#"{"sip_trunk_id": "ST_a", "update": {"numbers": {"add": [$]}}}"#,
    ),
    (
        "SIPUsageLimits.allowed_destinations",
        "CreateSIPInboundTrunk",
        r#"{"trunk": {"numbers": ["+4940"], "limits": {"allowed_destinations": [$]}}}"#,
    ),
    (
        "SIPDispatchRuleInfo.numbers",
        "CreateSIPDispatchRule",
        r#"{"dispatch_rule": {"numbers": [$], ROOM}}"#,
    ),
    (
        "SIPDispatchRuleInfo.inbound_numbers",
        "CreateSIPDispatchRule",
        r#"{"dispatch_rule": {"inbound_numbers": [$], ROOM}}"#,
    ),
    (
        "CreateSIPDispatchRuleRequest.inbound_numbers",
        "CreateSIPDispatchRule",
        r#"{"inbound_numbers": [$], ROOM}"#,
    ),
    (
        "SIPDispatchRuleUpdate.numbers",
        "UpdateSIPDispatchRule",
        r#"{"sip_dispatch_rule_id": "SDR_a", "update": {"numbers": {"add": [$]}}}"#,
    ),
    (
        "SIPDispatchRuleUpdate.inbound_numbers",
        "UpdateSIPDispatchRule",
        r#"{"sip_dispatch_rule_id": "SDR_a", "update": {"inbound_numbers": {"add": [$]}}}"#,
    ),
    (
        "CreateSIPParticipantRequest.sip_call_to",
        "CreateSIPParticipant",
        r#"{"sip_trunk_id": OUT, "room_name": "r", "sip_call_to": $}"#,
    ),
    (
        "CreateSIPParticipantRequest.sip_number",
        "CreateSIPParticipant",
        r#"{"sip_trunk_id": OUT, "room_name": "r", "sip_call_to": "+4940123456", "sip_number": $}"#,
    ),
    (
        "TransferSIPParticipantRequest.transfer_to",
        "TransferSIPParticipant",
        r#"{"room_name": "meeting", "participant_identity": "a", "transfer_to": $}"#,
    ),
    (
        "TrunkOptions.allowed_callers",
        "Apply",
        r#"{"draft": {"objects": [{"inbound_trunk": {"name": "a", "numbers": ["+4940"]}, "trunk_options": {"allowed_callers": [$]}}]}}"#,
    ),
    (
        "RuleOptions.allowed_callers",
        "Apply",
        r#"{"draft": {"objects": [{"dispatch_rule": {"name": "a", ROOM}, "rule_options": {"allowed_callers": [$]}}]}}"#,
    ),
    (
        "PrefixRoute.prefix",
        "CreateRouteSet",
        r#"{"route_set": {"name": "a", "routes": [{"prefix": $, "targets": [{"trunk_id": OUT}]}]}}"#,
    ),
    (
        "KeyLimits.allowed_destinations",
        "CreateKey",
        r#"{"role": "editor", "limits": {"allowed_destinations": [$]}}"#,
    ),
    (
        "KeyLimitsUpdate.allowed_destinations",
        "UpdateKey",
        r#"{"id": KEY, "limits": {"allowed_destinations": {"values": [$]}}}"#,
    ),
    (
        "SIPAccountInfo.number",
        "CreateSIPAccount",
        r#"{"account": {"user": "bob", "password": "a-long-password", "number": $}}"#,
    ),
    (
        "SIPAccountInfo.allowed_destinations",
        "CreateSIPAccount",
        r#"{"account": {"user": "bob", "password": "a-long-password", "allowed_destinations": [$]}}"#,
    ),
    (
        "SIPAccountInfo.emergency_numbers",
        "CreateSIPAccount",
        r#"{"account": {"user": "bob", "password": "a-long-password", "emergency_numbers": [$]}}"#,
    ),
    (
        "SIPAccountUpdate.number",
        "UpdateSIPAccount",
        r#"{"sip_account_id": "ann", "update": {"number": $}}"#,
    ),
    (
        "SIPAccountUpdate.allowed_destinations",
        "UpdateSIPAccount",
        r#"{"sip_account_id": "ann", "update": {"allowed_destinations": {"add": [$]}}}"#,
    ),
    (
        "SIPAccountUpdate.emergency_numbers",
        "UpdateSIPAccount",
        r#"{"sip_account_id": "ann", "update": {"emergency_numbers": {"add": [$]}}}"#,
    ),
    (
        "ProjectSettings.numbers",
        "CreateProject",
        r#"{"settings": {"name": "a", "numbers": {"values": [$]}}}"#,
    ),
    (
        "Project.numbers",
        "Apply",
        r#"{"draft": {"objects": [{"project": {"name": "a", "numbers": [$]}}]}}"#,
    ),
    (
        "ProjectNumbers.add",
        "UpdateProjectNumbers",
        r#"{"project": "shop", "add": [$]}"#,
    ),
    (
        "ProjectNumbers.remove",
        "UpdateProjectNumbers",
        r#"{"project": "shop", "remove": [$]}"#,
    ),
    (
        "ExplainRequest.from",
        "Explain",
        r#"{"source": "127.0.0.1", "from": $, "to": "+4940"}"#,
    ),
    (
        "ExplainRequest.to",
        "Explain",
        r#"{"source": "127.0.0.1", "from": "+4940", "to": $}"#,
    ),
    (
        "ExplainInviteRequest.from",
        "ExplainInvite",
        r#"{"trunk_id": OUT, "from": $, "to": "+4940123456"}"#,
    ),
    (
        "ExplainInviteRequest.to",
        "ExplainInvite",
        r#"{"trunk_id": OUT, "to": $}"#,
    ),
    (
        "ExplainInviteRequest.forwarded_from",
        "ExplainInvite",
        r#"{"trunk_id": OUT, "forwarded_from": $, "to": "+4940123456"}"#,
    ),
    (
        "ExplainPlacementRequest.from",
        "ExplainPlacement",
        r#"{"trunk_id": OUT, "from": $, "to": "+4940123456"}"#,
    ),
    (
        "ExplainPlacementRequest.to",
        "ExplainPlacement",
        r#"{"trunk_id": OUT, "to": $}"#,
    ),
    (
        "ExplainRouteSetRequest.to",
        "ExplainRouteSet",
        r#"{"route_set_id": SET, "to": $}"#,
    ),
    (
        "PolicyTestCall.from",
        "RunPolicyTests",
        r#"{"tests": [{"name": "a", "call": {"from": $, "to": "+4940"}, "expect": {"status": 404}}]}"#,
    ),
    (
        "PolicyTestCall.to",
        "RunPolicyTests",
        r#"{"tests": [{"name": "a", "call": {"from": "+4940", "to": $}, "expect": {"status": 404}}]}"#,
    ),
];

/// Searches must find the malformed numbers of past calls, and so read them as SIP does. The fields from `Draft` on only have such a name.
const NOT_WRITTEN: &[&str] = &[
    "EraseCallsRequest.number",
    "ListCallsRequest.from",
    "ListCallsRequest.number",
    "ListCallsRequest.to",
    "ListEgressRequest.phone_number",
    "ListSIPInboundTrunkRequest.numbers",
    "ListSIPOutboundTrunkRequest.numbers",
    "Draft.project_numbers",
    "SIPDispatchRule.dispatch_rule_callee",
    "StreamOutput.destinations",
    "DiffRequest.from",
    "DiffRequest.to",
    "RollbackRequest.to",
];

fn pool() -> DescriptorPool {
    DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("the descriptors are whole")
}

fn post(user: &User, method: &str, body: &Value) -> (u16, Value) {
    let pool = pool();
    let service = pool
        .services()
        .find(|service| service.methods().any(|one| one.name() == method))
        .expect("a method");
    user.node
        .post(&format!("/twirp/{}/{method}", service.full_name()), body)
}

fn add_number_fields(
    message: &MessageDescriptor,
    seen: &mut BTreeSet<String>,
    fields: &mut BTreeSet<String>,
) {
    const ENDINGS: [&str; 9] = [
        "number",
        "numbers",
        "caller",
        "callers",
        "callee",
        "destinations",
        "from",
        "to",
        "prefixes",
    ];
    if !seen.insert(message.full_name().to_owned()) {
        return;
    }
    for field in message.fields() {
        let last_word = field.name().rsplit('_').next().unwrap_or_default();
        let is_time = field
            .kind()
            .as_message()
            .is_some_and(|inner| inner.name() == "Timestamp");
        let has_texts = matches!(field.kind(), Kind::String | Kind::Message(_)) && !is_time;
        let is_in_change = message.name().ends_with("Numbers") && field.is_list();
        if has_texts && (is_in_change || ENDINGS.contains(&last_word) || field.name() == "prefix") {
            fields.insert(format!("{}.{}", message.name(), field.name()));
        } else if let Kind::Message(inner) = field.kind() {
            add_number_fields(&inner, seen, fields);
        }
    }
}

#[test]
fn every_field_with_numbers_is_listed() {
    let mut seen = BTreeSet::new();
    let mut fields = BTreeSet::new();
    for service in pool()
        .services()
        .filter(|service| ["livekit", "tandem.admin.v1"].contains(&service.package_name()))
    {
        for method in service.methods() {
            add_number_fields(&method.input(), &mut seen, &mut fields);
        }
    }
    let listed = WRITTEN
        .iter()
        .map(|row| row.0)
        .chain(NOT_WRITTEN.iter().copied());
    assert_eq!(fields, listed.map(str::to_owned).collect());
}

#[test]
fn every_field_with_numbers_is_read_strictly() {
    let user = User::new();
    let out = user.run_json("trunk out create --name out --numbers +4930111 --address 127.0.0.1:9");
    let routes = json!([{"targets": [{"trunk_id": out["sip_trunk_id"]}]}]);
    let (_, set) = post(
        &user,
        "CreateRouteSet",
        &json!({"route_set": {"name": "all", "routes": routes}}),
    );
    let key = user.run_json("key create --role viewer");
    user.run("account create ann");
    user.run("project create shop");
    let mut accepted = Vec::new();
    for (field, method, request) in WRITTEN {
        let request = request
            .replace(
                "ROOM",
                r#""rule": {"dispatch_rule_direct": {"room_name": "r"}}"#,
            )
            .replace("OUT", &out["sip_trunk_id"].to_string())
            .replace(": SET", &format!(": {}", set["id"]))
            .replace(": KEY", &format!(": {}", key["key"]["id"]))
            .replace('$', &json!(MISREAD).to_string());
        let (_, answer) = post(&user, method, &serde_json::from_str(&request).expect(field));
        let answer = answer.to_string();
        if !answer.contains("decimal fraction") && !answer.contains(MISREAD) {
            accepted.push(format!("{field}: {answer}"));
        }
    }
    assert_eq!(accepted, [""; 0]);
    let forward = format!("rule create --name far --forward {MISREAD} --forward-trunk out");
    assert!(refusal(&user, &forward).contains("decimal fraction"));
}

fn refusal(user: &User, line: &str) -> String {
    let output = user.command(line).output().expect("it runs");
    assert!(!output.status.success(), "{line}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn emptied_lists_stay_closed() {
    let user = User::new();
    user.run("trunk in create --name main --numbers +4930111222 --allowed-addresses 127.0.0.1 --allowed-numbers +4940*");
    user.run("rule create --name desk --trunks main --numbers +4930111222 --room desk");
    let is_admitted = || {
        let line = "explain --from +4940111222 --to +4930111222 --source 127.0.0.1";
        let output = user.command(line).output().expect("it runs");
        String::from_utf8_lossy(&output.stdout).contains("sends it to room")
    };
    for (noun, name, option, field, entry) in [
        (
            "trunk in",
            "main",
            "allowed-numbers",
            "allowed_numbers",
            "+4940*",
        ),
        (
            "trunk in",
            "main",
            "allowed-addresses",
            "allowed_addresses",
            "127.0.0.1",
        ),
        ("rule", "desk", "trunks", "trunk_ids", "main"),
        ("rule", "desk", "numbers", "numbers", "+4930111222"),
    ] {
        assert!(is_admitted(), "{option}");
        let error = refusal(&user, &format!("{noun} update {name} --{option}="));
        assert!(error.contains("any") && error.contains("none"), "{error}");
        let mut read = user.run_json(&format!("{noun} update {name} --remove-{option} {entry}"));
        assert_eq!(read[field], json!(["none"]));
        user.write("read.json", &read);
        user.run(&format!("{noun} update read.json"));
        std::fs::write(user.folder.path().join("all.yaml"), user.run("export")).expect("written");
        user.run("apply -f all.yaml");
        assert!(!is_admitted(), "{option}");

        read[field] = json!([]);
        user.write("read.json", &read);
        assert!(
            refusal(&user, &format!("{noun} update read.json")).contains("lost its last entry")
        );
        user.run(&format!("{noun} update {name} --{option} any"));
        assert!(is_admitted(), "{option}");
        user.run(&format!("{noun} update {name} --add-{option} {entry}"));
    }
}

#[test]
fn emptied_list_of_a_file_is_refused() {
    let user = User::new();
    let write = |callers: Value| {
        let trunk = json!({"name": "main", "numbers": ["+4930111222"], "allowed_numbers": callers});
        user.write("routing.json", &json!({"inbound_trunks": [trunk]}));
    };
    write(json!(["+4940111222"]));
    user.run("apply -f routing.json");
    write(json!([]));
    assert!(refusal(&user, "apply -f routing.json").contains("lost its last entry"));
    write(json!(["any"]));
    user.run("apply -f routing.json");
    assert_eq!(
        user.run_json("trunk in get main")["allowed_numbers"],
        json!([])
    );
}

#[test]
fn missing_limits_of_a_file_open_no_destination() {
    let user = User::new();
    let mut trunk = json!({"name": "out", "address": "127.0.0.1:9", "numbers": ["+4930111222"]});
    user.write("open.json", &json!({"outbound_trunks": [trunk]}));
    trunk["limits"] = json!({"allowed_destinations": ["DE"]});
    user.write("limited.json", &json!({"outbound_trunks": [trunk]}));
    user.run("apply -f limited.json");
    assert!(refusal(&user, "apply -f open.json").contains("lost its last entry"));
}

#[test]
fn star_is_a_number_only_of_outbound_calls() {
    let user = User::new();
    let out = user.run_json("trunk out create --name out --numbers * --address 127.0.0.1:9");
    let call = json!({"sip_trunk_id": out["sip_trunk_id"], "room_name": "meeting", "sip_call_to": "+4940123456", "sip_number": "*"});
    let (status, answer) = post(&user, "CreateSIPParticipant", &call);
    assert_eq!(status, 200, "{answer}");
    assert!(refusal(&user, "trunk in create --numbers *").contains("write any"));
}

#[test]
fn outbound_trunk_is_not_advised_to_take_any_number() {
    let error = refusal(&User::new(), "trunk out update out --numbers []");
    assert!(error.contains("only an inbound trunk"), "{error}");
}

#[test]
fn callers_that_would_get_through_are_refused() {
    let user = User::new();
    user.run("trunk in create --name main --numbers +4930111222 --number-country DE");
    for (caller, cause) in [
        ("1713920012", "lost a leading 0"),
        ("+4901713920012", "+4901713920012"),
        ("00*", "a prefix has +"),
    ] {
        let line = format!("rule create --name spam --room none --callers {caller}");
        let error = refusal(&user, &line);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn emptied_lists_of_a_key_stay_closed() {
    let user = User::new();
    user.run("trunk out create --name out --numbers +4930111 --address 127.0.0.1:9");
    let created = user
        .run_json("key create --role application --allowed-trunks out --allowed-destinations DE");
    let id = text(&created["key"], "id");
    let key = user.run_json(&format!(
        "key update {id} --remove-allowed-trunks out --remove-allowed-destinations de"
    ));
    assert_eq!(key["limits"]["allowed_trunks"], json!(["none"]));
    assert_eq!(key["limits"]["allowed_destinations"], json!(["none"]));
}
