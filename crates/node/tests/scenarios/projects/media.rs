//! The webhooks, metadata, recordings, prompts and agents of projects.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::sync::Arc;

use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};
use tandem_http_client::Networks;
use tandem_model::{CallbackUrl, ProjectId};
use tandem_prompts::{Prompts, Voices};
use tandem_test_kit::until;

use super::customer::{ADMIN, Customer, ROOM, ROOMS, text};
use super::{ANNS_NUMBER, BOBS_NUMBER, SECTIONS, calls, start, two_customers};
use crate::receiver::Receiver;
use crate::support::{Node, write_node_config};

const EGRESS: &str = "livekit.Egress";

fn large_room(name: &str) -> Value {
    json!({"name": name, "metadata": "a".repeat(400_000)})
}

fn record(customer: &Customer, file: &Value) -> (u16, Value) {
    let request = json!({"room_name": ROOM, "audio_only": true, "file_outputs": [file]});
    customer.ask(EGRESS, "StartRoomCompositeEgress", &request)
}

#[track_caller]
fn assert_limit(answer: &(u16, Value), limit: &str) {
    let (status, error) = answer;
    assert_eq!(
        (*status, &error["meta"]["limit"]),
        (429, &json!(limit)),
        "{error}"
    );
}

#[test]
fn dropped_webhooks_are_listed_with_their_cause() {
    let (data, node) = start();
    let receiver = Receiver::start();
    receiver.answer_with(503);
    let [_, bob] = two_customers(&node, &receiver);
    bob.change(&json!({"limits": {"webhook_megabytes": 1}}));
    for number in 0..6 {
        bob.call(ROOMS, "CreateRoom", &large_room(&number.to_string()));
    }

    let failed = json!({"filter": {"state": "failed", "room_name": "5"}});
    let dropped = until("an event is dropped", || {
        bob.call(ADMIN, "ListWebhookEvents", &failed)["events"]
            .get(0)
            .cloned()
    });
    assert!(
        text(&dropped["error"]).contains("webhook_megabytes"),
        "{dropped}"
    );
    let journal = std::fs::metadata(data.path().join("data/webhooks.journal")).expect("a file");
    assert!(journal.len() < 2 << 20, "{journal:?}");
}

#[test]
fn metadata_limit_binds_one_project() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver);
    bob.change(&json!({"limits": {"metadata_megabytes": 1}}));
    for name in ["a", "b"] {
        bob.call(ROOMS, "CreateRoom", &large_room(name));
    }
    ann.call(ROOMS, "CreateRoom", &large_room("a"));
    bob.caller(node.sip, "caller", BOBS_NUMBER, 440.0).call();
    let caller = until("the caller is in its room", || bob.participants().pop());

    let metadata = "a".repeat(400_000);
    let of_room = json!({"room": ROOM, "metadata": metadata});
    let of_caller = json!({"room": ROOM, "identity": caller["identity"], "metadata": metadata});
    for (service, method, request) in [
        (ROOMS, "CreateRoom", &large_room("c")),
        (ROOMS, "UpdateRoomMetadata", &of_room),
        (ROOMS, "UpdateParticipant", &of_caller),
        ("livekit.AgentDispatchService", "CreateDispatch", &of_room),
    ] {
        assert_limit(&bob.ask(service, method, request), "metadata_megabytes");
    }
}

#[test]
fn recordings_are_limited_at_once_and_on_disk() {
    let (data, node) = start();
    let receiver = Receiver::start();
    let [ann, bob] = two_customers(&node, &receiver).map(Customer::promoted);
    bob.change(&json!({"limits": {"concurrent_recordings": 2, "recording_megabytes": 1}}));
    ann.call(ROOMS, "CreateRoom", &json!({"name": ROOM}));
    bob.caller(node.sip, "caller", BOBS_NUMBER, 440.0).call();
    let file = json!({"filepath": "call.ogg"});
    let [first, _] = [(); 2].map(|()| record(&bob, &file).1);
    assert_limit(&record(&bob, &file), "concurrent_recordings");

    // A megabyte of audio would take minutes.
    let path = text(&first["file"]["location"]);
    let first = json!({"egress_id": first["egress_id"]});
    std::fs::write(path, vec![0; 1 << 20]).expect("written");
    // The limit may have ended it already.
    bob.ask(EGRESS, "StopEgress", &first);
    until("the limit has ended the other recording", || {
        let active = bob.call(EGRESS, "ListEgress", &json!({"active": true}));
        let is_noted = calls(&bob)[0].to_string().contains("recording-limit");
        (is_noted && active["items"].get(0).is_none()).then_some(())
    });
    assert_limit(&record(&bob, &file), "recording_megabytes");
    assert_eq!(record(&ann, &file).0, 200);

    drop(node);
    let node = Node::serve(&write_node_config(data.path(), "", SECTIONS));
    let bob = Customer {
        http: node.http,
        ..bob
    };
    bob.call(ROOMS, "CreateRoom", &json!({"name": ROOM}));
    until("the files are counted again", || {
        (record(&bob, &file).1["meta"]["limit"] == "recording_megabytes").then_some(())
    });
    until("the recording is deleted", || {
        (bob.ask(EGRESS, "DeleteEgress", &first).0 == 200).then_some(())
    });
    assert_eq!(record(&bob, &file).0, 200);
}

