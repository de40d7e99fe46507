//! Reads the guards of changes.

use tandem_catalog::{Actor, Envelope, Event, Guard, GuardEvent, GuardTerms, Guards};
use tandem_model::{EventId, Role, Timestamp};
use tokio::sync::watch;

use super::ControlPlane;

impl ControlPlane {
    /// Watches the guards of all projects. Other changes of the catalog do not wake the receiver.
    #[must_use]
    pub fn watch_guards(&self) -> watch::Receiver<Guards> {
        self.inner.view.guards()
    }

    /// Whether a member has reported a release that does not know guards.
    #[must_use]
    pub fn has_member_without_guards(&self) -> bool {
        let terms = GuardTerms {
            duration: *Guard::DURATIONS.start(),
            role: Role::Editor,
        };
        let envelope = Envelope {
            event_id: EventId::from_random(0),
            actor: Actor::new(Guard::ACTOR),
            recorded_at: Timestamp::default(),
            comment: "".into(),
            expected_revision: None,
            events: vec![Event::Guard(Box::new(GuardEvent::Started(terms)))],
        };
        self.peers()
            .others()
            .into_iter()
            .filter(|node| self.last_schema_level(*node).is_some())
            .any(|node| self.consensus().check_readable(node, &envelope).is_err())
    }
}
