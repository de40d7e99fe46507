//! The settings of the store.

use std::fmt;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use tandem_model::Region;

use crate::StoreError;
use crate::sql::{PostgresUrl, remove_file};

pub(crate) const DAY: Duration = Duration::from_secs(24 * 60 * 60);
pub(crate) const SPOOL_FILES: [&str; 2] = ["spool-0", "spool-1"];
/// Without [`Retention::max_bytes`], the limit of a node's own database, and the size of PostgreSQL that raises a warning.
pub(crate) const DEFAULT_MAX_BYTES: u64 = 20_000_000_000;

/// Where and for how long a node keeps records.
#[derive(Clone, Debug)]
pub struct StoreConfig {
    /// The folder of the outbox and of the node's own database. It is created if it is missing.
    pub dir: PathBuf,
    /// The database of the whole cluster, if it has one.
    pub postgres: Option<PostgresConfig>,
    /// The same for both databases.
    pub retention: Retention,
    /// How long a silent node's calls may still be taken over. Their ends are estimated only afterwards.
    pub max_outage: Duration,
}

impl StoreConfig {
    /// SQLite in this folder, with the default retention.
    #[must_use]
    pub fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            postgres: None,
            retention: Retention::default(),
            max_outage: Duration::from_secs(60),
        }
    }

    /// Deletes the node's own records. The store must be closed. Other files in the folder stay.
    ///
    /// # Errors
    /// A file cannot be deleted.
    pub fn delete_files(&self) -> io::Result<()> {
        [
            "replicas.json",
            "recording-replicas.json",
            "outbox.db",
            "replay.db",
            "calls.db",
        ]
        .into_iter()
        .chain(SPOOL_FILES)
        .try_for_each(|name| remove_file(&self.dir.join(name)))
    }
}

/// When records are deleted. The oldest go first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Retention {
    /// From the end of a call; 90 days by default.
    pub calls: Duration,
    /// For the SIP traces of calls that ended normally; a day by default. Zero stores none.
    pub traces: Duration,
    /// For the SIP traces of other calls; a week by default. Zero stores none.
    pub failed_traces: Duration,
    /// The approximate size of one database. By default, a node's own one may have 20 GB, and PostgreSQL any size.
    pub max_bytes: Option<u64>,
}

impl Default for Retention {
    fn default() -> Self {
        Self {
            calls: 90 * DAY,
            traces: DAY,
            failed_traces: 7 * DAY,
            max_bytes: None,
        }
    }
}

impl Retention {
    /// How long a trace is kept. It contains the phone numbers too, so it never outlives its record.
    pub(crate) fn of_trace(&self, has_failed: bool) -> Duration {
        let wanted = if has_failed {
            self.failed_traces
        } else {
            self.traces
        };
        wanted.min(self.calls)
    }
}

/// A PostgreSQL database. `Debug` hides its password.
#[derive(Clone)]
pub struct PostgresConfig {
    pub(crate) url: PostgresUrl,
    pub(crate) location: Option<Region>,
}

impl PostgresConfig {
    /// Reads a connection URL as libpq does. Records that are bound to regions go there only if `location` is among these.
    ///
    /// Unlike there, `sslmode=require` always checks the server's certificate, and the public CAs stand in for a missing
    /// `sslrootcert`. No file is opened.
    ///
    /// # Errors
    /// If the URL is malformed, or has no host or no user. The error does not quote it.
    pub fn new(url: &str, location: Option<Region>) -> Result<Self, StoreError> {
        let url = url.parse()?;
        Ok(Self { url, location })
    }

    /// Reads the certificates and the key that the URL names. Each login reads them again.
    ///
    /// # Errors
    /// A file is unusable.
    pub fn check_files(&self) -> Result<(), StoreError> {
        self.url.check_files()
    }
}

impl fmt::Debug for PostgresConfig {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = formatter.debug_struct("PostgresConfig");
        shown
            .field("location", &self.location)
            .finish_non_exhaustive()
    }
}
