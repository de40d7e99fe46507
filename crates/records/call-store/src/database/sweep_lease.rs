//! Lets one node sweep PostgreSQL for all nodes with the same limits.
//!
//! A node with other limits has a lease of its own, so that its settings apply too. That is safe, because sweeps only repeat
//! each other's work.

use std::time::Duration;

use crate::sql::Sql;
use crate::{Retention, StoreError};

/// How long a lease lasts without a renewal. It is longer than the pause between two sweeps, and than one step.
const LEASE_DURATION: Duration = Duration::from_secs(70);

/// A node's claim to a row of `sweep_leases`.
pub(crate) struct SweepLease {
    limits: String,
    /// The node's origin, which outlasts a restart.
    holder: u64,
}

impl SweepLease {
    /// A node without a confirmed clock deletes nothing by age, so it must not keep the others from doing that.
    pub(crate) fn new(holder: u64, retention: Retention, is_clock_confirmed: bool) -> Self {
        let Retention {
            calls,
            traces,
            failed_traces,
            max_bytes,
        } = retention;
        let seconds = [calls, traces, failed_traces].map(|age| age.as_secs());
        let limits = format!(
            "seconds={seconds:?} by_age={is_clock_confirmed} max_bytes={}",
            max_bytes.unwrap_or(0)
        );
        Self { limits, holder }
    }

    /// Takes or renews the lease. Returns `false` if another node has it.
    pub(crate) fn acquire(&self, postgres: &mut dyn Sql) -> Result<bool, StoreError> {
        // Only the server's clock counts. With `abs`, a lease also ends if that clock has gone back.
        let now_ms = "CAST(extract(epoch FROM clock_timestamp()) * 1000 AS BIGINT)";
        let is_taken = format!(
            "lease.holder <> $2 AND abs({now_ms} - lease.renewed_ms) <= {}",
            LEASE_DURATION.as_millis()
        );
        // `ON CONFLICT` locks the row even if it changes nothing. Without `NOT EXISTS`, any node that is cut off before its
        // commit would keep the others from writing their records.
        let put = format!(
            "INSERT INTO sweep_leases AS lease SELECT $1, $2, {now_ms} \
             WHERE NOT EXISTS (SELECT 1 FROM sweep_leases AS lease WHERE limits = $1 AND {is_taken}) \
             ON CONFLICT (limits) DO UPDATE SET holder = $2, renewed_ms = excluded.renewed_ms WHERE NOT ({is_taken})"
        );
        let changed =
            postgres.execute(&put, vec![self.limits.as_str().into(), self.holder.into()])?;
        if changed == 0 {
            tracing::debug!(limits = self.limits, "another node sweeps PostgreSQL");
        }
        Ok(changed > 0)
    }
}
