//! Finds the numbers in whose name a request speaks.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use percent_encoding::percent_decode_str;
use tandem_model::{CountryCode, OutboundTrunkSpec, PhoneNumber, ReceivedFormat, normalize};

/// The fields from which carriers take the caller or the party to bill, with their compact forms.
const IDENTITY_HEADERS: [&str; 12] = [
    "From",
    "f",
    "P-Asserted-Identity",
    "P-Preferred-Identity",
    "Remote-Party-ID",
    "P-Charge-Info",
    "P-Served-User",
    "Diversion",
    "CC-Diversion",
    "History-Info",
    "Referred-By",
    "b",
];
/// The most different numbers of one request. A request with more is refused unchecked.
const MAX_NUMBERS: usize = 64;
/// Shorter numbers are extensions, which many projects have.
const MIN_DIGITS: usize = 7;

/// The numbers in From and in the other identity fields of a request.
#[derive(Clone, Default)]
pub struct AssertedNumbers {
    /// Digits, after a `+` if they were written with one.
    numbers: BTreeSet<String>,
    /// The digits of the called number.
    called: String,
    countries: Vec<CountryCode>,
    is_essential: bool,
}

impl AssertedNumbers {
    /// For a call to `called`, over a trunk of the country `home`.
    #[must_use]
    pub fn new(called: &PhoneNumber, home: Option<CountryCode>, is_emergency: bool) -> Self {
        Self {
            numbers: BTreeSet::new(),
            called: called.normalized().trim_start_matches('+').to_owned(),
            countries: called.country().into_iter().chain(home).collect(),
            is_essential: is_emergency,
        }
    }

    /// The user as which a trunk registers. A carrier that trusts the cluster's address would send it that number's calls.
    #[must_use]
    pub fn from_registration(trunk: &OutboundTrunkSpec) -> Self {
        let mut asserted = Self {
            is_essential: true,
            ..Self::default()
        };
        if let Some(options) = &trunk.options
            && let Some(registration) = &options.registration
        {
            asserted.add("From", &registration.user);
            asserted.add("From", &trunk.auth.username);
        }
        asserted
    }

    /// Adds the numbers of a header field, if it is an identity field.
    ///
    /// The value is not parsed strictly, because a carrier may accept one that is malformed.
    pub fn add(&mut self, name: &str, value: &str) {
        if !IDENTITY_HEADERS
            .iter()
            .any(|one| one.eq_ignore_ascii_case(name))
        {
            return;
        }
        // The last entry of History-Info is the call's target.
        let is_target = |number: &String| {
            name.eq_ignore_ascii_case("History-Info")
                && number.trim_start_matches('+') == self.called
        };
        let numbers = value.split([':', '<', ',']).filter_map(leading_number);
        self.numbers
            .extend(numbers.filter(|number| !is_target(number)));
    }

    /// Adds the header fields in a URI (RFC 3261 §19.1.1).
    pub fn add_uri_headers(&mut self, uri: &str) {
        let decoded = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
        for (name, value) in uri
            .split(['?', '&'])
            .filter_map(|field| field.split_once('='))
        {
            self.add(&decoded(name), &decoded(value));
        }
    }

    /// Whether the request is an emergency call or a registration. Another project must not be able to stop those by
    /// listing a number that is not reserved for it.
    pub(super) fn is_essential(&self) -> bool {
        self.is_essential
    }

    pub(super) fn is_too_long(&self) -> bool {
        self.numbers.len() > MAX_NUMBERS
    }

    /// For each number, the international numbers that a carrier may take it for. The readings that the project cannot
    /// influence come first.
    pub(super) fn readings(
        &self,
        of_carriers: &[CountryCode],
    ) -> impl Iterator<Item = Vec<PhoneNumber>> {
        // North American numbers have no national prefix, and are often written without their country code.
        let countries: Vec<_> = of_carriers
            .iter()
            .copied()
            .chain(CountryCode::try_new("US").ok())
            .chain(self.countries.iter().copied())
            .collect();
        self.numbers.iter().map(move |number| {
            countries
                .iter()
                .filter_map(|country| {
                    ReceivedFormat {
                        international_prefix: "00",
                        country: Some(*country),
                    }
                    .to_e164(number)
                })
                .chain([normalize(number).into_owned()])
                .map(|reading| PhoneNumber::new(&reading))
                .collect()
        })
    }
}

/// The number with which a piece of a field begins, after the prefix in its `phone-context` (RFC 3966 §5.1.5).
fn leading_number(piece: &str) -> Option<String> {
    let subscriber = percent_decode_str(piece.split(['@', '>']).next()?)
        .decode_utf8_lossy()
        .to_ascii_lowercase();
    let mut parts = subscriber.split(';');
    // A display name asserts nothing. A carrier may ignore separators, and whatever follows the number.
    let user = parts.next()?.rsplit('"').next()?;
    let digits: String = user
        .chars()
        .take_while(|letter| letter.is_ascii_digit() || "+-.() \t".contains(*letter))
        .filter(char::is_ascii_digit)
        .collect();
    if user.parse::<Ipv4Addr>().is_ok() {
        return None;
    }
    let prefix = if user.contains('+') {
        String::from("+")
    } else {
        parts
            .find_map(|part| part.strip_prefix("phone-context=+"))
            .map(|context| normalize(context).into_owned())
            .unwrap_or_default()
    };
    let number = prefix + digits.as_str();
    (number.trim_start_matches('+').len() >= MIN_DIGITS).then_some(number)
}
