//! The element `<say-as>`.

use crate::english::{self, dates, numbers};
use crate::{Language, spelling};

/// The values of `interpret-as` at Amazon and Google. The first name of each interpretation is the one that is saved.
const NAMES: &[(&str, Interpretation)] = &[
    ("characters", Interpretation::Characters),
    ("character", Interpretation::Characters),
    ("spell-out", Interpretation::Characters),
    ("verbatim", Interpretation::Characters),
    ("digits", Interpretation::Digits),
    ("telephone", Interpretation::Telephone),
    ("cardinal", Interpretation::Cardinal),
    ("number", Interpretation::Cardinal),
    ("ordinal", Interpretation::Ordinal),
    ("fraction", Interpretation::Fraction),
    ("unit", Interpretation::Quantity),
    ("currency", Interpretation::Quantity),
    ("date", Interpretation::Date),
    ("time", Interpretation::Time),
    ("address", Interpretation::Address),
    ("expletive", Interpretation::Expletive),
    ("bleep", Interpretation::Expletive),
];

#[derive(Clone, PartialEq, Eq, Default)]
pub(crate) struct SayAs {
    pub(crate) interpretation: Interpretation,
    /// The order of a date's fields, such as `dmy`.
    pub(crate) format: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Interpretation {
    #[default]
    Plain,
    Characters,
    Digits,
    Telephone,
    Cardinal,
    Ordinal,
    Fraction,
    Quantity,
    Date,
    Time,
    Address,
    Expletive,
}

impl Interpretation {
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        NAMES
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, interpretation)| *interpretation)
    }

    pub(crate) fn name(self) -> Option<&'static str> {
        NAMES
            .iter()
            .find(|(_, known)| *known == self)
            .map(|(name, _)| *name)
    }
}

impl SayAs {
    /// Rewrites `text` so that a voice without SSML reads it as asked. `None` if the text does not have that form, or if it would
    /// need words of another language than English.
    pub(crate) fn reading(&self, text: &str, language: &Language) -> Option<String> {
        let is_english = language.is_english();
        let sign_name = |sign| english::sign_name(sign).filter(|_| is_english);
        match self.interpretation {
            Interpretation::Expletive => Some(String::new()),
            Interpretation::Characters => Some(spelling::characters(text, sign_name)),
            Interpretation::Digits => Some(spelling::characters(
                &text.replace(['-', ',', '(', ')'], " "),
                sign_name,
            )),
            Interpretation::Telephone => Some(spelling::telephone(text)),
            Interpretation::Ordinal | Interpretation::Fraction | Interpretation::Date
                if !is_english =>
            {
                None
            }
            // A voice reads the other kinds by the rules of its language.
            _ if !is_english => Some(text.to_owned()),
            Interpretation::Cardinal => numbers::cardinal(text),
            Interpretation::Ordinal => numbers::ordinal(text),
            Interpretation::Fraction => numbers::fraction(text),
            Interpretation::Date if text.contains(char::is_alphabetic) => {
                Some(english::reading(text, language))
            }
            Interpretation::Date => dates::date(text, self.format.as_deref(), language),
            Interpretation::Time => {
                dates::duration(text).or_else(|| Some(english::reading(text, language)))
            }
            Interpretation::Address => Some(english::address(text)),
            Interpretation::Quantity => {
                numbers::measure(text).or_else(|| Some(english::reading(text, language)))
            }
            Interpretation::Plain => Some(english::reading(text, language)),
        }
    }
}
