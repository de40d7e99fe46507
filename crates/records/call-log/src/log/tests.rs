//! Tests of the call log.

use std::net::SocketAddr;
use std::sync::mpsc::{SyncSender, sync_channel};

use tandem_model::PhoneNumber;

use super::*;
use crate::{Direction, Parties, Times, TransferStep};

pub(crate) fn record(number: u64) -> CallRecord {
    CallRecord {
        id: CallId::from_random(u128::from(number)),
        sip_call_id: format!("{number}@example.test").into(),
        direction: Direction::Inbound,
        parties: Parties {
            from: PhoneNumber::new("+15550100"),
            to: PhoneNumber::new("+15550199"),
            source: SocketAddr::from(([127, 0, 0, 1], 5060)),
            transport: "UDP",
        },
        state: CallState::Ringing,
        times: Times {
            started: Timestamp { unix_nanos: number },
            ringing: None,
            answered: None,
            ended: None,
        },
        final_status: None,
        reason: None,
        verdict: None,
        room: None,
        identity: None,
        codec: None,
        media_encryption: None,
        peer_reason: None,
        media: None,
        notices: Vec::new(),
        hold: None,
        former_sip_call_ids: Vec::new(),
        details: crate::CallDetails::default(),
    }
}

const LATER: Timestamp = Timestamp {
    unix_nanos: u64::MAX,
};

#[test]
fn record_outlives_its_call() {
    let calls = CallLog::default();
    let id = record(1).id;
    calls.begin(record(1));
    calls.update(&id, |record| record.state = CallState::Active);
    assert_eq!(
        calls.get(&id).map(|call| call.state),
        Some(CallState::Active)
    );
    assert_eq!(calls.live(), 1);

    calls.end(&id, LATER, |record| {
        record.reason = Some(ReasonCode::CallerHangup);
    });
    calls.update(&id, |_| panic!("an ended call does not change"));
    calls.end(&id, LATER, |_| panic!("a call ends once"));
    let ended = calls.get(&id).expect("remembered");
    assert_eq!(ended.state, CallState::Ended);
    assert_eq!(ended.reason, Some(ReasonCode::CallerHangup));
    assert_eq!(calls.live(), 0);

    let sip_call_id = calls.heard_after_end(&id, 7);
    assert_eq!(sip_call_id, Some(ended.sip_call_id));
    let after = calls.get(&id).expect("remembered");
    assert_eq!(after.notices, [ReasonCode::MediaAfterEnd]);
    assert!(calls.heard_after_end(&record(2).id, 7).is_none());
}

#[test]
fn oldest_ended_calls_are_dropped() {
    for remembers in [0, 1, 100] {
        let calls = CallLog::new(remembers, 0);
        for number in 0..105 {
            calls.begin(record(number));
            calls.end(&record(number).id, LATER, |_| {});
        }
        assert_eq!(calls.list(CallFilter::Ended, usize::MAX).len(), remembers);
        let known = (0..105).filter(|number| calls.get(&record(*number).id).is_some());
        assert!(known.eq(105 - remembers as u64..105));
    }
}

/// The characters of an amended record, or of speech without a record.
#[derive(PartialEq, Debug)]
enum Billed {
    InRecord(u64),
    Late(u64),
}

struct BilledCharacters(SyncSender<Billed>);

impl RecordSink for BilledCharacters {
    fn record_changed(&self, change: RecordChange, record: Box<CallRecord>) {
        if change == RecordChange::Amended {
            let billed = Billed::InRecord(record.details.speech.speech_characters);
            self.0.try_send(billed).expect("few changes");
        }
    }

    fn count_shed(&self, _: crate::ShedCall) {}

    fn count_routing(&self, _: crate::RoutingCount) {}

    fn add_late_speech(&self, _: ProjectId, usage: SpeechUsage) {
        let billed = Billed::Late(usage.speech_characters);
        self.0.try_send(billed).expect("few changes");
    }
}

const SPEECH: SpeechUsage = SpeechUsage {
    transcription_ms: 0,
    speech_characters: 5,
};

