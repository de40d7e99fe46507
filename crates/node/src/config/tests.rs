use std::path::Path;

use tandem_control_plane::CallsWithoutTrunk;

use super::duration::{format_duration, parse_duration};
use super::sections::{Answer, Role, Transport};
use super::values::PortRange;
use super::{Config, parse};

fn mistakes(text: &str) -> Vec<String> {
    let mistakes = parse(text).expect_err("the text has mistakes");
    mistakes.iter().map(ToString::to_string).collect()
}

#[test]
fn empty_file_gives_defaults() {
    assert_eq!(parse(""), Ok(Config::default()));
}

#[test]
fn complete_file() {
    let config = parse(
        r#"
        [node]
        id = 3
        region = "eu-central"
        countries = ["DE", "at"]
        roles = ["voter", "gateway"]
        [cluster]
        name = "prod"
        listen = "0.0.0.0:7883"
        advertised = "node-3.example.com:7883"
        [cluster.tls]
        ca = "ca.pem"
        cert = "node.pem"
        key = "node.key"
        [http]
        listen = "0.0.0.0:8080"
        max_body_bytes = 65_536
        [grpc]
        listen = "[::1]:8082"
        [sip]
        answer = "at-once"
        hide_unmatched = true
        drain_deadline = "2m"
        advertised_ip = "203.0.113.7"
        advertised_host = "sbc.example.com"
        limits.transactions = 1000
        name_servers = "192.0.2.53:53"
        [sip.tls]
        listen = ["0.0.0.0:5061", "[::]:5061"]
        cert = "sip.pem"
        key = "sip.key"
        ca = "carriers.pem"
        [[sip.tls.certificates]]
        cert = "other.pem"
        key = "other.key"
        [sip.outbound]
        redirects = 2
        redirect_hosts = ["sbc.example.com", ".carrier.example"]
        failover = [500, 503]
        refused_networks = ["10.0.0.0/8", "fd00::1"]
        allowed_networks = ["169.254.7.0/24"]
        [[sip.networks]]
        network = "10.0.0.0/8"
        [[sip.networks]]
        network = "192.0.2.0/24"
        advertised_ip = "192.0.2.7"
        [[sip.listeners]]
        transport = "tcp"
        address = "[::]:5070"
        [rtp]
        ports = "30000-30099"
        threads = 2
        [rooms]
        departure_timeout = "0s"
        [limits]
        ended_calls = 0
        [webhooks]
        ca = "receivers.pem"
        allowed_networks = ["10.1.0.0/16", "::1"]
        [capture]
        calls = 500
        hep = "homer.example.com:9060"
        hep_id = 7
        hep_password = "hush"
        [storage]
        dir = "/var/lib/tandem"
        [secrets]
        key_env = "TANDEM_KEY"
        [telemetry]
        log = "debug"
        log_format = "json"
        [api]
        reveal_secrets = true
        [api.keys]
        "my key" = "hush"
        "#,
    )
    .expect("the file has no mistakes");
    assert_eq!(
        (config.node.id, config.node.region.as_str()),
        (3, "eu-central")
    );
    assert_eq!(config.node.roles, [Role::Voter, Role::Gateway]);
    let countries: Vec<_> = config
        .node
        .countries
        .iter()
        .map(|country| country.0.to_string())
        .collect();
    assert_eq!(countries, ["DE", "AT"]);
    let cluster = config.cluster.as_ref().expect("a cluster");
    assert_eq!(
        (cluster.name.as_str(), cluster.listen.port()),
        ("prod", 7883)
    );
    assert_eq!(
        cluster.advertised.as_deref(),
        Some("node-3.example.com:7883")
    );
    assert_eq!(
        cluster.tls.as_ref().expect("certificates").key.to_str(),
        Some("node.key")
    );
    assert_eq!(config.http.listen.to_string(), "0.0.0.0:8080");
    assert_eq!(config.http.max_body_bytes, 65_536);
    assert_eq!(config.grpc.listen.to_string(), "[::1]:8082");
    assert_eq!(
        (config.sip.answer, config.sip.hide_unmatched),
        (Answer::AtOnce, true)
    );
    assert_eq!(config.sip.drain_deadline.as_secs(), 120);
    assert_eq!(config.sip.limits.transactions, 1000);
    assert_eq!(config.sip.name_servers.len(), 1);
    let tls = config.sip.tls.as_ref().expect("TLS");
    assert_eq!((tls.listen.len(), tls.listen[1].port()), (2, 5061));
    assert_eq!(tls.ca.as_deref(), Some(Path::new("carriers.pem")));
    assert_eq!(tls.client_ca, None);
    assert_eq!(tls.certificates[0].key, Path::new("other.key"));
    assert_eq!(
        parse(&config.show()).map(|shown| shown.sip),
        Ok(config.sip.clone())
    );
    let outbound = &config.sip.outbound;
    assert_eq!(
        (outbound.redirects, &outbound.failover[..]),
        (2, &[500, 503][..])
    );
    assert_eq!(outbound.redirect_hosts[1].0, ".carrier.example");
    let refused: Vec<_> = outbound
        .refused_networks
        .iter()
        .map(|network| network.0.as_str())
        .collect();
    assert_eq!(refused, ["10.0.0.0/8", "fd00::1"]);
    let refused = |ip: &str| outbound.refused().contains(ip.parse().expect("an address"));
    assert!(refused("10.1.2.3") && refused("169.254.169.254") && refused("fe80::1"));
    assert!(!refused("169.254.7.1") && !refused("192.0.2.1"));
    assert_eq!(
        config.sip.advertised_host.as_deref(),
        Some("sbc.example.com")
    );
    let advertised: Vec<_> = config
        .sip
        .networks
        .iter()
        .map(|network| (network.network.0.as_str(), network.advertised_ip))
        .collect();
    let own = ("192.0.2.0/24", "192.0.2.7".parse().ok());
    assert_eq!(advertised, [("10.0.0.0/8", None), own]);
    assert_eq!(config.sip.listeners.len(), 1);
    assert_eq!(config.sip.listeners[0].transport, Transport::Tcp);
    assert_eq!((config.rtp.threads, config.limits.calls), (Some(2), 50));
    assert!(config.rooms.departure_timeout.is_zero());
    let webhooks = &config.webhooks;
    assert_eq!(webhooks.ca.as_deref(), Some(Path::new("receivers.pem")));
    let networks: Vec<_> = webhooks
        .allowed_networks
        .iter()
        .map(|network| network.0.as_str())
        .collect();
    assert_eq!(networks, ["10.1.0.0/16", "::1"]);
    let capture = &config.capture;
    assert_eq!((capture.calls, capture.hep_id), (500, 7));
    assert_eq!(capture.hep.as_deref(), Some("homer.example.com:9060"));
    assert!(!format!("{capture:?}").contains("hush"));
    assert_eq!(
        config.key_file().to_str(),
        Some("/var/lib/tandem/vault.key")
    );
    assert_eq!(config.api.keys["my key"].reveal(), "hush");
}

