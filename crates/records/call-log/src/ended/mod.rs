//! Ended calls, in memory that is reserved once.

mod compact;
mod texts;

use std::collections::HashMap;

use ahash::RandomState;
use tandem_model::{CallId, ReasonCode, SpeechUsage, Timestamp};

pub(crate) use self::compact::CompactRecord;
use self::compact::Ended;
use self::texts::Texts;
use crate::query::CallSummary;
use crate::{CallPosition, CallQuery, CallRecord};

/// Bytes reserved for the texts of a record, on average. Texts that do not fit are allocated on their own.
const TEXT_OCTETS_PER_CALL: usize = 256;

/// A ring of the last ended calls.
///
/// The memory is reserved at the start, so that no record keeps an otherwise empty page in use. The kernel provides its
/// pages as they are written.
pub(crate) struct EndedCalls {
    /// The ring. The latest call is before `next`.
    calls: Vec<Option<CompactRecord>>,
    /// For each place of the ring, a Bloom filter of the call's names. A search by name reads these few pages, and not
    /// the texts of all calls.
    name_bits: Vec<u64>,
    hasher: RandomState,
    capacity: usize,
    next: usize,
    len: usize,
    texts: Texts,
    /// The calls, live or ended, whose speech may still be billed. Their pins bound its size.
    pinned: HashMap<CallId, Pinned>,
}

#[derive(Default)]
struct Pinned {
    pins: usize,
    /// A copy that outlasts the one in the ring; `None` before the call's end, and after its erasure.
    record: Option<Box<CallRecord>>,
}

impl EndedCalls {
    /// Makes a ring for `capacity` calls.
    pub(crate) fn new(capacity: usize) -> Self {
        Self {
            calls: Vec::with_capacity(capacity),
            name_bits: Vec::with_capacity(capacity),
            hasher: RandomState::new(),
            capacity,
            next: 0,
            len: 0,
            texts: Texts::new(capacity * TEXT_OCTETS_PER_CALL),
            pinned: HashMap::new(),
        }
    }

    pub(crate) fn pin(&mut self, id: CallId) {
        self.pinned.entry(id).or_default().pins += 1;
    }

    pub(crate) fn unpin(&mut self, id: &str) {
        if let Some(pinned) = self.pinned.get_mut(id) {
            pinned.pins -= 1;
            if pinned.pins == 0 {
                self.pinned.remove(id);
            }
        }
    }

    fn copy_if_pinned(&mut self, record: &CallRecord) {
        if let Some(pinned) = self.pinned.get_mut(record.id.as_str()) {
            pinned.record = Some(Box::new(record.clone()));
        }
    }

    /// Adds a call, and returns the one that it displaces.
    pub(crate) fn push(&mut self, record: &CallRecord) -> Option<CompactRecord> {
        self.copy_if_pinned(record);
        if self.calls.len() < self.capacity {
            self.calls.push(None);
            self.name_bits.push(0);
        }
        // A ring of capacity 0 has no slot. It returns here, before the division below.
        let slot = self.calls.get_mut(self.next)?;
        let forgotten = slot.take();
        // Freed first, so that the new record's texts can use the space.
        if let Some(range) = forgotten.as_ref().and_then(CompactRecord::range) {
            self.texts.take(range);
        }
        *slot = Some(CompactRecord::new(record, &mut self.texts));
        let identity = record.identity.as_deref().unwrap_or_default();
        let names = record.sip_call_ids().chain([record.id.as_str(), identity]);
        self.name_bits[self.next] = names.fold(0, |bits, name| bits | self.bits_of(name));
        self.next = (self.next + 1) % self.capacity;
        self.len += usize::from(forgotten.is_none());
        forgotten
    }

    /// Removes the oldest call, if it ended before `limit`.
    pub(crate) fn pop_ended_before(&mut self, limit: Timestamp) -> Option<CompactRecord> {
        let oldest = (self.next + self.calls.len() - self.len).checked_rem(self.calls.len())?;
        let expired = self.calls[oldest].take_if(|call| call.ended() < Some(limit))?;
        if let Some(range) = expired.range() {
            self.texts.take(range);
        }
        self.len -= 1;
        Some(expired)
    }

