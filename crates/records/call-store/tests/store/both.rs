//! Tests that run against both databases.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call_log::{
    ApplicationRecord, CallDetails, CallKey, CallQuery, CallRecord, CallState, DialAttempt,
    Direction, Impairment, KeyExchange, MediaReport, QualitySample, SentQuality, ShedCall,
    TransferRecord,
};
use tandem_call_store::{
    CallName, ClusterStats, RecordingIndex, RecordingSearch, Scope, Search, Table,
};
use tandem_model::{
    ApplicationStep, Blame, CountryCode, HttpMethod, PartyNumbers, PhoneNumber, PinInput, PinTag,
    ProjectId, ProjectScope, ReasonCode, Region, Residency, RoomName, SpeechUsage, StepError,
    StepKind,
};
use tandem_sip_proto::{Flow, Transport};
use tandem_sip_trace::{MediaFact, TraceEvent};
use tandem_test_kit::{TIMEOUT, until_async};
use tandem_wire::internal::{StatsRequest, StoredRecording};

use crate::records::{call, failed, later, number_of, trunk};
use crate::support::{Node, with_both_databases};

with_both_databases!(
    record_and_trace_survive_a_restart,
    filters,
    pages_across_blocks,
    stats_of_a_trunk,
    failed_application_spares_its_trunk,
    moved_and_lost_calls_are_counted_and_found,
    calls_and_stats_of_all_projects,
    speech_after_a_move_is_billed,
    shed_calls_count_without_records,
    abandoned_call_gets_an_estimated_end,
    outline_gives_way_to_the_open_call,
    guess_never_replaces_a_true_end,
    record_of_other_regions_is_not_kept,
    erasure,
    index_of_recordings,
    retention_by_age_and_size,
    eviction_deletes_little_more_than_the_excess,
    flood_of_one_project_deletes_its_own_calls,
    hostile_texts_are_stored,
);

