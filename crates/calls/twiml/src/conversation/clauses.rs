//! Joins the tokens of a language model, and cuts the text into clauses that can be spoken one by one.

use std::fmt;

/// The longest clause, in bytes. A text without punctuation is cut between its words.
const MAX_LEN: usize = 400;
/// The least text before a comma that ends a clause, in bytes. A voice gives each clause a melody of its own, so short ones sound
/// chopped.
const MIN_LEN_AT_COMMA: usize = 60;
/// These end a sentence if white space follows.
const SENTENCE_MARKS: &str = ".!?…;؟۔।";
/// These end a sentence in scripts without spaces.
const WIDE_SENTENCE_MARKS: &str = "。！？；";
/// These may follow the mark, and belong to its sentence.
const CLOSING_MARKS: &str = "\"')]*»”’」』）";
/// The SSML elements that change how their content is read, so that it must stay in one clause.
const WHOLE_ELEMENTS: [&str; 7] = [
    "prosody", "emphasis", "say-as", "sub", "phoneme", "lang", "voice",
];
/// Words whose full stop rarely ends a sentence, in lower case.
const ABBREVIATIONS: &str = "mr mrs ms dr prof st jr sr sra mme mt vs etc inc ltd co ave blvd rd apt dept approx ext tel \
    nr ca bzw ggf inkl usw str hr fr jan feb mar apr jun jul aug sep sept oct nov dec";

/// A piece of a reply. It may be empty, or end within a word. `Debug` hides it.
///
/// A token that is longer than a clause is cut when it is made, by the task that reads it. The SIP thread then scans only
/// its two ends.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Token {
    text: Box<str>,
    /// The ends of its whole clauses, in bytes. Empty for a short token.
    clause_ends: Box<[usize]>,
}

/// The text that is not yet a whole clause. The clauses, with their white space, add up to the tokens.
#[derive(Default)]
pub(crate) struct Clauses {
    rest: String,
}

/// The position of a scan within SSML.
#[derive(Default)]
struct Markup {
    /// The index of the `<` whose tag is being read.
    tag_start: Option<usize>,
    /// The number of open [`WHOLE_ELEMENTS`].
    depth: usize,
}

impl Token {
    pub(crate) fn new(text: &str) -> Self {
        let mut token = Self {
            text: text.into(),
            clause_ends: Box::default(),
        };
        if text.len() > MAX_LEN {
            token.clause_ends = clause_ends(text).collect();
        }
        token
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.text
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Token").finish_non_exhaustive()
    }
}

impl Clauses {
    /// Returns the clauses that this token completes.
    pub(crate) fn push(&mut self, token: &Token) -> Vec<String> {
        let Token { text, clause_ends } = token;
        let (Some(&first), Some(&last)) = (clause_ends.first(), clause_ends.last()) else {
            return self.scan(text);
        };
        // The token's first clause continues the rest of earlier tokens, so the two are cut together.
        let mut clauses = self.scan(&text[..first]);
        clauses.push(self.take_rest());
        clauses.extend(
            clause_ends
                .windows(2)
                .map(|ends| text[ends[0]..ends[1]].to_owned()),
        );
        self.rest.push_str(&text[last..]);
        clauses
    }

    fn scan(&mut self, text: &str) -> Vec<String> {
        self.rest.push_str(text);
        let mut clauses = Vec::new();
        let mut start = 0;
        for end in clause_ends(&self.rest) {
            clauses.push(self.rest[start..end].to_owned());
            start = end;
        }
        self.rest.drain(..start);
        clauses
    }

    pub(crate) fn take_rest(&mut self) -> String {
        std::mem::take(&mut self.rest)
    }

    pub(crate) fn is_blank(&self) -> bool {
        is_blank(&self.rest)
    }

    /// Whether the rest would be a sentence if no token followed.
    pub(crate) fn is_sentence(&self) -> bool {
        let text = self.rest.trim_end();
        text.ends_with(|mark| SENTENCE_MARKS.contains(mark) || WIDE_SENTENCE_MARKS.contains(mark))
    }