    /// Sets the number of packets that arrived after the end of a call, and returns its record.
    pub(crate) fn heard_after_end(&mut self, id: &str, packets: u64) -> Option<CallRecord> {
        self.change(id, |compact| compact.heard_after_end(packets))
    }

    /// Adds an irregularity to a call, and returns its record.
    pub(crate) fn notice(&mut self, id: &str, reason: ReasonCode) -> Option<CallRecord> {
        self.change(id, |compact| compact.notice(reason))
    }

    /// Adds work of a speech server or recogniser to a call, and returns its record.
    pub(crate) fn add_speech_usage(&mut self, id: &str, usage: SpeechUsage) -> Option<CallRecord> {
        if let Some(record) = self.change(id, |compact| compact.add_speech_usage(usage)) {
            return Some(record);
        }
        let record = self.pinned.get_mut(id)?.record.as_deref_mut()?;
        record.details.speech.add(usage);
        Some(record.clone())
    }

    fn change(&mut self, id: &str, change: impl FnOnce(&mut CompactRecord)) -> Option<CallRecord> {
        let (before, behind) = self.calls.split_at_mut(self.next);
        // Latest first, because the wanted call has just ended.
        let latest = before.iter_mut().rev().chain(behind.iter_mut().rev());
        let mut kept = latest.flatten().filter(|compact| !compact.is_erased());
        let compact = kept.find(|compact| Ended::new(compact, &self.texts).id() == id)?;
        change(compact);
        let record = Ended::new(compact, &self.texts).to_record();
        self.copy_if_pinned(&record);
        Some(record)
    }

    /// Erases the calls from or to a whole number without its leading `+`, and returns them.
    pub(crate) fn erase(
        &mut self,
        is_selected: impl Fn(&CallSummary<'_>) -> bool,
    ) -> Vec<CallRecord> {
        for pinned in self.pinned.values_mut() {
            pinned
                .record
                .take_if(|record| is_selected(&CallSummary::of(record)));
        }
        let mut erased = Vec::new();
        for compact in self.calls.iter_mut().flatten() {
            let call = Ended::new(compact, &self.texts);
            if !compact.is_erased() && is_selected(&call.summary()) {
                erased.push(call.to_record());
                compact.erase();
            }
        }
        erased
    }

    pub(crate) fn ids_with(&self, is_selected: impl Fn(&CallSummary<'_>) -> bool) -> Vec<String> {
        self.latest()
            .filter(|call| is_selected(&call.summary()))
            .map(|call| call.id().to_owned())
            .collect()
    }

    /// All calls, latest first.
    pub(crate) fn latest(&self) -> impl Iterator<Item = Ended<'_>> {
        let (before, behind) = self.calls.split_at(self.next);
        let latest = before.iter().rev().chain(behind.iter().rev());
        latest
            .flatten()
            .filter(|compact| !compact.is_erased())
            .map(|compact| Ended::new(compact, &self.texts))
    }

    /// Like [`Self::latest`], without nearly all calls that have this name neither as id, `Call-ID` nor identity.
    pub(crate) fn latest_that_may_have(&self, name: &str) -> impl Iterator<Item = Ended<'_>> {
        let wanted = self.bits_of(name);
        let places = (0..self.next)
            .rev()
            .chain((self.next..self.calls.len()).rev());
        places
            .filter(move |place| self.name_bits[*place] & wanted == wanted)
            .filter_map(|place| self.calls[place].as_ref())
            .filter(|compact| !compact.is_erased())
            .map(|compact| Ended::new(compact, &self.texts))
    }

    /// Up to four bits. A call has three names as a rule, so about one call in a thousand matches by chance.
    fn bits_of(&self, name: &str) -> u64 {
        let hash = self.hasher.hash_one(name).to_le_bytes();
        hash[..4]
            .iter()
            .fold(0, |bits, part| bits | 1 << (part % 64))
    }

    /// The latest `limit` matching calls before a position, latest first.
    pub(crate) fn search(
        &self,
        sees: impl Fn(&str) -> bool,
        query: &CallQuery<'_>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Vec<CallRecord> {
        let calls = self
            .latest()
            .filter(|call| sees(call.id()))
            .map(|call| (call.summary(), call));
        query
            .select(calls, before, limit)
            .into_iter()
            .map(|call| call.to_record())
            .collect()
    }
}
