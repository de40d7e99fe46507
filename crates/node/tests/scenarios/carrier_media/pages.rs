//! The trunks on the pages for WhatsApp and OpenAI.

use super::*;
use crate::providers::json_blocks;

/// Calls over a documented trunk, and returns the INVITE. Only the address and the transport are replaced.
fn dial_over(line: &Line, mut trunk: Value, callee: &str) -> Message {
    line.node.sip_api("CreateSIPOutboundTrunk", &trunk);
    trunk["trunk"]["address"] = json!(line.carrier.address().to_string());
    trunk["trunk"]["transport"] = json!("SIP_TRANSPORT_UDP");
    let local = line.node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let mut request = dial_request(&local["sip_trunk_id"]);
    request["sip_call_to"] = json!(callee);
    line.node.sip_api("CreateSIPParticipant", &request);
    line.expect_invite()
}

#[test]
fn documented_whatsapp_trunks() {
    let line = Line::new(&[]);
    let [inbound, outbound] = json_blocks("calls/whatsapp.md")
        .try_into()
        .expect("two trunks");
    line.node.sip_api("CreateSIPInboundTrunk", &inbound);
    let invite = dial_over(&line, outbound, "+14155550123");
    assert_eq!(audio_line(&invite)[1..3], ["UDP/TLS/RTP/SAVPF", "111"]);
    let from = String::from_utf8_lossy(invite.header(HeaderName::From).expect("From"));
    assert!(from.contains("sip:+15105550100@sip.example.com"), "{from}");
}

#[test]
fn documented_openai_trunk() {
    let line = Line::new(&[]);
    let trunk = json_blocks("calls/openai.md").remove(0);
    let invite = dial_over(&line, trunk, "proj_Ab12Cd34");
    assert!(invite.request_uri().starts_with(b"sip:proj_Ab12Cd34@"));
    assert_eq!(audio_line(&invite)[1], "RTP/SAVP");
}
