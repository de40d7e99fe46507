//! Objects of any kind with all their settings: their messages, their differences, and drafts of them.

pub(crate) mod change;
pub(crate) mod draft;
mod from_wire;
mod names;
mod number_lists;
pub(crate) mod problems;
mod secrets;
pub(crate) mod to_wire;
