use crate::Attributes;

/// The values of the attribute `sip.callStatus`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallStatus {
    /// The INVITE is on its way.
    Dialing,
    /// Not answered yet.
    Ringing,
    /// Answered, and DTMF digits are being sent before the callee hears the room.
    Automation,
    /// Answered, and in the room.
    Active,
    /// About to leave the room.
    Hangup,
}

impl CallStatus {
    /// The status in a participant's attributes; `None` if it is missing or unknown.
    #[must_use]
    pub fn of(attributes: &Attributes) -> Option<Self> {
        let text = &**attributes.get("sip.callStatus")?;
        let all = [
            Self::Dialing,
            Self::Ringing,
            Self::Automation,
            Self::Active,
            Self::Hangup,
        ];
        all.into_iter().find(|status| status.as_str() == text)
    }

    /// Whether the call is answered and not about to end.
    #[must_use]
    pub fn is_answered(self) -> bool {
        matches!(self, Self::Active | Self::Automation)
    }

    /// The value on the wire.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Dialing => "dialing",
            Self::Ringing => "ringing",
            Self::Automation => "automation",
            Self::Active => "active",
            Self::Hangup => "hangup",
        }
    }
}
