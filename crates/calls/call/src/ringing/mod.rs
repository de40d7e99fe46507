//! The callees that ring for a caller.
//!
//! A *ring* is one attempt to reach somebody for a caller. It has *steps*, which ring one after the other. The outbound
//! calls of a step are its *branches*, and the first that is answered *wins*.
//!
//! [`Rings`] belongs to a SIP thread. It decides which rings begin and stop, and what their outcomes mean for the callers.
//! A [`Fork`] belongs to one ring, whose branches may be at any gateways, and decides on those.

mod failure;
mod fork;
mod loop_guard;
mod rings;

pub use failure::Failure;
pub use fork::{Fork, ForkInput, ForkOutput};
pub use loop_guard::Parties;
pub use rings::{Move, Purpose, Rings, RingsOutput, RuleFallback, Verdict};
