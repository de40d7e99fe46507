//! The JSON forms of timestamps and durations.

use serde_json::{from_value, json, to_value};
use tandem_wire::well_known::{Duration, Timestamp};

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
