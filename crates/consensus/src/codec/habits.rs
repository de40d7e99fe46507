//! Encodes and decodes the habits of a trunk.

use tandem_model::{
    DtmfMethod, ForwardingStyle, Habits, IdentityHeader, NumberFormat, Preset, PrivacyStyle,
    UnknownChoice,
};

use crate::generated::events as wire;

pub(super) fn encode(habits: &Habits) -> wire::Habits {
    wire::Habits {
        preset: Preset::name_of(habits.preset).to_owned(),
        number_format: NumberFormat::name_of(habits.number_format).to_owned(),
        caller_format: NumberFormat::name_of(habits.caller_format).to_owned(),
        tech_prefix: habits.tech_prefix.to_string(),
        user_phone: habits.user_phone,
        outbound_proxy: habits.outbound_proxy.to_string(),
        from_user: habits.from_user.to_string(),
        identity_header: IdentityHeader::name_of(habits.identity_header).to_owned(),
        privacy: PrivacyStyle::name_of(habits.privacy).to_owned(),
        always_withhold: habits.always_withhold,
        forwarding: ForwardingStyle::name_of(habits.forwarding).to_owned(),
        dtmf_method: DtmfMethod::name_of(habits.dtmf_method).to_owned(),
    }
}

pub(super) fn decode(habits: &wire::Habits) -> Result<Option<Box<Habits>>, UnknownChoice> {
    let habits = Habits {
        preset: Preset::from_name(&habits.preset)?,
        number_format: NumberFormat::from_name(&habits.number_format)?,
        caller_format: NumberFormat::from_name(&habits.caller_format)?,
        tech_prefix: habits.tech_prefix.as_str().into(),
        user_phone: habits.user_phone,
        outbound_proxy: habits.outbound_proxy.as_str().into(),
        from_user: habits.from_user.as_str().into(),
        identity_header: IdentityHeader::from_name(&habits.identity_header)?,
        privacy: PrivacyStyle::from_name(&habits.privacy)?,
        always_withhold: habits.always_withhold,
        forwarding: ForwardingStyle::from_name(&habits.forwarding)?,
        dtmf_method: DtmfMethod::from_name(&habits.dtmf_method)?,
    };
    Ok(habits.boxed())
}
