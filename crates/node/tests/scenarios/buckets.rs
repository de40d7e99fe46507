//! Buckets that API clients name: their networks, their responses and their secrets.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};
use tempfile::tempdir;

use crate::direct;
use crate::support::{Node, TANDEM, write_node_config};

const START: &str = "/twirp/livekit.Egress/StartRoomCompositeEgress";
const ALLOW_LOOPBACK: &str = "[webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n";
const INNER_TEXT: &str = "text-of-an-inner-service";

/// A store whose requests the test answers, or leaves unanswered.
struct Store {
    listener: TcpListener,
    address: SocketAddr,
}

impl Store {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.set_nonblocking(true).expect("set");
        let address = listener.local_addr().expect("bound");
        Self { listener, address }
    }

    fn endpoint(&self) -> String {
        format!("http://{}", self.address)
    }

    fn accept(&self) -> TcpStream {
        until("the node connects to the store", || {
            self.listener.accept().ok()
        })
        .0
    }

    /// Answers the next request, with [`INNER_TEXT`] wherever a text fits.
    fn answer(&self, status: u16) {
        let mut stream = BufReader::new(self.accept());
        let lines = stream.by_ref().lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let length = head
            .iter()
            .find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.map_or(0, |text| text.parse().expect("a length"))];
        stream.read_exact(&mut body).expect("a body");
        let response = format!(
            "HTTP/1.1 {status} {INNER_TEXT}\r\nConnection: close\r\nETag: \"1\"\r\nLast-Modified: {INNER_TEXT}\r\n\
             Content-Length: {}\r\n\r\n{INNER_TEXT}",
            INNER_TEXT.len()
        );
        stream
            .get_mut()
            .write_all(response.as_bytes())
            .expect("sent");
    }
}

fn start_node(dir: &Path, sections: &str) -> Node {
    Node::serve(&write_node_config(dir, "", sections))
}

fn composite(endpoint: &str) -> Value {
    let s3 = json!({"endpoint": endpoint, "bucket": "calls", "access_key": "key", "secret": "bucket-secret"});
    json!({"room_name": "meeting", "audio_only": true, "file_outputs": [{"s3": s3}]})
}

fn rule(endpoint: &str) -> Value {
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["room_config"] = json!({"egress": {"room": composite(endpoint)}});
    rule
}

fn call(node: &Node) -> Phone {
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
    phone.call();
    until("the room exists", || node.rooms().pop());
    phone
}

/// Makes a short recording of the room `meeting`, and returns its id.
fn record(node: &Node, endpoint: &str) -> Value {
    let (status, started) = node.post(START, &composite(endpoint));
    assert_eq!(status, 200, "{started}");
    let id = &started["egress_id"];
    node.post(
        "/twirp/livekit.Egress/StopEgress",
        &json!({"egress_id": id}),
    );
    id.clone()
}

fn recording(node: &Node, wanted: impl Fn(&Value) -> bool) -> Value {
    until("the recording has the expected state", || {
        let (_, list) = node.post("/twirp/livekit.Egress/ListEgress", &json!({}));
        list["items"]
            .as_array()?
            .iter()
            .find(|one| wanted(one))
            .cloned()
    })
}

#[test]
fn bucket_in_inner_network_is_refused_early() {
    let dir = tempdir().expect("a folder");
    let node = start_node(dir.path(), "");
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    for host in [
        "127.0.0.1",
        "localhost",
        "[::ffff:10.0.0.1]",
        "2130706433",
        "169.254.169.254",
    ] {
        let endpoint = format!("http://{host}:9000");
        let room = json!({"name": "other", "egress": {"room": composite(&endpoint)}});
        for (path, body) in [
            (START, composite(&endpoint)),
            ("/twirp/livekit.RoomService/CreateRoom", room),
            ("/twirp/livekit.SIP/CreateSIPDispatchRule", rule(&endpoint)),
        ] {
            let (status, answer) = node.post(path, &body);
            assert_eq!(status, 400, "{path} with {host}: {answer}");
            assert!(
                answer.to_string().contains("webhooks.allowed_networks"),
                "{answer}"
            );
        }
    }
}

#[test]
fn recording_stays_on_its_node_once_a_bound_call_enters() {
    let dir = tempdir().expect("a folder");
    let store = Store::start();
    let node = start_node(dir.path(), ALLOW_LOOPBACK);
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["regions"] = json!(["local"]);
    node.sip_api("CreateSIPDispatchRule", &rule);
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    let (status, started) = node.post(START, &composite(&store.endpoint()));
    assert_eq!(status, 200, "{started}");
    let phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
    phone.invite(1, "");
    recording(&node, |one| {
        one["details"].to_string().contains("never leaves local")
    });
    node.post(
        "/twirp/livekit.Egress/StopEgress",
        &json!({"egress_id": started["egress_id"]}),
    );
    recording(&node, |one| one["status"] == "EGRESS_COMPLETE");
    assert!(store.listener.accept().is_err());
}