    /// Whether the rest ends within a tag, or within an element that must stay whole.
    pub(crate) fn is_within_markup(&self) -> bool {
        let mut markup = Markup::default();
        for (index, letter) in self.rest.char_indices() {
            markup.read(&self.rest, index, letter);
        }
        markup.is_open()
    }
}

impl Markup {
    fn read(&mut self, text: &str, index: usize, letter: char) {
        if letter == '<' {
            // The sign in "a < b" begins no tag.
            let next = text[index + 1..].chars().next();
            let is_tag = next.is_none_or(|next| next == '/' || next.is_ascii_alphabetic());
            self.tag_start = is_tag.then_some(index);
        } else if letter == '>'
            && let Some(start) = self.tag_start.take()
        {
            self.read_tag(&text[start + 1..index]);
        }
    }

    fn read_tag(&mut self, tag: &str) {
        let name = tag.trim_start_matches('/').split_whitespace().next();
        if tag.ends_with('/') || !WHOLE_ELEMENTS.contains(&name.unwrap_or_default()) {
            return;
        }
        if tag.starts_with('/') {
            self.depth = self.depth.saturating_sub(1);
        } else {
            self.depth += 1;
        }
    }

    fn is_open(&self) -> bool {
        self.tag_start.is_some() || self.depth > 0
    }
}

/// Whether a text has nothing to speak.
pub(crate) fn is_blank(text: &str) -> bool {
    text.chars()
        .all(|letter| letter.is_whitespace() || is_mark(letter))
}

/// The first `share` (0 to 1) of a clause, without the word that it would cut.
pub(crate) fn beginning(clause: &str, share: f32) -> &str {
    let end = clause.floor_char_boundary((clause.len() as f32 * share) as usize);
    let (head, tail) = clause.split_at(end);
    if tail.starts_with(is_in_word) {
        head.trim_end_matches(is_in_word)
    } else {
        head
    }
}

/// Scripts from U+2E80 on, such as Chinese and Japanese, can be cut after any character.
fn is_in_word(letter: char) -> bool {
    letter.is_alphanumeric() && letter < '\u{2e80}'
}

fn is_mark(letter: char) -> bool {
    // Most letters are settled without a search.
    !letter.is_ascii_alphanumeric()
        && letter != ' '
        && [SENTENCE_MARKS, WIDE_SENTENCE_MARKS, CLOSING_MARKS]
            .iter()
            .any(|marks| marks.contains(letter))
}

/// The end of each whole clause, in bytes.
fn clause_ends(text: &str) -> impl Iterator<Item = usize> {
    std::iter::successors(first_clause_len(text), |end| {
        Some(end + first_clause_len(&text[*end..])?)
    })
}

/// `None` if the text has no whole clause yet. Never zero.
fn first_clause_len(text: &str) -> Option<usize> {
    let mut markup = Markup::default();
    let mut last_space = None;
    let mut has_content = false;
    for (index, letter) in text.char_indices() {
        if index >= MAX_LEN {
            return Some(last_space.unwrap_or(index));
        }
        if has_content && !markup.is_open() && !is_mark(letter) {
            let (before, after) = text.split_at(index);
            if is_boundary(before, after) {
                return Some(index);
            }
            if letter.is_whitespace() {
                last_space = Some(index);
            }
        }
        has_content |= letter.is_alphanumeric();
        markup.read(text, index, letter);
    }
    None
}

