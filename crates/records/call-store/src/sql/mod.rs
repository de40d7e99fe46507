//! The interface that SQLite and PostgreSQL both implement, so that each statement is written once. Every method
//! blocks.

mod damaged;
mod postgres;
mod postgres_hosts;
mod postgres_tls;
mod postgres_url;
mod postgres_verifier;
mod sqlite;

use std::sync::Arc;

use bytes::Bytes;
use tandem_model::Timestamp;

pub(crate) use self::damaged::{DamagedFile, Rows, copy_table, replace_rows};
pub(crate) use self::postgres::{Postgres, Server};
pub(crate) use self::postgres_hosts::PostgresHosts;
pub(crate) use self::postgres_url::PostgresUrl;
pub(crate) use self::sqlite::{Sqlite, check_space, empty_write_ahead_log, remove_file};
use crate::StoreError;

/// The most characters of a text that is indexed. PostgreSQL refuses keys of about 2,700 bytes.
const MAX_KEY_CHARS: usize = 256;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Dialect {
    Sqlite,
    Postgres,
}

/// A connection. Statements name their parameters `$1`, `$2` and so on.
pub(crate) trait Sql: Send {
    fn dialect(&self) -> Dialect;

    /// Begins a transaction that may write. Dropping the connection rolls it back.
    fn begin(&mut self) -> Result<(), StoreError>;

    fn commit(&mut self) -> Result<(), StoreError>;

    /// Runs statements without parameters.
    fn script(&mut self, sql: &str) -> Result<(), StoreError>;

    /// Runs a statement whose text is seldom the same.
    fn query(&mut self, sql: &str, parameters: &[Value]) -> Result<Vec<Row>, StoreError>;

    /// Runs a statement for each list of parameters, in one round trip. Returns how many rows each has changed.
    fn execute_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<u64>, StoreError>;

    /// Like [`Self::execute_each`], but returns the rows of all runs.
    fn query_each(&mut self, sql: &str, lists: &[Vec<Value>]) -> Result<Vec<Row>, StoreError>;

    /// Returns the number of changed rows.
    fn execute(&mut self, sql: &str, parameters: Vec<Value>) -> Result<u64, StoreError> {
        Ok(self.execute_each(sql, &[parameters])?.into_iter().sum())
    }

    /// The first column of the first row; `None` if there is no row, or if it is NULL.
    fn number(&mut self, sql: &str, parameters: &[Value]) -> Result<Option<u64>, StoreError> {
        let rows = self.query(sql, parameters)?;
        Ok(rows.first().and_then(|row| row.values.first()?.unsigned()))
    }
}

/// A value of a column or a parameter.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Value {
    Null,
    Integer(i64),
    Real(f64),
    Text(String),
    Blob(Bytes),
}

impl Value {
    fn signed(&self) -> Option<i64> {
        if let Self::Integer(number) = self {
            Some(*number)
        } else {
            None
        }
    }

    /// A negative number reads as zero.
    fn unsigned(&self) -> Option<u64> {
        self.signed().map(|number| number.try_into().unwrap_or(0))
    }

    /// The text, cut to a length that an index can hold.
    pub(crate) fn key(text: &str) -> Self {
        let end = text.char_indices().nth(MAX_KEY_CHARS);
        end.map_or(text, |(end, _)| &text[..end]).into()
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(storable(text))
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Self {
        Self::Integer(number.try_into().unwrap_or(i64::MAX))
    }
}

impl From<Timestamp> for Value {
    fn from(time: Timestamp) -> Self {
        time.unix_nanos.into()
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Self {
        Self::Integer(flag.into())
    }
}

impl<T: Into<Self>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Null, Into::into)
    }
}

/// A row of a result. A column of another type reads as zero or empty, because people may change the tables.
///
/// Columns are read by name, so an expression in a statement needs `AS`.
pub(crate) struct Row {
    /// The names of the columns, which all rows of a result share.
    columns: Arc<[String]>,
    values: Vec<Value>,
}

impl Row {
    fn index(&self, column: &str) -> Option<usize> {
        let index = self.columns.iter().position(|name| name == column);
        debug_assert!(index.is_some(), "{column} is not in {:?}", self.columns);
        index
    }

    fn get(&self, column: &str) -> Option<&Value> {
        self.values.get(self.index(column)?)
    }

    pub(crate) fn number(&self, column: &str) -> u64 {
        self.get(column).and_then(Value::unsigned).unwrap_or(0)
    }

    /// The numbers in all columns after this one. It saves a search for each name in the many wide rows of statistics.
    pub(crate) fn signed_after(&self, column: &str) -> impl Iterator<Item = i64> {
        let first = self
            .index(column)
            .map_or(self.values.len(), |index| index + 1);
        self.values
            .iter()
            .skip(first)
            .map(|value| value.signed().unwrap_or(0))
    }

    pub(crate) fn text(&self, column: &str) -> &str {
        match self.get(column) {
            Some(Value::Text(text)) => text,
            _ => "",
        }
    }

    pub(crate) fn blob(&self, column: &str) -> Bytes {
        match self.get(column) {
            Some(Value::Blob(octets)) => octets.clone(),
            _ => Bytes::new(),
        }
    }
}

/// A text as it is stored. PostgreSQL refuses NUL, and a peer's text must not be able to stop all later records.
pub(crate) fn storable(text: &str) -> String {
    text.replace('\0', "\u{FFFD}")
}

/// `$1, $2, …` up to `count`.
pub(crate) fn placeholders(count: usize) -> String {
    let names: Vec<String> = (1..=count).map(|number| format!("${number}")).collect();
    names.join(", ")
}

/// Below 2^63, because databases have only signed integers.
pub(crate) fn random_id() -> u64 {
    rand::random::<u64>() >> 1
}
