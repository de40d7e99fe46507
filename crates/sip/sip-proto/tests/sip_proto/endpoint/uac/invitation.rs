use tandem_sip_proto::Method;

use super::*;

fn refusal(change: impl FnOnce(&mut Invitation)) -> String {
    let mut invitation = invitation();
    change(&mut invitation);
    invitation.check().expect_err("it is refused").to_string()
}

#[test]
fn control_characters_refused() {
    for bad in ["a\r\nVia: x", "a\nb", "a\0b", "a\rb"] {
        for field in ["X-One", "User-Agent"] {
            let said = refusal(|one| one.headers.push((field.to_owned(), bad.into())));
            assert!(said.contains(field), "{said}");
        }
        let said = refusal(|one| one.from = format!("\"{bad}\" <sip:a@b>"));
        assert!(said.starts_with("From ") && !said.contains(bad), "{said}");
        let said = refusal(|one| one.uri = format!("sip:{bad}@b").into());
        assert!(said.starts_with("the Request-URI "), "{said}");
        assert!(refusal(|one| one.to = format!("<sip:{bad}@b>").into()).starts_with("To "));
        assert!(refusal(|one| bad.clone_into(&mut one.call_id)).contains("Call-ID"));
        assert!(refusal(|one| one.headers.push((bad.to_owned(), Vec::new()))).contains("name"));
    }
}

#[test]
fn reserved_fields_refused() {
    for name in [
        "Via",
        "v",
        "CONTENT-length",
        "t",
        "Contact",
        "CSeq",
        "authorization",
    ] {
        let said = refusal(|one| one.headers.push((name.to_owned(), "x".into())));
        assert!(said.contains(name) && said.contains("remove it"), "{said}");
    }
    let said = refusal(|one| one.from.push_str(";tag=x"));
    assert!(said.contains("tag"), "{said}");
}

#[test]
fn host_name_in_each_request_of_a_call() {
    let named = Invitation {
        host: HostName::new("sbc.example.com"),
        ..invitation()
    };
    let mut bench = Bench::with(named.clone(), UacPolicy::default(), vec![udp()]);
    assert_eq!(bench.invite.header("Contact"), "<sip:sbc.example.com:5060>");
    let mut sent = vec![bench.invite.clone()];
    sent.extend(bench.receive(200, "b1", &["Contact: <sip:callee@192.0.2.1>"]));
    let mut answered = bench.answered.take().expect("it is answered");
    let (bye, to) = answered.dialog.request(Method::Bye, &[]);
    bench.rig.endpoint.request(&bye, to, bench.rig.now);
    sent.extend(bench.rig.sent());
    let mut cancelled = Bench::with(named, UacPolicy::default(), vec![udp()]);
    cancelled.receive(180, "b1", &[]);
    sent.extend(cancelled.cancel());
    let via = "SIP/2.0/UDP sbc.example.com:5060;branch=z9hG4bK";
    let is_named = |sent: &Sent| sent.header("Via").starts_with(via);
    let methods: Vec<String> = sent
        .iter()
        .filter(|sent| is_named(sent))
        .map(|sent| sent.header("CSeq"))
        .collect();
    assert_eq!(methods, ["1 INVITE", "1 ACK", "2 BYE", "1 CANCEL"]);
}
