use std::borrow::Cow;
use std::collections::BTreeMap;

use tandem_model::{InboundTrunk, international, international_prefix, normalize};

/// The international prefixes that trunks name, such as `00`, each with the number of its trunks.
#[derive(Clone, Default)]
pub(crate) struct Prefixes(BTreeMap<Box<str>, u32>);

impl Prefixes {
    /// Counts the prefix of a trunk that is added or removed.
    pub(crate) fn update_count(&mut self, trunk: &InboundTrunk, is_added: bool) {
        let prefix = prefix(trunk);
        if prefix.is_empty() {
            return;
        }
        let count = self.0.entry(prefix.into()).or_default();
        *count = if is_added {
            *count + 1
        } else {
            count.saturating_sub(1)
        };
        self.0.retain(|_, count| *count > 0);
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(|prefix| &**prefix)
    }
}

/// The international prefix of a trunk; empty if it names none.
pub(crate) fn prefix(trunk: &InboundTrunk) -> &str {
    international_prefix(trunk.spec.options.as_deref())
}

/// The two numbers of a call, normalised.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct NormalizedNumbers<'a> {
    pub(crate) caller: Cow<'a, str>,
    pub(crate) called: Cow<'a, str>,
}

impl<'a> NormalizedNumbers<'a> {
    pub(crate) fn new(caller: &'a str, called: &'a str) -> Self {
        let caller = normalize(caller);
        let called = normalize(called);
        Self { caller, called }
    }

    /// The numbers with `+` in place of this international prefix.
    pub(crate) fn international(&self, prefix: &str) -> Self {
        // Normalising puts `+` before plain digits, so `0049…` arrives here as `+0049…`.
        let spelled = |number: &Cow<'a, str>| match number.strip_prefix('+') {
            Some(digits) if digits.starts_with(prefix) => {
                let number = international(digits, prefix).into_owned();
                Cow::Owned(normalize(&number).into_owned())
            }
            Some(_) | None => number.clone(),
        };
        Self {
            caller: spelled(&self.caller),
            called: spelled(&self.called),
        }
    }
}
