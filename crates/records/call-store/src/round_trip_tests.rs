//! Round trips of call records, of traces, and of what the statistics keep in the keys of their rows.

use std::time::{Duration, UNIX_EPOCH};

use tandem_call_log::{CallRecord, CallState};
use tandem_model::{CallId, RoomName, SpeechUsage, Timestamp};
use tandem_round_trip::{RoundTrips, Sampler, fill, variant};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Flow;
use tandem_sip_trace::{Captured, Direction, Entry, MediaFact, Quality, SipMessage, TraceEvent};
use tandem_wire::internal as wire;

use crate::{Gap, GapCause, codec, late_speech};

const NANOS_PER_HOUR: u64 = 3_600_000_000_000;

fn codec_name(s: &mut Sampler) -> &'static str {
    s.pick(&Codec::ALL).name()
}

fn record(s: &mut Sampler) -> CallRecord {
    let id: CallId = s.any();
    fill! { s, CallRecord {
        room: s.maybe(|s| s.any::<RoomName>().in_project(id.project())), id: id,
        final_status: s.maybe(|s| s.within(100..700)), codec: s.maybe(codec_name), sip_call_id, direction, parties,
        times, reason, peer_reason, verdict, identity, media_encryption, media, notices, former_sip_call_ids, details,
        // The store is only asked for calls that are over.
        state: CallState::Ended, hold: None,
    } }
}

fn trace_entry(s: &mut Sampler) -> Entry {
    let message = fill! { s, SipMessage {
        direction: variant!(s, Direction { Received, Sent }),
        // A trace shows the socket's own address.
        flow: Flow::new(s.any(), s.any(), s.any()), octets, is_retransmission,
    } };
    // An `f32` of milliseconds has no room for more precision.
    let jitter = Duration::from_millis(125 * s.within(0..8));
    let quality = fill! { s, Quality { received, sent, lost, jitter: jitter, mos } };
    let fact = variant!(s, MediaFact {
        Agreed {
            codec: codec_name(s), direction: s.pick(&["sendrecv", "sendonly", "recvonly", "inactive"]),
            local, remote, is_encrypted,
        },
        Latched { peer }, Withheld { remote }, Foreign { source }, Key, Closed(quality), AfterEnd { source, packets },
    });
    Entry {
        at: UNIX_EPOCH + Duration::from_nanos(s.any()),
        event: variant!(s, TraceEvent { Message(message), Media(fact), Application(s.any()) }),
    }
}

#[test]
fn records() {
    RoundTrips::new(
        "internal",
        "StoredRecord StoredVerdict StoredMedia StoredDetails StoredHop StoredCallerId StoredConversation StoredUtterance
         StoredRoute StoredStep StoredSentQuality StoredQualitySample StoredImpairment StoredApplicationStep StoredRuleFailure",
    )
    .run(|s| {
        let record = record(s);
        let stored = s.send(&codec::record::encode(&record));
        assert_eq!(codec::record::decode(&stored), Some(record));
    });
}

#[test]
fn traces() {
    RoundTrips::new("internal", "StoredTraceEntries StoredTraceEntry").run(|s| {
        let trace = fill! { s, Captured { entries: s.list(trace_entry), left_out } };
        let compressed = codec::trace::compress(trace.clone());
        let bytes = lz4_flex::block::decompress_size_prepended(&compressed).expect("valid");
        s.receive::<wire::StoredTraceEntries>(&bytes);
        assert_eq!(codec::trace::parse(&compressed), Some(trace));
    });
}

#[test]
fn keys_of_statistics() {
    RoundTrips::without_messages().run(|s| {
        let gap = fill! { s, Gap {
            cause: variant!(s, GapCause { Restored, Damaged, Dropped, Unsaved }),
            // Gaps begin at a full hour.
            since: Timestamp { unix_nanos: s.within(0..1_000_000) * NANOS_PER_HOUR }, until,
        } };
        assert_eq!(Gap::from_key(&gap.to_peak().key), Some(gap));

        let usage: SpeechUsage = s.any();
        let peak = late_speech::to_peak(s.any(), usage);
        assert_eq!(late_speech::from_key(&peak.key), Some(usage));
    });
}
