//! Bots that talk, in jambonz's form.

use std::time::Duration;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, talk, until};

use super::{
    BOT_TONE, CALLER_TONE, Desk, FRAME, decode_linear, ended_call, ends_with_tone, talk_until_bye,
    tone,
};

#[test]
fn conversation_at_each_rate() {
    let desk = Desk::start();
    let bot = Bot::start();
    // Only a wide band carries the higher tone.
    for (rate, codec, caller_tone) in [
        (8_000, Codec::Pcma, CALLER_TONE),
        (16_000, Codec::G722, 5_000.0),
        (24_000, Codec::G722, 5_000.0),
        (24_000, Codec::Pcmu, CALLER_TONE),
    ] {
        let number = format!("{rate}{}", codec.payload_type());
        let attributes = json!({
            "tandem.stream.url": bot.url(), "tandem.stream.format": "pcm", "tandem.stream.sample_rate": rate.to_string(),
        });
        let mut phone = desk.call(&number, codec, &attributes);
        phone.set_tone(caller_tone);
        let stream = bot.stream();
        let metadata = until("the metadata", || stream.texts().first().cloned());
        assert_eq!(metadata["sampleRate"], rate);

        let samples = tone(rate, Duration::from_secs(30)).into_iter();
        stream.send_binary(&Vec::from_iter(samples.flat_map(i16::to_le_bytes)));
        stream.send_json(&json!({"type": "mark", "data": {"name": "end"}}));
        until("the caller and the bot hear each other", || {
            phone.clear_audio();
            talk(&mut [&mut phone], 15 * FRAME);
            let bot_hears = ends_with_tone(
                &decode_linear(&stream.binaries().concat()),
                caller_tone,
                BOT_TONE,
                rate,
            );
            let caller_hears = ends_with_tone(
                phone.rtp().heard(),
                BOT_TONE,
                caller_tone,
                codec.sample_rate(),
            );
            (bot_hears && caller_hears).then_some(())
        });
        assert!(
            stream
                .binaries()
                .iter()
                .all(|frame| frame.len() == rate as usize / 25)
        );
        phone.dial("7");
        assert_eq!(stream.expect("dtmf")["dtmf"], "7");

        stream.send_json(&json!({"type": "killAudio"}));
        assert_eq!(
            stream.expect("mark")["data"],
            json!({"name": "end", "event": "cleared"})
        );
        stream.send_json(&json!({"type": "disconnect"}));
        assert_eq!(stream.expect_close(), 1000);
        talk_until_bye(&mut phone);
        assert_eq!(
            ended_call(desk.node.http, &number)["reason"],
            "bot-finished"
        );
    }
}
