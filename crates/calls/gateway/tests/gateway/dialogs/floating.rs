//! INVITEs at a floating address.

use std::net::Ipv4Addr;

use tandem_call_log::CallFilter;
use tandem_sip_proto::HeaderName;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog};

/// An address for documentation (RFC 5737), which this host does not have. Nothing is sent to it.
const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 10);

#[test]
fn invite_at_a_lost_address_gets_no_response_and_no_record() {
    let bench = Bench::at_floating_ip(ELSEWHERE.into());
    let caller = ScriptedDialog::new(&bench);
    let replaces = "Replaces: unknown;to-tag=a;from-tag=b\r\n";

    // With the address, the first one would be answered, and the others refused.
    caller.send(&caller.request("INVITE", 1, "", SDP));
    caller.send(&caller.request("INVITE", 2, "", "no SDP"));
    caller.send(&caller.request("INVITE", 3, replaces, SDP));
    caller.send(&caller.request("OPTIONS", 4, "", ""));

    let first = caller.expect("a response", |_| true);
    assert_eq!(first.header(HeaderName::CSeq), Some(&b"4 OPTIONS"[..]));
    assert_eq!(bench.plane.calls().list(CallFilter::All, 10), []);
}

#[test]
fn invite_at_a_held_address_is_answered() {
    let bench = Bench::at_floating_ip(Ipv4Addr::LOCALHOST.into());
    ScriptedDialog::new(&bench).call("");
    assert_eq!(bench.plane.calls().live(), 1);
}
