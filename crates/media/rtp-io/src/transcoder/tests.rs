//! Tests of the transcoder.

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use tandem_audio::Prompt;

use super::*;
use tandem_audio::{ROOM_FRAME, ROOM_RATE};

#[test]
fn concealment_equals_continuous_decoding() {
    let mut random = StdRng::seed_from_u64(1);
    let mut transcoder = Transcoder::new(Codec::Pcmu, OpusPreferences::default());
    let mut decoder = Decoder::new(Codec::Pcmu);
    let mut encoder = Encoder::new(Codec::Pcmu);
    for frame in 0..2000 {
        let mut samples = [0; EDGE_FRAME];
        let mut wanted: [u8; Codec::FRAME_OCTETS] = random.random();
        let input = if random.random_range(0..4) == 0 {
            encoder.encode(decoder.conceal(&mut samples), &mut wanted);
            InputFrame::Lost
        } else {
            decoder.decode(&wanted, &mut samples);
            InputFrame::Payload(wanted)
        };
        assert_eq!(
            transcoder.forward(&input),
            Some(wanted.into()),
            "frame {frame}"
        );
    }
}

/// Frames of a 500 Hz tone, encoded by a peer.
fn tone(encoder: &mut Encoder, frames: std::ops::Range<usize>) -> Vec<Payload> {
    let frame = |frame: usize| {
        let samples: Vec<i16> = (0..320).map(|at| sine(frame * 320 + at, 16)).collect();
        let mut payload = [0; Codec::FRAME_OCTETS];
        encoder.encode(&samples, &mut payload);
        payload
    };
    frames.map(frame).collect()
}

/// A sample of a 500 Hz tone; `rate` is in samples per millisecond.
fn sine(at: usize, rate: usize) -> i16 {
    let angle = std::f64::consts::PI * (at % (2 * rate)) as f64 / rate as f64;
    (8000.0 * angle.sin()) as i16
}

type Payload = [u8; Codec::FRAME_OCTETS];

fn loudest(decoder: &mut Decoder, payload: &Payload) -> u16 {
    let mut samples = [0; EDGE_FRAME];
    let audio = decoder.decode(payload, &mut samples);
    audio
        .iter()
        .map(|one| one.unsigned_abs())
        .max()
        .unwrap_or(0)
}

#[test]
fn encoder_continues_after_forwarded_frames() {
    let mut phone = Decoder::new(Codec::G722);
    let mut leg = Transcoder::new(Codec::G722, OpusPreferences::default());
    for payload in tone(&mut Encoder::new(Codec::G722), 0..100) {
        loudest(&mut phone, &payload);
        leg.record_sent(Some(&payload.into()));
    }
    for frame in 100..150 {
        let mut room = [0; ROOM_FRAME];
        let samples = room.iter_mut().enumerate();
        samples.for_each(|(at, sample)| *sample = sine(frame * ROOM_FRAME + at, 48));
        let peak = loudest(&mut phone, leg.encode_for_peer(room[..].into()).frame());
        assert!((5600..10_400).contains(&peak), "frame {frame}: {peak}");
    }
}

#[test]
fn decoder_continues_after_forwarded_frames() {
    let mut leg = Transcoder::new(Codec::G722, OpusPreferences::default());
    for (frame, payload) in tone(&mut Encoder::new(Codec::G722), 0..150)
        .iter()
        .enumerate()
    {
        if frame < 100 {
            assert_eq!(
                leg.forward(&InputFrame::Payload(*payload)),
                Some((*payload).into())
            );
            continue;
        }
        let room = leg
            .decode(&InputFrame::Payload(*payload), ROOM_RATE)
            .unwrap();
        let peak = room.iter().map(|one| one.unsigned_abs()).max().unwrap_or(0);
        assert!((5600..10_400).contains(&peak), "frame {frame}: {peak}");
    }
}

