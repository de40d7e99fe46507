//! Records for tests and for the benchmark.

use std::time::Duration;

use tandem_call_log::{
    CallDetails, CallRecord, CallState, Direction, Parties, Times, VerdictRecord,
};
use tandem_model::{CallId, PhoneNumber, PinInput, ReasonCode, Revision, Timestamp, TrunkId};

pub(crate) fn trunk(number: u128) -> TrunkId {
    TrunkId::from_random(number)
}

pub(crate) fn later(time: Timestamp, duration: Duration) -> Timestamp {
    Timestamp {
        unix_nanos: time.unix_nanos + u64::try_from(duration.as_nanos()).unwrap(),
    }
}

/// An answered call of a minute, an hour ago. Calls with higher numbers are later.
pub(crate) fn call(number: u64) -> CallRecord {
    static HOUR_AGO: std::sync::LazyLock<Timestamp> = std::sync::LazyLock::new(|| {
        tandem_telemetry::now().saturating_sub(Duration::from_secs(3_600))
    });
    let started = later(*HOUR_AGO, Duration::from_millis(number));
    CallRecord {
        id: CallId::from_random(number.into()),
        sip_call_id: format!("{number}@carrier.test").into(),
        direction: Direction::Inbound,
        parties: Parties {
            from: PhoneNumber::new(&format!("+4930{number:07}")),
            to: PhoneNumber::new("+15550100"),
            source: ([127, 0, 0, 1], 5060).into(),
            transport: "UDP",
        },
        state: CallState::Ended,
        times: Times {
            started,
            ringing: Some(later(started, Duration::from_millis(500))),
            answered: Some(later(started, Duration::from_secs(2))),
            ended: Some(later(started, Duration::from_secs(62))),
        },
        final_status: Some(200),
        reason: Some(ReasonCode::CallerHangup),
        peer_reason: None,
        verdict: Some(VerdictRecord {
            code: "enter",
            trunk: Some(trunk(1)),
            account: None,
            rule: None,
            revision: Revision(1),
            pin: PinInput::NotAsked,
            is_private: false,
        }),
        room: None,
        identity: None,
        codec: Some("PCMU"),
        media_encryption: None,
        media: None,
        hold: None,
        notices: Vec::new(),
        former_sip_call_ids: Vec::new(),
        details: CallDetails::default(),
    }
}

/// A call that was not answered.
pub(crate) fn failed(number: u64, status: u16) -> CallRecord {
    let mut record = call(number);
    record.times.answered = None;
    record.final_status = Some(status);
    record
}

pub(crate) fn number_of(record: &CallRecord) -> u64 {
    record
        .sip_call_id
        .split('@')
        .next()
        .unwrap()
        .parse()
        .unwrap()
}
