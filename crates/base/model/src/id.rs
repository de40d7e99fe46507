use std::fmt;
use std::sync::Arc;

/// The alphabet of generated identifiers: base 57, without the look-alikes `0 1 I O l`.
const ALPHABET: &[u8; 57] = b"23456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

/// Number of values that half a suffix can have.
const HALF: u128 = (ALPHABET.len() as u128).pow((IdSuffix::LENGTH / 2) as u32);

/// The twelve random characters behind an identifier's prefix, and behind a random room name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IdSuffix([u8; Self::LENGTH]);

impl IdSuffix {
    /// Characters in a suffix: 70 bits of a good random source.
    pub const LENGTH: usize = 12;

    /// Encodes 128 random bits as a suffix.
    #[must_use]
    pub fn from_random(random: u128) -> Self {
        // Two halves, because division of 128 bits is slow.
        let half =
            |random: u128| u64::try_from(random % HALF).expect("a remainder below 57^6 fits");
        let mut halves = [half(random), half(random / HALF)];
        let base = ALPHABET.len() as u64;
        Self(std::array::from_fn(|index| {
            let rest = &mut halves[index / (Self::LENGTH / 2)];
            let digit = usize::try_from(*rest % base).expect("a remainder below 57 fits");
            *rest /= base;
            ALPHABET[digit]
        }))
    }

    /// The suffix as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.0).expect("the alphabet is ASCII")
    }
}

/// Why a text is not a valid identifier.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidId {
    /// The text is empty.
    #[error("an identifier must not be empty")]
    Empty,
    /// The text is longer than 256 bytes.
    #[error("an identifier has at most {max} bytes, this one has {actual}")]
    TooLong {
        /// The longest allowed length, in bytes.
        max: usize,
        /// The length of the text, in bytes.
        actual: usize,
    },
}

/// The longest identifier that a client may give, in bytes.
const MAX_ID_BYTES: usize = 256;

macro_rules! identifier {
    ($(#[$doc:meta])* $name:ident, $prefix:literal $(, $from_alias:path)?) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(Arc<str>);

        impl $name {
            /// Prefix of the identifiers that Tandem generates.
            pub const PREFIX: &'static str = $prefix;

            /// Accepts an identifier from a client. The prefix is not checked, as clients may keep identifiers from
            /// another system.
            ///
            /// # Errors
            /// [`InvalidId`] when the text is empty or longer than 256 bytes.
            pub fn try_new(text: impl AsRef<str>) -> Result<Self, InvalidId> {
                let text = text.as_ref();
                if text.is_empty() {
                    return Err(InvalidId::Empty);
                }
                if text.len() > MAX_ID_BYTES {
                    return Err(InvalidId::TooLong { max: MAX_ID_BYTES, actual: text.len() });
                }
                $(if let Some(id) = $from_alias(text) {
                    return Ok(Self(id.into()));
                })?
                Ok(Self(text.into()))
            }

            /// Generates an identifier from 128 random bits.
            #[must_use]
            pub fn from_random(random: u128) -> Self {
                let suffix = IdSuffix::from_random(random);
                let mut text = [0; $prefix.len() + IdSuffix::LENGTH];
                let (prefix, rest) = text.split_at_mut($prefix.len());
                prefix.copy_from_slice($prefix.as_bytes());
                rest.copy_from_slice(&suffix.0);
                Self(std::str::from_utf8(&text).expect("both are ASCII").into())
            }

            /// The identifier as text.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(&self.0)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(&self.0)
            }
        }

        impl std::borrow::Borrow<str> for $name {
            fn borrow(&self) -> &str {
                &self.0
            }
        }
    };
}

identifier!(
    /// Identifies a trunk, inbound or outbound.
    TrunkId,
    "ST_"
);
identifier!(
    /// Identifies a dispatch rule.
    DispatchRuleId,
    "SDR_"
);
identifier!(
    /// Identifies a SIP account.
    AccountId,
    "SA_"
);
identifier!(
    /// Names an API key that is stored in the replicated log.
    ApiKeyId,
    "API"
);
identifier!(
    /// Identifies a webhook.
    WebhookId,
    "WH_"
);
identifier!(
    /// Identifies a join token.
    JoinTokenId,
    "JT_"
);
identifier!(
    /// Identifies a call; also its local SIP tag. Not the SIP `Call-ID` header. Twilio's form of it is accepted too.
    CallId,
    "SCL_",
    crate::call_sid::id_of_sid
);
identifier!(
    /// Identifies a room's request for an agent.
    DispatchId,
    "AD_"
);
identifier!(
    /// Identifies the work of one agent in one room.
    JobId,
    "AJ_"
);
identifier!(
    /// Identifies one connection of an agent worker.
    WorkerId,
    "AW_"
);
identifier!(
    /// Identifies an envelope: the events of one change to the catalog.
    EventId,
    "EV_"
);
identifier!(
    /// Identifies a room session: a room name that is used again gets a new one.
    RoomSid,
    "RM_"
);
identifier!(
    /// Identifies a participant's session in a room.
    ParticipantSid,
    "PA_"
);
identifier!(
    /// Identifies an audio or video track of a participant.
    TrackId,
    "TR_"
);

/// The form of a new API key's id.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum ApiKeyForm {
    /// [`ApiKeyId::from_random`].
    #[default]
    LiveKit,
    /// [`ApiKeyId::for_twilio`].
    Twilio,
}

impl ApiKeyId {
    /// The beginning of Twilio's account SIDs, which 32 hexadecimal digits follow.
    const TWILIO_PREFIX: &str = "AC";

    /// Generates an identifier in the form of Twilio's account SIDs, which some of its clients insist on.
    #[must_use]
    pub fn for_twilio(random: u128) -> Self {
        Self(format!("{}{random:032x}", Self::TWILIO_PREFIX).into())
    }

    /// Whether [`Self::from_random`] or [`Self::for_twilio`] can return this text.
    #[must_use]
    pub fn is_generated(text: &str) -> bool {
        let has_form = |prefix, length, alphabet: &[u8]| {
            text.strip_prefix(prefix).is_some_and(|suffix| {
                suffix.len() == length && suffix.bytes().all(|byte| alphabet.contains(&byte))
            })
        };
        has_form(Self::PREFIX, IdSuffix::LENGTH, ALPHABET)
            || has_form(Self::TWILIO_PREFIX, 32, b"0123456789abcdef")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_id_format() {
        for random in [0, 1, u128::MAX, 0x0123_4567_89ab_cdef_0123_4567_89ab_cdef] {
            let id = TrunkId::from_random(random);
            let suffix = id.as_str().strip_prefix("ST_").expect("the prefix");
            assert_eq!(suffix.len(), 12);
            assert!(suffix.bytes().all(|byte| ALPHABET.contains(&byte)));
        }
    }

    #[test]
    fn id_length_limits() {
        assert!(TrunkId::try_new("<trunk-id1>").is_ok());
        assert_eq!(TrunkId::try_new(""), Err(InvalidId::Empty));
        assert!(TrunkId::try_new("x".repeat(257)).is_err());
    }
}
