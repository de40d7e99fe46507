use std::net::Ipv4Addr;
use std::time::Duration;

use tandem_rtp_proto::Codec;
use tandem_test_kit::{RtpPeer, until};

use super::*;
use crate::twiml::Application;

#[test]
fn voice_url_waits_for_the_detection_of_a_fax() {
    let application = Application::start(&[("/voice", r#"<Pause length="60"/>"#)]);
    let line = Line::new(&[]);
    let mut request = dial_request(&line.outbound_trunk(&json!({})));
    request["participant_attributes"] = json!({
        "tandem.voice.url": application.url("/voice"),
        "tandem.machine.detection": "message_end", "tandem.machine.delay_script": "true",
    });
    line.node.sip_api("CreateSIPParticipant", &request);
    let invite = line.expect_invite();
    let mut fax = RtpPeer::bind(Ipv4Addr::LOCALHOST, Codec::Pcmu, 2_100.0);
    let port = audio_line(&invite)[0].parse::<u16>().expect("a port");

    line.pick_up(&invite, &description(fax.address(), "RTP/AVP 0"));
    let result = until("the result", || {
        for _ in 0..25 {
            fax.send_tone((Ipv4Addr::LOCALHOST, port).into());
            // The pace of the audio.
            std::thread::sleep(Duration::from_millis(20));
        }
        let callee = json!({"room": "meeting", "identity": "callee"});
        let (_, callee) = line
            .node
            .post("/twirp/livekit.RoomService/GetParticipant", &callee);
        callee["attributes"].get("sip.answeredBy").cloned()
    });

    assert_eq!(result, "fax");
    assert_eq!(application.expect("/voice")["AnsweredBy"], "fax");
}
