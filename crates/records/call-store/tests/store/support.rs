//! A node with a store.

use std::path::PathBuf;

use tandem_call_log::{CallLog, CallQuery, CallRecord};
use tandem_call_store::{
    CallStore, PostgresConfig, Reader, Scope, Search, Stats, StoreConfig, StoreNode, StoreOwner,
    Table,
};
use tandem_model::Region;
use tandem_peers::ClockCheck;
use tandem_sip_trace::{Bounds, Capture};
use tandem_test_kit::{PostgresServer, TIMEOUT};
use tandem_wire::internal::StatsRequest;
use tempfile::TempDir;

use crate::records::{failed, number_of};

/// Runs each of these functions as a test with SQLite, and as one with PostgreSQL.
macro_rules! with_both_databases {
    ($($test:ident),+ $(,)?) => {
        mod sqlite {
            $(#[tokio::test(flavor = "multi_thread")]
            async fn $test() {
                super::$test(super::Node::start(None).await).await;
            })+
        }

        mod postgres {
            $(#[tokio::test(flavor = "multi_thread")]
            #[ignore = "needs PostgreSQL"]
            async fn $test() {
                super::$test(super::Node::start(Some(tandem_test_kit::PostgresServer::start())).await).await;
            })+
        }
    };
}

pub(crate) use with_both_databases;

pub(crate) struct Node {
    pub(crate) config: StoreConfig,
    pub(crate) calls: CallLog,
    pub(crate) capture: Capture,
    /// It stays over a restart.
    pub(crate) clock: ClockCheck,
    pub(crate) owner: StoreOwner,
    pub(crate) postgres: Option<PostgresServer>,
    is_copied: bool,
    dir: TempDir,
}

impl Node {
    /// PostgreSQL is in the region `us`.
    pub(crate) async fn start(postgres: Option<PostgresServer>) -> Self {
        Self::start_with(postgres, false).await
    }

    pub(crate) async fn start_with(postgres: Option<PostgresServer>, is_copied: bool) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let server = |server: &PostgresServer| {
            PostgresConfig::new(&server.url(), Region::try_new("us").ok()).unwrap()
        };
        let config = StoreConfig {
            postgres: postgres.as_ref().map(server),
            ..StoreConfig::new(dir.path().to_owned())
        };
        Self::open(config, postgres, is_copied, ClockCheck::default(), dir).await
    }

    /// Starts another node with the same PostgreSQL and the same limits.
    pub(crate) async fn start_peer(&self) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let config = StoreConfig {
            dir: dir.path().to_owned(),
            ..self.config.clone()
        };
        Self::open(config, None, false, ClockCheck::default(), dir).await
    }

    async fn open(
        config: StoreConfig,
        postgres: Option<PostgresServer>,
        is_copied: bool,
        clock: ClockCheck,
        dir: TempDir,
    ) -> Self {
        let calls = CallLog::new(10, 10);
        let capture = Capture::new(Bounds::default());
        let node = StoreNode {
            id: 1,
            region: "eu".to_owned(),
            is_copied,
            calls: calls.clone(),
            capture: capture.clone(),
            clock: clock.clone(),
        };
        let owner = StoreOwner::open(config.clone(), node).await.unwrap();
        Self {
            config,
            calls,
            capture,
            clock,
            owner,
            postgres,
            is_copied,
            dir,
        }
    }

    pub(crate) async fn restart(self) -> Self {
        self.restart_after(|_| {}).await
    }

    /// `change` runs while the store is closed.
    pub(crate) async fn restart_after(mut self, change: impl FnOnce(&mut StoreConfig)) -> Self {
        self.owner.shutdown(TIMEOUT).await;
        change(&mut self.config);
        Self::open(
            self.config,
            self.postgres,
            self.is_copied,
            self.clock,
            self.dir,
        )
        .await
    }

    pub(crate) fn store(&self) -> &CallStore {
        self.owner.store()
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Ends a call as its record says.
    pub(crate) fn end(&self, record: &CallRecord) {
        self.calls.begin(record.clone());
        self.calls
            .end(&record.id, record.times.ended.unwrap(), |_| {});
    }

    /// A reader that sees all calls so far, however slow the machine is.
    pub(crate) async fn reader(&self) -> Reader {
        self.store().settle(Scope::All, TIMEOUT).await.unwrap();
        self.store().reader(Scope::All).await
    }

    /// Waits for the sweep that follows a start, if it has at most ten steps. Adds calls that are refused.
    pub(crate) async fn await_sweep(&self) {
        // Each entry waits for a round of the appliers, which also does a step.
        for number in 100_000..100_010 {
            let record = failed(number, 403);
            let ended = record.times.started;
            self.calls.refuse(record, ended, |_| {});
            self.reader().await;
        }
    }

    /// The numbers of the matching calls, the latest first.
    pub(crate) async fn list(&self, table: Table, query: &CallQuery<'_>) -> Vec<u64> {
        let mut reader = self.reader().await;
        let found = reader
            .search(Search::new(table, query, None, 100_000))
            .await;
        assert_eq!(reader.problems(), [""; 0]);
        found.iter().map(|call| number_of(&call.record)).collect()
    }

    pub(crate) async fn all(&self) -> Vec<u64> {
        self.list(Table::Calls, &CallQuery::default()).await
    }

    /// The statistics of one group in the last and the next day.
    pub(crate) async fn stats(&self, dimension: &str, key: &str) -> Stats {
        let minute = tandem_telemetry::now().unix_nanos / 60_000_000_000 * 60;
        let request = StatsRequest {
            dimension: dimension.to_owned(),
            since_unix_seconds: minute - 86_400,
            until_unix_seconds: minute + 86_400,
            ..StatsRequest::default()
        };
        let mut reader = self.reader().await;
        let mut stats = Stats::default();
        for row in reader
            .stats(request)
            .await
            .iter()
            .filter(|row| row.key == key)
        {
            stats.add(row);
        }
        assert_eq!(reader.problems(), [""; 0]);
        stats
    }
}
