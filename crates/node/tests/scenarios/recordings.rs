//! Recordings of calls and rooms, played by FFmpeg and stored by rclone's S3 server.

use std::net::{SocketAddr, TcpStream};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{
    ChildProcess, Phone, free_port, free_ports, require, talk, talk_until, until,
};
use tempfile::{TempDir, tempdir};

use crate::agents::ROOT;
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::receiver::Receiver;
use crate::support::{Node, TANDEM, post, write_node_config};

const PYTHON: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../target/tools/agents/bin/python"
);
const RCLONE: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../target/tools/rclone/bin/rclone"
);
const SECOND: Duration = Duration::from_secs(1);
const TENTH_NANOS: u64 = 100_000_000;

/// An S3 server with the bucket `calls`, for the key `key` and the secret `right`.
struct Store {
    _process: ChildProcess,
    dir: TempDir,
    endpoint: String,
}

impl Store {
    fn start() -> Self {
        let (dir, address) = (
            tempdir().expect("a folder"),
            format!("127.0.0.1:{}", free_port()),
        );
        std::fs::create_dir(dir.path().join("calls")).expect("a bucket");
        let process = ChildProcess::start(
            RCLONE,
            &[
                "serve",
                "s3",
                ".",
                "--auth-key",
                "key,right",
                "--addr",
                &address,
            ],
            dir.path(),
        );
        until("the store listens", || TcpStream::connect(&address).ok());
        Self {
            _process: process,
            dir,
            endpoint: format!("http://{address}"),
        }
    }

    fn object(&self, key: &str) -> PathBuf {
        self.dir.path().join("calls").join(key)
    }
}

/// The tones in each channel of a recording, for every tenth of a second.
struct Playback {
    started_at: u64,
    channels: Vec<Vec<Vec<u16>>>,
}

impl Playback {
    fn of(node: SocketAddr, info: &Value, file: &str) -> Self {
        let printed = run(
            node,
            PYTHON,
            &["tests/sdks/tones.py", file, "400", "1000", "1600", "2200"],
        );
        Self {
            started_at: text(&info["started_at"]).parse().expect("a time"),
            channels: serde_json::from_str(&printed).expect("JSON"),
        }
    }

    /// Checks the commonest tones of both channels during a time in Unix nanoseconds. The edges and gaps do not count,
    /// because a busy machine delays the phones.
    fn expect(&self, during: &Range<u64>, tones: [&[u16]; 2]) {
        let [first, last] = [during.start, during.end]
            .map(|at| (at.saturating_sub(self.started_at) / TENTH_NANOS) as usize);
        assert_eq!(self.channels.len(), 2);
        for (channel, tones) in self.channels.iter().zip(tones) {
            let tenths = &channel[first + 2..last - 1];
            let audible = tenths.iter().filter(|tenth| !tenth.is_empty());
            let commonest =
                audible.max_by_key(|one| tenths.iter().filter(|other| other == one).count());
            assert_eq!(
                commonest.map_or(&[][..], Vec::as_slice),
                tones,
                "{first}..{last} of {channel:?}"
            );
        }
    }
}

fn command(node: SocketAddr, program: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command
        .args(arguments)
        .current_dir(ROOT)
        .env("LIVEKIT_URL", format!("ws://{node}"))
        .envs([
            ("LIVEKIT_API_KEY", "devkey"),
            ("LIVEKIT_API_SECRET", "secret"),
        ]);
    command
}

fn output(command: &mut Command) -> String {
    let output = command.output().expect("it runs");
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).expect("text")
}

fn run(node: SocketAddr, program: &str, arguments: &[&str]) -> String {
    output(&mut command(node, program, arguments))
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}

fn list(node: SocketAddr) -> Vec<Value> {
    let (_, answer) =
        post(node, "/twirp/livekit.Egress/ListEgress", &json!({})).expect("an answer");
    answer["items"].as_array().expect("a list").clone()
}

