//! Language tags (RFC 5646).

use std::fmt;
use std::str::FromStr;

/// The length that RFC 5646 §4.4.1 asks implementations to support.
const MAX_TAG_LEN: usize = 35;

/// A language, perhaps with its region, such as `de` or `en-GB`. Case does not matter.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Language(Box<str>);

/// A text that is not a language tag.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("write a language such as \"de\" or \"en-GB\"")]
pub struct InvalidLanguage;

impl Language {
    /// Twilio's default.
    pub(crate) fn us_english() -> Self {
        Self("en-us".into())
    }

    /// Whether both are one language, in whichever region.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.primary() == other.primary()
    }

    pub(crate) fn is_english(&self) -> bool {
        self.primary() == "en"
    }

    /// Whether English is read as in the United States: the month comes first, and `#` is "pound".
    pub(crate) fn is_american(&self) -> bool {
        matches!(&*self.0, "en" | "en-us" | "en-ca")
    }

    pub(crate) fn has_region(&self) -> bool {
        self.0.contains('-')
    }

    fn primary(&self) -> &str {
        // Twilio's voices use both codes of these languages.
        match self.0.split('-').next().unwrap_or_default() {
            "arb" => "ar",
            "cmn" => "zh",
            "nb" => "no",
            code => code,
        }
    }
}

impl FromStr for Language {
    type Err = InvalidLanguage;

    fn from_str(text: &str) -> Result<Self, InvalidLanguage> {
        let language = Self(text.to_ascii_lowercase().replace('_', "-").into());
        let primary = language.primary();
        let is_subtag = |subtag: &str| {
            !subtag.is_empty() && subtag.bytes().all(|byte| byte.is_ascii_alphanumeric())
        };
        let is_valid = text.len() <= MAX_TAG_LEN
            && matches!(primary.len(), 2 | 3)
            && primary.bytes().all(|byte| byte.is_ascii_alphabetic())
            && language.0.split('-').all(is_subtag);
        is_valid.then_some(language).ok_or(InvalidLanguage)
    }
}

impl fmt::Display for Language {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}
