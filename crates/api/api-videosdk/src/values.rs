//! Values that several resources have in their requests and responses.

use std::fmt::Display;
use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use tandem_api_base::messages::from_wire::lists::read_pattern;
use tandem_model::{AllowedAddress, CallerPattern, Headers, PhoneNumber, RuleDirection};
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{Array, Object, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

/// The number of digits in an E.164 number (ITU-T E.164 §6.2.1).
const E164_DIGITS: RangeInclusive<usize> = 2..=15;

/// The direction of calls, as seen from the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum Direction {
    Inbound,
    Outbound,
}

impl Direction {
    /// The keyword, for comparisons with query parameters.
    pub(super) fn name(self) -> &'static str {
        self.into()
    }
}

impl From<RuleDirection> for Direction {
    fn from(direction: RuleDirection) -> Self {
        match direction {
            RuleDirection::Inbound => Self::Inbound,
            RuleDirection::Outbound => Self::Outbound,
        }
    }
}

impl From<Direction> for RuleDirection {
    fn from(direction: Direction) -> Self {
        match direction {
            Direction::Inbound => Self::Inbound,
            Direction::Outbound => Self::Outbound,
        }
    }
}

/// The SIP headers that are copied to the participant's attributes.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub(crate) enum IncludeHeaders {
    All,
    SipXHeaders,
    None,
}

impl From<tandem_model::IncludeHeaders> for IncludeHeaders {
    fn from(include: tandem_model::IncludeHeaders) -> Self {
        match include {
            tandem_model::IncludeHeaders::All => Self::All,
            tandem_model::IncludeHeaders::X => Self::SipXHeaders,
            tandem_model::IncludeHeaders::None => Self::None,
        }
    }
}

impl From<IncludeHeaders> for tandem_model::IncludeHeaders {
    fn from(include: IncludeHeaders) -> Self {
        match include {
            IncludeHeaders::All => Self::All,
            IncludeHeaders::SipXHeaders => Self::X,
            IncludeHeaders::None => Self::None,
        }
    }
}

/// `enable` refuses calls without encryption.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Encryption {
    Enable,
    Disable,
}

/// A text that a change may leave out, but not clear.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct NonEmpty(pub(super) Box<str>);

impl TryFrom<String> for NonEmpty {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        if text.is_empty() {
            return Err("must not be empty");
        }
        Ok(Self(text.into()))
    }
}

impl PartialSchema for NonEmpty {
    fn schema() -> RefOr<Schema> {
        let text = Object::builder().schema_type(Type::String);
        text.min_length(Some(1)).into()
    }
}

impl ToSchema for NonEmpty {}

/// Phone numbers in E.164.
#[derive(Deserialize)]
#[serde(try_from = "Vec<String>")]
pub(crate) struct Numbers(pub(super) Vec<PhoneNumber>);

impl TryFrom<Vec<String>> for Numbers {
    type Error = String;

    fn try_from(texts: Vec<String>) -> Result<Self, String> {
        parse_each(&texts, e164).map(Self)
    }
}

impl PartialSchema for Numbers {
    fn schema() -> RefOr<Schema> {
        let number = Object::builder()
            .schema_type(Type::String)
            .pattern(Some(r"^\+[1-9][0-9]{1,14}$"));
        Array::builder().items(number).into()
    }
}

impl ToSchema for Numbers {}

/// Allowed callers: phone numbers, or patterns with `*`.
#[derive(Clone, Deserialize, ToSchema)]
#[serde(try_from = "Vec<String>")]
#[schema(value_type = Vec<String>)]
pub(crate) struct Callers(pub(super) Vec<CallerPattern>);

impl TryFrom<Vec<String>> for Callers {
    type Error = String;

    fn try_from(texts: Vec<String>) -> Result<Self, String> {
        parse_each(&texts, |text| {
            // The catalog judges a text that may be stored.
            let text = match read_pattern(text) {
                Ok(clean) => clean,
                Err(_) if PhoneNumber::is_stored_spelling(text) => text.to_owned(),
                Err(fault) => return Err(fault.to_string()),
            };
            CallerPattern::try_new(&text).map_err(|fault| fault.to_string())
        })
        .map(Self)
    }
}

/// Allowed source addresses or networks.
#[derive(Deserialize, ToSchema)]
#[serde(try_from = "Vec<String>")]
#[schema(value_type = Vec<String>)]
pub(crate) struct Addresses(pub(super) Vec<AllowedAddress>);

impl TryFrom<Vec<String>> for Addresses {
    type Error = String;

    fn try_from(texts: Vec<String>) -> Result<Self, String> {
        parse_each(&texts, AllowedAddress::try_entry).map(Self)
    }
}

/// Parses each string of a list. The error quotes the first wrong one.
pub(crate) fn parse_each<T, E: Display>(
    texts: &[String],
    parse: impl Fn(&str) -> Result<T, E>,
) -> Result<Vec<T>, String> {
    texts
        .iter()
        .map(|text| parse(text).map_err(|error| format!("has {text:?}: {error}")))
        .collect()
}

/// Reads a number, which must be E.164 apart from separators.
pub(crate) fn e164(text: &str) -> Result<PhoneNumber, String> {
    let number = PhoneNumber::read(text).map_err(|fault| fault.to_string())?;
    let digits = number.as_str().strip_prefix('+').unwrap_or_default();
    let is_e164 = E164_DIGITS.contains(&digits.len())
        && digits.bytes().all(|digit| digit.is_ascii_digit())
        && !digits.starts_with('0');
    if is_e164 {
        Ok(number)
    } else {
        Err("write it as E.164, such as +14155551234".to_owned())
    }
}

/// Metadata as it is stored: JSON, or an empty text for an empty map.
pub(crate) fn metadata_text(map: &Headers) -> Box<str> {
    if map.is_empty() {
        return "".into();
    }
    let json = serde_json::to_string(map).expect("a map of strings is JSON");
    json.into()
}

/// `None` for an empty text, which responses show as `null`.
pub(crate) fn non_empty(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}

pub(crate) fn number_texts(numbers: &[PhoneNumber]) -> Vec<String> {
    let texts = numbers.iter().map(PhoneNumber::as_str);
    texts.map(str::to_owned).collect()
}

/// The allowed callers, which are stored as numbers or as patterns.
pub(crate) fn caller_texts(exact: &[PhoneNumber], patterns: &[CallerPattern]) -> Vec<String> {
    let exact = exact.iter().map(PhoneNumber::as_str);
    let patterns = patterns.iter().map(CallerPattern::as_str);
    exact.chain(patterns).map(str::to_owned).collect()
}

pub(crate) fn address_texts(addresses: &[AllowedAddress]) -> Vec<String> {
    let texts = addresses.iter().map(AllowedAddress::as_str);
    texts.map(str::to_owned).collect()
}

/// The warning for a rule or gateway whose `dtmf` is on.
pub(crate) fn dtmf_warning(dtmf: bool) -> Option<&'static str> {
    dtmf.then_some("dtmf has no effect: dialled keys are only counted in the call record")
}
