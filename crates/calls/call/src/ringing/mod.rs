//! The callees that ring for a caller.

mod loop_guard;

pub use loop_guard::{Admission, LoopGuard, Parties, Response};
