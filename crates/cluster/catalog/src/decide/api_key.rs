//! Decides the commands for the API keys that are stored in the log.
//!
//! Two checks protect access to the cluster: the requester's key must still be an admin key, and no change may lock out
//! the last admin. The second check is skipped if a node's configuration has an admin key (`OperatorKey::Exists`).

use std::sync::Arc;

use tandem_model::{
    ApiKey, ApiKeyForm, ApiKeyId, ApiKeySpec, KeyState, ProjectId, Role, Sealed, Timestamp,
};

use super::{Facts, first_free, first_key};
use crate::api_keys::RunningCalls;
use crate::object::stamps;
use crate::validate::{check_api_key, check_key_expiry};
use crate::{
    ApiKeys, Event, KeyCommand, KeyEvent, KeyUpdate, OperatorKey, ProjectCatalog, Refusal,
};

const NEVER: Timestamp = Timestamp {
    unix_nanos: u64::MAX,
};

pub(super) fn decide(
    keys: &ApiKeys,
    catalog: &ProjectCatalog,
    command: &KeyCommand,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    match first_key::requester(keys, catalog, facts) {
        Some(first) => first_key::check(first, command, keys)?,
        None => check_requester(keys, facts)?,
    }
    let project = facts.actor.project;
    let now = facts.recorded_at;
    let (event, operator_key) = match command {
        KeyCommand::Create(spec, secret, form) => {
            return Ok(vec![Event::ApiKey(create(
                keys, project, spec, secret, *form, facts,
            )?)]);
        }
        KeyCommand::Update(id, change, operator_key) => (
            update(stored(keys, project, id)?, change, now)?,
            operator_key,
        ),
        KeyCommand::Revoke(id, calls, operator_key) => (
            revoke(stored(keys, project, id)?, *calls, now),
            operator_key,
        ),
    };
    let Some(event) = event else {
        return Ok(Vec::new());
    };
    if let OperatorKey::Unknown { lost } = operator_key {
        check_admin_remains(keys, lost, &event, now)?;
    }
    Ok(vec![Event::ApiKey(event)])
}

/// The requester's key may have lost its rights since its token was verified. Otherwise a thief could create a key with a
/// request that overlaps the revocation, and keep access.
pub(super) fn check_requester(keys: &ApiKeys, facts: &Facts) -> Result<(), Refusal> {
    let Some(key) = keys.get(&facts.actor.key) else {
        return Ok(());
    };
    if is_admin(key) && key.state(facts.recorded_at) == KeyState::Active {
        return Ok(());
    }
    let text = format!(
        "the API key {} may no longer manage keys: use another one with the role admin",
        key.id
    );
    Err(refused("no-longer-admin", text))
}

/// Like [`check_requester`], for a change of a project that an editor of all projects may make too.
pub(super) fn check_provisioner(keys: &ApiKeys, facts: &Facts) -> Result<(), Refusal> {
    let is_editor = keys.get(&facts.actor.key).is_some_and(|key| {
        key.spec.all_projects
            && !key.spec.limits.denies_changes
            && key.may_act_as(Role::Editor, facts.recorded_at)
    });
    if is_editor {
        return Ok(());
    }
    check_requester(keys, facts)
}

/// Closing a project revokes its keys, also those of its admins, and cannot be undone.
pub(super) fn check_may_close(keys: &ApiKeys, facts: &Facts) -> Result<(), Refusal> {
    check_requester(keys, facts).map_err(|_| {
        let text = "state is closed, which revokes the project's keys and needs the role admin: suspend the project, or ask an admin";
        refused(ApiKeys::ADMIN_ONLY, text.to_owned())
    })
}

