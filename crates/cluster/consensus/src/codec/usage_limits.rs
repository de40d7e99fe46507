//! Encodes and decodes the limits of a trunk.

use tandem_model::{AllowedDestinations, InvalidDestination, Quota, UsageLimits};

use crate::generated::events as wire;

pub(super) fn encode(limits: &UsageLimits) -> wire::UsageLimits {
    wire::UsageLimits {
        allowed_destinations: limits.destinations.to_texts(),
        calls_per_day: limits.quota.calls_per_day,
        minutes_per_day: limits.quota.minutes_per_day,
        concurrent_calls: limits.quota.concurrent_calls,
        calls_per_second: limits.quota.calls_per_second,
    }
}

pub(super) fn decode(limits: &wire::UsageLimits) -> Result<UsageLimits, InvalidDestination> {
    Ok(UsageLimits {
        destinations: AllowedDestinations::try_new(&limits.allowed_destinations)?,
        quota: Quota {
            calls_per_day: limits.calls_per_day,
            minutes_per_day: limits.minutes_per_day,
            concurrent_calls: limits.concurrent_calls,
            calls_per_second: limits.calls_per_second,
        },
    })
}
