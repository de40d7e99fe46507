//! All sounds here are generated. `cargo xtask long voice` also uses recordings.

use std::f32::consts::TAU;

use tandem_model::{AnsweredBy, MachineDetection};

use super::*;
use crate::resample::rounded;
use crate::{MachineDetector, Sound, level_below};

const RATE: u32 = Sound::RATE;
const SECOND: usize = RATE as usize;
const FRAME_LEN: usize = SECOND / 50;
const GREETINGS: [&str; 5] = ["Hello?", "Yes?", "Hi.", "Smith speaking.", "Good morning."];
const MAILBOX: &str =
    "I cannot take your call right now, so please leave a message after the tone.";

fn at_level(sound: &[f32], dbov: f32) -> Vec<f32> {
    let power = sound.iter().map(|sample| sample * sample).sum::<f32>() / sound.len() as f32;
    let gain = 32_768.0 * 10_f32.powf(dbov / 20.0) / power.sqrt();
    sound.iter().map(|sample| sample * gain).collect()
}

/// Samples a function of the time in seconds.
fn generate(seconds: usize, wave: impl FnMut(f32) -> f32) -> Vec<f32> {
    (0..seconds * SECOND)
        .map(|index| index as f32 / RATE as f32)
        .map(wave)
        .collect()
}

fn speech(text: &str, dbov: f32) -> Vec<f32> {
    let sound = Vec::from_iter(
        Sound::from_text(text)
            .samples()
            .iter()
            .copied()
            .map(f32::from)
            .skip_while(|sample| sample.abs() < 500.0),
    );
    at_level(&sound, dbov)
}

fn harmonics(hertz: f32, count: u8, time: f32) -> f32 {
    (1..=count)
        .map(f32::from)
        .map(|number| (TAU * hertz * number * time).sin() / number)
        .sum()
}

/// White noise through a resonator.
fn band(hertz: f32, width: f32) -> impl FnMut(f32) -> f32 {
    let radius = (-TAU / 2.0 * width / RATE as f32).exp();
    let feedback = 2.0 * radius * (TAU * hertz / RATE as f32).cos();
    let mut seed = 1_u32;
    let mut past = [0.0; 2];
    move |_| {
        seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        let sample =
            f32::from((seed >> 16) as i16) + feedback * past[0] - radius * radius * past[1];
        past = [sample, past[0]];
        sample
    }
}