#[test]
fn cluster_mistakes() {
    let text = "[node]\nroles = [\"voter\", \"voter\"]\n[cluster]\nadvertised = \"here\"\nlisten = \"127.0.0.1:7880\"\n\
                [cluster.tls]\nca = \"ca.pem\"\ncert = \"node.pem\"\n";
    assert_eq!(
        mistakes(text),
        [
            "2:9: node.roles: \"voter\" is listed twice: remove one of them",
            "3:1: cluster: name is missing",
            "4:14: cluster.advertised: \"here\" is not a host with a port: write one such as \"node-1.example.com:7883\"",
            "5:10: cluster.listen is 127.0.0.1:7880 and http.listen is 127.0.0.1:7880: change one of the ports",
            "6:1: cluster.tls: key is missing",
        ]
    );
    let open = "[cluster]\nname = \"c\"\nlisten = \"0.0.0.0:7883\"\n";
    assert_eq!(
        mistakes(open),
        [
            "3:10: cluster.listen is 0.0.0.0:7883 without [cluster.tls]: create certificates with \"tandem cluster cert\", \
             or set cluster.insecure = true if only nodes can reach this port"
        ]
    );
    assert!(parse(&format!("{open}insecure = true\n")).is_ok());
    let country = "[node]\ncountries = [\"DE\", \"Austria\"]\n";
    assert_eq!(
        mistakes(country),
        [
            "2:13: node.countries: \"Austria\" is not an ISO 3166-1 alpha-2 country code: write two letters such as \"US\" or \"DE\""
        ]
    );
    let networks = "[[sip.networks]]\nnetwork = \"10.0.0.0/8\"\nadvertised_ip = \"2001:db8::7\"\n";
    assert_eq!(
        mistakes(networks),
        [
            "3:17: sip.networks[0].advertised_ip is 2001:db8::7, but its network is 10.0.0.0/8: write both as IPv4, or both as IPv6"
        ]
    );
    let alone = "[node]\nroles = [\"gateway\"]\n";
    assert_eq!(mistakes(alone).len(), 1);
}

