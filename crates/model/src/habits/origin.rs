use crate::PhoneNumber;

/// The facts about an outbound call's caller that hold for every trunk.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CallOrigin {
    /// Whether the caller has asked to withhold the calling number (RFC 3323).
    pub is_withheld: bool,
    /// Set if the call continues that of another caller.
    pub forwarded: Option<Forwarded>,
}

/// The call that a fallback, a `<Dial>` or a transfer passes on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Forwarded {
    /// The number of its caller; `None` if that is withheld or hidden.
    pub caller: Option<PhoneNumber>,
    /// The number that the caller has dialled.
    pub called: PhoneNumber,
    /// Why the call is passed on.
    pub reason: ForwardingReason,
}

/// Why a call is forwarded (RFC 5806 §4).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ForwardingReason {
    /// An application passes the call on without ringing anybody.
    Unconditional,
    /// No phone or agent has answered.
    NoAnswer,
    /// A phone has transferred or redirected the call.
    Deflection,
}