fn recording_with(node: SocketAddr, field: &str, value: impl Into<Value>) -> Value {
    let value = value.into();
    until(&format!("{field} is {value}"), || {
        list(node).into_iter().find(|one| one[field] == value)
    })
}

/// Sends one tone from each phone for a second, and returns that time in Unix nanoseconds.
fn sing(phones: &mut [&mut Phone], tones: &[f32]) -> Range<u64> {
    for (phone, hertz) in phones.iter_mut().zip(tones) {
        phone.set_tone(*hertz);
    }
    let start = tandem_telemetry::now().unix_nanos;
    talk(phones, SECOND);
    start..tandem_telemetry::now().unix_nanos
}

fn call(sip: SocketAddr, from: &str, to: &str, codec: Codec) -> Phone {
    let mut phone = Phone::new(sip, from, to, codec, 400.0);
    phone.call();
    phone
}

/// Starts a node that records all calls, with these lines in `[recordings]`.
fn recording_node(dir: &Path, room: &str, lines: &str) -> Node {
    let node = restarted(dir, lines);
    let mut rule = direct(room, "");
    rule["dispatch_rule"]["attributes"] = json!({"sip.recording": "true"});
    node.sip_api("CreateSIPDispatchRule", &rule);
    node
}

fn restarted(dir: &Path, lines: &str) -> Node {
    Node::serve(&write_node_config(
        dir,
        "",
        &format!("[recordings]\n{lines}"),
    ))
}

#[test]
#[ignore = "needs Python"]
fn tones_keep_their_second_and_channel_over_pauses() {
    require(PYTHON);
    let dir = tempdir().expect("a folder");
    let node = recording_node(dir.path(), "meeting", "pause_keys = \"*7\"");
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    let id = recording_with(node.http, "status", "EGRESS_ACTIVE")["egress_id"].clone();
    let alone = sing(&mut [&mut anna], &[400.0]);
    let mut bert = call(node.sip, "bert", "100", Codec::G722);
    let both = sing(&mut [&mut anna, &mut bert], &[1000.0, 1600.0]);
    bert.dial("*7");
    recording_with(node.http, "paused", true);
    let cora = call(node.sip, "cora", "100", Codec::Pcmu);
    until("all three are paused", || {
        (list(node.http)
            .iter()
            .filter(|one| one["paused"] == true)
            .count()
            == 3)
            .then_some(())
    });
    let paused = sing(&mut [&mut anna, &mut bert], &[2200.0, 2200.0]);
    run(node.http, TANDEM, &["recording", "resume", text(&id)]);
    let resumed = sing(&mut [&mut anna, &mut bert], &[1600.0, 400.0]);
    anna.bye();
    let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
    assert_eq!(info["egress_id"], id);
    let playback = Playback::of(node.http, &info, text(&info["download_url"]));
    playback.expect(&alone, [&[400], &[]]);
    playback.expect(&both, [&[1000], &[1600]]);
    playback.expect(&paused, [&[], &[]]);
    playback.expect(&resumed, [&[1600], &[400]]);
    assert_eq!(
        node.get_as("", &format!("/v1/recordings/{}", text(&id))).0,
        401
    );
    cora.bye();
    bert.bye();
    node.wait_until_rooms_close();
}

#[test]
fn file_has_the_rate_of_its_call_unless_one_is_configured() {
    for (lines, codec, hertz) in [
        ("", Codec::Pcmu, 8_000_u32),
        ("", Codec::G722, 16_000),
        ("sample_rate = 48000", Codec::Pcmu, 48_000),
    ] {
        let dir = tempdir().expect("a folder");
        let node = recording_node(dir.path(), "meeting", lines);
        let anna = call(node.sip, "anna", "100", codec);
        recording_with(node.http, "status", "EGRESS_ACTIVE");
        anna.bye();

        let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
        let file = std::fs::read(text(&info["file"]["location"])).expect("a file");
        assert_eq!(file[24..28], hertz.to_le_bytes(), "{codec:?} {lines}");
    }
}

