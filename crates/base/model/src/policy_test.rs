use std::net::IpAddr;

use crate::{PhoneNumber, PinInput, Region, Timestamp};

/// An inbound call, and the routing that it must get.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PolicyTest {
    /// Names the test in results and refusals.
    pub name: Box<str>,
    /// The calling number or user.
    pub from: PhoneNumber,
    /// The called number or user.
    pub to: PhoneNumber,
    /// The source address of the INVITE.
    pub source: IpAddr,
    /// The caller's input if a rule asks for a PIN.
    pub pin: PinInput,
    /// Whether the caller has the credentials of its trunk.
    pub is_authenticated: bool,
    /// Whether the caller requests privacy (RFC 3323 §4.2).
    pub is_private: bool,
    /// The time of the call, for opening hours. Without it, every rule is open.
    pub at: Option<Timestamp>,
    /// The keys that the caller presses, one for each menu.
    pub keys: Box<str>,
    /// The region of the call's gateway. Without it, shares that are limited to a region do not apply.
    pub region: Option<Region>,
    /// The routing that passes the test.
    pub expect: Expectation,
}

/// The expected routing of a call. Empty fields match every call.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Expectation {
    /// The code of a verdict, or [`Self::ANY_REJECTION`].
    pub verdict: Box<str>,
    /// The final SIP status.
    pub status: Option<u16>,
    /// The id or name of the inbound trunk.
    pub trunk: Box<str>,
    /// The id or name of the dispatch rule.
    pub rule: Box<str>,
    /// The name of the room, in which `*` stands for any text.
    pub room: Box<str>,
    /// The last target on the call's path, such as `rule:night`. A call that stays at its rule has that rule.
    pub target: Box<str>,
}

impl Expectation {
    /// The verdict that matches a rejection with any reason.
    pub const ANY_REJECTION: &'static str = "reject";
}
