use std::f32::consts::TAU;

use super::*;
use crate::{Prompt, Signal, SignalTone, Sound};

const RATE: u32 = Sound::RATE;
const PER_MS: usize = RATE as usize / 1_000;
const FRAME_LEN: usize = 20 * PER_MS;

/// Both directions of a call of 7 s.
struct Call {
    settings: Endpointing,
    prompt: &'static [i16],
    received: Vec<i16>,
}

impl Call {
    fn quiet() -> Self {
        Self {
            settings: Endpointing::default(),
            prompt: &[],
            received: vec![0; 7_000 * PER_MS],
        }
    }

    fn prompted() -> Self {
        Self {
            prompt: Prompt::TestCall.samples(),
            ..Self::quiet()
        }
    }

    fn with(mut self, at_ms: usize, sound: &[i16]) -> Self {
        for (sum, sample) in self.received[at_ms * PER_MS..].iter_mut().zip(sound) {
            *sum = sum.saturating_add(*sample);
        }
        self
    }

    fn with_echo(self, delay_ms: usize, divisor: i16) -> Self {
        let echo: Vec<_> = self.prompt.iter().map(|sample| sample / divisor).collect();
        self.with(delay_ms, &echo)
    }

    /// The events with their times in milliseconds, if listening begins at `from_ms`.
    fn events_from(&self, from_ms: usize) -> Vec<(usize, VoiceEvent)> {
        let mut endpointer = Endpointer::new(self.settings, RATE);
        let mut prompt = self.prompt.chunks_exact(FRAME_LEN);
        let mut events = Vec::new();
        for (at, frame) in (20..)
            .step_by(20)
            .zip(self.received.chunks_exact(FRAME_LEN))
        {
            endpointer.push_prompt(prompt.next().map(PcmFrame::from));
            if at > from_ms {
                events.extend(endpointer.push(frame.into()).map(|event| (at, event)));
            }
        }
        events
    }

    fn events(&self) -> Vec<(usize, VoiceEvent)> {
        self.events_from(0)
    }

    fn utterances(&self) -> Vec<(usize, Utterance)> {
        self.events()
            .into_iter()
            .filter_map(|(at, event)| match event {
                VoiceEvent::Ended(utterance) => Some((at, utterance)),
                VoiceEvent::Began | VoiceEvent::BargeIn | VoiceEvent::Cancelled => None,
            })
            .collect()
    }

    /// The time of the first barge-in.
    fn barge_in(&self) -> Option<usize> {
        self.events()
            .into_iter()
            .find_map(|(at, event)| (event == VoiceEvent::BargeIn).then_some(at))
    }
}

fn vowel(millis: usize) -> Vec<i16> {
    let sample = |at: usize| -> f32 {
        let phase = TAU * 125.0 * at as f32 / RATE as f32;
        (1..20_u8)
            .map(|harmonic| {
                (phase * f32::from(harmonic)).sin() * 2_500.0 / f32::from(harmonic.abs_diff(6) + 1)
            })
            .sum()
    };
    (0..millis * PER_MS).map(|at| sample(at) as i16).collect()
}

fn noise() -> impl Iterator<Item = i16> {
    let mut random = 1_u32;
    std::iter::repeat_with(move || {
        random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (random >> 16) as i16
    })
}

fn knock() -> Vec<i16> {
    (0..4_800_u16)
        .zip(noise())
        .map(|(at, sample)| (f32::from(sample) / 2.0 * (-f32::from(at) / 1_200.0).exp()) as i16)
        .collect()
}

#[test]
fn short_words_are_whole_utterances() {
    for text in ["no", "yes", "six", "stop"] {
        let sound = Sound::from_text(text);
        let word = sound.samples();
        let is_audible = |sample: &i16| sample.unsigned_abs() > 200;
        let first = word.iter().position(is_audible).expect("a word");
        let last = word.iter().rposition(is_audible).expect("a word");
        let word = &word[first..last];

        let events = Call::quiet().with(2_000, word).events();

        let [
            (_, VoiceEvent::Began),
            (_, VoiceEvent::BargeIn),
            (ended, VoiceEvent::Ended(utterance)),
        ] = &events[..]
        else {
            panic!("{text}: {events:?}");
        };
        assert!(
            utterance
                .samples()
                .windows(word.len())
                .any(|part| part == word),
            "{text}"
        );
        assert!(
            utterance.samples().len() <= word.len() + 750 * PER_MS,
            "{text}"
        );
        assert!(!utterance.is_doubtful(), "{text}");
        assert!(
            *ended <= 2_000 + word.len() / PER_MS + 660,
            "{text}: {ended}"
        );
    }
}

#[test]
fn pause_separates_utterances() {
    let mut call = Call::quiet()
        .with(500, &vowel(300))
        .with(1_800, &vowel(300));
    assert_eq!(call.utterances().len(), 2);
    call.settings.pause = Duration::from_secs(2);
    assert_eq!(call.utterances().len(), 1);
}

#[test]
fn endless_speech_is_cut() {
    let mut call = Call::quiet().with(500, &vowel(6_500));
    call.settings.max_length = Duration::from_secs(1);
    let (ended, _) = call.utterances()[0];
    assert!((1_500..1_700).contains(&ended), "{ended}");
}

