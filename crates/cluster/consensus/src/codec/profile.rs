//! Encodes and decodes the profile of a trunk.

use tandem_model::{
    DtmfMethod, ForwardingStyle, IdentityHeader, NumberFormat, Preset, PrivacyStyle, TrunkProfile,
    UnknownChoice,
};

use crate::generated::events as wire;

pub(super) fn encode(profile: &TrunkProfile) -> wire::TrunkProfile {
    wire::TrunkProfile {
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

pub(super) fn decode(
    profile: &wire::TrunkProfile,
) -> Result<Option<Box<TrunkProfile>>, UnknownChoice> {
    let profile = TrunkProfile {
        preset: Preset::from_name(&profile.preset)?,
        number_format: NumberFormat::from_name(&profile.number_format)?,
        caller_format: NumberFormat::from_name(&profile.caller_format)?,
        tech_prefix: profile.tech_prefix.as_str().into(),
        user_phone: profile.user_phone,
        outbound_proxy: profile.outbound_proxy.as_str().into(),
        from_user: profile.from_user.as_str().into(),
        identity_header: IdentityHeader::from_name(&profile.identity_header)?,
        privacy: PrivacyStyle::from_name(&profile.privacy)?,
        always_withhold: profile.always_withhold,
        forwarding: ForwardingStyle::from_name(&profile.forwarding)?,
        dtmf_method: DtmfMethod::from_name(&profile.dtmf_method)?,
    };
    Ok(profile.boxed())
}
