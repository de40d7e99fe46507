use super::SYMBOLS;
use crate::RtpHeader;

/// A packet less than this many sequence numbers behind the newest is a late one (RFC 3550 §A.1).
const MAX_MISORDER: u16 = 100;
/// The longest duration that a packet can hold; a longer event continues in another segment (RFC 4733 §2.5.1.3).
const MAX_DURATION: u16 = u16::MAX;
/// The most ticks between the last packet of a segment and the next segment. A gap means that packets were lost.
const MAX_SEGMENT_GAP: u32 = 8_000;

/// Reads the digits of one stream of telephone events (RFC 4733).
///
/// The first packet that arrives of a key reports the digit, so that no digit is lost with its first or last packets.
/// Senders disagree on the signs of a new key, so event code, marker, end bit, duration and timestamp are all compared:
///
/// | Sender | Behaviour |
/// |---|---|
/// | RFC 4733 | all packets of a key have one timestamp, the next key has a later one |
/// | diago | keys without audio between them have the same timestamp |
/// | Sonus gateways | the timestamp increases with each packet of a key |
/// | keys held for more than 8 s | each segment begins where the last one ended, without a marker |
#[derive(Clone, Copy, Default, Debug)]
pub struct DtmfReceiver {
    last: Option<EventPacket>,
}

/// The event that a packet reports.
#[derive(Clone, Copy, Debug)]
struct EventPacket {
    header: RtpHeader,
    code: u8,
    is_end: bool,
    /// Ticks since the start of the key, or of this segment of it.
    duration: u16,
}

impl DtmfReceiver {
    /// Takes a packet. Returns the digit if the packet is the first of a key.
    pub fn receive(&mut self, header: &RtpHeader, payload: &[u8]) -> Option<char> {
        let [code, flags, high, low] = *payload.first_chunk()?;
        let symbol = SYMBOLS.get(usize::from(code)).copied()?;
        let packet = EventPacket {
            header: *header,
            code,
            is_end: flags & 0x80 != 0,
            duration: u16::from_be_bytes([high, low]),
        };
        if self.last.is_some_and(|last| packet.is_overtaken_by(&last)) {
            return None;
        }
        let last = self.last.replace(packet);
        let is_known = last.is_some_and(|last| packet.continues(&last));
        (!is_known).then_some(symbol)
    }
}

impl EventPacket {
    /// Whether a newer packet has already arrived: then the key of this one is already reported, or is over.
    fn is_overtaken_by(&self, last: &Self) -> bool {
        let behind = last.header.sequence.wrapping_sub(self.header.sequence);
        self.header.ssrc == last.header.ssrc && behind < MAX_MISORDER
    }

    /// Whether this packet belongs to the same key as the newest one before it.
    fn continues(&self, last: &Self) -> bool {
        if self.code != last.code {
            return false;
        }
        let moved = self.header.timestamp.wrapping_sub(last.header.timestamp);
        let last_duration = u32::from(last.duration);
        let is_restarted = self.duration < last.duration;
        if last.is_end {
            // The last packet is sent three times; some senders increase its timestamp as well.
            return self.is_end && !is_restarted && moved <= last_duration;
        }
        // Some senders let the duration overflow instead of beginning a segment.
        let has_wrapped = last.duration - self.duration.min(last.duration) > MAX_DURATION / 2;
        let is_unmarked = !self.header.marker;
        if moved == 0 {
            // Some senders end a key with a duration of zero.
            let is_bare_end = self.is_end && self.duration == 0;
            return !is_restarted || is_bare_end || (has_wrapped && is_unmarked);
        }
        let gap = moved.checked_sub(last_duration);
        let is_segment = if last.duration > MAX_DURATION / 2 {
            // Some senders set the marker on each segment. A new key would come after an end bit.
            gap.is_some_and(|gap| gap <= MAX_SEGMENT_GAP)
        } else {
            gap == Some(0) && is_unmarked
        };
        // Where the timestamp increases within a key, it increases no faster than the duration.
        let has_grown = !is_restarted && moved <= self.duration.into();
        has_grown || is_segment
    }
}
