use crate::attribute;

/// An attribute with a statement of the carrier about an inbound call. Applications rely on these, so only the gateway sets
/// them: all are [reserved](attribute::is_reserved).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AssertedAttribute {
    /// The caller's number in P-Asserted-Identity (RFC 3325).
    Number,
    /// The display name there.
    Name,
    /// The number that has last forwarded the call (RFC 5806, RFC 7044).
    ForwardedFrom,
    /// The reason of that forwarding, as Diversion names it, such as `no-answer`.
    ForwardReason,
    /// The result of the carrier's STIR/SHAKEN verification (3GPP TS 24.229 §7.2A.20).
    Verstat,
}

impl AssertedAttribute {
    /// The attributes that are left out when a call's numbers are hidden.
    pub const PERSONAL: [Self; 3] = [Self::Number, Self::Name, Self::ForwardedFrom];

    /// The name among a participant's attributes.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Number => attribute::ASSERTED_NUMBER,
            Self::Name => attribute::ASSERTED_NAME,
            Self::ForwardedFrom => attribute::FORWARDED_FROM,
            Self::ForwardReason => attribute::FORWARD_REASON,
            Self::Verstat => attribute::VERSTAT,
        }
    }
}
