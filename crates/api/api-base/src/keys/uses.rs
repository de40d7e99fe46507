//! When each API key was last used at this node.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_model::Timestamp;
use tandem_tasks::lock;

/// The most keys whose use is remembered: twice as many as the log has. Beyond it, the longest unused one is forgotten.
const MAX_KEYS: usize = 4_096;

/// The use of API keys since this node has started. Clones share it.
#[derive(Clone, Default)]
pub struct KeyUses(Arc<Mutex<HashMap<Box<str>, Use>>>);

#[derive(Clone, Copy, Default)]
struct Use {
    last: Timestamp,
    open_streams: usize,
}

/// Counts a key as in use until it is dropped.
pub(super) struct OpenUse {
    uses: KeyUses,
    key: Box<str>,
}

impl KeyUses {
    /// Notes a request with valid credentials.
    pub fn note(&self, key: &str) {
        self.change(key, |streams| streams);
    }

    /// The time of the last request, or the present while a stream is open; `None` for a key without any.
    #[must_use]
    pub fn last(&self, key: &str) -> Option<Timestamp> {
        let used = *self.lock().get(key)?;
        Some(match used.open_streams {
            0 => used.last,
            _ => tandem_telemetry::now(),
        })
    }

    pub(super) fn open(&self, key: &str) -> OpenUse {
        self.change(key, |streams| streams + 1);
        OpenUse {
            uses: self.clone(),
            key: key.into(),
        }
    }

    /// Sets the time of the last use to now, and maps the count of open streams with `open_streams`.
    fn change(&self, key: &str, open_streams: fn(usize) -> usize) {
        let now = tandem_telemetry::now();
        let mut uses = self.lock();
        if !uses.contains_key(key) {
            make_room(&mut uses);
            uses.insert(key.into(), Use::default());
        }
        if let Some(used) = uses.get_mut(key) {
            used.last = now;
            used.open_streams = open_streams(used.open_streams);
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Box<str>, Use>> {
        lock(&self.0)
    }
}

fn make_room(uses: &mut HashMap<Box<str>, Use>) {
    if uses.len() < MAX_KEYS {
        return;
    }
    let oldest = uses
        .iter()
        .min_by_key(|(_, used)| (used.open_streams > 0, used.last));
    if let Some(key) = oldest.map(|(key, _)| key.clone()) {
        uses.remove(&key);
    }
}

impl OpenUse {
    pub(super) fn key(&self) -> &str {
        &self.key
    }
}

impl Drop for OpenUse {
    fn drop(&mut self) {
        self.uses
            .change(&self.key, |streams| streams.saturating_sub(1));
    }
}
