use super::*;
use crate::Sound;
use crate::tone::Sine;

const RATE: u32 = Sound::RATE;
const FRAME_LEN: usize = RATE as usize / 50;
const GREETING: &str =
    "You have reached the mailbox of this number. Please leave a message after the tone.";

fn speech(text: &str) -> Vec<i16> {
    let samples = Sound::from_text(text).samples().to_vec();
    let end = samples
        .iter()
        .rposition(|sample| sample.unsigned_abs() > 500);
    samples[..end.expect("audible")].to_vec()
}

fn silence(millis: usize) -> Vec<i16> {
    vec![0; millis * FRAME_LEN / 20]
}

fn tone(hertz: f32, millis: usize) -> Vec<i16> {
    let mut samples = silence(millis);
    Sine::new(hertz, RATE, 6_000).fill(&mut samples);
    samples
}

/// The result with its time, on a line with noise at about -45 dBov that begins after 100 ms.
fn detect(mode: &str, parts: &[Vec<i16>]) -> (AnsweredBy, Duration) {
    let mut seed = 1_u32;
    let noisy = parts
        .concat()
        .into_iter()
        .chain(silence(40_000))
        .map(|sample| {
            seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            sample.saturating_add((seed >> 16) as i16 / 100)
        });
    let line = Vec::from_iter(silence(100).into_iter().chain(noisy));
    let mut detector = MachineDetector::new(MachineDetection::of_twilio_mode(mode).expect("known"));
    let result = line
        .chunks_exact(FRAME_LEN)
        .find_map(|frame| detector.detect(frame.into()));
    (result.expect("decided"), detector.elapsed - FRAME * 5)
}

fn length(samples: &[i16]) -> Duration {
    Duration::from_secs(samples.len() as u64) / RATE
}

#[test]
fn person_is_known_soon_after_a_word() {
    let word = speech("Hello?");
    let end = Duration::from_millis(500) + length(&word);

    let (result, at) = detect("DetectMessageEnd", &[silence(500), word]);

    assert_eq!(result, AnsweredBy::Human);
    assert!((1_000..1_400).contains(&(at - end).as_millis()), "{at:?}");
}

#[test]
fn machine_is_known_during_its_greeting() {
    let (result, at) = detect("Enable", &[silence(500), speech(GREETING)]);

    assert_eq!(result, AnsweredBy::MachineStart);
    assert!((2_900..3_500).contains(&at.as_millis()), "{at:?}");
}

#[test]
fn ends_of_greetings() {
    let end = |parts: &[Vec<i16>]| detect("DetectMessageEnd", &[silence(200), parts.concat()]).0;
    let greeting = || speech(GREETING);

    assert_eq!(
        end(&[greeting(), silence(1_500), tone(1_100.0, 500)]),
        AnsweredBy::MachineEndBeep
    );
    assert_eq!(
        end(&[speech("Hi."), silence(300), tone(1_000.0, 400)]),
        AnsweredBy::MachineEndBeep
    );
    assert_eq!(end(&[greeting()]), AnsweredBy::MachineEndSilence);
    assert_eq!(end(&[greeting().repeat(9)]), AnsweredBy::MachineEndOther);
}

#[test]
fn tones_of_faxes_and_carriers() {
    let information = [tone(913.8, 274), tone(1_370.6, 274), tone(1_776.7, 380)];

    assert_eq!(detect("Enable", &[tone(2_100.0, 3_000)]).0, AnsweredBy::Fax);
    assert_eq!(detect("Enable", &[tone(1_100.0, 500)]).0, AnsweredBy::Fax);
    assert_eq!(detect("Enable", &information).0, AnsweredBy::MachineStart);
    assert_eq!(
        detect("DetectMessageEnd", &information).0,
        AnsweredBy::MachineEndOther
    );
}

