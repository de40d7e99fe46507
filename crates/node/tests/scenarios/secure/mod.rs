//! TLS and SRTP with other implementations, and targets that are found by DNS.

pub(crate) mod names;

use std::net::{SocketAddr, TcpStream, UdpSocket};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::Instant;

use serde_json::{Value, json};

use crate::baresip::Baresip;
use crate::sipp;
use crate::support::{Node, write_node_config};
use crate::trace::check;
use names::NameServer;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{ChildProcess, Phone, free_port, require, until};

const TANDEM: &str = env!("CARGO_BIN_EXE_tandem");
const ALLOW: &str = "SIP_MEDIA_ENCRYPT_ALLOW";
const REQUIRE: &str = "SIP_MEDIA_ENCRYPT_REQUIRE";
const DISABLE: &str = "SIP_MEDIA_ENCRYPT_DISABLE";

/// A node with TLS; the phones have certificates of the same authority.
struct Testbed {
    node: Node,
    /// Dropped after the node.
    folder: tempfile::TempDir,
}

#[test]
fn cause_of_a_failed_handshake_is_named_everywhere() {
    const CAUSE: &str = "self-signed or has an unknown issuer";
    let testbed = Testbed::new(None);
    let node = &testbed.node;
    let stranger = Testbed::new(None);
    let trunk = json!({
        "address": stranger.node.listener("TLS", true), "transport": "SIP_TRANSPORT_TLS", "numbers": ["+4930111"], "health_interval": "1s",
    });
    let id =
        node.sip_api("CreateSIPOutboundTrunk", &json!({"trunk": trunk}))["sip_trunk_id"].take();
    let request = json!({"sip_trunk_id": id, "sip_call_to": "anna", "room_name": "meeting", "wait_until_answered": true});
    let (_, error) = node.post("/twirp/livekit.SIP/CreateSIPParticipant", &request);
    assert_eq!(error["meta"]["reason"], "trunk-untrusted", "{error}");
    assert!(error.to_string().contains(CAUSE), "{error}");

    let call = testbed.ended(1)["call_id"].take();
    for (method, request) in [
        ("Explain", json!({"call_id": call})),
        ("TraceCall", json!({"call": call})),
        ("ListTrunkHealth", json!({})),
        ("GetHealth", json!({})),
    ] {
        until(method, || {
            let (_, answer) =
                node.post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), &request);
            answer.to_string().contains(CAUSE).then_some(())
        });
    }
}

/// Creates an authority in a folder, and certificates for these hosts.
fn certificates(folder: &Path, hosts: &[(&str, &str)]) {
    let make = |arguments: &[&str]| {
        let made = Command::new(TANDEM)
            .args(["cluster", "cert"])
            .args(arguments)
            .arg("--dir")
            .arg(folder)
            .stdout(Stdio::null())
            .status();
        assert!(made.expect("it runs").success());
    };
    make(&["ca"]);
    for (name, host) in hosts {
        make(&["node", name, "--host", "127.0.0.1", "--host", host]);
    }
}

/// Creates a folder with an authority, and with certificates for a node and a phone.
pub(crate) fn signed() -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let hosts = [("sip", "sip.example.test"), ("phone", "phone.example.test")];
    certificates(folder.path(), &hosts);
    folder
}

pub(crate) fn write_config(folder: &Path, names: Option<SocketAddr>) -> std::path::PathBuf {
    let names = names.map(|address| format!("name_servers = \"{address}\"\n"));
    let dir = folder.display();
    let tls = format!(
        "[sip.tls]\nlisten = \"127.0.0.1:0\"\ncert = \"{dir}/sip.pem\"\nkey = \"{dir}/sip.key\"\nca = \"{dir}/ca.pem\"\n"
    );
    write_node_config(folder, &names.unwrap_or_default(), &tls)
}

impl Testbed {
    fn new(names: Option<SocketAddr>) -> Self {
        let folder = signed();
        let node = Node::serve(&write_config(folder.path(), names));
        Self { node, folder }
    }

