//! Rewrites the matches of a pattern.

use regex_lite::{Captures, Regex};

use crate::Language;

/// Returns the words for a match, or `None` to leave it as it is.
type Rewrite = fn(&Captures<'_>, &Language) -> Option<String>;

pub(super) struct Rule {
    pattern: Regex,
    replacement: Replacement,
}

enum Replacement {
    Template(&'static str),
    Computed(Rewrite),
}

impl Rule {
    pub(super) fn new(pattern: &str, rewrite: Rewrite) -> Self {
        Self::with_replacement(pattern, Replacement::Computed(rewrite))
    }

    /// `template` names the groups of the pattern as `${1}` and so on.
    pub(super) fn from_template(pattern: &str, template: &'static str) -> Self {
        Self::with_replacement(pattern, Replacement::Template(template))
    }

    fn with_replacement(pattern: &str, replacement: Replacement) -> Self {
        let pattern = Regex::new(pattern).expect("the pattern is valid");
        Self {
            pattern,
            replacement,
        }
    }

    fn apply(&self, text: &str, language: &Language) -> String {
        let replaced = match self.replacement {
            Replacement::Template(template) => self.pattern.replace_all(text, template),
            Replacement::Computed(rewrite) => {
                self.pattern.replace_all(text, |found: &Captures<'_>| {
                    rewrite(found, language).unwrap_or_else(|| found[0].to_owned())
                })
            }
        };
        replaced.into_owned()
    }
}

/// Applies each rule to the result of the one before it.
pub(super) fn apply_all(rules: &[Rule], text: &str, language: &Language) -> String {
    rules
        .iter()
        .fold(text.to_owned(), |text, rule| rule.apply(&text, language))
}

/// The text of a group that need not take part in a match.
pub(super) fn group<'a>(found: &Captures<'a>, name: &str) -> Option<&'a str> {
    Some(found.name(name)?.as_str())
}