#[test]
fn knocks_and_keys_are_no_speech() {
    let mut key = vec![0; 100 * PER_MS];
    SignalTone::new(Signal::Key('5'), RATE).fill(&mut key);
    for call in [
        Call::quiet(),
        Call::prompted(),
        Call::prompted().with_echo(150, 2),
    ] {
        assert_eq!(
            call.with(700, &knock())
                .with(1_500, &key)
                .with(1_700, &key)
                .events(),
            []
        );
    }
}

#[test]
fn echo_is_no_speech() {
    for delay_ms in [0, 47, 210, 433, 720] {
        for divisor in [1, 3, 10, 32] {
            assert_eq!(
                Call::prompted().with_echo(delay_ms, divisor).events(),
                [],
                "{delay_ms} ms, 1/{divisor}"
            );
        }
    }
}

#[test]
fn echo_of_a_prompt_before_the_listening_is_no_speech() {
    let mut call = Call::prompted().with_echo(710, 1);
    let end_ms = call.prompt.len() / PER_MS;
    assert_eq!(call.events_from(end_ms), []);
    call.prompt = &[];
    assert_eq!(call.events_from(end_ms).len(), 3);
}

#[test]
fn echo_may_change_its_delay() {
    let mut call = Call::prompted().with_echo(130, 2);
    call.received[1_000 * PER_MS..].rotate_right(60 * PER_MS);
    assert_eq!(call.events(), []);
}

#[test]
fn echo_may_have_gaps() {
    let mut call = Call::prompted().with_echo(130, 1);
    for part in call.received[1_000 * PER_MS..].chunks_exact_mut(400 * PER_MS) {
        part[..260 * PER_MS].fill(0);
    }
    assert_eq!(call.events(), []);
}

#[test]
fn voice_interrupts_over_echo() {
    for delay_ms in [0, 210, 600] {
        for divisor in [1, 3, 32] {
            let events = Call::prompted()
                .with_echo(delay_ms, divisor)
                .with(1_500, &vowel(800))
                .events();
            assert!(
                matches!(events[..], [_, (1_500..=1_900, VoiceEvent::BargeIn), _]),
                "{delay_ms} ms, 1/{divisor}: {events:?}"
            );
        }
    }
}

#[test]
fn distant_voice_does_not_interrupt() {
    let mut speech = Sound::from_text("Are you going home now?")
        .samples()
        .to_vec();
    while speech
        .chunks(FRAME_LEN)
        .any(|frame| crate::level_below(frame) < 32)
    {
        for sample in &mut speech {
            *sample = (f32::from(*sample) * 0.9) as i16;
        }
    }
    assert_ne!(Call::quiet().with(500, &speech).events(), []);
    assert_eq!(Call::prompted().with(500, &speech).events(), []);
}

#[test]
fn min_voice_applies_only_during_a_prompt() {
    let interrupts = |mut call: Call, min_voice, millis| {
        call.settings.min_voice = Duration::from_millis(min_voice);
        call.with(1_000, &vowel(millis)).barge_in().is_some()
    };
    for (min_voice, too_short, enough) in [(200, 120, 240), (500, 400, 560), (800, 700, 860)] {
        assert!(
            interrupts(Call::prompted(), min_voice, enough),
            "{min_voice}"
        );
        assert!(
            !interrupts(Call::prompted(), min_voice, too_short),
            "{min_voice}"
        );
        assert!(
            interrupts(Call::quiet(), min_voice, too_short),
            "{min_voice}"
        );
    }
}

#[test]
fn word_that_is_too_short_to_interrupt_is_heard() {
    let mut call = Call::prompted().with(1_000, Sound::from_text("no").samples());
    call.settings.min_voice = Duration::from_millis(800);

    assert_eq!(call.barge_in(), None);
    assert_eq!(call.utterances().len(), 1);
}

#[test]
fn hum_is_heard_but_doubtful() {
    let utterances = Call::quiet().with(500, &vowel(500)).utterances();

    assert!(matches!(&utterances[..], [(_, hum)] if hum.is_doubtful()));
}

/// A soft "s".
fn hiss(millis: usize) -> Vec<i16> {
    noise()
        .map(|sample| sample / 40)
        .take(millis * PER_MS)
        .collect()
}

/// Asserts that `speech` interrupts a prompt within 400 ms, wherever it begins in a frame. Jitter buffers may add 100 ms.
fn assert_interrupts_in_time(speech: &[i16]) {
    for at_ms in (1_500..1_520).step_by(4) {
        let stopped = Call::prompted().with(at_ms, speech).barge_in();
        assert!(
            stopped.is_some_and(|stopped| stopped <= at_ms + 400),
            "from {at_ms} ms: {stopped:?}"
        );
    }
}

#[test]
fn short_words_interrupt() {
    for text in ["no", "yes", "wait", "stop"] {
        let sound = Sound::from_text(text);
        let word = sound
            .samples()
            .iter()
            .copied()
            .skip_while(|sample| sample.unsigned_abs() < 200);
        assert_interrupts_in_time(&Vec::from_iter(word));
    }
}

#[test]
fn consonants_before_the_vowel_count_towards_an_interruption() {
    assert_interrupts_in_time(&[hiss(140), vowel(100)].concat());
}
