//! The types of `google.protobuf` that our messages use, with their JSON forms.

use std::fmt::Display;
use std::str::FromStr;

pub use prost_types::Any;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A point in time. Its JSON form is RFC 3339 with the suffix `Z`: some SDKs of LiveKit reject `+00:00`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, prost::Message)]
pub struct Timestamp {
    /// Seconds since 1970, UTC.
    #[prost(int64, tag = "1")]
    pub seconds: i64,
    /// Further nanoseconds, never negative.
    #[prost(int32, tag = "2")]
    pub nanos: i32,
}

/// A duration. Its JSON form is a number of seconds with the suffix `s`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, prost::Message)]
pub struct Duration {
    /// Whole seconds.
    #[prost(int64, tag = "1")]
    pub seconds: i64,
    /// Further nanoseconds, with the sign of the seconds.
    #[prost(int32, tag = "2")]
    pub nanos: i32,
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { seconds, nanos } = *self;
        serializer.collect_str(&prost_types::Timestamp { seconds, nanos })
    }
}

impl<'de> Deserialize<'de> for Timestamp {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let prost_types::Timestamp { seconds, nanos } = parsed(deserializer)?;
        Ok(Self { seconds, nanos })
    }
}

impl Serialize for Duration {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { seconds, nanos } = *self;
        serializer.collect_str(&prost_types::Duration { seconds, nanos })
    }
}

impl<'de> Deserialize<'de> for Duration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let prost_types::Duration { seconds, nanos } = parsed(deserializer)?;
        Ok(Self { seconds, nanos })
    }
}

fn parsed<'de, D, T>(deserializer: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: FromStr<Err: Display>,
{
    let text = String::deserialize(deserializer)?;
    text.parse().map_err(D::Error::custom)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json, to_value};

    use super::*;

    #[test]
    fn duration_as_json() {
        for (seconds, nanos, text) in [
            (0, 0, "0s"),
            (90, 0, "90s"),
            (1, 500_000_000, "1.500s"),
            (0, -67_000, "-0.000067s"),
            (-90, -2_456_301, "-90.002456301s"),
        ] {
            let duration = Duration { seconds, nanos };
            assert_eq!(to_value(duration).expect("written"), json!(text));
            assert_eq!(from_value::<Duration>(json!(text)).expect(text), duration);
        }
        for wrong in [json!("90"), json!("s"), json!(90)] {
            assert!(from_value::<Duration>(wrong.clone()).is_err(), "{wrong}");
        }
    }

    #[test]
    fn timestamp_as_json() {
        for (seconds, nanos, text) in [
            (0, 0, "1970-01-01T00:00:00Z"),
            (1_478_639_229, 123_000_000, "2016-11-08T21:07:09.123Z"),
            (-1, 0, "1969-12-31T23:59:59Z"),
        ] {
            let timestamp = Timestamp { seconds, nanos };
            assert_eq!(to_value(timestamp).expect("written"), json!(text));
            assert_eq!(from_value::<Timestamp>(json!(text)).expect(text), timestamp);
        }
        let elsewhere = from_value::<Timestamp>(json!("2016-11-08T21:07:09+05:00"));
        assert_eq!(elsewhere.expect("read").seconds, 1_478_621_229);
        for wrong in [json!("2016-13-08T21:07:09Z"), json!("today"), json!(0)] {
            assert!(from_value::<Timestamp>(wrong.clone()).is_err(), "{wrong}");
        }
    }
}
