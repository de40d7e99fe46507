//! Sends DTMF keys in INFO requests, for carriers that accept no telephone events (RFC 4733).

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_rtp_proto::DialString;
use tandem_sip_proto::{DialogRequest, Method};

/// The time from one key to the next, and the length of a pause, as for telephone events.
const SLOT: Duration = Duration::from_millis(500);
/// How long a key is said to be pressed, in milliseconds.
const KEY_DURATION_MS: u16 = 250;
/// The most keys that wait. Further ones are dropped, as for telephone events.
const MAX_QUEUED: usize = 2 * DialString::MAX_STEPS;

/// The keys of one call that wait for their INFO. They are not saved, because they are sent within seconds.
#[derive(Default)]
pub(crate) struct InfoKeys {
    queue: VecDeque<char>,
    /// When the next key may be sent; `None` while idle.
    due: Option<Instant>,
}

/// The action that is due.
pub(crate) enum InfoStep {
    Send(DialogRequest),
    /// The last key has been sent.
    Done,
}

impl InfoKeys {
    /// Adds keys, and `w` for a pause. A text with other characters is ignored.
    pub(crate) fn queue(&mut self, keys: &str, now: Instant) {
        if DialString::parse(keys).is_ok() {
            let room = MAX_QUEUED.saturating_sub(self.queue.len());
            let keys = keys.chars().map(|key| key.to_ascii_uppercase());
            self.queue.extend(keys.take(room));
        }
        self.due.get_or_insert(now);
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.due
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) -> Option<InfoStep> {
        self.due.take_if(|due| *due <= now)?;
        let Some(key) = self.queue.pop_front() else {
            return Some(InfoStep::Done);
        };
        self.due = Some(now + SLOT);
        (key != 'W').then(|| InfoStep::Send(info(key)))
    }
}

fn info(key: char) -> DialogRequest {
    let body = format!("Signal={key}\r\nDuration={KEY_DURATION_MS}\r\n");
    DialogRequest {
        method: Method::Info,
        headers: Vec::new(),
        body: Some(("application/dtmf-relay", body.into())),
    }
}
