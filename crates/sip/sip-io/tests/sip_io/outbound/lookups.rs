use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::sync::atomic::Ordering;
use std::time::Duration;

use tandem_dns::SearchList;
use tandem_model::ProjectId;
use tandem_sip_io::{
    Advertised, Listener, Locals, LookupError, LookupResult, Resolver, ResolverConfig,
};
use tandem_sip_proto::Transport;
use tandem_sip_proto::locate::Destination;
use tandem_test_kit::TIMEOUT;

use crate::outbound::dns::NameServer;

fn listener(transport: Transport, ip: impl Into<IpAddr>) -> Listener {
    Listener {
        transport,
        address: (ip, 5060).into(),
    }
}

fn locals() -> Locals {
    let ip = Ipv4Addr::LOCALHOST;
    let listeners = [listener(Transport::Udp, ip), listener(Transport::Tcp, ip)];
    Locals::new(&listeners, Advertised::default())
}

fn look_up(resolver: &Resolver, uri: &str) -> LookupResult {
    let destination = Destination::of_uri(uri).expect("a destination");
    let (sender, found) = crossbeam_channel::bounded(1);
    resolver.look_up(ProjectId::DEFAULT, destination, move |answer| {
        sender.send(answer).expect("the test listens");
    });
    found.recv_timeout(TIMEOUT).expect("an answer")
}

fn targets(found: LookupResult) -> Vec<String> {
    let flows = found.expect("targets");
    flows
        .iter()
        .map(|flow| format!("{} {}", flow.transport.as_str(), flow.peer))
        .collect()
}

#[test]
fn target_order_and_cache() {
    let server = NameServer::start();
    let config = ResolverConfig {
        name_servers: vec![server.address],
        // Avoids retries on a busy machine, because the test counts queries.
        timeout: TIMEOUT,
        soft_timeout: TIMEOUT,
        total_timeout: TIMEOUT,
        refused: ["10.0.0.0/8".parse().expect("a range")]
            .into_iter()
            .collect(),
        ..ResolverConfig::default()
    };
    let (resolver, owner) = Resolver::start(config, locals()).expect("started");
    let expected = [
        "UDP 127.0.0.2:5071",
        "UDP 127.0.0.3:5072",
        "TCP 127.0.0.2:5073",
    ];
    let found = look_up(&resolver, "sip:+49@two.test");
    assert_eq!(found.as_ref().expect("found")[0].local.port(), 5060);
    assert_eq!(targets(found), expected);
    let asked = server.asked.load(Ordering::Acquire);
    assert_eq!(targets(look_up(&resolver, "sip:x@TWO.test")), expected);
    assert_eq!(server.asked.load(Ordering::Acquire), asked, "from memory");
    assert_eq!(
        targets(look_up(&resolver, "sip:plain.test")),
        ["UDP 127.0.0.2:5060"]
    );
    assert_eq!(
        targets(look_up(&resolver, "sip:192.0.2.7:5090;transport=tcp")),
        ["TCP 192.0.2.7:5090"]
    );
    for (uri, error) in [
        ("sip:nobody.test", LookupError::NoAddress),
        ("sip:inner.test", LookupError::Refused),
        ("sip:10.1.2.3", LookupError::Refused),
        ("sips:plain.test", LookupError::NoAddress),
    ] {
        assert_eq!(look_up(&resolver, uri), Err(error), "{uri}");
    }
    owner.shutdown();
    server.end();
}