/// Noise whose level changes about three times a second, like speech.
fn speech(random: &mut StdRng, frame: usize) -> [i16; EDGE_FRAME] {
    std::array::from_fn(|at| {
        let swing = sine(frame * 320 + at % 320, 2_600).unsigned_abs().max(40);
        random.random_range(-i32::from(swing)..=i32::from(swing)) as i16
    })
}

#[test]
fn level_of_forwarded_audio_is_measured() {
    let mut random = StdRng::seed_from_u64(1);
    let mut encoder = Encoder::new(Codec::G722);
    let mut whole = Decoder::without_concealment(Codec::G722);
    let mut leg = Transcoder::new(Codec::G722, OpusPreferences::default());
    for frame in 0..500 {
        let mut payload = [0; Codec::FRAME_OCTETS];
        encoder.encode(&speech(&mut random, frame), &mut payload);
        let mut samples = [0; EDGE_FRAME];
        let wanted = level_below(whole.decode(&payload, &mut samples));
        leg.level = LevelMeter::default();
        leg.unmeasured = 0;
        leg.forward(&InputFrame::Payload(payload));
        let measured = leg.level.mean().expect("the audio is not silent");
        let is_near = frame < LEVEL_FRAMES || measured.abs_diff(wanted) <= 2;
        assert!(is_near, "frame {frame}: {measured} for {wanted}");
    }
}

#[test]
fn suppressed_noise_does_not_reach_the_room() {
    let power_after = |is_suppressed| {
        let mut random = StdRng::seed_from_u64(1);
        let mut leg = Transcoder::new(Codec::G722, OpusPreferences::default());
        if is_suppressed {
            leg.suppress_noise();
        }
        let mut encoder = Encoder::new(Codec::G722);
        let mut power = 0_u64;
        for frame in 0..150 {
            let noise: [i16; EDGE_FRAME] =
                std::array::from_fn(|_| random.random_range(-1000..1000));
            let mut payload = [0; Codec::FRAME_OCTETS];
            encoder.encode(&noise, &mut payload);
            let room = leg
                .decode(&InputFrame::Payload(payload), ROOM_RATE)
                .unwrap();
            let squares = room.iter().map(|one| u64::from(one.unsigned_abs()).pow(2));
            power += squares.filter(|_| frame >= 100).sum::<u64>();
        }
        power
    };
    let with = power_after(true);
    let without = power_after(false);
    assert!(with < without / 10, "{with} {without}");
}

#[test]
fn lost_g722_frames_repeat_the_last_one() {
    let mut transcoder = Transcoder::new(Codec::G722, OpusPreferences::default());
    assert_eq!(transcoder.forward(&InputFrame::Lost), None);
    let payload = tone(&mut Encoder::new(Codec::G722), 0..1)[0];
    for _ in 0..3 {
        assert_eq!(
            transcoder.forward(&InputFrame::Payload(payload)),
            Some(payload.into())
        );
        for _ in 0..MAX_REPEATS {
            assert_eq!(transcoder.forward(&InputFrame::Lost), Some(payload.into()));
        }
        assert_eq!(transcoder.forward(&InputFrame::Lost), None);
    }
}

#[test]
fn prompt_continues_in_another_codec() {
    let frames = |transcoder: &mut Transcoder, most| -> Vec<Option<MediaEvent>> {
        std::iter::from_fn(|| transcoder.prompt().map(|(_, ended)| ended))
            .take(most)
            .collect()
    };
    let mut transcoder = Transcoder::new(Codec::Pcmu, OpusPreferences::default());
    transcoder.queue(Clip::Prompt(Prompt::Joining));
    let whole = frames(&mut transcoder, usize::MAX).len();
    transcoder.queue(Clip::Prompt(Prompt::Joining));
    let before = frames(&mut transcoder, 3).len();
    transcoder.change(Codec::G722, OpusPreferences::default());
    let after = frames(&mut transcoder, usize::MAX);
    assert_eq!(before + after.len(), whole);
    assert_eq!(
        after.last(),
        Some(&Some(MediaEvent::PromptDone(Prompt::Joining)))
    );
}
