//! The section `[records]`.

use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_call_store::{PostgresConfig, Retention, StoreConfig, StoreError};
use tandem_model::Region;

use super::failover::Failover;
use super::limits::Limits;
use super::storage::Storage;
use crate::config::duration::{Between, DAY};
use crate::config::syntax::region_name;
use crate::config::values::Secret;

/// The database of call records, SIP traces and statistics. `limits.call_retention` says how long records are kept.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Records {
    /// Directory of this node's database, and of the records that wait for PostgreSQL; by default `records` in `storage.dir`.
    #[schemars(length(min = 1))]
    pub dir: Option<PathBuf>,
    /// One database for all nodes, such as `postgres://tandem:PASSWORD@db.example.com/tandem?sslmode=verify-full`, as for
    /// `psql`. Set the same on all nodes. Without it, each node keeps its records in SQLite, and a second node keeps a copy.
    pub postgres_url: Option<Secret>,
    /// The `node.region` that PostgreSQL is in. Records of calls that are bound to regions go there only if this is one of
    /// them, and else stay on the nodes.
    #[serde(deserialize_with = "region_name")]
    pub postgres_location: Option<String>,
    /// Approximate size of a database above which its oldest records and traces are deleted. By default, a node's SQLite file
    /// may have 20 GB, and only their age limits the records in PostgreSQL.
    #[schemars(range(min = 1_000_000, max = 1_000_000_000_000_000_u64))]
    #[default(Retention::default().max_bytes)]
    pub max_bytes: Option<u64>,
    /// How long the SIP trace of a call that ended normally is kept; `0s` stores none.
    #[serde(with = "Between::<0, { 100 * 365 * DAY }>")]
    #[default(Retention::default().traces)]
    pub trace_retention: Duration,
    /// How long the SIP trace of a failed call is kept; `0s` stores none.
    #[serde(with = "Between::<0, { 100 * 365 * DAY }>")]
    #[default(Retention::default().failed_traces)]
    pub failed_trace_retention: Duration,
}

impl Records {
    /// Returns the section in the form that the store takes.
    ///
    /// # Errors
    /// If `postgres_url` is malformed, or names a file that is unusable.
    pub fn to_store(
        &self,
        storage: &Storage,
        limits: &Limits,
        failover: &Failover,
    ) -> Result<StoreConfig, StoreError> {
        Ok(StoreConfig {
            dir: self.resolved_dir(storage),
            postgres: self.checked_postgres()?,
            retention: Retention {
                calls: limits.call_retention,
                traces: self.trace_retention,
                failed_traces: self.failed_trace_retention,
                max_bytes: self.max_bytes,
            },
            max_outage: failover.max_outage,
        })
    }

    /// `dir`, or its default.
    pub(crate) fn resolved_dir(&self, storage: &Storage) -> PathBuf {
        self.dir
            .clone()
            .unwrap_or_else(|| storage.dir.join("records"))
    }

    /// Like [`Self::postgres`], but also reads the certificates that the URL names.
    pub(crate) fn checked_postgres(&self) -> Result<Option<PostgresConfig>, StoreError> {
        let postgres = self.postgres()?;
        postgres.iter().try_for_each(PostgresConfig::check_files)?;
        Ok(postgres)
    }

    pub(crate) fn postgres(&self) -> Result<Option<PostgresConfig>, StoreError> {
        let location = self
            .postgres_location
            .as_deref()
            .and_then(|name| Region::try_new(name).ok());
        let url = self.postgres_url.as_ref();
        url.map(|url| PostgresConfig::new(url.reveal(), location))
            .transpose()
    }
}