#[test]
fn region_url_needs_a_scheme() {
    let found = mistakes("[http]\nregion_url = \"eu.example.com\"\n");
    assert!(found[0].contains("is not a WebSocket URL"), "{found:?}");
}

#[test]
fn unknown_key_suggests_nearest() {
    let text = "[http]\nlisen = \"127.0.0.1:1\"\n[sips]\n[sip.limits]\n  transaction = 1\n";
    assert_eq!(
        mistakes(text),
        [
            "2:1: unknown key \"lisen\" in [http]: the nearest known key is \"listen\"",
            "3:2: unknown key \"sips\" in the file: the nearest known key is \"sip\"",
            "5:3: unknown key \"transaction\" in [sip.limits]: the nearest known key is \"transactions\"",
        ]
    );
    let listener = "[[sip.listeners]]\ntransport = \"udp\"\nadress = \"127.0.0.1:5060\"\n";
    assert_eq!(
        mistakes(listener),
        [
            " sip.listeners[0]: address is missing",
            "3:1: unknown key \"adress\" in [sip.listeners[0]]: the nearest known key is \"address\"",
        ]
    );
}

#[test]
fn mistakes_in_file_order() {
    let text = r#"
[http]
listen = "localhost"
request_timeout = 30
[sip]
answer = "soon"
hide_unmatched = "yes"
ringing_timeout = "25h"
listeners = "udp"
[rtp]
ports = "20000-10000"
threads = 0
[api]
keys = "secret"
"#;
    assert_eq!(
        mistakes(text),
        [
            "3:10: http.listen: \"localhost\" is not an address: write one such as \"127.0.0.1:5060\"",
            "4:19: http.request_timeout: write a string in quotes, not a value of type integer",
            "6:10: sip.answer: \"soon\" is not \"when-heard\" or \"at-once\"",
            "7:18: sip.hide_unmatched: write true or false, not a value of type string",
            "8:19: sip.ringing_timeout: 25h is out of range: write 1s to 24h",
            "9:13: sip.listeners: write an array of tables, [[sip.listeners]]",
            "11:9: rtp.ports: the port range begins at 20000 and ends at 10000: swap them",
            "12:11: rtp.threads: 0 is out of range: write 1 to 64",
            "14:8: api.keys must be a table, not a value of type string",
        ]
    );
}

#[test]
fn syntax_errors_have_positions() {
    let reported = mistakes("[http]\nlisten = \n[grpc\n");
    assert!(
        reported.iter().any(|reported| reported.starts_with("2:")),
        "{reported:?}"
    );
    assert!(
        reported.iter().any(|reported| reported.starts_with("3:")),
        "{reported:?}"
    );
}

