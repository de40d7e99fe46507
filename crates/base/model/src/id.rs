use std::fmt;
use std::sync::Arc;

use crate::ProjectId;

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

impl CallId {
    /// Begins the ids of calls outside the default project. No random part has the letter `O`.
    pub const PROJECT_PREFIX: &str = "SCL_O";

    /// Gives a newly generated id to a project.
    #[must_use]
    pub fn in_project(self, project: ProjectId) -> Self {
        if project.is_default() {
            return self;
        }
        let random = self.0.strip_prefix(Self::PREFIX).unwrap_or(&self.0);
        Self(
            [Self::PROJECT_PREFIX, project.tag(), random]
                .concat()
                .into(),
        )
    }

    /// The project of the call, and of the branches whose ids extend its own.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        Self::project_of(&self.0)
    }

    /// [`Self::project`] of an id as text.
    #[must_use]
    pub fn project_of(id: &str) -> ProjectId {
        let rest = id.strip_prefix(Self::PROJECT_PREFIX).map(str::as_bytes);
        let tag = rest.and_then(|rest| rest.get(..ProjectId::TAG_LEN));
        tag.and_then(ProjectId::from_tag).unwrap_or_default()
    }
}

/// The form of a new API key's id and secret.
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

    /// Generates the id of a project's key. It ends with the project's id: after a dot, or as hexadecimal digits in
    /// Twilio's form.
    #[must_use]
    pub fn generate(form: ApiKeyForm, project: ProjectId, random: u128) -> Self {
        match form {
            ApiKeyForm::LiveKit if project.is_default() => Self::from_random(random),
            ApiKeyForm::LiveKit => Self(format!("{}.{project}", Self::from_random(random)).into()),
            ApiKeyForm::Twilio if project.is_default() => Self::for_twilio(random),
            ApiKeyForm::Twilio => {
                let append = |bits: u128, byte| bits << 8 | u128::from(byte);
                Self::for_twilio(project.to_string().bytes().fold(random, append))
            }
        }
    }

    /// The project that a key selects. A node can tell it even if it has not heard of the key yet, or has forgotten it.
    #[must_use]
    pub fn project_of(key: &str) -> ProjectId {
        let after_dot = || {
            let (random, project) = key.strip_prefix(Self::PREFIX)?.split_once('.')?;
            ProjectId::parse(project).filter(|_| random.len() == IdSuffix::LENGTH)
        };
        let in_digits = || {
            let digits = key
                .strip_prefix(Self::TWILIO_PREFIX)
                .filter(|digits| digits.len() == 32)?;
            let bytes = u128::from_str_radix(digits, 16).ok()?.to_be_bytes();
            let (rest, tag) = bytes.split_last_chunk::<{ ProjectId::TAG_LEN }>()?;
            ProjectId::from_tag(tag).filter(|_| rest.ends_with(ProjectId::PREFIX.as_bytes()))
        };
        after_dot().or_else(in_digits).unwrap_or_default()
    }

    /// The project that this key selects.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        Self::project_of(&self.0)
    }

    /// Whether [`Self::generate`] can return this text.
    #[must_use]
    pub fn is_generated(text: &str) -> bool {
        let has_form = |prefix, length, alphabet: &[u8]| {
            text.strip_prefix(prefix).is_some_and(|suffix| {
                suffix.len() == length && suffix.bytes().all(|byte| alphabet.contains(&byte))
            })
        };
        has_form(Self::PREFIX, IdSuffix::LENGTH, ALPHABET)
            || has_form(Self::TWILIO_PREFIX, 32, b"0123456789abcdef")
            || !Self::project_of(text).is_default()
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
