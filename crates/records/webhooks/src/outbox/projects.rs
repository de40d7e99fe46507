//! Keeps each project within its [`ProjectBudget`].
//!
//! A new event displaces the project's delivered events, then its failed ones, and then the pending ones of its largest
//! room. An undelivered event that is dropped leaves a *tombstone*: a failed delivery without a body, whose error says why.
//! All removals are records of the journal, so a replay and the replicas need not know the budget.

use prost::Message as _;
use tandem_pools::ProjectBudget;

use super::{Displaced, Outbox};
use crate::budget::drop_error;
use crate::group::{Admission, Charge, Group};
use crate::record::Change;
use crate::{Delivery, DeliveryState, DeliveryStatus, Subject};

/// The most tombstones of a project. The oldest are forgotten.
const MAX_TOMBSTONES: usize = 500;

/// The deliveries and subjects of one project.
#[derive(Default)]
pub(super) struct ProjectUsage {
    pending: Group,
    delivered: Group,
    failed: Group,
    tombstones: Group,
    subject_octets: usize,
}

impl ProjectUsage {
    pub(super) fn insert(&mut self, sequence: u64, delivery: &Delivery, state: DeliveryState) {
        self.group(delivery, state)
            .insert(sequence, charge(delivery));
    }

    pub(super) fn remove(&mut self, sequence: u64, delivery: &Delivery, state: DeliveryState) {
        self.group(delivery, state)
            .remove(sequence, charge(delivery));
    }

    pub(super) fn insert_subject(&mut self, subject: &Subject) {
        self.subject_octets += subject.encoded_len();
    }

    pub(super) fn remove_subject(&mut self, subject: &Subject) {
        self.subject_octets -= subject.encoded_len();
    }

    fn group(&mut self, delivery: &Delivery, state: DeliveryState) -> &mut Group {
        match state {
            _ if delivery.is_tombstone() => &mut self.tombstones,
            DeliveryState::Pending => &mut self.pending,
            DeliveryState::Delivered => &mut self.delivered,
            DeliveryState::Failed => &mut self.failed,
        }
    }

    fn admit(&self, new: Charge<'_>, budget: usize) -> Admission {
        let Some(for_others) = budget.checked_sub(self.subject_octets + new.octets) else {
            return Admission::Refused;
        };
        // First, so that an event that is dropped anyway displaces no history.
        let Some(for_history) = for_others.checked_sub(self.pending.octets()) else {
            return self.pending.admit(new, for_others);
        };
        let for_delivered = for_history.saturating_sub(self.failed.octets());
        self.delivered
            .evictable(for_delivered)
            .or_else(|| self.failed.evictable(for_history))
            .map_or(Admission::Fits, Admission::Displaces)
    }
}

impl Outbox {
    /// Removes deliveries of the same project until a new one fits. Returns whether it does; if not, it leaves a tombstone.
    pub(crate) fn admit(&mut self, delivery: &Delivery, budget: ProjectBudget) -> bool {
        let max_octets = usize::try_from(budget.max_bytes()).unwrap_or(usize::MAX);
        while let Some(usage) = self.usage(&delivery.project) {
            match usage.admit(charge(delivery), max_octets) {
                Admission::Fits => break,
                Admission::Displaces(sequence) => self.discard(sequence, budget),
                Admission::Refused => {
                    self.add_tombstone(delivery.clone(), budget);
                    return false;
                }
            }
        }
        true
    }

    /// Whether a subject may begin or grow. Subjects get half of the budget, so that open rooms cannot stop all events.
    /// A final event that does not fit counts as dropped.
    pub(crate) fn admit_subject(&mut self, subject: &Subject, budget: ProjectBudget) -> bool {
        let known = self
            .subject_by_id
            .get(&subject.id)
            .map_or(0, |(_, known)| known.encoded_len());
        let growth = subject.encoded_len().saturating_sub(known);
        let used = self
            .usage_by_project
            .get(&subject.project)
            .map_or(0, |usage| usage.subject_octets);
        let fits = growth == 0 || (used + growth) as u64 <= budget.max_bytes() / 2;
        if !fits {
            self.dropped += 1;
            tracing::debug!(
                project = subject.project,
                "a final webhook event is not stored: its project is at its limit"
            );
        }
        fits
    }

    /// `None` for the default project, which has no budget.
    pub(super) fn usage(&mut self, project: &str) -> Option<&mut ProjectUsage> {
        if project.is_empty() {
            return None;
        }
        Some(self.usage_by_project.entry(project.to_owned()).or_default())
    }

