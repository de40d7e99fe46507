use tandem_model::{ApiKeySpec, KeyLimits, ProjectId, Timestamp, TrunkId};

use crate::{ApiKeys, Refusal};

/// The longest description, in bytes.
const MAX_DESCRIPTION_LEN: usize = 256;
/// The most trunks that a key can be limited to.
const MAX_TRUNKS: usize = 100;

pub(crate) fn check_api_key(spec: &ApiKeySpec, project: ProjectId) -> Result<(), Refusal> {
    if spec.all_projects && !project.is_default() {
        let text = format!(
            "all_projects is set, but the key belongs to the project {project}: only an admin of the default project creates such a key, in that project"
        );
        return Err(Refusal::ApiKeys {
            reason: ApiKeys::ADMIN_ONLY,
            text,
        });
    }
    check_description(&spec.description)?;
    check_trunks(&spec.limits.trunks)?;
    check_counts(&spec.limits)
}

pub(crate) fn check_key_expiry(
    expires_at: Option<Timestamp>,
    now: Timestamp,
) -> Result<(), Refusal> {
    let Some(past) = expires_at.filter(|at| *at <= now) else {
        return Ok(());
    };
    let seconds = (now.unix_nanos - past.unix_nanos) / 1_000_000_000;
    let text = format!(
        "expires_at is {seconds} s in the past by the leader's clock: write a later time, or revoke the key"
    );
    Err(Refusal::invalid("expires_at", text))
}

fn check_description(description: &str) -> Result<(), Refusal> {
    let length = description.len();
    let text = if length > MAX_DESCRIPTION_LEN {
        format!(
            "description has {length} bytes, and the maximum is {MAX_DESCRIPTION_LEN}: shorten it"
        )
    } else if description.contains(char::is_control) {
        format!("description is {description:?}: remove its control characters")
    } else {
        return Ok(());
    };
    Err(Refusal::invalid("description", text))
}

/// The trunks need not exist, so that a key can be made before them.
fn check_trunks(trunks: &[String]) -> Result<(), Refusal> {
    let field = "limits.allowed_trunks";
    if trunks.len() > MAX_TRUNKS {
        let text = format!(
            "{field} has {} entries, and the maximum is {MAX_TRUNKS}: use a route set",
            trunks.len()
        );
        return Err(Refusal::invalid(field, text));
    }
    for id in trunks {
        TrunkId::try_new(id).map_err(|error| {
            Refusal::invalid(field, format!("{field}: {error}: write the id of a trunk"))
        })?;
    }
    Ok(())
}

fn check_counts(limits: &KeyLimits) -> Result<(), Refusal> {
    let quota = limits.usage.quota;
    for (field, value) in [
        ("limits.calls_per_day", quota.calls_per_day),
        ("limits.minutes_per_day", quota.minutes_per_day),
        ("limits.concurrent_calls", quota.concurrent_calls),
        ("limits.calls_per_second", quota.calls_per_second),
        ("limits.requests_per_second", limits.requests_per_second),
        ("limits.connections", limits.connections),
    ] {
        if value > KeyLimits::MAX {
            let text = format!(
                "{field} is {value}, and the maximum is {}: lower it, or write 0 for no limit",
                KeyLimits::MAX
            );
            return Err(Refusal::invalid(field, text));
        }
    }
    Ok(())
}