#[test]
fn short_names_follow_the_search_domains() {
    let server = NameServer::start();
    let config = ResolverConfig {
        name_servers: vec![server.address],
        search_list: SearchList::new(["empty.test", "test"].map(str::to_owned), 5),
        timeout: TIMEOUT,
        soft_timeout: TIMEOUT,
        total_timeout: TIMEOUT,
        ..ResolverConfig::default()
    };
    let (resolver, owner) = Resolver::start(config, locals()).expect("started");
    for (uri, target) in [
        ("sip:plain", "UDP 127.0.0.2:5060"),
        ("sip:plain.test", "UDP 127.0.0.2:5060"),
        ("sip:b.two:5080", "UDP 127.0.0.3:5080"),
        ("sip:two;transport=tcp", "TCP 127.0.0.2:5073"),
    ] {
        assert_eq!(targets(look_up(&resolver, uri)), [target], "{uri}");
    }
    assert_eq!(
        look_up(&resolver, "sip:plain."),
        Err(LookupError::NoAddress)
    );
    owner.shutdown();
    server.end();
}

#[test]
fn refused_addresses() {
    let config = ResolverConfig {
        refused: ["10.0.0.0/8".parse().expect("a range")]
            .into_iter()
            .collect(),
        ..ResolverConfig::default()
    };
    let listeners = [
        listener(Transport::Udp, Ipv4Addr::LOCALHOST),
        listener(Transport::Udp, Ipv6Addr::LOCALHOST),
    ];
    let (resolver, owner) =
        Resolver::start(config, Locals::new(&listeners, Advertised::default())).expect("started");
    for host in [
        "10.1.2.3",
        "[::ffff:10.1.2.3]",
        "0.0.0.0",
        "[::]",
        "224.0.1.75",
        "[ff02::1]",
        "255.255.255.255",
    ] {
        let found = look_up(&resolver, &format!("sip:{host}"));
        assert_eq!(found, Err(LookupError::Refused), "{host}");
    }
    owner.shutdown();
}

#[test]
fn own_addresses_are_refused() {
    let listeners = [
        listener(Transport::Udp, Ipv4Addr::UNSPECIFIED),
        listener(Transport::Tcp, Ipv4Addr::LOCALHOST),
    ];
    let advertised = Advertised::new(Some([203, 0, 113, 7].into()), []);
    let locals = Locals::new(&listeners, advertised);
    let (resolver, owner) = Resolver::start(ResolverConfig::default(), locals).expect("started");
    for (uri, is_own) in [
        ("sip:127.0.0.1", true),
        ("sip:127.0.0.9:5060", true),
        ("sip:203.0.113.7", true),
        ("sip:127.0.0.1;transport=tcp", true),
        // A PBX on the same host.
        ("sip:127.0.0.1:5070", false),
        ("sip:127.0.0.9:5060;transport=tcp", false),
    ] {
        let found = look_up(&resolver, uri);
        assert_eq!(found == Err(LookupError::Own), is_own, "{uri}: {found:?}");
        assert!(look_up(&resolver.reaching_own(), uri).is_ok(), "{uri}");
    }
    owner.shutdown();
}

#[test]
fn silent_name_server() {
    let silent = UdpSocket::bind("127.0.0.1:0").expect("bound");
    let config = ResolverConfig {
        name_servers: vec![silent.local_addr().expect("an address")],
        timeout: Duration::from_millis(50),
        total_timeout: Duration::from_millis(500),
        ..ResolverConfig::default()
    };
    let (resolver, owner) = Resolver::start(config, locals()).expect("started");
    let found = look_up(&resolver, "sip:two.test");
    assert_eq!(found, Err(LookupError::Unanswered));
    owner.shutdown();
}

/// A look-up that waited for a silent query would outlast the test.
fn impatient(server: &NameServer) -> ResolverConfig {
    ResolverConfig {
        name_servers: vec![server.address],
        timeout: 2 * TIMEOUT,
        soft_timeout: Duration::from_millis(50),
        grace_period: Duration::from_millis(200),
        total_timeout: 2 * TIMEOUT,
        ..ResolverConfig::default()
    }
}

