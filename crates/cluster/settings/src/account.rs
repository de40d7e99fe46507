//! SIP accounts.

use tandem_catalog::QuotaUpdate;
use tandem_model::{
    AccountOptions, AccountSpec, AllowedAddress, AllowedDestinations, EmergencyNumbers,
    MediaConfig, PhoneNumber, Quota, Region, TrunkId,
};
use tandem_wire::admin as wire;
use tandem_wire::livekit::SipMediaConfig;

use crate::media::{read_media, write_media};
use crate::values::{parse_or_none, read_address, read_all, read_map, write_map, write_texts};
use crate::{FieldError, Result};

/// Reads all settings of an account, except for its password.
///
/// # Errors
/// [`FieldError`].
pub fn read_account(info: wire::SipAccountInfo) -> Result<AccountSpec> {
    let options = AccountOptions {
        is_disabled: info.disabled,
        identity: info.identity.into(),
        metadata: info.metadata.into(),
        attributes: read_map(info.attributes),
        allowed_addresses: read_all(&info.allowed_addresses, |text| read_address(text))?,
        allowed_destinations: AllowedDestinations::try_new(&info.allowed_destinations)
            .map_err(|error| FieldError::about("allowed_destinations", error))?,
        quota: read_quota(info.limits).applied_to(Quota::default()),
        region: parse_or_none("region", &info.region, Region::try_new)?,
        outbound_trunk: parse_or_none(
            "outbound_trunk_id",
            &info.outbound_trunk_id,
            TrunkId::try_new,
        )?,
        emergency_numbers: read_emergency_numbers(&info.emergency_numbers)?,
        media: read_account_media(&info.media.unwrap_or_default())?,
    };
    Ok(AccountSpec {
        user: info.user.into(),
        password: None,
        name: info.name.into(),
        number: (!info.number.is_empty()).then(|| PhoneNumber::new(&info.number)),
        options: options.boxed(),
    })
}

/// The settings of an account, without its password.
#[must_use]
pub fn write_account(spec: &AccountSpec) -> wire::SipAccountInfo {
    let options = spec.options();
    wire::SipAccountInfo {
        user: spec.user.to_string(),
        name: spec.name.to_string(),
        number: spec.number.as_ref().map_or("", PhoneNumber::as_str).into(),
        disabled: options.is_disabled,
        identity: options.identity.to_string(),
        metadata: options.metadata.to_string(),
        attributes: write_map(&options.attributes),
        allowed_addresses: write_texts(&options.allowed_addresses, AllowedAddress::as_str),
        allowed_destinations: options.allowed_destinations.to_texts(),
        limits: write_quota(options.quota),
        region: options.region.as_ref().map_or("", Region::as_str).into(),
        outbound_trunk_id: options
            .outbound_trunk
            .as_ref()
            .map_or("", TrunkId::as_str)
            .into(),
        emergency_numbers: options.emergency_numbers.to_texts(),
        media: options.media.as_deref().map(write_media),
        ..wire::SipAccountInfo::default()
    }
}

/// Reads the limits that a message names.
#[must_use]
pub fn read_quota(limits: Option<wire::SipAccountLimits>) -> QuotaUpdate {
    let limits = limits.unwrap_or_default();
    QuotaUpdate {
        calls_per_day: limits.calls_per_day,
        minutes_per_day: limits.minutes_per_day,
        concurrent_calls: limits.concurrent_calls,
        calls_per_second: limits.calls_per_second,
    }
}

/// Only the account's own limits, so that a client that writes them back keeps the defaults.
fn write_quota(quota: Quota) -> Option<wire::SipAccountLimits> {
    let own = |limit: u32| (limit > 0).then_some(limit);
    (quota != Quota::default()).then(|| wire::SipAccountLimits {
        calls_per_day: own(quota.calls_per_day),
        minutes_per_day: own(quota.minutes_per_day),
        concurrent_calls: own(quota.concurrent_calls),
        calls_per_second: own(quota.calls_per_second),
    })
}

/// Reads the field `emergency_numbers`.
///
/// # Errors
/// An entry is neither a country nor a short code.
pub fn read_emergency_numbers(texts: &[impl AsRef<str>]) -> Result<EmergencyNumbers> {
    EmergencyNumbers::try_new(texts).map_err(|error| FieldError::about("emergency_numbers", error))
}

/// Reads the field `media` of an account; `None` if nothing is set.
///
/// # Errors
/// As [`read_media`].
pub fn read_account_media(message: &SipMediaConfig) -> Result<Option<Box<MediaConfig>>> {
    let media = read_media(message)?;
    Ok((media != MediaConfig::default()).then(|| Box::new(media)))
}