fn full_record() -> CallRecord {
    let mut record = call(1);
    let started = record.times.started;
    let impairment = Some(Impairment {
        loss: 0.25,
        jitter_ms: 3.0,
    });
    record.verdict.as_mut().unwrap().pin = PinInput::Entered(PinTag([7; 16]));
    CallRecord {
        peer_reason: Some("Q.850;cause=16".into()),
        room: RoomName::try_new("desk").ok(),
        identity: Some("sip_1".into()),
        media_encryption: Some(KeyExchange::Dtls),
        media: Some(MediaReport {
            packets_received: 9,
            mos: 4.0,
            level_dbov: Some(-20.0),
            ..MediaReport::default()
        }),
        notices: vec![ReasonCode::ForeignMedia],
        former_sip_call_ids: vec!["former@carrier.test".into()],
        details: CallDetails {
            rule_failures: vec![tandem_call_log::RuleFailure {
                hops: 0,
                reason: ReasonCode::WaitTimeout,
            }],
            path: vec![tandem_model::RuleHop {
                time: tandem_model::Timestamp { unix_nanos: 7 },
                rule: tandem_model::DispatchRuleId::from_random(1),
                rule_name: "day".into(),
                exit: tandem_model::RuleExit::Closed,
                target: "agent:night".into(),
                next_rule: None,
            }],
            other_parties: PartyNumbers::from_map([(&"+4930777".to_owned(), &true)]),
            from_uri: Some("sip:030123@carrier.test".into()),
            to_uri: Some("sip:100@tandem.test".into()),
            is_number_hidden: true,
            caller_id: Some(Box::default()),
            traceparent: None,
            clock_offset_ms: -45_000,
            speech: SpeechUsage {
                transcription_ms: 1_500,
                speech_characters: 20,
            },
            country: CountryCode::try_new("DE").ok(),
            peer_kind: Some(tandem_call_log::PeerKind::LentCarrier),
            api_key: Some("billing".into()),
            agent: Some("clerk".into()),
            first_word: Some(Duration::from_millis(300)),
            beep: Some(Duration::from_secs(9)),
            answered_by: Some(tandem_model::AnsweredBy::MachineEndBeep),
            conversation: Some(Box::new(tandem_model::Conversation {
                reply_times: vec![Duration::from_millis(800), Duration::from_millis(1_200)],
                longest_wait: Duration::from_millis(1_200),
                peer_talk_time: Duration::from_secs(3),
                agent_talk_time: Duration::from_secs(9),
                ignored_interruptions: 1,
                utterances: vec![tandem_model::Utterance {
                    is_agent: true,
                    offset: Duration::from_millis(300),
                    length: Duration::from_secs(9),
                }],
            })),
            residency: Residency::within(["eu", "us"].map(|name| Region::try_new(name).unwrap())),
            application: ApplicationRecord::new(
                vec!["<Enqueue>".into()],
                vec![ApplicationStep {
                    kind: StepKind::FallbackUrl,
                    method: Some(HttpMethod::Get),
                    url: "https://a.test/menu".into(),
                    status: Some(200),
                    duration: Duration::from_millis(12),
                    error: Some(StepError::Invalid),
                    detail: "write a name".into(),
                    document: "<Response>".into(),
                    document_bytes: 90,
                    line: Some(3),
                    element: "<Conference>".into(),
                    reason: Some(ReasonCode::TwimlInvalid),
                }],
            ),
            route_set: tandem_model::TrunkId::try_new("SRS_all").ok(),
            attempts: vec![DialAttempt {
                trunk: tandem_model::TrunkId::try_new("ST_first").ok(),
                started,
                target: "127.0.0.1:5060".into(),
                status: Some(503),
            }],
            transfers: vec![TransferRecord {
                started,
                target: "tel:+15550111".into(),
                status: None,
            }],
            route: Some(Box::new(tandem_call_log::RouteRecord {
                outcome: "answered".into(),
                answer: vec![("agent".into(), "clerk".into())],
                fault: "none".into(),
                duration: Duration::from_millis(12),
            })),
            attributes: vec![("customer".into(), "42".into())],
            sent_quality: Some(SentQuality {
                packets_lost: 2,
                jitter_ms: 1.0,
                round_trip_ms: Some(80.0),
                mos: 3.5,
            }),
            quality: vec![QualitySample {
                offset: Duration::from_secs(5),
                received: impairment,
                sent: None,
            }],
        },
        ..record
    }
}

fn trace(node: &Node, record: &CallRecord) -> Bytes {
    let bye = Bytes::from(format!(
        "BYE sip:a@b SIP/2.0\r\nCall-ID: {}\r\n\r\n",
        record.sip_call_id
    ));
    let address = record.parties.source;
    node.capture.sent(
        &bye,
        Flow::new(Transport::Tcp, address, address),
        Instant::now(),
    );
    node.capture.note(
        record.sip_call_id.as_bytes(),
        MediaFact::Latched { peer: address },
        Instant::now(),
    );
    bye
}

async fn record_and_trace_survive_a_restart(node: Node) {
    let mut record = full_record();
    let bye = trace(&node, &record);
    node.end(&record);
    node.calls
        .notice_after_end(&record.id, ReasonCode::SiprecFailed);
    record.notice(ReasonCode::SiprecFailed);

    let node = node.restart().await;
    let mut reader = node.reader().await;
    let participant = CallKey::Participant {
        identity: "sip_1",
        room: Some("desk"),
    };
    let names = [
        CallName::Id(record.id.as_str()),
        CallName::Key(CallKey::SipCallId(&record.sip_call_id)),
        CallName::Key(participant),
    ];
    for name in names {
        let found = reader.find(name).await.unwrap();
        assert_eq!(
            (&found.record, found.node_id, &*found.region),
            (&record, 1, "eu")
        );
    }
    let events: Vec<_> = reader
        .trace(&record)
        .await
        .unwrap()
        .entries
        .into_iter()
        .map(|entry| entry.event)
        .collect();
    assert!(
        matches!(&events[..], [TraceEvent::Message(sent), TraceEvent::Media(MediaFact::Latched { .. })] if sent.octets == bye)
    );
    assert_eq!(node.stats("all", "").await.sums().attempts(), 1);
}

