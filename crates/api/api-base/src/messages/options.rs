//! Trunk fields that only Tandem has, in requests and responses.
//!
//! The model stores them as the trunk's *options* (`TrunkOptions`).

use std::time::Duration;

use tandem_catalog::{Command, ListChange, TrunkOptionsUpdate};
use tandem_model::{
    AllowedDestinations, CountryCode, DigestOffer, Quota, Region, Registration, Residency, TrunkId,
    TrunkOptions, UsageLimits,
};
use tandem_wire::livekit as wire;

use super::duration::{duration, wire_duration};
use crate::ApiError;

/// Tandem's own fields that both inbound and outbound trunks have.
pub trait OwnFields {
    /// Reads the fields; an absent one changes nothing.
    ///
    /// # Errors
    /// [`ApiError`], which names the field.
    fn own_fields(&self) -> Result<TrunkOptionsUpdate, ApiError>;
}

/// Tandem's own fields of an inbound trunk, except for its regions, whose form differs between the messages.
pub trait InboundFields: OwnFields {
    /// Reads these fields and the common ones; an absent one changes nothing.
    ///
    /// # Errors
    /// [`ApiError`], which names the field.
    fn inbound_fields(&self) -> Result<TrunkOptionsUpdate, ApiError>;
}

/// Tandem's own fields of an outbound trunk.
pub trait OutboundFields: OwnFields {
    /// Reads these fields and the common ones; an absent one changes nothing.
    ///
    /// # Errors
    /// [`ApiError`], which names the field.
    fn outbound_fields(&self) -> Result<TrunkOptionsUpdate, ApiError>;
}

macro_rules! own_fields {
    ($($message:ty),*) => {$(
        impl OwnFields for $message {
            fn own_fields(&self) -> Result<TrunkOptionsUpdate, ApiError> {
                let refer_trunk = self.refer_trunk_id.as_deref();
                Ok(TrunkOptionsUpdate {
                    refer_trunk: refer_trunk.map(refer_trunk_of).transpose()?,
                    advertised_host: self.advertised_host.as_deref().map(Into::into),
                    international_prefix: self.international_prefix.as_deref().map(Into::into),
                    limits: self.limits.as_ref().map(limits_of).transpose()?,
                    ..TrunkOptionsUpdate::default()
                })
            }
        }
    )*};
}

macro_rules! inbound_fields {
    ($($message:ty),*) => {$(
        impl InboundFields for $message {
            fn inbound_fields(&self) -> Result<TrunkOptionsUpdate, ApiError> {
                let country = self.number_country.as_deref();
                Ok(TrunkOptionsUpdate {
                    number_country: country.map(number_country_of).transpose()?,
                    called_number_header: self.called_number_header.as_deref().map(Into::into),
                    digests: self.digests.as_deref().map(digests_of).transpose()?,
                    ..self.own_fields()?
                })
            }
        }
    )*};
}

macro_rules! outbound_fields {
    ($($message:ty),*) => {$(
        impl OutboundFields for $message {
            fn outbound_fields(&self) -> Result<TrunkOptionsUpdate, ApiError> {
                let interval = duration("health_interval", self.health_interval.clone())?;
                let or_none = |interval| Some(interval).filter(|one: &Duration| !one.is_zero());
                let registration = self.registration.clone();
                Ok(TrunkOptionsUpdate {
                    health_interval: interval.map(or_none),
                    registration: registration.map(registration_of).transpose()?,
                    max_queue_time: duration("max_queue_time", self.max_queue_time.clone())?,
                    profile: self.profile.as_ref().map(super::profile::read).transpose()?,
                    ..self.own_fields()?
                })
            }
        }
    )*};
}

own_fields!(
    wire::SipInboundTrunkInfo,
    wire::SipInboundTrunkUpdate,
    wire::SipOutboundTrunkInfo,
    wire::SipOutboundTrunkUpdate
);
inbound_fields!(wire::SipInboundTrunkInfo, wire::SipInboundTrunkUpdate);
outbound_fields!(wire::SipOutboundTrunkInfo, wire::SipOutboundTrunkUpdate);

/// Reads the field `regions` of a whole inbound trunk or rule.
pub(crate) fn residency(names: &[String]) -> Result<Residency, ApiError> {
    let regions = names.iter().map(|name| region(name));
    Ok(Residency::within(regions.collect::<Result<Vec<_>, _>>()?))
}

