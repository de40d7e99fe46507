//! Converts API keys to messages, which have no field for a secret.

use tandem_api_base::messages::to_wire::timestamp;
use tandem_catalog::KeyEvent;
use tandem_model::{ApiKey, KeyLimits, Timestamp};
use tandem_wire::admin as wire;
use tandem_wire::admin::change_event::Kind;

/// A key of the log, with its state at `now`.
pub(super) fn stored(key: &ApiKey, now: Timestamp) -> wire::Key {
    let spec = &key.spec;
    wire::Key {
        id: key.id.to_string(),
        description: spec.description.to_string(),
        role: spec.role.to_string(),
        limits: Some(limits(&spec.limits)),
        expires_at: spec.expires_at.map(timestamp),
        signs: spec.signs,
        all_projects: spec.all_projects,
        state: key.state(now).name().to_owned(),
        source: "log".to_owned(),
        created_at: Some(timestamp(key.stamps.created_at)),
        updated_at: Some(timestamp(key.stamps.updated_at)),
        ..wire::Key::default()
    }
}

pub(super) fn limits(limits: &KeyLimits) -> wire::KeyLimits {
    let quota = limits.usage.quota;
    wire::KeyLimits {
        allowed_destinations: limits.usage.destinations.to_texts(),
        allowed_trunks: limits.trunks.clone(),
        deny_changes: limits.denies_changes,
        own_calls_only: limits.own_calls_only,
        calls_per_day: quota.calls_per_day,
        minutes_per_day: quota.minutes_per_day,
        concurrent_calls: quota.concurrent_calls,
        calls_per_second: quota.calls_per_second,
        requests_per_second: limits.requests_per_second,
        connections: limits.connections,
    }
}

pub(crate) fn event(event: &KeyEvent) -> Kind {
    // The state at the time of the event, so that all readers get the same message.
    let key = stored(event.key(), event.key().stamps.updated_at);
    match event {
        KeyEvent::Created(_) => Kind::KeyCreated(key),
        KeyEvent::Updated { .. } => Kind::KeyUpdated(key),
        KeyEvent::Revoked(_) => Kind::KeyRevoked(key),
    }
}
