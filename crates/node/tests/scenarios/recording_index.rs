//! Recordings outlive their node and a restore, belong to their calls, and are erased with them.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Command, Output};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};
use tempfile::tempdir;

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::support::{Node, TANDEM, post, write_node_config};

/// The store does not say whether an object with this in its name exists.
const WRITE_ONLY: &str = "write-only";

/// A store that keeps its objects in memory, and lists nothing. Its thread ends with the process.
#[derive(Clone)]
struct Store {
    endpoint: String,
    objects: Arc<Mutex<BTreeMap<String, Vec<u8>>>>,
    refuses: Arc<AtomicBool>,
}

impl Store {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let store = Self {
            endpoint: format!("http://{}", listener.local_addr().expect("bound")),
            objects: Arc::default(),
            refuses: Arc::default(),
        };
        let server = store.clone();
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                server.answer(stream);
            }
        });
        store
    }

    fn answer(&self, stream: TcpStream) -> Option<()> {
        let mut stream = BufReader::new(stream);
        let lines = stream.by_ref().lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let length = head
            .iter()
            .find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.unwrap_or("0").parse().ok()?];
        stream.read_exact(&mut body).ok()?;
        let (method, rest) = head.first()?.split_once(' ')?;
        let (status, body) = self.serve(method, rest.split(' ').next()?, body);
        let length = body.len();
        let head = format!(
            "HTTP/1.1 {status} X\r\nConnection: close\r\nETag: \"1\"\r\nLast-Modified: Thu, 01 Jan 2026 00:00:00 GMT\r\n\
             Content-Range: bytes 0-{}/{length}\r\nContent-Length: {length}\r\n\r\n",
            length.saturating_sub(1)
        );
        stream
            .get_mut()
            .write_all(&[head.as_bytes(), &body].concat())
            .ok()
    }

    /// The files are so short that every range is the whole object.
    fn serve(&self, method: &str, path: &str, body: Vec<u8>) -> (u16, Vec<u8>) {
        let mut objects = self.objects.lock().expect("no panics");
        match method {
            _ if self.refuses.load(Ordering::Relaxed) => (403, Vec::new()),
            "GET" => (206, objects.get(path).cloned().unwrap_or_default()),
            "PUT" => {
                objects.insert(path.to_owned(), body);
                (200, Vec::new())
            }
            "DELETE" => {
                objects.remove(path);
                (200, Vec::new())
            }
            _ if path.contains(WRITE_ONLY) => (403, Vec::new()),
            _ => (404, Vec::new()),
        }
    }

    fn count(&self) -> usize {
        self.objects.lock().expect("no panics").len()
    }

    fn section(&self, bucket: &str) -> String {
        let endpoint = &self.endpoint;
        format!(
            "[recordings.s3]\nbucket = \"{bucket}\"\nendpoint = \"{endpoint}\"\naccess_key = \"a\"\nsecret = \"b\"\n"
        )
    }

    /// The request for a recording of the room `meeting`.
    fn composite(&self, name: &str) -> Value {
        let s3 =
            json!({"endpoint": self.endpoint, "bucket": "calls", "access_key": "a", "secret": "b"});
        let file = json!({"filepath": format!("{name}.wav"), "s3": s3});
        json!({"room_name": "meeting", "audio_only": true, "file_outputs": [file]})
    }
}

fn ask(http: SocketAddr, method: &str, request: &Value) -> Value {
    let (status, answer) = post(http, &format!("/twirp/{method}"), request).expect("it answers");
    assert_eq!(status, 200, "{method}: {answer}");
    answer
}

/// Waits until so many recordings are listed and all are complete. Returns their ids, the oldest first.
fn complete(http: SocketAddr, count: usize) -> Vec<Value> {
    until("the recordings are complete", || {
        let list = ask(http, "livekit.Egress/ListEgress", &json!({}));
        let items = list["items"].as_array()?;
        let is_complete = items.iter().all(|item| item["status"] == "EGRESS_COMPLETE");
        let ids = items.iter().rev().map(|item| item["egress_id"].clone());
        (is_complete && items.len() == count).then(|| ids.collect())
    })
}

fn expect_wav(http: SocketAddr, id: &Value) {
    let part = ask(http, "livekit.Egress/ReadEgress", &json!({"egress_id": id}));
    // "RIF" in base64.
    assert!(part["data"].as_str().expect("data").starts_with("UklG"));
}

fn recorded_rule() -> Value {
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["attributes"] = json!({"sip.recording": "true"});
    rule
}

/// Returns once the call is being recorded.
fn call(http: SocketAddr, sip: SocketAddr, from: &str) -> Phone {
    let mut phone = Phone::new(sip, from, "100", Codec::Pcmu, 400.0);
    phone.call();
    until("the call is recorded", || {
        let list = ask(http, "livekit.Egress/ListEgress", &json!({"active": true}));
        let is_of_call = |one: &Value| one["participant"]["identity"] == format!("sip_{from}");
        list["items"]
            .as_array()?
            .iter()
            .any(is_of_call)
            .then_some(())
    });
    phone
}

