//! The profiles of known providers. A change here changes the calls of stored trunks at the next upgrade.

use super::{ForwardingStyle, IdentityHeader, NumberFormat, Preset, PrivacyStyle, TrunkProfile};

/// Fills the settings that are not set with those of the preset.
pub(super) fn complete(own: &TrunkProfile) -> TrunkProfile {
    let preset = own.preset.map(profile_of).unwrap_or_default();
    TrunkProfile {
        number_format: own.number_format.or(preset.number_format),
        identity_header: own.identity_header.or(preset.identity_header),
        privacy: own.privacy.or(preset.privacy),
        forwarding: own.forwarding.or(preset.forwarding),
        ..own.clone()
    }
}

fn profile_of(preset: Preset) -> TrunkProfile {
    // These providers refuse calls whose From is not a number of the customer.
    let provider = |format| TrunkProfile {
        number_format: Some(format),
        privacy: Some(PrivacyStyle::Header),
        ..TrunkProfile::default()
    };
    match preset {
        Preset::Twilio | Preset::Plivo => provider(NumberFormat::E164),
        Preset::Telnyx => TrunkProfile {
            forwarding: Some(ForwardingStyle::Diversion),
            ..provider(NumberFormat::E164)
        },
        Preset::Vonage => provider(NumberFormat::Plain),
        // The operator's own dial plan decides the format.
        Preset::Asterisk | Preset::Freeswitch => TrunkProfile {
            forwarding: Some(ForwardingStyle::Diversion),
            ..TrunkProfile::default()
        },
        Preset::Kamailio => TrunkProfile {
            identity_header: Some(IdentityHeader::Asserted),
            forwarding: Some(ForwardingStyle::Diversion),
            ..TrunkProfile::default()
        },
    }
}
