//! A connection to PostgreSQL. The runtime does its I/O, and the calling thread waits.
//!
//! It keeps no state in the session, because a pooler in transaction mode, such as PgBouncer, lends the session to other
//! clients between two transactions. So statements are unnamed, and each transaction sets its own time limits.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::future::{try_join, try_join_all};
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio_postgres::Client;
use tokio_postgres::types::{FromSql, IsNull, ToSql, Type, to_sql_checked};

use super::postgres_hosts::{Endpoint, PostgresHosts, Session, no_answer};
use super::{Dialect, Row, Sql, Value};
use crate::StoreError;

/// How long a statement waits before the node looks whether another host has become the primary. A frozen server, or a proxy
/// in front of a lost one, still acknowledges packets.
const PRIMARY_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// How much longer than the server's own limit the node waits. The server's error says more.
const TIMEOUT_MARGIN: Duration = Duration::from_secs(1);

/// The settings and the runtime for new connections.
#[derive(Clone)]
pub(crate) struct Server {
    pub(crate) hosts: Arc<PostgresHosts>,
    pub(crate) runtime: Handle,
    /// Ends every wait when its sender is dropped, so that a silent server cannot delay a shutdown.
    pub(crate) running: watch::Receiver<()>,
}

impl Server {
    /// Connects. The server cancels each statement after `timeout`.
    pub(crate) fn connect(&self, timeout: Duration) -> Result<Postgres, StoreError> {
        Ok(Postgres {
            session: self.block_on(self.hosts.log_in())?,
            server: self.clone(),
            transaction: Transaction::None,
            timeout,
        })
    }

    pub(crate) fn is_running(&self) -> bool {
        self.running.has_changed().is_ok()
    }

    /// Returns whether the node is still running. It returns at once when the node stops.
    pub(crate) fn sleep(&self, duration: Duration) -> bool {
        let _ = self.wait(duration, std::future::pending::<Result<(), StoreError>>());
        self.is_running()
    }

    /// Ends when a login leads to another server than `endpoint`.
    async fn primary_change(&self, endpoint: Endpoint) {
        loop {
            tokio::time::sleep(PRIMARY_CHECK_INTERVAL).await;
            // If no host accepts a login, the statement is still the best hope.
            if matches!(self.hosts.log_in().await, Ok(session) if session.endpoint != endpoint) {
                return;
            }
        }
    }

