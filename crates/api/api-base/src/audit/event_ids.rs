//! Chooses the event id of an *audit entry*, the record of a download or an erasure. The log records each id only once.
//!
//! Playing one recording takes many requests, which may reach different nodes. So the id is a hash of the action, the
//! recording, the requester and the current period of five minutes, and these requests make one entry.

use std::time::Duration;

use tandem_catalog::{Actor, AuditedAction, Origin};
use tandem_control_plane::once;
use tandem_model::{EventId, Timestamp};

/// An entry stands for the repeats in its own period and in the next one: for 5 to 10 minutes.
const PERIOD: Duration = Duration::from_secs(5 * 60);

/// The periods of a day.
const PERIODS_PER_DAY: u64 = 24 * 12;

/// The number of the period of five minutes that has this time.
pub(super) fn period_of(now: Timestamp) -> u64 {
    Duration::from_nanos(now.unix_nanos).as_secs() / PERIOD.as_secs()
}

/// The ids under which an action may be recorded.
pub(super) struct EventIds {
    pub(super) own: EventId,
    /// The id of the same action in the period before; `None` if each action gets its own entry.
    pub(super) earlier: Option<EventId>,
    /// The id that stands for all subjects of the key on this day; `None` if each action gets its own entry.
    pub(super) of_day: Option<EventId>,
}

impl EventIds {
    pub(super) fn of(actor: &Actor, action: &AuditedAction, now: Timestamp) -> Self {
        let (kind, recording) = match action {
            AuditedAction::RecordingDownloaded(id) => ("download", id),
            AuditedAction::RecordingDownloadedByLink(id) => ("link", id),
            AuditedAction::RecordingDeleted(id) => ("delete", id),
            AuditedAction::BackupDownloaded(_) | AuditedAction::CallsErased(_) => {
                return Self {
                    own: EventId::from_random(rand::random()),
                    earlier: None,
                    of_day: None,
                };
            }
        };
        // Address and user agent are left out: the holder of a link could vary them, and so fill the log.
        let identity = actor.origin.as_ref().map_or("", Origin::identity);
        // The id is a hash of five texts. That of a client's idempotency key is a hash of three, so a client cannot
        // take this id.
        let id_in = |period: u64| {
            once::event_id(&[kind, recording, &actor.key, identity, &period.to_string()])
        };
        let period = period_of(now);
        let day = (period / PERIODS_PER_DAY).to_string();
        Self {
            own: id_in(period),
            earlier: period.checked_sub(1).map(id_in),
            of_day: Some(once::event_id(&[kind, recording, &actor.key, &day])),
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &EventId> {
        self.earlier.iter().chain([&self.own])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(key: &str, address: [u8; 4], recording: &str, seconds: u64) -> EventIds {
        let actor = Actor {
            project: tandem_model::ProjectId::DEFAULT,
            key: key.into(),
            origin: Some(Origin::new(address.into(), "", "")),
        };
        let action = AuditedAction::RecordingDownloadedByLink(recording.into());
        let unix_nanos = seconds * 1_000_000_000;
        EventIds::of(&actor, &action, Timestamp { unix_nanos })
    }

    #[test]
    fn repeats_share_an_id_for_five_minutes() {
        let first = ids("a", [10, 0, 0, 1], "EG_a", 599).own;
        let is_repeat = |later: EventIds| later.all().any(|id| *id == first);
        assert!(is_repeat(ids("a", [10, 0, 0, 2], "EG_a", 599)));
        assert!(is_repeat(ids("a", [10, 0, 0, 1], "EG_a", 899)));
        assert!(!is_repeat(ids("a", [10, 0, 0, 1], "EG_a", 900)));
        assert!(!is_repeat(ids("b", [10, 0, 0, 1], "EG_a", 599)));
        assert!(!is_repeat(ids("a", [10, 0, 0, 1], "EG_b", 599)));
    }
}
