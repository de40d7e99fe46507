use std::time::Duration;

use tandem_model::ReasonCode::{self, SsmlIgnored, TextNotSpoken, VoiceMissing};

use crate::{Phrase, SpokenText, VoiceName, Voices};

fn markup(text: &str) -> SpokenText {
    SpokenText::from_markup(text, None, None)
}

fn in_language(language: &str, text: &str) -> SpokenText {
    SpokenText::from_markup(text, Some(language), None)
}

fn table() -> Voices<&'static str> {
    let mut voices = Voices::new(Some("default"), None);
    voices.add(None, Some(VoiceName::new("Polly.Hans")), "hans");
    voices.add("de".parse().ok(), None, "german");
    voices.add("en-GB".parse().ok(), None, "british");
    voices.add("fr-FR".parse().ok(), None, "french");
    voices.add(None, Some(VoiceName::new("woman")), "woman");
    voices.add("it".parse().ok(), Some(VoiceName::new("alice")), "italian");
    voices
}

/// The input of the voices, with a bar between phrases.
fn words(voices: &Voices<&str>, text: &SpokenText) -> String {
    let phrases = text
        .phrases()
        .into_iter()
        .map(|phrase| voices.choose(phrase).1.text().to_owned());
    Vec::from_iter(phrases).join("|")
}

fn speakers(text: &SpokenText) -> Vec<&'static str> {
    let voices = table();
    text.phrases()
        .into_iter()
        .filter_map(|phrase| voices.choose(phrase).0.copied())
        .collect()
}

fn notices(voices: &Voices<&str>, text: &SpokenText) -> Vec<ReasonCode> {
    voices.notices(text).into_iter().collect()
}

#[track_caller]
fn assert_readings(cases: &[(&str, &str)]) {
    let built_in = Voices::default();
    for (written, spoken) in cases {
        assert_eq!(words(&built_in, &markup(written)), *spoken);
        assert_eq!(notices(&built_in, &markup(written)), [], "{written}");
    }
}

#[test]
fn amounts_of_money() {
    assert_readings(&[
        ("It costs €20.", "It costs 20 euros."),
        ("£1.01", "1 pound and 1 penny"),
        ("$1984.5", "1,984 dollars and 50 cents"),
        ("$.99", "99 cents"),
        ("1.234,50 €", "1,234 euros and 50 cents"),
        ("€1 200/month", "1,200 euros per month"),
        ("CHF 20 EUR 5", "20 Swiss francs 5 euros"),
        ("20 € 5 times", "20 euros 5 times"),
        ("EUR 3.00", "3 euros"),
        ("-¥500", "minus 500 yen"),
        ("€2.5 million", "2.5 million euros"),
        ("$10-20", "10 dollars to 20 dollars"),
        ("take 2 €5 tickets", "take 2 5 euros tickets"),
        ("€1.799", "1.799 euros"),
        ("in €", "in euros"),
    ]);
}

#[test]
fn dates_and_times() {
    assert_readings(&[
        ("2027-03-04T14:30:00Z", "March 4th, 2027 at 2:30 PM UTC"),
        ("3/4/2027", "March 4th, 2027"),
        ("13/4/27", "April 13th, 27"),
        ("3.4.2027", "April 3rd, 2027"),
        ("Sept. 22", "September 22nd"),
        ("09:00-17:00", "9 o'clock to 5 PM"),
        ("9am", "9 AM"),
        ("version 1.2.27", "version 1.2.27"),
        ("2027-02-30", "2027-02-30"),
    ]);
    assert_eq!(
        words(&table(), &in_language("en-GB", "3/4/2027")),
        "3rd of April, 2027"
    );
}

#[test]
fn phone_numbers() {
    assert_readings(&[
        ("+14155550122.", "+ 1, 4 1 5, 5 5 5, 0 1 2 2."),
        ("(415) 555-0122", "4 1 5, 5 5 5, 0 1 2 2"),
        ("Call 911 or 555-0122", "Call 9 1 1 or 5 5 5, 0 1 2 2"),
        ("4155550122", "4 1 5, 5 5 5, 0 1 2 2"),
        ("020 7946 0018", "0 2 0, 7 9 4 6, 0 0 1 8"),
        ("Press 1 for 12345", "Press 1 for 12345"),
    ]);
}

#[test]
fn symbols_accents_and_punctuation() {
    assert_readings(&[
        (
            "José Müller’s “café” — open…",
            "Jose Muller's \"cafe\", open...",
        ),
        ("Press * or #", "Press star or pound"),
        ("**Order** #12", "Order number 12"),
        ("R&D: 1 < 2", "R and D: 1 less than 2"),
        ("-5 °C", "minus 5 degrees Celsius"),
        ("jo.b@example.com.", "jo dot b at example dot com."),
    ]);
}

