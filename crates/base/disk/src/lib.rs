//! The two kinds of files in which a node keeps state outside its log. All functions block.
//!
//! [`replace`] writes a small file whole. A [`Journal`] takes frequent changes.

mod atomic;
mod journal;

pub use atomic::{replace, replace_via, sync_dir};
pub use journal::{Durability, Journal, OnDamage};
