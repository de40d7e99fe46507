//! How a carrier wants its INVITEs written.

mod choices;
mod origin;
mod presets;

pub use self::choices::{
    DigestOffer, DtmfMethod, ForwardingStyle, IdentityHeader, NumberFormat, Preset, PrivacyStyle,
    UnknownChoice,
};
pub use self::origin::{CallOrigin, Evidence, Forwarded, ForwardingReason, LocationObject};

/// The conventions of an outbound trunk's carrier. `None` takes the value of the preset, or else the default.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct TrunkProfile {
    /// The provider whose conventions fill the settings that are not set.
    pub preset: Option<Preset>,
    /// The format of the called number.
    pub number_format: Option<NumberFormat>,
    /// The format of calling and forwarding numbers; that of the called number by default.
    pub caller_format: Option<NumberFormat>,
    /// Digits in front of the called number in the Request-URI and in To; empty means none.
    pub tech_prefix: Box<str>,
    /// Whether URIs with a phone number get `;user=phone` (RFC 3261 §19.1.1).
    pub user_phone: bool,
    /// The host, with an optional port, that receives all requests in place of the trunk's address (RFC 3261 §8.1.2).
    pub outbound_proxy: Box<str>,
    /// The user in From: a fixed one, [`Self::NUMBER`] or [`Self::ACCOUNT`]. Empty means the account for a trunk that
    /// registers, and the number for all others.
    pub from_user: Box<str>,
    /// The header field that asserts the trunk's own number.
    pub identity_header: Option<IdentityHeader>,
    /// How a number is withheld.
    pub privacy: Option<PrivacyStyle>,
    /// Whether the number is withheld in every call, apart from emergency calls.
    pub always_withhold: bool,
    /// How a forwarded call names its caller.
    pub forwarding: Option<ForwardingStyle>,
    /// How DTMF digits are sent.
    pub dtmf_method: Option<DtmfMethod>,
}

impl TrunkProfile {
    /// The value of `from_user` that stands for the calling number.
    pub const NUMBER: &'static str = "{number}";
    /// The value of `from_user` that stands for the user of the registration, or else the trunk's username.
    pub const ACCOUNT: &'static str = "{account}";

    /// Whether the Request-URI may differ from the number as it was dialled.
    #[must_use]
    pub fn changes_called_number(&self) -> bool {
        self.number_format.unwrap_or_default() != NumberFormat::Unchanged
            || !self.tech_prefix.is_empty()
            || self.user_phone
    }

    /// This profile, completed by that of its preset.
    pub(crate) fn completed(&self) -> Self {
        presets::complete(self)
    }

    /// Boxes the profile for a trunk's options; `None` when nothing is set.
    #[must_use]
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}