pub(super) fn create(
    keys: &ApiKeys,
    project: ProjectId,
    spec: &ApiKeySpec,
    secret: &Sealed,
    form: ApiKeyForm,
    facts: &Facts,
) -> Result<KeyEvent, Refusal> {
    check_api_key(spec, project)?;
    check_key_expiry(spec.expires_at, facts.recorded_at)?;
    let max = if project.is_default() {
        ApiKeys::MAX
    } else {
        ApiKeys::MAX_OF_PROJECT
    };
    if keys
        .of_project(project)
        .filter(|key| !key.is_revoked())
        .count()
        >= max
    {
        let text = format!(
            "there are {max} API keys, which is the maximum: revoke one that is expired or unused"
        );
        return Err(refused("too-many-keys", text));
    }
    // The random digits of a default project's key in Twilio's form may spell the id of a project.
    let is_free = |id: &ApiKeyId| keys.get(id.as_str()).is_none() && id.project() == project;
    let id_of = |random| ApiKeyId::generate(form, project, random);
    Ok(KeyEvent::Created(Arc::new(ApiKey {
        id: first_free(facts.random, id_of, is_free),
        stamps: stamps(None, facts.recorded_at),
        spec: spec.clone(),
        secret: Some(secret.clone()),
        ends_calls: false,
    })))
}

fn update(
    stored: &ApiKey,
    change: &KeyUpdate,
    now: Timestamp,
) -> Result<Option<KeyEvent>, Refusal> {
    if stored.is_revoked() {
        let text = format!(
            "the API key {} is revoked for ever: create a new one",
            stored.id
        );
        return Err(refused("key-revoked", text));
    }
    let spec = change.applied_to(&stored.spec);
    if spec == stored.spec {
        return Ok(None);
    }
    check_api_key(&spec, stored.id.project())?;
    if spec.expires_at != stored.spec.expires_at {
        check_key_expiry(spec.expires_at, now)?;
    }
    let key = ApiKey {
        stamps: stamps(Some(stored.stamps), now),
        spec,
        ..stored.clone()
    };
    Ok(Some(KeyEvent::Updated {
        key: Arc::new(key),
        before: Box::new(stored.spec.clone()),
    }))
}

pub(super) fn revoke(stored: &ApiKey, calls: RunningCalls, now: Timestamp) -> Option<KeyEvent> {
    let ends_calls = stored.ends_calls || calls == RunningCalls::End;
    if stored.is_revoked() && ends_calls == stored.ends_calls {
        return None;
    }
    Some(KeyEvent::Revoked(Arc::new(ApiKey {
        stamps: stamps(Some(stored.stamps), now),
        secret: None,
        ends_calls,
        ..stored.clone()
    })))
}

/// Refuses a change after which the last admin key would end earlier than before. An admin key that expires tomorrow is
/// no replacement for one that never does.
fn check_admin_remains(
    keys: &ApiKeys,
    lost: &[ApiKeyId],
    event: &KeyEvent,
    now: Timestamp,
) -> Result<(), Refusal> {
    let mut after = keys.clone();
    after.fold(event);
    // If all admin keys have expired already, there is no access left to protect.
    let before = end_of_last_admin(keys, lost).filter(|end| *end > now);
    if end_of_last_admin(&after, lost) >= before {
        return Ok(());
    }
    let text = format!(
        "{} is the last admin key, and this change would lock everybody out: first create another one that lasts as \
         long, with `tandem key create --role admin`",
        event.key().id
    );
    Err(refused("last-admin", text))
}

/// The latest expiry of any admin key; `None` if no key may manage keys. The `lost` keys do not count, because their
/// secrets can no longer be decrypted.
fn end_of_last_admin(keys: &ApiKeys, lost: &[ApiKeyId]) -> Option<Timestamp> {
    // The operator can always give a project a new key.
    let admins = keys
        .of_project(ProjectId::DEFAULT)
        .filter(|key| is_admin(key) && !lost.contains(&key.id));
    admins.map(|key| key.spec.expires_at.unwrap_or(NEVER)).max()
}

fn is_admin(key: &ApiKey) -> bool {
    key.spec.role == Role::Admin && !key.spec.limits.denies_changes && !key.is_revoked()
}

fn stored<'a>(
    keys: &'a ApiKeys,
    project: ProjectId,
    id: &ApiKeyId,
) -> Result<&'a Arc<ApiKey>, Refusal> {
    let text = "the log has no API key with this id: see `tandem key list`";
    keys.get(id.as_str())
        .filter(|_| id.project() == project)
        .ok_or(Refusal::NotFound { text })
}

fn refused(reason: &'static str, text: String) -> Refusal {
    Refusal::ApiKeys { reason, text }
}
