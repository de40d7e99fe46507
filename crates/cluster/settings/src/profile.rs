//! The profile of an outbound trunk.

use tandem_model::{
    DtmfMethod, ForwardingStyle, IdentityHeader, NumberFormat, Preset, PrivacyStyle, TrunkProfile,
    UnknownChoice,
};
use tandem_wire::livekit as wire;

use crate::{FieldError, Result};

/// Reads a profile; `None` if nothing is set.
pub(crate) fn read_profile(profile: &wire::SipTrunkProfile) -> Result<Option<Box<TrunkProfile>>> {
    let profile = TrunkProfile {
        preset: Preset::from_name(&profile.preset).map_err(unknown("profile.preset"))?,
        number_format: NumberFormat::from_name(&profile.number_format)
            .map_err(unknown("profile.number_format"))?,
        caller_format: NumberFormat::from_name(&profile.caller_format)
            .map_err(unknown("profile.caller_format"))?,
        tech_prefix: profile.tech_prefix.as_str().into(),
        user_phone: profile.user_phone,
        outbound_proxy: profile.outbound_proxy.as_str().into(),
        from_user: profile.from_user.as_str().into(),
        identity_header: IdentityHeader::from_name(&profile.identity_header)
            .map_err(unknown("profile.identity_header"))?,
        privacy: PrivacyStyle::from_name(&profile.privacy).map_err(unknown("profile.privacy"))?,
        always_withhold: profile.always_withhold,
        forwarding: ForwardingStyle::from_name(&profile.forwarding)
            .map_err(unknown("profile.forwarding"))?,
        dtmf_method: DtmfMethod::from_name(&profile.dtmf_method)
            .map_err(unknown("profile.dtmf_method"))?,
    };
    Ok(profile.boxed())
}

fn unknown(field: &'static str) -> impl FnOnce(UnknownChoice) -> FieldError {
    move |error| FieldError::about(field, error)
}

/// The profile as it was written, without the values of its preset.
pub(crate) fn write_profile(profile: &TrunkProfile) -> wire::SipTrunkProfile {
    wire::SipTrunkProfile {
        preset: Preset::name_of(profile.preset).to_owned(),
        number_format: NumberFormat::name_of(profile.number_format).to_owned(),
        caller_format: NumberFormat::name_of(profile.caller_format).to_owned(),
        tech_prefix: profile.tech_prefix.to_string(),
        user_phone: profile.user_phone,
        outbound_proxy: profile.outbound_proxy.to_string(),
        from_user: profile.from_user.to_string(),
        identity_header: IdentityHeader::name_of(profile.identity_header).to_owned(),
        privacy: PrivacyStyle::name_of(profile.privacy).to_owned(),
        always_withhold: profile.always_withhold,
        forwarding: ForwardingStyle::name_of(profile.forwarding).to_owned(),
        dtmf_method: DtmfMethod::name_of(profile.dtmf_method).to_owned(),
    }
}
