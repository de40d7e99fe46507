//! The settings that have a few named values. The names are those of the API and of the log, and never change.

/// A text that is not the name of a setting's value.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{found:?} is unknown: write one of {}", known.join(", "))]
pub struct UnknownChoice {
    found: Box<str>,
    known: &'static [&'static str],
}

macro_rules! choice {
    ($(#[$meta:meta])* $name:ident { $($(#[$doc:meta])* $variant:ident = $text:literal,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum $name {
            $($(#[$doc])* $variant,)*
        }

        impl $name {
            /// The names of all values.
            pub const NAMES: &'static [&'static str] = &[$($text),*];

            /// Reads a name; `None` for an empty text.
            ///
            /// # Errors
            /// [`UnknownChoice`], which lists the names.
            pub fn from_name(name: &str) -> Result<Option<Self>, UnknownChoice> {
                match name {
                    "" => Ok(None),
                    $($text => Ok(Some(Self::$variant)),)*
                    _ => Err(UnknownChoice { found: name.into(), known: Self::NAMES }),
                }
            }

            /// The name of a value; empty for `None`.
            #[must_use]
            pub fn name_of(value: Option<Self>) -> &'static str {
                match value {
                    None => "",
                    $(Some(Self::$variant) => $text,)*
                }
            }
        }
    };
}

choice! {
    /// A provider or PBX that has a page in `docs/providers`.
    Preset {
        /// Twilio's Elastic SIP Trunking.
        Twilio = "twilio",
        /// Telnyx.
        Telnyx = "telnyx",
        /// Plivo's Zentrunk.
        Plivo = "plivo",
        /// Vonage.
        Vonage = "vonage",
        /// Asterisk with `res_pjsip`.
        Asterisk = "asterisk",
        /// FreeSWITCH.
        Freeswitch = "freeswitch",
        /// Kamailio.
        Kamailio = "kamailio",
    }
}

choice! {
    /// The spelling of a public phone number. Extensions, short codes and SIP users are never changed.
    #[derive(Default)]
    NumberFormat {
        /// As the request, rule or phone has written it.
        #[default]
        Unchanged = "unchanged",
        /// `+4930123456`.
        E164 = "e164",
        /// `4930123456`.
        Plain = "plain",
        /// `004930123456`.
        International = "international",
        /// `030123456` in the trunk's country, and as [`Self::International`] elsewhere.
        National = "national",
    }
}

choice! {
    /// The header field that asserts the trunk's own number (RFC 3325).
    #[derive(Default)]
    IdentityHeader {
        /// P-Asserted-Identity, if no other field has the number, or the number is withheld.
        #[default]
        Auto = "auto",
        /// P-Asserted-Identity in every call.
        Asserted = "asserted",
        /// P-Preferred-Identity in every call.
        Preferred = "preferred",
        /// Neither field.
        Off = "off",
    }
}

choice! {
    /// How a number is withheld (RFC 3323). Both styles send `Privacy: id`.
    #[derive(Default)]
    PrivacyStyle {
        /// From is anonymous.
        #[default]
        Anonymous = "anonymous",
        /// From keeps the number, and the carrier removes it.
        Header = "header",
    }
}

choice! {
    /// How a forwarded call names its caller.
    #[derive(Default)]
    ForwardingStyle {
        /// From has the trunk's number, which every carrier accepts, and the caller as its display name.
        #[default]
        DisplayName = "display-name",
        /// From has the caller, and Diversion has the trunk's number (RFC 5806).
        Diversion = "diversion",
        /// From has the caller, and History-Info has the trunk's number (RFC 7044).
        HistoryInfo = "history-info",
        /// From has the caller, and only the identity header has the trunk's number.
        From = "from",
        /// The caller is not named.
        Off = "off",
    }
}

choice! {
    /// How DTMF digits are sent to a peer.
    #[derive(Default)]
    DtmfMethod {
        /// As telephone events (RFC 4733), or as tones if the peer has not agreed on events.
        #[default]
        Events = "rfc4733",
        /// In INFO requests with `application/dtmf-relay`.
        Info = "info",
        /// As tones in the audio.
        Tones = "tones",
    }
}

choice! {
    /// The digest algorithms that the challenges of an inbound trunk offer, in their order (RFC 8760).
    #[derive(Default)]
    DigestOffer {
        /// The only offer that all peers understand. SHA-256 is accepted too.
        #[default]
        Md5 = "md5",
        /// For peers that read the first challenge and know only MD5, or the last and know SHA-256.
        Md5First = "md5,sha-256",
        /// The order of RFC 8760 §2.3.
        Sha256First = "sha-256,md5",
        /// Credentials with MD5 are refused.
        Sha256 = "sha-256",
    }
}
