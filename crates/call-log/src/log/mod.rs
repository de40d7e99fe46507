//! Records of a node's live calls and of its last ended ones, and the state of the trunks that it monitors.
//!
//! The gateway writes them, and the API reads them. Everything is in memory. Read [`CallLog`] first.

mod ended;
mod ended_calls;
mod events;
mod failover;
mod flood;
mod retention;
mod search;
mod texts;
pub mod trunks;

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tandem_model::{
    AccountId, CallId, DispatchRuleId, Hold, PhoneNumber, PinInput, ReasonCode, Revision, RoomName,
    Timestamp, TrunkId,
};

use ended_calls::EndedCalls;
use events::{EventSender, RecordSnapshot};

pub use events::{CallEvent, CallObserver, LockoutEvent, MoveStep, TransferStep};
pub use search::{CallPosition, CallQuery};

/// The default number of ended calls that are kept; the oldest are dropped first.
pub const ENDED_CALLS: usize = 10_000;

/// The default number of refused calls that are kept apart from them; the oldest are dropped first.
pub const REFUSED_CALLS: usize = 2_000;

/// The maximum number of former `Call-ID`s in a record.
const MAX_FORMER: usize = 8;

/// Locks over the live calls: enough that writing threads seldom wait for each other.
const SHARDS: usize = 16;

/// The record of one call.
#[derive(Clone, PartialEq, Debug)]
pub struct CallRecord {
    /// The call's id, which is also the local tag of its dialog.
    pub id: CallId,
    /// The `Call-ID` header.
    pub sip_call_id: Box<str>,
    /// Which side began the call.
    pub direction: Direction,
    /// The caller and the callee.
    pub parties: Parties,
    /// The call's state.
    pub state: CallState,
    /// When the call began, was answered and ended.
    pub times: Times,
    /// The final status of the INVITE, once there is one.
    pub final_status: Option<u16>,
    /// Why the call was refused or ended; `None` while it is live.
    pub reason: Option<ReasonCode>,
    /// The `Reason` headers (RFC 3326) of the peer's CANCEL, BYE or final response.
    pub peer_reason: Option<Box<str>>,
    /// The matcher's verdict.
    pub verdict: Option<VerdictRecord>,
    /// The room of the call.
    pub room: Option<RoomName>,
    /// The participant's identity in the room.
    pub identity: Option<Box<str>>,
    /// The codec by its `rtpmap` name, such as `PCMU`.
    pub codec: Option<&'static str>,
    /// The key exchange of encrypted media; `None` while media is unencrypted.
    pub media_encryption: Option<KeyExchange>,
    /// The media statistics, once the media leg is closed.
    pub media: Option<MediaReport>,
    /// The side that holds the call; `None` once it has ended.
    pub hold: Option<Hold>,
    /// Irregularities that did not end the call, each listed once.
    pub notices: Vec<ReasonCode>,
    /// The last `Call-ID`s that the call had before another dialog replaced its own (RFC 3891), oldest first.
    pub former_sip_call_ids: Vec<Box<str>>,
}

impl CallRecord {
    /// Adds an irregularity, unless it is listed already.
    pub fn notice(&mut self, reason: ReasonCode) {
        if !self.notices.contains(&reason) {
            self.notices.push(reason);
        }
    }

    /// Changes the `Call-ID` after another dialog has replaced the call's own.
    pub fn continues_as(&mut self, sip_call_id: Box<str>) {
        let former = std::mem::replace(&mut self.sip_call_id, sip_call_id);
        if self.former_sip_call_ids.len() >= MAX_FORMER {
            self.former_sip_call_ids.remove(0);
        }
        self.former_sip_call_ids.push(former);
    }

    /// All known `Call-ID`s of the call, oldest first.
    pub fn sip_call_ids(&self) -> impl Iterator<Item = &str> {
        let former = self.former_sip_call_ids.iter();
        former.chain([&self.sip_call_id]).map(|id| &**id)
    }
}

