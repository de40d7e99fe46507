//! The servers that get the gateway's requests in a dialog.

use std::net::{IpAddr, Ipv4Addr};

use tandem_model::ReasonCode;
use tandem_test_kit::until;

use crate::dialogs::bench::{Bench, ScriptedDialog};

const SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 5));

/// A call from `SOURCE` whose route leads to a proxy at 127.0.0.1, which has this host in the URI.
fn routed_call(bench: &Bench, host: &str) -> [ScriptedDialog; 2] {
    let mut balancer = ScriptedDialog::at(bench, SOURCE);
    let proxy = ScriptedDialog::of_call(bench, &balancer);
    let port = proxy.address().port();
    balancer.call(&format!("Record-Route: <sip:{host}:{port};lr>\r\n"));
    bench.participant();
    bench.wait_until_read();
    [balancer, proxy]
}

#[test]
fn route_to_a_listed_address() {
    let bench = Bench::new();
    bench.list_network("127.0.0.0/29");
    let [_balancer, proxy] = routed_call(&bench, "127.0.0.1");
    bench.hang_up_all();
    proxy.expect_bye();
    assert_eq!(bench.ended().notices, []);
}

#[test]
fn route_to_a_third_party() {
    for host in ["127.0.0.1", "localhost"] {
        let bench = Bench::new();
        bench.list_network("127.0.0.5");
        let [balancer, proxy] = routed_call(&bench, host);
        bench.hang_up_all();
        balancer.expect_bye();
        proxy.send(&proxy.request("OPTIONS", 1, "", ""));
        let first = proxy.expect("a message", |_| true);
        assert!(!first.is_request(), "{first:?}");
    }
}

#[test]
fn source_gets_the_bye_of_a_failed_proxy() {
    let bench = Bench::new();
    bench.list_network("127.0.0.0/29");
    let [balancer, proxy] = routed_call(&bench, "127.0.0.1");
    drop(proxy);
    bench.hang_up_all();
    balancer.expect_bye();
}

#[test]
fn undelivered_bye_is_a_notice() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    bench.wait_until_read();
    drop(phone);
    bench.hang_up_all();
    until("the record has the notice", || {
        (bench.ended().notices == [ReasonCode::ByeUndelivered]).then_some(())
    });
}

#[test]
fn keep_alive_with_an_old_number_is_no_notice() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    assert_eq!(phone.ask("OPTIONS", 0, "", "").status(), 500);
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    assert_eq!(bench.ended().notices, []);
}