fn calls(http: SocketAddr, number: &str) -> Vec<Value> {
    let list = ask(
        http,
        "tandem.admin.v1.Admin/ListCalls",
        &json!({"number": number}),
    );
    list["calls"].as_array().cloned().unwrap_or_default()
}

fn recordings_of(http: SocketAddr, number: &str) -> Value {
    let request = json!({"call_id": calls(http, number)[0]["call_id"]});
    ask(http, "tandem.admin.v1.Admin/GetCall", &request)["recording_ids"].clone()
}

fn erase(http: SocketAddr, number: &str) -> Value {
    ask(
        http,
        "tandem.admin.v1.Admin/EraseCalls",
        &json!({"number": number}),
    )
}

fn tandem(dir: &Path, http: SocketAddr, arguments: &str) -> Output {
    Command::new(TANDEM)
        .args(arguments.split(' '))
        .current_dir(dir)
        .env("LIVEKIT_URL", format!("http://{http}"))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .output()
        .expect("it runs")
}

#[test]
fn restored_recordings_are_read_deleted_and_expire() {
    let dir = tempdir().expect("a folder");
    let dir = dir.path();
    let store = Store::start();
    let key = format!("[secrets]\nkey_file = \"{}/vault.key\"\n", dir.display());
    let serve =
        |sections: &str| Node::serve(&write_node_config(dir, "", &format!("{key}{sections}")));
    let node = serve(&store.section("calls"));
    node.sip_api("CreateSIPDispatchRule", &recorded_rule());
    for from in ["+15550111", "+15550122"] {
        call(node.http, node.sip, from).bye();
    }
    let ids = complete(node.http, 2);
    let http = node.http;
    let taken = tandem(dir, http, "backup kept");
    assert!(taken.status.success(), "{taken:?}");
    drop(node);
    std::fs::remove_dir_all(dir.join("data")).expect("removed");

    let mut bytes = std::fs::read(dir.join("kept")).expect("readable");
    let room = bytes.windows(7).position(|part| part == b"meeting");
    bytes[room.expect("a room")] ^= 1;
    std::fs::write(dir.join("broken"), bytes).expect("written");
    assert!(!tandem(dir, http, "backup verify broken").status.success());
    let restored = tandem(dir, http, "restore kept --config node.toml");
    assert!(restored.status.success(), "{restored:?}");

    let delete = "/twirp/livekit.Egress/DeleteEgress";
    let first = json!({"egress_id": ids[0]});
    let node = serve(&store.section("other"));
    assert_eq!(complete(node.http, 2), ids);
    assert_eq!(node.post(delete, &first).0, 503, "the file would stay");
    drop(node);

    let node = serve(&store.section("calls"));
    until("the node repeats the deletion", || {
        (store.count() == 1).then_some(())
    });
    // Entries that were on the disk before the database, as after an upgrade, get into it too.
    until("the next backup has the recordings", || {
        let taken = tandem(dir, node.http, "backup next --json").stdout;
        let taken: Value = serde_json::from_slice(&taken).ok()?;
        (taken["recordings"] == 1).then_some(())
    });
    expect_wav(node.http, &ids[1]);
    assert_eq!(node.post(delete, &first).0, 404);
    drop(node);

    let node = serve(&format!(
        "[recordings]\nretention = \"1s\"\n{}",
        store.section("calls")
    ));
    complete(node.http, 0);
    assert_eq!(store.count(), 0);
}

#[test]
fn bound_recording_is_not_restored_in_another_region() {
    let dir = tempdir().expect("a folder");
    let dir = dir.path();
    let store = Store::start();
    let node = Node::serve(&write_node_config(dir, "", &store.section("calls")));
    let mut rule = recorded_rule();
    rule["dispatch_rule"]["regions"] = json!(["local"]);
    node.sip_api("CreateSIPDispatchRule", &rule);
    call(node.http, node.sip, "+15550111").bye();
    complete(node.http, 1);
    assert!(tandem(dir, node.http, "backup kept").status.success());

    let far = dir.join("far");
    std::fs::create_dir(&far).expect("a folder");
    write_node_config(&far, "", "[node]\nregion = \"us\"\n");
    let restored = tandem(&far, node.http, "restore ../kept --config node.toml --json");
    let restored: Value = serde_json::from_slice(&restored.stdout).expect("JSON");
    assert_eq!(restored["recordings_left_out"], 1, "{restored}");
    assert!(!far.join("data/recording-index").exists());
}

