use std::fmt;

use serde::{Deserialize, Serialize};

const PREFIX: &str = "EG_";
const DIGITS: usize = 24;
/// The beginning of Twilio's form of an id, which has 32 digits.
const SID_PREFIX: &str = "RE00000000";

/// Identifies a recording: `EG_` and 24 hexadecimal digits.
///
/// The digits are the start in Unix milliseconds (48 bits), a hash of the room's name (16) and a random number (32). So
/// the index sorts and filters by the names of its files, without opening them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct RecordingId(u128);

impl RecordingId {
    pub(crate) fn new(unix_nanos: u64, room: &str) -> Self {
        let milliseconds = u128::from(unix_nanos / 1_000_000);
        Self(milliseconds << 48 | room_hash(room) << 32 | u128::from(rand::random::<u32>()))
    }

    /// Sorts before the ids of all recordings that start at this time in Unix nanoseconds, or later.
    #[must_use]
    pub fn first_at(unix_nanos: u64) -> Self {
        Self(u128::from(unix_nanos / 1_000_000) << 48)
    }

    /// `None` if the text does not have the form of an id, or of [`Self::to_sid`].
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let digits = text
            .strip_prefix(PREFIX)
            .or_else(|| text.strip_prefix(SID_PREFIX))
            .filter(|digits| digits.len() == DIGITS)?;
        u128::from_str_radix(digits, 16).ok().map(Self)
    }

    /// Twilio's `RecordingSid`.
    #[must_use]
    pub fn to_sid(self) -> String {
        format!("{SID_PREFIX}{:0DIGITS$x}", self.0)
    }

    /// The start in Unix nanoseconds, rounded down to milliseconds.
    pub(crate) fn unix_nanos(self) -> u64 {
        u64::try_from((self.0 >> 48) * 1_000_000).unwrap_or(u64::MAX)
    }

    /// False for nearly all other rooms.
    pub(crate) fn may_be_of(self, room: &str) -> bool {
        (self.0 >> 32) & 0xFFFF == room_hash(room)
    }
}

fn room_hash(room: &str) -> u128 {
    u128::from(crc32fast::hash(room.as_bytes()) & 0xFFFF)
}

impl fmt::Display for RecordingId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{PREFIX}{:0DIGITS$x}", self.0)
    }
}

impl From<RecordingId> for String {
    fn from(id: RecordingId) -> Self {
        id.to_string()
    }
}

impl TryFrom<String> for RecordingId {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        Self::parse(&text).ok_or("not the id of a recording")
    }
}
