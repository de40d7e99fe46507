//! Trunks, with the fields that LiveKit has. Tandem's own fields are in `trunk_options.rs`.

use tandem_model::{
    AllowedAddress, Auth, CallLimits, CountryCode, HeaderRules, InboundTrunkSpec,
    OutboundTrunkSpec, PhoneNumber, SipTransport,
};
use tandem_wire::livekit as wire;

use crate::media::{read_encryption, read_media, write_encryption, write_media};
use crate::trunk_options::{new_options, write_inbound_fields, write_outbound_fields};
use crate::values::{
    parse_or_none, read_address, read_all, read_duration, read_include, read_map, read_numbers,
    write_duration, write_include, write_map, write_texts,
};
use crate::{FieldError, Result};

/// Reads all settings of an inbound trunk, except for its password.
///
/// # Errors
/// [`FieldError`].
pub fn read_inbound_trunk(info: wire::SipInboundTrunkInfo) -> Result<InboundTrunkSpec> {
    Ok(InboundTrunkSpec {
        options: new_options(&info)?,
        name: info.name.into(),
        metadata: info.metadata.into(),
        numbers: read_numbers(&info.numbers),
        allowed_addresses: read_all(&info.allowed_addresses, |text| read_address(text))?,
        allowed_numbers: read_numbers(&info.allowed_numbers),
        auth: Auth {
            username: info.auth_username.into(),
            password: None,
            realm: info.auth_realm.into(),
        },
        headers: HeaderRules {
            literal: read_map(info.headers),
            to_attributes: read_map(info.headers_to_attributes),
            from_attributes: read_map(info.attributes_to_headers),
            include: read_include(info.include_headers),
        },
        limits: CallLimits {
            ringing_timeout: read_duration("trunk.ringing_timeout", info.ringing_timeout)?,
            ringing_timeout_status: read_ringing_status(info.ringing_timeout_status)?,
            max_call_duration: read_duration("trunk.max_call_duration", info.max_call_duration)?,
        },
        krisp_enabled: info.krisp_enabled,
        media_encryption: read_encryption(info.media_encryption),
        media: info.media.as_ref().map(read_media).transpose()?,
    })
}

/// The settings of an inbound trunk, without its password.
#[must_use]
pub fn write_inbound_trunk(spec: &InboundTrunkSpec) -> wire::SipInboundTrunkInfo {
    wire::SipInboundTrunkInfo {
        name: spec.name.to_string(),
        metadata: spec.metadata.to_string(),
        numbers: write_texts(&spec.numbers, PhoneNumber::as_str),
        allowed_addresses: write_texts(&spec.allowed_addresses, AllowedAddress::as_str),
        allowed_numbers: write_texts(&spec.allowed_numbers, PhoneNumber::as_str),
        auth_username: spec.auth.username.to_string(),
        auth_realm: spec.auth.realm.to_string(),
        headers: write_map(&spec.headers.literal),
        headers_to_attributes: write_map(&spec.headers.to_attributes),
        attributes_to_headers: write_map(&spec.headers.from_attributes),
        include_headers: write_include(spec.headers.include),
        ringing_timeout: spec.limits.ringing_timeout.map(write_duration),
        ringing_timeout_status: spec
            .limits
            .ringing_timeout_status
            .unwrap_or_default()
            .into(),
        max_call_duration: spec.limits.max_call_duration.map(write_duration),
        krisp_enabled: spec.krisp_enabled,
        media_encryption: write_encryption(spec.media_encryption),
        media: spec.media.as_ref().map(write_media),
        ..spec
            .options
            .as_deref()
            .map(write_inbound_fields)
            .unwrap_or_default()
    }
}

/// Reads all settings of an outbound trunk, except for its password.
///
/// # Errors
/// [`FieldError`].
pub fn read_outbound_trunk(info: wire::SipOutboundTrunkInfo) -> Result<OutboundTrunkSpec> {
    Ok(OutboundTrunkSpec {
        options: new_options(&info)?,
        name: info.name.into(),
        metadata: info.metadata.into(),
        address: info.address.into(),
        transport: read_transport(info.transport),
        numbers: read_numbers(&info.numbers),
        auth: Auth {
            username: info.auth_username.into(),
            ..Auth::default()
        },
        headers: HeaderRules {
            literal: read_map(info.headers),
            to_attributes: read_map(info.headers_to_attributes),
            from_attributes: read_map(info.attributes_to_headers),
            include: read_include(info.include_headers),
        },
        media_encryption: read_encryption(info.media_encryption),
        destination_country: parse_or_none(
            "destination_country",
            &info.destination_country,
            CountryCode::try_new,
        )?,
        from_host: info.from_host.into(),
        media: info.media.as_ref().map(read_media).transpose()?,
    })
}

/// The settings of an outbound trunk, without its password.
#[must_use]
pub fn write_outbound_trunk(spec: &OutboundTrunkSpec) -> wire::SipOutboundTrunkInfo {
    wire::SipOutboundTrunkInfo {
        name: spec.name.to_string(),
        metadata: spec.metadata.to_string(),
        address: spec.address.to_string(),
        transport: write_transport(spec.transport),
        numbers: write_texts(&spec.numbers, PhoneNumber::as_str),
        auth_username: spec.auth.username.to_string(),
        headers: write_map(&spec.headers.literal),
        headers_to_attributes: write_map(&spec.headers.to_attributes),
        attributes_to_headers: write_map(&spec.headers.from_attributes),
        include_headers: write_include(spec.headers.include),
        media_encryption: write_encryption(spec.media_encryption),
        destination_country: spec
            .destination_country
            .map(|code| code.as_str().to_owned())
            .unwrap_or_default(),
        from_host: spec.from_host.to_string(),
        media: spec.media.as_ref().map(write_media),
        ..spec
            .options
            .as_deref()
            .map(write_outbound_fields)
            .unwrap_or_default()
    }
}

/// Reads `ringing_timeout_status`; `None` stands for the default.
///
/// # Errors
/// The number has no name, so a response in JSON could not show it.
pub fn read_ringing_status(number: i32) -> Result<Option<u16>> {
    match wire::SipStatusCode::try_from(number) {
        Ok(wire::SipStatusCode::SipStatusUnknown) => Ok(None),
        Ok(_) => Ok(u16::try_from(number).ok()),
        Err(_) => {
            let text = format!(
                "ringing_timeout_status is {number}, which is not a SIP status: write a status such as 486 or 503"
            );
            Err(FieldError::new("trunk.ringing_timeout_status", text))
        }
    }
}

/// Reads the number of a `SIPTransport`. An unknown one is the default, as in LiveKit.
#[must_use]
pub fn read_transport(number: i32) -> SipTransport {
    match wire::SipTransport::try_from(number) {
        Ok(wire::SipTransport::Udp) => SipTransport::Udp,
        Ok(wire::SipTransport::Tcp) => SipTransport::Tcp,
        Ok(wire::SipTransport::Tls) => SipTransport::Tls,
        Ok(wire::SipTransport::Auto) | Err(_) => SipTransport::Auto,
    }
}

fn write_transport(transport: SipTransport) -> i32 {
    match transport {
        SipTransport::Auto => wire::SipTransport::Auto.into(),
        SipTransport::Udp => wire::SipTransport::Udp.into(),
        SipTransport::Tcp => wire::SipTransport::Tcp.into(),
        SipTransport::Tls => wire::SipTransport::Tls.into(),
    }
}
