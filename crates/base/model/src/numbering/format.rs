//! Writes numbers in the format of a carrier.

use super::dialled::{LOCAL_DIGITS, likely_reading};
use super::plan::{Plan, Reading};
use crate::{CountryCode, NumberFormat, PhoneNumber};

/// The international prefixes that need no choice of a carrier. The first is the one that ITU-T E.164 §12 recommends.
const USUAL_PREFIXES: [&str; 3] = ["00", "011", "0011"];

impl PhoneNumber {
    /// The number in a format. Extensions, short codes, SIP users and digits that fit no numbering plan stay as they are.
    ///
    /// National numbers belong to the country `home`. An empty `international_prefix` stands for that country's.
    #[must_use]
    pub fn formatted(
        &self,
        format: NumberFormat,
        home: Option<CountryCode>,
        international_prefix: &str,
    ) -> String {
        let home = home.and_then(Plan::of_country);
        let Some(number) = public_number(self.as_str(), home) else {
            return self.as_str().to_owned();
        };
        let prefix = match international_prefix {
            "" => usual_prefix(home),
            prefix => prefix,
        };
        let international = || format!("{prefix}{}", number.digits());
        match format {
            NumberFormat::Unchanged => self.as_str().to_owned(),
            NumberFormat::Plain if number.has_possible_length() => number.digits(),
            // Without its plus, a carrier would take a number of an impossible length for a national one or a short code.
            NumberFormat::E164 | NumberFormat::Plain => format!("+{}", number.digits()),
            NumberFormat::International => international(),
            NumberFormat::National => national(number, home, prefix).unwrap_or_else(international),
        }
    }
}

/// Reads the number as the checks against toll fraud do, so that the checked number is the one that is called.
fn public_number<'a>(text: &'a str, home: Option<&'static Plan>) -> Option<Reading<'a>> {
    let digits = text.strip_prefix('+').unwrap_or(text);
    if !digits.bytes().all(|octet| octet.is_ascii_digit()) {
        return None;
    }
    let reading = likely_reading(text, home)?;
    let is_complete = digits.len() > LOCAL_DIGITS && reading.has_possible_length();
    (text.starts_with('+') || is_complete).then_some(reading)
}

fn usual_prefix(home: Option<&'static Plan>) -> &'static str {
    let own = home.map(|plan| plan.international_prefixes);
    let own = own.unwrap_or_default();
    let usual = USUAL_PREFIXES.into_iter().find(|one| own.contains(one));
    usual.or(own.last().copied()).unwrap_or(USUAL_PREFIXES[0])
}

/// `None` for a number abroad, and for one whose national form would reach another destination: +49 01876… would
/// become 001876…, which is in Jamaica.
fn national(number: Reading<'_>, home: Option<&'static Plan>, prefix: &str) -> Option<String> {
    let home = home.filter(|home| home.code == number.plan.code)?;
    // North America writes national numbers with ten digits.
    let national_prefix = match home.code {
        "1" => "",
        _ => home.national_prefix,
    };
    let text = format!("{national_prefix}{}", number.national);
    let mut exits = home.international_prefixes.iter().copied().chain([prefix]);
    let leads_abroad = exits.any(|exit| text.starts_with(exit));
    (number.has_possible_length() && !leads_abroad).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats() {
        use NumberFormat::{E164, International, National, Plain, Unchanged};
        for (number, format, home, expected) in [
            ("+4930123456", Plain, "DE", "4930123456"),
            ("+4930123456", International, "DE", "004930123456"),
            ("+4930123456", International, "US", "0114930123456"),
            ("+4930123456", National, "DE", "030123456"),
            ("+4930123456", National, "AU", "00114930123456"),
            ("+14155550123", National, "US", "4155550123"),
            ("+390612345678", National, "IT", "0612345678"),
            ("030123456", E164, "DE", "+4930123456"),
            ("030123456", Unchanged, "DE", "030123456"),
            ("4155550123", E164, "US", "+14155550123"),
            ("14155550123", E164, "US", "+14155550123"),
            ("0014155550123", Plain, "DE", "14155550123"),
            ("112", E164, "DE", "112"),
            ("911", International, "US", "911"),
            ("*97", E164, "US", "*97"),
            ("alice", Plain, "US", "alice"),
            // The national forms would be a call to Jamaica, and an emergency call.
            ("+49018765550100", National, "DE", "0049018765550100"),
            ("+1911", National, "US", "0111911"),
            ("+911", Plain, "US", "+911"),
        ] {
            let country = CountryCode::try_new(home).ok();
            let found = PhoneNumber::new(number).formatted(format, country, "");
            assert_eq!(found, expected, "{number} as {format:?} in {home}");
        }
    }

    #[test]
    fn prefix_of_the_trunk_wins() {
        let number = PhoneNumber::new("+4930123456");
        let found = number.formatted(NumberFormat::International, None, "810");
        assert_eq!(found, "8104930123456");
    }
}
