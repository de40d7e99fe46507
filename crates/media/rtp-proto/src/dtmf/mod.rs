//! DTMF keys as telephone events in RTP (RFC 4733): `dial` sends them, and `receive` reads them.

mod dial;
mod receive;
#[cfg(test)]
mod receive_tests;

pub use dial::{BadDialString, DialString, DtmfEvent, DtmfSender, DtmfTick, KEY_TICKS};
pub use receive::DtmfReceiver;

/// Symbols by event code (RFC 4733 §3.2).
const SYMBOLS: [char; 16] = [
    '0', '1', '2', '3', '4', '5', '6', '7', '8', '9', '*', '#', 'A', 'B', 'C', 'D',
];
