//! Bounded resources that several owners share, so that none of them can use up what the others need.
//!
//! Read [`Pool`] first. Each pool has a [`PoolKind`], from which the table in `docs/api-limits.md` is generated.

mod kind;
mod pool;

pub use kind::PoolKind;
pub use pool::{Permit, Pool};