/// Half a minute of each kind, at -40 dBov.
fn noises() -> [(&'static str, Vec<f32>); 7] {
    let talk = speech(MAILBOX, -20.0);
    let talker =
        |time: f32, speed: f32| talk[((time + 9.0) * speed * RATE as f32) as usize % talk.len()];
    let murmur = |time| {
        [0.85, 0.93, 1.0, 1.14, 1.3, 1.47]
            .map(|speed| talker(time, speed))
            .iter()
            .sum()
    };
    let note = |time: f32| [262.0, 523.0, 330.0, 880.0, 392.0][time as usize % 5];
    let fading = |time: f32, seconds: f32| (-time.fract() / seconds).exp();
    let mut thud = band(500.0, 2_000.0);
    [
        ("rumble", generate(30, band(220.0, 150.0))),
        ("hiss", generate(30, band(2_000.0, 3_000.0))),
        ("hum", generate(30, |time| harmonics(100.0, 5, time))),
        ("murmur", generate(30, murmur)),
        (
            "music",
            generate(30, |time| {
                harmonics(note(time), 1, time) * fading(time, 0.4)
            }),
        ),
        (
            "knocks",
            generate(30, |time| thud(time) * fading(time, 0.075)),
        ),
        (
            "ringing knocks",
            generate(30, |time| harmonics(180.0, 2, time) * fading(time, 0.05)),
        ),
    ]
    .map(|(name, noise)| (name, at_level(&noise, -40.0)))
}

fn frames(sound: &[f32]) -> impl Iterator<Item = [i16; FRAME_LEN]> {
    sound
        .as_chunks()
        .0
        .iter()
        .map(|frame: &[f32; FRAME_LEN]| frame.map(rounded))
}

fn voice_frames(detector: &mut VoiceDetector, sound: &[f32]) -> usize {
    frames(sound)
        .filter(|frame| detector.hears_voice(frame, level_below(frame)))
        .count()
}

/// A detector that has heard a second of silence.
fn on_quiet_line() -> VoiceDetector {
    let mut detector = VoiceDetector::default();
    voice_frames(&mut detector, &[0.0; SECOND]);
    detector
}

/// Counts the expected results of 20 calls. In every fourth, the voice begins with the first frame.
fn right_answers(voices: &[Vec<f32>], noise: &[f32], expected: AnsweredBy) -> usize {
    let answer = |call: usize| {
        let mut line = noise[call * SECOND * 8 / 7..][..5 * SECOND].to_vec();
        for (sample, voice) in line[call % 4 * SECOND / 3..]
            .iter_mut()
            .zip(&voices[call % voices.len()])
        {
            *sample += voice;
        }
        let mut detector = MachineDetector::new(MachineDetection::default());
        frames(&line).find_map(|frame| detector.detect(frame[..].into()))
    };
    (0..20)
        .filter(|call| answer(*call) == Some(expected))
        .count()
}

#[test]
fn people_and_mailboxes_are_told_apart_in_noise() {
    let greetings = GREETINGS.map(|text| speech(text, -20.0));
    let mailbox = [speech(MAILBOX, -20.0)];

    for (name, noise) in noises() {
        assert_eq!(
            right_answers(&greetings, &noise, AnsweredBy::Human),
            20,
            "{name}"
        );
        assert_eq!(
            right_answers(&mailbox, &noise, AnsweredBy::MachineStart),
            20,
            "{name}"
        );
    }
}

#[test]
fn five_minutes_of_noise_have_no_voice() {
    for (name, noise) in noises() {
        assert_eq!(
            voice_frames(&mut VoiceDetector::default(), &noise.repeat(10)),
            0,
            "{name}"
        );
        assert_eq!(
            voice_frames(&mut on_quiet_line(), &noise),
            0,
            "{name} after silence"
        );
    }
}

#[test]
fn loud_knocks_and_keys_are_no_voice() {
    let [.., knocks, ringing] = noises();
    let key = generate(1, |time| {
        harmonics(770.0, 1, time) + harmonics(1_336.0, 1, time)
    });

    for (name, sound) in [knocks, ringing, ("key", key)] {
        assert_eq!(
            voice_frames(&mut on_quiet_line(), &at_level(&sound, -24.0)),
            0,
            "{name}"
        );
    }
}

/// Counts the series of one to three loud knocks that pass for a voice, of 108. `ringing` gives a steady sound at a frequency.
fn knocks_taken_for_voice(ringing: impl Fn(f32) -> Vec<f32>) -> usize {
    let mut mistakes = 0;
    let mut onset = 0;
    for hertz in [80.0, 130.0, 180.0, 310.0, 700.0, 1_500.0] {
        let steady = at_level(&ringing(hertz), -12.0);
        for decay in [0.005, 0.02, 0.035, 0.05, 0.075, 0.12] {
            for (count, spacing) in [(1, 0.0), (2, 0.11), (3, 0.175)] {
                let gains = generate(1, |time| {
                    let earlier = (1..count)
                        .filter(|index| *index as f32 * spacing <= time)
                        .count();
                    ((earlier as f32 * spacing - time) / decay).exp()
                });
                onset = (onset + 37) % FRAME_LEN;
                let mut line = vec![0.0; onset];
                line.extend(steady.iter().zip(gains).map(|(sample, gain)| sample * gain));
                mistakes += usize::from(voice_frames(&mut on_quiet_line(), &line) > 0);
            }
        }
    }
    mistakes
}

#[test]
fn ringing_knocks_are_no_voice_wherever_they_begin_in_a_frame() {
    let tone = |hertz| generate(1, |time| harmonics(hertz, 1, time));

    assert_eq!(knocks_taken_for_voice(tone), 0);
}

#[test]
fn dull_knocks_are_seldom_a_voice() {
    let mistakes = knocks_taken_for_voice(|hertz| generate(1, band(hertz, hertz / 2.0)));

    assert!(mistakes <= 3, "{mistakes}");
}

#[test]
fn soft_word_counts_unless_the_caller_is_much_louder() {
    let soft = [speech("Hello?", -42.0), vec![0.0; SECOND]].concat();
    let mut detector = on_quiet_line();

    assert!(voice_frames(&mut detector, &soft) >= MIN_VOICE_FRAMES.into());
    voice_frames(&mut detector, &at_level(&soft, -24.0));
    assert_eq!(voice_frames(&mut detector, &soft), 0);
}

#[test]
fn noise_that_has_ended_masks_no_word() {
    let mut detector = VoiceDetector::default();
    voice_frames(
        &mut detector,
        &at_level(&generate(4, band(2_000.0, 3_000.0)), -24.0),
    );
    voice_frames(&mut detector, &[0.0; FRAME_LEN]);

    assert!(voice_frames(&mut detector, &speech("Hello?", -26.0)) > 5);
}

#[test]
fn monotone_vowel_is_a_voice() {
    let vowel = generate(1, |time| {
        harmonics(100.0, 19, time) * (0.7 + 0.3 * (TAU * 4.0 * time).sin())
    });

    for (dbov, least_frames) in [(-17.0, 47), (-26.0, 47), (-34.0, 35)] {
        let frames = voice_frames(&mut on_quiet_line(), &at_level(&vowel, dbov));
        assert!(frames >= least_frames, "{frames} at {dbov}");
    }
}

/// A deep vowel of 140 ms that fades from its first pulse on. The pulses come unevenly, and ring at 600 Hz.
fn creaky_vowel() -> Vec<f32> {
    let seconds = |at: usize| at as f32 / RATE as f32;
    let ringing = |at| (TAU * 600.0 * seconds(at)).sin() * (-seconds(at) / 0.002).exp();
    [110, 112, 116, 113, 111, 115]
        .repeat(2)
        .into_iter()
        .flat_map(|tenths_of_ms| (0..tenths_of_ms * SECOND / 10_000).map(ringing))
        .enumerate()
        .map(|(at, sample)| sample * 16_000.0 * (-seconds(at) / 0.08).exp())
        .collect()
}

#[test]
fn creaky_vowel_is_no_knock() {
    assert_ne!(voice_frames(&mut on_quiet_line(), &creaky_vowel()), 0);
}
