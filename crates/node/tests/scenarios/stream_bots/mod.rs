//! Media streams that rules and requests start, with a bot that the test drives.

mod cluster;
mod conversation;
mod conversation_relay;
mod failover;
mod faults;
mod linear;
mod listening;
mod sensitive_input;
mod twilio;

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_audio::tone::{Sine, louder, power};
use tandem_audio::{Decoder, EDGE_FRAME, Encoder};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{BotStream, Phone, talk, until};
use tempfile::TempDir;

use crate::support::{Node, post, write_node_config};

const CALLER_TONE: f32 = 400.0;
const BOT_TONE: f32 = 1_000.0;
const FRAME: Duration = Duration::from_millis(20);

/// A node that may connect to bots on the loopback.
struct Desk {
    node: Node,
    dir: TempDir,
}

impl Desk {
    /// A node whose callers ring until they have something to hear.
    fn start() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let node = Node::start(dir.path(), &[]);
        Self { node, dir }
    }

    /// A node that answers at once, with these lines in `[streams]`.
    fn with_limits(lines: &str) -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let sections =
            format!("[webhooks]\nallowed_networks = ['127.0.0.1/32']\n[streams]\n{lines}");
        let node = Node::serve(&write_node_config(dir.path(), "", &sections));
        Self { node, dir }
    }

    /// Creates a [`rule`], and calls it.
    fn call(&self, number: &str, codec: Codec, attributes: &Value) -> Phone {
        self.node
            .sip_api("CreateSIPDispatchRule", &rule(number, attributes));
        let mut phone = Phone::new(self.node.sip, "anna", number, codec, CALLER_TONE);
        phone.call();
        phone
    }
}

/// A rule for one number, whose room has the number as its name.
fn rule(number: &str, attributes: &Value) -> Value {
    json!({"dispatch_rule": {
        "rule": {"dispatchRuleDirect": {"roomName": number}}, "numbers": [number], "attributes": attributes,
    }})
}

/// Waits for the record of the ended call in a room.
fn ended_call(node: SocketAddr, room: &str) -> Value {
    until("the call ends", || {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, answer) = post(node, path, &json!({"which": "ended"})).ok()?;
        let mut calls = answer["calls"].as_array()?.iter();
        calls.find(|call| call["room_name"] == room).cloned()
    })
}

fn is_bye(message: &Message) -> bool {
    message.is_request() && message.method() == Method::Bye
}

/// Lets the phone talk until the node hangs up.
fn talk_until_bye(phone: &mut Phone) {
    let bye = until("the node hangs up", || {
        talk(&mut [&mut *phone], 5 * FRAME);
        phone.received(is_bye)
    });
    phone.answer_ok(&bye);
}

/// The bot's tone, as 16-bit samples.
fn tone(rate: u32, length: Duration) -> Vec<i16> {
    let mut samples = vec![0; (length.as_millis() as u32 * rate / 1_000) as usize];
    Sine::new(BOT_TONE, rate, 8_000).fill(&mut samples);
    samples
}

/// The bot's tone, as µ-law.
fn pcmu_tone(length: Duration) -> Vec<u8> {
    let mut encoder = Encoder::new(Codec::Pcmu);
    let mut audio = Vec::new();
    for samples in tone(8_000, length).chunks_exact(Codec::FRAME_OCTETS) {
        let mut frame = [0; Codec::FRAME_OCTETS];
        encoder.encode(samples, &mut frame);
        audio.extend(frame);
    }
    audio
}

fn decode_pcmu(audio: &[u8]) -> Vec<i16> {
    let mut decoder = Decoder::new(Codec::Pcmu);
    let frames = audio.chunks_exact(Codec::FRAME_OCTETS);
    frames
        .flat_map(|frame| decoder.decode(frame, &mut [0; EDGE_FRAME]).to_vec())
        .collect()
}

fn decode_linear(audio: &[u8]) -> Vec<i16> {
    let (samples, _) = audio.as_chunks();
    samples.iter().copied().map(i16::from_le_bytes).collect()
}

/// Whether the last 200 ms have the tone `wanted`, and hardly the tone `unwanted`.
fn ends_with_tone(samples: &[i16], wanted: f32, unwanted: f32, rate: u32) -> bool {
    let last = &samples[samples.len().saturating_sub(rate as usize / 5)..];
    !last.is_empty()
        && power(last, wanted, rate) > 1e6
        && louder(last, wanted, unwanted, rate) >= 20.0
}

/// Waits until the phone and a bot in Twilio's form hear each other, and not themselves.
fn expect_conversation(phone: &mut Phone, stream: &BotStream) {
    stream.play(&pcmu_tone(Duration::from_secs(60)));
    let earlier = stream.audio("inbound").len();
    until("the caller and the bot hear each other", || {
        phone.clear_audio();
        talk(&mut [&mut *phone], 15 * FRAME);
        let at_bot = decode_pcmu(&stream.audio("inbound")[earlier..]);
        let bot_hears = ends_with_tone(&at_bot, CALLER_TONE, BOT_TONE, 8_000);
        let caller_hears = ends_with_tone(phone.rtp().heard(), BOT_TONE, CALLER_TONE, 8_000);
        (bot_hears && caller_hears).then_some(())
    });
    stream.send_json(&json!({"event": "clear"}));
}
