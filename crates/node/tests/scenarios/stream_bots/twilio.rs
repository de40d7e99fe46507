//! Bots that talk, in Twilio's form.

use std::time::{Duration, Instant};

use serde_json::json;
use tandem_rtp_proto::{Codec, RtpPacket};
use tandem_sip_proto::Method;
use tandem_test_kit::{
    Bot, BotStream, Phone, RtpPeer, SipSocket, response, talk, until, wait_until,
};

use super::{
    BOT_TONE, CALLER_TONE, Desk, FRAME, decode_linear, ended_call, expect_conversation, is_bye,
    pcmu_tone, rule, talk_until_bye,
};
use crate::metrics::value;
use crate::outbound::Testbed;
use crate::support::token_for_room;

fn call_bot() -> (Desk, Phone, BotStream) {
    let desk = Desk::start();
    let bot = Bot::start();
    let phone = desk.call("100", Codec::Pcmu, &json!({"tandem.stream.url": bot.url()}));
    let stream = bot.stream();
    stream.expect("start");
    (desk, phone, stream)
}

/// Ten frames with all octets of µ-law. Decoding and encoding would turn 0x7F into 0xFF.
fn all_octets() -> Vec<u8> {
    (0..=255).cycle().take(10 * Codec::FRAME_OCTETS).collect()
}

fn contains(audio: &[u8], part: &[u8]) -> bool {
    audio.windows(part.len()).any(|window| window == part)
}

fn payloads(phone: &mut Phone) -> Vec<u8> {
    let datagrams = std::iter::from_fn(|| phone.rtp().try_receive());
    let payload = |datagram: Vec<u8>| RtpPacket::parse(&datagram).expect("RTP").payload.to_vec();
    datagrams.flat_map(payload).collect()
}

#[test]
fn course_of_a_call() {
    let desk = Desk::start();
    let bot = Bot::start();
    let url = format!("{}?token=1", bot.url());
    let attributes = json!({"tandem.stream.url": url, "tandem.stream.parameter.desk": "sales"});
    desk.node
        .sip_api("CreateSIPDispatchRule", &rule("100", &attributes));
    let mut phone = Phone::new(desk.node.sip, "anna", "100", Codec::Pcmu, CALLER_TONE);
    phone.invite(1, "");
    let stream = bot.stream();
    assert_eq!(stream.handshake().uri(), "/ws?token=1");
    let signature = tandem_twiml::signature("secret", &url, &[]);
    assert_eq!(
        stream.handshake().headers()["x-twilio-signature"],
        *signature
    );

    phone.answered(1);
    let start = stream.expect("start")["start"].clone();
    assert_eq!(stream.texts()[0]["event"], "connected");
    let parameters = json!({"desk": "sales", "from_number": "anna", "to_number": "100"});
    assert_eq!(start["customParameters"], parameters);
    wait_until("silence is sent while the caller sends nothing", || {
        stream.audio("inbound").starts_with(&[0xFF; 800])
    });
    expect_conversation(&mut phone, &stream);
    assert_eq!(value(&desk.node, "tandem_streams_active"), Some(1.0));
    phone.dial("5#");
    wait_until("both keys arrive", || stream.events("dtmf").len() == 2);
    assert_eq!(stream.events("dtmf")[1]["dtmf"]["digit"], "#");

    phone.bye();
    assert_eq!(stream.expect_close(), 1000);
    assert_eq!(stream.texts().last().expect("messages")["event"], "stop");
    assert_eq!(
        ended_call(desk.node.http, "100")["call_id"],
        crate::twiml::id_of(&start["callSid"])
    );
    desk.node.wait_until_rooms_close();
    wait_until("the task ends", || {
        value(&desk.node, "tandem_streams_active") == Some(0.0)
    });
}

#[test]
fn pcmu_passes_unchanged() {
    let (_desk, mut phone, stream) = call_bot();
    let audio = all_octets();
    let target = phone.media_target();
    let mut at_caller = Vec::new();
    // A busy machine may delay a frame beyond its turn, so the audio is repeated.
    until("each side has the other's octets", || {
        stream.play(&audio);
        for frame in audio.chunks(Codec::FRAME_OCTETS) {
            let rtp = phone.rtp();
            let packet = rtp.packet(0, rtp.timestamp(), frame);
            rtp.send(&packet, target);
            std::thread::sleep(FRAME);
        }
        at_caller.extend(payloads(&mut phone));
        (contains(&at_caller, &audio) && contains(&stream.audio("inbound"), &audio)).then_some(())
    });
}

#[test]
fn marks_follow_the_playout_and_clear_ends_it() {
    let (_desk, mut phone, stream) = call_bot();
    let sent_at = Instant::now();
    stream.play(&[0x20; 4_000]);
    stream.mark("half a second");
    stream.play(&vec![0x30; 800_000]);
    stream.mark("cut");
    assert_eq!(stream.expect("mark")["mark"]["name"], "half a second");
    // A media thread that is late catches up by some frames.
    assert!(sent_at.elapsed() >= Duration::from_millis(300));

    let mut heard = Vec::new();
    let mut hear = |octet| {
        wait_until("the caller hears the next audio", || {
            heard.extend(payloads(&mut phone));
            heard.contains(&octet)
        });
    };
    hear(0x30);
    assert_eq!(stream.events("mark").len(), 1);
    stream.send_json(&json!({"event": "clear"}));
    stream.play(&[0x40; 800]);
    hear(0x40);
    wait_until("the other mark returns", || {
        stream.events("mark").len() == 2
    });
    let count = |octet| heard.iter().filter(|one| **one == octet).count();
    assert_eq!(count(0x20), 4_000);
}

