//! baresip is transferred by REFER, directly and through a proxy that stays in the dialog.

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::callees::{call, name, phone, testbed};
use super::{Route, kamailio};
use crate::baresip::Baresip;
use crate::outbound::Testbed;

/// Returns the routes on which a REFER reaches the phone. A back-to-back user agent would handle it itself.
fn routes(testbed: &Testbed) -> Vec<Route> {
    vec![Route::Direct, Route::Kamailio(kamailio(testbed.folder()))]
}

/// Transfers the callee to another phone, which may ring for `ringing`.
fn transfer(testbed: &Testbed, to: &Baresip, ringing: &str) -> (u16, Value) {
    let to = format!("sip:anna@{}", to.plain);
    let more = json!({"transfer_to": to, "ringing_timeout": ringing});
    crate::transfer::transfer(testbed, &more)
}

#[test]
#[ignore = "needs baresip, Kamailio and SIPp"]
fn successful_transfer_releases_phone() {
    let testbed = testbed();
    let boss = phone(&testbed, "auto");
    for (number, route) in routes(&testbed).iter().enumerate() {
        println!("{}", name(route));
        let first = phone(&testbed, "auto");
        let (status, info) = call(&testbed, route, first.plain, &json!({}));
        assert_eq!(status, 200, "{info}");
        let (status, answer) = transfer(&testbed, &boss, "60s");
        assert_eq!(status, 200, "{answer}");
        assert_eq!(answer["status"], "STS_TRANSFER_SUCCESSFUL", "{answer}");
        let record = testbed.latest(number + 1);
        assert_eq!(record["reason"], "transferred", "{record}");
        until("the phones are connected", || {
            (boss.count("Call established") > number).then_some(())
        });
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip, Kamailio and SIPp"]
fn rejected_and_unanswered_transfers() {
    let testbed = testbed();
    for (number, route) in routes(&testbed).iter().enumerate() {
        println!("{}", name(route));
        let (first, boss) = (phone(&testbed, "auto"), phone(&testbed, "manual"));
        let (status, info) = call(&testbed, route, first.plain, &json!({}));
        assert_eq!(status, 200, "{info}");
        let (status, error) = std::thread::scope(|scope| {
            let asking = scope.spawn(|| transfer(&testbed, &boss, "60s"));
            until("the other one rings", || boss.has_logged("180 Ringing"));
            boss.command("hangup");
            asking.join().expect("it answers")
        });
        let outcome = (status, &error["meta"]["sip_status_code"]);
        assert_eq!(outcome, (429, &json!("486")), "{error}");
        assert_eq!(error["meta"]["sip_transfer_reason"], "STR_REJECTED");
        let (status, error) = transfer(&testbed, &boss, "1s");
        let outcome = (status, &error["meta"]["sip_transfer_reason"]);
        assert_eq!(outcome, (408, &json!("STR_RINGING_TIMEOUT")), "{error}");
        // The callee is still in its room.
        testbed.remove_callee();
        let record = testbed.latest(number + 1);
        assert_eq!(record["reason"], "removed", "{record}");
    }
    testbed.node.wait_until_rooms_close();
}
