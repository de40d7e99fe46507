use std::time::Duration;

use crate::ProtocolError;

/// The longest message of a bot, in bytes: 3 minutes of audio in Twilio's form, and 43 s at 24 kHz.
pub const MAX_MESSAGE_LEN: usize = 2 << 20;
/// The bytes that are read from a bot in one tick. The rest waits in its socket.
const OCTETS_PER_TICK: usize = 4 << 20;
/// The least that a message counts for, in bytes. So at most 8,192 are read in one tick.
const MIN_MESSAGE_COST: usize = 512;
/// The ticks from one ping to the next, if the bot answers at once.
const TICKS_PER_PING: u32 = 2;

/// Notices a bot that does not read, and limits the processor time that a bot can use up.
///
/// It counts ticks, so that a message needs neither the clock nor a timer. A ping travels behind the audio, so its pong
/// shows that the bot has read all of that (RFC 6455 §5.5.2).
pub struct Watchdog {
    timeout: Duration,
    ticks_since_ping: u32,
    awaits_pong: bool,
    octets_in_tick: usize,
}

impl Watchdog {
    /// The time between two calls of [`Self::handle_tick`].
    pub const TICK: Duration = Duration::from_secs(1);

    /// `timeout` is how long a pong may take. It is rounded up to whole ticks.
    #[must_use]
    pub fn new(timeout: Duration) -> Self {
        Self {
            timeout,
            ticks_since_ping: TICKS_PER_PING,
            awaits_pong: false,
            octets_in_tick: 0,
        }
    }

    /// Returns whether a ping must be sent now.
    ///
    /// # Errors
    /// [`ProtocolError::Stalled`] if the last ping has had no answer in time.
    pub fn handle_tick(&mut self) -> Result<bool, ProtocolError> {
        self.octets_in_tick = 0;
        self.ticks_since_ping += 1;
        if self.awaits_pong && Self::TICK * self.ticks_since_ping >= self.timeout {
            return Err(ProtocolError::Stalled);
        }
        let is_due = !self.awaits_pong && self.ticks_since_ping >= TICKS_PER_PING;
        if is_due {
            self.ticks_since_ping = 0;
            self.awaits_pong = true;
        }
        Ok(is_due)
    }

    /// Notes the answer to the last ping.
    pub fn handle_pong(&mut self) {
        self.awaits_pong = false;
    }

    /// Counts a message of any kind, with its length in bytes.
    pub fn count_message(&mut self, len: usize) {
        self.octets_in_tick += len.max(MIN_MESSAGE_COST);
    }

    /// Whether another message may be read before the next tick.
    #[must_use]
    pub fn may_read(&self) -> bool {
        self.octets_in_tick < OCTETS_PER_TICK
    }
}
