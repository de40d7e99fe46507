//! The certificates of nodes: their renewal, their refusal, and the replacement of their authority.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until, until, wait_until};
use tandem_trust::{Directory, Trust, TrustConfig};
use tonic::body::Body;
use tonic::codegen::http;
use tonic::transport::{Certificate, ClientTlsConfig, Endpoint, Identity};
use tonic::{Code, Status};
use tower::ServiceExt as _;

use super::{Cluster, call_one_room, create_rule, create_rule_everywhere, make_rule};

const ROTATE: [&str; 5] = ["cluster", "authority", "rotate", "-o", "json"];

fn rotate(cluster: &Cluster, node: usize) -> Value {
    serde_json::from_str(&cluster.tandem(node, &ROTATE)).expect("JSON")
}

fn read(file: PathBuf) -> String {
    std::fs::read_to_string(file).expect("the file exists")
}

/// A copy of the certificate and key that a node has from its cluster's authority.
fn managed(cluster: &Cluster, node: usize) -> Identity {
    let pem = read(cluster.folder(node).join("trust/node.pem"));
    Identity::from_pem(&pem, &pem)
}

/// The certificate and key in a node's `[cluster.tls]`.
fn file(cluster: &Cluster, node: usize) -> Identity {
    let part = |extension| read(cluster.path().join(format!("certs/n{node}.{extension}")));
    Identity::from_pem(part("pem"), part("key"))
}

/// Calls a method between nodes with `identity`, in the name of a sender. The request has no message, so it changes nothing.
fn call(
    cluster: &Cluster,
    node: usize,
    identity: &Identity,
    path: &str,
    sender: (&str, u64),
) -> Status {
    let own_chain = std::fs::read_to_string(cluster.folder(node).join("trust/node.pem"));
    let authorities = own_chain.unwrap_or_else(|_| read(cluster.path().join("certs/ca.pem")));
    let tls = ClientTlsConfig::new()
        .domain_name("tandem-node")
        .ca_certificate(Certificate::from_pem(authorities))
        .identity(identity.clone());
    let endpoint = Endpoint::from_shared(format!("https://{}:7883", cluster.ip(node)));
    let endpoint = endpoint.expect("a URL").tls_config(tls).expect("usable");
    let request = http::Request::post(path)
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .header("tandem-cluster", sender.0)
        .header("tandem-node", sender.1)
        .body(Body::empty());
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let response = runtime.block_on(async {
        endpoint
            .connect_lazy()
            .oneshot(request.expect("valid"))
            .await
    });
    match response {
        // A refusal is in the headers. An open stream has its status in the trailers.
        Ok(response) => {
            Status::from_header_map(response.headers()).unwrap_or_else(|| Status::ok(""))
        }
        Err(error) => Status::unavailable(error.to_string()),
    }
}

/// Whether a node lets a request of the node with the id `from` reach its service.
fn admission(cluster: &Cluster, node: usize, identity: &Identity, from: u64) -> Code {
    let status = call(
        cluster,
        node,
        identity,
        "/tandem.internal.v1.Nodes/Heartbeat",
        ("test", from),
    );
    if status.message() == "Missing request message." {
        Code::Ok
    } else {
        status.code()
    }
}

/// The paths of all methods between nodes, from their protobuf files.
fn methods_between_nodes() -> Vec<String> {
    let mut paths = Vec::new();
    for package in ["tandem.internal.v1", "tandem.raft.v1"] {
        let folder = format!(
            "{}/proto/{}",
            crate::agents::ROOT,
            package.replace('.', "/")
        );
        for file in std::fs::read_dir(folder).expect("a folder") {
            let text = read(file.expect("an entry").path());
            let mut service = "";
            for line in text.lines() {
                match line.trim().split([' ', '(']).collect::<Vec<_>>()[..] {
                    ["service", name, ..] => service = name,
                    ["rpc", method, ..] => paths.push(format!("/{package}.{service}/{method}")),
                    _ => {}
                }
            }
        }
    }
    paths
}

fn assert_refused(cluster: &Cluster, node: usize, identity: &Identity, from: u64) {
    // A busy machine may close the connection before the refusal is read.
    let answer = until("the node answers", || {
        let code = admission(cluster, node, identity, from);
        matches!(code, Code::Ok | Code::PermissionDenied).then_some(code)
    });
    assert_eq!(answer, Code::PermissionDenied, "at node {node}");
}

