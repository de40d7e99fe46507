//! The stored form of a SIP trace. Its secrets were masked when it was read from the capture.

use std::time::{Duration, UNIX_EPOCH};

use bytes::Bytes;
use prost::Message as _;
use tandem_sip_proto::{Flow, Transport};
use tandem_sip_trace::{Captured, Direction, Entry, MediaFact, Quality, SipMessage, TraceEvent};
use tandem_wire::internal as wire;

use super::{address, application_step, codec_name};

/// The largest trace that is read. The length in a damaged one must not be able to exhaust the memory.
const MAX_TRACE_LEN: u32 = 64 << 20;
const MEDIA_DIRECTIONS: [&str; 4] = ["sendrecv", "sendonly", "recvonly", "inactive"];

/// The messages of a call repeat each other, so LZ4 leaves about a third.
pub(crate) fn compress(trace: Captured) -> Bytes {
    let stored = wire::StoredTraceEntries {
        entries: trace.entries.into_iter().map(encode).collect(),
        left_out: trace.left_out,
    };
    lz4_flex::block::compress_prepend_size(&stored.encode_to_vec()).into()
}

/// `None` if the bytes are damaged.
pub(crate) fn parse(compressed: &[u8]) -> Option<Captured> {
    if u32::from_le_bytes(*compressed.first_chunk()?) > MAX_TRACE_LEN {
        return None;
    }
    let octets = lz4_flex::block::decompress_size_prepended(compressed).ok()?;
    let stored = wire::StoredTraceEntries::decode(Bytes::from(octets)).ok()?;
    Some(Captured {
        entries: stored.entries.iter().filter_map(decode).collect(),
        left_out: stored.left_out,
    })
}

fn encode(entry: Entry) -> wire::StoredTraceEntry {
    let since_1970 = entry.at.duration_since(UNIX_EPOCH).unwrap_or_default();
    let stored = match entry.event {
        TraceEvent::Message(message) => encode_message(message),
        TraceEvent::Media(fact) => encode_fact(fact),
        TraceEvent::Application(step) => wire::StoredTraceEntry {
            kind: "application".to_owned(),
            step: Some(application_step::encode(&step)),
            ..Default::default()
        },
    };
    wire::StoredTraceEntry {
        unix_nanos: since_1970.as_nanos().try_into().unwrap_or(u64::MAX),
        ..stored
    }
}

fn encode_message(message: SipMessage) -> wire::StoredTraceEntry {
    wire::StoredTraceEntry {
        kind: match message.direction {
            Direction::Received => "received".to_owned(),
            Direction::Sent => "sent".to_owned(),
        },
        local: message.flow.local.to_string(),
        remote: message.flow.peer.to_string(),
        transport: message.flow.transport.as_str().to_owned(),
        octets: message.octets.into(),
        is_retransmission: message.is_retransmission,
        ..Default::default()
    }
}

fn encode_fact(fact: MediaFact) -> wire::StoredTraceEntry {
    let of = |kind: &str, remote: String| wire::StoredTraceEntry {
        kind: kind.to_owned(),
        remote,
        ..Default::default()
    };
    match fact {
        MediaFact::Agreed {
            codec,
            local,
            remote,
            direction,
            is_encrypted,
        } => wire::StoredTraceEntry {
            codec: codec.to_owned(),
            local: local.to_string(),
            direction: direction.to_owned(),
            is_encrypted,
            ..of("agreed", remote.to_string())
        },
        MediaFact::Latched { peer } => of("latched", peer.to_string()),
        MediaFact::Withheld { remote } => of("withheld", remote.to_string()),
        MediaFact::Foreign { source } => of("foreign", source.to_string()),
        MediaFact::Key => of("key", String::new()),
        MediaFact::Closed(quality) => wire::StoredTraceEntry {
            numbers: Some(wire::StoredMedia {
                packets_received: quality.received,
                packets_sent: quality.sent,
                packets_lost: quality.lost,
                jitter_ms: quality.jitter.as_secs_f32() * 1000.0,
                mos: quality.mos.unwrap_or(0.0),
                ..Default::default()
            }),
            ..of("closed", String::new())
        },
        MediaFact::AfterEnd { source, packets } => wire::StoredTraceEntry {
            numbers: Some(wire::StoredMedia {
                packets_after_end: packets,
                ..Default::default()
            }),
            ..of("after-end", source.to_string())
        },
    }
}

fn decode(stored: &wire::StoredTraceEntry) -> Option<Entry> {
    let event = match stored.kind.as_str() {
        "received" => TraceEvent::Message(decode_message(stored, Direction::Received)?),
        "sent" => TraceEvent::Message(decode_message(stored, Direction::Sent)?),
        "application" => {
            TraceEvent::Application(Box::new(application_step::decode(stored.step.as_ref()?)?))
        }
        _ => TraceEvent::Media(decode_fact(stored)?),
    };
    let at = UNIX_EPOCH + Duration::from_nanos(stored.unix_nanos);
    Some(Entry { at, event })
}

fn decode_message(stored: &wire::StoredTraceEntry, direction: Direction) -> Option<SipMessage> {
    let transport = Transport::of(stored.transport.as_bytes())?;
    Some(SipMessage {
        direction,
        flow: Flow::new(transport, address(&stored.local), address(&stored.remote)),
        octets: stored.octets.to_vec(),
        is_retransmission: stored.is_retransmission,
    })
}

fn decode_fact(stored: &wire::StoredTraceEntry) -> Option<MediaFact> {
    let remote = address(&stored.remote);
    let numbers = stored.numbers.unwrap_or_default();
    Some(match stored.kind.as_str() {
        "agreed" => MediaFact::Agreed {
            codec: codec_name(&stored.codec)?,
            local: address(&stored.local),
            remote,
            direction: MEDIA_DIRECTIONS
                .into_iter()
                .find(|name| *name == stored.direction)?,
            is_encrypted: stored.is_encrypted,
        },
        "latched" => MediaFact::Latched { peer: remote },
        "withheld" => MediaFact::Withheld { remote },
        "foreign" => MediaFact::Foreign { source: remote },
        "key" => MediaFact::Key,
        "closed" => MediaFact::Closed(Quality {
            received: numbers.packets_received,
            sent: numbers.packets_sent,
            lost: numbers.packets_lost,
            jitter: Duration::try_from_secs_f32(numbers.jitter_ms / 1000.0).ok()?,
            mos: (numbers.mos > 0.0).then_some(numbers.mos),
        }),
        "after-end" => MediaFact::AfterEnd {
            source: remote,
            packets: numbers.packets_after_end,
        },
        _ => return None,
    })
}