/// About 12 s of a call progress tone. `cadence` has the milliseconds of its sound and its silence in turn.
fn ringing(frequencies: &[f32], cadence: &[usize]) -> Vec<i16> {
    let burst = |millis| {
        let sines = Vec::from_iter(frequencies.iter().map(|hertz| tone(*hertz, millis)));
        (0..sines[0].len()).map(move |at| sines.iter().map(|sine| sine[at] / 2).sum())
    };
    let period = Vec::from_iter(
        cadence
            .chunks(2)
            .flat_map(|times| burst(times[0]).chain(silence(times[1]))),
    );
    period.repeat(12 * RATE as usize / period.len())
}

#[test]
fn greeting_after_call_progress_tones_decides() {
    let tones = [
        ("North America", ringing(&[440.0, 480.0], &[2_000, 4_000])),
        ("North America, busy", ringing(&[480.0, 620.0], &[500, 500])),
        ("Britain", ringing(&[400.0, 450.0], &[400, 200, 400, 2_000])),
        ("Europe", ringing(&[425.0], &[1_000, 4_000])),
        (
            "France, in mid-ring",
            ringing(&[440.0], &[1_500, 3_500]).split_off(RATE as usize),
        ),
        (
            "Japan",
            ringing(&[384.0, 400.0, 400.0, 416.0], &[1_000, 2_000]),
        ),
    ];
    let followers = [
        (silence(0), AnsweredBy::Unknown),
        (speech("Hello?"), AnsweredBy::Human),
        (speech(GREETING), AnsweredBy::MachineStart),
    ];
    for (name, tone) in tones {
        for (follower, expected) in &followers {
            let (result, at) = detect("Enable", &[tone.clone(), silence(1_500), follower.clone()]);
            assert_eq!(result, *expected, "{name}");
            assert!(at > length(&tone), "{name}: {at:?}");
        }
    }
}

#[test]
fn announcement_before_the_ringing_is_no_greeting() {
    for announcement in [
        "Please hold.",
        "Please hold while we try to connect you to this person.",
    ] {
        let ringback = ringing(&[425.0], &[1_000, 4_000]);
        let parts = [
            speech(announcement),
            silence(500),
            ringback,
            speech("Hello?"),
        ];

        let (result, at) = detect("DetectMessageEnd", &parts);

        assert_eq!(result, AnsweredBy::Human, "{announcement}");
        assert!(at > length(&parts.concat()), "{announcement}: {at:?}");
    }
}

#[test]
fn machine_stays_one_after_a_low_beep() {
    let end = |parts: &[Vec<i16>]| detect("DetectMessageEnd", parts).0;

    for (hertz, expected) in [
        (440.0, AnsweredBy::MachineEndSilence),
        (500.0, AnsweredBy::MachineEndBeep),
    ] {
        assert_eq!(
            end(&[speech(GREETING), silence(300), tone(hertz, 1_000)]),
            expected
        );
    }
    assert_eq!(
        end(&[ringing(&[425.0], &[1_000, 4_000]), tone(1_000.0, 400)]),
        AnsweredBy::MachineEndBeep
    );
}

#[test]
fn soft_mailbox_is_heard_until_its_beep() {
    let mailbox = [speech(GREETING).repeat(2), silence(500), tone(1_000.0, 400)].concat();
    let soft = Vec::from_iter(
        mailbox
            .iter()
            .map(|sample| sample / 10)
            .chain(silence(3_000)),
    );
    let settings = MachineDetection::of_twilio_mode("DetectMessageEnd").expect("known");
    let mut detector = MachineDetector::new(settings);

    let result = soft
        .chunks_exact(FRAME_LEN)
        .find_map(|frame| detector.detect(frame.into()));

    assert_eq!(result, Some(AnsweredBy::MachineEndBeep));
}

#[test]
fn noise_and_a_click_are_unknown() {
    let (result, at) = detect("Enable", &[silence(900), tone(300.0, 100)]);

    assert_eq!((result, at.as_millis()), (AnsweredBy::Unknown, 4_900));
}
