//! Explains a syntax error whose cause the user cannot see.

/// The cause and the remedy.
pub const NO_BREAK_SPACE: &str = "this line has a no-break space, as in text copied from a web page: type a plain space in its place";

/// The offset of the first no-break space that stands where YAML, JSON or TOML expect a plain one.
#[must_use]
pub fn find_no_break_space(text: &str) -> Option<usize> {
    text.match_indices(['\u{a0}', '\u{202f}'])
        .find(|(at, space)| {
            let before = text[..*at].trim_end_matches(' ');
            before.is_empty()
                || before.ends_with(['\n', ':', '=', '-', ','])
                || text[at + space.len()..].starts_with('=')
        })
        .map(|(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_spaces_of_the_syntax_count() {
        assert_eq!(find_no_break_space("a:\u{a0}1"), Some(2));
        assert_eq!(find_no_break_space("a:\n \u{a0}b: 1"), Some(4));
        assert_eq!(find_no_break_space("a\u{a0}= 1"), Some(1));
        assert_eq!(find_no_break_space("a: front\u{a0}desk"), None);
    }
}
