//! Each attempt counts at its own trunk, and each call once.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::{ADMIN, Testbed};
use crate::hostile::ended;

/// The time that a carrier takes to fail.
const DELAY: Duration = Duration::from_millis(200);

#[test]
fn backup_does_not_answer_for_the_delay_of_the_first_trunk() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    testbed.place(&Value::Null);
    let invite = testbed.carriers[0].expect("INVITE");
    testbed.carriers[0].answer(&invite, 100, "", "");
    std::thread::sleep(DELAY);
    testbed.carriers[0].answer(&invite, 503, "refused", "");
    let invite = testbed.carriers[1].expect("INVITE");
    testbed.carriers[1].answer(&invite, 180, "rung", "");
    testbed.carriers[1].answer(&invite, 486, "rung", "");
    let pdd = |filter: Value| {
        until("the call is counted", || {
            let (_, stats) = testbed.node.post(&format!("{ADMIN}/GetCallStats"), &filter);
            stats["total"]["stats"]["pdd_seconds"].as_f64()
        })
    };
    let (of_call, of_backup) = (pdd(json!({})), pdd(json!({"trunk_id": testbed.trunks[1]})));
    assert!(
        of_call - of_backup >= DELAY.as_secs_f64(),
        "{of_call} and {of_backup}"
    );
}

#[test]
fn refused_attempts_count_at_their_trunk() {
    let testbed = Testbed::start("", &[json!({}), json!({})]);
    let node = &testbed.node;
    // Every third call is answered at once, so that the first trunk is never taken for a failing one.
    for count in 1..=12 {
        testbed.place(&Value::Null);
        let carrier = usize::from(count % 3 != 0);
        if carrier == 1 {
            testbed.refuse(0, 503);
        }
        testbed.accept(carrier);
        node.post(
            "/twirp/livekit.RoomService/DeleteRoom",
            &json!({"room": "meeting"}),
        );
        let bye = testbed.carriers[carrier].expect("BYE");
        testbed.carriers[carrier].answer(&bye, 200, "answered", "");
        ended(node, count);
    }
    let ask = |method: &str, request: Value| node.post(&format!("{ADMIN}/{method}"), &request).1;
    let by_trunk = until("all calls are counted", || {
        let stats = ask("GetCallStats", json!({"by": "trunk"}));
        (stats["total"]["stats"]["answered"] == "12").then_some(stats)
    });
    assert_eq!(by_trunk["total"]["stats"]["attempts"], "12");
    let groups = by_trunk["groups"].as_array().expect("groups").iter();
    let counts = groups.map(|group| {
        json!([
            group["key"],
            group["stats"]["attempts"],
            group["stats"]["answered"]
        ])
    });
    let [first, second] = &testbed.trunks[..] else {
        panic!("two trunks")
    };
    assert_eq!(
        Value::from_iter(counts),
        json!([[first, "12", "4"], [second, "8", "8"]])
    );
    let asr = ask("GetCallStats", json!({"trunk_id": first}))["total"]["stats"]["asr"].as_f64();
    assert_eq!(asr.map(|asr| format!("{asr:.2}")).as_deref(), Some("0.33"));

    for method in ["GetCallStats", "ListCalls"] {
        let error = ask(method, json!({"trunk_id": testbed.set}));
        assert_eq!(error["meta"]["field"], "trunk_id", "{error}");
    }

    let problem = crate::health::problem(node, "carrier-failing").expect("the trunk is named");
    let text = problem["text"].as_str().expect("a text");
    assert!(
        text.contains(first) && text.contains("trunk-failed"),
        "{text}"
    );
    assert_eq!(problem["count"], "8");
    for (filter, count) in [
        (json!({"trunk_id": first}), 12),
        (json!({"trunk_id": first, "final_status": 503}), 8),
        (json!({"trunk_id": second}), 8),
        (json!({"trunk_id": second, "final_status": 503}), 0),
    ] {
        let calls = ask("ListCalls", filter.clone());
        assert_eq!(
            calls["calls"].as_array().map(Vec::len),
            Some(count),
            "{filter}"
        );
    }
}