#[test]
fn conflicting_values() {
    let cases = [
        (
            "[rtp]\nports = \"10000-10009\"\n[limits]\ncalls = 6",
            "4:9: limits.calls is 6, but rtp.ports 10000-10009 has ports for 5 calls: lower limits.calls, or widen rtp.ports",
        ),
        (
            "[rtp]\nports = \"10001-10001\"",
            "2:9: rtp.ports is 10001-10001: it needs an even port and the odd port after it",
        ),
        (
            "[http]\nlisten = \"127.0.0.1:7882\"",
            " grpc.listen is 127.0.0.1:7882 and http.listen is 127.0.0.1:7882: change one of the ports",
        ),
        (
            "[http]\nlisten = \"0.0.0.0:9000\"\n[grpc]\nlisten = \"127.0.0.1:9000\"",
            "4:10: grpc.listen is 127.0.0.1:9000 and http.listen is 0.0.0.0:9000: change one of the ports",
        ),
        (
            "[sip]\nringing_timeout = \"2m\"\nmax_call_duration = \"1m\"",
            "2:19: sip.ringing_timeout is 2m and sip.max_call_duration is 1m: the first must not be longer than the second",
        ),
        (
            "[sip.limits]\nconnections = 10",
            " sip.limits.connections_per_source is 512 and sip.limits.connections is 10: the first must not be higher than the second",
        ),
        (
            "[secrets]\nkey_file = \"a\"\nkey_env = \"B\"",
            "3:11: secrets.key_file is \"a\" and secrets.key_env is \"B\": keep one of them",
        ),
        (
            "[sip.tls]\nlisten = [\"127.0.0.1:7880\", \"[::1]:5061\"]\ncert = \"a\"\nkey = \"b\"",
            "2:10: sip.tls.listen is 127.0.0.1:7880 and http.listen is 127.0.0.1:7880: change one of the ports",
        ),
        (
            "[sip.tls]\nlisten = []\ncert = \"a\"\nkey = \"b\"",
            "2:10: sip.tls.listen is empty: add at least one address, or remove [sip.tls]",
        ),
        ("[sip.tls]\ncert = \"a\"", "1:1: sip.tls: key is missing"),
        (
            "[sip.tls]\ncert = \"a\"\nkey = \"b\"\nclient_cert = \"c\"",
            "1:1: sip.tls has only one of client_cert and client_key: set both, or neither",
        ),
        (
            "[sip.tls]\ncert = \"a\"\nkey = \"b\"\nca_file = \"c\"",
            "4:1: unknown key \"ca_file\" in [sip.tls]: the nearest known key is \"ca\"",
        ),
        (
            "[sip]\nfloating_ips = [\"192.0.2.100/24\"]",
            "2:16: sip.floating_ips: \"192.0.2.100/24\" is not the address of a host: write one such as \"203.0.113.7\"",
        ),
        (
            "[sip]\nname_servers = [\"127.0.0.1:53\", \"dns\"]",
            "2:16: sip.name_servers: \"dns\" is not an address: write one such as \"127.0.0.1:5060\"",
        ),
        (
            "[sip]\nlisteners = []",
            "2:13: sip.listeners is empty: add at least one",
        ),
    ];
    for (text, expected) in cases {
        assert_eq!(mistakes(text), [expected]);
    }
}

#[test]
fn listener_port_conflicts() {
    let listener = |transport: &str| {
        format!("[[sip.listeners]]\ntransport = \"{transport}\"\naddress = \"127.0.0.1:5070\"\n")
    };
    let [udp, tcp] = ["udp", "tcp"].map(listener);
    assert!(parse(&format!("{udp}{tcp}")).is_ok());
    assert_eq!(mistakes(&format!("{udp}{udp}")).len(), 1);
    assert_eq!(mistakes(&format!("{tcp}{tcp}")).len(), 1);
}

#[test]
fn shown_config_parses_and_hides_secrets() {
    let config = parse("[api.keys]\nkey = \"hush\"\n[sip]\nadvertised_ip = \"203.0.113.7\"\n");
    let config = config.expect("no mistakes");
    let shown = config.show();
    assert!(
        !shown.contains("hush") && !format!("{config:?}").contains("hush"),
        "{shown}"
    );
    let again = parse(&shown).expect("the printed configuration is a valid file");
    assert_eq!(again.show(), shown);
    assert_eq!(
        Config {
            api: config.api.clone(),
            ..again
        },
        config
    );
    assert_eq!(parse(&Config::default().show()), Ok(Config::default()));
}

#[test]
fn shown_config_explains_every_key() {
    let shown = Config::default().show();
    let lines: Vec<_> = shown
        .lines()
        .map(|line| line.trim_start_matches("# "))
        .collect();
    let root = super::schema::Schema::of::<Config>();
    let mut sections = vec![&root];
    while let Some(section) = sections.pop() {
        for (name, key) in &section.properties {
            for line in key.notes.description.lines() {
                assert!(lines.contains(&line) || line.is_empty(), "{name}: {line}");
            }
            if key.is_table() || key.table_items().is_some() {
                sections.push(key.table_items().or(key.named_values()).unwrap_or(key));
            } else {
                let start = format!("{name} = ");
                assert!(lines.iter().any(|line| line.starts_with(&start)), "{name}");
            }
        }
    }
    for line in [
        "# shared_port = <1 to 65534>",
        "# [cluster]",
        "# ca = <string, required>",
    ] {
        assert!(shown.lines().any(|shown| shown == line), "{line}");
    }
}

