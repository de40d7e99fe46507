use crate::{CountryCode, PhoneNumber};

/// The national style of a ringback tone. LiveKit's API calls that tone a dial tone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Dialtone {
    /// Most of Europe, and all countries without a variant here.
    Etsi,
    /// North America.
    Us,
    /// The United Kingdom and Ireland.
    Uk,
    /// Japan.
    Jp,
    /// Australia.
    Au,
}

impl Dialtone {
    /// The tone of the called number's country. A number that is not international belongs to the country `home`.
    #[must_use]
    pub fn of_number(called: &PhoneNumber, home: Option<CountryCode>) -> Self {
        // All countries of the North American Numbering Plan share one tone.
        if called.as_str().starts_with("+1") {
            return Self::Us;
        }
        let home = home.filter(|_| !called.as_str().starts_with('+'));
        let Some(country) = called.country().or(home) else {
            return Self::Etsi;
        };
        match country.as_str() {
            "US" | "CA" => Self::Us,
            "GB" | "GG" | "IE" | "IM" | "JE" => Self::Uk,
            "JP" => Self::Jp,
            "AU" | "CC" | "CX" => Self::Au,
            _ => Self::Etsi,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tone_follows_the_called_country() {
        for (called, home, expected) in [
            ("+12125550100", "DE", Dialtone::Us),
            ("+18765550100", "DE", Dialtone::Us),
            ("+442079460000", "US", Dialtone::Uk),
            ("+81312345678", "", Dialtone::Jp),
            ("+61291234567", "", Dialtone::Au),
            ("+4930222", "US", Dialtone::Etsi),
            ("+80012345678", "US", Dialtone::Etsi),
            ("2125550100", "US", Dialtone::Us),
            ("reception", "", Dialtone::Etsi),
        ] {
            let home = CountryCode::try_new(home).ok();
            let tone = Dialtone::of_number(&PhoneNumber::new(called), home);
            assert_eq!(tone, expected, "{called}");
        }
    }
}