/// The key exchange of encrypted media. Anybody who could read the keys on the way can decrypt the media.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyExchange {
    /// In the session description (RFC 4568), over TLS.
    Sdes,
    /// In the session description, where others may have read them.
    SdesInClear,
    /// By a DTLS handshake (RFC 5764).
    Dtls,
}

impl KeyExchange {
    /// The name in call records.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Sdes => "sdes",
            Self::SdesInClear => "sdes-in-clear",
            Self::Dtls => "dtls",
        }
    }
}

/// Which side began the call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Direction {
    /// The peer.
    Inbound,
    /// This node.
    Outbound,
}

/// The caller and the callee, with the peer's address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Parties {
    /// The calling number or user.
    pub from: PhoneNumber,
    /// The called number or user.
    pub to: PhoneNumber,
    /// The peer's signalling address.
    pub source: SocketAddr,
    /// The transport of the signalling: `UDP`, `TCP` or `TLS`.
    pub transport: &'static str,
}

/// The state of a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallState {
    /// Not answered yet.
    Ringing,
    /// Answered.
    Active,
    /// Over.
    Ended,
}

/// When a call began, was answered and ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Times {
    /// When the INVITE was received or sent.
    pub started: Timestamp,
    /// When the 200 was sent or received.
    pub answered: Option<Timestamp>,
    /// When the call ended.
    pub ended: Option<Timestamp>,
}

/// The matcher's verdict on a call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VerdictRecord {
    /// The verdict in one word, such as `enter`, or the code of the refusal.
    pub code: &'static str,
    /// The trunk that admitted the call.
    pub trunk: Option<TrunkId>,
    /// The account of the phone that calls or is called.
    pub account: Option<AccountId>,
    /// The rule that took the call.
    pub rule: Option<DispatchRuleId>,
    /// The catalog revision of the decision.
    pub revision: Revision,
    /// The keyed hash of the dialled PIN, to repeat the decision. Leaves the node only encrypted.
    pub pin: PinInput,
    /// Whether the caller requested privacy, which changes the names of individual rooms.
    pub is_private: bool,
}

/// Media statistics of a call.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct MediaReport {
    /// RTP packets received.
    pub packets_received: u64,
    /// RTP packets lost (RFC 3550 A.3).
    pub packets_lost: u64,
    /// Interarrival jitter in milliseconds (RFC 3550 A.8).
    pub jitter_ms: f32,
    /// RTP packets sent.
    pub packets_sent: u64,
    /// Payload octets received.
    pub octets_received: u64,
    /// Payload octets sent.
    pub octets_sent: u64,
    /// Frames for which no packet had arrived in time.
    pub underruns: u64,
    /// Digits received by RFC 4733.
    pub digits: u64,
    /// The estimated mean opinion score of received audio, 1 to 4.5 (ITU-T G.107); 0 without received audio.
    pub mos: f32,
    /// The peer's speech level, -60 to 0 dBov; `None` if no speech was decoded here.
    pub level_dbov: Option<f32>,
    /// RTP packets dropped because they came from another source than the peer.
    pub packets_foreign: u64,
    /// Packets that failed decryption with the agreed keys, because they were forged or replayed.
    pub packets_refused: u64,
    /// RTP packets dropped because they arrived half a second or more after the end of the call.
    pub packets_after_end: u64,
}

/// A criterion for finding one call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallKey<'a> {
    /// The `Call-ID` header.
    SipCallId(&'a str),
    /// The call's participant.
    Participant {
        /// The participant's identity.
        identity: &'a str,
        /// The room; `None` stands for any room.
        room: Option<&'a str>,
    },
}

impl CallKey<'_> {
    /// Whether a call with these `Call-ID`s, this identity and this room meets the criterion.
    fn matches<'b>(
        self,
        mut sip_call_ids: impl Iterator<Item = &'b str>,
        identity: &str,
        room: &str,
    ) -> bool {
        match self {
            Self::SipCallId(wanted) => sip_call_ids.any(|id| id == wanted),
            Self::Participant {
                identity: wanted,
                room: of_room,
            } => identity == wanted && of_room.is_none_or(|wanted| room == wanted),
        }
    }
}

