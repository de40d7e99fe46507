use std::sync::mpsc;
use std::time::Duration;

use tandem_audio::{Encoder, PcmFrame, Prompt, RateConverter, Sound};
use tandem_rtp_proto::RtpHeader;

use super::*;
use crate::player::{Playback, Player};

const FRAME: Duration = Duration::from_millis(20);

impl UtteranceSink for mpsc::SyncSender<VoiceEvent> {
    fn voice_event(&self, event: VoiceEvent) {
        self.send(event).expect("the test is running");
    }
}

/// A peer that sends packets only while it speaks.
struct Peer {
    listener: Listener,
    player: Player,
    now: Instant,
    frames: u16,
}

impl Peer {
    fn new() -> Self {
        Self {
            listener: Listener::default(),
            player: Player::default(),
            now: Instant::now(),
            frames: 0,
        }
    }

    fn listen(&mut self, codec: Codec) -> mpsc::Receiver<VoiceEvent> {
        let (sink, events) = mpsc::sync_channel::<VoiceEvent>(64);
        self.listener.start(
            ListenRequest {
                settings: Endpointing::default(),
                sink: Arc::new(sink),
            },
            codec,
        );
        events
    }

    fn speak(&mut self, codec: Codec) {
        let mut encoder = Encoder::new(codec);
        let mut converter = RateConverter::default();
        for samples in words().chunks_exact(320) {
            let mut frame = PcmFrame::from(samples);
            converter.convert(&mut frame, codec.sample_rate());
            let mut payload = [0; Codec::FRAME_OCTETS];
            let length = encoder.encode(&frame, &mut payload);
            let header = RtpHeader {
                marker: false,
                payload_type: codec.payload_type(),
                sequence: self.frames,
                timestamp: u32::from(self.frames) * u32::from(codec.frame_ticks()),
                ssrc: 1,
            };
            self.listener.push(
                codec,
                &RtpPacket {
                    header,
                    payload: &payload[..length],
                },
                self.now,
            );
            self.wait(1);
        }
    }

    fn wait(&mut self, frames: u16) {
        for _ in 0..frames {
            self.listener.tick(self.player.upcoming(), self.now);
            self.player.next_frame();
            self.now += FRAME;
            self.frames += 1;
        }
    }
}

/// 600 ms of speech.
fn words() -> &'static [i16] {
    &Prompt::Joining.samples()[..9_600]
}

fn only_utterance(events: &mpsc::Receiver<VoiceEvent>) -> tandem_audio::Utterance {
    match &Vec::from_iter(events.try_iter())[..] {
        [
            VoiceEvent::Began,
            VoiceEvent::BargeIn,
            VoiceEvent::Ended(utterance),
        ] => utterance.clone(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn utterance_ends_when_packets_stop() {
    for codec in Codec::ALL {
        let mut peer = Peer::new();
        let events = peer.listen(codec);
        peer.speak(codec);
        peer.wait(37);
        assert_eq!(
            only_utterance(&events).rate(),
            codec.sample_rate().min(16_000)
        );
    }
}

#[test]
fn utterance_continues_in_another_codec() {
    let mut peer = Peer::new();
    let events = peer.listen(Codec::Pcmu);
    peer.speak(Codec::Pcmu);
    peer.speak(Codec::G722);
    peer.wait(50);
    let millis = only_utterance(&events).samples().len() / 8;
    assert!((1_200..1_700).contains(&millis), "{millis}");
}

#[test]
fn cancelled_utterance_leaves_nothing() {
    let mut peer = Peer::new();
    let events = peer.listen(Codec::Pcmu);
    peer.speak(Codec::Pcmu);
    peer.listener.cancel();
    peer.wait(50);
    assert_eq!(
        Vec::from_iter(events.try_iter()),
        [
            VoiceEvent::Began,
            VoiceEvent::BargeIn,
            VoiceEvent::Cancelled
        ]
    );
}

#[test]
fn prompt_before_the_session_is_known_as_echo() {
    for codec in Codec::ALL {
        let mut peer = Peer::new();
        let sound = Sound::from(words().to_vec());
        peer.player.set_playback(Some(Playback { sound, id: 1 }));
        peer.wait(30);
        let events = peer.listen(codec);
        peer.speak(codec);
        peer.wait(50);
        assert_eq!(events.try_iter().count(), 0, "{codec:?}");
    }
}
