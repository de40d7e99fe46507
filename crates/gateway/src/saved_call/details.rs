//! The details of a record in the copy of its call. The copy has the residency and the attributes elsewhere.

use std::time::Duration;

use tandem_call_log::{
    CallDetails, DialAttempt, Impairment, QualitySample, SentQuality, TransferRecord,
};
use tandem_model::{CountryCode, Timestamp};
use tandem_wire::internal as wire;

pub(super) fn to_wire(details: &CallDetails) -> wire::StoredDetails {
    let text = |text: &Option<Box<str>>| text.as_deref().unwrap_or_default().to_owned();
    let attempt = |one: &DialAttempt| step(one.started, &one.target, one.status);
    let transfer = |one: &TransferRecord| step(one.started, &one.target, one.status);
    let country = details.country.as_ref().map_or("", CountryCode::as_str);
    wire::StoredDetails {
        from_uri: text(&details.from_uri),
        to_uri: text(&details.to_uri),
        is_number_hidden: details.is_number_hidden,
        country: country.to_owned(),
        api_key: text(&details.api_key),
        agent: text(&details.agent),
        first_word_nanos: details
            .first_word
            .and_then(|time| time.as_nanos().try_into().ok()),
        attempts: details.attempts.iter().map(attempt).collect(),
        transfers: details.transfers.iter().map(transfer).collect(),
        sent_quality: details.sent_quality.map(|sent| wire::StoredSentQuality {
            packets_lost: sent.packets_lost,
            jitter_ms: sent.jitter_ms,
            round_trip_ms: sent.round_trip_ms,
            mos: sent.mos,
        }),
        quality: details.quality.iter().map(sample_to_wire).collect(),
        ..wire::StoredDetails::default()
    }
}

fn step(started: Timestamp, target: &str, status: Option<u16>) -> wire::StoredStep {
    wire::StoredStep {
        started_unix_nanos: started.unix_nanos,
        target: target.to_owned(),
        status: status.unwrap_or_default().into(),
    }
}

fn sample_to_wire(sample: &QualitySample) -> wire::StoredQualitySample {
    let impairment = |one: Impairment| wire::StoredImpairment {
        loss: one.loss,
        jitter_ms: one.jitter_ms,
    };
    wire::StoredQualitySample {
        offset_millis: sample.offset.as_millis().try_into().unwrap_or(u64::MAX),
        received: sample.received.map(impairment),
        sent: sample.sent.map(impairment),
    }
}

pub(super) fn from_wire(saved: &wire::StoredDetails) -> CallDetails {
    let text = |text: &str| (!text.is_empty()).then(|| text.into());
    CallDetails {
        from_uri: text(&saved.from_uri),
        to_uri: text(&saved.to_uri),
        is_number_hidden: saved.is_number_hidden,
        country: CountryCode::try_new(&saved.country).ok(),
        api_key: text(&saved.api_key),
        agent: text(&saved.agent),
        first_word: saved.first_word_nanos.map(Duration::from_nanos),
        attempts: saved.attempts.iter().map(attempt).collect(),
        transfers: saved.transfers.iter().map(transfer).collect(),
        sent_quality: saved.sent_quality.map(|sent| SentQuality {
            packets_lost: sent.packets_lost,
            jitter_ms: sent.jitter_ms,
            round_trip_ms: sent.round_trip_ms,
            mos: sent.mos,
        }),
        quality: saved.quality.iter().map(sample_from_wire).collect(),
        ..CallDetails::default()
    }
}

/// The details of a call that an earlier release has saved. Its rule may have hidden the number, so it counts as hidden.
pub(super) fn unknown() -> CallDetails {
    CallDetails {
        is_number_hidden: true,
        ..CallDetails::default()
    }
}

fn attempt(step: &wire::StoredStep) -> DialAttempt {
    DialAttempt {
        started: Timestamp {
            unix_nanos: step.started_unix_nanos,
        },
        target: step.target.as_str().into(),
        status: status(step),
    }
}

fn transfer(step: &wire::StoredStep) -> TransferRecord {
    TransferRecord {
        started: Timestamp {
            unix_nanos: step.started_unix_nanos,
        },
        target: step.target.as_str().into(),
        status: status(step),
    }
}