#[test]
fn encrypted_file_and_link_survive_vault_rotations() {
    let dir = tempdir().expect("a folder");
    let node = recording_node(dir.path(), "meeting", "encrypt = true\n");
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    recording_with(node.http, "status", "EGRESS_ACTIVE");
    sing(&mut [&mut anna], &[1000.0]);
    run(node.http, TANDEM, &["vault", "rotate"]);
    sing(&mut [&mut anna], &[1000.0]);
    anna.bye();
    let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
    run(node.http, TANDEM, &["vault", "rotate"]);

    let link = text(&info["download_url"]);
    let path = &link[link.find("/v1/").expect("a path")..];
    let mut response = crate::support::send(node.http, "GET", path, "", "").expect("sent");
    let mut status = [0; 12];
    std::io::Read::read_exact(&mut response, &mut status).expect("a response");
    assert!(status.ends_with(b" 200"));
    let [config, downloaded, decrypted] =
        ["node.toml", "a.wav", "b.wav"].map(|name| dir.path().join(name).display().to_string());
    run(
        node.http,
        TANDEM,
        &[
            "recording",
            "download",
            text(&info["egress_id"]),
            &downloaded,
        ],
    );
    let stored = text(&info["file"]["location"]);
    run(
        node.http,
        TANDEM,
        &[
            "recording",
            "decrypt",
            stored,
            &decrypted,
            "--config",
            &config,
        ],
    );
    let [downloaded, decrypted] =
        [downloaded, decrypted].map(|file| std::fs::read(file).expect("readable"));
    assert!(downloaded.starts_with(b"RIFF") && downloaded == decrypted);
}

#[test]
fn files_for_speakers_with_announcement_and_webhooks() {
    let (dir, receiver) = (tempdir().expect("a folder"), Receiver::start());
    let lines = format!(
        "layout = 'speakers'\nannouncement = 'recording'\n[webhooks]\nurls = [{:?}]\ninclude_events = ['egress_started', 'egress_ended']",
        receiver.url()
    );
    let node = recording_node(dir.path(), "meeting", &lines);
    let expect = |name: &str, identity: &str| {
        let event = receiver.next();
        assert_eq!(
            [
                &event["event"],
                &event["egressInfo"]["participant"]["identity"]
            ],
            [name, identity]
        );
    };
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    talk_until("the announcement", &mut [&mut anna], |phones| {
        phones[0].loudest() > 5000
    });
    expect("egress_started", "sip_anna");
    let bert = call(node.sip, "bert", "100", Codec::Pcmu);
    expect("egress_started", "sip_bert");
    anna.bye();
    expect("egress_ended", "sip_anna");
    bert.bye();
    expect("egress_ended", "sip_bert");
}

/// The attribute keeps an agent in the new room from greeting during the announcement.
#[test]
fn announcement_is_pending_again_after_a_move() {
    const PENDING: &str = "sip.announcementPending";
    let dir = tempdir().expect("a folder");
    let receiver = Receiver::start();
    let lines = format!(
        "announcement = 'recording'\n[webhooks]\nurls = [{:?}]\ninclude_events = ['participant_joined']",
        receiver.url()
    );
    let node = recording_node(dir.path(), "meeting", &lines);
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    let request = json!({"room": "meeting", "identity": "sip_anna", "destination_room": "office"});
    talk_until("the announcement is over", &mut [&mut anna], |_| {
        let (_, participant) = node.post("/twirp/livekit.RoomService/GetParticipant", &request);
        participant["identity"] == "sip_anna" && participant["attributes"][PENDING].is_null()
    });
    node.post("/twirp/livekit.RoomService/MoveParticipant", &request);
    let joined = std::iter::repeat_with(|| receiver.next())
        .find(|event| event["room"]["name"] == "office")
        .expect("events never end");
    assert_eq!(joined["participant"]["attributes"][PENDING], "true");
    anna.bye();
}