#[test]
fn file_for_an_own_bucket_waits_in_its_projects_folder() {
    let (data, node) = start();
    let [ann, bob] =
        ["mark-of-ann", "mark-of-bob"].map(|mark| Customer::create(node.http, mark, &json!({})));
    bob.call(ROOMS, "CreateRoom", &json!({"name": ROOM}));
    let name = format!("{}/call.ogg", ann.project);
    let bucket = json!({"bucket": "calls", "endpoint": "http://127.0.0.1:9", "access_key": "a", "secret": "b"});

    let (_, started) = record(&bob, &json!({"filepath": name, "s3": bucket}));

    assert_eq!(started["file"]["filename"], name, "{started}");
    let folder = data.path().join("data/recordings").join(&bob.project);
    assert_eq!(
        Path::new(&text(&started["file"]["location"])),
        folder.join(name)
    );
}

/// The error has the status of a rejection.
fn join(customer: &Customer, room: &str, kind: &str, issued_at: u64) -> Result<(), String> {
    let claims = json!({
        "iss": customer.key, "sub": kind, "kind": kind, "iat": issued_at, "exp": 4_000_000_000_u64,
        "video": {"roomJoin": true, "room": room},
    });
    let secret = EncodingKey::from_secret(customer.secret.as_bytes()).expect("a secret");
    let token = encode(&Header::default(), &claims, &secret).expect("a token");
    let url = format!("ws://{}/rtc?access_token={token}", customer.http);
    let stream = TcpStream::connect(customer.http).expect("connected");
    tungstenite::client(url, stream)
        .map(drop)
        .map_err(|error| error.to_string())
}

#[test]
fn agents_of_a_suspended_project_join_only_live_calls() {
    let (_data, node) = start();
    let receiver = Receiver::start();
    let [ann, _] = two_customers(&node, &receiver);
    ann.call(ROOMS, "CreateRoom", &json!({"name": "empty"}));
    ann.caller(node.sip, "live", ANNS_NUMBER, 440.0).call();
    until("the caller is in its room", || ann.participants().pop());
    ann.change(&json!({"state": "suspended"}));

    for (kind, issued_at) in [
        ("agent", jsonwebtoken::get_current_timestamp()),
        ("standard", 1),
    ] {
        assert_eq!(join(&ann, ROOM, kind, issued_at), Ok(()));
        for room in ["empty", "new"] {
            assert!(join(&ann, room, kind, issued_at).is_err_and(|error| error.contains("403")));
        }
    }
}

/// Answers one request with a private WAV file, and then closes its port.
fn serve_once() -> CallbackUrl {
    const HEAD: &[u8] =
        b"HTTP/1.1 200 OK\r\nCache-Control: private, max-age=600\r\nConnection: close\r\n\r\n";
    // 16 bits at 8 kHz, with 1,024 bytes of samples.
    const WAV: &[u8] = b"RIFF\x24\x04\0\0WAVEfmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x80\x3e\0\0\x02\0\x10\0data\0\x04\0\0";
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}/a.wav", listener.local_addr().expect("bound"));
    std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().expect("a connection");
        for line in BufReader::new(&stream).lines() {
            if line.expect("a request").is_empty() {
                break;
            }
        }
        stream
            .write_all(&[HEAD, WAV, &[0; 1_024]].concat())
            .expect("sent");
    });
    CallbackUrl::try_new(&url).expect("a URL")
}

#[tokio::test]
async fn played_file_is_cached_for_its_project_only() {
    let networks = Networks::public_and(vec!["127.0.0.0/8".parse().expect("a network")]);
    let http = tandem_http_client::HttpClient::trusting(networks, &tandem_tls::TrustedCas::none());
    let tasks = tandem_tasks::TaskGroup::current();
    let prompts = Prompts::new(Arc::new(http), Voices::default(), 1, &tasks);
    let url = serve_once();
    let [ann, bob] = [1, 2].map(ProjectId::from_random);

    prompts
        .fetch(&url, ann, &ann.pool_owner(""))
        .await
        .expect("fetched");
    prompts
        .fetch(&url, ann, &ann.pool_owner(""))
        .await
        .expect("cached");
    assert!(prompts.fetch(&url, bob, &bob.pool_owner("")).await.is_err());
}
