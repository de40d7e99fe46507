use super::*;

fn offer(formats: &str) -> String {
    description(([127, 0, 0, 1], 9).into(), &format!("RTP/AVP {formats}"))
}

#[test]
fn carrier_gets_its_first_codec() {
    for (media, expected) in [(json!({}), "8"), (json!({"prefer_wideband": true}), "9")] {
        let line = Line::new(&[]);
        line.inbound_trunk(&media);
        assert_eq!(audio_line(&line.call("a", &offer("18 8 0 9")))[2], expected);
    }
}

#[test]
fn callee_is_offered_the_codec_of_its_caller_first() {
    let line = Line::new(&[]);
    let attributes = json!({"tandem.route.forward": "number:+14155550123",
        "tandem.route.trunk": line.outbound_trunk(&json!({}))});
    let mut rule = direct("forwarded", "");
    rule["dispatch_rule"]["trunk_ids"] = json!([line.inbound_trunk(&json!({}))]);
    rule["dispatch_rule"]["attributes"] = attributes;
    line.node.sip_api("CreateSIPDispatchRule", &rule);
    line.invite("a", &offer("8 0"));
    assert_eq!(audio_line(&line.expect_invite())[2..5], ["8", "9", "0"]);
}

#[test]
fn lists_without_a_supported_codec_are_refused() {
    let line = Line::new(&[]);
    let lacking = json!({"only_listed_codecs": true, "codecs": [{"name": "EVS", "rate": 16000}, {"name": "G729"}]});
    let trunk = json!({"trunk": {"name": "t", "address": "127.0.0.1", "numbers": [OWN_NUMBER], "media": lacking}});
    let empty = dial_request(&line.outbound_trunk(&json!({"only_listed_codecs": true})));
    let mut call = empty.clone();
    call["media"] = lacking;
    for (method, request, named) in [
        ("CreateSIPInboundTrunk", &trunk, "(EVS/16000, G729)"),
        ("CreateSIPOutboundTrunk", &trunk, "(EVS/16000, G729)"),
        ("CreateSIPParticipant", &call, "(EVS/16000, G729)"),
        ("CreateSIPParticipant", &empty, "media.codecs is empty"),
    ] {
        let (status, error) = line
            .node
            .post(&format!("/twirp/livekit.SIP/{method}"), request);
        assert_eq!(status, 400, "{method}: {error}");
        assert!(error["msg"].to_string().contains(named), "{error}");
    }
}
