use crate::PhoneNumber;

/// Information about the caller of an outbound call. It is the same whichever trunk carries the call.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CallOrigin {
    /// Whether the caller has asked to withhold the calling number (RFC 3323).
    pub is_withheld: bool,
    /// Set if the call continues that of another caller.
    pub forwarded: Option<Forwarded>,
    /// Parts of the original caller's INVITE. They are only sent in a forwarded call, or in an emergency call.
    pub evidence: Evidence,
}

/// The parts of a caller's INVITE with which the next carrier verifies, traces or locates the call.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Evidence {
    /// Names and values, in the order of the INVITE. The names have their usual spelling, and no value has a line end.
    pub fields: Vec<(Box<str>, Box<str>)>,
    /// The service URN of an emergency call, such as `urn:service:sos.fire` (RFC 5031).
    pub service: Option<Box<str>>,
    /// The location in the body of an emergency call.
    pub location: Option<LocationObject>,
}

impl Evidence {
    /// The values of the fields with this name.
    pub fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        let named = self.fields.iter().filter(move |(own, _)| **own == *name);
        named.map(|(_, value)| &**value)
    }
}

/// A PIDF-LO document (RFC 4119). Tandem does not read it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LocationObject {
    /// The value of Content-ID, by which Geolocation names the document; may be empty.
    pub content_id: Box<str>,
    /// The XML.
    pub document: Box<[u8]>,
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
