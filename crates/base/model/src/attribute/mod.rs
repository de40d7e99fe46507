//! The table of all participant attributes that Tandem reads or writes.
//!
//! Each row declares a constant with the attribute's name, and a [`Definition`]. The checks of a [`Place`], the reference
//! in `docs/reference/attributes.md`, shell completion and the console's suggestions all read the rows. Other code names an
//! attribute only by its constant; `tests/tidy` checks that.

mod check;
mod definition;
mod spelling;
mod table;
mod value;

pub use check::{InvalidAttribute, check, warning};
pub use definition::{Definition, Place};
pub(crate) use spelling::unknown_name;
pub use table::*;
pub(crate) use value::{millis, timeout};

#[cfg(test)]
mod tests;
