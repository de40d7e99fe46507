//! The habits of known providers. A change here changes the calls of stored trunks at the next upgrade.

use super::{ForwardingStyle, Habits, IdentityHeader, NumberFormat, Preset, PrivacyStyle};

/// Fills the settings that are not set with those of the preset.
pub(super) fn complete(own: &Habits) -> Habits {
    let preset = own.preset.map(habits_of).unwrap_or_default();
    Habits {
        number_format: own.number_format.or(preset.number_format),
        identity_header: own.identity_header.or(preset.identity_header),
        privacy: own.privacy.or(preset.privacy),
        forwarding: own.forwarding.or(preset.forwarding),
        ..own.clone()
    }
}

fn habits_of(preset: Preset) -> Habits {
    // These providers refuse calls whose From is not a number of the customer.
    let provider = |format| Habits {
        number_format: Some(format),
        privacy: Some(PrivacyStyle::Header),
        ..Habits::default()
    };
    match preset {
        Preset::Twilio | Preset::Plivo => provider(NumberFormat::E164),
        Preset::Telnyx => Habits {
            forwarding: Some(ForwardingStyle::Diversion),
            ..provider(NumberFormat::E164)
        },
        Preset::Vonage => provider(NumberFormat::Plain),
        // The operator's own dial plan decides the format.
        Preset::Asterisk | Preset::Freeswitch => Habits {
            forwarding: Some(ForwardingStyle::Diversion),
            ..Habits::default()
        },
        Preset::Kamailio => Habits {
            identity_header: Some(IdentityHeader::Asserted),
            forwarding: Some(ForwardingStyle::Diversion),
            ..Habits::default()
        },
    }
}
