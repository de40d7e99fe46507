//! The state of deliveries in memory. A *delivery* is one event for one receiver. A *subject* is a room, call or other
//! object whose end must be reported even after a crash. A delivery that is *set aside* has the state `Failed`, and
//! waits for an operator to resend it.

mod adopted;
mod followers;
mod projects;

use std::collections::{BTreeMap, HashMap};
use std::ops::RangeBounds;

use prost::Message as _;
use tandem_model::Erasure;

pub(crate) use self::followers::FollowerId;
use self::followers::Followers;
use self::projects::ProjectUsage;
use crate::group::{Admission, Charge, Group};
use crate::record::{Change, Record};
use crate::{Delivery, DeliveryState, DeliveryStatus, Subject};

/// The most octets of pending deliveries for one receiver. Beyond it, those of the largest room are set aside.
const MAX_PENDING: usize = 64 << 20;
/// The most octets of failed deliveries. The oldest of a large room are dropped first.
const MAX_FAILED: usize = 128 << 20;
/// The most octets of accepted deliveries, which are kept for the operator. Dropped like failed ones.
const MAX_DELIVERED: usize = 8 << 20;
/// The most subjects at once; a call needs up to five. The end of further ones is not reported after a crash.
const MAX_SUBJECTS: usize = 500_000;

/// All deliveries and unfinished subjects of a node: the sum of the journal's records. Does no I/O.
#[derive(Default)]
pub(crate) struct Outbox {
    entries: BTreeMap<u64, (Delivery, DeliveryStatus)>,
    pending_by_receiver: HashMap<String, Group>,
    failed: Group,
    delivered: Group,
    subject_by_id: HashMap<String, (u64, Subject)>,
    /// Bounded by the number of projects.
    usage_by_project: HashMap<String, ProjectUsage>,
    last_sequence: u64,
    /// Records that the writer has not taken yet.
    unwritten: Vec<Record>,
    /// Undelivered events that were dropped since [`Self::take_dropped`].
    dropped: u64,
    /// Pending deliveries that were set aside for others since [`Self::take_displaced`].
    displaced: Vec<Displaced>,
    followers: Followers,
    /// The deliveries that this process has adopted from each node. Some may have been delivered since.
    adopted_by_owner: HashMap<u64, Vec<u64>>,
}

/// A delivery that its receiver's schedule must forget.
pub(crate) struct Displaced {
    pub(crate) receiver: String,
    pub(crate) sequence: u64,
    /// Whether it is gone, and not only set aside.
    pub(crate) is_erased: bool,
}

impl Outbox {
    /// Applies a record of the journal.
    pub(crate) fn replay(&mut self, record: Record) {
        self.apply(record);
        // The process that wrote the record has reported these.
        self.dropped = 0;
    }

    /// Adds a delivery behind all others. Returns its state, which is `Failed` if its room has too many pending.
    pub(crate) fn add(&mut self, delivery: Delivery) -> DeliveryState {
        let has_space = self.make_space(&delivery);
        let sequence = self.last_sequence + 1;
        self.record(sequence, Change::added(delivery));
        if has_space {
            return DeliveryState::Pending;
        }
        self.set_aside(sequence);
        DeliveryState::Failed
    }

    /// Adds a delivery of a lost node. One that was set aside stays so, and a pending one gets all its attempts again.
    pub(crate) fn adopt(&mut self, delivery: Delivery, status: DeliveryStatus) {
        if status.state() == DeliveryState::Pending {
            self.add(delivery);
            return;
        }
        let sequence = self.last_sequence + 1;
        self.record(sequence, Change::added(delivery));
        self.set_status(sequence, status);
    }

    pub(crate) fn set_status(&mut self, sequence: u64, status: DeliveryStatus) {
        self.record(sequence, Change::Status(status));
    }

    /// Begins, updates or ends a subject. An update keeps its position.
    pub(crate) fn set_subject(&mut self, subject: Subject) {
        let may_begin = subject.final_event.is_some() && self.subject_by_id.len() < MAX_SUBJECTS;
        let known = self
            .subject_by_id
            .get(&subject.id)
            .map(|(sequence, _)| *sequence);
        if let Some(sequence) = known.or(may_begin.then_some(self.last_sequence + 1)) {
            self.record(sequence, Change::Subject(subject));
        }
    }

    /// Adds the selected deliveries again, unless they are pending or their receiver has no space. Returns their number.
    pub(crate) fn resend(&mut self, selects: impl Fn(&Delivery, &DeliveryStatus) -> bool) -> usize {
        let selected: Vec<_> = self
            .entries(..)
            .filter(|(_, delivery, status)| {
                status.state() != DeliveryState::Pending
                    && !delivery.is_tombstone()
                    && selects(delivery, status)
            })
            .map(|(sequence, delivery, _)| (sequence, delivery.clone()))
            .collect();
        let mut count = 0;
        for (sequence, delivery) in selected {
            if self.make_space(&delivery) {
                self.record(sequence, Change::Removed(()));
                self.add(delivery);
                count += 1;
            }
        }
        count
    }

