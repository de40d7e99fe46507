//! Sends DTMF keys in INFO requests, for carriers that accept no telephone events (RFC 4733).

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_rtp_proto::DialString;
use tandem_sip_proto::{DialogRequest, Method};

use crate::call::PartContext;
use crate::call::part::Part;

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
}

impl Part for InfoKeys {
    fn poll_timeout(&self) -> Option<Instant> {
        self.due
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        self.due.take_if(|due| *due <= call.now)?;
        let Some(key) = self.queue.pop_front() else {
            return Some(Input::DtmfSent);
        };
        self.due = Some(call.now + SLOT);
        if key == 'W' {
            return None;
        }
        let is_sent = call.ask(info(key));
        if !is_sent {
            tracing::debug!(call = %call.id, "a key is lost, because the peer answers no requests");
        }
        None
    }
}

fn info(key: char) -> DialogRequest {
    let body = format!("Signal={key}\r\nDuration={KEY_DURATION_MS}\r\n");
    DialogRequest {
        method: Method::Info,
        headers: Vec::new(),
        body: Some(("application/dtmf-relay".into(), body.into())),
    }
}