#[test]
fn every_kind_of_say_as() {
    for (attributes, written, spoken) in [
        ("'spell-out'", "a-1", "A, dash, 1"),
        ("'digits'", "12-34", "1 2, 3 4"),
        ("'telephone'", "5550122", "5 5 5, 0 1 2 2"),
        ("'cardinal'", "1984", "1,984"),
        ("'ordinal'", "112", "112th"),
        ("'fraction'", "1+3/4", "1 and 3 quarters"),
        ("'unit'", "1m", "1 meter"),
        ("'currency'", "£5", "5 pounds"),
        ("'date' format='dmy'", "3/4/2027", "April 3rd, 2027"),
        ("'date' format='yyyymmdd'", "????0922", "September 22nd"),
        ("'date'", "2027-03", "March 2027"),
        ("'time'", "1'21\"", "1 minute and 21 seconds"),
        ("'address'", "5 Oak Ave., 94105", "5 Oak Avenue, 9 4 1 0 5"),
        ("'expletive'", "darn", ""),
    ] {
        let text = format!("<say-as interpret-as={attributes}>{written}</say-as>");
        assert_readings(&[(&text, spoken)]);
    }
}

#[test]
fn other_languages_get_no_english_words() {
    let text = "20 € am 3.4.2027 um 14:30, <say-as interpret-as='digits'>12</say-as>.";
    for text in [in_language("de-DE", text), markup(text)] {
        assert_eq!(words(&table(), &text), "20 € am 3.4.2027 um 14:30, 1 2.");
    }
}

#[test]
fn breaks_add_up_and_boundaries_merge() {
    let text = markup(
        "<p><s>A</s><s><sub alias='B'>x</sub></s></p>C<break time='1.5s' strength='weak'><break time='20ms'/>D",
    );

    let pauses = Vec::from_iter(text.phrases().into_iter().map(Phrase::pause));

    assert_eq!(words(&table(), &text), "A|B|C||D");
    assert_eq!(pauses, [400, 800, 1_500, 20, 0].map(Duration::from_millis));
}

#[test]
fn language_outranks_name_and_region() {
    for (language, name, expected) in [
        (None, None, "default"),
        (None, Some("alice"), "default"),
        (None, Some("woman"), "woman"),
        (Some("de-AT"), Some("woman"), "german"),
        (None, Some("Polly.Vicki-Neural"), "german"),
        (Some("de-DE"), Some("Hans"), "hans"),
        (None, Some("Google.fr-CA-Wavenet-A"), "french"),
        (None, Some("Polly.Léa"), "french"),
        (Some("en-gb"), None, "british"),
        (Some("en-AU"), None, "default"),
        (Some("it-IT"), None, "italian"),
    ] {
        let text = SpokenText::from_markup("A", language, name);
        assert_eq!(speakers(&text), [expected], "{language:?} {name:?}");
        assert_eq!(notices(&table(), &text), []);
    }
    assert_eq!(
        speakers(&markup("Or <lang xml:lang='de'>zwei</lang>.")),
        ["default", "german"]
    );
}

#[test]
fn each_loss_has_a_notice() {
    let built_in = Voices::default();
    let russian = in_language("ru-RU", "Привет");

    assert_eq!(notices(&built_in, &russian), [VoiceMissing, TextNotSpoken]);
    assert_eq!(notices(&built_in, &markup("Hello 田中")), [TextNotSpoken]);
    assert_eq!(
        notices(&built_in, &in_language("de", "Drücken")),
        [VoiceMissing]
    );
    assert_eq!(notices(&table(), &markup("Привет")), [VoiceMissing]);
    assert_eq!(notices(&table(), &russian), [VoiceMissing]);
    assert_eq!(notices(&table().with_multilingual(true), &russian), []);
    for text in [
        "<phoneme ph='a'>A</phoneme>",
        "<prosody pitch='high'>A</prosody>",
        "A<break time='11s'/>",
        "<say-as interpret-as='ordinal'>A</say-as>",
    ] {
        assert_eq!(words(&built_in, &markup(text)), "A");
        assert_eq!(notices(&built_in, &markup(text)), [SsmlIgnored]);
    }
}

#[test]
fn parts_are_bounded_and_keep_their_voice() {
    let text = in_language("de", &("Wört ".repeat(200) + &"a<break/>".repeat(20)));

    let parts = text.parts();

    assert_eq!(
        String::from_iter(parts.iter().map(SpokenText::to_plain)),
        text.to_plain()
    );
    for part in parts {
        assert!(part.to_plain().len() <= 400 && part.phrases().len() <= 4);
        assert_eq!(speakers(&part)[0], "german");
    }
}

#[test]
fn debug_hides_the_words() {
    assert!(!format!("{:?}", markup("sesame")).contains("sesame"));
}
