//! The examples, started by the command in their README. `tests/browsers/conversation` tests the voice agent, which
//! downloads models.

use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk, talk_until, until};
use tempfile::TempDir;

use crate::agents::{ROOT, Worker, expect_echo};
use crate::support::{Node, TANDEM, rtp_ports, send_request};

/// A running example, with free ports, this build, and Python packages that are installed already.
struct Example {
    sip: SocketAddr,
    processes: Worker,
    _data: TempDir,
}

impl Example {
    fn start(name: &str) -> Self {
        let python = format!("{ROOT}/target/tools/agents/bin/python");
        require(&python);
        require("espeak-ng");
        let readme =
            std::fs::read_to_string(format!("{ROOT}/examples/{name}/README.md")).expect("readable");
        let program = readme
            .lines()
            .skip_while(|line| *line != "```sh")
            .nth(1)
            .expect("a command");
        let data = tempfile::tempdir().expect("a folder");
        let processes = Worker::run(
            Command::new(format!("{ROOT}/{program}"))
                .args(["http", "grpc", "sip", "webrtc"].map(|port| format!("--{port}-port=0")))
                .args(["--rtp-ports", &rtp_ports(data.path())])
                .env("TANDEM", TANDEM)
                .env("PYTHON", python)
                .env("CALLS", data.path())
                .env("TMPDIR", data.path()),
        );
        let sip = until("the example is ready", || {
            let output = processes.output();
            let line = output.lines().find(|line| line.starts_with("  SIP "))?;
            line.rsplit(' ').next()?.parse().ok()
        });
        Self {
            sip,
            processes,
            _data: data,
        }
    }

    /// Calls 100, and waits for speech or music.
    fn caller(&self, name: &str, hertz: f32) -> Phone {
        let mut caller = Phone::new(self.sip, name, "100", Codec::G722, hertz);
        caller.call();
        talk_until("a greeting", &mut [&mut caller], |phones| {
            phones[0].loudest() > 5000
        });
        caller
    }
}

#[test]
#[ignore = "needs eSpeak and Python"]
fn queue_is_served_in_order() {
    let example = Example::start("queue");
    let mut first = example.caller("zoe", 600.0);
    let mut second = example.caller("anna", 1000.0);
    let mut person = Phone::new(example.sip, "bert", "200", Codec::Pcmu, 2500.0);
    person.call();
    let hears_person = |phone: &Phone| phone.louder(2500.0, 1500.0) >= 30.0;
    talk_until(
        "the first caller is served",
        &mut [&mut person, &mut first, &mut second],
        |phones| {
            let is_waiting = !hears_person(phones[2]) && phones[2].loudest() > 1000;
            phones[0].louder(600.0, 1000.0) >= 20.0 && hears_person(phones[1]) && is_waiting
        },
    );
    first.bye();
    talk_until(
        "the second caller is served",
        &mut [&mut person, &mut second],
        |phones| phones[0].louder(1000.0, 600.0) >= 20.0 && hears_person(phones[1]),
    );
}

#[test]
#[ignore = "needs eSpeak and Python"]
fn recorder_saves_a_call() {
    let example = Example::start("recorder");
    let mut caller = Phone::new(example.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.call();
    talk(&mut [&mut caller], Duration::from_secs(1));
    caller.bye();
    let file = until("the call is saved", || {
        let output = example.processes.output();
        std::fs::read(output.split_once(" s as ")?.1.lines().next()?).ok()
    });
    let sound = tandem_audio::Sound::from_file(&file).expect("a WAV file");
    assert!(sound.samples().iter().any(|sample| *sample > 3_000));
}

#[test]
#[ignore = "needs eSpeak and Python"]
fn callback_server_decides_calls() {
    let example = Example::start("routing");
    let address = until("the server is ready", || {
        let output = example.processes.output();
        let (_, url) = output.split_once("Deciding calls at http://")?;
        url.split_once('/')?.0.parse().ok()
    });
    let unsigned = send_request(address, "POST", "/route", "", "{}");
    assert_eq!(unsigned.expect("a response").0, 401);

    let blocked = Phone::new(example.sip, "mallory", "100", Codec::Pcmu, 440.0);
    blocked.invite(1, "");
    blocked.expect_status(603);
    let mut customer = Phone::new(example.sip, "anna", "100", Codec::Pcmu, 440.0);
    customer.call();
    expect_echo(&mut customer);
}

/// Runs a client of `examples/grpc`, which first generates its code from `proto/`.
fn run_grpc_client(language: &str, tool: &str) {
    let tools = format!("{ROOT}/target/tools");
    require(&format!("{tools}/{tool}"));
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let output = Command::new(format!("{ROOT}/examples/grpc/{language}/run"))
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .env("TANDEM_GRPC", node.grpc.to_string())
        .env("PYTHON", format!("{tools}/grpc/bin/python"))
        .env("BUF", format!("{tools}/buf/bin/buf"))
        .output()
        .expect("the example runs");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");

    let readme = std::fs::read_to_string(format!("{ROOT}/examples/grpc/README.md"));
    let printed = String::from_utf8_lossy(&output.stdout);
    let block = format!("```text\n{printed}```");
    assert!(readme.expect("readable").contains(&block), "{printed}");
}

/// `long grpc-clients` tests the file.
#[test]
fn documented_service_config_is_that_of_the_examples() {
    let read = |path| std::fs::read_to_string(format!("{ROOT}/{path}")).expect("readable");
    let block = format!("```json\n{}```", read("examples/grpc/service_config.json"));
    assert!(read("docs/applications/grpc-failover.md").contains(&block));
}

#[test]
#[ignore = "needs Python"]
fn grpc_client_in_python() {
    run_grpc_client("python", "grpc/bin/python");
}

#[test]
#[ignore = "needs Go and buf"]
fn grpc_client_in_go() {
    run_grpc_client("go", "buf/bin/buf");
}