/// Waits until a node knows all three members with certificates of an authority.
fn wait_for_authority(cluster: &Cluster, node: usize, authority: &Value) {
    until("all nodes have the authority's certificates", || {
        let status = cluster.status(node)?;
        let mut members = status["members"].as_array()?.iter();
        let is_current = |member: &Value| member["certificate"]["authority"] == *authority;
        members.all(is_current).then_some(())
    });
}

/// A file names no node, so the others must have met node 3.
fn wait_until_third_file_is_known(cluster: &Cluster) {
    for node in 0..2 {
        until("the file of node 3 is known", || {
            let known = std::fs::read(cluster.folder(node).join("trust/file-keys.json")).ok()?;
            let known: Value = serde_json::from_slice(&known).ok()?;
            known["members"]["3"].is_object().then_some(())
        });
    }
}

#[test]
fn authority_is_replaced_under_calls_and_writes() {
    let mut cluster = Cluster::start();
    create_rule_everywhere(&cluster, &crate::direct("meeting", ""));
    let tones = [440.0, 1000.0, 1700.0];
    let mut phones = call_one_room(&cluster, || {
        let phone = |node: usize| {
            let name = format!("phone{node}");
            Phone::new(cluster.sip(node), &name, "100", Codec::Pcmu, tones[node])
        };
        (0..3).map(phone).collect()
    });
    let mut phones: Vec<_> = phones.iter_mut().collect();

    let is_done = AtomicBool::new(false);
    let (first, authority) = std::thread::scope(|scope| {
        scope.spawn(|| {
            for number in (1000..).take_while(|_| !is_done.load(Ordering::Relaxed)) {
                let created = create_rule(cluster.http(number % 3), &number.to_string());
                let (status, answer) = created.expect("it answers");
                assert_eq!(status, 200, "{answer}");
            }
        });
        let rotations = scope.spawn(|| {
            rotate(&cluster, 1);
            (managed(&cluster, 1), rotate(&cluster, 2))
        });
        // The writer must also end if the assertion below fails.
        let stop = scopeguard::guard((), |()| is_done.store(true, Ordering::Relaxed));
        talk_until("both rotations end", &mut phones, |_| {
            rotations.is_finished()
        });
        drop(stop);
        rotations.join().expect("both succeed")
    });
    assert_eq!(authority["away"], json!([]));
    for node in [0, 2] {
        assert_refused(&cluster, node, &file(&cluster, 1), 2);
        assert_refused(&cluster, node, &first, 2);
    }
    assert_eq!(admission(&cluster, 0, &managed(&cluster, 1), 2), Code::Ok);
    assert_refused(&cluster, 0, &managed(&cluster, 1), 3);
    talk_until("each hears the next", &mut phones, |phones| {
        (0..3).all(|own| phones[own].louder(tones[(own + 1) % 3], tones[own]) >= 20.0)
    });
    let people = json!({"room": "meeting"});
    let people = cluster.ask(0, "livekit.RoomService/ListParticipants", &people);
    assert_eq!(people["participants"].as_array().map(Vec::len), Some(3));
    let label = format!("authority={}}} 1", authority["authority"]);
    assert!(cluster.page(0, "/metrics").contains(&label));

    cluster.kill(1);
    cluster.restart(1);
    make_rule(&cluster, 1, "1");
    wait_for_authority(&cluster, 1, &authority["authority"]);
}

