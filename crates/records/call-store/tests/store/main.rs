//! Tests of the store. Those in `both` run against SQLite and against PostgreSQL.

#![expect(
    clippy::unwrap_used,
    reason = "clippy does not know that the functions of these tests are tests"
)]

mod both;
mod faults;
mod records;
mod support;
mod traces;