#[test]
fn caller_hears_at_most_40_ms_after_clear() {
    let (_desk, mut phone, stream) = call_bot();
    stream.play(&vec![0x30; 800_000]);
    stream.mark("cut");
    wait_until("the bot is heard", || payloads(&mut phone).contains(&0x30));
    stream.send_json(&json!({"event": "clear"}));
    // The mark shows that the node has read `clear`, so a busy machine does not count as late audio.
    stream.expect("mark");
    payloads(&mut phone);

    stream.play(&[0x40; 800]);
    let mut heard = Vec::new();
    wait_until("the next answer is heard", || {
        heard.extend(payloads(&mut phone));
        heard.contains(&0x40)
    });
    let late = heard.iter().filter(|octet| **octet == 0x30).count();
    assert!(late <= 2 * Codec::FRAME_OCTETS, "{late} octets");
}

#[test]
fn clean_close_hangs_up_after_the_last_speech() {
    let (desk, mut phone, stream) = call_bot();
    stream.play(&[0x20; 8_000]);
    stream.play(&[0xFF; 72_000]);
    let closed_at = Instant::now();
    stream.close(1000);
    drop(stream);
    let mut heard = Vec::new();
    let bye = until("the node hangs up", || {
        let bye = phone.received(is_bye);
        heard.extend(payloads(&mut phone));
        bye
    });
    phone.answer_ok(&bye);
    assert!(
        closed_at.elapsed() < Duration::from_secs(9),
        "the silence was played"
    );
    assert_eq!(heard.iter().filter(|octet| **octet == 0x20).count(), 8_000);
    assert_eq!(ended_call(desk.node.http, "100")["reason"], "bot-finished");
}

#[test]
fn removed_participant_stops_its_stream() {
    let (desk, mut phone, stream) = call_bot();
    let token = format!("Bearer {}", token_for_room("100"));
    let room_api = |method: &str, request| {
        let path = format!("/twirp/livekit.RoomService/{method}");
        desk.node.post_as(&token, &path, &request).1
    };
    let listed = room_api("ListParticipants", json!({"room": "100"}));
    assert!(!listed.to_string().contains("ws://"), "{listed}");
    let identity = &listed["participants"][1]["identity"];
    let to_office = json!({"room": "100", "identity": identity, "destination_room": "office"});
    let refusal = room_api("MoveParticipant", to_office);
    assert_eq!(refusal["code"], "failed_precondition");
    room_api(
        "RemoveParticipant",
        json!({"room": "100", "identity": identity}),
    );
    stream.expect("stop");

    room_api("DeleteRoom", json!({"room": "100"}));
    talk_until_bye(&mut phone);
    assert_eq!(ended_call(desk.node.http, "100")["reason"], "room-deleted");
}

#[test]
fn recording_has_caller_and_bot() {
    let desk = Desk::start();
    let bot = Bot::start();
    let attributes = json!({"tandem.stream.url": bot.url(), "sip.recording": "true"});
    let mut phone = desk.call("100", Codec::Pcmu, &attributes);
    let stream = bot.stream();
    let recording_with = |status: &str| {
        until(status, || {
            let (_, listed) = desk
                .node
                .post("/twirp/livekit.Egress/ListEgress", &json!({}));
            listed
                .pointer("/items/0")
                .filter(|one| one["status"] == status)
                .cloned()
        })
    };
    recording_with("EGRESS_ACTIVE");
    stream.play(&pcmu_tone(Duration::from_secs(30)));
    talk(&mut [&mut phone], Duration::from_secs(1));
    phone.bye();

    let info = recording_with("EGRESS_COMPLETE");
    let name = info["file_results"][0]["filename"]
        .as_str()
        .expect("a file");
    let file = std::fs::read(desk.dir.path().join("recordings").join(name)).expect("the recording");
    let samples = decode_linear(&file[44..]);
    for (channel, wanted, unwanted) in [(0, CALLER_TONE, BOT_TONE), (1, BOT_TONE, CALLER_TONE)] {
        let side = Vec::from_iter(samples.iter().copied().skip(channel).step_by(2));
        let has_tone = |part| super::ends_with_tone(part, wanted, unwanted, 8_000);
        assert!(side.chunks_exact(1_600).any(has_tone), "channel {channel}");
    }
}

#[test]
fn outbound_call_gets_its_bot_after_the_answer() {
    let desk = Desk::start();
    let bot = Bot::start();
    let callee = SipSocket::localhost();
    let mut rtp = RtpPeer::bind(callee.address().ip(), Codec::Pcmu, CALLER_TONE);
    let more = json!({"wait_until_answered": false, "participant_attributes": {"tandem.stream.url": bot.url()}});
    desk.node.sip_api(
        "CreateSIPParticipant",
        &Testbed::request(callee.address(), &more),
    );
    let (invite, node) = callee.receive();
    assert_eq!(invite.method(), Method::Invite);
    assert_eq!(value(&desk.node, "tandem_streams_active"), None);

    let sdp = format!(
        "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {} RTP/AVP 0\r\n",
        rtp.address().port()
    );
    let lines = format!(
        "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n",
        callee.address()
    );
    let head = response(&invite, "200 OK", ";tag=1", &lines);
    callee.send(
        head.replace("Length: 0", &format!("Length: {}", sdp.len())) + &sdp,
        node,
    );
    let stream = bot.stream();
    let numbers = json!({"from_number": "+4930111", "to_number": "+4930222"});
    assert_eq!(stream.expect("start")["start"]["customParameters"], numbers);
    stream.play(&pcmu_tone(Duration::from_millis(400)));
    stream.close(1000);
    wait_until("the callee hears the greeting", || {
        rtp.listen();
        rtp.loudest() > 4_000
    });
    callee.expect("BYE", is_bye);
}
