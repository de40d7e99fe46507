//! The callees that ring for a caller.

mod fork;
mod loop_guard;

pub use fork::{Fork, ForkInput, ForkOutput};
pub use loop_guard::{Admission, LoopGuard, Parties, Response};
