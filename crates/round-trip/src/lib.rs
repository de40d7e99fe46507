//! Seeded tests that a value comes back unchanged from its message between nodes, or from its saved form.
//!
//! A crate has them in files named `round_trip_tests.rs`, beside its conversions. Three checks find a forgotten field:
//!
//! - [`fill!`] and [`variant!`] name all fields and variants, so the compiler notices a new one in Rust.
//! - [`RoundTrips`] fails for a field of its messages that no sample has set.
//! - The test `every_message_has_a_round_trip` of this crate fails for a message that no [`RoundTrips`] names.
//!
//! This is no part of `test-kit`, because `protox` would turn on features of the binary's dependencies in plain `cargo test`.

mod descriptors;
mod macros;
mod round_trips;
mod sampler;
mod samples;
mod settings;

pub use descriptors::DESCRIPTORS;
pub use round_trips::RoundTrips;
pub use sampler::{Sample, Sampler};
pub use settings::full;
