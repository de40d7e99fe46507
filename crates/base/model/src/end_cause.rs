//! The causes in a peer's `Reason` (RFC 3326) that are passed from one leg of a call to the other.

use std::fmt;

/// A cause of telephone networks, from 1 to 127 (ITU-T Q.850).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Q850Cause(u8);

/// Why a peer has ended or rejected its call. The default says nothing.
///
/// The `text` of a `Reason` is not kept, because it may name a party whose number is hidden.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct EndCause {
    /// The cause for the protocol `Q.850`.
    pub q850: Option<Q850Cause>,
    /// Another phone has answered, so the cancelled one lists no missed call (RFC 3326 §3.1).
    pub is_completed_elsewhere: bool,
}

impl Q850Cause {
    /// `None` outside the range.
    #[must_use]
    pub fn new(number: u32) -> Option<Self> {
        let number = u8::try_from(number).ok()?;
        (1..=127).contains(&number).then_some(Self(number))
    }
}

impl From<Q850Cause> for u32 {
    fn from(cause: Q850Cause) -> Self {
        cause.0.into()
    }
}

impl fmt::Display for Q850Cause {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl From<Option<Q850Cause>> for EndCause {
    fn from(q850: Option<Q850Cause>) -> Self {
        Self {
            q850,
            is_completed_elsewhere: false,
        }
    }
}
