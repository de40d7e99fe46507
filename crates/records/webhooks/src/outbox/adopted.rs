//! Gives adopted deliveries back to their owner.
//!
//! A node that restarts slowly loses its lease, but still has its events on disk. Both nodes would deliver them once the
//! receiver is back. Only the adopter gives way, and only while it has the owner's copies, so no event is lost.

use std::collections::HashSet;

use super::{Displaced, Outbox};
use crate::record::Change;
use crate::{Delivery, DeliveryState};

impl Outbox {
    /// Notes that the deliveries after this sequence number have come from `owner`.
    pub(crate) fn note_adoption(&mut self, owner: u64, after: u64) {
        let mut adopted = self.adopted_by_owner.remove(&owner).unwrap_or_default();
        adopted.extend(after + 1..=self.last_sequence);
        adopted.retain(|sequence| self.pending(*sequence).is_some());
        self.adopted_by_owner.insert(owner, adopted);
    }

    /// Removes the pending deliveries that were adopted from `owner`, and are pending in its `copies` too.
    pub(crate) fn give_back(&mut self, owner: u64, copies: &Self) {
        let Some(adopted) = self.adopted_by_owner.remove(&owner) else {
            return;
        };
        let of_owner: HashSet<_> = copies
            .entries(..)
            .filter(|(.., status)| status.state() == DeliveryState::Pending)
            .map(|(_, delivery, _)| (delivery.receiver.clone(), delivery.body.clone()))
            .collect();
        for sequence in adopted {
            let Some(delivery) = self.pending(sequence) else {
                continue;
            };
            let key = (delivery.receiver.clone(), delivery.body.clone());
            if of_owner.contains(&key) {
                self.record(sequence, Change::Removed(()));
                self.displaced.push(Displaced {
                    receiver: key.0,
                    sequence,
                    is_erased: true,
                });
            } else {
                // A later batch may have it.
                self.adopted_by_owner
                    .entry(owner)
                    .or_default()
                    .push(sequence);
            }
        }
    }

    fn pending(&self, sequence: u64) -> Option<&Delivery> {
        let (delivery, status) = self.entries.get(&sequence)?;
        (status.state() == DeliveryState::Pending).then_some(delivery)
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
}
