use std::net::Ipv4Addr;
use std::time::Duration;

use tandem_rtp_proto::Codec;
use tandem_test_kit::RtpPeer;

use super::*;
use crate::receiver::Receiver;

#[test]
fn beep_is_reported() {
    let receiver = Receiver::start();
    let line = Line::new(&["--webhook-url", &receiver.url()]);
    let invite = line.dial(&json!({}));
    let mut machine = RtpPeer::bind(Ipv4Addr::LOCALHOST, Codec::Pcmu, 1_000.0);
    line.pick_up(&invite, &description(machine.address(), "RTP/AVP 0"));
    let event = |name: &str| loop {
        let event = receiver.next();
        if event["event"] == name {
            break event;
        }
    };
    event("call_answered");
    let port = audio_line(&invite)[0].parse::<u16>().expect("a port");
    for _ in 0..40 {
        machine.send_tone((Ipv4Addr::LOCALHOST, port).into());
        // The pace of the audio.
        std::thread::sleep(Duration::from_millis(20));
    }
    let call = event("call_beep")["call"].clone();
    assert!(call["beepSeconds"].as_f64() > Some(0.2), "{call}");
    let callee = json!({"room": "meeting", "identity": "callee"});
    let (_, callee) = line
        .node
        .post("/twirp/livekit.RoomService/GetParticipant", &callee);
    assert_eq!(callee["attributes"]["sip.beep"], "true", "{callee}");
    let id = json!({"call_id": callee["attributes"]["sip.callID"]});
    let (_, record) = line.node.post("/twirp/tandem.admin.v1.Admin/GetCall", &id);
    assert_eq!(record["beep_seconds"], call["beepSeconds"], "{record}");
}
