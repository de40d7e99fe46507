//! Streams that only listen.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, BotStream, Phone, talk, talk_until, until};

use super::{
    BOT_TONE, CALLER_TONE, Desk, FRAME, decode_linear, decode_pcmu, ends_with_tone, pcmu_tone,
};
use crate::support::token_for_room;

const PARTNER_TONE: f32 = 1_600.0;

/// Two phones in one room. The rule of the first has these attributes.
fn two_phones(desk: &Desk, attributes: &Value) -> [Phone; 2] {
    let anna = desk.call("100", Codec::Pcmu, attributes);
    let mut rule = super::rule("100", &json!({}));
    rule["dispatch_rule"]["numbers"] = json!(["101"]);
    desk.node.sip_api("CreateSIPDispatchRule", &rule);
    let mut bert = Phone::new(desk.node.sip, "bert", "101", Codec::Pcmu, PARTNER_TONE);
    bert.call();
    [anna, bert]
}

fn talk_until_heard(phones: &mut [Phone; 2], is_heard: impl Fn() -> bool) {
    until("the stream has the audio", || {
        talk(&mut phones.each_mut(), 15 * FRAME);
        is_heard().then_some(())
    });
}

fn hears(stream: &BotStream, track: &str, wanted: f32, unwanted: f32) -> bool {
    ends_with_tone(&decode_pcmu(&stream.audio(track)), wanted, unwanted, 8_000)
}

#[test]
fn both_sides_as_tracks() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    let attributes = json!({"tandem.stream.url": bot.url(), "tandem.stream.listen": "both"});
    let mut phones = two_phones(&desk, &attributes);
    let stream = bot.stream();
    assert_eq!(
        stream.expect("start")["start"]["tracks"],
        json!(["inbound", "outbound"])
    );
    stream.send_text("a transcript, which is no JSON");
    stream.play(&pcmu_tone(Duration::from_secs(60)));
    talk_until_heard(&mut phones, || {
        hears(&stream, "inbound", CALLER_TONE, PARTNER_TONE)
            && hears(&stream, "outbound", PARTNER_TONE, BOT_TONE)
    });
    phones[0].dial("3");
    assert_eq!(stream.expect("dtmf")["dtmf"]["digit"], "3");

    drop(stream);
    crate::waiting::expect_notice(desk.node.http, "stream-lost");
    talk_until("the call goes on", &mut phones.each_mut(), |phones| {
        phones[0].louder(PARTNER_TONE, BOT_TONE) >= 20.0
    });
}

#[test]
fn both_sides_in_stereo() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    let attributes = json!({
        "tandem.stream.url": bot.url(), "tandem.stream.listen": "both",
        "tandem.stream.format": "pcm", "tandem.stream.sample_rate": "16000",
    });
    let mut phones = two_phones(&desk, &attributes);
    let stream = bot.stream();
    talk_until_heard(&mut phones, || {
        let samples = decode_linear(&stream.binaries().concat());
        let side = |channel| Vec::from_iter(samples.iter().copied().skip(channel).step_by(2));
        ends_with_tone(&side(0), CALLER_TONE, PARTNER_TONE, 16_000)
            && ends_with_tone(&side(1), PARTNER_TONE, CALLER_TONE, 16_000)
    });
    assert_eq!(stream.texts()[0]["mixType"], "stereo");
    phones[0].bye();
    assert_eq!(stream.expect_close(), 1000);
}

#[test]
fn listener_of_a_room_is_hidden_and_hears_the_mix() {
    let desk = Desk::with_limits("");
    let bot = Bot::start();
    let token = format!("Bearer {}", token_for_room("100"));
    let create = "/twirp/livekit.RoomService/CreateRoom";
    desk.node.post_as(&token, create, &json!({"name": "100"}));
    let request = json!({"room": "100", "url": bot.url(), "name": "notes", "listen": "inbound"});
    let (status, answer) =
        desk.node
            .post_as(&token, "/twirp/tandem.admin.v1.Admin/AddStream", &request);
    assert_eq!(status, 200, "{answer}");
    let stream = bot.stream();
    let mut phones = two_phones(&desk, &json!({}));
    talk_until_heard(&mut phones, || {
        hears(&stream, "inbound", CALLER_TONE, BOT_TONE)
            && hears(&stream, "inbound", PARTNER_TONE, BOT_TONE)
    });
    let path = "/twirp/livekit.RoomService/ListParticipants";
    let (_, listed) = desk.node.post_as(&token, path, &json!({"room": "100"}));
    let listener = &listed["participants"][0];
    assert_eq!(listener["permission"]["hidden"], true, "{listed}");
    assert_eq!(listener["tracks"], json!([]));

    let delete = "/twirp/livekit.RoomService/DeleteRoom";
    desk.node.post_as(&token, delete, &json!({"room": "100"}));
    stream.expect("stop");
}
