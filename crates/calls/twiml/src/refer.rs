//! The results of a `<Refer>`, in Twilio's words.

use strum::IntoStaticStr;

/// The statuses that the peer has sent for a REFER.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct ReferStatuses {
    /// The final status of the REFER.
    pub refer: Option<u16>,
    /// The status in the last NOTIFY, which is that of the call to the target.
    pub notify: Option<u16>,
}

/// How a `<Refer>` has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum ReferOutcome {
    /// The target has answered.
    #[strum(serialize = "in-progress")]
    Answered,
    /// The target is busy, or has declined.
    Busy,
    /// The target has not answered in time.
    NoAnswer,
    /// The REFER was not allowed or was rejected, or the target could not be called.
    Failed,
    /// The caller or an API client has ended the verb before the answer.
    Canceled,
}

impl ReferStatuses {
    /// Whether the peer is calling the target. Its NOTIFY may overtake the response to the REFER (RFC 3515 §2.4.4).
    #[must_use]
    pub fn is_accepted(self) -> bool {
        self.refer
            .map_or(self.notify.is_some(), |status| status < 300)
    }

    /// The outcome of a transfer that has failed with these statuses.
    #[must_use]
    pub fn failure(self) -> ReferOutcome {
        match self.notify {
            Some(486 | 600 | 603) => ReferOutcome::Busy,
            Some(408 | 480) => ReferOutcome::NoAnswer,
            Some(487) => ReferOutcome::Canceled,
            _ => ReferOutcome::Failed,
        }
    }

    /// The outcome of a transfer whose call ends now. Many peers report success by a BYE alone, but not after they have
    /// reported that the target rings.
    pub(crate) fn outcome_at_hangup(self) -> ReferOutcome {
        if self.is_accepted() && !matches!(self.notify, Some(180..=189)) {
            ReferOutcome::Answered
        } else {
            ReferOutcome::Canceled
        }
    }
}

impl ReferOutcome {
    /// The value of Twilio's field `ReferCallStatus`.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
