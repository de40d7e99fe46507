//! The options of a trunk: its settings that LiveKit does not have.
//!
//! Most are Tandem's own fields in LiveKit's messages. Those that come from VideoSDK's API are in a message of the admin API.

use std::net::IpAddr;
use std::time::Duration;

use tandem_model::{
    AllowedDestinations, CallerPattern, CountryCode, DigestOffer, InfoTypes, Quota, Registration,
    Residency, TrunkId, TrunkOptions, TrunkOptionsUpdate, UsageLimits,
};
use tandem_wire::{admin, livekit as wire};

use crate::profile::{read_profile, write_profile};
use crate::values::{
    parse_or_none, read_callers, read_duration, read_residency, read_tags, write_duration,
    write_texts,
};
use crate::{FieldError, Result};

/// A message with Tandem's own fields of a trunk: a whole trunk, or an update.
pub trait OwnFields {
    /// Reads these fields. An absent one changes nothing, because LiveKit's clients do not know it.
    ///
    /// # Errors
    /// [`FieldError`].
    fn own_fields(&self) -> Result<TrunkOptionsUpdate>;
}

// These are macros because a trunk and its update are different types with the same fields.
macro_rules! read_common_fields {
    ($message:ident) => {
        TrunkOptionsUpdate {
            refer_trunk: $message
                .refer_trunk_id
                .as_deref()
                .map(read_refer_trunk)
                .transpose()?,
            advertised_host: $message.advertised_host.as_deref().map(Into::into),
            info_types: $message
                .info_types
                .as_deref()
                .map(read_info_types)
                .transpose()?,
            international_prefix: $message.international_prefix.as_deref().map(Into::into),
            limits: $message.limits.as_ref().map(read_limits).transpose()?,
            ..TrunkOptionsUpdate::default()
        }
    };
}

macro_rules! read_inbound_fields {
    ($message:ident) => {
        TrunkOptionsUpdate {
            number_country: $message
                .number_country
                .as_deref()
                .map(read_number_country)
                .transpose()?,
            called_number_header: $message.called_number_header.as_deref().map(Into::into),
            digests: $message.digests.as_deref().map(read_digests).transpose()?,
            tls_name: $message.tls_name.as_deref().map(Into::into),
            early_media: $message.early_media.map(Some),
            ..read_common_fields!($message)
        }
    };
}

macro_rules! read_outbound_fields {
    ($message:ident) => {
        TrunkOptionsUpdate {
            health_interval: read_duration("health_interval", $message.health_interval)?
                .map(unless_zero),
            health_user: $message.health_user.as_deref().map(Into::into),
            registration: $message
                .registration
                .as_ref()
                .map(read_registration)
                .transpose()?,
            max_queue_time: read_duration("max_queue_time", $message.max_queue_time)?.map(Some),
            source_ip: $message
                .source_ip
                .as_deref()
                .map(read_source_ip)
                .transpose()?,
            is_paused: $message.paused,
            profile: $message.profile.as_ref().map(read_profile).transpose()?,
            ..read_common_fields!($message)
        }
    };
}

pub(crate) fn write_inbound_fields(options: &TrunkOptions) -> wire::SipInboundTrunkInfo {
    wire::SipInboundTrunkInfo {
        refer_trunk_id: options.refer_trunk.as_ref().map(ToString::to_string),
        advertised_host: unless_empty(&options.advertised_host),
        info_types: options.info_types.as_ref().map(ToString::to_string),
        international_prefix: unless_empty(&options.international_prefix),
        limits: write_limits(&options.limits),
        regions: options.residency.names(),
        number_country: options.number_country.map(|code| code.as_str().to_owned()),
        called_number_header: unless_empty(&options.called_number_header),
        digests: unless_empty(DigestOffer::name_of(options.digests)),
        tls_name: unless_empty(&options.tls_name),
        early_media: options.early_media,
        ..wire::SipInboundTrunkInfo::default()
    }
}

pub(crate) fn write_outbound_fields(options: &TrunkOptions) -> wire::SipOutboundTrunkInfo {
    wire::SipOutboundTrunkInfo {
        refer_trunk_id: options.refer_trunk.as_ref().map(ToString::to_string),
        advertised_host: unless_empty(&options.advertised_host),
        info_types: options.info_types.as_ref().map(ToString::to_string),
        international_prefix: unless_empty(&options.international_prefix),
        limits: write_limits(&options.limits),
        health_interval: options.health_interval.map(write_duration),
        health_user: unless_empty(&options.health_user),
        registration: options.registration.as_ref().map(write_registration),
        max_queue_time: options.max_queue_time.map(write_duration),
        source_ip: options.source_ip.map(|ip| ip.to_string()),
        paused: options.is_paused.then_some(true),
        profile: options.profile.as_deref().map(write_profile),
        ..wire::SipOutboundTrunkInfo::default()
    }
}

impl OwnFields for wire::SipInboundTrunkInfo {
    fn own_fields(&self) -> Result<TrunkOptionsUpdate> {
        Ok(TrunkOptionsUpdate {
            // A list cannot be absent, and a client that writes a trunk back must not lift a restriction.
            residency: Some(read_residency(&self.regions)?).filter(Residency::is_restricted),
            ..read_inbound_fields!(self)
        })
    }
}

impl OwnFields for wire::SipInboundTrunkUpdate {
    fn own_fields(&self) -> Result<TrunkOptionsUpdate> {
        Ok(read_inbound_fields!(self))
    }
}