    fn discard(&mut self, sequence: u64, budget: ProjectBudget) {
        let (delivery, status) = self.entries[&sequence].clone();
        self.record(sequence, Change::Removed(()));
        if status.state() == DeliveryState::Pending {
            self.displaced.push(Displaced {
                receiver: delivery.receiver.clone(),
                sequence,
                is_erased: true,
            });
        }
        if status.state() != DeliveryState::Delivered {
            self.add_tombstone(delivery, budget);
        }
    }

    fn add_tombstone(&mut self, mut delivery: Delivery, budget: ProjectBudget) {
        tracing::debug!(event = %delivery.event_id, project = delivery.project, ?budget, "a webhook event is dropped: its project is at its limit");
        self.dropped += 1;
        if let Some(usage) = self.usage_by_project.get(&delivery.project)
            && usage.tombstones.count() >= MAX_TOMBSTONES
            && let Some(oldest) = usage.tombstones.oldest()
        {
            self.record(oldest, Change::Removed(()));
        }
        // `clear` would keep the memory.
        delivery.body = bytes::Bytes::new();
        delivery.callback = None;
        let status = DeliveryStatus {
            state: DeliveryState::Failed.into(),
            attempts: 0,
            error: drop_error(budget),
        };
        self.adopt(delivery, status);
    }
}

fn charge(delivery: &Delivery) -> Charge<'_> {
    Charge {
        room: delivery.room.as_deref(),
        octets: delivery.encoded_len(),
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::ProjectLimits;

    use super::*;
    use crate::budget::project_budget;

    fn budget() -> ProjectBudget {
        let limits = ProjectLimits {
            webhook_megabytes: 1,
            ..ProjectLimits::default()
        };
        project_budget(&limits, None)
    }

    /// Ten of these events fit. Each has a receiver of its own.
    fn send(outbox: &mut Outbox, project: &str, room: &str) -> bool {
        let delivery = Delivery {
            project: project.to_owned(),
            receiver: outbox.last_sequence().to_string(),
            room: Some(room.to_owned()),
            body: vec![0; 100_000].into(),
            ..Delivery::default()
        };
        outbox.admit(&delivery, budget()) && outbox.add(delivery) == DeliveryState::Pending
    }

    #[test]
    fn all_receivers_of_a_project_share_its_budget() {
        let mut outbox = Outbox::default();
        let queued = (0..1_000)
            .filter(|_| send(&mut outbox, "bob", "flood"))
            .count();
        assert_eq!((queued, outbox.take_dropped()), (10, 990));
        assert!(send(&mut outbox, "ann", "flood"));
        assert!(send(&mut outbox, "bob", "other"));
        assert_eq!(outbox.count(), 11 + MAX_TOMBSTONES);
        assert_eq!(outbox.resend(|_, _| true), 0);

        let mut again = Outbox::default();
        for record in outbox.take_unwritten() {
            again.replay(record);
        }
        assert_eq!(again.octets(), outbox.octets());
        assert!(!send(&mut again, "bob", "flood"));
    }

    #[test]
    fn history_gives_way_to_new_events() {
        for (state, dropped) in [(DeliveryState::Delivered, 0), (DeliveryState::Failed, 20)] {
            let mut outbox = Outbox::default();
            for _ in 0..30 {
                assert!(send(&mut outbox, "bob", "desk"));
                let status = DeliveryStatus {
                    state: state.into(),
                    ..DeliveryStatus::default()
                };
                outbox.set_status(outbox.last_sequence(), status);
            }
            assert!(outbox.octets() as u64 <= budget().max_bytes());
            assert_eq!(outbox.take_dropped(), dropped);
        }
    }

    #[test]
    fn subjects_take_half_of_the_budget() {
        let [first, second] = ["first", "second"].map(|id| Subject {
            id: id.to_owned(),
            project: "bob".to_owned(),
            final_event: Some(vec![0; 300_000].into()),
        });
        let mut outbox = Outbox::default();
        outbox.set_subject(first.clone());
        assert!(outbox.admit_subject(&first, budget()));
        assert!(!outbox.admit_subject(&second, budget()));
        assert_eq!(outbox.take_dropped(), 1);
        outbox.set_subject(Subject {
            id: first.id,
            ..Subject::default()
        });
        assert!(outbox.admit_subject(&second, budget()));
    }
}
