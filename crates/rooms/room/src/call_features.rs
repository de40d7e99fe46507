//! The features of a call that a room asks about after every change.

use tandem_model::{Attributes, ConferenceRole, Hold, attribute};

/// Read from a participant's attributes whenever these change. Most calls have none of the features, and each change of a
/// room would otherwise search the attributes of all participants many times.
#[derive(Default)]
pub(crate) struct CallFeatures {
    pub(crate) hold: Option<Hold>,
    pub(crate) bridge: Option<Box<str>>,
    pub(crate) early_media_for: Option<Box<str>>,
    pub(crate) conference_role: Option<ConferenceRole>,
    pub(crate) is_accepted: bool,
    pub(crate) requests_recording: bool,
    pub(crate) is_recording_paused: bool,
    pub(crate) is_recording_stopped: bool,
}

impl CallFeatures {
    pub(crate) fn of(attributes: &Attributes) -> Self {
        let mut features = Self::default();
        for (name, value) in attributes {
            match &**name {
                attribute::PEER_HOLD | attribute::HOLD => features.hold = Hold::of(attributes),
                attribute::BRIDGE_ID => features.bridge = Some(value.clone()),
                attribute::EARLY_MEDIA_FOR => features.early_media_for = Some(value.clone()),
                attribute::CONFERENCE => features.conference_role = ConferenceRole::of(attributes),
                attribute::ACCEPTED => features.is_accepted = true,
                attribute::RECORDING => features.requests_recording = &**value == "true",
                attribute::RECORDING_PAUSED => features.is_recording_paused = true,
                attribute::RECORDING_STOPPED => features.is_recording_stopped = true,
                _ => {}
            }
        }
        features
    }
}