#[test]
#[ignore = "needs Python"]
fn waiting_callers_are_not_in_each_others_files() {
    require(PYTHON);
    let dir = tempdir().expect("a folder");
    let node = restarted(dir.path(), "");
    let mut rule = direct("queue", "");
    rule["dispatch_rule"]["attributes"] =
        json!({"sip.recording": "true", "tandem.wait.music": "default"});
    node.sip_api("CreateSIPDispatchRule", &rule);
    let [mut anna, mut bert] =
        ["anna", "bert"].map(|name| call(node.sip, name, "100", Codec::Pcmu));
    let sung = sing(&mut [&mut anna, &mut bert], &[1000.0, 1600.0]);
    anna.bye();
    let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
    Playback::of(node.http, &info, text(&info["download_url"])).expect(&sung, [&[1000], &[]]);
}

#[test]
fn pause_mute_and_stop_outlive_a_kill() {
    let dir = tempdir().expect("a folder");
    let node = recording_node(dir.path(), "meeting", "");
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    let ask = |node: &Node, method: &str, request: Value| {
        let (status, answer) = node.post(&format!("/twirp/livekit.{method}"), &request);
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    };
    let caller = |node: &Node| {
        until("the caller has a track", || {
            let room = json!({"room": "meeting"});
            let (_, list) = node.post("/twirp/livekit.RoomService/ListParticipants", &room);
            Some(list["participants"][0].clone()).filter(|one| one["tracks"][0].is_object())
        })
    };
    let active = |node: &Node| recording_with(node.http, "status", "EGRESS_ACTIVE");
    let mut crash = |node: Node| {
        drop(node);
        let node = restarted(dir.path(), "");
        anna.follow_reinvite();
        node
    };

    let first = active(&node);
    let pause = json!({"egress_id": first["egress_id"]});
    ask(&node, "Egress/PauseEgress", pause);
    let before = caller(&node);
    let mute = json!({"room": "meeting", "identity": before["identity"], "track_sid": before["tracks"][0]["sid"], "muted": true});
    ask(&node, "RoomService/MutePublishedTrack", mute);
    let node = crash(node);
    assert_eq!(caller(&node)["tracks"][0]["muted"], true);
    let second = active(&node);
    assert_ne!(second["egress_id"], first["egress_id"]);
    assert_eq!(second["paused"], true);

    let stop = json!({"egress_id": second["egress_id"]});
    ask(&node, "Egress/StopEgress", stop);
    let node = crash(node);
    caller(&node);
    anna.bye();
    node.wait_until_rooms_close();
    assert_eq!(list(node.http).len(), 2);
}

#[test]
#[ignore = "needs Python"]
fn files_play_after_a_kill() {
    require(PYTHON);
    for format in ["wav", "ogg"] {
        let dir = tempdir().expect("a folder");
        let node = recording_node(dir.path(), "echo", &format!("format = {format:?}"));
        let mut anna = call(node.sip, "anna", "100", Codec::Pcma);
        let info = recording_with(node.http, "status", "EGRESS_ACTIVE");
        let kept = sing(&mut [&mut anna], &[1000.0]);
        sing(&mut [&mut anna], &[1600.0]);
        talk_until("the echo is heard", &mut [&mut anna], |phones| {
            phones[0].louder(1600.0, 1000.0) > 20.0
        });
        let (killed_at, http) = (tandem_telemetry::now().unix_nanos, node.http);
        node.signal("KILL");
        node.wait();
        let playback = Playback::of(http, &info, text(&info["file"]["location"]));
        playback.expect(&kept, [&[1000], &[]]);
        let written_until = playback.started_at + playback.channels[0].len() as u64 * TENTH_NANOS;
        println!(
            "{format}: the last {} ms are lost",
            killed_at.saturating_sub(written_until) / 1_000_000
        );
        let node = restarted(dir.path(), "");
        let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
        assert_eq!(info["details"], "the node stopped during the recording");
    }
}

