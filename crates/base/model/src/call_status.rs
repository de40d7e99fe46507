use strum::{EnumString, IntoStaticStr};

use crate::{Attributes, Hold, attribute};

/// Whether the audio of its room reaches the phone with these attributes now.
#[must_use]
pub fn is_listening(phone: &Attributes) -> bool {
    CallStatus::of(phone) == Some(CallStatus::Active)
        && Hold::of(phone).is_none()
        && !phone.contains_key(attribute::SEND_ONLY)
}

/// The values of the attribute `sip.callStatus`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum CallStatus {
    /// The INVITE is on its way.
    Dialing,
    /// Not answered yet, or the ACK has not arrived.
    Ringing,
    /// Answered, and DTMF digits are being sent before the callee hears the room.
    Automation,
    /// Answered and acknowledged, so that the peer hears its room.
    Active,
    /// About to leave the room.
    Hangup,
}

impl CallStatus {
    /// The status in a participant's attributes; `None` if it is missing or unknown.
    #[must_use]
    pub fn of(attributes: &Attributes) -> Option<Self> {
        let text = &**attributes.get(attribute::CALL_STATUS)?;
        text.parse().ok()
    }

    /// Whether the call is answered and not about to end.
    #[must_use]
    pub fn is_answered(self) -> bool {
        matches!(self, Self::Active | Self::Automation)
    }

    /// The value on the wire.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// Whether a call is in the room only so that its caller hears its early media. It names that caller already, but joins
/// the caller's bridge only with its answer. Until then it must not make the room answer anybody.
#[must_use]
pub fn rings_for_caller(attributes: &Attributes) -> bool {
    attributes.contains_key(attribute::BRIDGED_CALL_ID)
        && !attributes.contains_key(attribute::BRIDGE_ID)
        && matches!(
            CallStatus::of(attributes),
            Some(CallStatus::Dialing | CallStatus::Ringing)
        )
}
