//! Values that several objects have: durations, maps, numbers, addresses and regions.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use tandem_model::{
    AllowedAddress, CallerPattern, IncludeHeaders, PhoneNumber, Region, Residency, RoomName,
};
use tandem_wire::document::child;
use tandem_wire::livekit::SipHeaderOptions;
use tandem_wire::well_known::Duration as WireDuration;

use crate::{FieldError, Result};

/// Reads the duration in this field.
///
/// # Errors
/// It is negative.
pub fn read_duration(field: &str, value: Option<WireDuration>) -> Result<Option<Duration>> {
    let Some(value) = value else {
        return Ok(None);
    };
    match (u64::try_from(value.seconds), u32::try_from(value.nanos)) {
        (Ok(seconds), Ok(nanos)) => Ok(Some(Duration::new(seconds, nanos))),
        _ => Err(FieldError::new(
            field,
            format!("{field} must not be negative"),
        )),
    }
}

/// A duration in a message.
#[must_use]
pub fn write_duration(time: Duration) -> WireDuration {
    WireDuration {
        seconds: i64::try_from(time.as_secs()).unwrap_or(i64::MAX),
        nanos: i32::try_from(time.subsec_nanos()).unwrap_or(0),
    }
}

/// Reads attributes or headers.
#[must_use]
pub fn read_map(map: BTreeMap<String, String>) -> BTreeMap<Box<str>, Box<str>> {
    map.into_iter()
        .map(|(key, value)| (key.into(), value.into()))
        .collect()
}

/// Attributes or headers in a message.
#[must_use]
pub fn write_map(map: &BTreeMap<Box<str>, Box<str>>) -> BTreeMap<String, String> {
    map.iter()
        .map(|(key, value)| (key.to_string(), value.to_string()))
        .collect()
}

/// Reads the number of a `SIPHeaderOptions`. An unknown one is the default, as in LiveKit.
#[must_use]
pub fn read_include(number: i32) -> IncludeHeaders {
    match SipHeaderOptions::try_from(number) {
        Ok(SipHeaderOptions::SipXHeaders) => IncludeHeaders::X,
        Ok(SipHeaderOptions::SipAllHeaders) => IncludeHeaders::All,
        Ok(SipHeaderOptions::SipNoHeaders) | Err(_) => IncludeHeaders::None,
    }
}

pub(crate) fn write_include(include: IncludeHeaders) -> i32 {
    match include {
        IncludeHeaders::None => SipHeaderOptions::SipNoHeaders.into(),
        IncludeHeaders::X => SipHeaderOptions::SipXHeaders.into(),
        IncludeHeaders::All => SipHeaderOptions::SipAllHeaders.into(),
    }
}

/// Reads the room name in this field.
///
/// # Errors
/// It is empty or too long.
pub fn read_room_name(field: &str, text: &str) -> Result<RoomName> {
    RoomName::try_new(text).map_err(|error| FieldError::about(field, error))
}

/// Reads an element of `allowed_addresses`.
///
/// # Errors
/// It is no address, network or host name.
pub fn read_address(text: &str) -> Result<AllowedAddress> {
    AllowedAddress::try_entry(text).map_err(|error| FieldError::about("allowed_addresses", error))
}

/// Reads an element of `regions`.
///
/// # Errors
/// The name is malformed.
pub fn read_region(name: &str) -> Result<Region> {
    Region::try_new(name).map_err(|error| FieldError::about("regions", error))
}

/// Reads the field `regions` of an inbound trunk or a rule.
///
/// # Errors
/// As [`read_region`].
pub fn read_residency(names: &[String]) -> Result<Residency> {
    Ok(Residency::within(read_all(names, |name| {
        read_region(name)
    })?))
}

pub(crate) fn read_numbers(texts: &[String]) -> Vec<PhoneNumber> {
    texts.iter().map(|text| PhoneNumber::new(text)).collect()
}

pub(crate) fn read_tags(texts: &[String]) -> Vec<Box<str>> {
    texts.iter().map(|text| text.as_str().into()).collect()
}

pub(crate) fn read_callers(texts: &[String]) -> Result<Vec<CallerPattern>> {
    parse_each("options.allowed_callers", texts, CallerPattern::try_new)
}

pub(crate) fn write_texts<T>(values: &[T], text: impl Fn(&T) -> &str) -> Vec<String> {
    values.iter().map(|value| text(value).to_owned()).collect()
}

/// Parses the text in this field; `None` if it is empty.
///
/// # Errors
/// That of `parse`, with the name of the field.
pub fn parse_or_none<'a, T, E: Display>(
    field: &str,
    text: &'a str,
    parse: impl FnOnce(&'a str) -> Result<T, E>,
) -> Result<Option<T>> {
    if text.is_empty() {
        return Ok(None);
    }
    parse(text)
        .map(Some)
        .map_err(|error| FieldError::about(field, error))
}

/// Parses the list in this field.
///
/// # Errors
/// That of `parse`, which names the element by its index.
pub fn parse_each<T, E: Display>(
    field: &str,
    texts: &[String],
    parse: impl Fn(&str) -> Result<T, E>,
) -> Result<Vec<T>> {
    read_all(texts.iter().enumerate(), |(index, text)| {
        parse(text)
            .map_err(|error| FieldError::new(&child(field, index), format!("{text:?}: {error}")))
    })
}

/// Unlike `collect`, it allocates no more than is needed, which counts with 100,000 objects in memory.
pub(crate) fn read_all<I, T>(items: I, mut read: impl FnMut(I::Item) -> Result<T>) -> Result<Vec<T>>
where
    I: IntoIterator<IntoIter: ExactSizeIterator>,
{
    let items = items.into_iter();
    let mut values = Vec::with_capacity(items.len());
    for item in items {
        values.push(read(item)?);
    }
    Ok(values)
}