    /// Removes the deliveries and subjects of an erasure, in any state. Returns the number of deliveries.
    pub(crate) fn erase(&mut self, erasure: &Erasure) -> usize {
        let erased: Vec<_> = self
            .entries(..)
            .filter(|(_, delivery, _)| delivery.is_covered_by(erasure))
            .map(|(sequence, delivery, status)| {
                (
                    sequence,
                    (status.state() == DeliveryState::Pending).then(|| delivery.receiver.clone()),
                )
            })
            .collect();
        let count = erased.len();
        for (sequence, waiting_for) in erased {
            self.record(sequence, Change::Removed(()));
            self.displaced.extend(waiting_for.map(|receiver| Displaced {
                receiver,
                sequence,
                is_erased: true,
            }));
        }
        for subject in self.subjects() {
            if subject.is_covered_by(erasure) {
                self.remove_subject(&subject.id);
            }
        }
        count
    }

    /// The deliveries with these sequence numbers, oldest first.
    pub(crate) fn entries(
        &self,
        range: impl RangeBounds<u64>,
    ) -> impl DoubleEndedIterator<Item = (u64, &Delivery, &DeliveryStatus)> {
        self.entries
            .range(range)
            .map(|(sequence, (delivery, status))| (*sequence, delivery, status))
    }

    /// The unfinished subjects, latest first.
    pub(crate) fn subjects(&self) -> Vec<Subject> {
        let ordered: BTreeMap<_, _> = self.subject_by_id.values().cloned().collect();
        ordered.into_values().rev().collect()
    }

    pub(crate) fn last_sequence(&self) -> u64 {
        self.last_sequence
    }