#[test]
fn nodes_return_after_a_rotation_and_after_expiry() {
    let mut cluster = Cluster::start();
    for node in 0..3 {
        let config = cluster.path().join(format!("{node}.toml"));
        let short = "certificate_lifetime = \"6s\"\n[cluster.tls]";
        std::fs::write(
            &config,
            read(config.clone()).replace("[cluster.tls]", short),
        )
        .expect("written");
        cluster.kill(node);
        cluster.restart(node);
    }
    wait_until_third_file_is_known(&cluster);
    cluster.kill(2);
    make_rule(&cluster, 0, "1");
    let rotated = rotate(&cluster, 0);
    assert_eq!(rotated["away"], json!([3]));
    cluster.restart(2);
    make_rule(&cluster, 2, "2");
    wait_for_authority(&cluster, 2, &rotated["authority"]);

    (0..3).for_each(|node| cluster.kill(node));
    for node in 0..3 {
        let config = TrustConfig {
            directory: Directory::new(cluster.folder(node).join("trust")),
            files: None,
            lifetime: Duration::ZERO,
        };
        let expires_at = Trust::open(config).expect("opens").expires_at();
        wait_until("the certificate expires", || {
            Some(tandem_trust::now()) > expires_at
        });
    }
    let expired = managed(&cluster, 1);
    (0..3).for_each(|node| cluster.restart(node));
    make_rule(&cluster, 2, "3");
    assert_refused(&cluster, 0, &expired, 2);
}

#[test]
fn voter_that_has_missed_a_rotation_helps_to_elect_a_leader() {
    let mut cluster = Cluster::start();
    rotate(&cluster, 0);
    cluster.kill(2);
    make_rule(&cluster, 0, "1");
    rotate(&cluster, 1);
    cluster.kill(0);
    cluster.restart(2);
    make_rule(&cluster, 2, "2");
}

#[test]
fn node_that_starts_far_behind_takes_the_time_of_the_voters() {
    let mut cluster = Cluster::start();
    let rotated = rotate(&cluster, 0);
    wait_for_authority(&cluster, 0, &rotated["authority"]);
    cluster.kill(2);
    std::fs::write(cluster.path().join("hour-behind"), "").expect("written");
    let command = crate::disk::command_with_faults(cluster.path());

    cluster.restart_by(command, 2);

    until("the node names the cause", || {
        let status = cluster.status(2)?;
        let problem = status["certificate_problem"].as_str()?;
        problem.contains("a clock is wrong").then_some(())
    });
    until("the node dates its data by the voters' time", || {
        let health = cluster.ask(2, "tandem.admin.v1.Admin/GetHealth", &json!({}));
        // Without the fraction and the time zone, which is UTC.
        let time = humantime::parse_rfc3339_weak(health["time"].as_str()?.get(..19)?).ok()?;
        (time + Duration::from_mins(5) > tandem_trust::now()).then_some(())
    });
}

#[test]
fn every_method_checks_its_sender_and_its_cluster() {
    let cluster = Cluster::start();
    let rotated = rotate(&cluster, 0);
    wait_for_authority(&cluster, 0, &rotated["authority"]);
    let second = managed(&cluster, 1);
    let methods = methods_between_nodes();
    assert!(methods.len() > 50, "{methods:?}");
    for path in &methods {
        let ask = |sender| {
            until("the node answers", || {
                Some(call(&cluster, 0, &second, path, sender))
                    .filter(|status| status.code() != Code::Unavailable)
            })
        };
        let impostor = ask(("test", 3));
        assert!(
            impostor.message().contains("cannot speak for node 3"),
            "{path}: {impostor}"
        );
        let stranger = ask(("another", 2));
        assert!(
            stranger.message().contains("belongs to cluster"),
            "{path}: {stranger}"
        );
        // Otherwise a method that the port does not serve would pass too.
        assert_ne!(ask(("test", 2)).code(), Code::Unimplemented, "{path}");
    }
}

#[test]
fn removed_node_is_refused() {
    let cluster = Cluster::start();
    wait_until_third_file_is_known(&cluster);
    let third = file(&cluster, 2);
    assert_eq!(admission(&cluster, 0, &third, 3), Code::Ok);
    cluster.tandem(0, &["cluster", "remove", "3"]);
    for node in 0..2 {
        wait_until("the file is refused", || {
            admission(&cluster, node, &third, 3) == Code::PermissionDenied
        });
    }
    let (status, answer) = create_rule(cluster.http(2), "1").expect("it answers");
    assert_ne!(status, 200, "{answer}");

    rotate(&cluster, 0);
    let second = managed(&cluster, 1);
    cluster.tandem(0, &["cluster", "remove", "2"]);
    assert_refused(&cluster, 0, &second, 2);
    assert_eq!(cluster.rules(0), Vec::<Value>::new());
}
