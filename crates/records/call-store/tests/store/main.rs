//! Tests of the store. Those in `both`, `feed` and `search` run against SQLite and against PostgreSQL.

#![expect(
    clippy::unwrap_used,
    reason = "clippy does not know that the functions of these tests are tests"
)]

mod both;
mod clocks;
mod duplicates;
mod faults;
mod feed;
mod hosts;
mod records;
mod rules;
mod search;
mod shared;
mod ssl_modes;
mod support;
mod traces;