async fn filters(node: Node) {
    let mut outbound = failed(2, 486);
    outbound.direction = Direction::Outbound;
    outbound.parties.to = PhoneNumber::new("49300000003");
    outbound.verdict.as_mut().unwrap().trunk = Some(trunk(2));
    outbound.reason = Some(ReasonCode::Cancelled);
    for record in [full_record(), outbound, call(3)] {
        node.end(&record);
    }
    let all = CallQuery::default;
    let other_trunk = trunk(2);
    let cases: [(CallQuery<'_>, &[u64]); 17] = [
        (
            CallQuery {
                from: "+4930".into(),
                ..all()
            },
            &[3, 2, 1],
        ),
        (
            CallQuery {
                from: "+930".into(),
                ..all()
            },
            &[],
        ),
        (
            CallQuery {
                from: "0002".into(),
                ..all()
            },
            &[2],
        ),
        (
            CallQuery {
                number: "+49300000003".into(),
                ..all()
            },
            &[3, 2],
        ),
        (
            CallQuery {
                number: "+4930".into(),
                hides_numbers: true,
                ..all()
            },
            &[3, 2],
        ),
        (
            CallQuery {
                to: "+1555".into(),
                hides_numbers: true,
                ..all()
            },
            &[3, 1],
        ),
        (
            CallQuery {
                sip_call_id: "3@carrier.test",
                ..all()
            },
            &[3],
        ),
        (
            CallQuery {
                trunk: other_trunk.as_str(),
                ..all()
            },
            &[2],
        ),
        (
            CallQuery {
                direction: Some(Direction::Inbound),
                ..all()
            },
            &[3, 1],
        ),
        (
            CallQuery {
                statuses: Some(400..=499),
                ..all()
            },
            &[2],
        ),
        (
            CallQuery {
                reason: Some(ReasonCode::Cancelled),
                ..all()
            },
            &[2],
        ),
        (
            CallQuery {
                max_mos: Some(3.5),
                ..all()
            },
            &[1],
        ),
        (
            CallQuery {
                agent: "clerk",
                room: "desk",
                ..all()
            },
            &[1],
        ),
        (
            CallQuery {
                since: call(2).times.ended,
                ..all()
            },
            &[3, 2],
        ),
        (
            CallQuery {
                until: Some(call(2).times.started),
                ..all()
            },
            &[2, 1],
        ),
        (
            CallQuery {
                states: &[CallState::Active],
                ..all()
            },
            &[],
        ),
        (
            CallQuery {
                sip_call_id: "' OR 1 = 1 --",
                ..all()
            },
            &[],
        ),
    ];
    for (index, (query, expected)) in cases.iter().enumerate() {
        assert_eq!(
            node.list(Table::Calls, query).await,
            *expected,
            "case {index}"
        );
        let in_memory: Vec<_> = node
            .calls
            .search(query, None, 10)
            .iter()
            .map(number_of)
            .collect();
        assert_eq!(in_memory, *expected, "case {index} in memory");
    }
}

async fn pages_across_blocks(node: Node) {
    // Early calls end last, as long ones do. So the order of the blocks is not that of the starts.
    for part in [500..9_000, 9_000..9_500, 0..500] {
        part.for_each(|number| node.end(&call(number)));
        node.reader().await;
    }
    let query = CallQuery {
        from: "+4930".into(),
        ..CallQuery::default()
    };
    let mut listed: Vec<CallRecord> = Vec::new();
    for _ in 0..4 {
        let before = listed
            .last()
            .map(|last| (last.times.started, last.id.as_str()));
        let page = node
            .reader()
            .await
            .search(Search::new(Table::Calls, &query, before, 3_000))
            .await;
        listed.extend(page.into_iter().map(|call| call.record));
    }
    assert!(listed.iter().map(number_of).eq((0..9_500).rev()));
}

async fn moved_and_lost_calls_are_counted_and_found(node: Node) {
    for (number, reason) in [(1, ReasonCode::CallerHangup), (2, ReasonCode::NodeLost)] {
        node.end(&CallRecord {
            reason: Some(reason),
            notices: vec![ReasonCode::RoomMoved, ReasonCode::TakenOver],
            ..call(number)
        });
    }
    (3..5).for_each(|number| node.end(&call(number)));

    let stats = node.stats("all", "").await;
    let sums = stats.sums();
    assert_eq!([sums.moved_calls(), sums.lost_calls()], [1, 1]);
    assert_eq!(sums.ner(), Some(0.75));
    for (reason, count) in [
        (ReasonCode::TakenOver, 2),
        (ReasonCode::NodeLost, 1),
        (ReasonCode::RoomLost, 0),
    ] {
        let query = CallQuery {
            reason: Some(reason),
            ..CallQuery::default()
        };
        let search = Search::new(Table::Calls, &query, None, 10);
        assert_eq!(node.reader().await.search(search).await.len(), count);
    }
}

async fn failed_application_spares_its_trunk(node: Node) {
    node.end(&CallRecord {
        reason: Some(ReasonCode::VoiceUrlFailed),
        ..failed(1, 480)
    });
    node.end(&CallRecord {
        reason: Some(ReasonCode::StreamLost),
        ..call(2)
    });
    node.end(&CallRecord {
        notices: vec![ReasonCode::RouteUnreachable],
        ..call(3)
    });
    // A worker has come late.
    node.end(&CallRecord {
        notices: vec![ReasonCode::NoAgentWorker],
        ..call(4)
    });

    for (dimension, key, ner) in [("all", "", 0.25), ("trunk", trunk(1).as_str(), 1.0)] {
        let stats = node.stats(dimension, key).await;
        assert_eq!(stats.sums().ner(), Some(ner), "{dimension}");
        assert_eq!(stats.sums().failures(Blame::Application), 3);
        assert_eq!(stats.sums().failures(Blame::Carrier), 0);
    }
}

async fn stats_of_a_trunk(node: Node) {
    let answered = [full_record(), call(2)];
    for record in &answered {
        node.calls.resume(record.clone());
    }
    for record in &answered {
        node.calls
            .end(&record.id, record.times.ended.unwrap(), |_| {});
    }
    node.end(&failed(3, 486));
    let overloaded = CallRecord {
        reason: Some(ReasonCode::Overloaded),
        ..failed(4, 503)
    };
    node.calls.refuse(overloaded, call(4).times.started, |_| {});
    let stranger = CallRecord {
        verdict: None,
        ..failed(5, 404)
    };
    node.calls.refuse(stranger, call(5).times.started, |_| {});

    assert_eq!(
        node.list(Table::Refused, &CallQuery::default()).await,
        [5, 4]
    );
    for (dimension, key) in [("all", ""), ("trunk", trunk(1).as_str()), ("region", "eu")] {
        let stats = node.stats(dimension, key).await;
        let sums = stats.sums();
        assert_eq!(
            (sums.attempts(), sums.asr(), sums.ner()),
            (4, Some(0.5), Some(0.75))
        );
        assert_eq!(
            (sums.acd_seconds(), sums.pdd_seconds()),
            (Some(60.0), Some(0.5))
        );
        assert_eq!(
            (sums.mos(), sums.first_word_seconds(), stats.peak()),
            (Some(3.5), Some(0.3), 2)
        );
    }
    assert_eq!(node.stats("country", "DE").await.sums().attempts(), 1);
    assert_eq!(node.stats("agent", "clerk").await.peak(), 1);
}

async fn speech_after_a_move_is_billed(node: Node) {
    let id = call(1).id;
    node.calls.resume(call(1));
    node.calls.hand_over(&id);
    let work = SpeechUsage {
        transcription_ms: 1_500,
        speech_characters: 20,
    };
    // The reader makes each amount an entry of its own. The two are equal, and must both count.
    for _ in 0..2 {
        node.calls.add_speech_usage(&id, work);
        node.reader().await;
    }

    let node = node.restart().await;
    let minute = tandem_telemetry::now().unix_nanos / 60_000_000_000 * 60;
    let request = StatsRequest {
        dimension: "late-speech".to_owned(),
        since_unix_seconds: minute - 86_400,
        until_unix_seconds: minute + 86_400,
        ..StatsRequest::default()
    };
    let stats = ClusterStats {
        rows: node.reader().await.stats(request).await,
        ..ClusterStats::default()
    };
    let billed = stats.late_speech();
    assert_eq!(
        (billed.transcription_ms, billed.speech_characters),
        (3_000, 40)
    );
    // The call itself counts at its new node.
    assert_eq!(node.stats("all", "").await.sums().attempts(), 0);
}

async fn shed_calls_count_without_records(mut node: Node) {
    let shed = ShedCall {
        project: ProjectId::DEFAULT,
        trunk: Some(trunk(1)),
        reason: ReasonCode::Overloaded,
    };
    node.end(&call(1));
    for _ in 0..2 {
        for count in [300, 200] {
            (0..count).for_each(|_| node.calls.count_shed(shed.clone()));
            node.reader().await;
        }
        node = node.restart().await;
    }
    for (dimension, key, attempts) in [
        ("all", "", 1_001),
        ("trunk", trunk(1).as_str(), 1_001),
        ("reason", "overloaded", 1_000),
    ] {
        let stats = node.stats(dimension, key).await;
        assert_eq!(
            (stats.sums().attempts(), stats.sums().failures(Blame::Node)),
            (attempts, 1_000)
        );
    }
    assert_eq!(node.all().await, [1]);
}

async fn abandoned_call_gets_an_estimated_end(node: Node) {
    for number in 1..=3 {
        node.calls.resume(call(number));
    }
    node.reader().await;
    node.calls.hand_over(&call(3).id);
    assert_eq!(node.store().abandoned(Duration::ZERO).await, []);

    let stopped = tandem_telemetry::now();
    let node = node.restart().await;
    node.reader().await;
    let abandoned = node.store().abandoned(Duration::MAX).await;
    assert_eq!(abandoned.len(), 2);
    let (lost, known) = abandoned
        .into_iter()
        .partition(|one| one.key().call_id == call(1).id.as_str());
    node.store().close_abandoned(lost, known).await.unwrap();
    assert_eq!(node.all().await, [1]);
    assert_eq!(node.store().abandoned(Duration::ZERO).await, []);
    let estimated = node
        .reader()
        .await
        .find(CallName::Id(call(1).id.as_str()))
        .await
        .unwrap()
        .record;
    assert!(estimated.is_end_estimated());
    assert!(later(estimated.times.ended.unwrap(), Duration::from_secs(30)) > stopped);

    // The true end replaces the estimate, also in the statistics. A later estimate changes nothing.
    node.end(&call(1));
    node.reader().await;
    node.end(&estimated);
    assert_eq!(node.all().await, [1]);
    let stats = node.stats("all", "").await;
    assert_eq!(
        (stats.sums().attempts(), stats.sums().acd_seconds()),
        (1, Some(60.0))
    );
}

async fn outline_gives_way_to_the_open_call(node: Node) {
    node.calls.resume(call(1));
    let node = node.restart().await;
    let mut outline = call(1);
    outline.parties.from = PhoneNumber::new("");
    outline.parties.to = PhoneNumber::new("");
    outline.reason = Some(ReasonCode::NodeLost);
    node.end(&outline);
    assert_eq!(node.all().await, [1]);

    let abandoned = node.store().abandoned(Duration::MAX).await;
    assert_eq!(
        node.reader().await.stored(vec![abandoned[0].key()]).await,
        []
    );
    node.store()
        .close_abandoned(abandoned, Vec::new())
        .await
        .unwrap();
    node.end(&outline);
    let with_parties = CallQuery {
        from: "+4930".into(),
        ..CallQuery::default()
    };
    assert_eq!(node.list(Table::Calls, &with_parties).await, [1]);
    assert_eq!(node.stats("all", "").await.sums().attempts(), 1);
}

async fn guess_never_replaces_a_true_end(node: Node) {
    let guesses = ReasonCode::ALL.iter().filter(|reason| reason.is_inferred());
    for (number, guess) in (1..).zip(guesses) {
        // The second guess follows the true end, and the first one is replaced by it.
        for reason in [*guess, ReasonCode::CallerHangup, *guess] {
            let mut record = call(number);
            record.reason = Some(reason);
            node.end(&record);
            node.all().await;
        }
    }
    let true_ends = CallQuery {
        reason: Some(ReasonCode::CallerHangup),
        ..CallQuery::default()
    };
    let all = node.all().await;
    assert_eq!(node.list(Table::Calls, &true_ends).await, all);
    let attempts = node.stats("all", "").await.sums().attempts();
    assert_eq!(usize::try_from(attempts), Ok(all.len()));
}

async fn record_of_other_regions_is_not_kept(node: Node) {
    let mut bound = failed(1, 403);
    bound.details.residency = Residency::within([Region::try_new("ap").unwrap()]);
    node.end(&bound);
    node.end(&call(2));
    assert_eq!(node.all().await, [2]);
}

async fn erasure(node: Node) {
    let mut to_person = call(2);
    to_person.parties.to = PhoneNumber::new("49300000001");
    trace(&node, &call(1));
    for record in [call(1), to_person, call(10)] {
        node.end(&record);
    }
    let node = node.restart().await;
    assert!(node.reader().await.trace(&call(1)).await.is_some());
    let number = "49300000001".to_owned();
    assert_eq!(node.reader().await.records_of_number(number).await.len(), 2);
    node.store().erase("49300000001".to_owned()).await.unwrap();

    assert_eq!(node.all().await, [10]);
    assert!(node.reader().await.trace(&call(1)).await.is_none());
    assert_eq!(node.stats("all", "").await.sums().attempts(), 3);
    // The entries of an erased call may come again, from the outbox or from a second node.
    node.end(&call(1));
    assert_eq!(node.all().await, [10]);
    assert_eq!(node.stats("all", "").await.sums().attempts(), 3);
    node.store().erase("49300000001".to_owned()).await.unwrap();
    let is_in_a_file = || {
        let files = std::fs::read_dir(node.file("")).unwrap().flatten();
        let mut contents = files.filter_map(|file| std::fs::read(file.path()).ok());
        contents.any(|octets| octets.windows(11).any(|part| part == b"49300000001"))
    };
    until_async("no file has the number", async || {
        (!is_in_a_file()).then_some(())
    })
    .await;
}

async fn index_of_recordings(node: Node) {
    let index = RecordingIndex::new(node.store().clone());
    let entry = |id: &str, room: &str, call: &str| StoredRecording {
        id: id.to_owned(),
        room: room.to_owned(),
        call_id: call.to_owned(),
        started_unix_nanos: 1,
        json: id.to_owned(),
        party: call.replace("two", "4930"),
    };
    let entries = [
        ("a", "desk", "one"),
        ("b", "desk", ""),
        ("c", "desk", "two"),
        ("d", "hall", ""),
        ("e", "desk", ""),
    ];
    let entries = entries.map(|(id, room, call)| (entry(id, room, call), Residency::ANYWHERE));
    index.update(entries.into(), Vec::new()).await.unwrap();
    index.update(Vec::new(), vec!["e".into()]).await.unwrap();
    node.store().settle(Scope::All, TIMEOUT).await.unwrap();

    let page = |room: Option<&str>, before: Option<&str>| RecordingSearch::Page {
        room: room.map(str::to_owned),
        before: before.map(str::to_owned),
        limit: 2,
    };
    let of_call = RecordingSearch::Of {
        calls: vec!["one".into()],
        rooms: vec!["desk".into()],
    };
    for (search, expected) in [
        (RecordingSearch::Id("c".into()), "c"),
        (page(None, None), "dc"),
        (page(Some("desk"), None), "cb"),
        (page(Some("desk"), Some("b")), "a"),
        (of_call, "ab"),
        (RecordingSearch::Parties(vec!["4930".into()]), "c"),
    ] {
        let (found, problems) = index.search(search).await;
        assert_eq!(problems, [""; 0]);
        let ids: String = found.into_iter().map(|one| one.json).collect();
        assert_eq!(ids, expected);
    }

    let with_voices = StoredRecording {
        json: r#"{"voices": ["4940", "three"]}"#.to_owned(),
        ..entry("g", "hall", "")
    };
    let has_voice = async |changed: &[StoredRecording], deleted: &[String]| {
        let changed = changed.iter().map(|one| (one.clone(), Residency::ANYWHERE));
        index
            .update(changed.collect(), deleted.into())
            .await
            .unwrap();
        node.store().settle(Scope::All, TIMEOUT).await.unwrap();
        let search = RecordingSearch::Parties(vec!["4940".into()]);
        !index.search(search).await.0.is_empty()
    };
    assert!(has_voice(&[with_voices], &[]).await);
    assert!(!has_voice(&[], &["g".into()]).await);
    // The voices have gone with their entry.
    assert!(!has_voice(&[entry("g", "hall", "")], &[]).await);

    index.note_deleted_orphan("f".into()).await.unwrap();
    node.store().settle(Scope::All, TIMEOUT).await.unwrap();
    assert!(index.deleted_orphans().await.contains(&"f".to_owned()));
}

async fn flood_of_one_project_deletes_its_own_calls(node: Node) {
    let bob = ProjectId::from_random(1);
    (0..10).for_each(|number| node.end(&call(number)));
    for mut record in (10..3_010).map(call) {
        record.id = record.id.in_project(bob);
        node.end(&record);
    }
    assert_eq!(node.all().await.len(), 10);
    let node = node
        .restart_after(|config| config.retention.max_bytes = Some(1_000_000))
        .await;
    until_async("the oldest calls are deleted", async || {
        let search = Search::new(Table::Calls, &CallQuery::default(), None, 2_000);
        let kept = node
            .reader()
            .await
            .search_in(ProjectScope::One(bob), search)
            .await;
        (500..1_500).contains(&kept.len()).then_some(())
    })
    .await;
    assert_eq!(node.all().await.len(), 10);
    let mut reader = node.reader().await;
    let own = ProjectScope::One(ProjectId::DEFAULT);
    assert_eq!(reader.evicted_until(own).await, None);
    let until = reader.evicted_until(ProjectScope::One(bob)).await;
    assert!(until > Some(call(1_000).times.started), "{until:?}");
    assert_eq!(reader.evicted_until(ProjectScope::All).await, until);
}

async fn retention_by_age_and_size(node: Node) {
    let mut rejected = failed(3_000, 503);
    rejected.reason = Some(ReasonCode::Internal);
    trace(&node, &call(2_999));
    trace(&node, &rejected);
    node.end(&call(2_999));
    node.end(&rejected);
    (0..2_999).for_each(|number| node.end(&call(number)));
    let node = node.restart().await;
    assert_eq!(node.all().await.len(), 3_001);

    let node = node.restart_after(|config| {
        config.retention.max_bytes = Some(1_000_000);
        config.retention.traces = Duration::from_nanos(1);
    });
    let node = node.await;
    let kept = until_async("the oldest calls are deleted", async || {
        Some(node.all().await).filter(|all| all.len() < 1_500)
    })
    .await;
    assert!(
        (500..1_500).contains(&kept.len()) && kept[0] == 3_000,
        "{}",
        kept.len()
    );
    assert!(node.reader().await.trace(&call(2_999)).await.is_none());
    assert!(node.reader().await.trace(&rejected).await.is_some());

    let node = node
        .restart_after(|config| config.retention.calls = Duration::from_secs(60))
        .await;
    assert_eq!(node.all().await, [0; 0]);
    // Unlike a search, this read also sees the expired calls that are not deleted yet.
    let stored = async || {
        node.reader()
            .await
            .calls_of_number("15550100".to_owned())
            .await
    };
    until_async("all calls are deleted", async || {
        stored().await.is_empty().then_some(())
    })
    .await;
    assert_eq!(node.stats("all", "").await.sums().attempts(), 3_001);
}

async fn eviction_deletes_little_more_than_the_excess(node: Node) {
    for mut record in (0..4_000).map(call) {
        record.details.from_uri = Some("x".repeat(300).into());
        node.end(&record);
    }
    let node = node.restart().await;
    node.reader().await;
    let size = match &node.postgres {
        Some(postgres) => postgres
            .query("SELECT pg_total_relation_size('calls')")
            .parse()
            .unwrap(),
        None => std::fs::metadata(node.file("calls.db")).unwrap().len(),
    };
    let node = node
        .restart_after(|config| config.retention.max_bytes = Some(size / 10 * 9))
        .await;
    until_async("the oldest calls are deleted", async || {
        (node.all().await.len() < 4_000).then_some(())
    })
    .await;
    // PostgreSQL's files have not shrunk, which must not make the next sweep delete again.
    let node = node.restart().await;
    node.await_sweep().await;
    let kept = node.all().await.len();
    assert!((3_300..3_750).contains(&kept), "{kept}");
}

async fn hostile_texts_are_stored(node: Node) {
    // PostgreSQL compresses keys, so the text must not repeat itself.
    let long: String = (0..9_000_u32)
        .map(|at| at.wrapping_mul(2_654_435_761).to_string())
        .collect();
    let mut record = call(1);
    record.sip_call_id = format!("1@\0{long}").into();
    record.identity = Some(long.clone().into());
    record.details.agent = Some(long.into());
    record.details.attributes = vec![("a\0".into(), "\0".into())];
    node.end(&record);
    let found = node
        .reader()
        .await
        .find(CallName::Key(CallKey::SipCallId(&record.sip_call_id)))
        .await;
    assert_eq!(found.unwrap().record, record);
}

async fn calls_and_stats_of_all_projects(node: Node) {
    let project = ProjectId::from_random(7);
    let mut of_customer = call(2);
    of_customer.id = of_customer.id.in_project(project);
    node.end(&call(1));
    node.end(&of_customer);
    let mut reader = node.reader().await;
    let search = Search::new(Table::Calls, &CallQuery::default(), None, 10);
    assert_eq!(reader.search(search.clone()).await.len(), 1);
    assert_eq!(reader.search_in(ProjectScope::All, search).await.len(), 2);

    let request = StatsRequest {
        dimension: "region".to_owned(),
        until_unix_seconds: u32::MAX.into(),
        all_projects: true,
        ..StatsRequest::default()
    };
    let keys: Vec<_> = reader
        .stats(request)
        .await
        .into_iter()
        .map(|row| row.key)
        .collect();
    assert_eq!(keys, ["eu".to_owned(), format!("{project}/eu")]);
}
