//! Reads the requests that change API keys.

use tandem_api_base::ApiError;
use tandem_catalog::{KeyLimitsUpdate, KeyUpdate};
use tandem_model::{
    AllowedDestinations, ApiKeyId, ApiKeySpec, KeyLimits, Quota, Role, Timestamp, UsageLimits,
};
use tandem_wire::{admin as wire, well_known};

const NANOS_PER_SECOND: u64 = 1_000_000_000;

pub(super) fn id(text: &str) -> Result<ApiKeyId, ApiError> {
    ApiKeyId::try_new(text)
        .map_err(|error| invalid("id", format!("{error}: see `tandem key list`")))
}

pub(super) fn spec(request: wire::CreateKeyRequest) -> Result<ApiKeySpec, ApiError> {
    Ok(ApiKeySpec {
        description: request.description.into(),
        role: role(&request.role)?,
        limits: limits(request.limits.unwrap_or_default())?,
        expires_at: request.expires_at.map(expiry).transpose()?,
        signs: request.signs,
        all_projects: request.all_projects,
    })
}

pub(super) fn update(request: wire::UpdateKeyRequest) -> Result<KeyUpdate, ApiError> {
    // `None` keeps the expiry, and `Some(None)` removes it.
    let expires_at = match request.expires_at {
        Some(_) if request.never_expires => {
            return Err(invalid(
                "expires_at",
                "never_expires is set too: send one of them",
            ));
        }
        Some(time) => Some(Some(expiry(time)?)),
        None => request.never_expires.then_some(None),
    };
    let update = KeyUpdate {
        description: request.description.map(Into::into),
        role: request.role.as_deref().map(role).transpose()?,
        limits: limits_update(request.limits.unwrap_or_default())?,
        expires_at,
        signs: request.signs,
        all_projects: request.all_projects,
    };
    // Unknown JSON fields are dropped, so a mistyped one would otherwise look like a success.
    if update == KeyUpdate::default() {
        let text = "the request changes nothing: set description, role, limits, expires_at, never_expires, signs or all_projects";
        return Err(ApiError::invalid(text));
    }
    Ok(update)
}

fn limits(limits: wire::KeyLimits) -> Result<KeyLimits, ApiError> {
    Ok(KeyLimits {
        usage: UsageLimits {
            destinations: destinations(&limits.allowed_destinations)?,
            quota: Quota {
                calls_per_day: limits.calls_per_day,
                minutes_per_day: limits.minutes_per_day,
                concurrent_calls: limits.concurrent_calls,
                calls_per_second: limits.calls_per_second,
            },
        },
        trunks: limits.allowed_trunks,
        denies_changes: limits.deny_changes,
        own_calls_only: limits.own_calls_only,
        requests_per_second: limits.requests_per_second,
        connections: limits.connections,
    })
}

fn limits_update(limits: wire::KeyLimitsUpdate) -> Result<KeyLimitsUpdate, ApiError> {
    let allowed = limits.allowed_destinations;
    Ok(KeyLimitsUpdate {
        destinations: allowed.map(|list| destinations(&list.values)).transpose()?,
        trunks: limits.allowed_trunks.map(|list| list.values),
        denies_changes: limits.deny_changes,
        own_calls_only: limits.own_calls_only,
        calls_per_day: limits.calls_per_day,
        minutes_per_day: limits.minutes_per_day,
        concurrent_calls: limits.concurrent_calls,
        calls_per_second: limits.calls_per_second,
        requests_per_second: limits.requests_per_second,
        connections: limits.connections,
    })
}

fn destinations(texts: &[String]) -> Result<AllowedDestinations, ApiError> {
    AllowedDestinations::try_new(texts)
        .map_err(|error| invalid("limits.allowed_destinations", error))
}

fn role(text: &str) -> Result<Role, ApiError> {
    text.parse().map_err(|error| invalid("role", error))
}

fn expiry(time: well_known::Timestamp) -> Result<Timestamp, ApiError> {
    let unix_nanos = || {
        let seconds = u64::try_from(time.seconds).ok()?;
        let nanos = u64::try_from(time.nanos).ok()?;
        seconds.checked_mul(NANOS_PER_SECOND)?.checked_add(nanos)
    };
    let unix_nanos = unix_nanos().ok_or_else(|| {
        let seconds = time.seconds;
        invalid(
            "expires_at",
            format!(
                "{seconds} s since 1970 is out of range: write a time between now and the year 2554"
            ),
        )
    })?;
    Ok(Timestamp { unix_nanos })
}

fn invalid(field: &'static str, fault: impl std::fmt::Display) -> ApiError {
    ApiError::invalid(format!("{field}: {fault}")).with("field", field)
}
