//! The input and the output of the matcher. An *attempt* is an inbound call that asks to be admitted. One call may be
//! decided several times: at its first INVITE, after a digest challenge, and after the caller has dialled a PIN.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_model::{
    AccountId, DispatchRule, InboundTrunk, PinInput, ReasonCode, Revision, TrunkId,
};

/// The facts of an inbound call that decide its verdict.
#[derive(Clone, Copy, Debug)]
pub struct Attempt<'a> {
    /// The user part of To, or of the Request-URI: see [`Matcher::read_numbers`](crate::Matcher::read_numbers).
    pub called: &'a str,
    /// The user part of From.
    pub caller: &'a str,
    /// The address of the socket that the call came from.
    pub source: IpAddr,
    /// The state of the PIN dialogue.
    pub pin: PinInput,
    /// The trunk whose digest credentials the caller has given.
    pub authenticated: Option<&'a TrunkId>,
    /// The account whose digest credentials the caller has given. `caller` is then its caller ID.
    pub account: Option<&'a AccountId>,
    /// Whether the caller asks for privacy (RFC 3323 §4.2). The number is then hidden, as by a rule with
    /// `hide_phone_number`.
    pub is_private: bool,
}

/// The verdict on a call, with the trunk and the catalog revision behind it.
///
/// The matcher returns a borrowed decision ([`Match`]), because counting references costs more than the match. Use
/// [`Match::cloned`] to keep one.
#[derive(Clone, Debug)]
pub struct Decision<Rule = Arc<DispatchRule>, Trunk = Arc<InboundTrunk>> {
    /// The outcome for the call.
    pub verdict: Verdict<Rule>,
    /// The trunk that admitted the call.
    pub trunk: Option<Trunk>,
    /// The catalog revision that the matcher had.
    pub revision: Revision,
}

/// A decision borrowed from the matcher.
pub type Match<'m> = Decision<&'m Arc<DispatchRule>, &'m Arc<InboundTrunk>>;

impl Match<'_> {
    /// Copies the decision, so that it can outlive the matcher.
    #[must_use]
    pub fn cloned(&self) -> Decision {
        Decision {
            verdict: match self.verdict {
                Verdict::Challenge => Verdict::Challenge,
                Verdict::Enter(rule) => Verdict::Enter(Arc::clone(rule)),
                Verdict::AskPin(rule) => Verdict::AskPin(Arc::clone(rule)),
                Verdict::Refuse(refusal) => Verdict::Refuse(refusal),
            },
            trunk: self.trunk.cloned(),
            revision: self.revision,
        }
    }
}

/// The outcome of dispatching a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict<Rule = Arc<DispatchRule>> {
    /// The caller must authenticate with the trunk's credentials first.
    Challenge,
    /// The call enters the room of this rule.
    Enter(Rule),
    /// The caller must dial a PIN. This rule's media options apply until then.
    AskPin(Rule),
    /// The call is refused.
    Refuse(Refusal),
}

impl<Rule> Verdict<Rule> {
    /// The verdict as one word, also used as a metric label.
    #[must_use]
    pub fn code(&self) -> &'static str {
        match self {
            Self::Challenge => "challenge",
            Self::Enter(_) => "enter",
            Self::AskPin(_) => "ask-pin",
            Self::Refuse(refusal) => refusal.reason().code(),
        }
    }
}

/// Why a call is refused.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// The call belongs to no trunk, and no rule may take it without one.
    NoTrunk,
    /// A trunk admits the call, but no rule takes it.
    NoRule,
    /// The trunk of the called number admits only other source addresses.
    SourceNotAllowed,
    /// The trunks of the called number admit only other callers.
    CallerNotAllowed,
    /// No rule has the dialled PIN.
    WrongPin,
}

impl Refusal {
    /// The stable reason code.
    #[must_use]
    pub fn reason(self) -> ReasonCode {
        match self {
            Self::NoTrunk => ReasonCode::NoTrunk,
            Self::NoRule => ReasonCode::NoRule,
            Self::SourceNotAllowed => ReasonCode::SourceNotAllowed,
            Self::CallerNotAllowed => ReasonCode::CallerNotAllowed,
            Self::WrongPin => ReasonCode::WrongPin,
        }
    }

    /// The SIP status of the refusal.
    #[must_use]
    pub fn status(self) -> u16 {
        match self {
            Self::NoTrunk | Self::NoRule => 404,
            Self::SourceNotAllowed | Self::CallerNotAllowed | Self::WrongPin => 403,
        }
    }
}
