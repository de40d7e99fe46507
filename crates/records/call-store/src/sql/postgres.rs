//! A connection to PostgreSQL. The runtime does its I/O, and the calling thread waits.

use std::collections::HashMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::future::try_join_all;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_postgres::config::SslMode;
use tokio_postgres::types::{FromSql, IsNull, ToSql, Type, to_sql_checked};
use tokio_postgres::{Client, NoTls, Statement};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::{Dialect, Row, Sql, Value};
use crate::StoreError;

/// How long a new connection may take. With TLS and a password it needs six round trips.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The settings and the runtime for new connections.
#[derive(Clone)]
pub(crate) struct Server {
    pub(crate) config: tokio_postgres::Config,
    pub(crate) runtime: Handle,
    /// Ends every wait when its sender is dropped, so that a silent server cannot delay a shutdown.
    pub(crate) running: watch::Receiver<()>,
}

impl Server {
    /// Connects. The server cancels each statement after `timeout`.
    pub(crate) fn connect(&self, timeout: Duration) -> Result<Postgres, StoreError> {
        let (client, connection) = self.wait(CONNECT_TIMEOUT, self.dial())?;
        let mut postgres = Postgres {
            server: self.clone(),
            client,
            connection,
            statements: HashMap::new(),
            // Later than the server's limit, whose error says more.
            timeout: timeout + Duration::from_secs(1),
        };
        // A node that is cut off in a transaction must not keep its locks.
        let millis = timeout.as_millis();
        postgres.script(&format!(
            "SET statement_timeout = {millis}; SET idle_in_transaction_session_timeout = {millis};"
        ))?;
        Ok(postgres)
    }

    async fn dial(&self) -> Result<(Client, JoinHandle<()>), StoreError> {
        // An error of the connection reaches the client's next request too.
        if self.config.get_ssl_mode() == SslMode::Disable {
            let (client, connection) = self.config.connect(NoTls).await?;
            return Ok((client, tokio::spawn(async { drop(connection.await) })));
        }
        let (tls, _unreadable) = MakeRustlsConnect::with_native_certs().map_err(|_| {
            StoreError::Other("no certificate authority was found: set SSL_CERT_FILE".to_owned())
        })?;
        let (client, connection) = self.config.connect(tls).await?;
        Ok((client, tokio::spawn(async { drop(connection.await) })))
    }

    fn wait<T, E: Into<StoreError>>(
        &self,
        timeout: Duration,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, StoreError> {
        let mut running = self.running.clone();
        self.runtime.block_on(async {
            tokio::select! {
                done = work => done.map_err(Into::into),
                () = tokio::time::sleep(timeout) => Err(StoreError::Other("the server does not answer".to_owned())),
                _ = running.changed() => Err(StoreError::Other("the node is stopping".to_owned())),
            }
        })
    }
}

pub(crate) struct Postgres {
    server: Server,
    client: Client,
    connection: JoinHandle<()>,
    /// Has only the fixed statements of this crate.
    statements: HashMap<String, Statement>,
    timeout: Duration,
}

impl Postgres {
    pub(crate) fn is_open(&self) -> bool {
        !self.client.is_closed()
    }

    fn prepare(&mut self, sql: &str) -> Result<Statement, StoreError> {
        if let Some(statement) = self.statements.get(sql) {
            return Ok(statement.clone());
        }
        let statement = self.server.wait(self.timeout, self.client.prepare(sql))?;
        self.statements.insert(sql.to_owned(), statement.clone());
        Ok(statement)
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.connection.abort();
    }
}

impl Sql for Postgres {
    fn dialect(&self) -> Dialect {
        Dialect::Postgres
    }

    fn script(&mut self, sql: &str) -> Result<(), StoreError> {
        self.server
            .wait(self.timeout, self.client.batch_execute(sql))
    }

    fn query(&mut self, sql: &str, parameters: &[Value]) -> Result<Vec<Row>, StoreError> {
        let parameters = borrowed(parameters);
        let rows = self
            .server
            .wait(self.timeout, self.client.query(sql, &parameters))?;
        read_rows(rows.iter())
    }

    fn execute_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<u64>, StoreError> {
        if lists.is_empty() {
            return Ok(Vec::new());
        }
        let statement = self.prepare(sql)?;
        // Requests that are polled together are sent without waiting for each other's answers.
        let runs = lists
            .iter()
            .map(|list| self.client.execute_raw(&statement, list));
        self.server.wait(self.timeout, try_join_all(runs))
    }

    fn query_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<Row>, StoreError> {
        if lists.is_empty() {
            return Ok(Vec::new());
        }
        let statement = self.prepare(sql)?;
        let lists: Vec<_> = lists.iter().map(|list| borrowed(list)).collect();
        let runs = lists.iter().map(|list| self.client.query(&statement, list));
        let results = self.server.wait(self.timeout, try_join_all(runs))?;
        read_rows(results.iter().flatten())
    }
}

fn borrowed(values: &[Value]) -> Vec<&(dyn ToSql + Sync)> {
    values.iter().map(|value| value as _).collect()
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