fn status(step: &wire::StoredStep) -> Option<u16> {
    u16::try_from(step.status)
        .ok()
        .filter(|status| *status != 0)
}

fn sample_from_wire(sample: &wire::StoredQualitySample) -> QualitySample {
    let impairment = |one: wire::StoredImpairment| Impairment {
        loss: one.loss,
        jitter_ms: one.jitter_ms,
    };
    QualitySample {
        offset: Duration::from_millis(sample.offset_millis),
        received: sample.received.map(impairment),
        sent: sample.sent.map(impairment),
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use prost::Message as _;
    use tandem_call_log::{CallRecord, Direction, Parties, VerdictRecord};
    use tandem_model::{CallId, PhoneNumber, PinInput, Region, Residency, Revision};
    use tandem_sip_io::{Advertised, Locals};

    use super::*;
    use crate::record;
    use crate::saved_call::{self, RingingCall};

    fn region(name: &str) -> Region {
        Region::try_new(name).expect("a name")
    }

    fn details() -> CallDetails {
        let started = Timestamp { unix_nanos: 7 };
        CallDetails {
            from_uri: Some("sip:+4930111@a".into()),
            to_uri: Some("sip:+4930222@b".into()),
            is_number_hidden: false,
            country: CountryCode::try_new("DE").ok(),
            api_key: Some("key".into()),
            agent: Some("desk".into()),
            first_word: Some(Duration::from_millis(300)),
            residency: Residency::within([region("eu"), region("uk")]),
            attempts: vec![DialAttempt {
                started,
                target: "192.0.2.7:5060".into(),
                status: Some(503),
            }],
            transfers: vec![TransferRecord {
                started,
                target: "tel:+4930333".into(),
                status: None,
            }],
            attributes: Vec::new(),
            sent_quality: Some(SentQuality {
                packets_lost: 1,
                jitter_ms: 2.0,
                round_trip_ms: Some(3.0),
                mos: 4.0,
            }),
            quality: vec![QualitySample {
                offset: Duration::from_secs(5),
                received: Some(Impairment {
                    loss: 0.5,
                    jitter_ms: 6.0,
                }),
                sent: None,
            }],
        }
    }

    fn ringing_copy(id: &CallId) -> wire::SavedCall {
        let parties = Parties {
            from: PhoneNumber::new("+4930111"),
            to: PhoneNumber::new("+4930222"),
            source: (Ipv4Addr::new(192, 0, 2, 7), 5060).into(),
            transport: "UDP",
        };
        let mut record = record::begun(id, Direction::Inbound, parties);
        record.times.ringing = Some(Timestamp { unix_nanos: 9 });
        record.details = details();
        record.verdict = Some(VerdictRecord {
            code: "enter",
            trunk: None,
            account: None,
            rule: None,
            revision: Revision(1),
            pin: PinInput::NotAsked,
            is_private: false,
        });
        let call = RingingCall {
            record,
            request: None,
            invites: Vec::new(),
        };
        wire::SavedCall::decode(saved_call::to_wire::ringing(call, |_| None)).expect("a copy")
    }

    fn read_in_eu(id: &CallId, copy: &wire::SavedCall) -> CallRecord {
        let locals = Locals::new(&[], Advertised::default());
        let facts = copy.encode_to_vec().into();
        let read = saved_call::from_wire::ringing(id, facts, &locals, Some(&region("eu")));
        read.expect("a ringing call").record
    }

    #[test]
    fn copy_keeps_details() {
        let id = CallId::from_random(1);
        let read = read_in_eu(&id, &ringing_copy(&id));
        assert_eq!(read.details, details());
        assert_eq!(read.times.ringing, Some(Timestamp { unix_nanos: 9 }));
    }

    #[test]
    fn copy_of_an_earlier_release_stays_hidden_and_in_this_region() {
        let id = CallId::from_random(1);
        let mut copy = ringing_copy(&id);
        copy.residency.clear();
        copy.record.as_mut().expect("a record").details = None;
        let read = read_in_eu(&id, &copy).details;
        assert!(read.is_number_hidden);
        assert_eq!(read.residency, Residency::within([region("eu")]));
    }
}