#[test]
fn erasure_keeps_records_until_their_recordings_are_gone() {
    let dir = tempdir().expect("a folder");
    let store = Store::start();
    let allowed = "[webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n";
    let node = Node::serve(&write_node_config(dir.path(), "", allowed));
    let http = node.http;
    node.sip_api("CreateSIPDispatchRule", &recorded_rule());
    let anna = call(http, node.sip, "+15550111");
    let room = ask(
        http,
        "livekit.Egress/StartRoomCompositeEgress",
        &store.composite("room"),
    );
    let in_progress = recordings_of(http, "+15550111");
    ask(
        http,
        "livekit.Egress/StopEgress",
        &json!({"egress_id": room["egress_id"]}),
    );
    anna.bye();
    assert_eq!(in_progress, json!(complete(http, 2)));
    call(http, node.sip, "+15550122").bye();
    let ids = complete(http, 3);
    assert_eq!(recordings_of(http, "+15550122"), json!([ids[2]]));

    store.refuses.store(true, Ordering::Relaxed);
    let refused = erase(http, "+15550111");
    assert_eq!(refused["recording_ids"], json!([ids[0]]), "{refused}");
    assert!(refused["problems"].to_string().contains("403"), "{refused}");
    assert_eq!(calls(http, "+15550111").len(), 1);

    store.refuses.store(false, Ordering::Relaxed);
    let erased = erase(http, "+15550111");
    assert_eq!(erased["recording_ids"], json!([ids[1]]), "{erased}");
    assert_eq!(erased["problems"], json!([]));
    assert_eq!(store.count(), 0);
    assert!(calls(http, "+15550111").is_empty());
    assert_eq!(complete(http, 1), [ids[2].clone()]);
}

#[test]
fn erasure_finds_a_recording_whose_record_is_gone() {
    let dir = tempdir().expect("a folder");
    let config = write_node_config(dir.path(), "", "");
    let node = Node::serve(&config);
    node.sip_api("CreateSIPDispatchRule", &recorded_rule());
    for from in ["+15550111", "+15550122"] {
        call(node.http, node.sip, from).bye();
    }
    let ids = complete(node.http, 2);
    drop(node);
    // The index of recordings comes back from the recorder's own, and the records do not.
    std::fs::remove_dir_all(dir.path().join("data/records")).expect("removed");

    let node = Node::serve(&config);
    assert!(calls(node.http, "+15550111").is_empty());
    until("the recording is erased", || {
        (erase(node.http, "+15550111")["recording_ids"] == json!([ids[0]])).then_some(())
    });
    assert_eq!(complete(node.http, 1), ids[1..]);
}

#[test]
fn recordings_in_a_bucket_outlive_their_node() {
    let store = Store::start();
    let mut cluster = Cluster::start();
    let [first, _, third] = [0, 1, 2].map(|node| cluster.http(node));
    create_rule_everywhere(&cluster, &recorded_rule());
    cluster.open_room(0, &json!({"name": "meeting"}));
    let anna = call(first, cluster.sip(1), "+15550111");
    call(first, cluster.sip(1), "+15550122").bye();
    until("a third node erases the other caller's recording", || {
        let erased = erase(third, "+15550122");
        (erased["recording_ids"].as_array()?.len() == 1).then_some(())
    });
    for name in ["a", "b", "c"] {
        let started = ask(
            first,
            "livekit.Egress/StartRoomCompositeEgress",
            &store.composite(name),
        );
        ask(
            first,
            "livekit.Egress/StopEgress",
            &json!({"egress_id": started["egress_id"]}),
        );
    }
    anna.bye();
    let ids = complete(third, 4);
    until("the call has its recordings", || {
        (recordings_of(third, "+15550111") == json!(ids)).then_some(())
    });
    // Only an orderly stop waits for the copies. The call's own recording has no bucket, and a second node has its file.
    cluster.stop(0);
    assert_eq!(complete(third, 4), ids);
    expect_wav(third, &ids[0]);
    expect_wav(third, &ids[1]);
    ask(
        third,
        "livekit.Egress/DeleteEgress",
        &json!({"egress_id": ids[1]}),
    );
    assert_eq!(store.count(), 2);
    assert!(!complete(third, 3).contains(&ids[1]));

    let refused = erase(third, "+15550111");
    assert!(
        refused["problems"].to_string().contains("node 1 has it"),
        "{refused}"
    );
    assert_eq!(calls(third, "+15550111").len(), 1);

    // The node returns, and learns that its own recording and one of the others are gone.
    cluster.restart(0);
    until("the deleted recordings are not listed again", || {
        (complete(first, 2) == ids[2..]).then_some(())
    });
    cluster.stop(0);

    for folder in ["records", "recording-index"] {
        std::fs::remove_dir_all(cluster.folder(0).join(folder)).expect("removed");
    }
    let config = cluster.path().join("0.toml");
    let text = std::fs::read_to_string(&config).expect("readable");
    std::fs::write(config, text + "[recordings]\nretention = \"1s\"\n").expect("written");
    cluster.restart(0);
    complete(third, 0);
    assert_eq!(store.count(), 0);
}

#[test]
fn write_only_credentials_replace_no_recording() {
    let data = tempdir().expect("a folder");
    let store = Store::start();
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
    anna.call();

    for count in 1..=2 {
        let request = store.composite(WRITE_ONLY);
        let started = ask(
            node.http,
            "livekit.Egress/StartRoomCompositeEgress",
            &request,
        );
        ask(
            node.http,
            "livekit.Egress/StopEgress",
            &json!({"egress_id": started["egress_id"]}),
        );
        complete(node.http, count);
    }

    assert_eq!(store.count(), 2);
}