#[test]
fn failed_question_counts_as_empty_while_a_target_remains() {
    let server = NameServer::start();
    let listeners = [
        listener(Transport::Udp, Ipv4Addr::LOCALHOST),
        listener(Transport::Tcp, Ipv4Addr::LOCALHOST),
        listener(Transport::Udp, Ipv6Addr::LOCALHOST),
    ];
    let locals = Locals::new(&listeners, Advertised::default());
    let (resolver, owner) = Resolver::start(impatient(&server), locals).expect("started");
    for fault in ["servfail", "silent"] {
        for (question, target) in [
            ("backup", "UDP 127.0.0.2:5071"),
            ("main", "UDP 127.0.0.3:5072"),
            ("udp", "TCP 127.0.0.2:5073"),
            ("web", "UDP 127.0.0.5:5060"),
            ("naptr", "UDP 127.0.0.2:5060"),
            ("aaaa", "UDP 127.0.0.2:5060"),
        ] {
            let uri = format!("sip:{question}.{fault}.test");
            assert_eq!(targets(look_up(&resolver, &uri)), [target], "{uri}");
        }
    }
    let found = look_up(&resolver, "sip:host.servfail.test");
    assert_eq!(found, Err(LookupError::Unanswered));
    owner.shutdown();
    server.end();
}

#[test]
fn only_answers_that_could_come_first_are_awaited() {
    for (host, expected) in [
        ("web.slow", &["UDP 127.0.0.2:5071"][..]),
        ("naptr.slow", &["TCP 127.0.0.2:5073"]),
        ("main.slow", &["UDP 127.0.0.3:5072", "UDP 127.0.0.6:5071"]),
        ("equal.slow", &["UDP 127.0.0.3:5072", "UDP 127.0.0.6:5071"]),
        ("backup.silent", &["UDP 127.0.0.2:5071"]),
    ] {
        let server = NameServer::start();
        let config = ResolverConfig {
            grace_period: 2 * TIMEOUT,
            ..impatient(&server)
        };
        let (resolver, owner) = Resolver::start(config, locals()).expect("started");
        let mut found = targets(look_up(&resolver, &format!("sip:{host}.test")));
        found.sort();
        assert_eq!(found, expected, "{host}");
        owner.shutdown();
        server.end();
    }
}

#[test]
fn silent_question_gets_one_grace_period() {
    let server = NameServer::start();
    let grace_period = Duration::from_millis(1500);
    let config = ResolverConfig {
        grace_period,
        ..impatient(&server)
    };
    let (resolver, owner) = Resolver::start(config, locals()).expect("started");
    let is_delayed = || {
        let start = std::time::Instant::now();
        let found = look_up(&resolver, "sip:main.silent.test");
        assert_eq!(targets(found), ["UDP 127.0.0.3:5072"]);
        start.elapsed() >= grace_period
    };
    assert!(is_delayed());
    // A busy machine may delay a single look-up.
    assert!((0..3).any(|_| !is_delayed()));
    owner.shutdown();
    server.end();
}

#[test]
fn last_good_targets_outlast_an_outage() {
    let server = NameServer::start();
    let config = ResolverConfig {
        search_list: SearchList::new(["empty.test", "test"].map(str::to_owned), 5),
        ..impatient(&server)
    };
    let (resolver, owner) = Resolver::start(config, locals()).expect("started");
    for is_down in [false, true, true] {
        server.is_down.store(is_down, Ordering::Release);
        let found = look_up(&resolver, "sip:brief");
        assert_eq!(targets(found), ["UDP 127.0.0.4:5071"]);
    }
    owner.shutdown();
    server.end();
}

#[test]
fn flows_leave_from_required_source() {
    let [first, second, foreign] = [1, 2, 3].map(|host| IpAddr::from([127, 0, 0, host]));
    let listeners = [first, second].map(|ip| listener(Transport::Udp, ip));
    let locals = Locals::new(&listeners, Advertised::default());
    let (resolver, owner) = Resolver::start(ResolverConfig::default(), locals).expect("started");
    let from = |ip| look_up(&resolver.with_source(Some(ip)), "sip:127.0.0.9:5090");
    assert_eq!(from(second).expect("found")[0].local.ip(), second);
    assert_eq!(from(foreign), Err(LookupError::NoListener(foreign)));
    owner.shutdown();
}
