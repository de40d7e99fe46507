//! The *outline* of a call: its Call-ID without the host, its direction, and the times of its start and answer.
//!
//! A call may be restricted to some regions, its *residency*. A node outside these must not keep the call's saved state,
//! which has its phone numbers. It keeps only the outline, which is enough to report the end of the
//! call if its gateway fails.

use std::net::Ipv4Addr;

use bytes::Bytes;
use prost::Message as _;
use tandem_call_log::{CallRecord, Direction, Parties, Times};
use tandem_model::{AnchoredClock, CallId, PhoneNumber, Timestamp};
use tandem_wire::internal as wire;

use super::clock;
use crate::record;

/// The outline of a live call. With `is_ringing`, it leaves out an answer that the caller has not confirmed, as the full copy does.
pub(crate) fn encode(record: &CallRecord, is_ringing: bool) -> Bytes {
    // The part after the @ is often the address of the phone (RFC 3261 §8.1.1.4).
    let local_id = record.sip_call_id.split('@').next().unwrap_or_default();
    let answered = record.times.answered.filter(|_| !is_ringing);
    let outline = wire::CallOutline {
        sip_call_id: local_id.to_owned(),
        is_outbound: record.direction == Direction::Outbound,
        started_unix_nanos: record.times.started.unix_nanos,
        answered_unix_nanos: answered.map(|at| at.unix_nanos),
    };
    outline.encode_to_vec().into()
}

/// A record without parties, room, verdict and details. Every region may keep it, like the outline. `None` if the outline is
/// damaged.
pub(crate) fn record(
    id: &CallId,
    outline: Bytes,
    clock: Option<AnchoredClock>,
) -> Option<CallRecord> {
    let outline = wire::CallOutline::decode(outline).ok()?;
    let direction = if outline.is_outbound {
        Direction::Outbound
    } else {
        Direction::Inbound
    };
    let parties = Parties {
        from: PhoneNumber::new(""),
        to: PhoneNumber::new(""),
        source: (Ipv4Addr::UNSPECIFIED, 0).into(),
        transport: "",
    };
    let at = |unix_nanos| Timestamp { unix_nanos };
    let record = CallRecord {
        sip_call_id: outline.sip_call_id.into(),
        times: Times {
            started: at(outline.started_unix_nanos),
            ringing: None,
            answered: outline.answered_unix_nanos.map(at),
            ended: None,
        },
        final_status: outline.answered_unix_nanos.map(|_| 200),
        ..record::begun(id, direction, parties)
    };
    Some(clock::resumed(record, clock))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parties() -> Parties {
        Parties {
            from: PhoneNumber::new("+4930111"),
            to: PhoneNumber::new("+4930222"),
            source: (Ipv4Addr::new(192, 0, 2, 7), 5060).into(),
            transport: "UDP",
        }
    }

    #[test]
    fn unconfirmed_answer_is_left_out() {
        let id = CallId::from_random(1);
        let mut call = record::begun(&id, Direction::Inbound, parties());
        call.times.answered = Some(call.times.started);
        let read = |is_ringing| record(&id, encode(&call, is_ringing), None).expect("a record");
        assert_eq!(read(true).times.answered, None);
        assert_eq!(read(true).final_status, None);
        assert_eq!(read(false).times.answered, call.times.answered);
    }

    #[test]
    fn outline_has_no_number_and_no_address() {
        let id = CallId::from_random(1);
        let call = CallRecord {
            sip_call_id: "a84b4c76@192.0.2.7".into(),
            identity: Some("sip_+4930111".into()),
            ..record::begun(&id, Direction::Outbound, parties())
        };
        let outline = encode(&call, false);
        let text = String::from_utf8_lossy(&outline).into_owned();
        assert!(!text.contains("4930") && !text.contains("192.0"), "{text}");
        let read = record(&id, outline, None).expect("a record");
        assert_eq!(&*read.sip_call_id, "a84b4c76");
        assert_eq!(read.direction, call.direction);
        assert_eq!(read.times, call.times);
        assert_eq!(read.details, tandem_call_log::CallDetails::default());
    }
}