#[test]
#[ignore = "needs Python and rclone"]
fn encrypted_file_waits_for_its_bucket_and_expires() {
    require(PYTHON);
    require(RCLONE);
    let dir = tempdir().expect("a folder");
    let store = Store::start();
    let lines = |secret: &str| {
        format!(
            "encrypt = true\n[recordings.s3]\nendpoint = {:?}\nbucket = \"calls\"\naccess_key = \"key\"\nsecret = {secret:?}\n",
            store.endpoint
        )
    };
    let node = recording_node(dir.path(), "meeting", &lines("wrong"));
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    recording_with(node.http, "status", "EGRESS_ACTIVE");
    let sung = sing(&mut [&mut anna], &[1000.0]);
    anna.bye();
    let waiting = until("the upload is refused", || {
        list(node.http)
            .pop()
            .filter(|one| text(&one["error"]).contains("403"))
    });
    assert_eq!(waiting["status"], "EGRESS_ENDING");
    drop(node);

    let node = restarted(dir.path(), &lines("right"));
    let info = recording_with(node.http, "status", "EGRESS_COMPLETE");
    until("the local file is removed", || {
        (!Path::new(text(&waiting["file"]["location"])).exists()).then_some(())
    });
    let object = store.object(text(&info["file"]["filename"]));
    let [config, downloaded, decrypted] =
        ["node.toml", "a.wav", "b.wav"].map(|name| dir.path().join(name).display().to_string());
    run(
        node.http,
        TANDEM,
        &[
            "recording",
            "download",
            text(&info["egress_id"]),
            &downloaded,
        ],
    );
    run(
        node.http,
        TANDEM,
        &[
            "recording",
            "decrypt",
            &object.display().to_string(),
            &decrypted,
            "--config",
            &config,
        ],
    );
    Playback::of(node.http, &info, &downloaded).expect(&sung, [&[1000], &[]]);
    let [stored, downloaded, decrypted] = [&object, Path::new(&downloaded), Path::new(&decrypted)]
        .map(|file| std::fs::read(file).expect("a file"));
    assert!(downloaded == decrypted && !stored.windows(8).any(|part| part == b"WAVEfmt "));
    drop(node);

    let node = restarted(
        dir.path(),
        &format!("retention = \"1s\"\n{}", lines("right")),
    );
    until("it has expired", || {
        list(node.http).is_empty().then_some(())
    });
    assert!(!object.exists());
}

#[test]
fn call_continues_without_a_directory() {
    let dir = tempdir().expect("a folder");
    let node = recording_node(dir.path(), "echo", "dir = \"/dev/null/recordings\"");
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    recording_with(node.http, "status", "EGRESS_FAILED");
    assert!(run(node.http, TANDEM, &["recording", "list"]).contains("check `recordings.dir`"));
    talk_until("the echo is heard", &mut [&mut anna], |phones| {
        phones[0].louder(400.0, 1000.0) > 20.0
    });
}

#[test]
#[ignore = "needs Python and rclone"]
fn egress_of_clients_by_the_python_sdk() {
    require(PYTHON);
    require(RCLONE);
    let (dir, store) = (tempdir().expect("a folder"), Store::start());
    let node = Node::start(dir.path(), &[]);
    output(
        command(node.http, PYTHON, &["tests/sdks/livekit_egress.py"])
            .env("S3_ENDPOINT", &store.endpoint),
    );
    assert!(store.object("dual.ogg").exists());
    assert!(store.object("template.ogg").exists());
}

