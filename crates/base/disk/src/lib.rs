//! The two kinds of files in which a node keeps state outside its log. All functions block.
//!
//! [`replace`] writes a small file whole. A [`Journal`] takes frequent changes. [`Space`] says how much of a disk a project may fill.

mod atomic;
mod journal;
mod space;

pub use atomic::{replace, replace_via, sync_dir};
pub use journal::{Durability, Journal, OnDamage};
pub use space::Space;