    fn wait<T, E: Into<StoreError>>(
        &self,
        timeout: Duration,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, StoreError> {
        self.block_on(async {
            let done = tokio::time::timeout(timeout, work).await;
            done.map_err(|_| no_answer())?.map_err(Into::into)
        })
    }

    fn block_on<T>(
        &self,
        work: impl Future<Output = Result<T, StoreError>>,
    ) -> Result<T, StoreError> {
        let mut running = self.running.clone();
        self.runtime.block_on(async {
            tokio::select! {
                done = work => done,
                _ = running.changed() => Err(StoreError::Other("the node is stopping".to_owned())),
            }
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Transaction {
    None,
    /// `BEGIN` is sent together with the first statement, which saves a round trip.
    Requested,
    Open,
}

pub(crate) struct Postgres {
    server: Server,
    session: Session,
    transaction: Transaction,
    /// The server's limit for one statement.
    timeout: Duration,
}

impl Postgres {
    /// A connection to a former primary counts as closed, although TCP may not have noticed yet.
    pub(crate) fn is_open(&self) -> bool {
        !self.session.client.is_closed() && !self.server.hosts.has_moved_from(self.session.endpoint)
    }

    /// Runs a statement that PostgreSQL refuses in a transaction. The server does not cancel it after `timeout`.
    pub(crate) fn run_without_transaction(
        &mut self,
        sql: &str,
        timeout: Duration,
    ) -> Result<(), StoreError> {
        self.server
            .wait(timeout, self.session.client.batch_execute(sql))
    }

    /// Runs requests in the open transaction, or else in one of their own.
    fn run<T>(
        &mut self,
        requests: impl AsyncFnOnce(&Client) -> Result<T, tokio_postgres::Error>,
    ) -> Result<T, StoreError> {
        let before = std::mem::replace(&mut self.transaction, Transaction::Open);
        let begin = async {
            if before == Transaction::Open {
                return Ok(());
            }
            // A node that is cut off in a transaction must not keep its locks.
            let millis = self.timeout.as_millis();
            let begin = format!(
                "BEGIN; SET LOCAL statement_timeout = {millis}; SET LOCAL idle_in_transaction_session_timeout = {millis}"
            );
            self.session.client.batch_execute(&begin).await
        };
        // Requests that are polled together are sent in order, without waiting for each other's answers.
        let both = try_join(begin, requests(&self.session.client));
        let moved = self.server.primary_change(self.session.endpoint);
        let answered = async {
            tokio::select! {
                biased;
                done = both => done.map_err(StoreError::from),
                () = moved => Err(no_answer()),
            }
        };
        let ((), result) = self.server.wait(self.timeout + TIMEOUT_MARGIN, answered)?;
        if before == Transaction::None {
            self.commit()?;
        }
        Ok(result)
    }
}

impl Sql for Postgres {
    fn dialect(&self) -> Dialect {
        Dialect::Postgres
    }

    fn begin(&mut self) -> Result<(), StoreError> {
        self.transaction = Transaction::Requested;
        Ok(())
    }

    fn commit(&mut self) -> Result<(), StoreError> {
        self.script("COMMIT")?;
        self.transaction = Transaction::None;
        Ok(())
    }

    fn script(&mut self, sql: &str) -> Result<(), StoreError> {
        self.run(async |client| client.batch_execute(sql).await)
    }

    fn query(&mut self, sql: &str, parameters: &[Value]) -> Result<Vec<Row>, StoreError> {
        self.query_each(sql, &[parameters.to_vec()])
    }

    fn execute_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<u64>, StoreError> {
        if lists.is_empty() {
            return Ok(Vec::new());
        }
        let lists: Vec<_> = lists.iter().map(|list| typed(list)).collect();
        self.run(async |client| {
            try_join_all(lists.iter().map(|list| client.execute_typed(sql, list))).await
        })
    }

    fn query_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<Row>, StoreError> {
        if lists.is_empty() {
            return Ok(Vec::new());
        }
        let lists: Vec<_> = lists.iter().map(|list| typed(list)).collect();
        let results = self.run(async |client| {
            try_join_all(lists.iter().map(|list| client.query_typed(sql, list))).await
        })?;
        read_rows(results.iter().flatten())
    }
}

fn typed(values: &[Value]) -> Vec<(&(dyn ToSql + Sync), Type)> {
    let kind = |value: &Value| match value {
        // The server infers this one from the statement.
        Value::Null => Type::UNKNOWN,
        Value::Integer(_) => Type::INT8,
        Value::Real(_) => Type::FLOAT8,
        Value::Text(_) => Type::TEXT,
        Value::Blob(_) => Type::BYTEA,
    };
    values
        .iter()
        .map(|value| (value as _, kind(value)))
        .collect()
}

/// All rows must come from the same statement.
fn read_rows<'a>(
    rows: impl Iterator<Item = &'a tokio_postgres::Row>,
) -> Result<Vec<Row>, StoreError> {
    let mut rows = rows.peekable();
    let Some(first) = rows.peek() else {
        return Ok(Vec::new());
    };
    let columns: Arc<[String]> = first
        .columns()
        .iter()
        .map(|column| column.name().to_owned())
        .collect();
    rows.map(|row| {
        Ok(Row {
            columns: Arc::clone(&columns),
            values: (0..row.len())
                .map(|index| row.try_get(index))
                .collect::<Result<_, _>>()?,
        })
    })
    .collect()
}

type Failure = Box<dyn Error + Sync + Send>;

impl ToSql for Value {
    fn to_sql(&self, kind: &Type, out: &mut BytesMut) -> Result<IsNull, Failure> {
        match self {
            Self::Null => Ok(IsNull::Yes),
            Self::Integer(number) => number.to_sql_checked(kind, out),
            Self::Real(number) => number.to_sql_checked(kind, out),
            Self::Text(text) => text.to_sql_checked(kind, out),
            Self::Blob(octets) => (&octets[..]).to_sql_checked(kind, out),
        }
    }

    /// Each variant checks the type itself.
    fn accepts(_: &Type) -> bool {
        true
    }

    to_sql_checked!();
}

impl FromSql<'_> for Value {
    fn from_sql(kind: &Type, raw: &[u8]) -> Result<Self, Failure> {
        Ok(match *kind {
            Type::INT8 => Self::Integer(i64::from_sql(kind, raw)?),
            Type::FLOAT8 => Self::Real(f64::from_sql(kind, raw)?),
            Type::TEXT => Self::Text(String::from_sql(kind, raw)?),
            _ => Self::Blob(Bytes::copy_from_slice(raw)),
        })
    }

    fn from_sql_null(_: &Type) -> Result<Self, Failure> {
        Ok(Self::Null)
    }

    fn accepts(_: &Type) -> bool {
        true
    }
}
