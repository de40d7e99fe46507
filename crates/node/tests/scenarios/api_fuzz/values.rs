//! Extreme values.

use rand::Rng as _;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, IteratorRandom as _};
use tandem_model::attribute;

use super::corpus::CORPUS;
use super::encoding::Assignment;
use super::endpoint::{Field, FieldKind};

/// The ends of the integer types, the seconds at which nanoseconds and timestamps overflow, and the usual maximums.
const NUMBERS: &str = "0 1 2 60 600 1000 65535 65536 86400 999999999 2147483647 4294967295 9223372036 18446744074 \
    253402300800 315576000000 9223372036854775 9223372036854775807 18446744073709551615 340282366920938463463374607431768211456 \
    -1 -2147483648 -9223372036854775808 0.5 1e-300 1e300 NaN inf";
/// Characters of one to four bytes, and those that end a line, a string or a URI.
const CHARACTERS: &str = "a9w,.*#+é€𝄞İ \0\r\n\"\\%<>{@:;/";
/// Around the usual limits of names, datagrams and metadata.
const LENGTHS: [usize; 9] = [1, 31, 64, 128, 255, 256, 1_500, 4_096, 66_000];
const LIST_LENGTHS: [usize; 4] = [0, 2, 100, 3_000];

pub(super) fn assignment(field: &Field, random: &mut StdRng) -> Assignment {
    let value = match &field.kind {
        FieldKind::Number => number(random),
        FieldKind::Flag => random.random::<bool>().to_string(),
        FieldKind::Choice(choices) => choices.choose(random).cloned().unwrap_or_default(),
        FieldKind::Text if field.path == "Twiml" => twiml(random),
        FieldKind::Text => text(random),
        FieldKind::Map if field.path.ends_with("attributes") => attribute(random),
        FieldKind::Map => format!("X-{}={}", text(random), text(random)),
    };
    let mut assignment = Assignment::new(&field.path, &value);
    // Long lists of long texts would only exceed the size of a body.
    if value.len() < 100 && random.random_ratio(1, 8) {
        assignment.copies = *LIST_LENGTHS.choose(random).expect("a length");
    }
    assignment
}

fn number(random: &mut StdRng) -> String {
    let number = NUMBERS.split_whitespace().choose(random);
    number.expect("a number").to_owned()
}

fn text(random: &mut StdRng) -> String {
    let word = CORPUS.words.choose(random).expect("a word");
    match random.random_range(0..8) {
        0 => number(random),
        1 => repeated_character(random),
        2 => format!("{word}{}", repeated_character(random)),
        3 => format!(
            "${}",
            CORPUS.objects.keys().choose(random).expect("an object")
        ),
        _ => word.replace('#', &number(random)),
    }
}

fn repeated_character(random: &mut StdRng) -> String {
    let character = CHARACTERS.chars().choose(random).expect("a character");
    String::from(character).repeat(*LENGTHS.choose(random).expect("a length"))
}

fn attribute(random: &mut StdRng) -> String {
    if random.random_ratio(1, 4) {
        return format!("{}={}", attribute::VOICE_TWIML, twiml(random));
    }
    let definition = attribute::ALL.choose(random).expect("an attribute");
    let completions = definition.completions();
    let start = completions.choose(random).expect("a completion");
    match start.split_once('=') {
        Some((_, "")) => format!("{start}{}", text(random)),
        Some(_) => start.clone(),
        None => format!("{start}name={}", text(random)),
    }
}

fn twiml(random: &mut StdRng) -> String {
    let verb = CORPUS.verbs.choose(random).expect("a verb");
    let verb = verb.replace('#', &number(random));
    format!("<Response>{verb}<Pause length='60'/></Response>")
}
