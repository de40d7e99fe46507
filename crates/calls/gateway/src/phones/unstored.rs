//! Holds back the 200 to a REGISTER until its binding is written to disk, so that a crash loses no registration that a
//! phone relies on. After `STORE_TIMEOUT` the response is sent anyway.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_registrar_io::phones::{PhoneRegistry, STORE_TIMEOUT};
use tandem_sip_proto::{Endpoint, Reply, ServerTx};

use crate::auth::accounts::respond_once;

/// The most responses of one thread that wait. Beyond that, the oldest are sent.
const MAX_UNSTORED: usize = 4096;
/// How often the progress of the disk is examined.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The 200 to a REGISTER.
pub(super) struct Registered {
    pub(super) headers: Vec<(&'static str, String)>,
    /// The sequence number of the registry's change that must be on disk first; 0 for a refresh, whose binding is there
    /// already.
    pub(super) change: u64,
}

/// The waiting responses of one SIP thread, oldest first.
#[derive(Default)]
pub(super) struct UnstoredResponses {
    waiting: VecDeque<Waiting>,
    due_at: Option<Instant>,
}

struct Waiting {
    tx: ServerTx,
    response: Registered,
    since: Instant,
}

impl UnstoredResponses {
    /// Sends a response, now or when its change is stored.
    pub(super) fn respond(
        &mut self,
        tx: ServerTx,
        response: Registered,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if response.change == 0 {
            return respond_once(tx, Reply::new(200), &response.headers, endpoint, now);
        }
        if self.waiting.len() >= MAX_UNSTORED {
            self.send_oldest(endpoint, now);
        }
        self.due_at.get_or_insert(now + POLL_INTERVAL);
        self.waiting.push_back(Waiting {
            tx,
            response,
            since: now,
        });
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.due_at
    }

    pub(super) fn handle_timeout(
        &mut self,
        registry: &PhoneRegistry,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if self.due_at.is_none_or(|at| at > now) {
            return;
        }
        let is_due = |oldest: &Waiting| {
            registry.is_stored(oldest.response.change) || now >= oldest.since + STORE_TIMEOUT
        };
        while self.waiting.front().is_some_and(is_due) {
            self.send_oldest(endpoint, now);
        }
        self.due_at = (!self.waiting.is_empty()).then(|| now + POLL_INTERVAL);
    }

    fn send_oldest(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(oldest) = self.waiting.pop_front() {
            respond_once(
                oldest.tx,
                Reply::new(200),
                &oldest.response.headers,
                endpoint,
                now,
            );
        }
    }
}
