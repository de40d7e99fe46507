//! Sends DTMF keys as telephone events (RFC 4733). A *tick* here is one step of 20 ms, unless it is called an RTP tick.

use std::collections::VecDeque;
use std::fmt;

use super::SYMBOLS;

/// How long a key sounds, in ticks of 20 ms.
pub const KEY_TICKS: u16 = 13;
/// Ticks from the start of one key to the next: half a second, as in LiveKit.
const SLOT_TICKS: u16 = 25;
/// How often the last packet of an event is sent (RFC 4733 §2.5.1.4).
const END_PACKETS: u16 = 3;
/// Loudness of a key, in -dBm0.
const VOLUME: u8 = 10;

/// Keys to dial, in order: `0` to `9`, `*`, `#`, `A` to `D` in either case, and `w` for a pause of half a second.
///
/// `Debug` does not show the keys, as they may be a PIN.
#[derive(Clone, PartialEq, Eq)]
pub struct DialString(Vec<Step>);

/// The text cannot be dialled.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum BadDialString {
    /// The text has a character that is not a key.
    #[error("{0:?} is not a key: use 0-9, *, #, A-D, and w to pause for half a second")]
    Symbol(char),
    /// The text is longer than [`DialString::MAX_STEPS`].
    #[error("there are more than {} keys to dial", DialString::MAX_STEPS)]
    TooLong,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    /// The event code of a key.
    Key(u8),
    Pause,
}

/// Sends keys on one stream, 20 ms at a time (RFC 4733 §2.5.1).
#[derive(Default)]
pub struct DtmfSender {
    steps: VecDeque<Step>,
    /// Ticks since the first step began.
    ticks: u16,
}

/// The output of [`DtmfSender`] for 20 ms.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DtmfTick {
    /// The packet to send, if there is one.
    pub event: Option<DtmfEvent>,
    /// The key sounds, and replaces all other audio.
    pub is_sounding: bool,
    /// No keys are left after this tick.
    pub is_last: bool,
}

/// One packet of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DtmfEvent {
    /// 0 to 15.
    pub code: u8,
    /// The first packet of the event: it has the marker bit, and all packets of the event have its timestamp.
    pub is_first: bool,
    /// The key has been released: the packet has the end bit.
    pub is_end: bool,
    /// How long the key has been down, in ticks of 20 ms: 1 to [`KEY_TICKS`].
    pub ticks: u16,
}

impl DialString {
    /// The most steps in one string: about a minute of dialling.
    pub const MAX_STEPS: usize = 128;

    /// Parses the keys to dial.
    ///
    /// # Errors
    /// [`BadDialString`].
    pub fn parse(text: &str) -> Result<Self, BadDialString> {
        let step = |symbol: char| match symbol {
            'w' | 'W' => Ok(Step::Pause),
            symbol => {
                let upper = symbol.to_ascii_uppercase();
                let code = SYMBOLS.iter().position(|known| *known == upper);
                let code = code.and_then(|code| u8::try_from(code).ok());
                code.map(Step::Key).ok_or(BadDialString::Symbol(symbol))
            }
        };
        let steps: Vec<Step> = text
            .chars()
            // One more than the limit shows that the text is too long, without reading all of it.
            .take(Self::MAX_STEPS + 1)
            .map(step)
            .collect::<Result<_, _>>()?;
        if steps.len() > Self::MAX_STEPS {
            return Err(BadDialString::TooLong);
        }
        Ok(Self(steps))
    }
}

impl fmt::Debug for DialString {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("DialString")
    }
}

impl DtmfSender {
    /// Adds keys to the queue. Steps beyond twice [`DialString::MAX_STEPS`] are dropped.
    pub fn queue(&mut self, digits: &DialString) {
        let room = (2 * DialString::MAX_STEPS).saturating_sub(self.steps.len());
        self.steps.extend(digits.0.iter().take(room));
    }

