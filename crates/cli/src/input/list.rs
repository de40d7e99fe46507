//! The one parser of options that take a list.
//!
//! A field of the type `Vec<List>` has one [`List`] for each use of its option. An empty value is refused, unless the option
//! gives it a meaning and uses [`List::parse_or_empty`]. An empty file is always refused.

use std::io;
use std::str::FromStr;

use serde::{Serialize, Serializer};
use tandem_model::list_entry::NONE;
use tandem_user_files::{read_text, read_text_file};

use super::list_text::split;

/// The entries of one use of an option: separated by commas or line breaks, as a JSON array, or in the file `@FILE`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct List<T = String>(Vec<T>);

impl<T: From<String>> FromStr for List<T> {
    type Err = String;

    fn from_str(value: &str) -> Result<Self, String> {
        Self::parse_or(value, "name at least one entry")
    }
}

impl<T: From<String>> List<T> {
    /// For a list that matches everything while it is empty. The node reads the entries `any` and `none`.
    pub(crate) fn parse_filter(value: &str) -> Result<Self, String> {
        Self::parse_or(
            value,
            "write any to match everything, or none to match nothing",
        )
    }

    /// For the numbers of a trunk. Those of an outbound trunk are caller IDs, and no filter.
    pub(crate) fn parse_trunk_numbers(value: &str) -> Result<Self, String> {
        Self::parse_or(
            value,
            "name at least one number; only an inbound trunk also takes any or none",
        )
    }

    /// For a list that grants only its entries. `none` is the list without any.
    pub(crate) fn parse_or_none(value: &str) -> Result<Self, String> {
        match value {
            NONE => Ok(Self(Vec::new())),
            _ => Self::parse_or(value, "write none to remove all entries"),
        }
    }

    /// `remedy` is that for an empty list.
    fn parse_or(value: &str, remedy: &str) -> Result<Self, String> {
        let text = match value.strip_prefix('@') {
            Some("-") => read_text(io::stdin()),
            Some(path) => read_text_file(path),
            None => read_text(value.as_bytes()),
        };
        let entries = split(&text.map_err(|error| format!("it cannot be read: {error}"))?)?;
        // An export that has failed, or an unset variable, must not become a list that matches everything.
        if entries.is_empty() {
            return Err(format!("the list is empty: {remedy}"));
        }
        Ok(Self(entries.into_iter().map(T::from).collect()))
    }

    /// Also accepts `""` and `[]`, as a list without entries.
    pub(crate) fn parse_or_empty(value: &str) -> Result<Self, String> {
        match value {
            "" | "[]" => Ok(Self(Vec::new())),
            _ => value.parse(),
        }
    }
}

/// The entries of all uses of an option.
pub(crate) fn entries<T: Clone>(uses: &[List<T>]) -> Vec<T> {
    uses.iter().flat_map(|list| &list.0).cloned().collect()
}

/// Like [`entries`], but `None` for an option that is not used, which leaves its field alone.
pub(crate) fn given<T: Clone>(uses: &[List<T>]) -> Option<Vec<T>> {
    (!uses.is_empty()).then(|| entries(uses))
}

/// Serializes the [`given`] entries.
pub(crate) fn list<S: Serializer>(uses: &[List], serializer: S) -> Result<S::Ok, S::Error> {
    given(uses).serialize(serializer)
}

/// Parses a list that is stored as one text with commas.
pub(crate) fn joined(value: &str) -> Result<String, String> {
    Ok(value.parse::<List>()?.0.join(","))
}

/// Like [`joined`], but also accepts `""`.
pub(crate) fn joined_or_empty(value: &str) -> Result<String, String> {
    Ok(List::<String>::parse_or_empty(value)?.0.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(value: &str) -> Result<Vec<String>, String> {
        value.parse::<List>().map(|list| list.0)
    }

    fn parse_file(content: &[u8]) -> Result<Vec<String>, String> {
        let file = tempfile::NamedTempFile::new().expect("created");
        std::fs::write(&file, content).expect("written");
        List::parse_or_empty(&format!("@{}", file.path().display())).map(|list| list.0)
    }

    #[test]
    fn saved_column_equals_clean_list() {
        for text in [
            "+49 171 3920011,0171 3920012",
            "+49 171 3920011\n0171 3920012\n",
            "+49 171 3920011\r\r0171 3920012\r",
            "\u{feff}+49 171 3920011\r\n\r\n0171 3920012\r\n",
            "\u{feff}\"+49 171 3920011\"\r\n\"\"\r\n\r\n\"0171 3920012\"\r\n",
            "\"+49 171 3920011\",\n,\n\u{feff}\"0171 3920012\u{a0}\" ,\n",
            r#"["+49 171 3920011", "0171 3920012"]"#,
        ] {
            for entries in [parse(text), parse_file(text.as_bytes())] {
                assert_eq!(entries.expect(text), ["+49 171 3920011", "0171 3920012"]);
            }
        }
    }

    #[test]
    fn nothing_is_guessed() {
        assert_eq!(parse("\"4,93E+11\"").expect("one"), ["4,93E+11"]);
        assert_eq!(parse("1; 2\t3").expect("one"), ["1; 2\t3"]);
        for text in ["1\r\n\"2\r\n3", "1\r\"2\";\"Ann\"", "1\n=\"2\""] {
            assert!(parse(text).expect_err(text).starts_with("line 2"));
        }
    }

    #[test]
    fn decimal_comma_is_no_separator() {
        let error = parse("493023125123,0\r\n").expect_err("decimals");
        assert!(error.contains("decimals"), "{error}");
        assert_eq!(parse("100,0").expect("extensions"), ["100", "0"]);
    }

    #[test]
    fn only_an_empty_value_can_mean_no_entries() {
        for value in ["", "[]"] {
            assert!(parse(value).is_err());
            assert_eq!(List::<String>::parse_or_empty(value), Ok(List(Vec::new())));
            assert!(parse_file(value.as_bytes()).is_err());
        }
        for text in [",", " ", "\u{feff}\r\n\"\"\r\n", "[\"\"]"] {
            assert!(List::<String>::parse_or_empty(text).is_err(), "{text:?}");
            assert!(parse_file(text.as_bytes()).is_err(), "{text:?}");
        }
    }

    #[test]
    fn file_in_utf16_is_refused() {
        let error = parse_file(b"1\x000\x001\x00").expect_err("not UTF-8");
        assert!(error.ends_with("save it as UTF-8"), "{error}");
    }
}