#[test]
#[ignore = "needs Python"]
fn excluded_voices_are_not_recorded() {
    require(PYTHON);
    let dir = tempdir().expect("a folder");
    let node = Node::start(dir.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = call(node.sip, "anna", "100", Codec::Pcmu);
    let mut bert = call(node.sip, "bert", "100", Codec::Pcmu);
    let track = until("bert has a track", || {
        let request = json!({"room": "meeting", "identity": "sip_bert"});
        let (_, participant) = node.post("/twirp/livekit.RoomService/GetParticipant", &request);
        participant["tracks"][0].get("sid").cloned()
    });
    // The exclusion has priority, although it comes last.
    let routes = json!([{"participant_kind": "SIP", "channel": "AUDIO_CHANNEL_LEFT"}, {"track_id": track, "exclude": true}]);
    let request = json!({"room_name": "meeting", "media": {"audio": {"routes": routes, "capture_all": true}},
        "outputs": [{"file": {"filepath": "a.wav"}}]});
    let (status, info) = node.post("/twirp/livekit.Egress/StartEgress", &request);
    assert_eq!(status, 200, "{info}");
    let sung = sing(&mut [&mut anna, &mut bert], &[1000.0, 1600.0]);
    let (_, info) = node.post(
        "/twirp/livekit.Egress/StopEgress",
        &json!({"egress_id": info["egress_id"]}),
    );
    Playback::of(node.http, &info, text(&info["file"]["location"])).expect(&sung, [&[1000], &[]]);
}

#[test]
#[ignore = "needs Python"]
fn egress_of_a_rule_over_three_nodes() {
    require(PYTHON);
    let cluster = Cluster::start();
    // The first node has a room of this name.
    let mut rule = direct("web", "");
    rule["dispatch_rule"]["roomConfig"] = json!({"egress": {"room": {"layout": "callers-left", "fileOutputs": [{"fileType": "MP4"}]}}});
    create_rule_everywhere(&cluster, &rule);
    let mut anna = call(cluster.sip(1), "anna", "100", Codec::Pcmu);
    let info = recording_with(cluster.http(2), "status", "EGRESS_ACTIVE");
    assert!(text(&info["details"]).contains("MP4 is not written"));
    let sung = sing(&mut [&mut anna], &[1000.0]);
    let (id, dir) = (text(&info["egress_id"]), tempdir().expect("a folder"));
    let file = dir.path().join("a.ogg").display().to_string();
    cluster.tandem(2, &["recording", "stop", id]);
    cluster.tandem(2, &["recording", "download", id, &file]);
    Playback::of(cluster.http(2), &info, &file).expect(&sung, [&[1000], &[]]);
    cluster.tandem(1, &["recording", "delete", id]);
    assert!(
        list(cluster.http(0)).is_empty() && !Path::new(text(&info["file"]["location"])).exists()
    );
}

#[test]
fn automatic_recordings_in_the_form_of_start_egress() {
    let dir = tempdir().expect("a folder");
    let node = restarted(dir.path(), "");
    let file = |name: &str| json!([{"file": {"filepath": name}}]);
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["room_config"] = json!({"egress": {
        "room_egress": {"template": {"audio_only": true}, "outputs": file("room.wav")},
        "participant_egress": {"outputs": file("participant.wav")},
        "track_egress": {"outputs": file("track.wav")},
    }});
    node.sip_api("CreateSIPDispatchRule", &rule);

    let _anna = call(node.sip, "anna", "100", Codec::Pcmu);

    for name in ["room.wav", "participant.wav", "track.wav"] {
        let has_name = |info: &Value| {
            info["file"]["filename"]
                .as_str()
                .is_some_and(|file| file.ends_with(name))
        };
        until(name, || list(node.http).into_iter().find(has_name));
    }
}

#[test]
#[ignore = "needs Node.js and SIPp"]
fn rule_of_videosdk_records() {
    require("node");
    require("sipp");
    let dir = tempdir().expect("a folder");
    let node = Node::start(dir.path(), &["--answer", "at-once"]);
    output(&mut command(
        node.http,
        "node",
        &[
            "tests/sdks/videosdk_recordings.mjs",
            &node.http.to_string(),
            &node.sip.to_string(),
            &free_port().to_string(),
            &free_ports(4).to_string(),
        ],
    ));
}
