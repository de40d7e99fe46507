//! What-if and policy tests on three nodes, through the command line.

use serde_json::{Value, json};
use tandem_test_kit::until;

use crate::cluster::Cluster;
use crate::explain::CallProbe;
use crate::support::post;

const ROUTING: &str = "\
inbound_trunks:
  - {name: carrier, numbers: [+4930100, +4930200]}
dispatch_rules:
  - {name: sales, numbers: [+4930100], rule: {dispatch_rule_direct: {room_name: shop}}}
  - {name: support, numbers: [+4930200], rule: {dispatch_rule_individual: {room_prefix: case}}}
";

const TESTS: &str = "\
tests:
  - {name: buyers, call: {to: +4930100}, expect: {room: shop, trunk: carrier}}
  - {name: cases, call: {from: +4940, to: +4930200}, expect: {room: case_+4940_*, rule: support}}
  - {name: strangers, call: {to: +4930300}, expect: {verdict: reject, status: 404}}
";

/// Runs a command with a directory of these files as its last argument. Returns the exit code and all output.
fn run(cluster: &Cluster, command: &str, [routing, tests]: [&str; 2]) -> (i32, String) {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("routing.yaml"), routing).expect("written");
    std::fs::write(folder.path().join("a.test.yaml"), tests).expect("written");
    let arguments: Vec<_> = command
        .split(' ')
        .chain(folder.path().to_str())
        .chain(["--json"])
        .collect();
    // On a busy machine, the cluster may be without a leader for a moment.
    until("the cluster answers", || {
        let output = cluster.try_tandem(1, &arguments);
        let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        let is_temporary = ["unavailable", "deadline_exceeded", "incomplete"]
            .iter()
            .any(|word| text.contains(word));
        (!is_temporary).then(|| (output.status.code().expect("an exit code"), text))
    })
}

fn admin(cluster: &Cluster, node: usize, method: &str, body: &Value) -> Value {
    let path = format!("/twirp/tandem.admin.v1.Admin/{method}");
    post(cluster.http(node), &path, body).expect("an answer").1
}

#[test]
fn drafts_are_tried_on_all_nodes() {
    let cluster = Cluster::start();
    let (code, text) = run(&cluster, "apply --comment start -f", [ROUTING, TESTS]);
    assert_eq!(code, 0, "{text}");
    for node in 0..3 {
        let call = json!({"to": "+4930100", "source": "127.0.0.1"});
        until("the node has the rules", || {
            (admin(&cluster, node, "Explain", &call)["verdict"] == "enter").then_some(())
        });
        for (to, status) in [("+4930100", 200), ("+4930200", 200), ("+4930300", 403)] {
            let id = format!("{node}{to}");
            assert_eq!(
                CallProbe::at("127.0.0.1").call(cluster.sip(node), "+4940", to, &id),
                status
            );
        }
    }
    let explained = cluster.tandem(0, &["explain", "--call", "2+4930300"]);
    assert!(
        explained.contains("Add \"+4930300\" to numbers of trunk"),
        "{explained}"
    );
    check_what_if(&cluster);
    check_policy_tests(&cluster);
}

fn check_what_if(cluster: &Cluster) {
    let encrypted = "sales, media: {encryption: SIP_MEDIA_ENCRYPT_REQUIRE}";
    for (old, new, expected) in [
        ("shop", "shop", &[][..]),
        ("name: support", "name: renamed", &[]),
        (
            "sales",
            "sales, media: {encryption: SIP_MEDIA_ENCRYPT_ALLOW}",
            &[],
        ),
        ("shop", "store", &[("+4930100", "enter")]),
        ("sales", encrypted, &[("+4930100", "no-common-crypto")]),
        (
            "+4930100, ",
            "+4930100, +4930300, ",
            &[("+4930300", "no-rule")],
        ),
        (
            "name: carrier",
            "name: other",
            &[("+4930200", "enter"), ("+4930100", "enter")],
        ),
    ] {
        let (code, text) = run(
            cluster,
            "what-if --prune -f",
            [&ROUTING.replace(old, new), TESTS],
        );
        assert_eq!(
            code,
            if expected.is_empty() { 0 } else { 2 },
            "{new}: {text}"
        );
        let report: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(report["replayed"], 9);
        let calls = report["calls"].as_array().expect("a list").iter();
        let changed: Value = calls
            .map(|call| json!([call["to"], call["after"]["verdict"]]))
            .collect();
        assert_eq!(changed, json!(expected.repeat(3)), "{new}");
    }
}

fn check_policy_tests(cluster: &Cluster) {
    let (moved, moved_tests) = (
        ROUTING.replace("shop", "store"),
        TESTS.replace("shop", "store"),
    );
    let (mistyped, failure) = (
        TESTS.replace("reject", "rejct"),
        "expected room shop, got store",
    );
    for (command, files, code, expected) in [
        ("test", [ROUTING, TESTS], 0, "a.test.yaml:4"),
        (
            "test",
            [ROUTING, &mistyped],
            1,
            "a.test.yaml:4: tests.2.expect.verdict",
        ),
        ("test -f", [&moved, TESTS], 2, failure),
        (
            "test --require",
            [ROUTING, &moved_tests],
            2,
            "expected room store",
        ),
        ("test --require", [ROUTING, TESTS], 0, "buyers"),
        ("apply --dry-run -f", [&moved, TESTS], 1, failure),
        ("apply --comment move -f", [&moved, TESTS], 1, failure),
        (
            "apply --comment move --require-tests -f",
            [&moved, &moved_tests],
            0,
            "revision",
        ),
    ] {
        let (actual, text) = run(cluster, command, files);
        assert!(
            actual == code && text.contains(expected),
            "{command}: {actual}, {text}"
        );
    }
    let trunk = json!({"trunk": {"numbers": ["+4930300"], "allowed_addresses": ["10.0.0.1"]}});
    let create = |node| {
        until("the leader decides", || {
            let answer = post(
                cluster.http(node),
                "/twirp/livekit.SIP/CreateSIPInboundTrunk",
                &trunk,
            );
            Some(answer.ok()?.0).filter(|status| ![408, 503].contains(status))
        })
    };
    assert_eq!([0, 1, 2].map(create), [412; 3]);
    cluster.tandem(2, &["test", "--require-none"]);
    crate::support::twirp_write(
        cluster.http(0),
        "/twirp/livekit.SIP/CreateSIPInboundTrunk",
        &trunk,
    );
}