impl OwnFields for wire::SipOutboundTrunkInfo {
    fn own_fields(&self) -> Result<TrunkOptionsUpdate> {
        Ok(read_outbound_fields!(self))
    }
}

impl OwnFields for wire::SipOutboundTrunkUpdate {
    fn own_fields(&self) -> Result<TrunkOptionsUpdate> {
        Ok(read_outbound_fields!(self))
    }
}

/// A new trunk is an update of the defaults, so that no field can work in only one of the two.
pub(crate) fn new_options(trunk: &impl OwnFields) -> Result<Option<Box<TrunkOptions>>> {
    let mut options = None;
    trunk.own_fields()?.apply_to(&mut options);
    Ok(options)
}

/// Sets the options that LiveKit's messages have no fields for.
///
/// # Errors
/// [`FieldError`].
pub fn add_trunk_options(
    options: &mut Option<Box<TrunkOptions>>,
    message: admin::TrunkOptions,
) -> Result<()> {
    let update = TrunkOptionsUpdate {
        is_idle: Some(message.idle),
        allowed_callers: Some(read_callers(&message.allowed_callers)?),
        geo_region: Some(message.geo_region.into()),
        tags: Some(read_tags(&message.tags)),
        recording: Some(message.recording),
        dtmf: Some(message.dtmf),
        noise_suppression: Some(message.noise_suppression),
        ..TrunkOptionsUpdate::default()
    };
    update.apply_to(options);
    Ok(())
}

/// The options that LiveKit's messages have no fields for; `None` if none is set.
#[must_use]
pub fn write_trunk_options(options: Option<&TrunkOptions>) -> Option<admin::TrunkOptions> {
    let options = options?;
    let message = admin::TrunkOptions {
        idle: options.is_idle,
        allowed_callers: write_texts(&options.allowed_callers, CallerPattern::as_str),
        geo_region: options.geo_region.to_string(),
        tags: write_texts(&options.tags, AsRef::as_ref),
        recording: options.recording,
        dtmf: options.dtmf,
        noise_suppression: options.noise_suppression,
    };
    (message != admin::TrunkOptions::default()).then_some(message)
}

/// Reads the limits of a trunk or of an API key.
///
/// # Errors
/// A destination is malformed.
pub fn read_limits(limits: &wire::SipUsageLimits) -> Result<UsageLimits> {
    let destinations = AllowedDestinations::try_new(&limits.allowed_destinations)
        .map_err(|error| FieldError::about("limits.allowed_destinations", error))?;
    let quota = Quota {
        calls_per_day: limits.calls_per_day,
        minutes_per_day: limits.minutes_per_day,
        concurrent_calls: limits.concurrent_calls,
        calls_per_second: limits.calls_per_second,
    };
    Ok(UsageLimits {
        destinations,
        quota,
    })
}

/// Limits in a message; `None` if none is set.
#[must_use]
pub fn write_limits(limits: &UsageLimits) -> Option<wire::SipUsageLimits> {
    let UsageLimits {
        destinations,
        quota,
    } = limits.if_set()?;
    Some(wire::SipUsageLimits {
        allowed_destinations: destinations.to_texts(),
        calls_per_day: quota.calls_per_day,
        minutes_per_day: quota.minutes_per_day,
        concurrent_calls: quota.concurrent_calls,
        calls_per_second: quota.calls_per_second,
    })
}

fn read_registration(message: &wire::SipRegistration) -> Result<Option<Registration>> {
    let registration = Registration {
        registrar: message.registrar.as_str().into(),
        expires: read_duration("registration.expires", message.expires)?,
        user: message.user.as_str().into(),
    };
    Ok(message.enabled.then_some(registration))
}

fn write_registration(registration: &Registration) -> wire::SipRegistration {
    wire::SipRegistration {
        enabled: true,
        registrar: registration.registrar.to_string(),
        expires: registration.expires.map(write_duration),
        user: registration.user.to_string(),
    }
}

fn read_number_country(code: &str) -> Result<Option<CountryCode>> {
    parse_or_none("number_country", code, CountryCode::try_new)
}

fn read_info_types(text: &str) -> Result<Option<InfoTypes>> {
    parse_or_none("info_types", text, |text| {
        InfoTypes::try_new(text).map_err(|remedy| format!("{text:?}: {remedy}"))
    })
}

fn read_refer_trunk(id: &str) -> Result<Option<TrunkId>> {
    parse_or_none("refer_trunk_id", id, |id| {
        TrunkId::try_new(id).map_err(|error| format!("{id:?}: {error}"))
    })
}

fn read_source_ip(text: &str) -> Result<Option<IpAddr>> {
    let ip = parse_or_none("source_ip", text, |text| {
        text.parse::<IpAddr>().map_err(|_| {
            format!("{text:?} is not an IP address: write one without a port, such as 203.0.113.10")
        })
    })?;
    Ok(ip.map(|ip| ip.to_canonical()))
}

fn read_digests(names: &str) -> Result<Option<DigestOffer>> {
    // The registrar's setting, and the challenges themselves, have the names in upper case.
    DigestOffer::from_name(&names.to_ascii_lowercase().replace(' ', "")).map_err(|_| {
        FieldError::new(
            "digests",
            format!(
                "digests is {names:?}: write one of {:?}",
                DigestOffer::NAMES
            ),
        )
    })
}

fn unless_zero(time: Duration) -> Option<Duration> {
    (!time.is_zero()).then_some(time)
}

fn unless_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}
