//! Bounded resources that several owners share, so that none of them can use up what the others need.
//!
//! Read [`Pool`] first. Each pool has a [`PoolKind`], from which the table in `docs/reference/limits.md` is generated.
//! [`Turns`] shares a server whose capacity is unknown. A [`ProjectBudget`] bounds the bytes of one project, and its
//! [`BudgetKind`] is a row of the same table.

mod budget;
mod kind;
mod pool;
mod turns;

pub use budget::{BudgetLimit, ProjectBudget};
pub use kind::{BudgetKind, PoolKind};
pub use pool::{Permit, Pool};
pub use turns::{Turn, Turns};
