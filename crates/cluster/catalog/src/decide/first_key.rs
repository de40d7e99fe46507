//! Checks the commands with which a project's first key, an editor's, manages keys for the project's agents and viewers.

use tandem_model::{ApiKey, ApiKeySpec, KeyLimits, KeyState, Role};

use super::Facts;
use crate::{ApiKeys, KeyCommand, ProjectCatalog, Refusal};

/// The requester's key, if it is its project's first one, and can still act as an editor.
pub(super) fn requester<'a>(
    keys: &'a ApiKeys,
    catalog: &ProjectCatalog,
    facts: &Facts,
) -> Option<&'a ApiKey> {
    let key: &ApiKey = keys.get(&facts.actor.key)?;
    let is_editor = key.spec.role == Role::Editor
        && !key.spec.limits.denies_changes
        && key.state(facts.recorded_at) == KeyState::Active;
    (is_editor && catalog.is_first_key(key.id.as_str())).then_some(key)
}

/// Checks that a command gives no key more than `first` has, and revokes none that only an admin can create.
pub(super) fn check(first: &ApiKey, command: &KeyCommand, keys: &ApiKeys) -> Result<(), Refusal> {
    match command {
        KeyCommand::Create(spec, ..) => {
            check_rights(spec)?;
            check_limits(spec, &first.spec)
        }
        // The key of another project is later reported as missing, whatever its role.
        KeyCommand::Revoke(id, ..) => keys
            .get(id.as_str())
            .filter(|_| id.project() == first.id.project())
            .map_or(Ok(()), |key| check_rights(&key.spec)),
        KeyCommand::Update(..) => Err(refused("cannot change keys")),
    }
}

fn check_rights(spec: &ApiKeySpec) -> Result<(), Refusal> {
    if spec.role > Role::Application {
        return Err(refused(&format!(
            "manages only the roles viewer and application, and role is {}",
            spec.role
        )));
    }
    if spec.signs {
        return Err(refused("cannot choose the key that signs"));
    }
    Ok(())
}

/// A new key would escape the limits of the first one even if it had the same, because each key has its own quota.
fn check_limits(spec: &ApiKeySpec, first: &ApiKeySpec) -> Result<(), Refusal> {
    if first.limits != KeyLimits::default() {
        return Err(refused("cannot create keys while it has limits of its own"));
    }
    if let Some(end) = first.expires_at
        && spec.expires_at.is_none_or(|expiry| expiry > end)
    {
        return Err(refused(
            "cannot create a key whose expires_at is later than its own",
        ));
    }
    Ok(())
}

fn refused(rule: &str) -> Refusal {
    Refusal::ApiKeys {
        reason: ApiKeys::ADMIN_ONLY,
        text: format!(
            "a project's first key {rule}: use a key with the role admin, or ask the operator"
        ),
    }
}
