use super::*;

#[test]
fn granted_expiry() {
    for (asked, granted) in [
        ("", 3600),
        ("\nExpires: 60", 60),
        (";expires=30\nExpires: 60", 30),
        (";expires=315360000", 3600),
        (";expires=99999999999999999999999", 3600),
        ("\nExpires: -1", 3600),
    ] {
        let mut node = Node::new(1);
        node.sweep(at(0));
        let headers = node.register(&format!("{CONTACT}{asked}")).unwrap();
        assert_eq!(headers[0], format!("{CONTACT};expires={granted}"));
        node.now = at(granted);
        assert!(!node.presence().is_registered());
        node.sweep(node.now);
        node.sweep(node.now);
        assert!(node.stored().is_empty());
    }
}

#[test]
fn refused_request_changes_nothing() {
    let mut node = Node::new(1);
    node.cseq = 100;
    node.register(CONTACT).unwrap();
    let before = node.presence();
    node.cseq = 0;
    for (lines, refusal) in [
        ("m: *", Refusal::BAD_CONTACT),
        ("m: *, <sip:b@h>\nExpires: 0", Refusal::BAD_CONTACT),
        ("m: <sip:b@h>, <tel:1>", Refusal::BAD_CONTACT),
        (
            &format!("m: <sip:{}@h>", "b".repeat(3000)),
            Refusal::BAD_CONTACT,
        ),
        ("m: <sip:b@h>;expires=9", Refusal::TOO_BRIEF),
        ("m: <sip:b@h>\nPath: proxy", Refusal::BAD_PATH),
        (
            &format!("m: {}", "sip:h,".repeat(5000)),
            Refusal::TOO_MANY_CONTACTS,
        ),
        (
            &format!("m: <sip:b@h>{OUTBOUND}\nVia: SIP/2.0/UDP h"),
            Refusal::NO_OUTBOUND,
        ),
        (
            &format!("{CONTACT};expires=0, <sip:b@h>"),
            Refusal::OUT_OF_ORDER,
        ),
    ] {
        assert_eq!(node.register(lines), Err(refusal));
        assert_eq!(node.presence(), before);
    }
}

#[test]
fn contacts_are_listed_and_removed() {
    let mut node = Node::new(1);
    node.register("m: <sip:a@h>;q=0.5, <sip:b@h;x=1;y=2>")
        .unwrap();
    let listed = [
        "Contact: <sip:b@h;x=1;y=2>;expires=3600",
        "Contact: <sip:a@h>;expires=3600;q=0.5",
    ];
    assert_eq!(node.register("Expires: 0").unwrap(), listed);
    assert_eq!(
        node.register("m: <sip:b@H;y=2;x=1>;expires=0").unwrap(),
        listed[1..]
    );
    assert_eq!(node.register("m: *\nExpires: 0"), Ok(Vec::new()));
}

#[test]
fn new_contacts_replace_the_oldest() {
    let mut node = Node::new(1);
    for number in 0..100 {
        node.register(&format!("m: <sip:{number}@h>")).unwrap();
    }
    assert_eq!(node.presence().bindings.last().unwrap().uri(), "sip:90@h");
    assert_eq!(node.stored(), [18]);
    assert_eq!(node.service.own_bindings(), 10);
}

#[test]
fn outbound_replaces_by_instance() {
    let mut node = Node::new(1);
    node.register(&format!("m: <sip:old@h>{OUTBOUND}")).unwrap();
    let contact = "Contact: <sip:new@h>;expires=3600;reg-id=1;+sip.instance=\"<urn:uuid:1>\";pub-gruu=\"sip:ann@pbx;gr=urn:uuid:1\"";
    let headers = node.register(&format!("m: <sip:new@h>{OUTBOUND}")).unwrap();
    assert_eq!(
        headers,
        [
            contact,
            "Expires: 3600",
            "Require: outbound",
            "Flow-Timer: 25"
        ]
    );
}

#[test]
fn targets() {
    for (source, lines, target) in [
        (
            "192.0.2.7:5060",
            "m: <sip:192.0.2.7:5070>",
            "192.0.2.7:5070",
        ),
        ("192.0.2.7:5060", "m: <sip:203.0.113.9>", "192.0.2.7:5060"),
        ("192.0.2.7:7000", CONTACT, "192.0.2.7:7000"),
        ("198.51.100.1:7000", CONTACT, "198.51.100.1:7000"),
        (
            "192.0.2.7:5060",
            "m: <sip:h>\nPath: <sip:192.0.2.7:5070;lr>\nPath: <sip:p;lr>",
            "192.0.2.7:5070",
        ),
        (
            "192.0.2.7:5060",
            "m: <sip:+881612345678@203.0.113.9>\nPath: <sip:203.0.113.9;lr>",
            "192.0.2.7:5060",
        ),
        (
            "192.0.2.7:5060",
            "m: <sip:h>\nPath: <sip:224.0.0.1;lr>",
            "192.0.2.7:5060",
        ),
    ] {
        let mut node = Node::new(1);
        node.flow = udp(source);
        node.register(lines).unwrap();
        assert_eq!(
            node.presence().bindings[0].target().to_string(),
            target,
            "{lines}"
        );
    }
}

#[test]
fn instance_has_one_binding() {
    let mut node = Node::new(1);
    let contact =
        |port: u16| format!("m: <sip:ann@192.0.2.7:{port}>;+sip.instance=\"<urn:uuid:1>\"");
    node.register("m: <sip:other@h>;+sip.instance=\"<urn:uuid:2>\"")
        .unwrap();
    for port in [5070, 5071] {
        node.register(&contact(port)).unwrap();
    }
    // Linphone removes its former contact after it has registered the new one.
    node.register(&format!("{};expires=0", contact(5070)))
        .unwrap();
    let bindings = node.presence().bindings;
    let uris: Vec<_> = bindings.iter().map(crate::Binding::uri).collect();
    assert_eq!(uris, ["sip:ann@192.0.2.7:5071", "sip:other@h"]);
}

#[test]
fn call_id_identifies_a_phone_without_instance() {
    let mut node = Node::new(1);
    node.register("m: <sip:ann@192.0.2.7:5060>").unwrap();
    node.register("m: <sip:second@192.0.2.7:5060>").unwrap();
    assert_eq!(node.presence().bindings.len(), 2);
    node.flow = udp("192.0.2.7:5071");
    node.register("m: <sip:ann@192.0.2.7:5071>").unwrap();
    let bindings = node.presence().bindings;
    let uris: Vec<_> = bindings.iter().map(crate::Binding::uri).collect();
    assert_eq!(
        uris,
        ["sip:ann@192.0.2.7:5071", "sip:second@192.0.2.7:5060"]
    );
}
