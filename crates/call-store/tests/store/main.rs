//! Tests of the store. Those in `both` run against SQLite and against PostgreSQL.

mod both;
mod faults;
mod records;
mod support;