/// Which calls to list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallFilter {
    /// Live calls.
    Live,
    /// Ended calls.
    Ended,
    /// All calls.
    All,
}

/// The call records of this node. Clones share the records.
#[derive(Clone)]
pub struct CallLog {
    inner: Arc<Inner>,
}

struct Inner {
    hasher: RandomState,
    live: [Mutex<HashMap<CallId, Box<CallRecord>>>; SHARDS],
    ended: Mutex<EndedCalls>,
    /// Calls that were refused at once. Anybody can cause these, so they must not displace the others.
    refused: Mutex<EndedCalls>,
    /// Attempts of a flood, which must not displace the refused calls of real peers either.
    flood: Mutex<EndedCalls>,
    events: EventSender,
}

impl Default for CallLog {
    fn default() -> Self {
        Self::new(ENDED_CALLS, REFUSED_CALLS)
    }
}

impl CallLog {
    /// Makes a log that keeps up to `ended` ended calls and, apart from them, up to `refused` refused calls. The oldest
    /// are dropped first. Each record takes about 600 octets.
    #[must_use]
    pub fn new(ended: usize, refused: usize) -> Self {
        Self {
            inner: Arc::new(Inner {
                hasher: RandomState::new(),
                live: std::array::from_fn(|_| Mutex::default()),
                ended: Mutex::new(EndedCalls::new(ended)),
                refused: Mutex::new(EndedCalls::new(refused)),
                flood: Mutex::new(EndedCalls::new(refused)),
                events: EventSender::default(),
            }),
        }
    }

    /// Adds the record of a new call.
    pub fn begin(&self, record: CallRecord) {
        let mut live = self.shard(&record.id);
        self.inner.events.send(CallEvent::Began, &record);
        live.insert(record.id.clone(), Box::new(record));
    }

    /// Sets the observer of call events. Only the first call has an effect. `is_always_enabled` overrides
    /// [`Self::set_events_enabled`], which follows the webhooks of the catalog.
    pub fn observe(&self, observer: Box<dyn CallObserver>, is_always_enabled: bool) {
        self.inner.events.observe(observer, is_always_enabled);
    }

    /// Turns call events on or off; at first they are off.
    pub fn set_events_enabled(&self, is_enabled: bool) {
        self.inner.events.set_enabled(is_enabled);
    }

    /// Sends an event that does not change the record. Ignored if the call is not live.
    pub fn tell(&self, id: &CallId, event: CallEvent) {
        if self.inner.events.is_enabled()
            && let Some(record) = self.shard(id).get(id)
        {
            self.inner.events.send(event, record);
        }
    }

    /// Changes the record of a call. Ignored if the call is not live.
    pub fn update(&self, id: &CallId, change: impl FnOnce(&mut CallRecord)) {
        if let Some(record) = self.shard(id).get_mut(id) {
            let events = &self.inner.events;
            let before = events.is_enabled().then(|| RecordSnapshot::of(record));
            change(record);
            if let Some(event) = before.and_then(|before| before.event_since(record)) {
                events.send(event, record);
            }
        }
    }

    /// Ends a call: applies the last change and moves the record to the ended calls.
    pub fn end(&self, id: &CallId, ended: Timestamp, change: impl FnOnce(&mut CallRecord)) {
        let Some(mut record) = self.shard(id).remove(id) else {
            return;
        };
        self.finish(&mut record, ended, change);
        let forgotten = self.ended().push(&record);
        // Dropped here, so that memory is freed outside the lock.
        drop((record, forgotten));
    }

    /// Records a call that was refused before it had a dialog. Such records are kept apart from ended calls.
    pub fn refuse(
        &self,
        mut record: CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        self.inner.events.send(CallEvent::Began, &record);
        self.finish(&mut record, ended, change);
        let forgotten = self.refused().push(&record);
        drop((record, forgotten));
    }

    fn finish(
        &self,
        record: &mut CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        record.state = CallState::Ended;
        record.times.ended = Some(ended);
        change(record);
        self.inner.events.send(CallEvent::Ended, record);
    }

    /// Adds an irregularity to an ended call.
    pub fn notice_after_end(&self, id: &CallId, reason: ReasonCode) {
        self.ended().notice(id.as_str(), reason);
    }