    pub(crate) fn count(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn followers(&mut self) -> &mut Followers {
        &mut self.followers
    }

    /// Lets a new follower, which copies changes to another node, begin with the deliveries that are pending or set
    /// aside.
    pub(crate) fn mark_undelivered(&mut self, follower: FollowerId) {
        let undelivered = self
            .entries
            .iter()
            .filter(|(_, (_, status))| status.state() != DeliveryState::Delivered);
        let sequences = undelivered.map(|(sequence, _)| *sequence);
        self.followers.mark_for(follower, sequences);
    }

    pub(crate) fn failed_count(&self) -> usize {
        self.failed.count()
    }

    pub(crate) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    pub(crate) fn take_displaced(&mut self) -> Vec<Displaced> {
        std::mem::take(&mut self.displaced)
    }

    pub(crate) fn take_unwritten(&mut self) -> Vec<Record> {
        std::mem::take(&mut self.unwritten)
    }

    /// Records whose sum is the present state.
    pub(crate) fn snapshot(&self) -> Vec<Record> {
        let deliveries = self.entries(..).flat_map(|(sequence, delivery, status)| {
            [
                Change::added(delivery.clone()),
                Change::Status(status.clone()),
            ]
            .map(|change| Record::new(sequence, change))
        });
        let subjects = self.subject_by_id.values().cloned();
        let subjects =
            subjects.map(|(sequence, subject)| Record::new(sequence, Change::Subject(subject)));
        deliveries.chain(subjects).collect()
    }

    /// The size of all deliveries, in octets.
    pub(crate) fn octets(&self) -> usize {
        let groups = self
            .pending_by_receiver
            .values()
            .chain([&self.failed, &self.delivered]);
        groups.map(Group::octets).sum()
    }

    /// Sets deliveries of larger rooms aside until this one fits. Returns whether it does.
    fn make_space(&mut self, delivery: &Delivery) -> bool {
        while let Some(pending) = self.pending_by_receiver.get(&delivery.receiver) {
            match pending.admit(charge(delivery, DeliveryState::Pending), MAX_PENDING) {
                Admission::Fits => break,
                Admission::Refused => return false,
                Admission::Displaces(sequence) => {
                    self.set_aside(sequence);
                    let receiver = delivery.receiver.clone();
                    self.displaced.push(Displaced {
                        receiver,
                        sequence,
                        is_erased: false,
                    });
                }
            }
        }
        true
    }

    fn set_aside(&mut self, sequence: u64) {
        let status = DeliveryStatus {
            state: DeliveryState::Failed.into(),
            attempts: self
                .entries
                .get(&sequence)
                .map_or(0, |(_, status)| status.attempts),
            error: "too many events were waiting for the receiver".to_owned(),
        };
        self.set_status(sequence, status);
    }

    fn record(&mut self, sequence: u64, change: Change) {
        let record = Record::new(sequence, change);
        self.unwritten.push(record.clone());
        self.apply(record);
    }

    fn apply(&mut self, Record { sequence, change }: Record) {
        self.last_sequence = self.last_sequence.max(sequence);
        match change {
            Some(Change::Added(delivery) | Change::AddedCallback(delivery)) => {
                self.insert(sequence, delivery, DeliveryStatus::default())
            }
            Some(Change::Status(status)) => {
                if let Some(delivery) = self.remove(sequence) {
                    self.insert(sequence, delivery, status);
                    self.evict();
                }
            }
            Some(Change::Removed(())) => drop(self.remove(sequence)),
            Some(Change::Subject(subject)) if subject.final_event.is_some() => {
                self.remove_subject(&subject.id);
                if let Some(usage) = self.usage(&subject.project) {
                    usage.insert_subject(&subject);
                }
                self.subject_by_id
                    .insert(subject.id.clone(), (sequence, subject));
            }
            Some(Change::Subject(subject)) => self.remove_subject(&subject.id),
            // A record of a later version.
            None => {}
        }
    }

    fn remove_subject(&mut self, id: &str) {
        if let Some((_, subject)) = self.subject_by_id.remove(id)
            && let Some(usage) = self.usage(&subject.project)
        {
            usage.remove_subject(&subject);
        }
    }

    /// Drops delivered and failed deliveries beyond their limits. This is not written to the journal, because a replay
    /// drops the same ones.
    fn evict(&mut self) {
        while let Some(oldest) = self.delivered.evictable(MAX_DELIVERED) {
            self.remove(oldest);
        }
        while let Some(oldest) = self.failed.evictable(MAX_FAILED) {
            self.remove(oldest);
            self.dropped += 1;
        }
    }

    fn insert(&mut self, sequence: u64, delivery: Delivery, status: DeliveryStatus) {
        self.group(&delivery, &status)
            .insert(sequence, charge(&delivery, status.state()));
        if let Some(usage) = self.usage(&delivery.project) {
            usage.insert(sequence, &delivery, status.state());
        }
        self.entries.insert(sequence, (delivery, status));
        self.followers.mark(sequence);
    }

    fn remove(&mut self, sequence: u64) -> Option<Delivery> {
        let (delivery, status) = self.entries.remove(&sequence)?;
        self.followers.mark(sequence);
        if let Some(usage) = self.usage(&delivery.project) {
            usage.remove(sequence, &delivery, status.state());
        }
        let group = self.group(&delivery, &status);
        group.remove(sequence, charge(&delivery, status.state()));
        if group.count() == 0 && status.state() == DeliveryState::Pending {
            self.pending_by_receiver.remove(&delivery.receiver);
        }
        Some(delivery)
    }

    fn group(&mut self, delivery: &Delivery, status: &DeliveryStatus) -> &mut Group {
        match status.state() {
            DeliveryState::Pending => self
                .pending_by_receiver
                .entry(delivery.receiver.clone())
                .or_default(),
            DeliveryState::Delivered => &mut self.delivered,
            DeliveryState::Failed => &mut self.failed,
        }
    }
}

/// The failed and accepted deliveries of all projects share their limits, so there a project counts as one room.
fn charge(delivery: &Delivery, state: DeliveryState) -> Charge<'_> {
    let is_by_room = state == DeliveryState::Pending || delivery.project.is_empty();
    Charge {
        room: if is_by_room {
            delivery.room.as_deref()
        } else {
            Some(&delivery.project)
        },
        octets: delivery.encoded_len(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flood_leaves_the_failed_events_of_other_rooms() {
        let mut outbox = Outbox::default();
        outbox.add(Delivery::default());
        outbox.set_aside(1);
        let flood = Delivery {
            room: Some("flood".to_owned()),
            body: vec![0; 1 << 20].into(),
            ..Delivery::default()
        };
        for _ in 0..300 {
            outbox.add(flood.clone());
        }
        assert!(outbox.take_dropped() > 0);
        assert_eq!(outbox.resend(|delivery, _| delivery.room.is_none()), 1);
    }

    #[test]
    fn limits_also_hold_in_a_replay() {
        let large = Delivery {
            body: vec![0; MAX_PENDING / 2].into(),
            ..Delivery::default()
        };
        let mut outbox = Outbox::default();
        let states = [(); 7].map(|()| outbox.add(large.clone()));
        assert_eq!(
            states[1..3],
            [DeliveryState::Pending, DeliveryState::Failed]
        );
        assert_eq!((outbox.take_dropped(), outbox.resend(|_, _| true)), (2, 0));
        let other = Delivery {
            receiver: "other".to_owned(),
            ..large
        };
        assert_eq!(outbox.add(other), DeliveryState::Pending);

        for records in [outbox.snapshot(), outbox.take_unwritten()] {
            let mut again = Outbox::default();
            records.into_iter().for_each(|record| again.replay(record));
            let kept: Vec<_> = again.entries(..).map(|(sequence, ..)| sequence).collect();
            assert_eq!(kept, [1, 2, 5, 6, 7, 8]);
            assert_eq!((again.failed_count(), again.take_dropped()), (3, 0));
        }
    }
}
