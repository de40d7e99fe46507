//! The forms in which the carriers of inbound trunks write numbers.
//!
//! A *format* is an international prefix and a country, by which a national or prefixed number is turned into E.164.
//! The numbers of a call must be read before its trunk is known. So the matcher keeps all formats in use, and likewise
//! all header fields that carry a called number, and tries each.

use std::borrow::Cow;
use std::collections::BTreeMap;

use tandem_model::{CountryCode, InboundTrunk, ReceivedFormat, normalize};

use crate::Attempt;

/// The formats in use, by international prefix and country, each with a count of the trunks that have it.
#[derive(Clone, Default)]
pub(crate) struct Formats(BTreeMap<(Box<str>, Option<CountryCode>), u32>);

impl Formats {
    /// Counts the format of a trunk that is added or removed.
    pub(crate) fn update_count(&mut self, trunk: &InboundTrunk, is_added: bool) {
        let format = format_of(trunk);
        if format == ReceivedFormat::default() {
            return;
        }
        let key = (format.international_prefix.into(), format.country);
        update_count(&mut self.0, key, is_added);
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = ReceivedFormat<'_>> {
        self.0.keys().map(|(prefix, country)| ReceivedFormat {
            international_prefix: prefix,
            country: *country,
        })
    }
}

pub(crate) fn format_of(trunk: &InboundTrunk) -> ReceivedFormat<'_> {
    ReceivedFormat::of(trunk.spec.options.as_deref())
}

/// The header fields in which trunks find the called number, each with a count of the trunks that name it.
#[derive(Clone, Default)]
pub(crate) struct NumberHeaders(BTreeMap<Box<str>, u32>);

impl NumberHeaders {
    /// Counts the field of a trunk that is added or removed.
    pub(crate) fn update_count(&mut self, trunk: &InboundTrunk, is_added: bool) {
        if let Some(name) = number_header_of(trunk) {
            update_count(&mut self.0, name.into(), is_added);
        }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(|name| &**name)
    }
}

pub(crate) fn number_header_of(trunk: &InboundTrunk) -> Option<&str> {
    let name = &*trunk.spec.options.as_ref()?.called_number_header;
    (!name.is_empty()).then_some(name)
}

fn update_count<K: Ord>(counts: &mut BTreeMap<K, u32>, key: K, is_added: bool) {
    let count = counts.entry(key).or_default();
    *count = if is_added {
        *count + 1
    } else {
        count.saturating_sub(1)
    };
    counts.retain(|_, count| *count > 0);
}

/// The two numbers of a call, normalised.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct NormalizedNumbers<'a> {
    pub(crate) caller: Cow<'a, str>,
    pub(crate) called: Cow<'a, str>,
}

impl<'a> NormalizedNumbers<'a> {
    /// The numbers as a trunk without a format reads them.
    pub(crate) fn plain(call: &Attempt<'a>) -> Self {
        Self {
            caller: normalize(call.caller),
            called: normalize(call.called),
        }
    }

    /// The numbers as a trunk with this format reads them.
    pub(crate) fn in_format(call: &Attempt<'a>, format: ReceivedFormat<'_>) -> Self {
        let read = |number: &'a str| {
            // Some peers put `+` before any digits, as in `+0049…`. No country code begins with 0.
            let digits = number
                .strip_prefix('+')
                .filter(|digits| digits.starts_with('0'));
            let rewritten = format.to_e164(digits.unwrap_or(number));
            rewritten.map_or_else(|| normalize(number), Cow::Owned)
        };
        Self {
            caller: read(call.caller),
            called: read(call.called),
        }
    }
}
