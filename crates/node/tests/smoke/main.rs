//! The tests with real nodes that plain `cargo test` runs. They need no other program, and share one process.
//!
//! Every other test with a real node belongs in `scenarios`, so that a newcomer's first run stays short.

mod cluster;
mod single_node;
#[expect(dead_code, reason = "`scenarios` uses the rest")]
#[path = "../support/mod.rs"]
mod support;
