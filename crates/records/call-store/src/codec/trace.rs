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
/// The number of the field `StoredTraceEntries.entries`.
const ENTRIES_FIELD: u32 = 1;
/// Enough for the entries of an ordinary call.
const USUAL_LEN: usize = 8 << 10;

/// The messages of a call repeat each other, so LZ4 leaves about a third.
pub(crate) fn compress(trace: Captured) -> Bytes {
    let mut octets = Vec::with_capacity(USUAL_LEN);
    let mut messages = MessageEncoder::default();
    for Entry { at, event } in trace.entries {
        let stored = match event {
            TraceEvent::Message(message) => messages.encode(message),
            TraceEvent::Media(fact) => &mut encode_fact(fact),
            TraceEvent::Application(step) => &mut wire::StoredTraceEntry {
                kind: "application".to_owned(),
                step: Some(application_step::encode(&step)),
                ..Default::default()
            },
        };
        let since_1970 = at.duration_since(UNIX_EPOCH).unwrap_or_default();
        stored.unix_nanos = since_1970.as_nanos().try_into().unwrap_or(u64::MAX);
        prost::encoding::message::encode(ENTRIES_FIELD, stored, &mut octets);
    }
    let rest = wire::StoredTraceEntries {
        entries: Vec::new(),
        left_out: trace.left_out,
    };
    rest.encode_raw(&mut octets);
    lz4_flex::block::compress_prepend_size(&octets).into()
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

/// Reuses one entry for the messages of a trace. Most have the same flow, and formatting its addresses would cost more
/// than compressing the message.
#[derive(Default)]
struct MessageEncoder {
    flow: Option<Flow>,
    stored: wire::StoredTraceEntry,
}

impl MessageEncoder {
    fn encode(&mut self, message: SipMessage) -> &mut wire::StoredTraceEntry {
        let stored = &mut self.stored;
        if self.flow.replace(message.flow) != Some(message.flow) {
            stored.local = message.flow.local.to_string();
            stored.remote = message.flow.peer.to_string();
            stored.transport = message.flow.transport.as_str().to_owned();
        }
        let kind = match message.direction {
            Direction::Received => "received",
            Direction::Sent => "sent",
        };
        kind.clone_into(&mut stored.kind);
        stored.octets = message.octets.into();
        stored.is_retransmission = message.is_retransmission;
        stored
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

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn each_message_keeps_its_own_fields() {
        let address = |port| (Ipv4Addr::LOCALHOST, port).into();
        let message = |transport, port, direction, is_retransmission| {
            TraceEvent::Message(SipMessage {
                direction,
                flow: Flow::new(transport, address(5060), address(port)),
                octets: port.to_string().into_bytes(),
                is_retransmission,
            })
        };
        let events = [
            message(Transport::Udp, 1, Direction::Received, true),
            message(Transport::Udp, 1, Direction::Sent, false),
            TraceEvent::Media(MediaFact::Key),
            message(Transport::Tcp, 2, Direction::Sent, false),
            message(Transport::Udp, 1, Direction::Received, false),
        ];
        let times = (1..).map(|seconds| UNIX_EPOCH + Duration::from_secs(seconds));
        let entries = times.zip(events).map(|(at, event)| Entry { at, event });
        let trace = Captured {
            entries: entries.collect(),
            left_out: 3,
        };
        assert_eq!(parse(&compress(trace.clone())), Some(trace));
    }
}
