use std::io::{BufRead as _, BufReader, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until};

use super::*;

/// A media server on Pion, which has only Opus and returns all audio. It exchanges descriptions as lines of JSON.
struct Pion(Child);

impl Pion {
    /// `side` is `offer` or `answer`, and `ice` is `lite` or `full`.
    fn start(side: &str, ice: &str) -> Self {
        let program =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../../target/tools/peers/webrtc-carrier");
        require(&program.display().to_string());
        let child = Command::new(program)
            .args([side, ice])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn();
        Self(child.expect("it runs"))
    }

    fn read(&mut self) -> String {
        let mut line = String::new();
        let mut output = BufReader::new(self.0.stdout.as_mut().expect("piped"));
        output.read_line(&mut line).expect("a line");
        serde_json::from_str(&line).expect("a description")
    }

    fn write(&mut self, message: &Message) {
        let input = self.0.stdin.as_mut().expect("piped");
        writeln!(input, "{}", json!(body(message))).expect("written");
    }
}

impl Drop for Pion {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A phone in the room hears its own tone only if the carrier can decrypt our audio, and we can decrypt the carrier's.
fn assert_echo(line: &Line) {
    let mut anna = Phone::new(line.node.sip, "anna", "100", Codec::Pcmu, 700.0);
    anna.call();
    talk_until("the carrier returns the tone", &mut [&mut anna], |phones| {
        phones[0].power(700.0) > 1e6
    });
}

#[test]
#[ignore = "needs Pion"]
fn inbound_call_with_dtls() {
    for ice in ["lite", "full"] {
        let line = Line::new(&[]);
        line.inbound_trunk(&json!({"encryption": "SIP_MEDIA_ENCRYPT_REQUIRE"}));
        let mut pion = Pion::start("offer", ice);
        let answer = line.call("a", &pion.read());
        pion.write(&answer);
        assert_echo(&line);
    }
}

#[test]
#[ignore = "needs Pion"]
fn outbound_call_with_dtls() {
    for ice in ["lite", "full"] {
        let line = Line::new(&[]);
        let mut pion = Pion::start("answer", ice);
        let invite = line.dial(&json!({"dtls_srtp": true}));
        pion.write(&invite);
        line.pick_up(&invite, &pion.read());
        assert_echo(&line);
    }
}

/// An offer as WhatsApp makes it, whose only candidate is `address`.
fn lite_offer(address: SocketAddr) -> String {
    let lines = [
        "UDP/TLS/RTP/SAVPF 111 126",
        &format!(
            "a=candidate:1 1 udp 2122260223 {} {} typ host",
            address.ip(),
            address.port()
        ),
        "a=ice-ufrag:abcd",
        "a=ice-pwd:abcdabcdabcdabcdabcdabcd",
        &format!("a=fingerprint:sha-256 {}", ["AB"; 32].join(":")),
        "a=setup:actpass",
        "a=rtcp-mux",
        "a=rtpmap:111 opus/48000/2",
        "a=rtpmap:126 telephone-event/8000",
    ];
    description(address, &lines.join("\r\n")).replace("m=audio", "a=ice-lite\r\nm=audio")
}

#[test]
fn checks_begin_with_the_ack() {
    let line = Line::new(&[]);
    line.inbound_trunk(&json!({"encryption": "SIP_MEDIA_ENCRYPT_ALLOW"}));
    let candidate = SipSocket::localhost();
    line.invite("a", &lite_offer(candidate.address()));
    let answer = line.final_response("a");
    assert!(body(&answer).contains("a=fingerprint") && !body(&answer).contains("ice-lite"));
    // The 200 is repeated after half a second, in which the leg has had 25 ticks.
    line.final_response("a");
    assert!(candidate.try_receive_datagram().is_none());
    line.acknowledge("a", &answer);
    assert_eq!(
        candidate.receive_datagram()[..2],
        [0, 1],
        "a Binding request"
    );
}

#[test]
fn dtls_follows_the_settings_of_the_trunk() {
    for (media, status) in [
        (json!({}), 488),
        (json!({"dtls_srtp": true}), 200),
        (
            json!({"encryption": "SIP_MEDIA_ENCRYPT_REQUIRE", "dtls_srtp": false}),
            488,
        ),
    ] {
        let line = Line::new(&[]);
        line.inbound_trunk(&media);
        let offer = lite_offer(([127, 0, 0, 1], 9).into());
        assert_eq!(line.call("a", &offer).status(), status, "{media}");
    }
}
