//! Conditions that are put together at run time.

use std::fmt;

use crate::StoreError;
use crate::sql::{Dialect, Row, Sql, Value};

/// A part of a `WHERE` clause, with its parameters. It displays as its text.
#[derive(Clone, Default, Debug)]
pub(super) struct Condition {
    text: String,
    values: Vec<Value>,
}

impl Condition {
    /// Each `?` stands for one of the values.
    pub(super) fn new<const N: usize>(text: &str, values: [Value; N]) -> Self {
        Self {
            text: text.to_owned(),
            values: values.into(),
        }
    }

    pub(super) fn require(&mut self, other: &Self) {
        if !self.text.is_empty() {
            self.text.push_str(" AND ");
        }
        self.text.push_str(&other.text);
        self.values.extend_from_slice(&other.values);
    }

    pub(super) fn and(mut self, other: &Self) -> Self {
        self.require(other);
        self
    }

    /// The same parameters for a text that contains this condition once.
    pub(super) fn within(&self, text: String) -> Self {
        Self {
            text,
            values: self.values.clone(),
        }
    }

    /// Runs a statement that contains this condition once, and no other parameter.
    pub(super) fn query(&self, sql: &mut dyn Sql, select: &str) -> Result<Vec<Row>, StoreError> {
        sql.query(&in_dialect(select, sql.dialect()), &self.values)
    }

    /// Like [`Self::query`], for a result as that of [`Sql::number`].
    pub(super) fn number(
        &self,
        sql: &mut dyn Sql,
        select: &str,
    ) -> Result<Option<u64>, StoreError> {
        sql.number(&in_dialect(select, sql.dialect()), &self.values)
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}

fn in_dialect(select: &str, dialect: Dialect) -> String {
    let mut numbered = String::new();
    for (number, part) in select.split('?').enumerate() {
        if number > 0 {
            numbered.push('$');
            numbered.push_str(&number.to_string());
        }
        numbered.push_str(part);
    }
    match dialect {
        Dialect::Sqlite => numbered,
        Dialect::Postgres => numbered.replace("instr(", "strpos("),
    }
}
