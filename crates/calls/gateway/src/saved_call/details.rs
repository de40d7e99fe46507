//! Converts the `CallDetails` of a record to and from their form in a *copy*, the saved state from which another
//! process continues a call. Residency and attributes are left out, because the copy has them in other fields.

use tandem_call_log::CallDetails;
use tandem_call_store::stored_details;
use tandem_wire::internal as wire;

pub(super) fn to_wire(details: &CallDetails) -> wire::StoredDetails {
    let mut saved = stored_details::encode(details);
    saved.residency.clear();
    saved.attributes.clear();
    // It is relative to the wall clock of this host.
    saved.clock_offset_ms = 0;
    saved
}

pub(super) fn from_wire(saved: &wire::StoredDetails) -> CallDetails {
    stored_details::decode(saved).unwrap_or_else(unknown)
}

/// The details of a call whose copy has none that can be read. Its rule may have hidden the number, so it counts as hidden.
pub(super) fn unknown() -> CallDetails {
    CallDetails {
        is_number_hidden: true,
        ..CallDetails::default()
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;
    use std::time::Duration;

    use prost::Message as _;
    use tandem_call_log::{
        CallRecord, DialAttempt, Direction, Impairment, Parties, QualitySample, SentQuality,
        TransferRecord, VerdictRecord,
    };
    use tandem_model::{
        CallId, CountryCode, PhoneNumber, PinInput, Region, Residency, Revision, Timestamp,
    };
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
            other_parties: tandem_model::PartyNumbers::from_map([(&"+4930777".to_owned(), &true)]),
            from_uri: Some("sip:+4930111@a".into()),
            to_uri: Some("sip:+4930222@b".into()),
            is_number_hidden: false,
            caller_id: Some(Box::new(tandem_call_log::CallerId {
                name: Some("Ann Lee".into()),
                forwarded_from: Some("+4930777".into()),
                verstat: Some("TN-Validation-Passed".into()),
            })),
            traceparent: Some("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01".into()),
            country: CountryCode::try_new("DE").ok(),
            peer_kind: Some(tandem_call_log::PeerKind::LentCarrier),
            api_key: Some("key".into()),
            agent: Some("desk".into()),
            first_word: Some(Duration::from_millis(300)),
            beep: Some(Duration::from_secs(9)),
            answered_by: Some(tandem_model::AnsweredBy::Human),
            conversation: Some(Box::default()),
            residency: Residency::within([region("eu"), region("uk")]),
            application: tandem_call_log::ApplicationRecord::new(
                vec!["<Enqueue>".into()],
                Vec::new(),
            ),
            speech: tandem_model::SpeechUsage {
                transcription_ms: 1_500,
                speech_characters: 20,
            },
            route_set: tandem_model::TrunkId::try_new("SRS_all").ok(),
            attempts: vec![DialAttempt {
                trunk: tandem_model::TrunkId::try_new("ST_first").ok(),
                started,
                target: "192.0.2.7:5060".into(),
                status: Some(503),
            }],
            transfers: vec![TransferRecord {
                started,
                target: "tel:+4930333".into(),
                status: None,
            }],
            rule_failures: vec![tandem_call_log::RuleFailure {
                hops: 0,
                reason: tandem_model::ReasonCode::WaitTimeout,
            }],
            path: vec![tandem_model::RuleHop {
                time: started,
                rule: tandem_model::DispatchRuleId::from_random(1),
                rule_name: "menu".into(),
                exit: tandem_model::RuleExit::Key('#'),
                target: "rule:sales".into(),
                next_rule: Some(tandem_model::DispatchRuleId::from_random(2)),
            }],
            route: None,
            clock_offset_ms: 0,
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
        let call: RingingCall = RingingCall {
            record,
            request: None,
            invites: Vec::new(),
        };
        wire::SavedCall::decode(saved_call::to_wire::ringing(call, |_| None)).expect("a copy")
    }

    fn read_copy(id: &CallId, copy: &wire::SavedCall) -> CallRecord {
        let locals = Locals::new(&[], Advertised::default());
        let state = copy.encode_to_vec().into();
        let read = saved_call::from_wire::ringing(id, state, None, None, &locals);
        read.expect("a ringing call").record
    }

    #[test]
    fn copy_keeps_details() {
        let id = CallId::from_random(1);
        let read = read_copy(&id, &ringing_copy(&id));
        assert_eq!(read.details, details());
        assert_eq!(read.times.ringing, Some(Timestamp { unix_nanos: 9 }));
    }
}