/// Reads the field `regions` of a replace; `None` if it is empty. LiveKit's clients do not know the field, and must not
/// lift a restriction by writing an object back.
///
/// # Errors
/// [`ApiError`] for a malformed name.
pub fn named_regions(names: &[String]) -> Result<Option<ListChange<Region>>, ApiError> {
    let residency = residency(names)?;
    Ok(residency.is_restricted().then(|| ListChange {
        set: residency.regions().to_vec(),
        add: Vec::new(),
        remove: Vec::new(),
        clear: false,
    }))
}

pub(crate) fn region(name: &str) -> Result<Region, ApiError> {
    Region::try_new(name)
        .map_err(|error| ApiError::invalid(format!("regions: {error}")).with("field", "regions"))
}

/// The options of a new trunk.
pub(crate) fn own_options(
    named: &TrunkOptionsUpdate,
    residency: Residency,
) -> Option<Box<TrunkOptions>> {
    let options = TrunkOptions {
        residency,
        ..TrunkOptions::default()
    };
    // A new trunk is an update of the defaults, so that no field can work in only one of the two.
    let mut options = options.boxed();
    named.apply_to(&mut options, &[]);
    options
}

fn number_country_of(code: &str) -> Result<Option<CountryCode>, ApiError> {
    if code.is_empty() {
        return Ok(None);
    }
    CountryCode::try_new(code).map(Some).map_err(|error| {
        ApiError::invalid(format!("number_country: {error}")).with("field", "number_country")
    })
}

fn digests_of(names: &str) -> Result<Option<DigestOffer>, ApiError> {
    // The registrar's setting, and the challenges themselves, have the names in upper case.
    DigestOffer::from_name(&names.to_ascii_lowercase().replace(' ', "")).map_err(|_| {
        let text = format!(
            "digests is {names:?}: write one of {:?}",
            DigestOffer::NAMES
        );
        ApiError::invalid(text).with("field", "digests")
    })
}

fn refer_trunk_of(id: &str) -> Result<Option<TrunkId>, ApiError> {
    if id.is_empty() {
        return Ok(None);
    }
    TrunkId::try_new(id).map(Some).map_err(|error| {
        let text = format!("refer_trunk_id: {id:?}: {error}");
        ApiError::invalid(text).with("field", "refer_trunk_id")
    })
}

fn registration_of(wanted: wire::SipRegistration) -> Result<Option<Registration>, ApiError> {
    let registration = Registration {
        registrar: wanted.registrar.into(),
        expires: duration("registration.expires", wanted.expires)?,
        user: wanted.user.into(),
    };
    Ok(wanted.enabled.then_some(registration))
}

fn limits_of(wanted: &wire::SipUsageLimits) -> Result<UsageLimits, ApiError> {
    let field = "limits.allowed_destinations";
    let destinations = AllowedDestinations::try_new(&wanted.allowed_destinations)
        .map_err(|error| ApiError::invalid(format!("{field}: {error}")).with("field", field))?;
    let quota = Quota {
        calls_per_day: wanted.calls_per_day,
        minutes_per_day: wanted.minutes_per_day,
        concurrent_calls: wanted.concurrent_calls,
        calls_per_second: wanted.calls_per_second,
    };
    Ok(UsageLimits {
        destinations,
        quota,
    })
}

/// Limits in a response; `None` if none is set.
pub fn shown_limits(limits: &UsageLimits) -> Option<wire::SipUsageLimits> {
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

/// A registration in a response.
pub(crate) fn registration(registration: &Registration) -> wire::SipRegistration {
    wire::SipRegistration {
        enabled: true,
        registrar: registration.registrar.to_string(),
        expires: registration.expires.map(wire_duration),
        user: registration.user.to_string(),
    }
}

/// The trunk for calls that peers request by REFER, in a response.
pub(crate) fn refer_trunk(options: Option<&TrunkOptions>) -> Option<String> {
    let id = options.and_then(|options| options.refer_trunk.as_ref());
    id.map(ToString::to_string)
}

/// A text of the options in a response; `None` if it is empty.
pub(crate) fn shown_text(
    options: Option<&TrunkOptions>,
    text: impl Fn(&TrunkOptions) -> &str,
) -> Option<String> {
    let text = options.map(text).filter(|text| !text.is_empty());
    text.map(str::to_owned)
}

/// Adds the options that a replace names, in the same transaction. The other stored options are kept.
pub fn replacing<U: Default + PartialEq>(
    replace: Command,
    named: U,
    update: impl FnOnce(U) -> Command,
) -> Command {
    if named == U::default() {
        replace
    } else {
        Command::All(vec![replace, update(named)])
    }
}
