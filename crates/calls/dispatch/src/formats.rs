//! The forms in which the carriers of inbound trunks write numbers.
//!
//! A *format* is an international prefix and a country, by which a national or prefixed number is turned into E.164.
//! The numbers of a call must be read before its trunk is known. So the matcher keeps all formats in use, and likewise
//! all header fields that carry a called number, and tries those that fit the call.

use std::borrow::Cow;
use std::collections::BTreeMap;

use imbl::OrdMap;
use tandem_model::{CountryCode, InboundTrunk, ReceivedFormat, normalize};
use tandem_sip_proto::NameAddr;

use crate::Attempt;

/// The name and the value of a header field.
pub type HeaderField<'a> = (&'a [u8], &'a [u8]);

type CountryCounts = BTreeMap<Option<CountryCode>, u32>;

/// The formats in use. The cost of a look-up does not grow with the number of prefixes.
#[derive(Clone, Default)]
pub(crate) struct Formats {
    /// The count of trunks, by international prefix and country. A trunk with a country also counts under the empty prefix,
    /// because that is how it reads a number without its prefix.
    by_prefix: OrdMap<Box<str>, CountryCounts>,
    /// The length of the longest prefix that was ever added.
    max_prefix_len: usize,
}

impl Formats {
    /// Counts the format of a trunk that is added or removed.
    pub(crate) fn update_count(&mut self, trunk: &InboundTrunk, is_added: bool) {
        let format = format_of(trunk);
        if !format.international_prefix.is_empty() {
            self.update_prefix(format.international_prefix, format.country, is_added);
        }
        if format.country.is_some() {
            self.update_prefix("", format.country, is_added);
        }
    }

    fn update_prefix(&mut self, prefix: &str, country: Option<CountryCode>, is_added: bool) {
        let mut countries = self.by_prefix.remove(prefix).unwrap_or_default();
        if let Some(count) = next_count(countries.remove(&country), is_added) {
            countries.insert(country, count);
        }
        if !countries.is_empty() {
            self.by_prefix.insert(prefix.into(), countries);
        }
        self.max_prefix_len = self.max_prefix_len.max(prefix.len());
    }

    pub(crate) fn has_country(&self) -> bool {
        self.by_prefix.contains_key("")
    }

    /// The formats that may change any of these numbers.
    pub(crate) fn applicable_to(&self, numbers: &[&str]) -> Vec<ReceivedFormat<'_>> {
        if self.by_prefix.is_empty() {
            return Vec::new();
        }
        let mut found = BTreeMap::<&str, &CountryCounts>::new();
        for number in numbers
            .iter()
            .filter(|number| !without_false_plus(number).starts_with('+'))
        {
            let number = normalize(number);
            let digits = number.trim_start_matches('+');
            found.extend((0..=self.max_prefix_len).filter_map(|len| {
                let (prefix, countries) = self.by_prefix.get_key_value(digits.get(..len)?)?;
                Some((&**prefix, countries))
            }));
        }
        let mut formats = Vec::new();
        for (prefix, countries) in found {
            formats.extend(countries.keys().map(|country| ReceivedFormat {
                international_prefix: prefix,
                country: *country,
            }));
        }
        formats
    }
}

pub(crate) fn format_of(trunk: &InboundTrunk) -> ReceivedFormat<'_> {
    ReceivedFormat::of(trunk.spec.options.as_deref())
}

/// The header fields in which trunks find the called number, in lower case, each with a count of the trunks that name it.
#[derive(Clone, Default)]
pub(crate) struct NumberHeaders(OrdMap<Box<str>, u32>);

impl NumberHeaders {
    /// Counts the field of a trunk that is added or removed.
    pub(crate) fn update_count(&mut self, trunk: &InboundTrunk, is_added: bool) {
        if let Some(name) = number_header_of(trunk).map(str::to_ascii_lowercase)
            && let Some(count) = next_count(self.0.remove(name.as_str()), is_added)
        {
            self.0.insert(name.into(), count);
        }
    }

    /// The numbers in those of a call's fields that some trunk names, by name. The first field of each name counts.
    pub(crate) fn numbers_in<'a>(
        &self,
        fields: &[HeaderField<'a>],
    ) -> BTreeMap<String, Cow<'a, str>> {
        let mut numbers = BTreeMap::new();
        if self.0.is_empty() {
            return numbers;
        }
        for &(name, value) in fields {
            let name = String::from_utf8_lossy(name).to_ascii_lowercase();
            if self.0.contains_key(name.as_str())
                && let Some(number) = number_in(value)
            {
                numbers.entry(name).or_insert(number);
            }
        }
        numbers
    }
}

/// Whether a trunk finds the called number in the header field of this name.
pub(crate) fn reads_header(trunk: &InboundTrunk, name: &str) -> bool {
    number_header_of(trunk).is_some_and(|own| own.eq_ignore_ascii_case(name))
}

fn number_header_of(trunk: &InboundTrunk) -> Option<&str> {
    let name = &*trunk.spec.options.as_ref()?.called_number_header;
    (!name.is_empty()).then_some(name)
}

/// The user of the first address in a header field, or the value itself if it is a bare number.
fn number_in(value: &[u8]) -> Option<Cow<'_, str>> {
    let number = match NameAddr::list(value).next()? {
        Ok(address) => address.uri().user_decoded(),
        Err(_) => std::str::from_utf8(value)
            .ok()?
            .split(';')
            .next()?
            .trim()
            .into(),
    };
    (!number.is_empty()).then_some(number)
}

/// `None` stands for a count of 0.
pub(crate) fn next_count(count: Option<u32>, is_added: bool) -> Option<u32> {
    let count = count.unwrap_or(0);
    let next = if is_added {
        count + 1
    } else {
        count.saturating_sub(1)
    };
    (next > 0).then_some(next)
}

/// Some peers put `+` before any digits, as in `+0049…`. No country code begins with 0.
fn without_false_plus(number: &str) -> &str {
    number
        .strip_prefix('+')
        .filter(|digits| digits.starts_with('0'))
        .unwrap_or(number)
}

/// A number as a trunk with this format reads it, normalised.
pub(crate) fn read_in_format<'a>(number: &'a str, format: ReceivedFormat<'_>) -> Cow<'a, str> {
    format
        .to_e164(without_false_plus(number))
        .map_or_else(|| normalize(number), Cow::Owned)
}

/// The two numbers of a call, normalised.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct NormalizedNumbers<'a> {
    pub(crate) caller: Cow<'a, str>,
    pub(crate) called: Cow<'a, str>,
    /// As in [`Attempt`].
    pub(crate) is_private: bool,
}

impl<'a> NormalizedNumbers<'a> {
    /// The numbers as a trunk without a format reads them.
    pub(crate) fn plain(call: &Attempt<'a>) -> Self {
        Self {
            caller: normalize(call.caller),
            called: normalize(call.called),
            is_private: call.is_private,
        }
    }

    /// The numbers as a trunk with this format reads them.
    pub(crate) fn in_format(call: &Attempt<'a>, format: ReceivedFormat<'_>) -> Self {
        Self {
            caller: read_in_format(call.caller, format),
            called: read_in_format(call.called, format),
            is_private: call.is_private,
        }
    }
}
