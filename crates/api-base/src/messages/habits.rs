//! The habits of an outbound trunk, in requests and responses.

use tandem_model::{
    DtmfMethod, ForwardingStyle, Habits, IdentityHeader, NumberFormat, Preset, PrivacyStyle,
    UnknownChoice,
};
use tandem_wire::livekit as wire;

use crate::ApiError;

/// Reads habits; `None` if none is set.
pub(super) fn read(habits: &wire::SipHabits) -> Result<Option<Box<Habits>>, ApiError> {
    let habits = Habits {
        preset: Preset::from_name(&habits.preset).map_err(unknown("habits.preset"))?,
        number_format: NumberFormat::from_name(&habits.number_format)
            .map_err(unknown("habits.number_format"))?,
        caller_format: NumberFormat::from_name(&habits.caller_format)
            .map_err(unknown("habits.caller_format"))?,
        tech_prefix: habits.tech_prefix.as_str().into(),
        user_phone: habits.user_phone,
        outbound_proxy: habits.outbound_proxy.as_str().into(),
        from_user: habits.from_user.as_str().into(),
        identity_header: IdentityHeader::from_name(&habits.identity_header)
            .map_err(unknown("habits.identity_header"))?,
        privacy: PrivacyStyle::from_name(&habits.privacy).map_err(unknown("habits.privacy"))?,
        always_withhold: habits.always_withhold,
        forwarding: ForwardingStyle::from_name(&habits.forwarding)
            .map_err(unknown("habits.forwarding"))?,
        dtmf_method: DtmfMethod::from_name(&habits.dtmf_method)
            .map_err(unknown("habits.dtmf_method"))?,
    };
    Ok(habits.boxed())
}

fn unknown(field: &'static str) -> impl FnOnce(UnknownChoice) -> ApiError {
    move |error| ApiError::invalid(format!("{field}: {error}")).with("field", field)
}

/// The habits as they were written, without the values of their preset.
pub(super) fn shown(habits: &Habits) -> wire::SipHabits {
    wire::SipHabits {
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
