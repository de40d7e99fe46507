use crate::{Attributes, Headers};

/// How SIP headers and participant attributes map to each other.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HeaderRules {
    /// Headers with fixed values: sent in the 200 of an inbound call and in the INVITE of an outbound call.
    pub literal: Headers,
    /// Header names to attribute names.
    pub to_attributes: Headers,
    /// Attribute names to header names.
    pub from_attributes: Attributes,
    /// Headers that are copied to `sip.h.*` attributes without a mapping.
    pub include: IncludeHeaders,
}

/// Headers that are copied to `sip.h.*` attributes without a mapping. Each variant includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub enum IncludeHeaders {
    /// None.
    #[default]
    None,
    /// Headers whose name begins with `X-`.
    X,
    /// Every header.
    All,
}