fn is_boundary(before: &str, after: &str) -> bool {
    let before = before.trim_end_matches(|mark| CLOSING_MARKS.contains(mark));
    let Some(mark) = before.chars().next_back() else {
        return false;
    };
    let stem = &before[..before.len() - mark.len_utf8()];
    if after.starts_with('\n') || WIDE_SENTENCE_MARKS.contains(mark) {
        return true;
    }
    // A comma after a digit may be part of a date, as in "May 5, 2027".
    let may_end_at_comma = stem.len() >= MIN_LEN_AT_COMMA && !stem.ends_with(char::is_numeric);
    match mark {
        '，' | '、' => may_end_at_comma,
        _ if !after.starts_with(char::is_whitespace) => false,
        // A semicolon also ends an entity, such as `&amp;`.
        ',' | ':' | ';' | '،' => may_end_at_comma,
        '.' => is_full_stop(stem, after),
        _ => SENTENCE_MARKS.contains(mark),
    }
}

/// Whether the dot between these texts ends a sentence. In doubt it does not, because a missed end only makes a clause longer.
fn is_full_stop(stem: &str, after: &str) -> bool {
    let word = stem
        .rsplit([' ', '\n', '(', '"', '>'])
        .next()
        .unwrap_or_default();
    if word.eq_ignore_ascii_case("no") {
        return after.trim_start().starts_with(char::is_alphabetic);
    }
    // As in "3. Mai", or in a numbered list.
    let is_ordinal =
        (1..=2).contains(&word.len()) && word.bytes().all(|digit| digit.is_ascii_digit());
    // As in "J. Smith" or "p.m.".
    let is_initials = word
        .split('.')
        .all(|part| part.parse::<char>().is_ok_and(char::is_alphabetic));
    !(is_ordinal || is_initials || is_abbreviation(word))
}

fn is_abbreviation(word: &str) -> bool {
    ABBREVIATIONS
        .split(' ')
        .any(|known| known.eq_ignore_ascii_case(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut<'a>(tokens: impl IntoIterator<Item = &'a str>) -> String {
        let mut clauses = Clauses::default();
        let mut all = Vec::from_iter(
            tokens
                .into_iter()
                .flat_map(|token| clauses.push(&Token::new(token))),
        );
        all.push(clauses.take_rest());
        all.join("|")
    }

    #[test]
    fn boundaries_do_not_depend_on_tokens() {
        for expected in [
            "Hello, Ann!| How are you?| Fine.",
            "It costs $1,234.50.| See example.com at 10:30.| Bye",
            "Dr. J. Smith comes at 5 p.m. today.| No.| Take No. 5",
            "Am 3. Mai, z. B. um acht.| Gut",
            "She said \"Go.\"| Well...| Two things:|\n\n1. Tea|\n2. Milk",
            "こんにちは。|「元気ですか？」|はい",
            "Hi.| <sub alias=\"One. Two\">Foo. Bar</sub> waits<break time=\"0.5s\"/> here.| Bye",
            "Tom &amp; Ann know that 1 < 200.| Yes",
            "If you would like to hear the opening hours of our shop on May 5, 2027 again,| say so",
        ] {
            let text = expected.replace('|', "");
            assert_eq!(cut([text.as_str()]), expected);
            assert_eq!(cut(text.split_inclusive(|_| true)), expected);
        }
    }

    #[test]
    fn text_without_punctuation_is_bounded() {
        for unit in ["word ", "語", "<sub ", " "] {
            let text = unit.repeat(1_000);
            let clauses = cut([text.as_str()]);
            assert!(clauses.split('|').all(|clause| clause.len() < MAX_LEN + 4));
            assert_eq!(clauses.replace('|', ""), text);
        }
    }

    #[test]
    fn long_token_is_cut_ahead() {
        let text = "ment. ".to_owned() + &"Hello, Dr. Ann! ".repeat(100) + "By";

        assert_eq!(Token::new(&text).clause_ends.len(), 101);
        assert_eq!(
            cut(["One mo", &text, "e"]),
            "One moment.|".to_owned() + &" Hello, Dr. Ann!|".repeat(100) + " Bye"
        );
    }

    #[test]
    fn beginning_has_whole_words() {
        assert_eq!(beginning("One moment please.", 0.7), "One moment ");
        assert_eq!(beginning("One moment please.", 1.0), "One moment please.");
        assert_eq!(beginning("少々お待ち", 0.5), "少々");
    }
}
