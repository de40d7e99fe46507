//! Gives adopted deliveries back to their owner.
//!
//! A node that restarts slowly loses its lease, but still has its events on disk. Both nodes would list them, and deliver
//! or resend them once the receiver is back. Only the adopter gives way, and only while it has the owner's copies, so no
//! event is lost.

use std::collections::HashSet;

use bytes::Bytes;

use super::{Displaced, Outbox};
use crate::record::Change;
use crate::{Delivery, DeliveryState};

/// The undelivered events of an outbox, for finding those that another one has too.
pub(crate) struct Undelivered(HashSet<(Key, bool)>);

/// The receiver, the event's id and the body.
type Key = (String, String, Bytes);

fn key(delivery: &Delivery) -> Key {
    (
        delivery.receiver.clone(),
        delivery.event_id.clone(),
        delivery.body.clone(),
    )
}

impl Undelivered {
    /// Whether a second delivery in this state would add nothing. A failed one does not stand in for a pending one.
    pub(crate) fn covers(&self, delivery: &Delivery, state: DeliveryState) -> bool {
        let has = |is_pending| self.0.contains(&(key(delivery), is_pending));
        has(true) || (state == DeliveryState::Failed && has(false))
    }
}

impl Outbox {
    pub(crate) fn undelivered(&self) -> Undelivered {
        let entries = self
            .entries(..)
            .filter(|(.., status)| status.state() != DeliveryState::Delivered)
            .map(|(_, delivery, status)| (key(delivery), status.state() == DeliveryState::Pending));
        Undelivered(entries.collect())
    }

    /// Notes that the deliveries after this sequence number have come from `owner`.
    pub(crate) fn note_adoption(&mut self, owner: u64, after: u64) {
        let mut adopted = self.adopted_by_owner.remove(&owner).unwrap_or_default();
        adopted.extend(after + 1..=self.last_sequence);
        adopted.retain(|sequence| self.undelivered_at(*sequence).is_some());
        self.adopted_by_owner.insert(owner, adopted);
    }

    /// Removes the pending and failed deliveries that were adopted from `owner`, and that its `copies` have too.
    pub(crate) fn give_back(&mut self, owner: u64, copies: &Self) {
        let Some(adopted) = self.adopted_by_owner.remove(&owner) else {
            return;
        };
        let of_owner = copies.undelivered();
        for sequence in adopted {
            let Some((delivery, state)) = self.undelivered_at(sequence) else {
                continue;
            };
            if of_owner.covers(delivery, state) {
                let receiver = delivery.receiver.clone();
                self.record(sequence, Change::Removed(()));
                if state == DeliveryState::Pending {
                    self.displaced.push(Displaced {
                        receiver,
                        sequence,
                        is_erased: true,
                    });
                }
            } else {
                // A later batch may have it.
                self.adopted_by_owner
                    .entry(owner)
                    .or_default()
                    .push(sequence);
            }
        }
    }

    fn undelivered_at(&self, sequence: u64) -> Option<(&Delivery, DeliveryState)> {
        let (delivery, status) = self.entries.get(&sequence)?;
        (status.state() != DeliveryState::Delivered).then(|| (delivery, status.state()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn add(outbox: &mut Outbox, bodies: &[&'static str]) {
        for body in bodies {
            outbox.add(Delivery {
                body: (*body).into(),
                ..Delivery::default()
            });
        }
    }

    #[test]
    fn only_adopted_events_go_back_to_their_owner() {
        let mut outbox = Outbox::default();
        add(&mut outbox, &["own", "returned", "lost with the disk"]);
        outbox.note_adoption(7, 1);
        let mut copies = Outbox::default();
        outbox.give_back(7, &copies);
        add(&mut copies, &["own", "returned"]);
        outbox.give_back(8, &copies);
        assert_eq!(outbox.count(), 3);

        outbox.give_back(7, &copies);

        let kept = Vec::from_iter(outbox.entries(..).map(|(sequence, ..)| sequence));
        assert_eq!(kept, [1, 3]);
    }

    #[test]
    fn failed_events_go_back_too_but_replace_no_pending_one() {
        let bodies = ["failed at both", "failed here", "failed at the owner"];
        let [mut outbox, mut copies] = [[1, 2], [1, 3]].map(|failed| {
            let mut outbox = Outbox::default();
            add(&mut outbox, &bodies);
            for sequence in failed {
                outbox.set_aside(sequence);
            }
            outbox
        });
        add(&mut copies, &["new"]);
        outbox.note_adoption(7, 0);

        outbox.give_back(7, &copies);

        let kept = Vec::from_iter(outbox.entries(..).map(|(sequence, ..)| sequence));
        assert_eq!(kept, [3]);
    }
}