#[test]
fn stored_buckets_lose_access_with_their_network() {
    let dir = tempdir().expect("a folder");
    let store = Store::start();
    let node = start_node(dir.path(), ALLOW_LOOPBACK);
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    node.sip_api("CreateSIPDispatchRule", &rule(&store.endpoint()));
    let waiting = record(&node, &store.endpoint());
    let _unanswered = store.accept();
    drop(node);

    // Only the check at the connection can stop the waiting upload, as with a name whose address changes.
    let node = start_node(dir.path(), "");
    let failed = recording(&node, |one| {
        one["egress_id"] == waiting && one["error"] != ""
    });
    assert!(
        failed["error"].to_string().contains("forbidden network"),
        "{failed}"
    );
    let phone = call(&node);
    // A room that ends at once may end before its recording has begun.
    recording(&node, |one| one["status"] == "EGRESS_ACTIVE");
    phone.bye();
    let local = recording(&node, |one| one["status"] == "EGRESS_COMPLETE");
    assert!(
        local["details"].to_string().contains("forbidden network"),
        "{local}"
    );
    assert!(store.listener.accept().is_err());
}

#[test]
fn response_of_a_bucket_is_never_shown() {
    let dir = tempdir().expect("a folder");
    let store = Store::start();
    let node = start_node(dir.path(), ALLOW_LOOPBACK);
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    for (statuses, shown) in [
        (&[404, 400][..], "400"),
        (&[307], "307"),
        (&[200], "like S3"),
    ] {
        let id = record(&node, &store.endpoint());
        statuses.iter().for_each(|status| store.answer(*status));
        let failed = recording(&node, |one| one["egress_id"] == id && one["error"] != "");
        let error = failed["error"].to_string();
        assert!(
            error.contains(shown) && !error.contains(INNER_TEXT),
            "{error}"
        );
    }
}

#[test]
fn silent_bucket_delays_no_other_upload() {
    let dir = tempdir().expect("a folder");
    let [silent, working] = [(); 2].map(|()| Store::start());
    let node = start_node(dir.path(), ALLOW_LOOPBACK);
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    for number in 0..20 {
        record(&node, &format!("{}/{number}", silent.endpoint()));
    }
    let id = record(&node, &working.endpoint());
    working.answer(404);
    working.answer(200);
    recording(&node, |one| {
        one["egress_id"] == id && one["status"] == "EGRESS_COMPLETE"
    });
}

/// Recording settings in which every secret begins with `hidden`.
fn egress_with_secrets() -> Value {
    let proxy = json!({"url": "http://hidden-1@proxy.example", "password": "hidden-2"});
    let s3 = json!({"bucket": "calls", "access_key": "hidden-3", "secret": "hidden-4", "session_token": "hidden-5", "proxy": proxy});
    json!({
        "room": {"file_outputs": [{"s3": s3}], "stream_outputs": [{"urls": ["rtmp://live.example/hidden-6"]}]},
        "participant": {"file_outputs": [{"gcp": {"credentials": "hidden-7"}}, {"aliOSS": {"secret": "hidden-8"}}]},
        "tracks": {"azure": {"account_key": "hidden-9"}},
    })
}

fn tandem(node: &Node, arguments: &str) -> String {
    let output = Command::new(TANDEM)
        .args(arguments.split(' '))
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .output()
        .expect("it runs");
    assert!(!output.stdout.is_empty(), "{arguments}: {output:?}");
    String::from_utf8(output.stdout).expect("text")
}

#[test]
fn secrets_of_buckets_are_hidden_like_passwords() {
    let dir = tempdir().expect("a folder");
    let node = start_node(dir.path(), "");
    let mut request = direct("meeting", "");
    request["dispatch_rule"]["room_config"] = json!({"egress": egress_with_secrets()});
    let mut rule = node.sip_api("CreateSIPDispatchRule", &request);
    let replace = |node: &Node, rule: &Value| {
        let request =
            json!({"sip_dispatch_rule_id": rule["sip_dispatch_rule_id"], "replace": rule});
        node.sip_api("UpdateSIPDispatchRule", &request).to_string()
    };
    rule["name"] = "renamed".into();
    let mut shown = vec![rule.to_string(), replace(&node, &rule)];
    for command in [
        "rule list --json",
        "export",
        "history --json",
        "diff 0 2",
        "explain --from 1 --to 100 --source 127.0.0.1 --json",
    ] {
        shown.push(tandem(&node, command));
    }
    for text in shown {
        assert!(!text.contains("hidden-"), "{text}");
    }
    drop(node);

    let node = start_node(dir.path(), "[api]\nreveal_secrets = true\n");
    assert_eq!(replace(&node, &rule).matches("hidden-").count(), 9);
    let s3 = &mut rule["room_config"]["egress"]["room"]["file_outputs"][0]["s3"];
    s3["access_key"] = "new-key".into();
    s3["secret"] = "new-secret".into();
    let replaced = replace(&node, &rule);
    assert!(
        replaced.contains("new-secret") && !replaced.contains("hidden-5"),
        "{replaced}"
    );
}