    /// Advances by 20 ms. `None` when the queue is empty.
    pub fn tick(&mut self) -> Option<DtmfTick> {
        let step = *self.steps.front()?;
        self.ticks += 1;
        let ticks = self.ticks;
        if ticks == SLOT_TICKS {
            self.steps.pop_front();
            self.ticks = 0;
        }
        let is_last = self.steps.is_empty();
        let event = match step {
            Step::Key(code) if ticks < KEY_TICKS + END_PACKETS => Some(DtmfEvent {
                code,
                is_first: ticks == 1,
                is_end: ticks >= KEY_TICKS,
                // The repetitions of the last packet keep its duration.
                ticks: ticks.min(KEY_TICKS),
            }),
            Step::Key(_) | Step::Pause => None,
        };
        Some(DtmfTick {
            event,
            is_sounding: event.is_some() && ticks <= KEY_TICKS,
            is_last,
        })
    }
}

impl DtmfEvent {
    /// The key as a character.
    #[must_use]
    pub fn key(&self) -> char {
        SYMBOLS[usize::from(self.code) % SYMBOLS.len()]
    }

    /// The payload of the packet. `clock_ticks` are the RTP ticks in 20 ms.
    #[must_use]
    pub fn payload(&self, clock_ticks: u16) -> [u8; 4] {
        let [high, low] = self.ticks.saturating_mul(clock_ticks).to_be_bytes();
        [self.code, u8::from(self.is_end) << 7 | VOLUME, high, low]
    }
}

#[cfg(test)]
mod tests {
    use super::super::DtmfReceiver;
    use super::*;
    use crate::RtpHeader;

    fn ticks(text: &str) -> Vec<DtmfTick> {
        let mut sender = DtmfSender::default();
        sender.queue(&DialString::parse(text).expect("keys"));
        std::iter::from_fn(|| sender.tick()).collect()
    }

    #[test]
    fn packets_of_one_key() {
        let ticks = ticks("5");
        assert_eq!(ticks.len(), 25);
        let payloads: Vec<_> = ticks
            .iter()
            .filter_map(|tick| Some(tick.event?.payload(160)))
            .collect();
        assert_eq!(payloads.len(), 15);
        assert_eq!(
            (payloads[0], payloads[1]),
            ([5, 10, 0, 160], [5, 10, 1, 64])
        );
        assert_eq!(payloads[12..], [[5, 0x8a, 8, 32]; 3]);
        let sounding = ticks.iter().filter(|tick| tick.is_sounding).count();
        assert_eq!(
            (sounding, ticks[24].is_last, ticks[23].is_last),
            (13, true, false)
        );
    }

    #[test]
    fn dialled_keys_are_received() {
        let mut receiver = DtmfReceiver::default();
        let heard: String = (0..)
            .zip(ticks("0123w456789*#abcdABCD"))
            .filter_map(|(index, tick): (u16, DtmfTick)| {
                let event = tick.event?;
                let header = RtpHeader {
                    marker: event.is_first,
                    payload_type: 101,
                    sequence: index,
                    timestamp: u32::from(index) / 25 * 4000,
                    ssrc: 1,
                };
                receiver.receive(&header, &event.payload(160))
            })
            .collect();
        assert_eq!(heard, "0123456789*#ABCDABCD");
        assert_eq!(ticks("ww").len(), 50);
    }

    #[test]
    fn invalid_dial_strings() {
        assert_eq!(DialString::parse("12,"), Err(BadDialString::Symbol(',')));
        assert_eq!(DialString::parse("1\r\n"), Err(BadDialString::Symbol('\r')));
        assert_eq!(
            DialString::parse(&"1".repeat(129)),
            Err(BadDialString::TooLong)
        );
        assert!(DialString::parse(&"1".repeat(128)).is_ok());
        assert_eq!(format!("{:?}", DialString::parse("123")), "Ok(DialString)");
        let mut sender = DtmfSender::default();
        for _ in 0..10 {
            sender.queue(&DialString::parse(&"1".repeat(128)).expect("keys"));
        }
        assert_eq!(std::iter::from_fn(|| sender.tick()).count(), 256 * 25);
    }
}