#[test]
fn shown_config_keeps_chosen_names() {
    let text =
        "[api.keys]\n\"a.b\" = \"[hidden]\"\n[api.key_limits.\"a.b\"]\nconcurrent_calls = 3\n";
    let config = parse(text).expect("no mistakes");
    assert_eq!(parse(&config.show()), Ok(config));
}

#[test]
fn calls_without_trunk() {
    for (text, expected) in [
        ("", CallsWithoutTrunk::Refuse),
        ("calls_without_trunk = false", CallsWithoutTrunk::Refuse),
        ("calls_without_trunk = true", CallsWithoutTrunk::Accept),
        (
            "calls_without_trunk = \"from-loopback\"",
            CallsWithoutTrunk::FromLoopback,
        ),
    ] {
        let config = parse(&format!("[sip]\n{text}\n")).expect("no mistakes");
        assert_eq!(config.sip.calls_without_trunk, expected, "{text}");
        assert_eq!(parse(&config.show()), Ok(config));
    }
    assert_eq!(
        mistakes("[sip]\ncalls_without_trunk = \"yes\"\n"),
        ["2:23: sip.calls_without_trunk: write true, false or \"from-loopback\""]
    );
}

#[test]
fn duration_and_port_range_forms() {
    for (text, millis) in [
        ("0s", 0),
        ("1500ms", 1500),
        ("30s", 30_000),
        ("3m", 180_000),
        ("24h", 86_400_000),
    ] {
        let span = parse_duration(text).expect("a span");
        assert_eq!(span.as_millis(), millis);
        assert_eq!(format_duration(span), text);
    }
    for text in [
        "",
        "30",
        "s",
        "-1s",
        "1.5s",
        "1w",
        "99999999999999999999h",
        "18446744073709551615h",
    ] {
        assert!(parse_duration(text).is_err(), "{text}");
    }
    for text in ["", "1", "0-10", "1-65536", "a-b", "10000:20000"] {
        assert!(text.parse::<PortRange>().is_err(), "{text}");
    }
}

#[test]
fn durations_with_several_units() {
    assert_eq!(parse_duration("1h30m"), parse_duration("90m"));
    assert_eq!(parse_duration("+1d"), parse_duration("24h"));
    for text in ["0", "5M", "1ns", "1h30", "1h 30m"] {
        assert!(parse_duration(text).is_err(), "{text}");
    }
}

#[test]
fn keys_that_depend_on_others() {
    let resume_keys = |text: &str| parse(text).expect("no mistakes").recordings.resume_keys;
    assert_eq!(resume_keys("[recordings]\npause_keys = '*7'"), "*7");
    assert_eq!(
        resume_keys("[recordings]\npause_keys = '*7'\nresume_keys = ''"),
        ""
    );
    assert_eq!(
        mistakes("[sip.registrar]\nmin_expiry = '1m'\nmax_expiry = '30s'"),
        ["3:14: sip.registrar.max_expiry: 30s is out of range: write 1m to 24h"]
    );
}

#[test]
fn references_are_resolved_or_refused() {
    let dir = tempfile::tempdir().expect("a folder");
    std::fs::write(dir.path().join("secret"), "from-the-file\n").expect("written");
    let read = |text| super::parse_with(text, dir.path(), |_, _| {});
    let config = read("api.keys = {a = '${file:secret}', b = '$${literal}'}").expect("no mistakes");
    assert_eq!(config.api.keys["a"].reveal(), "from-the-file");
    assert_eq!(config.api.keys["b"].reveal(), "${literal}");
    for (text, words) in [
        ("api.keys.a = '${env:TANDEM_UNSET}'", "export this variable"),
        ("api.keys.a = '$API_SECRET'", "${env:API_SECRET}"),
        ("api.keys.a = '${API_SECRET}'", "write ${env:NAME}"),
        (
            "webhooks.urls = ['https://example.com/${file:none}']",
            "is missing",
        ),
        ("api.keys.'${env:KEY}' = 'a'", "only values"),
        ("port: 7880\nkeys:\n  a: b\n", "livekit.yaml"),
    ] {
        let mistakes = read(text).expect_err(text);
        assert!(
            matches!(&mistakes[..], [mistake] if mistake.text.contains(words)),
            "{mistakes:?}"
        );
    }
}