    /// Sets the number of RTP packets that arrived after the end of a call. Returns the `Call-ID` if the record still
    /// exists.
    pub fn heard_after_end(&self, id: &CallId, packets: u64) -> Option<Box<str>> {
        self.ended().heard_after_end(id.as_str(), packets)
    }

    /// The record of a call, live or ended. Takes a linear search over the ended calls.
    #[must_use]
    pub fn get(&self, id: &CallId) -> Option<CallRecord> {
        if let Some(record) = self.shard(id).get(id) {
            return Some(CallRecord::clone(record));
        }
        self.stores().find_map(|store| {
            let ended = lock(store);
            let found = ended.latest().find(|record| record.id() == id.as_str());
            found.map(|record| record.to_record())
        })
    }

    /// The latest live call that meets the criterion, or else the latest ended one.
    #[must_use]
    pub fn find(&self, key: CallKey<'_>) -> Option<CallRecord> {
        let is_meant = |record: &CallRecord| {
            let room = record.room.as_ref().map_or("", RoomName::as_str);
            key.matches(
                record.sip_call_ids(),
                record.identity.as_deref().unwrap_or_default(),
                room,
            )
        };
        let latest = |shard: &Mutex<HashMap<CallId, Box<CallRecord>>>| {
            let live = lock(shard);
            let found = live.values().filter(|record| is_meant(record));
            let found = found.max_by_key(|record| record.times.started);
            found.map(|record| CallRecord::clone(record))
        };
        let live = self.inner.live.iter().filter_map(latest);
        live.max_by_key(|record| record.times.started).or_else(|| {
            let ended = self.stores().filter_map(|store| {
                let ended = lock(store);
                let found = ended.latest().find(|record| record.matches(key));
                found.map(|record| record.to_record())
            });
            ended.max_by_key(|record| record.times.started)
        })
    }

    /// Up to `limit` calls, latest start first. Refused calls take at most half of the list while there are others, so
    /// that a network scan does not hide real calls.
    #[must_use]
    pub fn list(&self, filter: CallFilter, limit: usize) -> Vec<CallRecord> {
        let mut records = Vec::new();
        if matches!(filter, CallFilter::Live | CallFilter::All) {
            for shard in &self.inner.live {
                let live = lock(shard);
                records.extend(live.values().map(|record| CallRecord::clone(record)));
            }
        }
        if matches!(filter, CallFilter::Ended | CallFilter::All) {
            let ended = self.ended();
            let latest = ended.latest().take(limit);
            records.extend(latest.map(|record| record.to_record()));
            drop(ended);
            let most = (limit / 2).max(limit.saturating_sub(records.len()));
            records.extend(self.latest_refused(most));
        }
        records.sort_by_key(|record| std::cmp::Reverse(record.times.started));
        records.truncate(limit);
        records
    }

    /// Whether this call is live on this node.
    #[must_use]
    pub fn has_live(&self, id: &CallId) -> bool {
        self.shard(id).contains_key(id)
    }

    /// The number of live calls.
    #[must_use]
    pub fn live(&self) -> usize {
        let shards = self.inner.live.iter();
        shards.map(|shard| lock(shard).len()).sum()
    }

    fn shard(&self, id: &CallId) -> MutexGuard<'_, HashMap<CallId, Box<CallRecord>>> {
        let hash = self.inner.hasher.hash_one(id);
        // The low bits, because the map in each shard uses the high ones first.
        lock(&self.inner.live[hash as usize % SHARDS])
    }

    fn ended(&self) -> MutexGuard<'_, EndedCalls> {
        lock(&self.inner.ended)
    }

    fn refused(&self) -> MutexGuard<'_, EndedCalls> {
        lock(&self.inner.refused)
    }

    fn stores(&self) -> impl Iterator<Item = &Mutex<EndedCalls>> {
        [&self.inner.ended, &self.inner.refused, &self.inner.flood].into_iter()
    }
}

/// Locks a mutex even after a panic: at worst, the record that was being changed is wrong.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests;
