//! The features of a call that a room asks about after every change.

use tandem_model::{
    ACCEPTED_ATTRIBUTE, Attributes, BRIDGE_ATTRIBUTE, CONFERENCE_ATTRIBUTE, ConferenceRole,
    EARLY_MEDIA_ATTRIBUTE, Hold, RECORDING_ATTRIBUTE,
};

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
}

impl CallFeatures {
    pub(crate) fn of(attributes: &Attributes) -> Self {
        let mut features = Self::default();
        for (name, value) in attributes {
            match &**name {
                Hold::PEER_ATTRIBUTE | Hold::APPLICATION_ATTRIBUTE => {
                    features.hold = Hold::of(attributes)
                }
                BRIDGE_ATTRIBUTE => features.bridge = Some(value.clone()),
                EARLY_MEDIA_ATTRIBUTE => features.early_media_for = Some(value.clone()),
                CONFERENCE_ATTRIBUTE => features.conference_role = ConferenceRole::of(attributes),
                ACCEPTED_ATTRIBUTE => features.is_accepted = true,
                RECORDING_ATTRIBUTE => features.requests_recording = &**value == "true",
                _ => {}
            }
        }
        features
    }
}
