//! Tests of the messages and their encodings.
//!
//! The library has no unit tests, which would compile all generated code a second time.

mod bounded;
mod canonical;
mod json;
mod request_lists;
mod well_known;