    fn phone(&self, transport: &str, keys: &str, calls: Option<&str>) -> Baresip {
        Baresip::start(self.folder.path(), transport, keys, calls)
    }

    /// Creates a rule that gives each caller its own room, with this media encryption.
    fn rule(&self, encryption: &str) -> Value {
        let rule = json!({"dispatch_rule": {
            "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}, "media": {"encryption": encryption}}});
        self.node.sip_api("CreateSIPDispatchRule", &rule)
    }

    fn delete(&self, rule: &Value) {
        let id = json!({"sip_dispatch_rule_id": rule["sip_dispatch_rule_id"]});
        self.node.sip_api("DeleteSIPDispatchRule", &id);
    }

    fn calls(&self, which: &str) -> Vec<Value> {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, answer) = self.node.post(path, &json!({"which": which}));
        answer["calls"].as_array().expect("a list").clone()
    }

    /// Returns the record of the latest call, once `count` calls have ended.
    fn ended(&self, count: usize) -> Value {
        let ended = until("the call ends", || {
            let ended = self.calls("ended");
            (ended.len() >= count).then_some(ended)
        });
        let last = ended
            .iter()
            .max_by_key(|call| call["started_at"].to_string());
        last.expect("there is one").clone()
    }

    /// Places a call through a temporary trunk.
    fn create(&self, trunk: &Value) -> (u16, Value) {
        let mut trunk = trunk.clone();
        trunk["name"] = json!("provider");
        trunk["numbers"] = json!(["+4930111"]);
        let made = json!({ "trunk": trunk });
        let made = self.node.sip_api("CreateSIPOutboundTrunk", &made);
        let id = &made["sip_trunk_id"];
        let request = json!({
            "sip_trunk_id": id, "sip_call_to": "anna", "room_name": "meeting",
            "participant_identity": "callee", "wait_until_answered": true,
        });
        let path = "/twirp/livekit.SIP/CreateSIPParticipant";
        let answer = self.node.post(path, &request);
        let deleted = json!({ "sip_trunk_id": id });
        self.node.sip_api("DeleteSIPTrunk", &deleted);
        answer
    }

    /// Checks that the trace of an answered call with baresip is complete, and that other programs can read it.
    fn check_trace(&self, record: &Value, provisional: &[&str]) {
        let id = record["call_id"].as_str().expect("an id");
        let expected = [&["INVITE"], provisional, &["200", "ACK", "BYE", "200"]].concat();
        let ladder = check(&self.node, self.folder.path(), id, &expected);
        assert!(ladder.contains(" TLS"), "{ladder}");
    }

    /// Waits until RTP packets arrive.
    fn await_media(&self) {
        until("media comes", || {
            let (_, page) = self.node.get_as("", "/metrics");
            let page = page.as_str().expect("a page");
            let mut lines = page
                .lines()
                .filter(|line| line.starts_with("tandem_rtp_packets"));
            lines.find_map(|line| {
                let count = line
                    .rsplit(' ')
                    .next()
                    .and_then(|count| count.parse::<f64>().ok());
                (line.contains("received") && count? > 20.0).then_some(())
            })
        });
    }

    /// Places a call, hangs it up after the answer, and returns the record once `count` calls have ended.
    fn call_out(&self, trunk: &Value, count: usize) -> Value {
        let (status, answer) = self.create(trunk);
        assert_eq!(status, 200, "{answer}");
        let participant_id = json!({"room": "meeting", "identity": "callee"});
        let path = "/twirp/livekit.RoomService/RemoveParticipant";
        assert_eq!(self.node.post(path, &participant_id).0, 200);
        self.ended(count)
    }
}

fn facts(record: &Value) -> [&Value; 4] {
    ["transport", "media_encryption", "codec", "reason"].map(|name| &record[name])
}

fn packets_received(record: &Value) -> u64 {
    let count = record["media"]["packets_received"].as_str().unwrap_or("0");
    count.parse().expect("a number")
}

#[test]
#[ignore = "needs baresip"]
fn inbound_tls_call_during_certificate_change() {
    require("baresip");
    let testbed = Testbed::new(None);
    testbed.rule(REQUIRE);
    let target = |testbed: &Testbed| format!("sip:100@{}", testbed.node.listener("TLS", true));
    let mut phone = testbed.phone("tls", "srtp-mand", Some(&target(&testbed)));
    until("the call is answered", || {
        let live = testbed.calls("live");
        live.iter()
            .any(|call| call["state"] == "active")
            .then_some(())
    });
    // A certificate of another authority, for the same names.
    let other = signed();
    for name in ["sip.pem", "sip.key"] {
        std::fs::copy(other.path().join(name), testbed.folder.path().join(name)).expect("copied");
    }
    testbed.node.signal("HUP");
    until("the new certificate is shown", || {
        let shown = show_certificate(
            testbed.node.listener("TLS", true),
            &other.path().join("ca.pem"),
        );
        shown.status.success().then_some(())
    });
    testbed.await_media();
    phone.hang_up();
    let record = testbed.ended(1);
    assert_eq!(
        facts(&record),
        ["TLS", "sdes", "PCMU", "caller-hangup"],
        "{record}"
    );
    assert!(packets_received(&record) > 0, "{record}");
    testbed.check_trace(&record, &[]);
    testbed.node.wait_until_rooms_close();
}

/// Requests the certificate as a client that trusts only this authority.
fn show_certificate(server: SocketAddr, ca: &Path) -> Output {
    Command::new("openssl")
        .args([
            "s_client",
            "-verify_return_error",
            "-connect",
            &server.to_string(),
            "-CAfile",
        ])
        .arg(ca)
        .stdin(Stdio::null())
        .output()
        .expect("openssl runs")
}

#[test]
#[ignore = "needs baresip"]
fn outbound_tls_call() {
    require("baresip");
    let names = NameServer::start(vec![
        names::host("phone.example.test"),
        names::host("other.example.test"),
    ]);
    let testbed = Testbed::new(Some(names.address));
    let phone = testbed.phone("tls", "srtp-mand", None);
    let trunk = |host: &str| {
        json!({"address": format!("{host}:{}", phone.secure.port()), "transport": "SIP_TRANSPORT_TLS",
            "media_encryption": REQUIRE})
    };
    let (status, error) = testbed.create(&trunk("other.example.test"));
    assert_eq!(
        (status, &error["meta"]["reason"]),
        (412, &json!("trunk-untrusted")),
        "{error}"
    );
    let plain = json!({"address": phone.plain.to_string(), "transport": "SIP_TRANSPORT_TLS"});
    let (status, error) = testbed.create(&plain);
    assert_eq!(
        (status, &error["meta"]["reason"]),
        (412, &json!("trunk-tls-failed")),
        "{error}"
    );
    for (count, host) in [(3, "phone.example.test"), (4, "127.0.0.1")] {
        let record = testbed.call_out(&trunk(host), count);
        assert_eq!(
            facts(&record),
            ["TLS", "sdes", "PCMU", "removed"],
            "{record}"
        );
        testbed.check_trace(&record, &["180"]);
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip"]
fn naptr_picks_tls() {
    require("baresip");
    let folder = signed();
    let phone = Baresip::start(folder.path(), "tls", "srtp", None);
    let names = NameServer::start(vec![
        names::naptr(
            "phone.example.test",
            20,
            "SIP+D2U",
            "_sip._udp.phone.example.test",
        ),
        names::naptr(
            "phone.example.test",
            10,
            "SIPS+D2T",
            "_sips._tcp.phone.example.test",
        ),
        names::srv(
            "_sips._tcp.phone.example.test",
            1,
            phone.secure.port(),
            "host.example.test",
        ),
        names::srv(
            "_sip._udp.phone.example.test",
            1,
            phone.plain.port(),
            "host.example.test",
        ),
        names::host("host.example.test"),
    ]);
    let node = Node::serve(&write_config(folder.path(), Some(names.address)));
    let testbed = Testbed { node, folder };
    let trunk = json!({"address": "phone.example.test", "media_encryption": ALLOW});
    let record = testbed.call_out(&trunk, 1);
    assert_eq!(
        facts(&record),
        ["TLS", "sdes", "PCMU", "removed"],
        "{record}"
    );
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs baresip"]
fn media_encryption_settings() {
    require("baresip");
    let testbed = Testbed::new(None);
    let target = format!("sip:100@{}", testbed.node.listener("UDP", true));
    let mut count = 0;
    // The phone's `mediaenc`, the rule's encryption, the transport, and the expected outcome.
    for (keys, encryption, transport, wanted) in [
        ("", ALLOW, "udp", Ok("")),
        ("srtp", ALLOW, "udp", Ok("sdes-in-clear")),
        ("srtp-mand", DISABLE, "udp", Err("no-common-crypto")),
        ("", REQUIRE, "udp", Err("no-common-crypto")),
    ] {
        count += 1;
        let rule = testbed.rule(encryption);
        let mut phone = testbed.phone(transport, keys, Some(&target));
        if wanted.is_ok() {
            until("the call is answered", || {
                let live = testbed.calls("live");
                live.iter()
                    .any(|call| call["state"] == "active")
                    .then_some(())
            });
            phone.hang_up();
        }
        let record = testbed.ended(count);
        match wanted {
            Ok(wanted) => assert_eq!(record["media_encryption"], wanted, "{keys} {record}"),
            Err(reason) => {
                assert_eq!(
                    (&record["final_status"], &record["reason"]),
                    (&json!(488), &json!(reason)),
                    "{keys} {record}"
                );
                until("the phone receives the reason", || {
                    phone.has_logged("text=\"no-common-crypto\"")
                });
                until("the phone is warned", || phone.has_logged("Warning: 302 "));
            }
        }
        testbed.delete(&rule);
    }
    // The phone's `mediaenc`, the trunk's encryption, and the expected outcome.
    for (keys, encryption, wanted) in [
        ("", ALLOW, Ok("")),
        ("srtp", ALLOW, Ok("sdes-in-clear")),
        ("", REQUIRE, Err("no-common-crypto")),
        // A plain 488 does not say whether encryption or a codec is missing.
        ("srtp-mand", DISABLE, Err("no-common-codec")),
    ] {
        count += 1;
        let phone = testbed.phone("udp", keys, None);
        let trunk = json!({"address": phone.plain.to_string(), "media_encryption": encryption});
        match wanted {
            Ok(wanted) => {
                let record = testbed.call_out(&trunk, count);
                assert_eq!(record["media_encryption"], wanted, "{keys} {record}");
            }
            Err(reason) => {
                let (status, error) = testbed.create(&trunk);
                let outcome = (status, &error["meta"]["reason"]);
                assert_eq!(outcome, (400, &json!(reason)), "{error}");
                testbed.ended(count);
            }
        }
    }
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs tshark"]
fn config_check_reads_certificates() {
    let folder = signed();
    let config = write_config(folder.path(), None);
    let check = || {
        let checked = Command::new(TANDEM)
            .args(["config", "check"])
            .arg(&config)
            .output();
        let checked = checked.expect("it runs");
        (
            checked.status.code(),
            String::from_utf8_lossy(&checked.stderr).into_owned(),
        )
    };
    assert_eq!(check(), (Some(0), String::new()));
    let (ca, away) = (folder.path().join("ca.pem"), folder.path().join("away"));
    std::fs::rename(&ca, &away).expect("moved");
    let (code, errors) = check();
    assert!(code == Some(1) && errors.contains("ca.pem"), "{errors}");
    std::fs::rename(&away, &ca).expect("moved");
    let [own, other] = ["sip.key", "phone.key"].map(|name| folder.path().join(name));
    std::fs::copy(other, own).expect("copied");
    let (code, errors) = check();
    assert_eq!(code, Some(1));
    assert!(
        errors.contains("sip.pem") && errors.contains("the key of that certificate"),
        "{errors}"
    );
}

/// Returns the methods of the datagrams that wait in a UDP socket.
fn waiting(socket: &UdpSocket) -> Vec<String> {
    socket.set_nonblocking(true).expect("set");
    let mut buffer = [0; 4096];
    let next = || {
        let count = socket.recv(&mut buffer).ok()?;
        let text = String::from_utf8_lossy(&buffer[..count]).into_owned();
        Some(text.split(' ').next().unwrap_or_default().to_owned())
    };
    std::iter::from_fn(next).collect()
}

/// Returns the address that an outbound call has reached.
fn source(record: &Value) -> &str {
    record["source"].as_str().unwrap_or_default()
}

#[test]
#[ignore = "needs baresip"]
fn dead_target_skipped() {
    require("baresip");
    let folder = signed();
    let phone = || Baresip::start(folder.path(), "udp", "", None);
    let (first, second) = (phone(), phone());
    let silent = UdpSocket::bind("127.0.0.1:0").expect("bound");
    let silence = silent.local_addr().expect("bound");
    let (dead, alive) = (first.plain, second.plain.to_string());
    let srv = |of: &str, priority, address: SocketAddr| {
        names::srv(of, priority, address.port(), "host.test")
    };
    let names = NameServer::start(vec![
        srv("_sip._udp.dies.test", 1, dead),
        srv("_sip._udp.dies.test", 2, second.plain),
        srv("_sip._udp.silent.test", 1, silence),
        srv("_sip._udp.silent.test", 2, second.plain),
        names::host("host.test"),
    ]);
    let node = Node::serve(&write_config(folder.path(), Some(names.address)));
    let testbed = Testbed { node, folder };
    let call = |host: &str, count| {
        let start = Instant::now();
        let record = testbed.call_out(&json!({"address": host}), count);
        println!("{host}: call {count} took {:?}", start.elapsed());
        record
    };
    assert_eq!(source(&call("dies.test", 1)), dead.to_string());
    drop(first);
    assert_eq!(source(&call("dies.test", 2)), alive);
    // A target that has come back is not tried at once.
    let back = UdpSocket::bind(dead).expect("it is free");
    assert_eq!(source(&call("dies.test", 3)), alive);
    assert!(waiting(&back).is_empty(), "it is remembered");
    assert_eq!(source(&call("silent.test", 4)), alive);
    let received = waiting(&silent);
    assert!(
        received.iter().all(|method| method == "INVITE"),
        "{received:?}"
    );
    assert!(!received.is_empty(), "it is the first choice");
    assert_eq!(source(&call("silent.test", 5)), alive);
    let received = waiting(&silent);
    let is_old = received.iter().all(|method| method == "INVITE");
    assert!(
        is_old && received.len() < 8,
        "only the first INVITE goes on: {received:?}"
    );
    testbed.node.wait_until_rooms_close();
}

/// Debian's SIPp is built without TLS, so `socat` adds it.
#[test]
#[ignore = "needs SIPp and socat"]
fn sipp_over_tls() {
    require("sipp");
    require("socat");
    let testbed = Testbed::new(None);
    let folder = testbed.folder.path();
    testbed.rule(ALLOW);
    let (enter, port) = (free_port(), testbed.node.listener("TLS", true).port());
    let listen = format!("TCP-LISTEN:{enter},bind=127.0.0.1,fork,reuseaddr");
    let connect =
        format!("OPENSSL:127.0.0.1:{port},cafile=ca.pem,verify=1,commonname=sip.example.test");
    let _inward = ChildProcess::start("socat", &[&listen, &connect], folder);
    let enter = SocketAddr::from(([127, 0, 0, 1], enter));
    until("socat listens", || TcpStream::connect(enter).ok());
    sipp(folder, enter, "t1", ["-r", "20", "-m", "20"]);
    let record = testbed.ended(20);
    assert_eq!(
        facts(&record),
        ["TLS", "", "PCMU", "caller-hangup"],
        "{record}"
    );

    let both =
        ["phone.pem", "phone.key"].map(|name| std::fs::read(folder.join(name)).expect("read"));
    std::fs::write(folder.join("both.pem"), both.concat()).expect("written");
    let (outward, callee) = (free_port(), free_port().to_string());
    let listen = format!(
        "OPENSSL-LISTEN:{outward},bind=127.0.0.1,fork,reuseaddr,cert=both.pem,cafile=ca.pem,verify=1"
    );
    let connect = format!("TCP:127.0.0.1:{callee}");
    let _outward = ChildProcess::start("socat", &[&listen, &connect], folder);
    let arguments = [
        "-sn",
        "uas",
        "-t",
        "t1",
        "-i",
        "127.0.0.1",
        "-p",
        &callee,
        "-nostdin",
    ];
    let _callee = ChildProcess::start("sipp", &arguments, folder);
    // The call fails until both processes listen.
    let trunk =
        json!({"address": format!("127.0.0.1:{outward}"), "transport": "SIP_TRANSPORT_TLS"});
    let failed = until("it is answered", || {
        let (status, _) = testbed.create(&trunk);
        (status == 200).then(|| testbed.calls("ended").len())
    });
    let participant_id = json!({"room": "meeting", "identity": "callee"});
    let path = "/twirp/livekit.RoomService/RemoveParticipant";
    assert_eq!(testbed.node.post(path, &participant_id).0, 200);
    let record = testbed.ended(failed + 1);
    assert_eq!(facts(&record), ["TLS", "", "PCMU", "removed"], "{record}");
    testbed.node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs curl"]
fn https_and_grpc_use_the_certificates_of_sip() {
    let folder = signed();
    let config = write_config(folder.path(), None);
    let text = std::fs::read_to_string(&config).expect("readable");
    let text = text.replace("[http]\n", "[http]\ntls = true\n");
    let text = text.replace("[grpc]\n", "[grpc]\ntls = true\n");
    std::fs::write(&config, text).expect("written");
    let node = Node::serve(&config);
    let authority = folder.path().join("ca.pem");
    let list = |authority: &Path| {
        let mut command = Command::new(TANDEM);
        command
            .args(["rule", "list"])
            .env("LIVEKIT_URL", format!("https://{}", node.http))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .env("SSL_CERT_FILE", authority);
        command.output().expect("it runs")
    };
    let listed = list(&authority);
    assert!(listed.status.success(), "{listed:?}");
    let stranger = signed();
    let refused = list(&stranger.path().join("ca.pem"));
    assert!(!refused.status.success(), "{refused:?}");
    // A gRPC server answers every path with status 200 over HTTP/2.
    require("curl");
    let answer = Command::new("curl")
        .args([
            "-s",
            "-o",
            "/dev/null",
            "-w",
            "%{http_version} %{http_code}",
            "--cacert",
        ])
        .arg(&authority)
        .arg(format!("https://{}/", node.grpc))
        .output();
    assert_eq!(answer.expect("curl runs").stdout, b"2 200");
}

#[test]
fn target_that_requires_encryption_refuses_a_plain_call() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let create = |mut rule: Value| {
        rule["rule"] = json!({"dispatchRuleDirect": {"roomName": "echo"}});
        node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    };
    create(
        json!({"name": "safe", "media": {"encryption": REQUIRE}, "attributes": {"tandem.target_only": "true"}}),
    );
    let redirect = "<Response><Redirect>rule:safe</Redirect></Response>";

    for (number, attributes) in [
        ("100", json!({"tandem.route.forward": "rule:safe"})),
        ("200", json!({"tandem.voice.twiml": redirect})),
        ("300", json!({"tandem.route.forward": "rule:safe=1"})),
    ] {
        create(json!({"numbers": [number], "attributes": attributes}));
        let phone = Phone::new(node.sip, "anna", number, Codec::Pcmu, 440.0);
        phone.invite(1, "");

        until("the record names the cause", || {
            let query = json!({"number": number, "reason": "no-common-crypto"});
            let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &query);
            list["calls"].get(0).map(drop)
        });
    }
}