#[test]
fn pinned_call_is_billed_after_it_has_left_the_ring() {
    for remembers in [0, 1] {
        let calls = CallLog::new(remembers, 0);
        let (sink, billed) = sync_channel(10);
        calls.store_in(Box::new(BilledCharacters(sink)));
        let id = record(1).id;
        calls.begin(record(1));
        let pin = calls.pin(&id);
        drop(calls.pin(&id));
        calls.end(&id, LATER, |_| {});
        calls.add_speech_usage(&id, SPEECH);

        calls.begin(record(2));
        calls.end(&record(2).id, LATER, |_| {});

        calls.add_speech_usage(&id, SPEECH);
        drop(pin);
        calls.add_speech_usage(&id, SPEECH);
        assert_eq!(
            Vec::from_iter(billed.try_iter()),
            [Billed::InRecord(5), Billed::InRecord(10), Billed::Late(5)]
        );
    }
}

#[test]
fn erasure_reaches_a_pinned_call() {
    let calls = CallLog::default();
    let (sink, billed) = sync_channel(10);
    calls.store_in(Box::new(BilledCharacters(sink)));
    let id = record(1).id;
    calls.begin(record(1));
    let _pin = calls.pin(&id);
    calls.end(&id, LATER, |_| {});

    assert_eq!(calls.erase("15550100").len(), 1);

    calls.add_speech_usage(&id, SPEECH);
    assert_eq!(Vec::from_iter(billed.try_iter()), [Billed::Late(5)]);
}

#[test]
fn refused_calls_displace_only_each_other() {
    let calls = CallLog::new(10, 20);
    for number in 0..5 {
        calls.begin(record(number));
        calls.end(&record(number).id, LATER, |_| {});
    }
    for number in 100..12_100 {
        calls.refuse(record(number), LATER, |record| {
            record.reason = Some(ReasonCode::NoTrunk);
        });
    }
    let numbers = |limit| {
        let listed = calls.list(CallFilter::All, limit).into_iter();
        let numbers = listed.map(|call| call.times.started.unix_nanos);
        numbers.collect::<Vec<_>>()
    };
    let refused = (12_080..12_100).rev();
    assert_eq!(
        numbers(100),
        refused.chain((0..5).rev()).collect::<Vec<_>>()
    );
    assert_eq!(numbers(4), [12_099, 12_098, 4, 3]);
    let last = calls.get(&record(12_099).id).expect("remembered");
    assert_eq!(
        (last.state, last.reason),
        (CallState::Ended, Some(ReasonCode::NoTrunk))
    );
    assert!(calls.get(&record(12_079).id).is_none());
    for number in [0, 12_099] {
        let sip_call_id = record(number).sip_call_id;
        let found = calls.find(CallKey::SipCallId(&sip_call_id));
        assert_eq!(found.map(|call| call.id), Some(record(number).id));
    }
}

#[test]
fn latest_calls_are_listed_first() {
    let calls = CallLog::default();
    for number in 1..=6 {
        calls.begin(record(number));
    }
    calls.end(&record(5).id, LATER, |_| {});
    let starts = |filter, limit| {
        let listed = calls.list(filter, limit).into_iter();
        let starts = listed.map(|call| call.times.started.unix_nanos);
        starts.collect::<Vec<_>>()
    };
    assert_eq!(starts(CallFilter::All, 3), [6, 5, 4]);
    assert_eq!(starts(CallFilter::Live, 3), [6, 4, 3]);
    assert_eq!(starts(CallFilter::Ended, 3), [5]);
}

impl CallObserver for SyncSender<(CallEvent, CallState)> {
    fn call_event(&self, event: CallEvent, call: &CallRecord) {
        self.try_send((event, call.state)).expect("few events");
    }
}

#[test]
fn events_are_sent_while_enabled() {
    let calls = CallLog::default();
    let (observer, events) = sync_channel(10);
    calls.observe(Box::new(observer), false);
    let id = record(1).id;
    calls.begin(record(1));
    calls.set_events_enabled(true);
    calls.tell(&id, CallEvent::Rings);
    calls.update(&id, |record| record.codec = Some("PCMU"));
    calls.update(&id, |record| record.state = CallState::Active);
    calls.update(&id, |record| record.identity = Some("ann".into()));
    calls.tell(&record(2).id, CallEvent::Rings);
    let transferred = CallEvent::Transfer(TransferStep::Completed);
    calls.tell(&id, transferred);
    calls.end(&id, LATER, |record| record.final_status = Some(200));
    assert_eq!(
        Vec::from_iter(events.try_iter()),
        [
            (CallEvent::Rings, CallState::Ringing),
            (CallEvent::Answered, CallState::Active),
            (CallEvent::Changed, CallState::Active),
            (transferred, CallState::Active),
            (CallEvent::Ended, CallState::Ended),
        ]
    );
    calls.set_events_enabled(false);
    calls.begin(record(20));
    assert!(events.try_recv().is_err());
}
